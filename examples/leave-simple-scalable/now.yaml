# The example cluster before the move. Each stage adds one more file from this folder.
# helm.sh/chart: loki-18.11.0
deploymentMode: SimpleScalable
loki:
  auth_enabled: false
  storage:
    type: s3
    bucketNames: {chunks: my-loki-chunks, ruler: my-loki-rules}
    s3: {region: eu-west-1}
  schemaConfig:
    configs:
      - {from: "2025-01-01", store: tsdb, object_store: s3, schema: v13, index: {prefix: index_, period: 24h}}
singleBinary: {replicas: 0}
write: {replicas: 3, extraEnvFrom: [{secretRef: {name: loki-bucket}}]}
read: {replicas: 2, extraEnvFrom: [{secretRef: {name: loki-bucket}}]}
backend: {replicas: 2, extraEnvFrom: [{secretRef: {name: loki-bucket}}]}
