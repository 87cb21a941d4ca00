//! Watching a running cluster: polling, its history, and help with connecting.

mod beliefs;
pub(super) mod changes;
pub(super) mod connect;
pub(super) mod disagreements;
pub(super) mod extra_pages;
mod following;
pub(super) mod hold;
pub(super) mod pods;
pub(super) mod polling;
pub(super) mod source_failures;
pub(super) mod time_travel;
mod timeline;
