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

pub(crate) use action::{Action, Command};
pub(crate) use environment::{Environment, Runtime};
pub(crate) use placeholder::{CommandTarget, fill_commands, fill_commands_about};
