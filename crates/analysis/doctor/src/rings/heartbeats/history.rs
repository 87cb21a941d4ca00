//! Findings that need a ring to be watched over time: states that last too long, flapping instances, clocks
//! that differ from this machine's, and responses that stop changing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::answers::Freshness;
use ringside_cluster::command::{Action, Environment};
use ringside_cluster::history::{ChangeKind, InstanceChange, RingFrame, SourceHistory};
use ringside_engine::base::sort;
use ringside_engine::base::time::{WallTime, format_age};
use ringside_engine::dskit::ring::{DisplayedState, InstanceState};
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Verdict};

use crate::rings::facts::background::FLAPPING_WINDOW;
use crate::rings::membership::duplicates;
use crate::rings::wording::{agree, fetch_all_rings_step, format_names, format_secs};

/// Clocks that differ by no more than this count as equal. It allows for the request's round trip.
const CLOCK_TOLERANCE_SECS: u64 = 5;
/// An instance flaps if its state changes this often within [`FLAPPING_WINDOW`].
const MIN_FLAPPING_CHANGES: usize = 4;
/// How far to look back for values that alternate with each heartbeat.
const OSCILLATION_WINDOW: Duration = Duration::from_secs(120);
/// The next heartbeat, or the one after it, arrives within this time.
const TWO_HEARTBEATS_SECS: i64 = 30;
/// The minimum number of responses with the same timestamp. Fewer could be a coincidence.
const MIN_FROZEN_RESPONSES: usize = 3;

/// States that normally end by themselves, each with the most seconds that this takes.
const TRANSIENT_STATES: [(InstanceState, u64, Kind); 3] = [
    (InstanceState::Pending, 60, Kind::StuckPending),
    (InstanceState::Joining, 60, Kind::StuckJoining),
    (InstanceState::Leaving, 300, Kind::StuckLeaving),
];

/// The findings from a process's history up to `frame`, which must be part of `history`.
pub(crate) fn findings_at(name: &str, history: &SourceHistory, frame: &RingFrame) -> Vec<Finding> {
    let mut problems = Vec::new();
    problems.extend(check_frozen_response(name, history, frame));
    problems.extend(check_local_clock_skew(name, frame));
    problems.extend(check_flapping(history, frame));
    problems.extend(check_alternating_address(history, frame));
    problems.extend(
        TRANSIENT_STATES.iter().filter_map(|transient| check_stuck_state(history, frame, *transient)),
    );
    problems.into_iter().map(|problem| problem.into_finding(&Environment::default())).collect()
}

/// `ProcessEvidence` can only hold a `Finding`, whose command was written before the platform was known.
pub(crate) fn restore(finding: &Finding) -> Diagnostic<'_> {
    let diagnostic = with_step(finding.kind(), finding.verdict, &finding.about);
    let has_step = !diagnostic.step.commands.is_empty();
    diagnostic.describe(move |text| {
        let first = if has_step { text.first.clone() } else { finding.first.clone() };
        *text = Finding { first, verdict: text.verdict, ..finding.clone() };
    })
}

fn with_step<'a>(kind: Kind, verdict: Verdict, ids: &[impl AsRef<str>]) -> Diagnostic<'a> {
    let id = ids.first().map_or("", AsRef::as_ref);
    let step = match kind {
        Kind::FrozenResponse | Kind::LocalClockSkew => fetch_all_rings_step(),
        Kind::DuplicateId => duplicates::find_stranger_step(),
        Kind::Flapping => {
            DiagnosticStep::new(format!("See whether {id} is short of CPU"), Action::Usage.on(id))
                .then(Action::StarvationLines.on(id))
        }
        Kind::StuckPending | Kind::StuckJoining | Kind::StuckLeaving => {
            DiagnosticStep::new(format!("See what {id} is doing"), Action::RecentLines.on(id))
                .then(Action::Locate.on(id))
        }
        _ => DiagnosticStep::default(),
    };
    Diagnostic::new(kind, verdict, step).about(ids)
}

