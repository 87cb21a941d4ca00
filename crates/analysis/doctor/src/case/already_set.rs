//! Keeps a fix from advising a value that the user's files have already.

use ringside_cluster::command::{Environment, Runtime, fill_commands};
use ringside_config::{ConfigReport, ConfigValue, EffectiveValue};
use ringside_engine::sim::Target;

use crate::logs::report::rejections::rate_limit;
use crate::logs::{Incident, LogReport};
use crate::runbook::Advice;

const MEGABYTE: f64 = 1_048_576.0;
const RATE_KEY: &str = "limits_config.ingestion_rate_mb";
const MESSAGE_SIZE_ID: &str = "H95";
const MESSAGE_SIZE_KEYS: [&str; 2] =
    ["server.grpc_server_max_recv_msg_size", "server.grpc_server_max_send_msg_size"];

/// The entries of the catalogue whose message can't occur with this value.
const CURES: [(&str, &str, &str); 4] = [
    ("A12", "memberlist.abort_if_cluster_join_fails", "false"),
    ("F15", "query_scheduler.use_scheduler_ring", "false"),
    ("H92", "limits_config.allow_structured_metadata", "true"),
    ("H94", "auth_enabled", "false"),
];

const OWNED_STREAMS: Advice = Advice { key: "limits_config.use_owned_stream_count", value: Some("true") };
const STREAM_LIMIT_ERROR: &str = "active stream limit";
const STREAM_LIMIT_FIX: &str =
    "Use fewer label values, or raise max_global_streams_per_user for this tenant.";

/// Returns whether the files contradict the top incident, which then gets other steps.
pub(super) fn correct(report: &mut LogReport, configs: &[(&str, &ConfigReport)]) -> bool {
    let mut environment = Environment::from(report.totals.place.clone());
    if configs.iter().any(|(_, config)| config.topology.is_some()) {
        environment = environment.or(&Runtime::Kubernetes.into());
    }
    let Some(incident) = report.incidents.first_mut().filter(|it| it.verdict().needs_attention()) else {
        return false;
    };
    if !configs.is_empty()
        && configs.iter().all(|(_, config)| OWNED_STREAMS.is_followed_by(config))
        && incident.evidence.iter().any(|line| line.text.contains(STREAM_LIMIT_ERROR))
    {
        STREAM_LIMIT_FIX.clone_into(&mut incident.fix);
    }

    // If one of several files lacks the value, that file is the cause.
    let settings =
        configs.iter().map(|(name, config)| Some((name, contradicting_setting(incident, config)?)));
    let Some((name, setting)) = settings.collect::<Option<Vec<_>>>().and_then(|it| it.into_iter().next())
    else {
        return false;
    };
    let EffectiveValue { key, value, .. } = setting;
    let location = setting.line().map_or_else(String::new, |line| format!(" at line {line}"));
    incident.why = format!(
        "{name} already sets {key} to {value}{location}, and this error doesn’t fit that value. So the pod that logged \
         it probably doesn’t run with that file. {}",
        incident.why
    );
    incident.check =
        fill_commands(&format!("Does the pod run with your value of {key}? `run:config`"), &environment);
    let tenant =
        if key.starts_with("limits_config.") { ", or its tenant has a limit of its own" } else { "" };
    incident.fix = format!(
        "If not, deploy your files, and see that the rollout replaces every pod. If it does, the line is older than \
         that change{tenant}."
    );
    (incident.asks_rings, incident.avoid, report.avoid) = (false, None, None);
    report.why.clone_from(&incident.why);
    true
}

fn contradicting_setting<'c>(incident: &Incident, config: &'c ConfigReport) -> Option<&'c EffectiveValue> {
    let lines = || incident.evidence.iter().map(|line| &*line.text);
    let written = |key| config.get(key).filter(|setting| setting.line().is_some());
    let number = |setting: &EffectiveValue| match &setting.value {
        ConfigValue::Int(number) => Some(*number as f64),
        other => other.as_text()?.parse().ok(),
    };

    if incident.id == MESSAGE_SIZE_ID {
        let (key, limit) = lines().find_map(message_size_limit)?;
        return written(key).filter(|setting| number(setting) > Some(limit));
    }
    if let Some(limit) = lines().find_map(rate_limit) {
        // The error has one distributor's share, rounded down.
        let total_mb = (limit + 1) as f64 * count_distributors(config)? as f64 / MEGABYTE;
        return written(RATE_KEY).filter(|setting| number(setting) > Some(2.0 * total_mb));
    }
    let (_, key, value) = CURES.into_iter().find(|(id, ..)| *id == incident.id)?;
    written(key).filter(|_| Advice { key, value: Some(value) }.is_followed_by(config))
}

/// The limit in `larger than max (5120000 vs. 4194304)`, and the key that sets it.
fn message_size_limit(line: &str) -> Option<(&'static str, f64)> {
    let (before, after) = line.split_once(" vs. ")?;
    let limit = after.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()?;
    Some((MESSAGE_SIZE_KEYS[usize::from(!before.contains("received message"))], limit))
}

fn count_distributors(config: &ConfigReport) -> Option<usize> {
    let takes_pushes = |target| matches!(target, Target::All | Target::Write | Target::Distributor);
    config.topology.as_ref()?.pods.iter().filter(|it| takes_pushes(it.target)).map(|it| it.count).sum()
}

#[cfg(test)]
mod tests {
    use ringside_config::examine;

    use super::*;
    use crate::logs::LogAnalyzer;

    fn is_contradicted(error: &str, config: &str) -> bool {
        let mut analyzer = LogAnalyzer::new();
        analyzer.begin_file("log");
        analyzer.feed(error.as_bytes());
        correct(&mut analyzer.finish(), &[("values.yaml", &examine(config).unwrap())])
    }

    #[test]
    fn an_error_that_the_files_rule_out_points_to_the_pods() {
        let too_large = "grpc: received message larger than max (5120000 vs. 4194304)";
        let too_fast =
            "ingestion rate limit exceeded for user fake (limit: 1398101 bytes/sec) while attempting";
        let values =
            |loki: &str| format!("deploymentMode: SimpleScalable\nwrite: {{replicas: 3}}\nloki: {loki}\n");

        for (error, curing, other) in [
            (
                too_large,
                "{server: {grpc_server_max_recv_msg_size: 67108864}}",
                "{server: {grpc_server_max_recv_msg_size: 4194304}}",
            ),
            (too_fast, "{limits_config: {ingestion_rate_mb: 16}}", "{limits_config: {ingestion_rate_mb: 4}}"),
            ("no org id", "{auth_enabled: false}", "{auth_enabled: true}"),
        ] {
            assert!(is_contradicted(error, &values(curing)), "{curing}");
            assert!(!is_contradicted(error, &values(other)), "{other}");
        }
    }
}
