//! The faults and repairs of a pod, a disk and the object store. What would have no effect is left out.

use ringside_draw::pods::flow::paint::Part;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::sim::lines::LineAccount;
use ringside_engine::sim::{Command, GoDuration, ObjectStoreFault, Pod, Simulation};

use super::menu::{SLOW_DELAY, pod_serving_ring};
use crate::health::faults::is_object_store_failing;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum PartAction {
    Kill(u32),
    ShutDown(u32),
    Start(u32),
    Resume(u32),
    Forget(u32),
    SlowDown(u32),
    SpeedUp(u32),
    Flush(u32),
    FillDisk(u32),
    FreeDisk(u32),
    LoseDisk(u32),
    TakeStoreDown,
    FailStoreWrites,
    BringStoreBack,
}

impl PartAction {
    pub const fn label(self) -> &'static str {
        match self {
            Self::Kill(_) => "Kill",
            Self::ShutDown(_) => "Shut down",
            Self::Start(_) => "Start it again",
            Self::Resume(_) => "Resume it",
            Self::Forget(_) => "Forget its entry",
            Self::SlowDown(_) => "Slow it down",
            Self::SpeedUp(_) => "Speed it up",
            Self::Flush(_) => "Flush now",
            Self::FillDisk(_) => "Fill the disk",
            Self::FreeDisk(_) => "Free the disk",
            Self::LoseDisk(_) => "Lose its disk",
            Self::TakeStoreDown => "Take it down",
            Self::FailStoreWrites => "Fail only writes",
            Self::BringStoreBack => "Bring it back",
        }
    }

    /// `None` if its pod doesn't exist at this time of the run.
    pub fn to_action(self, simulation: &Simulation) -> Option<Command> {
        let name = |pod: u32| Some(simulation.pods.get(pod as usize)?.name.to_string());
        Some(match self {
            Self::Kill(pod) => Command::Kill { pod: name(pod)?, dark: false },
            Self::ShutDown(pod) => Command::Terminate { pod: name(pod)? },
            Self::Start(pod) => Command::Start { pod: name(pod)?, rename: None, address: None },
            Self::Resume(pod) => Command::Resume { pod: name(pod)? },
            Self::Forget(pod) => forget(simulation.pods.get(pod as usize)?, simulation)?,
            Self::SlowDown(pod) => Command::Slow { pod: name(pod)?, delay: SLOW_DELAY },
            Self::SpeedUp(pod) => Command::Slow { pod: name(pod)?, delay: GoDuration::ZERO },
            Self::Flush(pod) => Command::Flush { pod: name(pod)? },
            Self::FillDisk(pod) => Command::Disk { pod: name(pod)?, full: true },
            Self::FreeDisk(pod) => Command::Disk { pod: name(pod)?, full: false },
            Self::LoseDisk(pod) => Command::LoseDisk { pod: name(pod)? },
            Self::TakeStoreDown => Command::ObjectStore { fails: ObjectStoreFault::Everything },
            Self::FailStoreWrites => Command::ObjectStore { fails: ObjectStoreFault::Writes },
            Self::BringStoreBack => Command::ObjectStore { fails: ObjectStoreFault::Nothing },
        })
    }
}

/// The repair of an active fault takes that fault's place.
pub fn part_actions(part: Part, simulation: &Simulation) -> Vec<PartAction> {
    use PartAction::{BringStoreBack, FailStoreWrites, TakeStoreDown};

    let pod = |index: u32| simulation.pods.get(index as usize);
    let actions = match part {
        Part::Pod(index) => pod(index).map(|pod| pod_actions(pod, simulation)),
        Part::Disk(index) => {
            pod(index).filter(|pod| pod.is_ingester()).map(|pod| disk_actions(pod, simulation))
        }
        Part::ObjectStore => simulation.object_store_fault().map(|fault| match fault {
            ObjectStoreFault::Nothing => vec![TakeStoreDown, FailStoreWrites],
            ObjectStoreFault::Writes => vec![TakeStoreDown, BringStoreBack],
            ObjectStoreFault::Everything => vec![BringStoreBack, FailStoreWrites],
        }),
    };
    actions.unwrap_or_default()
}

