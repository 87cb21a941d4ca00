//! Follows the pods of a Loki in Kubernetes, and proxies their endpoints.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use axum::extract::State;
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, StatusCode, Uri};
use axum::response::{Redirect, Response};
use axum::{Router, routing};
use futures_util::future::join_all;
use ringside_cluster::access::address::RELAY_PREFIX;
use ringside_cluster::access::discovery::{DISCOVERY_PATH, Discovery, MAX_DISCOVERED_PODS};
use ringside_cluster::follow::answer::ServedCluster;
use ringside_cluster::traffic::TrafficSample;
use tokio::sync::{Mutex, Notify, watch};
use tokio::time::Instant;

use crate::kubernetes::{self, Client, Installation, KubernetesArgs, KubernetesError, LokiPod};
use crate::relay::{Forwarded, Relay, RelayRules, error_response, uncached_response};
use crate::remote::{self, Budget, Endpoint, Failure, ProcessResponses, TrafficReader};

/// The most requests to pods at once. A browser sends 6.
const MAX_CONCURRENT: usize = 16;

/// The pods are listed when the web UI asks, but no more often than this.
const PODS_MAX_AGE: Duration = Duration::from_secs(2);

const CONFIG_MAX_AGE: Duration = Duration::from_secs(60);
/// While a pod's configuration is missing, the cluster can't count as healthy.
const CONFIG_RETRY_INTERVAL: Duration = Duration::from_secs(15);

/// Listing hundreds of pods takes longer than a pod may.
const MIN_LIST_TIMEOUT: Duration = Duration::from_secs(10);

/// A listing waits for a new observation if the last one is older than this, and for at most as long.
const OBSERVATION_MAX_AGE: Duration = Duration::from_secs(8);
/// Metrics are large, so in a big cluster only an even sample is observed: this many of the pods that serve
/// clients, and as many of the other ingesters.
const MAX_OBSERVED_PODS: usize = 24;

/// When it ended, and the name and the text of each file, as in an archive of `check`.
type Observation = (Instant, Vec<(String, String)>);

pub(super) struct Cluster {
    client: Client,
    relay: Relay,
    /// The time limit of a request to a pod.
    timeout: Duration,
    /// The only pods that requests are forwarded to.
    pods: RwLock<Vec<LokiPod>>,
    listing: Mutex<Listing>,
    has_reached_a_pod: AtomicBool,
    observation_wanted: Notify,
    observation: watch::Sender<Option<Observation>>,
}

struct Listing {
    installation: Installation,
    latest: Option<(Instant, Result<ServedCluster, Failure>)>,
    config: LastConfig,
}

#[derive(Default)]
struct LastConfig {
    text: Option<String>,
    /// The file that says why the last attempt failed, if it did.
    unread: Vec<(String, String)>,
    due_at: Option<Instant>,
}

impl LastConfig {
    fn update(&mut self, text: Option<String>, unread: Vec<(String, String)>) {
        if unread.is_empty() {
            self.due_at = text.is_some().then(|| Instant::now() + CONFIG_MAX_AGE);
            self.text = text;
        } else {
            self.due_at = Some(Instant::now() + CONFIG_RETRY_INTERVAL);
            // What a pod ran a minute ago says more than the ConfigMap, which lacks its flags.
            self.text = self.text.take().or(text);
        }
        self.unread = unread;
    }
}

impl Cluster {
    /// Finds the cluster's one Loki, and returns it with a description.
    pub(super) async fn find(
        flags: &KubernetesArgs,
        rules: Arc<RelayRules>,
        timeout: Duration,
    ) -> Result<(Arc<Self>, String), KubernetesError> {
        let client = Client::connect(flags)?;
        let budget = Budget::new(timeout.max(MIN_LIST_TIMEOUT));
        let installation = Installation::find_one(&client, &budget).await?;
        let description = format!("{}, {}", installation.name(), client.description);
        let pods = RwLock::new(kubernetes::locate_pods(&client, &budget, &installation).await.pods);
        // `get` applies the time limit itself, because it decides what a timeout means.
        let relay = Relay::new(rules, MAX_CONCURRENT, timeout.saturating_mul(2));
        let listing = Mutex::new(Listing { installation, latest: None, config: LastConfig::default() });
        let (has_reached_a_pod, observation_wanted, observation) = Default::default();
        let cluster = Self {
            client,
            relay,
            timeout,
            pods,
            listing,
            has_reached_a_pod,
            observation_wanted,
            observation,
        };
        Ok((Arc::new(cluster), description))
    }

