//! Snapshot tests of the what-if answers' texts, with one snapshot per question. Questions that need
//! simulation are given synthetic run results.

use std::collections::BTreeMap;

use ringside_testing::snapshots::assert_snapshots;

use super::{query_on_ring, query_with};
use crate::supplement::Supplement;
use crate::{WhatIfAnswer, WhatIfQuery};

// Results in the format of `ScenarioJob::run`: the shares of failed pushes and queries, the seconds until the
// first failure, the seconds during which pushes and queries failed, the seconds with an outdated ring, and
// messages and bytes per second.
const HEALTHY_RUN: &[f64] = &[0.0, 0.0, -1.0, 0.0, 0.0, 0.0, 150.0, 90_000.0];
const FAILING_RUN: &[f64] = &[0.12, 0.31, 58.0, 30.0, 31.0, 20.0, 170.0, 99_000.0];
// Results in the format of `RolloutSample`: the first five numbers as above, followed by the rollout's
// duration, the share of streams that can't be written, and the seconds of slow queries.
const CLEAN_ROLLOUT: &[f64] = &[0.0, 0.0, -1.0, 0.0, 0.0, 252.0, 0.0, 0.0];
const FAILING_ROLLOUT: &[f64] = &[0.3, 0.6, 3.0, 75.0, 76.0, 126.0, 0.5, 20.0];
const STUCK_ROLLOUT: &[f64] = &[0.02, 0.0, 3.0, 80.0, 0.0, 3600.0, 0.03, 0.0];
const GOSSIP_TIMES: &[f64] = &[0.4, 1.2, 5.0, 14.0, 41.0];
// Results in the format of `growth::sample`, for one and for three added ingesters.
const GROWTH_BY_ONE: &[f64] = &[0.4, 0.14, 0.6, 0.5];
const GROWTH_BY_THREE: &[f64] = &[0.7, 0.33, 0.6, 0.4];

/// Formats a snapshot entry: the question's name, the settings that differ from their defaults, and the
/// answer's text.
fn format_entry(query: &WhatIfQuery, WhatIfAnswer { headline, detail, .. }: &WhatIfAnswer) -> String {
    let changed = query.settings().filter(|(parameter, value)| *value != parameter.default);
    let changed: Vec<_> = changed.map(|(parameter, value)| format!(" {}={value}", parameter.name)).collect();
    // The notes of the other questions need simulations.
    let notes = if query.question.runs == 0 { Supplement::of(query).notes } else { Vec::new() };
    let notes =
        notes.iter().map(|note| format!("  {}: {}\n", note.title, note.text)).collect::<Vec<_>>().concat();
    format!("{}{}\n  {headline}\n  {detail}\n{notes}", query.question.name, changed.concat())
}

#[test]
fn exact_answers_match_their_snapshots() {
    let mut snapshots = BTreeMap::<&str, String>::new();
    for (name, settings) in [
        ("lose-ingesters", &[][..]),
        ("lose-ingesters", &[("lost", "0")]),
        ("lose-ingesters", &[("lost", "1"), ("streams_per_push", "20")]),
        ("lose-ingesters", &[("lost", "2"), ("streams_per_push", "20")]),
        ("lose-ingesters", &[("ingesters", "6"), ("zones", "3")]),
        ("lose-ingesters", &[("replication_factor", "5")]),
        ("lose-ingesters", &[("replication_factor", "1"), ("lost", "1")]),
        ("lose-ingesters", &[("ingesters", "1"), ("lost", "0")]),
        ("lose-ingesters", &[("ingesters", "1"), ("replication_factor", "1"), ("lost", "1")]),
        ("lose-ingesters", &[("replication_factor", "5"), ("zones", "2"), ("lost", "0")]),
        ("lose-ingesters", &[("which", "3, 4")]),
        ("lose-ingesters", &[("ingesters", "6"), ("zones", "3"), ("streams_per_push", "20")]),
        (
            "lose-ingesters",
            &[("ingesters", "12"), ("zones", "4"), ("replication_factor", "4"), ("lost", "3")],
        ),
        (
            "lose-ingesters",
            &[("ingesters", "12"), ("zones", "5"), ("replication_factor", "5"), ("lost", "3")],
        ),
        ("lose-ingesters", &[("zones", "3"), ("zone_sizes", "6,2,2")]),
        ("lose-ingesters", &[("zones", "2")]),
        ("lose-a-zone", &[]),
        ("lose-a-zone", &[("zones", "2")]),
        ("lose-a-zone", &[("zones", "2"), ("more", "1")]),
        ("lose-a-zone", &[("zone_sizes", "5,3,1"), ("more", "1")]),
        ("lose-a-zone", &[("more", "1")]),
        ("lose-a-zone", &[("more", "2"), ("streams_per_push", "100")]),
        ("lose-a-zone", &[("zone_awareness", "off")]),
        ("replication-factor", &[]),
        ("replication-factor", &[("replication_factor", "2")]),
        ("replication-factor", &[("replication_factor", "5")]),
        ("replication-factor", &[("replication_factor", "7"), ("ingesters", "3")]),
        ("replication-factor", &[("replication_factor", "1"), ("down_minutes", "600")]),
        ("replication-factor", &[("streams_per_push", "20")]),
        ("replication-factor", &[("zones", "3")]),
        ("replication-factor", &[("zones", "2")]),
        ("heartbeats", &[]),
        ("heartbeats", &[("heartbeat_period", "15"), ("pause", "50")]),
        ("heartbeats", &[("pause", "90")]),
        ("heartbeats", &[("heartbeat_period", "60")]),
    ] {
        let query = query_with(name, settings);
        *snapshots.entry(name).or_default() += &format_entry(&query, &query.answer().unwrap());
    }
    assert_snapshots("whatif/exact", snapshots);
}

