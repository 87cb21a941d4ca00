//! Adds the findings from logs to those from endpoint responses. A problem in a log is treated as being in
//! the past, unless it lasted until shortly before the responses.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use ringside_cluster::command::{Action, fill_commands};
use ringside_engine::base::sort;
use ringside_engine::base::time::format_age;
use ringside_engine::loki::service::describe_failures;
use ringside_finding::{
    Basis, Diagnostic, DiagnosticStep, Finding, FindingKind as Kind, IncidentSection, Stage, Verdict,
};

use super::installation;
use super::membership::join;
use super::membership::upgrade::{UpgradeState, is_start_error};
use crate::logs::catalogue::placeholders::Tense;
use crate::logs::catalogue::{Catalogue, EntryRole, LifecycleMark};
use crate::logs::{CauseKind, Incident, LogEventKind, LogHeadline, LogReport, PeerCount};
use crate::rings::facts::instances::{InstanceEvidence, find_instance as find_by_name};
use crate::rings::facts::names::PodNames;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::recent_logs::{
    FailingRequests, MAX_LIVE_FAILURE_AGE_SECS, MAX_LOG_AGE_SECS, MAX_REQUEST_FAILURE_AGE_SECS,
    RECOVERY_SECS, unix_secs,
};
use crate::rings::facts::view::is_same_host;
use crate::rings::wording::{fetch_all_rings_step, format_names};
use crate::role;

const MAX_EARLIER_OUTAGES: usize = 3;

/// Whether the log shows what makes running ingesters look dead, or leaves them alone in their rings.
fn explains_rings(report: &LogReport, evidence: &ClusterEvidence<'_>) -> bool {
    let cause = report.incidents.first().and_then(CauseKind::of);
    matches!(cause, Some(CauseKind::ClusterLabel | CauseKind::Store))
        || !evidence.unjoined_pods().is_empty()
        || !evidence.log_failures.unjoined_pods.is_empty()
            && !evidence.instances.iter().any(InstanceEvidence::is_down)
}

/// Whether a process finished starting, and none gave up.
pub(super) fn shows_successful_start(report: &LogReport) -> bool {
    let has_event = |kind| report.timeline.iter().any(|event| event.kind == kind);
    has_event(LogEventKind::Up) && !has_event(LogEventKind::Crashed)
}

