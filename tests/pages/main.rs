//! The responses of Loki’s HTTP endpoints: how real ones are parsed, and whether simulated ones match them.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

mod parsed;
mod simulated;
