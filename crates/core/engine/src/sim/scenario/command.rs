//! The commands of a scenario.

use serde::{Deserialize, Serialize};

use super::pod_settings::PodSettings;
use super::{ScenarioError, ingester, one, to_scenario_error, yes};
use crate::base::json;
use crate::sim::GoDuration;

/// An action on the cluster, such as a fault or a request. Those from `lose_disk` on need version 2.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Command {
    /// Sends SIGKILL to a pod's process. The host stays up and refuses connections, unless `dark` is set.
    Kill {
        /// A pod name, `zone:NAME` or `group:NAME`. Other commands also accept these selectors, wherever
        /// several pods make sense.
        pod: String,
        /// Whether the host silently drops all packets from then on, as when a machine is gone.
        #[serde(default)]
        dark: bool,
    },
    /// Sends SIGTERM to a pod's process, and SIGKILL when the grace period ends.
    Terminate { pod: String },
    /// Starts pods that are down. A single pod can be given a new name or address.
    Start {
        pod: String,
        /// A new name, as a Deployment's pod would get.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        rename: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<String>,
    },
    /// Pauses a process, as SIGSTOP, a long garbage collection or CPU starvation would. Its kernel keeps
    /// running.
    Pause { pod: String },
    /// Resumes a paused process.
    Resume { pod: String },
    /// Moves a pod's clock forwards or backwards in one step.
    Clock {
        pod: String,
        /// The step in milliseconds. A negative step sets the clock back.
        step_ms: i64,
    },
    /// Splits the network into parts that can't reach each other. Each part lists pod names, `zone:NAME` or
    /// `group:NAME`. Unlisted pods belong to the first part.
    Partition { parts: Vec<Vec<String>> },
    /// Drops all traffic in one direction.
    Cut { from: String, to: String },
    /// Delays all traffic in one direction.
    Clog { from: String, to: String, delay: GoDuration },
    /// Drops a share of the traffic in one direction, if that exceeds the whole network's loss. 0 removes the
    /// link's loss.
    LinkLoss {
        from: String,
        to: String,
        /// Lost segments per million.
        millionths: u32,
    },
    /// Heals one direction of a link: removes its cut, delay and loss. Partitions stay.
    Mend { from: String, to: String },
    /// Blocks a pod's memberlist port, like a network policy does, or opens it again.
    BlockPort {
        pod: String,
        #[serde(default = "yes", skip_serializing_if = "is_true")]
        blocked: bool,
    },
    /// Sets the share of segments that the whole network loses.
    Loss {
        /// Lost segments per million.
        millionths: u32,
    },
    /// Removes every partition, cut, delay, lossy link and blocked port, and resets the loss to the
    /// configured value.
    Heal {},
    /// Drops a message in flight: a packet, or the request or reply of a full state exchange.
    Drop {
        /// The message's ID. All messages are numbered from 0.
        message: u64,
    },
    /// Delays a message in flight.
    Delay {
        /// The message's ID. All messages are numbered from 0.
        message: u64,
        /// The extra delay.
        by: GoDuration,
    },
    /// Changes network settings, as in `options.network`. Omitted fields stay unchanged, except that one
    /// latency bound moves if the other would cross it.
    Network {
        /// The minimum one-way latency.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_min: Option<GoDuration>,
        /// The maximum one-way latency.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_max: Option<GoDuration>,
        /// The extra one-way latency between zones.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        latency_between_zones: Option<GoDuration>,
        /// The share of packets that arrive twice, in millionths.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        duplication: Option<u32>,
    },
    /// Changes workload settings. Omitted fields stay unchanged.
    Workload(WorkloadChange),
    /// Takes the name server down, or brings it back.
    Dns { down: bool },
    /// Takes the central store down, or brings it back.
    Store { down: bool },
    /// Fills a pod's disk, or frees it. Within 10 seconds, an ingester with a WAL refuses pushes, or takes them again.
    Disk { pod: String, full: bool },
    /// Sets how long the replay of the write-ahead log takes at the pod's next start. `takes` is that
    /// duration.
    WalReplay { pod: String, takes: GoDuration },
    /// Sets how long a pod's next process takes to start. Later processes use `deployment.init` again.
    Init {
        pod: String,
        /// The time until memberlist starts.
        takes: GoDuration,
        /// The time from the start of memberlist to the first module.
        modules: GoDuration,
    },
    /// Sets a pod's `final_sleep` to the duration `takes`, effective from its next start.
    FinalSleep { pod: String, takes: GoDuration },
    /// Sets the addresses that a pod's memberlist binds to and advertises at its next start.
    Bind {
        pod: String,
        /// `bind_addr`. If empty, the pod's own address is used.
        #[serde(default)]
        bind: String,
        /// `advertise_addr`. If empty, the pod's own address is used.
        #[serde(default)]
        advertise: String,
        /// Whether another process already uses the port.
        #[serde(default)]
        taken: bool,
    },
    /// Removes the instance `id` from a ring, like the Forget button on the `/ring` endpoint of the pod
    /// `via`.
    Forget {
        via: String,
        #[serde(default = "ingester")]
        ring: String,
        id: String,
    },
    /// Sends one push to the distributor in the pod `via`.
    Push {
        via: String,
        labels: String,
        #[serde(default = "one")]
        lines: u64,
    },
    /// Sends one query to the querier in the pod `via`.
    Query { via: String },
    /// Requests `/ready`, which starts an ingester's `min_ready_duration`.
    Ready { pod: String },
    /// Restarts a group's pods one at a time, starting with the last, and waits for each to be ready.
    Rollout { group: String },
    /// Restarts groups as Grafana's rollout operator does with the `OnDelete` strategy. Within a group,
    /// several pods restart at once, starting with the first. The next group begins when all pods are ready.
    OperatorRollout {
        groups: Vec<String>,
        /// How many pods of a group may be unavailable at once. By default a third, as in Loki's Helm chart.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        max_unavailable: Option<usize>,
    },
    /// Starts or stops pods until a group has `count` of them. The pods with the highest ordinals are the
    /// ones that stop.
    Scale { group: String, count: usize },
    /// Destroys a pod's disk, with its WAL, its tokens file, the index that it hasn't uploaded, and any chunks that
    /// it keeps there. A running process is killed with it.
    LoseDisk { pod: String },
    /// Flushes an ingester's chunks, but not their index (`POST /flush`). That takes `ingester.flush_duration`.
    Flush { pod: String },
    /// Makes an ingester flush and leave the ring at its next SIGTERM (`POST /ingester/prepare_shutdown`).
    PrepareShutdown { pod: String },
    /// Makes an ingester leave the ring while its process keeps running
    /// (`POST /ingester/shutdown?terminate=false`).
    Shutdown {
        pod: String,
        #[serde(default = "yes")]
        flush: bool,
        #[serde(default)]
        delete_ring_tokens: bool,
    },
    /// Changes a pod's settings from its next start. With `group:NAME`, pods that the group gains later also
    /// get them.
    Configure { pod: String, set: PodSettings },
    /// Skips a wait in a cluster in which nothing happens. Log lines arrive, are flushed and get their index as in
    /// that time, but the run's clock and gossip don't advance.
    Skip { time: GoDuration },
    /// Makes the object store fail, or lets it recover.
    ObjectStore { fails: ObjectStoreFault },
    /// Makes an ingester respond to pushes and queries this much later, while its heartbeats stay on time. A delay
    /// of `0s` ends that.
    Slow { pod: String, delay: GoDuration },
    /// Leaves a killed pod to its restart policy, and brings its machine back. `settings.supervisor` decides whether
    /// Loki starts.
    Recover { pod: String },
    /// Closes a pod's node to new pods, as a drain does. Its successor starts on another node, or waits for `start`
    /// if it is pinned.
    Cordon { pod: String },
    /// Stops a pod, and starts it again once it has ended. Kubernetes replaces the pod, and Docker keeps the container.
    Restart { pod: String },
    /// Takes the node of a gateway pod away, or brings it back. `index` counts from 0, up to `settings.gateways`.
    /// Kubernetes notices the loss after 50 seconds, and replaces the pod 300 seconds later.
    Gateway { index: u8, lost: bool },
}

