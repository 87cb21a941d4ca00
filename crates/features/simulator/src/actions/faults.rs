//! The faults that take one click, and the one click that ends them. Each chooses its own target, unless the
//! user has selected a pod.

use ringside_draw::ring::RingView;
use ringside_engine::sim::lines::LineState;
use ringside_engine::sim::{
    Command, GatewayState, GoDuration, ObjectStoreFault, Pod, Simulation, TimedCommand,
};

use super::menu::zone::{ZoneAction, zone_commands};
use super::partition::partition_command;
use super::remedy::Remedy;
use crate::run::branch::Branch;
use crate::story::main_events;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QuickAction {
    Kill,
    Cut,
    LoseZone,
    Heal,
}

/// What a click does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    Commands(Vec<Command>),
    /// There is nothing for the action to do.
    Nothing,
}

/// What the user is looking at.
#[derive(Clone, Copy)]
pub struct Situation<'a> {
    pub simulation: &'a Simulation,
    pub steps: &'a [TimedCommand],
    pub view: &'a RingView,
    pub selected_pod: Option<u32>,
}

impl QuickAction {
    pub const ALL: [Self; 4] = [Self::Kill, Self::Cut, Self::LoseZone, Self::Heal];

    /// Whether the cluster has what the action needs.
    pub fn applies_to(self, simulation: &Simulation) -> bool {
        match self {
            Self::Kill | Self::Heal => true,
            Self::Cut => simulation.pods.len() > 1,
            Self::LoseZone => has_zones(simulation),
        }
    }

    pub fn effect(self, situation: Situation<'_>) -> Effect {
        let simulation = situation.simulation;
        let commands = match self {
            _ if !self.applies_to(simulation) => Vec::new(),
            Self::Kill => situation.kill().into_iter().collect(),
            Self::Cut => situation.cut().into_iter().collect(),
            Self::LoseZone => situation.lose_zone(),
            Self::Heal => situation.heal(),
        };
        let mut actions: Vec<_> = commands;
        if self == Self::Heal {
            actions.extend(situation.healing_changes());
        }
        if actions.is_empty() { Effect::Nothing } else { Effect::Commands(actions) }
    }
}

/// The answer to Heal if it has nothing to do, which says why the cluster may still not be well.
pub fn explain_idle_heal(run: &Branch) -> &'static str {
    let simulation = run.simulation();
    let is_forget = |command: &Command| matches!(command, Command::Forget { .. });
    if Remedy::candidates(simulation, run.steps()).iter().flat_map(|it| &it.commands).any(is_forget) {
        return "Heal starts no ingester that was scaled away. Forget their entries in the ring, or scale up again.";
    }
    let Some(gap) = run.line_status().and_then(|lines| lines.gaps.first()) else {
        return if simulation.is_rollout_in_progress() {
            "There is no fault to end. The upgrade goes on by itself."
        } else {
            "There is no fault to end."
        };
    };

    let is_removed = |pod: &u32| simulation.is_scaled_down(&simulation.pods[*pod as usize]);
    if gap.state == LineState::Lost {
        "No fault is left to end, but nothing brings lost lines back."
    } else if gap.pods.iter().any(is_removed) && gap.safe_at.is_none() {
        "Heal starts no ingester that was scaled away. Scale up again to get their lines back."
    } else {
        "No fault is left to end. The hidden lines return once they are flushed and indexed."
    }
}

