//! `ServiceStatus`: whether pushes and queries work, and why not. Chips, captions, the timeline's lanes and
//! "run until it works again" all read it.

use std::sync::Arc;

use ringside_change::hindrance::Hindrance;
use ringside_change::outcome::{RequestLevel, Unsimulated};
use ringside_draw::snapshot::Phase;
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::Ring;
use ringside_engine::loki::service;
use ringside_engine::loki::service::{Availability, RequestPrediction, ServiceLevel};
use ringside_engine::loki::tally::WriteStats;
use ringside_engine::sim::Simulation;

pub use super::faults::ClientRequest;
use super::faults::serving_instances;
use super::reachability::{CutOffFinder, CutOffProcess};
use super::verdicts::{AffectedStreams, PushOutcomeCache, push_level};

pub(crate) const NEED_RETRY: &str = "need a retry";

/// What the clients of a cluster meet at one instant.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ServiceStatus {
    /// Indexed by `ClientRequest`.
    pub(crate) requests: [RequestHealth; 2],
    pub(crate) unheard: Option<Unheard>,
}

/// How well one kind of request works.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestHealth {
    pub level: ServiceLevel,
    /// Always set if requests fail. While they work, it says why they may soon fail, or why some just did.
    pub cause: Option<Cause>,
}

/// Why requests fail. Pods are given by index.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Cause {
    /// No distributor or querier is left.
    NoEntryPoint,
    /// Some run, but none is Ready.
    NotReady,
    /// The ring would serve the requests.
    Hindered(Hindrance),
    /// First tries have only just begun to fail, and the query frontend is still trying again.
    Retrying,
    /// The ring is missing or empty: in the copy of `pod`, or else everywhere.
    NoRing {
        pod: Option<u32>,
    },
    NetworkCut,
    /// See [`ServiceStatus::unheard`].
    Unheard,
    /// The network is whole, but the processes form several rings.
    SeparateRings,
    /// Heartbeats have timed out because the central store is down.
    StoreDown,
    CutLinks(CutOffProcess),
    /// Clients still send requests to this paused pod.
    HungPod(u32),
    /// The query schedulers have pods of their own, and none responds.
    NoScheduler,
    /// Ingesters that look healthy in the ring are too slow, or have a full disk.
    IngestersImpaired,
    /// One process counts entries as UNHEALTHY that the others don't.
    OwnCopy {
        pod: u32,
        unhealthy: Vec<Arc<str>>,
    },
    /// One process still lists ingesters that have left the others' rings.
    OutdatedCopy {
        pod: u32,
        gone: Vec<Arc<str>>,
    },
    /// All ingesters in the ring are fine, but they are too few for a quorum. `pod` is set if only its copy
    /// is that small.
    TooFewIngesters {
        pod: Option<u32>,
        count: usize,
    },
    IngestersUnavailable {
        ids: Vec<Arc<str>>,
        /// Whether they are all in one zone, whose loss zone awareness would have tolerated.
        needs_zone_awareness: bool,
    },
    /// Requests did fail at `at`, although the ones that are sent now should work.
    Observed {
        at: Instant,
        reason: ObservedReason,
    },
}

/// Why requests failed that no copy of the ring accounts for any more.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ObservedReason {
    /// They were sent during an outage that has ended.
    SentDuringOutage,
    /// This pod's heartbeat timeout is so short that its requests fail until each next heartbeat arrives.
    ShortTimeout { pod: u32 },
    /// The network loses or delays traffic.
    BadNetwork,
    /// A pod was entering or leaving this phase, and not every process knew.
    PodChanged { pod: u32, phase: Phase },
    /// The effect of a command hadn't reached every process.
    RecentCommand,
    /// Only Loki's error is known.
    Error(Arc<str>),
}

/// Pods that have had no heartbeat from some running ingesters since a partition was healed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Unheard {
    pub(crate) healed_at: Instant,
    pub(crate) listeners: Vec<u32>,
    /// The ingesters that none of `listeners` has heard from.
    pub(crate) speakers: Vec<u32>,
    /// Whether some of the last heartbeats still count, so that the worst may be yet to come.
    pub(crate) may_expire: bool,
}

