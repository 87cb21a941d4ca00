//! Compares the flags and variables that tell each component where the stored logs are.

use super::store_users::StoreUsers;
use crate::comparison::ClusterComparison;
use crate::concern::{Concern, RISKY_SETTING_KEY, open_question};

/// A flag or a variable points some pods at another place than before.
pub(super) fn store_input_changed(comparison: &ClusterComparison, users: &StoreUsers) -> Option<Concern> {
    if comparison.periods.changes_bucket {
        return None;
    }
    let (pods, difference) =
        users.pairs().find_map(|(pods, earlier)| Some((&pods.name, pods.find_difference(earlier)?)))?;

    Some(open_question(
        RISKY_SETTING_KEY,
        format!("{difference} changes for the {pods} pods"),
        "That decides where Loki finds its logs, so stored logs can become unreadable. The chart doesn’t copy flags or \
         variables from one component to another.",
    ))
}