impl<'a> Situation<'a> {
    fn running_selection(self) -> Option<&'a Pod> {
        self.simulation.pods.get(self.selected_pod? as usize).filter(|pod| pod.is_up())
    }

    fn last_running_ingester(self) -> Option<&'a Pod> {
        self.simulation.pods.iter().rfind(|pod| pod.is_ingester() && pod.is_up())
    }

    /// Prefers an owner of the traced stream, so that its walk shows the loss.
    fn kill(self) -> Option<Command> {
        let copies = self.view.stream.iter().flat_map(|stream| &stream.copies);
        let owners = copies.filter_map(|(index, _)| self.view.ingesters.get(*index as usize));
        let owners: Vec<_> =
            owners.filter_map(|owner| self.simulation.pod(&owner.name)).filter(|pod| pod.is_up()).collect();
        let owner = owners.get(owners.len() / 2).copied();
        let pod = self.running_selection().or(owner).or_else(|| self.last_running_ingester())?;
        Some(Command::Kill { pod: pod.name.to_string(), dark: false })
    }

    /// Cuts off the selected pod, or else a zone, or else half of each group of pods.
    fn cut(self) -> Option<Command> {
        let simulation = self.simulation;
        if simulation.world.network.is_partitioned() {
            return None;
        }
        if let Some(pod) = self.running_selection() {
            return Some(partition_command(simulation, &[pod.index]));
        }
        if has_zones(simulation) {
            return zone_commands(ZoneAction::CutOff, self.last_running_ingester()?.zone_number, simulation)
                .pop();
        }
        let groups = simulation.pods.chunk_by(|a, b| a.group == b.group);
        let mut halves: Vec<_> =
            groups.flat_map(|pods| &pods[pods.len().div_ceil(2)..]).map(|pod| pod.index).collect();
        if halves.is_empty() {
            halves.push(self.last_running_ingester()?.index);
        }
        Some(partition_command(simulation, &halves))
    }

    fn lose_zone(self) -> Vec<Command> {
        let pod = self.running_selection().or_else(|| self.last_running_ingester());
        pod.map_or_else(Vec::new, |pod| zone_commands(ZoneAction::Lose, pod.zone_number, self.simulation))
    }

    fn heal(self) -> Vec<Command> {
        let world = &self.simulation.world;
        let mut commands = Vec::new();
        if !world.network.is_healthy() {
            commands.push(Command::Heal {});
        }
        if world.dns.is_down() {
            commands.push(Command::Dns { down: false });
        }
        if world.is_store_down() {
            commands.push(Command::Store { down: false });
        }
        for pod in &self.simulation.pods {
            let name = || pod.name.to_string();
            if pod.clock_offset != 0 {
                commands.push(Command::Clock { pod: name(), step_ms: -pod.clock_offset / 1_000_000 });
            }
            if pod.disk_full {
                commands.push(Command::Disk { pod: name(), full: false });
            }
            if pod.paused {
                commands.push(Command::Resume { pod: name() });
            }
        }
        commands.extend(self.starts());
        commands
    }

    fn healing_changes(self) -> Vec<Command> {
        let simulation = self.simulation;
        let slow_pods = simulation.pods.iter().filter(|pod| !simulation.response_delay(pod.index).is_zero());
        let mut changes: Vec<_> = slow_pods
            .map(|pod| Command::Slow { pod: pod.name.to_string(), delay: GoDuration::ZERO })
            .collect();
        if simulation.object_store_fault().is_some_and(|fault| fault != ObjectStoreFault::Nothing) {
            changes.push(Command::ObjectStore { fails: ObjectStoreFault::Nothing });
        }
        let lost_gateways = (0..=u8::MAX)
            .zip(simulation.gateways())
            .filter(|(_, it)| matches!(it, GatewayState::Silent | GatewayState::Unlisted));
        changes.extend(lost_gateways.map(|(index, _)| Command::Gateway { index, lost: false }));
        changes
    }

    /// Starts the pods that should be running. A whole zone takes one command, and so is one event.
    fn starts(self) -> Vec<Command> {
        let simulation = self.simulation;
        // A rollout starts the pods that it has stopped.
        let is_lost = |pod: &&Pod| {
            let should_run = pod.epoch > 0 && !simulation.is_scaled_down(pod);
            should_run && !pod.is_up() && (!simulation.is_rollout_in_progress() || self.was_killed(pod))
        };
        let mut commands = Vec::new();
        for zone in (0..).take(simulation.world.zones.len()) {
            let pods = || simulation.pods.iter().filter(move |pod| pod.zone_number == zone);
            if pods().all(|pod| is_lost(&pod)) {
                commands.extend(zone_commands(ZoneAction::Start, zone, simulation));
            } else {
                let start =
                    |pod: &Pod| Command::Start { pod: pod.name.to_string(), rename: None, address: None };
                commands.extend(pods().filter(is_lost).map(start));
            }
        }
        commands
    }

    fn was_killed(self, pod: &Pod) -> bool {
        let selects = |name| self.simulation.select_pods(name).is_ok_and(|pods| pods.contains(&pod.index));
        main_events(self.steps).any(|(at, command)| {
            at <= self.simulation.now() && matches!(command, Command::Kill { pod, .. } if selects(pod))
        })
    }
}

