//! Findings about the form of the input, which can limit what is checked: excerpts, redacted lines, other
//! products and legacy charts.

use super::{RuleContext, build_finding};
use crate::syntax::paste;
use crate::syntax::repair::Repair;
use crate::{ConfigFinding, ConfigFlavour};

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let file = context.file;
    if let ConfigFlavour::Sibling(product) = file.flavour {
        findings.push(build_finding("OTHER-PRODUCT", None, &[("name", &product.name())]));
    }
    findings
        .extend(file.retired_chart.map(|chart| build_finding("CHART-OLD", None, &[("name", &chart.name)])));
    findings
        .extend(file.excerpt_section.map(|name| build_finding("CONFIG-PART", None, &[("section", &name)])));
    findings.extend(check_redacted_lines(context));
    findings.extend(file.repair.map(|(repair, line)| repair_finding(repair, line)));
}

pub(crate) fn repair_finding(repair: Repair, line: usize) -> ConfigFinding {
    let rule = match repair {
        Repair::NoBreakSpace => "TEXT-REPAIRED",
        Repair::Invisible => "TEXT-REPAIRED/invisible",
        Repair::CurlyQuote => "TEXT-REPAIRED/quote",
        Repair::Markup => "TEXT-REPAIRED/markup",
    };
    build_finding(rule, Some(line), &[("line", &line)])
}

/// Reports lines that were replaced with a note such as `<redacted>`.
fn check_redacted_lines(context: &RuleContext<'_>) -> Option<ConfigFinding> {
    let lines = context.file.text.lines().enumerate().filter(|(_, line)| paste::is_redaction_note(line));
    let line_numbers: Vec<_> = lines.map(|(index, _)| index + 1).collect();
    let (first_line, count) = (*line_numbers.first()?, line_numbers.len());
    let rule = if count == 1 { "TEXT-TAKEN-OUT" } else { "TEXT-TAKEN-OUT/lines" };
    Some(build_finding(rule, Some(first_line), &[("line", &first_line), ("count", &count)]))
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
