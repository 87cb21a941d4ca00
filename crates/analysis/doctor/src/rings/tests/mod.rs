//! Tests the diagnosis against clusters whose true state is known: simulated ones, and recordings of real
//! ones.

mod ask_all;
mod assessment;
mod causes_and_times;
mod counters;
mod dead_ingesters;
mod failed_join;
mod fault_mixes;
mod inputs;
mod lookalikes;
mod partitions;
mod recorded;
mod shares;
mod simulated;
mod situations;
mod snapshots;
mod sources;
mod suggested_commands;
mod warnings;
mod whole_cases;
mod with_configs_and_logs;

use ringside_config::ConfigReport;

use super::conclusion::conclude;
use super::facts::background::PodCensus;
use super::facts::overview::ClusterEvidence;
use super::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict};
use crate::logs::LogReport;

/// The conclusion from these pages alone, with the settings that a test knows to be true.
pub(crate) fn diagnose(processes: &[ProcessEvidence], assumptions: &RingAssumptions) -> ClusterDiagnosis {
    diagnose_all(processes, assumptions, None, &[])
}

pub(crate) fn diagnose_all(
    processes: &[ProcessEvidence],
    assumptions: &RingAssumptions,
    log_report: Option<&LogReport>,
    configs: &[&ConfigReport],
) -> ClusterDiagnosis {
    let config_findings =
        configs.iter().flat_map(|config| config.findings.iter().map(|finding| config.weigh(finding)));
    let config_findings = config_findings.filter(|finding| finding.verdict == Verdict::Act);
    let evidence = ClusterEvidence::new(processes, assumptions, log_report)
        .with_background(PodCensus::default(), configs);
    conclude(&evidence, configs.len(), config_findings).diagnosis
}
