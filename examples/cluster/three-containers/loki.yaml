auth_enabled: false

common:
  # The WAL is below this folder, which each container has for itself.
  path_prefix: /loki
  replication_factor: 3
  ring:
    kvstore:
      store: memberlist
    heartbeat_period: 5s
  storage:
    s3:
      endpoint: ${S3_ENDPOINT}
      region: ${S3_REGION}
      bucketnames: ${S3_BUCKET}
      s3forcepathstyle: true

memberlist:
  join_members: [loki-1:7946, loki-2:7946, loki-3:7946]
  # Keep looking for the others, so that a split ring recovers.
  rejoin_interval: 90s
  # Give each of your clusters a different one.
  cluster_label: loki

ingester:
  wal:
    flush_on_shutdown: true

# The bucket keeps all logs, because Loki deletes nothing without compactor.retention_enabled.
schema_config:
  configs:
    - from: "2025-01-01"
      store: tsdb
      object_store: s3
      schema: v13
      index:
        prefix: index_
        period: 24h