/// Adds a finding for what the logs show about now, and one line for each outage that is over. Returns the
/// incident that the former is about.
pub(super) fn add_log_findings<'a>(
    report: &'a LogReport,
    evidence: &'a ClusterEvidence<'a>,
    upgrade: Option<&UpgradeState<'_>>,
    findings: &mut Vec<Diagnostic<'a>>,
) -> Option<Incident> {
    let is_join_settled = join::settle(report, evidence, findings);
    let unsettled = report.incidents.iter().filter(|incident| !(is_join_settled && join::is_open(incident)));
    // The log can only guess why the ring is empty.
    let is_drained = findings.iter().any(|it| it.kind == Kind::EmptyRing && !it.subjects.is_empty());
    let (mut past, mut current): (Vec<_>, Vec<_>) = unsettled
        .filter(|incident| !upgrade.is_some_and(|upgrade| is_part_of(upgrade, incident)))
        .filter(|incident| !(is_drained && is_request_failure(incident)))
        .filter(|incident| !is_clock_refuted(incident, evidence))
        .cloned()
        .partition(|incident| incident.verdict().needs_attention() && is_over(incident, evidence, findings));
    // A live check knows better than a log what requests meet now.
    if evidence.census.counted_traffic().is_some() && !evidence.log_failures.do_requests_fail() {
        current.iter_mut().for_each(|incident| incident.consequence.clear());
    }
    // Among equals, what is still being logged is the likelier cause of the failures that a live check sees.
    if evidence.census.is_snapshot() && evidence.log_failures.do_requests_fail() {
        sort::by_key(&mut current, |incident| (incident.verdict(), !is_ongoing(incident, evidence)));
    }
    if current == report.incidents {
        return add_current(Cow::Borrowed(report), evidence, findings);
    }
    let remaining = report.with_incidents(current);
    let is_settled = is_join_settled && remaining.has_no_problem();
    let reported = if is_settled { None } else { add_current(Cow::Owned(remaining), evidence, findings) };
    // During an outage, the past only distracts.
    if findings.iter().any(|finding| finding.verdict == Verdict::Act) {
        return reported;
    }
    // A log takes a pod that has gone quiet for a killed one.
    let is_refuted = |incident: &Incident| {
        CauseKind::of(incident) == Some(CauseKind::Lost)
            && incident.consequence.is_empty()
            && evidence.census.is_snapshot()
    };
    // Incidents at the same time are one outage, for which the most urgent stands.
    let end = |incident: &Incident| incident.last.map(|last| last.plus_secs(MAX_LOG_AGE_SECS));
    let mut outages = Vec::<Incident>::new();
    // A title in the present tense only stands for an outage if no other can.
    let catalogue = Catalogue::embedded();
    let has_past_title = |entry| catalogue.texts(entry).past.is_some();
    sort::by_key(&mut past, |it| !it.told && !catalogue.index_of(&it.id).is_some_and(has_past_title));
    for incident in past.into_iter().filter(|it| !is_refuted(it)) {
        let is_apart = |other: &Incident| incident.first > end(other) || other.first > end(&incident);
        if outages.len() < MAX_EARLIER_OUTAGES && outages.iter().all(is_apart) {
            outages.push(incident);
        }
    }
    sort::by_key(&mut outages, |incident| Reverse(incident.first));
    let count = outages.len();
    for (index, mut incident) in outages.into_iter().enumerate() {
        // Requests that failed long after it belong to another outage.
        if report.failing.iter().any(|failure| failure.last > end(&incident)) {
            incident.consequence.clear();
        }
        findings.push(Diagnostic::new(Kind::Log, Verdict::Healthy, DiagnosticStep::default()).describe(
            move |text| {
                // The story of several restarts is too long for a heading.
                let story = format!("{}.", incident.title);
                let names: BTreeSet<_> = incident.peers.iter().map(|peer| &peer.name).collect();
                let is_long = CauseKind::of(&incident) == Some(CauseKind::Lost) && incident.peers.len() > 1;
                let restarted = is_long.then(|| format_names(names));
                let times = incident.first.zip(incident.last);
                let length = times.map_or(0, |(first, last)| unix_secs(last) - unix_secs(first));
                let headline = LogHeadline::of(&report.with_incidents(vec![incident]), Tense::Past);
                if let Some(names) = restarted {
                    text.state(format!("Earlier: {names} stopped or stalled."));
                    text.explain(story);
                } else {
                    text.state(headline.summary);
                    (text.brief, text.quote) = (headline.brief, headline.quote);
                }
                if length >= RECOVERY_SECS {
                    let length = format_age(Duration::from_secs(length.unsigned_abs()));
                    text.explain(format!("It was logged over a span of {length}."));
                }
                if index + 1 == count && report.unknown.iter().any(|line| line.level == "error") {
                    text.explain("The logs also have errors that Ringside doesn’t know.");
                }
            },
        ));
    }
    reported
}

/// Whether a pod has refused its configuration, and no input shows that it has started since.
fn keeps_pod_down(incident: &Incident, evidence: &ClusterEvidence<'_>) -> bool {
    let is_down = |pod: &String| {
        role::is_loki_pod_name(pod)
            && !evidence.census.is_running(pod)
            && (evidence.census.contains(pod) || !evidence.census.has_list())
            && find_by_name(&evidence.instances, pod).is_none_or(InstanceEvidence::may_be_down)
            && evidence.processes.iter().all(|process| process.name != *pod || process.pages().is_none())
    };
    CauseKind::of(incident) == Some(CauseKind::RejectedConfig) && incident.pods.iter().any(is_down)
}

