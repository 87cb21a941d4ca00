//! The phrases for an outcome's conditions, so that every page names them in the same way.

use ringside_engine::internal::Repair;
use ringside_engine::sim::Options;

use super::outcome::{AssumedTime, Outcome, Unsimulated};

/// What follows "Requests fail".
pub const fn describe_until(repair: Repair) -> &'static str {
    match repair {
        Repair::FreeSpace => "until you free space",
        Repair::RestoreNode => "until it is back",
        Repair::ReplacePod => "until you replace the pod",
        Repair::MoveVolume => "until a pod has a volume",
        Repair::Uncordon => "until you uncordon the node",
        Repair::Start => "until you start it",
        Repair::FixProbe => "until you fix the probe",
    }
}

/// Why a pod doesn't come back by itself. Empty if the fault itself says that.
pub const fn explain_repair(repair: Repair) -> &'static str {
    match repair {
        Repair::FreeSpace | Repair::RestoreNode | Repair::ReplacePod => "",
        Repair::MoveVolume => {
            "The Deployment’s new pod waits until its volume can move, or until you replace a lost one."
        }
        Repair::Uncordon => "The pod is tied to its node, so it stays Pending until you uncordon that.",
        Repair::Start => "Nothing starts Loki again. Under Compose, set “restart: unless-stopped”.",
        Repair::FixProbe => "The liveness probe kills the pod before it is Ready, again and again.",
    }
}

/// The same for the repair that an outcome awaits, with its condition.
pub fn describe_standstill(outcome: Outcome, options: &Options) -> String {
    let reason = outcome.awaits.map_or("", explain_repair);
    match outcome.rests_on {
        Some(time @ AssumedTime::Replay) => format!("{reason} That holds {}.", time.describe_for(options)),
        _ => reason.to_owned(),
    }
}

impl AssumedTime {
    /// For example, `if a WAL replay takes 30 s`.
    pub fn describe(self, secs: u64) -> String {
        let work = match self {
            Self::Flush => "flush",
            Self::Replay => "WAL replay",
        };
        format!("if a {work} takes {secs}\u{202f}s")
    }

    pub fn describe_for(self, options: &Options) -> String {
        let time = match self {
            Self::Flush => options.ingester.flush_duration,
            Self::Replay => options.ingester.wal_replay,
        };
        self.describe(time.0.as_secs())
    }
}

impl Unsimulated {
    pub const fn explain(self) -> &'static str {
        match self {
            Self::NoQueryFrontend => {
                "No query frontend can be reached. Real queries pass it, but simulated ones don’t."
            }
            Self::NoIndexGateway => {
                "No index gateway can be reached. Real queries need it, but simulated ones don’t."
            }
            Self::OverlappingPods => {
                "The Deployment starts the new pod first, which isn’t simulated. If it has no readiness probe, requests fail while Loki starts."
            }
            Self::SharedVolume => {
                "This assumes the strategy Recreate, so set that. Your Deployment starts the new pod first, which waits for the volume or shares the WAL."
            }
        }
    }
}
