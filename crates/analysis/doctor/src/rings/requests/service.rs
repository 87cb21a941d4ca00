//! Reports whether pushes and queries work.

use std::collections::BTreeSet;

use ringside_cluster::access::request_error::RequestError;
use ringside_cluster::command::Action;
use ringside_engine::base::text::{capitalize, is_or_are, join_sentences};
use ringside_engine::base::time::{DurationStyle, format_age};
use ringside_engine::dskit::ring::push_quorum;
use ringside_engine::loki::service::{Availability, describe_failures};
use ringside_finding::{Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, Verdict};

use super::undecided;
use crate::rings::facts::instances::InstanceEvidence;
use crate::rings::facts::overview::{ClusterEvidence, WorstOutcome};
use crate::rings::facts::recent_logs::{EarlierFailure, FailingRequests, RecentLogFailures};
use crate::rings::heartbeats::clock::Isolation;
use crate::rings::membership::transient;
use crate::rings::pods::next_step::{progress_step, step_for_lost_instance};
use crate::rings::requests::assessment::{Assessment, Obstacles, Reason, are_all_stopping};
use crate::rings::wording::{
    FORGET_WARNING, LEAVING_EXPLANATION, SINGLE_PROCESS_ADVICE, agree, all_instances_subject,
    describe_states, fetch_all_rings_step, format_names, not_responding_text, requests_at_risk,
    with_forget_cost,
};
use crate::role;

/// If no ingester is lost and there is a `cause`, the effect on requests is added to that instead.
pub(crate) fn check<'a>(
    evidence: &'a ClusterEvidence<'a>,
    cause: Option<&mut Diagnostic<'a>>,
) -> Option<Diagnostic<'a>> {
    if let Some(found) = transient::none_ready(evidence).or_else(|| evidence.check_partition_availability()) {
        return Some(found);
    }
    // Once requests are seen to fail, unknown settings don't matter.
    if !evidence.log_failures.do_requests_fail()
        && let Some(found) = undecided::single_ingester(evidence)
            .or_else(|| undecided::unasked_twins(evidence))
            .or_else(|| undecided::unknown_zone_awareness(evidence))
    {
        return Some(found);
    }
    let assessment = evidence.assess_requests()?;
    if !assessment.do_requests_fail()
        && let Some(found) = undecided::unverified_ingesters(evidence, assessment.availability)
    {
        return Some(found);
    }
    if assessment.has_other_cause()
        && let Some(cause) = cause
    {
        let kind = cause.kind;
        cause.add_detail(move |text| {
            evidence.state_effect(text, kind, &assessment);
            evidence.add_warnings(text, &assessment);
        });
        return None;
    }
    let (reason, lost) = (evidence.reason_for(&assessment), assessment.lost());
    let verdict = evidence.verdict_on(&assessment, &reason);
    let step = match (lost.first(), &reason) {
        (Some(instance), _) => step_for_lost_instance(instance),
        (
            None,
            Reason::OnlyInLog | Reason::FailedEarlier(EarlierFailure { has_log_continued: false, .. }),
        ) => evidence.unexplained_failure_step(),
        _ if assessment.do_requests_fail() => match evidence.transient_instances().first() {
            Some(instance) => progress_step(&instance.id),
            None => evidence.missing_pods_step(),
        },
        _ => DiagnosticStep::default(),
    };
    let diagnostic = Diagnostic::new(Kind::Requests, verdict, step).since(evidence.lost_since(&lost));
    Some(diagnostic.about(&lost).describe(move |text| {
        evidence.state_requests(text, &assessment, &reason);
        if evidence.census.watches_only_rings() && !assessment.do_requests_fail() {
            text.state("This goes by the ring alone.");
            text.explain(
                "No request counters were read from /metrics, so pushes or flushes may fail unseen.",
            );
        }
        if matches!(reason, Reason::LowFactor) && evidence.has_ring_in_memory() {
            text.explain(
                "This holds for this process. It keeps its ring in memory, so further pods would each have their \
                 own ring, and wouldn’t show here.",
            );
        }
        if matches!(reason, Reason::OnlyInLog) {
            evidence.explain_logged_failure(text);
        } else if are_all_stopping(&lost) {
            text.explain(LEAVING_EXPLANATION);
        } else if lost.is_empty() {
            evidence.explain_without_losses(text);
        } else {
            evidence.explain_losses(text, &lost);
        }
        if evidence.has_too_few_ingesters() && !evidence.assumptions.is_factor_known {
            text.explain("No input shows the replication factor, so Loki’s default is assumed.");
        }
        evidence.add_warnings(text, &assessment);
        // Failing requests put this finding before the one about the hung pod, which mustn't hide the repair.
        if verdict == Verdict::Act && let [only] = lost[..] && evidence.is_hung_entry_point(only) {
            text.fix = evidence.advice_to_replace(&only.id);
        }
        if let Some(scenario) = evidence.scenario_for(&assessment, verdict) {
            text.scenario = Some(scenario.to_owned());
        }
    }))
}

