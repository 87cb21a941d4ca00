//! What the inputs add to a runbook: names, finished steps, and cases that are proven or ruled out.

use std::collections::BTreeSet;

use ringside_cluster::command::{CommandTarget, Environment};
use ringside_config::{ConfigReport, ConfigValue, ValueOrigin};
use ringside_finding::NextStep;
use serde::{Deserialize, Serialize};

/// A possible cause of a fault. A runbook has the steps for it, and `symptoms.json` what speaks for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Case {
    Down,
    Memory,
    SeveralOutOfMemory,
    /// A pod that crashes is older than the template of its StatefulSet.
    Outdated,
    /// The pod is back, or Kubernetes has replaced it, so only the reason is left to find.
    Restarted,
    /// No ring has an ingester that is down.
    AllActive,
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
    /// Whether it crashes, and a rollout has yet to replace it.
    pub is_outdated: bool,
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
    /// The advice that the user's files follow already.
    pub followed: BTreeSet<Advice>,
}

/// A setting that a step tells the user to change. Without a value, any but Loki's default will do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Advice {
    pub(crate) key: &'static str,
    pub(crate) value: Option<&'static str>,
}

impl Advice {
    pub(crate) fn is_followed_by(self, config: &ConfigReport) -> bool {
        config.get(self.key).is_some_and(|setting| match self.value {
            _ if setting.origin == ValueOrigin::Default || setting.value == ConfigValue::Unknown => false,
            Some(value) => setting.value.to_string() == value,
            None => !setting.is_default(),
        })
    }
}

impl Evidence {
    pub(crate) fn prove_restart(&mut self) {
        self.proven.insert(Case::Restarted);
        self.ruled_out.extend([Case::Down, Case::Gone, Case::Single, Case::Foreign]);
    }
}

impl From<Environment> for Evidence {
    fn from(environment: Environment) -> Self {
        Self { environment, ..Self::default() }
    }
}