fn is_ongoing(incident: &Incident, evidence: &ClusterEvidence<'_>) -> bool {
    let times = evidence.log_failures.now.zip(incident.last);
    times.is_some_and(|(now, last)| now - unix_secs(last) <= RECOVERY_SECS)
}

/// A log can only guess that a clock is ahead, and a live check has read the time of each pod.
fn is_clock_refuted(incident: &Incident, evidence: &ClusterEvidence<'_>) -> bool {
    /// The pods are asked one after another.
    const MAX_SPREAD_SECS: i64 = 30;

    let times = || evidence.views.iter().map(|view| view.now.unix_secs());
    let do_clocks_agree =
        times().max().zip(times().min()).is_some_and(|(max, min)| max - min <= MAX_SPREAD_SECS);
    CauseKind::of(incident) == Some(CauseKind::Clock)
        && evidence.census.is_snapshot()
        && evidence.skews.is_empty()
        && evidence.views.len() > 1
        && do_clocks_agree
        && incident.pods.iter().all(|pod| evidence.views.iter().any(|view| view.name == *pod))
}

/// Whether the finding about the upgrade covers an incident. Pods that go away leave failed connections behind.
fn is_part_of(upgrade: &UpgradeState<'_>, incident: &Incident) -> bool {
    match upgrade {
        UpgradeState::Stuck(pods) => {
            is_start_error(incident, &Vec::from_iter(pods.iter().map(|pod| &*pod.name)))
        }
        UpgradeState::Progressing(_) => {
            matches!(CauseKind::of(incident), Some(CauseKind::Lost | CauseKind::TooFew | CauseKind::Stopped))
                || incident.verdict() == Verdict::Wait
                || is_request_failure(incident)
                || declares_member_dead(incident)
        }
    }
}

