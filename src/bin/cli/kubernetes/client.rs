//! The connection to the API server. `Request` is the whole list of what is ever asked of it.

use std::env;

use axum::http::{self, StatusCode, Uri, header};
use kube::client::{AuthError, Body};
use kube::config::{KubeConfigOptions, Kubeconfig, KubeconfigError};
use ringside::base::query;
use ringside::base::text::{ellipsize, format_short_list};
use ringside::cluster::platform::{is_valid_namespace, is_valid_pod_name};
use ringside::doctor::logs::mask_line;
use serde::de::DeserializeOwned;

use super::KubernetesArgs;
use super::objects::{List, Status};
use super::server::LokiPod;
use crate::remote::{Budget, Endpoint, Failure, Response, is_loopback};

/// The most objects in one page of a list. A pod takes about 15 kB.
const PAGE_SIZE: &str = "250";

pub(crate) struct Client {
    inner: kube::Client,
    pub(super) flags: KubernetesArgs,
    /// `None` for all namespaces.
    pub(super) namespace: Option<String>,
    /// The context and the server's address.
    pub(crate) description: String,
}

/// No variant quotes the kubeconfig or the standard output of its plugin, which hold credentials.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ConnectError {
    #[error(
        "there is no kubeconfig: {0}. Give one with --kubeconfig or KUBECONFIG, or give addresses or files instead of -n"
    )]
    NoKubeconfig(String),
    #[error("the kubeconfig isn’t valid; `kubectl config view` says where")]
    Syntax,
    #[error("the kubeconfig has no {wanted}. Choose one with --context: {}", format_short_list(.available, 8))]
    Context { wanted: String, available: Vec<String> },
    #[error("the kubeconfig has no contexts. Give another with --kubeconfig or KUBECONFIG")]
    Empty,
    #[error("the kubeconfig can’t be used: {0}")]
    Unusable(String),
    #[error(
        "the kubeconfig’s login plugin {program} can’t be started: {error}. Install it, or put it on your PATH"
    )]
    NoPlugin { program: String, error: std::io::Error },
    #[error("{0}. Log in again, and check that `kubectl get pods` works")]
    Login(Failure),
}

impl From<KubeconfigError> for ConnectError {
    fn from(error: KubeconfigError) -> Self {
        match error {
            KubeconfigError::FindPath => Self::NoKubeconfig("no home folder".to_owned()),
            KubeconfigError::ReadConfig(error, path) => {
                Self::NoKubeconfig(format!("{}: {}", path.display(), error.kind()))
            }
            KubeconfigError::Parse(_) => Self::Syntax,
            error => Self::Unusable(error.to_string()),
        }
    }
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
    /// The last lines of a container that isn't running.
    End,
    /// The last lines before a container's restart.
    Previous,
}

/// How far back logs and events are read.
pub(super) const RECENT_SECS: i64 = 15 * 60;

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
                    LogRange::Recent => format!("sinceSeconds={RECENT_SECS}&tailLines=2000"),
                    LogRange::End => "tailLines=200".to_owned(),
                    LogRange::Previous => "previous=true&tailLines=200".to_owned(),
                };
                let container = query::encode([("container", &*pod.container)]);
                format!("{}{}/log?{container}&{range}", folder(&pod.namespace, "pods", &pod.name)?, pod.name)
            }
            Self::Proxy { pod, endpoint, query } => {
                let scheme = if pod.server.has_tls { "https:" } else { "" };
                let endpoint = if endpoint == Endpoint::RING { pod.product.ring() } else { endpoint };
                format!(
                    "{}{scheme}{}:{}/proxy{}{endpoint}{}{query}",
                    folder(&pod.namespace, "pods", &pod.name)?,
                    pod.name,
                    pod.server.port,
                    pod.server.prefix,
                    if query.is_empty() { "" } else { "?" },
                )
            }
        })
    }
}

