//! Findings about running processes that look dead: clock skew, timeouts that are too short, and heartbeats
//! that don't arrive.

use std::time::Duration;

use super::clock::{ClockSkew, Isolation, has_third_clock};
use crate::cluster::access::request_error::RequestError;
use crate::doctor::rings::Readiness;
use crate::doctor::rings::facts::instances::{DownEvidence, InstanceEvidence, find_instance};
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::role;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::problem::{HeartbeatFault, Problem};
use crate::loki::service::Availability;

/// The rings of schedulers and compactors auto-forget an instance after this many heartbeat timeouts without
/// a heartbeat.
const AUTO_FORGET_TIMEOUTS: i64 = 10;

impl ClusterEvidence<'_> {
    pub(crate) fn clock_problem<'a>(&'a self, skew: &'a ClockSkew) -> Problem<'a> {
        let is_harmful =
            skew.offset_secs.abs() * 2 >= self.assumptions.ring.heartbeat_timeout.as_secs() as i64;
        let is_down = find_instance(&self.instances, &skew.id).is_some_and(InstanceEvidence::is_down);
        let mut others = self.instances.iter().filter(|instance| {
            instance.id != skew.id && !instance.is_down() && instance.connection_failure().is_none()
        });
        match (others.next(), others.next()) {
            _ if skew.isolation != Isolation::Connected => Problem::Isolated { skew, is_harmful },
            (Some(other), None) if !is_down && !has_third_clock(&self.views) => {
                Problem::ClocksDiffer { skew, other: &other.id, is_harmful }
            }
            _ => Problem::ClockOff { skew, is_harmful, is_down },
        }
    }

    /// Whether a clock is so far ahead that its process removes all other query schedulers from their ring.
    pub(crate) const fn forgets_schedulers(&self, skew: &ClockSkew) -> bool {
        skew.offset_secs > AUTO_FORGET_TIMEOUTS * self.assumptions.ring.heartbeat_timeout.as_secs() as i64
    }

    /// Whether a process is down that is the only remaining query scheduler, because its clock was so far
    /// ahead that it removed all others from their ring. Returns `Some(true)` if it is certainly down, and
    /// `Some(false)` if it may be down. Returns `None` if it is running, or if its clock wasn't that far
    /// ahead.
    pub(crate) fn is_sole_scheduler_down(&self, skew: &ClockSkew) -> Option<bool> {
        let instance = find_instance(&self.instances, &skew.id).filter(|instance| instance.may_be_down())?;
        self.forgets_schedulers(skew).then(|| instance.is_down())
    }

    /// Reports a process that marks running ingesters UNHEALTHY because its timeout is no longer than the
    /// time between heartbeats.
    pub(crate) fn check_short_timeout(&self) -> Option<Problem<'_>> {
        let has_skew =
            |view: &&ProcessView<'_>| self.skews.iter().any(|skew| Some(&skew.id) == view.own_id.as_ref());
        let unskewed_views = self.views.iter().filter(|view| !has_skew(view));
        let timeout = self.assumptions.ring.heartbeat_timeout;
        // An instance times out prematurely if the view shows it as UNHEALTHY although it is running and its
        // heartbeat is younger than the assumed timeout.
        let period_secs = self.assumptions.heartbeat_period.as_secs() as i64;
        let premature_age = |view: &ProcessView<'_>, instance: &InstanceEvidence| {
            let age = view.unhealthy_after_secs(&instance.id, timeout)?;
            ((instance.is_responding || age < period_secs) && age < timeout.as_secs() as i64).then_some(age)
        };
        let min_premature_age = |view| {
            Some((self.instances.iter().filter_map(|instance| premature_age(view, instance)).min()?, view))
        };
        let (age, view) = unskewed_views.filter_map(min_premature_age).min_by_key(|(age, _)| *age)?;
        Some(Problem::ShortTimeout { view, age: Duration::from_secs(age.max(0) as u64) })
    }

    pub(crate) fn check_missing_heartbeats(&self) -> Option<Problem<'_>> {
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let is_expired_in_own_ring = |instance: &InstanceEvidence| {
            let mut own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id));
            own_views.any(|view| view.marks_unhealthy(&instance.id, timeout))
        };
        let lacks_heartbeats = |instance: &InstanceEvidence| {
            instance.is_responding
                && !self.is_rejoining(instance)
                && (is_expired_in_own_ring(instance)
                    || instance.down_evidence.iter().any(|evidence| match evidence {
                        DownEvidence::Unhealthy(age) => *age >= timeout,
                        DownEvidence::LateHeartbeat(_) => true,
                        _ => false,
                    }))
        };
        let affected = self.instances_where(lacks_heartbeats);
        let fault = self.heartbeat_fault(affected.first()?);
        Some(Problem::MissingHeartbeats(affected, fault))
    }

    fn heartbeat_fault(&self, instance: &InstanceEvidence) -> HeartbeatFault {
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let never_sent_heartbeat = instance.heartbeat_at - instance.registered_at < 5;
        // A process's own copy of the ring has every heartbeat that it wrote.
        let mut own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id));
        let has_recent_own_heartbeat = own_views
            .any(|view| view.heartbeat_age(&instance.id).is_some_and(|age| age < timeout.as_secs() as i64));
        match (never_sent_heartbeat, has_recent_own_heartbeat) {
            (true, _) => HeartbeatFault::NeverSent,
            (false, true) => HeartbeatFault::NotDelivered,
            (false, false) => HeartbeatFault::NotSentLately,
        }
    }

    /// Whether the instance has just restarted. Its entry keeps the old heartbeat until it joins again.
    pub(crate) fn is_rejoining(&self, instance: &InstanceEvidence) -> bool {
        let is_late = instance
            .down_evidence
            .iter()
            .any(|evidence| matches!(evidence, DownEvidence::LateHeartbeat(_) | DownEvidence::Unhealthy(_)));
        let mut own_views = self.views.iter().filter(|view| view.own_id.as_ref() == Some(&instance.id));
        is_late && own_views.any(|view| view.process.readiness == Some(Readiness::NotYet))
    }

    /// Whether clients may still be sent to it: the chart's Services include pods that aren't ready.
    pub(crate) fn is_hung_entry_point(&self, instance: &InstanceEvidence) -> bool {
        instance.connection_failure() == Some(RequestError::TimedOut)
            && self.background.census.is_running(&instance.id)
            && role::takes_pushes(&instance.id)
    }

    pub(crate) fn check_hung_processes(&self) -> Option<Problem<'_>> {
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let still_gets_requests = |instance: &InstanceEvidence| {
            self.views.iter().any(|view| {
                view.page.desc.ingesters.contains_key(&instance.id)
                    && !view.marks_unhealthy(&instance.id, timeout)
            })
        };
        let is_hung = |instance: &InstanceEvidence| {
            instance.connection_failure() == Some(RequestError::TimedOut)
                && (still_gets_requests(instance) || self.is_hung_entry_point(instance))
        };
        let hung = Some(self.instances_where(is_hung)).filter(|hung| !hung.is_empty())?;
        let worst = self.worst_if_down(InstanceEvidence::may_be_down)?;
        let do_pushes_fail = worst.outcome.push == Availability::Fails || self.log_failures.requests.pushes;
        Some(Problem::Hung { hung, do_pushes_fail })
    }
}
