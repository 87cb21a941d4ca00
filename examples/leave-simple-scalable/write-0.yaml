# write-0.yaml removes the last write pod.
write: {replicas: 0}
