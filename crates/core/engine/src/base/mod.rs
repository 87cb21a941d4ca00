//! Utilities that don't depend on Loki: time, random numbers, log lines, Go's formats, number formatting.

pub(crate) mod bit_set;
pub mod collect;
pub mod document;
pub mod go;
pub mod json;
pub mod logfmt;
pub mod logfmt_parser;
pub mod markdown;
pub mod numbers;
pub mod pattern;
pub(crate) mod prefetch;
pub mod prng;
pub mod query;
pub mod redact;
pub mod sort;
pub mod table;
pub mod text;
pub mod time;
