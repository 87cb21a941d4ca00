//! Every drill can be solved from what can be seen, and looking pays.

use std::ops::Range;

use xxhash_rust::xxh64::xxh64;

use super::evidence::{Entry, Line, PodRow};
use super::*;

/// What a cluster of three shows at a second, after this.
fn cluster(alert: u64, steps: &str) -> Drill {
    let scenario = format!(
        r#"{{"name": "t", "until": "10m", "options": {{"settled": true, "workload": {{"pushes_per_second": 10, "queries_per_second": 2}}}}, "steps": [{steps}]}}"#
    );
    let (alert, age) = (Duration::from_secs(alert), Duration::from_secs(9 * 86_400));
    Drill::of(Level::One, 1, Incident { scenario: Scenario::parse(&scenario).unwrap(), alert, age }).unwrap()
}

/// `1/1 Running 0 9d`
fn row(pod: &PodRow) -> String {
    let restarted =
        pod.restarted.map(|ago| format!(" ({} ago)", evidence::short_age(ago))).unwrap_or_default();
    let (ready, age) = (u8::from(pod.is_ready), evidence::short_age(pod.age));
    format!("{ready}/1 {} {}{restarted} {age}", pod.status, pod.restarts)
}

#[test]
fn pods_are_listed_as_kubernetes_lists_them() {
    let mut drill = cluster(
        75,
        r#"{"at": "60s", "do": {"kill": {"pod": "loki-0"}}}, {"at": "60s", "do": {"terminate": {"pod": "loki-1"}}},
           {"at": "70s", "do": {"start": {"pod": "loki-1"}}}, {"at": "73s", "do": {"kill": {"pod": "loki-2"}}}"#,
    );
    let rows = Vec::from_iter(drill.pods().iter().map(row));
    assert_eq!(rows, ["0/1 Running 1 (5s ago) 9d", "0/1 Running 0 5s", "0/1 OOMKilled 0 9d"]);
    assert_eq!(drill.ring(2), Err("no answer".to_owned()));
    assert!(drill.ring(0).unwrap().iter().any(|entry| entry.id == "loki-2" && entry.state == "ACTIVE"));
}

#[test]
fn a_connection_shows_a_cut_and_a_dead_pod() {
    let kill = r#"{"at": "60s", "do": {"kill": {"pod": "loki-1"}}}"#;
    let mut drill = cluster(63, kill);
    drill.simulation.world.network.cut(0, 2);
    let reach = drill.reach(0).unwrap();
    assert_eq!(
        (reach.open.len(), reach.refused, reach.silent),
        (0, vec!["loki-1".into()], vec!["loki-2".into()])
    );
    assert_eq!(drill.reach(1), None);
    drill.simulation.world.network.heal();
    assert_eq!(drill.reach(0).unwrap().open, ["loki-2"]);
}

