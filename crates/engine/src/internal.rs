//! What the other crates need of the engine besides its released items. Nothing here is released, so it
//! may change at any time.

use std::time::Duration;

pub use crate::base::collect::CollectTree;
pub use crate::base::go::json::{OptionalTime, OrNull, UnixSeconds, parse_go_time};
pub use crate::base::logfmt_parser::{FieldPair, parse_logfmt};
pub use crate::base::numbers::{format_short_number, format_whole_percent, parse_number};
pub use crate::base::table::{Mark, Table, TableCell};
use crate::base::time::DurationStyle;
pub use crate::dskit::ring::partition_json::{PartitionStateJson, parse_partition_state};
pub use crate::loki::limits::stream_share;
pub use crate::loki::load::{LoadChange, key_shares, sample_keys};
pub use crate::loki::query_retry::{DEFAULT_TRIES, retry_window};
pub use crate::sim::clients::gateway::{GATEWAY_REPLACEMENT_TIME, GatewayState};
pub use crate::sim::clients::requests::QUERY_TIMEOUT;
pub use crate::sim::clients::service::StaleEndpoint;
pub use crate::sim::clients::traced::{IngesterOutcome, TracedRequest};
pub use crate::sim::endpoints::process_metrics::{MetricState, ProcessMetrics, RingMembers};
pub use crate::sim::experiment::convergence::spread::{Arrival, trace_update};
pub use crate::sim::experiment::request_meter::{FailedRequests, RequestMeter};
pub use crate::sim::experiment::swarm::changes::{generate_run, run_with_line_checks};
use crate::sim::experiment::{ScenarioReport, catalog};
pub use crate::sim::kubernetes::supervision::{EVICTION_TIME, RESTART_DELAY, Repair};
pub use crate::sim::lines::account::{LineAccount, LineSpan, Outcome};
pub use crate::sim::lines::fate::{
    CLIENT_PATIENCE_SECS, Cause, CopyPlace, Fate, LineCopy, LineState, Refusal,
};
pub use crate::sim::lines::phase::IngesterPhase;
pub use crate::sim::lines::queries::QueryPlan;
pub use crate::sim::lines::shares::{LineGap, LineShares};
pub use crate::sim::lines::watcher::LineWatcher;
pub use crate::sim::network::dns::DnsAnswer;
pub use crate::sim::scenario::cost::MAX_WORK_PER_EVENT;
pub use crate::sim::spec::RunSpec;
pub use crate::sim::spec::change::{Change, ObjectStoreFault, PodSettings, gateway_name};
pub use crate::sim::spec::condition::{LineCondition, RunCondition, RunExpectation};
pub use crate::sim::spec::hosting::{Folders, Lifetime, Supervisor};
pub use crate::sim::spec::settings::{ChunkStorage, IndexIntervals, Omission, RunSettings};
pub use crate::sim::spec::step::{RunAction, RunStep};
pub use crate::sim::trace::{
    LogTopic, MessageContent, Peer, ProcessChange, Trace, TraceEvent, TraceKind, TracedMessage,
};
use crate::sim::{Pod, Process, Simulation, SimulationError, Timeline};

pub mod sort {
    pub use crate::base::sort::{by, by_cached_key, by_key};
}

/// Capitalizes the first letter if it is ASCII. Unicode case tables would add 6 kB to a figure's WASM module.
pub fn capitalize_ascii(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// The age of a heartbeat, such as `75 s`. Only whole seconds count, because a ring's timestamps have no others.
pub fn format_heartbeat_age(age: Duration) -> String {
    DurationStyle::Elapsed.format(Duration::from_secs(age.as_secs()))
}

impl RunSpec {
    /// Like [`catalog::find`], for scenarios of any version.
    #[inline]
    pub fn built_in(name: &str) -> Option<Self> {
        let mut files = catalog::all_groups().flat_map(|(_, files)| files);
        Self::parse(files.find(|(candidate, _)| *candidate == name)?.1).ok()
    }

    /// Like [`catalog::names`], for scenarios of any version.
    pub fn built_in_names() -> impl Iterator<Item = &'static str> {
        catalog::all_groups().flat_map(|(_, files)| files).map(|(name, _)| *name)
    }

    /// Like [`catalog::groups`], for scenarios of any version.
    pub fn built_in_groups() -> impl Iterator<Item = (&'static str, Vec<Self>)> {
        let parse = |(_, text): &(&str, &str)| Self::parse(text).ok();
        catalog::all_groups().map(move |(heading, files)| (heading, files.iter().filter_map(parse).collect()))
    }

    /// Whether this is a built-in scenario, unchanged except for its seed.
    #[inline]
    pub fn is_built_in(&self) -> bool {
        Self::built_in(&self.name).is_some_and(|mut built_in| {
            built_in.seed = self.seed;
            built_in == *self
        })
    }

    /// Like [`Simulation::from_scenario`].
    pub fn start(&self) -> Result<Simulation, SimulationError> {
        Simulation::from_spec(self)
    }

    /// Like [`ScenarioReport::run`].
    pub fn run(&self) -> Result<ScenarioReport, SimulationError> {
        ScenarioReport::run_spec(self)
    }

    /// Like [`Timeline::new`].
    #[inline]
    pub fn into_timeline(self) -> Result<Timeline, SimulationError> {
        Timeline::from_spec(self)
    }

    /// What reproduces a timeline, with its current steps.
    pub fn of(timeline: &Timeline) -> &Self {
        &timeline.spec
    }
}

/// Like [`Simulation::commands`].
pub fn run_steps(simulation: &Simulation) -> &[RunStep] {
    &simulation.steps
}

pub const fn run_settings(simulation: &Simulation) -> RunSettings {
    simulation.world.settings
}

/// `None` if the cluster has no object store.
pub fn object_store_fault(simulation: &Simulation) -> Option<ObjectStoreFault> {
    simulation.world.settings.chunks.is_shared().then_some(simulation.world.faults.object_store)
}

/// How late a pod's ingester responds.
pub fn response_delay(simulation: &Simulation, pod: u32) -> Duration {
    simulation.world.faults.delay(pod)
}

/// Whether an ingester refuses pushes because its disk is full.
pub fn is_throttled(process: &Process) -> bool {
    process.is_throttled
}

/// Whether an ingester is in the flush of its shutdown.
pub fn is_in_final_flush(process: &Process) -> bool {
    process.final_flush.is_some()
}

/// Whether a pod's node is being drained.
pub const fn is_cordoned(pod: &Pod) -> bool {
    pod.supervision.is_cordoned
}
