//! End-to-end tests of the Simulate view.

mod all_scenarios;
pub(crate) mod controls;
mod crash_recovery;
mod heartbeat;
mod learning;
mod log_lines;
mod messages;
mod metrics;
mod own_cluster;
mod panels;
mod pods;
mod random_walk;
mod reload;
mod settings;
pub(crate) mod sharing;
mod soak;
mod stage;
mod story;
mod toolbar;
