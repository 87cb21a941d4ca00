//! Fixes that the user can apply to a broken cluster. Where there are several, `Adviser` tries each on a copy
//! of the run.

mod adviser;
pub mod offers;

pub use adviser::Adviser;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::sim::{Command, GoDuration, Pod, Simulation, TimedCommand};

use super::menu::pod_serving_ring;
use crate::run::health_history::is_missing;
use crate::story::phrases::store_name;
use crate::story::{ingester_names, main_events};
use crate::view::islands::find_islands;
use crate::view::snapshot::observe_ring;

/// Commands that repair a fault.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remedy {
    /// The button label, such as `Start ingester-4`.
    pub words: String,
    pub commands: Vec<Command>,
    /// The pod that the remedy applies to; `None` for the whole cluster.
    pub pod: Option<u32>,
}

impl Remedy {
    fn heal_network(simulation: &Simulation) -> Self {
        let network = &simulation.world.network;
        // Unlike a partition, a few cut links or a blocked port can be attributed to a pod.
        let pod = network.cuts().map(|(_, to)| to).chain(network.hosts_with_blocked_port()).next();
        let pod = pod.filter(|_| !network.is_partitioned());
        Self { words: "Heal the network".into(), commands: vec![Command::Heal {}], pod }
    }

    fn resume(pod: &Pod) -> Self {
        let command = Command::Resume { pod: pod.name.to_string() };
        Self { words: format!("Resume {}", pod.name), commands: vec![command], pod: Some(pod.index) }
    }

    fn start(target_name: &str, pods: &[&Pod]) -> Self {
        let start = |pod: &&Pod| Command::Start { pod: pod.name.to_string(), rename: None, address: None };
        let pod = pods.first().map(|pod| pod.index);
        Self { words: format!("Start {target_name}"), commands: pods.iter().map(start).collect(), pod }
    }

    fn forget(id: &str, simulation: &Simulation) -> Option<Self> {
        let serving_pod = pod_serving_ring(id, simulation)?.name.to_string();
        let command = Command::Forget { via: serving_pod, ring: "ingester".into(), id: id.to_owned() };
        let pod = simulation.pod(id).map(|pod| pod.index);
        Some(Self { words: format!("Forget {id}"), commands: vec![command], pod })
    }

    fn restart(pod: &Pod) -> Self {
        let name = pod.name.to_string();
        let kill = Command::Kill { pod: name.clone(), dark: false };
        let start = Command::Start { pod: name, rename: None, address: None };
        Self { words: format!("Restart {}", pod.name), commands: vec![kill, start], pod: Some(pod.index) }
    }

    /// Every possible remedy for the current faults, in the order in which to try them. A remedy without
    /// commands means waiting.
    pub fn candidates(simulation: &Simulation, steps: &[TimedCommand]) -> Vec<Self> {
        let world = &simulation.world;
        let mut remedies = Vec::new();
        if !world.network.is_healthy() {
            remedies.push(Self::heal_network(simulation));
        }
        if world.network.is_partitioned() {
            return remedies;
        }
        if world.is_store_down() {
            let label = format!("Bring {} back", store_name(simulation));
            remedies.push(Self { words: label, commands: vec![Command::Store { down: false }], pod: None });
        }
        // No pod needs a remedy during a rollout, because the rollout itself restarts the pods that it stops.
        if simulation.is_rollout_in_progress() {
            return remedies;
        }
        let missing: Vec<_> = missing_ingesters(simulation, steps).collect();
        let mut lost_zones = Vec::new();
        for pod in &missing {
            match lost_zone(pod, simulation) {
                _ if pod.paused => remedies.push(Self::resume(pod)),
                Some(zone) if lost_zones.contains(&zone) => {}
                Some(zone) => lost_zones.push(zone),
                None => remedies.push(Self::start(&pod.name, &[pod])),
            }
        }
        // Zones come after single pods, because starting one pod is the smaller intervention.
        for zone in lost_zones {
            let pods: Vec<_> = missing.iter().copied().filter(|pod| *pod.zone == *zone).collect();
            remedies.push(Self::start(&ingester_names::zone_label(zone), &pods));
        }
        remedies
            .extend(orphaned_entries(simulation, steps).iter().filter_map(|id| Self::forget(id, simulation)));
        if remedies.is_empty() {
            let islands = find_islands(simulation);
            let smallest =
                islands.iter().filter(|_| islands.len() > 1).min_by_key(|island| island.pods.len());
            let pod = smallest.and_then(|island| simulation.pods.get(*island.pods.first()? as usize));
            if let Some(pod) = pod {
                // The empty remedy (waiting) comes first, because pods that have just started find each other
                // without help.
                let wait = Self { words: String::new(), commands: Vec::new(), pod: None };
                remedies.extend([wait, Self::restart(pod)]);
            }
        }
        remedies
    }

