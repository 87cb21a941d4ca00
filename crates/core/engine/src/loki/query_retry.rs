//! How long the query frontend keeps trying a query that fails.
//!
//! Models loki pkg/querier/queryrange/queryrangebase/retry.go:60-132, which has waited between tries since
//! Loki 3.0. Difference from Loki: each random wait is as short as it can be, so a
//! gap that these retries outlast fails no query.

use std::time::Duration;

use crate::dskit::backoff::Backoff;

const MIN_BACKOFF: Duration = Duration::from_millis(250);
/// The longest wait between two tries.
const MAX_BACKOFF: Duration = Duration::from_secs(5);
/// The default of `query_range.max_retries`, which despite its name also counts the first try.
pub const DEFAULT_TRIES: u8 = 5;

/// The shortest time from the first to the last of `tries` tries.
pub fn retry_window(tries: u8) -> Duration {
    retry_waits(tries).sum()
}

/// The waits between `tries` tries.
pub(crate) fn retry_waits(tries: u8) -> impl Iterator<Item = Duration> {
    // Loki's log line about a failed try also takes a delay from the backoff, so only every second one is
    // waited for.
    let waits = Backoff::new(MIN_BACKOFF, MAX_BACKOFF).shortest_delays().skip(1).step_by(2);
    waits.take(usize::from(tries.saturating_sub(1)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn five_tries_take_at_least_ten_and_a_half_seconds() {
        let windows = [0, 1, 2, 3, 4, DEFAULT_TRIES].map(|tries| retry_window(tries).as_millis());
        assert_eq!(windows, [0, 0, 500, 2_500, 6_500, 10_500]);
    }
}
