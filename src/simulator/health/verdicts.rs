//! The three verdicts that are always visible: whether pushes work, whether queries work, and whether a starting
//! ingester would become ready.
//!
//! The first two follow [`loki::service`](crate::loki::service), which counts the processes that really answer; the
//! last follows [`Desc::is_ready`]. Error texts are Loki's own.

use std::sync::Arc;

use crate::base::go::duration;
use crate::base::text::{self, ascii_capital, plain_plural};
use crate::base::time::{WallTime, age_text};
use crate::dskit::ring::{Desc, Operation, Ring, ShownState, Topology};
use crate::loki::Labels;
use crate::loki::service::{self, Outlook, Service};
use crate::loki::tally::{self, ALL_KEYS, Writes};
use crate::loki::trace::{Candidate, Replicas, StreamTrace, Unhealthy, trace_stream};

/// What an observer's copy of the ring means for clients and starting ingesters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verdicts {
    /// Whether a push of the traced stream succeeds.
    pub write: Answer,
    /// Whether queries succeed. A query asks the whole ring, whatever the stream.
    pub read: Answer,
    /// Whether a starting ingester would become ready.
    pub ready: Answer,
    /// Where the traced stream goes; `None` without a ring.
    pub trace: Option<StreamTrace>,
}

/// A verdict with its reasons.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// Whether it works. For a starting ingester there is no `NoSpare`: it becomes ready or it does not.
    pub service: Service,
    /// In a few words: `2 of 3 copies, no spare`.
    pub word: String,
    /// The verdict in one sentence; for an error, Loki's text.
    pub sentence: String,
    /// The reasons with their numbers, line by line.
    pub arithmetic: Vec<String>,
    /// The instances that cause trouble, by index in the ring.
    pub culprits: Vec<u32>,
}

impl Answer {
    /// Some clients' requests failed in the last 30 s, although by the ring they work.
    pub fn refuse_some(&mut self, what: &str) {
        let sentence =
            format!("Some clients\u{2019} {what} failed in the last 30 s, although by the ring they work.");
        self.despite_the_ring(self.service.min(Service::NoSpare), format!("some {what} failed"), sentence);
    }

    /// Some requests fail, although by the ring they work; `why` is who can't reach whom.
    pub fn cut_off(&mut self, what: &str, why: &str) {
        let sentence = format!("Some {what} fail, although by the ring they work: {why}.");
        self.despite_the_ring(Service::Fails, format!("some {what} fail"), sentence);
    }

    /// No process is left that takes the requests.
    pub fn unattended(&mut self, what: &str) {
        self.despite_the_ring(
            Service::Fails,
            format!("{what} fail"),
            format!("No pod is left to take {what}."),
        );
    }

    fn despite_the_ring(&mut self, service: Service, word: String, sentence: String) {
        let by_ring = std::mem::replace(&mut self.sentence, sentence);
        self.arithmetic.insert(0, by_ring);
        (self.service, self.word) = (service, word);
    }
}

/// Whether the pushes of all streams succeed. That takes a look-up for every token, so it is only counted again after
/// a change.
#[derive(Debug, Clone, Default)]
pub struct AllPushes {
    tokens: Option<Arc<Topology>>,
    /// Whether each instance is healthy by the ring's rules, and whether it answers.
    able: Vec<(bool, bool)>,
    writes: Option<Writes>,
}

/// How many of all streams something is true of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Streams {
    #[default]
    None,
    Some,
    All,
}

impl AllPushes {
    /// The streams whose pushes fail.
    pub(crate) fn failing(&mut self, ring: &Ring, now: WallTime, answers: impl Fn(u32) -> bool) -> Streams {
        match self.count(ring, now, answers).failing_keys {
            0 => Streams::None,
            ALL_KEYS.. => Streams::All,
            _ => Streams::Some,
        }
    }

