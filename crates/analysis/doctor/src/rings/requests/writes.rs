//! What `/metrics` shows about pushes that Loki rejects, and about writes that don't reach an ingester.

use ringside_cluster::command::Action;
use ringside_cluster::writes::{Delivery, Rejections};
use ringside_engine::base::text::{format_count, format_short_percent};
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Stage, Verdict};

use crate::logs::catalogue::Catalogue;
use crate::logs::report::rejections::RATE_LIMIT_FIX;
use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::pods::next_step::{grpc_port, grpc_port_step};
use crate::rings::pods::reasons::is_crashing;
use crate::rings::wording::{KEEP_ENTRY_WARNING, STARVATION_NOTE, agree, format_names};

/// Loki's reason, what it means, and the entry of the catalogue that has the fix.
const REASONS: [(&str, &str, &str); 10] = [
    ("rate_limited", "a tenant is over its rate limit (ingestion_rate_mb)", "H42"),
    ("per_stream_rate_limit", "a stream is over its rate limit (per_stream_rate_limit)", "H42"),
    ("stream_limit", "a tenant has too many streams (max_global_streams_per_user)", "H42"),
    ("line_too_long", "lines are too long (max_line_size)", "H42"),
    ("max_label_names_per_series", "streams have too many labels (max_label_names_per_series)", "H42"),
    ("greater_than_max_sample_age", "lines are too old (reject_old_samples_max_age)", "H45"),
    ("too_far_behind", "lines are too far behind the newest of their stream", "H45"),
    ("out_of_order", "lines are out of order", "H45"),
    ("too_far_in_future", "lines are from the future", "H46"),
    (
        "disallowed_structured_metadata",
        "structured metadata is turned off (allow_structured_metadata)",
        "H92",
    ),
];

/// The catalogue's fix covers several limits, and the counter says which it is.
const STREAM_LIMIT_FIX: &str =
    "Use fewer label values, or raise max_global_streams_per_user for this tenant.";

pub(crate) fn add_to<'a>(evidence: &'a ClusterEvidence<'a>, found: &mut Vec<Diagnostic<'a>>) {
    if let Some(diagnostic) = rejected(evidence) {
        let [pushes, _] = evidence.census.request_counts();
        // A few failures that nothing explains mustn't hide the limit that rejects more.
        if diagnostic.verdict == Verdict::Act
            && pushes.rejected > pushes.failed
            && !evidence.has_too_few_ingesters()
        {
            for other in found.iter_mut().filter(|it| it.kind == Kind::Requests && it.subjects.is_empty()) {
                other.stage = Stage::Aside;
            }
        }
        found.push(diagnostic);
    }
    // A log has already shown it.
    if found.iter().any(|other| other.kind == Kind::GrpcPortClosed) {
        return;
    }
    if let Some(diagnostic) = unreached(evidence) {
        // The ring alone would call the requests fine, or their failure unexplained.
        if !evidence.has_too_few_ingesters() {
            found.retain(|other| other.kind != Kind::Requests || !other.subjects.is_empty());
        }
        found.push(diagnostic);
    }
}

fn rejected<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let traffic = evidence.census.traffic.as_ref()?;
    let rejections = evidence.rejections()?;
    let (verdict, stage) = if rejections.are_many() {
        (Verdict::Act, Stage::Installation)
    } else if rejections.may_be_many() {
        (Verdict::CantTell, Stage::Installation)
    } else {
        (Verdict::Healthy, Stage::Note)
    };
    let step = match rejections.reason {
        _ if verdict == Verdict::Healthy => DiagnosticStep::default(),
        // Loki may log nothing about these.
        _ if rejections.are_silent() => DiagnosticStep::in_words(
            "Find the tenant whose loki_discarded_samples_total grows, in Loki’s /metrics",
        ),
        Some(_) => {
            DiagnosticStep::new("Find the tenant, and the error that its client gets", Action::RejectedPushes)
        }
        None => DiagnosticStep::in_words("Read the error that a client gets"),
    };

    let mut diagnostic = Diagnostic::new(Kind::Rejected, verdict, step);
    diagnostic.stage = stage;
    Some(diagnostic.describe(move |text| describe_rejections(text, &rejections, traffic.seconds())))
}

fn describe_rejections(text: &mut Finding, rejections: &Rejections, seconds: u64) {
    let Rejections { pushes, all_pushes, reason, line_share, .. } = rejections;
    let share_of_lines =
        line_share.map(|share| format!("up to {} of the lines", format_short_percent(share * 100.0)));
    let is_silent = rejections.are_silent();
    let is_note = text.verdict == Verdict::Healthy;
    let verb = if is_silent { "discards" } else { "rejects" };
    let what = match rejections.share() {
        _ if rejections.spare_most_lines() || is_silent && is_note => "a few lines",
        _ if is_silent => share_of_lines.as_deref().unwrap_or("lines"),
        _ if is_note => "a few pushes",
        1.0.. if rejections.are_many() => "all pushes",
        _ => "some pushes",
    };
    let known = REASONS.iter().find(|(name, ..)| reason.as_deref() == Some(name));
    text.state(match (known, reason) {
        (Some((_, meaning, _)), _) => format!("Loki {verb} {what}, because {meaning}."),
        (None, Some(reason)) => format!("Loki {verb} {what}, with the reason {reason}."),
        (None, None) => format!("Loki {verb} {what}, and its metrics don’t say why."),
    });
    text.state(if is_silent {
        "A push can succeed without them, and then its client doesn’t send them again."
    } else {
        "The rejected lines are lost unless the clients send them again."
    });

    let pushes = format_count(*pushes);
    let all_pushes = format_count(*all_pushes);
    text.explain(format!("In {seconds} s, {pushes} of {all_pushes} pushes got a 4xx."));
    if let Some(share) = share_of_lines
        && (is_note || !is_silent)
    {
        text.explain(format!("Loki discarded {share}."));
    }
    text.explain("The ring isn’t the cause.");

    let catalogue = Catalogue::embedded();
    if let Some(entry) = known.and_then(|(.., id)| catalogue.index_of(id))
        && text.verdict.needs_attention()
    {
        text.fix = match reason.as_deref() {
            Some("stream_limit") => STREAM_LIMIT_FIX,
            Some("rate_limited") => RATE_LIMIT_FIX,
            _ => &catalogue.texts(entry).fix,
        }
        .to_owned();
    }
}

