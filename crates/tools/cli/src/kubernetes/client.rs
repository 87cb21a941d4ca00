//! The connection to the API server. `Request` is the whole list of what is ever asked of it.

use std::time::Duration;

use axum::http::{self, StatusCode, Uri, header};
use kube::client::{AuthError, Body};
use ringside_cluster::access::masked::MaskedAddress;
use ringside_cluster::counters::FLUSH_RETRY_WINDOW;
use ringside_cluster::platform::{is_valid_namespace, is_valid_pod_name};
use ringside_engine::base::query;
use ringside_engine::base::text::ellipsize;
use serde::de::DeserializeOwned;
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::KubernetesArgs;
use super::kubeconfig::{self, ConnectError, login_failure};
use super::objects::{List, Status};
use super::server::LokiPod;
use crate::clock;
use crate::remote::{Budget, Endpoint, Failure, Response};

/// The most objects in one page of a list. A pod takes about 15 kB.
const PAGE_SIZE: &str = "250";
/// A login plugin may open a browser, so it isn't run more often than this.
const MIN_LOGIN_INTERVAL: Duration = Duration::from_secs(10);

pub(crate) struct Client {
    /// The connection, and the time of the last attempt to log in.
    login: Mutex<(kube::Client, Instant)>,
    server: Uri,
    context: Option<String>,
    pub(super) flags: KubernetesArgs,
    /// `None` for all namespaces.
    pub(super) namespace: Option<String>,
    /// The context and the server's address.
    pub(crate) description: String,
}

/// The kinds of objects that are listed.
#[derive(Debug, Clone, Copy)]
pub(super) enum Listing {
    Pods,
    StatefulSets,
    Events,
    Services,
}

/// The part of a container's log that is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LogRange {
    /// The last `RECENT_SECS` of a running container.
    Recent,
    /// The last `FLUSH_RETRY_WINDOW` of a running container.
    FlushRetries,
    /// The last lines of a container that isn't running.
    End,
    /// The last lines before a container's restart.
    Previous,
}

/// How far back logs and events are read.
pub(super) const RECENT_SECS: i64 = 15 * 60;
pub(super) const MAX_LOG_LINES: usize = 2_000;

#[derive(Clone, Copy)]
pub(super) enum Request<'r> {
    List { listing: Listing, namespace: Option<&'r str>, selector: Option<&'r str>, cursor: &'r str },
    ConfigMap { namespace: &'r str, name: &'r str },
    Log { pod: &'r LokiPod, range: LogRange },
    Proxy { pod: &'r LokiPod, endpoint: Endpoint, query: &'r str },
}

impl Request<'_> {
    /// `None` if a name could change the path. Names come from the cluster's objects.
    fn path(&self) -> Option<String> {
        let folder = |namespace: &str, kind: &str, name: &str| {
            (is_valid_namespace(namespace) && is_valid_pod_name(name) && !name.starts_with('.'))
                .then(|| format!("/api/v1/namespaces/{namespace}/{kind}/"))
        };
        Some(match *self {
            Self::List { listing, namespace, selector, cursor } => {
                let (group, resource) = match listing {
                    Listing::Pods => ("/api/v1", "pods"),
                    Listing::StatefulSets => ("/apis/apps/v1", "statefulsets"),
                    Listing::Events => ("/api/v1", "events"),
                    Listing::Services => ("/api/v1", "services"),
                };
                let scope = match namespace {
                    Some(name) => is_valid_namespace(name).then(|| format!("/namespaces/{name}"))?,
                    None => String::new(),
                };
                let parameters = [
                    ("limit", PAGE_SIZE),
                    ("labelSelector", selector.unwrap_or_default()),
                    ("continue", cursor),
                ];
                let parameters = query::encode(parameters.into_iter().filter(|(_, value)| !value.is_empty()));
                format!("{group}{scope}/{resource}?{parameters}")
            }
            Self::ConfigMap { namespace, name } => folder(namespace, "configmaps", name)? + name,
            Self::Log { pod, range } => {
                let range = match range {
                    LogRange::Recent => format!("sinceSeconds={RECENT_SECS}&tailLines={MAX_LOG_LINES}"),
                    LogRange::FlushRetries => {
                        format!("sinceSeconds={}&tailLines={MAX_LOG_LINES}", FLUSH_RETRY_WINDOW.as_secs())
                    }
                    LogRange::End => "tailLines=200".to_owned(),
                    LogRange::Previous => "previous=true&tailLines=200".to_owned(),
                };
                let container = query::encode([("container", &*pod.container)]);
                format!("{}{}/log?{container}&{range}", folder(&pod.namespace, "pods", &pod.name)?, pod.name)
            }
            Self::Proxy { pod, endpoint, query } => {
                let server = pod.server_for(endpoint);
                let scheme = if server.has_tls { "https:" } else { "" };
                let endpoint = if endpoint == Endpoint::RING { pod.product.ring() } else { endpoint };
                format!(
                    "{}{scheme}{}:{}/proxy{}{endpoint}{}{query}",
                    folder(&pod.namespace, "pods", &pod.name)?,
                    pod.name,
                    server.port,
                    server.prefix,
                    if query.is_empty() { "" } else { "?" },
                )
            }
        })
    }
}

