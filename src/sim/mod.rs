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

mod addresses;
mod ahead;
mod central;
mod checker;
mod claims;
mod command;
mod compactor;
mod config;
mod cost;
mod describe;
mod dns;
mod error;
mod event;
pub mod experiment;
mod gossip;
mod joiner;
mod journal;
mod ledger;
mod modules;
mod names;
mod network;
mod news;
mod options;
mod orchestrator;
mod pages;
mod pod;
mod process;
mod requests;
mod ring_slot;
mod rings;
mod rollout;
mod scenario;
mod scheduler;
mod services;
mod settled;
mod simulation;
mod span;
mod startup;
mod timeline;
mod traffic;
mod transport;
mod validate;
mod workload;
mod world;

pub use central::Central;
pub use checker::{Checker, SETTLING, Violation};
pub use cost::MOST_MEGABYTES;
pub use dns::Dns;
pub use error::{CommandError, SimulationError};
pub use event::{Arrival, Event, EventKind, PushIn, StreamBack, StreamError, StreamIn};
pub use gossip::state_name;
pub use joiner::Joiner;
pub use journal::{Exit, Heartbeat, Journal, JournalEntry, JournalEvent};
pub use ledger::{Ledger, Tally};
pub use modules::{Module, Running, ServiceState, Work};
pub use network::{Dial, Network};
pub use news::News;
pub use options::{
    CentralOptions, DeploymentOptions, DnsOptions, Group, IngesterOptions, LifecyclerOptions,
    MemberlistOptions, NetworkOptions, Options, PodManagement, StoreKind, Target, WorkloadOptions,
};
pub use pages::{Response, page};
pub use pod::Pod;
pub use process::Process;
pub use requests::Requests;
pub use ring_slot::RingSlot;
pub use scenario::{
    Command, Condition, Expectation, OptionsError, Scenario, ScenarioError, TimedCommand, WorkloadChange,
};
pub use scheduler::{Planned, Scheduler};
pub use simulation::{Advance, Simulation};
pub use span::Span;
pub use timeline::{Timeline, first_difference};
pub use traffic::{MessageKind, Sent, Traffic};
pub use transport::{TransportCounters, Writers};
pub use validate::MOST_PODS;
pub use world::{Host, World};

/// The name that it had.
#[deprecated = "use `JournalEntry`"]
pub type Entry = JournalEntry;