    fn count(&mut self, ring: &Ring, now: WallTime, answers: impl Fn(u32) -> bool) -> &Writes {
        let health = ring.health_at(now);
        let able = ring.instances().iter().zip(0..).map(|((_, instance), place)| {
            (instance.is_healthy(Operation::WRITE_NO_EXTEND, health), answers(place))
        });
        let able = Vec::from_iter(able);
        let is_same = self.tokens.as_ref().is_some_and(|tokens| Arc::ptr_eq(tokens, ring.topology()));
        if !is_same || self.able != able {
            (self.tokens, self.able, self.writes) = (Some(Arc::clone(ring.topology())), able, None);
        }
        self.writes.get_or_insert_with(|| tally::writes(ring, now, answers))
    }
}

/// When a failure is over.
fn ends(ring: &Ring, now: WallTime) -> &'static str {
    let health = ring.health_at(now);
    match ring.instances().iter().any(|(_, instance)| !health.covers(instance.timestamp)) {
        true => {
            "This lasts until enough ingesters are back, or until you forget the entries of those that are gone for good."
        }
        false => "This lasts until enough ingesters are running and have joined the ring.",
    }
}

/// If there are more instances, they are counted instead of listed.
const LISTED: usize = 8;

/// Pushes of a stream in a few words.
pub fn push_word(push: &Outlook) -> String {
    let taken = push.ingesters.iter().filter(|(_, takes)| *takes).count();
    match push.service {
        Service::Fails => "this stream\u{2019}s pushes fail".into(),
        Service::NoSpare => format!("{taken} of {} copies, no spare", push.ingesters.len()),
        Service::Works => "pushes work".into(),
    }
}

/// Queries of recent logs in a few words.
pub fn query_word(query: &Outlook) -> &'static str {
    match query.service {
        Service::Fails => "queries fail",
        Service::NoSpare => "queries work, no spare",
        Service::Works => "queries work",
    }
}

/// The verdicts for a ring at `now` by its reader's clock. `None` means that the key does not exist. Labels are
/// hashed as given. `answers` says whether an instance's process takes requests, whatever the ring says. `all` is kept from
/// one time to the next.
pub fn verdicts(
    ring: Option<&Ring>,
    now: WallTime,
    tenant: &str,
    labels: &Labels,
    answers: impl Fn(u32) -> bool,
    all: &mut AllPushes,
) -> Verdicts {
    let Some(ring) = ring else { return without_ring() };
    let trace = trace_stream(ring, tenant, labels, now);
    let push = service::push(ring, trace.key, now, &answers);
    let query = service::query(ring, now, &answers);
    Verdicts {
        write: of_all(
            all.count(ring, now, &answers),
            write(ring, now, &trace, &push, &answers),
            ends(ring, now),
        ),
        read: read(ring, now, &trace, &query, &answers),
        ready: ready(ring, now),
        trace: Some(trace),
    }
}

fn without_ring() -> Verdicts {
    let no = |sentence: &str| Answer {
        service: Service::Fails,
        word: "no ring".into(),
        sentence: sentence.into(),
        arithmetic: vec![
            "This process has no copy of the ring yet: it has not heard of any instance.".into(),
        ],
        culprits: Vec::new(),
    };
    Verdicts {
        write: no("Pushes fail: empty ring"),
        read: no("Queries fail: empty ring"),
        ready: no("A starting ingester is not ready: no ring returned from the KV store"),
        trace: None,
    }
}

/// A sentence about requests to these instances, which also names those that do not answer.
fn sent(
    ring: &Ring,
    goes: String,
    instances: &[u32],
    service: Service,
    answers: &dyn Fn(u32) -> bool,
) -> String {
    let silent = Vec::from_iter(instances.iter().copied().filter(|one| !answers(*one)));
    let (who, are) = (names(ring, &silent), if silent.len() == 1 { "isn\u{2019}t" } else { "aren\u{2019}t" });
    match (&silent[..], service) {
        ([], _) => format!("{goes}."),
        (_, Service::Fails) => format!("{goes}, but {who} {are} responding."),
        (_, Service::NoSpare) => format!("{goes}. That\u{2019}s used up: {who} {are} responding."),
        (_, Service::Works) => format!("{goes}. {who} {are} responding."),
    }
}

