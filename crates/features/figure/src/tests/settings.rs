//! Each setting of a block changes its run, its notes or its actions.

use ringside_cluster::facts::tuning::Tuning;
use ringside_cluster::facts::{ClusterFacts, SOURCES};

use super::language::review;
use crate::block::FigureBlock;
use crate::block::warning::Doubt;

const ON_DISK: &str = "mode: single-binary\ningesters: 1\nreplication-factor: 1\nstorage: filesystem\n";
const WRITE_PODS: &str = "mode: simple-scalable\n";
const DISTRIBUTED: &str = "mode: distributed\nvolumes: on\n";
const ZONES: &str = "mode: distributed\nvolumes: on\ningesters: 6\nzones: 3\n";
const OPERATOR: &str = "mode: distributed\nvolumes: on\ningesters: 6\nzones: 3\nhow: zone-after-zone\n";

/// A cluster, and lines that each change it.
const CHANGES: [(&str, &str); 7] = [
    ("storage: object-store\nvolumes: on\n", "mode: distributed"),
    (
        WRITE_PODS,
        "ingesters: 4, replication-factor: 2, heartbeat-timeout: 2m, volumes: off, storage: filesystem, \
         flush-on-shutdown: on, unready-pods: on, chart: community, platform: compose, newer: loki, manual-updates: on, \
         unregister-on-shutdown: off, wal: off, grace-period: 10s, pinned: on, machines: one, minio: volume, \
         claims: deleted, disruption-budget: none, recovery: deployment, ring-store: consul, heartbeat-period: 10s, \
         chunk-idle-period: 1h, readiness-delay: 1m, liveness-limit: 1m, flush-time: 1m, \
         wal-replay: 1m, read: 2, backend: 2",
    ),
    ("mode: simple-scalable\nchunk-idle-period: 3h\n", "max-chunk-age: 1h"),
    (ON_DISK, "wal-lifetime: node, chunk-lifetime: pod, index-lifetime: pod, unmounted: chunks"),
    (
        DISTRIBUTED,
        "zones: 3, distributor: 2, querier: 2, query-frontend: 2, query-scheduler: 2, index-gateway: 2, compactor: 1, \
         ruler: 1",
    ),
    (ZONES, "zone-awareness: off, how: zone-after-zone"),
    (OPERATOR, "zone-percent: 100"),
];
/// Only the table and its links have a gateway, or a number of streams. What if's tests show their effect.
const OF_TABLE: [&str; 2] = ["gateway", "stream_limit"];

fn list_changes() -> impl Iterator<Item = (&'static str, &'static str)> {
    CHANGES.into_iter().flat_map(|(cluster, lines)| lines.split(", ").map(move |line| (cluster, line)))
}

fn list_doubts(text: &str) -> Vec<(usize, Doubt)> {
    review(text).warnings.into_iter().map(|warning| (warning.line, warning.doubt)).collect()
}

#[test]
fn each_setting_has_an_effect_and_gets_no_warning() {
    let run = |lines: &str| {
        let action =
            if lines.contains("compose") || lines.contains("zones") { "roll out" } else { "drain the nodes" };
        FigureBlock::parse(&format!("{lines}\ndo: {action}")).unwrap().resolve(None).unwrap().shared.scenario
    };

    for (cluster, line) in list_changes() {
        let changed = format!("{cluster}{line}");

        assert_ne!(run(&changed), run(cluster), "{line}");
        assert_eq!(list_doubts(&changed), [], "{line}");
    }
}

/// The agreement test holds each row of the tuning to its run.
#[test]
fn no_setting_is_left_out() {
    let is_changed =
        |name: &str| list_changes().any(|(_, line)| line.starts_with(&(name.replace('_', "-") + ":")));
    let is_tuning = |name: &str| Tuning::names().any(|other| other == name);
    let mut others: Vec<_> = ClusterFacts::written_names().collect();
    others.retain(|name| !is_changed(name) && !is_tuning(name) && *name != SOURCES);
    others.sort_unstable();

    assert_eq!(others, OF_TABLE);
}

#[test]
fn a_line_that_another_overrules_gets_a_warning() {
    let overruled =
        |key: &str, simulated: &str| Doubt::Overruled { key: key.into(), simulated: simulated.into() };

    assert_eq!(
        list_doubts(&format!("{ON_DISK}volumes: on\nunmounted: chunks")),
        [(5, overruled("volumes", "off"))]
    );
    assert_eq!(
        list_doubts(&format!("{ON_DISK}volumes: off\nwal-lifetime: claim")),
        [(6, overruled("wal-lifetime", "pod"))]
    );
    assert_eq!(list_doubts(&format!("{WRITE_PODS}chunk-lifetime: pod")), [(2, Doubt::NoChunkFolder)]);
}
