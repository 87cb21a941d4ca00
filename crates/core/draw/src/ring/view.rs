//! The data that the ring diagram shows, and its text alternative.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::text::{common_prefix, format_count, format_list};
use ringside_engine::base::time::{WallTime, format_heartbeat_age};
use ringside_engine::dskit::ring::{DisplayedState, InstanceState, Ring, Topology};
use ringside_engine::sim::lines::IngesterPhase;

use super::newcomers::Newcomer;
use crate::snapshot::ProcessState;
use crate::table::natural_cmp;

/// The data shown in the ring diagram: one observer's view, or the true state. Ingesters are identified by
/// their index in `ingesters`.
#[derive(Debug, Clone, Default)]
pub struct RingView {
    /// The ingesters in display order around the ring: by zone, then by name.
    pub ingesters: Vec<IngesterView>,
    /// Zone names by index; the first is the empty name.
    pub zones: Vec<Arc<str>>,
    /// Every token with the index of its owner, in ascending order.
    pub tokens: Arc<[(u32, u32)]>,
    /// Each ingester's colour index, which stays stable when others join or leave. If an entry is missing,
    /// the ingester's own index is used.
    pub colours: Vec<u32>,
    /// The ingesters that have just joined and taken over slices.
    pub newcomers: Vec<Newcomer>,
    /// The traced stream.
    pub stream: Option<TracedStream>,
    /// The heartbeat whose propagation is shown.
    pub followed: Option<FollowedHeartbeat>,
    /// The number of running non-ingester processes of each kind, such as `distributor`.
    pub others: Vec<(Arc<str>, usize)>,
    /// Faulty links between ingesters, from the lower index to the higher one.
    pub links: Vec<FaultyLink>,
    /// Non-ingester processes that have faulty links to ingesters.
    pub outsiders: Vec<OtherProcess>,
    /// Maps the node indices that messages use to ingester indices; `None` for a node that isn't in the
    /// diagram.
    pub places: Vec<Option<u32>>,
}

impl RingView {
    /// Compares two ingesters, each given as `(zone index, name)`, in their display order around the ring.
    pub fn cmp_display_order(a: (usize, &str), b: (usize, &str)) -> Ordering {
        a.0.cmp(&b.0).then_with(|| natural_cmp(a.1, b.1))
    }

    /// The ingester index of a node; `None` if the node isn't in the diagram.
    pub fn ingester_index(&self, node: u32) -> Option<u32> {
        self.places.get(node as usize).copied().flatten()
    }

    /// Copies the tokens from `topology`. `view_indices` maps each of its instances to an ingester index.
    pub fn set_tokens(&mut self, topology: &Topology, view_indices: &[u32]) {
        let token_owners = topology.tokens().iter().zip(topology.owners());
        self.tokens = token_owners.map(|(token, owner)| (*token, view_indices[*owner as usize])).collect();
    }
}

/// An ingester as shown in the ring diagram.
#[derive(Debug, Clone, PartialEq)]
pub struct IngesterView {
    /// The full name.
    pub name: Arc<str>,
    /// The index in the view's zones.
    pub zone: u16,
    /// The process state, as far as the observer can know it. Shown as the disc's fill.
    pub process: ProcessState,
    /// The entry in the ring, if any. Shown as the disc's rim.
    pub entry: Option<RingEntry>,
}

/// An ingester's state and heartbeat in the ring, shown as the rim of its disc.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct RingEntry {
    /// The state that the instance reports for itself.
    pub state: InstanceState,
    /// The age of the last heartbeat.
    pub silent: Duration,
    /// The fraction of the heartbeat timeout that remains, from 1 to 0. At 0 the instance is UNHEALTHY.
    pub left: f64,
}

/// A log stream, its key in the hash space, and its replicas.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TracedStream {
    /// The label string, for display; empty for a bare position on the ring.
    pub labels: Arc<str>,
    /// The ring key.
    pub key: u32,
    /// The replicas: each one's ingester index, and whether it is available to accept the stream.
    pub copies: Vec<(u32, bool)>,
}

