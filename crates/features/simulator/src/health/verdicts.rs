//! Explains one copy of the ring in words: whether pushes work, whether queries work, and whether a starting
//! ingester would become ready. What clients meet in the whole cluster is the `ServiceStatus`.
//!
//! The first two follow [`loki::service`](ringside_engine::loki::service), which counts the processes that actually
//! respond; the last follows [`Desc::is_ready`]. Error texts are Loki's own.

use std::sync::Arc;

use ringside_draw::pods::unit::Unit;
use ringside_engine::base::go::duration;
use ringside_engine::base::text::{self, capitalize_ascii, plural_without_separators};
use ringside_engine::base::time::{WallTime, format_heartbeat_age};
use ringside_engine::dskit::ring::{Desc, DisplayedState, Operation, Ring, Topology};
use ringside_engine::loki::service::{self, Availability, RequestPrediction, ServiceLevel};
use ringside_engine::loki::tally::{self, KEY_SPACE_SIZE, WriteStats};
use ringside_engine::loki::trace::{
    Candidate, Replicas, StreamTrace, UnhealthyReason, trace_key, trace_read,
};

/// What an observer's copy of the ring means for clients and starting ingesters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verdicts {
    /// Whether a push of the traced stream succeeds.
    pub write: RequestVerdict,
    /// Whether queries succeed. Unlike a push, a query goes to the whole ring, so this doesn't depend on the
    /// stream.
    pub read: RequestVerdict,
    /// Whether a starting ingester would become ready.
    pub ready: RequestVerdict,
    /// The traced stream's hash and the ingesters that it maps to; `None` without a ring.
    pub trace: Option<StreamTrace>,
}

/// Whether one kind of request works, with an explanation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestVerdict {
    /// The availability of this kind of request. Readiness is never `NoSpare`: an ingester either becomes
    /// ready or doesn't.
    pub service: Availability,
    /// A short label, such as `2 of 3 copies, no spare`.
    pub word: String,
    /// A one-sentence summary. For a failure, it includes Loki's error message.
    pub sentence: String,
    /// The lines of the detailed explanation, including the quorum calculation.
    pub arithmetic: Vec<String>,
    /// The ring indices of the instances that are unhealthy for this kind of request.
    pub culprits: Vec<u32>,
}

/// Caches the write statistics over all streams. Computing them takes a lookup for every token, so they are
/// only recomputed when the topology or an instance's health changes.
#[derive(Debug, Clone, Default)]
pub struct PushOutcomeCache {
    topology: Option<Arc<Topology>>,
    /// For each instance, whether it is healthy by the ring's rules, and whether it responds.
    instance_health: Vec<(bool, bool)>,
    stats: Option<WriteStats>,
}

/// The share of streams whose pushes fail.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum AffectedStreams {
    #[default]
    None,
    Some,
    All,
}

impl AffectedStreams {
    pub(crate) fn of(stats: &WriteStats) -> Self {
        Self::at_level(push_level(stats))
    }

    pub(super) const fn at_level(level: ServiceLevel) -> Self {
        match level {
            ServiceLevel::Fails => Self::All,
            ServiceLevel::SomeFail => Self::Some,
            ServiceLevel::NoSpare | ServiceLevel::Works => Self::None,
        }
    }
}

/// How well pushes work over all streams.
pub(super) const fn push_level(stats: &WriteStats) -> ServiceLevel {
    match (stats.failing_keys, stats.keys_without_slack) {
        (KEY_SPACE_SIZE.., _) => ServiceLevel::Fails,
        (1.., _) => ServiceLevel::SomeFail,
        (0, 1..) => ServiceLevel::NoSpare,
        (0, 0) => ServiceLevel::Works,
    }
}

impl PushOutcomeCache {
    pub(crate) fn write_stats(
        &mut self,
        ring: &Ring,
        now: WallTime,
        responds: impl Fn(u32) -> bool,
    ) -> &WriteStats {
        let health = ring.health_at(now);
        let instance_health = ring.instances().iter().zip(0..).map(|((_, instance), index)| {
            (instance.is_healthy(Operation::WRITE_NO_EXTEND, health), responds(index))
        });
        let instance_health: Vec<_> = instance_health.collect();
        let is_same_topology =
            self.topology.as_ref().is_some_and(|topology| Arc::ptr_eq(topology, ring.topology()));
        if !is_same_topology || self.instance_health != instance_health {
            (self.topology, self.instance_health, self.stats) =
                (Some(Arc::clone(ring.topology())), instance_health, None);
        }
        self.stats.get_or_insert_with(|| tally::write_stats(ring, now, responds))
    }
}

