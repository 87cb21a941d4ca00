//! The relay's HTTP client: sends GET requests to Loki, with a timeout and a size limit, and follows no
//! redirects.

use std::fmt;
use std::time::Duration;

use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use ringside::cluster::access::origin::{Origin, OriginError};
use ringside::cluster::endpoints::paths;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ureq::{Agent, Error};

/// The address of a Loki process: an origin, and a path prefix as with `kubectl proxy` or `server.http_path_prefix`.
pub(crate) struct BaseUrl {
    origin: Origin,
    path: String,
}

/// Why an address is not a valid `BaseUrl`.
#[derive(Debug, thiserror::Error)]
pub(crate) enum BaseUrlError {
    #[error(transparent)]
    Origin(#[from] OriginError),
    #[error(
        "the relay only supports plain http: connect to the pod itself through `kubectl proxy`, as docs/connecting.md shows"
    )]
    Https,
    #[error("remove {0}: the page adds the path itself")]
    EndsWithEndpoint(&'static str),
    #[error("a path may only have letters, digits and -_.: between slashes, not {0:?}")]
    InvalidPath(String),
}

impl BaseUrl {
    pub(crate) fn parse(text: &str) -> Result<Self, BaseUrlError> {
        // Reject credentials before parsing. A password may contain a slash, so error messages could
        // otherwise quote parts of it as a port or a path.
        if text.contains('@') {
            return Err(OriginError::User.into());
        }
        let text = text.strip_suffix('/').unwrap_or(text);
        let host_start = text.find("://").map_or(0, |colon| colon + 3);
        let (origin, path) =
            text.split_at(text[host_start..].find('/').map_or(text.len(), |slash| host_start + slash));
        let origin = Origin::parse(origin)?;
        if origin.is_https() {
            return Err(BaseUrlError::Https);
        }
        let is_segment_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte);
        let is_valid_segment =
            |segment: &str| !matches!(segment, "" | "." | "..") && segment.bytes().all(is_segment_byte);
        if !path.split('/').skip(1).all(is_valid_segment) {
            return Err(BaseUrlError::InvalidPath(path.chars().take(80).collect()));
        }
        let matching_endpoints = paths::all().filter(|endpoint| path.ends_with(endpoint.path));
        match matching_endpoints.max_by_key(|endpoint| endpoint.path.len()) {
            Some(endpoint) => Err(BaseUrlError::EndsWithEndpoint(endpoint.path)),
            None => Ok(Self { origin, path: path.to_owned() }),
        }
    }
}

impl fmt::Display for BaseUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.origin, self.path)
    }
}

/// The client for one Loki process.
#[derive(Clone)]
pub(super) struct UpstreamClient {
    agent: Agent,
    base_url: String,
    timeout: Duration,
}

/// The parts of a response that are forwarded.
pub(super) struct UpstreamResponse {
    pub(super) status: StatusCode,
    pub(super) content_type: Option<HeaderValue>,
    pub(super) body: Vec<u8>,
}

/// Why there is no response to forward.
#[derive(Debug, thiserror::Error)]
pub(super) enum UpstreamError {
    #[error("{base} did not respond within {timeout:?}: is it the right pod, and is the tunnel still up?")]
    Timeout { base: String, timeout: Duration },
    #[error("cannot reach {base}: {error}; is it running, and is the tunnel still up?")]
    Unreachable { base: String, error: Box<Error> },
    #[error("{base} sent more than {MAX_PAGE_BYTES} bytes, too large for a page of Loki")]
    TooLarge { base: String },
    #[error(
        "{base} answered {status}, a redirect, which the relay does not follow: a login is required in front of \
         Loki; connect to the pod itself"
    )]
    Redirect { base: String, status: StatusCode },
}

impl UpstreamError {
    pub(super) fn status(&self) -> StatusCode {
        match self {
            Self::Timeout { .. } => StatusCode::GATEWAY_TIMEOUT,
            _ => StatusCode::BAD_GATEWAY,
        }
    }
}

