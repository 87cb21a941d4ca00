//! Live mode as a new user meets it: one stock Loki, and then faults and their repairs.

mod chart;
mod clock;
mod faults;
mod gateway;
mod network;
mod recorder;
mod stock;

use std::process::Output;

use serde_json::Value;

use crate::harness::{cli_path, command};

fn check(addresses: &[String]) -> (Value, Output) {
    let output = command(cli_path()).args(["check", "--json"]).args(addresses).output().unwrap();
    (serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}")), output)
}
