//! Says when entries can be forgotten, and how.

use crate::cluster::access::request_error::RequestError;
use crate::cluster::command::Action;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::wording::{MAX_NAMES, describe_requests, fetch_command, format_names};
use crate::doctor::rings::{Finding, FindingKind, NextStep, Verdict};
use crate::dskit::ring::{InstanceState, RingConfig};
use crate::loki::service::Availability;

impl ClusterEvidence<'_> {
    /// Suggests forgetting entries whose processes are known to be down, if requests would work without them.
    pub(crate) fn suggest_forget(&self) -> Option<Finding> {
        let is_dead = |instance: &InstanceEvidence| {
            instance.connection_failure() == Some(RequestError::Refused)
                && instance.is_down()
                && instance.is_marked_unhealthy()
                && !instance.is_scaled_away()
        };
        let dead = self.instances_where(is_dead);
        let is_needless = dead.is_empty() || self.shows_partitions();
        if is_needless
            || self.worst_if_down(InstanceEvidence::is_down)?.outcome.worst() != Availability::Fails
        {
            return None;
        }
        // Ingesters that weren't queried may also have died, so they count as down here.
        let outcome_after = |zone_awareness_enabled: bool| {
            let ring = RingConfig { zone_awareness_enabled, ..self.assumptions.ring.clone() };
            let view_outcome = |view: &ProcessView<'_>| {
                process_outcome::outcome_after_forgetting(
                    view,
                    &ring,
                    &self.instances,
                    |instance| !instance.is_responding,
                    is_dead,
                )
            };
            self.worst_outcome(view_outcome).map(|worst| worst.outcome)
        };
        let as_configured = outcome_after(self.assumptions.ring.zone_awareness_enabled)?;
        let with_zones = if self.zones_may_matter() { outcome_after(true)? } else { as_configured };
        let worse = if with_zones.worst() < as_configured.worst() { with_zones } else { as_configured };
        if worse.worst() == Availability::Fails {
            return None;
        }
        let ids = format_names(&dead);
        let (entry_noun, pods_phrase, explanation) = match dead.len() {
            1 => (
                "entry",
                "its pod is",
                "Nothing is listening on its address, and its heartbeats have stopped. The other ingesters take over its streams. \
                 Logs that only this ingester held are lost unless its disk comes back.",
            ),
            count => (
                "entries",
                if count == 2 { "both pods are" } else { "all of these pods are" },
                "Nothing is listening on their addresses, and their heartbeats have stopped. The other ingesters take over their \
                 streams. Logs that only these ingesters held are lost unless their disks come back.",
            ),
        };
        let is_leaving = dead.iter().any(|instance| instance.state == InstanceState::Leaving);
        let leaving_note = if is_leaving { " During a rollout, leave LEAVING entries alone." } else { "" };
        let finding = Finding::new(
            FindingKind::Forgettable,
            Verdict::Act,
            format!(
                "Forget the {entry_noun} of {ids} on /ring only if {pods_phrase} gone for good. After that, {}.",
                describe_requests(&worse)
            ),
            format!("{explanation}{leaving_note}"),
            NextStep::with_command("Make sure that no pod is about to come back", Action::ListPods),
        );
        Some(finding.with_instances(&dead))
    }

    /// How to forget the entries of pods that were scaled away. `None` if there are none, or with Kafka, where
    /// a partition needs an owner whether or not the entry is there.
    pub(crate) fn how_to_forget_scaled_away(&self) -> Option<String> {
        let gone = self.instances_where(InstanceEvidence::is_scaled_away);
        if gone.is_empty() || self.shows_partitions() {
            return None;
        }
        let via = self.views.first().map(|view| view.process);
        let commands = gone
            .iter()
            .take(MAX_NAMES)
            .map(|instance| format!("`{}`", fetch_command(via, Action::Forget).with_instance(&instance.id)));
        Some(format!(
            "If so, forget {}: click Forget on /ring of a running pod, or run {}. Loki answers with a redirect (302), so the \
             command may print an error and exit with 1 although it worked: check /ring. If it wasn’t on purpose, scale up \
             again: the volumes may hold logs that weren’t flushed.",
            format_names(&gone),
            commands.collect::<Vec<_>>().join(" and ")
        ))
    }
}