/// The changes during the `window` that ends at `frame`.
fn recent_changes<'h>(
    history: &'h SourceHistory,
    frame: &RingFrame,
    window: Duration,
) -> impl Iterator<Item = &'h InstanceChange> {
    let now = frame.at;
    history.changes().filter(move |change| now.since(change.at).is_some_and(|age| age <= window))
}

/// The changes to and from UNHEALTHY, except where another pod behind the same address has answered.
fn health_changes<'h>(
    history: &'h SourceHistory,
    frame: &RingFrame,
    window: Duration,
) -> impl Iterator<Item = &'h InstanceChange> {
    let is_about_health = |change: &&InstanceChange| matches!(change.what, ChangeKind::State { from, to } if [from, to].contains(&DisplayedState::Unhealthy));
    // The changes between two frames are next to each other, and comparing large rings takes time.
    let mut last = None;
    let freshness = Freshness::of(history, frame.at);
    recent_changes(history, frame, window).filter(is_about_health).filter(move |change| {
        last.take_if(|(at, _)| *at != change.at);
        let is_real = || {
            history.frames_around(change).is_none_or(|(before, after)| freshness.could_follow(before, after))
        };
        last.get_or_insert_with(|| (change.at, is_real())).1
    })
}

/// Instances that turned UNHEALTHY several times soon after a heartbeat, each with the smallest heartbeat
/// age, in seconds, at which that happened.
pub(crate) fn premature_timeouts(history: &SourceHistory, frame: &RingFrame) -> BTreeMap<Arc<str>, i64> {
    let mut ages_by_id = BTreeMap::<Arc<str>, Vec<i64>>::new();
    for change in health_changes(history, frame, OSCILLATION_WINDOW) {
        let turned_unhealthy = matches!(change.what, ChangeKind::State { to: DisplayedState::Unhealthy, .. });
        let changed_frame = history.frame_at(change.at).filter(|_| turned_unhealthy);
        let age = changed_frame.and_then(|snapshot| {
            Some(snapshot.now().unix_secs() - snapshot.heartbeat(snapshot.roster.index_of(&change.id)?))
        });
        if let Some(age) = age.filter(|age| *age < TWO_HEARTBEATS_SECS) {
            ages_by_id.entry(Arc::clone(&change.id)).or_default().push(age);
        }
    }
    let repeated = ages_by_id.into_iter().filter(|(_, ages)| ages.len() > 1);
    repeated.filter_map(|(id, ages)| Some((id, ages.into_iter().min()?))).collect()
}

/// Reports an entry whose address alternates. A pod that has moved doesn't return to its old address.
fn check_alternating_address<'a>(history: &'a SourceHistory, frame: &RingFrame) -> Option<Diagnostic<'a>> {
    let mut previous_addrs = BTreeSet::new();
    for change in recent_changes(history, frame, OSCILLATION_WINDOW) {
        if let ChangeKind::Address { from, to } = &change.what {
            if previous_addrs.contains(&(&change.id, to)) {
                return Some(duplicates::shared_id(&change.id, [&**from, &**to].into()));
            }
            previous_addrs.insert((&change.id, from));
        }
    }
    None
}

/// Reports a response whose timestamp never changes. Only a cache can make a process's clock appear to stand
/// still.
fn check_frozen_response<'a>(
    name: &'a str,
    history: &SourceHistory,
    frame: &RingFrame,
) -> Option<Diagnostic<'a>> {
    let server_time = frame.server_now?;
    let earlier_frames = history.frames().rev().skip_while(|other| other.at > frame.at);
    let fetch_times: Vec<_> = earlier_frames
        .take_while(|other| other.server_now == Some(server_time))
        .map(|other| other.at)
        .collect();
    let elapsed = frame.at.since(*fetch_times.last()?)?;
    let is_frozen = fetch_times.len() >= MIN_FROZEN_RESPONSES && elapsed >= Duration::from_secs(10);
    is_frozen.then_some(with_step(Kind::FrozenResponse, Verdict::CantTell, &[name]).describe(move |text| {
        let elapsed = format_age(elapsed);
        text.state(format!("{name} has returned the same page for {elapsed}, even with the same time."));
        text.explain("A cache or a proxy keeps returning an old page. The ring may look different now.");
    }))
}

