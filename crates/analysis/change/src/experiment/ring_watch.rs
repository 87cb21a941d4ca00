//! Follows what the ring says of each ingester through a run, for the pictures of an experiment.

use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{InstanceState, push_quorum};
use ringside_engine::sim::lines::IngesterPhase;
use ringside_engine::sim::{Pod, Process, Simulation};
use serde::{Deserialize, Serialize};

/// A pod can stop and remove its entry between two looks, but no entry is forgotten this soon after a crash.
const QUICK_STOP_SECS: u64 = 5;

/// The first that applies counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PodLabel {
    Left,
    Forgotten,
    Unhealthy,
    Leaving,
    Starting,
    Down,
    Hung,
    /// Only its own copy of the ring lacks a quorum.
    Alone,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodLook {
    pub label: Option<PodLabel>,
    pub has_entry: bool,
    pub is_running: bool,
}

/// Why requests fail, if there are words for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Culprit {
    IngestersDown { down: usize, of: usize },
    StoreDown,
    NoGateway,
    HungPod,
}

/// It holds until the next one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RingMoment {
    pub second: u64,
    /// In the order of `RingWatch::names`. Pods that come later are missing.
    pub pods: Vec<PodLook>,
    pub culprit: Option<Culprit>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RingWatch {
    pub names: Vec<String>,
    pub moments: Vec<RingMoment>,
    /// For each pod, whether it was told to stop since it last took requests.
    #[serde(skip)]
    was_stopped: Vec<bool>,
}

impl PodLabel {
    pub const fn word(self) -> &'static str {
        match self {
            Self::Left => "left",
            Self::Forgotten => "forgotten",
            Self::Unhealthy => "UNHEALTHY",
            Self::Leaving => "LEAVING",
            Self::Starting => "starting",
            Self::Down => "down",
            Self::Hung => "hung",
            Self::Alone => "alone",
        }
    }
}

impl RingWatch {
    pub fn at(&self, second: u64) -> Option<&RingMoment> {
        self.moments.iter().rfind(|moment| moment.second <= second).or(self.moments.first())
    }

    /// When the ring first calls some pod UNHEALTHY.
    pub fn first_unhealthy(&self) -> Option<u64> {
        let has_unhealthy =
            |moment: &&RingMoment| moment.pods.iter().any(|pod| pod.label == Some(PodLabel::Unhealthy));
        self.moments.iter().find(has_unhealthy).map(|moment| moment.second)
    }

    fn has_just_run(&self, index: usize, second: u64) -> bool {
        let Some(earlier) = second.checked_sub(QUICK_STOP_SECS) else { return true };
        self.at(earlier).and_then(|moment| moment.pods.get(index)).is_some_and(|look| look.is_running)
    }

    pub(crate) fn observe(&mut self, simulation: &Simulation, second: u64) {
        // Events take the first pods, so the last querier is the least likely to be cut off itself.
        let queriers = simulation.pods.iter().filter(|pod| pod.target.has_querier() && pod.is_responsive());
        let mut processes = queriers.filter_map(|pod| pod.process.as_deref());
        let viewer = processes.rfind(|process| process.ring_view(RingKind::Ingester).is_some());

        let mut pods = Vec::new();
        for (index, pod) in simulation.pods.iter().filter(|pod| pod.is_ingester()).enumerate() {
            if index == self.names.len() {
                self.names.push(pod.name.to_string());
                self.was_stopped.push(false);
            }
            let is_stopping = pod.process.as_deref().is_some_and(|process| process.stop_received);
            self.was_stopped[index] =
                is_stopping || self.was_stopped[index] && !simulation.is_ready(pod.index);
            let mut look = look_at(pod, viewer, self.was_stopped[index], simulation);
            if look.label == Some(PodLabel::Forgotten) && !look.is_running && self.has_just_run(index, second)
            {
                self.was_stopped[index] = true;
                look.label = Some(PodLabel::Left);
            }
            pods.push(look);
        }

        let culprit = find_culprit(simulation, &pods);
        self.moments.pop_if(|last| last.second == second);
        if self.moments.last().is_none_or(|last| last.pods != pods || last.culprit != culprit) {
            self.moments.push(RingMoment { second, pods, culprit });
        }
    }
}

/// An entry's state, and whether its heartbeat is recent.
fn read_entry(viewer: &Process, pod: &Pod, simulation: &Simulation) -> Option<(InstanceState, bool)> {
    let entry = viewer.ring_view(RingKind::Ingester)?.get_cloned(&pod.name)?;
    Some((entry.state, viewer.heartbeat_health(&simulation.world).is_recent(entry.timestamp)))
}

fn has_quorum(viewer: &Process, simulation: &Simulation) -> bool {
    let quorum = push_quorum(simulation.world.options.replication_factor);
    let is_healthy = |pod: &&Pod| read_entry(viewer, pod, simulation) == Some((InstanceState::Active, true));
    simulation.pods.iter().filter(|pod| pod.is_ingester()).filter(is_healthy).take(quorum).count() == quorum
}

fn look_at(pod: &Pod, viewer: Option<&Process>, was_stopped: bool, simulation: &Simulation) -> PodLook {
    // Without a querier, no pod reads the ring, and only the pod itself counts.
    let entry =
        viewer.map_or(Some((InstanceState::Active, true)), |viewer| read_entry(viewer, pod, simulation));
    let is_replaying = IngesterPhase::before_ready(pod, simulation) == Some(IngesterPhase::Replaying);
    let is_alone = || {
        let own = pod.process.as_deref().filter(|process| process.ring_view(RingKind::Ingester).is_some());
        own.zip(viewer)
            .is_some_and(|(own, viewer)| !has_quorum(own, simulation) && has_quorum(viewer, simulation))
    };
    let label = match entry {
        None if is_replaying => Some(PodLabel::Starting),
        None if was_stopped || pod.epoch == 0 => Some(PodLabel::Left),
        None => Some(PodLabel::Forgotten),
        Some((_, false)) => Some(PodLabel::Unhealthy),
        Some((InstanceState::Leaving, _)) => Some(PodLabel::Leaving),
        Some((InstanceState::Joining | InstanceState::Pending, _)) => Some(PodLabel::Starting),
        _ if is_replaying => Some(PodLabel::Starting),
        _ if !pod.is_up() => Some(PodLabel::Down),
        _ if pod.paused => Some(PodLabel::Hung),
        _ => is_alone().then_some(PodLabel::Alone),
    };
    PodLook { label, has_entry: entry.is_some(), is_running: pod.is_up() }
}

fn find_culprit(simulation: &Simulation, pods: &[PodLook]) -> Option<Culprit> {
    let entries = || pods.iter().filter(|pod| pod.has_entry);
    let down = entries()
        .filter(|pod| !pod.is_running || matches!(pod.label, Some(PodLabel::Starting | PodLabel::Hung)))
        .count();
    let takes_requests_in_vain =
        |pod: &Pod| pod.paused && pod.target.has_distributor() && simulation.gets_requests(pod);

    if simulation.lacks_gateway() {
        Some(Culprit::NoGateway)
    } else if simulation.world.is_store_down() && entries().any(|pod| pod.label == Some(PodLabel::Unhealthy))
    {
        Some(Culprit::StoreDown)
    } else if simulation.pods.iter().any(takes_requests_in_vain) {
        Some(Culprit::HungPod)
    } else if simulation.world.network.is_healthy() && down > 0 && !simulation.is_rollout_in_progress() {
        Some(Culprit::IngestersDown { down, of: entries().count() })
    } else {
        None
    }
}
