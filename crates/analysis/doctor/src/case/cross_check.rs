//! Cross-checks configs, `/ring` responses and logs, to find contradictions and inputs that are out of date.
//!
//! The checks work on inputs that are already parsed. A log is reduced to its `LogFacts`.

use std::collections::BTreeSet;
use std::time::Duration;

use ringside_cluster::endpoints::ring::RingPage;
use ringside_config::{
    ConfigFinding, ConfigFlavour, ConfigReport, ConfigValue, FACTOR_KEY, NamedConfigReport, Severity,
    build_finding,
};
use ringside_engine::base::go::duration;
use ringside_engine::base::text::plural_without_separators;
use ringside_engine::base::time::{WallTime, format_heartbeat_age};
use ringside_engine::dskit::ring::{DisplayedState, InstanceState, push_quorum, query_quorum};
use ringside_finding::templates::TemplateArgs;

use crate::logs::{LogEventKind, LogReport, cluster_label, strip_random_suffix};
use crate::role;

/// The facts from a log that the cross-checks need.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LogFacts {
    /// The text of the log lines that are evidence for the log's incidents.
    pub words: Vec<String>,
    /// Pods that logged that they joined the memberlist cluster.
    pub joined: Vec<String>,
    /// Values of `cluster_label` in the log.
    pub labels: BTreeSet<String>,
}

impl LogFacts {
    pub(crate) fn from_report(report: &LogReport) -> Self {
        let evidence_lines = || report.incidents.iter().flat_map(|incident| &incident.evidence);
        let join_events = report.timeline.iter().filter(|event| event.kind == LogEventKind::Joined);
        // A log without its first lines only has the name of its file, which no ring would have.
        let is_file =
            |pod: &str| pod.contains('.') && report.totals.files.iter().any(|file| file.ends_with(pod));
        let join_events = join_events.filter(|event| !is_file(&event.pod));
        Self {
            words: evidence_lines().map(|line| line.text.clone()).collect(),
            joined: join_events.map(|event| event.pod.clone()).collect::<BTreeSet<_>>().into_iter().collect(),
            labels: evidence_lines().filter_map(|line| cluster_label(&line.text)).collect(),
        }
    }
}

/// One process's view of a ring.
#[derive(Debug, Clone, Copy)]
pub struct RingObservation<'p> {
    pub page: &'p RingPage,
    /// The time on the process's clock when it responded.
    pub now: WallTime,
    /// Whether the ring is healthy: the doctor finds nothing wrong with it.
    pub is_calm: bool,
}

/// A config report, with its file name if there are several configs.
pub(crate) type NamedConfig<'c> = (&'c ConfigReport, Option<&'c str>);

/// The maximum number of configs that a ring is compared with. The limit doesn't apply to comparing the
/// configs with each other.
const MAX_CONFIGS: usize = 16;

/// The configs to compare with rings and logs. Loki's configs are preferred, because related products such as
/// Mimir have rings of their own.
pub(crate) fn comparable_configs(configs: &[NamedConfigReport]) -> Vec<NamedConfig<'_>> {
    let is_other_product =
        |config: &NamedConfigReport| matches!(config.examined.flavour, ConfigFlavour::Sibling(_));
    let has_only_other_products = configs.iter().all(is_other_product);
    let relevant = configs.iter().filter(|config| has_only_other_products || !is_other_product(config));
    let relevant: Vec<_> = relevant.take(MAX_CONFIGS).collect();
    relevant
        .iter()
        .map(|config| (&config.examined, (relevant.len() > 1).then_some(config.name.as_str())))
        .collect()
}