/// Reports a clock that differs from this machine's. That alone is harmless, because a process reads the ring
/// with its own clock. The `clock` module compares the clocks of the processes with each other.
fn check_local_clock_skew<'a>(name: &'a str, frame: &RingFrame) -> Option<Diagnostic<'a>> {
    let nanos = frame.server_now?.unix_nanos() - frame.at.unix_nanos();
    let seconds = i64::try_from(nanos / 1_000_000_000).ok()?;
    let is_off = seconds.unsigned_abs() > CLOCK_TOLERANCE_SECS;
    is_off.then_some(with_step(Kind::LocalClockSkew, Verdict::Healthy, &[name]).describe(move |text| {
        let direction = if seconds > 0 { "ahead of" } else { "behind" };
        text.state(format!("The clock of {name} is {} {direction} this machine’s.", format_secs(seconds)));
        text.explain(
            "One of the two is wrong. If it is the process’s clock, it may see running ingesters as \
             UNHEALTHY, or dead ones as ACTIVE.",
        );
    }))
}

fn check_stuck_state<'a>(
    history: &SourceHistory,
    frame: &'a RingFrame,
    (state, max_secs, kind): (InstanceState, u64, Kind),
) -> Option<Diagnostic<'a>> {
    let shown_state = DisplayedState::Stated(state);
    let stuck =
        frame.roster.entries().iter().enumerate().filter(|(index, _)| frame.state(*index) == shown_state);
    let mut stuck: Vec<_> = stuck
        .filter_map(|(_, entry)| {
            // An instance registers as it begins to join, but long before it leaves.
            let registered_at = (state != InstanceState::Leaving && entry.registered_timestamp > 0)
                .then(|| WallTime::from_unix_secs(entry.registered_timestamp));
            Some((time_in_state(history, frame, &entry.id, registered_at)?, &*entry.id))
        })
        .filter(|(time, _)| time.elapsed > Duration::from_secs(max_secs))
        .collect();
    sort::by(&mut stuck, |a, b| b.0.elapsed.cmp(&a.0.elapsed).then_with(|| a.1.cmp(b.1)));
    let (longest, _) = *stuck.first()?;
    let ids: Vec<_> = stuck.into_iter().map(|(_, id)| id).collect();
    Some(with_step(kind, Verdict::Act, &ids).describe(move |text| {
        let verb = agree(ids.len(), "has", "have");
        let at_least = if longest.is_lower_bound { "at least " } else { "" };
        let elapsed = format_age(longest.elapsed);
        text.state(format!("{} {verb} been {state} for {at_least}{elapsed}.", format_names(ids)));
        text.explain(match state {
            InstanceState::Pending => {
                "An ingester is PENDING for a second or two after its start. If it stays PENDING, it found \
                 no tokens or can’t write to the ring."
            }
            InstanceState::Joining => {
                "JOINING lasts for join_after plus observe_period, a few seconds by default."
            }
            _ => {
                "A leaving pod flushes and exits within its grace period. With unregister_on_shutdown off, \
                 its entry stays LEAVING until the pod is back, and keeps other ingesters from becoming \
                 ready."
            }
        });
    }))
}

#[derive(Clone, Copy)]
struct TimeInState {
    elapsed: Duration,
    /// Whether the state began at an unknown time before the first frame.
    is_lower_bound: bool,
}

/// For how long an instance has had its current state: since the observed change, or else since `registered_at`,
/// or else since the first frame.
fn time_in_state(
    history: &SourceHistory,
    frame: &RingFrame,
    id: &str,
    registered_at: Option<WallTime>,
) -> Option<TimeInState> {
    let starts_state = |kind: &ChangeKind| matches!(kind, ChangeKind::State { .. } | ChangeKind::Joined(_));
    let mut changes = history.changes().rev().skip_while(|change| change.at > frame.at);
    if let Some(change) = changes.find(|change| *change.id == *id && starts_state(&change.what)) {
        return Some(TimeInState { elapsed: frame.at.since(change.at)?, is_lower_bound: false });
    }
    if let Some(registered_at) = registered_at {
        return Some(TimeInState { elapsed: frame.now().since(registered_at)?, is_lower_bound: false });
    }

    let state_in = |frame: &RingFrame| Some(frame.state(frame.roster.index_of(id)?));
    let first_frame = history.frames().next()?;
    if state_in(first_frame) != state_in(frame) {
        return None;
    }
    Some(TimeInState { elapsed: frame.at.since(first_frame.at)?, is_lower_bound: true })
}

