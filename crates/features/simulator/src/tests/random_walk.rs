//! Random walks: performs user actions in random order, and computes everything that the web UI then shows
//! (diagrams, status badges, inspector, menus, summaries). Like the UI, a walk keeps its diagrams and
//! selections between steps.

use std::time::Duration;

use ringside_draw::beliefs::{self, BeliefMatrix};
use ringside_draw::geometry::Point;
use ringside_draw::scene::Scene;
use ringside_draw::snapshot::Snapshot;
use ringside_draw::timeline::{self, TimeWindow, TimelineDiagram};
use ringside_draw::{Hover, Interaction, summarize_nodes};
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::Ring;
use ringside_engine::loki::Labels;
use ringside_engine::sim::experiment::catalog;
use ringside_engine::sim::{Command, Pod, Scenario};

use super::finish_in_slices;
use super::walks::{MAX_SEEK_SECS, SIZE, run_walks};
use crate::actions::menu::{MenuTarget, common_disabled_reason, menu_for};
use crate::actions::partition::partition_command;
use crate::actions::remedy::offers::offers;
use crate::health::reachability::responding_instances;
use crate::narration::caption;
use crate::narration::chips::usual_push_share;
use crate::narration::ending::for_finished_run;
use crate::setup::settings;
use crate::share::lanes::paint_lanes;
use crate::tests::verdicts::compute_verdicts;
use crate::view::cluster_picture::{ClusterDiagram, min_flight_time};
use crate::view::inspect;
use crate::view::islands::find_islands;
use crate::view::ring_view::StreamSelection;
use crate::view::snapshot::{SnapshotBuilder, SnapshotRequest, observe_ring};
use crate::{PushOutcomeCache, Simulator, SimulatorError, Speed};

/// The state of the simulator's web UI, without a browser.
struct HeadlessUi {
    simulator: Simulator,
    snapshot_builder: SnapshotBuilder,
    snapshot: Snapshot,
    cluster_diagram: ClusterDiagram,
    /// The diagram of the run that the current one is compared with.
    compared_diagram: ClusterDiagram,
    belief_matrix: BeliefMatrix,
    timeline_diagram: TimelineDiagram,
    ring: Option<Ring>,
    /// The ring and the cached push outcomes of each partition.
    partition_rings: Vec<(Option<Ring>, PushOutcomeCache)>,
    observer: Option<u32>,
    selected_pod: Option<u32>,
    scene: Scene,
}