impl Client {
    /// Reads the kubeconfig and runs its plugin, if it has one. It sends no request.
    pub(crate) async fn connect(flags: &KubernetesArgs) -> Result<Self, ConnectError> {
        let (mut config, name) = load_config(flags).await?;
        // It would repeat every request to a dead pod, whose status is 503.
        config.default_retry = false;
        // kubectl doesn't use the proxy variables for this machine either.
        let is_from_variable = |proxy: &Uri| {
            let variables = ["HTTPS_PROXY", "https_proxy"].into_iter().filter_map(|name| env::var(name).ok());
            variables.filter_map(|value| value.parse::<Uri>().ok()).any(|value| value == *proxy)
        };
        if config.cluster_url.host().is_some_and(is_loopback) {
            config.proxy_url.take_if(|proxy| is_from_variable(proxy));
        }
        let description = format!("{name} at {}", config.cluster_url.to_string().trim_end_matches('/'));
        let namespace = flags.namespace.clone().unwrap_or_else(|| config.default_namespace.clone());
        let program =
            config.auth_info.exec.as_ref().and_then(|exec| exec.command.clone()).unwrap_or_default();
        let inner = kube::Client::try_from(config).map_err(|error| match error {
            kube::Error::Auth(AuthError::AuthExecStart(error)) => ConnectError::NoPlugin { program, error },
            kube::Error::Auth(error) => ConnectError::Login(login_failure(&error)),
            error => ConnectError::Unusable(error.to_string()),
        })?;
        let namespace = Some(namespace).filter(|_| !flags.all_namespaces);
        Ok(Self { inner, flags: flags.clone(), namespace, description })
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
        let response =
            self.inner.send(http_request.map_err(|_| invalid())?).await.map_err(|error| match error {
                kube::Error::Auth(error) => login_failure(&error),
                kube::Error::Service(error) => match error.downcast_ref::<AuthError>() {
                    Some(error) => login_failure(error),
                    None => blame_api_server(Failure::from_error(&*error)),
                },
                error => blame_api_server(Failure::from_error(&error)),
            })?;
        let (head, body) = response.into_parts();
        let response = Response::read(head, body).await.map_err(blame_api_server)?;
        if response.status.is_success() {
            return Ok(response);
        }
        match serde_json::from_slice::<Status>(&response.body).ok().filter(|status| status.kind == "Status") {
            Some(status) => Err(status_failure(response.status, &status.message)),
            None if is_proxied && response.status != StatusCode::TOO_MANY_REQUESTS => Ok(response),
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
            let page: List<T> = budget.run(self.get_object(request)).await?;
            objects.extend(page.items.into_iter().flatten().filter(&is_wanted));
            cursor = page.metadata.r#continue;
            if cursor.is_empty() {
                return Ok(objects);
            }
        }
    }
}

/// Returns the configuration, and what to call it.
async fn load_config(flags: &KubernetesArgs) -> Result<(kube::Config, String), ConnectError> {
    let kubeconfig = match flags.kubeconfig.as_ref().map_or_else(Kubeconfig::read, Kubeconfig::read_from) {
        Err(KubeconfigError::FindPath | KubeconfigError::ReadConfig(..))
            if flags.kubeconfig.is_none()
                && flags.context.is_none()
                && let Ok(config) = kube::Config::incluster() =>
        {
            return Ok((config, "this pod’s cluster".to_owned()));
        }
        kubeconfig => kubeconfig?,
    };
    let available: Vec<_> = kubeconfig.contexts.iter().map(|context| context.name.clone()).collect();
    let context = flags.context.clone().or_else(|| kubeconfig.current_context.clone());
    match context.filter(|context| !context.is_empty()) {
        _ if available.is_empty() => Err(ConnectError::Empty),
        Some(context) if available.contains(&context) => {
            let name = format!("context {context}");
            let options = KubeConfigOptions { context: Some(context), ..KubeConfigOptions::default() };
            Ok((kube::Config::from_custom_kubeconfig(kubeconfig, &options).await?, name))
        }
        Some(context) => Err(ConnectError::Context { wanted: format!("context {context:?}"), available }),
        None => Err(ConnectError::Context { wanted: "current context".to_owned(), available }),
    }
}

fn login_failure(error: &AuthError) -> Failure {
    Failure::Login(match error {
        // The token would be on standard output. An interactive plugin has already shown its standard error.
        AuthError::AuthExecRun { out, .. } => match String::from_utf8_lossy(&out.stderr).trim() {
            "" => format!("the kubeconfig’s plugin ended ({})", out.status),
            message => format!("the kubeconfig’s plugin says “{}”", ellipsize(&mask_line(message), 300)),
        },
        AuthError::AuthExecStart(error) => format!("the kubeconfig’s plugin can’t be started: {error}"),
        AuthError::ReadTokenFile(..) | AuthError::MissingCommand => error.to_string(),
        _ => "the kubeconfig’s plugin or provider gave no token".to_owned(),
    })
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