#[test]
fn answers_about_a_real_ring_match_their_snapshots() {
    let mut snapshots = BTreeMap::<&str, String>::new();
    for (states, settings) in [
        (&["ACTIVE"; 2][..], &[][..]),
        (&["ACTIVE"; 6], &[]),
        (&["ACTIVE"; 6], &[("lost", "2")]),
        (&["ACTIVE", "ACTIVE", "UNHEALTHY", "ACTIVE", "ACTIVE", "ACTIVE"], &[]),
        (&["ACTIVE", "LEAVING", "UNHEALTHY", "ACTIVE", "ACTIVE", "ACTIVE"], &[("lost", "0")]),
        (&["ACTIVE", "LEAVING", "ACTIVE", "ACTIVE", "ACTIVE", "ACTIVE"], &[]),
        (&["ACTIVE", "LEAVING", "ACTIVE", "ACTIVE", "ACTIVE", "ACTIVE"], &[("which", "1")]),
        (&["a ACTIVE", "b UNHEALTHY", "c ACTIVE", "a ACTIVE", "b ACTIVE", "c ACTIVE"], &[]),
        (&["a ACTIVE", "b LEAVING", "c ACTIVE", "a ACTIVE", "b ACTIVE", "c ACTIVE"], &[("lost", "2")]),
    ] {
        let query = query_on_ring(states, settings);
        let answer = format_entry(&query, &query.answer().unwrap());
        *snapshots.entry(query.question.name).or_default() += &format!("## {}\n{answer}", states.join(", "));
    }
    assert_snapshots("whatif/given-ring", snapshots);
}

#[test]
fn simulated_answers_match_their_snapshots() {
    let mut snapshots = BTreeMap::<&str, String>::new();
    for (name, settings, runs) in [
        ("restart", &[][..], [CLEAN_ROLLOUT, FAILING_ROLLOUT]),
        ("restart", &[("pace", "90")], [FAILING_ROLLOUT, CLEAN_ROLLOUT]),
        (
            "restart",
            &[("pace", "30"), ("unregister_on_shutdown", "false")],
            [FAILING_ROLLOUT, FAILING_ROLLOUT],
        ),
        ("restart", &[("pace", "10"), ("wal_replay", "120")], [CLEAN_ROLLOUT, CLEAN_ROLLOUT]),
        ("restart", &[("zones", "3")], [FAILING_ROLLOUT, CLEAN_ROLLOUT]),
        (
            "restart",
            &[("zones", "3"), ("ingesters", "10"), ("how", "zone-after-zone")],
            [FAILING_ROLLOUT, CLEAN_ROLLOUT],
        ),
        ("restart", &[("zones", "3"), ("how", "one-at-a-time")], [CLEAN_ROLLOUT, STUCK_ROLLOUT]),
        ("restart", &[("zones", "3"), ("pace", "60")], [CLEAN_ROLLOUT, FAILING_ROLLOUT]),
        (
            "restart",
            &[("zones", "3"), ("pace", "60"), ("how", "zone-after-zone")],
            [CLEAN_ROLLOUT, FAILING_ROLLOUT],
        ),
        ("store", &[], [HEALTHY_RUN, FAILING_RUN]),
        ("store", &[("outage", "180"), ("store", "etcd")], [HEALTHY_RUN, FAILING_RUN]),
        ("store", &[("store", "memberlist")], [HEALTHY_RUN, HEALTHY_RUN]),
        ("custom", &[], [FAILING_RUN, HEALTHY_RUN]),
        ("custom", &[], [HEALTHY_RUN, HEALTHY_RUN]),
        ("custom", &[("metric", "rings_outdated")], [FAILING_RUN, HEALTHY_RUN]),
        (
            "custom",
            &[("metric", "bytes_per_second"), ("vary_too", "store"), ("values_too", "consul, etcd")],
            [HEALTHY_RUN, FAILING_RUN],
        ),
        ("size", &[], [GOSSIP_TIMES, GOSSIP_TIMES]),
        ("add-ingesters", &[], [GROWTH_BY_ONE, GROWTH_BY_ONE]),
        ("add-ingesters", &[("added", "3")], [GROWTH_BY_THREE, GROWTH_BY_THREE]),
        ("add-ingesters", &[("zones", "3"), ("megabytes", "200")], [GROWTH_BY_ONE, GROWTH_BY_ONE]),
        ("hot-stream", &[], [&[1.3, 4.1], &[1.3, 1.5]]),
        ("hot-stream", &[("shards", "16"), ("tokens", "spread-minimizing")], [&[1.0, 4.1], &[1.0, 1.2]]),
        ("hot-stream", &[("shards", "64"), ("split", "only_the_hottest")], [&[1.3, 4.1], &[1.3, 1.8]]),
    ] {
        let query = query_with(name, settings);
        let point_count = query.jobs().unwrap().len();
        // The first half of the points get the first result, and the other half get the second.
        let samples: Vec<_> = (0..point_count)
            .map(|point| vec![runs[usize::from(2 * point >= point_count)].to_vec(); 2])
            .collect();
        *snapshots.entry(name).or_default() += &format_entry(&query, &query.build_answer(&samples));
    }
    assert_snapshots("whatif/simulated", snapshots);
}
