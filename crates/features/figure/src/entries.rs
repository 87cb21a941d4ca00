//! The entries of a figure’s rings, as `/ring` lists them.

use std::sync::Arc;

use ringside_engine::dskit::ring::DisplayedState;

use super::Figure;

/// The ring as one side of the cluster sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RingListing {
    /// The pod whose view this is; `None` if all pods are in one ring.
    pub pod: Option<Arc<str>>,
    pub entries: Vec<ListedEntry>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedEntry {
    pub id: Arc<str>,
    pub state: DisplayedState,
    pub heartbeat_age_secs: u64,
    pub token_count: usize,
}

impl Figure {
    /// One listing for each ring that the diagram shows.
    pub fn ring_listings(&self) -> Vec<RingListing> {
        let mut listings = Vec::new();
        for (observer, view) in self.diagram.views() {
            let mut entries = Vec::new();
            let mut token_counts = vec![0; view.ingesters.len()];
            view.tokens.iter().for_each(|(_, owner)| token_counts[*owner as usize] += 1);
            for (ingester, token_count) in view.ingesters.iter().zip(token_counts) {
                let Some(entry) = ingester.entry else { continue };
                entries.push(ListedEntry {
                    id: Arc::clone(&ingester.name),
                    state: entry.displayed_state(),
                    heartbeat_age_secs: entry.silent.as_secs(),
                    token_count,
                });
            }
            let pod = observer.map(|index| Arc::clone(&self.simulation().pods[index as usize].name));
            listings.push(RingListing { pod, entries });
        }
        listings
    }
}
