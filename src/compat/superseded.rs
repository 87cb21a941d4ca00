//! Released entry points to code that Ringside itself calls in other ways.

use crate::base::time::WallTime;
use crate::doctor::case::cross_check::{LogFacts, RingObservation, check_cluster_label, compare_with_ring};
use crate::doctor::case::{CheckResult, ClusterInputs};

use crate::doctor::case::report::{InputsReport, link_to_configs};
use crate::doctor::config::{ConfigFinding, ConfigReport, NamedConfigReport};
use crate::doctor::logs::LogReport;
use crate::doctor::rings::conclusion::conclude;
use crate::doctor::rings::facts::background::PodCensus;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::{ClusterDiagnosis, ProcessEvidence, RingAssumptions, Verdict};
use crate::dskit::ring::{DisplayedState, Ring};
use crate::loki::trace::trace_stream;
use crate::loki::{Labels, service};
use crate::sim::{GoDuration, Options};
use crate::simulator::health::verdicts::{
    PushOutcomeCache, Verdicts, push_verdict, query_verdict, ready_verdict, verdicts_without_ring,
};
use crate::simulator::setup::from_ring::{
    FromRingError, ScenarioAt, list_ingesters, scenario_from_ingesters,
};

/// The verdicts for a ring at `now`, by the observer's clock. A `ring` of `None` means that the ring's key
/// doesn't exist in the KV store. Labels are hashed as given. `responds` says whether an instance's process
/// accepts requests, regardless of its ring entry. Reuse `cache` between calls.
pub fn compute_verdicts(
    ring: Option<&Ring>,
    now: WallTime,
    tenant: &str,
    labels: &Labels,
    responds: impl Fn(u32) -> bool,
    cache: &mut PushOutcomeCache,
) -> Verdicts {
    let Some(ring) = ring else { return verdicts_without_ring() };
    let trace = trace_stream(ring, tenant, labels, now);
    let stats = cache.write_stats(ring, now, &responds);
    Verdicts {
        write: push_verdict(ring, now, trace.key, stats, &responds),
        read: query_verdict(ring, now, &service::predict_query(ring, now, &responds), &responds),
        ready: ready_verdict(ring, now),
        trace: Some(trace),
    }
}

/// Builds the cluster for `ring` as seen at `now`. What a ring doesn't show gets Loki's defaults.
pub fn scenario_from_ring(ring: &Ring, now: WallTime) -> Result<ScenarioAt, FromRingError> {
    let (config, health) = (ring.config(), ring.health_at(now));
    let ingesters =
        list_ingesters(ring, |_, instance| DisplayedState::from_instance(instance, health).into())?;
    let mut options = Options {
        replication_factor: config.replication_factor,
        zone_awareness_enabled: config.zone_awareness_enabled,
        ..Options::default()
    };
    options.lifecycler.heartbeat_timeout = GoDuration(config.heartbeat_timeout);
    Ok(scenario_from_ingesters(&ingesters, options))
}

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
    conclude(&evidence, configs.len(), config_findings).0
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
