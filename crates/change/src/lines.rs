//! The worst that has become of the log lines at one moment.

use ringside_draw::timeline::LineLevel;
use ringside_engine::internal::{LineAccount, LineShares, LineState};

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
