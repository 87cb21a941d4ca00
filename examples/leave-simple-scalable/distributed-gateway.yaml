# distributed-gateway.yaml moves the gateway to the new pods, and all queriers to the new index gateways.
gateway:
  nginxConfig:
    customWriteUrl: http://loki-distributor.loki.svc.cluster.local:3100
    customReadUrl: http://loki-query-frontend.loki.svc.cluster.local:3100
querier:
  extraArgs:
    - -tsdb.shipper.index-gateway-client.server-address=dns+loki-index-gateway-headless.loki.svc.cluster.local:9095
read:
  extraArgs:
    - -tsdb.shipper.index-gateway-client.server-address=dns+loki-index-gateway-headless.loki.svc.cluster.local:9095
