//! Turns the analysis of logs into a report: incidents, most urgent first, with their texts and commands.

pub mod commands;
mod failures;
pub(super) mod fault;
pub(super) mod headline;
pub(super) mod incidents;
mod message;
pub(super) mod quote;
mod ranking;
pub(crate) mod rejections;
mod retries;
pub(crate) mod ticket;
pub(super) mod wording;

/// A report as Markdown, for a ticket.
pub mod markdown {
    pub use super::ticket::render_markdown;
}
