//! Ring operations, which decide how a lookup treats each instance state.

use super::InstanceState;

/// The purpose of a lookup: which states count as healthy, and which add one more replica.
///
/// Models dskit ring/ring.go:1549-1594: a 32-bit mask with healthy states in the lower half and extending states in
/// the upper. The bit of a state is its protobuf number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Operation(u32);

impl Operation {
    /// Healthy: ACTIVE. Every other state adds one more replica.
    pub const WRITE: Self = Self::new(
        &[InstanceState::Active],
        &[InstanceState::Leaving, InstanceState::Pending, InstanceState::Joining, InstanceState::Left],
    );
    /// Healthy: ACTIVE. No state adds replicas. Loki's distributor writes with this.
    pub const WRITE_NO_EXTEND: Self = Self::new(&[InstanceState::Active], &[]);
    /// Healthy: ACTIVE, LEAVING, PENDING. Loki's querier reads with this.
    pub const READ: Self = Self::new(
        &[InstanceState::Active, InstanceState::Leaving, InstanceState::Pending],
        &[InstanceState::Pending, InstanceState::Joining, InstanceState::Left],
    );
    /// Every state is healthy, so only the heartbeat counts. The `/ring` endpoint uses this.
    pub const REPORTING: Self = Self(0xffff);

    /// An operation with these healthy states and these states that add a replica.
    pub const fn new(healthy: &[InstanceState], extending: &[InstanceState]) -> Self {
        let mut mask = 0;
        let mut i = 0;
        while i < healthy.len() {
            mask |= 1 << healthy[i] as u32;
            i += 1;
        }
        let mut i = 0;
        while i < extending.len() {
            mask |= 1 << (extending[i] as u32 + 16);
            i += 1;
        }
        Self(mask)
    }

    /// The operation as dskit's bit mask.
    pub const fn mask(self) -> u32 {
        self.0
    }

    /// Whether an instance in `state` counts as healthy.
    pub const fn is_healthy(self, state: InstanceState) -> bool {
        self.0 & (1 << state as u32) != 0
    }

    /// Whether an instance in `state` adds one more replica.
    pub const fn extends_replica_set_on(self, state: InstanceState) -> bool {
        self.0 & (1 << (state as u32 + 16)) != 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn masks_match_dskit() {
        assert_eq!(Operation::WRITE.mask(), 0x1e_0001);
        assert_eq!(Operation::WRITE_NO_EXTEND.mask(), 1);
        assert_eq!(Operation::READ.mask(), 0x1c_0007);
        assert_eq!(Operation::REPORTING.mask(), 0xffff);
    }
}
