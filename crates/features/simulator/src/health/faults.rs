//! Finds the faults that leave the ring healthy: full disks, slow ingesters, hung pods and the object store.

use ringside_engine::dskit::ring::Ring;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::{ObjectStoreFault, Pod, Process, QUERY_TIMEOUT, Simulation};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClientRequest {
    Push,
    Query,
}

impl ClientRequest {
    pub(crate) const ALL: [Self; 2] = [Self::Push, Self::Query];

    pub const fn plural(self) -> &'static str {
        match self {
            Self::Push => "pushes",
            Self::Query => "queries",
        }
    }

    pub const fn kind(self) -> RequestKind {
        match self {
            Self::Push => RequestKind::Pushes,
            Self::Query => RequestKind::Queries,
        }
    }

    pub(crate) fn is_accepted_by(self, process: &Process) -> bool {
        match self {
            Self::Push => process.accepts_pushes(),
            Self::Query => process.accepts_queries(),
        }
    }
}

/// A paused pod to which clients still send this kind of request.
pub(crate) fn hung_pod(simulation: &Simulation, request: ClientRequest) -> Option<&Pod> {
    let mut listed = simulation.pods.iter().filter(|pod| pod.paused && simulation.gets_requests(pod));
    listed.find(|pod| pod.process.as_deref().is_some_and(|process| request.is_accepted_by(process)))
}

/// Whether pods run that could take such requests, and the Service lists none of them yet.
pub(crate) fn awaits_readiness(simulation: &Simulation, request: ClientRequest) -> bool {
    let accepts = |pod: &&Pod| {
        !pod.foreign
            && !pod.paused
            && pod.process.as_deref().is_some_and(|process| request.is_accepted_by(process))
    };
    let mut pods = simulation.pods.iter().filter(accepts).peekable();
    pods.peek().is_some() && !pods.any(|pod| simulation.gets_requests(pod))
}

pub(crate) fn refuses_for_full_disk(pod: &Pod) -> bool {
    pod.process.as_deref().is_some_and(Process::is_throttled)
}

pub(crate) fn is_object_store_failing(simulation: &Simulation) -> bool {
    simulation.object_store_fault().is_some_and(|fault| fault != ObjectStoreFault::Nothing)
}

/// Whether such requests succeed without the logs that are only in the object store.
pub fn lacks_flushed_logs(simulation: &Simulation, request: ClientRequest) -> bool {
    request == ClientRequest::Query && simulation.object_store_fault() == Some(ObjectStoreFault::Everything)
}

/// For each instance of the ring, whether it responds, and does so in time and without an error.
pub(crate) fn serving_instances(
    simulation: &Simulation,
    ring: &Ring,
    responding: &[bool],
    request: ClientRequest,
) -> Vec<bool> {
    let fails = |pod: &&Pod| {
        let delay = simulation.response_delay(pod.index);
        match request {
            ClientRequest::Push => {
                refuses_for_full_disk(pod) || delay >= simulation.world.options.workload.push_timeout.0
            }
            ClientRequest::Query => delay >= QUERY_TIMEOUT,
        }
    };
    let mut serving = responding.to_vec();
    for instance in simulation.pods.iter().filter(fails).filter_map(|pod| ring.index_of(&pod.name)) {
        serving[instance as usize] = false;
    }
    serving
}
