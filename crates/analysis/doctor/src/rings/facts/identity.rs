//! Names processes by what they say of themselves. An address such as `localhost:3100` or a forwarded port has
//! nothing in common with a ring entry.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::background::PodCensus;
use super::view::{instance_id_of, machine_ip};
use crate::rings::ProcessEvidence;

/// Gives each process the ID of its ring entry as its name, unless its name or address already leads to that entry.
pub(crate) fn identify(processes: &mut [ProcessEvidence], census: &mut PodCensus) {
    // Kubernetes knows the pods' names and addresses.
    if census.is_snapshot() {
        return;
    }
    let mut claims = BTreeMap::<Arc<str>, Vec<(usize, String)>>::new();
    for (index, process) in processes.iter().enumerate() {
        // A file's name ends at the first dot, so it may only be a part of the address.
        let mut keys = [&process.name].into_iter().chain(&process.host);
        if let Some(key) = keys.find(|key| census.runs_ingester(key))
            && let Some(id) = claimed_id(process, key, census)
        {
            claims.entry(id).or_default().push((index, key.clone()));
        }
    }

    let asked = processes.iter().filter(|process| !process.has_only_pod_status());
    let names: BTreeSet<_> = asked.map(|process| process.name.clone()).collect();
    for (id, claimants) in claims {
        // Two processes with one ID must stay apart.
        let [(index, key)] = &claimants[..] else { continue };
        let process = &mut processes[*index];
        if names.contains(&*id) || has_ring_address(process, &id) {
            continue;
        }
        census.rename(key, &id);
        process.name = id.to_string();
    }
}

/// An ingester lists itself, so without a configuration, a ring of one tells its ID.
fn claimed_id(process: &ProcessEvidence, key: &str, census: &PodCensus) -> Option<Arc<str>> {
    let ids = match process.pages() {
        Some(pages) => pages.ring.as_ref()?.desc.ingesters.keys().cloned().collect(),
        None => census.silent.get(key)?.last_ring.clone(),
    };
    match (census.ingester_ids.get(key), &ids[..]) {
        (Some(configured), _) => ids.into_iter().find(|id| **id == **configured),
        (None, [only]) => Some(Arc::clone(only)),
        (None, _) => None,
    }
}

fn has_ring_address(process: &ProcessEvidence, id: &Arc<str>) -> bool {
    let entry = process.pages().and_then(|pages| pages.ring.as_ref()?.desc.ingesters.get(id));
    process.host.as_deref().and_then(machine_ip).is_some()
        && instance_id_of(process, entry.map(|entry| (id, &*entry.addr)).into_iter()).is_some()
}
