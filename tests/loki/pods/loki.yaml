analytics:
  reporting_enabled: false
auth_enabled: false
common:
  compactor_grpc_address: loki-backend.NAMESPACE.svc.cluster.local:9095
  path_prefix: /srv/data
  replication_factor: 3
  storage:
    filesystem:
      chunks_directory: /srv/storage/chunks
      rules_directory: /srv/storage/rules
index_gateway:
  mode: simple
limits_config:
  ingestion_burst_size_mb: 6
  ingestion_rate_mb: 4
  query_timeout: 300s
  split_queries_by_interval: 15m
memberlist:
  abort_if_cluster_join_fails: true
  join_members:
  - loki-memberlist.NAMESPACE.svc.cluster.local
  max_join_backoff: 1m
  max_join_retries: 10
  min_join_backoff: 1s
  rejoin_interval: 90s
schema_config:
  configs:
  - from: "2024-04-01"
    index: {period: 24h, prefix: loki_index_}
    object_store: filesystem
    schema: v13
    store: tsdb
server:
  graceful_shutdown_timeout: 5s
  grpc_listen_port: 9095
  http_listen_port: 3100
tracing:
  enabled: false
ingester:
  wal:
    dir: /srv/wal
    flush_on_shutdown: true