    pub(super) fn router(self: &Arc<Self>) -> Router {
        Router::new()
            .route("/cluster", routing::get(Redirect::temporary("./#/cluster?discover=1")))
            .route(DISCOVERY_PATH, routing::any(discover))
            .route(&format!("{RELAY_PREFIX}namespaces/{{*path}}"), routing::any(forward))
            .with_state(Arc::clone(self))
    }

    /// Reads the request counters and the other rings, but only while a web UI asks for them.
    pub(super) async fn keep_observing(&self) -> std::io::Result<()> {
        let mut reader = TrafficReader::for_server();
        loop {
            self.observation_wanted.notified().await;
            let pods = self.pods.read().unwrap_or_else(PoisonError::into_inner).clone();
            let budget = Budget::new(self.timeout);
            let get = &async |pod, endpoint| budget.retry(|| self.client.proxy(pod, endpoint, "")).await;
            let counting = pods.iter().filter(|pod| pod.is_running && pod.has_counters());
            let (serving, ingesters) = counting.partition::<Vec<_>, _>(|pod| pod.serves_clients());
            let observed = [serving, ingesters].into_iter().flat_map(|pods| {
                let step = pods.len().div_ceil(MAX_OBSERVED_PODS).max(1);
                pods.into_iter().step_by(step).map(|pod| (&*pod.name, pod))
            });
            let traffic = reader
                .read(observed, &[], async |pod| pod.excuse_closed_port(get(pod, Endpoint::METRICS).await));
            let rings = [Endpoint::COMPACTOR_RING, Endpoint::SCHEDULER_RING, Endpoint::INDEX_GATEWAY_RING];
            let rings = join_all(rings.map(async |ring| {
                let pod = pods.iter().find(|pod| pod.is_ready && pod.serves(ring))?;
                let process =
                    ProcessResponses::read(pod.name.clone(), None, &[ring], |it| get(pod, it)).await;
                process.has_read(ring).then(|| (pod.name.clone(), process.transcript()))
            }));
            let (traffic, rings) = tokio::join!(traffic, rings);
            let files = rings.into_iter().flatten().chain(traffic.to_file()).collect();
            self.observation.send_replace(Some((Instant::now(), files)));
            tokio::time::sleep(PODS_MAX_AGE).await;
        }
    }

    async fn observed_files(&self) -> Option<Vec<(String, String)>> {
        self.observation_wanted.notify_one();
        let mut receiver = self.observation.subscribe();
        let recent =
            receiver.wait_for(|it| it.as_ref().is_some_and(|(at, _)| at.elapsed() < OBSERVATION_MAX_AGE));
        Some(tokio::time::timeout(OBSERVATION_MAX_AGE, recent).await.ok()?.ok()?.clone()?.1)
    }

    async fn discovery(&self) -> Result<ServedCluster, Failure> {
        let mut listing = self.listing.lock().await;
        if let Some((_, result)) = listing.latest.as_ref().filter(|(at, _)| at.elapsed() < PODS_MAX_AGE) {
            return result.clone();
        }
        let result = self.list_again(&mut listing).await;
        listing.latest = Some((Instant::now(), result.clone()));
        result
    }