#[test]
fn a_pod_says_for_how_long_it_had_run() {
    let drill = cluster(90, r#"{"at": "60s", "do": {"terminate": {"pod": "loki-1"}}}"#);
    let log = drill.log_of(1);
    assert!(log.iter().any(|line| line.text.contains("running_time=216h1m")), "{log:#?}");
}

#[test]
fn a_link_means_the_same_incidents_for_ever() {
    let mut all = String::new();
    for (level, seed) in Level::ALL.into_iter().flat_map(|level| (1..=10).map(move |seed| (level, seed))) {
        let Incident { scenario, alert, .. } = incident::draw(level, seed);
        let steps = scenario.steps.iter().map(|step| (step.at, &step.command));
        let steps = serde_json::to_string(&Vec::from_iter(steps)).unwrap();
        all += &format!("{level} {seed} {alert:?} {} {steps}\n", scenario.options.groups[0].count);
    }
    // If this fails, people get other drills from the links that they have: give links a new version, and draw those of the old
    // one as before.
    assert_eq!(xxh64(all.as_bytes(), 0), 5_262_745_425_072_782_608, "{all}");
}

/// The first step of someone who looks first. It knows only what the page shows.
fn look_first(drill: &mut Drill) -> Deed {
    let (now, pods) = (drill.time(), drill.pods());
    let logs = Vec::from_iter(pods.iter().map(|pod| drill.log_of(pod.index)));
    let rings = Vec::from_iter(pods.iter().map(|pod| drill.ring(pod.index).ok()));
    let says = |text: &str, minutes: u64| {
        let is_recent = |line: &Line| now.since(line.at).unwrap_or_default().as_secs() <= minutes * 60;
        logs.iter().flatten().any(|line| line.text.contains(text) && is_recent(line))
    };
    if says("cannot assign requested address", 5) {
        return Deed::Configure;
    }
    let is_coming =
        |pod: &PodRow| !pod.is_ready && pod.age.min(pod.restarted.unwrap_or(pod.age)).as_secs() < 300;
    if drill.alert().name != "LokiRequestErrors" || pods.iter().any(is_coming) {
        return Deed::Leave;
    }
    if let Some((hung, _)) = pods.iter().zip(&rings).find(|(pod, ring)| !pod.is_ready && ring.is_none()) {
        return Deed::Restart(hung.name.clone());
    }
    let is_orphan = |entry: &&Entry| pods.iter().all(|pod| pod.name != entry.id);
    if let Some(orphan) = rings.iter().flatten().flatten().find(is_orphan) {
        let is_it = |deed: &Deed| matches!(deed, Deed::Forget { id, .. } if *id == orphan.id);
        return drill.deeds().into_iter().find(is_it).unwrap();
    }
    if pods.iter().filter_map(|pod| drill.reach(pod.index)).any(|reach| !reach.silent.is_empty()) {
        return Deed::Heal;
    }
    let active =
        |ring: &Option<Vec<Entry>>| ring.iter().flatten().filter(|entry| entry.state == "ACTIVE").count();
    let alone = pods.iter().zip(&rings).min_by_key(|(_, ring)| active(ring)).unwrap();
    if active(alone.1) < pods.len() { Deed::Restart(alone.0.name.clone()) } else { Deed::Leave }
}

/// `RINGSIDE_SEEDS=0..500` for more.
fn seeds() -> Option<Range<u64>> {
    let seeds = std::env::var("RINGSIDE_SEEDS").ok()?;
    let (from, to) = seeds.split_once("..").unwrap_or(("0", &seeds));
    Some(from.parse().unwrap()..to.parse().unwrap())
}

#[test]
fn who_looks_first_does_far_better_than_who_restarts_everything() {
    let (mut looked, mut restarted, mut alone, mut best) = (0, 0, 0, 0);
    let mut missed = Vec::new();
    let tries_all = seeds().is_some();
    for seed in seeds().unwrap_or(1..31) {
        let level = Level::ALL[(seed % 3) as usize];
        let mut drill = Drill::open(level, seed).unwrap();
        let deed = look_first(&mut drill);
        let run = |deed: &Deed| Trial::new(&drill, deed.clone()).unwrap().run();
        let (yours, all, none) = (run(&deed), run(&Deed::RestartAll), run(&Deed::Leave));
        looked += yours.seconds();
        restarted += all.seconds();
        alone += none.seconds();
        // To try every step takes long.
        if tries_all || seed % 5 == 0 {
            let deeds = drill.clone().deeds();
            let review = Review::new(deeds.iter().map(run).collect(), drill.is_well());
            let right = review.best().unwrap();
            best += right.seconds();
            if !review.is_good(&deed) {
                missed.push(format!(
                    "level {level}, seed {seed}, {}: {} ({} s) instead of {} ({} s)",
                    drill.scenario.title,
                    deed.words(),
                    yours.seconds(),
                    right.deed.words(),
                    right.seconds()
                ));
            }
        }
    }
    println!(
        "seconds of failed requests: {looked} looked first, {restarted} restarted everything, {alone} did nothing, {best} at best"
    );
    assert!(missed.is_empty(), "can\u{2019}t be solved by looking:\n{}", missed.join("\n"));
    assert!(looked * 3 < restarted && looked * 3 < alone, "{looked}, {restarted}, {alone}");
}

#[test]
fn a_failure_is_seen_beside_the_modules_that_it_takes_along() {
    let drills = (1..=5).map(|seed| Drill::open(Level::Two, seed).unwrap());
    let wrong_address =
        drills.into_iter().find(|drill| drill.scenario.title.contains("wrong address")).unwrap();
    let errors = wrong_address.errors();
    assert!(errors.iter().any(|line| line.text.contains("cannot assign requested address")), "{errors:?}");
}
