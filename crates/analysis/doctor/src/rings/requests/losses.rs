//! Words the evidence that ingesters are lost.

use ringside_cluster::access::request_error::RequestError;
use ringside_engine::base::text::{capitalize, format_list, is_or_are};
use ringside_engine::base::time::format_heartbeat_age;
use ringside_engine::dskit::ring::InstanceState;
use ringside_finding::{Finding, RESTART_COST};

use crate::rings::facts::instances::{DownEvidence, InstanceEvidence};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::pods::reasons::down_reason;
use crate::rings::wording::{MAX_NAMES, agree, format_names, not_responding_text};

impl ClusterEvidence<'_> {
    /// The last heartbeat of any of them, unless clocks differ.
    pub(crate) fn lost_since(&self, lost: &[&InstanceEvidence]) -> Option<i64> {
        self.skews.is_empty().then(|| lost.iter().map(|instance| instance.heartbeat_at).max())?
    }

    /// States that some ingesters may be down, and the `effect` that this would have.
    pub(super) fn state_suspects(
        &self,
        text: &mut Finding,
        down: &[&InstanceEvidence],
        suspects: &[&InstanceEvidence],
        effect: &str,
        is_harmful: bool,
    ) {
        let (ids, count) = (format_names(suspects), suspects.len());
        if !down.is_empty() {
            text.state(self.describe_lost(down));
        }
        if suspects.iter().all(|instance| instance.is_starting()) {
            text.state(format!("{ids} {} starting.", is_or_are(count)));
            text.state(format!("If {} no requests yet, {effect}.", agree(count, "it takes", "they take")));
            return;
        }
        let are_unresponsive = suspects.iter().all(|instance| instance.connection_failure().is_some());
        let state = if are_unresponsive { not_responding_text(count) } else { "may be down" };
        if are_unresponsive && !down.is_empty() {
            text.brief = self.describe_subset(&[down, suspects].concat(), "are down or not responding");
        }
        text.state(if down.is_empty() {
            self.describe_subset(suspects, state)
        } else {
            format!("{ids} {state}.")
        });
        if self.log_failures.do_requests_fail() {
            return text.state(format!("{}.", capitalize(effect)));
        }
        let it_is = agree(count, "it is", "they are");
        let conjunction = if is_harmful { "If" } else { "Even if" };
        let also = if down.is_empty() { "" } else { "also " };
        text.state(format!("{conjunction} {it_is} {also}down, {effect}."));
        // Only a request would show whether it is hung.
        if !are_unresponsive {
            text.state(format!("If {it_is} hung, queries time out."));
        }
    }

    /// Gives the evidence that these ingesters are lost, and says what happens next.
    pub(super) fn explain_losses(&self, text: &mut Finding, lost: &[&InstanceEvidence]) {
        for instance in lost.iter().take(MAX_NAMES) {
            let evidence = describe_down_evidence(instance);
            text.explain(match self.format_time_to_unhealthy(instance) {
                Some(time_left) => format!("{evidence}; the ring marks it UNHEALTHY in {time_left}."),
                None => format!("{evidence}."),
            });
            if instance.down_evidence.contains(&DownEvidence::Leaving) {
                text.explain("With unregister_on_shutdown off, its entry stays.");
            }
        }
        let (unhealthy, others): (Vec<&InstanceEvidence>, _) =
            lost.iter().partition(|it| it.is_marked_unhealthy());
        let active = others.iter().filter(|instance| instance.state == InstanceState::Active);
        let active: Vec<_> =
            active.filter(|instance| instance.logged_connection_failure().is_some()).collect();
        if !active.is_empty() {
            let (names, shows) = (format_names(&active), agree(active.len(), "shows", "show"));
            text.explain(format!("{names} still {shows} as ACTIVE, because the ring only sees heartbeats."));
        }
        // A pod that merely can't be reached from here must not be restarted, so it has to be UNHEALTHY too.
        let hung: Vec<_> =
            unhealthy.iter().filter(|it| it.connection_failure() == Some(RequestError::TimedOut)).collect();
        if hung.is_empty() {
            return;
        }
        let condition = if hung.iter().all(|instance| self.census.is_running(&instance.id)) {
            format!("Kubernetes shows {} as running, so", format_names(&hung))
        } else {
            format!("If Kubernetes shows {} as running,", format_names(&hung))
        };
        let it_is = agree(hung.len(), "it’s", "they’re");
        let pods = agree(hung.len(), "that pod", "those pods, one at a time");
        text.explain(format!(
            "{condition} {it_is} probably hung or cut off: check the network first, then restart only \
             {pods}. {RESTART_COST}"
        ));
    }
}

/// Describes the evidence that an ingester is down: `loki-3 refuses connections and is gone from memberlist`.
fn describe_down_evidence(instance: &InstanceEvidence) -> String {
    let heartbeat_age = instance.late_heartbeat_age().map(format_heartbeat_age);
    let phrases: Vec<_> =
        instance.down_evidence.iter().filter_map(|it| evidence_phrase(it, instance)).collect();
    let (id, was_leaving) = (&instance.id, instance.down_evidence.contains(&DownEvidence::Leaving));
    let subject = if was_leaving { format!("{id} was shutting down. Now it") } else { id.to_string() };
    let sentence = format!("{subject} {}", format_list(&phrases));
    match heartbeat_age {
        Some(age) if phrases.is_empty() => {
            format!("{id} sent its last heartbeat {age} ago, so the next one is overdue")
        }
        Some(age) => format!("{sentence}. Its last heartbeat was {age} ago, so the next one is overdue"),
        None => sentence,
    }
}

/// Describes one piece of evidence as the predicate of a sentence, such as `refuses connections`.
fn evidence_phrase(evidence: &DownEvidence, instance: &InstanceEvidence) -> Option<String> {
    Some(match evidence {
        DownEvidence::LateHeartbeat(_) | DownEvidence::Leaving => return None,
        // The log adds nothing if the request for the ring was refused as well.
        DownEvidence::ConnectionsFail(true)
            if instance.connection_failure() == Some(RequestError::Refused) =>
        {
            return None;
        }
        DownEvidence::Unresponsive(_) if let Some(pod) = &instance.down_pod => {
            format!("is down ({})", down_reason(pod))
        }
        DownEvidence::Unresponsive(RequestError::Refused) => "refuses connections".to_owned(),
        DownEvidence::Unresponsive(_) => "isn’t responding".to_owned(),
        DownEvidence::ScaledAway => "isn’t in the list of pods".to_owned(),
        DownEvidence::ConnectionsFail(_) if instance.may_only_lack_grpc_port() => {
            "served its ring before connections to its gRPC port failed (see the log), so it may be running \
             behind a closed port"
                .to_owned()
        }
        DownEvidence::ConnectionsFail(true) => "refuses connections (see the log)".to_owned(),
        DownEvidence::ConnectionsFail(false) => "doesn’t accept connections (see the log)".to_owned(),
        DownEvidence::Stopping => "is stopping".to_owned(),
        DownEvidence::Starting => "is starting".to_owned(),
        DownEvidence::NotInMemberlist => "is gone from memberlist".to_owned(),
        DownEvidence::Unhealthy(age) => format!("sent its last heartbeat {} ago", format_heartbeat_age(*age)),
    })
}