fn check_flapping<'a>(history: &'a SourceHistory, frame: &RingFrame) -> Option<Diagnostic<'a>> {
    let mut counts = BTreeMap::<&str, usize>::new();
    let mut last_changes = BTreeMap::new();
    for change in health_changes(history, frame, FLAPPING_WINDOW) {
        // Behind a gateway, a fresh copy after a stale one looks like a recovery, so that needs a real fall before it.
        let count = counts.entry(&change.id).or_default();
        let is_fall = matches!(change.what, ChangeKind::State { to: DisplayedState::Unhealthy, .. });
        let was_fall = last_changes.insert(&change.id, is_fall);
        *count += usize::from(was_fall != Some(is_fall));
    }
    // If the reading process's timeout is too short, that is reported instead.
    let premature = premature_timeouts(history, frame);
    let is_flapping =
        |(id, count): &(&str, usize)| *count >= MIN_FLAPPING_CHANGES && !premature.contains_key(*id);
    let ids: Vec<_> = counts.into_iter().filter(is_flapping).map(|(id, _)| id).collect();
    (!ids.is_empty()).then_some(with_step(Kind::Flapping, Verdict::Act, &ids).describe(|text| {
        let verb = agree(ids.len(), "keeps", "keep");
        text.state(format!("{} {verb} turning UNHEALTHY and recovering.", format_names(ids)));
        text.explain(
            "The heartbeats arrive late. Possible causes are too little CPU, long pauses, a slow ring \
             store, or gossip that barely reaches this process. Each time, pushes and queries lose a copy.",
        );
    }))
}

#[cfg(test)]
mod tests {
    use ringside_cluster::endpoints::ring;

    use super::*;

    /// Builds a history from one (fetch time, response time, state, registration time) tuple per response, in
    /// Unix seconds.
    fn history_of(pages: &[(i64, i64, &str, i64)]) -> SourceHistory {
        let mut history = SourceHistory::default();
        for (fetched_at, now, state, registered_at) in pages {
            let text = format!(
                r#"{{"shards":[{{"id":"loki-0","state":"{state}","timestamp":{now},"registered_timestamp":{registered_at},"tokens":[1]}}],"now":{now}}}"#
            );
            let page = ring::parse(&text).unwrap();
            history.record(WallTime::from_unix_secs(*fetched_at), &page, Duration::from_secs(30));
        }
        history
    }