/// Compares a ring with configs and a log. Each rule reports at most one config.
pub(crate) fn compare_with_ring(
    configs: &[NamedConfig<'_>],
    ring: RingObservation<'_>,
    log: Option<&LogFacts>,
) -> Vec<ConfigFinding> {
    const RULES: [fn(Pair<'_>) -> Option<ConfigFinding>; 5] = [
        check_replication_factor,
        check_ingester_count,
        check_zones,
        check_heartbeat_period,
        check_token_count,
    ];

    let RingObservation { page, now, .. } = ring;
    let pairs = configs.iter().map(|&(config, name)| Pair { config, name, page, now });
    let pairs = pairs.filter(|_| !page.desc.ingesters.is_empty());
    let from_log =
        log.into_iter().flat_map(|log| [check_past_errors(ring, log), check_joined_pods(page, log)]);
    RULES.iter().filter_map(|rule| pairs.clone().find_map(rule)).chain(from_log.flatten()).collect()
}

/// A configuration, and a ring that isn't empty.
#[derive(Clone, Copy)]
struct Pair<'a> {
    config: &'a ConfigReport,
    name: Option<&'a str>,
    page: &'a RingPage,
    now: WallTime,
}

fn finding_about(name: Option<&str>, rule: &str, args: &TemplateArgs<'_>) -> ConfigFinding {
    let subject: &TemplateArgs<'_> = &[("who", &name.unwrap_or("The configuration"))];
    build_finding(rule, None, &[subject, args].concat())
}

fn int_setting(config: &ConfigReport, key: &str) -> Option<usize> {
    config.value(key)?.as_int()?.try_into().ok()
}

fn check_replication_factor(Pair { config, name, page, .. }: Pair<'_>) -> Option<ConfigFinding> {
    let count = page.desc.ingesters.len();
    let factor = int_setting(config, FACTOR_KEY).filter(|factor| count < *factor)?;
    let required = push_quorum(factor);
    // With an even replication factor, a query needs one ingester fewer than a push.
    let requests = if query_quorum(count, factor) == required { "Pushes and queries" } else { "Pushes" };
    let (severity, consequence) = match count.checked_sub(required) {
        None => (Severity::Act, "so they fail".to_owned()),
        Some(0) => (Severity::Look, "so one more loss breaks them".to_owned()),
        Some(spare) => (Severity::Look, format!("so only {spare} may be lost")),
    };
    let rule = match count {
        1 => "RING-FACTOR/one",
        // Only the one-ingester variant suggests a replication factor of 1, because with that factor, losing
        // an ingester loses its logs.
        2 => "RING-FACTOR",
        _ => "RING-FACTOR/several",
    };
    let args: &TemplateArgs<'_> = &[
        ("factor", &factor),
        ("count", &plural_without_separators(count, "ingester")),
        ("requests", &requests),
        ("required", &plural_without_separators(required, "ingester")),
        ("fate", &consequence),
    ];
    Some(ConfigFinding { severity, ..finding_about(name, rule, args) })
}

fn check_ingester_count(Pair { config, name, page, .. }: Pair<'_>) -> Option<ConfigFinding> {
    let count = page.desc.ingesters.len();
    let deployed = config.topology.as_ref()?.ingesters.filter(|deployed| ![0, count].contains(deployed))?;
    let rule = if count > deployed { "RING-COUNT" } else { "RING-COUNT/fewer" };
    let who = name.map_or_else(|| "The Helm values deploy".to_owned(), |name| format!("{name} deploys"));
    let wanted = plural_without_separators(deployed, "ingester");
    Some(build_finding(rule, None, &[("who", &who), ("wanted", &wanted), ("found", &count)]))
}

fn check_zones(Pair { config, name, page, .. }: Pair<'_>) -> Option<ConfigFinding> {
    let zones: BTreeSet<&str> = page.desc.ingesters.values().map(|instance| &*instance.zone).collect();
    let factor = int_setting(config, FACTOR_KEY).unwrap_or(0);
    let (rule, name) = match config.value("ingester.lifecycler.ring.zone_awareness_enabled")?.as_bool()? {
        true if zones.contains("") => ("RING-ZONES", name),
        true if zones.len() < factor => ("RING-ZONES/few", name),
        false if zones.len() > 1 => ("RING-ZONES/off", name.or(Some("the configuration"))),
        _ => return None,
    };
    let zones = plural_without_separators(zones.len(), "zone");
    Some(finding_about(name, rule, &[("factor", &factor), ("zones", &zones)]))
}

