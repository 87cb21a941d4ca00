//! Findings about the form of the input, which can limit what is checked: excerpts, redacted lines, other
//! products, legacy charts and command lines.

use super::{RuleContext, build_finding};
use crate::base::text::plural_without_separators;
use crate::cluster::version::Version;
use crate::doctor::config::Severity::{Act, Look};
use crate::doctor::config::syntax::indent::IndentError;
use crate::doctor::config::syntax::paste;
use crate::doctor::config::{ConfigFinding, ConfigFlavour, value};

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let file = context.file;
    if let ConfigFlavour::Sibling(product) = file.flavour {
        findings.push(build_finding("OTHER-PRODUCT", None, &[("name", &product.name())]));
    }
    findings.extend(file.legacy_chart.map(|name| build_finding("CHART-OLD", None, &[("name", &name)])));
    findings
        .extend(file.excerpt_section.map(|name| build_finding("CONFIG-PART", None, &[("section", &name)])));
    findings.extend(check_redacted_lines(context));
}

/// Reports lines that were replaced with a note such as `<redacted>`.
fn check_redacted_lines(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let lines = context.file.text.lines().enumerate().filter(|(_, line)| paste::is_redaction_note(line));
    let line_numbers: Vec<_> = lines.map(|(index, _)| index + 1).collect();
    let (first_line, count) = (*line_numbers.first()?, line_numbers.len());
    let rule = if count == 1 { "TEXT-TAKEN-OUT" } else { "TEXT-TAKEN-OUT/lines" };
    Some(build_finding(rule, Some(first_line), &[("line", &first_line), ("count", &count)]))
}

/// Reports that the first line is indented differently from its siblings.
pub(crate) fn first_line_indent_finding(error: &IndentError) -> ConfigFinding {
    let expected = error.expected.first().copied().unwrap_or_default();
    let spaces = plural_without_separators(expected, "space");
    build_finding("FIRST-LINE", Some(error.line), &[("spaces", &spaces)])
}

/// Reports that the findings depend on the chart version. The input names no version, so `assumed_version`
/// was used, and `assumed_rules` are the rules that need action with it. Versions from `other_version` up to,
/// but not including, `next_change` give `other_findings` instead.
pub(crate) fn chart_version_finding(
    assumed_version: Version,
    (other_version, next_change): (Version, Option<Version>),
    other_findings: &[ConfigFinding],
    assumed_rules: &[&str],
) -> ConfigFinding {
    let version_range = match next_change.filter(|next_change| *next_change <= assumed_version) {
        Some(next_change) => format!("Before chart {next_change}"),
        None => format!("From chart {other_version} on"),
    };
    let actionable = || other_findings.iter().filter(|finding| finding.severity == Act);
    let outcome = match actionable().find(|finding| !assumed_rules.contains(&finding.rule)) {
        Some(additional) => additional.what.as_str(),
        None if actionable().next().is_none() => "these values work.",
        None => "there are fewer problems.",
    };
    let base = build_finding(
        "CHART-RELEASE",
        None,
        &[("release", &assumed_version), ("when", &version_range), ("there", &outcome)],
    );
    // Use severity `Look` if the values work with the assumed version but an upgrade would break them.
    let severity =
        if assumed_rules.is_empty() && assumed_version < other_version { Look } else { base.severity };
    ConfigFinding { severity, ..base }
}

/// Reports that the input has only command-line flags and no configuration. `config_file` is the value of
/// `-config.file`, with its line number.
pub(crate) fn flags_only_finding(config_file: Option<(&str, usize)>) -> ConfigFinding {
    match config_file {
        Some((path, line)) => {
            build_finding("FLAGS-ONLY/file", Some(line), &[("path", &value::display_value(path))])
        }
        None => build_finding("FLAGS-ONLY", None, &[]),
    }
}

/// Reports a `loki.config` that is a mapping, where the chart expects a string.
pub(super) fn check_config_is_mapping(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let entry = context.file.entry_at("loki.config").filter(|_| context.is_helm())?;
    let node = context.file.tree.node(entry.value.node);
    let text_before_value = context.file.text.get(entry.span.end..node.span.start)?;
    let can_rename = context.file.entry_at("loki.structuredConfig").is_none();
    let edit = context.editor().rename_key(entry, "structuredConfig").filter(|_| can_rename);
    (node.is_map() && !text_before_value.contains(['|', '>'])).then(|| {
        build_finding("CHART-CONFIG", Some(entry.line), &[]).with_fix(context.fix_unknown_key(edit, "config"))
    })
}
