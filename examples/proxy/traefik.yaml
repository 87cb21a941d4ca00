# For the file provider. Set your host, entry point and TLS in both routers. The second one answers
# a POST to the ring pages with 418, so that no other router forwards it. List any authentication
# middleware after ringside, which answers the browser's OPTIONS request itself. Tested with Traefik
# 3.7.
http:
  routers:
    ringside:
      rule: >-
        (Host(`localhost`) || Host(`127.0.0.1`)) &&
        (Method(`GET`) || Method(`OPTIONS`)) && !Query(`deleteMessages`, `true`) && (
        Path(`/ring`) ||
        Path(`/distributor/ring`) ||
        Path(`/compactor/ring`) ||
        Path(`/scheduler/ring`) ||
        Path(`/indexgateway/ring`) ||
        Path(`/ruler/ring`) ||
        Path(`/pattern/ring`) ||
        Path(`/ingest-limits/ring`) ||
        Path(`/ingest-limits-frontend/ring`) ||
        Path(`/ui/ring`) ||
        Path(`/dataobj-consumer/ring`) ||
        Path(`/partition-ring`) ||
        Path(`/dataobj-consumer/partition-ring`) ||
        Path(`/memberlist`))
      middlewares: [ringside]
      service: ringside
    ringside-read-only:
      rule: >-
        (Host(`localhost`) || Host(`127.0.0.1`)) &&
        !Method(`GET`) && !Method(`HEAD`) && !Method(`OPTIONS`) && (
        Path(`/ring`) ||
        Path(`/distributor/ring`) ||
        Path(`/compactor/ring`) ||
        Path(`/scheduler/ring`) ||
        Path(`/indexgateway/ring`) ||
        Path(`/ruler/ring`) ||
        Path(`/pattern/ring`) ||
        Path(`/ingest-limits/ring`) ||
        Path(`/ingest-limits-frontend/ring`) ||
        Path(`/ui/ring`) ||
        Path(`/dataobj-consumer/ring`) ||
        Path(`/partition-ring`) ||
        Path(`/dataobj-consumer/partition-ring`) ||
        Path(`/memberlist`))
      service: noop@internal
  middlewares:
    ringside:
      headers:
        accessControlAllowOriginList: ["http://localhost:8080"]
        accessControlAllowMethods: [GET]
        addVaryHeader: true
  services:
    ringside:
      loadBalancer:
        servers:
          - url: "http://127.0.0.1:3100"
