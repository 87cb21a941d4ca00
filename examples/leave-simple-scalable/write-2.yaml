# write-2.yaml removes loki-write-2. Wait 6 minutes after the pod has gone.
write: {replicas: 2}
