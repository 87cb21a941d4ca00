//! The words in the cells of the belief matrix.

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;

/// A word, its abbreviation and a single character. The ring's states are in upper case and memberlist's in
/// lower case, as in Loki.
pub(super) type Spellings = [&'static str; 3];

pub(super) fn ring_spellings(state: Option<DisplayedState>) -> Spellings {
    match state {
        None => ["not in ring", "none", "–"],
        Some(DisplayedState::ACTIVE) => ["ACTIVE", "ACT.", "A"],
        Some(DisplayedState::PENDING) => ["PENDING", "PEN.", "P"],
        Some(DisplayedState::JOINING) => ["JOINING", "JOIN.", "J"],
        Some(DisplayedState::LEAVING) => ["LEAVING", "LEAV.", "L"],
        Some(DisplayedState::LEFT) => ["LEFT", "LEFT", "–"],
        Some(DisplayedState::Unhealthy) => ["UNHEALTHY", "UNH.", "U"],
    }
}

pub(super) fn member_spellings(state: Option<MemberState>) -> Spellings {
    match state {
        None => ["not heard of", "unk.", "–"],
        Some(MemberState::Alive) => ["alive", "alive", "a"],
        Some(MemberState::Suspect) => ["suspect", "susp.", "s"],
        Some(MemberState::Dead) => ["dead", "dead", "d"],
        Some(MemberState::Left) => ["left", "left", "–"],
    }
}
