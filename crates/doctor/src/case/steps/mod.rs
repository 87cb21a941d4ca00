//! Chooses the steps of a diagnosis: those of a runbook, or else those that its finding has worked out.

use ringside_engine::base::text::capitalize;
use ringside_finding::prose::{split_into_passages, words_before_command};
use ringside_finding::{FindingKind, Verdict};

use crate::logs::catalogue::Catalogue;
use crate::logs::{Incident, LoggedFault};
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
    pub(super) has_config: bool,
}

/// If a runbook has the steps, its first open one also becomes the first step of the diagnosis.
pub(super) fn choose(diagnosis: &mut ClusterDiagnosis, inputs: StepInputs<'_>) -> Steps {
    let top = diagnosis.findings.first();
    let is_from_log = top.is_some_and(|top| top.kind() == FindingKind::Log && top.verdict.needs_attention());
    let for_pod_list = for_listed_pods(diagnosis, inputs);
    let inputs = StepInputs { incident: inputs.incident.filter(|_| is_from_log), ..inputs };

    let Some(mut steps) = for_pod_list
        .or_else(|| for_logged_fault(diagnosis, inputs))
        .or_else(|| for_dead_ingesters(diagnosis, inputs))
        .or_else(|| for_lone_survivor(diagnosis, inputs))
    else {
        return of_finding(diagnosis, inputs.incident, !inputs.evidence.views.is_empty());
    };
    steps.likely_pod = inputs.evidence.likely_pod();
    if let Some((card, top)) = steps.open_cards().next().zip(diagnosis.findings.first_mut()) {
        top.first = card.to_next_step();
        diagnosis.first = top.first.clone();
    }
    steps
}

fn for_logged_fault(diagnosis: &ClusterDiagnosis, inputs: StepInputs<'_>) -> Option<Steps> {
    let (incident, top) = inputs.incident.zip(diagnosis.findings.first())?;
    let LoggedFault { runbook, evidence, reason, .. } =
        inputs.faults.iter().find(|it| it.id == incident.id)?;

    let mut evidence = evidence.clone();
    evidence.environment = inputs.evidence.environment.clone().or(&evidence.environment);
    evidence.given.extend(inputs.has_config.then_some(Output::Config));
    inputs.evidence.add_to_runbook(&mut evidence);

    let wait = incident.until.clone().filter(|_| diagnosis.verdict == Verdict::Wait).map(Wait::Until);
    // The finding's explanation also says what to wait for.
    let explain = || if wait.is_some() { incident.why.clone() } else { diagnosis.explanation_for(top) };
    Some(Steps {
        reason: reason.clone().unwrap_or_else(explain),
        wait,
        avoid: diagnosis.avoid.clone().or_else(|| incident.avoid.clone()),
        ..runbook.steps(&evidence)
    })
}

fn for_dead_ingesters(diagnosis: &ClusterDiagnosis, inputs: StepInputs<'_>) -> Option<Steps> {
    let top = diagnosis.findings.first().filter(|top| {
        matches!(top.kind(), FindingKind::Requests | FindingKind::ZoneAwarenessUnknown)
            && matches!(top.verdict, Verdict::Act | Verdict::NoSpare)
    })?;
    let evidence = inputs.evidence.evidence_about(&inputs.evidence.dead_ingesters(&top.about)?);

    // The runbook has the finding's warnings at their steps, unless there is no pod to bring back.
    let avoid = diagnosis.avoid.clone().filter(|_| evidence.ruled_out.contains(&Case::Down));

    Some(Steps { reason: top.why.clone(), avoid, ..Runbook::for_dead_ingesters().steps(&evidence) })
}

/// A pod list shows ingesters that are down, and the log has an error that they explain.
fn for_listed_pods(diagnosis: &ClusterDiagnosis, inputs: StepInputs<'_>) -> Option<Steps> {
    let top = diagnosis
        .findings
        .first()
        .filter(|top| (top.kind(), top.verdict) == (FindingKind::PodsDown, Verdict::Act))?;
    let fault = inputs.faults.iter().find(|fault| inputs.incident.is_some_and(|it| it.id == fault.id))?;
    let affected = inputs.evidence.listed_ingesters(&top.about);
    if affected.is_empty() || !fault.runbook.cases().any(|case| case == Case::Down) {
        return None;
    }

    let mut evidence = Evidence { affected, ..inputs.evidence.environment.clone().into() };
    inputs.evidence.add_to_runbook(&mut evidence);
    let mut steps = fault.runbook.steps(&evidence);
    // The list already says who is down, and the last step reads the ring.
    steps.cards.retain(|card| card.anchor != Some("check"));

    Some(Steps { reason: diagnosis.explanation_for(top), avoid: diagnosis.avoid.clone(), ..steps })
}

/// A pod that hears from no other may itself be at fault, so the finding's own step and warning come first.
fn for_lone_survivor(diagnosis: &ClusterDiagnosis, inputs: StepInputs<'_>) -> Option<Steps> {
    let top = diagnosis.findings.first().filter(|top| {
        matches!(top.kind(), FindingKind::ClockSkew | FindingKind::Isolated) && top.verdict == Verdict::Act
    })?;
    let evidence = inputs.evidence.evidence_about(&inputs.evidence.silent_ingesters(&top.about)?);
    let mut steps = Runbook::for_dead_ingesters().steps(&evidence);

    let own = of_finding(diagnosis, None, true);
    let done_count = steps.cards.iter().take_while(|card| card.is_done).count();
    steps.cards.splice(done_count..done_count, own.cards);
    Some(Steps { reason: own.reason, avoid: own.avoid, ..steps })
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
