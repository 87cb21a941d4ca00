//! Watching a running cluster: polling, its history, and help with connecting.

mod beliefs;
pub(super) mod changes;
pub(super) mod connect;
pub(super) mod disagreements;
mod following;
pub(super) mod pods;
pub(super) mod polling;
pub(super) mod source_failures;
pub(super) mod time_travel;
mod timeline;
