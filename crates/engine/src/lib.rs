//! The engine of Ringside: Loki’s hash ring, memberlist, and a whole cluster in virtual time.
//!
//! It is a crate of its own so that it can be optimised for speed while the rest is optimised for size. Depend
//! on `ringside`, which re-exports these modules.

pub mod base;
mod compat;
pub mod dskit;
#[doc(hidden)]
pub mod internal;
pub mod loki;
pub mod sim;
