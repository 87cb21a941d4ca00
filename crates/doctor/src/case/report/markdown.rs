//! Renders a `ClusterDiagnosis` and an `InputsReport` as Markdown, for a ticket.

use std::fmt::Write as _;

use ringside_config::{ConfigFinding, EffectiveValue, ValueOrigin};
use ringside_engine::base::markdown::{code_block, escape};

use super::{InputsReport, NamedConfigReport};
use crate::logs::report::markdown as log_report;
use crate::rings::{ClusterDiagnosis, Verdict};

/// The maximum number of effective config values to list.
const MAX_VALUES: usize = 100;

/// Renders an incident summary: the verdict, when the problem began, the first step to take, the cause, and
/// the inputs that the diagnosis is based on. The details of all findings follow the summary.
pub fn render_markdown(diagnosis: &ClusterDiagnosis, report: &InputsReport) -> String {
    let ClusterDiagnosis { verdict, headline, since, first: first_step, avoid, findings, rests_on: basis } =
        diagnosis;
    let mut out = format!("# {}: {}\n", verdict.title(), escape(headline));
    if let Some(since) = since {
        let _ = writeln!(out, "\n**Since:** about {}", since.to_rfc3339());
    }
    if !first_step.what.is_empty() {
        let _ = writeln!(out, "\n**First:** {}", escape(&first_step.what));
        if let Some(command) = &first_step.command {
            let _ = write!(out, "\n{}", code_block(command, "sh"));
        }
    }
    if let Some((label, fix)) = diagnosis.follow_up() {
        let _ = writeln!(out, "\n**{label}:** {}", escape(fix));
    }
    if let Some(avoid) = avoid {
        let _ = writeln!(out, "\n{}", escape(avoid));
    }
    let mut findings = findings.iter();
    let reason = findings.next().map(|top| diagnosis.explanation_for(top)).unwrap_or_default();
    if !reason.is_empty() {
        let _ = writeln!(out, "\n**Why:** {}", escape(&reason));
    }
    for finding in findings {
        let _ =
            write!(out, "\n- **{}** {}", escape(&finding.what), escape(&diagnosis.explanation_for(finding)));
        for (label, text) in finding.steps() {
            let _ = write!(out, " **{label}:** {}", escape(text));
        }
        out.push('\n');
    }
    let _ = writeln!(out, "\n{}", escape(basis));
    if !report.together.is_empty() {
        out.push_str("\n## Compared with each other\n");
        report.together.iter().for_each(|finding| write_finding(&mut out, finding, "Check"));
    }
    report.configs.iter().for_each(|config| write_config(&mut out, config));
    if let Some(log) = &report.log {
        let _ = write!(out, "\n{}", log_report::render_markdown(log));
    }
    out
}

fn write_finding(out: &mut String, finding: &ConfigFinding, step_label: &str) {
    let ConfigFinding { rule, severity, line, what: title, why: explanation, advice, .. } = finding;
    let label = Verdict::from(*severity).title();
    let line = line.map_or_else(String::new, |line| format!(", line {line}"));
    let _ = writeln!(out, "\n### {label}: {} ({rule}{line})\n\n{}\n", escape(title), escape(explanation));
    let _ = writeln!(out, "- **{step_label}:** {}", escape(advice));
}

fn write_config(out: &mut String, config: &NamedConfigReport) {
    let _ = writeln!(
        out,
        "\n## Configuration: {}\n\n{}.",
        escape(&config.name),
        super::format_finding_counts(&config.examined.findings)
    );
    for finding in &config.examined.findings {
        write_finding(out, finding, "Fix");
        let _ = writeln!(out, "- **See:** {}", finding.source);
        if let Some(fix) = &finding.fix {
            let _ = write!(out, "\n{}", code_block(&fix.diff(&config.name), "diff"));
        }
    }
    let non_default: Vec<_> =
        config.examined.effective.iter().filter(|value| value.origin != ValueOrigin::Default).collect();
    if non_default.is_empty() {
        return;
    }
    out.push_str("\n| Key | Value | From |\n| --- | --- | --- |\n");
    for value in non_default.iter().take(MAX_VALUES) {
        let _ = writeln!(
            out,
            "| {} | {} | {} |",
            escape(&value.key),
            escape(&value.value.to_string()),
            escape(&describe_origin(value))
        );
    }
    if non_default.len() > MAX_VALUES {
        let _ = writeln!(out, "\n… and {} more", non_default.len() - MAX_VALUES);
    }
}

/// Describes where an effective value comes from, such as `line 12` or `default`.
pub fn describe_origin(value: &EffectiveValue) -> String {
    value.describe_origin()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::case::report::tests::{DEAD_JOIN_LIST_LOG, FAULTY_CONFIG, build_report};
    use crate::rings::{RingAssumptions, diagnose_all};

    fn render_report(report: &InputsReport) -> String {
        let configs: Vec<_> = report.configs.iter().map(|config| &config.examined).collect();
        render_markdown(
            &diagnose_all(&[], &RingAssumptions::default(), report.log.as_ref(), &configs),
            report,
        )
    }

    #[test]
    fn markdown_starts_with_the_verdict_and_includes_all_sections() {
        let text = render_report(&build_report(&[DEAD_JOIN_LIST_LOG], &[], &[FAULTY_CONFIG]));
        let label = format!("# {}: ", Verdict::Act.title());
        assert!(text.starts_with(&label), "{text}");
        for expected in [
            "**First:** ",
            "## Configuration: config",
            "```diff\n",
            "| Key | Value | From |",
            &format!("#{label}"),
        ] {
            assert!(text.contains(expected), "no {expected:?} in {text}");
        }
    }

    #[test]
    fn untrusted_names_are_escaped() {
        let mut hostile_report = build_report(&[DEAD_JOIN_LIST_LOG], &[], &[FAULTY_CONFIG]);
        hostile_report.configs[0].name = "<img src=x> @team".to_owned();
        let text = render_report(&hostile_report);
        let outside_code = text.split("```").step_by(2).collect::<String>();
        assert!(outside_code.contains("## Configuration: \\<img"), "{text}");
        assert!(!outside_code.contains(" <img") && !outside_code.contains("@team"), "{text}");
    }
}
