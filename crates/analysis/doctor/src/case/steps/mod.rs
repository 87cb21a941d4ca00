//! Chooses the steps of a diagnosis: those of a runbook, or else those that its finding has worked out.

use ringside_config::NamedConfigReport;
use ringside_engine::base::text::capitalize;
use ringside_finding::prose::{split_into_passages, words_before_command};
use ringside_finding::{Finding, FindingKind, RESTART_COST, Verdict};

use crate::logs::catalogue::Catalogue;
use crate::logs::{Incident, LoggedFault, Share};
use crate::rings::ClusterDiagnosis;
use crate::rings::facts::overview::ClusterEvidence;
use crate::runbook::{Case, Evidence, Output, Runbook, StepCard, Steps, Wait, Work};

/// What the steps are made from, besides the diagnosis.
#[derive(Clone, Copy)]
pub(super) struct StepInputs<'a> {
    pub(super) evidence: &'a ClusterEvidence<'a>,
    /// The incident that the finding from the logs is about.
    pub(super) incident: Option<&'a Incident>,
    pub(super) faults: &'a [LoggedFault],
    pub(super) configs: &'a [NamedConfigReport],
    /// Its share in the incident, if the headline is a finding in the files.
    pub(super) share: Option<Share>,
}

/// What has happened, whichever input shows it.
struct Fault {
    runbook: &'static Runbook,
    evidence: Evidence,
}

/// If a runbook has the steps, its first open one also becomes the first step of the diagnosis.
pub(super) fn choose(diagnosis: &mut ClusterDiagnosis, inputs: StepInputs<'_>) -> Steps {
    let logged = inputs.incident.and_then(|incident| inputs.faults.iter().find(|it| it.id == incident.id));
    let top = diagnosis.findings.first().filter(|top| top.verdict.needs_attention());
    let incident = inputs.incident.filter(|_| top.is_some_and(|top| top.kind() == FindingKind::Log));
    let own = of_finding(diagnosis, incident, !inputs.evidence.views.is_empty());
    let Some((top, fault)) = top.and_then(|top| Some((top, find_fault(top, logged, inputs)?))) else {
        return own;
    };

    let mut steps = fault.runbook.steps(&fault.evidence);
    steps.likely_pod = inputs.evidence.likely_pod();
    steps.reason = own.reason;
    match (top.kind(), incident.zip(logged)) {
        (_, Some((incident, logged))) => {
            steps.wait = own.wait;
            // The finding's explanation also says what to wait for.
            if let Some(reason) = logged.reason.as_ref().or(steps.wait.as_ref().map(|_| &incident.why)) {
                steps.reason.clone_from(reason);
            }
            steps.avoid = diagnosis.avoid.clone().or_else(|| incident.avoid.clone());
        }
        (FindingKind::Config, _) => add_cause(&mut steps, own.cards, inputs.share),
        // A pod that hears from no other may itself be at fault, so the finding's own step and warning come first.
        (FindingKind::ClockSkew | FindingKind::Isolated, _) => {
            let done_count = steps.cards.iter().take_while(|card| card.is_done).count();
            steps.cards.splice(done_count..done_count, own.cards);
            steps.avoid = own.avoid;
        }
        _ => {
            steps.reason.clone_from(&top.why);
            // The runbook has the finding's warnings at their steps, unless there is no pod to bring back.
            let Evidence { proven, ruled_out, .. } = &fault.evidence;
            let has_crashed = proven.contains(&Case::Memory) || proven.contains(&Case::Outdated);
            steps.avoid = own.avoid.filter(|_| ruled_out.contains(&Case::Down) && !has_crashed);
            if inputs.evidence.views.is_empty() {
                // The list already says who is down, and the last step reads the ring.
                steps.cards.retain(|card| card.anchor != Some("check") || proven.contains(&Case::Restarted));
            }
        }
    }

    if inputs.share.is_some() || logged.is_some_and(|logged| logged.runbook.may_follow_from_loss()) {
        for finding in diagnosis.findings.iter_mut().skip(1).filter(|it| it.kind() == FindingKind::Log) {
            (finding.first, finding.fix) = Default::default();
        }
    }
    if inputs.share != Some(Share::Whole)
        && let Some((card, top)) = steps.open_cards().next().zip(diagnosis.findings.first_mut())
    {
        top.first = card.to_next_step();
        diagnosis.first = top.first.clone();
    }
    steps
}

