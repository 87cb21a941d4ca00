//! Tests that every drill can be solved from its visible symptoms, and that investigating first causes less
//! downtime than acting blindly.

use std::ops::Range;

use ringside_engine::base::time::{DurationStyle, Instant};
use ringside_testing::sweep;
use xxhash_rust::xxh64::xxh64;

use super::evidence::{LogGroup, PodRow, RingRow};
use super::moral::Claim;
use super::result::DrillResult;
use super::*;

/// A drill on a three-pod cluster that runs `steps` and alerts after `alert_secs` seconds.
fn drill_with(alert_secs: u64, steps: &str) -> Drill {
    let scenario = format!(
        r#"{{"name": "t", "until": "10m", "options": {{"settled": true, "workload": {{"pushes_per_second": 10, "queries_per_second": 2}}}}, "steps": [{steps}]}}"#
    );
    let (alert_after, pod_age) = (Duration::from_secs(alert_secs), Duration::from_secs(9 * 86_400));
    Drill::from_incident(
        Difficulty::One,
        1,
        DrillIncident {
            scenario: Scenario::parse(&scenario).unwrap(),
            alert_after,
            pod_age,
            lesson: LessonLink::HEALTH,
            claims: &[],
        },
    )
    .unwrap()
}

/// Formats a pod as `kubectl get pods` does, without the name: `1/1 Running 0 9d`.
fn format_row(pod: &PodRow) -> String {
    let restart_suffix = pod
        .restarted
        .map(|ago| format!(" ({} ago)", DurationStyle::Kubernetes.format(ago)))
        .unwrap_or_default();
    let (ready, age) = (u8::from(pod.is_ready), DurationStyle::Kubernetes.format(pod.age));
    format!("{ready}/1 {} {}{restart_suffix} {age}", pod.status, pod.restarts)
}

#[test]
fn pods_are_listed_as_kubernetes_lists_them() {
    let mut drill = drill_with(
        75,
        r#"{"at": "60s", "do": {"kill": {"pod": "loki-0"}}}, {"at": "60s", "do": {"terminate": {"pod": "loki-1"}}},
           {"at": "70s", "do": {"start": {"pod": "loki-1"}}}, {"at": "73s", "do": {"kill": {"pod": "loki-2"}}}"#,
    );
    let rows: Vec<_> = drill.pods().iter().map(format_row).collect();
    assert_eq!(rows, ["0/1 Running 1 (5s ago) 9d", "0/1 Running 0 5s", "0/1 OOMKilled 0 9d"]);
    assert_eq!(drill.ring_rows(2), Err("no answer".to_owned()));
    assert!(drill.ring_rows(0).unwrap().iter().any(|entry| entry.id == "loki-2" && entry.state == "ACTIVE"));
}

#[test]
fn port_check_distinguishes_a_cut_link_from_a_dead_pod() {
    let kill = r#"{"at": "60s", "do": {"kill": {"pod": "loki-1"}}}"#;
    let mut drill = drill_with(63, kill);
    drill.simulation.world.network.cut(0, 2);
    let ports = drill.check_ports(0).unwrap();
    assert_eq!(
        (ports.open.len(), ports.refused, ports.silent),
        (0, vec!["loki-1".into()], vec!["loki-2".into()])
    );
    assert_eq!(drill.check_ports(1), None);
    drill.simulation.world.network.heal();
    assert_eq!(drill.check_ports(0).unwrap().open, ["loki-2"]);
}

