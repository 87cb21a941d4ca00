auth_enabled: false

common:
  # The WAL, the chunks and the index are all below this folder.
  path_prefix: /loki
  # The factor, the address and the ring only suit a single process.
  replication_factor: 1
  instance_addr: 127.0.0.1
  ring:
    kvstore:
      store: inmemory
    heartbeat_period: 5s
  storage:
    filesystem:
      chunks_directory: /loki/chunks
      rules_directory: /loki/rules

ingester:
  wal:
    flush_on_shutdown: true

schema_config:
  configs:
    - from: "2025-01-01"
      store: tsdb
      object_store: filesystem
      schema: v13
      index:
        prefix: index_
        period: 24h

# Delete logs after 31 days. Without retention_enabled, Loki deletes nothing, and the disk fills.
limits_config:
  retention_period: 31d
compactor:
  retention_enabled: true
  delete_request_store: filesystem
