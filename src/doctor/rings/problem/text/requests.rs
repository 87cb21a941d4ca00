//! Words the problems that decide, or leave open, whether pushes and queries work.

use super::{Class, KEEP_ENTRY_WARNING, finding};
use crate::base::text::{format_short_percent, join_sentences};
use crate::base::time::{DurationStyle, format_age};
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome::RequestOutcome;
use crate::doctor::rings::pods::next_step::{grpc_port, grpc_port_step, step_for_lost_instance};
use crate::doctor::rings::problem::Unverified;
use crate::doctor::rings::requests::service::FORGET_WARNING;
use crate::doctor::rings::wording::{
    LEAVING_EXPLANATION, agree, all_instances_subject, describe_requests, fetch_all_rings_step,
    fetch_command, format_names, not_responding_text, staleness_caveat,
};
use crate::doctor::rings::{Finding, NextStep};
use crate::dskit::ring::InstanceState;
use crate::loki::service::Availability;

impl ClusterEvidence<'_> {
    pub(super) fn unverified(&self, class: Class, facts: &Unverified<'_>) -> Finding {
        let Unverified { unverified, down, unresponsive, .. } = facts;
        let names = format_names(unverified);
        let first_lost = down.first().or(unresponsive.first());
        let headline = match first_lost {
            Some(_) => self.unverified_after_losses(facts),
            None => self.unverified_without_losses(facts),
        };
        let timeout = DurationStyle::Exact.format(self.assumptions.ring.heartbeat_timeout);
        let why = join_sentences([
            if facts.are_stopping { LEAVING_EXPLANATION } else { "" },
            &format!(
                "A ring takes {timeout} to notice that an ingester is down. Pushes and queries may fail before that."
            ),
            // Without a loss, the first step already asks for the missing `/ring` responses.
            &first_lost.map(|_| format!("To be sure, also paste /ring of {names}.")).unwrap_or_default(),
        ]);
        let step = first_lost.map_or_else(fetch_all_rings_step, |lost| step_for_lost_instance(lost));
        finding(class, headline, why, step).with_instances(down.iter().chain(unresponsive))
    }

    fn unverified_without_losses(&self, facts: &Unverified<'_>) -> Headline {
        let (names, count, total) =
            (format_names(&facts.unverified), facts.unverified.len(), self.instances.len());
        let no_page = match count {
            1 => format!("There’s no ring page from {names}"),
            _ => format!("The ring pages of {names} are missing"),
        };
        if !facts.may_fail {
            let subject = agree(count, "it is", "they are");
            let risk = format!("{no_page}. If {subject} down, one more loss breaks pushes and queries.");
            return Headline::new("Nothing in the ring stops pushes or queries.", &risk);
        }
        // If most ingesters responded, name those that weren't queried.
        let note = (count * 2 < total).then(|| format!("{no_page}, which may be down."));
        let alive =
            self.describe_last_seen(&all_instances_subject(total, "ingester", "ingesters"), total, facts);
        Headline::from_sentences(note.into_iter().chain([alive, staleness_caveat(total, "ingester")]))
    }

    fn unverified_after_losses(&self, facts: &Unverified<'_>) -> Headline {
        let Unverified { down, unresponsive, effect, .. } = facts;
        let alive_count = self.instances.len() - down.len() - unresponsive.len();
        let state = not_responding_text(unresponsive.len());
        let sentences = [
            (!down.is_empty()).then(|| self.describe_lost(down)),
            (!unresponsive.is_empty()).then(|| self.describe_subset(unresponsive, state)),
            Some(self.describe_last_seen(agree(alive_count, "The other", "The others"), alive_count, facts)),
            effect.as_ref().map(|worst| format!("If that still holds, {}.", worst.describe())),
        ];
        Headline::from_sentences(sentences.into_iter().flatten())
    }

    fn describe_last_seen(&self, subject: &str, count: usize, facts: &Unverified<'_>) -> String {
        let source = match self.views.as_slice() {
            [view] => view.name.clone(),
            views => format!("{} ring pages", views.len()),
        };
        let (verb, age) = (agree(count, "was", "were"), format_age(facts.last_seen));
        format!("{subject} {verb} alive {age} ago, according to {source}.")
    }

    pub(super) fn single_ingester(&self, class: Class, id: &str) -> Finding {
        let consequence = "That’s fine with replication_factor 1. With 3, all pushes and queries fail.";
        let headline = Headline::new(format!("{id} is the only ingester."), consequence);
        let command = fetch_command(self.views.first().map(|view| view.process), Action::ReplicationFactor);
        let step = NextStep::with_command("See the replication factor", command);
        finding(class, headline, "A ring page doesn’t show the replication factor.", step)
    }

    pub(super) fn losses_by_zones(
        &self,
        class: Class,
        down: &[&InstanceEvidence],
        aware: &RequestOutcome,
        unaware: &RequestOutcome,
    ) -> Finding {
        let (aware_text, unaware_text) = (describe_requests(aware), describe_requests(unaware));
        let consequence = match aware.worst().max(unaware.worst()) {
            Availability::Fails
                if aware.query == unaware.query
                    && let Some(share_range) = format_failing_share_range(aware, unaware) =>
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
        let headline = Headline::new(self.describe_lost(down), &consequence);
        let hint = "To see whether zone awareness is on, check zone_awareness_enabled on /config.";
        let why = format!("{} {hint}", self.explain_losses(down));
        finding(class, headline, why, step_for_lost_instance(down[0]))
            .with_instances(down)
            .with_warning(FORGET_WARNING)
    }

    pub(super) fn suspects_by_zones(
        &self,
        class: Class,
        down: &[&InstanceEvidence],
        suspects: &[&InstanceEvidence],
        aware: &RequestOutcome,
        unaware: &RequestOutcome,
    ) -> Finding {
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
        let (headline, lost) =
            (self.uncertain_headline(down, suspects, &request_text, true), [down, suspects].concat());
        let hint = "To see which applies, check zone_awareness_enabled on /config.";
        let why = format!("{} {hint}", self.explain_losses(&lost));
        finding(class, headline, why, step_for_lost_instance(suspects[0]))
            .with_instances(lost)
            .with_warning(FORGET_WARNING)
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

pub(super) fn forgettable(class: Class, dead: &[&InstanceEvidence], after: &RequestOutcome) -> Finding {
    let ids = format_names(dead);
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
    let headline = format!(
        "Forget the {entry_noun} of {ids} on /ring only if {pods_phrase} gone for good. After that, {}.",
        describe_requests(after)
    );
    let step = NextStep::with_command("Make sure that no pod is about to come back", Action::ListPods);
    finding(class, headline, format!("{explanation}{leaving_note}"), step).with_instances(dead)
}

pub(super) fn grpc_port_closed(class: Class, cut_off: &[&InstanceEvidence]) -> Finding {
    let (ids, count, port) = (format_names(cut_off), cut_off.len(), grpc_port(cut_off[0]));
    // Only a response proves that a process is running. A heartbeat may come from a clock that is ahead.
    let state = if cut_off.iter().all(|instance| instance.is_responding) {
        agree(count, "is running", "are running")
    } else {
        agree(count, "sends heartbeats", "send heartbeats")
    };
    let headline =
        format!("{ids} {state}, but requests can’t reach {} gRPC port.", agree(count, "its", "their"));
    let why = format!(
        "Heartbeats use another port, so the ring still looks healthy. The log shows that connections to port {port} \
         fail. Check network policies, firewalls and the service mesh."
    );
    finding(class, headline, why, grpc_port_step(cut_off[0]))
        .with_instances(cut_off)
        .with_warning(KEEP_ENTRY_WARNING)
}
