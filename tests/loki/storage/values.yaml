deploymentMode: SingleBinary
singleBinary: {replicas: 1}
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
chunksCache: {enabled: false}
resultsCache: {enabled: false}
loki:
  auth_enabled: false
  commonConfig: {replication_factor: 1}
  storage:
    type: filesystem
  schemaConfig:
    configs:
      - {from: "2024-04-01", store: tsdb, object_store: filesystem, schema: v13, index: {prefix: index_, period: 24h}}
  # The processes share a host.
  structuredConfig:
    analytics: {reporting_enabled: false}
    server: {http_listen_address: "${IP}", grpc_listen_address: "${IP}"}
    common:
      instance_addr: ${IP}
      compactor_grpc_address: ${IP}:9095
      ring: {instance_id: "${NAME}", kvstore: {store: memberlist}}
    frontend_worker: {id: "${NAME}"}
    memberlist: {node_name: "${NAME}", bind_addr: ["${IP}"], join_members: ["${FIRST_IP}:7946"]}
    ingester: {wal: {disk_full_threshold: 0}}
    limits_config: {max_entries_limit_per_query: 100000, split_queries_by_interval: 24h}
    storage_config: {tsdb_shipper: {resync_interval: "${RESYNC}"}}
