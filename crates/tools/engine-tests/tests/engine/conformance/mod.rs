//! Checks the Rust ports against test vectors that the real Go code produced.
//!
//! Reads `tests/fixtures/vectors`, or the folder that `RINGSIDE_VECTORS` names. Each test checks one file and
//! reports how many of its cases ran and passed; none is skipped.

mod batches;
mod lookups;
mod memberlist;
mod merges;
mod shards;
mod streams;
mod support;
mod tokens;
