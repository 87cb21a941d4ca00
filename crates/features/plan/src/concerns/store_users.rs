//! Pairs each component that uses the object store with its predecessor.

use ringside_config::StoreUser;

use crate::comparison::ClusterComparison;

/// The components that use the object store, before and after the change.
pub(super) struct StoreUsers {
    old: Vec<StoreUser>,
    new: Vec<StoreUser>,
}

impl StoreUsers {
    /// `None` if there is no old cluster.
    pub(super) fn list(comparison: &ClusterComparison) -> Option<Self> {
        let old = comparison.old.as_ref()?.list_store_users();
        Some(Self { old, new: comparison.new.list_store_users() })
    }

    pub(super) fn has_new_pods(&self) -> bool {
        !self.new.is_empty()
    }

    /// Each new component, followed by its predecessor. An added component is held to the old ingesters.
    pub(super) fn pairs(&self) -> impl Iterator<Item = (&StoreUser, &StoreUser)> {
        self.new.iter().filter_map(|pods| {
            let same = self.old.iter().find(|old| old.name == pods.name);
            Some((pods, same.or_else(|| self.old.iter().find(|old| old.has_ingester))?))
        })
    }
}
