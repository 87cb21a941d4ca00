//! Lowers the findings about Helm values that don't prove that anything fails.

use super::RuleContext;
use super::validate::VALIDATE_YAML_URL;
use crate::{ConfigFinding, Severity};

/// Ignored values whose loss stops Helm or affects the rings or the WAL.
const VITAL_VALUES: [&str; 7] = [
    "ingester.wal",
    "write.wal",
    "singleBinary.wal",
    "memberlist.join_members",
    "loki.schema_config",
    "loki.common",
    "loki.memberlist",
];

pub(crate) fn qualify(context: &RuleContext<'_>, findings: &mut [ConfigFinding]) {
    let file = context.file;
    let may_be_base_layer = file.is_copy_of_defaults() && file.chart.version.is_none();
    let has_vital_value = VITAL_VALUES.iter().any(|key| file.entry_at(key).is_some());
    for finding in findings.iter_mut().filter(|finding| finding.severity == Severity::Act) {
        if may_be_base_layer && finding.source == VALIDATE_YAML_URL {
            finding.make_conditional(
                "This looks like a copy of a chart’s own values, so it may work with that chart or with another values file.",
            );
        } else if finding.rule == "CHART-IGNORED" && !has_vital_value {
            finding.severity = Severity::Look;
        }
    }
}