/// Changes to the settings in `options.workload`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct WorkloadChange {
    /// The push rate, in total over all distributors.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pushes_per_second: Option<u32>,
    /// The query rate, in total over all queriers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queries_per_second: Option<u32>,
    /// How many streams there are.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub streams: Option<u32>,
    /// Streams in one push.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub streams_per_push: Option<u32>,
    /// Lines in each stream of a push.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lines_per_stream: Option<u32>,
    /// How unevenly pushes are spread over streams.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub skew: Option<u32>,
    /// How many shards a pushed stream is split into.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shards: Option<u32>,
}

/// The requests that the object store fails.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ObjectStoreFault {
    /// The object store works.
    #[default]
    Nothing,
    /// Flushes and uploads of the index fail.
    Writes,
    /// Reads also fail, so queries lack the flushed lines.
    Everything,
}

impl Command {
    /// Parses a command as it appears in a step, such as `{"kill": {"pod": "loki-1"}}`.
    #[inline]
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        json::parse(json).map_err(|error| to_scenario_error("command", error))
    }

    /// The oldest version of the format that has this command.
    pub(crate) const fn version(&self) -> u64 {
        match self {
            Self::LoseDisk { .. }
            | Self::Flush { .. }
            | Self::PrepareShutdown { .. }
            | Self::Shutdown { .. }
            | Self::Configure { .. }
            | Self::Skip { .. }
            | Self::ObjectStore { .. }
            | Self::Slow { .. }
            | Self::Recover { .. }
            | Self::Cordon { .. }
            | Self::Restart { .. }
            | Self::Gateway { .. } => 2,
            _ => 1,
        }
    }
}

/// A Deployment's pods have random names, so these only follow the pattern of the other pods.
pub fn gateway_name(index: u8) -> String {
    format!("loki-gateway-{index}")
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks like this")]
const fn is_true(value: &bool) -> bool {
    *value
}