impl Client {
    /// Reads the kubeconfig and runs its plugin, if it has one. It sends no request.
    pub(crate) fn connect(flags: &KubernetesArgs) -> Result<Self, ConnectError> {
        let (mut config, context) = kubeconfig::load(flags.kubeconfig.as_deref(), flags.context.as_deref())?;
        let server = config.cluster_url.clone();
        let name =
            context.as_ref().map_or("this pod’s cluster".to_owned(), |name| format!("context {name}"));
        let description =
            format!("{name} at {}", MaskedAddress::new(&server.to_string()).trim_end_matches('/'));
        let namespace = flags.namespace.clone().unwrap_or_else(|| config.default_namespace.clone());
        config.default_namespace.clone_from(&namespace);
        let namespace = Some(namespace).filter(|_| !flags.all_namespaces);
        let login = Mutex::new((kubeconfig::log_in(config)?, Instant::now()));
        Ok(Self { login, server, context, flags: flags.clone(), namespace, description })
    }

    /// Logs in again if the failure shows that the login has expired, and returns whether that worked. The user may
    /// have switched to another cluster meanwhile, which must not be taken for this one.
    pub(super) async fn renew_login(&self, failure: &Failure) -> bool {
        let (connection, last_attempt) = &mut *self.login.lock().await;
        let has_expired = matches!(failure, Failure::Unauthorized | Failure::Login(_))
            || connection.valid_until().is_some_and(|end| end.as_second() <= clock::system_now().unix_secs());
        if !has_expired || last_attempt.elapsed() < MIN_LOGIN_INTERVAL {
            return false;
        }
        let loaded = kubeconfig::load(self.flags.kubeconfig.as_deref(), self.context.as_deref());
        let config = loaded.ok().map(|(config, _)| config).filter(|config| config.cluster_url == self.server);
        let renewed = config.and_then(|config| kubeconfig::log_in(config).ok());
        *last_attempt = Instant::now();
        renewed.map(|renewed| *connection = renewed).is_some()
    }

    /// Requests an endpoint of a pod. `query` must have passed the endpoint's `check_query`.
    pub(crate) async fn proxy(
        &self,
        pod: &LokiPod,
        endpoint: Endpoint,
        query: &str,
    ) -> Result<Response, Failure> {
        self.get(Request::Proxy { pod, endpoint, query }).await
    }

