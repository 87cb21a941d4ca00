//! How the state of an instance is shown: each has its own shape and colour.

use ringside_engine::dskit::ring::DisplayedState;

/// A sort key that puts the worst state first: UNHEALTHY, then the transitional states, then ACTIVE.
pub const fn severity_rank(state: DisplayedState) -> u8 {
    match state {
        DisplayedState::Unhealthy => 0,
        DisplayedState::LEAVING => 1,
        DisplayedState::PENDING => 2,
        DisplayedState::JOINING => 3,
        DisplayedState::LEFT => 4,
        DisplayedState::ACTIVE => 5,
    }
}

/// The character that represents a state in text. It has the same shape as the state's marker in diagrams.
pub const fn state_symbol(state: DisplayedState) -> &'static str {
    match state {
        DisplayedState::Unhealthy => "✕",
        DisplayedState::ACTIVE => "●",
        DisplayedState::LEAVING => "▼",
        DisplayedState::PENDING => "○",
        DisplayedState::JOINING => "△",
        DisplayedState::LEFT => "‒",
    }
}

/// The CSS class that colours a state's name.
pub const fn state_css_class(state: DisplayedState) -> &'static str {
    match state {
        DisplayedState::Unhealthy => "bad",
        DisplayedState::ACTIVE => "good",
        DisplayedState::Stated(_) => "warn",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_states_share_a_symbol() {
        for (i, a) in DisplayedState::ALL.iter().enumerate() {
            assert!(
                DisplayedState::ALL[..i]
                    .iter()
                    .all(|b| state_symbol(*a) != state_symbol(*b) && a.name() != b.name())
            );
        }
    }
}