/// Reports heartbeats that are older than the configured period allows.
fn check_heartbeat_period(Pair { config, name, page, now }: Pair<'_>) -> Option<ConfigFinding> {
    let period = config.value("ingester.lifecycler.heartbeat_period")?.as_duration()?;
    let active = page.desc.ingesters.iter().filter(|(id, _)| page.shown_state(id) == DisplayedState::ACTIVE);
    let ages: Vec<_> =
        active.filter_map(|(_, it)| now.since(WallTime::from_unix_secs(it.timestamp))).collect();
    let (oldest, youngest) = (ages.iter().max()?, ages.iter().min()?);
    // Gossip takes a few seconds, and timestamps are whole seconds.
    let slack = Duration::from_secs(5);
    if period.is_zero() || ages.len() < 2 || *oldest <= period * 2 + slack {
        return None;
    }
    let rule = if *youngest > period + slack { "RING-HEARTBEAT" } else { "RING-HEARTBEAT/some" };
    Some(finding_about(
        name,
        rule,
        &[("period", &duration::format(period)), ("age", &format_heartbeat_age(*oldest))],
    ))
}

fn check_token_count(Pair { config, name, page, .. }: Pair<'_>) -> Option<ConfigFinding> {
    let wanted = int_setting(config, "ingester.lifecycler.num_tokens")?;
    let active = page.desc.ingesters.iter().filter(|(_, instance)| instance.state == InstanceState::Active);
    let mut counts = active.map(|(id, instance)| (id, instance.tokens.len()));
    let (id, found) = counts.find(|(_, count)| ![0, wanted].contains(count))?;
    Some(finding_about(name, "RING-TOKENS", &[("wanted", &wanted), ("id", id), ("found", &found)]))
}

/// Reports ring errors in the log as resolved if the ring is healthy.
fn check_past_errors(ring: RingObservation<'_>, log: &LogFacts) -> Option<ConfigFinding> {
    const RING_ERRORS: [&str; 3] =
        ["empty ring", "too many unhealthy instances in the ring", "live replicas required"];
    let is_logged = |error: &&&str| log.words.iter().any(|line| line.contains(**error));
    let error = RING_ERRORS.iter().find(is_logged)?;
    ring.is_calm.then(|| build_finding("LOG-PAST", None, &[("error", &format!("{error:?}"))]))
}

/// Reports a pod that joined memberlist but has no ring entry.
fn check_joined_pods(page: &RingPage, log: &LogFacts) -> Option<ConfigFinding> {
    let mut ingesters = log.joined.iter().filter(|pod| role::may_be_ingester(pod));
    let pod = ingesters.find(|pod| !page.desc.ingesters.contains_key(strip_random_suffix(pod)))?;
    (!page.desc.ingesters.is_empty()).then(|| build_finding("LOG-JOINED", None, &[("pod", pod)]))
}

/// Reports a log whose `cluster_label` differs from the config's. The label doesn't appear in `/ring`
/// responses, so only a log can reveal this.
pub(crate) fn check_cluster_label((config, name): NamedConfig<'_>, log: &LogFacts) -> Option<ConfigFinding> {
    let ConfigValue::Text(label) = &config.get("memberlist.cluster_label")?.value else { return None };
    let logged_label = log.labels.iter().find(|logged| *logged != label)?;
    let rule = if label.is_empty() { "LOG-LABEL/none" } else { "LOG-LABEL" };
    let logged_text = if logged_label.is_empty() { "none".to_owned() } else { format!("{logged_label:?}") };
    let mut finding =
        finding_about(name, rule, &[("label", &format!("{label:?}")), ("logged", &logged_text)]);
    if config.value("memberlist.cluster_label_verification_disabled") == Some(&ConfigValue::Bool(true)) {
        finding.severity = Severity::Note;
    }
    Some(finding)
}

