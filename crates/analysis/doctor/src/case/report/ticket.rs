//! What a ticket says about a `ClusterDiagnosis` and an `InputsReport`.

use ringside_config::{ConfigFinding, EffectiveValue, ValueOrigin};
use ringside_engine::base::document::{BlockRole, Document, DocumentWriter as _, Inline, Style};
use ringside_engine::base::table::Table;

use super::{InputsReport, NamedConfigReport};
use crate::logs::report::ticket::{add_log_report, add_past_log};
use crate::rings::{ClusterDiagnosis, Verdict};

/// The maximum number of effective config values to list.
const MAX_VALUES: usize = 100;

/// Renders an incident summary: the verdict, when the problem began, the first step to take, the cause, and
/// the inputs that the diagnosis is based on. The details of all findings follow the summary.
pub fn render_markdown(diagnosis: &ClusterDiagnosis, report: &InputsReport) -> String {
    let mut document = Document::default();
    add_diagnosis(&mut document, diagnosis);
    if !report.together.is_empty() {
        document.add_heading("Compared with each other");
    }
    for finding in &report.together {
        add_finding(&mut document, finding, "Check");
    }
    for config in &report.configs {
        add_config(&mut document, config);
    }
    match &report.log {
        // The log's own verdict and steps would contradict the answer above.
        Some(log) if log.verdict().needs_attention() && !diagnosis.verdict.needs_attention() => {
            add_past_log(&mut document, log);
        }
        Some(log) => add_log_report(&mut document, log),
        None => {}
    }
    document.to_markdown()
}

fn add_diagnosis(document: &mut Document, diagnosis: &ClusterDiagnosis) {
    let ClusterDiagnosis { verdict, headline, since, first, avoid, findings, rests_on } = diagnosis;
    document.add_literal(BlockRole::Title, &format!("{}: {headline}", verdict.title()));
    if let Some(since) = since {
        document.add_labelled(BlockRole::Plain, "Since", &format!("about {}", since.to_rfc3339()));
    }

    document.add_labelled(BlockRole::Plain, "First", &first.what);
    if let Some(command) = &first.command
        && !first.what.is_empty()
    {
        document.add_listing("sh", command);
    }
    if let Some((label, fix)) = diagnosis.follow_up() {
        document.add_labelled(BlockRole::Plain, label, fix);
    }
    document.add_literal(BlockRole::Plain, avoid.as_deref().unwrap_or_default());

    if let Some(top) = findings.first() {
        document.add_labelled(BlockRole::Plain, "Why", &diagnosis.explanation_for(top));
    }
    for finding in findings.iter().skip(1) {
        let mut item = vec![
            Inline::Literal(Style::Strong.span(&finding.what)),
            Inline::literal(&format!(" {}", diagnosis.explanation_for(finding))),
        ];
        for (label, text) in finding.steps() {
            item.push(Inline::words(" "));
            item.extend(Inline::labelled(label, text));
        }
        document.blank_line();
        document.add_to_list(item);
    }
    document.add_literal(BlockRole::Plain, rests_on);
}

fn add_finding(document: &mut Document, finding: &ConfigFinding, step_label: &str) {
    let ConfigFinding { rule, severity, line, what, why, advice, .. } = finding;
    let verdict = Verdict::from(*severity).title();
    let line = line.map_or_else(String::new, |line| format!(", line {line}"));

    document.add_literal(BlockRole::Subheading, &format!("{verdict}: {what} ({rule}{line})"));
    document.add_literal(BlockRole::Plain, why);
    document.add_labelled(BlockRole::ListItem, step_label, advice);
}

fn add_config(document: &mut Document, NamedConfigReport { name, examined }: &NamedConfigReport) {
    document.add_literal(BlockRole::Heading, &format!("Configuration: {name}"));
    document.add_paragraph(&format!("{}.", super::format_finding_counts(&examined.findings)));
    for finding in &examined.findings {
        add_finding(document, finding, "Fix");
        document.add_lead(BlockRole::ListItem, Style::Strong, "See:", finding.source);
        if let Some(fix) = &finding.fix {
            document.add_listing("diff", &fix.diff(name));
        }
    }
    add_values(document, &examined.effective);
}

fn add_values(document: &mut Document, values: &[EffectiveValue]) {
    let non_default: Vec<_> = values.iter().filter(|value| value.origin != ValueOrigin::Default).collect();
    if non_default.is_empty() {
        return;
    }

    let mut table = Table::compact(&["Key", "Value", "From"]);
    for value in non_default.iter().take(MAX_VALUES) {
        let texts = [&value.key, &value.value.to_string(), &value.describe_origin()];
        table.add_row(texts.map(|text| vec![Inline::literal(text)]));
    }
    document.add_table(table);
    if non_default.len() > MAX_VALUES {
        document.add_paragraph(&format!("… and {} more", non_default.len() - MAX_VALUES));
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
    use crate::rings::RingAssumptions;
    use crate::rings::tests::diagnose_all;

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
