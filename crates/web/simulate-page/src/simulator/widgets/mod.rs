//! Small components that the simulator's panels share.

pub(super) mod icon;
pub(super) mod panel;
pub(super) mod part_actions;
