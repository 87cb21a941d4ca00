//! The settings that say where Loki's folders are, and what restarts its process.

use serde::{Deserialize, Serialize};

/// What a folder ends with, from the shortest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Lifetime {
    /// Any exit empties it, like Docker's tmpfs.
    Process,
    /// The container's own files. Kubernetes makes a new container for each start, and Docker only for an upgrade.
    Container,
    /// An emptyDir. It outlasts a crash, but not the pod's replacement or an outage of its node.
    Pod,
    /// A folder of the machine, which stays behind if the pod moves.
    Node,
    /// A volume that follows its pod.
    Claim,
}

/// The lifetimes of an ingester's folders.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Folders {
    /// It also has the tokens file.
    pub wal: Lifetime,
    /// Omitted with an object store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chunks: Option<Lifetime>,
    /// That of the index which isn't uploaded yet. Omitted unless it ends before the WAL's folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub index: Option<Lifetime>,
}

/// What starts a Loki that has died.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Supervisor {
    /// The kubelet restarts the container. The pod of a silent node waits for that node.
    StatefulSet,
    /// It also replaces the pod of a silent node, unless a volume holds it there.
    Deployment,
    /// A Deployment whose upgrade starts the new pod first. The run stops the old one first, and says so.
    RollingDeployment,
    /// Docker's `always` or `unless-stopped`, or a service manager.
    Always,
    /// Docker's `on-failure`, which doesn't cover a restart of the machine.
    OnFailure,
    Never,
}

impl Lifetime {
    /// Whether it outlasts an upgrade.
    pub fn is_persistent(self) -> bool {
        self >= Self::Node
    }
}

impl Folders {
    pub(crate) fn are_persistent(self) -> bool {
        self.wal.is_persistent() && self.chunks.is_none_or(Lifetime::is_persistent)
    }

    pub fn has(self, lifetime: Lifetime) -> bool {
        self.wal == lifetime || self.chunks == Some(lifetime)
    }
}

impl Supervisor {
    pub const fn is_kubernetes(self) -> bool {
        matches!(self, Self::StatefulSet) || self.is_deployment()
    }

    pub const fn is_deployment(self) -> bool {
        matches!(self, Self::Deployment | Self::RollingDeployment)
    }
}
