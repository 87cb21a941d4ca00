//! A reimplementation of parts of [dskit](https://github.com/grafana/dskit): the ring, the gossip that
//! spreads it, and how instances join and leave it.
//!
//! Each module's header names the Go source that it models. The models are state machines without a clock:
//! they take an event with its time, and return a list of actions. [`settings`] lists their configuration
//! options in Loki.

pub mod backoff;
pub mod kv;
pub mod lifecycle;
pub mod memberlist;
pub mod ring;
pub mod settings;
