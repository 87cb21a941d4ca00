//! Exponential backoff with jitter.
//!
//! Models dskit backoff/backoff.go. Difference from dskit: the caller counts the attempts.

use std::time::Duration;

use crate::base::prng::Prng;

/// Produces random delays. The first is between `min` and twice `min`, and both bounds then double with each
/// delay until they reach `max`.
#[derive(Debug, Clone)]
pub struct Backoff {
    next_delay_min: Duration,
    next_delay_max: Duration,
    max_delay: Duration,
}

impl Backoff {
    pub fn new(min: Duration, max: Duration) -> Self {
        Self { next_delay_min: min, next_delay_max: (min * 2).min(max), max_delay: max }
    }

    pub fn next_delay(&mut self, prng: &mut Prng) -> Duration {
        if self.next_delay_min >= self.next_delay_max {
            return self.next_delay_max;
        }
        let delay = prng.between(self.next_delay_min, self.next_delay_max);
        self.advance();
        delay
    }

    /// The lower bound of each delay in turn.
    pub(crate) fn shortest_delays(mut self) -> impl Iterator<Item = Duration> {
        std::iter::repeat_with(move || {
            let delay = self.next_delay_min.min(self.next_delay_max);
            self.advance();
            delay
        })
    }

    fn advance(&mut self) {
        if self.next_delay_max < self.max_delay {
            self.next_delay_min = (self.next_delay_min * 2).min(self.max_delay);
            self.next_delay_max = (self.next_delay_max * 2).min(self.max_delay);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_delay_ranges(min_millis: u64, max_millis: u64, expected: &[(u128, u128)]) {
        for seed in 0..50 {
            let mut prng = Prng::stream(seed, "test", 0);
            let mut backoff =
                Backoff::new(Duration::from_millis(min_millis), Duration::from_millis(max_millis));
            for (low, high) in expected {
                let delay = backoff.next_delay(&mut prng).as_millis();
                assert!((*low..*high).contains(&delay), "{delay} is not in {low}..{high}");
            }
        }
    }

    #[test]
    fn delay_ranges_double_up_to_the_maximum() {
        assert_delay_ranges(100, 1000, &[(100, 200), (200, 400), (400, 800), (800, 1000), (800, 1000)]);
        let join_ranges = [(1, 2), (2, 4), (4, 8), (8, 16), (16, 32), (32, 60), (32, 60)];
        assert_delay_ranges(1000, 60_000, &join_ranges.map(|(low, high)| (low * 1000, high * 1000)));
    }

    #[test]
    fn equal_bounds_give_a_constant_delay() {
        assert_delay_ranges(500, 500, &[(500, 501), (500, 501)]);
    }
}
