//! Finds schema periods with which Loki doesn't start. These mistakes are easy to make when adding a period.

use super::{MAX_KEYS_PER_SECTION, RuleContext, build_finding};
use crate::ConfigFinding;
use crate::facts::periods::{DAY, normalize_day, parse_model_duration};
use crate::source::file::ConfigFile;
use crate::syntax::paste;
use crate::syntax::yaml::{Node, NodeId};
use crate::value::{display_value, is_unknown};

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
    let store = file.tree.node_at(period, "store").filter(|store| store.literal() == Some("tsdb"))?;
    let Some(node) = file.tree.node_at(period, "index.period").filter(|node| !node.is_null()) else {
        return is_whole(file, period).then(|| build_finding("SCHEMA-TSDB/none", Some(store.line), &[]));
    };
    let text = node.literal()?;
    let is_refused = parse_model_duration(text)? != DAY;
    is_refused.then(|| build_finding("SCHEMA-TSDB", Some(node.line), &[("value", &display_value(text))]))
}

/// Whether a key that the period lacks is really missing, and not left to a template or cut from a paste.
fn is_whole(file: &ConfigFile<'_>, period: NodeId) -> bool {
    let index = file.tree.node_at(period, "index");
    let mut entries = index.into_iter().chain([file.tree.node(period)]).flat_map(Node::entries);
    !file.tree.has_template_branches
        && !index.is_some_and(is_unknown)
        && entries.all(|entry| !entry.is_template)
        && !file.text.lines().any(paste::is_omission_marker)
}
