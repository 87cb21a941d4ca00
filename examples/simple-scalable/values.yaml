# Three write pods behind the chart's gateway. The manual asks its questions about this cluster.
# helm.sh/chart: loki-6.55.0

deploymentMode: SimpleScalable

loki:
  auth_enabled: false
  commonConfig:
    replication_factor: 3
  storage:
    type: s3
    bucketNames:
      chunks: my-loki-chunks
      ruler: my-loki-rules
    s3:
      region: eu-west-1
  # The bucket keeps all logs, because Loki deletes nothing without loki.compactor.retention_enabled.
  schemaConfig:
    configs:
      - from: "2025-01-01"
        store: tsdb
        object_store: s3
        schema: v13
        index:
          prefix: index_
          period: 24h

write:
  replicas: 3
read:
  replicas: 2
backend:
  replicas: 2
