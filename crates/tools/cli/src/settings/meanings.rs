//! What each setting means. The reference takes their values from the code that reads them.

/// A heading, and its settings with their meanings.
type Group = (&'static str, &'static [(&'static str, &'static str)]);

pub(super) const GROUPS: &[Group] = &[
    (
        "Ingesters",
        &[
            ("mode", "The chart’s deploymentMode. Only Distributed has zones."),
            ("ingesters", "How many pods hold recent logs: single binaries, write pods or ingesters."),
            ("zones", "How many zones the ingesters run in, or 0 for none."),
            ("zone_awareness", "Whether the ring puts the copies of a stream into different zones."),
            ("replication_factor", "How many ingesters get a copy of each line."),
            ("stream_limit", "Loki’s `max_global_streams_per_user`, or 0 for no limit."),
        ],
    ),
    (
        "Other pods",
        &[
            ("read", "How many read pods run, in simple scalable mode."),
            ("backend", "How many backend pods run, in simple scalable mode."),
            ("distributor", "How many distributors run, in Distributed mode."),
            ("querier", "How many queriers run, in Distributed mode."),
            ("query_frontend", "How many query frontends run, in Distributed mode."),
            ("query_scheduler", "How many query schedulers run, in Distributed mode."),
            ("index_gateway", "How many index gateways run, in Distributed mode."),
            ("compactor", "How many compactors run, in Distributed mode."),
            ("ruler", "How many rulers run, in Distributed mode."),
            ("gateway", "How many gateway pods every request passes through."),
            (
                "gateway_budget",
                "Whether a disruption budget keeps a drain from evicting two gateways at once.",
            ),
            ("gateway_pinned", "Whether all gateways run on one node."),
            ("gateway_recreate", "Whether an upgrade stops all gateways before it starts new ones."),
            (
                "distributor_surge",
                "Whether an upgrade keeps a lone distributor until its successor is Ready.",
            ),
            ("querier_surge", "The same for a lone querier or read pod."),
            ("query_frontend_surge", "The same for a lone query frontend."),
        ],
    ),
    (
        "The installation",
        &[
            ("platform", "What installs Loki. `process` is a configuration alone."),
            (
                "chart",
                "Which Helm chart the steps are for: Grafana’s, the community’s from 18.10, an older one of those, or a retired one.",
            ),
            (
                "chart_version",
                "The version of the chart that your values are read with. Only in `plan`, and in `whatif` with files.",
            ),
            (
                "newer",
                "What is newer than the versions that Ringside knows, which makes every answer conditional.",
            ),
            ("unready_pods", "Whether the Services also send requests to pods that aren’t Ready."),
            (
                "disruption_budget",
                "How many ingesters a drain may evict at once. `none` is no budget, so several may go.",
            ),
        ],
    ),
    (
        "The ring",
        &[
            ("ring_store", "Where the ring is kept."),
            ("heartbeat_period", "How often an ingester renews its entry in the ring."),
            ("heartbeat_timeout", "How old a heartbeat may be before its ingester is UNHEALTHY."),
            ("unregister_on_shutdown", "Whether a stopping ingester removes its entry from the ring."),
        ],
    ),
    (
        "Storage",
        &[
            (
                "storage",
                "Where flushed chunks go. `filesystem` is the WAL’s disk, and `own-volume` and `empty-dir` are other ones.",
            ),
            ("volumes", "Whether the WAL’s disk is kept when its pod is replaced."),
            ("wal", "Whether the write-ahead log is on."),
            (
                "wal_lifetime",
                "What the WAL’s folder ends with. If `volumes` disagrees, the shorter lifetime counts.",
            ),
            ("chunk_lifetime", "The same for the chunks’ folder, unless they go to an object store."),
            ("index_lifetime", "What the index’s folder ends with, if that comes before the WAL’s end."),
            ("unmounted", "Which folders have no mount: the WAL’s, or with `chunks` both."),
            ("pinned", "Whether a pod can only run on one node."),
            (
                "machines",
                "Whether the ingesters share one machine, as under Compose, are kept apart, or may do either.",
            ),
            (
                "claims",
                "Whether Kubernetes deletes volume claims with their StatefulSet, in a scale-down, or in both cases.",
            ),
            ("minio", "Whether the chunks are in a MinIO of the same installation, and on what disk."),
            (
                "max_chunk_age",
                "The age at which a chunk is flushed. Less than 30 minutes is simulated as 30.",
            ),
            (
                "chunk_idle_period",
                "How long a chunk gets no lines before it is flushed. Less than 30 minutes is simulated as 30.",
            ),
        ],
    ),
    (
        "Restarts",
        &[
            ("recovery", "What brings a dead Loki back."),
            ("how", "The order in which an upgrade restarts ingesters in zones."),
            ("zone_percent", "How much of a zone the rollout operator restarts at once, in percent."),
            (
                "manual_updates",
                "Whether you delete the pods yourself after an upgrade, as with OnDelete and no operator.",
            ),
            ("flush_on_shutdown", "Whether a stopping ingester first stores its recent lines."),
            ("grace_period", "How long a stopping pod has before it is killed."),
            ("flush_time", "How long you expect that last flush to take."),
            ("wal_replay", "How long you expect a starting ingester to replay its WAL."),
            ("readiness_delay", "How long Kubernetes waits before a new pod’s first readiness probe."),
            ("liveness_limit", "When a liveness probe kills a pod that isn’t Ready, or 0 for never."),
        ],
    ),
    (
        "Joining",
        &[
            ("rejoin_interval", "How often a pod joins its list of members again, or 0 for never."),
            ("min_join_backoff", "The first wait between two attempts to join."),
            ("max_join_backoff", "The longest wait between two attempts to join."),
            ("max_join_retries", "How often a starting pod tries to join."),
            ("abort_if_cluster_join_fails", "Whether a pod exits after its last attempt."),
            ("abort_if_cluster_fast_join_fails", "Whether a pod exits if its fast-join fails."),
            ("abort_if_cluster_fast_join_fails_min_nodes", "How many members that fast-join has to reach."),
            ("randomize_node_name", "Whether a member’s name gets a random suffix at each start."),
            (
                "cluster_label_verification_disabled",
                "Whether packets with another cluster label are accepted.",
            ),
            (
                "publish_not_ready_addresses",
                "Whether the memberlist Service also lists pods that aren’t Ready.",
            ),
        ],
    ),
    (
        "Gossip",
        &[
            ("gossip_interval", "How often a member gossips."),
            ("gossip_nodes", "How many members it gossips to each time."),
            ("pull_push_interval", "How often two members exchange their whole state."),
            ("retransmit_factor", "Multiplies how often each update is sent."),
            ("gossip_to_dead_nodes_time", "How long a dead member still gets gossip."),
            ("dead_node_reclaim_time", "When a dead member’s name may get a new address."),
            ("stream_timeout", "The time limit for exchanging the whole state."),
            ("packet_dial_timeout", "The time limit for connecting to send a packet."),
            ("max_concurrent_writes", "How many packets a member sends at once."),
            ("acquire_writer_timeout", "How long a packet waits for its turn before it is dropped."),
            ("zone_aware_routing", "Whether gossip stays within zones. No run simulates it."),
        ],
    ),
    (
        "Starting and leaving",
        &[
            ("num_tokens", "How many tokens each ingester has in the ring."),
            ("persist_tokens", "Whether an ingester keeps its tokens in a file."),
            ("join_after", "How long a new ingester waits before it takes tokens."),
            ("observe_period", "How long it then watches for conflicting tokens."),
            ("min_ready_duration", "How long its checks have to pass before it is Ready."),
            ("readiness_check_ring_health", "Whether being Ready needs every ingester to be healthy."),
            ("final_sleep", "How long a stopping ingester waits before it exits."),
            ("leave_timeout", "How long a stopping member tries to announce that it leaves."),
            (
                "broadcast_timeout_for_local_updates_on_shutdown",
                "How long it tries to send its last updates.",
            ),
            ("left_ingesters_timeout", "How long the entry of an ingester that has left is kept."),
            ("autoforget_unhealthy", "Whether ingesters remove UNHEALTHY entries from the ring."),
            ("exact_heartbeat_period", "`heartbeat_period`, if that isn’t a whole number of seconds."),
            ("exact_heartbeat_timeout", "`heartbeat_timeout`, if that isn’t a whole number of seconds."),
        ],
    ),
    (
        "Requests",
        &[
            ("remote_timeout", "How long a distributor waits for an ingester."),
            ("resync_interval", "How often queriers download the index."),
            (
                "query_tries",
                "Loki’s `query_range.max_retries`. That is 1 before Loki 3.0, and without a query frontend.",
            ),
        ],
    ),
    (
        "What your files leave open",
        &[
            ("other_settings", "Whether Loki’s configuration couldn’t be read."),
            ("facts", "Which values are defaults or unknown. Ringside writes it into links and blocks."),
        ],
    ),
    (
        "Traffic",
        &[
            ("megabytes", "How many MB of logs arrive each second."),
            ("per_day", "The same as a daily volume, such as `5TB`."),
            ("streams", "How many streams are active."),
            ("streams_per_push", "How many streams a client sends in one push."),
            ("desired_rate", "Loki’s `shard_streams.desired_rate` in KB/s, or 0 for no sharding."),
        ],
    ),
    (
        "For single questions",
        &[
            ("not_active", "How many entries of the ring aren’t ACTIVE right now."),
            ("lost", "How many ingesters are lost."),
            ("which", "The names of the lost ingesters, with commas between them."),
            ("zone_sizes", "How many ingesters each zone has, with commas between them."),
            ("more", "How many ingesters of other zones are also lost."),
            ("down_minutes", "For how many minutes a month each ingester is down."),
            ("added", "How many ingesters are added."),
            ("pace", "The seconds between two restarts. `ready` waits until the last pod is Ready."),
            ("pause", "For how many seconds an ingester hangs."),
            ("nodes", "How many members gossip."),
            ("store", "The store that holds the ring, and goes down."),
            ("outage", "For how many seconds that store is down."),
            ("shards", "The fewest shards that the hottest stream gets."),
            ("split", "Which streams are sharded."),
            ("tokens", "How many tokens each ingester has, or how they are chosen."),
            ("scenario", "The built-in scenario that is run."),
            ("vary", "The setting of that scenario that changes, as for `ringside run --set`."),
            ("values", "Its values, with commas between them."),
            ("vary_too", "A second setting that changes."),
            ("values_too", "The values of the second setting."),
            ("metric", "What is measured in each run."),
        ],
    ),
    (
        "Only for plan",
        &[
            ("old_chart_version", "The version of the chart that runs before the change."),
            ("recreated", "The StatefulSets that a job of yours recreates, with commas between them."),
        ],
    ),
];

pub(super) fn meaning_of(name: &str) -> Option<&'static str> {
    let mut settings = GROUPS.iter().flat_map(|(_, settings)| *settings);
    settings.find(|(other, _)| *other == name).map(|(_, meaning)| *meaning)
}
