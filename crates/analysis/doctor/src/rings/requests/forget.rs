//! Says when entries can be forgotten, and how.

use ringside_cluster::access::request_error::RequestError;
use ringside_cluster::command::Action;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use super::undecided::zones_may_matter;
use crate::rings::Check;
use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::wording::{
    MAX_NAMES, agree, describe_requests, fetch_command, format_names, with_forget_cost,
};

pub(crate) const CHECKS: &[Check] = &[forgettable];

/// Requests would work without the entries of processes that are known to be down.
fn forgettable<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let is_dead = |instance: &InstanceEvidence| {
        instance.connection_failure() == Some(RequestError::Refused)
            && instance.is_down()
            && instance.is_marked_unhealthy()
            && !instance.is_scaled_away()
    };
    let dead = evidence.instances_where(is_dead);
    let is_needless = dead.is_empty() || evidence.shows_partitions();
    if is_needless
        || evidence.worst_if_down(InstanceEvidence::is_down)?.outcome.worst() != Availability::Fails
    {
        return None;
    }
    // Ingesters that weren't queried may also have died, so they count as down here.
    let outcome_after =
        |is_zone_aware| Some(evidence.worst_if(is_zone_aware, |it| !it.is_responding, is_dead)?.outcome);
    let as_configured = outcome_after(evidence.assumptions.ring.zone_awareness_enabled)?;
    let with_zones = if zones_may_matter(evidence) { outcome_after(true)? } else { as_configured };
    let worse = if with_zones.worst() < as_configured.worst() { with_zones } else { as_configured };
    if worse.worst() == Availability::Fails {
        return None;
    }
    let step = DiagnosticStep::new("Make sure that no pod is about to come back", Action::ListPods);
    Some(Diagnostic::new(Kind::Forgettable, Verdict::Act, step).about(&dead).describe(move |text| {
        let (ids, entry) = (format_names(&dead), agree(dead.len(), "entry", "entries"));
        let pods = match dead.len() {
            1 => "its pod is",
            2 => "both pods are",
            _ => "all of these pods are",
        };
        text.state(format!("Forget the {entry} of {ids} on /ring only if {pods} gone for good."));
        text.state(format!("After that, {}.", describe_requests(&worse)));
        if dead.len() > 1 {
            text.state("Queries can lack recent lines until those pods return with their disks.");
        }
        text.explain(agree(
            dead.len(),
            "Nothing is listening on its address, and its heartbeats have stopped. The other ingesters take \
             over its streams. Logs that only this ingester held are lost unless its disk comes back.",
            "Nothing is listening on their addresses, and their heartbeats have stopped. The other \
             ingesters take over their streams. Keep the volumes: logs that only these ingesters held are lost \
             without them.",
        ));
        if dead.iter().any(|instance| instance.state == InstanceState::Leaving) {
            text.explain("During a rollout, leave LEAVING entries alone.");
        }
    }))
}

/// Tells the first diagnostic about pods that were scaled away how to forget their entries. With Kafka, a
/// partition needs an owner whether or not the entry is there.
pub(crate) fn add_fix<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut [Diagnostic<'a>]) {
    let is_gone =
        |id: &String| find_instance(&evidence.instances, id).is_some_and(InstanceEvidence::is_scaled_away);
    if !evidence.shows_partitions()
        && let Some(diagnostic) = found.iter_mut().find(|diagnostic| diagnostic.subjects.iter().any(is_gone))
    {
        diagnostic.add_detail(|text| {
            let gone = evidence.instances_where(InstanceEvidence::is_scaled_away);
            let forget = fetch_command(evidence.views.first().map(|view| view.process), Action::Forget);
            let commands = gone.iter().take(MAX_NAMES).map(|gone| forget.clone().with_instance(&gone.id));
            let commands: Vec<_> = commands.filter_map(|it| it.render(&evidence.environment)).collect();
            let advice = format!(
                "If so, forget {}: click Forget on /ring of a running pod, or run `{}`. Loki answers with a \
                 redirect (302), so the command may print an error and exit with 1 although it worked: check \
                 /ring. If it wasn’t on purpose, scale up again: the volumes may hold logs that weren’t \
                 flushed.",
                format_names(&gone),
                commands.join("` and `")
            );
            text.fix = with_forget_cost(&advice, gone.len());
        });
    }
}
