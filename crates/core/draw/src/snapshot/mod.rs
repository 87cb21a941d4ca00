//! A cluster at one instant, as plain data for the diagrams, whether it was simulated or observed.

mod belief;
mod history;

use std::sync::Arc;

pub use belief::{Belief, Beliefs};
pub use history::{History, Lane, Milestone, MilestoneCause, MilestoneTopic, Phase};
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::MessageKind;

/// A cluster at one instant. It is refilled for every animation frame and reuses its allocations.
#[derive(Debug, Clone, Default)]
pub struct Snapshot {
    /// The time since the start of the run.
    pub now: Instant,
    /// The observer whose view `nodes` show; `None` if they show the true state.
    pub observer: Option<u32>,
    /// The nodes, by node index.
    pub nodes: Vec<Node>,
    /// Zone names by index; the first is the empty name.
    pub zones: Vec<Arc<str>>,
    /// The beliefs of all nodes about all nodes.
    pub beliefs: Beliefs,
    /// Messages in flight, and those that recently arrived or were lost, sorted by send time. If there are
    /// too many to tell apart, only the newest are kept.
    pub messages: Vec<Message>,
}

impl Snapshot {
    /// The name of a node; `?` if the index is out of range.
    pub fn node_name(&self, node: u32) -> &str {
        self.nodes.get(node as usize).map_or("?", |node| &node.name)
    }

    /// Formats a zone: `zone zone-a`, or `no zone`.
    pub fn format_zone(&self, zone: u16) -> String {
        let name = self.zones.get(usize::from(zone)).filter(|name| !name.is_empty());
        name.map_or_else(
            || "no zone".into(),
            |name| if name.contains("zone") { name.to_string() } else { format!("zone {name}") },
        )
    }
}

/// A node: a pod with the process in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Node {
    pub name: Arc<str>,
    /// The index in `Snapshot::zones`.
    pub zone: u16,
    /// The index of the group of identically configured pods that the node belongs to.
    pub group: u32,
    /// The true state of the node's process.
    pub process: ProcessState,
    /// Whether the orchestrator considers the pod ready.
    pub ready: bool,
    /// Whether the node belongs to another cluster.
    pub foreign: bool,
    /// The node's state in the observer's copy of the ingester ring; `None` if it has no entry.
    pub instance: Option<DisplayedState>,
    /// The node's state in the observer's memberlist or, without an observer, in its own memberlist; `None`
    /// if it is not a member.
    pub member: Option<MemberState>,
}

impl Node {
    /// Creates a node that is known only from logs or `/ring` responses. It is assumed to be running and
    /// ready.
    pub fn from_name(name: &Arc<str>) -> Self {
        Self {
            name: Arc::clone(name),
            zone: 0,
            group: 0,
            process: ProcessState::Up,
            ready: true,
            foreign: false,
            instance: None,
            member: None,
        }
    }
}

/// The state of a process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum ProcessState {
    /// The process has not been started yet.
    #[default]
    Waiting,
    Up,
    /// Frozen by SIGSTOP or the like: the process neither responds nor sends, and its connections stay open.
    Paused,
    Down,
    /// The process doesn't respond to the observer, so its real state is unknown.
    Unknown,
}

/// A message on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Message {
    /// An ID that is stable across runs with the same inputs.
    pub id: u64,
    pub from: u32,
    pub to: u32,
    pub kind: MessageKind,
    /// The send time.
    pub sent: Instant,
    /// The arrival time, past or future; `None` if the message is lost.
    pub arrives: Option<Instant>,
    /// The approximate size.
    pub bytes: u32,
}

impl ProcessState {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Waiting => "not started",
            Self::Up => "up",
            Self::Paused => "paused",
            Self::Down => "down",
            Self::Unknown => "unknown",
        }
    }
}
