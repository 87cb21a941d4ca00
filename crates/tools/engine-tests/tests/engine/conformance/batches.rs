//! Checks quorums against Go's test vectors: the replication strategy, dskit's `DoBatch`, Loki's push, and
//! ring readiness.

use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    BatchOutcome, BatchTracker, Desc, ErrorFamily, InstanceDesc, InstanceResponse, LookupBuffer, Operation,
    ReplicationStrategy, Ring, RingConfig,
};
use ringside_engine::loki::PushTracker;
use serde::Deserialize;

use super::support::{VectorChecker, VectorInstance, list, parse_operation, to_desc};

#[derive(Deserialize)]
struct QuorumFile {
    cases: Vec<FilterCase>,
    do_batch: Vec<BatchScript>,
    loki_push: Vec<BatchScript>,
    is_ready: Vec<ReadyCase>,
}

#[derive(Deserialize)]
struct FilterCase {
    #[serde(deserialize_with = "list")]
    instances: Vec<FilterInstance>,
    replication_factor: usize,
    op: String,
    zone_awareness: bool,
    #[serde(default, deserialize_with = "list")]
    kept: Vec<String>,
    #[serde(default)]
    max_failures: usize,
    error: Option<String>,
}

#[derive(Deserialize)]
struct FilterInstance {
    addr: String,
    state: String,
    heartbeat_age_s: i64,
}

/// A scripted sequence of responses to one batch, and the decision that Go reached.
#[derive(Deserialize, Debug)]
struct BatchScript {
    instances: usize,
    replica_sets: Option<Vec<Vec<String>>>,
    #[serde(deserialize_with = "list")]
    max_errors: Vec<usize>,
    #[serde(deserialize_with = "list")]
    arrivals: Vec<(String, String)>,
    outcome: String,
    decided_after: usize,
    error_from: Option<String>,
    error_class: Option<String>,
}

#[derive(Deserialize)]
struct ReadyCase {
    #[serde(deserialize_with = "list")]
    instances: Vec<VectorInstance>,
    now: i64,
    error: Option<String>,
}

const NOW: i64 = 1_000_000;
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(60);

#[test]
fn quorum_decisions_match_go() {
    let (mut file, vectors) = VectorChecker::read::<QuorumFile>("quorum");
    for case in &vectors.cases {
        let label = || format!("{} {} zones {}", case.replication_factor, case.op, case.zone_awareness);
        let expected = match &case.error {
            Some(error) => Err(error.clone()),
            None => Ok((case.kept.clone(), case.max_failures)),
        };
        file.check(label, &apply_strategy(case), &expected);
    }
    for script in &vectors.do_batch {
        let mut tracker = BatchTracker::new(script.quorum_requirements());
        let actual = script.play(|instance, keys, response| tracker.record(instance, keys, response));
        file.check(|| format!("do_batch {script:?}"), &actual, &script.expected_outcome());
    }
    for script in &vectors.loki_push {
        let mut tracker = PushTracker::new(script.quorum_requirements());
        let actual = script.play(|instance, streams, response| tracker.record(instance, streams, response));
        file.check(|| format!("loki_push {script:?}"), &actual, &script.expected_outcome());
    }
    for case in &vectors.is_ready {
        let actual = to_desc(&case.instances).is_ready(WallTime::from_unix_secs(case.now), HEARTBEAT_TIMEOUT);
        file.check(|| "is_ready".to_owned(), &actual.err().map(|error| error.to_string()), &case.error);
    }
    file.finish();
}