impl Assessment<'_> {
    /// A clause that says whether pushes and queries work.
    fn clause(&self) -> String {
        match self.logged_failure {
            Some(FailingRequests { pushes, queries }) => describe_failures(pushes, queries).to_owned(),
            None => self.worst.describe(),
        }
    }

    fn sentence(&self) -> String {
        let clause = self.clause();
        match self.succeeding {
            Some(requests) => {
                format!(
                    "Ringside predicts that {clause}. However, most {requests} succeeded during the check."
                )
            }
            None => format!("{}.", capitalize(&clause)),
        }
    }

    /// A sentence such as `Until it is ready, pushes fail.` If requests work, "until" only applies to the
    /// lack of a spare.
    fn sentence_until(&self, condition: &str) -> String {
        if self.availability == Availability::NoSpare && !self.worst.harms_requests() {
            let at_risk = requests_at_risk(&self.worst.outcome, "them");
            return format!(
                "Pushes and queries work, but until {condition}, one more loss breaks {at_risk}."
            );
        }
        format!("Until {condition}, {}.", self.clause())
    }

    /// Describes the ingesters that may be down, except those in `already_named`.
    fn describe_maybe_down(&self, already_named: &[String]) -> String {
        let already_named: BTreeSet<_> = already_named.iter().map(String::as_str).collect();
        let unnamed =
            self.maybe_down.iter().copied().filter(|instance| !already_named.contains(&*instance.id));
        let (unresponsive, suspected) = unnamed
            .partition::<Vec<&InstanceEvidence>, _>(|instance| instance.connection_failure().is_some());
        let also = if self.down.is_empty() { "" } else { "also " };
        let unresponsive_text = (!unresponsive.is_empty())
            .then(|| format!("{} {}.", format_names(&unresponsive), not_responding_text(unresponsive.len())));
        let suspected_text =
            (!suspected.is_empty()).then(|| format!("{} may {also}be down.", format_names(&suspected)));
        join_sentences([unresponsive_text, suspected_text].iter().flatten().map(String::as_str))
    }
}

