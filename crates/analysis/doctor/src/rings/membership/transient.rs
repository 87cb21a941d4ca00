//! Checks for states that end by themselves: processes that are starting, joining or leaving.

use ringside_cluster::command::Action;
use ringside_engine::base::text::is_or_are;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{DisplayedState, InstanceState};
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use super::split::PROPAGATION_SECS;
use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::ProcessView;
use crate::rings::pods::next_step::{progress_step, step_for_lost_instance};
use crate::rings::wording::{
    LEAVING_EXPLANATION, SINGLE_PROCESS_ADVICE, agree, describe_states, fetch_command, format_names,
};
use crate::rings::{Check, ProcessEvidence, Readiness};
use crate::role;

pub(crate) const CHECKS: &[Check] = &[readiness_blocked, transient_states];

/// Only responses of `/ready` were given, and all say that the process is waiting.
pub(crate) fn waiting_without_rings<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let is_waiting = |process: &ProcessEvidence| process.readiness == Some(Readiness::NotYet);
    if evidence.processes.is_empty() || !evidence.processes.iter().all(is_waiting) {
        return None;
    }
    let step = DiagnosticStep::in_words(
        "Ask /ready again in a minute. If it still isn’t ready, add its log and /ring",
    );
    Some(Diagnostic::new(Kind::NoneReady, Verdict::Wait, step).describe(|text| {
        text.state("Loki is running, but isn’t ready yet.");
        text.explain(
            "That’s normal after a start. An ingester waits until its ring is healthy, and then for \
             min_ready_duration (15 s by default). A query frontend waits for a scheduler or a querier.",
        );
    }))
}

pub(crate) fn none_ready<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    const MAX_STARTUP_SECS: i64 = 180;

    let is_waiting = |view: &ProcessView<'_>| {
        matches!(view.process.readiness, Some(Readiness::NotYet | Readiness::Starting))
    };
    let is_any_unresponsive =
        evidence.instances.iter().any(|instance| instance.connection_failure().is_some());
    if is_any_unresponsive || !evidence.views.iter().all(is_waiting) || readiness_blocked(evidence).is_some()
    {
        return None;
    }
    // Such a process works, however long ago it started: the wait only begins when someone asks.
    let is_countdown =
        evidence.census.countdown_count >= evidence.views.len() && !evidence.census.is_snapshot();
    if is_countdown && evidence.census.request_counts().iter().any(|counts| counts.fails()) {
        return None;
    }
    let age_secs =
        |view: &ProcessView<'_>| Some(view.now.unix_secs() - view.own_entry()?.registered_timestamp);
    let max_age = evidence.views.iter().filter_map(age_secs).max();
    let verdict =
        if max_age > Some(MAX_STARTUP_SECS) && !is_countdown { Verdict::Act } else { Verdict::Wait };
    let ProcessView { name, process, .. } = evidence.views.first()?;
    let step = DiagnosticStep::new(
        format!("See what {name} is waiting for"),
        fetch_command(Some(process), Action::Ready),
    );
    let names = evidence.views.iter().map(|view| &view.name);
    Some(Diagnostic::new(Kind::NoneReady, verdict, step).about(names.clone()).describe(move |text| {
        let it = agree(names.len(), "it", "them");
        text.state(format!(
            "{} {} ready yet.",
            format_names(names.clone()),
            agree(names.len(), "isn’t", "aren’t")
        ));
        if names.into_iter().all(|name| evidence.is_out_of_service(name)) {
            text.state(format!("Until then, no Service sends {it} requests."));
        } else if is_countdown {
            text.state("Loki’s own checks have passed, and it only waits for min_ready_duration.");
        } else {
            text.state(format!("Requests that reach {it} may fail."));
        }
        if evidence.is_alone_without_quorum() {
            let factor = evidence.assumptions.ring.replication_factor;
            text.state(format!(
                "With replication factor {factor}, pushes will still fail until another ingester joins."
            ));
            text.state(SINGLE_PROCESS_ADVICE);
        }
        text.explain(
            "An ingester first replays its write-ahead log and joins the ring. It is ready once all \
             ingesters in the ring are healthy and another 15 seconds have passed.",
        );
    }))
}

