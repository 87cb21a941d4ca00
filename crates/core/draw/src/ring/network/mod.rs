//! What connects the ingesters: messages, faulty links, cuts, the ring store and the other processes.

pub(super) mod cut;
pub(super) mod hubs;
pub(super) mod links;
pub(super) mod traffic;
