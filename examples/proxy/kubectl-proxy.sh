# SITE is a folder with the files of Ringside's site. Use your own namespace and Service. This
# changes nothing in the cluster, and only opens the ring pages, /memberlist, /metrics and /ready
# for reading. You need permission to get services/proxy, or pods/proxy for the address of a pod.
# Tested with kubectl 1.34.
kubectl proxy --www SITE --www-prefix /site/ --reject-methods POST,PUT,PATCH,DELETE \
  --accept-paths '^/api/v1/namespaces/loki/(pods|services)/[a-z0-9-]+:3100/proxy/[a-z/-]*(ring|memberlist|metrics|ready)$'
# Open http://127.0.0.1:8001/site/ and enter this address in My cluster:
# http://127.0.0.1:8001/api/v1/namespaces/loki/services/loki-write:3100/proxy/ring