impl Default for RequestHealth {
    fn default() -> Self {
        Self { level: ServiceLevel::Fails, cause: Some(Cause::NoRing { pod: None }) }
    }
}

impl ServiceStatus {
    pub fn of(&self, request: ClientRequest) -> &RequestHealth {
        &self.requests[request as usize]
    }

    pub fn has_failures(&self) -> bool {
        self.requests.iter().any(|health| health.level.has_failures())
    }

    /// The pod whose own copy of the ring fails requests that work elsewhere.
    pub(crate) fn pod_with_failing_copy(&self) -> Option<u32> {
        let mut failing = self.requests.iter().filter(|health| health.level.has_failures());
        failing.find_map(|health| match health.cause {
            Some(Cause::OwnCopy { pod, .. } | Cause::OutdatedCopy { pod, .. }) => Some(pod),
            Some(Cause::TooFewIngesters { pod, .. } | Cause::NoRing { pod }) => pod,
            _ => None,
        })
    }

    /// How many pushes and how many queries fail.
    pub(crate) fn affected(&self) -> [AffectedStreams; 2] {
        self.requests.each_ref().map(|health| AffectedStreams::at_level(health.level))
    }

    /// Whether requests may start to fail without any further fault.
    pub(crate) fn is_precarious(&self) -> bool {
        self.unheard.as_ref().is_some_and(|unheard| unheard.may_expire)
    }

    /// Whether all requests work, and will keep working.
    pub(crate) fn has_recovered(&self) -> bool {
        !self.has_failures() && !self.is_precarious()
    }

    /// The cause of the worst failure; `None` if all requests work.
    pub(crate) fn failure_cause(&self) -> Option<&Cause> {
        let failing = self.requests.iter().filter(|health| health.level.has_failures());
        failing.min_by_key(|health| health.level)?.cause.as_ref()
    }
}

impl RequestHealth {
    /// Whether the label only adds that one more loss would be too many.
    pub(crate) fn only_lacks_spare(&self) -> bool {
        self.level == ServiceLevel::NoSpare
            && self.stray_failure_at().is_none()
            && self.cause != Some(Cause::Unheard)
            && !self.is_hindered()
    }

    /// Whether requests get through, but not as usual.
    pub(crate) fn is_hindered(&self) -> bool {
        !self.level.has_failures() && matches!(self.cause, Some(Cause::Hindered(_) | Cause::Retrying))
    }

    /// Whether requests reach a pod, and fail there for want of ingesters.
    pub(crate) fn lacks_ingesters(&self) -> bool {
        self.level.has_failures()
            && matches!(
                self.cause,
                Some(
                    Cause::IngestersUnavailable { .. }
                        | Cause::TooFewIngesters { .. }
                        | Cause::OutdatedCopy { .. }
                )
            )
    }

    /// For a `Moment`, which adds the hindrances itself.
    pub(crate) fn level_in_ring(&self) -> RequestLevel {
        match self.level {
            ServiceLevel::Fails => RequestLevel::Fail,
            ServiceLevel::SomeFail => RequestLevel::SomeFail,
            _ if self.cause == Some(Cause::Retrying) || self.stray_failure_at().is_some() => {
                RequestLevel::Retried
            }
            ServiceLevel::NoSpare => RequestLevel::NoSpare,
            ServiceLevel::Works => RequestLevel::Work,
        }
    }

    /// When requests last failed outside of any outage, if that was recent.
    pub(crate) fn stray_failure_at(&self) -> Option<Instant> {
        match &self.cause {
            Some(Cause::Observed { at, reason }) if *reason != ObservedReason::SentDuringOutage => Some(*at),
            _ => None,
        }
    }

