//! Findings about states that end by themselves: processes that are starting, joining or leaving.

use super::split::PROPAGATION_SECS;
use crate::base::text::{is_or_are, join_sentences};
use crate::base::time::WallTime;
use crate::cluster::command::Action;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::pods::next_step::{progress_step, step_for_lost_instance};
use crate::doctor::rings::wording::{fetch_command, format_names};
use crate::doctor::rings::{Finding, FindingKind, NextStep, Readiness, Verdict};
use crate::dskit::ring::{DisplayedState, InstanceState};

pub(crate) const LEAVING_EXPLANATION: &str = "A leaving ingester takes no pushes, but answers queries until it has flushed its logs and exited. If its \
                                 process is already gone and unregister_on_shutdown is off, the entry stays LEAVING until the pod \
                                 is back.";

impl ClusterEvidence<'_> {
    /// Explains responses of `/ready` that came without a ring, if all of them say that the process is waiting.
    pub(crate) fn check_waiting_without_rings(&self) -> Option<Finding> {
        let are_all_waiting =
            self.processes.iter().all(|process| process.readiness == Some(Readiness::NotYet));
        (are_all_waiting && !self.processes.is_empty() && self.views.is_empty()).then(|| {
            Finding::new(
                FindingKind::NoneReady,
                Verdict::Wait,
                "Loki is running, but isn’t ready yet.".to_owned(),
                "That’s normal after a start. An ingester waits until its ring is healthy, and then for min_ready_duration \
                 (15 s by default). A query frontend waits for a scheduler or a querier.",
                NextStep {
                    what: "Ask /ready again in a minute. If it still isn’t ready, paste its log and /ring".to_owned(),
                    command: None,
                },
            )
        })
    }

    /// Reports that all queried processes are still starting, and so get no requests.
    pub(crate) fn check_none_ready(&self) -> Option<Finding> {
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
        let names = || self.views.iter().map(|view| view.name.as_str());
        let (not_ready_phrase, until_phrase) = match self.views.len() {
            1 => ("isn’t ready yet and gets", "it is"),
            _ => ("aren’t ready yet and get", "they are"),
        };
        let finding = Finding::new(
            FindingKind::NoneReady,
            if max_age.is_some_and(|age| age > MAX_STARTUP_SECS) { Verdict::Act } else { Verdict::Wait },
            format!("{} {not_ready_phrase} no requests until {until_phrase}.", format_names(names())),
            "An ingester first replays its write-ahead log and joins the ring. It is ready once all ingesters in the ring are healthy \
             and another 15 seconds have passed.",
            NextStep::with_command(
                format!("See what {} is waiting for", self.views[0].name),
                fetch_command(Some(self.views[0].process), Action::Ready),
            ),
        );
        Some(finding.with_instances(names()))
    }

    /// Reports processes that can't become ready while another ingester's entry is UNHEALTHY. Waiting doesn't
    /// help.
    pub(crate) fn check_readiness_blocked(&self) -> Option<Finding> {
        let is_waiting = |view: &&ProcessView<'_>| view.process.readiness == Some(Readiness::NotYet);
        let waiting: Vec<_> = self.views.iter().filter(is_waiting).collect();
        let timeout = self.assumptions.ring.heartbeat_timeout;
        let is_blocking = |instance: &InstanceEvidence| {
            instance.is_down() && waiting.iter().any(|view| view.marks_unhealthy(&instance.id, timeout))
        };
        let blockers = self.instances_where(is_blocking);
        let first_blocker = blockers.first()?;
        let names = || waiting.iter().map(|view| view.name.as_str());
        let finding = Finding::new(
            FindingKind::ReadinessBlocked,
            Verdict::Act,
            format!(
                "{} can’t become ready while {} {} UNHEALTHY in the ring.",
                format_names(names()),
                format_names(&blockers),
                is_or_are(blockers.len())
            ),
            format!(
                "A starting ingester waits until all others are healthy (readiness_check_ring_health), so a rollout stops here. \
                 It continues once {0} is back. If {0} is gone for good, forget its entry on /ring.",
                first_blocker.id
            ),
            step_for_lost_instance(first_blocker),
        );
        Some(finding.with_instances(names()))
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

    /// Reports instances that are joining or leaving.
    pub(crate) fn check_transient_states(&self) -> Option<Finding> {
        let instances = self.transient_instances();
        let first_instance = instances.first()?;
        let explanation_for = |state| match state {
            InstanceState::Leaving => LEAVING_EXPLANATION,
            InstanceState::Joining | InstanceState::Pending => {
                "A joining ingester becomes ACTIVE within seconds, or once it has replayed its write-ahead log."
            }
            _ => "",
        };
        let mut reasons: Vec<_> = instances.iter().map(|instance| explanation_for(instance.state)).collect();
        reasons.sort_unstable();
        reasons.dedup();
        let explanation = Some(join_sentences(reasons)).filter(|explanation| !explanation.is_empty())?;
        let headline = format!("{}.", describe_states(&instances));
        Some(
            Finding::new(
                FindingKind::Transient,
                Verdict::Wait,
                headline,
                explanation,
                progress_step(&first_instance.id),
            )
            .with_instances(&instances),
        )
    }
}

/// Returns a clause such as `loki-1 and loki-2 are LEAVING, and loki-3 is JOINING`.
pub(crate) fn describe_states(instances: &[&InstanceEvidence]) -> String {
    join_clauses(&state_clauses(instances))
}

/// Returns the clauses of `describe_states`, followed by `extra_clause`.
pub(crate) fn describe_states_with_clause(instances: &[&InstanceEvidence], extra_clause: String) -> String {
    let mut clauses = state_clauses(instances);
    clauses.push(extra_clause);
    join_clauses(&clauses)
}

/// Joins clauses as in `a, and b` or `a, b, and c`.
fn join_clauses(clauses: &[String]) -> String {
    match clauses {
        [leading @ .., last] if !leading.is_empty() => format!("{}, and {last}", leading.join(", ")),
        _ => clauses.concat(),
    }
}

/// One clause for each state, naming the instances that are in it.
fn state_clauses(instances: &[&InstanceEvidence]) -> Vec<String> {
    let mut states: Vec<_> = instances.iter().map(|instance| instance.state).collect();
    states.sort_unstable();
    states.dedup();
    let clauses = states.iter().map(|state| {
        let in_state: Vec<_> = instances.iter().filter(|instance| instance.state == *state).collect();
        format!("{} {} {state}", format_names(&in_state), is_or_are(in_state.len()))
    });
    clauses.collect()
}