fn write(
    ring: &Ring,
    now: WallTime,
    trace: &StreamTrace,
    push: &Outlook,
    answers: &dyn Fn(u32) -> bool,
) -> Answer {
    let candidates = &trace.write.candidates;
    let bad = |candidate: &&Candidate| candidate.health.is_err();
    let culprits = Vec::from_iter(candidates.iter().filter(bad).map(|candidate| candidate.instance));
    let found = candidates.len();
    let mut arithmetic =
        vec![format!("{} hashes to {}.", trace.canonical, trace.key), trace.write.arithmetic.clone()];
    arithmetic.extend(candidates.iter().map(|candidate| {
        let is = match &candidate.health {
            // The reason says how old the heartbeat is.
            Err(reason @ Unhealthy::Heartbeat { .. }) => {
                return format!("{}: {reason}.", state(ring, candidate.instance, now));
            }
            Ok(()) if !answers(candidate.instance) => {
                "it isn\u{2019}t responding, but the ring still counts on it".to_owned()
            }
            Ok(()) => "healthy".to_owned(),
            Err(Unhealthy::State(_)) => "it gets no pushes".to_owned(),
        };
        format!("{}: {is}.", line(ring, candidate.instance, now))
    }));
    let sentence = match &trace.write.outcome {
        Ok(Replicas { instances, max_errors, .. }) => {
            let goes =
                format!("A push goes to {}, and tolerates {}", names(ring, instances), failures(*max_errors));
            sent(ring, goes, instances, push.service, answers)
        }
        Err(error) if found == 0 => format!("Pushes fail: {error}"),
        Err(error) => format!("Pushes to this stream fail: {error}"),
    };
    Answer { service: push.service, word: push_word(push), sentence, arithmetic, culprits }
}

/// The verdict on all streams: pushes of one stream may work while others fail.
fn of_all(all: &Writes, mut one: Answer, ends: &str) -> Answer {
    let (service, word) = match (all.failing_keys, all.keys_without_slack) {
        (ALL_KEYS.., _) => (Service::Fails, "pushes fail".to_owned()),
        (1.., _) => {
            let percent = all.failing_percent();
            let share = if percent < 1.0 { "under 1".to_owned() } else { format!("{percent:.0}") };
            (Service::Fails, format!("pushes fail for {share}\u{202f}% of streams"))
        }
        (0, 1..) if one.service == Service::Works => (Service::NoSpare, "pushes work, no spare".to_owned()),
        (0, _) => return one,
    };
    if service == Service::Fails {
        one.arithmetic.insert(0, ends.to_owned());
    }
    if one.service > service {
        let others = match service {
            Service::Fails => format!(
                "{}: too few of their ingesters are responding. This stream isn\u{2019}t affected.",
                ascii_capital(&word)
            ),
            _ => "For some streams, one more loss breaks pushes. This stream isn\u{2019}t one of them."
                .to_owned(),
        };
        one.arithmetic.insert(0, std::mem::replace(&mut one.sentence, others));
    }
    Answer { service, word, ..one }
}

fn read(
    ring: &Ring,
    now: WallTime,
    trace: &StreamTrace,
    query: &Outlook,
    answers: &dyn Fn(u32) -> bool,
) -> Answer {
    let health = ring.health_at(now);
    let count = ring.instances().len() as u32;
    let is_bad = |index: &u32| !ring.instance(*index).is_healthy(Operation::READ, health);
    let culprits = Vec::from_iter((0..count).filter(is_bad));
    let mut arithmetic = vec![trace.read.arithmetic.clone()];
    list_culprits(ring, &culprits, now, &mut arithmetic);
    if query.service == Service::Fails && !ring.topology().tokens().is_empty() {
        arithmetic.insert(0, ends(ring, now).to_owned());
    }
    let sentence = match &trace.read.outcome {
        Ok(Replicas { instances, max_errors, max_unavailable_zones }) => {
            let spare = match max_unavailable_zones {
                Some(0) => "no failure".to_owned(),
                Some(zones) => format!("the loss of {}", plain_plural(*zones, "zone")),
                None => failures(*max_errors),
            };
            let asked = instances.len();
            let ingesters = if asked == 1 { "ingester" } else { "ingesters" };
            let goes = format!("A query asks {asked} {ingesters}, and tolerates {spare}");
            sent(ring, goes, instances, query.service, answers)
        }
        Err(error) if ring.topology().tokens().is_empty() => format!("Queries fail: {error}"),
        Err(error) => format!("All queries fail: {error}"),
    };
    Answer { service: query.service, word: query_word(query).into(), sentence, arithmetic, culprits }
}