#[cfg(test)]
mod tests {
    use ringside_cluster::endpoints::ring;
    use ringside_config::examine;
    use ringside_testing::snapshots::assert_snapshots;

    use super::*;

    fn compare(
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

    const HEALTHY_PAGE: &str =
        include_str!("../../../../../tests/fixtures/pages/02_healthy/loki-1.ring.json.http");
    const RESTARTED_PAGE: &str =
        include_str!("../../../../../tests/fixtures/pages/06_restarted_same_id/loki-1.ring.json.http");
    const SINGLE_INGESTER_PAGE: &str =
        include_str!("../../../../../tests/fixtures/pages/05_single_rf3/loki-1.ring.json.http");

    const MEMBERLIST_CONFIG: &str = "memberlist: {join_members: [a], cluster_label: prod}\n";

    fn triggered_rules(
        config: &str,
        page: Option<&str>,
        log: Option<&LogFacts>,
    ) -> Vec<(&'static str, Severity)> {
        let config = examine(config).unwrap();
        let page = page.map(|page| ring::parse(page).unwrap());
        let ring = page.as_ref().map(|page| RingObservation { page, now: page.now.unwrap(), is_calm: true });
        let findings = compare(Some(&config), ring, log);
        findings.into_iter().map(|finding| (finding.rule, finding.severity)).collect()
    }

    fn log_with_line(line: &str) -> LogFacts {
        LogFacts { words: vec![line.into()], ..LogFacts::default() }
    }

    #[test]
    fn consistent_inputs_have_no_findings() {
        let config = "common:\n  ring: {kvstore: {store: memberlist}}\nmemberlist: {join_members: [a]}\n";
        let facts = LogFacts { joined: vec!["loki-1-0123abcd".into()], ..log_with_line("caught up") };
        assert_eq!(triggered_rules(config, Some(HEALTHY_PAGE), Some(&facts)), []);
        assert_eq!(compare(None, None, None), []);
    }

    #[test]
    fn fewer_ingesters_than_replicas_is_reported() {
        assert_eq!(
            triggered_rules(MEMBERLIST_CONFIG, Some(SINGLE_INGESTER_PAGE), None),
            [("RING-FACTOR", Severity::Act)]
        );
        let rf1 = "common: {replication_factor: 1}\n";
        assert_eq!(triggered_rules(rf1, Some(SINGLE_INGESTER_PAGE), None), []);
        let rf5 = "common: {replication_factor: 5}\n";
        assert!(triggered_rules(rf5, Some(HEALTHY_PAGE), None).contains(&("RING-FACTOR", Severity::Look)));
    }

    #[test]
    fn queries_are_only_mentioned_if_they_need_as_many_ingesters() {
        let severity_and_mentions_queries = |replication_factor: usize, page: &str| {
            let config = examine(&format!("common: {{replication_factor: {replication_factor}}}\n")).unwrap();
            let page = ring::parse(page).unwrap();
            let ring = RingObservation { page: &page, now: page.now.unwrap(), is_calm: true };
            let findings = compare(Some(&config), Some(ring), None);
            let finding = findings.into_iter().find(|finding| finding.rule == "RING-FACTOR").unwrap();
            (finding.severity, finding.why.contains("queries"))
        };
        assert_eq!(
            [
                severity_and_mentions_queries(3, SINGLE_INGESTER_PAGE),
                severity_and_mentions_queries(2, SINGLE_INGESTER_PAGE)
            ],
            [(Severity::Act, true), (Severity::Act, false)]
        );
        assert_eq!(
            [severity_and_mentions_queries(4, HEALTHY_PAGE), severity_and_mentions_queries(5, HEALTHY_PAGE)],
            [(Severity::Look, false), (Severity::Look, true)]
        );
    }

    #[test]
    fn findings_about_contradicting_inputs_match_their_snapshots() {
        let ring = "kvstore: {store: memberlist}";
        let log_with_join =
            LogFacts { joined: vec!["loki-9-0123abcd".into()], ..log_with_line("err=\"empty ring\"") };
        let log_with_label = LogFacts { labels: ["test".to_owned()].into(), ..LogFacts::default() };
        let values = "deploymentMode: SingleBinary\nsingleBinary: {replicas: REPLICAS}\nloki: {commonConfig: {ring: {kvstore: {store: memberlist}}}}\n";
        let configs = [
            ("cluster label", MEMBERLIST_CONFIG.to_owned()),
            ("replication factor 2", "common: {replication_factor: 2}\n".to_owned()),
            ("replication factor 4", "common: {replication_factor: 4}\n".to_owned()),
            ("replication factor 6", "common: {replication_factor: 6}\n".to_owned()),
            ("5 replicas", values.replace("REPLICAS", "5")),
            ("2 replicas", values.replace("REPLICAS", "2")),
            (
                "zones",
                format!(
                    "common: {{ring: {{zone_awareness_enabled: true, instance_availability_zone: a, {ring}}}}}\n"
                ),
            ),
            (
                "fast heartbeats",
                "memberlist: {join_members: [a]}\ningester: {lifecycler: {heartbeat_period: 1s}}\n"
                    .to_owned(),
            ),
            (
                "512 tokens",
                format!("common: {{ring: {{{ring}}}}}\ningester: {{lifecycler: {{num_tokens: 512}}}}\n"),
            ),
        ];
        let mut cases = Vec::new();
        for (case, config) in configs {
            let mut snapshot = format!("## {}\n", config.trim_end().replace('\n', "; "));
            let config = examine(&config).unwrap();
            for (name, page) in [
                ("3 ingesters", HEALTHY_PAGE),
                ("1 ingester", SINGLE_INGESTER_PAGE),
                ("1 restarted", RESTARTED_PAGE),
            ] {
                let page = ring::parse(page).unwrap();
                let ring = RingObservation { page: &page, now: page.now.unwrap(), is_calm: true };
                for log in [None, Some(&log_with_join), Some(&log_with_label)] {
                    for ConfigFinding { rule, severity, what: title, why: explanation, advice, .. } in
                        compare(Some(&config), Some(ring), log)
                    {
                        let line = format!(
                            "{name} [{rule}] {}: {title}\n  {explanation} {advice}\n",
                            severity.name()
                        );
                        if !snapshot.contains(&line) {
                            snapshot.push_str(&line);
                        }
                    }
                }
            }
            cases.push((case, snapshot));
        }
        assert_snapshots("doctor/cross-checks", cases);
    }

    #[test]
    fn a_ring_with_fewer_ingesters_than_deployed_is_reported() {
        let values = "deploymentMode: SingleBinary\nsingleBinary: {replicas: 5}\nloki: {commonConfig: {ring: {kvstore: {store: memberlist}}}}\n";
        assert_eq!(triggered_rules(values, Some(HEALTHY_PAGE), None), [("RING-COUNT", Severity::Look)]);
        let matching_values = values.replace('5', "3");
        assert_eq!(triggered_rules(&matching_values, Some(HEALTHY_PAGE), None), []);
    }

    #[test]
    fn missing_zones_are_reported() {
        let zone_aware_config = "common:\n  ring: {zone_awareness_enabled: true, instance_availability_zone: a, kvstore: {store: memberlist}}\n";
        assert_eq!(
            triggered_rules(zone_aware_config, Some(HEALTHY_PAGE), None),
            [("RING-ZONES", Severity::Act)]
        );
    }

    #[test]
    fn heartbeats_much_older_than_their_period_are_reported() {
        let heartbeat_finding = ("RING-HEARTBEAT", Severity::Look);
        let short_period_config =
            "memberlist: {join_members: [a]}\ningester: {lifecycler: {heartbeat_period: 1s}}\n";
        assert!(
            triggered_rules(short_period_config, Some(RESTARTED_PAGE), None).contains(&heartbeat_finding)
        );
        let long_period_config =
            "common: {ring: {heartbeat_period: 1m, heartbeat_timeout: 5m, kvstore: {store: memberlist}}}\n";
        assert!(
            !triggered_rules(long_period_config, Some(RESTARTED_PAGE), None).contains(&heartbeat_finding)
        );
    }

    #[test]
    fn different_token_counts_are_reported() {
        let more_tokens =
            "common: {ring: {kvstore: {store: memberlist}}}\ningester: {lifecycler: {num_tokens: 512}}\n";
        assert_eq!(triggered_rules(more_tokens, Some(HEALTHY_PAGE), None), [("RING-TOKENS", Severity::Note)]);
    }

    #[test]
    fn logged_error_counts_as_past_if_the_ring_is_healthy() {
        let config = "common: {ring: {kvstore: {store: memberlist}}}\n";
        let expected = [("LOG-PAST", Severity::Note)];
        assert_eq!(
            triggered_rules(config, Some(HEALTHY_PAGE), Some(&log_with_line("err=\"empty ring\""))),
            expected
        );
        let empty_ring_log = log_with_line("msg=x err=\"empty ring\"");
        assert_eq!(triggered_rules(config, Some(HEALTHY_PAGE), Some(&empty_ring_log)), expected);
        assert_eq!(triggered_rules(config, None, Some(&empty_ring_log)), []);
        let page = ring::parse(HEALTHY_PAGE).unwrap();
        let unhealthy = RingObservation { page: &page, now: page.now.unwrap(), is_calm: false };
        assert_eq!(compare(None, Some(unhealthy), Some(&empty_ring_log)), []);
    }

    #[test]
    fn a_joined_ingester_missing_from_the_ring_is_reported() {
        let config = "common: {ring: {kvstore: {store: memberlist}}}\n";
        let facts = LogFacts { joined: vec!["loki-9-0123abcd".into()], ..LogFacts::default() };
        assert_eq!(
            triggered_rules(config, Some(HEALTHY_PAGE), Some(&facts)),
            [("LOG-JOINED", Severity::Look)]
        );
        let querier = LogFacts { joined: vec!["loki-querier-9".into()], ..LogFacts::default() };
        assert_eq!(triggered_rules(config, Some(HEALTHY_PAGE), Some(&querier)), []);
    }

    #[test]
    fn log_facts_have_joined_pods_and_labels() {
        let mut analyzer = crate::logs::LogAnalyzer::new();
        analyzer.begin_file("loki-9");
        analyzer.feed(
            b"level=info ts=2026-11-22T10:15:37Z msg=\"Starting Loki\" version=\"3.7.3\"\n\
              level=info ts=2026-11-22T10:15:37Z msg=\"Using memberlist cluster label and node name\" cluster_label=test node=loki-9-0123abcd\n\
              level=info ts=2026-11-22T10:15:38Z msg=\"joining memberlist cluster succeeded\" reached_nodes=2 elapsed_time=1s\n",
        );
        let facts = LogFacts::from_report(&analyzer.finish());
        assert_eq!(facts.labels, BTreeSet::from(["test".to_owned()]));
        assert_eq!(facts.joined, ["loki-9"]);
        assert_eq!(cluster_label(r#"{"cluster_label":"a b","x":1}"#).as_deref(), Some("a b"));
        assert_eq!(cluster_label("level=info cluster_label= node=x").as_deref(), Some(""));
        assert_eq!(cluster_label("no label"), None);
    }

    #[test]
    fn different_cluster_labels_are_reported() {
        let facts = LogFacts { labels: ["test".to_owned()].into(), ..LogFacts::default() };
        assert_eq!(triggered_rules(MEMBERLIST_CONFIG, None, Some(&facts)), [("LOG-LABEL", Severity::Act)]);
        let unverified_config =
            "memberlist: {cluster_label: prod, cluster_label_verification_disabled: true}\n";
        assert_eq!(triggered_rules(unverified_config, None, Some(&facts)), [("LOG-LABEL", Severity::Note)]);
    }
}
