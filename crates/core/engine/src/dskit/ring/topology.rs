//! The sorted tokens of a ring with their owners and zones, indexed for fast lookups.

use std::sync::Arc;

use super::InstanceDesc;

/// The parts of a ring that only change with its membership: sorted tokens with their owners, the zones, and
/// an index over the tokens. It has no heartbeats or states.
///
/// Instances are identified by their index in the ring, which is sorted by ID.
///
/// Models the derived fields of dskit's `Ring` (ring/ring.go:440-505). If two instances claim the same token,
/// dskit's owner depends on Go's map order; here the smaller ID owns it.
#[derive(Debug)]
pub struct Topology {
    claims: SortedClaims,
    zones: Vec<Arc<str>>,
    zone_by_instance: Vec<u32>,
    instances_per_zone: Vec<u32>,
    /// For each zone, the positions of its tokens in `claims`; empty if there is only one zone.
    positions_by_zone: Vec<Vec<u32>>,
}

/// All claims, which are pairs of a token and its owner, sorted by token and then by owner.
#[derive(Debug)]
pub(super) struct SortedClaims {
    pub(super) tokens: Vec<u32>,
    pub(super) owners: Vec<u32>,
    /// The token space is divided into 2^k slots with about one token each. This holds the position of the
    /// first token in each slot, followed by the number of tokens.
    slot_starts: Vec<u32>,
    /// A token is in slot `token >> slot_shift`.
    slot_shift: u32,
}

/// How many tokens a lookup compares at once.
const SEARCH_WINDOW: usize = 8;

impl SortedClaims {
    /// Builds the sorted claims from `token_lists`, which has one list per instance. A token's owner is the
    /// index of its list.
    ///
    /// Tokens are usually spread evenly, so distributing them by their upper bits does most of the sorting:
    /// first into buckets that fit the CPU cache, then within each bucket.
    pub(super) fn from_token_lists<'a>(token_lists: impl Iterator<Item = &'a [u32]> + Clone) -> Self {
        const BUCKET_SIZE: usize = 1 << FINE_BITS;
        const MAX_COARSE_BITS: u32 = 11;

        let claim_count: usize = token_lists.clone().map(<[u32]>::len).sum();
        let coarse_bits = (claim_count / BUCKET_SIZE).max(2).ilog2().min(MAX_COARSE_BITS);
        let bucket_index = |token: u32| (token >> (u32::BITS - coarse_bits)) as usize;
        let mut offsets = vec![0; (1 << coarse_bits) + 1];
        for &token in token_lists.clone().flatten() {
            offsets[bucket_index(token) + 1] += 1;
        }
        prefix_sum(&mut offsets);
        let mut claims = vec![0u64; claim_count];
        for (owner, list) in token_lists.enumerate() {
            for &token in list {
                let offset = &mut offsets[bucket_index(token)];
                claims[*offset as usize] = u64::from(token) << 32 | owner as u64;
                *offset += 1;
            }
        }

        let (mut tokens, mut owners) = (Vec::with_capacity(claim_count), Vec::with_capacity(claim_count));
        let mut scratch = vec![0; 4 * BUCKET_SIZE];
        let mut start = 0;
        // Filling a bucket has advanced its offset to its end.
        for end in offsets {
            let bucket = &mut claims[start..end as usize];
            start = end as usize;
            sort_bucket(bucket, u64::BITS - coarse_bits - FINE_BITS, &mut scratch);
            tokens.extend(bucket.iter().map(|claim| (claim >> 32) as u32));
            owners.extend(bucket.iter().map(|&claim| claim as u32));
        }
        Self::from_sorted(tokens, owners)
    }

    fn from_sorted(tokens: Vec<u32>, owners: Vec<u32>) -> Self {
        let slot_shift = u32::BITS - tokens.len().max(2).ilog2();
        let mut slot_starts = vec![0; (1 << (u32::BITS - slot_shift)) + 1];
        for token in &tokens {
            slot_starts[(token >> slot_shift) as usize + 1] += 1;
        }
        prefix_sum(&mut slot_starts);
        Self { tokens, owners, slot_starts, slot_shift }
    }

    /// Keeps only the first owner of each token.
    fn deduplicated(self) -> Self {
        if self.tokens.is_sorted_by(|a, b| a < b) {
            return self;
        }
        let mut claims: Vec<(u32, u32)> = self.tokens.into_iter().zip(self.owners).collect();
        claims.dedup_by_key(|(token, _)| *token);
        let (tokens, owners) = claims.into_iter().unzip();
        Self::from_sorted(tokens, owners)
    }
}

