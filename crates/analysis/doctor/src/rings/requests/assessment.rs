//! Decides whether pushes and queries work, and why. `service` words the result.

use ringside_engine::dskit::ring::push_quorum;
use ringside_engine::loki::service::Availability;

use crate::rings::Verdict;
use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::overview::{ClusterEvidence, WorstOutcome};
use crate::rings::facts::process_outcome::RequestOutcome;
use crate::rings::facts::recent_logs::{EarlierFailure, FailingRequests, MAX_REQUEST_FAILURE_AGE_SECS};

type Instances<'a> = Vec<&'a InstanceEvidence>;

/// What the rings and the logs show about requests.
pub(super) struct Assessment<'a> {
    pub(super) availability: Availability,
    /// What the rings predict.
    pub(super) worst: WorstOutcome<'a>,
    /// The failing requests, if a log shows more of them than the rings predict.
    pub(super) logged_failure: Option<FailingRequests>,
    /// The requests that are predicted to fail, although most of those that were counted succeeded.
    pub(super) succeeding: Option<&'static str>,
    /// Whether `availability` assumes that the ingesters in `maybe_down` are down.
    pub(super) is_uncertain: bool,
    pub(super) down: Instances<'a>,
    pub(super) maybe_down: Instances<'a>,
}

/// The main reason for the state of requests.
pub(super) enum Reason<'a> {
    /// It depends on ingesters that may be down.
    Suspects,
    /// Ingesters are down. `lasting` is what remains once those that are starting are ready, if that differs.
    Losses {
        lasting: Option<WorstOutcome<'a>>,
        obstacles: Obstacles<'a>,
    },
    /// A log shows failures that no ring explains.
    OnlyInLog,
    /// The rings are fine, and a log shows failures that stopped a short while ago.
    FailedEarlier(EarlierFailure),
    AllActive,
    /// Not all processes have heard of these ingesters yet.
    JustJoined(Instances<'a>),
    /// These ingesters are about to become ACTIVE.
    Joining(Instances<'a>),
    Obstructed(Obstacles<'a>),
    /// These ingesters have restarted, and haven't sent a heartbeat yet.
    Rejoining(Instances<'a>),
    /// The replication factor leaves no spare.
    LowFactor,
    Unknown,
}

/// What makes requests fail or leaves them without a spare, other than lost ingesters.
#[derive(Default)]
pub(super) struct Obstacles<'a> {
    pub(super) running_unhealthy: Instances<'a>,
    pub(super) transient: Instances<'a>,
    pub(super) has_too_few: bool,
}

impl<'a> Assessment<'a> {
    /// The ingesters that `availability` counts as down.
    pub(super) fn lost(&self) -> Instances<'a> {
        self.down.iter().chain(self.maybe_down.iter().filter(|_| self.is_uncertain)).copied().collect()
    }

    pub(super) fn do_requests_fail(&self) -> bool {
        self.availability == Availability::Fails
    }

    /// Whether requests are affected although no ingester is lost, so that the cause lies elsewhere.
    pub(super) fn has_other_cause(&self) -> bool {
        !self.is_uncertain && self.down.is_empty() && self.availability != Availability::Works
    }
}

impl ClusterEvidence<'_> {
    /// `None` if no process has shown the ingester ring.
    pub(super) fn assess_requests(&self) -> Option<Assessment<'_>> {
        let certain = self.worst_if_down(InstanceEvidence::is_unreachable)?;
        let maybe_down = self.instances_where(|instance| !instance.is_down() && instance.may_be_down());
        let possible = if maybe_down.is_empty() {
            None
        } else {
            self.worst_if_down(InstanceEvidence::may_be_unreachable)
        };
        let down = self.instances_where(InstanceEvidence::is_down);
        // A cluster that could spare the pod must not be described as if all were well.
        let is_only_news = down.is_empty()
            && certain.outcome.worst() == Availability::Works
            && maybe_down.iter().any(|instance| instance.connection_failure().is_some());
        let possible =
            possible.filter(|possible| is_only_news || possible.outcome.worst() < certain.outcome.worst());
        let is_uncertain = possible.is_some();
        let worst = possible.unwrap_or(certain);
        let logged_failure = self.failure_only_in_log(&worst.outcome);
        let availability = if logged_failure.is_some() { Availability::Fails } else { worst.outcome.worst() };
        let succeeding = self.succeeding_against(&worst).filter(|_| logged_failure.is_none());
        Some(Assessment { availability, worst, logged_failure, succeeding, is_uncertain, down, maybe_down })
    }

    fn succeeding_against(&self, predicted: &WorstOutcome<'_>) -> Option<&'static str> {
        // Totals say nothing about the requests through one process, and a watch still counts those before the fault.
        if !predicted.is_same_everywhere() || self.census.is_polled {
            return None;
        }
        let [pushes, queries] = self.census.request_counts();
        match (
            predicted.outcome.push == Availability::Fails && pushes.mostly_succeeds(),
            predicted.outcome.query == Availability::Fails && queries.mostly_succeeds(),
        ) {
            (true, true) => Some("pushes and queries"),
            (true, false) => Some("pushes"),
            (false, true) => Some("queries"),
            (false, false) => None,
        }
    }

    fn failure_only_in_log(&self, outcome: &RequestOutcome) -> Option<FailingRequests> {
        let logged = self.log_failures.requests;
        let (pushes, queries) = (outcome.push == Availability::Fails, outcome.query == Availability::Fails);
        (logged.pushes && !pushes || logged.queries && !queries).then_some(FailingRequests {
            pushes: pushes || logged.pushes,
            queries: queries || logged.queries,
        })
    }

    pub(super) fn reason_for(&self, assessment: &Assessment<'_>) -> Reason<'_> {
        let obstacles = if assessment.do_requests_fail() { self.obstacles() } else { Obstacles::default() };
        if assessment.is_uncertain {
            Reason::Suspects
        } else if !assessment.down.is_empty() {
            let is_any_starting = assessment.down.iter().any(|instance| instance.is_starting());
            let lasting = is_any_starting
                .then(|| self.worst_if_down(|instance| instance.is_down() && !instance.is_starting()))
                .flatten()
                .filter(|lasting| {
                    assessment.logged_failure.is_some() || lasting.outcome != assessment.worst.outcome
                });
            Reason::Losses { lasting, obstacles }
        } else if assessment.logged_failure.is_some() {
            Reason::OnlyInLog
        } else if assessment.availability == Availability::Works {
            self.log_failures.earlier.map_or(Reason::AllActive, Reason::FailedEarlier)
        } else {
            self.reason_without_losses(assessment, obstacles)
        }
    }

    fn reason_without_losses<'a>(
        &'a self,
        assessment: &Assessment<'_>,
        obstacles: Obstacles<'a>,
    ) -> Reason<'a> {
        let (total, replication_factor) = (self.instances.len(), self.assumptions.ring.replication_factor);
        let do_requests_fail = assessment.do_requests_fail();
        let (newcomers, rejoining) = (self.newly_joined_instances(), self.rejoining_instances());
        let transient = self.transient_instances();
        if do_requests_fail && !newcomers.is_empty() {
            Reason::JustJoined(newcomers)
        } else if do_requests_fail && self.has_only_fresh_joins() && total >= push_quorum(replication_factor)
        {
            Reason::Joining(transient)
        } else if obstacles.has_too_few
            || !obstacles.running_unhealthy.is_empty()
            || !obstacles.transient.is_empty()
        {
            Reason::Obstructed(obstacles)
        } else if total < replication_factor {
            Reason::Obstructed(Obstacles { has_too_few: true, ..Obstacles::default() })
        } else if !rejoining.is_empty() {
            Reason::Rejoining(rejoining)
        } else if !transient.is_empty() {
            Reason::Obstructed(Obstacles { transient, ..Obstacles::default() })
        } else if replication_factor < 3 && !do_requests_fail && assessment.worst.is_same_everywhere() {
            Reason::LowFactor
        } else {
            Reason::Unknown
        }
    }

    fn obstacles(&self) -> Obstacles<'_> {
        // While ingesters are starting, the failure is attributed to them alone.
        if self.instances.iter().any(InstanceEvidence::is_starting) {
            return Obstacles::default();
        }
        let is_expired_everywhere = |instance: &InstanceEvidence| {
            self.views.iter().all(|view| view.unhealthy_after_secs(&instance.id).is_some())
        };
        Obstacles {
            running_unhealthy: self.instances_where(|instance| {
                instance.is_responding && (instance.is_marked_unhealthy() || is_expired_everywhere(instance))
            }),
            transient: self.transient_instances(),
            has_too_few: self.has_too_few_ingesters(),
        }
    }

    pub(super) fn verdict_on(&self, assessment: &Assessment<'_>, reason: &Reason<'_>) -> Verdict {
        let (lost, do_requests_fail) = (assessment.lost(), assessment.do_requests_fail());
        let are_all_starting = lost.iter().all(|instance| instance.is_starting());
        let is_any_arriving = || {
            self.has_only_fresh_joins()
                || !self.rejoining_instances().is_empty()
                || !self.newly_joined_instances().is_empty()
        };
        // Requests survive a process that is down, but time out on one that is hung. An ingester that wasn't
        // queried may be either.
        let may_hang = assessment.is_uncertain
            && assessment.maybe_down.iter().any(|instance| instance.connection_failure().is_none());
        match reason {
            Reason::FailedEarlier(failure) if !failure.has_log_continued => Verdict::CantTell,
            // It was only just repaired.
            Reason::FailedEarlier(failure)
                if failure.age.as_secs() as i64 <= MAX_REQUEST_FAILURE_AGE_SECS =>
            {
                Verdict::Wait
            }
            // A single process has no spare by design.
            Reason::LowFactor
                if self.instances.len() == 1 && !self.processes.iter().any(|it| it.is_unresponsive()) =>
            {
                Verdict::Healthy
            }
            _ if are_all_starting && (assessment.is_uncertain || do_requests_fail && is_any_arriving()) => {
                Verdict::Wait
            }
            _ if may_hang && !do_requests_fail => Verdict::CantTell,
            _ if are_all_stopping(&lost) && !do_requests_fail => Verdict::Wait,
            _ => assessment.availability.into(),
        }
    }

    /// The built-in scenario that shows this kind of outage.
    pub(super) fn scenario_for(&self, assessment: &Assessment<'_>, verdict: Verdict) -> Option<&'static str> {
        match &assessment.lost()[..] {
            _ if verdict != Verdict::Act => None,
            [] => (self.instances.len() == 1 && self.has_too_few_ingesters()).then_some("single-replica-rf3"),
            [_] => None,
            lost if lost.iter().all(|instance| instance.is_starting()) => Some("wal-replay-blackout"),
            _ => (assessment.worst.outcome.failing_share >= 1.0).then_some("two-of-three-killed"),
        }
    }

    pub(crate) fn has_too_few_ingesters(&self) -> bool {
        self.instances.len() < self.assumptions.ring.replication_factor
    }

    /// Whether the only known process is the only ingester, and the replication factor is known to need more.
    pub(crate) fn is_alone_without_quorum(&self) -> bool {
        let is_alone = self.processes.len() == 1 && self.instances.len() == 1;
        is_alone && self.assumptions.is_factor_known && self.has_too_few_ingesters()
    }

    /// The instances that have just restarted after the ring marked them UNHEALTHY.
    fn rejoining_instances(&self) -> Instances<'_> {
        self.instances_where(|instance| self.is_rejoining(instance))
    }
}

/// Whether all lost ingesters are shutting down in an orderly way.
pub(crate) fn are_all_stopping(lost: &[&InstanceEvidence]) -> bool {
    !lost.is_empty() && lost.iter().all(|instance| instance.is_stopping())
}
