//! Groups pods into installations of Loki. Two of them have two rings, which together would look like a split.

use std::collections::BTreeMap;

use ringside_cluster::access::discovery::LiveAccess;
use ringside_cluster::services::{HttpService, PodSelection};
use ringside_cluster::upgrade::Upgrade;
use ringside_engine::base::time::WallTime;
use serde_json::{Value, json};

use super::KubernetesError;
use super::client::{Client, Listing};
use super::gateway::Upstreams;
use super::objects::{Pod, Service, StatefulSet};
use super::server::{LokiPod, Product, find_container};
use crate::remote::{Budget, Failure};

/// The pods of one Helm release or LokiStack, or else all of Loki's pods in a namespace.
pub(crate) struct Installation {
    pub(super) id: InstallationId,
    /// Loki's pods, and those of its gateway, caches and canary.
    pub(super) pods: Vec<Pod>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct InstallationId {
    pub(super) product: Product,
    pub(super) namespace: String,
    release: Option<String>,
}

fn release(pod: &Pod) -> Option<&String> {
    ["app.kubernetes.io/instance", "release"].iter().find_map(|label| pod.metadata.labels.get(*label))
}

fn application(pod: &Pod) -> Option<&String> {
    pod.metadata.labels.get("app.kubernetes.io/name")
}

/// Jobs run Loki's image too, to generate a token or to verify the configuration.
fn is_long_running(pod: &Pod) -> bool {
    pod.status.phase != "Succeeded" && pod.metadata.owner_references.iter().all(|owner| owner.kind != "Job")
}

/// A pod of a chart that may belong to Loki. Only that of the same release is kept in the end.
fn may_support_loki(pod: &Pod) -> bool {
    !pod.metadata.owner_references.is_empty() && application(pod).is_some_and(|name| name.contains("loki"))
}

impl InstallationId {
    /// Whether a pod, or the template of a StatefulSet, runs this installation's Loki.
    fn is_run_by(&self, pod: &Pod) -> bool {
        find_container(pod).is_some_and(|(_, product)| product == self.product)
            && release(pod) == self.release.as_ref()
    }
}

impl Installation {
    /// Finds at least one. Mimir and Tempo only count if there is no Loki.
    pub(super) async fn find_all(client: &Client, budget: &Budget) -> Result<Vec<Self>, KubernetesError> {
        let cluster = client.description.clone();
        let mut installations = match list_pods(client, budget, client.namespace.as_deref()).await {
            Ok(pods) => group(pods),
            Err(failure) => {
                return Err(KubernetesError::List { cluster, namespace: client.namespace.clone(), failure });
            }
        };
        if installations.iter().any(|installation| installation.id.product == Product::Loki) {
            installations.retain(|installation| installation.id.product == Product::Loki);
        }
        if !installations.is_empty() {
            return Ok(installations);
        }
        let place =
            client.namespace.as_ref().map_or("any namespace".to_owned(), |name| format!("namespace {name}"));
        let (scope, advice) = match (&client.flags.selector, &client.namespace) {
            (Some(labels), _) => (format!("with the labels {labels} in {place}"), "Try it without -l"),
            (None, Some(_)) => {
                (format!("in {place}"), "Check the namespace’s name, or look in all namespaces with -A")
            }
            (None, None) => (format!("in {place}"), "Choose another cluster with --context"),
        };
        Err(KubernetesError::NoLoki { cluster, scope, advice })
    }

    pub(crate) async fn find_one(client: &Client, budget: &Budget) -> Result<Self, KubernetesError> {
        match <[Self; 1]>::try_from(Self::find_all(client, budget).await?) {
            Ok([installation]) => Ok(installation),
            Err(several) => Err(KubernetesError::Several(several.iter().map(Self::name).collect())),
        }
    }

    /// Lists this installation's pods again. There may be none left.
    pub(super) async fn refresh(&mut self, client: &Client, budget: &Budget) -> Result<(), Failure> {
        let pods = list_pods(client, budget, Some(&self.id.namespace)).await?;
        let same = group(pods).into_iter().find(|installation| installation.id == self.id);
        self.pods = same.map(|installation| installation.pods).unwrap_or_default();
        Ok(())
    }

    pub(super) async fn services(&self, client: &Client, budget: &Budget) -> Result<Vec<Service>, Failure> {
        client.list(budget, Listing::Services, Some(&self.id.namespace), |_| true).await
    }

    /// The item that tells the diagnosis how the pods were chosen, which Services lead to them, and which are
    /// being replaced.
    pub(super) fn selection(
        &self,
        client: &Client,
        pods: &[LokiPod],
        upstreams: &Upstreams,
        services: Option<&[Service]>,
        upgrade: Upgrade,
    ) -> Value {
        let services =
            services.map(|all| all.iter().filter_map(|it| self.http_service(it, pods, upstreams)).collect());
        let selection =
            PodSelection { is_partial: client.flags.selector.is_some(), services, upgrade: Some(upgrade) };
        json!({ "kind": PodSelection::KIND, "metadata": { "name": "selection" }, "selection": selection })
    }

