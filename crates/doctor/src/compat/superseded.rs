//! Released entry points to code that Ringside itself calls in other ways.

use ringside_config::{ConfigFinding, ConfigReport, NamedConfigReport};
use ringside_engine::base::time::WallTime;

use crate::case::cross_check::{LogFacts, RingObservation, check_cluster_label, compare_with_ring};
use crate::case::report::{InputsReport, link_to_configs};
use crate::case::{CheckResult, ClusterInputs};
use crate::logs::LogReport;
use crate::rings::conclusion::conclude;
use crate::rings::facts::background::PodCensus;
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict};

/// Diagnoses a cluster from the responses of its processes alone.
pub fn diagnose(processes: &[ProcessEvidence], assumptions: &RingAssumptions) -> ClusterDiagnosis {
    diagnose_all(processes, assumptions, None, &[])
}

/// Diagnoses a cluster from endpoint responses, logs and configs. Prefer `case::ClusterInputs`, which also
/// knows the pod lists and cross-checks the inputs against each other.
pub fn diagnose_all(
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

/// Cross-checks one config, ring and log. Returns the most severe findings first.
pub fn compare(
    config: Option<&ConfigReport>,
    ring: Option<RingObservation<'_>>,
    log: Option<&LogFacts>,
) -> Vec<ConfigFinding> {
    let config = config.map(|config| (config, None));
    let mut findings = ring.map_or_else(Vec::new, |ring| compare_with_ring(config.as_slice(), ring, log));
    findings.extend(config.zip(log).and_then(|(config, log)| check_cluster_label(config, log)));
    findings.sort_by_key(|finding| std::cmp::Reverse(finding.severity));
    findings
}

impl InputsReport {
    /// Cross-checks logs and configs with the responses of these processes. A `/ring` response without a
    /// timestamp is assumed to be from `now`.
    pub fn new(
        log: Option<LogReport>,
        processes: &[ProcessEvidence],
        configs: Vec<NamedConfigReport>,
        now: WallTime,
    ) -> Self {
        let log = log.map(|log| link_to_configs(log, &configs));
        let assumptions =
            RingAssumptions::from_evidence(configs.iter().map(|config| &config.examined), processes);
        let CheckResult { together: contradictions, .. } =
            ClusterInputs::new(processes.to_vec(), &configs, log.as_ref()).diagnose_with(&assumptions, now);
        Self { log, configs, together: contradictions }
    }
}
