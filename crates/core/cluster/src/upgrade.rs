//! What Kubernetes shows about the replacement of pods with those of a new template.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// It only has the names of pods, so that no label is saved. It is empty if no workload is being updated.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Upgrade {
    /// Whether an updating workload has lately created or deleted a pod.
    pub is_progressing: bool,
    /// The pods of updating workloads that have the new template.
    pub new: BTreeSet<String>,
    /// Those that are yet to be replaced.
    pub old: BTreeSet<String>,
    /// The pods that are shutting down, and aren't overdue.
    pub leaving: BTreeSet<String>,
    /// The pods that are starting and aren't overdue, or have only just become Ready.
    pub starting: BTreeSet<String>,
    /// `serve` adds this, because its page gets no logs.
    pub error: Option<StartError>,
}

/// What the log of a new pod says about its exit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StartError {
    pub title: String,
    pub check: String,
    pub fix: String,
}