fn ready(ring: &Ring, now: WallTime) -> Answer {
    let health = ring.health_at(now);
    let instances = ring.instances();
    let is_bad = |index: &u32| ShownState::of(ring.instance(*index), health) != ShownState::ACTIVE;
    let culprits = Vec::from_iter((0..instances.len() as u32).filter(is_bad));
    let good = instances.len() - culprits.len();
    let timeout = ring.config().heartbeat_timeout;
    let desc = Desc::from_iter(instances.iter().map(|(id, instance)| (Arc::clone(id), instance.clone())));
    let outcome = desc.is_ready(now, timeout);
    let mut arithmetic = vec![
        format!(
            "Every instance in the ring must be ACTIVE with a heartbeat from the last {}: {good} of {} {}. At least 1 \
             must also have tokens.",
            duration::format(timeout),
            instances.len(),
            text::are(good),
        ),
        "This is checked only until an ingester is ready for the first time. After that it stays ready."
            .to_owned(),
    ];
    list_culprits(ring, &culprits, now, &mut arithmetic);
    let (service, word, sentence) = match &outcome {
        Ok(()) => {
            (Service::Works, "a starting pod becomes ready", "A starting ingester becomes ready.".to_owned())
        }
        Err(error) => (
            Service::Fails,
            "a starting pod has to wait",
            format!("A starting ingester is not ready: {error}"),
        ),
    };
    Answer { service, word: word.into(), sentence, arithmetic, culprits }
}

fn list_culprits(ring: &Ring, culprits: &[u32], now: WallTime, arithmetic: &mut Vec<String>) {
    arithmetic.extend(culprits.iter().take(LISTED).map(|index| format!("{}.", line(ring, *index, now))));
    if culprits.len() > LISTED {
        arithmetic.push(format!("And {} more.", culprits.len() - LISTED));
    }
}

/// `loki-1 (10.244.0.11:9095) is UNHEALTHY, last heartbeat 1m2.3s ago`
fn line(ring: &Ring, index: u32, now: WallTime) -> String {
    let instance = ring.instance(index);
    let heartbeat = match now.since(WallTime::from_unix_secs(instance.timestamp)) {
        Some(age) => format!("last heartbeat {} ago", age_text(age)),
        None => {
            let ahead = WallTime::from_unix_secs(instance.timestamp).since(now).unwrap_or_default();
            format!("its heartbeat is {} in the future", age_text(ahead))
        }
    };
    format!("{}, {heartbeat}", state(ring, index, now))
}

/// `loki-1 (10.244.0.11:9095) is UNHEALTHY`
fn state(ring: &Ring, index: u32, now: WallTime) -> String {
    let instance = ring.instance(index);
    let shown = ShownState::of(instance, ring.health_at(now));
    format!("{} ({}) is {shown}", ring.id(index), instance.addr)
}

fn names(ring: &Ring, instances: &[u32]) -> String {
    match instances {
        [] => "no ingester".into(),
        _ => text::short_list(&Vec::from_iter(instances.iter().map(|index| &**ring.id(*index))), LISTED),
    }
}

