//! Controls of time: play and pause, run until, the events and the commands of a run.

pub(super) mod commands;
pub(super) mod event_list;
mod run_until;
pub(super) mod transport;