/// Tests the replication strategy alone, by filtering all of the case's instances in order. Each instance
/// gets one token.
fn apply_strategy(case: &FilterCase) -> Result<(Vec<String>, usize), String> {
    let entries = case.instances.iter().enumerate().map(|(i, instance)| {
        let desc = InstanceDesc {
            addr: instance.addr.as_str().into(),
            state: instance.state.parse().unwrap(),
            timestamp: NOW - instance.heartbeat_age_s,
            tokens: vec![i as u32 + 1].into(),
            ..InstanceDesc::default()
        };
        (format!("{i:03}"), desc)
    });
    let config = RingConfig {
        replication_factor: case.replication_factor,
        zone_awareness_enabled: case.zone_awareness,
        ..RingConfig::default()
    };
    let ring = Ring::new(&Desc::from_iter(entries), config);
    let mut instance_indexes: Vec<u32> = (0..ring.instances().len() as u32).collect();
    let health = ring.health_at(WallTime::from_unix_secs(NOW));
    let addr_of = |&instance: &u32| Arc::clone(&ring.instance(instance).addr).to_string();
    ring.filter_healthy(parse_operation(&case.op), health, case.replication_factor, &mut instance_indexes)
        .map(|set| (set.instances.iter().map(addr_of).collect(), set.max_errors))
        .map_err(|error| error.to_string())
}

/// A script's result: the outcome, the number of responses until the decision, the instance that caused the
/// error, and the error's class.
type ScriptOutcome = (String, usize, Option<String>, Option<String>);

impl BatchScript {
    fn replica_sets_or_default(&self) -> Vec<Vec<String>> {
        let all_instances = || vec![(1..=self.instances).map(|i| format!("i{i}")).collect()];
        self.replica_sets.clone().unwrap_or_else(all_instances)
    }

    /// Returns, for each key, the size of its replica set and the number of errors that it tolerates.
    fn quorum_requirements(&self) -> Vec<(usize, usize)> {
        self.replica_sets_or_default().iter().map(Vec::len).zip(self.max_errors.iter().copied()).collect()
    }

    /// Feeds the responses to `record` one by one, until it returns a decision.
    fn play(
        &self,
        mut record: impl FnMut(usize, &[usize], InstanceResponse) -> Option<BatchOutcome>,
    ) -> ScriptOutcome {
        let sets = self.replica_sets_or_default();
        for (index, (instance, response_text)) in self.arrivals.iter().enumerate() {
            let keys: Vec<usize> = (0..sets.len()).filter(|&key| sets[key].contains(instance)).collect();
            let response = match response_text.as_str() {
                "ok" => InstanceResponse::Ok,
                "4xx" => InstanceResponse::Error(ErrorFamily::Client),
                "5xx" => InstanceResponse::Error(ErrorFamily::Server),
                other => panic!("answer {other}"),
            };
            match record(index, &keys, response) {
                None => {}
                Some(BatchOutcome::Success) => return ("ok".to_owned(), index + 1, None, None),
                Some(BatchOutcome::Failure { instance: arrival_index }) => {
                    let (failed_instance, error_class) = self.arrivals[arrival_index].clone();
                    return ("error".to_owned(), index + 1, Some(failed_instance), Some(error_class));
                }
            }
        }
        ("undecided".to_owned(), self.arrivals.len(), None, None)
    }

    fn expected_outcome(&self) -> ScriptOutcome {
        (self.outcome.clone(), self.decided_after, self.error_from.clone(), self.error_class.clone())
    }
}

#[test]
fn a_larger_replication_factor_needs_a_strategy_that_supports_it() {
    let entry =
        |token: u32| InstanceDesc { timestamp: NOW, tokens: vec![token].into(), ..Default::default() };
    let desc = Desc::from_iter([("a", entry(1)), ("b", entry(2)), ("c", entry(3)), ("d", entry(4))]);
    let mut buffer = LookupBuffer::default();
    for (strategy, expected) in [
        (ReplicationStrategy::IgnoreUnhealthy, Ok(4)),
        (
            ReplicationStrategy::Default,
            Err("per-call replication factor 4 cannot exceed the configured replication factor 2 with this \
                 replication strategy"
                .to_owned()),
        ),
    ] {
        let ring = Ring::new(&desc, RingConfig { replication_factor: 2, strategy, ..RingConfig::default() });
        let health = ring.health_at(WallTime::from_unix_secs(NOW));
        let result = ring.get_with_replication_factor(0, Operation::WRITE, health, 4, &mut buffer);
        assert_eq!(result.map(|set| set.instances.len()).map_err(|error| error.to_string()), expected);
    }
}