/// Adds a finding for the most urgent incident, unless the findings from the rings already cover it.
fn add_current<'a>(
    report: Cow<'a, LogReport>,
    evidence: &'a ClusterEvidence<'a>,
    findings: &mut Vec<Diagnostic<'a>>,
) -> Option<Incident> {
    let has_urgent_finding = findings.iter().any(|finding| finding.verdict == Verdict::Act);
    if report.has_no_problem() && !evidence.processes.is_empty() {
        return None;
    }
    let verdict = if is_harmless(&report) { Verdict::Harmless } else { report.verdict() };
    let top_incident = report.incidents.first();
    if top_incident.is_some_and(|top_incident| merge_if_covered(top_incident, evidence, findings)) {
        return add_next(&report, Verdict::Act, evidence, findings);
    }
    // A log ranks trouble at the start first, even if a scale-down came after it.
    let mut latest = report.incidents.iter().filter(|it| top_incident.is_some_and(|top| it.last >= top.last));
    if let Some(problem) = latest.find_map(|incident| installation::scaled_away(evidence, incident)) {
        findings.push(problem);
        return None;
    }
    let incident_needing_rings =
        top_incident.filter(|top_incident| top_incident.asks_rings || top_incident.waits_for_rings);
    // The fix depends on the rings, so if there are no `/ring` responses yet, the next step is to fetch them.
    let awaits_rings = evidence.views.is_empty()
        && incident_needing_rings
            .is_some_and(|it| !Catalogue::embedded().has_own_step(&it.id) && !is_settled_by_own_ring(it));
    if incident_needing_rings.is_some() && !evidence.views.is_empty() && has_urgent_finding {
        return add_next(&report, Verdict::CantTell, evidence, findings);
    }
    let is_deferrable = has_role(top_incident, EntryRole::Later) && !evidence.log_failures.do_requests_fail();
    let deferred_verdict = if evidence.views.is_empty() { Verdict::CantTell } else { Verdict::Harmless };
    let counts = evidence.census.request_counts();
    let lacks_path =
        findings.iter().any(|it| matches!(it.kind, Kind::MissingComponent | Kind::MissingService));
    let verdict = if verdict == Verdict::Wait && (lacks_path || counts.iter().any(|counts| counts.hangs())) {
        // Waiting is only safe advice while clients get answers.
        Verdict::CantTell
    } else if is_deferrable {
        verdict.at_most(deferred_verdict)
    } else if is_ring_whole(evidence, findings)
        && top_incident.and_then(CauseKind::of) == Some(CauseKind::JoinAddress)
    {
        // The others have found this pod, but its next start will go wrong again.
        verdict.at_most(Verdict::CantTell)
    } else {
        verdict
    };
    let step = if evidence.processes.is_empty() && is_one_uneventful_log(&report) {
        DiagnosticStep::new(
            "See whether this process is ready. If it isn’t, add its log from the start. If it is, add \
             the error of whatever fails, or its /ring",
            Action::Ready,
        )
    } else if let Some((_, advice)) = report.known_cause() {
        DiagnosticStep::in_words(fill_commands(&advice.check, &evidence.environment))
    } else if awaits_rings {
        fetch_all_rings_step()
    } else {
        DiagnosticStep::in_words(top_incident.map_or("", |incident| &incident.check))
    };
    let since = top_incident.and_then(|incident| incident.first).map(unix_secs);
    let mut diagnostic = Diagnostic::new(Kind::Log, verdict, step).since(since);
    // Requests that work don't refute a cause whose effect the rings show, or one that another pod has met.
    if !(has_urgent_finding && explains_rings(&report, evidence)
        || top_incident.is_some_and(|it| keeps_pod_down(it, evidence)))
    {
        diagnostic.basis = Basis::Inferred;
    }
    let explains_counts = (evidence.census.is_snapshot() && evidence.log_failures.do_requests_fail()
        || counts.iter().any(|counts| counts.fails() || counts.is_stalled()))
        && findings
            .iter()
            .all(|it| matches!(it.kind, Kind::Requests | Kind::Stalled) && it.subjects.is_empty());
    let mut unnamed_failure = None;
    if verdict.needs_attention() && (explains_counts || explains_rings(&report, evidence)) {
        diagnostic.stage = Stage::RootCause;
        if let Some(top) = top_incident {
            unnamed_failure = take_over_failures(&mut diagnostic, top, explains_counts, evidence, findings);
        }
    }
    let reported = top_incident.filter(|top| top.verdict().needs_attention()).cloned();
    findings.push(diagnostic.describe(move |text| {
        describe(text, &report, evidence, awaits_rings);
        text.state(unnamed_failure.map(|failure| format!("Meanwhile, {failure}.")).unwrap_or_default());
    }));
    reported
}

/// Failed requests give the verdict, and `incident` gives the cause that the rings leave open. Returns a clause about
/// those requests, unless the incident has one.
fn take_over_failures(
    diagnostic: &mut Diagnostic<'_>,
    incident: &Incident,
    is_only_explanation: bool,
    evidence: &ClusterEvidence<'_>,
    findings: &mut Vec<Diagnostic<'_>>,
) -> Option<&'static str> {
    let is_unexplained = |it: &Diagnostic<'_>| {
        (it.kind, it.verdict) == (Kind::Requests, Verdict::Act) && it.subjects.is_empty()
    };
    let is_cause = match diagnostic.verdict {
        Verdict::Act => !incident.consequence.is_empty(),
        _ => {
            is_only_explanation
                && incident.verdict() == Verdict::CantTell
                && is_ongoing(incident, evidence)
                && !evidence.has_too_few_ingesters()
                && findings.iter().any(is_unexplained)
        }
    };
    if !is_cause || !evidence.log_failures.do_requests_fail() {
        return None;
    }

    diagnostic.verdict = Verdict::Act;
    findings.retain(|other| !is_unexplained(other));
    let FailingRequests { pushes, queries } = evidence.log_failures.requests;
    incident.consequence.is_empty().then(|| describe_failures(pushes, queries))
}

