//! How a client's request reaches a pod, or waits for one, as through a Kubernetes Service.

use std::time::Duration;

use super::requests::QUERY_TIMEOUT;
use super::workload::{Request, WaitingRequest};
use crate::sim::events::journal::JournalEvent;
use crate::sim::experiment::rolling_update::RequestKind;
use crate::sim::kubernetes::supervision::NODE_GRACE;
use crate::sim::{Pod, Process, Simulation, Target, World};

/// The default of Promtail and Alloy.
const PUSH_TIMEOUT: Duration = Duration::from_secs(10);
const REFUSED: &str = "connect: connection refused";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StaleEndpoint {
    pub pod: u32,
    /// A stopped pod refuses a request at once, but a silent node lets it run into its timeout.
    pub is_silent: bool,
}

impl Simulation {
    /// Sends a request to a random pod of those that take its kind.
    pub(crate) fn send_to_any_pod(&mut self, request: Request) {
        if self.lacks_gateway() {
            let error = self.gateway_error();
            return self.world.fail_at_client(&request, error);
        }
        if matches!(request, Request::Query { .. }) && self.lacks_frontend() {
            return self.world.fail_at_client(&request, REFUSED);
        }

        let accepts = match request {
            Request::Push(_) => Process::accepts_pushes,
            Request::Query { .. } => Process::accepts_queries,
        };
        let random = self.client_prng.next_u64();
        let is_listed = |pod: &&Pod| self.gets_requests(pod) && pod.process.as_deref().is_some_and(accepts);
        let mut listed = self.pods.iter().filter(is_listed);
        let position = (u128::from(random) * listed.clone().count() as u128) >> 64;
        match listed.nth(position as usize) {
            Some(pod) => self.send_to(pod.index, request),
            None => self.refuse(&request),
        }
    }

    /// A paused process still accepts connections, so only its readiness probe takes it out of the Service.
    pub fn gets_requests(&self, pod: &Pod) -> bool {
        let settings = &self.world.settings;
        // A querier fetches its work from a queue.
        let waits = settings.waits_for_ready && pod.target != Target::Querier;
        let must_be_ready = (pod.paused || waits) && !settings.unready_pods_get_requests;
        !pod.foreign && (!must_be_ready || self.is_ready(pod.index))
    }

    /// An ingester's pod that the Service still lists for such requests, although it doesn't take them. The simulated
    /// clients don't try it.
    pub fn stale_endpoint(&self, kind: RequestKind) -> Option<StaleEndpoint> {
        let settings = &self.world.settings;
        let pods = self.pods.iter().filter(|pod| pod.is_ingester() && pod.epoch > 0);
        let stale = pods.filter_map(|pod| {
            let process = pod.process.as_deref();
            let is_absent = match kind {
                RequestKind::Pushes => {
                    pod.target.has_distributor() && !process.is_some_and(Process::accepts_pushes)
                }
                RequestKind::Queries => {
                    pod.target.has_querier() && !process.is_some_and(Process::accepts_queries)
                }
            };
            let silent_since = pod.supervision.node_silent_since;
            let is_listed = settings.unready_pods_get_requests
                || silent_since.is_some_and(|since| self.now() < since + NODE_GRACE);
            (is_absent && is_listed && (pod.is_up() || !self.is_scaled_down(pod)))
                .then_some(StaleEndpoint { pod: pod.index, is_silent: silent_since.is_some() })
        });
        stale.max_by_key(|endpoint| endpoint.is_silent)
    }

    /// Whether the query schedulers have pods of their own, of which none responds.
    pub fn lacks_scheduler(&self) -> bool {
        let schedules = |pod: &Pod| {
            let process = pod.process.as_deref();
            !pod.foreign
                && !pod.paused
                && process.is_some_and(|process| process.is_module_running("query-scheduler"))
        };
        self.has_group(|target| matches!(target, Target::Backend | Target::QueryScheduler))
            && self.have_clients_begun()
            && !self.pods.iter().any(schedules)
    }

