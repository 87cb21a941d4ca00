//! Re-exports the helpers of the end-to-end tests, for benchmarks of the built site.

#![allow(dead_code, reason = "no benchmark needs all of them")]

#[path = "../tests/e2e/page.rs"]
pub(crate) mod page;
#[path = "../crates/tools/cli/src/serve/policy.rs"]
pub(crate) mod policy;
#[path = "../tests/e2e/server.rs"]
pub(crate) mod server;
#[path = "../tests/e2e/webdriver.rs"]
pub(crate) mod webdriver;
