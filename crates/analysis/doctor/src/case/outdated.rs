//! Drops the rings that newer ones have outdated, so that they don't pass for another pod's view of the same moment.

use std::collections::BTreeSet;

use ringside_cluster::endpoints::ring::RingPage;

use super::ClusterInputs;
use crate::rings::ProcessEvidence;
use crate::rings::facts::earlier_ring::{EarlierRing, shows_as_back};
use crate::role;

impl ClusterInputs<'_> {
    pub(super) fn drop_outdated_rings(&mut self) {
        self.drop_rings_of_stopping_pods();
        if !self.census.were_all_queried() && !self.census.is_snapshot() && !self.census.is_polled {
            self.drop_rings_before_repair();
        }
    }

    /// A pod leaves gossip before it has stopped, and its copies of the rings then age.
    fn drop_rings_of_stopping_pods(&mut self) {
        let Some(upgrade) = &self.census.selection.upgrade else { return };
        let is_stopping = |process: &ProcessEvidence| upgrade.leaving.contains(&process.name);
        let current =
            || self.witnesses.iter().filter(|it| !is_stopping(it)).filter_map(ProcessEvidence::pages);
        let kinds: BTreeSet<_> = current().flat_map(|pages| &pages.others).map(|ring| ring.kind).collect();
        let has_ring = current().any(|pages| pages.ring.is_some());

        for process in self.witnesses.iter_mut().filter(|it| is_stopping(it)) {
            let Ok(pages) = &mut process.answer else { continue };
            pages.others.retain(|ring| !kinds.contains(&ring.kind));
            // An ingester gossips for as long as it has an entry.
            pages.ring.take_if(|ring| {
                has_ring
                    && !ring.desc.ingesters.contains_key(&process.name)
                    && EarlierRing::of(ring).is_some_and(|it| it.has_fault)
            });
        }
    }

    fn drop_rings_before_repair(&mut self) {
        let with_ring = self.witnesses.iter().filter_map(|process| Some((process, process.ring()?)));
        let Some((newest, ring)) = with_ring.max_by_key(|(_, ring)| ring.evaluation_time(None)) else {
            return;
        };
        let (newest, ring) = (newest.clone(), ring.clone());

        let mut earlier = self.census.earlier_ring;
        self.witnesses.retain(|old| {
            let repaired =
                old.ring().filter(|old_ring| may_be_same_pod(old, &newest) && follows(&ring, old_ring));
            let Some(dropped) = repaired.and_then(EarlierRing::of) else { return true };
            if earlier.is_none_or(|known| known.at < dropped.at) {
                earlier = Some(dropped);
            }
            false
        });
        self.census.earlier_ring = earlier;
    }
}

/// The rings of two pods are there to be compared.
fn may_be_same_pod(a: &ProcessEvidence, b: &ProcessEvidence) -> bool {
    let are_other_hosts = a.host.as_ref().zip(b.host.as_ref()).is_some_and(|(a, b)| a != b);
    let are_other_names = a.name != b.name && [a, b].iter().all(|it| role::is_loki_pod_name(&it.name));
    !are_other_hosts && !are_other_names
}

/// Whether `new` has heard from all its ingesters since `old` was read, and knows those that `old` heard. The other
/// side of a split wouldn't.
fn follows(new: &RingPage, old: &RingPage) -> bool {
    let read_at = old.evaluation_time(None).unix_secs();
    let mut heard = old.desc.ingesters.keys().filter(|id| shows_as_back(old, id));
    !new.desc.ingesters.is_empty()
        && new.desc.ingesters.iter().all(|(id, entry)| entry.timestamp > read_at && shows_as_back(new, id))
        && heard.all(|id| new.desc.ingesters.contains_key(id))
}
