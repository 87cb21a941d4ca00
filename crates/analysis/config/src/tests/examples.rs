//! Minimal configurations that trigger each rule.

/// A configuration without findings: its processes discover each other through memberlist.
pub(super) const VALID_CONFIG: &str = "\
memberlist:
  cluster_label: prod
  rejoin_interval: 1m
  join_members:
    - dns+loki-memberlist.logs.svc.cluster.local:7946
";

/// Pairs of a rule ID and a configuration that triggers the rule.
pub(super) const EXAMPLES: &[(&str, &str)] = &[
    (
        "INGESTERS-NONE",
        "deploymentMode: SimpleScalable\nwrite:\n  replicas: 0\nloki:\n  auth_enabled: false\n",
    ),
    (
        "PODS-NONE",
        "deploymentMode: Distributed\ningester: {replicas: 3}\nquerier: {replicas: 1}\nwrite: {replicas: 0}\n",
    ),
    (
        "PODS-IGNORED",
        "deploymentMode: Monolithic\nwrite: {replicas: 1}\nloki: {commonConfig: {replication_factor: 1}}\n",
    ),
    (
        "RF-REPLICAS",
        "deploymentMode: SingleBinary\nsingleBinary:\n  replicas: 1\nloki:\n  commonConfig:\n    path_prefix: /data\n",
    ),
    ("RF-REPLICAS", "deploymentMode: SingleBinary\nsingleBinary: {replicas: 1}\n"),
    (
        "RF-REPLICAS",
        "# helm.sh/chart: loki-18.11.0\nloki:\n  storage: {type: s3, bucketNames: {chunks: a, ruler: b}}\n  \
         schemaConfig: {configs: [{from: '2024-04-01', store: tsdb, object_store: s3, schema: v13}]}\n\
         write: {replicas: 3}\n",
    ),
    (
        "RF-REPLICAS",
        "deploymentMode: SimpleScalable\nwrite:\n  replicas: 2\nloki:\n  commonConfig:\n    replication_factor: 5\n",
    ),
    ("VERSION-NEWER", "# helm.sh/chart: loki-19.0.0\ndeploymentMode: SimpleScalable\n"),
    (
        "CHART-REMOVED",
        "# helm.sh/chart: loki-20.0.0\ndeploymentMode: SimpleScalable\nignoreMinioDeprecation: true\n",
    ),
    (
        "INDEX-REMOVED",
        "loki:\n  image: {tag: 4.0.0}\n  schemaConfig: {configs: [{store: boltdb-shipper, object_store: s3}]}\n",
    ),
    (
        "SCHEMA-ORDER",
        "auth_enabled: false\nschema_config: {configs: [{from: 2024-04-01}, {from: 2023-04-01}]}\n",
    ),
    (
        "SCHEMA-TSDB",
        "auth_enabled: false\nschema_config: {configs: [{store: tsdb, index: {period: 168h}}]}\n",
    ),
    (
        "COMPACTOR-NONE",
        "deploymentMode: Distributed\ningester: {replicas: 3}\n\
         loki: {useTestSchema: true, storage: {bucketNames: {chunks: a, ruler: b}}, compactor: {retention_enabled: true, delete_request_store: s3}}\n",
    ),
    (
        "RULER-NONE",
        "deploymentMode: Distributed\ningester: {replicas: 3}\n\
         loki: {useTestSchema: true, storage: {bucketNames: {chunks: a, ruler: b}}, rulerConfig: {alertmanager_url: alerts}}\n",
    ),
    ("RETENTION-STORE", "auth_enabled: false\ncompactor: {retention_enabled: true}\n"),
    (
        "SCHEMA-METADATA",
        "auth_enabled: false\nschema_config: {configs: [{store: boltdb-shipper, schema: v12}]}\n",
    ),
    (
        "SCHEMA-TSDB",
        "auth_enabled: false\nschema_config: {configs: [{store: tsdb, index: {prefix: index_}}]}\n",
    ),
    ("STORE-CLIENTS", "# image: grafana/loki:4.0.0\nstorage_config: {aws: {region: a}}\n"),
    (
        "ENV-UNEXPANDED",
        "# helm.sh/chart: loki-6.55.0\nwrite: {extraEnvFrom: [{secretRef: {name: a}}]}\nloki:\n  storage:\n    s3:\n      accessKeyId: ${STORE_ID}\n",
    ),
    ("RESTART-LOSS", "# helm.sh/chart: loki-6.55.0\ndeploymentMode: Distributed\ningester: {replicas: 3}\n"),
    (
        "CLAIM-DELETED",
        "# helm.sh/chart: loki-5.48.0\nsingleBinary: {replicas: 1}\nloki: {storage: {type: filesystem}, commonConfig: {replication_factor: 1}}\n",
    ),
    (
        "CHUNKS-UNREADABLE",
        "# helm.sh/chart: loki-distributed-0.80.6\ningester: {persistence: {enabled: true}}\n",
    ),
    (
        "TMP-FOLDER",
        "common:\n  path_prefix: /tmp/loki\n  replication_factor: 1\n  ring: {kvstore: {store: inmemory}}\n  \
         storage: {filesystem: {chunks_directory: /tmp/loki/chunks}}\nschema_config:\n  configs:\n    \
         - {from: 2024-01-01, store: tsdb, object_store: filesystem, schema: v13}\n",
    ),
    (
        "READ-ONLY",
        "deploymentMode: SimpleScalable\nwrite: {persistence: {volumeClaimsEnabled: false}}\nloki: {commonConfig: {path_prefix: /srv/loki}}\n",
    ),
    ("QUERY-WINDOW", "deploymentMode: SimpleScalable\nloki: {ingester: {max_chunk_age: 12h}}\n"),
    ("LIVENESS", "# helm.sh/chart: loki-stack-2.10.3\nloki: {persistence: {enabled: true}}\n"),
    (
        "VALUES-UNREAD",
        "kind: HelmRelease\nspec:\n  chart: {spec: {chart: loki}}\n  valuesFrom: [{kind: Secret, name: loki}]\n  values: {deploymentMode: SimpleScalable}\n",
    ),
    ("RF-SLACK", "deploymentMode: SimpleScalable\nwrite:\n  replicas: 2\n"),
    ("RF-EVEN", "common:\n  replication_factor: 2\nmemberlist:\n  join_members: [\"dns+loki:7946\"]\n"),
    (
        "RF-EVEN",
        "deploymentMode: SimpleScalable\nloki:\n  structuredConfig:\n    common:\n      replication_factor: 2\n",
    ),
    (
        "RF-PLACE",
        "common:\n  ring:\n    replication_factor: 1\n    kvstore:\n      store: memberlist\nmemberlist:\n  join_members: [a]\n",
    ),
    (
        "RF-TWO",
        "common:\n  replication_factor: 3\ningester:\n  lifecycler:\n    ring:\n      replication_factor: 1\n",
    ),
    ("ZONE-MISSING", "ingester:\n  lifecycler:\n    ring:\n      zone_awareness_enabled: true\n"),
    (
        "ZONE-MISSING",
        "common:\n  ring:\n    zone_awareness_enabled: true\n    instance_availability_zone: \"\"\n    kvstore: {store: memberlist}\n",
    ),
    (
        "ZONES-FEW",
        "deploymentMode: Distributed\ningester:\n  replicas: 6\nloki:\n  commonConfig:\n    replication_factor: 7\n  \
         ingester:\n    lifecycler:\n      ring:\n        zone_awareness_enabled: true\n",
    ),
    ("CHART-ZONES", "deploymentMode: Distributed\ningester:\n  replicas: 3\n"),
    ("ZONES-ROLLOUT", "deploymentMode: Distributed\ningester:\n  replicas: 6\n"),
    (
        "ZONES-ROLLOUT",
        "# helm.sh/chart: loki-6.55.0\ndeploymentMode: Distributed\ningester:\n  replicas: 6\n",
    ),
    (
        "ZONES-ROLLOUT",
        "deploymentMode: Distributed\ningester:\n  replicas: 6\n  strategy: {type: OnDelete}\n",
    ),
    ("ZONES-UNUSED", "ingester:\n  lifecycler:\n    availability_zone: a\n"),
    (
        "ROUTING-ROLE",
        "memberlist:\n  zone_aware_routing:\n    enabled: true\n    role: Bridge\n    instance_availability_zone: a\n",
    ),
    ("ROUTING-ZONE", "memberlist:\n  zone_aware_routing:\n    enabled: true\n"),
    (
        "ROUTING-ZONE",
        "memberlist:\n  zone_aware_routing: {enabled: true, instance_availability_zone: europe-west-1-zone-a}\n",
    ),
    (
        "CHART-MEMBERLIST",
        "loki:\n  memberlistConfig:\n    cluster_label: prod\nsingleBinary:\n  replicas: 3\n",
    ),
    (
        "CHART-MEMBERLIST",
        "loki:\n  memberlistConfig:\n    cluster_label: prod\n    join_members: []\nsingleBinary:\n  replicas: 3\n",
    ),
    (
        "CHART-JOIN",
        "write:\n  replicas: 3\nloki:\n  extraMemberlistConfig:\n    cluster_label: a\n    join_members: [b]\n",
    ),
    (
        "CHART-TOO-OLD",
        "spec:\n  chart:\n    spec: {chart: loki, version: 5.4.0}\n  values:\n    loki:\n      memberlistConfig: {join_members: [a]}\n",
    ),
    (
        "PATTERNS-NONE",
        "deploymentMode: Distributed\ningester:\n  replicas: 3\nloki:\n  pattern_ingester:\n    enabled: true\n",
    ),
    (
        "CHART-CONFIG",
        "write:\n  replicas: 3\nloki:\n  config:\n    auth_enabled: false\n    common:\n      replication_factor: 3\n",
    ),
    ("CHART-OLD", "loki:\n  config:\n    auth_enabled: false\npromtail:\n  enabled: true\n"),
    ("OTHER-PRODUCT", "distributor:\n  receivers: {otlp: {}}\nmemberlist:\n  join_members: [tempo-gossip]\n"),
    ("CONFIG-PART", "join_members: [a]\nbind_port: 7946\n"),
    ("FIRST-LINE", "memberlist:\n      join_members: [a]\n    common:\n      replication_factor: 1\n"),
    ("FLAGS-ONLY", "loki -config.file=/etc/loki/loki.yaml -memberlist.join=dns+loki:7946\n"),
    ("JOIN-NONE", "common:\n  ring:\n    kvstore:\n      store: memberlist\n"),
    ("JOIN-FORM", "memberlist:\n  join_members:\n    - http://loki-memberlist.logs:7946/x\n"),
    ("JOIN-FORM", "memberlist:\n  join_members: [\"loki-1:7946,loki-2:7946\"]\n"),
    ("JOIN-FORM", "memberlist:\n  join_members: [\"srv+loki:7946\", 'dns+loki:7946']\n"),
    ("JOIN-NOWHERE", "memberlist:\n  join_members:\n    - loki-1:7946\n    - 0.0.0.0:7946\n"),
    ("JOIN-NOWHERE", "memberlist:\n  join_members: [loki-memberlist.svc.cluster.local, \"loki-1:7946\"]\n"),
    ("JOIN-PORT-MISSING", "memberlist:\n  join_members:\n    - dns+loki-memberlist.logs.svc.cluster.local\n"),
    ("JOIN-PORT", "memberlist:\n  join_members: [\"dns+loki:9095\"]\n"),
    ("JOIN-PORT-MOVED", "memberlist:\n  bind_port: 7947\n  join_members:\n    - loki-1\n    - \"loki-2\"\n"),
    (
        "JOIN-LOOPBACK",
        "memberlist:\n  join_members:\n    - localhost:7946\n    - loki-1:7946\n    - 127.0.0.1\n",
    ),
    ("JOIN-OTHER", "memberlist:\n  join_members:\n    - dns+loki:7946\n    - dns+tempo-gossip.traces:7946\n"),
    ("JOIN-PLAIN", "memberlist:\n  join_members:\n    - loki-memberlist.logs.svc.cluster.local\n"),
    ("NOT-READY-HIDDEN", "deploymentMode: SimpleScalable\n"),
    (
        "ABORT-DEADLOCK",
        "loki:\n  extraMemberlistConfig:\n    abort_if_cluster_fast_join_fails: true\nmemberlist:\n  service:\n    annotations: {}\n",
    ),
    (
        "ABORT-DEADLOCK",
        "# helm.sh/chart: loki-6.55.0\nloki:\n  extraMemberlistConfig:\n    abort_if_cluster_join_fails: true\nmemberlist: {service: {publishNotReadyAddresses: false}}\n",
    ),
    (
        "ABORT-FAST-JOIN",
        "memberlist:\n  abort_if_cluster_fast_join_fails: true\n  join_members: [\"dns+a:7946\"]\n",
    ),
    (
        "ABORT-MIN-NODES",
        "memberlist:\n  abort_if_cluster_fast_join_fails: true\n  abort_if_cluster_fast_join_fails_min_nodes: 2\n  join_members: [a]\n",
    ),
    ("ABORT-JOIN", "memberlist:\n  abort_if_cluster_join_fails: yes\n  join_members: [a]\n"),
    ("RETRIES-FEW", "memberlist:\n  max_join_retries: 1\n  join_members: [a]\n"),
    ("REJOIN-OFF", "memberlist:\n  join_members: [a]\n"),
    ("REJOIN-OFTEN", "memberlist:\n  rejoin_interval: 1s\n  join_members: [a]\n"),
    ("LABEL-NONE", "memberlist:\n  join_members: [a]\n"),
    (
        "LABEL-UNCHECKED",
        "memberlist:\n  cluster_label: a\n  cluster_label_verification_disabled: true\n  join_members: [a]\n",
    ),
    ("NODE-NAME", "memberlist:\n  randomize_node_name: false\n  join_members: [a]\n"),
    ("ADDRESS-ANY", "common:\n  instance_addr: 0.0.0.0\n  ring:\n    kvstore:\n      store: memberlist\n"),
    ("ADDRESS-ANY", "memberlist:\n  advertise_addr: \"::\"\n"),
    (
        "ADDRESS-LOOPBACK",
        "common:\n  ring:\n    instance_addr: 127.0.0.1\n    kvstore:\n      store: memberlist\nmemberlist:\n  join_members: [\"loki-2:7946\"]\n",
    ),
    (
        "ADDRESS-LOOPBACK",
        "common:\n  replication_factor: 1\ningester:\n  lifecycler:\n    address: 127.0.0.1\n    ring:\n      kvstore:\n        \
         store: consul\n        consul:\n          host: consul.logs:8500\n",
    ),
    (
        "ADDRESS-RING",
        "common:\n  replication_factor: 1\n  ring:\n    instance_addr: 127.0.0.1\n    kvstore:\n      store: inmemory\n",
    ),
    ("ADDRESS-FORM", "memberlist:\n  advertise_addr: loki-1.example\n  bind_port: 7946\n"),
    (
        "INTERFACE-LOOPBACK",
        "ingester:\n  lifecycler:\n    interface_names: [lo]\nmemberlist:\n  join_members: [\"loki-2:7946\"]\n",
    ),
    (
        "ADDRESS-FORM",
        "common:\n  instance_addr: loki-1\n  ring:\n    kvstore:\n      store: memberlist\nmemberlist:\n  join_members: [\"loki-2:7946\"]\n",
    ),
    (
        "ADDRESS-BRACKETS",
        "common:\n  instance_addr: \"[2001:db8::1]\"\n  ring:\n    instance_enable_ipv6: true\n    kvstore:\n      store: memberlist\n",
    ),
    (
        "GRPC-LOOPBACK",
        "server:\n  grpc_listen_address: 127.0.0.1\n  grpc_listen_port: 9095\ncommon:\n  instance_addr: 10.0.0.1\n  replication_factor: 1\n",
    ),
    ("BIND-PORT", "memberlist:\n  bind_port: 7947\n  join_members: [\"dns+loki:7947\"]\n"),
    ("BIND-PORT", "loki:\n  extraMemberlistConfig:\n    bind_port: 7947\n"),
    (
        "BIND-PORT",
        "loki:\n  image: {tag: 3.3.2}\n  extraMemberlistConfig:\n    bind_port: 7947\n    advertise_addr: 10.0.0.1\n",
    ),
    ("BIND-FORM", "memberlist:\n  bind_addr:\n    - not-an-ip\n  bind_port: 7946\n"),
    ("BIND-FORM", "memberlist:\n  bind_addr: [\"127.0.0.300\"]\n"),
    ("BIND-TWICE", "memberlist:\n  bind_addr: [10.0.0.1, 10.0.0.1]\n  join_members: [\"dns+loki:7946\"]\n"),
    ("BIND-LOOPBACK", "memberlist:\n  bind_addr: [\"127.0.0.1\"]\n  join_members: [\"loki-2:7946\"]\n"),
    ("BIND-ADVERTISE", "memberlist:\n  bind_addr: [10.0.0.1]\n  advertise_addr: 192.0.2.1\n"),
    ("IPV6-OFF", "memberlist:\n  bind_addr: [\"::\"]\n  join_members: [\"dns+loki:7946\"]\n"),
    (
        "IPV6-OFF",
        "common:\n  ring:\n    kvstore:\n      store: memberlist\nmemberlist:\n  join_members: [\"[fd00::1]:7946\"]\n",
    ),
    ("HEARTBEAT-COMMON", "common:\n  ring:\n    kvstore:\n      store: memberlist\n"),
    ("HEARTBEAT-TIMEOUT", "ingester:\n  lifecycler:\n    heartbeat_period: 30s\n"),
    ("HEARTBEAT-TIMEOUT", "common:\n  ring:\n    heartbeat_timeout: 20s\n    kvstore: {store: memberlist}\n"),
    ("HEARTBEAT-TIMEOUT", "distributor:\n  ring:\n    heartbeat_timeout: 0\n"),
    ("HEARTBEAT-OFF", "ingester:\n  lifecycler:\n    heartbeat_period: 0s\n"),
    ("HEARTBEAT-ZERO", "ingester:\n  lifecycler:\n    heartbeat_timeout: 0s\n"),
    ("HEARTBEAT-OFF", "common:\n  ring:\n    heartbeat_period: 0\n    kvstore: {store: memberlist}\n"),
    ("HEARTBEAT-LONG", "compactor:\n  compactor_ring:\n    heartbeat_timeout: 10m\n"),
    ("HEARTBEAT-LONG", "common:\n  ring:\n    heartbeat_timeout: 10m\n    kvstore: {store: memberlist}\n"),
    ("HEARTBEAT-LONG", "ingester:\n  lifecycler:\n    ring:\n      heartbeat_timeout: 30m\n"),
    (
        "AUTOFORGET-TWO",
        "deploymentMode: SimpleScalable\nwrite:\n  replicas: 2\nloki:\n  ingester:\n    autoforget_unhealthy: true\n",
    ),
    (
        "AUTOFORGET-THREE",
        "deploymentMode: SimpleScalable\nloki:\n  ingester:\n    autoforget_unhealthy: true\n",
    ),
    (
        "OBSERVE-PERIOD",
        "ingester:\n  lifecycler:\n    observe_period: 5s\nmemberlist:\n  join_members: [a]\n",
    ),
    ("FINAL-SLEEP", "ingester:\n  lifecycler:\n    final_sleep: 10m\n"),
    ("UNREGISTER-OFF", "ingester:\n  lifecycler:\n    unregister_on_shutdown: false\n"),
    ("TOKENS", "ingester:\n  lifecycler:\n    num_tokens: 1\n"),
    ("TOKENS", "pattern_ingester: {}\ningester:\n  lifecycler:\n    num_tokens: 4096\n"),
    ("COMMON-RING-IDLE", "common:\n  ring:\n    num_tokens: 64\n    kvstore:\n      store: memberlist\n"),
    ("TOKENS-PATH", "common:\n  persist_tokens: true\n"),
    (
        "COMMON-RING-STORE",
        "common:\n  ring:\n    instance_availability_zone: a\nmemberlist:\n  join_members: [\"dns+loki:7946\"]\n",
    ),
    (
        "COMMON-RING-STORE",
        "common:\r\n  instance_addr: 10.0.0.1\r\nmemberlist:\r\n  join_members: [\"dns+loki:7946\"]\r\n",
    ),
    (
        "INMEMORY",
        "target: read\ncommon:\n  replication_factor: 1\n  ring:\n    kvstore:\n      store: inmemory\nmemberlist:\n  join_members: [\"dns+a:7946\"]\n",
    ),
    ("INMEMORY", "common:\n  ring:\n    kvstore:\n      store: inmemory\n"),
    (
        "INMEMORY",
        "singleBinary:\n  replicas: 3\ndeploymentMode: SingleBinary\nloki:\n  commonConfig:\n    ring:\n      kvstore:\n        store: inmemory\n",
    ),
    (
        "MEMBERLIST-UNUSED",
        "common:\n  replication_factor: 1\n  ring:\n    kvstore:\n      store: etcd\nmemberlist:\n  join_members: [a]\n",
    ),
    (
        "STORE-MIXED",
        "distributor:\n  ring:\n    kvstore:\n      store: etcd\nmemberlist:\n  join_members: [a]\n",
    ),
    (
        "STORE-NONE",
        "server:\n  http_listen_port: 3100\ncommon:\n  replication_factor: 1\nschema_config:\n  configs: []\n",
    ),
    ("STORE-UNKNOWN", "common:\n  replication_factor: 1\n  ring:\n    kvstore:\n      store: in-memory\n"),
    ("SCALABLE-GONE", "deploymentMode: SimpleScalable\nloki:\n  image:\n    tag: 4.0.1\n"),
    ("SCALABLE-GONE", "target: write\ncommon:\n  replication_factor: 3\n"),
    (
        "KEY-TOO-NEW",
        "loki:\n  image:\n    tag: 3.4.2\n  extraMemberlistConfig:\n    cluster_label: a\n    abort_if_cluster_fast_join_fails: false\n",
    ),
    ("KEY-REMOVED", "ingester:\n  max_transfer_retries: 0\n  lifecycler: {}\n"),
    ("KEY-REMOVED", "loki:\n  image:\n    tag: 3.4.2\n  ingester:\n    max_transfer_retries: 0\n"),
    ("NETWORK-POLICY", "networkPolicy:\n  enabled: true\nwrite:\n  replicas: 3\n"),
    (
        "POLICY-UDP",
        "write:\n  replicas: 3\nextraObjects:\n  - kind: NetworkPolicy\n    spec:\n      ingress:\n        - ports:\n            - port: 7946\n              protocol: UDP\n",
    ),
    ("CONFIG-TEXT", "loki:\n  config: |\n    auth_enabled: {{ .Values.x }}\nwrite:\n  replicas: 3\n"),
    ("DOCUMENTS", "common:\n  replication_factor: 3\n---\nfoo: 1\n"),
    ("GOSSIP-INTERVAL", "memberlist:\n  gossip_interval: 10ms\n  join_members: [a]\n"),
    ("PULL-PUSH", "memberlist:\n  pull_push_interval: 0s\n  join_members: [a]\n"),
    ("TOMBSTONES", "memberlist:\n  left_ingesters_timeout: 1s\n  join_members: [a]\n"),
    ("DIAL-TIMEOUT", "memberlist:\n  packet_dial_timeout: 10s\n  join_members: [a]\n"),
    ("STREAM-TIMEOUT", "memberlist:\n  stream_timeout: 100ms\n  join_members: [a]\n"),
    ("DEAD-NODES", "memberlist:\n  gossip_to_dead_nodes_time: 1s\n  join_members: [a]\n"),
    ("LEAVE-TIMEOUT", "memberlist:\n  leave_timeout: 1ms\n  join_members: [a]\n"),
    ("GOSSIP-NODES", "memberlist:\n  gossip_nodes: 0\n  join_members: [a]\n"),
    ("RETRANSMIT", "memberlist:\n  retransmit_factor: 1\n  join_members: [a]\n"),
    ("WRITERS", "memberlist:\n  max_concurrent_writes: 1\n  join_members: [a]\n"),
    ("KEY-FIXED", "memberlist:\n  probe_interval: 1s\n  join_members: [a]\n"),
    ("KEY-UNKNOWN", "memberlist:\n  push_pull_interval: 30s\n  join_members: [a]\n"),
    ("KEY-UNKNOWN", "memberlist:\n  colour: red\n  join_members: [a]\n"),
    ("KEY-UNKNOWN", "common:\n  replication_factor: 1\n  ring:\n    kvstore:\n      stroe: memberlist\n"),
    ("KEY-UNKNOWN", "memberlst:\n  join_members: [a]\nserver: {}\n"),
    ("KEY-UNKNOWN", "memberlist: {joinMembers: [a]}\n"),
    (
        "KEY-UNKNOWN",
        "common:\n  replication_factor: 3\nmemberlist_config:\n  join_members: [\"dns+a:7946\"]\n",
    ),
    ("KEY-UNKNOWN", "server: {}\nclients: []\nscrape_configs: []\n"),
    ("KEY-UNKNOWN", "server: {}\ncolours: {}\n"),
    ("KEY-UNKNOWN", "auth_enabled: false\nlimits_config: {max_streams_per_tenant: 0}\n"),
    (
        "KEY-OWN",
        "common:\n  replication_factor: 1\nquery_scheduler:\n  scheduler_ring:\n    replication_factor: 1\n",
    ),
    ("KEY-OWN", "compactor:\n  compactor_ring:\n    num_tokens: 3\n    replication_factor: 1\n"),
    ("SCHEMA-NONE", "auth_enabled: false\nserver:\n  http_listen_port: 3100\n"),
    ("CHART-MODES", "loki:\n  commonConfig:\n    replication_factor: 1\nsingleBinary:\n  replicas: 1\n"),
    ("CHART-MODES", "deploymentMode: SingleBinary\nsingleBinary:\n  replicas: 3\n"),
    ("CHART-STORAGE", "loki:\n  storage:\n    type: filesystem\n"),
    ("CHART-STORAGE", "loki: {storage: {type: filesystem}}\nsingleBinary: {replicas: 3}\n"),
    ("CHART-EMPTY", "deploymentMode: microservices\nwrite:\n  replicas: 0\n"),
    (
        "CHART-EMPTY",
        "# helm.sh/chart: loki-6.55.0\nloki:\n  commonConfig: {replication_factor: 1}\n  storage: {type: filesystem}\n\
         singleBinary: {replicas: 1}\nwrite: {replicas: 0}\nread: {replicas: 0}\nbackend: {replicas: 0}\n",
    ),
    ("CHART-RELEASE", "loki:\n  storage: {type: s3}\nwrite:\n  replicas: 3\n"),
    ("CHART-CANARY", "deploymentMode: SimpleScalable\nlokiCanary:\n  enabled: false\n"),
    (
        "MINIO-IMAGE",
        "# helm.sh/chart: loki-6.55.0\ndeploymentMode: SimpleScalable\nminio:\n  enabled: true\n",
    ),
    (
        "CHART-MINIO",
        "# helm.sh/chart: loki-18.11.0\ndeploymentMode: SimpleScalable\nminio:\n  enabled: true\n",
    ),
    (
        "CHART-SCALERS",
        "deploymentMode: SimpleScalable\nread: {autoscaling: {enabled: true}, kedaAutoscaling: {enabled: true}}\n",
    ),
    (
        "CHART-SCHEMA",
        "deploymentMode: SimpleScalable\nloki:\n  useTestSchema: true\n  schemaConfig:\n    configs: [{from: 2025-01-01, object_store: s3}]\n  \
         storage: {bucketNames: {chunks: a, ruler: b}}\n",
    ),
    (
        "CHART-SCHEMA",
        "deploymentMode: SimpleScalable\nloki:\n  storage: {bucketNames: {chunks: a, ruler: b}}\n",
    ),
    (
        "CHART-BUCKETS",
        "deploymentMode: SimpleScalable\nloki:\n  schemaConfig: {configs: [{from: 2025-01-01, object_store: s3}]}\n  storage: {type: gcs}\n",
    ),
    (
        "CHART-BUDGET",
        "# helm.sh/chart: loki-6.55.0\ndeploymentMode: Distributed\ningester: {replicas: 3}\nquerier: {replicas: 3}\n\
         distributor:\n  replicas: 3\nwrite: {replicas: 0}\nread: {replicas: 0}\nbackend: {replicas: 0}\n",
    ),
    ("CHART-CONFIG", "deploymentMode: SimpleScalable\nconfig:\n  auth_enabled: false\n"),
    ("TEXT-REPAIRED", "common:\n  replication_factor:\u{a0}3\n"),
    ("TEXT-REPAIRED", "common:\n  path_prefix: “/loki”\n"),
    ("TEXT-REPAIRED", "> common:\n>   replication_factor: 3\n"),
    ("VALUE-FORM", "common:\n  replication_factor: \"3\"\n"),
    ("TEXT-TAKEN-OUT", "common:\n  replication_factor: 3\n  <redacted>\n"),
    (
        "HEALTH-HIDES",
        "services:\n  loki:\n    image: grafana/loki:2.9.2\n    command: -config.file=/etc/loki/loki.yaml\n    deploy:\n      \
         replicas: 2\n    healthcheck:\n      test: [\"CMD-SHELL\", \"wget --spider http://localhost:3100/ready || exit 1\"]\n",
    ),
    (
        "HEALTH-TOOLS",
        "services:\n  loki:\n    image: grafana/loki:3.6.2\n    command: -memberlist.join=dns+loki:7946\n    healthcheck:\n      \
         test: curl -f http://localhost:3100/ready\n",
    ),
    (
        "KEY-MISPLACED",
        "ruler:\n  ring:\n    instance_availability_zone: a\nmemberlist:\n  join_members: [a]\n",
    ),
    ("KEY-MISPLACED", "distributor:\n  ring:\n    store: memberlist\nmemberlist:\n  join_members: [a]\n"),
    (
        "KEY-MISPLACED",
        "ingester:\n  ring:\n    kvstore:\n      store: memberlist\n    replication_factor: 1\n",
    ),
    ("KEY-MISPLACED", "querier:\n  ring:\n    kvstore:\n      store: memberlist\nserver: {}\n"),
    ("KEY-MISPLACED", "distributor:\n  kvstore:\n    store: memberlist\nmemberlist:\n  join_members: [a]\n"),
    (
        "KEY-MISPLACED",
        "compactor:\n  ring:\n    kvstore:\n      store: memberlist\nmemberlist:\n  join_members: [a]\n",
    ),
    ("KEY-MISPLACED", "ingester:\n  lifecycler:\n    instance_addr: 10.0.0.1\n    num_tokens: 64\n"),
    ("KEY-TWICE", "memberlist:\n  bind_port: 7946\n  bind_port: 7947\n"),
    ("CHART-IGNORED", "loki:\n  memberlist:\n    cluster_label: a\nwrite:\n  replicas: 3\n"),
    ("CHART-IGNORED", "loki:\n  schema_config:\n    configs: []\nwrite:\n  replicas: 3\n"),
    ("CHART-IGNORED", "memberlist:\n  join_members: [a]\nwrite:\n  replicas: 3\n"),
    ("DURATION-UNIT", "common:\n  ring:\n    heartbeat_period: 15\n    kvstore: {store: memberlist}\n"),
    ("VALUE-FORM", "memberlist:\n  gossip_interval: 1 s\n  join_members: [a]\n"),
    ("VALUE-FORM", "memberlist:\n  join_members: dns+loki:7946\n"),
    ("VALUE-FORM", "common:\n  replication_factor: three\n"),
];