    fn finding_keys(history: &SourceHistory) -> Vec<&'static str> {
        let latest = history.latest_frame().unwrap();
        findings_at("loki-0", history, latest).into_iter().map(|finding| finding.key).collect()
    }

    /// Whether the headline of the first finding contains `text`.
    fn headline_contains(history: &SourceHistory, text: &str) -> bool {
        findings_at("loki-0", history, history.latest_frame().unwrap())[0].what.contains(text)
    }

    #[test]
    fn stuck_state_is_timed_from_the_observed_change() {
        let within_limit = [(100, 100, "ACTIVE", 50), (105, 105, "JOINING", 50), (160, 160, "JOINING", 50)];
        assert_eq!(finding_keys(&history_of(&within_limit)), [""; 0]);
        let mut over_limit = within_limit.to_vec();
        over_limit.push((170, 170, "JOINING", 50));
        assert_eq!(finding_keys(&history_of(&over_limit)), ["long-joining"]);
        assert!(headline_contains(&history_of(&over_limit), "1m5s"));
    }

    #[test]
    fn state_present_in_the_first_frame_is_timed_from_registration() {
        let from_registration = history_of(&[(1000, 1000, "PENDING", 100)]);
        assert_eq!(
            (finding_keys(&from_registration), headline_contains(&from_registration, "15m0s")),
            (vec!["long-pending"], true)
        );
        assert_eq!(finding_keys(&history_of(&[(1000, 1000, "PENDING", 990)])), [""; 0]);
        let unknown_registration = history_of(&[(1000, 1000, "PENDING", 0), (1070, 1070, "PENDING", 0)]);
        assert_eq!(
            (finding_keys(&unknown_registration), headline_contains(&unknown_registration, "1m10s")),
            (vec!["long-pending"], true)
        );
        let leaving = history_of(&[(1000, 1000, "LEAVING", 100)]);
        assert_eq!(finding_keys(&leaving), [""; 0], "it registered long before it left");
    }

    #[test]
    fn an_entry_that_is_leaving_from_the_first_frame_on_is_stuck_for_at_least_that_long() {
        let watched_for = |secs: i64| {
            history_of(&[(1000, 1000, "LEAVING", 100), (1000 + secs, 1000 + secs, "LEAVING", 100)])
        };

        assert_eq!(finding_keys(&watched_for(300)), [""; 0]);
        assert_eq!(finding_keys(&watched_for(1200)), ["long-leaving"]);
        assert!(headline_contains(&watched_for(1200), "LEAVING for at least 20m0s"));
    }

    #[test]
    fn clock_skew_is_reported_with_its_direction() {
        for (now, expected) in [(1090, "1m30s ahead"), (940, "1m0s behind")] {
            let history = history_of(&[(1000, now, "ACTIVE", 1)]);
            assert_eq!(
                (finding_keys(&history), headline_contains(&history, expected)),
                (vec!["clock-here"], true)
            );
        }
        assert_eq!(finding_keys(&history_of(&[(1000, 1004, "ACTIVE", 1)])), [""; 0]);
    }

    #[test]
    fn long_unchanged_response_is_reported_as_frozen() {
        let polled_every = |interval_secs: i64| {
            history_of(&[0, 1, 2].map(|poll| (100 + poll * interval_secs, 100, "ACTIVE", 50)))
        };
        assert_eq!(finding_keys(&polled_every(1)), [""; 0]);
        assert!(finding_keys(&polled_every(6))[0] == "frozen" && headline_contains(&polled_every(6), "12s"));
    }

    #[test]
    fn repeatedly_unhealthy_instance_is_flapping() {
        let states = ["ACTIVE", "UNHEALTHY", "ACTIVE", "UNHEALTHY", "ACTIVE"];
        let pages: Vec<_> =
            states.iter().zip(0..).map(|(state, i)| (100 + i * 60, 100 + i * 60, *state, 1)).collect();
        assert_eq!(finding_keys(&history_of(&pages))[0], "flapping");
        assert_eq!(finding_keys(&history_of(&pages[..4])), [""; 0]);
    }

    #[test]
    fn only_a_returning_address_means_a_duplicate_id() {
        let keys_for = |addrs: &[&str]| {
            let mut history = SourceHistory::default();
            for (second, addr) in (100..).step_by(5).zip(addrs) {
                let text = format!(
                    r#"{{"shards":[{{"id":"loki-0","state":"ACTIVE","address":"{addr}","timestamp":{second}}}],"now":{second}}}"#
                );
                let page = ring::parse(&text).unwrap();
                history.record(WallTime::from_unix_secs(second), &page, Duration::from_secs(30));
            }
            finding_keys(&history)
        };
        assert_eq!(keys_for(&["a:9095", "b:9095", "c:9095"]), [""; 0]);
        assert_eq!(keys_for(&["a:9095", "b:9095", "a:9095"]), ["duplicate-id"]);
    }

    #[test]
    fn frozen_finding_needs_three_identical_responses() {
        let pages = [(100, 90, "ACTIVE", 1), (106, 90, "ACTIVE", 1), (112, 90, "ACTIVE", 1)];
        assert_eq!(finding_keys(&history_of(&pages))[0], "frozen");
        assert_eq!(finding_keys(&history_of(&pages[..2]))[0], "clock-here");
    }
}
