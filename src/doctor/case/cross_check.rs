//! Compares configurations, ring pages and logs: finds contradictions, and which of them is out of date.
//!
//! It works on what the parts have found and does not read any text. Of a log it only needs a few facts.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::base::go::duration;
use crate::base::text::plain_plural;
use crate::base::time::{WallTime, age_text};
use crate::cluster::endpoints::ring::RingPage;
/// What contradicts is a finding like those in a single configuration.
pub use crate::doctor::config::Finding as Contradiction;
use crate::doctor::config::{ConfigPart, Examined, Finding, Flavour, Severity, Value, finding};
use crate::doctor::finding::templates::Words;
use crate::doctor::logs::{MomentKind, Reading, cluster_label, without_suffix};
use crate::doctor::rings::facts::role;
use crate::dskit::ring::{InstanceState, ShownState, push_quorum, query_quorum};

/// Facts from a log.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LogFacts {
    /// Loki's error texts in the log.
    pub words: Vec<String>,
    /// Pods that logged that they joined the memberlist cluster.
    pub joined: Vec<String>,
    /// Values of `cluster_label` in the log.
    pub labels: BTreeSet<String>,
}

impl LogFacts {
    /// The facts from a log that was read.
    pub fn of(reading: &Reading) -> Self {
        let lines = || reading.incidents.iter().flat_map(|incident| &incident.evidence);
        let joined = reading.timeline.iter().filter(|moment| moment.kind == MomentKind::Joined);
        Self {
            words: lines().map(|line| line.text.clone()).collect(),
            joined: joined.map(|moment| moment.pod.clone()).collect::<BTreeSet<_>>().into_iter().collect(),
            labels: lines().filter_map(|line| cluster_label(&line.text)).collect(),
        }
    }
}

/// A ring as a process shows it.
#[derive(Debug, Clone, Copy)]
pub struct Seen<'p> {
    pub page: &'p RingPage,
    /// The process's clock when it answered.
    pub now: WallTime,
    /// Whether the judge finds no trouble in it.
    pub is_calm: bool,
}

/// A configuration, and its name if there are several.
pub(crate) type Given<'c> = (&'c Examined, Option<&'c str>);

/// A ring is compared with at most this many configurations. How those differ from each other is always reported.
const MOST: usize = 16;

/// The configurations to compare with rings and logs: Loki's, if there are any. Others of its family have rings of their own.
pub(crate) fn given(configs: &[ConfigPart]) -> Vec<Given<'_>> {
    let is_sibling = |part: &ConfigPart| matches!(part.examined.flavour, Flavour::Sibling(_));
    let are_siblings = configs.iter().all(is_sibling);
    let all = configs.iter().filter(|part| are_siblings || !is_sibling(part));
    let all = Vec::from_iter(all.take(MOST));
    all.iter().map(|part| (&part.examined, (all.len() > 1).then_some(part.name.as_str()))).collect()
}

/// Compares the parts. Most severe findings first.
pub fn compare(config: Option<&Examined>, ring: Option<Seen<'_>>, log: Option<&LogFacts>) -> Vec<Finding> {
    let config = config.map(|config| (config, None));
    let mut found = ring.map_or_else(Vec::new, |ring| with_ring(config.as_slice(), ring, log));
    found.extend(config.zip(log).and_then(|(config, log)| label(config, log)));
    found.sort_by_key(|found| std::cmp::Reverse(found.severity));
    found
}

/// Compares a ring with configurations and a log. Each rule names one configuration.
pub(crate) fn with_ring(configs: &[Given<'_>], ring: Seen<'_>, log: Option<&LogFacts>) -> Vec<Finding> {
    const RULES: [fn(Given<'_>, Seen<'_>) -> Option<Finding>; 5] = [factor, count, zones, period, tokens];
    let of_configs = RULES.iter().filter_map(|rule| configs.iter().find_map(|config| rule(*config, ring)));
    let of_log = log.into_iter().flat_map(|log| [past(ring, log), missing(ring, log)]).flatten();
    of_configs.chain(of_log).collect()
}

/// How a sentence begins that is about a configuration.
fn subject<'c>((_, name): Given<'c>) -> &'c str {
    name.unwrap_or("The configuration")
}

fn int(config: &Examined, key: &str) -> Option<usize> {
    match config.get(key)?.value {
        Value::Int(value) => usize::try_from(value).ok(),
        _ => None,
    }
}