    /// The first candidate that has commands.
    pub fn first_actionable(simulation: &Simulation, steps: &[TimedCommand]) -> Option<Self> {
        Self::candidates(simulation, steps).into_iter().find(|remedy| !remedy.commands.is_empty())
    }

    /// The remedy for a failure that won't recover by itself: no command is scheduled, no pod is starting,
    /// and all running ingesters are healthy. Returns `None` if the cluster may recover by itself, or if that
    /// can't be decided without simulating further.
    pub(crate) fn for_permanent_failure(simulation: &Simulation, steps: &[TimedCommand]) -> Option<Self> {
        if simulation.is_rollout_in_progress() || main_events(steps).any(|(at, _)| at > simulation.now()) {
            return None;
        }
        let world = &simulation.world;
        if world.network.is_partitioned() {
            return Some(Self::heal_network(simulation));
        }
        let options = &world.options;
        let is_permanent = options.deployment.restart_backoff == GoDuration::ZERO
            && !options.ingester.autoforget_unhealthy
            && (world.network.is_healthy() || world.network.cuts().next().is_some())
            && !world.is_store_down();
        (is_permanent && are_survivors_healthy(simulation))
            .then(|| Self::first_actionable(simulation, steps))
            .flatten()
    }
}

/// A count of what is wrong: missing ingesters, orphaned entries, network and store faults, and separate
/// rings.
fn damage_score(simulation: &Simulation, steps: &[TimedCommand]) -> usize {
    let world = &simulation.world;
    missing_ingesters(simulation, steps).count()
        + orphaned_entries(simulation, steps).len()
        + usize::from(!world.network.is_healthy())
        + usize::from(world.is_store_down())
        + find_islands(simulation).len()
}

/// Ingesters that should be running but aren't, and that may come back.
pub(super) fn missing_ingesters<'s>(
    simulation: &'s Simulation,
    steps: &'s [TimedCommand],
) -> impl Iterator<Item = &'s Pod> {
    let pods = simulation.pods.iter().filter(move |pod| is_missing(simulation, pod));
    pods.filter(move |pod| pod.paused || !is_gone_for_good(pod, simulation, steps))
}

/// The pod's zone, if it has several ingesters, all of them are down, and other zones exist.
fn lost_zone<'s>(pod: &'s Pod, simulation: &'s Simulation) -> Option<&'s str> {
    let (same_zone, other_zones): (Vec<_>, Vec<_>) =
        simulation.pods.iter().filter(|other| other.is_ingester()).partition(|other| other.zone == pod.zone);
    let is_lost =
        same_zone.len() > 1 && !other_zones.is_empty() && same_zone.iter().all(|ingester| !ingester.is_up());
    is_lost.then_some(&*pod.zone).filter(|zone| !zone.is_empty())
}

/// Whether a pod never comes back: the scenario has a Forget step, and no later Start for this pod.
fn is_gone_for_good(pod: &Pod, simulation: &Simulation, steps: &[TimedCommand]) -> bool {
    let selects_pod = |name: &str| simulation.select_pods(name).is_ok_and(|pods| pods.contains(&pod.index));
    let comes_back = main_events(steps).any(|(at, command)| {
        at > simulation.now() && matches!(command, Command::Start { pod, .. } if selects_pod(pod))
    });
    // The scenario's own steps have a note; the user's commands don't.
    let is_scripted_forget =
        |step: &TimedCommand| !step.note.is_empty() && matches!(step.command, Command::Forget { .. });
    !comes_back && steps.iter().any(is_scripted_forget)
}

/// The IDs of the ring entries whose pod doesn't exist or will never run again.
fn orphaned_entries(simulation: &Simulation, steps: &[TimedCommand]) -> Vec<String> {
    let mut ring = None;
    observe_ring(simulation, None, &mut ring);
    let ids = ring.iter().flat_map(|ring| ring.instances()).map(|(id, _)| id.to_string());
    let is_abandoned = |pod: &Pod| {
        !pod.is_up() && (simulation.is_scaled_down(pod) || is_gone_for_good(pod, simulation, steps))
    };
    ids.filter(|id| simulation.pod(id).is_none_or(is_abandoned)).collect()
}

/// Whether every ingester that is not missing is ACTIVE and healthy in the ring.
fn are_survivors_healthy(simulation: &Simulation) -> bool {
    let mut ring = None;
    let now = observe_ring(simulation, None, &mut ring);
    let Some(ring) = ring else { return false };
    let health = ring.health_at(now);
    let is_healthy = |pod: &Pod| {
        let entry = ring.index_of(&pod.name).map(|index| ring.instance(index));
        entry.is_some_and(|entry| entry.state == InstanceState::Active && health.is_recent(entry.timestamp))
    };
    let should_run = |pod: &&Pod| pod.is_ingester() && !simulation.is_scaled_down(pod);
    simulation.pods.iter().filter(should_run).all(|pod| is_missing(simulation, pod) || is_healthy(pod))
}

#[cfg(test)]
mod tests;
