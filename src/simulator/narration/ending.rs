//! What the page says of a scenario: beside it, and at the end of each built-in one.

use crate::sim::Scenario;
use crate::sim::experiment::catalog;
use crate::simulator::run::branch::Branch;

/// A sentence for the end, and the lesson about it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ending {
    pub shown: &'static str,
    /// The name of its page.
    pub lesson: Option<&'static str>,
}

const JOIN: Option<&str> = Some("failed-to-fast-join");
const KEEPS: Option<&str> = Some("who-keeps-my-logs");
const STATES: Option<&str> = Some("ingester-states");
const LOSE: Option<&str> = Some("what-can-i-lose");
const REAL: Option<&str> = Some("when-it-is-real");
const ROLL: Option<&str> = Some("rolling-out");
const USERS: Option<&str> = Some("who-uses-which-ring");
const STORE: Option<&str> = Some("where-the-ring-lives");
const GOSSIP: Option<&str> = Some("how-gossip-spreads");

/// By the names of the scenarios. Each sentence also answers the question that is its title.
const ENDINGS: &[(&str, &str, Option<&str>)] = &[
    ("healthy-3", "3 ingesters, each ACTIVE on every ring page, and nothing failed. Now kill one.", STATES),
    (
        "six-ingesters",
        "Each stream went to 3 of the 6, by its place on the ring. Now kill one, then another.",
        KEEPS,
    ),
    ("healthy-30-3-zones", "Each stream has a copy in each zone. Now lose a zone.", LOSE),
    (
        "one-heartbeat-100",
        "Each ingester told 3 others, and in about a second all 100 had the heartbeat.",
        GOSSIP,
    ),
    (
        "healthy-1000",
        "Each ingester told 3 others, and in about a second all 1,000 had the heartbeat.",
        GOSSIP,
    ),
    ("simple-scalable", "8 pods gossip, and only the 3 write pods are in the ingesters\u{2019} ring.", USERS),
    (
        "fast-join-first-pod",
        "The first pod found no other pod, logged the error and kept running alone.",
        JOIN,
    ),
    (
        "fast-join-unresolvable-name",
        "A name in the join list doesn\u{2019}t exist, which leaves a pod alone for good.",
        JOIN,
    ),
    (
        "fast-join-dns-prefix",
        "A name in the join list doesn\u{2019}t exist: with dns+, that\u{2019}s an empty list.",
        JOIN,
    ),
    (
        "all-at-once-late-dns",
        "No pod was ready yet, so none was in DNS. Within a minute there was one ring.",
        JOIN,
    ),
    ("abort-if-join-fails", "A pod that isn\u{2019}t allowed to run alone can never be the first one.", JOIN),
    ("no-pod-can-be-first", "Each pod needed another one that was ready, so none could start first.", JOIN),
    (
        "wrong-join-list",
        "One typo in the join list gave 3 rings. All pods are ready, and every push fails.",
        REAL,
    ),
    ("wrong-bind-address", "Loki can\u{2019}t listen on an address that its pod doesn\u{2019}t have.", REAL),
    ("port-7946-blocked", "Opening the port was not enough: the pods had to be restarted.", REAL),
    (
        "single-replica-rf3",
        "With replication factor 3, a push needs 2 ingesters, and there was only one.",
        REAL,
    ),
    (
        "no-memberlist-service",
        "The service in the join list is missing, so distributors found no ingester.",
        REAL,
    ),
    (
        "heartbeat-timeout-too-short",
        "Nothing was broken: the ring gave up too soon on healthy ingesters.",
        STATES,
    ),
    (
        "mixed-heartbeat-timeouts",
        "canary-0 has a shorter heartbeat_timeout, so it gives up on ingesters sooner.",
        STATES,
    ),
    (
        "same-instance-id",
        "2 pods share an ID: 4 pods run, the ring has 3 entries, and no log line says so.",
        STATES,
    ),
    (
        "sigkill-one-of-three",
        "A minute after its last heartbeat, its entry was UNHEALTHY. Pushes kept working.",
        LOSE,
    ),
    (
        "two-of-three-killed",
        "A push needs 2 ingesters, and only 1 of 3 was left. When a second one was back, everything worked.",
        LOSE,
    ),
    (
        "second-ghost",
        "Queries can do without one ingester. A second dead entry stopped them until one was forgotten.",
        LOSE,
    ),
    ("zone-outage", "Losing a whole zone broke nothing. One more ingester elsewhere did.", LOSE),
    (
        "some-streams-fail",
        "2 of 12 ingesters were lost. Only streams with 2 copies there were rejected.",
        LOSE,
    ),
    (
        "wal-replay-blackout",
        "Both pods were running again, and still missing until their replay ended.",
        ROLL,
    ),
    (
        "cpu-starvation",
        "An ingester with too little CPU time was suspected again and again, and never declared dead.",
        GOSSIP,
    ),
    (
        "clock-ahead",
        "The clock of the dead ingester was ahead, so its last heartbeat still looks recent.",
        STATES,
    ),
    (
        "split-that-stays",
        "Each side had given up on the other, so repairing the network changed nothing.",
        REAL,
    ),
    ("split-and-rejoin", "With rejoin_interval, each pod looked for the others again.", REAL),
    (
        "one-way-cut",
        "One distributor couldn\u{2019}t reach 2 ingesters. The ring doesn\u{2019}t show who can be reached.",
        REAL,
    ),
    ("two-clusters-mix", "A pod got an address that the other cluster still sent gossip to.", REAL),
    ("cluster-label", "With a cluster_label, gossip that reached the wrong cluster did no harm.", REAL),
    (
        "graceful-shutdown",
        "A clean shutdown removes the ingester\u{2019}s entry, so there is nothing to forget.",
        STATES,
    ),
    ("final-sleep", "The ingester was stopping: it got no more pushes, and still answered queries.", STATES),
    ("rolling-restart", "Each pod restarted after the previous one was ready, and nothing failed.", ROLL),
    ("scale-3-to-6", "New ingesters get new pushes at once, and existing logs stay where they are.", KEEPS),
    (
        "scale-6-to-3",
        "Few requests failed, but queries don\u{2019}t find what the 3 had not stored yet.",
        ROLL,
    ),
    (
        "scale-down-leaves-entries",
        "3 entries without pods stopped all queries until they were forgotten.",
        ROLL,
    ),
    (
        "three-zones-at-once",
        "The upgrade restarted an ingester in every zone at once: too many for queries.",
        ROLL,
    ),
    ("forget-a-living-ingester", "Forget removes an entry, not an ingester.", ROLL),
    (
        "autoforget-does-nothing",
        "Auto-forget stops when all other entries are UNHEALTHY, as in a network split.",
        ROLL,
    ),
    (
        "consul-outage",
        "Without its store the ring gets no heartbeats, and after a minute all requests fail.",
        STORE,
    ),
    (
        "memberlist-has-no-outage",
        "With memberlist, each process has its own copy of the ring, and no server to lose.",
        STORE,
    ),
];

