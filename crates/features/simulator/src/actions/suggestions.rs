//! What the story suggests next: the repair of a fault, or something to try.

use ringside_draw::pods::unit::Unit;
use ringside_engine::sim::Command;

use super::parts::{PartAction, can_flush};
use super::remedy::missing_ingesters;
use crate::health::faults::is_object_store_failing;
use crate::run::branch::Branch;
use crate::story::latest_main_step;
use crate::view::cluster_picture::ClusterDiagram;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Suggestion {
    Act(PartAction),
    HealNetwork,
    KillOne,
    KillAnother,
    WatchFlush,
    FastForward,
}

impl Suggestion {
    pub const fn label(self, unit: Unit) -> &'static str {
        match self {
            Self::Act(action) => action.label(),
            Self::HealNetwork => "Heal the network",
            Self::KillOne if matches!(unit, Unit::Container) => "Kill a container",
            Self::KillOne => "Kill a pod",
            Self::KillAnother => "Kill a second one",
            Self::WatchFlush => "Watch a flush",
            Self::FastForward => "Play at 100×",
        }
    }
}

/// What the reader is looking at.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Stage {
    /// A scenario, which has its own story.
    #[default]
    Scenario,
    Pods,
    OtherView,
}

/// At most two, the likelier first. A repair always comes before another fault.
pub fn suggest(run: &Branch, diagram: &ClusterDiagram, stage: Stage) -> Vec<Suggestion> {
    use Suggestion::{Act, FastForward, HealNetwork, KillAnother, KillOne, WatchFlush};

    let simulation = run.simulation();
    if stage != Stage::Scenario && !simulation.world.network.is_healthy() {
        return vec![HealNetwork];
    }
    if simulation.is_rollout_in_progress() || simulation.world.network.is_partitioned() {
        return Vec::new();
    }
    let status = diagram.service_status();
    let is_broken = diagram.ring_count() > 1 || status.unheard.is_some() || status.has_failures();
    let running: Vec<_> = simulation.pods.iter().filter(|pod| pod.is_ingester() && pod.is_up()).collect();
    let latest = latest_main_step(simulation).map(|step| &step.command);
    match (find_repair(run), stage, &running[..]) {
        (Some(start @ PartAction::Start(_)), Stage::Pods, [_, ..]) => vec![Act(start), KillAnother],
        (Some(repair @ PartAction::BringStoreBack), Stage::Pods, _) => vec![Act(repair), FastForward],
        (Some(repair), ..) => vec![Act(repair)],
        _ if is_broken => Vec::new(),
        (None, Stage::Scenario | Stage::OtherView, _) | (None, _, []) => Vec::new(),
        _ if matches!(latest, Some(Command::Flush { .. })) => vec![FastForward, KillOne],
        _ if !running.iter().any(|pod| can_flush(pod, simulation)) => vec![KillOne],
        (_, _, [only]) if simulation.object_store_fault().is_none() => {
            vec![Act(PartAction::LoseDisk(only.index)), WatchFlush]
        }
        _ => vec![KillOne, WatchFlush],
    }
}

fn find_repair(run: &Branch) -> Option<PartAction> {
    let simulation = run.simulation();
    if let Some(pod) = missing_ingesters(simulation, run.steps()).next() {
        return Some(if pod.is_up() { PartAction::Resume(pod.index) } else { PartAction::Start(pod.index) });
    }
    if is_object_store_failing(simulation) {
        return Some(PartAction::BringStoreBack);
    }
    simulation.pods.iter().find_map(|pod| {
        if pod.disk_full {
            return Some(PartAction::FreeDisk(pod.index));
        }
        (!simulation.response_delay(pod.index).is_zero()).then_some(PartAction::SpeedUp(pod.index))
    })
}

/// One command for each group of ingesters, so that it is one event.
pub fn flush_all(run: &Branch) -> Vec<Command> {
    let simulation = run.simulation();
    let groups = simulation.world.options.groups.iter().zip(0..);
    groups
        .filter(|(_, index)| {
            simulation.pods.iter().any(|pod| pod.group == *index && can_flush(pod, simulation))
        })
        .map(|(group, _)| Command::Flush { pod: format!("group:{}", group.name) })
        .collect()
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;
    use std::time::Duration;

    use ringside_engine::loki::Labels;
    use ringside_engine::sim::Command;

    use super::*;
    use crate::Simulator;
    use crate::actions::partition::partition_command;
    use crate::story::LOG_LINE_SCENARIO;
    use crate::tests::go_to;
    use crate::view::ring_view::StreamSelection;

    #[test]
    fn no_further_fault_is_suggested_from_a_cut_until_the_split_is_repaired() {
        let mut simulator = Simulator::new(catalog::find(LOG_LINE_SCENARIO).unwrap()).unwrap();
        let cut = partition_command(simulator.simulation(), &[2]);
        let mut suggest_after = |commands: Vec<Command>, seconds: u64| {
            simulator.apply_commands(commands).unwrap();
            let later = simulator.now() + Duration::from_secs(seconds);
            go_to(&mut simulator, later);
            let mut diagram =
                ClusterDiagram::new(StreamSelection { tenant: "fake".into(), labels: Labels::default() });
            diagram.update(simulator.simulation(), None, Duration::ZERO);
            suggest(simulator.current(), &diagram, Stage::Pods)
        };

        assert_eq!(suggest_after(vec![cut], 300), [Suggestion::HealNetwork]);
        assert_eq!(suggest_after(vec![Command::Heal {}], 90), []);
        let restart = vec![
            Command::Kill { pod: "loki-2".into(), dark: false },
            Command::Start { pod: "loki-2".into(), rename: None, address: None },
        ];
        assert_eq!(suggest_after(restart, 90), [Suggestion::KillOne, Suggestion::WatchFlush]);
    }
}
