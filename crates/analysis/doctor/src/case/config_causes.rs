//! Links the cause of a log incident to the config setting that is responsible for it.

use ringside_cluster::command::Environment;
use ringside_config::{ConfigFinding, ConfigReport, NamedConfigReport};
use ringside_finding::Verdict;

use super::already_set;
use crate::input::file::is_named_like_dump;
use crate::logs::catalogue::Catalogue;
use crate::logs::report::commands::DraftReport;
use crate::logs::report::rejections::{rate_limit, refused_bytes};
use crate::logs::{CauseKind, Incident, LogReport};

const MEGABYTE: f64 = 1_048_576.0;
const DEFAULT_BURST_MB: f64 = 6.0;

/// The texts that explain an incident by a config setting: the cause, a check and a fix.
struct ConfigExplanation {
    cause: String,
    check: String,
    fix: String,
}

type Explainer = fn(&Incident, &[(&str, &ConfigReport)]) -> Option<ConfigExplanation>;

/// Renders and links a draft. Its ranked causes cover rings in memory.
pub fn render_with_configs(
    draft: DraftReport,
    known: &Environment,
    configs: &[NamedConfigReport],
) -> LogReport {
    let named: Vec<_> = configs.iter().map(|config| (config.name.as_str(), &config.examined)).collect();
    link(
        draft.render(known, configs),
        &named,
        &[explain_burst, explain_shared_limit, explain_by_config_finding],
    )
}

fn link(mut report: LogReport, configs: &[(&str, &ConfigReport)], explainers: &[Explainer]) -> LogReport {
    let needs_action = !already_set::correct(&mut report, configs) && report.verdict() == Verdict::Act;
    let Some(incident) = report.incidents.first_mut().filter(|_| needs_action) else { return report };
    let explanation = explainers.iter().find_map(|explain| explain(incident, configs));
    if let Some(ConfigExplanation { cause, check, fix }) = explanation {
        incident.why = format!("{cause} {}", incident.why);
        (incident.check, incident.asks_rings) = (check, false);
        (incident.fix, incident.avoid, report.avoid) = (fix, None, None);
        report.why.clone_from(&incident.why);
    }
    report
}

/// The config finding that a linked report gives as the reason why Loki rejected its configuration.
pub(super) fn rejection_cause<'c>(
    report: &LogReport,
    configs: &[(&'c str, &'c ConfigReport)],
) -> Option<&'c ConfigFinding> {
    let incident = report.incidents.first().filter(|_| report.verdict() == Verdict::Act)?;
    let (_, finding) = responsible_finding(incident, configs).filter(|_| is_rejection(incident))?;
    Some(finding)
}

fn is_rejection(incident: &Incident) -> bool {
    CauseKind::of(incident) == Some(CauseKind::RejectedConfig)
}

/// The first config finding that can cause an incident, with the name of its file.
fn responsible_finding<'c>(
    incident: &Incident,
    configs: &[(&'c str, &'c ConfigReport)],
) -> Option<(&'c str, &'c ConfigFinding)> {
    let mut findings =
        configs.iter().flat_map(|&(name, config)| config.findings.iter().map(move |finding| (name, finding)));
    if is_rejection(incident) {
        return findings.find(|(_, finding)| finding.may_be_fatal());
    }
    // A finding that is only informational by itself can still explain an incident.
    findings.find(|(_, finding)| Catalogue::embedded().is_explained_by(&incident.id, finding.rule))
}

fn explain_by_config_finding(
    incident: &Incident,
    configs: &[(&str, &ConfigReport)],
) -> Option<ConfigExplanation> {
    let (name, finding) = responsible_finding(incident, configs)?;
    let location = finding.line.map_or_else(String::new, |line| format!(" at line {line}"));
    // That is the answer of a pod's `/config`, which can't be edited.
    let is_dump = configs.iter().any(|(other, config)| *other == name && config.is_of_dump());
    let check = if is_dump || is_named_like_dump(name) {
        "Open Loki’s configuration, or your Helm values.".to_owned()
    } else {
        format!("Open {name}{location}.")
    };
    Some(ConfigExplanation { cause: finding.what.clone(), check, fix: finding.advice.clone() })
}

/// A push that is larger than the burst fails at any rate, although its error only names the rate.
fn explain_burst(incident: &Incident, configs: &[(&str, &ConfigReport)]) -> Option<ConfigExplanation> {
    let push_mb =
        incident.evidence.iter().filter_map(|line| refused_bytes(&line.text)).max()? as f64 / MEGABYTE;
    let configured = configs.iter().find_map(|(name, config)| {
        Some((*name, config.value("limits_config.ingestion_burst_size_mb")?.as_text()?.parse().ok()?))
    });
    let (source, burst_mb) = configured.unwrap_or(("Loki’s default", DEFAULT_BURST_MB));

    (push_mb > burst_mb).then(|| ConfigExplanation {
        cause: format!(
            "One push has {push_mb:.2} MB, and {source} allows {burst_mb} MB at once. Unless this tenant has a \
             larger burst, such a push fails at any rate."
        ),
        check: "Is the client’s batch size above this tenant’s ingestion_burst_size_mb?".to_owned(),
        fix: "Send smaller pushes, or raise loki.limits_config.ingestion_burst_size_mb (without Helm: \
              limits_config.ingestion_burst_size_mb).".to_owned(),
    })
}

