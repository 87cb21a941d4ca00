//! How much of the token space each instance owns, and which ranges.
//!
//! Models dskit ring/ring.go:813-845 and ring/token_range.go.

use super::{Desc, Ring, RingConfig, RingError, Topology};

/// Why an instance has no token ranges. The error messages match dskit's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TokenRangesError {
    #[error(transparent)]
    Ring(#[from] RingError),
    /// The instance has no zone.
    #[error("zone not set")]
    ZoneNotSet,
    /// Only rings with zone awareness and as many zones as replicas have token ranges.
    #[error("can't use ring configuration for computing token ranges")]
    UnsuitableConfig,
    /// The instance's zone has no tokens.
    #[error("no tokens for zone")]
    NoTokensForZone,
}

/// Distance from one token to the next, clockwise. From a token to itself it is the whole ring.
#[inline]
pub const fn token_distance(from: u32, to: u32) -> u64 {
    let distance = to.wrapping_sub(from) as u64;
    if distance == 0 { 1 << 32 } else { distance }
}

/// The ownership that `/ring` shows, in percent. Like dskit, this divides by 2³² − 1.
pub fn ownership_percent(owned_key_count: u64) -> f64 {
    owned_key_count as f64 / f64::from(u32::MAX) * 100.0
}

impl Topology {
    /// How many keys each instance owns, by index. Each zone counts as its own ring (`CountTokens`), so with Z zones
    /// the sum is Z · 2³². Ignores replication, states and health.
    pub fn owned_key_counts(&self) -> Vec<u64> {
        let mut key_counts = vec![0; self.instance_count()];
        let (tokens, owners) = (self.tokens(), self.owners());
        for zone in 0..self.zones().len() {
            let mut positions = self.positions_in_zone(zone);
            let Some(last_position) = positions.next_back() else { continue };
            let mut previous_token = tokens[last_position];
            for position in self.positions_in_zone(zone) {
                key_counts[owners[position] as usize] += token_distance(previous_token, tokens[position]);
                previous_token = tokens[position];
            }
        }
        key_counts
    }
}

impl Desc {
    /// How many keys each instance owns, in ID order (`CountTokens`). Like [`Topology::owned_key_counts`],
    /// but needs no prepared ring.
    pub fn count_tokens(&self) -> Vec<u64> {
        Ring::new(self, RingConfig::default()).topology().owned_key_counts()
    }
}

impl Ring {
    /// The inclusive ranges of keys that the instance owns in its zone, sorted (`GetTokenRangesForInstance`).
    pub fn token_ranges(&self, id: &str) -> Result<Vec<(u32, u32)>, TokenRangesError> {
        let index = self.index_of(id).ok_or(RingError::InstanceNotFound)?;
        if self.instance(index).zone.is_empty() {
            return Err(TokenRangesError::ZoneNotSet);
        }
        let topology = &*self.topology;
        if !self.config.zone_awareness_enabled || self.config.replication_factor != topology.zones().len() {
            return Err(TokenRangesError::UnsuitableConfig);
        }
        let (tokens, owners) = (topology.tokens(), topology.owners());
        let positions = || topology.positions_in_zone(topology.zone_of(index));
        let Some(last_position) = positions().next_back() else {
            return Err(TokenRangesError::NoTokensForZone);
        };

        // A token owns the keys from the previous token up to one less than itself.
        let mut ranges: Vec<(u32, u32)> = Vec::new();
        let mut add_range = |start: u32, end: u32| match ranges.last_mut() {
            Some((_, previous_end)) if u64::from(*previous_end) + 1 == u64::from(start) => {
                *previous_end = end
            }
            _ => ranges.push((start, end)),
        };
        let mut previous_token = None;
        for position in positions() {
            let token = tokens[position];
            if owners[position] == index && token > 0 {
                add_range(previous_token.unwrap_or(0), token - 1);
            }
            previous_token = Some(token);
        }
        if positions().next().is_some_and(|first| owners[first] == index) {
            add_range(tokens[last_position], u32::MAX);
        }
        Ok(ranges)
    }
}