/// A sentence that tells the user what has to happen for the failure to end.
fn recovery_hint(ring: &Ring, now: WallTime) -> &'static str {
    let health = ring.health_at(now);
    if ring.instances().iter().any(|(_, instance)| !health.is_recent(instance.timestamp)) {
        "This lasts until enough ingesters are back, or until you forget the entries of those that are gone for good. \
         Keep their volumes: if you forget 2 or more, queries can lack recent lines."
    } else {
        "This lasts until enough ingesters are running and have joined the ring."
    }
}

/// The maximum number of instances that are listed by name. The rest are summarized as a count.
const MAX_LISTED_INSTANCES: usize = 8;
const NOT_READY: &str = "If an ingester started now, it wouldn’t get ready";

/// A short label for the outcome of one stream's pushes.
pub fn push_label(push: &RequestPrediction) -> String {
    let accepted_count = push.ingesters.iter().filter(|(_, accepts)| *accepts).count();
    match push.service {
        Availability::Fails => "this stream’s pushes fail".into(),
        Availability::NoSpare => format!("{accepted_count} of {} copies, no spare", push.ingesters.len()),
        Availability::Works => "pushes work".into(),
    }
}

/// A short label for the outcome of queries of recent logs.
pub(crate) fn query_label(query: &RequestPrediction) -> &'static str {
    match query.service {
        Availability::Fails => "queries fail",
        Availability::NoSpare => "queries work, no spare",
        Availability::Works => "queries work",
    }
}

pub(crate) fn verdicts_without_ring() -> Verdicts {
    let failing_verdict = |summary: &str| RequestVerdict {
        service: Availability::Fails,
        word: "no ring".into(),
        sentence: summary.into(),
        arithmetic: vec![
            "This process has no copy of the ring yet: it has not heard of any instance.".into(),
        ],
        culprits: Vec::new(),
    };
    Verdicts {
        write: failing_verdict("Pushes fail: empty ring"),
        read: failing_verdict("Queries fail: empty ring"),
        ready: failing_verdict(&format!("{NOT_READY}: no ring returned from the KV store")),
        trace: None,
    }
}

/// Completes `intro`, a sentence about requests to `instances`, by naming the instances that aren't
/// responding.
fn append_unresponsive(
    ring: &Ring,
    intro: String,
    instances: &[u32],
    availability: Availability,
    responds: &dyn Fn(u32) -> bool,
) -> String {
    let unresponsive: Vec<_> = instances.iter().copied().filter(|instance| !responds(*instance)).collect();
    let (subject, verb) =
        (format_names(ring, &unresponsive), if unresponsive.len() == 1 { "isn’t" } else { "aren’t" });
    match (&unresponsive[..], availability) {
        ([], _) => format!("{intro}."),
        (_, Availability::Fails) => format!("{intro}, but {subject} {verb} responding."),
        (_, Availability::NoSpare) => format!("{intro}. That’s used up: {subject} {verb} responding."),
        (_, Availability::Works) => format!("{intro}. {subject} {verb} responding."),
    }
}

fn stream_verdict(ring: &Ring, now: WallTime, key: u32, responds: &dyn Fn(u32) -> bool) -> RequestVerdict {
    let trace = trace_key(ring, key, Operation::WRITE_NO_EXTEND, now);
    let push = &service::predict_push(ring, key, now, responds);
    let candidates = &trace.candidates;
    let is_unhealthy = |candidate: &&Candidate| candidate.health.is_err();
    let culprits: Vec<_> =
        candidates.iter().filter(is_unhealthy).map(|candidate| candidate.instance).collect();
    let candidate_count = candidates.len();
    let mut arithmetic = vec![format!("The stream is at {key} on the ring."), trace.arithmetic.clone()];
    arithmetic.extend(candidates.iter().map(|candidate| {
        let status = match &candidate.health {
            // `reason` already includes the heartbeat's age, so `describe_instance` would repeat it.
            Err(reason @ UnhealthyReason::Heartbeat { .. }) => {
                return format!("{}: {reason}.", describe_state(ring, candidate.instance, now));
            }
            Ok(()) if !responds(candidate.instance) => {
                "it isn’t responding, but the ring still counts on it".to_owned()
            }
            Ok(()) => "healthy".to_owned(),
            Err(UnhealthyReason::State(_)) => "it gets no pushes".to_owned(),
        };
        format!("{}: {status}.", describe_instance(ring, candidate.instance, now))
    }));
    let sentence = match &trace.outcome {
        Ok(Replicas { instances, max_errors, .. }) => {
            let intro = format!(
                "A push goes to {}, and tolerates {}",
                format_names(ring, instances),
                format_failure_count(*max_errors)
            );
            append_unresponsive(ring, intro, instances, push.service, responds)
        }
        Err(error) if candidate_count == 0 => format!("Pushes fail: {error}"),
        Err(error) => format!("Pushes to this stream fail: {error}"),
    };
    RequestVerdict { service: push.service, word: push_label(push), sentence, arithmetic, culprits }
}

