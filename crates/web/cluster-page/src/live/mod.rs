//! Watching a running cluster: polling, its history, and help with connecting.

pub(super) mod blocked;
pub(super) mod connect;
pub(super) mod events;
pub(super) mod extra_pages;
mod following;
pub(super) mod hold;
pub(super) mod lanes;
pub(super) mod pods;
pub(super) mod polling;
pub(super) mod source_failures;
pub(super) mod view;
