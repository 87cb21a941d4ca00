//! The built page in a real browser: `make test-e2e`.
//!
//! A test opens a [`page::Page`] on a [`server::Site`] and says what a reader does and sees. When one fails, what the
//! browser showed and logged lies in `target/e2e/`.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod access;
mod bad_input;
mod cluster;
mod display;
mod drill;
mod embedding;
mod fetching;
mod figure;
mod files;
mod firefox;
mod heartbeat;
mod home;
mod hosting;
mod keyboard;
mod laboratory;
mod learn;
mod live;
mod logs;
mod page;
mod panels;
mod picture;
#[path = "../../src/bin/cli/serve/policy.rs"]
mod policy;
#[path = "../reach/proxy.rs"]
mod proxy;
mod random_walk;
mod reader;
mod rings;
mod screens;
mod server;
mod sharing;
mod simulate;
mod smoke;
mod soak;
mod stopped;
mod story;
mod table;
mod tracing;
mod upgrade;
mod vocabulary;
mod walk;
mod webdriver;
mod whatif;