/// The rings have settled the top incident, which mustn't hide another that is at least as urgent as `verdict`.
fn add_next<'a>(
    report: &LogReport,
    verdict: Verdict,
    evidence: &'a ClusterEvidence<'a>,
    findings: &mut Vec<Diagnostic<'a>>,
) -> Option<Incident> {
    let is_open = |it: &&Incident| {
        !verdict.is_more_urgent_than(it.verdict())
            && !it.asks_rings
            && !it.waits_for_rings
            && !declares_member_dead(it)
    };
    let rest: Vec<_> = report.incidents.iter().skip(1).filter(is_open).cloned().collect();
    if rest.is_empty() {
        return None;
    }
    add_current(Cow::Owned(report.with_incidents(rest)), evidence, findings)
}

/// Whether the log is of one process and shows nothing wrong, so that nothing points to the rings of others.
fn is_one_uneventful_log(report: &LogReport) -> bool {
    let is_routine = report.incidents.first().map_or(report.totals.first.is_some(), |top| top.routine);
    is_routine && report.totals.unknown == 0 && report.totals.pods.len() <= 1
}

fn has_role(incident: Option<&Incident>, role: EntryRole) -> bool {
    incident.is_some_and(|incident| Catalogue::embedded().has_role(&incident.id, role))
}

/// Whether one pod may still be joining, and its check asks for that pod's ring, which settles the matter.
fn is_settled_by_own_ring(incident: &Incident) -> bool {
    incident.waits_for_rings && incident.asks_rings && incident.pods.len() <= 1
}

/// Whether all ingesters respond and are in one ring, and no requests fail.
fn is_ring_whole(evidence: &ClusterEvidence<'_>, findings: &[Diagnostic<'_>]) -> bool {
    let is_whole = |finding: &Diagnostic<'_>| {
        let has_recovered = evidence.log_failures.earlier.is_some()
            && !finding.verdict.is_more_urgent_than(Verdict::Wait)
            && finding.subjects.is_empty();
        finding.kind == Kind::Requests && (finding.verdict == Verdict::Healthy || has_recovered)
    };
    findings.iter().any(is_whole)
}

/// Whether the present state of the cluster shows that an incident is over.
fn is_over(incident: &Incident, evidence: &ClusterEvidence<'_>, findings: &[Diagnostic<'_>]) -> bool {
    if evidence.has_ended(incident) {
        return true;
    }
    let (failures, census) = (&evidence.log_failures, &evidence.census);
    let now = if census.is_snapshot() { failures.now } else { failures.newest_response_at };
    let age_secs = now.zip(incident.last).map_or(0, |(now, last)| now - unix_secs(last));
    if failures.do_requests_fail() {
        // An old line may hold the cause of failures that nothing else explains.
        let is_explained = evidence.instances.iter().any(InstanceEvidence::is_down)
            || !failures.unjoined_pods.is_empty()
            || findings.iter().any(|finding| finding.kind == Kind::MissingComponent);
        return is_explained && age_secs > MAX_LOG_AGE_SECS;
    }
    let is_back = |peer: &PeerCount| {
        find_instance(evidence, peer).is_some_and(|instance| !instance.may_be_unreachable())
    };
    let is_settled_by_rings = incident.asks_rings
        || incident.waits_for_rings
        || has_role(Some(incident), EntryRole::UntilJoined)
        || is_request_failure(incident) && !incident.peers.is_empty() && incident.peers.iter().all(is_back);
    let are_all_ready =
        census.is_snapshot() && census.listed().all(|pod| pod.is_ready() || role::is_gateway(&pod.name));
    let is_whole = is_ring_whole(evidence, findings);
    let is_urgent = incident.verdict() == Verdict::Act;
    let is_whole_again = is_whole && is_settled_by_rings && (!is_urgent || census.do_requests_work());
    let has_ended = match CauseKind::of(incident) {
        Some(CauseKind::JoinAddress) => false,
        Some(CauseKind::Lost | CauseKind::TooFew) => {
            is_whole_again || are_all_ready || is_whole && failures.earlier.is_some()
        }
        Some(CauseKind::Requests) if age_secs > MAX_LIVE_FAILURE_AGE_SECS && census.do_requests_work() => {
            true
        }
        // A live check has the logs up to now, so what still went wrong would be in them.
        None if are_all_ready && age_secs > MAX_REQUEST_FAILURE_AGE_SECS => {
            let is_wait_over = is_whole && incident.verdict() == Verdict::Wait && age_secs > RECOVERY_SECS;
            let are_peers_back =
                age_secs > RECOVERY_SECS && !incident.peers.is_empty() && incident.peers.iter().all(is_back);
            is_settled_by_rings
                || are_peers_back
                || is_wait_over
                || is_request_failure(incident)
                || !is_urgent && census.do_requests_work()
        }
        _ => is_whole_again,
    };

    // A replaced pod takes its address with it. One that is only wrong would still be dialled.
    let is_replaced = |peer: &PeerCount| {
        let has_name = |name: &str| {
            census.contains(name)
                || census.listed().any(|pod| pod.ip.as_ref().is_some_and(|ip| is_same_host(ip, name)))
        };
        census.is_snapshot() && age_secs > MAX_LIVE_FAILURE_AGE_SECS && !peer.names().any(has_name)
    };
    let is_refuted = is_whole
        && census.do_requests_work()
        && (is_request_failure(incident) || declares_member_dead(incident))
        && !incident.peers.is_empty()
        && incident.peers.iter().all(|peer| is_back(peer) || is_replaced(peer));

    has_ended || is_refuted || age_secs > MAX_LOG_AGE_SECS
}