/// Explains an unexpectedly low rate limit in the log: the distributors divide the global limit among
/// themselves.
fn explain_shared_limit(incident: &Incident, configs: &[(&str, &ConfigReport)]) -> Option<ConfigExplanation> {
    let per_distributor_limit = incident.evidence.iter().find_map(|line| rate_limit(&line.text))? as f64;

    let (name, rate_mb) = configs.iter().find_map(|(name, config)| {
        let is_global = config.value("limits_config.ingestion_rate_strategy")?.as_text()? == "global";
        let rate_mb = config.value("limits_config.ingestion_rate_mb")?.as_text()?.parse::<f64>().ok()?;
        is_global.then_some((*name, rate_mb))
    })?;
    let implied_distributors = rate_mb * MEGABYTE / per_distributor_limit;
    let distributor_count = implied_distributors.round();
    // Any large ratio is close to a whole number, and more likely comes from another limit.
    ((2.0..=500.0).contains(&distributor_count) && (implied_distributors - distributor_count).abs() < 0.05).then(|| ConfigExplanation {
        cause: format!(
            "{name} allows {rate_mb} MB a second for all distributors together, so each of the {distributor_count} gets {:.1} MB, unless this tenant has its own limit.",
            per_distributor_limit / MEGABYTE
        ),
        check: "Do all distributors get the same number of pushes?".to_owned(),
        fix: "Spread the pushes evenly, or raise loki.limits_config.ingestion_rate_mb (without Helm: limits_config.ingestion_rate_mb).".to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use ringside_config::examine;

    use super::*;
    use crate::logs::LogAnalyzer;

    fn first_incident(log: &str, config: &str) -> Incident {
        let config = NamedConfigReport { name: "loki.yaml".into(), examined: examine(config).unwrap() };
        render(log, &[config]).incidents.remove(0)
    }

    fn render(log: &str, configs: &[NamedConfigReport]) -> LogReport {
        let mut analyzer = LogAnalyzer::new();
        analyzer.begin_file("log");
        analyzer.feed(log.as_bytes());
        render_with_configs(analyzer.finish_draft().0, &Environment::default(), configs)
    }

    /// Whether `explain` finds a cause in the config for the log's first incident.
    fn explains(explain: Explainer, log: &str, config: &str) -> bool {
        let (report, config) = (render(log, &[]), examine(config).unwrap());
        explain(&report.incidents[0], &[("loki.yaml", &config)]).is_some()
    }

    #[test]
    fn rejected_config_points_to_the_line() {
        let log = "level=error msg=\"validating config\" err=\"CONFIG ERROR: invalid query_scheduler config: Replication factor must not be changed as it will not take effect\"";
        let config = "common:\n  replication_factor: 1\nquery_scheduler:\n  scheduler_ring:\n    replication_factor: 1\n";
        let incident = first_incident(log, config);
        assert!(incident.check.contains("loki.yaml") && incident.check.contains('5'), "{}", incident.check);
        let unrelated_incident = first_incident(
            log,
            "common:\n  replication_factor: 1\nmemberlist:\n  join_members: [\"dns+a:7946\"]\n",
        );
        assert!(!unrelated_incident.check.contains("loki.yaml"), "{}", unrelated_incident.check);
    }

    #[test]

    fn per_distributor_limit_is_traced_to_the_global_limit() {
        let log_with_limit = |limit: u32| {
            format!(
                "level=error msg=\"write operation failed\" details=\"Ingestion rate limit exceeded (limit: {limit} bytes/sec) while\""
            )
        };
        let config = "limits_config:\n  ingestion_rate_mb: 50\n  ingestion_rate_strategy: global\n";
        assert!(
            explains(explain_shared_limit, &log_with_limit(8_738_133), config)
                && first_incident(&log_with_limit(8_738_133), config).why.contains("8.3 MB")
        );
        assert!(!explains(explain_shared_limit, &log_with_limit(52_428_800), config));
    }

    #[test]
    fn an_empty_ring_is_traced_to_a_store_in_memory() {
        let log = r#"level=warn msg="POST /loki/api/v1/push (500) 1ms Response: \"empty ring\n\"""#;
        let incident = first_incident(log, "common:\n  ring:\n    kvstore:\n      store: inmemory\n");
        assert!(incident.why.starts_with("The rings are in memory"), "{}", incident.why);
    }

    fn rate_limited(limit: u32, bytes: u32) -> String {
        format!(
            "level=error msg=\"write operation failed\" details=\"ingestion rate limit exceeded for user fake (limit: \
             {limit} bytes/sec) while attempting to ingest '97' lines totaling '{bytes}' bytes, reduce log volume\""
        )
    }

    #[test]
    fn a_round_share_of_the_rate_is_traced_to_its_distributors() {
        for count in [2, 4, 8] {
            let log = rate_limited((4 << 20) / count, 1_000);
            let incident = first_incident(&log, "limits_config:\n  ingestion_rate_mb: 4\n");
            assert!(incident.why.contains(&format!("each of the {count} ")), "{}", incident.why);
        }
    }

    #[test]
    fn a_push_above_the_burst_is_not_blamed_on_the_rate() {
        let log = rate_limited(1_398_101, 6_356_992);
        let fix = |setting: &str| first_incident(&log, &format!("limits_config:\n  {setting}\n")).fix;

        for setting in ["ingestion_rate_mb: 4", "ingestion_burst_size_mb: 0.5"] {
            let fix = fix(setting);
            assert!(fix.contains("ingestion_burst_size_mb") && !fix.contains("ingestion_rate_mb"), "{fix}");
        }
        assert!(fix("ingestion_burst_size_mb: 20").contains("ingestion_rate_mb"));
        assert!(render(&log, &[]).why.contains("6.06 MB"));
    }
}
