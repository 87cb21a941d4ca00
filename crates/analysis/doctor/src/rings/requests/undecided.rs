//! What can't be decided yet, because it depends on processes that weren't queried or on settings that no
//! `/ring` response contains.

use std::collections::BTreeSet;

use ringside_cluster::command::Action;
use ringside_engine::base::sort;
use ringside_engine::base::text::{capitalize, format_short_percent};
use ringside_engine::base::time::DurationStyle;
use ringside_engine::dskit::ring::InstanceState;
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::process_outcome::RequestOutcome;
use crate::rings::pods::next_step::step_for_lost_instance;
use crate::rings::requests::assessment::are_all_stopping;
use crate::rings::wording::{
    FORGET_WARNING, LEAVING_EXPLANATION, agree, all_instances_subject, describe_requests,
    fetch_all_rings_step, fetch_command, format_heartbeat_secs, format_names, not_responding_text,
    requests_at_risk, staleness_caveat, with_forget_cost,
};
use crate::role::workload_of;

pub(super) fn single_ingester<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let ([instance], false) = (&evidence.instances[..], evidence.assumptions.is_factor_known) else {
        return None;
    };
    let command = fetch_command(evidence.views.first().map(|view| view.process), Action::ReplicationFactor);
    // A proxy that only forwards the ring has no /config either.
    let step = if evidence.census.is_polled {
        DiagnosticStep::in_words(
            "Choose the replication factor beside the ring, or let this page read /metrics, which has it",
        )
    } else {
        DiagnosticStep::new("See the replication factor", command)
    };
    Some(Diagnostic::new(Kind::SingleIngester, Verdict::CantTell, step).describe(|text| {
        text.state(format!("{} is the only ingester.", instance.id));
        text.state("That’s fine with replication_factor 1. If the factor is 3, all pushes and queries fail.");
        text.explain("A ring page doesn’t show the replication factor.");
    }))
}

/// A ring in memory can't show the other pods of a workload, but a list does.
pub(super) fn unasked_twins<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let [instance] = &evidence.instances[..] else { return None };
    let is_twin = |name: &&String| ***name != *instance.id && workload_of(name) == workload_of(&instance.id);
    let running = evidence.census.listed().filter(|pod| pod.is_down.is_none());
    let twins: Vec<_> = running.map(|pod| &pod.name).filter(is_twin).collect();
    if twins.is_empty() || !evidence.has_ring_in_memory() {
        return None;
    }
    Some(Diagnostic::new(Kind::NoMemberlist, Verdict::CantTell, fetch_all_rings_step()).describe(|text| {
        text.state(format!(
            "{} keeps its ring in memory, so it can’t see {}.",
            instance.id,
            format_names(twins)
        ));
        text.state("If they share the pushes, each query misses some logs.");
    }))
}

/// Whether there are several zones, and it isn't known whether zone awareness is on.
pub(super) fn zones_may_matter(evidence: &ClusterEvidence<'_>) -> bool {
    let zones = evidence.views.iter().flat_map(|view| view.page.zones());
    !evidence.assumptions.is_awareness_known && zones.into_iter().collect::<BTreeSet<_>>().len() > 1
}

