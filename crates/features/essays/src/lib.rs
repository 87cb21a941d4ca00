//! What the essays compute: their diagrams, and the reading of a slow query's log line.

pub mod explainer;
mod megabytes;
pub mod query_line;
