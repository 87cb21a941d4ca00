//! Which ingesters get how much of the logs, and what moves when the ring changes.

use super::tally::KEY_SPACE_SIZE;
use crate::dskit::ring::{LookupBuffer, Ring, token_distance};

/// How the load changes from one ring to another. All numbers are shares of the pushed logs.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LoadChange {
    /// What the busiest ingester gets before and after.
    pub busiest: [f64; 2],
    /// The streams whose set of ingesters changes.
    pub moved_streams: f64,
    /// The copies that go to another ingester.
    pub moved_copies: f64,
}

impl LoadChange {
    /// Each of the `keys` stands for all keys up to the next one, so the tokens of both rings give an exact result.
    pub fn between(before: &Ring, after: &Ring, mut keys: Vec<u32>) -> Self {
        keys.sort();
        keys.dedup();
        let old_indices: Vec<_> = after.instances().iter().map(|(id, _)| before.index_of(id)).collect();
        let mut old_cursor = ReplicaCursor::new(before);
        let mut new_cursor = ReplicaCursor::new(after);
        let mut old_loads = vec![0.0; before.instances().len()];
        let mut new_loads = vec![0.0; after.instances().len()];
        let mut moved_streams = 0.0;
        let mut moved_copies = 0.0;

        for (key, share) in key_shares(&keys) {
            let old = old_cursor.advance_to(key);
            let new = new_cursor.advance_to(key);
            for index in old {
                old_loads[*index as usize] += share;
            }
            let mut added_count = 0_usize;
            for index in new {
                new_loads[*index as usize] += share;
                let had_key = old_indices[*index as usize].is_some_and(|index| old.contains(&index));
                added_count += usize::from(!had_key);
            }
            if added_count > 0 || old.len() != new.len() {
                moved_streams += share;
            }
            moved_copies += share * added_count as f64 / new.len().max(1) as f64;
        }

        let busiest = [old_loads, new_loads].map(|loads| loads.into_iter().fold(0.0, f64::max));
        Self { busiest, moved_streams, moved_copies }
    }
}

/// For each instance, which of `count` evenly spaced keys it gets, by their index.
pub fn sample_keys(ring: &Ring, count: usize) -> Vec<Vec<usize>> {
    let spacing = u32::MAX / count as u32;
    let mut cursor = ReplicaCursor::new(ring);
    let mut keys = vec![Vec::new(); ring.instances().len()];
    for index in 0..count {
        for replica in cursor.advance_to(spacing * index as u32) {
            keys[*replica as usize].push(index);
        }
    }
    keys
}

/// Pairs each of the sorted keys with the share of the key space between it and the next key.
pub fn key_shares(keys: &[u32]) -> impl Iterator<Item = (u32, f64)> {
    keys.iter().enumerate().map(|(index, key)| {
        let next = keys.get(index + 1).unwrap_or(&keys[0]);
        (*key, token_distance(*key, *next) as f64 / KEY_SPACE_SIZE as f64)
    })
}

/// Finds the replicas of ascending keys. All keys between two tokens share one lookup.
struct ReplicaCursor<'a> {
    ring: &'a Ring,
    tokens_ahead: &'a [u32],
    buffer: LookupBuffer,
}

impl<'a> ReplicaCursor<'a> {
    fn new(ring: &'a Ring) -> Self {
        let mut buffer = LookupBuffer::default();
        ring.push_replicas(0, &mut buffer);
        Self { ring, tokens_ahead: ring.topology().tokens(), buffer }
    }

    #[inline]
    fn advance_to(&mut self, key: u32) -> &[u32] {
        let passed_count = self.tokens_ahead.iter().take_while(|token| **token <= key).count();
        if passed_count > 0 {
            self.tokens_ahead = &self.tokens_ahead[passed_count..];
            self.ring.push_replicas(key, &mut self.buffer);
        }
        self.buffer.picked()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dskit::ring::{InstanceDesc, RingConfig};

    fn build_ring(replication_factor: usize, instances: &[(&str, &[u32])]) -> Ring {
        let entries = instances.iter().map(|(id, tokens)| {
            ((*id).to_owned(), InstanceDesc { tokens: tokens.to_vec().into(), ..InstanceDesc::default() })
        });
        Ring::new(&entries.collect(), RingConfig { replication_factor, ..RingConfig::default() })
    }

    #[test]
    fn a_cursor_finds_the_replicas_of_a_lookup_before_on_and_after_every_token() {
        for ring in [
            build_ring(2, &[("a", &[3, 9]), ("b", &[4, 12]), ("c", &[5, 7])]),
            build_ring(1, &[("a", &[0]), ("b", &[6]), ("c", &[u32::MAX])]),
            build_ring(3, &[]),
        ] {
            for step in 1..6 {
                let mut cursor = ReplicaCursor::new(&ring);
                for key in (0..15).step_by(step).chain([u32::MAX]) {
                    assert_eq!(cursor.advance_to(key), ring.push_replicas(key, &mut LookupBuffer::default()));
                }
            }
        }
    }

    #[test]
    fn a_new_token_moves_the_keys_before_it() {
        const QUARTER: u32 = 1 << 30;
        let before = build_ring(1, &[("b", &[QUARTER])]);
        let after = build_ring(1, &[("a", &[2 * QUARTER]), ("b", &[QUARTER])]);

        let change = LoadChange::between(&before, &after, vec![2 * QUARTER, QUARTER, QUARTER]);

        assert_eq!(change, LoadChange { busiest: [1.0, 0.75], moved_streams: 0.25, moved_copies: 0.25 });
    }
}
