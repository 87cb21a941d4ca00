//! Formats a diagnosis, as text or as JSON.

use std::fmt::Write as _;

use ringside::base::text::format_short_list;
use ringside::base::time::WallTime;
use ringside::cluster::pasted::{self, ProcessPages};
use ringside::doctor::case::report::{InputsReport, NamedConfigReport};
use ringside::doctor::case::{CheckResult, ClusterInputs};
use ringside::doctor::config;
use ringside::doctor::rings::{ClusterDiagnosis, Finding, NextStep, Verdict};
use serde_json::{Value, json};

use super::metrics;
use crate::CommandOutcome;
use crate::input::{self, InputError};

/// What `ringside check` found, and which of its inputs it could not use.
pub(crate) struct Diagnosed {
    pub(crate) result: CheckResult,
    pub(crate) report: InputsReport,
    pub(crate) has_only_configs: bool,
    /// Files in folders and archives that are not endpoint responses, logs or configurations.
    pub(crate) skipped_files: Vec<String>,
    /// The endpoints that failed on a process that was otherwise reachable, each as `host/path (reason)`.
    pub(crate) failed_pages: Vec<String>,
    pub(crate) unusable: Vec<InputError>,
}

impl Diagnosed {
    pub(crate) fn format(self, as_json: bool) -> (String, CommandOutcome) {
        let Self { result, report, has_only_configs, skipped_files, failed_pages, unusable } = self;
        let diagnosis = &result.situation;
        if as_json {
            let mut output = diagnosis_json(diagnosis);
            output["compared"] = result.together.iter().map(contradiction_json).collect();
            let config_findings = report.configs.iter().flat_map(|config| &config.examined.findings);
            output["configuration"] = config_findings.map(contradiction_json).collect();
            return (format!("{output}\n"), to_outcome(diagnosis));
        }
        let mut output = format_diagnosis(diagnosis) + &format_contradictions(&result);
        output.push_str(&format_other_findings(&report, has_only_configs));
        if !skipped_files.is_empty() {
            let _ = writeln!(
                output,
                "Skipped, as they are not pages, logs or configurations of Loki: {}",
                format_short_list(&skipped_files, 5)
            );
        }
        if !failed_pages.is_empty() {
            let _ = writeln!(output, "Not shown: {}", failed_pages.join("; "));
        }
        for error in unusable {
            let _ = writeln!(output, "Not used: {error}");
        }
        (output, to_outcome(diagnosis))
    }
}

/// Formats the contradictions between the inputs that are more severe than a note, unless they are already
/// among the findings.
fn format_contradictions(
    CheckResult { situation: diagnosis, together: contradictions }: &CheckResult,
) -> String {
    let is_unreported = |contradiction: &&config::ConfigFinding| {
        Verdict::from(contradiction.severity).needs_attention()
            && diagnosis.findings.iter().all(|finding| finding.key != contradiction.rule)
    };
    let unreported = contradictions.iter().filter(is_unreported);
    unreported
        .map(|config::ConfigFinding { what: summary, why: reason, advice, .. }| {
            format!("\n{summary}\n  {reason} {advice}\n")
        })
        .collect()
}

fn contradiction_json(
    config::ConfigFinding { rule, severity, what: summary, why: reason, advice, .. }: &config::ConfigFinding,
) -> Value {
    json!({ "rule": rule, "severity": severity.name(), "what": summary, "why": reason, "do_first": advice })
}

/// Formats what `ringside config` and `ringside decode` find, and the diagnosis leaves out.
fn format_other_findings(report: &InputsReport, has_only_configs: bool) -> String {
    let mut out = String::new();
    for NamedConfigReport { name, examined } in &report.configs {
        let (problems, notes) = examined
            .findings
            .iter()
            .partition::<Vec<_>, _>(|finding| Verdict::from(finding.severity).needs_attention());
        for finding in problems
            .into_iter()
            .filter(|finding| !has_only_configs && Verdict::from(finding.severity) != Verdict::Act)
        {
            let line = finding.line.map_or_else(String::new, |line| format!(":{line}"));
            let _ = writeln!(out, "\n{name}{line} {}\n  {} {}", finding.what, finding.why, finding.advice);
        }
        if !notes.is_empty() {
            let _ = writeln!(out, "{name}: {} good to know, shown by `ringside config`.", notes.len());
        }
    }
    let incidents = report.log.iter().flat_map(|log| log.incidents.iter().skip(1));
    let incidents = incidents.filter(|incident| Verdict::from(incident.verdict).needs_attention());
    let titles: Vec<_> = incidents.map(|incident| &incident.title).collect();
    if !titles.is_empty() {
        let _ = writeln!(out, "\nAlso in the log, explained by `ringside decode`:");
        titles.iter().for_each(|title| _ = writeln!(out, "  {title}"));
    }
    out
}

/// Diagnoses a saved endpoint response. Other commands call this when the user passes them one by mistake.
pub(crate) fn report_for_page(name: &str, page: &str) -> Result<(String, CommandOutcome), InputError> {
    if let Ok(ProcessPages { ring: None, memberlist: None, metrics: Some(metrics), .. }) = pasted::parse(page)
        && let Some(report) = metrics::report_for_metrics(&metrics)
    {
        return Ok(report);
    }
    let mut inputs = ClusterInputs::default();
    inputs.add_page(name, page).map_err(|error| InputError::unusable(name, error))?;
    let CheckResult { situation: diagnosis, .. } = inputs.diagnose(input::system_now());
    Ok((format_diagnosis(&diagnosis), to_outcome(&diagnosis)))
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

pub(crate) fn format_diagnosis(diagnosis: &ClusterDiagnosis) -> String {
    let mut out = format!("{}\n{}\n", diagnosis.verdict.title().to_uppercase(), diagnosis.headline);
    if let Some(since) = diagnosis.since {
        // Writing to a String cannot fail.
        let _ = writeln!(out, "Since about {}.", since.to_rfc3339());
    }
    if !diagnosis.first.what.is_empty() {
        let _ = writeln!(out, "\nFirst: {}", diagnosis.first.what);
        if let Some(command) = &diagnosis.first.command {
            let _ = writeln!(out, "  {command}");
        }
    }
    if let Some((label, fix)) = diagnosis.follow_up() {
        let _ = writeln!(out, "{label}: {fix}");
    }
    if let Some(avoid) = &diagnosis.avoid {
        let _ = writeln!(out, "{avoid}");
    }
    for (index, finding) in diagnosis.findings.iter().enumerate() {
        let heading = if index == 0 { "Why" } else { &finding.what };
        let _ = writeln!(out, "\n{heading}\n  {}", diagnosis.explanation_for(finding));
        for (label, text) in finding.steps().filter(|_| index > 0) {
            let _ = writeln!(out, "  {label}: {text}");
        }
        if let Some(scenario) = &finding.scenario {
            let _ = writeln!(out, "  See it happen: ringside run {scenario}");
        }
    }
    let _ = writeln!(out, "\n{}", diagnosis.rests_on);
    out
}