impl ClusterEvidence<'_> {
    pub(super) fn describe_all_active(&self) -> String {
        let total = self.instances.len();
        format!("{} {} ACTIVE.", all_instances_subject(total, "ingester", "ingesters"), is_or_are(total))
    }

    /// A sentence that says whether pushes and queries work. `None` if no input shows that.
    pub(crate) fn describe_effect(&self) -> Option<String> {
        let FailingRequests { pushes, queries } = self.log_failures.requests;
        match self.assess_requests() {
            Some(assessment)
                if !assessment.do_requests_fail()
                    && self.instances.iter().any(InstanceEvidence::is_unverified) =>
            {
                Some(format!("If the other ingesters are running, {}.", assessment.clause()))
            }
            Some(assessment) if assessment.is_uncertain && !assessment.maybe_down.is_empty() => {
                let (names, count) = (format_names(&assessment.maybe_down), assessment.maybe_down.len());
                Some(format!("If {names} {} also down, {}.", is_or_are(count), assessment.clause()))
            }
            Some(assessment) => {
                Some(self.through_other_pods(&assessment).unwrap_or_else(|| assessment.sentence()))
            }
            None => {
                (pushes || queries).then(|| format!("{}.", capitalize(describe_failures(pushes, queries))))
            }
        }
    }

    /// `None` unless requests only work if they miss a pod that is down and may still get them.
    fn through_other_pods(&self, assessment: &Assessment<'_>) -> Option<String> {
        let may_get_pushes = |it: &&InstanceEvidence| {
            let is_published = self.census.gets_requests_while_unready(&it.id) == Some(true);
            (is_published || it.connection_failure() == Some(RequestError::TimedOut))
                && role::takes_pushes(&it.id)
        };
        let is_lossy =
            assessment.down.iter().any(may_get_pushes) || self.census.down_in_service().next().is_some();
        (is_lossy && !assessment.do_requests_fail())
            .then(|| format!("Through other pods, {}.", assessment.clause()))
    }

    fn state_requests(&self, text: &mut Finding, assessment: &Assessment<'_>, reason: &Reason<'_>) {
        let (total, replication_factor) = (self.instances.len(), self.assumptions.ring.replication_factor);
        let all_active = self.describe_all_active();
        let (summary, consequence) = match reason {
            Reason::Suspects => {
                let is_harmful = assessment.do_requests_fail() || assessment.worst.harms_requests();
                let Assessment { down, maybe_down, .. } = assessment;
                return self.state_suspects(text, down, maybe_down, &assessment.clause(), is_harmful);
            }
            Reason::Losses { lasting, obstacles } => {
                let effect = self
                    .through_other_pods(assessment)
                    .unwrap_or_else(|| describe_effect_of_losses(assessment, lasting.as_ref()));
                let suspects = assessment.describe_maybe_down(&[]);
                let consequence = join_sentences([&*self.describe_obstacles(obstacles), &suspects, &effect]);
                (self.describe_lost(&assessment.down), consequence)
            }
            Reason::OnlyInLog => {
                let failure = capitalize(&assessment.clause());
                (format!("{failure}, although the ring shows no ingester as down."), String::new())
            }
            Reason::FailedEarlier(failure) => (all_active, describe_earlier_failure(failure)),
            Reason::AllActive => (all_active, "Nothing in the ring stops pushes or queries.".to_owned()),
            Reason::JustJoined(newcomers) => {
                let pronoun = if newcomers.len() == 1 { "it" } else { "them" };
                let effect = assessment.sentence_until(&format!("all processes have heard of {pronoun}"));
                (format!("{} joined a moment ago.", format_names(newcomers)), effect)
            }
            Reason::Joining(joining) => {
                let condition = if joining.len() == 1 { "it is ACTIVE" } else { "they are ACTIVE" };
                (format!("{}.", describe_states(joining)), assessment.sentence_until(condition))
            }
            Reason::Obstructed(obstacles) => {
                let effect = self.through_other_pods(assessment).unwrap_or_else(|| assessment.sentence());
                (self.describe_obstacles(obstacles), effect)
            }
            Reason::Rejoining(rejoining) => {
                let (subject_and_verb, possessive) =
                    if rejoining.len() == 1 { ("It shows", "its") } else { ("They show", "their") };
                let effect = assessment.sentence_until("then");
                (
                    format!("{} {} back.", format_names(rejoining), is_or_are(rejoining.len())),
                    format!("{subject_and_verb} as UNHEALTHY until {possessive} first heartbeat. {effect}"),
                )
            }
            Reason::LowFactor => {
                let any = match total {
                    1 => "it",
                    2 => "either of them",
                    _ => "any of them",
                };
                let at_risk = requests_at_risk(&assessment.worst.outcome, "pushes and queries");
                (
                    all_active,
                    format!("With replication factor {replication_factor}, losing {any} breaks {at_risk}."),
                )
            }
            Reason::Unknown => (assessment.sentence(), String::new()),
        };
        text.state(summary);
        text.state(consequence);
    }

    /// States what a `cause` does to requests while no ingester is lost.
    fn state_effect(&self, text: &mut Finding, cause: Kind, assessment: &Assessment<'_>) {
        let do_requests_fail = assessment.do_requests_fail();
        let is_passing = text.verdict == Verdict::Wait;
        if cause == Kind::Split && assessment.worst.outcome.worst() != Availability::Fails {
            let quorum = push_quorum(self.assumptions.ring.replication_factor);
            let alone = self
                .views
                .iter()
                .filter(|it| (it.takes_pushes || it.takes_queries) && it.page.desc.ingesters.len() < quorum);
            let alone: Vec<_> =
                alone.map(|view| &view.name).filter(|name| !self.is_out_of_service(name)).collect();
            if !alone.is_empty() {
                return text.state(format!("Requests that reach {} fail.", format_names(alone)));
            }
            if !do_requests_fail {
                let until = if is_passing { "until the rings merge, " } else { "" };
                return text.state(format!(
                    "Pushes work, but {until}each query misses the logs of the other rings."
                ));
            }
        }
        if is_passing {
            return text.state(assessment.sentence_until("the rings merge"));
        }
        // An isolated process only shows what happens to requests through itself.
        if do_requests_fail && self.skews.iter().any(|skew| skew.isolation != Isolation::Connected) {
            return text.state("Pushes and queries through it fail.");
        }
        text.state(assessment.describe_maybe_down(&text.about));
        let mut real_skews = self.skews.iter().filter(|skew| skew.isolation == Isolation::Connected);
        // A process whose clock is that far ahead sees all others as UNHEALTHY.
        let is_any_clock_far_ahead = real_skews.any(|skew| skew.offset_secs > self.timeout_secs());
        text.state(if do_requests_fail && cause == Kind::ShortTimeout {
            // Ingesters alternate between ACTIVE and UNHEALTHY with each heartbeat.
            format!("While it does, {}.", assessment.clause())
        } else if !do_requests_fail && is_any_clock_far_ahead {
            format!("Through other pods, {}.", assessment.clause())
        } else {
            assessment.sentence()
        });
        if !do_requests_fail && self.has_too_few_ingesters() {
            text.state(format!("There {}.", self.shortage_text()));
        }
    }

    /// Warns of actions that would turn a loss into an outage, or that wouldn't help.
    fn add_warnings(&self, text: &mut Finding, assessment: &Assessment<'_>) {
        let lost = assessment.lost();
        let can_be_fixed = self.assumptions.ring.replication_factor > 2
            && (!lost.is_empty() || self.has_too_few_ingesters());
        let are_stopping = are_all_stopping(&lost);
        if assessment.availability == Availability::NoSpare && (are_stopping || can_be_fixed) {
            let until = if are_stopping { "meanwhile" } else { "until this is fixed" };
            text.warn(&format!("Don’t restart other ingesters {until}."));
        }
        if !are_stopping && lost.iter().any(|instance| !instance.is_scaled_away()) {
            text.warn(&with_forget_cost(FORGET_WARNING, lost.len()));
        }
    }

    /// The next step if requests fail and no ring shows why.
    fn unexplained_failure_step(&self) -> DiagnosticStep {
        let is_log_newer = self.log_failures.last_failure_at > self.log_failures.newest_response_at;
        if is_log_newer && !self.census.is_snapshot() {
            let description = format!(
                "Ask all pods again, and give Ringside the output. The {} older than the log, so what fails now may \
                 not show there",
                agree(self.views.len(), "ring page is", "ring pages are")
            );
            DiagnosticStep::new(description, Action::AllRingsAgain)
        } else if self.instances.iter().any(InstanceEvidence::is_unverified) {
            fetch_all_rings_step()
        } else if self.log_failures.requests.queries && !self.log_failures.requests.pushes {
            DiagnosticStep::in_words("Find the error in the logs of the queriers")
        } else {
            DiagnosticStep::new(
                "Find the error in the logs of the pods that take pushes",
                Action::FailedPushes,
            )
        }
    }

    /// Explains why a ring may show an ingester as healthy although it takes no requests.
    fn explain_logged_failure(&self, text: &mut Finding) {
        let RecentLogFailures { last_failure_at, unhealthy, .. } = &self.log_failures;
        let is_counted = last_failure_at.is_none() && self.census.counted_traffic().is_some();
        let source = if is_counted { "Loki’s counters show" } else { "The log shows" };
        text.explain(format!(
            "{source} failing requests. The ring only sees heartbeats. An ingester that died still shows as \
             ACTIVE for {}; one whose port 9095 is closed shows as ACTIVE all the time.",
            DurationStyle::Exact.format(self.assumptions.ring.heartbeat_timeout)
        ));
        let unhealthy = self.instances_where(|it| unhealthy.iter().any(|seen| it.is_on_host(seen.address)));
        if !unhealthy.is_empty() {
            text.explain(format!(
                "The process that logged them sees {} as UNHEALTHY. Its clock may be ahead, or it may be \
                 cut off.",
                format_names(unhealthy)
            ));
        }
    }

    fn explain_without_losses(&self, text: &mut Finding) {
        if self.has_too_few_ingesters() {
            text.explain("An ingester that was shut down or forgotten is no longer in the ring.");
        }
        text.explain(if self.is_alone_without_quorum() {
            SINGLE_PROCESS_ADVICE
        } else if self.has_ring_in_memory() || self.census.do_requests_work() {
            "If requests fail anyway, add Loki’s log."
        } else {
            "A ring doesn’t show whether the ingesters’ gRPC port, 9095, can be reached, or whether the \
             queriers, the query frontend and the storage work. If requests fail anyway, paste the log of a \
             distributor or a querier."
        });
    }

    /// Returns text such as `loki-3 is JOINING.`
    fn describe_obstacles(&self, obstacles: &Obstacles<'_>) -> String {
        let Obstacles { running_unhealthy, transient, has_too_few } = obstacles;
        let ids = format_names(running_unhealthy);
        let unhealthy_text = match running_unhealthy.len() {
            0 => String::new(),
            1 => format!("{ids} is running, but shows as UNHEALTHY."),
            _ => format!("{ids} are running, but show as UNHEALTHY."),
        };
        let shortage = self.shortage_text();
        let state_and_shortage_text = match (transient.is_empty(), *has_too_few) {
            (true, false) => String::new(),
            (true, true) => format!("There {shortage}."),
            (false, false) => format!("{}.", describe_states(transient)),
            (false, true) => format!("{}, and there {shortage}.", describe_states(transient)),
        };
        join_sentences([&*unhealthy_text, &state_and_shortage_text])
    }

    /// Returns text such as `are only 2 ingesters for replication factor 3`.
    fn shortage_text(&self) -> String {
        let (total, replication_factor) = (self.instances.len(), self.assumptions.ring.replication_factor);
        let noun = if total == 1 { "ingester" } else { "ingesters" };
        format!("{} only {total} {noun} for replication factor {replication_factor}", is_or_are(total))
    }
}

