//! Findings that can't be decided yet, because they depend on processes that weren't queried or on settings
//! that no `/ring` response contains.

use std::collections::BTreeSet;
use std::time::Duration;

use super::facts::instances::InstanceEvidence;
use super::facts::overview::ClusterEvidence;
use super::facts::process_outcome;
use super::facts::process_outcome::RequestOutcome;
use super::membership::transient::LEAVING_EXPLANATION;
use super::pods::next_step::step_for_lost_instance;
use super::requests::assessment::are_all_stopping;
use super::requests::service::FORGET_WARNING;
use super::wording::{
    all_instances_subject, describe_requests, fetch_all_rings_step, fetch_command, format_names,
    not_responding_text, staleness_caveat,
};
use super::{Finding, FindingKind, NextStep, ProcessEvidence, Verdict};
use crate::base::text::{format_short_percent, join_sentences};
use crate::base::time::{DurationStyle, format_age};
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::dskit::ring::RingConfig;
use crate::loki::service::Availability;

impl ClusterEvidence<'_> {
    /// Reports a ring with a single ingester if the replication factor is unknown.
    pub(super) fn check_unknown_replication_factor(&self) -> Option<Finding> {
        match self.instances.as_slice() {
            [instance] if !self.assumptions.is_factor_known => {
                Some(single_ingester_finding(instance, self.views.first().map(|view| view.process)))
            }
            _ => None,
        }
    }

    /// Whether there are several zones, and it isn't known whether zone awareness is on.
    pub(super) fn zones_may_matter(&self) -> bool {
        let zones = self.views.iter().flat_map(|view| view.page.zones());
        !self.assumptions.is_awareness_known && zones.into_iter().collect::<BTreeSet<_>>().len() > 1
    }

    /// Reports lost ingesters whose effect on requests depends on zone awareness, if that setting is unknown.
    pub(super) fn check_unknown_zone_awareness(&self) -> Option<Finding> {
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
        let Some((aware, unaware)) =
            differing_outcomes(InstanceEvidence::is_down).filter(|_| !down.is_empty())
        else {
            let (aware, unaware) = differing_outcomes(InstanceEvidence::may_be_unreachable)?;
            return self.suspected_zone_loss_finding(&down, &aware, &unaware);
        };
        let loss_text = self.describe_lost(&down);
        let (aware_text, unaware_text) = (describe_requests(&aware), describe_requests(&unaware));
        let consequence = match aware.worst().max(unaware.worst()) {
            Availability::Fails
                if aware.query == unaware.query
                    && let Some(share_range) = format_failing_share_range(&aware, &unaware) =>
            {
                match aware.query {
                    Availability::Fails => format!("Queries fail, and pushes fail for {share_range}."),
                    Availability::NoSpare => {
                        format!("Pushes fail for {share_range}. Queries work, but one more loss breaks them.")
                    }
                    Availability::Works => format!("Pushes fail for {share_range}, but queries work."),
                }
            }
            _ => format!("If zone awareness is on, {aware_text}. If it’s off, {unaware_text}."),
        };
        let finding = Finding::new(
            FindingKind::ZoneAwarenessUnknown,
            aware.worst().min(unaware.worst()).into(),
            Headline::from_sentences([loss_text, consequence]),
            format!(
                "{} To see whether zone awareness is on, check zone_awareness_enabled on /config.",
                self.explain_losses(&down)
            ),
            step_for_lost_instance(down[0]),
        );
        Some(finding.with_instances(&down).with_warning(FORGET_WARNING))
    }

    /// Reports ingesters that are only suspected to be down, if requests would then fail in a way that
    /// depends on the unknown zone awareness setting.
    fn suspected_zone_loss_finding(
        &self,
        down: &[&InstanceEvidence],
        aware: &RequestOutcome,
        unaware: &RequestOutcome,
    ) -> Option<Finding> {
        let maybe_down = self.instances_where(|instance| !instance.is_down() && instance.may_be_down());
        let may_requests_fail = aware.worst().min(unaware.worst()) == Availability::Fails;
        let first_suspect = maybe_down
            .first()
            .filter(|_| may_requests_fail && !maybe_down.iter().all(|instance| instance.is_starting()))?;
        let request_text = match format_failing_share_range(aware, unaware) {
            Some(share_range)
                if aware.query == Availability::Fails && unaware.query == Availability::Fails =>
            {
                format!("queries fail, and pushes fail for {share_range}")
            }
            _ => format!(
                "what works depends on zone awareness. If it’s on, {}. If it’s off, {}",
                describe_requests(aware),
                describe_requests(unaware)
            ),
        };
        let lost: Vec<_> = down.iter().chain(&maybe_down).copied().collect();
        let finding = Finding::new(
            FindingKind::ZoneAwarenessUnknown,
            Verdict::Act,
            self.uncertain_headline(down, &maybe_down, &request_text, true),
            format!(
                "{} To see which applies, check zone_awareness_enabled on /config.",
                self.explain_losses(&lost)
            ),
            step_for_lost_instance(first_suspect),
        );
        Some(finding.with_instances(&lost).with_warning(FORGET_WARNING))
    }

    /// Reports ingesters that weren't queried, if it would matter that they are down: requests would fail, or
    /// one more loss would break them.
    pub(super) fn check_unverified_ingesters(&self, current_availability: Availability) -> Option<Finding> {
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
        let alive_text = self.describe_last_seen(&presumed_alive, missing.is_empty())?;
        let unverified_names = format_names(&unverified);
        let subject_and_verb = if unverified.len() == 1 { "it is" } else { "they are" };
        let no_response_text = match unverified.len() {
            1 => format!("There’s no ring page from {unverified_names}"),
            _ => format!("The ring pages of {unverified_names} are missing"),
        };
        let (down, unresponsive) = missing.into_iter().partition::<Vec<_>, _>(|instance| instance.is_down());
        let are_stopping = unresponsive.is_empty() && are_all_stopping(&down);
        let (verdict, headline, next_step) = match down.first().or(unresponsive.first()) {
            None if worst_case != Availability::Fails => {
                let headline = Headline::new(
                    "Nothing in the ring stops pushes or queries.",
                    &format!(
                        "{no_response_text}. If {subject_and_verb} down, one more loss breaks pushes and queries."
                    ),
                );
                (Verdict::CantTell, headline, fetch_all_rings_step())
            }
            None => {
                // If most ingesters responded, name those that weren't queried.
                let are_few_unverified = unverified.len() * 2 < self.instances.len();
                let unqueried_note =
                    are_few_unverified.then(|| format!("{no_response_text}, which may be down."));
                let closing_sentences = [alive_text, staleness_caveat(presumed_alive.len(), "ingester")];
                (
                    Verdict::CantTell,
                    Headline::from_sentences(unqueried_note.into_iter().chain(closing_sentences)),
                    fetch_all_rings_step(),
                )
            }
            Some(first_lost) => {
                let effect = self
                    .worst_if_down(InstanceEvidence::may_be_unreachable)
                    .filter(|worst| current_availability == Availability::NoSpare && !worst.harms_requests())
                    .map(|worst| format!("If that still holds, {}.", worst.describe()));
                let headline = Headline::from_sentences(
                    self.describe_missing(&down, &unresponsive).into_iter().chain([alive_text]).chain(effect),
                );
                (
                    if are_stopping { Verdict::Wait } else { Verdict::NoSpare },
                    headline,
                    step_for_lost_instance(first_lost),
                )
            }
        };
        // With `CantTell`, the first step already asks for the missing `/ring` responses.
        let paste_hint = match verdict {
            Verdict::CantTell => String::new(),
            _ => format!(" To be sure, also paste /ring of {unverified_names}."),
        };
        let finding = Finding::new(
            FindingKind::Unverified,
            verdict,
            headline,
            join_sentences([
                if are_stopping { LEAVING_EXPLANATION } else { "" },
                &*format!(
                    "A ring takes {} to notice that an ingester is down. Pushes and queries may fail before that.{paste_hint}",
                    DurationStyle::Exact.format(self.assumptions.ring.heartbeat_timeout)
                ),
            ]),
            next_step,
        );
        Some(finding.with_instances(down.iter().chain(&unresponsive)))
    }

    /// One sentence for the ingesters that are down, and one for those that only fail to respond.
    fn describe_missing(
        &self,
        down: &[&InstanceEvidence],
        unresponsive: &[&InstanceEvidence],
    ) -> Vec<String> {
        let loss_text = (!down.is_empty()).then(|| self.describe_lost(down));
        let unresponsive_text = (!unresponsive.is_empty())
            .then(|| self.describe_subset(unresponsive, not_responding_text(unresponsive.len())));
        loss_text.into_iter().chain(unresponsive_text).collect()
    }

    /// Returns a sentence that says how long ago the ingesters in `alive` were last known to be running.
    /// `is_whole_ring` means that the ring has no other ingesters.
    fn describe_last_seen(&self, alive: &[&InstanceEvidence], is_whole_ring: bool) -> Option<String> {
        let attribution = match self.views.as_slice() {
            [view] => format!("according to {}", view.name),
            views => format!("according to {} ring pages", views.len()),
        };
        let max_age_secs = alive.iter().filter_map(|instance| self.heartbeat_age(instance)).max()?;
        let age_text = format_age(Duration::from_secs(max_age_secs.max(0) as u64));
        let count = alive.len();
        let subject = match (is_whole_ring, count) {
            (true, _) => all_instances_subject(count, "ingester", "ingesters"),
            (false, 1) => "The other".to_owned(),
            (false, _) => "The others".to_owned(),
        };
        let verb = if count == 1 { "was" } else { "were" };
        Some(format!("{subject} {verb} alive {age_text} ago, {attribution}."))
    }
}

/// Formats the share of streams whose pushes fail as a range, from the better to the worse of the two zone
/// awareness settings. Returns `None` unless some pushes fail with both settings.
fn format_failing_share_range(aware: &RequestOutcome, unaware: &RequestOutcome) -> Option<String> {
    let shares =
        [aware.failing_share.min(unaware.failing_share), aware.failing_share.max(unaware.failing_share)];
    let [min, max] = shares.map(|share| format_short_percent(share * 100.0));
    (shares[0] > 0.0 && aware.is_share_known).then(|| format!("{min} to {max} of the streams"))
}

fn single_ingester_finding(instance: &InstanceEvidence, process: Option<&ProcessEvidence>) -> Finding {
    Finding::new(
        FindingKind::SingleIngester,
        Verdict::CantTell,
        Headline::new(
            format!("{} is the only ingester.", instance.id),
            "That’s fine with replication_factor 1. With 3, all pushes and queries fail.",
        ),
        "A ring page doesn’t show the replication factor.",
        NextStep::with_command(
            "See the replication factor",
            fetch_command(process, Action::ReplicationFactor),
        ),
    )
}
