//! Turns the analysis of logs into a report: incidents, most urgent first, with their texts and commands.

#[doc(hidden)]
pub mod commands;
mod failures;
pub(super) mod headline;
pub(super) mod incidents;
pub mod lanes;
pub mod markdown;
mod message;
pub(super) mod quote;
mod ranking;
mod rejections;
pub(super) mod wording;
