//! A whole Loki cluster in virtual time: processes, gossip, rings, DNS, the network, and faults.
//!
//! Everything comes from a seed, the options and the commands: integer time, one total order of events,
//! chance by name. Nothing here reads a clock or a hash map's order, so a run is the same wherever it runs.
//!
//! ```text
//!   Scenario ──► Simulation::step ── pops (time, order) ──► Pod ──► Process ─┬─► memberlist::Memberlist ─ packets ─► Network
//!                    ▲                                                       ├─► kv::MemberlistKv ◄─ lifecycle::Lifecycler
//!                    └──────────── plans ◄── World (scheduler, network, dns, central store, journal) ◄──────┘
//! ```

mod central_store;
mod clients;
mod commands;
mod endpoints;
mod events;
pub mod experiment;
mod invariants;
mod kubernetes;
mod network;
mod process;
mod scenario;
mod simulation;
mod timeline;
mod warm_start;
mod world;

pub use central_store::Central;
pub use clients::ledger::{Ledger, Tally};
pub use clients::requests::Requests;
pub use endpoints::{Response, page};
pub use events::event::{Arrival, Event, EventKind, PushIn, StreamBack, StreamError, StreamIn};
pub use events::heartbeat_trace::News;
pub use events::journal::{Exit, Heartbeat, Journal, JournalEntry, JournalEvent};
pub use events::scheduler::{Planned, Scheduler};
pub use invariants::{Checker, SETTLING, Violation};
pub use kubernetes::pod::Pod;
pub use network::dns::Dns;
pub use network::traffic::{MessageKind, Sent, Traffic};
pub use network::transport::{TransportCounters, Writers};
pub use network::{Dial, Network};
pub use process::Process;
pub use process::gossip::state_name;
pub use process::joiner::Joiner;
pub use process::modules::{Module, Running, ServiceState, Work};
pub use process::ring_slot::RingSlot;
pub use scenario::cost::MOST_MEGABYTES;
pub use scenario::error::{CommandError, SimulationError};
pub use scenario::options::{
    CentralOptions, DeploymentOptions, DnsOptions, Group, IngesterOptions, LifecyclerOptions,
    MemberlistOptions, NetworkOptions, Options, PodManagement, StoreKind, Target, WorkloadOptions,
};
pub use scenario::span::Span;
pub use scenario::validate::MOST_PODS;
pub use scenario::{
    Command, Condition, Expectation, OptionsError, Scenario, ScenarioError, TimedCommand, WorkloadChange,
};
pub use simulation::{Advance, Simulation};
pub use timeline::{Timeline, first_difference};
pub use world::{Host, World};

/// The name that it had.
#[deprecated = "use `JournalEntry`"]
pub type Entry = JournalEntry;
