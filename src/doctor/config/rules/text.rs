//! Says what kind of text this is, where that limits what could be checked.

use super::{Config, finding};
use crate::base::text::plain_plural;
use crate::doctor::config::Severity::{Act, Look};
use crate::doctor::config::helm::versions::{Release, shown};
use crate::doctor::config::syntax::indent::Misplaced;
use crate::doctor::config::syntax::paste;
use crate::doctor::config::{Finding, Flavour, value};

pub(super) fn find(config: &Config<'_>, findings: &mut Vec<Finding>) {
    findings.extend(sibling(config));
    findings.extend(old_chart(config));
    findings.extend(part(config));
    findings.extend(taken_out(config));
}

/// Another of Grafana's databases.
fn sibling(config: &Config<'_>) -> Option<Finding> {
    let Flavour::Sibling(product) = config.file.flavour else { return None };
    Some(finding("OTHER-PRODUCT", None, &[("name", &product.name())]))
}

fn old_chart(config: &Config<'_>) -> Option<Finding> {
    Some(finding("CHART-OLD", None, &[("name", &config.file.old_chart?)]))
}

fn part(config: &Config<'_>) -> Option<Finding> {
    Some(finding("CONFIG-PART", None, &[("section", &config.file.section?)]))
}

/// Lines that were removed, with a note in their place.
fn taken_out(config: &Config<'_>) -> Option<Finding> {
    let lines = config.file.text.lines().enumerate().filter(|(_, line)| paste::is_taken_out(line));
    let lines = Vec::from_iter(lines.map(|(index, _)| index + 1));
    let (first, count) = (*lines.first()?, lines.len());
    let rule = if count == 1 { "TEXT-TAKEN-OUT" } else { "TEXT-TAKEN-OUT/lines" };
    Some(finding(rule, Some(first), &[("line", &first), ("count", &count)]))
}

/// The first line of a text has another indentation than the lines beside it.
pub(crate) fn first_line(first: &Misplaced) -> Finding {
    let wanted = first.wanted.first().copied().unwrap_or_default();
    let is_indented = |spaces: usize| match spaces {
        0 => "n\u{2019}t indented".to_owned(),
        _ => format!(" indented by {}", plain_plural(spaces, "space")),
    };
    let (is, should) = (is_indented(first.spaces), is_indented(wanted));
    let spaces = plain_plural(wanted, "space");
    finding("FIRST-LINE", Some(first.line), &[("is", &is), ("should", &should), ("spaces", &spaces)])
}

/// The text names no release of the chart, so `own` was assumed. Releases from `other` on, up to the one before `after`, lead
/// to `findings` instead. `known` has the rules of those to act on with `own`.
pub(crate) fn other_release(
    own: Release,
    (other, after): (Release, Option<Release>),
    findings: &[Finding],
    known: &[&str],
) -> Finding {
    let when = match after.filter(|after| *after <= own) {
        Some(after) => format!("Before chart {}", shown(after)),
        None => format!("From chart {} on", shown(other)),
    };
    let acts = || findings.iter().filter(|finding| finding.severity == Act);
    let there = match acts().find(|finding| !known.contains(&finding.rule)) {
        Some(new) => new.what.as_str(),
        None if acts().next().is_none() => "these values work.",
        None => "there are fewer problems.",
    };
    let found =
        finding("CHART-RELEASE", None, &[("release", &shown(own)), ("when", &when), ("there", &there)]);
    // An upgrade would break what works now.
    let severity = if known.is_empty() && own < other { Look } else { found.severity };
    Finding { severity, ..found }
}

/// There were only flags. `file` is what `-config.file` names, with its line.
pub(crate) fn only_flags(file: Option<(&str, usize)>) -> Finding {
    match file {
        Some((path, line)) => finding("FLAGS-ONLY/file", Some(line), &[("path", &value::shown(path))]),
        None => finding("FLAGS-ONLY", None, &[]),
    }
}

/// A configuration as a mapping, where the chart expects a string.
pub(super) fn unquoted(config: &Config<'_>) -> Option<Finding> {
    let entry = config.file.at("loki.config").filter(|_| config.is_helm())?;
    let node = config.file.tree.node(entry.value.node);
    let rest = config.file.text.get(entry.span.end..node.span.start)?;
    let is_free = config.file.at("loki.structuredConfig").is_none();
    let edit = config.editor().rename(entry, "structuredConfig").filter(|_| is_free);
    (node.is_map() && !rest.contains(['|', '>']))
        .then(|| finding("CHART-CONFIG", Some(entry.line), &[]).fixed_by(config.fix_line(edit, "config")))
}
