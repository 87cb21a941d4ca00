//! The order of events that happen at almost the same time.
//!
//! Probes, gossip and timeouts are multiples of 200 ms from the same start, so they often coincide. Whether gossip
//! already includes the result of a timeout at the same instant makes a difference of 200 ms. In Go it depends on a
//! race between goroutines: the gossip ticker is created slightly after the probe's, and a timeout is set slightly
//! after the tick that causes it.

use std::time::Duration;

use crate::base::prng::Prng;
use crate::base::time::{Instant, nanos_of};

/// How much later than the probe ticker the gossip ticker is created.
pub(super) const LAG: Duration = Duration::from_micros(10);

/// How much later than its cause a timeout is set, on average.
pub(super) fn lag(prng: &mut Prng) -> Duration {
    prng.between(Duration::ZERO, LAG * 2)
}

/// The first tick after `now` of a ticker created `before` the instant `start`.
pub(super) fn next_tick(start: Instant, before: Duration, now: Instant, interval: Duration) -> Instant {
    let (before, interval) = (nanos_of(before), nanos_of(interval).max(1));
    let elapsed = now.nanos().saturating_add(before).saturating_sub(start.nanos());
    let next = (elapsed - elapsed % interval).saturating_add(interval);
    Instant::from_nanos(start.nanos().saturating_add(next).saturating_sub(before))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticker_that_is_older_than_the_run_keeps_its_grid() {
        let secs = Duration::from_secs;
        let at = |seconds| Instant::START + secs(seconds);
        assert_eq!(next_tick(at(3), Duration::ZERO, at(3), secs(5)), at(8));
        assert_eq!(next_tick(at(3), Duration::ZERO, at(8), secs(5)), at(13));
        assert_eq!(next_tick(at(0), secs(613), at(0), secs(5)), at(2));
        assert_eq!(next_tick(at(0), secs(613), at(2), secs(5)), at(7));
    }
}
