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
    instance_availability_zone: "${ZONE}"
    kvstore:
      store: memberlist
  storage:
    filesystem:
      chunks_directory: ${FOLDER}/chunks
      rules_directory: ${FOLDER}/rules
ingester:
  lifecycler:
    ring:
      zone_awareness_enabled: ${ZONED}
  wal:
    # The disk of a build machine may be nearly full.
    disk_full_threshold: 0
query_scheduler:
  use_scheduler_ring: true
memberlist:
  node_name: ${NAME}
  bind_addr: ["${IP}"]
  join_members: [${MEMBERS}]
  rejoin_interval: 15s
schema_config:
  configs:
    - from: 2024-04-01
      store: tsdb
      object_store: filesystem
      schema: v13
      index: {prefix: index_, period: 24h}