fn describe(text: &mut Finding, report: &LogReport, evidence: &ClusterEvidence<'_>, awaits_rings: bool) {
    let LogHeadline { summary, note, brief, quote } = LogHeadline::of(report, Tense::Present);
    // The Harmless verdict already says that no problem persists.
    if text.verdict != Verdict::Harmless || !report.has_no_problem() || note.is_empty() {
        text.state(summary);
    }
    text.state(note);
    (text.brief, text.quote, text.fix) = (brief, quote, report.fix().to_owned());
    if let Some((_, advice)) = report.known_cause() {
        text.fix = fill_commands(&advice.fix, &evidence.environment);
    }
    if let Some(top) = report.incidents.first() {
        let age = evidence.log_failures.now.zip(top.last).map(|(now, last)| now - unix_secs(last));
        if let Some(age @ MAX_LIVE_FAILURE_AGE_SECS..) = age.filter(|_| evidence.census.do_requests_work()) {
            let age = format_age(Duration::from_secs(age.unsigned_abs()));
            text.state(format!("That was last logged {age} ago, and pushes and queries work now."));
        }
        // Logs refer to instances by address, and rings by name.
        text.state(PodNames::new(evidence).explain_addresses(top.peers.iter().map(|peer| &*peer.name)));
        text.scenario.clone_from(&top.scenario);
        if awaits_rings {
            text.repeats.push(IncidentSection::Why);
            return text.explain(&top.why);
        }
    }
    text.explain(&report.why);
    text.avoid.extend(report.avoid.clone());
    text.repeats.extend((!report.has_no_problem()).then_some(IncidentSection::Why));
    text.repeats.extend((report.verdict() == Verdict::Act).then_some(IncidentSection::Fix));
    text.repeats.extend(text.verdict.needs_attention().then_some(IncidentSection::Check));
}

/// Whether a log has only known messages, and the most urgent one looks worse than it is.
fn is_harmless(report: &LogReport) -> bool {
    report.has_no_problem()
        && report.totals.unknown == 0
        && report.incidents.first().is_some_and(|top_incident| !top_incident.routine)
}

