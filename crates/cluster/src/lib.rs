//! Access to a real cluster: finds its status endpoints, parses their responses, keeps their history, and
//! explains why a request failed and what to do about it.

pub mod access;
pub(crate) mod command;
pub mod compare;
pub(crate) mod counters;
pub mod endpoints;
pub(crate) mod facts;
#[cfg_attr(not(feature = "web"), allow(dead_code))]
pub(crate) mod follow;
pub mod history;
pub mod pasted;
pub mod platform;
pub mod pod_list;
pub mod poller;
pub mod recording;
#[cfg_attr(not(feature = "web"), allow(dead_code))]
pub(crate) mod rhythm;
pub mod ring_kind;
pub(crate) mod services;
pub mod settings;
pub(crate) mod traffic;
pub(crate) mod version;
pub mod watch;

#[doc(hidden)]
pub use crate::compat::in_cluster::*;
