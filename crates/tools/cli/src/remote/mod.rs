//! Requests to running Loki processes, whether they go to an address or through Kubernetes.
//!
//! Only GET is ever sent, and only for an [`Endpoint`].

mod address;
mod addresses;
mod configs;
mod gateway;
mod http;
mod process;
mod secrets;
mod snapshot;
mod tls;
mod traffic;

use std::error::Error;
use std::fmt;
use std::time::Duration;

pub(crate) use address::{Address, AddressError, is_address, is_loopback, is_plain_path};
pub(crate) use addresses::Addresses;
use axum::body::{Bytes, HttpBody};
use axum::http::response::Parts;
use axum::http::{HeaderValue, StatusCode, header};
pub(crate) use configs::{CONFIG_LABEL, NoText, response_text};
pub(crate) use http::{HttpArgs, HttpClient, HttpError};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
pub(crate) use process::{ProcessResponses, check_endpoint, check_readiness, group_by_reason};
use ringside_cluster::access::masked::MaskedAddress;
use ringside_cluster::endpoints::paths::EndpointPath;
use ringside_cluster::endpoints::ring::MAX_PAGE_BYTES;
use ringside_engine::base::go::duration;
pub(crate) use secrets::Secrets;
pub(crate) use snapshot::{Obstacle, RING_LABEL, Snapshot};
use tokio::runtime::Runtime;
use tokio::sync::Semaphore;
use tokio::time::Instant;
pub(crate) use traffic::TrafficReader;

/// The most requests that run at once.
const MAX_CONCURRENT: usize = 64;

/// The overall deadline of a check, in time limits of one request.
const TIMEOUTS_PER_CHECK: u32 = 6;

/// Far more than any request needs, and little enough to add to a clock.
const MAX_TIMEOUT: Duration = Duration::from_secs(60 * 60);

/// A path that is safe to request. Other paths may change something: some versions of Loki shut down on
/// `GET /ingester/shutdown`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Endpoint(&'static str);

impl Endpoint {
    pub(crate) const RING: Self = Self("/ring");
    /// Where Mimir and Tempo serve the ring of their ingesters.
    pub(crate) const INGESTER_RING: Self = Self("/ingester/ring");
    pub(crate) const PARTITION_RING: Self = Self("/partition-ring");
    pub(crate) const COMPACTOR_RING: Self = Self("/compactor/ring");
    pub(crate) const SCHEDULER_RING: Self = Self("/scheduler/ring");
    pub(crate) const INDEX_GATEWAY_RING: Self = Self("/indexgateway/ring");
    pub(crate) const MEMBERLIST: Self = Self("/memberlist");
    pub(crate) const READY: Self = Self("/ready");
    pub(crate) const METRICS: Self = Self("/metrics");
    pub(crate) const CONFIG: Self = Self("/config");

    pub(crate) const fn path(self) -> &'static str {
        self.0
    }
}

impl From<&EndpointPath> for Endpoint {
    fn from(endpoint: &EndpointPath) -> Self {
        Self(endpoint.path)
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

#[derive(Debug, Clone)]
pub(crate) struct Response {
    pub(crate) status: StatusCode,
    pub(crate) content_type: Option<HeaderValue>,
    pub(crate) body: Bytes,
}

impl Response {
    /// Reads a body of at most `MAX_PAGE_BYTES`.
    pub(crate) async fn read<B>(mut head: Parts, body: B) -> Result<Self, Failure>
    where
        B: HttpBody<Error: Into<Box<dyn Error + Send + Sync>>>,
    {
        let body = Limited::new(body, MAX_PAGE_BYTES).collect().await.map_err(|error| {
            if error.is::<LengthLimitError>() { Failure::TooLarge } else { Failure::from_error(&*error) }
        })?;
        let content_type = head.headers.remove(header::CONTENT_TYPE);
        Ok(Self { status: head.status, content_type, body: body.to_bytes() })
    }

    pub(crate) fn text(&self) -> std::borrow::Cow<'_, str> {
        String::from_utf8_lossy(&self.body)
    }
}

/// Why a request has no response from the process.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Failure {
    #[error("timed out after {}", duration::format(*.0))]
    Timeout(Duration),
    /// The connection was refused or broken. Holds the system's message.
    #[error("{0}")]
    Unreachable(String),
    #[error("its name can’t be resolved")]
    UnknownHost,
    #[error("its certificate isn’t trusted ({0})")]
    Untrusted(String),
    #[error("TLS failed ({0})")]
    Tls(String),
    #[error("it requires a client certificate")]
    NeedsClientCertificate,
    #[error("the request through the proxy failed ({0})")]
    Proxy(String),
    #[error("it sent more than {MAX_PAGE_BYTES} bytes, too much for an endpoint of Loki")]
    TooLarge,
    #[error("it answered {status}, a redirect to {location}, which isn’t followed")]
    Redirect { status: StatusCode, location: MaskedAddress },
    #[error("the check ran out of time; raise --timeout")]
    Deadline,
    #[error("Kubernetes doesn’t accept your login (401 Unauthorized)")]
    Unauthorized,
    #[error("you may not read this (403 Forbidden)")]
    Forbidden { user: Option<String> },
    #[error("Kubernetes answered {status}: {message}")]
    Api { status: StatusCode, message: String },
    /// Holds the wait that the API server asks for.
    #[error("Kubernetes is too busy (429 Too Many Requests)")]
    Throttled(Duration),
    #[error("the connection to Kubernetes broke ({0})")]
    ApiServerLost(String),
    #[error(
        "{0}, and no other pod has responded; a firewall or a NetworkPolicy may keep the API server from them"
    )]
    NoPodReached(Box<Self>),
    #[error("the login for Kubernetes failed: {0}")]
    Login(String),
}