pub(super) fn unknown_zone_awareness<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    if !zones_may_matter(evidence) {
        return None;
    }
    // The outcomes with and without zone awareness, if they differ.
    let differing_outcomes = |is_lost: fn(&InstanceEvidence) -> bool| {
        let outcome_with = |is_aware| Some(evidence.worst_if(is_aware, is_lost, |_| false)?.outcome);
        let (aware, unaware) = (outcome_with(true)?, outcome_with(false)?);
        // Ignore a difference that is too small to show in a percentage.
        let is_same = (aware.push, aware.query) == (unaware.push, unaware.query)
            && (aware.failing_share - unaware.failing_share).abs() < 0.000_5;
        (!is_same).then_some((aware, unaware))
    };
    let down = evidence.instances_where(InstanceEvidence::is_down);
    let (suspects, (aware, unaware)) = match differing_outcomes(InstanceEvidence::is_down) {
        Some(outcomes) if !down.is_empty() => (Vec::new(), outcomes),
        _ => {
            let (aware, unaware) = differing_outcomes(InstanceEvidence::may_be_unreachable)?;
            let suspects = evidence.instances_where(|instance| !instance.is_down() && instance.may_be_down());
            // Ingesters that are only suspected to be down matter if requests would then fail.
            if aware.worst().min(unaware.worst()) != Availability::Fails
                || suspects.iter().all(|instance| instance.is_starting())
            {
                return None;
            }
            (suspects, (aware, unaware))
        }
    };
    let step = step_for_lost_instance(suspects.first().or(down.first())?);
    let lost = [&*down, &*suspects].concat();
    let verdict = aware.worst().min(unaware.worst()).into();
    Some(Diagnostic::new(Kind::ZoneAwarenessUnknown, verdict, step).about(&lost).describe(move |text| {
        let (on, off) = (describe_requests(&aware), describe_requests(&unaware));
        let either_way = describe_either_way(&aware, &unaware);
        if suspects.is_empty() {
            text.state(evidence.describe_lost(&down));
            text.state(match either_way {
                Some(effect) => format!("{}.", capitalize(&effect)),
                None => format!("If zone awareness is on, {on}. If it’s off, {off}."),
            });
        } else {
            let effect = either_way.unwrap_or_else(|| {
                format!("what works depends on zone awareness. If it’s on, {on}. If it’s off, {off}")
            });
            evidence.state_suspects(text, &down, &suspects, &effect, true);
        }
        evidence.explain_losses(text, &lost);
        text.explain("To see whether zone awareness is on, check zone_awareness_enabled on /config.");
        text.warn(&with_forget_cost(FORGET_WARNING, lost.len()));
    }))
}

/// The effect on requests, if zone awareness changes at most how many pushes fail.
fn describe_either_way(aware: &RequestOutcome, unaware: &RequestOutcome) -> Option<String> {
    let [on, off] = [aware, unaware].map(describe_requests);
    if on == off {
        return Some(on);
    }

    let mut shares = [aware.failing_share, unaware.failing_share];
    sort::by(&mut shares, f64::total_cmp);
    let [min, max] = shares.map(|share| format_short_percent(share * 100.0));
    let pushes = format!("pushes fail for {min} to {max} of the streams");
    (shares[0] > 0.0 && aware.is_share_known && aware.query == unaware.query).then(|| match aware.query {
        Availability::Fails => format!("queries fail, and {pushes}"),
        Availability::NoSpare => format!("{pushes}. Queries work, but one more loss breaks them"),
        Availability::Works => format!("{pushes}, but queries work"),
    })
}

