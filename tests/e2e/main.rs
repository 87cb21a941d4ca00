//! Tests the built web UI in a real browser: `make test-e2e`.
//!
//! A test opens a [`page::Page`] on a [`server::Site`] and describes what a user does and sees. When a test
//! fails, a screenshot and the console log are saved in `target/e2e/`.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod doctor;
mod drill;
mod experiment;
mod figure;
mod files;
mod page;
mod page_helpers;
mod plan;
#[path = "../../crates/tools/cli/src/serve/policy.rs"]
mod policy;
#[path = "../reach/proxy.rs"]
mod proxy;
mod server;
mod simulator;
mod site;
mod stored;
mod survives;
mod trials;
mod webdriver;
mod whatif;
