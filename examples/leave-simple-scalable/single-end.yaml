# single-end.yaml changes the mode, and removes the read and backend pods.
deploymentMode: Monolithic
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