    pub(crate) fn has_group(&self, has_job: fn(Target) -> bool) -> bool {
        self.world.options.groups.iter().any(|group| !group.foreign && has_job(group.target))
    }

    /// Requests aren't held against a cluster that is still starting from nothing.
    fn have_clients_begun(&self) -> bool {
        self.world.ledger.routes.first_second().is_some()
    }

    pub(crate) fn send_to(&mut self, pod: u32, request: Request) {
        if !self.must_wait(pod, &request) {
            return self.deliver(pod, &request);
        }
        let timeout = match request {
            Request::Push(_) => PUSH_TIMEOUT,
            Request::Query { .. } => QUERY_TIMEOUT,
        };
        let epoch = self.pods[pod as usize].epoch;
        self.waiting_requests.push(WaitingRequest {
            request,
            pod,
            epoch,
            deadline: self.world.now + timeout,
        });
        self.world.schedule_fault_check();
    }

    pub(crate) fn check_waiting_requests(&mut self) {
        for waiting in std::mem::take(&mut self.waiting_requests) {
            if self.world.hosts[waiting.pod as usize].epoch != waiting.epoch {
                self.world.fail_at_client(&waiting.request, "connection reset by peer");
            } else if self.world.now >= waiting.deadline {
                self.world.fail_at_client(&waiting.request, "context deadline exceeded");
            } else if self.must_wait(waiting.pod, &waiting.request) {
                self.waiting_requests.push(waiting);
                self.world.schedule_fault_check();
            } else {
                self.deliver(waiting.pod, &waiting.request);
            }
        }
    }

    fn must_wait(&self, pod: u32, request: &Request) -> bool {
        self.pods[pod as usize].paused || matches!(request, Request::Query { .. }) && self.lacks_scheduler()
    }

    fn deliver(&mut self, pod: u32, request: &Request) {
        let Some(process) = &mut self.pods[pod as usize].process else { return };
        match request {
            Request::Push(streams) => process.push(streams, &mut self.world),
            Request::Query { failed_tries } => process.query(*failed_tries, &mut self.world),
        }
    }

    /// A read pod or a single binary takes its query frontend with it. Saved runs without a supervisor keep it.
    pub(crate) fn has_frontend(&self) -> bool {
        if self.lacks_gateway() || self.lacks_frontend() {
            return false;
        }

        let takes_queries = |pod: &Pod| {
            self.gets_requests(pod) && pod.process.as_deref().is_some_and(Process::accepts_queries)
        };
        self.world.settings.supervisor.is_none()
            || self.has_group(|target| target == Target::Querier)
            || self.pods.iter().any(takes_queries)
    }

    /// Fails a request that no pod can take, unless the simulated cluster has no pods for its kind at all.
    fn refuse(&mut self, request: &Request) {
        let is_missed = |has_job| self.have_clients_begun() && self.has_group(has_job);
        match request {
            Request::Push(_) if is_missed(Target::has_distributor) => {
                self.world.fail_at_client(request, REFUSED);
            }
            Request::Query { failed_tries } if self.world.settings.query_tries > 1 && self.has_frontend() => {
                self.world.end_query_try(*failed_tries, Some("context deadline exceeded"));
            }
            Request::Query { .. } if is_missed(Target::has_querier) => {
                self.world.fail_at_client(request, REFUSED);
            }
            Request::Push(_) | Request::Query { .. } => {}
        }
    }
}

impl World {
    /// Counts a request to which no process responded.
    fn fail_at_client(&mut self, request: &Request, error: &str) {
        let event = match request {
            Request::Push(_) => {
                self.ledger.record_push(Some(error));
                JournalEvent::Push { error: Some(error.into()), written: Vec::new() }
            }
            Request::Query { .. } => {
                self.ledger.record_query(Some(error));
                JournalEvent::Query { error: Some(error.into()), asked: 0 }
            }
        };
        self.record(None, event);
    }
}
