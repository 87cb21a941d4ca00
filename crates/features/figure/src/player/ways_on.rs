//! The pages of What if to which the player leads from a story with cluster lines.

use ringside_engine::base::query;

use crate::block::FigureBlock;
use crate::block::described::to_query_string;
use crate::block::reset::DEFAULT;

/// The settings that the page of the steps can change. A test in `whatif` holds them to that page.
pub const COMPARABLE_SETTINGS: [&str; 17] = [
    "ingesters",
    "zones",
    "replication_factor",
    "heartbeat_timeout",
    "how",
    "volumes",
    "flush_on_shutdown",
    "unready_pods",
    "storage",
    "gateway",
    "disruption_budget",
    "gateway_budget",
    "read",
    "distributor",
    "querier",
    "query_frontend",
    "gateway_recreate",
];

/// Both are query strings.
#[derive(Debug, Default)]
pub struct WaysOn {
    pub table: Option<String>,
    /// The cluster before and after the change in the story's last run.
    pub comparison: Option<String>,
}

impl WaysOn {
    pub fn of(block: &FigureBlock) -> Self {
        let Some(table) = to_query_string(block).ok().filter(|_| block.is_described()) else {
            return Self::default();
        };

        let mut changes = block.last_changes();
        changes.retain(|(name, value)| COMPARABLE_SETTINGS.contains(&&**name) && value != DEFAULT);
        let changes: String = changes
            .iter()
            .map(|(name, value)| format!("&after_{}", query::encode([(&**name, &**value)])))
            .collect();
        Self { comparison: (!changes.is_empty()).then(|| format!("{table}{changes}")), table: Some(table) }
    }
}
