# write-1.yaml removes loki-write-1. Wait 6 minutes after the pod has gone.
write: {replicas: 1}