/// Explains what becomes of pushes: those of the stream with this key, and those of all others, which may fail
/// while this one works.
pub(crate) fn push_verdict(
    ring: &Ring,
    now: WallTime,
    key: u32,
    stats: &WriteStats,
    responds: &dyn Fn(u32) -> bool,
) -> RequestVerdict {
    let mut verdict = stream_verdict(ring, now, key, responds);
    let level = push_level(stats);
    let label = match level {
        ServiceLevel::Fails => "pushes fail".to_owned(),
        ServiceLevel::SomeFail => {
            let percent = stats.failing_percent();
            let percent_text = if percent < 1.0 { "under 1".to_owned() } else { format!("{percent:.0}") };
            format!("pushes fail for {percent_text}\u{202f}% of streams")
        }
        ServiceLevel::NoSpare if verdict.service == Availability::Works => "pushes work, no spare".to_owned(),
        ServiceLevel::NoSpare | ServiceLevel::Works => return verdict,
    };
    let availability = level.availability();
    if level.has_failures() {
        verdict.arithmetic.insert(0, recovery_hint(ring, now).to_owned());
    }
    if verdict.service > availability {
        let other_streams_summary = match availability {
            Availability::Fails => format!(
                "{}: too few of their ingesters are responding. This stream isn’t affected.",
                capitalize_ascii(&label)
            ),
            _ => "For some streams, one more loss breaks pushes. This stream isn’t one of them.".to_owned(),
        };
        verdict.arithmetic.insert(0, std::mem::replace(&mut verdict.sentence, other_streams_summary));
    }
    RequestVerdict { service: availability, word: label, ..verdict }
}

pub(crate) fn query_verdict(
    ring: &Ring,
    now: WallTime,
    query: &RequestPrediction,
    responds: &dyn Fn(u32) -> bool,
) -> RequestVerdict {
    let health = ring.health_at(now);
    let instance_count = ring.instances().len() as u32;
    let is_unhealthy = |index: &u32| !ring.instance(*index).is_healthy(Operation::READ, health);
    let culprits: Vec<_> = (0..instance_count).filter(is_unhealthy).collect();
    let trace = trace_read(ring, now);
    let mut arithmetic = vec![trace.arithmetic.clone()];
    append_instance_details(ring, &culprits, now, &mut arithmetic);
    if query.service == Availability::Fails && !ring.topology().tokens().is_empty() {
        arithmetic.insert(0, recovery_hint(ring, now).to_owned());
    }
    let sentence = match &trace.outcome {
        Ok(Replicas { instances, max_errors, max_unavailable_zones }) => {
            let tolerance = match max_unavailable_zones {
                Some(0) => "no failure".to_owned(),
                Some(zones) => format!("the loss of {}", plural_without_separators(*zones, "zone")),
                None => format_failure_count(*max_errors),
            };
            let ingesters = plural_without_separators(instances.len(), "ingester");
            let intro = format!("A query asks {ingesters}, and tolerates {tolerance}");
            append_unresponsive(ring, intro, instances, query.service, responds)
        }
        Err(error) if ring.topology().tokens().is_empty() => format!("Queries fail: {error}"),
        Err(error) => format!("All queries fail: {error}"),
    };
    RequestVerdict { service: query.service, word: query_label(query).into(), sentence, arithmetic, culprits }
}

