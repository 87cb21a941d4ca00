//! A reimplementation of parts of [dskit](https://github.com/grafana/dskit): the ring, the gossip that
//! spreads it, and how instances join and leave it.
//!
//! Each module models the package of the same name, and its header names the commit. All of them are state
//! machines without a clock: they take an event with its time, and return a list of actions. [`settings`] is
//! the table of their settings in Loki.

pub mod backoff;
pub mod kv;
pub mod lifecycle;
pub mod memberlist;
pub mod ring;
pub mod settings;
