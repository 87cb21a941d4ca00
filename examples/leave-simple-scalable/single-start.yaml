# single-start.yaml starts three single binaries beside the old pods. Pause the gateway first.
deploymentMode: Monolithic<->SimpleScalable
singleBinary:
  replicas: 3
  terminationGracePeriodSeconds: 300
  podDisruptionBudget: {maxUnavailable: 1}
  persistence: {enabled: true, size: 20Gi, enableStatefulSetAutoDeletePVC: false}
  extraEnvFrom: [{secretRef: {name: loki-bucket}}]
defaults: {service: {publishNotReadyAddresses: false}}
