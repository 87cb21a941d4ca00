//! The shell commands that the doctor suggests. A [`Command`] says what to find out, and `render` writes it
//! for the [`Environment`] in which the cluster runs.
//!
//! The JSON catalogues name a command in backticks, such as `run:describe pod=loki-0`.

mod action;
mod environment;
mod placeholder;
mod render;
#[cfg(test)]
mod tests;

pub use action::{Action, Command};
pub use environment::{Environment, Runtime};
pub use placeholder::{CommandTarget, fill_commands, fill_commands_about};
pub use render::{describe_detour, quote};
