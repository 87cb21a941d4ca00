//! Maps findings, config rules and log causes to the built-in scenarios that demonstrate them. A test checks
//! `FINDING_SCENARIOS` by running each scenario and querying its pods.

use std::ops::RangeInclusive;

use super::{FindingKind, Verdict};

const ANY_COUNT: RangeInclusive<usize> = 0..=usize::MAX;
const TWO_OR_MORE: RangeInclusive<usize> = 2..=usize::MAX;

/// Rows of (kind, verdict, how many instances the finding names, scenario name). The first match wins.
/// Findings that no scenario can demonstrate aren't listed.
pub(crate) const FINDING_SCENARIOS: &[(FindingKind, Verdict, RangeInclusive<usize>, &str)] = &[
    (FindingKind::Requests, Verdict::Act, TWO_OR_MORE, "second-ghost"),
    (FindingKind::Requests, Verdict::NoSpare, 1..=1, "sigkill-one-of-three"),
    (FindingKind::Requests, Verdict::Wait, 1..=1, "final-sleep"),
    (FindingKind::Transient, Verdict::Wait, ANY_COUNT, "final-sleep"),
    (FindingKind::NoneReady, Verdict::Wait, ANY_COUNT, "healthy-3"),
    (FindingKind::EmptyRing, Verdict::Act, ANY_COUNT, "no-memberlist-service"),
    (FindingKind::Forgettable, Verdict::Act, ANY_COUNT, "second-ghost"),
    (FindingKind::ReadinessBlocked, Verdict::Act, ANY_COUNT, "some-streams-fail"),
    (FindingKind::Hung, Verdict::Act, ANY_COUNT, "cpu-starvation"),
    (FindingKind::Split, Verdict::Act, ANY_COUNT, "split-that-stays"),
    (FindingKind::Split, Verdict::Wait, ANY_COUNT, "all-at-once-late-dns"),
    (FindingKind::ClockSkew, Verdict::Act, ANY_COUNT, "clock-ahead"),
    (FindingKind::ShortTimeout, Verdict::Act, ANY_COUNT, "mixed-heartbeat-timeouts"),
    (FindingKind::MissingHeartbeats, Verdict::Act, ANY_COUNT, "consul-outage"),
    (FindingKind::DownWithoutEntry, Verdict::CantTell, ANY_COUNT, "graceful-shutdown"),
    (FindingKind::DuplicateId, Verdict::Act, ANY_COUNT, "same-instance-id"),
];

/// For each config or cross-check rule, a scenario that shows the effect of the mistake.
pub(crate) const RULE_SCENARIOS: &[(&str, &str)] = &[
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

/// Scenarios for causes that are inferred from several log messages. The scenario for a single message is set
/// in `catalogue.json` instead.
const CAUSE_SCENARIOS: &[(&str, &str)] = &[
    ("lost", "sigkill-one-of-three"),
    (SEVERAL_LOST, "some-streams-fail"),
    ("few", "single-replica-rf3"),
    ("store", "consul-outage"),
];

/// The variant of the cause `lost` in which several instances are down and requests fail.
pub(crate) const SEVERAL_LOST: &str = "several lost";

pub(crate) fn for_finding(found: (FindingKind, Verdict), subject_count: usize) -> Option<String> {
    let is_match =
        |(kind, verdict, instance_counts, _): &&(FindingKind, Verdict, RangeInclusive<usize>, &str)| {
            (*kind, *verdict) == found && instance_counts.contains(&subject_count)
        };
    FINDING_SCENARIOS.iter().find(is_match).map(|(.., scenario)| (*scenario).to_owned())
}

/// The scenario that shows the effect of a config mistake.
pub(crate) fn for_rule(rule: &str) -> Option<String> {
    lookup(RULE_SCENARIOS, rule)
}

/// The scenario whose logs contain this cause.
pub(crate) fn for_cause(cause_id: &str) -> Option<String> {
    lookup(CAUSE_SCENARIOS, cause_id)
}

fn lookup(scenarios: &[(&str, &str)], key: &str) -> Option<String> {
    scenarios.iter().find(|(candidate, _)| *candidate == key).map(|(_, scenario)| (*scenario).to_owned())
}
