//! The kinds of findings, and their keys in JSON.

use crate::dskit::lifecycle::RingKind;

/// Declares each kind together with its key, so that both conversions cover all kinds.
macro_rules! finding_kinds {
    ($($(#[$doc:meta])* $kind:ident = $key:literal,)*) => {
        /// What a finding is about.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub(crate) enum FindingKind {
            $($(#[$doc])* $kind,)*
            /// The state of a ring that holds no streams.
            AuxiliaryRing(RingKind),
            /// A rule that compares inputs, such as two configs. Holds the rule's ID.
            Rule(&'static str),
        }

        impl FindingKind {
            /// The identifier in JSON and in `Finding::key`.
            pub(crate) fn key(self) -> &'static str {
                match self {
                    $(Self::$kind => $key,)*
                    Self::AuxiliaryRing(ring) => ring.name(),
                    Self::Rule(id) => id,
                }
            }

            pub(super) fn from_key(key: &'static str) -> Self {
                match key {
                    $($key => Self::$kind,)*
                    _ => {
                        let ring = RingKind::ALL.into_iter().find(|ring| ring.name() == key);
                        ring.map_or(Self::Rule(key), Self::AuxiliaryRing)
                    }
                }
            }
        }
    };
}

finding_kinds! {
    /// Whether pushes and queries work.
    Requests = "service",
    /// Instances weren't queried, so they may have died since their last heartbeat.
    Unverified = "unasked",
    /// There is one ingester, and the replication factor is unknown.
    SingleIngester = "only-one",
    ZoneAwarenessUnknown = "zones-or-not",
    GrpcPortClosed = "unreached",
    /// Requests would work without the entries of dead ingesters.
    Forgettable = "forget",
    PartitionPending = "partition-pending",
    PartitionUnknown = "partition-unknown",
    ClockSkew = "clock",
    /// A process's clock differs from this machine's.
    LocalClockSkew = "clock-here",
    Isolated = "alone",
    ShortTimeout = "time-out",
    MissingHeartbeats = "unheard",
    Hung = "hanging",
    FrozenResponse = "frozen",
    Flapping = "flapping",
    StuckPending = "long-pending",
    StuckJoining = "long-joining",
    StuckLeaving = "long-leaving",
    /// Instances are joining or leaving.
    Transient = "passing",
    NoneReady = "nobody-ready",
    ReadinessBlocked = "held-up",
    Split = "split",
    DuplicateId = "duplicate-id",
    DuplicateMember = "duplicate-name",
    FactorMismatch = "factors",
    WrongAddress = "address",
    SharedAddress = "shared-address",
    ForeignInstances = "foreign",
    RunningWithoutEntry = "unlisted",
    DownWithoutEntry = "absent",
    EmptyRing = "empty-ring",
    StaleCopy = "old-copy",
    MissingTokens = "without-tokens",
    ContestedTokens = "contested-tokens",
    MissingZones = "zones",
    UnevenZones = "uneven-zones",
    UnevenOwnership = "uneven",
    ReadOnly = "read-only",
    UnusedRing = "unused",
    /// An auxiliary ring whose response doesn't say which ring it is.
    UnknownRing = "other-ring",
    /// No process responded.
    Unresponsive = "silence",
    /// Something on the way to the processes, such as a login, kept their rings from being read. Or a file
    /// couldn't be read.
    Unread = "unread",
    MemberlistOnly = "no-ring",
    TooFewInMetrics = "counted",
    NoMemberlist = "no-memberlist",
    NoRingEndpoint = "no-ring-page",
    PodsDown = "not-running",
    PodsRunning = "listed",
/// A list shows pods as down that have responded.
PodsContradict = "pods-contradict",
/// No pod runs a component that requests pass through.
MissingComponent = "missing-component",
/// Requests arrive, and none succeeds.
Stalled = "stalled",
JustStarted = "just-started",
    /// The most urgent incident in the logs.
    Log = "log",
    /// A mistake in one config.
    Config = "config",
}

impl FindingKind {
    pub(crate) const fn is_about_auxiliary_ring(self) -> bool {
        matches!(self, Self::AuxiliaryRing(_) | Self::UnknownRing)
    }

    pub(crate) const fn is_usual_at_start(self) -> bool {
        matches!(
            self,
            Self::Requests
                | Self::Split
                | Self::NoneReady
                | Self::Transient
                | Self::Stalled
                | Self::Log
                | Self::AuxiliaryRing(_)
        )
    }

    /// Whether a state that normally ends by itself has lasted too long.
    pub(crate) const fn is_stuck_state(self) -> bool {
        matches!(self, Self::StuckPending | Self::StuckJoining | Self::StuckLeaving)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_ring_shares_its_key_with_another_kind() {
        for kind in RingKind::ALL.map(FindingKind::AuxiliaryRing) {
            assert_eq!(FindingKind::from_key(kind.key()), kind);
        }
    }
}