/// It stands in for what the copies of the ring say meanwhile, so it needs everything else to be in order.
pub(crate) fn returning<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let names: Vec<_> =
        census.returning.iter().filter(|name| find_instance(&evidence.instances, name).is_some()).collect();
    let is_troubled = evidence.log_failures.do_requests_fail()
        || evidence.has_too_few_ingesters()
        || evidence.processes.iter().any(ProcessEvidence::is_unresponsive)
        || evidence.instances.iter().any(|it| it.may_be_unreachable() && !census.returning.contains(&*it.id));
    if names.is_empty() || is_troubled {
        return None;
    }
    let is_replaying = census.ingesters().any(|(_, ingester)| ingester.is_replaying);

    Some(Diagnostic::new(Kind::Returning, Verdict::Wait, DiagnosticStep::default()).about(&names).describe(
        move |text| {
            text.state(format!("{} {} coming back.", format_names(&names), is_or_are(names.len())));
            text.state(if is_replaying {
                "The write-ahead log is being replayed, and requests may fail until that is done."
            } else {
                "It takes up to half a minute to tell whether everything works again."
            });
            if evidence.instances.len() > 1 {
                text.explain(
                    "The copies of the ring can disagree until gossip has spread the next heartbeats.",
                );
                text.warn("Don’t restart other ingesters meanwhile.");
            }
        },
    ))
}

/// Waiting doesn't help while the entries of dead ingesters are UNHEALTHY.
fn readiness_blocked<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let is_waiting = |view: &&ProcessView<'_>| {
        view.process.readiness == Some(Readiness::NotYet) && role::may_be_ingester(&view.name)
    };
    let waiting: Vec<_> = evidence.views.iter().filter(is_waiting).collect();
    let is_blocking = |instance: &InstanceEvidence| {
        instance.is_down() && waiting.iter().any(|view| view.marks_unhealthy(&instance.id))
    };
    let blockers = evidence.instances_where(is_blocking);
    let step = step_for_lost_instance(blockers.first()?);
    let names: Vec<_> = waiting.iter().map(|view| &view.name).collect();
    Some(Diagnostic::new(Kind::ReadinessBlocked, Verdict::Act, step).about(&names).describe(move |text| {
        let (names, ids, verb) = (format_names(names), format_names(&blockers), is_or_are(blockers.len()));
        text.state(format!("{names} can’t become ready while {ids} {verb} UNHEALTHY in the ring."));
        text.explain(format!(
            "A starting ingester waits until all others are healthy (readiness_check_ring_health), so a \
             rollout stops here. It continues once {0} is back. If {0} is gone for good, forget its entry on \
             /ring.",
            blockers[0].id
        ));
    }))
}

fn transient_states<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let instances = evidence.transient_instances();
    let is_any = |state| instances.iter().any(|instance| instance.state == state);
    let is_any_joining = is_any(InstanceState::Joining) || is_any(InstanceState::Pending);
    let is_any_leaving = is_any(InstanceState::Leaving);
    let step = (is_any_joining || is_any_leaving).then(|| progress_step(&instances[0].id))?;
    Some(Diagnostic::new(Kind::Transient, Verdict::Wait, step).about(&instances).describe(move |text| {
        text.state(format!("{}.", describe_states(&instances)));
        if is_any_joining {
            text.explain(
                "A joining ingester becomes ACTIVE within seconds, or once it has replayed its write-ahead \
                 log.",
            );
        }
        if is_any_leaving {
            text.explain(LEAVING_EXPLANATION);
        }
    }))
}

impl ClusterEvidence<'_> {
    /// The instances that are PENDING, JOINING or LEAVING, and aren't down.
    pub(crate) fn transient_instances(&self) -> Vec<&InstanceEvidence> {
        self.instances_where(|instance| {
            let views_with_entry = self.views.iter().filter(|view| view.entry(&instance.id).is_some());
            let mut states = views_with_entry.map(|view| view.page.shown_state(&instance.id));
            let shown_state = states.find(|state| *state != DisplayedState::Unhealthy);
            shown_state.is_some_and(|state| state != DisplayedState::ACTIVE)
                && instance.state != InstanceState::Active
                && !instance.is_down()
        })
    }

    /// The instances that have just joined and that another process doesn't know yet.
    pub(crate) fn newly_joined_instances(&self) -> Vec<&InstanceEvidence> {
        let now = self.now().map_or(0, WallTime::unix_secs);
        let started = self.views.iter().filter(|view| view.process.readiness != Some(Readiness::Starting));
        self.instances_where(|instance| {
            instance.is_responding
                && instance.state == InstanceState::Active
                && now - instance.registered_at <= PROPAGATION_SECS
                && started.clone().any(|view| view.entry(&instance.id).is_none())
        })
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
}