/// The request headers that are forwarded to Loki: format, tenant and credentials.
pub(super) fn forwarded_headers(headers: &HeaderMap) -> Vec<(HeaderName, HeaderValue)> {
    let names = [header::ACCEPT, HeaderName::from_static("x-scope-orgid"), header::AUTHORIZATION];
    let values = names.into_iter().filter_map(|name| headers.get(&name).cloned().map(|value| (name, value)));
    values.collect()
}

impl UpstreamClient {
    pub(super) fn new(base_url: &BaseUrl, timeout: Duration) -> Self {
        let config = Agent::config_builder()
            .http_status_as_error(false)
            .max_redirects(0)
            // Ignore proxy environment variables, because a proxy would see the `Authorization` header.
            .proxy(None)
            // Connections are not reused, because a tunnel such as `kubectl port-forward` may have dropped an
            // idle one.
            .max_idle_connections(0)
            .timeout_global(Some(timeout))
            .accept("*/*")
            .build();
        Self { agent: config.new_agent(), base_url: base_url.to_string(), timeout }
    }

    /// Sends a GET request to Loki. `path_and_query` must start with a slash.
    pub(super) fn get(
        &self,
        path_and_query: &str,
        headers: &[(HeaderName, HeaderValue)],
    ) -> Result<UpstreamResponse, UpstreamError> {
        let mut request = self.agent.get(format!("{}{path_and_query}", self.base_url));
        for (name, value) in headers {
            request = request.header(name, value);
        }
        let response = request.call().map_err(|error| self.classify_error(error))?;
        let (parts, mut body) = response.into_parts();
        if parts.status.is_redirection() {
            return Err(UpstreamError::Redirect { base: self.base_url.clone(), status: parts.status });
        }
        let body = body.with_config().limit(MAX_PAGE_BYTES as u64).read_to_vec();
        Ok(UpstreamResponse {
            status: parts.status,
            content_type: parts.headers.get(header::CONTENT_TYPE).cloned(),
            body: body.map_err(|error| self.classify_error(error))?,
        })
    }

    fn classify_error(&self, error: Error) -> UpstreamError {
        let base = self.base_url.clone();
        match error {
            Error::Timeout(_) => UpstreamError::Timeout { base, timeout: self.timeout },
            Error::BodyExceedsLimit(_) => UpstreamError::TooLarge { base },
            error => UpstreamError::Unreachable { base, error: Box::new(error) },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_prefix_is_kept_and_endpoints_and_traversals_are_rejected() {
        let pod_url = "http://127.0.0.1:3100/api/v1/namespaces/loki/pods/loki-write-0:3100/proxy";
        for (input, base) in
            [(pod_url, pod_url), ("http://loki:80/", "http://loki"), ("http://loki/a/", "http://loki/a")]
        {
            assert_eq!(BaseUrl::parse(input).unwrap().to_string(), base);
        }
        for (input, expected) in [
            ("http://loki/compactor/ring", "remove /compactor/ring"),
            ("http://loki/a/../b", "a path may only have"),
            ("http://loki/a//b", "a path may only have"),
            ("http://loki/a?b", "a path may only have"),
            ("http://loki?b", "an origin ends"),
            ("https://loki", "only supports plain http"),
        ] {
            let error = BaseUrl::parse(input).err().unwrap().to_string();
            assert!(error.contains(expected), "{input}: {error}");
        }
    }

    #[test]
    fn cookies_referer_and_origin_are_not_forwarded() {
        let mut headers = HeaderMap::new();
        for name in ["accept", "x-scope-orgid", "authorization", "cookie", "referer", "origin", "host"] {
            headers.insert(name, HeaderValue::from_static("a"));
        }
        let names: Vec<_> =
            forwarded_headers(&headers).into_iter().map(|(name, _)| name.to_string()).collect();
        assert_eq!(names, ["accept", "x-scope-orgid", "authorization"]);
    }
}
