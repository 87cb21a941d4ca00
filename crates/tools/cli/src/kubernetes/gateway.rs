//! Asks Kubernetes for the Services to which the chart's gateway sends pushes and queries.

use ringside_config::manifests::gateway::find_upstreams;

use super::client::{Client, Request};
use super::objects::{ConfigMap, Pod};
use crate::remote::Budget;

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
    pods.iter().all(|pod| pod.metadata.created_at() >= Some(changed_at)).then(|| {
        find_upstreams(config).map(|service| service.filter(|it| it.namespace == namespace).map(|it| it.name))
    })
}
