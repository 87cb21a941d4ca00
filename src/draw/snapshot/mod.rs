//! A cluster at one instant, as pictures may know it: plain data, whether it was simulated or observed.

mod belief;
mod history;

use std::sync::Arc;

pub use belief::{Belief, Beliefs};
pub use history::{History, Lane, Milestone, Phase, Topic, Why};

use crate::base::time::Instant;
use crate::dskit::memberlist::State;
use crate::dskit::ring::ShownState;
use crate::sim::MessageKind;

/// A cluster at one instant. It is filled anew for every frame and keeps its memory.
#[derive(Debug, Clone, Default)]
pub struct Snapshot {
    /// The instant, from the beginning.
    pub now: Instant,
    /// The observer whose view `nodes` show; `None` if they show the true state.
    pub observer: Option<u32>,
    /// The nodes, by number.
    pub nodes: Vec<Node>,
    /// Zones by number; the first is the empty one.
    pub zones: Vec<Arc<str>>,
    /// The beliefs of all nodes about all nodes.
    pub beliefs: Beliefs,
    /// Messages under way, and those that arrived or were lost not long ago, by the time they were sent; only the newest, if
    /// they are too many to be told apart.
    pub messages: Vec<Message>,
}

impl Snapshot {
    /// The name of a node; `?` if there is none of this number.
    pub fn name(&self, node: u32) -> &str {
        self.nodes.get(node as usize).map_or("?", |node| &node.name)
    }

    /// A zone in words: `zone zone-a`, or `no zone`.
    pub fn zone_text(&self, zone: u16) -> String {
        let name = self.zones.get(usize::from(zone)).filter(|name| !name.is_empty());
        name.map_or_else(|| "no zone".into(), |name| format!("zone {name}"))
    }
}

/// A node: a pod with the process in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Node {
    pub name: Arc<str>,
    pub zone: u16,
    pub group: u32,
    /// The true state of its process.
    pub process: ProcessState,
    /// Whether its orchestrator thinks it ready.
    pub ready: bool,
    /// Whether it is another cluster's.
    pub foreign: bool,
    /// Its entry in the observer's copy of the ingesters' ring; `None` if it has none.
    pub instance: Option<ShownState>,
    /// Its state in the observer's memberlist, or in its own for the true state; `None` if it is not a member.
    pub member: Option<State>,
}

impl Node {
    /// A process that only logs or pages mention: it runs, and nothing else is known yet.
    pub fn heard_of(name: &Arc<str>) -> Self {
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
    /// It has not been started yet.
    #[default]
    Waiting,
    Up,
    /// Frozen by SIGSTOP or the like: it neither answers nor sends, and its connections stay open.
    Paused,
    Down,
    /// The observer does not hear from it, which says nothing about the process.
    Unknown,
}

/// A message on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Message {
    /// Its number, the same in every run of the same beginnings.
    pub id: u64,
    pub from: u32,
    pub to: u32,
    pub kind: MessageKind,
    /// When it was sent.
    pub sent: Instant,
    /// When it arrives or arrived; `None` if never.
    pub arrives: Option<Instant>,
    /// Approximate.
    pub bytes: u32,
}

impl ProcessState {
    /// Its name in a word.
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
