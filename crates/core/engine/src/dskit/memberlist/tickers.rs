//! The timing of tickers and timeouts, which decides the order of almost simultaneous events.
//!
//! Probes, gossip and timeouts fire at multiples of 200 ms from the same start, so they often coincide. If a
//! gossip round runs just before such a timeout, the timeout's result is gossiped 200 ms later. In Go, the
//! order depends on a race between goroutines: the gossip ticker is created slightly after the probe ticker,
//! and a timeout is set slightly after the tick that causes it.

use std::time::Duration;

use crate::base::prng::Prng;
use crate::base::time::{Instant, saturating_nanos};

/// The delay between the creation of the probe ticker and that of the gossip ticker.
pub(super) const GOSSIP_TICKER_LAG: Duration = Duration::from_micros(10);

/// A random delay between the cause of a timeout and the start of its timer.
pub(super) fn random_lag(prng: &mut Prng) -> Duration {
    prng.between(Duration::ZERO, GOSSIP_TICKER_LAG * 2)
}

/// The first tick after `now` of a ticker that was created `age_at_start` before `start`.
pub(super) fn next_tick(start: Instant, age_at_start: Duration, now: Instant, interval: Duration) -> Instant {
    let (age_at_start, interval) = (saturating_nanos(age_at_start), saturating_nanos(interval).max(1));
    let elapsed = now.nanos().saturating_add(age_at_start).saturating_sub(start.nanos());
    let next_tick_age = (elapsed - elapsed % interval).saturating_add(interval);
    Instant::from_nanos(start.nanos().saturating_add(next_tick_age).saturating_sub(age_at_start))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticker_created_before_the_simulation_keeps_its_phase() {
        let secs = Duration::from_secs;
        let at = |seconds| Instant::START + secs(seconds);
        assert_eq!(next_tick(at(3), Duration::ZERO, at(3), secs(5)), at(8));
        assert_eq!(next_tick(at(3), Duration::ZERO, at(8), secs(5)), at(13));
        assert_eq!(next_tick(at(0), secs(613), at(0), secs(5)), at(2));
        assert_eq!(next_tick(at(0), secs(613), at(2), secs(5)), at(7));
    }
}
