//! Formats a diagnosis, as text or as JSON.

use ringside_doctor::case::report::{InputsReport, NamedConfigReport};
use ringside_doctor::case::{CheckResult, ClusterInputs};
use ringside_doctor::rings::{ClusterDiagnosis, Finding, NextStep, Verdict};
use ringside_doctor::runbook::Steps;
use ringside_engine::base::document::Document;
use ringside_engine::base::text::format_short_list;
use ringside_engine::base::time::WallTime;
use serde_json::{Value, json};

use super::blocks::{add_advice, add_scenario, join_reports};
use super::screen::{Detail, add_own_steps, format_briefly, format_headline};
use super::steps::add_steps;
use crate::input::InputError;
use crate::question::FilesQuestion;
use crate::remote::Snapshot;
use crate::terminal::check_list::{CheckLine, CheckStatus, format_check_list};
use crate::terminal::{fit_screen, fits_screen, is_stdout_terminal};
use crate::{CommandOutcome, clock};

const MAX_CHECKS_ON_SCREEN: usize = 3;

/// What `ringside check` found, and which of its inputs it could not use.
pub(crate) struct Diagnosed {
    pub(crate) result: CheckResult,
    pub(crate) report: InputsReport,
    pub(crate) steps: Steps,
    pub(crate) has_only_configs: bool,
    pub(crate) has_processes: bool,
    /// Files in folders and archives that are not endpoint responses, logs or configurations.
    pub(crate) skipped_files: Vec<String>,
    pub(crate) unusable: Vec<InputError>,
    /// Empty unless a running cluster was read.
    pub(crate) snapshot: Snapshot,
    /// The table's headline, if there are only files.
    pub(crate) survival: Option<String>,
    pub(crate) open: Option<FilesQuestion>,
    /// Whether a finding asks `open`, beside a ring or a log.
    pub(crate) has_unread_setup: bool,
    /// Says which files were used.
    pub(crate) note: String,
}

/// Formats the diagnosis of each Loki. In JSON, the most urgent one holds the others.
pub(crate) fn format_all(mut diagnoses: Vec<Diagnosed>, as_json: bool) -> (Document, CommandOutcome) {
    diagnoses.sort_by_key(|diagnosed| diagnosed.result.situation.verdict);
    let outcomes = diagnoses.iter().map(|diagnosed| to_outcome(&diagnosed.result.situation));
    let outcome = outcomes.fold(CommandOutcome::Healthy, CommandOutcome::worst);
    if as_json {
        let mut objects = diagnoses.iter().map(Diagnosed::to_json);
        let mut output = objects.next().unwrap_or_default();
        if objects.len() > 0 {
            output["others"] = objects.collect();
        }
        return (format!("{output}\n").into(), outcome);
    }
    // The most urgent comes last, where the terminal still shows it.
    let format = if is_stdout_terminal() { Diagnosed::to_screen } else { Diagnosed::to_document };
    (join_reports(diagnoses.iter().rev().map(format)), outcome)
}

impl Diagnosed {
    /// Whether `--wait` is over.
    pub(crate) fn is_settled(&self) -> bool {
        !self.result.situation.verdict.needs_attention() && !self.snapshot.is_rolling_out
    }

    pub(crate) fn waiting_reason(&self) -> String {
        let diagnosis = &self.result.situation;
        if diagnosis.verdict.needs_attention() {
            &diagnosis.headline
        } else {
            "Some pods aren’t ready or updated yet."
        }
        .to_owned()
    }

    fn to_json(&self) -> Value {
        let mut output = diagnosis_json(&self.result.situation);
        output["compared"] = self.result.together.iter().map(contradiction_json).collect();
        let config_findings = self.report.configs.iter().flat_map(|config| &config.examined.findings);
        output["configuration"] = config_findings.map(contradiction_json).collect();
        if let Some(headline) = &self.survival {
            output["survival"] = json!(headline);
        }
        if let Some(open) = &self.open {
            output["commands"] = open.commands.iter().map(|(_, command)| command.as_str()).collect();
        }
        if !self.snapshot.checks.is_empty() {
            output["checks"] = json!(self.snapshot.checks);
            output["missing_role"] = json!(self.snapshot.missing_role);
        }
        if let Some(access) = &self.snapshot.access {
            output["namespace"] = json!(access.namespace);
            output["rolling_out"] = json!(self.snapshot.is_rolling_out);
        }
        output
    }