fn has_zones(simulation: &Simulation) -> bool {
    let mut zones = simulation.pods.iter().filter(|pod| pod.is_ingester()).map(|pod| pod.zone_number);
    zones.next().is_some_and(|first| zones.any(|zone| zone != first))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ringside_engine::base::time::Instant;
    use ringside_engine::loki::Labels;
    use ringside_engine::sim::Scenario;
    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::Simulator;
    use crate::story::DEFAULT_STREAM;
    use crate::view::cluster_picture::ClusterDiagram;
    use crate::view::ring_view::StreamSelection;
    use ringside_cluster::shape::ClusterShape;

    fn run_to(simulator: &mut Simulator, at: Instant) {
        simulator.seek(at);
        while simulator.is_busy() {
            simulator.advance_frame(Duration::ZERO, || true);
        }
    }

    fn after_a_minute(scenario: Scenario) -> Simulator {
        let mut simulator = Simulator::new(Scenario { steps: Vec::new(), ..scenario }).unwrap();
        run_to(&mut simulator, Instant::START + Duration::from_secs(60));
        simulator
    }

    fn effect(action: QuickAction, simulator: &Simulator, selected_pod: Option<u32>) -> Effect {
        let labels = Labels::parse(DEFAULT_STREAM).unwrap();
        let mut diagram = ClusterDiagram::new(StreamSelection { tenant: "fake".into(), labels });
        let (simulation, steps) = (simulator.simulation(), simulator.current().steps());
        diagram.update(simulation, None, Duration::ZERO);
        action.effect(Situation { simulation, steps, view: diagram.view(), selected_pod })
    }

    fn apply(simulator: &mut Simulator, actions: Vec<Command>) {
        simulator.apply_commands(actions.into_iter().collect()).unwrap();
        run_to(simulator, simulator.now() + Duration::from_secs(1));
    }

    fn click(action: QuickAction, simulator: &mut Simulator) -> usize {
        let Effect::Commands(commands) = effect(action, simulator, None) else {
            panic!("{action:?} does nothing")
        };
        let count = commands.len();
        apply(simulator, commands);
        count
    }

    #[test]
    fn kill_takes_the_selected_pod_or_else_an_owner_of_the_stream() {
        let simulator = after_a_minute(catalog::find("six-ingesters").unwrap());
        let kill = |pod: &str| Effect::Commands(vec![Command::Kill { pod: pod.into(), dark: false }]);
        assert_eq!(effect(QuickAction::Kill, &simulator, None), kill("ingester-4"));
        assert_eq!(effect(QuickAction::Kill, &simulator, Some(0)), kill("ingester-0"));
    }

    #[test]
    fn one_heal_ends_every_kind_of_fault() {
        let mut simulator = after_a_minute(catalog::find("six-ingesters").unwrap());
        assert_eq!(effect(QuickAction::Heal, &simulator, None), Effect::Nothing);
        click(QuickAction::Kill, &mut simulator);
        click(QuickAction::Cut, &mut simulator);
        assert_eq!(effect(QuickAction::Cut, &simulator, None), Effect::Nothing);
        let others = vec![
            Command::Pause { pod: "ingester-0".into() },
            Command::Clock { pod: "ingester-1".into(), step_ms: -5_000 },
            Command::Disk { pod: "ingester-2".into(), full: true },
            Command::Terminate { pod: "ingester-5".into() },
            Command::Dns { down: true },
        ];
        apply(&mut simulator, others);
        let slow = Command::Slow { pod: "ingester-3".into(), delay: GoDuration::secs(8) };
        apply(&mut simulator, vec![slow, Command::ObjectStore { fails: ObjectStoreFault::Writes }]);
        let later = simulator.now() + Duration::from_secs(90);
        run_to(&mut simulator, later);
        click(QuickAction::Heal, &mut simulator);
        assert!(simulator.simulation().pods.iter().all(Pod::is_responsive));
        assert_eq!(simulator.simulation().response_delay(3), Duration::ZERO);
        assert_eq!(simulator.simulation().object_store_fault(), Some(ObjectStoreFault::Nothing));
        assert_eq!(effect(QuickAction::Heal, &simulator, None), Effect::Nothing);
    }

    #[test]
    fn only_a_cluster_with_zones_loses_one_which_one_command_starts_again() {
        let five = ClusterShape::new(5, 1).scenario().unwrap();
        let five = Simulator::new(five).unwrap();
        assert!(!QuickAction::LoseZone.applies_to(five.simulation()));
        assert_eq!(effect(QuickAction::LoseZone, &five, None), Effect::Nothing);
        let mut simulator = after_a_minute(ClusterShape::new(6, 3).scenario().unwrap());
        click(QuickAction::LoseZone, &mut simulator);
        let running =
            |simulator: &Simulator| simulator.simulation().pods.iter().filter(|pod| pod.is_up()).count();
        assert_eq!(running(&simulator), 4);
        assert_eq!(click(QuickAction::Heal, &mut simulator), 1);
        assert_eq!(running(&simulator), 6);
        click(QuickAction::LoseZone, &mut simulator);
        click(QuickAction::LoseZone, &mut simulator);
        assert_eq!(running(&simulator), 2);
    }

    #[test]
    fn every_small_scenario_accepts_every_click() {
        for scenario in catalog::names().filter_map(catalog::find) {
            if ClusterShape::of(&scenario).ingesters > 6 {
                continue;
            }
            let mut simulator = Simulator::new(scenario.clone()).unwrap();
            run_to(&mut simulator, Instant::START + Duration::from_secs(35));
            for action in QuickAction::ALL {
                match effect(action, &simulator, None) {
                    Effect::Commands(commands) => apply(&mut simulator, commands),
                    Effect::Nothing => {}
                }
            }
            assert!(simulator.simulation().world.network.is_healthy(), "{}", scenario.name);
        }
    }
}