fn factor(given: Given<'_>, Seen { page, .. }: Seen<'_>) -> Option<Finding> {
    let factor = int(given.0, "ingester.lifecycler.ring.replication_factor")?;
    let instances = page.desc.ingesters.len();
    let required = push_quorum(factor);
    if instances == 0 || instances >= factor {
        return None;
    }
    // With an even replication factor a query needs one fewer.
    let requests = if query_quorum(instances, factor) == required { "Pushes and queries" } else { "Pushes" };
    let (severity, fate) = match instances.checked_sub(required) {
        None => (Severity::Act, "so they fail".to_owned()),
        Some(0) => (Severity::Look, "so one more loss breaks them".to_owned()),
        Some(spare) => (Severity::Look, format!("so only {spare} may be lost")),
    };
    let rule = match instances {
        1 => "RING-FACTOR/one",
        // With a factor of 1, each lost ingester takes its logs along.
        2 => "RING-FACTOR",
        _ => "RING-FACTOR/several",
    };
    let words: &Words<'_> = &[
        ("who", &subject(given)),
        ("factor", &factor),
        ("count", &plain_plural(instances, "ingester")),
        ("requests", &requests),
        ("required", &plain_plural(required, "ingester")),
        ("fate", &fate),
    ];
    Some(Finding { severity, ..finding(rule, None, words) })
}

fn count(given: Given<'_>, Seen { page, .. }: Seen<'_>) -> Option<Finding> {
    let wanted = given.0.topology.as_ref()?.ingesters?;
    let instances = page.desc.ingesters.len();
    if wanted == 0 || instances == 0 || wanted == instances {
        return None;
    }
    let rule = if instances > wanted { "RING-COUNT" } else { "RING-COUNT/fewer" };
    let who = given.1.map_or_else(|| "The Helm values deploy".to_owned(), |name| format!("{name} deploys"));
    let wanted = plain_plural(wanted, "ingester");
    Some(finding(rule, None, &[("who", &who), ("wanted", &wanted), ("found", &instances)]))
}

fn zones(given: Given<'_>, Seen { page, .. }: Seen<'_>) -> Option<Finding> {
    let (config, name) = given;
    let aware = config.get("ingester.lifecycler.ring.zone_awareness_enabled")?;
    let zones: BTreeSet<&str> = page.desc.ingesters.iter().map(|(_, instance)| &*instance.zone).collect();
    if page.desc.ingesters.is_empty() {
        return None;
    }
    let count = plain_plural(zones.len(), "zone");
    match aware.value {
        Value::Bool(true) if zones.contains("") => {
            Some(finding("RING-ZONES", None, &[("who", &subject(given))]))
        }
        Value::Bool(true) => {
            let factor = int(config, "ingester.lifecycler.ring.replication_factor")?;
            (zones.len() < factor)
                .then(|| finding("RING-ZONES/few", None, &[("factor", &factor), ("zones", &count)]))
        }
        Value::Bool(false) if zones.len() > 1 => {
            let who = name.unwrap_or("the configuration");
            Some(finding("RING-ZONES/off", None, &[("zones", &count), ("who", &who)]))
        }
        _ => None,
    }
}

/// Heartbeats that are older than the configuration allows.
fn period(given: Given<'_>, Seen { page, now, .. }: Seen<'_>) -> Option<Finding> {
    let Value::Span(period) = given.0.get("ingester.lifecycler.heartbeat_period")?.value else { return None };
    let active = page.desc.ingesters.iter().filter(|(id, _)| page.shown_state(id) == ShownState::ACTIVE);
    let ages = active.filter_map(|(_, instance)| now.since(WallTime::from_unix_secs(instance.timestamp)));
    let ages = Vec::from_iter(ages);
    let (oldest, youngest) = (ages.iter().max()?, ages.iter().min()?);
    // Gossip takes a few seconds, and timestamps are whole seconds.
    let slack = Duration::from_secs(5);
    let late = period * 2 + slack;
    if period.is_zero() || ages.len() < 2 || *oldest <= late {
        return None;
    }
    let rule = if *youngest > period + slack { "RING-HEARTBEAT" } else { "RING-HEARTBEAT/some" };
    let (period, age) = (duration::format(period), age_text(*oldest));
    Some(finding(rule, None, &[("who", &subject(given)), ("period", &period), ("age", &age)]))
}