pub(crate) fn ready_verdict(ring: &Ring, now: WallTime, unit: Unit) -> RequestVerdict {
    let health = ring.health_at(now);
    let instances = ring.instances();
    let blocks_readiness =
        |index: &u32| DisplayedState::from_instance(ring.instance(*index), health) != DisplayedState::ACTIVE;
    let blocking: Vec<_> = (0..instances.len() as u32).filter(blocks_readiness).collect();
    let healthy_count = instances.len() - blocking.len();
    let timeout = ring.config().heartbeat_timeout;
    let desc = Desc::from_iter(instances.iter().map(|(id, instance)| (Arc::clone(id), instance.clone())));
    let mut details = vec![
        format!(
            "Every instance in the ring must be ACTIVE with a heartbeat from the last {}: {healthy_count} of {} {}. At least 1 \
             must also have tokens.",
            duration::format(timeout),
            instances.len(),
            text::is_or_are(healthy_count),
        ),
        "This is checked only until an ingester is ready for the first time. After that it stays ready."
            .to_owned(),
    ];
    append_instance_details(ring, &blocking, now, &mut details);
    let (service, would, sentence) = match desc.is_ready(now, timeout) {
        Ok(()) => (Availability::Works, "would", "A starting ingester becomes ready.".into()),
        Err(error) => (Availability::Fails, "wouldn’t", format!("{NOT_READY}: {error}")),
    };
    let word = format!("a new {unit} {would} get ready");
    RequestVerdict { service, word, sentence, arithmetic: details, culprits: blocking }
}

fn append_instance_details(ring: &Ring, instances: &[u32], now: WallTime, details: &mut Vec<String>) {
    details.extend(
        instances
            .iter()
            .take(MAX_LISTED_INSTANCES)
            .map(|index| format!("{}.", describe_instance(ring, *index, now))),
    );
    if instances.len() > MAX_LISTED_INSTANCES {
        details.push(format!("And {} more.", instances.len() - MAX_LISTED_INSTANCES));
    }
}

/// For example, `loki-1 (10.244.0.11:9095) is UNHEALTHY, last heartbeat 1m2.3s ago`.
fn describe_instance(ring: &Ring, index: u32, now: WallTime) -> String {
    let instance = ring.instance(index);
    let heartbeat = match now.since(WallTime::from_unix_secs(instance.timestamp)) {
        Some(age) => format!("last heartbeat {} ago", format_heartbeat_age(age)),
        None => {
            let ahead = WallTime::from_unix_secs(instance.timestamp).since(now).unwrap_or_default();
            format!("its heartbeat is {} in the future", format_heartbeat_age(ahead))
        }
    };
    format!("{}, {heartbeat}", describe_state(ring, index, now))
}

/// For example, `loki-1 (10.244.0.11:9095) is UNHEALTHY`.
fn describe_state(ring: &Ring, index: u32, now: WallTime) -> String {
    let instance = ring.instance(index);
    let state = DisplayedState::from_instance(instance, ring.health_at(now));
    format!("{} ({}) is {state}", ring.id(index), instance.addr)
}

fn format_names(ring: &Ring, instances: &[u32]) -> String {
    match instances {
        [] => "no ingester".into(),
        _ => text::format_short_list(
            &instances.iter().map(|index| &**ring.id(*index)).collect::<Vec<_>>(),
            MAX_LISTED_INSTANCES,
        ),
    }
}

/// Formats a number of tolerated failures: `no failure`, `1 failure`.
fn format_failure_count(count: usize) -> String {
    if count == 0 { "no failure".to_owned() } else { plural_without_separators(count, "failure") }
}

#[cfg(test)]
mod tests {
    use ringside_engine::dskit::ring::{InstanceDesc, InstanceState, RingConfig};
    use ringside_engine::loki::Labels;
    use ringside_testing::snapshots::assert_snapshots;

    use super::*;
    use crate::tests::verdicts::compute_verdicts;

    const NOW: i64 = 1_000_000;

    /// A ring with distinct tokens. Each instance is given as its heartbeat age in seconds and its state.
    fn test_ring(instances: &[(i64, InstanceState)]) -> Ring {
        let entries = instances.iter().enumerate().map(|(index, (age, state))| {
            let entry = InstanceDesc {
                addr: format!("10.0.0.{index}:9095").into(),
                state: *state,
                timestamp: NOW - age,
                tokens: (0..8).map(|token| token * 1000 + index as u32).collect(),
                ..InstanceDesc::default()
            };
            (format!("loki-{index}"), entry)
        });
        Ring::new(&entries.collect(), RingConfig::default())
    }

