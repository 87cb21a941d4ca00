//! The commands of a run that `Command` doesn't have.

use serde::{Deserialize, Serialize};

use super::extended::Extension;
use crate::base::text::format_list;
use crate::base::time::DurationStyle;
use crate::sim::scenario::yes;
use crate::sim::{CommandError, GoDuration};

/// A Deployment's pods have random names, so these only follow the pattern of the other pods.
pub fn gateway_name(index: u8) -> String {
    format!("loki-gateway-{index}")
}

/// More commands, which need version 2. `pod` is a pod name, `zone:NAME` or `group:NAME`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Change {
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

impl Extension for Change {
    const NAMES: &[&str] = &[
        "lose_disk",
        "flush",
        "prepare_shutdown",
        "shutdown",
        "configure",
        "skip",
        "object_store",
        "slow",
        "recover",
        "cordon",
        "restart",
        "gateway",
    ];
}

/// Settings in which a pod differs from `options`. Omitted fields stay unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct PodSettings {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replication_factor: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone_awareness_enabled: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat_timeout: Option<GoDuration>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flush_on_shutdown: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unregister_on_shutdown: Option<bool>,
    /// A pod that gains or loses its volume starts with an empty disk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub volume: Option<bool>,
    /// The next process finds the WAL's folder empty, because its path has changed or it isn't used.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub new_wal_folder: bool,
    /// The same for the chunks' folder.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub new_chunk_folder: bool,
    /// The tokens with which one ingester joins the ring. If the ring still has its entry, it keeps those tokens.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tokens: Option<Vec<u32>>,
}

impl Change {
    /// The pod name, `zone:NAME` or `group:NAME`. It is empty if the change is about no pod.
    pub fn selector(&self) -> &str {
        match self {
            Self::LoseDisk { pod }
            | Self::Flush { pod }
            | Self::PrepareShutdown { pod }
            | Self::Shutdown { pod, .. }
            | Self::Configure { pod, .. }
            | Self::Recover { pod }
            | Self::Cordon { pod }
            | Self::Restart { pod }
            | Self::Slow { pod, .. } => pod,
            Self::Skip { .. } | Self::ObjectStore { .. } | Self::Gateway { .. } => "",
        }
    }

    pub const fn is_harmful(&self) -> bool {
        match self {
            Self::LoseDisk { .. } | Self::Shutdown { .. } | Self::Restart { .. } => true,
            Self::ObjectStore { fails } => !matches!(fails, ObjectStoreFault::Nothing),
            Self::Gateway { lost, .. } => *lost,
            Self::Slow { delay, .. } => !delay.0.is_zero(),
            _ => false,
        }
    }

    /// A short description, for the journal and for lists of steps.
    pub fn describe(&self) -> String {
        let pods = match self.selector().split_once(':') {
            Some((kind @ ("zone" | "group"), name)) => format!("each pod of {kind} {name}"),
            _ => self.selector().to_owned(),
        };
        match self {
            Self::LoseDisk { .. } => format!("{pods} loses its disk"),
            Self::Flush { .. } => format!("{pods} flushes its chunks"),
            Self::PrepareShutdown { .. } => format!("{pods} is prepared for shutdown"),
            Self::Shutdown { flush: true, .. } => format!("{pods} flushes and leaves the ring"),
            Self::Shutdown { flush: false, .. } => format!("{pods} leaves the ring without a flush"),
            Self::Configure { set, .. } => format!("{pods} gets {} from its next start", set.describe()),
            Self::Skip { time } => format!("a wait of {} is skipped", DurationStyle::Words.format(time.0)),
            Self::ObjectStore { fails: ObjectStoreFault::Nothing } => "the object store recovers".into(),
            Self::ObjectStore { fails: ObjectStoreFault::Writes } => "the object store refuses writes".into(),
            Self::ObjectStore { fails: ObjectStoreFault::Everything } => "the object store goes down".into(),
            Self::Recover { .. } => format!("{pods} is left to its restart policy"),
            Self::Restart { .. } => format!("{pods} restarts"),
            Self::Gateway { index, lost: true } => format!("the node of {} is lost", gateway_name(*index)),
            Self::Gateway { index, lost: false } => format!("the node of {} is back", gateway_name(*index)),
            Self::Cordon { .. } => format!("the node of {pods} is cordoned"),
            Self::Slow { delay: GoDuration::ZERO, .. } => format!("{pods} responds on time again"),
            Self::Slow { delay, .. } => format!("{pods} responds {delay} late"),
        }
    }
}