fn tokens(given: Given<'_>, Seen { page, .. }: Seen<'_>) -> Option<Finding> {
    let tokens = int(given.0, "ingester.lifecycler.num_tokens")?;
    let other = page.desc.ingesters.iter().find(|(_, instance)| {
        instance.state == InstanceState::Active
            && !instance.tokens.is_empty()
            && instance.tokens.len() != tokens
    });
    let (id, instance) = other?;
    let found = instance.tokens.len();
    let words: &Words<'_> = &[("who", &subject(given)), ("wanted", &tokens), ("id", id), ("found", &found)];
    Some(finding("RING-TOKENS", None, words))
}

/// Errors that are over.
fn past(ring: Seen<'_>, log: &LogFacts) -> Option<Finding> {
    /// Errors of Loki.
    const TROUBLE: [&str; 4] =
        ["empty ring", "too many unhealthy instances in the ring", "live replicas required", "fast-join"];
    if !ring.is_calm {
        return None;
    }
    let is_logged = |error: &&&str| log.words.iter().any(|line| line.contains(**error));
    let error = TROUBLE.iter().find(is_logged)?;
    Some(finding("LOG-PAST", None, &[("error", &format!("{error:?}"))]))
}

/// A pod that joined but is in no ring.
fn missing(Seen { page, .. }: Seen<'_>, log: &LogFacts) -> Option<Finding> {
    let ids = Vec::from_iter(page.desc.ingesters.iter().map(|(id, _)| &**id));
    if ids.is_empty() {
        return None;
    }
    let mut ingesters = log.joined.iter().filter(|pod| role::may_be_ingester(pod));
    let pod = ingesters.find(|pod| !ids.contains(&without_suffix(pod)))?;
    Some(finding("LOG-JOINED", None, &[("pod", pod)]))
}