fn describe_effect_of_losses(assessment: &Assessment<'_>, lasting: Option<&WorstOutcome<'_>>) -> String {
    let starting: Vec<_> = assessment.down.iter().filter(|instance| instance.is_starting()).collect();
    let (ids, verb) = (format_names(&starting), is_or_are(starting.len()));
    match (starting.len() == assessment.down.len(), lasting) {
        (true, _) if starting.len() == 1 => assessment.sentence_until(&format!("{ids} is ready")),
        (true, _) => assessment.sentence_until("they are ready"),
        (false, Some(lasting)) => {
            format!("{}. Until {ids} {verb} ready, {}.", capitalize(&lasting.describe()), assessment.clause())
        }
        (false, None) => assessment.sentence(),
    }
}

fn describe_earlier_failure(failure: &EarlierFailure) -> String {
    let subject = match failure.requests {
        FailingRequests { pushes: true, queries: true } => "Pushes and queries",
        FailingRequests { pushes: true, queries: false } => "Pushes",
        FailingRequests { pushes: false, .. } => "Queries",
    };
    let age = format_age(failure.age);
    if failure.has_log_continued {
        format!("{subject} failed until {age} ago, and the log shows no failure since.")
    } else {
        format!("{subject} failed {age} ago, where the log ends, so they may still fail.")
    }
}
