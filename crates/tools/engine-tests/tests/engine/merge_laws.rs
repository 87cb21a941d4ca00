//! Property tests for the merge laws that make the ring a CRDT.

use std::collections::BTreeMap;
use std::sync::Arc;

use proptest::prelude::*;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Desc, InstanceDesc, InstanceState};

use super::models::{instance_state, seeded_config};

const NOW: WallTime = WallTime::from_unix_secs(1_000_000);

/// Rings with few distinct instances, timestamps and tokens, so that collisions are common.
fn small_desc() -> impl Strategy<Value = Desc> {
    let entry = (instance_state(), 0i64..6, prop::collection::vec(0u32..12, 0..4)).prop_map(
        |(state, timestamp, tokens)| {
            let tokens = if state == InstanceState::Left { Vec::new() } else { tokens };
            InstanceDesc { state, timestamp, tokens: tokens.into(), ..InstanceDesc::default() }
        },
    );
    prop::collection::btree_map("[a-d]", entry, 0..4).prop_map(Desc::from_iter)
}

fn merged(mut target: Desc, others: &[&Desc]) -> Desc {
    for other in others {
        target.merge((*other).clone(), false, NOW);
    }
    target
}

/// Returns each entry's heartbeat timestamp and whether it is LEFT. Only these parts of a ring are
/// independent of the merge order.
fn entry_versions(desc: &Desc) -> BTreeMap<Arc<str>, (i64, bool)> {
    let version = |entry: &InstanceDesc| (entry.timestamp, entry.state == InstanceState::Left);
    desc.ingesters.iter().map(|(id, entry)| (Arc::clone(id), version(entry))).collect()
}

proptest! {
    #![proptest_config(seeded_config(512))]

    #[test]
    fn merging_a_second_time_changes_nothing(a in small_desc(), b in small_desc()) {
        let once = merged(a, &[&b]);
        let mut twice = once.clone();
        prop_assert_eq!(twice.merge(b, false, NOW), None);
        prop_assert_eq!(twice, once);
    }

    #[test]
    fn entry_versions_do_not_depend_on_the_merge_order(a in small_desc(), b in small_desc(), c in small_desc()) {
        let empty = Desc::default();
        let expected = entry_versions(&merged(empty.clone(), &[&a, &b, &c]));
        for order in [[&a, &c, &b], [&b, &a, &c], [&b, &c, &a], [&c, &a, &b], [&c, &b, &a]] {
            prop_assert_eq!(&entry_versions(&merged(empty.clone(), &order)), &expected);
        }
        let grouped = merged(empty.clone(), &[&merged(merged(empty, &[&b]), &[&c])]);
        prop_assert_eq!(entry_versions(&merged(grouped, &[&a])), expected);
    }

    #[test]
    fn only_a_newer_entry_replaces_a_tombstone(a in small_desc(), b in small_desc()) {
        let result = merged(a.clone(), &[&b]);
        for (id, tombstone) in a.ingesters.iter().filter(|(_, entry)| entry.state == InstanceState::Left) {
            let has_newer_entry = b.ingesters.get(id).is_some_and(|entry| entry.timestamp > tombstone.timestamp);
            prop_assert!(has_newer_entry || result.ingesters[id].state == InstanceState::Left);
        }
    }

    #[test]
    fn the_merge_delta_has_only_newer_entries_and_updates_another_copy(a in small_desc(), b in small_desc()) {
        let mut ours = merged(Desc::default(), &[&a]);
        let before = ours.clone();
        let change = ours.merge(b, false, NOW).unwrap_or_default();
        for (id, entry) in &change.ingesters {
            prop_assert_eq!(&ours.ingesters[id], entry);
            prop_assert!(before.ingesters.get(id).is_none_or(|old| is_newer_version(old, entry)));
        }
        prop_assert_eq!(entry_versions(&merged(before, &[&change])), entry_versions(&ours));
    }

    #[test]
    fn merging_never_decreases_a_heartbeat_or_gives_a_token_two_owners(a in small_desc(), b in small_desc()) {
        let before = merged(Desc::default(), &[&a]);
        let after = merged(before.clone(), &[&b]);
        for (id, entry) in &before.ingesters {
            prop_assert!(after.ingesters[id].timestamp >= entry.timestamp);
        }
        let mut tokens: Vec<u32> = after.ingesters.values().flat_map(|entry| entry.tokens.to_vec()).collect();
        let count = tokens.len();
        tokens.sort_unstable();
        tokens.dedup();
        prop_assert_eq!(tokens.len(), count);
    }

    #[test]
    fn a_local_cas_turns_missing_entries_into_tombstones(a in small_desc(), b in small_desc()) {
        let mut ours = a.clone();
        let change = ours.merge(b.clone(), true, NOW).unwrap_or_default();
        for (id, entry) in &a.ingesters {
            if !b.ingesters.contains_key(id) && entry.state != InstanceState::Left {
                let tombstone = &ours.ingesters[id];
                prop_assert_eq!((tombstone.state, tombstone.timestamp, tombstone.tokens.len()), (InstanceState::Left, NOW.unix_secs(), 0));
                prop_assert!(change.ingesters.contains_key(id));
            }
        }
    }
}

fn is_newer_version(old: &InstanceDesc, new: &InstanceDesc) -> bool {
    new.timestamp > old.timestamp || new.state == InstanceState::Left && old.state != InstanceState::Left
}
