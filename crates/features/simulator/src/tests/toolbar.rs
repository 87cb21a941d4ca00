//! Plays random actions of the toolbar, as an impatient user would.

use std::time::Duration;

use ringside_change::release::to_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::prng::Prng;
use ringside_engine::loki::Labels;
use ringside_engine::sim::MetricState;
use ringside_testing::sweep;

use super::{finish_pending_work, go_to};
use crate::Simulator;
use crate::actions::faults::{Effect, QuickAction, Situation, explain_idle_heal};
use crate::actions::ingesters;
use crate::run::scrapes::Scrape;
use crate::share::{FingerprintCheck, RunLink};
use crate::story::DEFAULT_STREAM;
use crate::view::cluster_picture::ClusterDiagram;
use crate::view::ring_view::StreamSelection;

const WRITE_PODS: &str = "mode=simple-scalable&ingesters=3&gateway=1&wal_replay=5";
const ZONES: &str =
    "mode=distributed&ingesters=6&zones=3&how=zone-after-zone&unregister_on_shutdown=on&wal_replay=5";

fn open(settings: &str) -> Simulator {
    let facts = ClusterFacts::try_from(format!("{settings}&storage=object-store")).unwrap();
    let mut spec = to_run(ClusterShape::settle(&facts));
    spec.options.lifecycler.num_tokens = 8;
    let mut simulator = Simulator::new(spec).unwrap();
    simulator.scraper = Some(Scrape::take);
    simulator
}

fn wait(simulator: &mut Simulator, secs: u64) {
    go_to(simulator, simulator.now() + Duration::from_secs(secs));
}

fn press(simulator: &mut Simulator, action: QuickAction) {
    let labels = Labels::parse(DEFAULT_STREAM).unwrap();
    let mut diagram = ClusterDiagram::new(StreamSelection { tenant: "fake".into(), labels });
    let (simulation, steps) = (simulator.simulation(), simulator.current().steps());
    diagram.update(simulation, None, Duration::ZERO);
    let situation = Situation { simulation, steps, view: diagram.view(), selected_pod: None };
    if let Effect::Commands(commands) = action.effect(situation) {
        simulator.apply_commands(commands).unwrap();
    }
}

fn scale(simulator: &mut Simulator, count: usize) {
    simulator.apply_commands(ingesters::scale_to(simulator.simulation(), count)).unwrap();
}

fn play(settings: &str, seed: u64) -> Simulator {
    let mut simulator = open(settings);
    let mut prng = Prng::stream(seed, "toolbar", 0);
    for _ in 0..8 {
        let (count, step) =
            (ingesters::count(simulator.simulation()), ingesters::step(simulator.simulation()));
        match prng.below(6) {
            0 => scale(&mut simulator, count + step),
            1 => scale(&mut simulator, (count - step).max(3)),
            2 => simulator.apply_commands(ingesters::upgrade(simulator.simulation())).unwrap(),
            3 => {
                press(&mut simulator, QuickAction::Kill);
                wait(&mut simulator, 1 + prng.below(20));
                press(&mut simulator, QuickAction::Heal);
            }
            _ => simulator.undo(),
        }
        finish_pending_work(&mut simulator);
        wait(&mut simulator, 1 + prng.below(40));
    }
    simulator
}

#[test]
fn after_any_actions_the_toolbar_the_pods_and_the_metrics_agree_and_so_does_the_link() {
    for seed in sweep::seeds(6, 200) {
        let mut simulator = play([WRITE_PODS, ZONES][seed as usize % 2], seed);
        press(&mut simulator, QuickAction::Heal);
        wait(&mut simulator, 900);
        let run = simulator.current();
        let simulation = run.simulation();

        let count = ingesters::count(simulation);
        let running =
            simulation.pods.iter().filter(|pod| pod.is_ingester() && simulation.is_ready(pod.index));
        let members = run.record().scrapes.at(run.now()).unwrap().ring_members.unwrap();
        assert_eq!(running.count(), count, "seed {seed}");
        assert_eq!(members[MetricState::Active as usize], [count as u32; 2], "seed {seed}");

        let link = RunLink::from_branch(run).to_query_string().unwrap();
        let RunLink { scenario, at, fingerprint, .. } = RunLink::from_query_string(&link).unwrap().unwrap();
        let mut fresh = Simulator::new(scenario).unwrap();
        go_to(&mut fresh, at);
        let check = FingerprintCheck::compare(fresh.current(), fingerprint.unwrap());
        assert!(matches!(check, FingerprintCheck::Same(_)), "seed {seed}");
        assert_eq!(ingesters::upgrade(fresh.simulation()), ingesters::upgrade(simulation), "seed {seed}");
    }
}

#[test]
fn the_other_runs_and_undo_outlast_a_reload() {
    let mut simulator = open(WRITE_PODS);
    wait(&mut simulator, 60);
    simulator.seek_by(-30);
    finish_pending_work(&mut simulator);
    press(&mut simulator, QuickAction::Kill);
    wait(&mut simulator, 5);

    let mut reloaded = Simulator::new(simulator.current().scenario()).unwrap();
    assert_eq!(reloaded.restore_history("{"), None);
    reloaded.restore_history(&simulator.write_history()).unwrap();
    assert_eq!((reloaded.branches().len(), &reloaded.current().name), (2, &simulator.current().name));

    reloaded.undo();
    assert_eq!((reloaded.branches().len(), reloaded.current().steps().len()), (1, 0));
}

#[test]
fn heal_says_why_a_scale_down_still_fails_queries() {
    let mut simulator = open("mode=single-binary&ingesters=3&flush_on_shutdown=on");
    assert_eq!(explain_idle_heal(simulator.current()), "There is no fault to end.");
    for count in [6, 3] {
        scale(&mut simulator, count);
        wait(&mut simulator, 120);
    }

    assert!(explain_idle_heal(simulator.current()).contains("Forget their entries"));
}

#[test]
fn the_timeline_and_the_metrics_name_the_retries_of_an_upgrade() {
    let mut simulator = open(WRITE_PODS);
    wait(&mut simulator, 5);
    simulator.apply_commands(ingesters::upgrade(simulator.simulation())).unwrap();
    wait(&mut simulator, 20);
    let [_, queries] = simulator.current().record().service_levels();

    assert_eq!(queries.last().unwrap().1.hindrance, Some("need a retry"));
    assert!(crate::metrics::dashboard::Dashboard::new(simulator.current(), None, &[]).has_retries);
}