/// How many ingesters a request can do without: `no failure`, `1 failure`.
fn failures(count: usize) -> String {
    if count == 0 { "no failure".to_owned() } else { plain_plural(count, "failure") }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::kept::assert_kept;
    use crate::dskit::ring::{InstanceDesc, InstanceState, RingConfig};

    const NOW: i64 = 1_000_000;

    /// Instances with tokens of their own: how old each one's heartbeat is, in seconds, and its state.
    fn ring(instances: &[(i64, InstanceState)]) -> Ring {
        let entries = instances.iter().enumerate().map(|(number, (age, state))| {
            let entry = InstanceDesc {
                addr: format!("10.0.0.{number}:9095").into(),
                state: *state,
                timestamp: NOW - age,
                tokens: (0..8).map(|token| token * 1000 + number as u32).collect(),
                ..InstanceDesc::default()
            };
            (format!("loki-{number}"), entry)
        });
        Ring::new(&entries.collect(), RingConfig::default())
    }

    fn verdicts_of(ring: Option<&Ring>) -> Verdicts {
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        verdicts(ring, WallTime::from_unix_secs(NOW), "fake", &labels, |_| true, &mut AllPushes::default())
    }

    fn services(verdicts: &Verdicts) -> [Service; 3] {
        [&verdicts.write, &verdicts.read, &verdicts.ready].map(|answer| answer.service)
    }

    const ACTIVE: InstanceState = InstanceState::Active;

    #[test]
    fn of_verdicts_the_same_is_said_as_before() {
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        let mut told = String::new();
        for (entries, dead) in [
            (&[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)][..], &[][..]),
            (&[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)], &[1]),
            (&[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)], &[1, 2]),
            (&[(1, ACTIVE), (61, ACTIVE), (3, ACTIVE)], &[1]),
            (&[(1, ACTIVE), (61, ACTIVE), (70, ACTIVE)], &[1, 2]),
            (&[(1, ACTIVE), (1, InstanceState::Leaving), (3, ACTIVE)], &[]),
            (&[(1, ACTIVE)], &[]),
            (&[(1, ACTIVE); 10], &[5]),
            (&[(1, ACTIVE); 10], &[5, 6]),
            (&[], &[]),
        ] {
            let (ring, now, all) = (ring(entries), WallTime::from_unix_secs(NOW), &mut AllPushes::default());
            let said = verdicts(Some(&ring), now, "fake", &labels, |one| !dead.contains(&one), all);
            told += &format!("{} ingesters, dead: {dead:?}\n", entries.len());
            for answer in [said.write, said.read, said.ready] {
                told += &format!("  {}: {}\n", answer.word, answer.sentence);
                answer.arithmetic.iter().for_each(|line| told += &format!("    {line}\n"));
            }
        }
        assert_kept(&told, "said/verdicts", "RINGSIDE_WRITE_SAID", "same_is_said");
    }

    #[test]
    fn a_dead_ingester_counts_before_the_ring_notices() {
        let ring = ring(&[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)]);
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        let without = |dead: &'static [u32]| {
            let now = WallTime::from_unix_secs(NOW);
            let all = &mut AllPushes::default();
            verdicts(Some(&ring), now, "fake", &labels, move |one| !dead.contains(&one), all)
        };
        let one = without(&[1]);
        assert_eq!(one.write.word, "2 of 3 copies, no spare");
        assert!(one.write.sentence.contains(" used up: loki-1 "), "{one:?}");
        let two = without(&[1, 2]);
        assert_eq!(services(&two), [Service::Fails, Service::Fails, Service::Works]);
        assert!(two.read.sentence.contains(", but loki-1 and loki-2 "), "{two:?}");
    }

    #[test]
    fn pushes_do_not_work_while_those_of_other_streams_fail() {
        let ring = ring(&[(1, ACTIVE); 10]);
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        let now = WallTime::from_unix_secs(NOW);
        let mut all = AllPushes::default();
        let mut without = |dead: &[u32]| {
            verdicts(Some(&ring), now, "fake", &labels, |one| !dead.contains(&one), &mut all).write
        };
        assert_eq!(without(&[]).word, "pushes work");
        // The stream itself has all its copies with 0, 1 and 2.
        assert_eq!(
            (without(&[5]).service, &*without(&[5]).word),
            (Service::NoSpare, "pushes work, no spare")
        );
        let two = without(&[5, 6]);
        assert_eq!(two.service, Service::Fails);
        assert!(two.word.contains("\u{202f}%"), "{two:?}");
        assert!(two.arithmetic[0].contains("loki-0, loki-1 and loki-2"), "{two:?}");
    }

    #[test]
    fn three_healthy_instances_give_three_good_verdicts() {
        let verdicts = verdicts_of(Some(&ring(&[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)])));
        for answer in [&verdicts.write, &verdicts.read, &verdicts.ready] {
            assert!(answer.service == Service::Works && answer.culprits.is_empty(), "{answer:?}");
        }
        assert_eq!(verdicts.write.word, "pushes work");
    }

    #[test]
    fn one_silent_ingester_of_three_only_stops_starting_ones() {
        let verdicts = verdicts_of(Some(&ring(&[(1, ACTIVE), (61, ACTIVE), (3, ACTIVE)])));
        assert_eq!(services(&verdicts), [Service::NoSpare, Service::NoSpare, Service::Fails]);
        assert_eq!(verdicts.write.culprits, [1]);
        assert_eq!(
            verdicts.ready.sentence,
            "A starting ingester is not ready: instance 10.0.0.1:9095 past heartbeat timeout"
        );
        assert!(
            verdicts.ready.arithmetic[2]
                .contains("loki-1 (10.0.0.1:9095) is UNHEALTHY, last heartbeat 1m1s ago"),
            "{:?}",
            verdicts.ready.arithmetic
        );
    }

    #[test]
    fn two_silent_ingesters_of_three_stop_everything_with_the_errors_of_loki() {
        let verdicts = verdicts_of(Some(&ring(&[(1, ACTIVE), (61, ACTIVE), (70, ACTIVE)])));
        assert_eq!(services(&verdicts), [Service::Fails; 3]);
        let text = &verdicts.write.sentence;
        let error = "at least 2 live replicas required, could only find 1 - unhealthy instances: ";
        assert!(text.contains(error), "{text}");
        assert!(verdicts.read.sentence.ends_with("too many unhealthy instances in the ring"), "{verdicts:?}");
        assert_eq!(verdicts.read.culprits, [1, 2]);
    }

    #[test]
    fn a_leaving_ingester_gets_queries_but_no_pushes_and_stops_starting_ones() {
        let verdicts = verdicts_of(Some(&ring(&[(1, ACTIVE), (1, InstanceState::Leaving), (3, ACTIVE)])));
        assert_eq!(
            (&*verdicts.write.culprits, &*verdicts.read.culprits, &*verdicts.ready.culprits),
            (&[1][..], &[][..], &[1][..])
        );
        assert_eq!(
            verdicts.ready.sentence,
            "A starting ingester is not ready: instance 10.0.0.1:9095 in state LEAVING"
        );
    }

    #[test]
    fn no_ring_and_a_ring_without_tokens_say_what_loki_says() {
        let absent = verdicts_of(None);
        assert!(absent.write.sentence.ends_with("empty ring"), "{absent:?}");
        assert!(absent.ready.sentence.ends_with("no ring returned from the KV store"));
        let empty = verdicts_of(Some(&Ring::new(&Desc::default(), RingConfig::default())));
        assert!(empty.read.sentence.ends_with("empty ring"), "{empty:?}");
        assert!(empty.ready.sentence.ends_with("no tokens in ring"));
        assert_eq!(services(&empty), [Service::Fails; 3]);
    }

    #[test]
    fn a_hundred_silent_instances_are_counted_and_not_listed() {
        let verdicts = verdicts_of(Some(&ring(&[(90, ACTIVE); 100])));
        assert_eq!(verdicts.read.culprits.len(), 100);
        assert!(verdicts.read.arithmetic.contains(&"And 92 more.".to_owned()));
    }
}