/// Puts the fix for a finding in the files before the step that confirms a repair. If that finding is the whole cause,
/// no other step is needed.
fn add_cause(steps: &mut Steps, mut fix: Vec<StepCard>, share: Option<Share>) {
    if share == Some(Share::Whole) {
        steps.cards.retain(|card| card.takes_new_ring);
        steps.folds.clear();
    }
    for card in &mut fix {
        "Fix the cause".clone_into(&mut card.title);
        card.work.insert(0, Work::Warning(format!("This change restarts Loki. {RESTART_COST}")));
    }
    let end = steps.cards.iter().position(|card| card.takes_new_ring).unwrap_or(steps.cards.len());
    steps.cards.splice(end..end, fix);
}

/// `None` if the headline's fault has no runbook.
fn find_fault(top: &Finding, logged: Option<&LoggedFault>, inputs: StepInputs<'_>) -> Option<Fault> {
    let cluster = inputs.evidence;
    let has_logged_loss = logged.is_some_and(|logged| logged.runbook.may_follow_from_loss());
    let lost = cluster.lost_ingesters(top, has_logged_loss);

    let is_about_log = top.kind() == FindingKind::Log || inputs.share.is_some();
    let is_too_small = top.kind() == FindingKind::Requests && cluster.is_too_small_for_its_factor();

    let mut fault = match (logged.filter(|_| is_about_log), lost) {
        _ if is_too_small => {
            Fault { runbook: Runbook::for_dead_ingesters(), evidence: cluster.evidence_of_rings() }
        }
        (_, Some(evidence)) => Fault { runbook: Runbook::for_dead_ingesters(), evidence },
        (Some(logged), None) => {
            let mut evidence = logged.evidence.clone();
            evidence.environment = cluster.environment.clone().or(&evidence.environment);
            cluster.add_to_runbook(&mut evidence);
            Fault { runbook: logged.runbook, evidence }
        }
        (None, None) => return None,
    };
    cluster.rule_out_losses(&mut fault.evidence);
    fault.evidence.given.extend((!inputs.configs.is_empty()).then_some(Output::Config));
    fault.evidence.followed = fault.runbook.advice_followed_by(inputs.configs);
    Some(fault)
}

fn of_finding(diagnosis: &ClusterDiagnosis, incident: Option<&Incident>, has_ring: bool) -> Steps {
    let reason = diagnosis.findings.first().map(|top| diagnosis.explanation_for(top)).unwrap_or_default();
    let mut steps = Steps { reason, avoid: diagnosis.avoid.clone(), ..Steps::default() };

    let first = &diagnosis.first;
    let mut fix = diagnosis.follow_up().map_or("", |(_, fix)| fix);
    let mut check = match &first.command {
        Some(line) => card(&first.what, vec![Work::Command { lead: String::new(), command: line.clone() }]),
        None => card("Check", to_work(&first.what)),
    };
    if let Some(incident) = incident {
        if !has_ring {
            fix = &incident.fix;
            steps.avoid = steps.avoid.or_else(|| incident.avoid.clone());
        }
        if diagnosis.verdict == Verdict::Wait {
            steps.wait = incident.until.clone().map(Wait::Until);
        }
        describe_check(&mut check, incident, first.command.is_some(), has_ring);
    } else if diagnosis.verdict == Verdict::Wait && !check.has_command() && !check.work.is_empty() {
        steps.wait = Some(Wait::Sentence(first.what.clone()));
        check.work.clear();
    }
    check.takes_output = check.has_command();

    steps.cards = vec![check, card("Fix", to_work(fix))];
    steps.cards.retain(|card| !card.work.is_empty());
    steps
}

fn card(title: &str, work: Vec<Work>) -> StepCard {
    StepCard { title: title.to_owned(), work, ..StepCard::default() }
}

/// Sets the commands in a text apart from its sentences.
fn to_work(text: &str) -> Vec<Work> {
    let passages = split_into_passages(text).into_iter().map(|passage| match passage.command {
        Some(command) => Work::Command { lead: passage.words, command: command.to_owned() },
        None => Work::Words(passage.words),
    });
    passages.collect()
}

/// `has_own_command` says whether the diagnosis has put a step of its own in the place of the incident's check.
fn describe_check(check: &mut StepCard, incident: &Incident, has_own_command: bool, has_ring: bool) {
    let catalogue = Catalogue::embedded();
    if !has_own_command {
        let when = catalogue.index_of(&incident.id).map(|entry| &catalogue.entries[entry].when);
        check.note = when.map(|when| capitalize(when)).unwrap_or_default();
    } else if !has_ring && (incident.asks_rings || incident.waits_for_rings) {
        check.title = "Read every ring".to_owned();
        // The check's own command reads only one of them.
        check.note = if incident.asks_rings { words_before_command(&incident.check) } else { String::new() };
    }
}

/// The steps of a diagnosis that was changed after it was made.
pub(super) fn of_changed(diagnosis: &ClusterDiagnosis) -> Steps {
    of_finding(diagnosis, None, true)
}

#[cfg(test)]
mod tests;
