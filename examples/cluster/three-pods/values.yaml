# Three Loki pods on three nodes, for the community's chart.
# helm.sh/chart: loki-18.11.0

deploymentMode: Monolithic

loki:
  auth_enabled: false
  commonConfig:
    replication_factor: 3
  ingester:
    wal:
      flush_on_shutdown: true
  extraMemberlistConfig:
    # Give each of your clusters a different one.
    cluster_label: loki
    # A pod that finds no other keeps looking, and doesn't exit.
    abort_if_cluster_join_fails: false
  # Create these buckets, and put in their names and their region.
  # Outside AWS, also give s3 its endpoint, and s3ForcePathStyle: true.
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

singleBinary:
  replicas: 3
  # Time for the flush on shutdown. The default is 30 seconds.
  terminationGracePeriodSeconds: 300
  podDisruptionBudget:
    maxUnavailable: 1
  persistence:
    enabled: true
    size: 20Gi
    enableStatefulSetAutoDeletePVC: false
  # Only Ready pods get requests.
  service:
    publishNotReadyAddresses: false
  # This Secret has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  extraEnvFrom:
    - secretRef:
        name: loki-bucket

# Pods find each other before they are Ready.
memberlist:
  service:
    publishNotReadyAddresses: true

gateway:
  replicas: 2
  podDisruptionBudget:
    maxUnavailable: 1

# This sidecar loads alert rules, and may read every Secret in the cluster.
sidecar:
  rules:
    enabled: false

# The default asks for nearly 10 GB of memory.
chunksCache:
  allocatedMemory: 1024

# The pods of simple scalable mode.
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