    /// The whole report if it fits one screen. Otherwise the verdict and the first step mustn't scroll away.
    fn to_screen(&self) -> Document {
        let whole = self.to_document();
        // These end with what the user has to copy.
        let has_request = self.open.is_some() || self.snapshot.missing_role.is_some();
        if fits_screen(&whole) || has_request && self.result.situation.verdict != Verdict::Act {
            return whole;
        }

        let mut unread: Vec<_> =
            self.snapshot.checks.iter().filter(|it| it.status != CheckStatus::Passed).cloned().collect();
        unread.truncate(MAX_CHECKS_ON_SCREEN);
        let forms = Detail::ALL.map(|detail| {
            let mut document = format_briefly(&self.result.situation, &self.steps, detail);
            if detail >= Detail::OtherFindings {
                add_failed_checks(&mut document, &unread);
            }
            for error in self.unusable.iter().take(MAX_CHECKS_ON_SCREEN) {
                document.item("Not used: ", error.to_string());
            }
            document
        });
        fit_screen(forms.into(), "Add `| less` for all steps and findings, and for what was read.")
    }

    fn to_document(&self) -> Document {
        let Self {
            result, report, has_only_configs, has_processes, skipped_files, unusable, snapshot, ..
        } = self;
        let mut document = Document::default();
        if snapshot.is_from_kubernetes {
            document.append(format_check_list(&snapshot.checks));
            document.blank_line();
        }
        if let Some(headline) = &self.survival
            && *headline != result.situation.headline
        {
            document.heading(headline);
            document.blank_line();
        }
        document.append(format_diagnosis(&result.situation, &self.steps));
        if !self.note.is_empty() {
            document.paragraph(&self.note);
        }
        add_contradictions(&mut document, result);
        // With the state of processes at hand, the diagnosis has chosen what matters now.
        if !has_processes {
            add_other_findings(&mut document, report, &result.situation, *has_only_configs);
        }
        if !snapshot.is_from_kubernetes {
            add_failed_checks(&mut document, &snapshot.checks);
        }
        if !skipped_files.is_empty() {
            let names = format_short_list(skipped_files, 5);
            document.paragraph(format!(
                "Skipped, as they are not pages, logs or configurations of Loki: {names}"
            ));
        }
        for error in unusable {
            document.item("Not used: ", error.to_string());
        }
        if let Some(open) = &self.open
            && !open.commands.is_empty()
        {
            if !has_only_configs && !self.has_unread_setup {
                document.blank_line();
                document.paragraph(open.to_string());
            }
            open.add_commands_to(&mut document);
        }
        if let Some(manifest) = &snapshot.missing_role {
            document.blank_line();
            document.heading("A full check needs these rights. Apply them with `kubectl apply -f FILE`:");
            document.blank_line();
            document.verbatim(manifest);
        }
        document
    }
}

pub(crate) fn add_failed_checks(document: &mut Document, checks: &[CheckLine]) {
    let failed: Vec<_> = checks.iter().filter(|check| check.status != CheckStatus::Passed).cloned().collect();
    if !failed.is_empty() {
        document.blank_line();
        document.append(format_check_list(&failed));
    }
}

/// Adds the contradictions between the inputs that are more severe than a note, unless they are already
/// among the findings.
fn add_contradictions(
    document: &mut Document,
    CheckResult { situation: diagnosis, together: contradictions }: &CheckResult,
) {
    let is_unreported = |contradiction: &&ringside_config::ConfigFinding| {
        Verdict::from(contradiction.severity).needs_attention()
            && diagnosis.findings.iter().all(|finding| finding.key != contradiction.rule)
    };
    for contradiction in contradictions.iter().filter(is_unreported) {
        add_config_finding(document, "", contradiction);
    }
}

fn add_config_finding(document: &mut Document, location: &str, finding: &ringside_config::ConfigFinding) {
    document.blank_line();
    document.heading(format!("{location}{}", finding.what));
    document.item("  ", format!("{} {}", finding.why, finding.advice));
}

fn contradiction_json(
    ringside_config::ConfigFinding { rule, severity, what: summary, why: reason, advice, .. }: &ringside_config::ConfigFinding,
) -> Value {
    json!({ "rule": rule, "severity": severity.name(), "what": summary, "why": reason, "do_first": advice })
}

