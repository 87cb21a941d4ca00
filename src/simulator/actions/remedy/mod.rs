//! What a reader can do against damage. Of several ways, copies of the run show which one ends it.

mod adviser;

pub use adviser::Adviser;

use super::menu::ring_page_for;
use crate::dskit::ring::InstanceState;
use crate::sim::{Command, Pod, Simulation, Span, TimedCommand};
use crate::simulator::run::health_history::is_missing;
use crate::simulator::story::phrases::store_name;
use crate::simulator::story::{events, ingester_names};
use crate::simulator::view::islands::parts;
use crate::simulator::view::snapshot::look_at_ring;

/// Commands that take damage back.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remedy {
    /// What a button with it says, such as `Start ingester-4`.
    pub words: String,
    pub commands: Vec<Command>,
    /// The pod that it is about; `None` if that is the whole cluster.
    pub pod: Option<u32>,
}

impl Remedy {
    fn new(words: String, commands: Vec<Command>, pod: Option<u32>) -> Self {
        Self { words, commands, pod }
    }

    fn network(simulation: &Simulation) -> Self {
        let network = &simulation.world.network;
        // A few cut links are in a place.
        let place = network.cuts().map(|(_, to)| to).chain(network.blocked_ports()).next();
        let place = place.filter(|_| !network.is_partitioned());
        Self::new("Heal the network".into(), vec![Command::Heal {}], place)
    }

    fn resume(pod: &Pod) -> Self {
        let command = Command::Resume { pod: pod.name.to_string() };
        Self::new(format!("Resume {}", pod.name), vec![command], Some(pod.index))
    }

    fn start(words: &str, pods: &[&Pod]) -> Self {
        let start = |pod: &&Pod| Command::Start { pod: pod.name.to_string(), rename: None, address: None };
        Self::new(
            format!("Start {words}"),
            pods.iter().map(start).collect(),
            pods.first().map(|pod| pod.index),
        )
    }

    fn forget(id: &str, simulation: &Simulation) -> Option<Self> {
        let via = ring_page_for(id, simulation)?.name.to_string();
        let command = Command::Forget { via, ring: "ingester".into(), id: id.to_owned() };
        let pod = simulation.pod(id).map(|pod| pod.index);
        Some(Self::new(format!("Forget the entry of {id}"), vec![command], pod))
    }

    fn restart(pod: &Pod) -> Self {
        let name = pod.name.to_string();
        let kill = Command::Kill { pod: name.clone(), dark: false };
        let start = Command::Start { pod: name, rename: None, address: None };
        Self::new(format!("Restart {}", pod.name), vec![kill, start], Some(pod.index))
    }

    /// All that could be done against what is wrong now, in the order in which it would be tried. One without commands is to
    /// leave it alone.
    pub fn all(simulation: &Simulation, steps: &[TimedCommand]) -> Vec<Self> {
        let world = &simulation.world;
        let mut all = Vec::new();
        if !world.network.is_healthy() {
            all.push(Self::network(simulation));
        }
        if world.network.is_partitioned() {
            return all;
        }
        if world.is_store_down() {
            let words = format!("Bring {} back", store_name(simulation));
            all.push(Self::new(words, vec![Command::Store { down: false }], None));
        }
        // A rollout starts again what it stops.
        if simulation.is_rolling() {
            return all;
        }
        let lost = Vec::from_iter(missing(simulation, steps));
        let mut zones = Vec::new();
        for pod in &lost {
            match lost_zone(pod, simulation) {
                _ if pod.paused => all.push(Self::resume(pod)),
                Some(zone) if zones.contains(&zone) => {}
                Some(zone) => zones.push(zone),
                None => all.push(Self::start(&pod.name, &[pod])),
            }
        }
        // One pod is less to do than a zone.
        for zone in zones {
            let pods = Vec::from_iter(lost.iter().copied().filter(|pod| *pod.zone == *zone));
            all.push(Self::start(&ingester_names::zone(zone), &pods));
        }
        all.extend(orphans(simulation, steps).iter().filter_map(|id| Self::forget(id, simulation)));
        if all.is_empty() {
            let parts = parts(simulation);
            let smallest = parts.iter().filter(|_| parts.len() > 1).min_by_key(|part| part.pods.len());
            let pod = smallest.and_then(|part| simulation.pods.get(*part.pods.first()? as usize));
            if let Some(pod) = pod {
                // Pods that have just started find each other without help.
                all.extend([Self::new(String::new(), Vec::new(), None), Self::restart(pod)]);
            }
        }
        all
    }

