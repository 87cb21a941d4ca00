//! Grafana's fork of HashiCorp's memberlist: cluster membership and gossip (SWIM, Lifeguard).
//!
//! Models github.com/grafana/memberlist v0.3.1-0.20260515134459 as dskit configures it. A [`Memberlist`] is
//! one node and has no clock, network or thread: the caller passes in each event with its time, and acts on
//! the [`NodeOutput`]s.
//!
//! ```text
//!            handle_timer, handle_packet, handle_push_pull
//!  caller ─────────────────────────────────────────────────► Memberlist ── notify_msg, merge_remote_state ─► Delegate
//!         ◄───────────────────────────────────────────────── (table, queue) ◄─ get_broadcasts, local_state ──
//!            Packet, PushPull, Timer, LeaveDone, Note
//! ```
//!
//! Differences from Go: names, zones and versions are numbers, so message sizes are those of typical names; a
//! packet's messages are handled before the next packet's, so the hand-off queues never overflow; a full
//! state exchange does not delay the next one; races between goroutines are decided at random (see
//! `tickers`).

mod awareness;
mod broadcast;
mod config;
mod delegate;
pub mod formula;
mod gossip;
mod members;
mod message;
mod node;
mod output;
mod probe;
pub(super) mod retransmit_queue;
mod suspicion;
#[cfg(test)]
mod tests;
mod tickers;
mod transitions;
mod zones;

pub use awareness::Awareness;
pub use broadcast::{BroadcastBatch, TransmitLimitedQueue};
pub use config::{Config, ZoneAwareRouting};
pub use delegate::Delegate;
pub use members::NodeState;
pub use message::{
    Address, MemberState, MemberUpdate, NodeMeta, NodeName, NodeRole, Packet, ProbeMessage, PushNodeState,
    PushPull, Zone,
};
pub use node::Memberlist;
pub use output::{MemberlistTimer, NodeEvent, NodeOutput};
