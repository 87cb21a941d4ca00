//! What a command does, independent of the platform.

use serde::{Deserialize, Serialize};

use crate::platform::{is_valid_address, is_valid_namespace, is_valid_pod_name, safe_name_or};

/// What a command finds out. Only `Forget`, `Restart`, `Replace` and `OrphanPods` change anything.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    ListPods,
    /// Lists the pods of all namespaces.
    ListAllPods,
    ListIngesters,
    /// Finds the pod that has the command's address.
    FindAddress,
    /// Finds Loki's pods in all namespaces.
    FindLokis,
    ListConfigVersions,
    ListStatefulSets,
    ListServices,
    ListEndpoints,
    ListAllEndpoints,
    ListNetworkPolicies,
    ListNodes,
    ListVolumes,
    ListStorageClasses,
    ListEvents,
    /// Shows the CPU and memory that each pod uses.
    ListUsage,

    /// Shows a pod's state, and how it last ended.
    Describe,
    /// Shows a pod's node and address.
    Locate,
    Usage,
    MemoryLimit,
    DiskSpace,

    RecentLines,
    /// Shows the end of the log of a pod's previous run.
    LastLines,
    FirstErrors,
    ClusterLabelLines,
    ConflictLines,
    FlushLines,
    HeartbeatLines,
    InstanceLines,
    PartitionLines,
    StarvationLines,
    TokenLines,
    /// Searches the recent logs of all pods.
    FailedPushes,
    RejectedPushes,

    Ring,
    Ready,
    Memberlist,
    MemberNames,
    Config,
    ClusterLabel,
    Heartbeats,
    IngesterHeartbeats,
    ReplicationFactor,
    Stores,

    /// Fetches the ring of every pod. The output can be pasted into Ringside unchanged.
    AllRings,
    /// The same, because the rings that were given are out of date.
    AllRingsAgain,
    AllClusterLabels,
    AllZones,

    /// Lists a pod's network interfaces.
    Interfaces,
    /// Resolves the name in `join_members` from a pod.
    ResolveJoinName,
    /// Resolves a name that always exists from a pod.
    ResolveAnyName,
    /// Connects to the command's address and port from a pod.
    ConnectFromPod,
    /// Connects to the command's address and port from where the command is run.
    Connect,

    /// Removes the command's instance from the ingester ring, through the command's pod or address.
    Forget,
    Restart,
    /// Restarts a pod that hangs, without waiting for long.
    Replace,
    /// Deletes StatefulSets, and leaves their pods running.
    OrphanPods,
}

impl Action {
    /// Where to look, for a platform that has no command for this. Completes a step such as "See why loki-0
    /// isn’t coming back: …". `None` if such a step is clear without it.
    pub const fn in_words(self) -> Option<&'static str> {
        match self {
            Self::Describe => Some("look at its state, and at how it last ended"),
            Self::Usage => Some("look at its CPU and memory"),
            Self::RecentLines => Some("read the end of its log"),
            Self::LastLines => Some("read the last lines before it stopped"),
            Self::ConflictLines => Some("search the logs for “Conflicting address”"),
            Self::InstanceLines => Some("search its log for “instance=”"),
            Self::FlushLines => Some("search its log for “failed to flush”"),
            Self::TokenLines => Some("search its log for “token”"),
            Self::FailedPushes => Some("search them for “push (500)”"),
            Self::RejectedPushes => Some("search the logs for “write operation failed”"),
            _ => None,
        }
    }
}

/// An action and what it applies to. The names come from the user's input, so the setters ignore anything
/// that isn't a valid name. The command then shows a word such as `POD`, for the user to replace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Command {
    pub action: Action,
    pub(super) pod: Option<String>,
    pub(super) container: Option<String>,
    pub(super) namespace: Option<String>,
    pub(super) address: Option<String>,
    pub(super) port: Option<u16>,
    pub(super) instance: Option<String>,
    pub(super) workloads: Vec<String>,
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self {
            action,
            pod: None,
            container: None,
            namespace: None,
            address: None,
            port: None,
            instance: None,
            workloads: Vec::new(),
        }
    }
}

impl Action {
    /// This action, for one pod or container.
    pub fn on(self, pod: &str) -> Command {
        Command::from(self).with_pod(pod)
    }

    /// This action, for a host with or without a port.
    pub fn at(self, address: &str) -> Command {
        Command::from(self).with_address(address)
    }
}

impl Command {
    pub fn with_pod(self, pod: &str) -> Self {
        Self { pod: valid(pod, is_valid_pod_name), ..self }
    }

    pub fn with_container(self, container: &str) -> Self {
        Self { container: valid(container, is_valid_pod_name), ..self }
    }

    /// Overrides the environment's namespace.
    pub fn with_namespace(self, namespace: &str) -> Self {
        Self { namespace: valid(namespace, is_valid_namespace), ..self }
    }

    pub fn with_address(self, address: &str) -> Self {
        Self { address: valid(address, is_valid_address), ..self }
    }

    pub const fn port(&self) -> Option<u16> {
        self.port
    }

    pub fn with_port(self, port: Option<u16>) -> Self {
        Self { port, ..self }
    }

    /// Sets the ID of a ring entry.
    pub fn with_instance(self, id: &str) -> Self {
        Self { instance: valid(id, is_valid_pod_name), ..self }
    }

    /// Sets the names of StatefulSets.
    pub fn with_workloads<'n>(self, names: impl Iterator<Item = &'n str>) -> Self {
        Self { workloads: names.map(|name| safe_name_or(name, "NAME").to_owned()).collect(), ..self }
    }
}

fn valid(name: &str, is_valid: fn(&str) -> bool) -> Option<String> {
    is_valid(name).then(|| name.to_owned())
}
