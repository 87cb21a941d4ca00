//! The colour table for the cells, used both when cells are drawn as shapes and when they are
//! painted pixel by pixel. Correct beliefs are muted, and wrong ones are highlighted.

use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;

use crate::palette::{Role, Tint};
use crate::snapshot::Belief;

/// The number of ring states that have a tint: one for each state, plus one for an instance that isn't in the
/// ring.
const RING_STATE_COUNT: u8 = DisplayedState::ALL.len() as u8 + 1;
/// The number of shades that show the age of a heartbeat.
const AGE_STEP_COUNT: u8 = 9;
/// The number of memberlist states that have a tint: one for each state, plus one for an unknown member.
const MEMBER_STATE_COUNT: u8 = 5;
const DEAD_RANK: u8 = 4;
/// The tint index of the surface colour, which is visible between cells.
pub(super) const BACKGROUND: u8 = 0;
/// The tint index of the hatching over rows of nodes without a view.
pub(super) const HATCH: u8 = 1;
/// The first tint index of the muted ring colours. The other `*_BASE` constants start the following groups.
const MUTED_RING_BASE: u8 = 2;
const MUTED_MEMBER_BASE: u8 = MUTED_RING_BASE + RING_STATE_COUNT * AGE_STEP_COUNT;
const HIGHLIGHT_RING_BASE: u8 = MUTED_MEMBER_BASE + MEMBER_STATE_COUNT;
const HIGHLIGHT_MEMBER_BASE: u8 = HIGHLIGHT_RING_BASE + RING_STATE_COUNT;
pub(super) const TINT_COUNT: usize = (HIGHLIGHT_MEMBER_BASE + MEMBER_STATE_COUNT) as usize;

/// Whether a tint marks a wrong belief. If two tints compete for a pixel, the higher index wins.
pub(super) const fn is_highlighted(tint_index: u8) -> bool {
    tint_index >= HIGHLIGHT_RING_BASE
}

/// The tint of a whole cell: that of the ring, unless only memberlist is wrong, or rightly says dead.
pub(super) const fn dominant_tint([ring_tint, member_tint]: [u8; 2]) -> u8 {
    let is_notable = is_highlighted(member_tint) || member_tint == MUTED_MEMBER_BASE + DEAD_RANK;
    if is_notable && !is_highlighted(ring_tint) { member_tint } else { ring_tint }
}

/// Memberlist drops a dead member after a while. That is still the right belief, so it looks the same.
pub(super) fn shown_member(belief: Belief, true_state: Belief) -> Option<MemberState> {
    if belief.member_agrees_with(true_state) { true_state.member } else { belief.member }
}

/// The tint indices of a belief's two parts: ring, memberlist.
pub(super) fn cell_tints(belief: Belief, true_state: Belief) -> [u8; 2] {
    // A higher rank is a more important state, which wins if several cells share a pixel.
    let ring_rank = match belief.ring {
        None => 0,
        Some(DisplayedState::LEFT) => 1,
        Some(DisplayedState::ACTIVE) => 2,
        Some(DisplayedState::PENDING) => 3,
        Some(DisplayedState::JOINING) => 4,
        Some(DisplayedState::LEAVING) => 5,
        Some(DisplayedState::Unhealthy) => 6,
    };
    let ring_tint = if belief.ring_agrees_with(true_state) {
        MUTED_RING_BASE + ring_rank * AGE_STEP_COUNT + belief.age.min(AGE_STEP_COUNT - 1)
    } else {
        HIGHLIGHT_RING_BASE + ring_rank
    };
    let member_rank = match shown_member(belief, true_state) {
        None => 0,
        Some(MemberState::Left) => 1,
        Some(MemberState::Alive) => 2,
        Some(MemberState::Suspect) => 3,
        Some(MemberState::Dead) => DEAD_RANK,
    };
    let base = if belief.member_agrees_with(true_state) { MUTED_MEMBER_BASE } else { HIGHLIGHT_MEMBER_BASE };
    [ring_tint, base + member_rank]
}

/// The colour for a tint index.
pub(super) fn tint_for_index(index: u8) -> Tint {
    let single_colour = |role: Role, opacity: f64| Tint([(role, opacity), (Role::Surface, 0.0)]);
    match index {
        BACKGROUND => single_colour(Role::Surface, 1.0),
        HATCH => single_colour(Role::LineStrong, 0.55),
        index if index < MUTED_MEMBER_BASE => {
            let (ring_rank, age) =
                ((index - MUTED_RING_BASE) / AGE_STEP_COUNT, (index - MUTED_RING_BASE) % AGE_STEP_COUNT);
            let (role, opacity) = muted_colour(ring_role(ring_rank));
            Tint([(role, opacity), (Role::LineStrong, f64::from(age) / 8.0 * 0.6)])
        }
        index if index < HIGHLIGHT_RING_BASE => {
            let (role, opacity) = muted_colour(member_role(index - MUTED_MEMBER_BASE));
            single_colour(role, opacity)
        }
        index if index < HIGHLIGHT_MEMBER_BASE => highlighted_tint(ring_role(index - HIGHLIGHT_RING_BASE)),
        index => highlighted_tint(member_role(index - HIGHLIGHT_MEMBER_BASE)),
    }
}

fn ring_role(rank: u8) -> Role {
    match rank {
        0 => Role::Line,
        1 => Role::LineStrong,
        2 => Role::Good,
        3..=5 => Role::Warn,
        _ => Role::Bad,
    }
}

fn member_role(rank: u8) -> Role {
    [Role::Line, Role::LineStrong, Role::Good, Role::Warn, Role::Bad]
        [usize::from(rank.min(MEMBER_STATE_COUNT - 1))]
}

/// The colour and opacity for a correct belief.
const fn muted_colour(role: Role) -> (Role, f64) {
    match role {
        Role::Line => (Role::Line, 0.45),
        Role::LineStrong => (Role::LineStrong, 0.35),
        Role::Good => (Role::Good, 0.16),
        other => (other, 0.3),
    }
}

/// A strong colour, darkened with `Role::Ink` so that it differs from muted tints in lightness as well as in
/// hue.
const fn highlighted_tint(role: Role) -> Tint {
    match role {
        Role::Line => Tint([(Role::Surface, 1.0), (Role::Ink, 0.7)]),
        // Wrongly believing that a node is fine must not look healthy.
        Role::Good => Tint([(Role::Warn, 1.0), (Role::Ink, 0.15)]),
        other => Tint([(other, 1.0), (Role::Ink, 0.15)]),
    }
}
