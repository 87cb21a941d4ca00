//! The warning that goes above all fixes, because deploying any of them is an upgrade.

use ringside_cluster::facts::ClusterFacts;
use serde::{Deserialize, Serialize};

use crate::rules::cluster::check_manifests;
use crate::{ConfigFinding, ConfigReport};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpgradeLoss {
    pub what: String,
    pub why: String,
    pub advice: String,
    /// Whether another finding stops Loki or its requests.
    pub is_loki_stopped: bool,
}

impl UpgradeLoss {
    pub fn of_reports(reports: &[&ConfigReport]) -> Option<Self> {
        let is_loki_stopped = reports.iter().any(|report| report.stopping_finding().is_some());
        reports.iter().find_map(|report| Self::find(&report.findings, is_loki_stopped))
    }

    pub fn of_manifests(facts: &ClusterFacts) -> Option<Self> {
        Self::find(&check_manifests(facts), facts.stopped_by.is_some())
    }

    fn find(findings: &[ConfigFinding], is_loki_stopped: bool) -> Option<Self> {
        let ConfigFinding { what, why, advice, .. } = findings.iter().find(|it| is_upgrade_loss(it))?.clone();
        Some(Self { what, why, advice, is_loki_stopped })
    }
}

pub fn is_upgrade_loss(finding: &ConfigFinding) -> bool {
    finding.rule == "RESTART-LOSS"
}
