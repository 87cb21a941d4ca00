//! Tests that a cluster under Compose is described without Kubernetes' words, whatever is done to it.

use ringside_change::release::to_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_draw::pods::flow::motion::Pace;
use ringside_draw::scene::Scene;
use ringside_engine::sim::{Command, GoDuration, TimedCommand};

use super::*;
use crate::actions::faults::{Effect, QuickAction, Situation};
use crate::actions::menu::{MenuAction, MenuItem, MenuTarget, menu_for};
use crate::actions::remedy::Remedy;
use crate::actions::suggestions::{flush_all, suggest};
use crate::narration::chips::{readiness_chip, request_chips};
use crate::narration::events::list_events;
use crate::pods::PodsWatcher;
use crate::story::phrases::command_label;
use crate::view::inspect::{inspect_cluster, inspect_node};

const ONE: &str =
    "platform=compose&mode=single-binary&ingesters=1&replication_factor=1&storage=filesystem&volumes=off";
const SEVERAL: &str =
    "platform=compose&mode=simple-scalable&ingesters=3&zones=3&replication_factor=3&storage=object-store";

fn open(settings: &str) -> Simulator {
    let facts = ClusterFacts::try_from(settings.to_owned()).unwrap();
    let mut spec = to_run(ClusterShape::settle(&facts));
    spec.steps.push(TimedCommand::new(GoDuration::ZERO, Command::Skip { time: GoDuration::secs(3_600) }));
    let mut simulator = Simulator::new(spec).unwrap();
    seek_secs(&mut simulator, 5);
    simulator
}

fn menu_entries(simulation: &Simulation) -> Vec<MenuItem> {
    let link = MenuTarget::Link { from: 0, to: 1 };
    let targets = [
        MenuTarget::Node(0),
        MenuTarget::Zone(0),
        MenuTarget::Network,
        MenuTarget::Dns,
        MenuTarget::Store,
        link,
    ];
    targets.into_iter().flat_map(|target| menu_for(target, None, simulation)).collect()
}

fn quick_actions(action: QuickAction, simulator: &Simulator) -> Vec<Command> {
    let diagram = diagram_of(simulator);
    let run = simulator.current();
    let situation = Situation {
        simulation: run.simulation(),
        steps: run.steps(),
        view: diagram.view(),
        selected_pod: None,
    };
    match action.effect(situation) {
        Effect::Commands(actions) => actions,
        Effect::Nothing => Vec::new(),
    }
}

fn all_faults(simulator: &Simulator) -> Vec<Vec<Command>> {
    let mut faults = vec![flush_all(simulator.current())];
    faults.extend(QuickAction::ALL.map(|action| quick_actions(action, simulator)));
    for item in menu_entries(simulator.simulation()) {
        if let (None, MenuAction::Do(commands)) = (item.disabled_reason, item.act) {
            faults.push(commands);
        }
    }
    faults
}

fn all_texts(simulator: &Simulator) -> Vec<String> {
    let run = simulator.current();
    let simulation = run.simulation();
    let unit = Unit::of(simulation);
    let diagram = diagram_of(simulator);
    let mut texts = vec![describe_remaining_faults(run, &diagram)];

    for stage in [Stage::Pods, Stage::OtherView] {
        texts.push(column::tell(run, &diagram, stage, "").to_string());
        texts.extend(suggest(run, &diagram, stage).into_iter().map(|it| it.label(unit).to_owned()));
    }
    for chip in request_chips(run, &diagram).into_iter().chain(readiness_chip(run, &diagram)) {
        texts.extend([chip.verdict.word, chip.verdict.sentence]);
    }
    texts.extend(run.line_status().map(|lines| lines.explanation(simulation)));
    texts.extend(list_events(run.record(), simulation).iter().map(|event| event.describe(None, simulation)));
    texts.extend(run.steps().iter().map(|step| command_label(&step.command, unit)));
    texts.extend(Remedy::candidates(simulation, run.steps()).into_iter().map(|remedy| remedy.words));

    for item in menu_entries(simulation) {
        texts.extend([item.label, item.about, item.disabled_reason.unwrap_or_default()]);
        if let MenuAction::Ask(prompt) = item.act {
            texts.push(prompt.text());
        }
    }
    for section in inspect_node(simulation, 0, None).into_iter().chain(inspect_cluster(simulation, &[])) {
        texts.push(section.title);
        texts.extend(
            section
                .rows
                .iter()
                .map(|row| format!("{}: {} {}", row.label, row.value, row.help.unwrap_or_default())),
        );
    }

    let picture = PodsWatcher::default().flow(run, &diagram.traced.labels, None, Pace::Still);
    let mut scene = Scene::default();
    let painted = picture.paint(1_040.0, &mut scene);
    texts.extend(scene.labels().map(|(_, text)| text.to_owned()));
    texts.extend(painted.pods.cards.iter().map(|(card, _)| card.describe()));
    texts.extend([picture.describe(), picture.pods.caption()]);
    texts
}

fn is_about_kubernetes(text: &str) -> bool {
    text.split(|character: char| !character.is_alphabetic()).any(|word| {
        word == "Service" || ["pod", "pods", "node", "nodes", "kubernetes"].contains(&&*word.to_lowercase())
    })
}

#[test]
fn a_container_is_never_called_a_pod_during_any_fault_or_after_its_repair() {
    let mut wrong = BTreeSet::new();
    for settings in [ONE, SEVERAL] {
        let faults = all_faults(&open(settings));
        assert!(faults.len() > 20, "{faults:?}");
        for fault in faults {
            let mut simulator = open(settings);
            simulator.apply_commands(fault).unwrap();
            for second in [6, 15, 100, 101, 110, 180] {
                seek_secs(&mut simulator, second);
                wrong.extend(all_texts(&simulator).into_iter().filter(|text| is_about_kubernetes(text)));
                if second == 100 {
                    simulator.apply_commands(quick_actions(QuickAction::Heal, &simulator)).unwrap();
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_same_cluster_under_helm_has_pods_and_a_service() {
    let texts = all_texts(&open(&SEVERAL.replace("compose", "helm")));
    for expected in ["Service", "Kill a pod"] {
        assert!(texts.iter().any(|text| text == expected), "{expected}");
    }
}
