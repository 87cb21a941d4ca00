//! How the state of an instance is shown: each has its own shape and colour.

use crate::dskit::ring::ShownState;

/// A rank by which the worst comes first: UNHEALTHY, the states that pass, ACTIVE.
pub const fn worst_first(state: ShownState) -> u8 {
    match state {
        ShownState::Unhealthy => 0,
        ShownState::LEAVING => 1,
        ShownState::PENDING => 2,
        ShownState::JOINING => 3,
        ShownState::LEFT => 4,
        ShownState::ACTIVE => 5,
    }
}

/// The character that represents a state in text, with the same shape as its mark.
pub const fn sign(state: ShownState) -> &'static str {
    match state {
        ShownState::Unhealthy => "\u{2715}",
        ShownState::ACTIVE => "\u{25cf}",
        ShownState::LEAVING => "\u{25bc}",
        ShownState::PENDING => "\u{25cb}",
        ShownState::JOINING => "\u{25b3}",
        ShownState::LEFT => "\u{2012}",
    }
}

/// The colour class of a state's word in the style sheet.
pub const fn tone(state: ShownState) -> &'static str {
    match state {
        ShownState::Unhealthy => "bad",
        ShownState::ACTIVE => "good",
        ShownState::Stated(_) => "warn",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_states_share_a_sign() {
        for (i, a) in ShownState::ALL.iter().enumerate() {
            assert!(ShownState::ALL[..i].iter().all(|b| sign(*a) != sign(*b) && a.name() != b.name()));
        }
    }
}