fn traced_stream() -> StreamSelection {
    StreamSelection { tenant: "fake".into(), labels: Labels::parse(r#"{app="checkout"}"#).unwrap() }
}

impl HeadlessUi {
    fn open(scenario: Scenario) -> Self {
        Self {
            simulator: Simulator::new(scenario).unwrap(),
            snapshot_builder: SnapshotBuilder::default(),
            snapshot: Snapshot::default(),
            cluster_diagram: ClusterDiagram::new(traced_stream()),
            compared_diagram: ClusterDiagram::new(traced_stream()),
            belief_matrix: BeliefMatrix::new(),
            timeline_diagram: TimelineDiagram::new(),
            ring: None,
            partition_rings: Vec::new(),
            observer: None,
            selected_pod: None,
            scene: Scene::default(),
        }
    }

    fn pod_names(&self, is_wanted: impl Fn(&Pod) -> bool) -> Vec<String> {
        let pods = self.simulator.simulation().pods.iter().filter(|pod| is_wanted(pod));
        pods.map(|pod| pod.name.to_string()).collect()
    }

    /// Performs a random action and returns its description.
    fn random_action(&mut self, prng: &mut Prng) -> String {
        let (all_pods, running_pods) = (self.pod_names(|_| true), self.pod_names(Pod::is_up));
        let kill = |pod: &String| Command::Kill { pod: pod.clone(), dark: false };
        let pick = |prng: &mut Prng, names: &[String]| names.get(prng.index(names.len().max(1))).cloned();
        let groups = self.simulator.simulation().world.options.groups.clone();
        let choice = prng.index(23);
        let (description, result) = match choice {
            0 => (
                "kill all".to_owned(),
                self.simulator.apply_commands(running_pods.iter().map(kill).collect()),
            ),
            1 | 2 => {
                let ingesters = running_pods
                    .iter()
                    .filter(|name| !name.contains("distributor") && !name.contains("querier"));
                (
                    "kill all ingesters".to_owned(),
                    self.simulator.apply_commands(ingesters.map(kill).collect()),
                )
            }
            3 | 4 => {
                let (group, count) =
                    (groups[prng.index(groups.len())].name.clone(), [0, 0, 1, 4][prng.index(4)]);
                (
                    format!("scale {group} to {count}"),
                    self.simulator.apply_commands(vec![Command::Scale { group, count }]),
                )
            }
            5..=14 => (self.navigate(choice, prng), Ok(())),
            15 => {
                let replication_factor = ["1", "3", "5"][prng.index(3)];
                let scenario = settings::set(
                    &self.simulator.current().scenario(),
                    "replication_factor",
                    replication_factor,
                );
                let restart_result = scenario
                    .map_err(SimulatorError::from)
                    .and_then(|scenario| self.simulator.restart(scenario));
                (format!("replication factor {replication_factor}"), restart_result)
            }
            16 => {
                let name = catalog::names().nth(prng.index(catalog::names().count())).unwrap();
                (format!("open {name}"), self.simulator.open(catalog::find(name).unwrap()))
            }
            17 => {
                let cut =
                    partition_command(self.simulator.simulation(), &[prng.index(all_pods.len()) as u32]);
                (cut.describe(), self.simulator.apply_commands(vec![cut]))
            }
            18 => {
                let pod = pick(prng, &all_pods).unwrap_or_default();
                let start = Command::Start { pod, rename: None, address: None };
                (start.describe(), self.simulator.apply_commands(vec![start]))
            }
            19 => {
                let pod = self.simulator.simulation().pods[prng.index(all_pods.len())].name.to_string();
                let command = if prng.index(2) == 0 {
                    Command::LoseDisk { pod }
                } else {
                    Command::Slow { pod, delay: crate::actions::menu::SLOW_DELAY }
                };
                (command.describe(), self.simulator.apply_commands(vec![command]))
            }
            20 | 21 => match offers(self.simulator.current(), &self.cluster_diagram).get(prng.index(2)) {
                Some(offer) => {
                    (offer.label().to_owned(), self.simulator.apply_commands(offer.actions.clone()))
                }
                None => ("find no offer".to_owned(), Ok(())),
            },
            _ => {
                let name = pick(prng, &all_pods);
                self.simulator.follow(name.as_deref());
                (format!("follow {name:?}"), Ok(()))
            }
        };
        // A rejected command changes nothing, so the walk continues.
        let rejection_note = result.err().map(|error| format!(" (refused: {error})")).unwrap_or_default();
        if prng.index(4) == 0 {
            self.observer = Some(prng.index(all_pods.len()) as u32).filter(|_| prng.index(3) > 0);
        }
        if prng.index(2) == 0 {
            self.selected_pod = Some(prng.index(all_pods.len()) as u32);
        }
        description + &rejection_note
    }

    /// Moves in time or between runs, which is never rejected, and returns a description.
    fn navigate(&mut self, choice: usize, prng: &mut Prng) -> String {
        match choice {
            5 | 6 => {
                self.simulator.seek(Instant::START);
                "to the start".to_owned()
            }
            7..=9 => {
                let to = prng.index(MAX_SEEK_SECS);
                self.simulator.seek(super::at_second(to as u64));
                format!("to {to} s")
            }
            10 => {
                self.simulator.fork();
                "branch".to_owned()
            }
            11 => {
                let branch_index = prng.index(self.simulator.branches().len());
                self.simulator.select(branch_index);
                format!("choose run {branch_index}")
            }
            12 => {
                let branch_index = prng.index(self.simulator.branches().len());
                self.simulator.compare(Some(branch_index));
                format!("compare with run {branch_index}")
            }
            _ => {
                self.simulator.undo();
                "undo".to_owned()
            }
        }
    }

    /// Computes everything that the UI shows. The selections may be left over from another run.
    fn render(&mut self) {
        finish_in_slices(&mut self.simulator);
        self.simulator.advance_frame(Duration::ZERO, || true);
        let (observer, simulator) = (self.observer, &self.simulator);
        let (simulation, record) = (simulator.simulation(), simulator.current().record());
        let flight_time = min_flight_time(Speed::REAL_TIME);
        let request = SnapshotRequest { observer, messages: flight_time, beliefs: true };
        self.snapshot_builder.update(simulation, request, &mut self.snapshot);
        let wall_time = observe_ring(simulation, observer, &mut self.ring);

        let interaction = Interaction {
            node: self.selected_pod,
            hover: self.selected_pod.map(Hover::Node),
            drag: self.selected_pod.map(|node| (node, SIZE.center())),
            cut: Some((Point::new(10.0, 200.0), Point::new(700.0, 220.0))),
            ..Interaction::default()
        };
        let runs = [Some(simulator.current()), simulator.compared()];
        for (diagram, run) in [&mut self.cluster_diagram, &mut self.compared_diagram].into_iter().zip(runs) {
            let Some(run) = run else { continue };
            diagram.update(run.simulation(), observer, flight_time);
            // Between two frames, the pointer is hit-tested against the previous frame's layout.
            let _ = (
                diagram.hit_test(SIZE.center(), 300.0),
                diagram.partition_gesture(SIZE.center(), Point::new(710.0, 20.0)),
            );
            diagram.paint(&interaction, SIZE, &mut self.scene);
            let _ = (
                diagram.hit_test(SIZE.center(), 300.0),
                diagram.descriptions(),
                caption(run, diagram, ""),
                usual_push_share(run, diagram),
                paint_lanes(run, Instant::START, run.now(), SIZE),
                diagram.request_statuses().count(),
            );
        }
        self.belief_matrix.paint(&self.snapshot, &interaction, SIZE, &mut self.scene);
        let window = TimeWindow { from: Instant::START, to: record.history.explored };
        self.timeline_diagram.paint(
            &record.history,
            &self.snapshot,
            window,
            &interaction,
            SIZE,
            &mut self.scene,
        );

        let partition_observers = match observer {
            Some(_) => vec![observer],
            None => find_islands(simulation).into_iter().map(|island| island.observer).collect(),
        };
        self.partition_rings.resize_with(partition_observers.len(), Default::default);
        for (partition_observer, (ring, push_cache)) in
            partition_observers.into_iter().zip(&mut self.partition_rings)
        {
            let wall_time = observe_ring(simulation, partition_observer, ring);
            let responding = ring
                .as_ref()
                .map(|ring| responding_instances(simulation, partition_observer, ring))
                .unwrap_or_default();
            let StreamSelection { tenant, labels } = traced_stream();
            compute_verdicts(
                ring.as_ref(),
                wall_time,
                &tenant,
                &labels,
                |instance| responding[instance as usize],
                push_cache,
            );
        }
        self.render_panels(wall_time);
    }

    fn render_panels(&self, wall_time: WallTime) {
        let (observer, simulator) = (self.observer, &self.simulator);
        let (simulation, record) = (simulator.simulation(), simulator.current().record());
        let node = self.selected_pod.unwrap_or_default();
        let sections = [
            inspect::inspect_node(simulation, node, self.ring.as_ref()),
            inspect::inspect_link(simulation, node, 0),
            inspect::inspect_zone(simulation, node as u16),
            inspect::inspect_cluster(simulation, record.series.samples()),
            vec![inspect::summary_section(
                simulation,
                node,
                self.ring.as_ref().map(|ring| (ring, wall_time)),
            )],
        ];
        assert!(sections.iter().all(|group| group.iter().all(|section| !section.title.is_empty())));
        for target in [
            MenuTarget::Node(node),
            MenuTarget::Link { from: node, to: 0 },
            MenuTarget::Zone(node as u16),
            MenuTarget::Network,
            MenuTarget::Dns,
            MenuTarget::Store,
        ] {
            let items = menu_for(target, observer, simulation);
            let _ = common_disabled_reason(&items);
        }
        let summaries = [
            summarize_nodes(&self.snapshot),
            beliefs::describe_matrix(&self.snapshot),
            timeline::describe_timeline(&record.history, &self.snapshot),
        ];
        assert!(summaries.iter().all(|summary| !summary.is_empty()));
        let _ = (beliefs::describe_wrong_beliefs(&self.snapshot, 8), for_finished_run(simulator.current()));
    }
}

#[test]
fn the_ui_renders_after_any_sequence_of_actions() {
    run_walks(|scenario, prng, actions| {
        let mut ui = HeadlessUi::open(scenario);
        ui.render();
        for _ in 0..12 {
            let description = ui.random_action(prng);
            actions.push(description);
            ui.render();
        }
    });
}
