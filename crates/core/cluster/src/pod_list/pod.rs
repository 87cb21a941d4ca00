//! `ListedPod`: the status of a pod or container, as reported by Kubernetes or Docker.

use crate::platform::{Platform, PlatformCli};

/// The status of a Kubernetes pod or a Docker container.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ListedPod {
    pub name: String,
    /// Why the pod isn't running, in the terms of Kubernetes or Docker, such as `CrashLoopBackOff` or
    /// `Exited (137)`; `None` if it is running. A running pod may still be hung, or its node may be gone.
    pub is_down: Option<String>,
    /// Whether the pod is running but not ready.
    pub is_unready: bool,
    /// The last termination reason of a pod that is running again, such as `OOMKilled`.
    pub ended: Option<String>,
    /// The time since the last restart, such as `5m`, if the pod restarted within the last hour.
    pub restarted: Option<String>,
    /// Whether the pod was killed because its liveness probe failed.
    pub is_killed_by_probe: bool,
    /// The name of the container that is or was down. Only set if the pod has several containers.
    pub container: Option<String>,
    /// The pod's IP address, if the output has it.
    pub ip: Option<String>,
    /// Whether the status comes from `kubectl describe`, which has more detail than a list.
    pub is_described: bool,
    /// The platform that the pod runs on.
    pub place: Platform,
}

impl ListedPod {
    /// The pod's platform. The CLI defaults to kubectl if the input didn't include the command.
    pub fn platform(&self) -> Platform {
        Platform { tool: Some(self.cli()), ..self.place.clone() }
    }

    /// The CLI that listed the pod.
    pub fn cli(&self) -> PlatformCli {
        self.place.tool.unwrap_or_default()
    }

    pub const fn is_ready(&self) -> bool {
        self.is_down.is_none() && !self.is_unready
    }

    /// Whether the pod is running again after it was down.
    pub fn has_restarted(&self) -> bool {
        self.ended.is_some() || self.restarted.is_some()
    }
}
