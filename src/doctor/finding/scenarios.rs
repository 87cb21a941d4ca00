//! Which built-in scenario shows what a finding is about. Its test plays each of them and asks the pods.

use std::ops::RangeInclusive;

use super::{Finding, Verdict};

const ANY: RangeInclusive<usize> = 0..=usize::MAX;
const SEVERAL: RangeInclusive<usize> = 2..=usize::MAX;

/// A finding, by its key, its verdict, and how many instances it names; and its scenario. Others have none: nothing that can be
/// run shows them. The first one that fits counts.
pub(crate) const SHOWN: &[(&str, Verdict, RangeInclusive<usize>, &str)] = &[
    ("service", Verdict::Act, SEVERAL, "second-ghost"),
    ("service", Verdict::NoSpare, 1..=1, "sigkill-one-of-three"),
    ("service", Verdict::Wait, 1..=1, "final-sleep"),
    ("passing", Verdict::Wait, ANY, "final-sleep"),
    ("nobody-ready", Verdict::Wait, ANY, "healthy-3"),
    ("empty-ring", Verdict::Act, ANY, "no-memberlist-service"),
    ("forget", Verdict::Act, ANY, "second-ghost"),
    ("held-up", Verdict::Act, ANY, "some-streams-fail"),
    ("hanging", Verdict::Act, ANY, "cpu-starvation"),
    ("split", Verdict::Act, ANY, "split-that-stays"),
    ("split", Verdict::Wait, ANY, "all-at-once-late-dns"),
    ("clock", Verdict::Act, ANY, "clock-ahead"),
    ("time-out", Verdict::Act, ANY, "mixed-heartbeat-timeouts"),
    ("unheard", Verdict::Act, ANY, "consul-outage"),
    ("absent", Verdict::CantTell, ANY, "graceful-shutdown"),
    ("duplicate-id", Verdict::Act, ANY, "same-instance-id"),
];

/// Rules for configurations, logs and rings, with a scenario that shows what comes of the mistake.
pub(crate) const OF_RULES: &[(&str, &str)] = &[
    ("HEARTBEAT-TIMEOUT", "heartbeat-timeout-too-short"),
    ("FILES-HEARTBEAT", "mixed-heartbeat-timeouts"),
    ("FILES-TIMEOUT", "mixed-heartbeat-timeouts"),
    ("ABORT-DEADLOCK", "no-pod-can-be-first"),
    ("ABORT-FAST-JOIN", "no-pod-can-be-first"),
    ("ABORT-JOIN", "abort-if-join-fails"),
    ("NOT-READY-HIDDEN", "all-at-once-late-dns"),
    ("JOIN-NONE", "wrong-join-list"),
    ("JOIN-NOWHERE", "wrong-join-list"),
    ("JOIN-OTHER", "two-clusters-mix"),
    ("LABEL-NONE", "two-clusters-mix"),
    ("LABEL-UNCHECKED", "two-clusters-mix"),
    ("REJOIN-OFF", "split-that-stays"),
    ("POLICY-UDP", "port-7946-blocked"),
    ("BIND-LOOPBACK", "port-7946-blocked"),
    ("RF-REPLICAS", "single-replica-rf3"),
    ("RING-FACTOR", "single-replica-rf3"),
    ("ZONES-ROLLOUT", "three-zones-at-once"),
    ("UNREGISTER-OFF", "scale-down-leaves-entries"),
    ("FINAL-SLEEP", "final-sleep"),
    ("AUTOFORGET-TWO", "autoforget-does-nothing"),
    ("AUTOFORGET-THREE", "autoforget-does-nothing"),
];

/// Causes that logs show only together, and their cases. Single messages name their scenario in `catalogue.json`.
const OF_CAUSES: &[(&str, &str)] = &[
    ("lost", "sigkill-one-of-three"),
    (SEVERAL_LOST, "some-streams-fail"),
    ("few", "single-replica-rf3"),
    ("store", "consul-outage"),
];

/// The cause `lost`, of several instances without which requests fail.
pub(crate) const SEVERAL_LOST: &str = "several lost";

/// The scenario that shows a finding.
pub(crate) fn of(finding: &Finding) -> Option<String> {
    let is_it = |(key, verdict, named, _): &&(&str, Verdict, RangeInclusive<usize>, &str)| {
        (*key, *verdict) == (finding.key, finding.verdict) && named.contains(&finding.about.len())
    };
    SHOWN.iter().find(is_it).map(|(.., scenario)| (*scenario).to_owned())
}

/// The scenario that shows what comes of a mistake in a configuration.
pub(crate) fn of_rule(rule: &str) -> Option<String> {
    named(OF_RULES, rule)
}

/// The scenario in whose logs a cause is found.
pub(crate) fn of_cause(id: &str) -> Option<String> {
    named(OF_CAUSES, id)
}

fn named(scenarios: &[(&str, &str)], key: &str) -> Option<String> {
    scenarios.iter().find(|(known, _)| *known == key).map(|(_, scenario)| (*scenario).to_owned())
}