    fn http_service(
        &self,
        service: &Service,
        pods: &[LokiPod],
        upstreams: &Upstreams,
    ) -> Option<HttpService> {
        const GOSSIP_PORT: u16 = 7946;

        let is_behind_gateway = upstreams.each_ref().map(|it| it.as_ref() == Some(&service.metadata.name));
        let service = &service.spec;
        let ports: BTreeMap<_, _> = pods.iter().map(|pod| (&pod.name, pod.server.port)).collect();
        let is_headless = service.is_headless();
        let gets_requests = |pod: &&Pod| {
            ports.get(&pod.metadata.name).is_some_and(|port| service.leads_to(pod, *port))
                && !(is_headless && service.leads_to(pod, GOSSIP_PORT))
        };
        let pods: Vec<_> =
            self.pods.iter().filter(gets_requests).map(|pod| pod.metadata.name.clone()).collect();
        let publishes_unready = service.publish_not_ready_addresses;
        (!pods.is_empty()).then_some(HttpService { is_headless, publishes_unready, pods, is_behind_gateway })
    }

    pub(super) async fn stateful_sets(
        &self,
        client: &Client,
        budget: &Budget,
    ) -> Result<Vec<StatefulSet>, Failure> {
        let is_own = |set: &StatefulSet| self.id.is_run_by(&set.spec.template);
        client.list(budget, Listing::StatefulSets, Some(&self.id.namespace), is_own).await
    }

    pub(crate) fn access(&self, client: &Client, pods: &[LokiPod]) -> LiveAccess {
        let server = pods.first().map(|pod| &pod.server);
        LiveAccess {
            context: client.flags.context.clone(),
            kubeconfig: client.flags.kubeconfig.as_ref().map(|path| path.display().to_string()),
            namespace: self.id.namespace.clone(),
            port: server.map(|server| server.port),
            path_prefix: server.map(|server| server.prefix.clone()).unwrap_or_default(),
        }
    }

    /// Such as `namespace logs`, or `release east in namespace logs`.
    pub(crate) fn name(&self) -> String {
        let InstallationId { namespace, release, .. } = &self.id;
        match release {
            Some(release) => format!("release {release} in namespace {namespace}"),
            None => format!("namespace {namespace}"),
        }
    }

    /// The pods and `others` as `kubectl get -o json` prints them.
    pub(super) fn to_json(&self, others: Vec<Value>, now: WallTime) -> Value {
        let items: Vec<_> = self.pods.iter().map(|pod| pod.to_json(now)).chain(others).collect();
        json!({ "apiVersion": "v1", "items": items, "kind": "PodList" })
    }
}

async fn list_pods(client: &Client, budget: &Budget, namespace: Option<&str>) -> Result<Vec<Pod>, Failure> {
    let is_wanted =
        |pod: &Pod| is_long_running(pod) && (find_container(pod).is_some() || may_support_loki(pod));
    // Every round begins here, so no request to a pod can time out while a login plugin runs.
    match client.list(budget, Listing::Pods, namespace, is_wanted).await {
        Err(failure) if client.renew_login(&failure).await => {
            client.list(budget, Listing::Pods, namespace, is_wanted).await
        }
        result => result,
    }
}

fn group(pods: Vec<Pod>) -> Vec<Installation> {
    let id = |pod: &Pod, product| InstallationId {
        product,
        namespace: pod.metadata.namespace.clone(),
        release: release(pod).cloned(),
    };
    let (mut pods_by_id, mut others) = (BTreeMap::<_, Vec<_>>::new(), Vec::new());
    for pod in pods {
        match find_container(&pod) {
            Some((_, product)) => pods_by_id.entry(id(&pod, product)).or_default().push(pod),
            None => others.push(pod),
        }
    }
    for pod in others {
        // An umbrella chart gives Grafana and the agents the same release.
        let same_chart = pods_by_id.get_mut(&id(&pod, Product::Loki));
        if let Some(pods) = same_chart.filter(|pods| application(&pods[0]) == application(&pod)) {
            pods.push(pod);
        }
    }
    pods_by_id.into_iter().map(|(id, pods)| Installation { id, pods }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_release_is_an_installation_with_its_own_gateway() {
        let pod = |name: &str, namespace: &str, release: &str, image: &str| {
            let labels = json!({"app.kubernetes.io/instance": release, "app.kubernetes.io/name": "loki"});
            let metadata = json!({"name": name, "namespace": namespace, "labels": labels});
            serde_json::from_value(json!({"metadata": metadata, "spec": {"containers": [{"image": image}]}}))
                .unwrap()
        };
        let installations = group(vec![
            pod("east-gateway", "logs", "east", "nginx"),
            pod("east-0", "logs", "east", "loki"),
            pod("west-0", "logs", "west", "loki"),
            pod("east-1", "staging", "east", "loki"),
            pod("gone-gateway", "logs", "gone", "nginx"),
        ]);
        let names = |installation: &Installation| {
            installation.pods.iter().map(|pod| &*pod.metadata.name).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(
            installations.iter().map(names).collect::<Vec<_>>(),
            ["east-0 east-gateway", "west-0", "east-1"]
        );
    }
}
