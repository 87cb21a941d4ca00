//! Extracts facts from the responses of the processes. The diagnosis is built on these facts.

pub mod background;
pub mod earlier_ring;
pub mod gather;
pub(crate) mod identity;
pub(super) mod instances;
pub(crate) mod names;
pub(crate) mod overview;
pub(super) mod process_outcome;
pub(crate) mod recent_logs;
pub(super) mod view;
pub(crate) mod watched;
pub(crate) mod whole_ring;
