//! A node's estimate of its own health, which stretches the timeouts of its probes.

use std::time::Duration;

/// A node's own health score (memberlist awareness.go): 0 is healthy, and each point gives its probes more
/// time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Awareness {
    score: u32,
    max_multiplier: u32,
}

impl Awareness {
    /// Creates a healthy score of 0. The score always stays below `max_multiplier`.
    pub fn new(max_multiplier: u32) -> Self {
        Self { score: 0, max_multiplier }
    }

    /// Raises the score by `delta`, which may be negative.
    pub fn apply_delta(&mut self, delta: i32) {
        self.score = self.score.saturating_add_signed(delta).min(self.max_multiplier.saturating_sub(1));
    }

    pub const fn health_score(self) -> u32 {
        self.score
    }

    /// `timeout` multiplied by the score plus one.
    pub fn scale_timeout(self, timeout: Duration) -> Duration {
        timeout.saturating_mul(self.score.saturating_add(1))
    }
}