    async fn list_again(&self, listing: &mut Listing) -> Result<ServedCluster, Failure> {
        let budget = Budget::new(self.timeout.max(MIN_LIST_TIMEOUT));
        let (pods, mut located) =
            kubernetes::list_again(&self.client, &budget, &mut listing.installation).await?;
        if listing.config.due_at.is_none_or(|at| at <= Instant::now()) {
            let budget = Budget::new(self.timeout);
            let config =
                kubernetes::read_config(&self.client, &budget, &mut located, |pod: &LokiPod| pod.is_ready)
                    .await;
            listing.config.update(config.map(|config| config.text), located.unread_config_files());
        }
        let with_ring = located.pods.iter().filter(|pod| pod.is_running && pod.serves(Endpoint::RING));
        let mut rings: Vec<_> =
            with_ring.map(|pod| format!("{}{}", relay_path(pod), Endpoint::RING)).collect();
        let omitted = rings.len().saturating_sub(MAX_DISCOVERED_PODS);
        rings.truncate(MAX_DISCOVERED_PODS);
        let access = Some(listing.installation.access(&self.client, &located.pods));
        *self.pods.write().unwrap_or_else(PoisonError::into_inner) = located.pods;
        let discovery = Discovery { rings, omitted, pods, access, config: listing.config.text.clone() };
        Ok(ServedCluster { discovery, observed: listing.config.unread.clone() })
    }

    /// Until some pod has responded, the way from the API server may be closed, so a ready pod isn't taken for down.
    async fn get(&self, pod: &LokiPod, request: Forwarded) -> Result<remote::Response, Failure> {
        let get = || self.client.proxy(pod, request.endpoint, &request.query);
        let result = Budget::new(self.timeout).retry(get).await;
        let is_way_open = self.has_reached_a_pod.fetch_or(result.is_ok(), Ordering::Relaxed);
        result.map_err(|failure| match failure {
            _ if is_way_open || !pod.is_ready || !failure.suggests_down() => failure,
            failure => Failure::NoPodReached(Box::new(failure)),
        })
    }

    /// The pod that a path leads to, and the rest of the URI.
    fn resolve(&self, uri: &Uri) -> Option<(LokiPod, Uri)> {
        let target = uri.path_and_query()?.as_str();
        let pods = self.pods.read().unwrap_or_else(PoisonError::into_inner);
        pods.iter().find_map(|pod| {
            let rest = target.strip_prefix(&relay_path(pod)).filter(|rest| rest.starts_with('/'))?;
            Some((pod.clone(), rest.parse().ok()?))
        })
    }
}

/// Keeps the cluster from counting as healthy without its counters.
fn late_observation() -> Vec<(String, String)> {
    let mut sample = TrafficSample::default();
    sample.add_unread("Loki", Endpoint::METRICS.path(), &Failure::Timeout(OBSERVATION_MAX_AGE).to_string());
    sample.to_file().into_iter().collect()
}

fn relay_path(pod: &LokiPod) -> String {
    format!("{RELAY_PREFIX}namespaces/{}/pods/{}/proxy", pod.namespace, pod.name)
}

async fn discover(State(cluster): State<Arc<Cluster>>, head: Parts) -> Response {
    if let Err(reason) = cluster.relay.rules.check_client(&head) {
        return error_response(StatusCode::FORBIDDEN, &reason);
    }
    if head.method != Method::GET {
        return error_response(StatusCode::METHOD_NOT_ALLOWED, "only GET is answered");
    }
    match cluster.discovery().await {
        Ok(mut served) => {
            served.observed.extend(cluster.observed_files().await.unwrap_or_else(late_observation));
            let body = serde_json::to_vec(&served).unwrap_or_default();
            uncached_response(StatusCode::OK, Some(HeaderValue::from_static("application/json")), body.into())
        }
        Err(failure @ (Failure::Unauthorized | Failure::Login(_))) => error_response(
            StatusCode::BAD_GATEWAY,
            &format!("{failure}. Log in again, as you do for kubectl"),
        ),
        Err(failure) => {
            error_response(StatusCode::BAD_GATEWAY, &format!("the pods can’t be listed: {failure}"))
        }
    }
}

async fn forward(State(cluster): State<Arc<Cluster>>, mut head: Parts) -> Response {
    // First, so that other sites can't find out which pods exist.
    if let Err(reason) = cluster.relay.rules.check_client(&head) {
        return error_response(StatusCode::FORBIDDEN, &reason);
    }
    let Some((pod, uri)) = cluster.resolve(&head.uri) else {
        return error_response(StatusCode::NOT_FOUND, "Loki has no such pod");
    };
    head.uri = uri;
    // None of the browser's headers is passed on.
    cluster.relay.handle(&head, &pod.name, |request| cluster.get(&pod, request)).await
}
