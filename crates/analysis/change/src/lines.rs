//! The worst that has become of the log lines at one moment.

use ringside_draw::timeline::LineLevel;
use ringside_engine::sim::Omission;
use ringside_engine::sim::lines::{Cause, LineAccount, LineShares, LineState};

use super::outcome::LineOutcome;

/// What an outcome needs to know of the lines at one moment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LineVerdict {
    /// Never `NewHidden`, which depends on where a stretch begins.
    pub outcome: LineOutcome,
    /// When the oldest hidden line was sent, in seconds of the run with its skipped waits.
    pub(crate) oldest_hidden: Option<i64>,
    /// Whether some hidden lines don't come back by themselves.
    pub(crate) stay_hidden: bool,
    /// Whether lines are lost that a shorter flush would have saved.
    pub is_flush_cut_short: bool,
}

impl LineVerdict {
    pub const UNKNOWN: Self = Self {
        outcome: LineOutcome::Unknown,
        oldest_hidden: None,
        stay_hidden: false,
        is_flush_cut_short: false,
    };

    pub fn of(shares: &LineShares, account: &LineAccount<'_>) -> Self {
        let losses = shares.gaps.iter().filter(|gap| gap.state == LineState::Lost);
        let mut losers = losses.clone().flat_map(|gap| &gap.pods).copied();

        let mut verdict = Self::default();
        match level_of(shares, account) {
            LineLevel::Lost if losses.clone().all(|gap| gap.cause == Cause::IncompleteReplay) => {
                verdict.outcome = LineOutcome::SomeLost
            }
            LineLevel::Lost if losers.clone().any(|pod| account.has_lost_chunks(pod)) => {
                verdict.outcome = LineOutcome::AllLost
            }
            LineLevel::Lost => {
                verdict.outcome = LineOutcome::UnflushedLost;
                verdict.is_flush_cut_short = losers.any(|pod| account.was_flush_cut_short(pod));
            }
            _ if shares.dropped > 0.0 => verdict.outcome = LineOutcome::Dropped,
            _ if account.omission() == Some(Omission::SharedDisk) => verdict.outcome = LineOutcome::Unknown,
            LineLevel::Hidden => {
                verdict.outcome = LineOutcome::Hidden;
                verdict.oldest_hidden =
                    shares.gap_seconds.first().map(|seconds| seconds.start + account.skipped_secs() as i64);
                verdict.stay_hidden = shares.gaps.iter().any(|gap| gap.safe_at.is_none());
            }
            _ => {}
        }
        verdict
    }
}

pub fn level_of(shares: &LineShares, account: &LineAccount<'_>) -> LineLevel {
    match shares.gaps.first().map(|gap| gap.state) {
        Some(LineState::Lost) => LineLevel::Lost,
        Some(_) if !account.query_plans().is_empty() => LineLevel::Hidden,
        _ if shares.dropped > 0.0 => LineLevel::Dropped,
        Some(_) => LineLevel::Offline,
        None if shares.of(LineState::Safe) > 0.0 => LineLevel::Safe,
        None => LineLevel::NoneAccepted,
    }
}

pub fn share_at(level: LineLevel, shares: &LineShares) -> f64 {
    match level {
        LineLevel::Lost => shares.of(LineState::Lost),
        LineLevel::Hidden | LineLevel::Offline => {
            shares.of(LineState::Hidden) + shares.of(LineState::SometimesHidden)
        }
        LineLevel::Dropped => shares.dropped,
        LineLevel::Safe | LineLevel::NoneAccepted | LineLevel::Unknown => 1.0,
    }
}
