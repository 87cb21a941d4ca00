//! Checks for running processes that look dead: they hang, their heartbeats don't arrive, or a timeout is too
//! short.

use ringside_cluster::access::request_error::RequestError;
use ringside_cluster::command::Action;
use ringside_engine::base::text::is_or_are;
use ringside_engine::base::time::format_age;
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, RESTART_COST, Verdict};

use crate::rings::facts::instances::{DownEvidence, InstanceEvidence};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::view::ProcessView;
use crate::rings::wording::{
    KEEP_ENTRY_WARNING, agree, fetch_command, format_heartbeat_secs, format_names, format_secs,
    not_responding_text,
};
use crate::rings::{Check, Readiness};
use crate::role;

pub(crate) const CHECKS: &[Check] = &[short_timeout, missing_heartbeats, hung_processes];

/// A process marks running ingesters UNHEALTHY, because its timeout is no longer than a heartbeat period.
fn short_timeout<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let has_skew =
        |view: &&ProcessView<'_>| evidence.skews.iter().any(|skew| Some(&skew.id) == view.own_id.as_ref());
    let unskewed_views = evidence.views.iter().filter(|view| !has_skew(view));
    // An instance times out prematurely if the view shows it as UNHEALTHY although it is running and its
    // heartbeat is younger than the assumed timeout.
    let period_secs = evidence.assumptions.heartbeat_period.as_secs() as i64;
    let premature_age = |view: &ProcessView<'_>, instance: &InstanceEvidence| {
        let age = view.unhealthy_after_secs(&instance.id)?;
        ((instance.is_responding || age < period_secs) && age < evidence.timeout_secs()).then_some(age)
    };
    let min_premature_age = |view| {
        Some((evidence.instances.iter().filter_map(|instance| premature_age(view, instance)).min()?, view))
    };
    let (age, view) = unskewed_views.filter_map(min_premature_age).min_by_key(|(age, _)| *age)?;
    let name = &view.name;
    let command = fetch_command(Some(view.process), Action::IngesterHeartbeats);
    let step = DiagnosticStep::new(format!("See the heartbeat_timeout of {name}"), command);
    Some(Diagnostic::new(Kind::ShortTimeout, Verdict::Act, step).about([name]).describe(move |text| {
        let age = format_heartbeat_secs(age);
        text.state(format!(
            "The heartbeat_timeout of {name} is too short: {name} marks running ingesters UNHEALTHY after \
             {age} or less."
        ));
        text.explain(
            "Heartbeats come every heartbeat_period. If heartbeat_timeout is close to that, running \
             ingesters show as UNHEALTHY until their next heartbeat, and requests may fail. Set \
             heartbeat_timeout to at least 4 times heartbeat_period, and to the same value everywhere.",
        );
    }))
}

fn missing_heartbeats<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let timeout = evidence.assumptions.ring.heartbeat_timeout;
    let is_overdue = |evidence: &DownEvidence| match evidence {
        DownEvidence::Unhealthy(age) => *age >= timeout,
        other => matches!(other, DownEvidence::LateHeartbeat(_)),
    };
    let affected = evidence.instances_where(|instance| {
        // A process that stops removes its entry from its own ring first.
        let is_expired =
            |view: &ProcessView<'_>| view.own_entry().is_some() && view.marks_unhealthy(&instance.id);
        instance.is_responding
            && !evidence.is_rejoining(instance)
            && (instance.down_evidence.iter().any(is_overdue) || evidence.own_views(instance).any(is_expired))
    });
    let first @ InstanceEvidence { id, .. } = *affected.first()?;
    let step =
        DiagnosticStep::new(format!("See what {id} logs about heartbeats"), Action::HeartbeatLines.on(id));
    let step = evidence.gossip_port_step().unwrap_or(step);
    let diagnostic = Diagnostic::new(Kind::MissingHeartbeats, Verdict::Act, step).about(&affected);
    Some(diagnostic.since(Some(first.heartbeat_at)).describe(move |text| {
        let (count, total) = (affected.len(), evidence.instances.len());
        let running = format!("{} {} running", format_names(&affected), is_or_are(count));
        let it = agree(count, "it", "them");
        let are_all_expired =
            total > 1 && evidence.instances.iter().all(|instance| evidence.is_expired_everywhere(instance));
        if let Some(age) = first.late_heartbeat_age() {
            let time_left = format_age(timeout.saturating_sub(age));
            text.state(format!("{running}, but {} heartbeats are late.", agree(count, "its", "their")));
            text.state(format!("The ring marks {it} UNHEALTHY in {time_left}."));
        } else if are_all_expired && count < total {
            text.state(format!("{running}, but all {total} ingesters show as UNHEALTHY."));
        } else {
            text.state(format!("{running}, but the ring has no recent heartbeat from {it}."));
            text.state(format!("The ring shows {it} as UNHEALTHY."));
        }
        // A process's own copy of the ring has every heartbeat that it wrote.
        let mut own_ages = evidence.own_views(first).filter_map(|view| view.heartbeat_age(id));
        text.explain(if first.heartbeat_at - first.registered_at < 5 {
            "None has arrived since the ingester registered: either its heartbeat_period is 0, or it’s \
             longer than the heartbeat_timeout."
        } else if own_ages.any(|age| age < evidence.timeout_secs()) {
            "The ingester sends heartbeats, but gossip doesn’t deliver them to the others. Check port \
             7946."
        } else {
            "The ingester hasn’t sent a heartbeat lately. Either its heartbeat_period is too long for the \
             heartbeat_timeout, or it was paused, is short of CPU or has only just started."
        });
        if are_all_expired || count > 1 && count == total {
            text.explain(
                "All ingesters are affected, so check whether the store of the ring (Consul, etcd) is up.",
            );
        }
        text.warn(KEEP_ENTRY_WARNING);
    }))
}

