//! A pod as Kubernetes or Docker lists it.

use crate::cluster::platform::{Platform, PlatformCli};

/// The status of a Kubernetes pod or a Docker container.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ListedPod {
    pub name: String,
    /// Why the pod isn't running, in the terms of Kubernetes or Docker, such as `CrashLoopBackOff`; `None` if
    /// it is running. A running pod may still be hung, or its node may be gone.
    pub is_down: Option<String>,
    /// Whether the pod is running but not ready.
    pub is_unready: bool,
    /// For a pod that is running again, why it last terminated, such as `OOMKilled`.
    pub ended: Option<String>,
    /// If the pod was restarted within the last hour, how long ago: `5m`.
    pub restarted: Option<String>,
    /// Whether the pod was killed because its liveness probe failed.
    pub is_killed_by_probe: bool,
    /// The container that is or was down, if the pod has several.
    pub container: Option<String>,
    /// The pod's IP address, if the output has it.
    pub ip: Option<String>,
    /// Whether the status comes from `kubectl describe`, which has more detail than a list.
    pub is_described: bool,
    /// The platform that the pod runs on.
    pub place: Platform,
}

impl ListedPod {
    /// The pod's platform. Without a command in the input, the CLI is assumed to be kubectl.
    pub fn platform(&self) -> Platform {
        Platform { tool: Some(self.cli()), ..self.place.clone() }
    }

    /// The CLI that listed the pod.
    pub fn cli(&self) -> PlatformCli {
        self.place.tool.unwrap_or_default()
    }

    /// Whether the pod is running again after it was down.
    pub fn has_restarted(&self) -> bool {
        self.ended.is_some() || self.restarted.is_some()
    }
}
