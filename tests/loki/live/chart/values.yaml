# HOST_IP is where the tests run their DNS server and their object store.
loki:
  auth_enabled: false
  analytics: { reporting_enabled: false }
  schemaConfig:
    configs:
      - { from: "2024-04-01", store: tsdb, object_store: s3, schema: v13, index: { prefix: index_, period: 24h } }
  storage:
    type: s3
    bucketNames: { chunks: loki, ruler: loki, admin: loki }
    s3:
      endpoint: http://HOST_IP:9000
      region: us-east-1
      accessKeyId: test-key
      secretAccessKey: test-secret
      s3ForcePathStyle: true
      insecure: true
gateway:
  nginxConfig: { resolver: HOST_IP, enableIPv6: false }
singleBinary: { replicas: 0 }
chunksCache: { enabled: false }
resultsCache: { enabled: false }
lokiCanary: { enabled: false }
test: { enabled: false }
