//! Tests of what becomes of log lines.

mod recorded;
mod recording;
mod rules;
mod versions;