/// What a scenario has shown at its end.
pub fn of(scenario: &str) -> Option<Ending> {
    let (_, shown, lesson) = ENDINGS.iter().find(|(name, ..)| *name == scenario)?;
    Some(Ending { shown, lesson: *lesson })
}

/// The caption for a run, if it is over and no command has changed it.
pub fn ending(branch: &Branch) -> Option<Ending> {
    let scenario = branch.is_over().then(|| branch.scenario())?;
    let ending = of(&scenario.name)?;
    is_untouched(&scenario).then_some(ending)
}

/// What a scenario says of itself; empty for a built-in one that commands or settings have changed.
pub fn about(branch: &Branch) -> String {
    let scenario = branch.scenario();
    let is_own = catalog::find(&scenario.name).is_none() || is_untouched(&scenario);
    if is_own { scenario.about } else { String::new() }
}

/// Whether a scenario is a built-in one, with any seed.
fn is_untouched(scenario: &Scenario) -> bool {
    let known = catalog::find(&scenario.name);
    known.is_some_and(|known| Scenario { seed: scenario.seed, ..known } == *scenario)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::Instant;
    use crate::sim::Command;
    use crate::simulator::Laboratory;
    use crate::simulator::tests::go_to;

    #[test]
    fn every_scenario_has_an_ending_and_every_lesson_is_there() {
        let named = Vec::from_iter(ENDINGS.iter().map(|(name, ..)| *name));
        assert_eq!(named, Vec::from_iter(catalog::names()));
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/content/lessons");
        let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().file_name());
        let files = Vec::from_iter(files.map(|file| file.into_string().unwrap()));
        for (name, shown, lesson) in ENDINGS {
            assert!(shown.len() < 100, "{name} needs more than a caption");
            let is_there = |lesson: &str| files.iter().any(|file| file.ends_with(&format!("-{lesson}.md")));
            assert!(lesson.is_none_or(is_there), "{name}");
        }
    }

    #[test]
    fn a_run_says_what_it_has_shown_at_its_end_unless_it_was_changed() {
        let mut lab = Laboratory::new(catalog::find("single-replica-rf3").unwrap()).unwrap();
        let at = |lab: &mut Laboratory, seconds: u64| {
            go_to(lab, Instant::from_nanos(seconds * 1_000_000_000));
            ending(lab.current())
        };
        assert_eq!(at(&mut lab, 119), None);
        assert_eq!(at(&mut lab, 120).unwrap().lesson, REAL);
        lab.act(vec![Command::Kill { pod: "loki-0".into(), dark: false }]).unwrap();
        assert_eq!(at(&mut lab, 130), None, "that was not the scenario");
    }
}
