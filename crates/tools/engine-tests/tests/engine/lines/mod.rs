//! Tests of what becomes of log lines.

mod faults;
mod recorded;
mod recorded_faults;
mod recording;
mod replays;
mod rules;
mod versions;