/// A faulty network link between two ingesters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FaultyLink {
    pub from: u32,
    pub to: u32,
    /// The kind of fault.
    pub trouble: LinkFaultKind,
}

/// A non-ingester process and its faulty links.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherProcess {
    pub name: Arc<str>,
    /// The index of the ingester at the other end of each link, and the fault.
    pub links: Vec<(u32, LinkFaultKind)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LinkFaultKind {
    /// Nothing gets through.
    Cut,
    Slow,
    /// Some packets are lost.
    Lossy,
}

/// One heartbeat as it propagates through the cluster.
#[derive(Debug, Clone, PartialEq)]
pub struct FollowedHeartbeat {
    /// The sender: the index of the ingester that sent the heartbeat.
    pub of: u32,
    /// The elapsed time from sending until the latest reception so far; `None` before the heartbeat is sent.
    pub since: Option<Duration>,
    /// Whether each ingester has received the heartbeat, by index.
    pub heard: Vec<bool>,
    /// Whether the heartbeat has reached every ingester that it can reach.
    pub is_over: bool,
    /// The hops: the messages that have delivered the heartbeat to an ingester or are about to, in order of
    /// arrival.
    pub ways: Vec<HeartbeatHop>,
}

/// One message that carries a followed heartbeat.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct HeartbeatHop {
    /// The message's ID.
    pub message: u64,
    /// The sender's ingester index; `None` if the sender isn't an ingester.
    pub from: Option<u32>,
    /// The receiver's ingester index; `None` if the receiver isn't an ingester.
    pub to: Option<u32>,
    /// The progress along the path. The message arrives at 1, and the value keeps growing after that.
    pub done: f64,
}

impl FollowedHeartbeat {
    /// The number of ingesters that have received the heartbeat.
    pub fn received_count(&self) -> usize {
        self.heard.iter().filter(|received| **received).count()
    }

    /// How long the heartbeat took to reach the latest receiver, such as `0.8 s`.
    pub fn format_elapsed(&self) -> Option<String> {
        let millis = self.since?.as_micros().div_ceil(1000);
        Some(if millis < 95 { format!("{millis} ms") } else { format!("{:.1} s", millis as f64 / 1000.0) })
    }
}

impl RingEntry {
    /// The entry of the instance with this index, evaluated at `now`.
    pub fn new(ring: &Ring, instance: u32, now: WallTime) -> Self {
        let instance = ring.instance(instance);
        let heartbeat_age = now.since(WallTime::from_unix_secs(instance.timestamp)).unwrap_or_default();
        let timeout = ring.config().heartbeat_timeout;
        let remaining_fraction = if ring.health_at(now).is_recent(instance.timestamp) {
            (1.0 - heartbeat_age.as_secs_f64() / timeout.as_secs_f64().max(1e-9)).max(f64::MIN_POSITIVE)
        } else {
            0.0
        };
        Self { state: instance.state, silent: heartbeat_age, left: remaining_fraction }
    }

    /// Whether ring clients see the instance as UNHEALTHY.
    pub fn is_unhealthy(&self) -> bool {
        self.left <= 0.0
    }

    /// The state as `/ring` shows it.
    pub fn displayed_state(self) -> DisplayedState {
        if self.is_unhealthy() { DisplayedState::Unhealthy } else { DisplayedState::Stated(self.state) }
    }
}

/// What each running ingester that isn't ready waits for, by its index.
pub(super) type Unready = BTreeMap<u32, IngesterPhase>;

impl IngesterView {
    /// Whether the ingester has a problem, and so gets a label.
    pub fn has_problem(&self) -> bool {
        let is_unknown = self.process == ProcessState::Unknown && self.entry.is_none();
        !matches!(self.process, ProcessState::Up | ProcessState::Waiting) && !is_unknown
            || self.entry.is_some_and(|entry| entry.is_unhealthy() || entry.state == InstanceState::Leaving)
    }

    /// Whether its process is down, or the ring has given up on it.
    pub(super) fn is_gone(&self) -> bool {
        self.process == ProcessState::Down || self.is_unhealthy()
    }

    pub(super) fn is_unhealthy(&self) -> bool {
        self.entry.is_some_and(|entry| entry.is_unhealthy())
    }

