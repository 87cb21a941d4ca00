//! Words an `Assessment`: whether pushes and queries work, and which lost ingesters explain it.

use std::collections::BTreeSet;

use super::assessment::{Assessment, Caution, Inquiry, Obstacles, Reason, are_all_stopping};
use crate::base::text::{capitalize, format_list, is_or_are, join_sentences};
use crate::base::time::{DurationStyle, WallTime, format_age};
use crate::cluster::access::request_error::RequestError;
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::{DownEvidence, InstanceEvidence};
use crate::doctor::rings::facts::overview::{ClusterEvidence, WorstOutcome};
use crate::doctor::rings::facts::recent_logs::{EarlierFailure, FailingRequests, RecentLogFailures};
use crate::doctor::rings::facts::role;
use crate::doctor::rings::facts::view::ProcessView;
use crate::doctor::rings::heartbeats::clock::Isolation;
use crate::doctor::rings::pods::next_step::{progress_step, step_for_lost_instance};
use crate::doctor::rings::pods::reasons::down_reason;
use crate::doctor::rings::wording::{
    LEAVING_EXPLANATION, MAX_NAMES, SINGLE_PROCESS_ADVICE, all_instances_subject, describe_states,
    describe_states_with_clause, fetch_all_rings_step, format_names, not_responding_text, requests_at_risk,
};
use crate::doctor::rings::{Finding, FindingKind, NextStep, Verdict};
use crate::dskit::ring::{InstanceState, push_quorum};
use crate::loki::service::{Availability, describe_failures};

/// The warning for every entry whose process may be down.
pub(crate) const FORGET_WARNING: &str =
    "Forgetting an entry doesn’t bring the pod back. Forget an entry only if its pod is gone for good.";

/// What the doctor has to say about requests.
pub(crate) enum RequestsReport {
    Finding(Box<Finding>),
    /// No ingester is lost, so the effect on requests belongs to the finding about the cause.
    Consequence {
        text: String,
        warnings: Vec<String>,
    },
}

