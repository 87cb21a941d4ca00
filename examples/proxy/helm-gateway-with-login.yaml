# Adds headers to what the gateway already serves, and refuses POST to the ring pages. It does not
# expose any new path. If your values or your chart version already have an httpSnippet or
# serverSnippet, keep those lines and add these. The gateway still answers for any host name, so put
# an Ingress with a fixed host in front or set a password. It sends /ring to one pod; to compare
# pods, read them one by one. Use this variant with gateway.basicAuth or a tenant.
gateway:
  nginxConfig:
    httpSnippet: |
      map $request_uri $ringside_origin {
          default "";
          "~^(/ring|/distributor/ring|/compactor/ring|/scheduler/ring|/indexgateway/ring|/ruler/ring|/pattern/ring|/ingest-limits/ring|/ingest-limits-frontend/ring|/ui/ring|/dataobj-consumer/ring|/partition-ring|/dataobj-consumer/partition-ring|/memberlist)(\?((format|tokens|viewKey)=[A-Za-z0-9/%._-]*(&|$))*)?$" http://localhost:8080;
      }
      map $request_method $ringside_preflight {
          default "";
          OPTIONS $ringside_origin;
      }
      map $ringside_preflight $ringside_headers {
          default "Authorization, X-Scope-OrgID";
          "" "";
      }
      map $ringside_preflight $ringside_age {
          default 600;
          "" "";
      }
    serverSnippet: |
      add_header Access-Control-Allow-Origin $ringside_origin always;
      add_header Access-Control-Allow-Headers $ringside_headers always;
      add_header Access-Control-Max-Age $ringside_age always;
      if ($ringside_preflight) {
          return 204;
      }
      set $ringside_method GET;
      if ($uri ~ "^(?!/loki/api/v1/|/api/prom/).*/(ring|partition-ring|memberlist)/*$") {
          set $ringside_method $request_method;
      }
      if ($ringside_method !~ "^(GET|HEAD|OPTIONS)$") {
          return 403 "The ring is read-only here. Send this request to a Loki process itself.\n";
      }
