//! Findings that can't be decided yet, because they depend on processes that weren't queried or on settings
//! that no `/ring` response contains.

use std::collections::BTreeSet;
use std::time::Duration;

use super::facts::instances::InstanceEvidence;
use super::facts::overview::ClusterEvidence;
use super::facts::process_outcome;
use super::problem::{Problem, Unverified};
use super::requests::assessment::are_all_stopping;
use crate::dskit::ring::RingConfig;
use crate::loki::service::Availability;

impl ClusterEvidence<'_> {
    pub(super) fn check_unknown_replication_factor(&self) -> Option<Problem<'_>> {
        match self.instances.as_slice() {
            [instance] if !self.assumptions.is_factor_known => Some(Problem::SingleIngester(&instance.id)),
            _ => None,
        }
    }

    /// Whether there are several zones, and it isn't known whether zone awareness is on.
    pub(super) fn zones_may_matter(&self) -> bool {
        let zones = self.views.iter().flat_map(|view| view.page.zones());
        !self.assumptions.is_awareness_known && zones.into_iter().collect::<BTreeSet<_>>().len() > 1
    }

    pub(super) fn check_unknown_zone_awareness(&self) -> Option<Problem<'_>> {
        if !self.zones_may_matter() {
            return None;
        }
        // The outcomes with and without zone awareness, if they differ.
        let differing_outcomes = |is_lost: fn(&InstanceEvidence) -> bool| {
            let outcome_with = |zone_awareness_enabled: bool| {
                let config = RingConfig { zone_awareness_enabled, ..self.assumptions.ring.clone() };
                let worst = self.worst_outcome(|view| {
                    process_outcome::outcome_if_down(view, &config, &self.instances, is_lost)
                });
                worst.map(|worst| worst.outcome)
            };
            let (aware, unaware) = (outcome_with(true)?, outcome_with(false)?);
            // Ignore a difference that is too small to show in a percentage.
            let is_same = (aware.push, aware.query) == (unaware.push, unaware.query)
                && (aware.failing_share - unaware.failing_share).abs() < 0.000_5;
            (!is_same).then_some((aware, unaware))
        };
        let down = self.instances_where(InstanceEvidence::is_down);
        if let Some((aware, unaware)) =
            differing_outcomes(InstanceEvidence::is_down).filter(|_| !down.is_empty())
        {
            return Some(Problem::ZonesUnknown { down, suspects: Vec::new(), aware, unaware });
        }
        // Ingesters that are only suspected to be down matter if requests would then fail.
        let (aware, unaware) = differing_outcomes(InstanceEvidence::may_be_unreachable)?;
        let suspects = self.instances_where(|instance| !instance.is_down() && instance.may_be_down());
        let may_requests_fail = aware.worst().min(unaware.worst()) == Availability::Fails;
        (may_requests_fail && !suspects.iter().all(|instance| instance.is_starting()))
            .then_some(Problem::ZonesUnknown { down, suspects, aware, unaware })
    }

    /// Reports ingesters that weren't queried, if it would matter that they are down: requests would fail, or
    /// one more loss would break them.
    pub(super) fn check_unverified_ingesters(
        &self,
        current_availability: Availability,
    ) -> Option<Problem<'_>> {
        let unverified = self.instances_where(InstanceEvidence::is_unverified);
        if unverified.is_empty() {
            return None;
        }
        let worst_case = self.worst_if_down(|instance| !instance.is_responding)?.outcome.worst();
        if worst_case >= current_availability {
            return None;
        }
        let (missing, presumed_alive) = self
            .instances
            .iter()
            .partition::<Vec<_>, _>(|instance| instance.is_down() || instance.connection_failure().is_some());
        let max_age_secs = presumed_alive.iter().filter_map(|instance| self.heartbeat_age(instance)).max()?;
        let (down, unresponsive) = missing.into_iter().partition::<Vec<_>, _>(|instance| instance.is_down());
        let effect = self.worst_if_down(InstanceEvidence::may_be_unreachable);
        Some(Problem::Unverified(Unverified {
            last_seen: Duration::from_secs(max_age_secs.max(0) as u64),
            are_stopping: unresponsive.is_empty() && are_all_stopping(&down),
            may_fail: worst_case == Availability::Fails,
            effect: effect
                .filter(|worst| current_availability == Availability::NoSpare && !worst.harms_requests()),
            unverified,
            down,
            unresponsive,
        }))
    }
}