impl PodSettings {
    /// These settings, and those of `earlier` where these have none.
    pub fn or(self, earlier: Self) -> Self {
        Self {
            replication_factor: self.replication_factor.or(earlier.replication_factor),
            zone: self.zone.or(earlier.zone),
            zone_awareness_enabled: self.zone_awareness_enabled.or(earlier.zone_awareness_enabled),
            heartbeat_timeout: self.heartbeat_timeout.or(earlier.heartbeat_timeout),
            flush_on_shutdown: self.flush_on_shutdown.or(earlier.flush_on_shutdown),
            unregister_on_shutdown: self.unregister_on_shutdown.or(earlier.unregister_on_shutdown),
            volume: self.volume.or(earlier.volume),
            new_wal_folder: self.new_wal_folder || earlier.new_wal_folder,
            new_chunk_folder: self.new_chunk_folder || earlier.new_chunk_folder,
            tokens: self.tokens.or(earlier.tokens),
        }
    }

    /// The settings that differ from those of `earlier`.
    pub fn changed_since(self, earlier: &Self) -> Self {
        fn changed<T: PartialEq>(value: Option<T>, earlier: Option<&T>) -> Option<T> {
            value.filter(|value| Some(value) != earlier)
        }

        Self {
            replication_factor: changed(self.replication_factor, earlier.replication_factor.as_ref()),
            zone: changed(self.zone, earlier.zone.as_ref()),
            zone_awareness_enabled: changed(
                self.zone_awareness_enabled,
                earlier.zone_awareness_enabled.as_ref(),
            ),
            heartbeat_timeout: changed(self.heartbeat_timeout, earlier.heartbeat_timeout.as_ref()),
            flush_on_shutdown: changed(self.flush_on_shutdown, earlier.flush_on_shutdown.as_ref()),
            unregister_on_shutdown: changed(
                self.unregister_on_shutdown,
                earlier.unregister_on_shutdown.as_ref(),
            ),
            volume: changed(self.volume, earlier.volume.as_ref()),
            new_wal_folder: self.new_wal_folder && !earlier.new_wal_folder,
            new_chunk_folder: self.new_chunk_folder && !earlier.new_chunk_folder,
            tokens: changed(self.tokens, earlier.tokens.as_ref()),
        }
    }

    pub(crate) fn check(&self) -> Result<(), CommandError> {
        let reject =
            |what, value, allowed: &str| Err(CommandError::Value { what, value, allowed: allowed.into() });
        if *self == Self::default() {
            return reject("set", "{}".into(), "at least one setting");
        }
        if let Some(factor @ (0 | 101..)) = self.replication_factor {
            return reject("replication_factor", factor.to_string(), "1 to 100");
        }
        if let Some(length @ 201..) = self.zone.as_ref().map(String::len) {
            return reject("zone", format!("a name of {length} bytes"), "at most 200 bytes");
        }
        if let Some(timeout) = self.heartbeat_timeout
            && timeout < GoDuration::millis(1)
        {
            return reject("heartbeat_timeout", timeout.to_string(), "at least 1ms");
        }
        if let Some(count @ (0 | 4097..)) = self.tokens.as_ref().map(Vec::len) {
            return reject("tokens", format!("a list of {count}"), "1 to 4096 tokens");
        }
        Ok(())
    }

    fn describe(&self) -> String {
        let switch = |name: &str, is_on: bool| format!("{name} {}", if is_on { "on" } else { "off" });
        let parts = [
            self.replication_factor.map(|factor| format!("replication factor {factor}")),
            self.zone.as_ref().map(|zone| format!("the zone “{zone}”")),
            self.zone_awareness_enabled.map(|is_on| switch("zone awareness", is_on)),
            self.heartbeat_timeout.map(|timeout| format!("a heartbeat timeout of {timeout}")),
            self.flush_on_shutdown.map(|is_on| switch("flush_on_shutdown", is_on)),
            self.unregister_on_shutdown.map(|is_on| switch("unregister_on_shutdown", is_on)),
            self.volume.map(|has_one| if has_one { "a volume" } else { "no volume" }.to_owned()),
            self.new_wal_folder.then(|| "an empty folder for its WAL".to_owned()),
            self.new_chunk_folder.then(|| "an empty folder for its chunks".to_owned()),
            self.tokens.is_some().then(|| "other tokens".to_owned()),
        ];
        format_list(&parts.into_iter().flatten().collect::<Vec<_>>())
    }
}
