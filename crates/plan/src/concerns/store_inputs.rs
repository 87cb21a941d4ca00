//! Compares the flags and variables that tell each component where the stored logs are.

use super::concern::{Concern, RISKY_SETTING_KEY, open_question};
use crate::comparison::ClusterComparison;

/// A flag or a variable points some pods at another place than before. New components are held to the old ingesters.
pub(super) fn store_input_changed(comparison: &ClusterComparison) -> Option<Concern> {
    let old = comparison.old.as_ref().filter(|_| !comparison.periods.changes_bucket)?.list_store_users();
    let (pods, difference) = comparison.new.list_store_users().into_iter().find_map(|pods| {
        let earlier =
            old.iter().find(|it| it.name == pods.name).or_else(|| old.iter().find(|it| it.has_ingester))?;
        let difference = pods.find_difference(earlier)?;
        Some((pods.name, difference))
    })?;

    Some(open_question(
        RISKY_SETTING_KEY,
        format!("{difference} changes for the {pods} pods"),
        "That decides where Loki finds its logs, so stored logs can become unreadable. The chart doesn’t copy flags or \
         variables from one component to another.",
    ))
}