    /// Sends a GET request, and follows no redirect. An error of the API server is a failure; one of a pod is a
    /// response.
    pub(super) async fn get(&self, request: Request<'_>) -> Result<Response, Failure> {
        let invalid = || Failure::Api { status: StatusCode::BAD_REQUEST, message: "invalid name".into() };
        let http_request = http::Request::get(request.path().ok_or_else(invalid)?)
            .header(header::ACCEPT, "application/json, */*")
            .header(header::USER_AGENT, concat!("ringside/", env!("CARGO_PKG_VERSION")))
            .body(Body::empty());
        let is_proxied = matches!(request, Request::Proxy { .. });
        // A broken connection to the API server says nothing about the pod behind it.
        let blame_api_server = |failure| match failure {
            Failure::Unreachable(reason) if is_proxied => Failure::ApiServerLost(reason),
            failure => failure,
        };
        let connection = self.login.lock().await.0.clone();
        let response =
            connection.send(http_request.map_err(|_| invalid())?).await.map_err(|error| match error {
                kube::Error::Auth(error) => login_failure(&error),
                kube::Error::Service(error) => match error.downcast_ref::<AuthError>() {
                    Some(error) => login_failure(error),
                    None => blame_api_server(Failure::from_error(&*error)),
                },
                error => blame_api_server(Failure::from_error(&error)),
            })?;
        let (head, body) = response.into_parts();
        if head.status == StatusCode::TOO_MANY_REQUESTS {
            let seconds =
                head.headers.get(header::RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
            return Err(Failure::Throttled(Duration::from_secs(seconds.unwrap_or(1).max(1))));
        }
        let response = Response::read(head, body).await.map_err(blame_api_server)?;
        if response.status.is_success() {
            return Ok(response);
        }
        match serde_json::from_slice::<Status>(&response.body).ok().filter(|status| status.kind == "Status") {
            Some(status) => Err(status_failure(response.status, &status.message)),
            None if is_proxied => Ok(response),
            None => Err(status_failure(response.status, response.text().trim())),
        }
    }

    pub(super) async fn get_object<T: DeserializeOwned>(&self, request: Request<'_>) -> Result<T, Failure> {
        let response = self.get(request).await?;
        serde_json::from_slice(&response.body).map_err(|_| Failure::Api {
            status: response.status,
            message: "it isn’t the expected JSON".into(),
        })
    }

    /// Lists objects page by page, and keeps only the wanted ones: a cluster may have many thousands.
    pub(super) async fn list<T: DeserializeOwned>(
        &self,
        budget: &Budget,
        listing: Listing,
        namespace: Option<&str>,
        is_wanted: impl Fn(&T) -> bool,
    ) -> Result<Vec<T>, Failure> {
        // Events and Services needn't have the labels of their pods.
        let selector = self
            .flags
            .selector
            .as_deref()
            .filter(|_| matches!(listing, Listing::Pods | Listing::StatefulSets));
        let (mut objects, mut cursor) = (Vec::new(), String::new());
        loop {
            let request = Request::List { listing, namespace, selector, cursor: &cursor };
            let page: List<T> = budget.retry(|| self.get_object(request)).await?;
            objects.extend(page.items.into_iter().flatten().filter(&is_wanted));
            cursor = page.metadata.r#continue;
            if cursor.is_empty() {
                return Ok(objects);
            }
        }
    }
}

fn status_failure(status: StatusCode, message: &str) -> Failure {
    if let Some((_, reason)) = message.split_once("error trying to reach service: ") {
        let has = |words: &[&str]| words.iter().any(|word| reason.contains(word));
        return match reason.rsplit(": ").next().unwrap_or(reason) {
            _ if has(&["certificate required", "bad certificate"]) => Failure::NeedsClientCertificate,
            _ if has(&["tls:", "x509:", "HTTP response to HTTPS"]) => Failure::Tls(ellipsize(reason, 120)),
            cause if has(&["dial ", "read tcp", "EOF", "timeout"]) => Failure::Unreachable(cause.to_owned()),
            // Such as a missing konnectivity agent.
            _ => Failure::Api { status, message: ellipsize(reason, 160) },
        };
    }
    match status {
        StatusCode::UNAUTHORIZED => Failure::Unauthorized,
        StatusCode::FORBIDDEN => {
            let user = message.split_once("User \"").and_then(|(_, rest)| rest.split_once("\" cannot"));
            Failure::Forbidden { user: user.map(|(user, _)| user.to_owned()) }
        }
        _ => Failure::Api { status, message: ellipsize(message, 160) },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_failed_connection_to_the_pod_suggests_that_it_is_down() {
        let proxy_failure = |reason: &str| {
            status_failure(
                StatusCode::SERVICE_UNAVAILABLE,
                &format!("error trying to reach service: {reason}"),
            )
        };
        assert_eq!(
            proxy_failure("dial tcp 10.244.1.20:3100: connect: connection refused"),
            Failure::Unreachable("connection refused".into())
        );
        assert_eq!(proxy_failure("remote error: tls: certificate required"), Failure::NeedsClientCertificate);
        assert!(!proxy_failure("No agent available").suggests_down());
        let forbidden = "pods \"loki-0:3100\" is forbidden: User \"system:serviceaccount:loki:viewer\" cannot get \
                         resource \"pods/proxy\" in API group \"\" in the namespace \"loki\"";
        assert_eq!(
            status_failure(StatusCode::FORBIDDEN, forbidden),
            Failure::Forbidden { user: Some("system:serviceaccount:loki:viewer".into()) }
        );
    }

    #[test]
    fn a_name_from_the_cluster_cannot_lead_to_another_path() {
        let path = |name| Request::ConfigMap { namespace: "loki", name }.path();
        assert_eq!(path("loki").unwrap(), "/api/v1/namespaces/loki/configmaps/loki");
        for name in ["..", "../secrets/loki", "a?watch=1", ""] {
            assert_eq!(path(name), None, "{name}");
        }
    }
}