/// How many bits of a token determine its position within a bucket.
const FINE_BITS: u32 = 8;

/// Sorts one bucket, whose claims share all bits above `shift` + [`FINE_BITS`].
fn sort_bucket(bucket: &mut [u64], shift: u32, scratch: &mut [u64]) {
    let Some(scratch) = scratch.get_mut(..bucket.len()) else { return bucket.sort_unstable() };
    let fine_index = |claim: u64| (claim >> shift) as usize & ((1 << FINE_BITS) - 1);
    let mut offsets = [0; (1 << FINE_BITS) + 1];
    for &claim in &*bucket {
        offsets[fine_index(claim) + 1] += 1;
    }
    prefix_sum(&mut offsets);
    for &claim in &*bucket {
        let offset = &mut offsets[fine_index(claim)];
        scratch[*offset as usize] = claim;
        *offset += 1;
    }
    // Insertion sort, which has little left to move because claims with the same upper bits are already
    // adjacent.
    for (sorted_len, &claim) in scratch.iter().enumerate() {
        let mut index = sorted_len;
        while index > 0 && bucket[index - 1] > claim {
            bucket[index] = bucket[index - 1];
            index -= 1;
        }
        bucket[index] = claim;
    }
}

fn prefix_sum(numbers: &mut [u32]) {
    let mut sum = 0;
    for number in numbers {
        sum += *number;
        *number = sum;
    }
}

impl Topology {
    /// Builds the topology of `instances`, which must be sorted by ID.
    pub(super) fn new(instances: &[(Arc<str>, InstanceDesc)]) -> Self {
        let claims = SortedClaims::from_token_lists(instances.iter().map(|(_, instance)| &*instance.tokens));
        Self::from_claims(instances, claims.deduplicated())
    }

    /// The subset of `parent` that `instances` own. `new_index` maps an instance's index in `parent` to its
    /// index in `instances`, or to `None` if it is left out.
    pub(super) fn restricted(
        parent: &Self,
        instances: &[(Arc<str>, InstanceDesc)],
        new_index: impl Fn(u32) -> Option<u32>,
    ) -> Self {
        let claims = parent.tokens().iter().zip(parent.owners());
        let (tokens, owners) = claims.filter_map(|(&token, &owner)| Some((token, new_index(owner)?))).unzip();
        Self::from_claims(instances, SortedClaims::from_sorted(tokens, owners))
    }

    fn from_claims(instances: &[(Arc<str>, InstanceDesc)], claims: SortedClaims) -> Self {
        let mut zones: Vec<Arc<str>> = Vec::new();
        for (_, instance) in instances {
            if let Err(index) = zones.binary_search(&instance.zone) {
                zones.insert(index, Arc::clone(&instance.zone));
            }
        }
        let zone_index = |zone| zones.binary_search(zone).unwrap_or_default() as u32;
        let zone_by_instance: Vec<u32> =
            instances.iter().map(|(_, instance)| zone_index(&instance.zone)).collect();
        let mut instances_per_zone = vec![0; zones.len()];
        for &zone in &zone_by_instance {
            instances_per_zone[zone as usize] += 1;
        }
        let mut positions_by_zone = Vec::new();
        if zones.len() > 1 {
            positions_by_zone = vec![Vec::new(); zones.len()];
            for (position, &owner) in claims.owners.iter().enumerate() {
                positions_by_zone[zone_by_instance[owner as usize] as usize].push(position as u32);
            }
        }
        Self { claims, zones, zone_by_instance, instances_per_zone, positions_by_zone }
    }

    /// All tokens, sorted and without duplicates.
    pub fn tokens(&self) -> &[u32] {
        &self.claims.tokens
    }

    /// The owners of [`Self::tokens`], as instance indices.
    pub fn owners(&self) -> &[u32] {
        &self.claims.owners
    }

    /// The names of all zones, sorted, including those of instances without tokens. Instances without a zone
    /// are in the zone `""`.
    pub fn zones(&self) -> &[Arc<str>] {
        &self.zones
    }

