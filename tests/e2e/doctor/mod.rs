//! End-to-end tests of the My cluster view.

mod bad_input;
mod empty_page;
mod fetching;
mod files;
mod live;
mod logs;
mod loss_panel;
pub(crate) mod reader;
mod ring_diagram;
mod rings;
mod same_verdict;
mod table;
mod tracing;
