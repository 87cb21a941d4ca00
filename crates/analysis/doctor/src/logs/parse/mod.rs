//! Turns bytes into log lines and their fields, regardless of which tool saved them.

mod console;
pub(super) mod csv;
pub(super) mod envelope;
pub(super) mod fields;
mod gunzip;
mod json_export;
pub(super) mod kubernetes_events;
pub(super) mod labels;
pub(super) mod lines;
pub(super) mod plain;
pub(super) mod quoted;
pub(super) mod request;
pub(super) mod stream;
mod windows;
