//! The kinds of findings: their keys in JSON, their order, and which explains which.

use ringside_engine::dskit::lifecycle::RingKind;

/// The place of a finding among those that are as urgent, from cause to effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// A log or a metric shows why the rings look as they do.
    RootCause,
    Entries,
    /// Requests fail because ingesters are lost, which a skewed clock may only coincide with.
    Outage,
    Cause,
    Requests,
    Effect,
    OtherRing,
    Note,
    Installation,
    Files,
    /// Another ring while requests fail, or what only takes a moment to find out.
    Aside,
}

/// Declares each kind together with its stage and its key, so that all conversions cover all kinds.
macro_rules! finding_kinds {
    ($($stage:ident { $($(#[$doc:meta])* $kind:ident = $key:literal,)* })*) => {
        /// What a finding is about.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FindingKind {
            $($($(#[$doc])* $kind,)*)*
            /// The state of a ring that holds no streams.
            AuxiliaryRing(RingKind),
            /// A rule that compares inputs, such as two configs. Holds the rule's ID.
            Rule(&'static str),
        }

        impl FindingKind {
            /// The identifier in JSON and in `Finding::key`.
            pub fn key(self) -> &'static str {
                match self {
                    $($(Self::$kind => $key,)*)*
                    Self::AuxiliaryRing(ring) => ring.name(),
                    Self::Rule(id) => id,
                }
            }

            pub const fn stage(self) -> Stage {
                match self {
                    $($(Self::$kind)|* => Stage::$stage,)*
                    Self::AuxiliaryRing(_) => Stage::OtherRing,
                    Self::Rule(_) => Stage::Files,
                }
            }

            pub(super) fn from_key(key: &'static str) -> Self {
                match key {
                    $($($key => Self::$kind,)*)*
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
    RootCause {
        /// The disk of an ingester's WAL is full, or soon will be.
        Disk = "disk",
        /// A watched process responds again, and gossip is catching up.
        Returning = "returning",
        /// Ingesters leave cleanly and come back, while requests work.
        Rollout = "rollout",
        /// A pod with a workload's new template can't start.
        StuckUpgrade = "stuck-upgrade",
    }
    Entries {
        EmptyRing = "empty-ring",
        StaleCopy = "old-copy",
        FrozenResponse = "frozen",
        Flapping = "flapping",
        StuckPending = "long-pending",
        StuckJoining = "long-joining",
        StuckLeaving = "long-leaving",
        ForeignInstances = "foreign",
        SharedAddress = "shared-address",
        MissingTokens = "without-tokens",
        ContestedTokens = "contested-tokens",
        MissingZones = "zones",
    }
    Cause {
        ClockSkew = "clock",
        Isolated = "alone",
        DuplicateId = "duplicate-id",
        DuplicateMember = "duplicate-name",
        Split = "split",
        GrpcPortClosed = "unreached",
        ShortTimeout = "time-out",
        FactorMismatch = "factors",
        MissingHeartbeats = "unheard",
        WrongAddress = "address",
        Hung = "hanging",
    }
    Requests {
        /// Whether pushes and queries work.
        Requests = "service",
        /// The ring that the user has read again is whole.
        Repaired = "repaired",
        /// Instances weren't queried, so they may have died since their last heartbeat.
        Unverified = "unasked",
        /// There is one ingester, and the replication factor is unknown.
        SingleIngester = "only-one",
        ZoneAwarenessUnknown = "zones-or-not",
        NoneReady = "nobody-ready",
        /// No process responded.
        Unresponsive = "silence",
        MemberlistOnly = "no-ring",
        TooFewInMetrics = "counted",
        NoMemberlist = "no-memberlist",
        NoRingEndpoint = "no-ring-page",
    }
    Effect {
        /// Requests would work without the entries of dead ingesters.
        Forgettable = "forget",
        ReadinessBlocked = "held-up",
        RunningWithoutEntry = "unlisted",
        /// Instances are joining or leaving.
        Transient = "passing",
        DownWithoutEntry = "absent",
        JustStarted = "just-started",
    }
    OtherRing {
        UnusedRing = "unused",
        /// An auxiliary ring whose response doesn't say which ring it is.
        UnknownRing = "other-ring",
        PartitionPending = "partition-pending",
        PartitionUnknown = "partition-unknown",
    }
    Note {
        /// A process's clock differs from this machine's.
        LocalClockSkew = "clock-here",
        UnevenZones = "uneven-zones",
        UnevenOwnership = "uneven",
        ReadOnly = "read-only",
        /// So many ingesters have left that queries may lack their lines.
        HiddenLines = "hidden-lines",
    }
    Installation {
        PodsDown = "not-running",
        PodsRunning = "listed",
        /// A list shows pods as down that have responded.
        PodsContradict = "pods-contradict",
        /// No pod runs a component that requests pass through.
        MissingComponent = "missing-component",
        MissingService = "missing-service",
        HungComponent = "hung-component",
        /// Requests arrive, and few succeed.
        Stalled = "stalled",
        Flushes = "flushes",
        /// Loki answers pushes with 4xx.
        Rejected = "rejected",
        /// Requests to one address fail between others that succeed.
        PodBehindGateway = "behind-gateway",
    }
    Files {
        /// The most urgent incident in the logs.
        Log = "log",
        /// A mistake in one config.
        Config = "config",
        /// What the cluster in some values or manifests survives.
        Survival = "survives",
        /// Something on the way to the processes, such as a login, kept their rings from being read. Or a file
        /// couldn't be read.
        Unread = "unread",
        /// The output of a suggested command, with too little in it for a verdict.
        Excerpt = "excerpt",
    }
    Aside {
        /// Counters have to be read a second time.
        Uncounted = "uncounted",
    }
}

impl FindingKind {
    /// Whether gossip that is a few seconds late looks the same.
    pub const fn may_be_gossip_lag(self) -> bool {
        matches!(self, Self::Split | Self::Isolated | Self::MissingHeartbeats | Self::StaleCopy)
    }

    /// Whether it says what missing ingesters do to requests.
    pub const fn is_about_losses(self) -> bool {
        matches!(self, Self::Requests | Self::Unverified | Self::ZoneAwarenessUnknown)
    }

    /// Whether `other` follows from this kind, or proves nothing beside it, and so isn't shown.
    pub(super) const fn explains(self, other: Self) -> bool {
        use FindingKind::*;

        // While processes disagree about the ingesters, what one of them lacks proves nothing.
        let is_disagreement = matches!(
            self,
            ClockSkew
                | Isolated
                | DuplicateId
                | DuplicateMember
                | Split
                | GrpcPortClosed
                | ShortTimeout
                | FactorMismatch
        );
        match other {
            Requests | Unverified | Transient | NoneReady | RunningWithoutEntry | Forgettable | ClockSkew
            | Stalled | Uncounted | AuxiliaryRing(_)
                if matches!(self, Returning) =>
            {
                true
            }
            _ if matches!(self, Returning) => other.may_be_gossip_lag(),
            MissingHeartbeats | WrongAddress => is_disagreement,
            Forgettable => is_disagreement || matches!(self, MissingHeartbeats | WrongAddress),
            LocalClockSkew => matches!(self, ClockSkew),
            RunningWithoutEntry => matches!(self, DuplicateId),
            MissingZones => matches!(self, Split),
            Transient => matches!(self, StuckPending | StuckJoining | StuckLeaving | JustStarted),
            Requests | Split | NoneReady | Log | AuxiliaryRing(_) => matches!(self, JustStarted),
            Stalled => matches!(self, MissingComponent | HungComponent | JustStarted),
            _ => false,
        }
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
