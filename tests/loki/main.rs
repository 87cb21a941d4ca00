//! Holds `check` to real Loki processes: it must not say "act now" while all requests work, nor exit with 0 while
//! they fail. It also carries out the routes of What if, and records the faults of small clusters.
//! `make test-loki LOKI=PATH` runs it.

#![allow(clippy::unwrap_used, reason = "a test that cannot run its programs has failed")]

mod client;
mod dns;
mod faults;
#[allow(dead_code, reason = "the tests with simulated pods need more of it")]
#[path = "../cluster/harness/mod.rs"]
mod harness;
mod helm;
mod live;
mod plain;
mod plan;
mod pods;
mod referee;
mod routes;
mod storage;

use std::ffi::{OsStr, OsString};
use std::process::Command;
use std::time::Duration;
use std::{env, thread};

/// Longer than the heartbeat timeout.
const UNTIL_UNHEALTHY: u64 = 65;

fn wait(seconds: u64) {
    thread::sleep(Duration::from_secs(seconds));
}

#[track_caller]
fn wait_until(what: &str, mut is_done: impl FnMut() -> bool) {
    for _ in 0..200 {
        if is_done() {
            return;
        }
        wait(2);
    }
    panic!("gave up waiting until {what}; the logs are in {}", harness::file("").display());
}

fn loki_path() -> OsString {
    env::var_os("LOKI").expect("LOKI names the binary")
}

/// The kernel ends its process with the thread that starts it, even if the tests are killed.
fn mortal_command(program: impl AsRef<OsStr>) -> Command {
    let mut command = harness::command("setpriv");
    command.args(["--pdeathsig", "KILL"]).arg(program);
    command
}
