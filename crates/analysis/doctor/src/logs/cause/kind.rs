//! The kinds of causes, and the cases of each that have their own texts in `causes.json`.

use crate::logs::model::Incident;

macro_rules! causes {
    ($($kind:ident $id:literal { $($case:ident $name:literal),+ })+) => {
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub(crate) enum CauseKind { $($kind),+ }

        /// In the order of `causes.json`.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub(super) enum CauseCase { $($($case),+),+ }

        impl CauseKind {
            /// The kind of an inferred cause; `None` for the lines of a catalogue entry.
            pub(crate) fn of(incident: &Incident) -> Option<Self> {
                match incident.id.as_str() {
                    $($id => Some(Self::$kind),)+
                    _ => None,
                }
            }

            /// The ID of its incidents in JSON.
            pub(super) const fn id(self) -> &'static str {
                match self { $(Self::$kind => $id),+ }
            }
        }

        impl CauseCase {
            #[cfg(test)]
            pub(super) const NAMES: &[&str] = &[$($(concat!($id, $name)),+),+];

            pub(super) const fn kind(self) -> CauseKind {
                match self { $($(Self::$case)|+ => CauseKind::$kind),+ }
            }
        }
    };
}

causes! {
    Clock "clock" { ClockAhead "", ClockRemoves "/removes", ClockBehind "/behind", ClockFuture "/future" }
    Exit "exit" { Exit "", ExitNoReason "/no-reason", ExitPort "/port", ExitPortTwice "/port-twice" }
    Crash "crash" { Crash "", CrashMemory "/memory", CrashConfig "/configuration" }
    Stopped "stopped" { Stopped "", StoppedInReplay "/replay", StoppedLeaving "/leaving" }
    RejectedConfig "config" { RejectedConfig "" }
    TooFew "few" {
        Few "", FewZones "/zones", FewUnhealthy "/unhealthy", FewUnhealthyZones "/unhealthy-zones",
        FewDead "/dead", FewNone "/none", FewBefore "/before"
    }
    Compactor "compactor" { Compactor "" }
    Lost "lost" {
        Lost "", LostUnnoticed "/unnoticed", LostReplaced "/replaced", LostStarting "/starting",
        LostSettled "/settled", LostBefore "/before", LostOften "/often", LostStopped "/stopped",
        LostRestarted "/restarted",
        ByKill "/by-kill", ByCrash "/by-crash", ByCrashLoop "/by-crash-loop", ByStop "/by-stop",
        ByStopLeaving "/by-stop-leaving", ByPause "/by-pause", BySilence "/by-silence",
        ByHeartbeat "/by-heartbeat"
    }
    ClusterLabel "label" { ClusterLabel "" }
    DuplicateId "twin" { DuplicateId "" }
    Store "store" {
        Store "", StoreBefore "/before", StoreDefault "/default", StoreDefaultBefore "/default-before",
        StoreTls "/tls", StoreDenied "/denied", StoreRefusedBefore "/refused-before"
    }
    ShortTimeout "time-out" { ShortTimeout "" }
    OtherProgram "other" { Swarm "", Alloy "/alloy", AlloyPeer "/alloy-peer", AlloyStranger "/alloy-stranger" }
    Stalled "stalled" { Stalled "", StalledOften "/often", StalledOrStopping "/or-stopping", StalledOrStoppingOften "/or-stopping-often" }
    JoinAddress "join" { JoinAddress "", JoinAddressDiffers "/differs" }
    Requests "requests" {
        Requests "", RequestsUnanswered "/unanswered", RequestsUnavailable "/unavailable", RequestsSlow "/slow",
        RequestsLimited "/limited", RequestsDenied "/denied", RequestsDeniedQueries "/denied-queries",
        RequestsMisdirected "/misdirected", RequestsTooLarge "/too-large", RequestsInvalid "/invalid"
    }
}
