//! What the inputs add to a runbook: names, finished steps, and cases that are proven or ruled out.

use std::collections::BTreeSet;

use ringside_cluster::command::{CommandTarget, Environment};
use ringside_finding::NextStep;
use serde::{Deserialize, Serialize};

/// A possible cause of a fault. A runbook has the steps for it, and `symptoms.json` what speaks for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Case {
    Down,
    Memory,
    Gone,
    Split,
    Single,
    Foreign,
    Zones,

    InMemory,
    Replaying,
    Stopped,

    Dns,
    Name,
    Unlisted,
    Network,
    Label,
    Blocked,
    NotListening,

    Ipv4,
    Ipv6,
    Early,

    NoStore,
    NoLeader,
    StoreDown,
    StoreAddress,
    StoreBlocked,
}

/// The output of a step, which the doctor can read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Output {
    Ring,
    Pods,
    Config,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AffectedPod {
    pub name: String,
    /// Whether it is known to be scaled away.
    pub is_gone: bool,
    pub ran_out_of_memory: bool,
    /// What its status calls for, if that says more than the runbook.
    pub step: Option<NextStep>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Evidence {
    pub environment: Environment,
    /// The pod that logged the error or served the ring.
    pub pod: Option<String>,
    /// The address at which that pod was reached.
    pub pod_address: Option<String>,
    /// The other process that the error names.
    pub peer: CommandTarget,
    /// The name in the join list that DNS couldn't resolve.
    pub join_name: Option<String>,
    pub affected: Vec<AffectedPod>,
    pub given: BTreeSet<Output>,
    pub proven: BTreeSet<Case>,
    pub ruled_out: BTreeSet<Case>,
}

impl From<Environment> for Evidence {
    fn from(environment: Environment) -> Self {
        Self { environment, ..Self::default() }
    }
}
