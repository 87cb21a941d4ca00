//! What only shows while a ring is watched: states that last too long, instances that come and go, clocks that differ from this
//! machine's, answers that no longer change.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use crate::base::go::duration;
use crate::base::time::{WallTime, age_text};
use crate::cluster::history::{Change, ChangeKind, Frame, History};
use crate::doctor::rings::membership::duplicates::one_name;
use crate::doctor::rings::wording::{ask_all, names_of, plain};
use crate::doctor::rings::{Finding, First, Verdict};
use crate::dskit::ring::{InstanceState, ShownState};

/// Clocks that differ by no more than this plus a round trip count as equal.
const CLOCK_SLACK: u64 = 5;
/// An instance flaps if its state changes this often within [`FLAPPING_TIME`].
const FLAPPING: usize = 4;
const FLAPPING_TIME: Duration = Duration::from_secs(600);
/// What takes turns with each heartbeat is over after this time.
const TURNS_TIME: Duration = Duration::from_secs(120);
/// Seconds within which the next heartbeat comes, or the one after it.
const SOON: i64 = 30;
/// This many responses with the same time cannot be a coincidence.
const FROZEN: usize = 3;

/// States that pass by themselves: the key of the finding if one lasts longer than so many seconds, and what keeps an instance in it.
const PASSING: [(InstanceState, &str, u64, &str); 3] = [
    (
        InstanceState::Pending,
        "long-pending",
        60,
        "An ingester is PENDING for a second or two after its start. If it stays PENDING, it found no tokens or can\u{2019}t write to \
         the ring.",
    ),
    (
        InstanceState::Joining,
        "long-joining",
        60,
        "JOINING lasts for join_after plus observe_period, a few seconds by default.",
    ),
    (
        InstanceState::Leaving,
        "long-leaving",
        300,
        "A leaving pod flushes and exits within its grace period. With unregister_on_shutdown off, its entry stays LEAVING until \
         the pod is back, and keeps other ingesters from becoming ready.",
    ),
];

/// Whether a finding is about a state that lasts too long.
pub(crate) fn is_lasting(finding: &Finding) -> bool {
    PASSING.iter().any(|(_, key, ..)| *key == finding.key)
}

/// What the history of a process says at `frame`, which must be part of it.
pub(crate) fn trouble(name: &str, history: &History, frame: &Frame) -> Vec<Finding> {
    let mut findings = Vec::new();
    findings.extend(frozen(name, history, frame));
    findings.extend(clock(name, frame));
    findings.extend(flapping(history, frame));
    findings.extend(rewritten(history, frame));
    findings.extend(PASSING.iter().filter_map(|passing| too_long(history, frame, *passing)));
    findings
}

/// What has changed before a frame, at most so long ago.
fn recent<'h>(history: &'h History, frame: &Frame, within: Duration) -> impl Iterator<Item = &'h Change> {
    let now = frame.at;
    history.changes().filter(move |change| now.since(change.at).is_some_and(|age| age <= within))
}

/// Instances that turned UNHEALTHY several times soon after a heartbeat, and after how many seconds at least.
pub(crate) fn wavering(history: &History, frame: &Frame) -> BTreeMap<Arc<str>, i64> {
    let mut turns = BTreeMap::<Arc<str>, Vec<i64>>::new();
    for change in recent(history, frame, TURNS_TIME) {
        let to_unhealthy = matches!(change.what, ChangeKind::State { to: ShownState::Unhealthy, .. });
        let seen = history.at(change.at).filter(|_| to_unhealthy);
        let age = seen
            .and_then(|seen| Some(seen.now().unix_secs() - seen.heartbeat(seen.roster.place(&change.id)?)));
        if let Some(age) = age.filter(|age| *age < SOON) {
            turns.entry(Arc::clone(&change.id)).or_default().push(age);
        }
    }
    let several = turns.into_iter().filter(|(_, ages)| ages.len() > 1);
    several.filter_map(|(id, ages)| Some((id, ages.into_iter().min()?))).collect()
}

/// An entry whose address goes back and forth. A pod that has moved does not come back to its old address.
fn rewritten(history: &History, frame: &Frame) -> Option<Finding> {
    let mut left = BTreeMap::<&str, BTreeSet<&str>>::new();
    for change in recent(history, frame, TURNS_TIME) {
        if let ChangeKind::Address { from, to } = &change.what {
            let left = left.entry(&change.id).or_default();
            if left.contains(&**to) {
                return Some(one_name(&change.id, [&**from, &**to]));
            }
            left.insert(from);
        }
    }
    None
}

/// A process's clock only stands still in an old copy of a response.
fn frozen(name: &str, history: &History, frame: &Frame) -> Option<Finding> {
    let told = frame.server_now?;
    let same = history.frames().rev().skip_while(|other| other.at > frame.at);
    let same = Vec::from_iter(same.take_while(|other| other.server_now == Some(told)).map(|other| other.at));
    let lasted = frame.at.since(*same.last()?)?;
    (same.len() >= FROZEN && lasted >= Duration::from_secs(10)).then(|| {
        Finding::new(
            "frozen",
            Verdict::CantTell,
            format!("{name} has returned the same page for {}, even with the same time.", age_text(lasted)),
            "A cache or a proxy keeps returning an old page. The ring may look different now.",
            ask_all(),
        )
        .about([name])
    })
}

