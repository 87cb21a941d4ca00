//! The Pods view with the log lines of one stream. Requests are round, and kept lines are square.
//!
//! `paint` draws what stands still for a second, and returns the `Motion` that draws any instant of that second.

mod client;
pub mod fit;
pub mod lines;
pub mod motion;
pub mod paint;
mod pile;
pub mod short;
mod words;

pub use words::format_amount;
