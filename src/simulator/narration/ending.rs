//! The texts that the web UI shows for a scenario: its description, and the conclusion at the end of each
//! built-in one.

use crate::sim::Scenario;
use crate::sim::experiment::catalog;
use crate::simulator::run::branch::Branch;

/// A scenario's conclusion and the related lesson.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ScenarioEnding {
    /// The concluding sentence.
    pub shown: &'static str,
    /// The lesson's URL slug.
    pub lesson: Option<&'static str>,
}

const JOIN_LESSON: Option<&str> = Some("failed-to-fast-join");
const REPLICAS_LESSON: Option<&str> = Some("who-keeps-my-logs");
const STATES_LESSON: Option<&str> = Some("ingester-states");
const LOSSES_LESSON: Option<&str> = Some("what-can-i-lose");
const REAL_FAULTS_LESSON: Option<&str> = Some("when-it-is-real");
const ROLLOUT_LESSON: Option<&str> = Some("rolling-out");
const RING_USERS_LESSON: Option<&str> = Some("who-uses-which-ring");
const STORE_LESSON: Option<&str> = Some("where-the-ring-lives");
const GOSSIP_LESSON: Option<&str> = Some("how-gossip-spreads");

/// The name, the conclusion and the lesson of each scenario. Each conclusion also answers the question in the
/// scenario's title.
const ENDINGS: &[(&str, &str, Option<&str>)] = &[
    (
        "healthy-3",
        "3 ingesters, each ACTIVE on every ring page, and nothing failed. Now kill one.",
        STATES_LESSON,
    ),
    (
        "six-ingesters",
        "Each stream went to 3 of the 6, by its place on the ring. Now kill one, then another.",
        REPLICAS_LESSON,
    ),
    ("healthy-30-3-zones", "Each stream has a copy in each zone. Now lose a zone.", LOSSES_LESSON),
    (
        "one-heartbeat-100",
        "Each ingester told 3 others, and in about a second all 100 had the heartbeat.",
        GOSSIP_LESSON,
    ),
    (
        "healthy-1000",
        "Each ingester told 3 others, and in about a second all 1,000 had the heartbeat.",
        GOSSIP_LESSON,
    ),
    (
        "simple-scalable",
        "8 pods gossip, and only the 3 write pods are in the ingesters’ ring.",
        RING_USERS_LESSON,
    ),
    (
        "fast-join-first-pod",
        "The first pod found no other pod, logged the error and kept running alone.",
        JOIN_LESSON,
    ),
    (
        "fast-join-unresolvable-name",
        "A name in the join list doesn’t exist, which leaves a pod alone for good.",
        JOIN_LESSON,
    ),
    (
        "fast-join-dns-prefix",
        "A name in the join list doesn’t exist: with dns+, that’s an empty list.",
        JOIN_LESSON,
    ),
    (
        "all-at-once-late-dns",
        "No pod was ready yet, so none was in DNS. Within a minute there was one ring.",
        JOIN_LESSON,
    ),
    ("abort-if-join-fails", "A pod that isn’t allowed to run alone can never be the first one.", JOIN_LESSON),
    (
        "no-pod-can-be-first",
        "Each pod needed another one that was ready, so none could start first.",
        JOIN_LESSON,
    ),
    (
        "wrong-join-list",
        "One typo in the join list gave 3 rings. All pods are ready, and every push fails.",
        REAL_FAULTS_LESSON,
    ),
    ("wrong-bind-address", "Loki can’t listen on an address that its pod doesn’t have.", REAL_FAULTS_LESSON),
    (
        "port-7946-blocked",
        "Opening the port was not enough: the pods had to be restarted.",
        REAL_FAULTS_LESSON,
    ),
    (
        "single-replica-rf3",
        "With replication factor 3, a push needs 2 ingesters, and there was only one.",
        REAL_FAULTS_LESSON,
    ),
    (
        "no-memberlist-service",
        "The service in the join list is missing, so distributors found no ingester.",
        REAL_FAULTS_LESSON,
    ),
    (
        "heartbeat-timeout-too-short",
        "Nothing was broken: the ring gave up too soon on healthy ingesters.",
        STATES_LESSON,
    ),
    (
        "mixed-heartbeat-timeouts",
        "canary-0 has a shorter heartbeat_timeout, so it gives up on ingesters sooner.",
        STATES_LESSON,
    ),
    (
        "same-instance-id",
        "2 pods share an ID: 4 pods run, the ring has 3 entries, and no log line says so.",
        STATES_LESSON,
    ),
    (
        "sigkill-one-of-three",
        "A minute after its last heartbeat, its entry was UNHEALTHY. Pushes kept working.",
        LOSSES_LESSON,
    ),
    (
        "two-of-three-killed",
        "A push needs 2 ingesters, and only 1 of 3 was left. When a second one was back, everything worked.",
        LOSSES_LESSON,
    ),
    (
        "second-ghost",
        "Queries can do without one ingester. A second dead entry stopped them until one was forgotten.",
        LOSSES_LESSON,
    ),
    ("zone-outage", "Losing a whole zone broke nothing. One more ingester elsewhere did.", LOSSES_LESSON),
    (
        "some-streams-fail",
        "2 of 12 ingesters were lost. Pushes failed only for streams with two copies there.",
        LOSSES_LESSON,
    ),
    (
        "wal-replay-blackout",
        "Both pods were running again, and still missing until their replay ended.",
        ROLLOUT_LESSON,
    ),
    (
        "cpu-starvation",
        "An ingester with too little CPU time was suspected again and again, and never declared dead.",
        GOSSIP_LESSON,
    ),
    (
        "clock-ahead",
        "The clock of the dead ingester was ahead, so its last heartbeat still looks recent.",
        STATES_LESSON,
    ),
    (
        "split-that-stays",
        "Each side had given up on the other, so repairing the network changed nothing.",
        REAL_FAULTS_LESSON,
    ),
    ("split-and-rejoin", "With rejoin_interval, each pod looked for the others again.", REAL_FAULTS_LESSON),
    (
        "one-way-cut",
        "One distributor couldn’t reach 2 ingesters. The ring doesn’t show who can be reached.",
        REAL_FAULTS_LESSON,
    ),
    (
        "two-clusters-mix",
        "A pod got an address that the other cluster still sent gossip to.",
        REAL_FAULTS_LESSON,
    ),
    (
        "cluster-label",
        "With a cluster_label, gossip that reached the wrong cluster did no harm.",
        REAL_FAULTS_LESSON,
    ),
    (
        "graceful-shutdown",
        "A clean shutdown removes the ingester’s entry, so there is nothing to forget.",
        STATES_LESSON,
    ),
    (
        "final-sleep",
        "The ingester was stopping: it got no more pushes, and still answered queries.",
        STATES_LESSON,
    ),
    (
        "rolling-restart",
        "Each pod restarted after the previous one was ready, and nothing failed.",
        ROLLOUT_LESSON,
    ),
    (
        "scale-3-to-6",
        "New ingesters get new pushes at once, and existing logs stay where they are.",
        REPLICAS_LESSON,
    ),
    (
        "scale-6-to-3",
        "Few requests failed, but queries don’t find what the 3 had not stored yet.",
        ROLLOUT_LESSON,
    ),
    (
        "scale-down-leaves-entries",
        "3 entries without pods stopped all queries until they were forgotten.",
        ROLLOUT_LESSON,
    ),
    (
        "three-zones-at-once",
        "The upgrade restarted an ingester in every zone at once: too many for queries.",
        ROLLOUT_LESSON,
    ),
    (
        "leave-simple-scalable",
        "New ingesters joined the ring before the old ones left, and nothing failed.",
        ROLLOUT_LESSON,
    ),
    ("forget-a-living-ingester", "Forget removes an entry, not an ingester.", ROLLOUT_LESSON),
    (
        "autoforget-does-nothing",
        "Auto-forget stops when all other entries are UNHEALTHY, as in a network split.",
        ROLLOUT_LESSON,
    ),
    (
        "consul-outage",
        "Without its store the ring gets no heartbeats, and after a minute all requests fail.",
        STORE_LESSON,
    ),
    (
        "memberlist-has-no-outage",
        "With memberlist, each process has its own copy of the ring, and no server to lose.",
        STORE_LESSON,
    ),
];