    /// Number of instances, with or without tokens.
    pub fn instance_count(&self) -> usize {
        self.zone_by_instance.len()
    }

    /// The index in [`Self::zones`] of an instance's zone.
    #[inline]
    pub fn zone_of(&self, instance: u32) -> usize {
        self.zone_by_instance[instance as usize] as usize
    }

    /// Number of instances in each zone, with or without tokens.
    pub fn instances_per_zone(&self) -> &[u32] {
        &self.instances_per_zone
    }

    /// The positions in [`Self::tokens`] of one zone's tokens, sorted.
    pub fn positions_in_zone(
        &self,
        zone: usize,
    ) -> impl DoubleEndedIterator<Item = usize> + ExactSizeIterator + '_ {
        let len = if self.zones.len() > 1 { self.positions_by_zone[zone].len() } else { self.tokens().len() };
        (0..len).map(move |i| self.zone_position(zone, i))
    }

    /// The position in [`Self::tokens`] of a zone's `i`-th token.
    #[inline]
    pub(super) fn zone_position(&self, zone: usize, i: usize) -> usize {
        if self.zones.len() > 1 { self.positions_by_zone[zone][i] as usize } else { i }
    }

    /// Position of the token that owns `key`: the first one strictly above it, wrapping around (`searchToken`, dskit
    /// ring/util.go:130-140). Returns 0 without tokens.
    #[inline]
    pub fn search(&self, key: u32) -> usize {
        let SortedClaims { tokens, slot_starts, slot_shift: shift, .. } = &self.claims;
        let slot = (key >> shift) as usize;
        let (slot_start, slot_end) = (slot_starts[slot] as usize, slot_starts[slot + 1] as usize);
        let offset_in_slot = match tokens.get(slot_start..slot_start + SEARCH_WINDOW) {
            // Tokens after this slot are above the key, so the whole window can be counted without a branch.
            Some(window) if slot_end - slot_start <= SEARCH_WINDOW => {
                window.iter().map(|&token| usize::from(token <= key)).sum()
            }
            _ => tokens[slot_start..slot_end].partition_point(|&token| token <= key),
        };
        let position = slot_start + offset_in_slot;
        if position < tokens.len() { position } else { 0 }
    }

    /// Like [`Self::search`], among one zone's tokens. Returns the position within the zone.
    pub(super) fn search_in_zone(&self, zone: usize, key: u32) -> usize {
        if self.zones.len() <= 1 {
            return self.search(key);
        }
        let positions = &self.positions_by_zone[zone];
        let index = positions.partition_point(|&position| self.tokens()[position as usize] <= key);
        if index < positions.len() { index } else { 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn topology_with(tokens: &[u32]) -> Topology {
        let instance = InstanceDesc { tokens: tokens.to_vec().into(), ..Default::default() };
        Topology::new(&[("i".into(), instance)])
    }

    #[test]
    fn a_key_belongs_to_the_first_token_strictly_above_it() {
        for tokens in [&[0, 5, u32::MAX][..], &[7], &[0], &[u32::MAX], &[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]] {
            let topology = topology_with(tokens);
            for key in [0, 1, 4, 5, 6, 7, 10, 11, u32::MAX - 1, u32::MAX] {
                let expected = tokens.iter().position(|&token| token > key).unwrap_or(0);
                assert_eq!(topology.search(key), expected, "{key} in {tokens:?}");
            }
        }
    }

    #[test]
    fn claims_are_sorted_by_token_and_then_by_owner() {
        let scattered =
            |owner: u32| (0..400u32).map(|i| i.wrapping_mul(2_654_435_761) ^ (owner & 1)).collect();
        let clustered = |owner: u32| (0..400u32).map(|i| (i * 7 + owner * 3) % 900).collect();
        for lists in [(0..40).map(scattered).collect::<Vec<Vec<u32>>>(), (0..40).map(clustered).collect()] {
            let claims = SortedClaims::from_token_lists(lists.iter().map(|list| &list[..]));
            let mut expected: Vec<(u32, u32)> = Vec::new();
            for (owner, list) in lists.iter().enumerate() {
                expected.extend(list.iter().map(|&token| (token, owner as u32)));
            }
            expected.sort_unstable();
            assert_eq!(
                claims.tokens.iter().copied().zip(claims.owners.iter().copied()).collect::<Vec<_>>(),
                expected
            );
        }
    }
}