/// A clock that differs from this machine's. The ring is read with the process's own clock, so that alone does no harm. The clocks
/// of the processes are compared elsewhere.
fn clock(name: &str, frame: &Frame) -> Option<Finding> {
    let nanos = frame.server_now?.unix_nanos() - frame.at.unix_nanos();
    let seconds = i64::try_from(nanos / 1_000_000_000).ok()?;
    if seconds.unsigned_abs() <= CLOCK_SLACK {
        return None;
    }
    let by = duration::format(Duration::from_secs(seconds.unsigned_abs()));
    let order = if seconds > 0 { "ahead of" } else { "behind" };
    let finding = Finding::new(
        "clock-here",
        Verdict::Healthy,
        format!("The clock of {name} is {by} {order} this machine\u{2019}s."),
        "One of the two is wrong. If it is the process\u{2019}s clock, it may see running ingesters as UNHEALTHY, or dead ones as \
         ACTIVE.",
        ask_all(),
    );
    Some(finding.about([name]))
}

fn too_long(
    history: &History,
    frame: &Frame,
    (state, key, patience, why): (InstanceState, &'static str, u64, &'static str),
) -> Option<Finding> {
    let shown = ShownState::Stated(state);
    let lasting = frame.roster.entries().iter().enumerate().filter(|(place, _)| frame.state(*place) == shown);
    let lasting = lasting.filter_map(|(_, entry)| {
        let since = in_state_since(history, frame, &entry.id);
        // An instance that was there from the start has had its state since it registered, or longer than we know.
        let registered = (state != InstanceState::Leaving && entry.registered_timestamp > 0)
            .then(|| WallTime::from_unix_secs(entry.registered_timestamp));
        let lasted = match since {
            Some(since) => frame.at.since(since)?,
            None => frame.now().since(registered?)?,
        };
        (lasted > Duration::from_secs(patience)).then_some((lasted, &*entry.id))
    });
    let mut lasting = Vec::from_iter(lasting);
    lasting.sort_by(|a, b| b.0.cmp(&a.0).then_with(|| a.1.cmp(b.1)));
    let (longest, id) = *lasting.first()?;
    let ids = names_of(lasting.iter().map(|(_, id)| *id));
    let have = if lasting.len() == 1 { "has" } else { "have" };
    let finding = Finding::new(
        key,
        Verdict::Act,
        format!("{ids} {have} been {state} for {}.", age_text(longest)),
        why,
        First::look(
            format!("See what {id} is doing"),
            format!(
                "kubectl -n loki get pods -o wide | grep -F '{0}'; kubectl -n loki logs {0} --tail=100",
                plain(id)
            ),
        ),
    );
    Some(finding.about(lasting.iter().map(|(_, id)| id)))
}

/// Since when an instance has had its state, if the change was seen.
fn in_state_since(history: &History, frame: &Frame, id: &str) -> Option<WallTime> {
    let begins = |what: &ChangeKind| matches!(what, ChangeKind::State { .. } | ChangeKind::Joined(_));
    let mut changes = history.changes().rev().skip_while(|change| change.at > frame.at);
    let change = changes.find(|change| *change.id == *id && begins(&change.what));
    change.map(|change| change.at).or_else(|| {
        // It already had the state at first, so this is a minimum.
        let first = history.frames().next()?;
        let place = first.roster.place(id)?;
        let now = frame.roster.place(id)?;
        (first.state(place) == frame.state(now) && first.roster.entries()[place].registered_timestamp == 0)
            .then_some(first.at)
    })
}

