auth_enabled: false
analytics:
  reporting_enabled: false
tracing:
  enabled: false
server:
  http_listen_address: ${IP}
  http_listen_port: 3100
  grpc_listen_address: ${IP}
common:
  path_prefix: ${FOLDER}/${NAME}
  instance_addr: ${IP}
  compactor_address: http://${IP}:3100
  replication_factor: ${FACTOR}
  ring:
    instance_id: ${NAME}
    kvstore:
      store: ${RING}
frontend_worker:
  # The default is the host's name. With that, one querier's shutdown would make a scheduler drop all of them.
  id: ${NAME}
ingester:
  # The timers in this file are shortened, so that a run takes minutes.
  flush_check_period: 2s
  flush_op_backoff:
    min_period: 1s
    max_period: 2s
  lifecycler:
    min_ready_duration: 0s
  wal:
    flush_on_shutdown: ${FLUSH_ON_SHUTDOWN}
    checkpoint_duration: ${CHECKPOINT_SECS}s
memberlist:
  node_name: ${NAME}
  bind_addr: ["${IP}"]
  join_members: [${MEMBERS}]
storage_config:
  tsdb_shipper:
    resync_interval: 10s
  filesystem:
    directory: ${FOLDER}/${NAME}/chunks
  aws:
    endpoint: ${S3}
    region: test
    bucketnames: loki
    access_key_id: test
    secret_access_key: test
    s3forcepathstyle: true
    insecure: true
schema_config:
  configs:
    - from: 2024-04-01
      store: tsdb
      object_store: ${STORAGE}
      schema: v13
      index: {prefix: index_, period: 24h}