impl ClusterEvidence<'_> {
    pub(crate) fn rejections(&self) -> Option<Rejections> {
        let factor = self.assumptions.ring.replication_factor;
        let copies = if self.instances.is_empty() { factor } else { factor.min(self.instances.len()) };
        self.census.traffic.as_ref()?.rejections(copies)
    }

    /// What the rings predict for pushes and queries, without the ingesters that writes don't reach.
    pub(crate) fn predict_requests(&self, deliveries: &[Delivery]) -> Option<[Availability; 2]> {
        // With Kafka, the quorum of the ingesters doesn't decide.
        if self.shows_partitions() {
            return None;
        }
        let is_unreached =
            |id: &str| deliveries.iter().any(|delivery| delivery.is_unreached && delivery.id == id);
        let outcome = self.worst_if_down(|it| it.may_be_unreachable() || is_unreached(&it.id))?.outcome;
        Some([outcome.push, outcome.query])
    }
}

fn unreached<'a>(evidence: &'a ClusterEvidence<'a>) -> Option<Diagnostic<'a>> {
    let census = &evidence.census;
    let deliveries = evidence.deliveries();
    // The counters still have the writes that failed while it was down.
    let has_just_returned = |instance: &InstanceEvidence| {
        census.returning.contains(&*instance.id)
            || census.listed().any(|pod| *pod.name == *instance.id && is_crashing(pod))
            || census.watched.rollout.as_ref().is_some_and(|rollout| rollout.current.contains(&instance.id))
    };
    let instances_with = |test: fn(&&Delivery) -> bool| {
        let instances =
            deliveries.iter().filter(test).filter_map(|it| find_instance(&evidence.instances, &it.id));
        instances.filter(|it| !it.may_be_down() && !has_just_returned(it)).collect::<Vec<_>>()
    };
    let unreached = instances_with(|delivery| delivery.is_unreached);
    let mut senders = instances_with(|delivery| delivery.reaches_no_other);
    // Writes also fail everywhere if the other ingesters are down.
    if !evidence.log_failures.requests.pushes || evidence.instances.iter().any(InstanceEvidence::may_be_down)
    {
        senders.clear();
    }

    let step = match (unreached.first(), senders.first()) {
        (Some(instance), _) => grpc_port_step(instance),
        (None, sender) => DiagnosticStep::new(
            format!("See whether a NetworkPolicy keeps {} from the other ingesters", sender?.id),
            Action::ListNetworkPolicies,
        ),
    };
    let is_lost =
        |it: &InstanceEvidence| it.may_be_unreachable() || unreached.iter().any(|other| other.id == it.id);
    let predicted = evidence.worst_if_down(is_lost)?.outcome.push;
    let failing = evidence.log_failures.requests;
    let pushes = if failing.pushes { Availability::Fails } else { predicted };
    let verdict =
        if pushes == Availability::Fails || failing.queries { Verdict::Act } else { Verdict::NoSpare };

    let mut diagnostic = Diagnostic::new(Kind::GrpcPortClosed, verdict, step);
    diagnostic = diagnostic.about(if unreached.is_empty() { &senders } else { &unreached });
    diagnostic.stage = Stage::RootCause;
    Some(diagnostic.describe(move |text| {
        describe_unreached(text, &unreached, &senders);
        text.state(match pushes {
            Availability::Fails if !senders.is_empty() => format!("Pushes through {} fail.", format_names(&senders)),
            Availability::Fails => "Pushes fail.".to_owned(),
            Availability::NoSpare => "Pushes work, but one more loss breaks them.".to_owned(),
            Availability::Works => "Pushes work, but new lines get fewer copies.".to_owned(),
        });
        if failing.queries {
            text.state("Queries fail.");
        }
        for delivery in deliveries.iter().filter(|it| unreached.first().is_some_and(|first| *first.id == *it.id)) {
            let Delivery { id, sent, arrived, .. } = delivery;
            text.explain(format!("Loki’s counters show {sent} writes to {id}, of which {arrived} arrived."));
        }
        text.explain(format!(
            "Heartbeats use another port, so the ring still looks healthy. Check network policies, firewalls and the \
             service mesh for port {}.",
            unreached.iter().chain(&senders).next().map_or(0, |instance| grpc_port(instance))
        ));
        text.explain(STARVATION_NOTE);
        text.warn(KEEP_ENTRY_WARNING);
    }))
}

fn describe_unreached(text: &mut Finding, unreached: &[&InstanceEvidence], senders: &[&InstanceEvidence]) {
    let count = unreached.len();
    text.state(if count == 0 {
        format!("{} can’t reach the other ingesters.", format_names(senders))
    } else {
        format!(
            "{} {} running, but writes from other pods don’t reach {} gRPC port.",
            format_names(unreached),
            agree(count, "is", "are"),
            agree(count, "its", "their")
        )
    });
}