/// They accept connections but don't respond: paused, short of CPU, or stuck. A lost node looks the same.
fn hung_processes<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let still_gets_requests = |instance: &InstanceEvidence| {
        evidence
            .views
            .iter()
            .any(|view| view.entry(&instance.id).is_some() && !view.marks_unhealthy(&instance.id))
    };
    let is_hung = |instance: &InstanceEvidence| {
        instance.connection_failure() == Some(RequestError::TimedOut)
            && (still_gets_requests(instance) || evidence.is_hung_entry_point(instance))
    };
    let hung = Some(evidence.instances_where(is_hung)).filter(|hung| !hung.is_empty())?;
    let worst = evidence.worst_if_down(InstanceEvidence::may_be_down)?;
    let do_pushes_fail = worst.outcome.push == Availability::Fails || evidence.log_failures.requests.pushes;
    let InstanceEvidence { id, heartbeat_at, .. } = hung[0];
    let step = DiagnosticStep::new(format!("See what {id} is doing"), Action::Describe.on(id))
        .then(Action::Usage.on(id));
    let diagnostic = Diagnostic::new(Kind::Hung, Verdict::Act, step).about(&hung).since(Some(*heartbeat_at));
    Some(diagnostic.describe(move |text| {
        let (ids, count) = (format_names(&hung), hung.len());
        let reasons =
            agree(count, "it is hung, or its node is down", "they are hung, or their nodes are down");
        // Without further evidence, the problem may be the connection from this machine.
        let doubt = if hung.iter().all(|instance| instance.is_down()) {
            ""
        } else {
            agree(count, ", or it can’t be reached from here", ", or they can’t be reached from here")
        };
        text.state(format!("{ids} {}: either {reasons}{doubt}.", not_responding_text(count)));
        if hung.iter().any(|instance| evidence.is_hung_entry_point(instance)) {
            text.state(format!("Requests that reach {} hang.", agree(count, "it", "them")));
            if hung.iter().all(|instance| evidence.census.is_running(&instance.id)) {
                text.fix = evidence.advice_to_replace(id);
            }
            if evidence.census.gets_requests_while_unready(id) == Some(true) {
                text.explain(format!("Its Service sends requests to {id} even while it isn’t ready."));
            }
        } else if !do_pushes_fail {
            text.explain(format!("Pushes don’t wait for {}.", agree(count, "it", "them")));
        }
        let runs = agree(count, "runs", "run");
        text.explain(format!("If {ids} also {runs} queries, those wait until they time out."));
        if let Some(time) = evidence.format_time_to_unhealthy(hung[0]) {
            text.explain(format!("The ring marks {id} UNHEALTHY in {time}."));
        }
    }))
}

impl ClusterEvidence<'_> {
    /// A hung pod ignores the signal to stop, and its Service may send it requests for all of its grace period.
    pub(crate) fn advice_to_replace(&self, pod: &str) -> String {
        let command = Action::Replace.on(pod).render(&self.environment);
        let command = command.map(|command| format!(": `{command}`")).unwrap_or_default();
        if self.census.is_being_deleted(pod) {
            format!(
                "Kubernetes is already waiting for {pod} to stop. If it has a volume, cut that short{command}. {RESTART_COST}"
            )
        } else {
            format!(
                "If it stays so, replace {pod}{command}. {RESTART_COST} Without a volume, give it its full grace period to flush."
            )
        }
    }

    /// Whether the instance has just restarted. Its entry keeps the old heartbeat until it joins again.
    pub(crate) fn is_rejoining(&self, instance: &InstanceEvidence) -> bool {
        (instance.late_heartbeat_age().is_some() || instance.is_marked_unhealthy())
            && self.own_views(instance).any(|view| view.process.readiness == Some(Readiness::NotYet))
    }

    /// Whether the pod isn't ready, and its Services are known to send it no requests then.
    pub(crate) fn is_out_of_service(&self, name: &str) -> bool {
        let census = &self.census;
        census.gets_requests_while_unready(name) == Some(false)
            && census.listed().any(|pod| pod.name == name && pod.is_unready)
    }

    pub(crate) fn is_expired_everywhere(&self, instance: &InstanceEvidence) -> bool {
        self.views.iter().all(|view| view.marks_unhealthy(&instance.id))
    }

    /// Whether clients may still be sent to it: the chart's Services include pods that aren't ready.
    pub(crate) fn is_hung_entry_point(&self, instance: &InstanceEvidence) -> bool {
        instance.connection_failure() == Some(RequestError::TimedOut)
            && self.census.is_running(&instance.id)
            && role::takes_pushes(&instance.id)
            && !self.is_out_of_service(&instance.id)
    }

    /// How much longer the ring shows a lost ingester as ACTIVE, formatted as a duration.
    pub(crate) fn format_time_to_unhealthy(&self, instance: &InstanceEvidence) -> Option<String> {
        let remaining_secs = self.timeout_secs() - self.heartbeat_age(instance)?;
        let is_predictable = self.skews.is_empty() && !instance.is_marked_unhealthy();
        (is_predictable && remaining_secs > 0).then(|| format_secs(remaining_secs))
    }
}
