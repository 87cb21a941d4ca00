//! Finds settings that Loki 3 refuses because another setting is missing.

use ringside_cluster::facts::ClusterFacts;

use super::{RuleContext, build_finding};
use crate::ConfigFinding;
use crate::facts::requirements::{MetadataSchema, find_retention_without_store, read_metadata_schema};

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let at_line = |rule, line| ConfigFinding { line, ..context.finding_for(rule, "", &[]) };
    if let Some(retention) = find_retention_without_store(context.file) {
        findings.push(at_line("RETENTION-STORE", retention.line));
    }
    if let Some(schema) = read_metadata_schema(context.file)
        && matches!(schema.value, MetadataSchema::Never)
    {
        findings.push(at_line("SCHEMA-METADATA", schema.line));
    }
}

/// The finding that depends on the date, which the other rules don't know. `today` has the form `2024-04-01`.
pub fn check_on_day(facts: &ClusterFacts, today: &str) -> Option<ConfigFinding> {
    let day = facts.files.first_valid_day.as_deref().filter(|day| *day > today)?;
    Some(build_finding("SCHEMA-METADATA/early", None, &[("day", &day)]))
}
