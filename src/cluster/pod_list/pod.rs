//! A pod as Kubernetes or Docker lists it.

use crate::cluster::platform::{Place, Tool};

/// A pod, as Kubernetes sees it, or a container, as Docker does.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ListedPod {
    pub name: String,
    /// Why it isn't running, in a word of Kubernetes or Docker such as `CrashLoopBackOff`. A running pod may still be hung, or its
    /// node may be gone.
    pub is_down: Option<String>,
    /// Whether it runs and is not ready.
    pub is_unready: bool,
    /// If it runs again, what ended it before, in such a word.
    pub ended: Option<String>,
    /// If it was restarted within the last hour, how long ago: `5m`.
    pub restarted: Option<String>,
    /// Whether its liveness probe killed it.
    pub is_killed_by_probe: bool,
    /// Which of its containers is or was down, if it has several.
    pub container: Option<String>,
    /// Its address, if that was shown.
    pub ip: Option<String>,
    /// Whether it was described, which says more than a list.
    pub is_described: bool,
    /// Where it runs.
    pub place: Place,
}

impl ListedPod {
    /// Where it runs. Without a command, a list of pods is from kubectl.
    pub fn place(&self) -> Place {
        Place { tool: Some(self.tool()), ..self.place.clone() }
    }

    /// The program that shows it.
    pub fn tool(&self) -> Tool {
        self.place.tool.unwrap_or_default()
    }

    /// Whether it runs again after it was down.
    pub fn is_back(&self) -> bool {
        self.ended.is_some() || self.restarted.is_some()
    }
}