    /// What would be tried first.
    pub fn first(simulation: &Simulation, steps: &[TimedCommand]) -> Option<Self> {
        Self::all(simulation, steps).into_iter().find(|remedy| !remedy.commands.is_empty())
    }

    /// What ends a failure that does not end by itself: nothing is planned, no pod is on its way, and all that run are
    /// well. `None` if it may end, or if that cannot be said without running on.
    pub fn needed(simulation: &Simulation, steps: &[TimedCommand]) -> Option<Self> {
        if simulation.is_rolling() || events(steps).any(|(at, _)| at > simulation.now()) {
            return None;
        }
        let world = &simulation.world;
        if world.network.is_partitioned() {
            return Some(Self::network(simulation));
        }
        let options = &world.options;
        let stays = options.deployment.restart_backoff == Span::ZERO
            && !options.ingester.autoforget_unhealthy
            && (world.network.is_healthy() || world.network.cuts().next().is_some())
            && !world.is_store_down();
        (stays && are_others_well(simulation)).then(|| Self::first(simulation, steps)).flatten()
    }
}

/// How much is wrong: pods that should run, entries without one, faults, and rings too many.
fn damage(simulation: &Simulation, steps: &[TimedCommand]) -> usize {
    let world = &simulation.world;
    missing(simulation, steps).count()
        + orphans(simulation, steps).len()
        + usize::from(!world.network.is_healthy())
        + usize::from(world.is_store_down())
        + parts(simulation).len()
}

/// Ingesters that should run and don't, and may come back.
fn missing<'s>(simulation: &'s Simulation, steps: &'s [TimedCommand]) -> impl Iterator<Item = &'s Pod> {
    let pods = simulation.pods.iter().filter(move |pod| is_missing(simulation, pod));
    pods.filter(move |pod| pod.paused || !is_gone_for_good(pod, simulation, steps))
}

/// The zone of a pod, if all its ingesters are down and there are others.
fn lost_zone<'s>(pod: &'s Pod, simulation: &'s Simulation) -> Option<&'s str> {
    let (own, others): (Vec<_>, Vec<_>) =
        simulation.pods.iter().filter(|other| other.is_ingester()).partition(|other| other.zone == pod.zone);
    let is_lost = own.len() > 1 && !others.is_empty() && own.iter().all(|one| !one.is_up());
    is_lost.then_some(&*pod.zone).filter(|zone| !zone.is_empty())
}

/// Whether a pod never comes back: its story forgets entries, and doesn't start it again.
fn is_gone_for_good(pod: &Pod, simulation: &Simulation, steps: &[TimedCommand]) -> bool {
    let starts = |name: &str| simulation.selected(name).is_ok_and(|pods| pods.contains(&pod.index));
    let comes_back = events(steps).any(|(at, command)| {
        at > simulation.now() && matches!(command, Command::Start { pod, .. } if starts(pod))
    });
    // What a reader does has no note.
    let forgets =
        |step: &TimedCommand| !step.note.is_empty() && matches!(step.command, Command::Forget { .. });
    !comes_back && steps.iter().any(forgets)
}

/// The entries in the ring that no process will ever claim.
fn orphans(simulation: &Simulation, steps: &[TimedCommand]) -> Vec<String> {
    let mut ring = None;
    look_at_ring(simulation, None, &mut ring);
    let ids = ring.iter().flat_map(|ring| ring.instances()).map(|(id, _)| id.to_string());
    let is_left = |pod: &Pod| {
        !pod.is_up() && (simulation.is_scaled_away(pod) || is_gone_for_good(pod, simulation, steps))
    };
    ids.filter(|id| simulation.pod(id).is_none_or(is_left)).collect()
}

/// Whether every ingester that is not missing is ACTIVE and healthy in the ring.
fn are_others_well(simulation: &Simulation) -> bool {
    let mut ring = None;
    let now = look_at_ring(simulation, None, &mut ring);
    let Some(ring) = ring else { return false };
    let health = ring.health_at(now);
    let is_well = |pod: &Pod| {
        let entry = ring.index_of(&pod.name).map(|index| ring.instance(index));
        entry.is_some_and(|entry| entry.state == InstanceState::Active && health.covers(entry.timestamp))
    };
    let should_run = |pod: &&Pod| pod.is_ingester() && !simulation.is_scaled_away(pod);
    simulation.pods.iter().filter(should_run).all(|pod| is_missing(simulation, pod) || is_well(pod))
}

#[cfg(test)]
mod tests;