#[test]
fn running_time_includes_the_age_of_the_pod() {
    let drill = drill_with(90, r#"{"at": "60s", "do": {"terminate": {"pod": "loki-1"}}}"#);
    let log = drill.log_tail(1);
    assert!(log.iter().any(|line| line.text.contains("running_time=216h1m")), "{log:#?}");
}

#[test]
fn incidents_of_existing_links_never_change() {
    let mut summary = String::new();
    for (level, seed) in Difficulty::ALL.into_iter().flat_map(|level| (1..=10).map(move |seed| (level, seed)))
    {
        let DrillIncident { scenario, alert_after, .. } = incident::generate(level, seed);
        let steps = scenario.steps.iter().map(|step| (step.at, &step.command));
        let steps = serde_json::to_string(&steps.into_iter().collect::<Vec<_>>()).unwrap();
        summary += &format!("{level} {seed} {alert_after:?} {} {steps}\n", scenario.options.groups[0].count);
    }
    // If this fails, existing links would open different drills. Add a new link version, and keep generating
    // the old version's incidents as before.
    assert_eq!(xxh64(summary.as_bytes(), 0), 5_262_745_425_072_782_608, "{summary}");
}

/// The first action of an engineer who investigates before acting. It only uses what the web UI shows.
fn choose_from_symptoms(drill: &mut Drill) -> Action {
    let (now, pods) = (drill.wall_time(), drill.pods());
    let logs: Vec<_> = pods.iter().map(|pod| drill.log_tail(pod.index)).collect();
    let rings: Vec<_> = pods.iter().map(|pod| drill.ring_rows(pod.index).ok()).collect();
    let was_logged = |text: &str, minutes: u64| {
        let is_recent = |line: &LogGroup| now.since(line.at).unwrap_or_default().as_secs() <= minutes * 60;
        logs.iter().flatten().any(|line| line.text.contains(text) && is_recent(line))
    };
    if was_logged("cannot assign requested address", 5) {
        return Action::Configure;
    }
    let is_starting =
        |pod: &PodRow| !pod.is_ready && pod.age.min(pod.restarted.unwrap_or(pod.age)).as_secs() < 300;
    if drill.alert().name != "LokiRequestErrors" || pods.iter().any(is_starting) {
        return Action::Leave;
    }
    if let Some((hung_pod, _)) = pods.iter().zip(&rings).find(|(pod, ring)| !pod.is_ready && ring.is_none()) {
        return Action::Restart(hung_pod.name.clone());
    }
    let is_orphan = |entry: &&RingRow| pods.iter().all(|pod| pod.name != entry.id);
    if let Some(orphan) = rings.iter().flatten().flatten().find(is_orphan) {
        let forgets_orphan =
            |action: &Action| matches!(action, Action::Forget { id, .. } if *id == orphan.id);
        return drill.actions().into_iter().find(forgets_orphan).unwrap();
    }
    if pods.iter().filter_map(|pod| drill.check_ports(pod.index)).any(|ports| !ports.silent.is_empty()) {
        return Action::Heal;
    }
    let active_count =
        |ring: &Option<Vec<RingRow>>| ring.iter().flatten().filter(|entry| entry.state == "ACTIVE").count();
    let most_isolated = pods.iter().zip(&rings).min_by_key(|(_, ring)| active_count(ring)).unwrap();
    if active_count(most_isolated.1) < pods.len() {
        Action::Restart(most_isolated.0.name.clone())
    } else {
        Action::Leave
    }
}

/// The seed range in `RINGSIDE_SEEDS`, if it is set. Use, for example, `RINGSIDE_SEEDS=0..500` to test more
/// seeds.
fn seeds_from_env() -> Option<Range<u64>> {
    let seeds = std::env::var("RINGSIDE_SEEDS").ok()?;
    let (from, to) = seeds.split_once("..").unwrap_or(("0", &seeds));
    Some(from.parse().unwrap()..to.parse().unwrap())
}

#[test]
fn investigating_first_beats_restarting_everything() {
    let (mut investigate_secs, mut restart_secs, mut do_nothing_secs, mut best_secs) = (0, 0, 0, 0);
    let mut unsolved = Vec::new();
    let tries_all_actions = seeds_from_env().is_some();
    let sample = sweep::numbers(6, 30);
    for seed in seeds_from_env().unwrap_or(sample.start + 1..sample.end + 1) {
        let level = Difficulty::ALL[(seed % 3) as usize];
        let mut drill = Drill::generate(level, seed).unwrap();
        let action = choose_from_symptoms(&mut drill);
        assert!(
            drill.offered_actions().contains(&action),
            "level {level}, seed {seed}: {action:?} isn’t offered"
        );
        let run = |action: &Action| Trial::new(&drill, action.clone()).unwrap().run();
        let (chosen, restart_all, do_nothing) = (run(&action), run(&Action::RestartAll), run(&Action::Leave));
        investigate_secs += chosen.failed_seconds();
        restart_secs += restart_all.failed_seconds();
        do_nothing_secs += do_nothing.failed_seconds();
        // Trying every action is slow, so by default it is only done for every fifth seed.
        if tries_all_actions || seed % 5 == 0 {
            let actions = drill.clone().actions();
            let review = DrillReview::new(actions.iter().map(run).collect(), drill.is_healthy());
            let best = review.best_outcome().unwrap();
            assert!(drill.offered_assessments().into_iter().any(|assessment| review.is_correct(assessment)));
            best_secs += best.failed_seconds();
            if !review.is_as_good_as_best(&action) {
                unsolved.push(format!(
                    "level {level}, seed {seed}, {}: {} ({} s) instead of {} ({} s)",
                    drill.scenario.title,
                    action.label(),
                    chosen.failed_seconds(),
                    best.deed.label(),
                    best.failed_seconds()
                ));
            }
        }
    }
    println!(
        "seconds of failed requests: {investigate_secs} looked first, {restart_secs} restarted everything, {do_nothing_secs} did nothing, {best_secs} at best"
    );
    assert!(unsolved.is_empty(), "can’t be solved by looking:\n{}", unsolved.join("\n"));
    assert!(
        investigate_secs * 3 < restart_secs && investigate_secs * 3 < do_nothing_secs,
        "{investigate_secs}, {restart_secs}, {do_nothing_secs}"
    );
}

#[test]
fn every_drill_has_a_moral_that_agrees_with_its_bars() {
    // Five seeds in a row have every kind of incident of a level.
    let seeds = seeds_from_env().unwrap_or(1..11);
    for (seed, level) in sweep::one_in(7, seeds.flat_map(|seed| Difficulty::ALL.map(|level| (seed, level)))) {
        let mut drill = Drill::generate(level, seed).unwrap();
        let actions = drill.offered_actions();
        let run = |action: &Action| Trial::new(&drill, action.clone()).unwrap().run();
        let review = DrillReview::new(actions.iter().map(run).collect(), drill.is_healthy());
        let seconds = |action: &Action| review.outcome_of(action).unwrap().failed_seconds();
        let baseline = seconds(&Action::Leave);
        let of_kind = |kind: action::ActionKind| {
            actions.iter().filter(move |action| action.kind() == kind).map(seconds)
        };
        let helps = |kind| of_kind(kind).any(|seconds| seconds + 10 < baseline);
        let harms = |kind| of_kind(kind).any(|seconds| seconds > baseline + 10);
        let true_claims = drill.claims.iter().filter(|(claim, _)| match *claim {
            Claim::NothingFails => baseline == 0,
            Claim::Helps(kind) => helps(kind),
            Claim::DoesNotHelp(kind) => !helps(kind),
            Claim::Harms(kind) => harms(kind) && !helps(kind),
            Claim::ChangesLittle(kind) => !harms(kind) && !helps(kind),
        });
        let expected: Vec<_> = true_claims.map(|(_, sentence)| *sentence).collect();
        // The answer decides which actions share a bar.
        for answer in &actions {
            let result = DrillResult::new(&review, Assessment::Act, answer).unwrap();
            let bars = result.alternatives.iter().map(|row| (&row.label, row.describe_failures()));
            let context = format!("level {level}, seed {seed}: {:?}", bars.collect::<Vec<_>>());
            assert!(!expected.is_empty(), "no moral: {context}");
            assert_eq!(drill.moral(&result), expected, "{context}");
        }
    }
}

#[test]
fn the_metrics_show_when_the_trouble_began_and_end_at_the_alert() {
    let drill = drill_with(
        143,
        r#"{"at": "60s", "do": {"pause": {"pod": "loki-0"}}}, {"at": "60s", "do": {"pause": {"pod": "loki-1"}}}"#,
    );
    let [first, .., last] = drill.samples[..] else { panic!("too few samples") };
    assert_eq!((first.failed_fractions, first.unready_pods, first.logged_errors), ([0.0, 0.0], 0, 0));
    assert_eq!((last.failed_fractions, last.unready_pods), ([1.0, 1.0], 2));
    assert_eq!(drill.simulation.now(), Instant::START + Duration::from_secs(143));
}

#[test]
fn only_answers_that_fit_the_evidence_are_offered() {
    let mut healthy = drill_with(90, "");
    assert_eq!(healthy.offered_assessments(), [Assessment::Harmless, Assessment::Act]);
    let restarts_or_waits =
        |action: &Action| matches!(action, Action::Leave | Action::Restart(_) | Action::RestartAll);
    assert!(healthy.offered_actions().iter().all(restarts_or_waits));
    let mut cut = drill_with(
        140,
        r#"{"at": "60s", "do": {"partition": {"parts": [["loki-0"], ["loki-1", "loki-2"]]}}}"#,
    );
    assert_eq!(cut.offered_assessments(), [Assessment::Wait, Assessment::Act]);
    assert!(
        cut.offered_actions().contains(&Action::Heal) && !cut.offered_actions().contains(&Action::Configure)
    );
}

#[test]
fn dependent_module_failures_do_not_hide_the_cause() {
    let drills = (1..=5).map(|seed| Drill::generate(Difficulty::Two, seed).unwrap());
    let wrong_address_drill =
        drills.into_iter().find(|drill| drill.scenario.title.contains("wrong address")).unwrap();
    let errors = wrong_address_drill.recent_errors();
    assert!(errors.iter().any(|line| line.text.contains("cannot assign requested address")), "{errors:?}");
}

#[test]
fn a_restart_that_only_pauses_a_lack_of_cpu_is_not_the_right_answer() {
    for (level, seed) in [(Difficulty::Two, 4), (Difficulty::Two, 8), (Difficulty::Three, 4)] {
        let mut drill = Drill::generate(level, seed).unwrap();
        let outcomes = drill.actions().into_iter().map(|action| Trial::new(&drill, action).unwrap().run());
        let review = DrillReview::new(outcomes.collect(), drill.is_healthy());
        let baseline = review.outcome_of(&Action::Leave).unwrap();

        assert!(review.is_as_good_as_best(&Action::Leave), "{level} {seed}");
        assert!(!review::describe_outcome(baseline, baseline).contains("worked again"), "{level} {seed}");
    }
}