/// A log with another label than a configuration, which no ring shows.
pub(crate) fn label(given: Given<'_>, log: &LogFacts) -> Option<Finding> {
    let (config, _) = given;
    let Value::Text(label) = &config.get("memberlist.cluster_label")?.value else { return None };
    let other = log.labels.iter().find(|logged| *logged != label)?;
    let rule = if label.is_empty() { "LOG-LABEL/none" } else { "LOG-LABEL" };
    let logged = if other.is_empty() { "none".to_owned() } else { format!("{other:?}") };
    let words: &Words<'_> =
        &[("who", &subject(given)), ("label", &format!("{label:?}")), ("logged", &logged)];
    let found = finding(rule, None, words);
    let is_unchecked = config.get("memberlist.cluster_label_verification_disabled").map(|known| &known.value)
        == Some(&Value::Bool(true));
    Some(if is_unchecked { Finding { severity: Severity::Note, ..found } } else { found })
}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;

    use super::*;
    use crate::base::kept::assert_kept;
    use crate::cluster::endpoints::ring;
    use crate::doctor::config::examine;

    const HEALTHY: &str = include_str!("../../../tests/fixtures/pages/02_healthy/loki-1.ring.json.http");
    const RESTARTED: &str =
        include_str!("../../../tests/fixtures/pages/06_restarted_same_id/loki-1.ring.json.http");
    const ALONE: &str = include_str!("../../../tests/fixtures/pages/05_single_rf3/loki-1.ring.json.http");

    const MEMBERLIST: &str = "memberlist: {join_members: [a], cluster_label: prod}\n";

    fn rules(config: &str, page: Option<&str>, log: Option<&LogFacts>) -> Vec<(&'static str, Severity)> {
        let config = examine(config).unwrap();
        let page = page.map(|page| ring::parse(page).unwrap());
        let ring = page.as_ref().map(|page| Seen { page, now: page.now.unwrap(), is_calm: true });
        let found = compare(Some(&config), ring, log);
        found.into_iter().map(|found| (found.rule, found.severity)).collect()
    }

    fn logged(word: &str) -> LogFacts {
        LogFacts { words: vec![word.into()], ..LogFacts::default() }
    }

    #[test]
    fn parts_that_agree_say_nothing() {
        let config = "common:\n  ring: {kvstore: {store: memberlist}}\nmemberlist: {join_members: [a]}\n";
        let facts = LogFacts { joined: vec!["loki-1-0123abcd".into()], ..logged("caught up") };
        assert_eq!(rules(config, Some(HEALTHY), Some(&facts)), []);
        assert_eq!(compare(None, None, None), []);
    }

    #[test]
    fn a_ring_with_fewer_ingesters_than_copies_is_told() {
        assert_eq!(rules(MEMBERLIST, Some(ALONE), None), [("RING-FACTOR", Severity::Act)]);
        let one = "common: {replication_factor: 1}\n";
        assert_eq!(rules(one, Some(ALONE), None), []);
        let two = "common: {replication_factor: 5}\n";
        assert!(rules(two, Some(HEALTHY), None).contains(&("RING-FACTOR", Severity::Look)));
    }

    #[test]
    fn only_what_needs_more_ingesters_is_said_to_fail() {
        let needs = |factor: usize, page: &str| {
            let config = examine(&format!("common: {{replication_factor: {factor}}}\n")).unwrap();
            let page = ring::parse(page).unwrap();
            let ring = Seen { page: &page, now: page.now.unwrap(), is_calm: true };
            let found = compare(Some(&config), Some(ring), None);
            let found = found.into_iter().find(|found| found.rule == "RING-FACTOR").unwrap();
            (found.severity, found.why.contains("queries"))
        };
        assert_eq!([needs(3, ALONE), needs(2, ALONE)], [(Severity::Act, true), (Severity::Act, false)]);
        assert_eq!([needs(4, HEALTHY), needs(5, HEALTHY)], [(Severity::Look, false), (Severity::Look, true)]);
    }

    /// Everything that contradicts in these inputs.
    #[test]
    fn of_inputs_that_contradict_each_other_the_same_is_said_as_before() {
        let ring = "kvstore: {store: memberlist}";
        let joined = LogFacts { joined: vec!["loki-9-0123abcd".into()], ..logged("err=\"empty ring\"") };
        let labelled = LogFacts { labels: ["test".to_owned()].into(), ..LogFacts::default() };
        let values = "deploymentMode: SingleBinary\nsingleBinary: {replicas: REPLICAS}\nloki: {commonConfig: {ring: {kvstore: {store: memberlist}}}}\n";
        let configs = [
            MEMBERLIST.to_owned(),
            "common: {replication_factor: 2}\n".to_owned(),
            "common: {replication_factor: 4}\n".to_owned(),
            "common: {replication_factor: 6}\n".to_owned(),
            values.replace("REPLICAS", "5"),
            values.replace("REPLICAS", "2"),
            format!(
                "common: {{ring: {{zone_awareness_enabled: true, instance_availability_zone: a, {ring}}}}}\n"
            ),
            "memberlist: {join_members: [a]}\ningester: {lifecycler: {heartbeat_period: 1s}}\n".to_owned(),
            format!("common: {{ring: {{{ring}}}}}\ningester: {{lifecycler: {{num_tokens: 512}}}}\n"),
        ];
        let mut told = String::new();
        for config in &configs {
            let _ = writeln!(told, "\n## {}", config.trim_end().replace('\n', "; "));
            let config = examine(config).unwrap();
            for (name, page) in [("3 ingesters", HEALTHY), ("1 ingester", ALONE), ("1 restarted", RESTARTED)]
            {
                let page = ring::parse(page).unwrap();
                let ring = Seen { page: &page, now: page.now.unwrap(), is_calm: true };
                for log in [None, Some(&joined), Some(&labelled)] {
                    for Finding { rule, severity, what, why, advice, .. } in
                        compare(Some(&config), Some(ring), log)
                    {
                        let line = format!("{name} [{rule}] {}: {what}\n  {why} {advice}\n", severity.name());
                        if !told.contains(&line) {
                            told.push_str(&line);
                        }
                    }
                }
            }
        }
        assert_kept(&told, "said/compared", "RINGSIDE_WRITE_SAID", "same_is_said");
    }

    #[test]
    fn deployed_pods_should_be_in_the_ring() {
        let values = "deploymentMode: SingleBinary\nsingleBinary: {replicas: 5}\nloki: {commonConfig: {ring: {kvstore: {store: memberlist}}}}\n";
        assert_eq!(rules(values, Some(HEALTHY), None), [("RING-COUNT", Severity::Look)]);
        let as_many = values.replace('5', "3");
        assert_eq!(rules(&as_many, Some(HEALTHY), None), []);
    }

    #[test]
    fn missing_zones_are_told() {
        let aware = "common:\n  ring: {zone_awareness_enabled: true, instance_availability_zone: a, kvstore: {store: memberlist}}\n";
        assert_eq!(rules(aware, Some(HEALTHY), None), [("RING-ZONES", Severity::Act)]);
    }

    #[test]
    fn heartbeats_cannot_be_older_than_their_period_for_long() {
        let late = ("RING-HEARTBEAT", Severity::Look);
        let often = "memberlist: {join_members: [a]}\ningester: {lifecycler: {heartbeat_period: 1s}}\n";
        assert!(rules(often, Some(RESTARTED), None).contains(&late));
        let slow =
            "common: {ring: {heartbeat_period: 1m, heartbeat_timeout: 5m, kvstore: {store: memberlist}}}\n";
        assert!(!rules(slow, Some(RESTARTED), None).contains(&late));
    }

    #[test]
    fn tokens_that_differ_are_told() {
        let more =
            "common: {ring: {kvstore: {store: memberlist}}}\ningester: {lifecycler: {num_tokens: 512}}\n";
        assert_eq!(rules(more, Some(HEALTHY), None), [("RING-TOKENS", Severity::Note)]);
    }

    #[test]
    fn an_error_of_the_past_is_past_while_the_ring_is_healthy() {
        let config = "common: {ring: {kvstore: {store: memberlist}}}\n";
        let past = [("LOG-PAST", Severity::Note)];
        assert_eq!(rules(config, Some(HEALTHY), Some(&logged("err=\"empty ring\""))), past);
        let joining = logged("msg=\"fast-joining node failed\"");
        assert_eq!(rules(config, Some(HEALTHY), Some(&joining)), past);
        assert_eq!(rules(config, None, Some(&joining)), []);
        let page = ring::parse(HEALTHY).unwrap();
        let trouble = Seen { page: &page, now: page.now.unwrap(), is_calm: false };
        assert_eq!(compare(None, Some(trouble), Some(&joining)), []);
    }

    #[test]
    fn a_pod_that_joined_should_be_in_the_ring() {
        let config = "common: {ring: {kvstore: {store: memberlist}}}\n";
        let facts = LogFacts { joined: vec!["loki-9-0123abcd".into()], ..LogFacts::default() };
        assert_eq!(rules(config, Some(HEALTHY), Some(&facts)), [("LOG-JOINED", Severity::Look)]);
        let querier = LogFacts { joined: vec!["loki-querier-9".into()], ..LogFacts::default() };
        assert_eq!(rules(config, Some(HEALTHY), Some(&querier)), []);
    }

    #[test]
    fn a_reading_tells_which_pods_joined_and_with_which_label() {
        let mut decoder = crate::doctor::logs::Decoder::new();
        decoder.begin_file("loki-9");
        decoder.feed(
            b"level=info ts=2026-11-22T10:15:37Z msg=\"Starting Loki\" version=\"3.7.3\"\n\
              level=info ts=2026-11-22T10:15:37Z msg=\"Using memberlist cluster label and node name\" cluster_label=test node=loki-9-0123abcd\n\
              level=info ts=2026-11-22T10:15:38Z msg=\"joining memberlist cluster succeeded\" reached_nodes=2 elapsed_time=1s\n",
        );
        let facts = LogFacts::of(&decoder.finish());
        assert_eq!(facts.labels, BTreeSet::from(["test".to_owned()]));
        assert_eq!(facts.joined, ["loki-9"]);
        assert_eq!(cluster_label(r#"{"cluster_label":"a b","x":1}"#).as_deref(), Some("a b"));
        assert_eq!(cluster_label("level=info cluster_label= node=x").as_deref(), Some(""));
        assert_eq!(cluster_label("no label"), None);
    }

    #[test]
    fn processes_with_different_labels_do_not_hear_each_other() {
        let facts = LogFacts { labels: ["test".to_owned()].into(), ..LogFacts::default() };
        assert_eq!(rules(MEMBERLIST, None, Some(&facts)), [("LOG-LABEL", Severity::Act)]);
        let unchecked = "memberlist: {cluster_label: prod, cluster_label_verification_disabled: true}\n";
        assert_eq!(rules(unchecked, None, Some(&facts)), [("LOG-LABEL", Severity::Note)]);
    }
}
