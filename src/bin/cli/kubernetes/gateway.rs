//! Finds the Services to which the chart's gateway, an nginx, sends pushes and queries.

use super::client::{Client, Request};
use super::objects::{ConfigMap, Pod};
use crate::remote::Budget;

/// The chart's locations for pushes, and for queries.
const LOCATIONS: [&str; 2] = ["= /loki/api/v1/push", "^~ /loki/api/v1/"];

/// The names of the Services for pushes and for queries, as far as they are known.
pub(super) type Upstreams = [Option<String>; 2];

/// `None` if there is no such gateway, or if one of its pods may run an earlier configuration.
pub(super) async fn read_upstreams(
    client: &Client,
    budget: &Budget,
    namespace: &str,
    pods: &[Pod],
) -> Option<Upstreams> {
    let is_gateway = |pod: &&Pod| {
        pod.metadata.labels.get("app.kubernetes.io/component").is_some_and(|name| name == "gateway")
    };
    let serving = |pod: &&Pod| pod.is_ready() && pod.metadata.deletion_timestamp.is_none();
    let pods: Vec<_> = pods.iter().filter(is_gateway).filter(serving).collect();
    let volume = pods.first()?.spec.volumes.iter().find(|volume| volume.name == "config")?;
    let name = &*volume.config_map.as_ref()?.name;
    let read = budget.retry(|| client.get_object::<ConfigMap>(Request::ConfigMap { namespace, name }));
    let config_map = read.await.ok()?;

    // nginx only reads the file as it starts, so a gateway whose rollout is paused still has its old upstreams.
    let changed_at = config_map.metadata.changed_at()?;
    let config = config_map.data.get("nginx.conf")?;
    pods.iter()
        .all(|pod| pod.metadata.created_at() >= Some(changed_at))
        .then(|| LOCATIONS.map(|location| find_service(config, location, namespace).map(str::to_owned)))
}

/// Older charts have the URL in `proxy_pass`, and newer ones first put it into a variable.
fn find_service<'c>(config: &'c str, location: &str, namespace: &str) -> Option<&'c str> {
    let (_, block) = config.split_once(&format!("location {location} {{"))?;
    let lines = block.lines().map(str::trim).take_while(|line| !line.starts_with("location "));
    let mut upstreams =
        lines.filter(|line| line.starts_with("proxy_pass") || line.starts_with("set $backend"));
    let (_, address) = upstreams.find_map(|line| line.split_once("://"))?;
    let (service, domain) = address.split_once('.')?;
    domain.strip_prefix(namespace)?.starts_with(".svc").then_some(service)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_upstream_only_counts_if_it_is_a_service_in_the_same_namespace() {
        for (directive, expected) in [
            ("proxy_pass  http://loki-write.logs.svc.cluster.local:3100$request_uri;", Some("loki-write")),
            ("set $backend  \"http://loki.logs.svc.cluster.local:3100\";", Some("loki")),
            ("proxy_pass  http://loki.logs-old.svc.cluster.local:3100$request_uri;", None),
            ("proxy_pass  https://loki.example.com$request_uri;", None),
            ("return 403;", None),
        ] {
            let config = format!(
                "location = /loki/api/v1/push {{\n  {directive}\n}}\n\
                 location = /ring {{\n  proxy_pass http://other.logs.svc.cluster.local:3100;\n}}\n"
            );
            assert_eq!(find_service(&config, LOCATIONS[0], "logs"), expected, "{directive}");
        }
    }
}