    pub(super) fn is_active(&self) -> bool {
        self.process == ProcessState::Up
            && self.entry.map(RingEntry::displayed_state) == Some(DisplayedState::ACTIVE)
    }

    /// A short status: `silent for 39 s`, `UNHEALTHY`, `ACTIVE`.
    pub fn status_text(&self) -> String {
        match (self.process, self.entry) {
            (ProcessState::Waiting, None) => "not started".into(),
            (ProcessState::Paused, Some(entry)) if !entry.is_unhealthy() => {
                format!("paused for {}", format_heartbeat_age(entry.silent))
            }
            (_, None) => "not in the ring".into(),
            (_, Some(entry)) if entry.is_unhealthy() => "UNHEALTHY".into(),
            (ProcessState::Up, Some(entry)) => entry.state.to_string(),
            (_, Some(entry)) if entry.state == InstanceState::Leaving => "LEAVING".into(),
            // The heartbeat's age would be a second clock beside the time since the kill.
            (ProcessState::Down, Some(entry)) => format!("down, still {}", entry.state),
            (_, Some(entry)) => format!("silent for {}", format_heartbeat_age(entry.silent)),
        }
    }
}

impl RingView {
    /// How much of the hash space each ingester owns, from 0 to 1.
    pub fn ownership_fractions(&self) -> Vec<f64> {
        let mut fractions = vec![0.0; self.ingesters.len()];
        let mut previous_token = self.tokens.last().map_or(0, |(token, _)| *token);
        for &(token, owner) in self.tokens.iter() {
            let fraction = match token.wrapping_sub(previous_token) {
                0 if self.tokens.len() == 1 => 1.0,
                key_count => f64::from(key_count) / 4_294_967_296.0,
            };
            fractions[owner as usize] += fraction;
            previous_token = token;
        }
        fractions
    }

    /// The prefix that all ingester names share, such as `ingester-`. The discs omit it.
    pub fn common_name_prefix(&self) -> &str {
        common_prefix(self.ingesters.iter().map(|ingester| &*ingester.name))
    }

    /// A text alternative for the diagram, as a list of sentences.
    pub fn descriptions(&self) -> Vec<String> {
        let fractions = self.ownership_fractions();
        let describe = |(ingester, fraction): (&IngesterView, f64)| {
            let process_text = match ingester.process {
                ProcessState::Up => "runs",
                ProcessState::Waiting => "has not started",
                ProcessState::Paused => "is paused",
                ProcessState::Down => "is down",
                ProcessState::Unknown => "does not answer",
            };
            let entry_text = match ingester.entry {
                None => "no entry in the ring".to_owned(),
                Some(entry) if entry.is_unhealthy() => {
                    format!(
                        "UNHEALTHY in the ring, last heartbeat {} ago",
                        format_heartbeat_age(entry.silent)
                    )
                }
                Some(entry) => format!("{} in the ring", entry.state),
            };
            format!("{} {process_text}; {entry_text}; owns {:.1}\u{202f}%.", ingester.name, fraction * 100.0)
        };
        let mut sentences: Vec<_> = self.ingesters.iter().zip(fractions).map(describe).collect();
        for process in &self.outsiders {
            let cut_links = process.links.iter().filter(|(_, fault)| *fault == LinkFaultKind::Cut);
            let unreachable_names: Vec<_> =
                cut_links.map(|(index, _)| &*self.ingesters[*index as usize].name).collect();
            if !unreachable_names.is_empty() {
                sentences.push(format!("{} can’t reach {}.", process.name, format_list(&unreachable_names)));
            }
        }
        if let Some(stream) = &self.stream {
            let replicas = stream.copies.iter().map(|(index, is_available)| {
                let name = &self.ingesters[*index as usize].name;
                if *is_available { name.to_string() } else { format!("{name} (does not take it)") }
            });
            let subject = match &*stream.labels {
                "" => format!("a stream at position {}", format_count(stream.key.into())),
                labels => labels.to_owned(),
            };
            sentences.push(format!("Copies of {subject} go to {}.", replicas.collect::<Vec<_>>().join(", ")));
        }
        sentences
    }
}