/// Whether the findings from the rings already report this incident for the same instances. If so, details
/// that only the log has are added to that finding.
fn merge_if_covered(
    top_incident: &Incident,
    evidence: &ClusterEvidence<'_>,
    findings: &mut [Diagnostic<'_>],
) -> bool {
    let cause = CauseKind::of(top_incident);
    // Each side of a split declares the other dead, although all of its processes respond.
    let is_responding = |peer: &PeerCount| find_instance(evidence, peer).is_some_and(|it| it.has_served_ring);
    if findings.iter().any(|finding| finding.kind == Kind::Split)
        && (cause == Some(CauseKind::Lost) || declares_member_dead(top_incident))
        && !top_incident.peers.is_empty()
        && top_incident.peers.iter().all(is_responding)
    {
        return true;
    }
    // A log takes a hung pod for a killed one.
    if let Some(hung) = findings.iter().find(|finding| finding.kind == Kind::HungComponent)
        && cause == Some(CauseKind::Lost)
        && top_incident
            .peers
            .iter()
            .all(|peer| peer.names().any(|name| hung.subjects.iter().any(|it| it == name)))
    {
        return true;
    }
    // A log infers these only from what other processes say about an instance. The rings show them directly.
    if !is_request_failure(top_incident) && !matches!(cause, Some(CauseKind::Lost | CauseKind::TooFew)) {
        return false;
    }
    // A closed gossip port is the cause of the split that the rings show.
    let is_split = |finding: &Diagnostic<'_>| matches!(finding.kind, Kind::Split | Kind::MissingHeartbeats);
    if is_request_failure(top_incident)
        && findings.iter().any(is_split)
        && evidence.blocked_gossip_port().is_some()
    {
        return true;
    }
    let are_peers_covered = top_incident
        .peers
        .iter()
        .all(|peer| find_instance(evidence, peer).is_some_and(InstanceEvidence::may_be_unreachable));
    let is_loss = |finding: &&mut Diagnostic<'_>| {
        let is_about_ingesters = finding.kind.is_about_losses() || finding.kind == Kind::GrpcPortClosed;
        is_about_ingesters && matches!(finding.verdict, Verdict::Act | Verdict::NoSpare)
    };
    let Some(loss_finding) = findings.iter_mut().find(is_loss).filter(|_| are_peers_covered) else {
        return false;
    };
    // If requests fail although the lost ingesters don't explain it, there is another cause.
    if is_request_failure(top_incident)
        && loss_finding.verdict != Verdict::Act
        && evidence.log_failures.do_requests_fail()
    {
        return false;
    }
    // If the log knows the ingesters only by address, it has nothing to add to what the ring shows.
    let names = PodNames::new(evidence);
    // A log takes a hung pod for a killed one.
    let is_running = |name: &String| evidence.census.is_running(name);
    if cause == Some(CauseKind::Lost)
        && !loss_finding.subjects.iter().any(is_running)
        && top_incident.peers.iter().all(|peer| names.pod_at(&peer.name).is_none())
    {
        let why = top_incident.why.clone();
        loss_finding.add_detail(|text| {
            text.explain(why);
            text.repeats.push(IncidentSection::Why);
        });
    }
    true
}

fn declares_member_dead(incident: &Incident) -> bool {
    let catalogue = Catalogue::embedded();
    let mark = catalogue.index_of(&incident.id).and_then(|entry| catalogue.entries[entry].mark);
    mark == Some(LifecycleMark::PeerFailed)
}

/// Whether the incident only says that requests or connections fail.
fn is_request_failure(incident: &Incident) -> bool {
    let catalogue = Catalogue::embedded();
    let has_effect = |entry| catalogue.effect(entry).is_some();
    CauseKind::of(incident) == Some(CauseKind::Requests)
        || catalogue.has_role(&incident.id, EntryRole::Request)
        || catalogue.index_of(&incident.id).is_some_and(has_effect)
}

/// The instance to which a log refers by name, by address or by both.
fn find_instance<'c>(evidence: &'c ClusterEvidence<'_>, peer: &PeerCount) -> Option<&'c InstanceEvidence> {
    evidence.instances.iter().find(|it| peer.names().any(|name| *it.id == *name || it.is_on_host(name)))
}
