//! Findings about states that end by themselves: processes that are starting, joining or leaving.

use super::split::PROPAGATION_SECS;
use crate::base::time::WallTime;
use crate::doctor::rings::Readiness;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::problem::Problem;
use crate::dskit::ring::{DisplayedState, InstanceState};

impl ClusterEvidence<'_> {
    pub(crate) fn check_waiting_without_rings(&self) -> Option<Problem<'_>> {
        let are_all_waiting =
            self.processes.iter().all(|process| process.readiness == Some(Readiness::NotYet));
        (are_all_waiting && !self.processes.is_empty() && self.views.is_empty())
            .then_some(Problem::WaitingWithoutRings)
    }

    pub(crate) fn check_none_ready(&self) -> Option<Problem<'_>> {
        const MAX_STARTUP_SECS: i64 = 180;

        let is_waiting = |view: &ProcessView<'_>| {
            matches!(view.process.readiness, Some(Readiness::NotYet | Readiness::Starting))
        };
        let is_any_unresponsive =
            self.instances.iter().any(|instance| instance.connection_failure().is_some());
        if is_any_unresponsive
            || !self.views.iter().all(is_waiting)
            || self.check_readiness_blocked().is_some()
        {
            return None;
        }
        let secs_since_registration = |view: &ProcessView<'_>| {
            let own_entry = view.page.desc.ingesters.get(view.own_id.as_ref()?)?;
            Some(view.now.unix_secs() - own_entry.registered_timestamp)
        };
        let max_age = self.views.iter().filter_map(secs_since_registration).max();
        Some(Problem::NoneReady { is_overdue: max_age.is_some_and(|age| age > MAX_STARTUP_SECS) })
    }

    pub(crate) fn check_readiness_blocked(&self) -> Option<Problem<'_>> {
        let is_waiting = |view: &&ProcessView<'_>| view.process.readiness == Some(Readiness::NotYet);
        let waiting: Vec<_> = self.views.iter().filter(is_waiting).collect();
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let is_blocking = |instance: &InstanceEvidence| {
            instance.is_down() && waiting.iter().any(|view| view.marks_unhealthy(&instance.id, timeout))
        };
        let blockers = self.instances_where(is_blocking);
        let waiting = waiting.iter().map(|view| view.name.as_str()).collect();
        (!blockers.is_empty()).then_some(Problem::ReadinessBlocked { waiting, blockers })
    }

    /// The instances that are PENDING, JOINING or LEAVING, and aren't down.
    pub(crate) fn transient_instances(&self) -> Vec<&InstanceEvidence> {
        let shown_state = |instance: &InstanceEvidence| {
            let views_with_entry =
                self.views.iter().filter(|view| view.page.desc.ingesters.contains_key(&instance.id));
            let states = views_with_entry.map(|view| view.page.shown_state(&instance.id));
            states.min_by_key(|state| *state == DisplayedState::Unhealthy)
        };
        let is_transient = |instance: &InstanceEvidence| {
            let state = shown_state(instance).unwrap_or(DisplayedState::Unhealthy);
            let is_already_active = instance.state == InstanceState::Active;
            !matches!(state, DisplayedState::ACTIVE | DisplayedState::Unhealthy)
                && !is_already_active
                && !instance.is_down()
        };
        self.instances_where(is_transient)
    }

    /// The instances that have just joined and that another process doesn't know yet.
    pub(crate) fn newly_joined_instances(&self) -> Vec<&InstanceEvidence> {
        let now = self.now().map_or(0, WallTime::unix_secs);
        let is_missing_somewhere = |instance: &InstanceEvidence| {
            let lacks_entry = |view: &ProcessView<'_>| {
                view.process.readiness != Some(Readiness::Starting)
                    && !view.page.desc.ingesters.contains_key(&instance.id)
            };
            self.views.iter().any(lacks_entry)
        };
        let is_new = |instance: &InstanceEvidence| {
            instance.is_responding
                && instance.state == InstanceState::Active
                && now - instance.registered_at <= PROPAGATION_SECS
                && is_missing_somewhere(instance)
        };
        self.instances_where(is_new)
    }

    /// Whether there are instances in a transient state, and all of them have only just registered.
    pub(crate) fn has_only_fresh_joins(&self) -> bool {
        const MAX_JOIN_SECS: i64 = 60;

        let now = self.now().map_or(0, WallTime::unix_secs);
        let has_just_registered = |instance: &&InstanceEvidence| {
            matches!(instance.state, InstanceState::Pending | InstanceState::Joining)
                && now - instance.registered_at <= MAX_JOIN_SECS
        };
        let transient = self.transient_instances();
        !transient.is_empty() && transient.iter().all(has_just_registered)
    }

    pub(crate) fn check_transient_states(&self) -> Option<Problem<'_>> {
        use InstanceState::{Joining, Leaving, Pending};

        let instances = self.transient_instances();
        let is_any_moving =
            instances.iter().any(|instance| matches!(instance.state, Pending | Joining | Leaving));
        is_any_moving.then_some(Problem::Transient(instances))
    }
}
