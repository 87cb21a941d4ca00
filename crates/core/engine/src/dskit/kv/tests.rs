//! Tests that the store, which keeps rings as shared entries and heartbeats, behaves as if it merged whole
//! rings.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::{Key, KvMessage, KvStore, MessageDigest, RingEdit, StoredRing};
use crate::base::prng::Prng;
use crate::base::time::WallTime;
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState};

const KEY: Key = Key(0);
const TOMBSTONE_TIMEOUT_SECS: i64 = 20;

fn entry(timestamp: i64, tokens: &[u32]) -> InstanceDesc {
    InstanceDesc { timestamp, tokens: tokens.iter().copied().collect(), ..InstanceDesc::default() }
}

fn digest(id: &str, entry: InstanceDesc, index_hint: usize) -> MessageDigest {
    KvMessage::new(KEY, [(id, entry)].into_iter().collect(), index_hint).digest
}

fn store_with_ring(value: StoredRing) -> KvStore {
    let mut store = KvStore::new(1, Duration::from_secs(TOMBSTONE_TIMEOUT_SECS as u64));
    store.put(KEY, value);
    store
}

fn store_with_entries(entries: &[(&str, InstanceDesc)]) -> KvStore {
    store_with_ring(StoredRing::with_version(entries.iter().cloned().collect(), 0))
}

fn ring_and_version(store: &KvStore) -> (&Desc, u64) {
    store.get(KEY).map(|value| (value.desc(), value.version)).unwrap()
}

#[test]
fn applied_heartbeat_has_the_same_effect_as_a_merge() {
    let mut store = store_with_entries(&[("a", entry(10, &[1, 2]))]);
    for (timestamp, is_new, expected) in [(12, true, (12, 1)), (11, false, (12, 1)), (15, true, (15, 2))] {
        assert_eq!(store.apply_heartbeat(&digest("a", entry(timestamp, &[1, 2]), 0)), Some(is_new));
        store.materialize(KEY);
        assert_eq!(
            (ring_and_version(&store).0.ingesters["a"].timestamp, ring_and_version(&store).1),
            expected
        );
    }
}

#[test]
fn changes_other_than_heartbeats_need_a_merge() {
    let mut store = store_with_entries(&[("a", entry(10, &[1, 2]))]);
    for (id, changed_entry) in [
        ("a", entry(12, &[1, 3])),
        ("b", entry(12, &[1, 2])),
        ("a", InstanceDesc { state: InstanceState::Leaving, ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { zone: "z".into(), ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { addr: "z".into(), ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { registered_timestamp: 1, ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { read_only: true, ..entry(12, &[1, 2]) }),
        ("a", entry(i64::MAX, &[1, 2])),
    ] {
        assert_eq!(store.apply_heartbeat(&digest(id, changed_entry, 0)), None);
    }
    assert_eq!(ring_and_version(&store).0.ingesters["a"].timestamp, 10);
}

#[test]
fn stale_copy_has_older_heartbeats_and_accepts_new_ones() {
    let up_to_date =
        StoredRing::with_version([("a", entry(10, &[1])), ("b", entry(20, &[2]))].into_iter().collect(), 7);
    let mut stale = store_with_ring(up_to_date.with_older_heartbeats([(1, 15)].into_iter()));
    assert_eq!(["a", "b"].map(|id| ring_and_version(&stale).0.ingesters[id].timestamp), [10, 15]);
    assert_eq!(stale.apply_heartbeat(&digest("b", entry(20, &[2]), 1)), Some(true));
    assert_eq!(ring_and_version(&stale), (up_to_date.desc(), 8));
}

#[test]
fn sharing_entries_preserves_the_heartbeats_of_each_copy() {
    let stored_ring = |timestamp, tokens: &[u32]| {
        let left = InstanceDesc { state: InstanceState::Left, ..entry(timestamp + 1, &[]) };
        StoredRing::with_version([("a", entry(timestamp, tokens)), ("b", left)].into_iter().collect(), 0)
    };
    let (first, mut second) = (stored_ring(10, &[1, 2]), stored_ring(20, &[1, 2]));
    assert!(second.try_share_entries(&first) && second.shares_entries(&first));
    assert_eq!(
        (first.desc(), second.desc()),
        (stored_ring(10, &[1, 2]).desc(), stored_ring(20, &[1, 2]).desc())
    );
    assert!(!stored_ring(20, &[1, 3]).try_share_entries(&first));
}

/// A random entry of one of 30 instances, some of whose names differ only at the end. Some tokens are claimed
/// by several instances.
fn random_entry(prng: &mut Prng, now: i64) -> (Arc<str>, InstanceDesc) {
    use InstanceState::{Active, Joining, Leaving, Left};
    let number = prng.below(30) as u32;
    let id = format!("{}-{number}", ["a", "ingester-of-the-zone-b"][number as usize % 2]);
    let timestamp = match prng.below(200) {
        0 => [0, -5, i64::MAX - prng.below(3) as i64, i64::MIN + prng.below(3) as i64][prng.index(4)],
        _ => now - prng.below(2 * TOMBSTONE_TIMEOUT_SECS as u64) as i64,
    };
    let own_token = 100 + number * 2;
    let tokens = [
        &[][..],
        &[own_token],
        &[own_token],
        &[own_token, own_token + 1],
        &[own_token, prng.below(3) as u32],
    ][prng.index(5)]
    .to_vec();
    let state = [Active, Active, Active, Joining, Leaving, Left][prng.index(6)];
    (id.into(), InstanceDesc { state, ..entry(timestamp, &tokens) })
}

#[test]
fn random_merges_and_writes_match_whole_ring_merges() {
    for seed in 0..60 {
        let mut prng = Prng::stream(seed, "merges", 0);
        let (mut actual, mut reference) = (store_with_entries(&[]), Desc::default());
        if seed % 3 != 0 {
            actual.set_contested_tokens(&Arc::new(BTreeMap::from([(KEY, vec![0, 1, 2])])));
        }
        for second in 1_000..1_200 {
            let now = WallTime::from_unix_secs(second);
            let (change, expected) = if prng.below(4) == 0 {
                let put = Some(random_entry(&mut prng, second));
                let remove: Vec<_> =
                    (0..prng.below(4) / 3).map(|_| random_entry(&mut prng, second).0).collect();
                let expected = reference.apply(put.clone().into_iter().collect(), &remove, None, now);
                (
                    actual.apply_edit(KEY, RingEdit { put, remove }, now),
                    expected.map(|applied| applied.change),
                )
            } else {
                let incoming: Desc =
                    (0..=prng.below(3) * prng.below(8)).map(|_| random_entry(&mut prng, second)).collect();
                let message = Arc::new(KvMessage::new(KEY, incoming.clone(), prng.index(40)));
                (actual.merge_remote(&message, now), reference.merge(incoming, false, now))
            };
            let tombstone_cutoff = Some(WallTime::from_unix_secs(second - TOMBSTONE_TIMEOUT_SECS));
            let expected = expected.map(|mut change| {
                reference.remove_tombstones(tombstone_cutoff);
                change.remove_tombstones(tombstone_cutoff);
                change
            });
            let expected = expected.filter(|change| !change.ingesters.is_empty());
            let expected_bytes = expected.clone().map(|change| KvMessage::new(KEY, change, 0).bytes);
            assert_eq!(
                change.map(|message| (message.change.clone(), message.bytes)),
                expected.zip(expected_bytes),
                "seed {seed}"
            );
            if prng.below(2) == 0 {
                actual.materialize(KEY);
            }
            assert_eq!(ring_and_version(&actual).0, &reference, "seed {seed} at {second}");
        }
    }
}