    fn verdicts_all_responding(ring: Option<&Ring>) -> Verdicts {
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        compute_verdicts(
            ring,
            WallTime::from_unix_secs(NOW),
            "fake",
            &labels,
            |_| true,
            &mut PushOutcomeCache::default(),
        )
    }

    fn availabilities(verdicts: &Verdicts) -> [Availability; 3] {
        [&verdicts.write, &verdicts.read, &verdicts.ready].map(|verdict| verdict.service)
    }

    const ACTIVE: InstanceState = InstanceState::Active;

    #[test]
    fn verdict_texts_match_their_snapshots() {
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        let mut cases = Vec::new();
        for (case, entries, dead) in [
            ("3 healthy", &[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)][..], &[][..]),
            ("1 of 3 just died", &[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)], &[1]),
            ("2 of 3 just died", &[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)], &[1, 2]),
            ("1 of 3 unhealthy", &[(1, ACTIVE), (61, ACTIVE), (3, ACTIVE)], &[1]),
            ("2 of 3 unhealthy", &[(1, ACTIVE), (61, ACTIVE), (70, ACTIVE)], &[1, 2]),
            ("1 of 3 leaving", &[(1, ACTIVE), (1, InstanceState::Leaving), (3, ACTIVE)], &[]),
            ("a single ingester", &[(1, ACTIVE)], &[]),
            ("1 of 10 just died", &[(1, ACTIVE); 10], &[5]),
            ("2 of 10 just died", &[(1, ACTIVE); 10], &[5, 6]),
            ("empty ring", &[], &[]),
        ] {
            let (ring, now, cache) =
                (test_ring(entries), WallTime::from_unix_secs(NOW), &mut PushOutcomeCache::default());
            let verdicts = compute_verdicts(
                Some(&ring),
                now,
                "fake",
                &labels,
                |instance| !dead.contains(&instance),
                cache,
            );
            let mut output = format!("{} ingesters, dead: {dead:?}\n", entries.len());
            for verdict in [verdicts.write, verdicts.read, verdicts.ready] {
                output += &format!("  {}: {}\n", verdict.word, verdict.sentence);
                verdict.arithmetic.iter().for_each(|line| output += &format!("    {line}\n"));
            }
            cases.push((case, output));
        }
        assert_snapshots("simulator/verdicts", cases);
    }

    #[test]
    fn a_dead_ingester_affects_the_verdicts_before_its_heartbeat_times_out() {
        let ring = test_ring(&[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)]);
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        let verdicts_with_dead = |dead: &'static [u32]| {
            let now = WallTime::from_unix_secs(NOW);
            let cache = &mut PushOutcomeCache::default();
            compute_verdicts(
                Some(&ring),
                now,
                "fake",
                &labels,
                move |instance| !dead.contains(&instance),
                cache,
            )
        };
        let one_dead = verdicts_with_dead(&[1]);
        assert_eq!(one_dead.write.word, "2 of 3 copies, no spare");
        assert!(one_dead.write.sentence.contains(" used up: loki-1 "), "{one_dead:?}");
        let two_dead = verdicts_with_dead(&[1, 2]);
        assert_eq!(
            availabilities(&two_dead),
            [Availability::Fails, Availability::Fails, Availability::Works]
        );
        assert!(two_dead.read.sentence.contains(", but loki-1 and loki-2 "), "{two_dead:?}");
    }

    #[test]
    fn the_push_verdict_fails_if_other_streams_fail() {
        let ring = test_ring(&[(1, ACTIVE); 10]);
        let labels = Labels::parse("{app=\"one\"}").unwrap();
        let now = WallTime::from_unix_secs(NOW);
        let mut cache = PushOutcomeCache::default();
        let mut push_verdict_with_dead = |dead: &[u32]| {
            compute_verdicts(
                Some(&ring),
                now,
                "fake",
                &labels,
                |instance| !dead.contains(&instance),
                &mut cache,
            )
            .write
        };
        assert_eq!(push_verdict_with_dead(&[]).word, "pushes work");
        // The traced stream's own replicas are on instances 0, 1 and 2.
        assert_eq!(
            (push_verdict_with_dead(&[5]).service, &*push_verdict_with_dead(&[5]).word),
            (Availability::NoSpare, "pushes work, no spare")
        );
        let two_dead = push_verdict_with_dead(&[5, 6]);
        assert_eq!(two_dead.service, Availability::Fails);
        assert!(two_dead.word.contains("\u{202f}%"), "{two_dead:?}");
        assert!(two_dead.arithmetic[0].contains("loki-0, loki-1 and loki-2"), "{two_dead:?}");
    }

    #[test]
    fn all_requests_work_with_three_healthy_instances() {
        let verdicts = verdicts_all_responding(Some(&test_ring(&[(1, ACTIVE), (2, ACTIVE), (3, ACTIVE)])));
        for verdict in [&verdicts.write, &verdicts.read, &verdicts.ready] {
            assert!(verdict.service == Availability::Works && verdict.culprits.is_empty(), "{verdict:?}");
        }
        assert_eq!(verdicts.write.word, "pushes work");
    }

    #[test]
    fn one_unhealthy_ingester_of_three_only_blocks_readiness() {
        let verdicts = verdicts_all_responding(Some(&test_ring(&[(1, ACTIVE), (61, ACTIVE), (3, ACTIVE)])));
        assert_eq!(
            availabilities(&verdicts),
            [Availability::NoSpare, Availability::NoSpare, Availability::Fails]
        );
        assert_eq!(verdicts.write.culprits, [1]);
        assert_eq!(
            verdicts.ready.sentence,
            "If an ingester started now, it wouldn’t get ready: instance 10.0.0.1:9095 past heartbeat timeout"
        );
        assert!(
            verdicts.ready.arithmetic[2]
                .contains("loki-1 (10.0.0.1:9095) is UNHEALTHY, last heartbeat 61 s ago"),
            "{:?}",
            verdicts.ready.arithmetic
        );
    }

    #[test]
    fn two_unhealthy_ingesters_of_three_fail_everything_with_lokis_errors() {
        let verdicts = verdicts_all_responding(Some(&test_ring(&[(1, ACTIVE), (61, ACTIVE), (70, ACTIVE)])));
        assert_eq!(availabilities(&verdicts), [Availability::Fails; 3]);
        let text = &verdicts.write.sentence;
        let error = "at least 2 live replicas required, could only find 1 - unhealthy instances: ";
        assert!(text.contains(error), "{text}");
        assert!(verdicts.read.sentence.ends_with("too many unhealthy instances in the ring"), "{verdicts:?}");
        assert_eq!(verdicts.read.culprits, [1, 2]);
    }

    #[test]
    fn a_leaving_ingester_gets_queries_but_no_pushes_and_blocks_readiness() {
        let verdicts = verdicts_all_responding(Some(&test_ring(&[
            (1, ACTIVE),
            (1, InstanceState::Leaving),
            (3, ACTIVE),
        ])));
        assert_eq!(
            (&*verdicts.write.culprits, &*verdicts.read.culprits, &*verdicts.ready.culprits),
            (&[1][..], &[][..], &[1][..])
        );
        assert_eq!(
            verdicts.ready.sentence,
            "If an ingester started now, it wouldn’t get ready: instance 10.0.0.1:9095 in state LEAVING"
        );
    }

    #[test]
    fn a_missing_or_empty_ring_gives_lokis_error_messages() {
        let absent = verdicts_all_responding(None);
        assert!(absent.write.sentence.ends_with("empty ring"), "{absent:?}");
        assert!(absent.ready.sentence.ends_with("no ring returned from the KV store"));
        let empty = verdicts_all_responding(Some(&Ring::new(&Desc::default(), RingConfig::default())));
        assert!(empty.read.sentence.ends_with("empty ring"), "{empty:?}");
        assert!(empty.ready.sentence.ends_with("no tokens in ring"));
        assert_eq!(availabilities(&empty), [Availability::Fails; 3]);
    }

    #[test]
    fn a_hundred_unhealthy_instances_are_counted_and_not_listed() {
        let verdicts = verdicts_all_responding(Some(&test_ring(&[(90, ACTIVE); 100])));
        assert_eq!(verdicts.read.culprits.len(), 100);
        assert!(verdicts.read.arithmetic.contains(&"And 92 more.".to_owned()));
    }
}
