//! The worst that an everyday event does to a cluster.

use ringside_change::outcome::{AssumedTime, EventOutcome, LineOutcome};
use ringside_engine::sim::Repair;

use super::table::Outcomes;

/// In the order in which they decide.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    UpgradeLosesAll,
    UpgradeLosesUnflushed,
    CrashLosesUnflushed,
    ReplayNeverEnds,
    MoveLosesAll,
    DiskLosesAll,
    DiskLosesUnflushed,
    LinesUnknown,
    CrashFailsRequests,
    UpgradeFailsRequests,
    GatewayFailsRequests,
    SurvivesOne,
    SurvivesMore,
}

impl Verdict {
    pub fn of(outcomes: Outcomes) -> Self {
        let [Some(upgrade), Some(crash), Some(node_loss), worse_loss, .., drain, gateway_loss] = outcomes
        else {
            return Self::LinesUnknown;
        };
        match (upgrade.lines, node_loss.lines) {
            (LineOutcome::AllLost, _) => Self::UpgradeLosesAll,
            (LineOutcome::UnflushedLost, _) => Self::UpgradeLosesUnflushed,
            _ if crash.lines >= LineOutcome::UnflushedLost => Self::CrashLosesUnflushed,
            _ if crash.awaits == Some(Repair::FixProbe) => Self::ReplayNeverEnds,
            (_, LineOutcome::AllLost) if drain.is_some_and(|it| it.lines == LineOutcome::AllLost) => {
                Self::MoveLosesAll
            }
            (_, LineOutcome::AllLost) => Self::DiskLosesAll,
            (_, LineOutcome::UnflushedLost) => Self::DiskLosesUnflushed,
            _ if outcomes.iter().flatten().any(|it| it.lines == LineOutcome::Unknown) => Self::LinesUnknown,
            _ if crash.has_failures() => Self::CrashFailsRequests,
            _ if upgrade.has_failures() => Self::UpgradeFailsRequests,
            _ if gateway_loss.is_some_and(EventOutcome::has_failures) => Self::GatewayFailsRequests,
            _ if worse_loss.is_none_or(EventOutcome::has_failures) => Self::SurvivesOne,
            _ => Self::SurvivesMore,
        }
    }

    pub fn premise(self, [upgrade, crash, ..]: Outcomes) -> Option<AssumedTime> {
        match self {
            Self::UpgradeLosesUnflushed => upgrade?.rests_on.filter(|time| *time == AssumedTime::Flush),
            Self::ReplayNeverEnds => crash?.rests_on,
            _ => None,
        }
    }
}
