//! Checks the merging of ring descriptors and the removal of tombstones against Go's test vectors.

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Desc, TombstoneCounts};
use serde::Deserialize;

use super::support::{VectorChecker, VectorInstance, list, to_desc};

#[derive(Deserialize)]
struct MergeFile {
    cases: Vec<MergeCase>,
    tombstones: Vec<TombstoneCase>,
    sequences: Vec<UpdateSequence>,
}

#[derive(Deserialize)]
struct MergeCase {
    name: String,
    #[serde(deserialize_with = "list")]
    this: Vec<VectorInstance>,
    #[serde(deserialize_with = "list")]
    other: Vec<VectorInstance>,
    local_cas: bool,
    now: i64,
    #[serde(deserialize_with = "list")]
    result: Vec<VectorInstance>,
    change: Option<Vec<VectorInstance>>,
}

#[derive(Deserialize)]
struct TombstoneCase {
    #[serde(deserialize_with = "list")]
    this: Vec<VectorInstance>,
    limit: i64,
    #[serde(default)]
    limit_is_zero_time: bool,
    total: usize,
    removed: usize,
    #[serde(deserialize_with = "list")]
    result: Vec<VectorInstance>,
}

/// A series of updates that several replicas merge in different orders.
#[derive(Deserialize)]
struct UpdateSequence {
    name: String,
    #[serde(deserialize_with = "list")]
    start: Vec<VectorInstance>,
    updates: Vec<Vec<VectorInstance>>,
    replicas: Vec<ReplicaCase>,
    all_equal: bool,
    after_full_sync: Vec<Vec<VectorInstance>>,
}

#[derive(Deserialize)]
struct ReplicaCase {
    #[serde(deserialize_with = "list")]
    order: Vec<usize>,
    changes: Vec<Option<Vec<VectorInstance>>>,
    #[serde(rename = "final")]
    #[serde(deserialize_with = "list")]
    last: Vec<VectorInstance>,
}

const NOW: WallTime = WallTime::from_unix_secs(1_000_000);

#[test]
fn merges_match_go() {
    let (mut file, vectors) = VectorChecker::read::<MergeFile>("merge");
    for case in &vectors.cases {
        let mut actual = to_desc(&case.this);
        let change = actual.merge(to_desc(&case.other), case.local_cas, WallTime::from_unix_secs(case.now));
        let expected = (to_desc(&case.result), case.change.as_deref().map(to_desc));
        file.check(|| case.name.clone(), &(actual, change), &expected);
    }
    for case in &vectors.tombstones {
        let mut actual = to_desc(&case.this);
        let tombstone_cutoff = (!case.limit_is_zero_time).then(|| WallTime::from_unix_secs(case.limit));
        let counts = actual.remove_tombstones(tombstone_cutoff);
        let expected = (TombstoneCounts { total: case.total, removed: case.removed }, to_desc(&case.result));
        file.check(|| format!("tombstones before {}", case.limit), &(counts, actual), &expected);
    }
    for sequence in &vectors.sequences {
        let replicas: Vec<Desc> =
            sequence.replicas.iter().map(|replica| replay_updates(&mut file, sequence, replica)).collect();
        let synced = sync_all(replicas);
        let are_all_equal = synced.windows(2).all(|pair| pair[0] == pair[1]);
        let actual = if are_all_equal { synced[..1].to_vec() } else { synced };
        let expected: Vec<Desc> =
            sequence.after_full_sync.iter().map(|instances| to_desc(instances)).collect();
        file.check(
            || format!("{} synced", sequence.name),
            &(are_all_equal, actual),
            &(sequence.all_equal, expected),
        );
    }
    file.finish();
}

/// Merges a sequence's updates in one replica's order, checks each change, and returns the final descriptor.
fn replay_updates(file: &mut VectorChecker, sequence: &UpdateSequence, replica: &ReplicaCase) -> Desc {
    let mut actual = to_desc(&sequence.start);
    let changes: Vec<Option<Desc>> = replica
        .order
        .iter()
        .map(|&update_index| actual.merge(to_desc(&sequence.updates[update_index]), false, NOW))
        .collect();
    let expected: Vec<Option<Desc>> =
        replica.changes.iter().map(|change| change.as_deref().map(to_desc)).collect();
    let label = || format!("{} in order {:?}", sequence.name, replica.order);
    file.check(label, &(changes, &actual), &(expected, &to_desc(&replica.last)));
    actual
}

/// Merges every replica's full state into every other replica, in two rounds.
fn sync_all(mut replicas: Vec<Desc>) -> Vec<Desc> {
    for _ in 0..2 {
        for i in 0..replicas.len() {
            for j in (0..replicas.len()).filter(|&j| j != i) {
                let other = replicas[j].clone();
                replicas[i].merge(other, false, NOW);
            }
        }
    }
    replicas
}
