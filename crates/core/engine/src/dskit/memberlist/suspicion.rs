//! The timeout after which a suspect member is declared dead.

use std::time::Duration;

use super::NodeName;
use super::formula::remaining_suspicion_time;
use crate::base::time::Instant;

/// The timeout of a suspect member (memberlist suspicion.go). Each node that confirms the suspicion shortens
/// the timeout.
#[derive(Debug, Clone)]
pub(super) struct Suspicion {
    pub(super) name: NodeName,
    pub(super) started_at: Instant,
    pub(super) deadline: Instant,
    expected_confirmations: u32,
    min_timeout: Duration,
    max_timeout: Duration,
    /// The random delay of the timer; see `tickers`.
    lag: Duration,
    /// The nodes that suspect the member. The first one does not count as a confirmation.
    accusers: Vec<NodeName>,
}

impl Suspicion {
    /// Starts the timeout when `from` suspects `name`. It lasts `max_timeout` without confirmations and
    /// `min_timeout` with `expected_confirmations`, plus `lag` in both cases.
    pub(super) fn new(
        name: NodeName,
        from: NodeName,
        (expected_confirmations, min_timeout, max_timeout): (u32, Duration, Duration),
        started_at: Instant,
        lag: Duration,
    ) -> Self {
        let timeout = if expected_confirmations < 1 { min_timeout } else { max_timeout };
        Self {
            name,
            started_at,
            deadline: started_at + timeout + lag,
            expected_confirmations,
            min_timeout,
            max_timeout,
            lag,
            accusers: vec![from],
        }
    }

    /// Records that `from` also suspects the member. Returns whether this counts as a new confirmation, which
    /// shortens the timeout.
    pub(super) fn confirm(&mut self, from: NodeName, now: Instant) -> bool {
        if self.confirmations() >= self.expected_confirmations || self.accusers.contains(&from) {
            return false;
        }
        self.accusers.push(from);
        let elapsed = now.since(self.started_at);
        let remaining_nanos = remaining_suspicion_time(
            self.confirmations(),
            self.expected_confirmations,
            elapsed,
            self.min_timeout,
            self.max_timeout,
        );
        self.deadline = now + Duration::from_nanos(u64::try_from(remaining_nanos).unwrap_or(0)) + self.lag;
        true
    }

    pub(super) fn confirmations(&self) -> u32 {
        self.accusers.len() as u32 - 1
    }
}
