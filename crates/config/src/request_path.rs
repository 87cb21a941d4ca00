//! Reads the settings of what stands between a client and the ingesters: the Services, the pods behind them,
//! and the query frontend's retries.

use ringside_cluster::version::Version;
use ringside_engine::internal::DEFAULT_TRIES;
use ringside_engine::sim::Target;

use super::source::file::ConfigFile;
use super::value::parse_bool;
use super::{ComponentReplicas, ConfigReport, Topology};

/// From this chart version on, the default image is Loki 3.
const LOKI_3_SINCE: Version = Version::new(6, 0, 0);
/// From this chart version on, all Services have `publishNotReadyAddresses: true`. Of those that clients use,
/// only the query frontend's had it before.
const UNREADY_PUBLISHED_SINCE: Version = Version::new(8, 1, 1);
/// From this chart version on, the values can turn that off.
pub(crate) const UNREADY_KEY_SINCE: Version = Version::new(18, 10, 0);
/// From this chart version on, the values have the strategy of every Deployment. It is `maxUnavailable: 1` by
/// default, as in the templates before.
const DEPLOYMENT_STRATEGY_SINCE: Version = Version::new(17, 1, 0);

/// What a request passes before it reaches the ring.
#[derive(Debug, Clone, PartialEq, Eq)]
#[doc(hidden)]
pub struct RequestPath {
    /// How often a query is tried with a wait in between; 1 if it isn't retried, or if that is unknown.
    pub query_tries: u8,
    /// Empty for a plain configuration, which doesn't say how it is deployed.
    pub components: Vec<ServingComponent>,
}

/// Pods that pushes or queries need on their way to the ingesters.
#[derive(Debug, Clone, PartialEq, Eq)]
#[doc(hidden)]
pub struct ServingComponent {
    /// The chart's name for the component, such as `queryFrontend`.
    pub name: &'static str,
    pub target: Target,
    /// `None` if it depends on autoscaling or a template.
    pub pod_count: Option<usize>,
    /// Whether clients reach it through a Service with `publishNotReadyAddresses: true`.
    pub gets_requests_while_unready: bool,
    /// Whether a single pod keeps running until its successor is ready.
    pub waits_for_successor: bool,
}

impl RequestPath {
    /// Reads the path from Helm values or a Loki configuration, and the report about that text.
    pub fn read(text: &str, report: &ConfigReport) -> Self {
        let file = ConfigFile::parse(text).ok();
        let topology = report.topology.as_ref();
        let components =
            topology.map_or_else(Vec::new, |topology| serving_components(file.as_ref(), topology));
        let has_frontend = topology.is_none()
            || components
                .iter()
                .any(|pods| matches!(pods.target, Target::All | Target::Read | Target::QueryFrontend));
        let query_tries = file.filter(|_| has_frontend).and_then(|file| query_tries(&file, topology));
        Self { query_tries: query_tries.unwrap_or(1).max(1), components }
    }
}

fn query_tries(file: &ConfigFile<'_>, topology: Option<&Topology>) -> Option<u8> {
    let chart_version = topology.and_then(|topology| Version::parse(&topology.updates.release));
    let chart_has_loki_3 = chart_version.is_none_or(|version| version >= LOKI_3_SINCE);
    let waits_between_tries = file.loki_version.map_or(chart_has_loki_3, |version| version >= (3, 0));
    // A flag may apply to only some of the pods.
    if !waits_between_tries || file.text.contains("querier.max-retries-per-request") {
        return None;
    }
    let node = file.explicit_node("query_range.max_retries");
    node.map_or(Some(DEFAULT_TRIES), |node| node.literal()?.parse().ok())
}

/// Whether the Service of these pods sends them requests before they are ready, unless the values say otherwise.
pub(super) fn publishes_unready_pods(target: Target, chart_version: Version) -> bool {
    target == Target::QueryFrontend || chart_version >= UNREADY_PUBLISHED_SINCE
}

fn serving_components(file: Option<&ConfigFile<'_>>, topology: &Topology) -> Vec<ServingComponent> {
    let chart_version = Version::parse(&topology.updates.release);
    let is_at_least = |version| chart_version.is_none_or(|chart_version| chart_version >= version);
    let value_since =
        |version, key: String| file.filter(|_| is_at_least(version))?.values().node_at(&key)?.literal();
    let to_component = |&ComponentReplicas { name, target, count, .. }: &ComponentReplicas| {
        let publishes_unready = [name, "defaults"].into_iter().find_map(|section| {
            parse_bool(value_since(UNREADY_KEY_SINCE, format!("{section}.service.publishNotReadyAddresses"))?)
        });
        let by_default = chart_version.is_none_or(|version| publishes_unready_pods(target, version));
        let max_unavailable =
            value_since(DEPLOYMENT_STRATEGY_SINCE, format!("{name}.strategy.rollingUpdate.maxUnavailable"));
        ServingComponent {
            name,
            target,
            pod_count: count,
            // Queriers fetch their work from a queue.
            gets_requests_while_unready: target != Target::Querier && publishes_unready.unwrap_or(by_default),
            // Kubernetes rounds a percentage down.
            waits_for_successor: max_unavailable
                .is_some_and(|limit| limit == "0" || limit.ends_with('%') && limit != "100%"),
        }
    };
    let serves_clients = |pods: &&ComponentReplicas| {
        use Target::{All, Distributor, Querier, QueryFrontend, Read, Write};
        matches!(pods.target, All | Write | Read | Distributor | Querier | QueryFrontend)
    };
    topology.pods.iter().filter(serves_clients).map(to_component).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examine;

    fn read(chart: &str, loki_values: &str, distributor_values: &str) -> RequestPath {
        let text = format!(
            "# helm.sh/chart: loki-{chart}\ndeploymentMode: Distributed\n\
             loki: {{storage: {{type: s3}}, {loki_values}}}\ningester: {{replicas: 3}}\n\
             distributor: {{replicas: 1, {distributor_values}}}\nqueryFrontend: {{replicas: 2}}\n"
        );
        RequestPath::read(&text, &examine(&text).unwrap())
    }

    fn distributor(chart: &str, values: &str) -> ServingComponent {
        read(chart, "", values).components.into_iter().find(|pods| pods.name == "distributor").unwrap()
    }

    #[test]
    fn retries_only_count_if_they_are_known_to_wait() {
        for (values, tries) in [
            ("", 5),
            ("query_range: {max_retries: 3}", 3),
            ("structuredConfig: {query_range: {max_retries: 0}}", 1),
            ("query_range: {max_retries: \"${TRIES}\"}", 1),
            ("image: {tag: 2.9.4}", 1),
        ] {
            assert_eq!(read("18.11.0", values, "").query_tries, tries, "{values}");
        }
    }

    #[test]
    fn the_chart_version_decides_whether_unready_pods_get_requests() {
        let off = "service: {publishNotReadyAddresses: false}";
        for (chart, values, expected) in
            [("6.55.0", "", false), ("18.11.0", "", true), ("18.11.0", off, false), ("17.1.0", off, true)]
        {
            assert_eq!(distributor(chart, values).gets_requests_while_unready, expected, "{chart} {values}");
        }
    }

    #[test]
    fn only_max_unavailable_keeps_a_single_pod_running() {
        for (limits, expected) in
            [("maxSurge: 1", false), ("maxUnavailable: 0", true), ("maxUnavailable: 25%", true)]
        {
            let values = format!("strategy: {{rollingUpdate: {{{limits}}}}}");
            assert_eq!(distributor("18.11.0", &values).waits_for_successor, expected, "{limits}");
        }
    }
}
