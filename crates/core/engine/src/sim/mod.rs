//! Simulates a whole Loki cluster in virtual time: processes, gossip, rings, DNS, the network, and faults.
//!
//! A run is determined by its seed, options and commands. Time is an integer, events are totally ordered, and
//! randomness comes from named streams. Nothing here reads a clock or depends on a hash map's order, so a run
//! is identical on every platform.
//!
//! ```text
//!   Scenario ──► Simulation::step ── pops (time, order) ──► Pod ──► Process ─┬─► memberlist::Memberlist ─ packets ─► Network
//!                    ▲                                                       ├─► kv::MemberlistKv ◄─ lifecycle::Lifecycler
//!                    └──────── schedules ◄── World (scheduler, network, dns, central store, journal) ◄──────┘
//! ```

mod central_store;
pub(crate) mod clients;
mod commands;
pub(crate) mod endpoints;
mod events;
pub mod experiment;
mod invariants;
pub(crate) mod kubernetes;
pub mod lines;
pub(crate) mod network;
mod operations;
pub(crate) mod process;
pub(crate) mod scenario;
mod simulation;
mod timeline;
pub mod trace;
mod warm_start;
mod world;

pub use central_store::CentralStore;
pub use clients::gateway::{GATEWAY_REPLACEMENT_TIME, GatewayState};
pub use clients::ledger::{Ledger, RequestTotals};
pub use clients::requests::{QUERY_TIMEOUT, RequestState};
pub use clients::service::StaleEndpoint;
pub use clients::traced::{IngesterOutcome, TracedRequest};
pub use endpoints::process_metrics::{MetricState, ProcessMetrics, RingMembers};
pub use endpoints::{Response, http_get};
pub use events::event::{
    Event, EventKind, IngesterPush, PacketArrival, StreamError, StreamReply, StreamRequest,
};
pub use events::heartbeat_trace::HeartbeatDelivery;
pub use events::journal::{ExitReason, Journal, JournalEntry, JournalEvent, TracedHeartbeat};
pub use events::scheduler::{DueEvent, Scheduler};
pub use invariants::{InvariantChecker, SETTLE_TIME, Violation};
pub use kubernetes::pod::Pod;
pub use kubernetes::supervision::{EVICTION_TIME, RESTART_DELAY, Repair};
pub use network::dns::{Dns, DnsAnswer};
pub use network::traffic::{MessageKind, Traffic, TrafficTotals};
pub use network::transport::{TransportCounters, WriterPool};
pub use network::{DialResult, Network};
pub use process::Process;
pub use process::gossip::member_state_label;
pub use process::joiner::Joiner;
pub use process::modules::{Module, ModuleInstance, RingRole, ServiceState};
pub use process::ring_slot::RingSlot;
pub use scenario::command::{Command, ObjectStoreFault, WorkloadChange, gateway_name};
pub use scenario::condition::{Condition, Expectation};
pub use scenario::cost::{MAX_MEGABYTES, MAX_WORK_PER_EVENT};
pub use scenario::error::{CommandError, SimulationError};
pub use scenario::hosting::{Folders, Lifetime, Supervisor};
pub use scenario::options::{
    CentralStoreOptions, DeploymentOptions, DnsOptions, IngesterOptions, LifecyclerOptions,
    MemberlistOptions, NetworkOptions, Options, PodGroup, PodManagement, StoreKind, Target, WorkloadOptions,
};
pub use scenario::pod_settings::PodSettings;
pub use scenario::settings::{ChunkStorage, IndexIntervals, Omission, RunSettings, Surges, UpdateOrder};
pub use scenario::span::GoDuration;
pub use scenario::step::TimedCommand;
pub use scenario::validate::MAX_PODS;
pub use scenario::{OptionsError, Scenario, ScenarioError};
pub use simulation::{AdvanceResult, Simulation};
pub use timeline::Timeline;
pub use world::{Host, World};
