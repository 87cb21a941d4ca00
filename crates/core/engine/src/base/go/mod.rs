//! The parts of Go's standard library whose exact behaviour is visible in Loki's output.

pub mod duration;
pub mod json;
pub mod rand;
pub mod strconv;