fn pod_actions(pod: &Pod, simulation: &Simulation) -> Vec<PartAction> {
    let index = pod.index;
    let Some(process) = pod.process.as_deref() else {
        let forget = forget(pod, simulation).map(|_| PartAction::Forget(index));
        return [PartAction::Start(index)].into_iter().chain(forget).collect();
    };
    let mut actions = vec![PartAction::Kill(index)];
    if pod.paused {
        actions.push(PartAction::Resume(index));
    } else if !process.stop_received {
        actions.push(PartAction::ShutDown(index));
    }
    if !simulation.response_delay(index).is_zero() {
        actions.push(PartAction::SpeedUp(index));
    } else if pod.is_ingester() {
        actions.push(PartAction::SlowDown(index));
    }
    if can_flush(pod, simulation) {
        actions.push(PartAction::Flush(index));
    }
    actions
}

/// `None` if no running pod has its entry.
pub fn forget(pod: &Pod, simulation: &Simulation) -> Option<Command> {
    let (via, ring) = (pod_serving_ring(&pod.name, simulation)?, RingKind::Ingester);
    via.process.as_deref()?.ring_view(ring)?.get(&pod.name)?;

    Some(Command::Forget { via: via.name.to_string(), ring: ring.name().into(), id: pod.name.to_string() })
}

pub(super) fn can_flush(pod: &Pod, simulation: &Simulation) -> bool {
    let is_serving = pod
        .process
        .as_deref()
        .is_some_and(|process| process.serves_ingester_queries() && !process.stop_received);
    is_serving && !pod.paused && !is_object_store_failing(simulation)
}

fn disk_actions(pod: &Pod, simulation: &Simulation) -> Vec<PartAction> {
    let is_there = pod.is_up() || !LineAccount::new(simulation).has_lost_disk(pod.index);
    let mut actions = Vec::new();
    if pod.disk_full {
        actions.push(PartAction::FreeDisk(pod.index));
    } else if is_there && simulation.world.options.ingester.wal {
        actions.push(PartAction::FillDisk(pod.index));
    }
    if is_there {
        actions.push(PartAction::LoseDisk(pod.index));
    }
    actions
}

#[cfg(test)]
mod tests {
    use ringside_engine::sim::experiment::catalog;
    use std::time::Duration;

    use PartAction::*;
    use ringside_engine::sim::ChunkStorage;

    use super::*;
    use crate::Simulator;
    use crate::story::LOG_LINE_SCENARIO;
    use crate::tests::go_to;

    #[test]
    fn a_fault_gives_its_place_to_its_repair_and_gets_it_back() {
        for (part, pair) in [
            (Part::Pod(1), [Kill(1), Start(1)]),
            (Part::Pod(1), [SlowDown(1), SpeedUp(1)]),
            (Part::Disk(1), [FillDisk(1), FreeDisk(1)]),
            (Part::ObjectStore, [TakeStoreDown, BringStoreBack]),
            (Part::ObjectStore, [FailStoreWrites, BringStoreBack]),
        ] {
            let mut simulator = Simulator::new(catalog::find(LOG_LINE_SCENARIO).unwrap()).unwrap();
            let place = part_actions(part, simulator.simulation())
                .iter()
                .position(|action| *action == pair[0])
                .unwrap();
            for [action, next] in [pair, [pair[1], pair[0]]] {
                simulator.apply_commands(vec![action.to_action(simulator.simulation()).unwrap()]).unwrap();
                let later = simulator.now() + Duration::from_secs(1);
                go_to(&mut simulator, later);
                assert_eq!(part_actions(part, simulator.simulation())[place], next);
            }
        }
    }

    #[test]
    fn a_dead_ingester_can_be_forgotten_once() {
        let mut simulator = Simulator::new(catalog::find(LOG_LINE_SCENARIO).unwrap()).unwrap();
        for (action, offered) in [(Kill(1), &[Start(1), Forget(1)][..]), (Forget(1), &[Start(1)])] {
            simulator.apply_commands(vec![action.to_action(simulator.simulation()).unwrap()]).unwrap();
            let later = simulator.now() + Duration::from_secs(10);
            go_to(&mut simulator, later);

            assert_eq!(part_actions(Part::Pod(1), simulator.simulation()), offered);
        }
    }

    #[test]
    fn what_cannot_affect_the_cluster_is_not_offered() {
        let scalable = catalog::find("simple-scalable").unwrap().start().unwrap();
        let reader = scalable.pods.iter().find(|pod| !pod.is_ingester()).unwrap().index;
        assert_eq!(part_actions(Part::Pod(reader), &scalable), [Kill(reader), ShutDown(reader)]);
        assert_eq!(part_actions(Part::Disk(reader), &scalable), []);

        let mut spec = catalog::find(LOG_LINE_SCENARIO).unwrap();
        spec.settings.chunks = ChunkStorage::Filesystem;
        assert_eq!(part_actions(Part::ObjectStore, &spec.start().unwrap()), []);
    }
}
