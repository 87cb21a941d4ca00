//! Maps findings to the built-in scenarios that demonstrate them. A test checks
//! `FINDING_SCENARIOS` by running each scenario and querying its pods.

use std::ops::RangeInclusive;

use super::{FindingKind, Verdict};

const ANY_COUNT: RangeInclusive<usize> = 0..=usize::MAX;
const TWO_OR_MORE: RangeInclusive<usize> = 2..=usize::MAX;

/// Rows of (kind, verdict, how many instances the finding names, scenario name). The first match wins.
/// Findings that no scenario can demonstrate aren't listed.
pub const FINDING_SCENARIOS: &[(FindingKind, Verdict, RangeInclusive<usize>, &str)] = &[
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

pub(crate) fn for_finding(found: (FindingKind, Verdict), subject_count: usize) -> Option<String> {
    let mut rows = FINDING_SCENARIOS.iter().filter(|(kind, verdict, ..)| (*kind, *verdict) == found);
    let (.., scenario) = rows.find(|(_, _, counts, _)| counts.contains(&subject_count))?;
    Some((*scenario).to_owned())
}