/// The ending of the built-in scenario with this name.
pub fn for_scenario(scenario_name: &str) -> Option<ScenarioEnding> {
    let (_, conclusion, lesson) = ENDINGS.iter().find(|(name, ..)| *name == scenario_name)?;
    Some(ScenarioEnding { shown: conclusion, lesson: *lesson })
}

/// The ending to show for a run; `None` unless the run has finished and its built-in scenario is unmodified.
pub fn for_finished_run(branch: &Branch) -> Option<ScenarioEnding> {
    let scenario = branch.is_over().then(|| branch.scenario())?;
    let ending = for_scenario(&scenario.name)?;
    is_unmodified(&scenario).then_some(ending)
}

/// The scenario's description. It is empty for a built-in scenario whose commands or settings were changed,
/// because it may be inaccurate then.
pub fn description(branch: &Branch) -> String {
    let scenario = branch.scenario();
    let is_accurate = catalog::find(&scenario.name).is_none() || is_unmodified(&scenario);
    if is_accurate { scenario.about } else { String::new() }
}

/// Whether a scenario equals a built-in one, ignoring the seed.
fn is_unmodified(scenario: &Scenario) -> bool {
    let built_in = catalog::find(&scenario.name);
    built_in.is_some_and(|built_in| Scenario { seed: scenario.seed, ..built_in } == *scenario)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::Instant;
    use crate::sim::Command;
    use crate::simulator::Simulator;
    use crate::simulator::tests::go_to;

    #[test]
    fn every_scenario_has_an_ending_and_every_lesson_exists() {
        let names: Vec<_> = ENDINGS.iter().map(|(name, ..)| *name).collect();
        assert_eq!(names, catalog::names().collect::<Vec<_>>());
        let lessons_dir = concat!(env!("CARGO_MANIFEST_DIR"), "/content/lessons");
        let files = std::fs::read_dir(lessons_dir).unwrap().map(|file| file.unwrap().file_name());
        let files: Vec<_> = files.map(|file| file.into_string().unwrap()).collect();
        for (name, conclusion, lesson) in ENDINGS {
            assert!(conclusion.len() < 100, "{name} needs more than a caption");
            let exists = |lesson: &str| files.iter().any(|file| file.ends_with(&format!("-{lesson}.md")));
            assert!(lesson.is_none_or(exists), "{name}");
        }
    }

    #[test]
    fn a_finished_run_has_an_ending_unless_it_was_changed() {
        let mut simulator = Simulator::new(catalog::find("single-replica-rf3").unwrap()).unwrap();
        let ending_at = |simulator: &mut Simulator, seconds: u64| {
            go_to(simulator, Instant::from_nanos(seconds * 1_000_000_000));
            for_finished_run(simulator.current())
        };
        assert_eq!(ending_at(&mut simulator, 119), None);
        assert_eq!(ending_at(&mut simulator, 120).unwrap().lesson, REAL_FAULTS_LESSON);
        simulator.apply_commands(vec![Command::Kill { pod: "loki-0".into(), dark: false }]).unwrap();
        assert_eq!(ending_at(&mut simulator, 130), None, "that was not the scenario");
    }
}