fn flapping(history: &History, frame: &Frame) -> Option<Finding> {
    let turns = |what: &ChangeKind| matches!(what, ChangeKind::State { from, to } if [from, to].contains(&&ShownState::Unhealthy));
    let mut counts = BTreeMap::<&str, usize>::new();
    for change in recent(history, frame, FLAPPING_TIME).filter(|change| turns(&change.what)) {
        *counts.entry(&change.id).or_default() += 1;
    }
    // Of a reader that gives ingesters up too early, that is said instead.
    let early = wavering(history, frame);
    let flaps = |(id, count): &(&str, usize)| *count >= FLAPPING && !early.contains_key(*id);
    let ids = Vec::from_iter(counts.into_iter().filter(flaps).map(|(id, _)| id));
    let id = *ids.first()?;
    let keep = if ids.len() == 1 { "keeps" } else { "keep" };
    let finding = Finding::new(
        "flapping",
        Verdict::Act,
        format!("{} {keep} turning UNHEALTHY and recovering.", names_of(&ids)),
        "The heartbeats arrive late. Possible causes are too little CPU, long pauses, a slow ring store, or gossip that barely reaches \
         this process. Each time, pushes and queries lose a copy.",
        First::look(
            format!("See whether {id} is short of CPU"),
            format!(
                "kubectl -n loki top pod {0}; kubectl -n loki logs {0} --tail=200 | grep -iE 'heartbeat|CAS|refut'",
                plain(id)
            ),
        ),
    );
    Some(finding.about(ids))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;

    fn watched(pages: &[(i64, i64, &str, i64)]) -> History {
        let mut history = History::default();
        for (at, now, state, registered) in pages {
            let text = format!(
                r#"{{"shards":[{{"id":"loki-0","state":"{state}","timestamp":{now},"registered_timestamp":{registered},"tokens":[1]}}],"now":{now}}}"#
            );
            let page = ring::parse(&text).unwrap();
            history.record(WallTime::from_unix_secs(*at), &page, Duration::from_secs(30));
        }
        history
    }

    fn found(history: &History) -> Vec<&'static str> {
        let latest = history.latest().unwrap();
        trouble("loki-0", history, latest).into_iter().map(|finding| finding.key).collect()
    }

    /// Whether the first finding has a number in its headline.
    fn tells(history: &History, number: &str) -> bool {
        trouble("loki-0", history, history.latest().unwrap())[0].what.contains(number)
    }

    #[test]
    fn a_state_that_lasts_is_found_when_it_was_seen_to_begin() {
        let begun = [(100, 100, "ACTIVE", 50), (105, 105, "JOINING", 50), (160, 160, "JOINING", 50)];
        assert_eq!(found(&watched(&begun)), [""; 0]);
        let mut lasting = begun.to_vec();
        lasting.push((170, 170, "JOINING", 50));
        assert_eq!(found(&watched(&lasting)), ["long-joining"]);
        assert!(tells(&watched(&lasting), "1m5s"));
    }

    #[test]
    fn one_that_was_there_from_the_first_look_counts_from_its_registration() {
        let first = watched(&[(1000, 1000, "PENDING", 100)]);
        assert_eq!((found(&first), tells(&first, "15m0s")), (vec!["long-pending"], true));
        assert_eq!(found(&watched(&[(1000, 1000, "PENDING", 990)])), [""; 0]);
        let unknown = watched(&[(1000, 1000, "PENDING", 0), (1070, 1070, "PENDING", 0)]);
        assert_eq!((found(&unknown), tells(&unknown, "1m10s")), (vec!["long-pending"], true));
        let leaves = watched(&[(1000, 1000, "LEAVING", 100)]);
        assert_eq!(found(&leaves), [""; 0], "it registered long before it left");
    }

    #[test]
    fn a_clock_that_differs_is_told_with_its_sign() {
        for (now, by) in [(1090, "1m30s ahead"), (940, "1m0s behind")] {
            let history = watched(&[(1000, now, "ACTIVE", 1)]);
            assert_eq!((found(&history), tells(&history, by)), (vec!["clock-here"], true));
        }
        assert_eq!(found(&watched(&[(1000, 1004, "ACTIVE", 1)])), [""; 0]);
    }

    #[test]
    fn an_answer_that_stays_the_same_for_long_comes_from_a_cache() {
        let asked = |every: i64| watched(&[0, 1, 2].map(|time| (100 + time * every, 100, "ACTIVE", 50)));
        assert_eq!(found(&asked(1)), [""; 0]);
        assert!(found(&asked(6))[0] == "frozen" && tells(&asked(6), "12s"));
    }

    #[test]
    fn one_that_comes_and_goes_flaps() {
        let states = ["ACTIVE", "UNHEALTHY", "ACTIVE", "UNHEALTHY", "ACTIVE"];
        let pages =
            Vec::from_iter(states.iter().zip(0..).map(|(state, i)| (100 + i * 60, 100 + i * 60, *state, 1)));
        assert_eq!(found(&watched(&pages))[0], "flapping");
        assert_eq!(found(&watched(&pages[..4])), [""; 0]);
    }

    #[test]
    fn an_address_that_comes_back_is_a_second_process_and_one_that_moves_on_is_not() {
        let told = |addrs: &[&str]| {
            let mut history = History::default();
            for (second, addr) in (100..).step_by(5).zip(addrs) {
                let text = format!(
                    r#"{{"shards":[{{"id":"loki-0","state":"ACTIVE","address":"{addr}","timestamp":{second}}}],"now":{second}}}"#
                );
                let page = ring::parse(&text).unwrap();
                history.record(WallTime::from_unix_secs(second), &page, Duration::from_secs(30));
            }
            found(&history)
        };
        assert_eq!(told(&["a:9095", "b:9095", "c:9095"]), [""; 0]);
        assert_eq!(told(&["a:9095", "b:9095", "a:9095"]), ["duplicate-id"]);
    }

    #[test]
    fn an_answer_that_stands_still_is_not_the_ring_of_now() {
        let pages = [(100, 90, "ACTIVE", 1), (106, 90, "ACTIVE", 1), (112, 90, "ACTIVE", 1)];
        assert_eq!(found(&watched(&pages))[0], "frozen");
        assert_eq!(found(&watched(&pages[..2]))[0], "clock-here");
    }
}
