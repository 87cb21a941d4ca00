//! Parses the few ring and gossip metrics from `/metrics` that help with a diagnosis.
//!
//! Supports the Prometheus text format to the extent that Loki uses it. Older versions call the ring metrics
//! `cortex_ring_members`.

use std::collections::BTreeMap;

/// The ring and gossip metrics from one process's `/metrics` response.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MetricsPage {
    /// `ring_members`: the number of instances by ring name and state, as counted by this process.
    pub ring_members: BTreeMap<(String, String), u64>,
    /// `distributor_replication_factor`.
    pub replication_factor: Option<u64>,
    /// `memberlist_client_cluster_members_count`: the number of alive and suspect members, including this
    /// process.
    pub cluster_members: Option<u64>,
    /// `memberlist_client_cluster_node_health_score`: from 0 (healthy) to 7 (worst).
    pub health_score: Option<u64>,
    /// `memberlist_client_kv_store_value_tombstones` by key.
    pub tombstones: BTreeMap<String, u64>,
}

const METRIC_PREFIXES: [&str; 3] = ["loki_", "cortex_", "tempo_"];

/// Lines with more bytes than this are skipped. None of the relevant metrics has such long lines.
const MAX_LINE_LEN: usize = 4096;

/// Parses a `/metrics` response. `None` if it has none of the relevant metrics.
pub fn parse(text: &str) -> Option<MetricsPage> {
    let mut page = MetricsPage::default();
    for line in text.lines().filter(|line| line.len() <= MAX_LINE_LEN && !line.starts_with('#')) {
        let Some((name, labels, value)) = parse_sample(line) else { continue };
        let name = METRIC_PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix)).unwrap_or(name);
        let label_value = |wanted: &str| {
            labels.iter().find(|(name, _)| *name == wanted).map(|(_, value)| (*value).to_owned())
        };
        match name {
            "ring_members" => {
                if let (Some(ring), Some(state)) = (label_value("name"), label_value("state")) {
                    page.ring_members.insert((ring, state), value);
                }
            }
            "distributor_replication_factor" => page.replication_factor = Some(value),
            "memberlist_client_cluster_members_count" => page.cluster_members = Some(value),
            "memberlist_client_cluster_node_health_score" => page.health_score = Some(value),
            "memberlist_client_kv_store_value_tombstones" => {
                page.tombstones.extend(label_value("key").map(|key| (key, value)));
            }
            _ => {}
        }
    }
    (page != MetricsPage::default()).then_some(page)
}

pub(crate) fn metric_value(line: &str) -> Option<f64> {
    let (_, rest) = line.rsplit_once('}').or_else(|| line.split_once(' '))?;
    // A timestamp may follow the value.
    rest.split_whitespace().next()?.parse().ok()
}

pub(crate) fn label<'l>(line: &'l str, name: &str) -> Option<&'l str> {
    let pairs = line.split_once('{')?.1.split("\",");
    pairs.filter_map(|pair| pair.split_once("=\"")).find(|(key, _)| *key == name)?.1.split('"').next()
}

/// A sample's metric name, labels and value.
type MetricSample<'a> = (&'a str, Vec<(&'a str, &'a str)>, u64);

/// Parses `name{label="value",…} 3`. `None` for anything else, such as a value that is not a whole number.
fn parse_sample(line: &str) -> Option<MetricSample<'_>> {
    let series_end = line.rfind('}').map(|brace| brace + 1).or_else(|| line.find([' ', '\t']))?;
    let (series, rest) = line.split_at(series_end);
    // A timestamp may follow.
    let value = rest.split_whitespace().next()?;
    let value = value.parse::<f64>().ok().filter(|value| *value >= 0.0 && value.fract() == 0.0)?;
    // The cast saturates, so that sums of counts can't overflow.
    let value = u64::from(value as u32);
    let Some((name, rest)) = series.split_once('{') else { return Some((series, Vec::new(), value)) };
    let labels = rest.strip_suffix('}')?.split("\",").filter_map(|pair| {
        let (name, value) = pair.split_once("=\"")?;
        Some((name.trim(), value.trim_end_matches('"')))
    });
    Some((name, labels.collect(), value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_ring_and_gossip_metrics_and_skips_other_lines() {
        let page = parse(
            "# TYPE loki_ring_members gauge\nloki_ring_members{name=\"ingester\",state=\"ACTIVE\"} 3\n\
             cortex_ring_members{name=\"ruler\",state=\"Unhealthy\"} 1e+00\ngo_goroutines 400\n\
             loki_distributor_replication_factor 3\nloki_memberlist_client_cluster_members_count 3\n\
             loki_memberlist_client_cluster_node_health_score 0\nbroken{ 1\n\
             loki_memberlist_client_kv_store_value_tombstones{key=\"collectors/ring\"} 2\n",
        )
        .unwrap();
        let member_count = |ring: &str, state: &str| page.ring_members[&(ring.to_owned(), state.to_owned())];
        assert_eq!((member_count("ingester", "ACTIVE"), member_count("ruler", "Unhealthy")), (3, 1));
        assert_eq!(
            (page.replication_factor, page.cluster_members, page.health_score),
            (Some(3), Some(3), Some(0))
        );
        assert_eq!(page.tombstones["collectors/ring"], 2);
        let tempo = parse("tempo_ring_members{name=\"ingester\",state=\"Unhealthy\"} 2");
        assert_eq!(tempo.map(|page| page.ring_members.len()), Some(1));
    }

    #[test]
    fn a_timestamp_is_not_the_value() {
        let text =
            "loki_ring_members{name=\"a b\",state=\"ACTIVE\"} 2\nloki_distributor_replication_factor 3\n";
        assert_eq!(parse(&text.replace('\n', " 1790000000000\n")).unwrap(), parse(text).unwrap());
    }

    #[test]
    fn huge_counts_can_be_added() {
        let page = parse("loki_memberlist_client_cluster_members_count 1e30").unwrap();
        assert!(page.cluster_members.unwrap().checked_mul(2).is_some());
    }

    #[test]
    fn text_without_relevant_metrics_is_rejected() {
        for text in [
            "",
            "{\"shards\":null}",
            "go_goroutines 4\n",
            "loki_ring_members{name=\"x\"} 1",
            "loki_ring_members NaN",
        ] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
