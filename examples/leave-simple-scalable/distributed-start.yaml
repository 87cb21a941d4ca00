# distributed-start.yaml starts the pods of Distributed mode beside the old pods.
deploymentMode: SimpleScalable<->Distributed
global: {extraEnvFrom: [{secretRef: {name: loki-bucket}}]}
ingester: {replicas: 3, zoneAwareReplication: {enabled: false}, persistence: {enabled: true}}
distributor: {replicas: 2, maxUnavailable: 1}
querier: {replicas: 2, maxUnavailable: 1}
queryFrontend: {replicas: 2, maxUnavailable: 1}
queryScheduler: {replicas: 2}
indexGateway: {replicas: 2, maxUnavailable: 1}
compactor: {replicas: 1, persistence: {enabled: true}}
ruler: {replicas: 1, sidecar: true}
defaults: {service: {publishNotReadyAddresses: false}}