    /// Whether the ring's quorum rules say everything, so that the outcome may depend on the stream.
    pub fn follows_from_ring(&self) -> bool {
        match self.cause {
            None | Some(Cause::IngestersUnavailable { .. }) => true,
            Some(Cause::Observed { .. }) => self.stray_failure_at().is_none(),
            Some(_) => false,
        }
    }

    /// The text of a chip, such as `some queries fail`.
    pub fn label(&self, request: ClientRequest) -> String {
        let (is_of_some, predicate) = self.predicate();
        format!("{}{} {predicate}", if is_of_some { "some " } else { "" }, request.plural())
    }

    /// Whether it is only said of some requests, and what is said.
    pub(crate) fn predicate(&self) -> (bool, &'static str) {
        match self.level {
            ServiceLevel::Fails => (false, "fail"),
            ServiceLevel::SomeFail => (true, "fail"),
            _ if self.cause == Some(Cause::Retrying) => (false, "are slow"),
            _ if let Some(Cause::Hindered(hindrance)) = self.cause => match hindrance {
                Hindrance::Unsimulated(Unsimulated::OverlappingPods) => (false, "may fail briefly"),
                Hindrance::Unsimulated(_) | Hindrance::ObjectStoreDown => (false, "may fail"),
                Hindrance::StaleEndpoint(_) | Hindrance::Rollout | Hindrance::SilentGateway => {
                    (true, NEED_RETRY)
                }
                Hindrance::NoGateway | Hindrance::NoFrontend => (false, "fail"),
            },
            _ if self.stray_failure_at().is_some() => (true, "failed"),
            _ if self.cause == Some(Cause::Unheard) => (false, "work for now"),
            ServiceLevel::NoSpare => (false, "work, no spare"),
            ServiceLevel::Works => (false, "work"),
        }
    }
}

/// What becomes of requests that are routed by one copy of the ring.
#[derive(Debug, Clone)]
pub(crate) struct RingOutcome {
    pub(crate) pushes: WriteStats,
    pub(crate) query: RequestPrediction,
    /// Processes that fare worse than this because their links are cut.
    pub(crate) cut_off: Vec<CutOffProcess>,
    /// For each instance, whether it responds.
    pub(crate) responding: Vec<bool>,
    /// By `ClientRequest` and instance, whether it also responds in time and without an error.
    pub(crate) serving: [Vec<bool>; 2],
}

impl RingOutcome {
    pub(crate) fn level(&self, request: ClientRequest) -> ServiceLevel {
        match request {
            ClientRequest::Push => push_level(&self.pushes),
            ClientRequest::Query => match self.query.service {
                Availability::Fails => ServiceLevel::Fails,
                Availability::NoSpare => ServiceLevel::NoSpare,
                Availability::Works => ServiceLevel::Works,
            },
        }
    }
}

/// Works out `RingOutcome`s for one observer, and caches what takes a lookup for every token.
#[derive(Debug, Clone, Default)]
pub(crate) struct RingEvaluator {
    push_cache: PushOutcomeCache,
    cut_off_finder: CutOffFinder,
}

impl RingEvaluator {
    pub(crate) fn evaluate(
        &mut self,
        simulation: &Simulation,
        observer: Option<u32>,
        ring: &Ring,
        now: WallTime,
        responding: Vec<bool>,
    ) -> RingOutcome {
        let responds = |instance: u32| responding[instance as usize];
        let mut cut_off = self.cut_off_finder.find(simulation, ring, now, responds);
        let network = &simulation.world.network;
        cut_off.retain(|process| observer.is_none_or(|pod| network.in_same_partition(pod, process.pod)));
        let serving =
            ClientRequest::ALL.map(|request| serving_instances(simulation, ring, &responding, request));
        let [takes_pushes, takes_queries] =
            serving.each_ref().map(|serving| |instance: u32| serving[instance as usize]);
        RingOutcome {
            pushes: self.push_cache.write_stats(ring, now, takes_pushes).clone(),
            query: service::predict_query(ring, now, takes_queries),
            cut_off,
            responding,
            serving,
        }
    }
}