impl Failure {
    /// Classifies an error of the connection by its innermost cause, which is the one that says what happened.
    pub(crate) fn from_error(error: &(dyn Error + 'static)) -> Self {
        let mut cause = error;
        // The `source` of an I/O error skips the error that it wraps.
        while let Some(inner) = match cause.downcast_ref::<std::io::Error>() {
            Some(wrapper) => wrapper.get_ref().map(|inner| inner as &(dyn Error + 'static)),
            None => cause.source(),
        } {
            cause = inner;
        }
        match (cause.downcast_ref::<rustls::Error>(), cause.downcast_ref::<std::io::Error>()) {
            (Some(error), _) => tls::classify(error),
            (_, Some(error)) if error.raw_os_error().is_some() => Self::Unreachable(error.kind().to_string()),
            _ => Self::Unreachable(cause.to_string()),
        }
    }

    /// Whether a process that is down or hung would fail like this. Other failures say nothing about it.
    pub(crate) const fn suggests_down(&self) -> bool {
        matches!(self, Self::Timeout(_) | Self::Unreachable(_))
    }
}

/// The limits that all requests of one check share.
pub(crate) struct Budget {
    permits: Semaphore,
    timeout: Duration,
    deadline: Instant,
}

impl Budget {
    pub(crate) fn new(timeout: Duration) -> Self {
        let deadline = Instant::now() + timeout.min(MAX_TIMEOUT).saturating_mul(TIMEOUTS_PER_CHECK);
        Self { permits: Semaphore::new(MAX_CONCURRENT), timeout, deadline }
    }

    fn extended_by(&self, time: Duration) -> Self {
        Self { deadline: self.deadline + time, ..Self::new(self.timeout) }
    }

    /// Runs a request when its turn comes. The wait doesn't count towards its time limit, so a process is never
    /// taken for hung because others are.
    pub(crate) async fn run<T>(
        &self,
        request: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let queued = async {
            let _permit = self.permits.acquire().await;
            // Boxed only here, so that thousands of waiting requests take little memory.
            let result = tokio::time::timeout(self.timeout, Box::pin(request)).await;
            result.unwrap_or(Err(Failure::Timeout(self.timeout)))
        };
        tokio::time::timeout_at(self.deadline, queued).await.unwrap_or(Err(Failure::Deadline))
    }

    /// Like `run`, and repeats a throttled request until the deadline. Each attempt has its own time limit.
    pub(crate) async fn retry<T, F: Future<Output = Result<T, Failure>>>(
        &self,
        request: impl Fn() -> F,
    ) -> Result<T, Failure> {
        loop {
            let wait = match self.run(request()).await {
                Err(Failure::Throttled(wait)) if wait < self.deadline - Instant::now() => wait,
                result => return result,
            };
            tokio::time::sleep(wait).await;
        }
    }
}

pub(crate) fn parse_timeout(text: &str) -> Result<Duration, String> {
    let timeout = duration::parse(text).map_err(|error| error.to_string())?;
    if timeout.is_zero() || timeout > MAX_TIMEOUT {
        Err("use more than 0s and at most 1h".into())
    } else {
        Ok(timeout)
    }
}

pub(crate) fn runtime() -> std::io::Result<Runtime> {
    // It can only fail because a provider is installed already.
    let _ = tls::provider().install_default();
    tokio::runtime::Builder::new_multi_thread().enable_all().build()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::future::pending;

    use futures_util::future::join_all;
    use ringside_cluster::endpoints::paths;

    use super::*;

    #[test]
    fn a_check_reads_the_endpoints_that_the_relay_allows_and_two_more() {
        use Endpoint as E;

        let endpoints = [
            E::RING,
            E::INGESTER_RING,
            E::PARTITION_RING,
            E::COMPACTOR_RING,
            E::SCHEDULER_RING,
            E::INDEX_GATEWAY_RING,
            E::MEMBERLIST,
            E::READY,
            E::METRICS,
            E::CONFIG,
        ];
        let others: Vec<_> =
            endpoints.map(E::path).into_iter().filter(|path| paths::find(path).is_none()).collect();
        assert_eq!(others, ["/ingester/ring", "/config"]);
    }

    #[tokio::test]
    async fn at_most_64_requests_run_at_once() {
        let (budget, running, most) = (Budget::new(Duration::from_secs(60)), Cell::new(0), Cell::new(0));
        let request = async || {
            running.set(running.get() + 1);
            most.set(most.get().max(running.get()));
            tokio::time::sleep(Duration::from_millis(20)).await;
            running.set(running.get() - 1);
            Ok(())
        };
        join_all((0..200).map(|_| budget.run(request()))).await;
        assert!((2..=64).contains(&most.get()), "{}", most.get());
    }

    #[tokio::test]
    async fn a_request_that_never_had_its_turn_is_no_sign_of_a_hung_process() {
        let budget = Budget::new(Duration::from_millis(2));
        let results = join_all((0..1000).map(|_| budget.run(pending::<Result<(), Failure>>()))).await;
        assert_eq!(results[999], Err(Failure::Deadline));
        assert!(!Failure::Deadline.suggests_down());
    }
}
