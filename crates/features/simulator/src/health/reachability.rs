//! Finds failures that the ring doesn't show: distributors and queriers that are gone, or that can't reach
//! some ingesters. The ring only tracks ingesters' heartbeats.

use litemap::LiteMap;
use ringside_engine::base::text::format_short_list;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::Ring;
use ringside_engine::loki::service;
use ringside_engine::loki::service::Availability;
use ringside_engine::sim::{Pod, Simulation, Target};

use super::verdicts::{AffectedStreams, PushOutcomeCache};
use crate::story::ingester_names::MAX_NAMES;

/// A process whose requests fail because its links to some ingesters are cut.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CutOffProcess {
    /// The index of the process's pod.
    pub pod: u32,
    /// The indices of the ingester pods that the process can't reach.
    pub from: Vec<u32>,
    /// The streams whose pushes fail in this process.
    pub pushes: AffectedStreams,
    pub queries_fail: bool,
}

/// For `[pushes, queries]`: whether the cluster has started distributors (for pushes) or queriers (for
/// queries), but none of them is responding.
pub(crate) fn missing_entry_points(simulation: &Simulation) -> [bool; 2] {
    [Target::has_distributor, Target::has_querier].map(|handles_request| {
        let is_entry_point = |pod: &&Pod| !pod.foreign && pod.epoch > 0 && handles_request(pod.target);
        let mut entry_points = simulation.pods.iter().filter(is_entry_point).peekable();
        entry_points.peek().is_some() && !entry_points.any(Pod::is_responsive)
    })
}

/// For each instance of the ring, whether it responds to the observer's requests.
pub(crate) fn responding_instances(simulation: &Simulation, observer: Option<u32>, ring: &Ring) -> Vec<bool> {
    let pods = ring.instances().iter().map(|(id, _)| simulation.pod(id));
    pods.map(|pod| pod.is_some_and(|pod| responds_to(simulation, observer, pod))).collect()
}

/// Whether a pod responds to requests from the observer's side of the network. During WAL replay it doesn't,
/// although its old entry is still in the ring.
pub(crate) fn responds_to(simulation: &Simulation, observer: Option<u32>, pod: &Pod) -> bool {
    let network = &simulation.world.network;
    let is_reachable = observer.is_none_or(|observer| network.in_same_partition(observer, pod.index));
    let has_ingester = pod.process.as_ref().is_some_and(|process| process.serves_ingester_queries());
    has_ingester && pod.is_responsive() && is_reachable
}

/// A pod's name. A status can be a frame older than the simulation, which may have fewer pods after a seek.
pub(crate) fn pod_name(simulation: &Simulation, pod: u32) -> &str {
    simulation.pods.get(pod as usize).map_or("a pod", |pod| &pod.name)
}

/// Finds cut-off processes. Caches, per pod, the expensive calculation of which streams fail.
#[derive(Debug, Clone, Default)]
pub(crate) struct CutOffFinder(LiteMap<u32, PushOutcomeCache>);

impl CutOffFinder {
    /// Returns all cut-off processes. `responds` says whether the ring instance with that index would respond
    /// over a working link.
    pub(crate) fn find(
        &mut self,
        simulation: &Simulation,
        ring: &Ring,
        now: WallTime,
        responds: impl Fn(u32) -> bool,
    ) -> Vec<CutOffProcess> {
        let cuts: Vec<_> = simulation.world.network.cuts().collect();
        if cuts.is_empty() {
            return Vec::new();
        }
        let pod_by_instance = ring.instances().iter().map(|(id, _)| simulation.pod(id).map(|pod| pod.index));
        let pod_by_instance: Vec<_> = pod_by_instance.into_iter().collect();
        let runs_module = |pod: &Pod, module: &str| {
            let process = pod.process.as_ref().filter(|_| !pod.paused);
            process.is_some_and(|process| process.has_module(module))
        };
        let mut cut_off = Vec::new();
        for pod in simulation.pods.iter().filter(|pod| !pod.foreign) {
            // A cut in either direction fails the request, because the response has to come back.
            let is_cut = |other: &u32| {
                [(pod.index, *other), (*other, pod.index)].iter().any(|link| cuts.binary_search(link).is_ok())
            };
            let unreachable: Vec<_> = pod_by_instance.iter().flatten().copied().filter(is_cut).collect();
            if unreachable.is_empty() {
                continue;
            }
            let reaches = |instance: u32| {
                responds(instance)
                    && pod_by_instance[instance as usize].is_none_or(|other| !unreachable.contains(&other))
            };
            let pushes = if runs_module(pod, "distributor") {
                AffectedStreams::of(self.0.entry(pod.index).or_default().write_stats(ring, now, reaches))
            } else {
                AffectedStreams::None
            };
            let queries_fail = runs_module(pod, "querier")
                && service::predict_query(ring, now, reaches).service == Availability::Fails;
            if pushes != AffectedStreams::None || queries_fail {
                cut_off.push(CutOffProcess { pod: pod.index, from: unreachable, pushes, queries_fail });
            }
        }
        cut_off
    }
}

impl CutOffProcess {
    /// Whether requests fail in this process, as `[pushes, queries]`.
    pub(crate) fn failing_requests(&self) -> [bool; 2] {
        [self.pushes != AffectedStreams::None, self.queries_fail]
    }

    /// For example, `distributor-0 can't reach ingester-1 and ingester-4`.
    pub fn describe(&self, simulation: &Simulation) -> String {
        let name = |pod: u32| pod_name(simulation, pod);
        let unreachable: Vec<_> = self.from.iter().map(|pod| name(*pod)).collect();
        format!("{} can’t reach {}", name(self.pod), format_short_list(&unreachable, MAX_NAMES))
    }
}
