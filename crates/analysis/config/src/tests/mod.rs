//! Tests of the configuration checks, and their shared helpers.

mod charts;
mod effective;
mod error_pages;
mod examples;
mod fixes;
mod hostile;
mod invariants;
mod leftovers;
mod lookalikes;
mod reference;
mod setups;
mod shipped;
mod snapshots;
mod upgrades;
mod versions;
mod wrapped;

use super::{ConfigReport, Severity, examine_without_fixes};

/// Returns the IDs of the rules that a text triggers with at least `min_severity`.
fn triggered_rules(text: &str, min_severity: Severity) -> Vec<&'static str> {
    let report = examine_without_fixes(text, None).unwrap_or_else(|error| panic!("{error}\n{text}"));
    report
        .findings
        .iter()
        .filter(|finding| finding.severity >= min_severity)
        .map(|finding| finding.rule)
        .collect()
}

fn effective_text(report: &ConfigReport, key: &str) -> String {
    report.get(key).map_or_else(|| "no such key".to_owned(), |effective| effective.value.to_string())
}