/// Adds what `ringside config` and `ringside decode` find, and the diagnosis leaves out.
fn add_other_findings(
    document: &mut Document,
    report: &InputsReport,
    diagnosis: &ClusterDiagnosis,
    has_only_configs: bool,
) {
    for NamedConfigReport { name, examined } in &report.configs {
        let (problems, notes) = examined
            .findings
            .iter()
            .partition::<Vec<_>, _>(|finding| Verdict::from(finding.severity).needs_attention());
        for finding in problems
            .into_iter()
            .filter(|finding| !has_only_configs && Verdict::from(finding.severity) != Verdict::Act)
            .filter(|finding| diagnosis.findings.iter().all(|shown| shown.what != finding.what))
        {
            let line = finding.line.map_or_else(String::new, |line| format!(":{line}"));
            add_config_finding(document, &format!("{name}{line} "), finding);
        }
        if !notes.is_empty() {
            document.paragraph(format!("{name}: {} good to know, shown by `ringside config`.", notes.len()));
        }
    }
    let incidents = report.log.iter().flat_map(|log| log.incidents.iter().skip(1));
    let incidents = incidents.filter(|incident| Verdict::from(incident.verdict).needs_attention());
    let titles: Vec<_> = incidents.map(|incident| &incident.title).collect();
    if !titles.is_empty() {
        document.blank_line();
        document.heading("Also in the log, explained by `ringside decode`:");
        titles.into_iter().for_each(|title| document.item("  ", title));
    }
}

/// Diagnoses a saved endpoint response. Other commands call this when the user passes them one by mistake.
pub(crate) fn report_for_page(name: &str, page: &str) -> Result<(Document, CommandOutcome), InputError> {
    let mut inputs = ClusterInputs::default();
    inputs.add_page(name, page).map_err(|error| InputError::unusable(name, error))?;
    let (CheckResult { situation: diagnosis, .. }, _, steps) =
        inputs.diagnose_with_steps(clock::system_now());
    Ok((format_diagnosis(&diagnosis, &steps), to_outcome(&diagnosis)))
}

pub(crate) fn to_outcome(diagnosis: &ClusterDiagnosis) -> CommandOutcome {
    match diagnosis.verdict {
        Verdict::Healthy | Verdict::Harmless => CommandOutcome::Healthy,
        _ => CommandOutcome::Unhealthy,
    }
}

fn format_next_step(NextStep { what: description, command }: &NextStep) -> String {
    match command {
        Some(command) => format!("{description}: {command}"),
        None => description.clone(),
    }
}

pub(crate) fn diagnosis_json(diagnosis: &ClusterDiagnosis) -> Value {
    let since = |since: Option<WallTime>| since.map(|since| since.to_rfc3339());
    let finding_json = |finding: &Finding| -> Value {
        json!({
            "key": finding.key,
            "verdict": finding.verdict.key(),
            "what": finding.what,
            "why": finding.explanation_and_advice(),
            "since": since(finding.since),
            "do_first": format_next_step(&finding.first),
            "scenario": finding.scenario,
        })
    };
    json!({
        "verdict": diagnosis.verdict.key(),
        "headline": diagnosis.headline,
        "since": since(diagnosis.since),
        "do_first": format_next_step(&diagnosis.first),
        "avoid": diagnosis.avoid,
        "findings": diagnosis.findings.iter().map(finding_json).collect::<Vec<_>>(),
        "rests_on": diagnosis.rests_on,
    })
}

pub(crate) fn format_diagnosis(diagnosis: &ClusterDiagnosis, steps: &Steps) -> Document {
    let mut document = format_headline(diagnosis);
    if steps.runbook.is_some() {
        document.blank_line();
        add_steps(&mut document, steps);
    } else {
        add_own_steps(&mut document, diagnosis);
    }
    for (index, finding) in diagnosis.findings.iter().enumerate() {
        document.blank_line();
        document.heading(if index == 0 { "Why" } else { &finding.what });
        if index == 0 && steps.runbook.is_some() && !steps.reason.is_empty() {
            document.item("  ", &steps.reason);
        } else if !finding.why.is_empty() {
            document.item("  ", diagnosis.explanation_for(finding));
        }
        for (label, text) in finding.steps().filter(|_| index > 0) {
            add_advice(&mut document, &format!("  {label}: "), text);
        }
        if let Some(scenario) = &finding.scenario {
            add_scenario(&mut document, "  ", scenario);
        }
    }
    document.blank_line();
    document.paragraph(&diagnosis.rests_on);
    document
}
