//! Reads the settings of what stands between a client and the ingesters: the Services, and the pods behind them.

use ringside_cluster::version::Version;
use ringside_engine::sim::Target;

use super::source::file::ConfigFile;
use super::value::parse_bool;
use super::{ComponentReplicas, ConfigReport, Topology};

/// From this chart version on, all Services have `publishNotReadyAddresses: true`. Of those that clients use,
/// only the query frontend's had it before.
const UNREADY_PUBLISHED_SINCE: Version = Version::new(8, 1, 1);
/// From this chart version on, the values can turn that off.
pub(crate) const UNREADY_KEY_SINCE: Version = Version::new(18, 10, 0);

/// What a request passes before it reaches the ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestPath {
    /// Empty for a plain configuration, which doesn't say how it is deployed.
    pub components: Vec<ServingComponent>,
}

/// Pods that pushes or queries need on their way to the ingesters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServingComponent {
    /// The chart's name for the component, such as `queryFrontend`.
    pub name: &'static str,
    pub target: Target,
    /// Whether clients reach it through a Service with `publishNotReadyAddresses: true`.
    pub gets_requests_while_unready: bool,
}

impl RequestPath {
    /// Reads the path from Helm values or a Loki configuration, and the report about that text.
    pub fn read(text: &str, report: &ConfigReport) -> Self {
        let file = ConfigFile::parse(text).ok();
        let topology = report.topology.as_ref();
        let components =
            topology.map_or_else(Vec::new, |topology| serving_components(file.as_ref(), topology));
        Self { components }
    }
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
    let to_component = |&ComponentReplicas { name, target, .. }: &ComponentReplicas| {
        let publishes_unready = [name, "defaults"].into_iter().find_map(|section| {
            parse_bool(value_since(UNREADY_KEY_SINCE, format!("{section}.service.publishNotReadyAddresses"))?)
        });
        let by_default = chart_version.is_none_or(|version| publishes_unready_pods(target, version));
        ServingComponent {
            name,
            target,
            // Queriers fetch their work from a queue.
            gets_requests_while_unready: target != Target::Querier && publishes_unready.unwrap_or(by_default),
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

    fn distributor(chart: &str, values: &str) -> ServingComponent {
        let text = format!(
            "# helm.sh/chart: loki-{chart}\ndeploymentMode: Distributed\n\
             loki: {{storage: {{type: s3}}}}\ningester: {{replicas: 3}}\n\
             distributor: {{replicas: 1, {values}}}\nqueryFrontend: {{replicas: 2}}\n"
        );
        let path = RequestPath::read(&text, &examine(&text).unwrap());
        path.components.into_iter().find(|pods| pods.name == "distributor").unwrap()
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
}
