//! The playback controls: play and pause, run until, and the lists of a run's events and commands.

pub(super) mod commands;
pub(super) mod event_list;
mod run_until;
pub(super) mod transport;
