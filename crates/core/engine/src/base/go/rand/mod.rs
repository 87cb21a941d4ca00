//! Models Go's `math/rand` source (go1.27 `math/rand/rng.go`): an additive lagged Fibonacci generator over
//! 64-bit words. Its output determines a tenant's shuffle shard.

#[cfg(test)]
mod start_table;

/// The number of words in the generator's state (Go's `rngLen`).
const LENGTH: usize = 607;
/// The distance between the two words that each step adds (Go's `rngTap`).
const TAP: usize = 273;
/// The initial value of `GoRand::feed`.
const FEED: usize = LENGTH - TAP;
const INT31_MAX: i64 = (1 << 31) - 1;

/// The state that every seeding starts from (`rngCooked`). A test computes the file, which would take a phone a
/// quarter of a second.
static START_TABLE: [u64; LENGTH] = include!("start_table.in");

/// The generator that Go's `rand.NewSource(seed)` returns.
#[derive(Clone)]
pub struct GoRand {
    words: [u64; LENGTH],
    /// The index of the word that the last step added to the word at `feed`.
    tap: usize,
    /// The index of the word that the last step wrote.
    feed: usize,
}

impl GoRand {
    /// `rand.New(rand.NewSource(seed))`. Seeds that are congruent modulo 2³¹ − 1 give the same stream.
    pub fn new(seed: i64) -> Self {
        let mut lcg = Lcg::new(seed);
        for _ in 0..20 {
            lcg.step();
        }
        let words = std::array::from_fn(|i| lcg.next_word(40, 20) ^ START_TABLE[i]);
        Self { words, tap: 0, feed: FEED }
    }

    /// `Source64.Uint64`.
    pub(crate) fn uint64(&mut self) -> u64 {
        self.tap = self.tap.checked_sub(1).unwrap_or(LENGTH - 1);
        self.feed = self.feed.checked_sub(1).unwrap_or(LENGTH - 1);
        let word = self.words[self.feed].wrapping_add(self.words[self.tap]);
        self.words[self.feed] = word;
        word
    }

    /// `Rand.Int63`: 0 ≤ n < 2⁶³.
    pub fn int63(&mut self) -> i64 {
        (self.uint64() & (u64::MAX >> 1)) as i64
    }

    /// `Rand.Uint32`: the upper bits of [`Self::int63`], not of the whole word.
    pub fn uint32(&mut self) -> u32 {
        (self.int63() >> 31) as u32
    }
}

impl std::fmt::Debug for GoRand {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("GoRand").field("tap", &self.tap).field("feed", &self.feed).finish_non_exhaustive()
    }
}

/// `seedrand`: the Lehmer generator x ← 48271·x mod (2³¹ − 1) that spreads a seed over the state.
struct Lcg(i64);

impl Lcg {
    fn new(seed: i64) -> Self {
        Self(match seed.wrapping_rem(INT31_MAX) {
            0 => 89_482_311,
            negative if negative < 0 => negative + INT31_MAX,
            positive => positive,
        })
    }

    fn step(&mut self) -> u64 {
        self.0 = self.0 * 48_271 % INT31_MAX;
        self.0 as u64
    }

    /// Combines three steps into one word, shifting the first two left by these amounts.
    fn next_word(&mut self, high_shift: u32, middle_shift: u32) -> u64 {
        let (high, middle, low) = (self.step(), self.step(), self.step());
        (high << high_shift) ^ (middle << middle_shift) ^ low
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_and_last_table_entries_match_go() {
        assert_eq!(START_TABLE[0] as i64, -4_181_792_142_133_755_926);
        assert_eq!(START_TABLE[LENGTH - 1] as i64, 4_152_330_101_494_654_406);
    }

    #[test]
    fn seeds_are_taken_modulo_a_mersenne_prime() {
        let draws = |seed| {
            let mut rand = GoRand::new(seed);
            [rand.uint32(), rand.uint32()]
        };
        assert_eq!(draws(0), [4_059_586_549, 1_052_117_029]);
        assert_eq!(draws(INT31_MAX), draws(0));
        assert_eq!(draws(-1), [1_697_317_822, 256_193_504]);
    }
}
