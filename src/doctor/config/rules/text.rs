//! Findings about the input text itself, where its form limits what could be checked.

use super::{RuleContext, finding};
use crate::base::text::plain_plural;
use crate::base::version::Version;
use crate::doctor::config::Severity::{Act, Look};
use crate::doctor::config::syntax::indent::IndentError;
use crate::doctor::config::syntax::paste;
use crate::doctor::config::{ConfigFinding, ConfigFlavour, value};

pub(super) fn check(config: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    findings.extend(sibling_product(config));
    findings.extend(legacy_chart(config));
    findings.extend(excerpt(config));
    findings.extend(redacted_lines(config));
}

/// Reports that the text configures Mimir, Tempo or Cortex.
fn sibling_product(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let ConfigFlavour::Sibling(product) = config.file.flavour else { return None };
    Some(finding("OTHER-PRODUCT", None, &[("name", &product.name())]))
}

fn legacy_chart(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    Some(finding("CHART-OLD", None, &[("name", &config.file.old_chart?)]))
}

fn excerpt(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    Some(finding("CONFIG-PART", None, &[("section", &config.file.section?)]))
}

/// Reports lines that were replaced with a note such as `<redacted>`.
fn redacted_lines(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let lines = config.file.text.lines().enumerate().filter(|(_, line)| paste::is_redaction_note(line));
    let lines: Vec<_> = lines.map(|(index, _)| index + 1).collect();
    let (first, count) = (*lines.first()?, lines.len());
    let rule = if count == 1 { "TEXT-TAKEN-OUT" } else { "TEXT-TAKEN-OUT/lines" };
    Some(finding(rule, Some(first), &[("line", &first), ("count", &count)]))
}

/// Reports that the first line is indented differently from its siblings.
pub(crate) fn first_line_indent(error: &IndentError) -> ConfigFinding {
    let expected = error.expected.first().copied().unwrap_or_default();
    let describe_indent = |spaces: usize| match spaces {
        0 => "n’t indented".to_owned(),
        _ => format!(" indented by {}", plain_plural(spaces, "space")),
    };
    let (actual_text, expected_text) = (describe_indent(error.spaces), describe_indent(expected));
    let spaces = plain_plural(expected, "space");
    finding(
        "FIRST-LINE",
        Some(error.line),
        &[("is", &actual_text), ("should", &expected_text), ("spaces", &spaces)],
    )
}

/// Reports that the result depends on the chart version. The text names none, so `assumed` was used. Versions
/// from `other` up to, but not including, `next_change` give `findings` instead. `assumed_rules` lists the
/// rules that need action with `assumed`.
pub(crate) fn chart_version_matters(
    assumed: Version,
    (other, next_change): (Version, Option<Version>),
    findings: &[ConfigFinding],
    assumed_rules: &[&str],
) -> ConfigFinding {
    let when = match next_change.filter(|next_change| *next_change <= assumed) {
        Some(next_change) => format!("Before chart {next_change}"),
        None => format!("From chart {other} on"),
    };
    let actionable = || findings.iter().filter(|finding| finding.severity == Act);
    let outcome = match actionable().find(|finding| !assumed_rules.contains(&finding.rule)) {
        Some(additional) => additional.what.as_str(),
        None if actionable().next().is_none() => "these values work.",
        None => "there are fewer problems.",
    };
    let base = finding("CHART-RELEASE", None, &[("release", &assumed), ("when", &when), ("there", &outcome)]);
    // The values work with the assumed version, but an upgrade would break them.
    let severity = if assumed_rules.is_empty() && assumed < other { Look } else { base.severity };
    ConfigFinding { severity, ..base }
}

/// Reports that the text only had flags. `file` is the value of `-config.file`, with its line.
pub(crate) fn only_flags(file: Option<(&str, usize)>) -> ConfigFinding {
    match file {
        Some((path, line)) => {
            finding("FLAGS-ONLY/file", Some(line), &[("path", &value::display_value(path))])
        }
        None => finding("FLAGS-ONLY", None, &[]),
    }
}

/// Reports a `loki.config` that is a mapping, where the chart expects a string.
pub(super) fn config_is_mapping(config: &RuleContext<'_>) -> Option<ConfigFinding> {
    let entry = config.file.at("loki.config").filter(|_| config.is_helm())?;
    let node = config.file.tree.node(entry.value.node);
    let between = config.file.text.get(entry.span.end..node.span.start)?;
    let can_rename = config.file.at("loki.structuredConfig").is_none();
    let edit = config.editor().rename_key(entry, "structuredConfig").filter(|_| can_rename);
    (node.is_map() && !between.contains(['|', '>'])).then(|| {
        finding("CHART-CONFIG", Some(entry.line), &[]).with_fix(config.fix_unknown_key(edit, "config"))
    })
}