impl Caution {
    const fn text(self) -> &'static str {
        match self {
            Self::NoRestartUntilFixed => "Don’t restart other ingesters until this is fixed.",
            Self::NoRestartMeanwhile => "Don’t restart other ingesters meanwhile.",
            Self::ForgetOnlyIfGone => FORGET_WARNING,
        }
    }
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
        format!("{}.", capitalize(&self.clause()))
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
    /// Reports whether pushes and queries work. `cause` is the finding that may explain it if no ingester is
    /// lost.
    pub(crate) fn check_availability(&self, cause: Option<&Finding>) -> Option<RequestsReport> {
        let report = |finding| RequestsReport::Finding(Box::new(finding));
        // Once a log shows failing requests, unknown settings are irrelevant.
        let check_unknown_settings = || {
            let problem =
                self.check_unknown_replication_factor().or_else(|| self.check_unknown_zone_awareness());
            problem.filter(|_| !self.log_failures.do_requests_fail()).map(|problem| self.word(problem))
        };
        let special_case = self
            .check_none_ready()
            .map(|problem| self.word(problem))
            .or_else(|| self.check_partition_availability())
            .or_else(check_unknown_settings);
        if let Some(finding) = special_case {
            return Some(report(finding));
        }
        let assessment = self.assess_requests()?;
        if !assessment.do_requests_fail()
            && let Some(problem) = self.check_unverified_ingesters(assessment.availability)
        {
            return Some(report(self.word(problem)));
        }
        let warnings = self.cautions_for(&assessment).into_iter().map(|caution| caution.text().to_owned());
        Some(match cause.filter(|_| assessment.has_other_cause()) {
            Some(cause) => RequestsReport::Consequence {
                text: self.consequence_of(cause, &assessment),
                warnings: warnings.collect(),
            },
            None => report(Finding { avoid: warnings.collect(), ..self.requests_finding(&assessment) }),
        })
    }

    fn requests_finding(&self, assessment: &Assessment<'_>) -> Finding {
        let (reason, lost) = (self.reason_for(assessment), assessment.lost());
        let verdict = self.verdict_on(assessment, &reason);
        let explanation = match reason {
            Reason::OnlyInLog => self.explain_logged_failure(),
            _ if are_all_stopping(&lost) => LEAVING_EXPLANATION.to_owned(),
            _ => self.explain_losses(&lost),
        };
        let next_step = self.inquiry_for(assessment, &reason).map(|inquiry| match inquiry {
            Inquiry::WhyLost(instance) => step_for_lost_instance(instance),
            Inquiry::Progress(instance) => progress_step(&instance.id),
            Inquiry::LoggedFailure => self.unexplained_failure_step(),
            Inquiry::MissingPods => self.missing_pods_step(),
        });
        let since = lost.iter().map(|instance| instance.heartbeat_at).max().filter(|_| self.skews.is_empty());
        let headline = self.requests_headline(assessment, &reason);
        Finding {
            since: since.map(WallTime::from_unix_secs),
            scenario: self.scenario_for(assessment, verdict).map(str::to_owned),
            ..Finding::new(
                FindingKind::Requests,
                verdict,
                headline,
                explanation,
                next_step.unwrap_or_default(),
            )
        }
        .with_instances(&lost)
    }

    fn requests_headline(&self, assessment: &Assessment<'_>, reason: &Reason<'_>) -> Headline {
        let (total, replication_factor) = (self.instances.len(), self.assumptions.ring.replication_factor);
        let all_active =
            format!("{} {} ACTIVE.", all_instances_subject(total, "ingester", "ingesters"), is_or_are(total));
        let (summary, consequence) = match reason {
            Reason::Suspects => {
                let is_harmful = assessment.do_requests_fail() || assessment.worst.harms_requests();
                let Assessment { down, maybe_down, .. } = assessment;
                return self.uncertain_headline(down, maybe_down, &assessment.clause(), is_harmful);
            }
            Reason::Losses { lasting, obstacles } => {
                let effect = if !assessment.do_requests_fail()
                    && assessment.down.iter().any(|it| {
                        it.connection_failure() == Some(RequestError::TimedOut) && role::takes_pushes(&it.id)
                    }) {
                    format!("Through other pods, {}.", assessment.clause())
                } else {
                    describe_effect_of_losses(assessment, lasting.as_ref())
                };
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
            Reason::Obstructed(obstacles) => (self.describe_obstacles(obstacles), assessment.sentence()),
            Reason::TooFew => (format!("There {}.", self.shortage_text()), assessment.sentence()),
            Reason::Rejoining(rejoining) => {
                let (subject_and_verb, possessive) =
                    if rejoining.len() == 1 { ("It shows", "its") } else { ("They show", "their") };
                let effect = assessment.sentence_until("then");
                (
                    format!("{} {} back.", format_names(rejoining), is_or_are(rejoining.len())),
                    format!("{subject_and_verb} as UNHEALTHY until {possessive} first heartbeat. {effect}"),
                )
            }
            Reason::Transient(transient) => {
                (format!("{}.", describe_states(transient)), assessment.sentence())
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
        Headline::new(summary, &consequence)
    }

    /// Describes what `cause` does to requests while no ingester is lost.
    fn consequence_of(&self, cause: &Finding, assessment: &Assessment<'_>) -> String {
        let do_requests_fail = assessment.do_requests_fail();
        // Each ring answers queries, but only with the logs that were pushed to it.
        let misses_logs = cause.kind() == FindingKind::Split && !do_requests_fail;
        let fails_alone = |view: &&ProcessView<'_>| {
            view.takes_pushes
                && view.page.desc.ingesters.len() < push_quorum(self.assumptions.ring.replication_factor)
        };
        let alone = format_names(self.views.iter().filter(fails_alone).map(|view| &view.name));
        let effect = match cause.verdict {
            // Nothing that is read here says whether a process that isn't ready gets requests.
            _ if misses_logs && !alone.is_empty() => return format!("Requests that reach {alone} fail."),
            Verdict::Wait if misses_logs => {
                return "Pushes work, but until the rings merge, each query misses the logs of the other rings.".to_owned();
            }
            _ if misses_logs => {
                return "Pushes work, but each query misses the logs of the other rings.".to_owned();
            }
            Verdict::Wait => return assessment.sentence_until("the rings merge"),
            // An isolated process only shows what happens to requests through itself.
            _ if do_requests_fail && self.skews.iter().any(|skew| skew.isolation != Isolation::Connected) => {
                return "Pushes and queries through it fail.".to_owned();
            }
            // With a short timeout, ingesters alternate between ACTIVE and UNHEALTHY with each heartbeat.
            _ if do_requests_fail && cause.kind() == FindingKind::ShortTimeout => {
                format!("While it does, {}.", assessment.clause())
            }
            // A process whose clock is far ahead refuses pushes.
            _ if !do_requests_fail && self.is_any_clock_far_ahead() => {
                format!("Through other pods, {}.", assessment.clause())
            }
            _ => assessment.sentence(),
        };
        let shortage = (!do_requests_fail && self.has_too_few_ingesters())
            .then(|| format!("There {}.", self.shortage_text()));
        join_sentences([
            &*assessment.describe_maybe_down(&cause.about),
            &effect,
            &shortage.unwrap_or_default(),
        ])
    }

    /// The next step if requests fail and no ring shows why.
    fn unexplained_failure_step(&self) -> NextStep {
        let RecentLogFailures { last_failure_at, newest_response_at: newest_page_at, .. } = self.log_failures;
        let fetch_all_step = fetch_all_rings_step();
        if last_failure_at > newest_page_at {
            NextStep {
                what: format!(
                    "Ask all pods again and paste the output. The {} older than the log, so what fails now may not show there",
                    if self.views.len() == 1 { "ring page is" } else { "ring pages are" }
                ),
                ..fetch_all_step
            }
        } else if self.instances.iter().any(InstanceEvidence::is_unverified) {
            fetch_all_step
        } else {
            NextStep::with_command(
                "Find the error in the logs of the pods that take pushes",
                Action::FailedPushes,
            )
        }
    }

    /// Explains why a ring may show an ingester as healthy although it takes no requests.
    fn explain_logged_failure(&self) -> String {
        let unhealthy_instances = self.instances.iter().filter(|instance| {
            self.log_failures
                .unhealthy
                .iter()
                .any(|sighting| instance.addrs.iter().any(|addr| sighting.matches_host(addr)))
        });
        let unhealthy_names = format_names(unhealthy_instances);
        let unhealthy_note = if unhealthy_names.is_empty() {
            String::new()
        } else {
            format!(
                " The process that logged them sees {unhealthy_names} as UNHEALTHY. Its clock may be ahead, or it may be cut off."
            )
        };
        let source =
            if self.log_failures.last_failure_at.is_none() && self.background.census.traffic.is_some() {
                "Loki’s counters show"
            } else {
                "The log shows"
            };
        format!(
            "{source} failing requests. The ring only sees heartbeats. An ingester that died still shows as ACTIVE for {}; one \
             whose port 9095 is closed shows as ACTIVE all the time.{unhealthy_note}",
            DurationStyle::Exact.format(self.assumptions.ring.heartbeat_timeout)
        )
    }

    /// The headline for the case that some ingesters may be down, and the outcome of requests depends on
    /// that.
    pub(crate) fn uncertain_headline(
        &self,
        down: &[&InstanceEvidence],
        maybe_down: &[&InstanceEvidence],
        request_text: &str,
        is_harmful: bool,
    ) -> Headline {
        let ids = format_names(maybe_down);
        let is_single = maybe_down.len() == 1;
        let loss_text = (!down.is_empty()).then(|| self.describe_lost(down));
        if maybe_down.iter().all(|instance| instance.is_starting()) {
            let subject_and_verb = if is_single { "it takes" } else { "they take" };
            let rest = [
                format!("{ids} {} starting.", is_or_are(maybe_down.len())),
                format!("If {subject_and_verb} no requests yet, {request_text}."),
            ];
            return Headline::from_sentences(loss_text.into_iter().chain(rest));
        }
        let are_unresponsive = maybe_down.iter().all(|instance| instance.connection_failure().is_some());
        let state_text = if are_unresponsive { not_responding_text(maybe_down.len()) } else { "may be down" };
        if self.log_failures.do_requests_fail() {
            let rest =
                [self.describe_subset(maybe_down, state_text), format!("{}.", capitalize(request_text))];
            return Headline::from_sentences(loss_text.into_iter().chain(rest));
        }
        let subject_and_verb = if is_single { "it is" } else { "they are" };
        let conjunction = if is_harmful { "If" } else { "Even if" };
        // An ingester that wasn't queried may also be hung, which only a request to it would show.
        let hung_note = if are_unresponsive {
            String::new()
        } else {
            format!(" If {subject_and_verb} hung, queries time out.")
        };
        match loss_text {
            None => {
                let consequence =
                    format!("{conjunction} {subject_and_verb} down, {request_text}.{hung_note}");
                Headline::new(self.describe_subset(maybe_down, state_text), &consequence)
            }
            Some(loss_text) => Headline::new(
                loss_text,
                &format!(
                    "{ids} {state_text}. {conjunction} {subject_and_verb} also down, {request_text}.{hung_note}"
                ),
            ),
        }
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
            (false, true) => {
                format!("{}.", describe_states_with_clause(transient, format!("there {shortage}")))
            }
        };
        join_sentences([&*unhealthy_text, &state_and_shortage_text])
    }

    /// Returns text such as `are only 2 ingesters for replication factor 3`.
    fn shortage_text(&self) -> String {
        let (total, replication_factor) = (self.instances.len(), self.assumptions.ring.replication_factor);
        let noun = if total == 1 { "ingester" } else { "ingesters" };
        format!("{} only {total} {noun} for replication factor {replication_factor}", is_or_are(total))
    }

    /// Describes the evidence that these ingesters are lost, and what happens next.
    pub(crate) fn explain_losses(&self, lost: &[&InstanceEvidence]) -> String {
        if lost.is_empty() && self.is_alone_without_quorum() {
            return format!(
                "An ingester that was shut down or forgotten is no longer in the ring. {SINGLE_PROCESS_ADVICE}"
            );
        }
        if lost.is_empty() {
            let missing_note = if self.has_too_few_ingesters() {
                "An ingester that was shut down or forgotten is no longer in the ring. "
            } else {
                ""
            };
            return format!(
                "{missing_note}A ring doesn’t show whether the ingesters’ gRPC port, 9095, can be reached, or whether \
                 the queriers, the query frontend and the storage work. If requests fail anyway, paste the log of a \
                 distributor or a querier."
            );
        }
        let evidence_texts = lost.iter().take(MAX_NAMES).map(|instance| {
            let time_to_unhealthy_note = self
                .format_time_to_unhealthy(instance)
                .map(|time_left| format!("; the ring marks it UNHEALTHY in {time_left}"));
            let entry_note = if instance.down_evidence.contains(&DownEvidence::Leaving) {
                " With unregister_on_shutdown off, its entry stays."
            } else {
                ""
            };
            format!(
                "{}{}.{entry_note}",
                describe_down_evidence(instance),
                time_to_unhealthy_note.unwrap_or_default()
            )
        });
        let evidence_text = evidence_texts.into_iter().collect::<Vec<_>>().join(" ");
        let is_shown_active = |instance: &&&InstanceEvidence| {
            instance.logged_connection_failure().is_some()
                && !instance.is_marked_unhealthy()
                && instance.state == InstanceState::Active
        };
        let still_active_note = match lost.iter().filter(is_shown_active).count() {
            0 => "",
            1 => " Until then it still shows as ACTIVE, because the ring only sees heartbeats.",
            _ => " Until then they still show as ACTIVE, because the ring only sees heartbeats.",
        };
        // Kubernetes shows a hung pod as running. A pod that merely can't be reached from here must not be
        // restarted, so it also has to be UNHEALTHY to count as hung.
        let is_hung = |instance: &&&InstanceEvidence| {
            instance.connection_failure() == Some(RequestError::TimedOut) && instance.is_marked_unhealthy()
        };
        let hung: Vec<_> = lost.iter().filter(is_hung).map(|instance| &*instance.id).collect();
        let names = format_names(&hung);
        let condition = if hung.iter().all(|id| self.background.census.is_running(id)) {
            format!("Kubernetes shows {names} as running, so")
        } else {
            format!("If Kubernetes shows {names} as running,")
        };
        let hung_note = match hung.len() {
            0 => String::new(),
            1 => format!(
                " {condition} it’s probably hung or cut off: check the network first, then restart only that pod."
            ),
            _ => format!(
                " {condition} they’re probably hung or cut off: check the network first, then restart only those \
                 pods, one at a time."
            ),
        };
        format!("{evidence_text}{still_active_note}{hung_note}")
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

/// Describes the evidence that an ingester is down: `loki-3 refuses connections and is gone from memberlist`.
fn describe_down_evidence(instance: &InstanceEvidence) -> String {
    let heartbeat_age = instance.down_evidence.iter().find_map(|evidence| match evidence {
        DownEvidence::LateHeartbeat(age) => Some(format_age(*age)),
        _ => None,
    });
    let other_evidence = instance.down_evidence.iter().filter(|evidence| match evidence {
        DownEvidence::LateHeartbeat(_) | DownEvidence::Leaving => false,
        // The log adds nothing if the request for the ring was refused as well.
        DownEvidence::ConnectionsFail(true) => instance.connection_failure() != Some(RequestError::Refused),
        _ => true,
    });
    let phrases: Vec<_> = other_evidence.map(|evidence| evidence_phrase(evidence, instance)).collect();
    let (id, was_leaving) = (&instance.id, instance.down_evidence.contains(&DownEvidence::Leaving));
    let sentence = match (was_leaving, phrases.is_empty()) {
        (true, true) => Some(format!("{id} was shutting down")),
        (true, false) => Some(format!("{id} was shutting down. Now it {}", format_list(&phrases))),
        (false, true) => None,
        (false, false) => Some(format!("{id} {}", format_list(&phrases))),
    };
    match (sentence, heartbeat_age) {
        (None, Some(age)) => format!("{id} sent its last heartbeat {age} ago, so the next one is overdue"),
        (Some(sentence), Some(age)) => {
            format!("{sentence}. Its last heartbeat was {age} ago, so the next one is overdue")
        }
        (sentence, None) => sentence.unwrap_or_default(),
    }
}

/// Describes one piece of evidence as the predicate of a sentence, such as `refuses connections`.
fn evidence_phrase(evidence: &DownEvidence, instance: &InstanceEvidence) -> String {
    match evidence {
        DownEvidence::Unresponsive(_) if let Some(pod) = &instance.down_pod => {
            format!("is down ({})", down_reason(pod))
        }
        DownEvidence::Unresponsive(RequestError::Refused) => "refuses connections".to_owned(),
        DownEvidence::Unresponsive(_) => "isn’t responding".to_owned(),
        DownEvidence::ScaledAway => "isn’t in the list of pods".to_owned(),
        DownEvidence::ConnectionsFail(_) if instance.may_only_lack_grpc_port() => {
            "served its ring before connections to its gRPC port failed (see the log), so it may be running behind a closed port"
                .to_owned()
        }
        DownEvidence::ConnectionsFail(true) => "refuses connections (see the log)".to_owned(),
        DownEvidence::ConnectionsFail(false) => "doesn’t accept connections (see the log)".to_owned(),
        DownEvidence::Stopping => "is stopping".to_owned(),
        DownEvidence::Starting => "is starting".to_owned(),
        DownEvidence::Leaving => "was shutting down".to_owned(),
        DownEvidence::NotInMemberlist => "is gone from memberlist".to_owned(),
        DownEvidence::LateHeartbeat(age) | DownEvidence::Unhealthy(age) => {
            format!("sent its last heartbeat {} ago", format_age(*age))
        }
    }
}
