//! Named streams of random numbers. Every part of a simulation has its own stream, so a change in one part
//! does not affect the numbers that another part draws.
//!
//! All arithmetic uses integers. The distributions are implemented here, because a library's distributions
//! may change between its releases, which would change simulation results.

use std::time::Duration;

use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng as _};
use xxhash_rust::xxh64::xxh64;

use super::time::saturating_nanos;

/// One stream of random numbers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Prng(Xoshiro256PlusPlus);

/// A probability in millionths: 1,000,000 is certain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Ratio(u32);

impl Ratio {
    /// Never happens.
    pub const ZERO: Self = Self(0);

    /// Always happens.
    pub const ONE: Self = Self(Self::SCALE);

    const SCALE: u32 = 1_000_000;

    /// Values above 1,000,000 are clamped.
    pub(crate) const fn from_millionths(millionths: u32) -> Self {
        Self(if millionths < Self::SCALE { millionths } else { Self::SCALE })
    }

    pub const fn millionths(self) -> u32 {
        self.0
    }
}

impl Prng {
    /// Creates the stream called `name` for this `seed`. `index` distinguishes streams with the same name.
    pub fn stream(seed: u64, name: &str, index: u64) -> Self {
        let name_hash = xxh64(name.as_bytes(), seed);
        Self(Xoshiro256PlusPlus::seed_from_u64(xxh64(&index.to_le_bytes(), name_hash)))
    }

    #[inline]
    pub fn next_u64(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a uniformly distributed number in `0..bound`, or 0 if `bound` is 0. Always consumes one `u64`
    /// of the stream.
    ///
    /// The result is the high half of `next_u64() * bound`, which is biased by less than `bound` in 2^64.
    #[inline]
    pub fn below(&mut self, bound: u64) -> u64 {
        let word = self.next_u64();
        // For a 32-bit bound, this gives the same result as the line below without 128-bit arithmetic, which
        // is slow in a browser.
        if bound >> 32 == 0 {
            return ((word >> 32) * bound + (((word & 0xffff_ffff) * bound) >> 32)) >> 32;
        }
        ((u128::from(word) * u128::from(bound)) >> 64) as u64
    }

    /// Returns a uniformly distributed index in `0..bound`.
    #[inline]
    pub fn index(&mut self, bound: usize) -> usize {
        self.below(bound as u64) as usize
    }

    /// Returns a uniformly distributed duration in `low..high`, with nanosecond resolution, or `low` if the
    /// range is empty.
    pub fn between(&mut self, low: Duration, high: Duration) -> Duration {
        let width = high.saturating_sub(low);
        low + Duration::from_nanos(self.below(saturating_nanos(width)))
    }

    /// Returns true with the probability `ratio`. Always consumes one `u64` of the stream.
    #[inline]
    pub fn chance(&mut self, ratio: Ratio) -> bool {
        self.below(Ratio::SCALE.into()) < ratio.0.into()
    }

    /// Fisher-Yates shuffle.
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for last in (1..items.len()).rev() {
            items.swap(last, self.index(last + 1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stream_depends_on_seed_name_and_index_alone() {
        let first_draw = |seed, name, index| Prng::stream(seed, name, index).next_u64();
        assert_eq!(first_draw(1, "gossip", 0), first_draw(1, "gossip", 0));
        assert_ne!(first_draw(1, "gossip", 0), first_draw(2, "gossip", 0));
        assert_ne!(first_draw(1, "gossip", 0), first_draw(1, "probe", 0));
        assert_ne!(first_draw(1, "gossip", 0), first_draw(1, "gossip", 1));
    }

    #[test]
    fn draws_are_uniform_below_the_bound() {
        let mut prng = Prng::stream(7, "test", 0);
        let mut counts = [0; 5];
        for _ in 0..1000 {
            counts[prng.index(5)] += 1;
        }
        assert!(counts.iter().all(|count| (150..250).contains(count)), "{counts:?}");
        assert_eq!(prng.below(0), 0);
        assert_eq!(prng.between(Duration::from_secs(3), Duration::from_secs(1)), Duration::from_secs(3));
    }

    #[test]
    fn chance_follows_the_ratio() {
        let mut prng = Prng::stream(7, "test", 0);
        assert!((0..100).all(|_| prng.chance(Ratio::ONE) && !prng.chance(Ratio::ZERO)));
        let half = Ratio::from_millionths(500_000);
        let hit_count = (0..1000).filter(|_| prng.chance(half)).count();
        assert!((450..550).contains(&hit_count), "{hit_count}");
    }
}
