//! One instance's entry in the ring, and the check of its heartbeat.

use std::sync::Arc;
use std::time::Duration;

use super::{InstanceState, Operation, Tokens};
use crate::base::time::WallTime;

/// One entry of the ring (dskit ring/ring.proto, `InstanceDesc`), stored under its ID.
///
/// Unlike dskit's, it has no `versions` field, which Loki never sets, and no copy of the ID, which is added
/// when encoding.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct InstanceDesc {
    /// The gRPC address, as `host:port`.
    pub addr: Arc<str>,
    /// Availability zone; may be empty.
    pub zone: Arc<str>,
    /// The state that the instance last wrote.
    pub state: InstanceState,
    /// Last heartbeat in Unix seconds, by the writer's clock. Merges also use it as the version.
    pub timestamp: i64,
    /// Registration time in Unix seconds; 0 if unknown.
    pub registered_timestamp: i64,
    /// Whether the instance is read-only, which excludes it from shuffle shards.
    pub read_only: bool,
    /// Unix seconds of the last change of `read_only`; 0 if it never changed.
    pub read_only_updated_timestamp: i64,
    pub tokens: Tokens,
}

impl InstanceDesc {
    /// Whether the instance's state and heartbeat are good enough for `operation` (dskit
    /// ring/model.go:178-182).
    pub fn is_healthy(&self, operation: Operation, health: HeartbeatHealth) -> bool {
        operation.is_healthy(self.state) && health.is_recent(self.timestamp)
    }

    pub(crate) fn eq_ignoring_heartbeat(&self, other: &Self) -> bool {
        let Self { addr, zone, state, timestamp: _, registered_timestamp, .. } = self;
        (*state, *registered_timestamp) == (other.state, other.registered_timestamp)
            && self.read_only == other.read_only
            && self.read_only_updated_timestamp == other.read_only_updated_timestamp
            && (addr, zone, &self.tokens) == (&other.addr, &other.zone, &other.tokens)
    }

    /// The precedence in merges: of two entries for an instance, the higher value wins. The heartbeat
    /// timestamp decides first, and LEFT wins a tie.
    #[inline]
    pub const fn precedence(&self) -> i64 {
        self.timestamp
            .saturating_mul(2)
            .saturating_add((self.state as u8 == InstanceState::Left as u8) as i64)
    }
}

/// Decides whether heartbeats are recent, by the clock and timeout of the process that reads the ring.
///
/// A heartbeat is healthy if `now - timestamp <= timeout` (dskit ring/model.go:186-188). `now` has nanosecond
/// precision, while timestamps are whole seconds. Timestamps in the future are always healthy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HeartbeatHealth {
    /// The oldest heartbeat that is still healthy, in Unix seconds.
    oldest_healthy: i64,
}

impl HeartbeatHealth {
    /// Creates the check for the time `now`. A timeout of zero doesn't disable the check: only heartbeats at
    /// or after `now` are then healthy.
    pub fn at(now: WallTime, timeout: Duration) -> Self {
        let oldest_nanos = now.unix_nanos().saturating_sub_unsigned(timeout.as_nanos());
        let oldest_secs =
            oldest_nanos.div_euclid(1_000_000_000) + i128::from(oldest_nanos.rem_euclid(1_000_000_000) > 0);
        Self { oldest_healthy: oldest_secs.clamp(i64::MIN.into(), i64::MAX.into()) as i64 }
    }

    /// Whether a heartbeat at this Unix second is recent.
    #[inline]
    pub const fn is_recent(self, timestamp: i64) -> bool {
        timestamp >= self.oldest_healthy
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[test]
    fn a_heartbeat_is_healthy_up_to_and_including_the_timeout() {
        let at_timeout = WallTime::from_unix_secs(1060);
        assert!(HeartbeatHealth::at(at_timeout, MINUTE).is_recent(1000));
        let after_timeout = WallTime::from_unix_nanos(1_060_000_000_001);
        assert!(!HeartbeatHealth::at(after_timeout, MINUTE).is_recent(1000));
        assert!(HeartbeatHealth::at(after_timeout, MINUTE).is_recent(1001));
        assert!(HeartbeatHealth::at(after_timeout, MINUTE).is_recent(i64::MAX));
        assert!(!HeartbeatHealth::at(after_timeout, Duration::ZERO).is_recent(1060));
    }
}
