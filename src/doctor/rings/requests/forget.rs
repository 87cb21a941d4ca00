//! Says when entries can be forgotten, and how.

use crate::cluster::access::request_error::RequestError;
use crate::cluster::command::Action;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::problem::Problem;
use crate::doctor::rings::wording::{MAX_NAMES, fetch_command, format_names};
use crate::dskit::ring::RingConfig;
use crate::loki::service::Availability;

impl ClusterEvidence<'_> {
    /// Suggests forgetting entries whose processes are known to be down, if requests would work without them.
    pub(crate) fn suggest_forget(&self) -> Option<Problem<'_>> {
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
        (worse.worst() != Availability::Fails).then_some(Problem::Forgettable { dead, after: worse })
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
