//! A store keeps its rings in parts, and has to answer as if it merged whole ones.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::{Digest, Edit, Key, KvMessage, Store, Value};
use crate::base::prng::Prng;
use crate::base::time::WallTime;
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState};

const KEY: Key = Key(0);
const KEPT: i64 = 20;

fn entry(timestamp: i64, tokens: &[u32]) -> InstanceDesc {
    InstanceDesc { timestamp, tokens: tokens.iter().copied().collect(), ..InstanceDesc::default() }
}

fn digest(id: &str, entry: InstanceDesc, place: usize) -> Digest {
    KvMessage::new(KEY, [(id, entry)].into_iter().collect(), place).digest
}

fn store(value: Value) -> Store {
    let mut store = Store::new(1, Duration::from_secs(KEPT as u64));
    store.put(KEY, value);
    store
}

fn store_with(entries: &[(&str, InstanceDesc)]) -> Store {
    store(Value::settled(entries.iter().cloned().collect(), 0))
}

fn ring(store: &Store) -> (&Desc, u64) {
    store.get(KEY).map(|value| (value.desc(), value.version)).unwrap()
}

#[test]
fn a_heartbeat_shows_in_the_ring_as_if_it_had_been_merged() {
    let mut store = store_with(&[("a", entry(10, &[1, 2]))]);
    for (timestamp, is_new, shown) in [(12, true, (12, 1)), (11, false, (12, 1)), (15, true, (15, 2))] {
        assert_eq!(store.take_heartbeat(&digest("a", entry(timestamp, &[1, 2]), 0)), Some(is_new));
        store.catch_up(KEY);
        assert_eq!((ring(&store).0.ingesters["a"].timestamp, ring(&store).1), shown);
    }
}

#[test]
fn anything_but_a_heartbeat_has_to_be_merged() {
    let mut store = store_with(&[("a", entry(10, &[1, 2]))]);
    for (id, other) in [
        ("a", entry(12, &[1, 3])),
        ("b", entry(12, &[1, 2])),
        ("a", InstanceDesc { state: InstanceState::Leaving, ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { zone: "z".into(), ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { addr: "z".into(), ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { registered_timestamp: 1, ..entry(12, &[1, 2]) }),
        ("a", InstanceDesc { read_only: true, ..entry(12, &[1, 2]) }),
        ("a", entry(i64::MAX, &[1, 2])),
    ] {
        assert_eq!(store.take_heartbeat(&digest(id, other, 0)), None);
    }
    assert_eq!(ring(&store).0.ingesters["a"].timestamp, 10);
}

#[test]
fn a_copy_that_is_behind_shows_older_heartbeats_and_takes_the_new_ones() {
    let newest = Value::settled([("a", entry(10, &[1])), ("b", entry(20, &[2]))].into_iter().collect(), 7);
    let mut behind = store(newest.behind([(1, 15)].into_iter()));
    assert_eq!(["a", "b"].map(|id| ring(&behind).0.ingesters[id].timestamp), [10, 15]);
    assert_eq!(behind.take_heartbeat(&digest("b", entry(20, &[2]), 1)), Some(true));
    assert_eq!(ring(&behind), (newest.desc(), 8));
}

#[test]
fn copies_that_differ_in_heartbeats_can_share_their_entries_and_keep_them() {
    let value = |at, tokens: &[u32]| {
        let left = InstanceDesc { state: InstanceState::Left, ..entry(at + 1, &[]) };
        Value::settled([("a", entry(at, tokens)), ("b", left)].into_iter().collect(), 0)
    };
    let (first, mut second) = (value(10, &[1, 2]), value(20, &[1, 2]));
    assert!(second.share(&first) && second.shares_entries(&first));
    assert_eq!((first.desc(), second.desc()), (value(10, &[1, 2]).desc(), value(20, &[1, 2]).desc()));
    assert!(!value(20, &[1, 3]).share(&first));
}

/// An entry of one of 30 instances, whose names partly differ only at their end. Some tokens are claimed by several.
fn drawn(prng: &mut Prng, now: i64) -> (Arc<str>, InstanceDesc) {
    use InstanceState::{Active, Joining, Leaving, Left};
    let number = prng.below(30) as u32;
    let id = format!("{}-{number}", ["a", "ingester-of-the-zone-b"][number as usize % 2]);
    let timestamp = match prng.below(200) {
        0 => [0, -5, i64::MAX - prng.below(3) as i64, i64::MIN + prng.below(3) as i64][prng.index(4)],
        _ => now - prng.below(2 * KEPT as u64) as i64,
    };
    let own = 100 + number * 2;
    let tokens =
        [&[][..], &[own], &[own], &[own, own + 1], &[own, prng.below(3) as u32]][prng.index(5)].to_vec();
    let state = [Active, Active, Active, Joining, Leaving, Left][prng.index(6)];
    (id.into(), InstanceDesc { state, ..entry(timestamp, &tokens) })
}

#[test]
fn whatever_is_merged_and_written_a_store_has_what_whole_rings_would_have() {
    for seed in 0..60 {
        let mut prng = Prng::stream(seed, "merges", 0);
        let (mut ours, mut whole) = (store_with(&[]), Desc::default());
        if seed % 3 != 0 {
            ours.set_contested(&Arc::new(BTreeMap::from([(KEY, vec![0, 1, 2])])));
        }
        for second in 1_000..1_200 {
            let now = WallTime::from_unix_secs(second);
            let (change, wanted) = if prng.below(4) == 0 {
                let put = Some(drawn(&mut prng, second));
                let remove = Vec::from_iter((0..prng.below(4) / 3).map(|_| drawn(&mut prng, second).0));
                let wanted = whole.apply(put.clone().into_iter().collect(), &remove, None, now);
                (ours.edit(KEY, Edit { put, remove }, now), wanted.map(|applied| applied.change))
            } else {
                let incoming: Desc =
                    (0..=prng.below(3) * prng.below(8)).map(|_| drawn(&mut prng, second)).collect();
                let message = Arc::new(KvMessage::new(KEY, incoming.clone(), prng.index(40)));
                (ours.merge_remote(&message, now), whole.merge(incoming, false, now))
            };
            let limit = Some(WallTime::from_unix_secs(second - KEPT));
            let wanted = wanted.map(|mut change| {
                whole.remove_tombstones(limit);
                change.remove_tombstones(limit);
                change
            });
            let wanted = wanted.filter(|change| !change.ingesters.is_empty());
            let size = wanted.clone().map(|change| KvMessage::new(KEY, change, 0).bytes);
            assert_eq!(change.map(|it| (it.change.clone(), it.bytes)), wanted.zip(size), "seed {seed}");
            if prng.below(2) == 0 {
                ours.catch_up(KEY);
            }
            assert_eq!(ring(&ours).0, &whole, "seed {seed} at {second}");
        }
    }
}
