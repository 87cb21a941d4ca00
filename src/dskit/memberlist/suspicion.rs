use std::time::Duration;

use super::NodeName;
use super::formula::remaining_suspicion_time;
use crate::base::time::Instant;

/// The timeout of a suspect (ml suspicion.go). Each node that confirms the suspicion shortens it.
#[derive(Debug, Clone)]
pub(super) struct Suspicion {
    pub(super) name: NodeName,
    pub(super) start: Instant,
    pub(super) deadline: Instant,
    k: u32,
    min: Duration,
    max: Duration,
    lag: Duration,
    /// The nodes that suspect the member. The first one does not count as a confirmation.
    accusers: Vec<NodeName>,
}

impl Suspicion {
    /// `from` suspects `name`. The timeout is `min` after `k` confirmations and `max` without any, plus `lag`.
    pub(super) fn new(
        name: NodeName,
        from: NodeName,
        (k, min, max): (u32, Duration, Duration),
        start: Instant,
        lag: Duration,
    ) -> Self {
        let timeout = if k < 1 { min } else { max };
        Self { name, start, deadline: start + timeout + lag, k, min, max, lag, accusers: vec![from] }
    }

    /// Whether `from` is a new confirmation, which shortens the timeout.
    pub(super) fn confirm(&mut self, from: NodeName, now: Instant) -> bool {
        if self.confirmations() >= self.k || self.accusers.contains(&from) {
            return false;
        }
        self.accusers.push(from);
        let elapsed = now.since(self.start);
        let remaining = remaining_suspicion_time(self.confirmations(), self.k, elapsed, self.min, self.max);
        self.deadline = now + Duration::from_nanos(u64::try_from(remaining).unwrap_or(0)) + self.lag;
        true
    }

    pub(super) fn confirmations(&self) -> u32 {
        self.accusers.len() as u32 - 1
    }
}
