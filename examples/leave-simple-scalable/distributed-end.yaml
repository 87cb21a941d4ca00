# distributed-end.yaml changes the mode, and removes the read and backend pods.
deploymentMode: Distributed
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
