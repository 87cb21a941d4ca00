//! Finds schema periods with which Loki doesn't start. Both mistakes are easy to make when adding a period.

use super::{MAX_KEYS_PER_SECTION, RuleContext, build_finding};
use crate::ConfigFinding;
use crate::facts::periods::{DAY, normalize_day, parse_index_period};
use crate::source::file::ConfigFile;
use crate::syntax::yaml::NodeId;
use crate::value::display_value;

pub(super) fn check(context: &RuleContext<'_>, findings: &mut Vec<ConfigFinding>) {
    let periods = list_periods(context.file);
    findings.extend(check_order(context.file, &periods));
    findings.extend(periods.iter().find_map(|period| check_tsdb_period(context.file, *period)));
}

/// The periods that the file itself lists, in its own order.
pub(super) fn list_periods(file: &ConfigFile<'_>) -> Vec<NodeId> {
    let list =
        file.explicit_node("schema_config.configs").or(file.values().node_at("loki.schemaConfig.configs"));
    list.iter().flat_map(|list| list.items()).take(MAX_KEYS_PER_SECTION).map(|item| item.node).collect()
}

fn check_order(file: &ConfigFile<'_>, periods: &[NodeId]) -> Option<ConfigFinding> {
    let read_start = |period: NodeId| {
        let node = file.tree.node_at(period, "from")?;
        Some((normalize_day(node.literal()?)?, node.line))
    };
    periods.windows(2).find_map(|pair| {
        let ((previous, _), (day, line)) = (read_start(pair[0])?, read_start(pair[1])?);
        (day <= previous)
            .then(|| build_finding("SCHEMA-ORDER", Some(line), &[("day", &day), ("previous", &previous)]))
    })
}

fn check_tsdb_period(file: &ConfigFile<'_>, period: NodeId) -> Option<ConfigFinding> {
    let node = file.tree.node_at(period, "index.period")?;
    let text = node.literal()?;
    let is_refused = file.tree.text_at(period, "store") == Some("tsdb") && parse_index_period(text)? != DAY;
    is_refused.then(|| build_finding("SCHEMA-TSDB", Some(node.line), &[("value", &display_value(text))]))
}