/// Reports ingesters that weren't queried, if it would matter that they are down: requests would fail, or
/// one more loss would break them.
pub(super) fn unverified_ingesters<'a>(
    evidence: &'a ClusterEvidence<'a>,
    current_availability: Availability,
) -> Option<Diagnostic<'a>> {
    let unverified = evidence.instances_where(InstanceEvidence::is_unverified);
    if unverified.is_empty() {
        return None;
    }
    let worst_case = evidence.worst_if_down(|instance| !instance.is_responding)?.outcome.worst();
    if worst_case >= current_availability {
        return None;
    }
    let overdue = evidence.instances_where(|it| it.is_unverified() && it.late_heartbeat_age().is_some());
    let (missing, mut presumed_alive) = evidence
        .instances
        .iter()
        .partition::<Vec<_>, _>(|instance| instance.is_down() || instance.connection_failure().is_some());
    presumed_alive.retain(|instance| !instance.is_unverified() || instance.late_heartbeat_age().is_none());
    let max_age_secs = presumed_alive.iter().filter_map(|instance| evidence.heartbeat_age(instance)).max()?;
    let (down, unresponsive) = missing.into_iter().partition::<Vec<_>, _>(|instance| instance.is_down());
    let last_seen = move |subject: &str| {
        let source = describe_views(evidence);
        let age = format_heartbeat_secs(max_age_secs);
        let verb = agree(presumed_alive.len(), "was", "were");
        format!("{subject} {verb} alive {age} ago, according to {source}.")
    };
    let lost = [&*down, &*unresponsive, &*overdue].concat();
    let are_stopping = are_all_stopping(&lost);
    let (verdict, step) = match lost.first() {
        None => (Verdict::CantTell, fetch_all_rings_step()),
        Some(first) if lost.len() == overdue.len() => (Verdict::CantTell, step_for_lost_instance(first)),
        Some(first) if are_stopping => (Verdict::Wait, step_for_lost_instance(first)),
        Some(first) => (Verdict::NoSpare, step_for_lost_instance(first)),
    };
    Some(Diagnostic::new(Kind::Unverified, verdict, step).about(&lost).describe(move |text| {
        let (names, count, total) = (format_names(&unverified), unverified.len(), evidence.instances.len());
        if are_stopping {
            text.explain(LEAVING_EXPLANATION);
        }
        let timeout = DurationStyle::Exact.format(evidence.assumptions.ring.heartbeat_timeout);
        text.explain(format!(
            "A ring takes {timeout} to notice that an ingester is down. Pushes and queries may fail before \
             that."
        ));
        let no_page = match count {
            1 => format!("There’s no ring page from {names}"),
            _ => format!("The ring pages of {names} are missing"),
        };
        if !lost.is_empty() {
            if !down.is_empty() {
                text.state(evidence.describe_lost(&down));
            }
            if !unresponsive.is_empty() {
                text.state(evidence.describe_subset(&unresponsive, not_responding_text(unresponsive.len())));
            }
            if !overdue.is_empty() {
                text.state(evidence.describe_subset(
                    &overdue,
                    agree(overdue.len(), "has an overdue heartbeat", "have overdue heartbeats"),
                ));
                evidence.explain_losses(text, &overdue);
            }
            text.state(last_seen(agree(total - lost.len(), "The other", "The others")));
            if current_availability == Availability::NoSpare
                && let Some(worst) = evidence.worst_if_down(InstanceEvidence::may_be_unreachable)
                && !worst.harms_requests()
            {
                text.state(if evidence.census.watched.gateways.is_empty() {
                    format!("If that still holds, {}.", worst.describe())
                } else {
                    // A gateway may still send requests to a pod that is down.
                    format!(
                        "One more loss breaks {}.",
                        requests_at_risk(&worst.outcome, "pushes and queries")
                    )
                });
            }
            let verb = if evidence.census.is_polled { "watch" } else { "add" };
            return text.explain(format!("To be sure, also {verb} /ring of {names}."));
        }
        if looks_healthy(evidence) && evidence.census.watched.do_heartbeats_advance {
            text.brief = "The ring is healthy.".to_owned();
            text.state(text.brief.clone());
            text.state(evidence.describe_all_active());
            return text.state(match evidence.census.request_counts().map(|counts| counts.works()) {
                [true, true] => "Every heartbeat advances.",
                [true, false] => "Every heartbeat advances, but that doesn’t show whether queries work.",
                [false, true] => "Every heartbeat advances, but that doesn’t show whether pushes work.",
                [false, false] => "Every heartbeat advances, but that doesn’t show whether requests work.",
            });
        }
        if looks_healthy(evidence) {
            text.brief = format!("Looks healthy from {}.", describe_views(evidence));
        }
        if worst_case == Availability::Fails {
            // If most ingesters responded, name those that weren't queried.
            if count * 2 < total {
                text.state(format!("{no_page}, which may be down."));
            }
            text.state(last_seen(&all_instances_subject(total, "ingester", "ingesters")));
            text.state(staleness_caveat(total, "ingester"));
        } else {
            let subject = agree(count, "it is", "they are");
            text.state("Nothing in the ring stops pushes or queries.");
            text.state(format!("{no_page}. If {subject} down, one more loss breaks pushes and queries."));
        }
    }))
}

/// Whether everything that was read is as it should be.
fn looks_healthy(evidence: &ClusterEvidence<'_>) -> bool {
    !evidence.has_too_few_ingesters()
        && evidence.processes.iter().all(|process| !process.is_unresponsive())
        && evidence
            .instances
            .iter()
            .all(|it| it.state == InstanceState::Active && it.down_evidence.is_empty())
}

fn describe_views(evidence: &ClusterEvidence<'_>) -> String {
    match &evidence.views[..] {
        // Such a name is only that of a file.
        [view] if view.own_id.is_none() && view.process.host.is_none() && !evidence.census.is_polled => {
            "one ring page".to_owned()
        }
        [view] => view.name.clone(),
        views => format!("{} ring pages", views.len()),
    }
}
