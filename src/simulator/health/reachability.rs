//! Processes that take requests of clients, where they are gone or can't reach all ingesters. The ring doesn't know of them: it
//! shows which ingesters were heard.

use litemap::LiteMap;

use super::verdicts::{AllPushes, Streams};
use crate::base::text::short_list;
use crate::base::time::WallTime;
use crate::dskit::ring::Ring;
use crate::loki::service::{self, Service};
use crate::sim::{Pod, Simulation, Target};
use crate::simulator::story::ingester_names::MOST_NAMES;

/// A process whose requests fail because its links to some ingesters are cut.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CutOff {
    /// Its pod.
    pub pod: u32,
    /// The pods that it can't reach.
    pub from: Vec<u32>,
    /// The streams whose pushes fail there.
    pub pushes: Streams,
    pub queries_fail: bool,
}

/// Whether no process is left that takes pushes, and none that answers queries, although the cluster had some.
pub fn unattended(simulation: &Simulation) -> [bool; 2] {
    [Target::has_distributor, Target::has_querier].map(|takes| {
        let able = |pod: &&Pod| !pod.foreign && pod.epoch > 0 && takes(pod.target);
        let mut all = simulation.pods.iter().filter(able).peekable();
        all.peek().is_some() && !all.any(Pod::responds)
    })
}

/// Finds them. It keeps what takes long to count.
#[derive(Debug, Clone, Default)]
pub(crate) struct Reach(LiteMap<u32, AllPushes>);

impl Reach {
    /// All of them, for a ring whose instances answer the others.
    pub(crate) fn cut_off(
        &mut self,
        simulation: &Simulation,
        ring: &Ring,
        now: WallTime,
        answers: impl Fn(u32) -> bool,
    ) -> Vec<CutOff> {
        let cuts = Vec::from_iter(simulation.world.network.cuts());
        if cuts.is_empty() {
            return Vec::new();
        }
        let pods = ring.instances().iter().map(|(id, _)| simulation.pod(id).map(|pod| pod.index));
        let pods = Vec::from_iter(pods);
        let sends = |pod: &Pod, module: &str| {
            let process = pod.process.as_ref().filter(|_| !pod.paused);
            process.is_some_and(|process| process.has_module(module))
        };
        let mut found = Vec::new();
        for pod in simulation.pods.iter().filter(|pod| !pod.foreign) {
            // An answer that doesn't come back is none.
            let is_cut = |other: &u32| {
                [(pod.index, *other), (*other, pod.index)].iter().any(|link| cuts.binary_search(link).is_ok())
            };
            let from = Vec::from_iter(pods.iter().flatten().copied().filter(is_cut));
            if from.is_empty() {
                continue;
            }
            let reaches = |instance: u32| {
                answers(instance) && pods[instance as usize].is_none_or(|other| !from.contains(&other))
            };
            let pushes = match sends(pod, "distributor") {
                true => self.0.entry(pod.index).or_default().failing(ring, now, reaches),
                false => Streams::None,
            };
            let queries_fail =
                sends(pod, "querier") && service::query(ring, now, reaches).service == Service::Fails;
            if pushes != Streams::None || queries_fail {
                found.push(CutOff { pod: pod.index, from, pushes, queries_fail });
            }
        }
        found
    }
}

impl CutOff {
    /// Whether pushes, and queries, fail.
    pub fn fails(&self) -> [bool; 2] {
        [self.pushes != Streams::None, self.queries_fail]
    }

    /// `distributor-0 can't reach ingester-1 and ingester-4`
    pub fn words(&self, simulation: &Simulation) -> String {
        let name = |pod: u32| &*simulation.pods[pod as usize].name;
        let from = Vec::from_iter(self.from.iter().map(|pod| name(*pod)));
        format!("{} can\u{2019}t reach {}", name(self.pod), short_list(&from, MOST_NAMES))
    }
}
