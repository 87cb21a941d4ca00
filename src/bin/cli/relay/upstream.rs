//! Sends one GET to Loki, limited in time and size, without following redirects, and explains errors.

use std::fmt;
use std::time::Duration;

use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use ringside::cluster::access::origin::{Origin, OriginError};
use ringside::cluster::endpoints::paths;
use ringside::cluster::endpoints::ring::MAX_PAGE_BYTES;
use ureq::{Agent, Error};

/// The address of a Loki process: an origin, and a path prefix as with `kubectl proxy` or `server.http_path_prefix`.
pub(crate) struct Base {
    origin: Origin,
    path: String,
}

/// Why an address is not a valid [`Base`].
#[derive(Debug, thiserror::Error)]
pub(crate) enum BaseError {
    #[error(transparent)]
    Origin(#[from] OriginError),
    #[error(
        "the relay only supports plain http: connect to the pod itself through `kubectl proxy`, as docs/connecting.md shows"
    )]
    Https,
    #[error("remove {0}: the page adds the path itself")]
    Page(&'static str),
    #[error("a path may only have letters, digits and -_.: between slashes, not {0:?}")]
    Path(String),
}

impl Base {
    pub(crate) fn parse(text: &str) -> Result<Self, BaseError> {
        // A password may contain a slash, and errors would quote its parts as a port or a path.
        if text.contains('@') {
            return Err(OriginError::User.into());
        }
        let text = text.strip_suffix('/').unwrap_or(text);
        let host = text.find("://").map_or(0, |colon| colon + 3);
        let (origin, path) = text.split_at(text[host..].find('/').map_or(text.len(), |slash| host + slash));
        let origin = Origin::parse(origin)?;
        if origin.is_secure() {
            return Err(BaseError::Https);
        }
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte);
        let is_name = |part: &str| !matches!(part, "" | "." | "..") && part.bytes().all(is_plain);
        if !path.split('/').skip(1).all(is_name) {
            return Err(BaseError::Path(path.chars().take(80).collect()));
        }
        let pages = paths::all().filter(|page| path.ends_with(page.path));
        match pages.max_by_key(|page| page.path.len()) {
            Some(page) => Err(BaseError::Page(page.path)),
            None => Ok(Self { origin, path: path.to_owned() }),
        }
    }
}

impl fmt::Display for Base {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.origin, self.path)
    }
}

/// A Loki process.
#[derive(Clone)]
pub(super) struct Upstream {
    agent: Agent,
    base: String,
    timeout: Duration,
}

/// The parts of a response that are forwarded.
pub(super) struct Answer {
    pub(super) status: StatusCode,
    pub(super) content_type: Option<HeaderValue>,
    pub(super) body: Vec<u8>,
}

/// Why there is no response to forward.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error("{base} did not respond within {timeout:?}: is it the right pod, and is the tunnel still up?")]
    Late { base: String, timeout: Duration },
    #[error("cannot reach {base}: {error}; is it running, and is the tunnel still up?")]
    Gone { base: String, error: Box<Error> },
    #[error("{base} sent more than {MAX_PAGE_BYTES} bytes, too large for a page of Loki")]
    TooLarge { base: String },
    #[error(
        "{base} answered {status}, a redirect, which the relay does not follow: a login is required in front of \
         Loki; connect to the pod itself"
    )]
    Redirect { base: String, status: StatusCode },
}

impl Failure {
    pub(super) fn status(&self) -> StatusCode {
        match self {
            Self::Late { .. } => StatusCode::GATEWAY_TIMEOUT,
            _ => StatusCode::BAD_GATEWAY,
        }
    }
}

/// The headers that Loki gets: format, tenant and credentials.
pub(super) fn passed(headers: &HeaderMap) -> Vec<(HeaderName, HeaderValue)> {
    let names = [header::ACCEPT, HeaderName::from_static("x-scope-orgid"), header::AUTHORIZATION];
    let values = names.into_iter().filter_map(|name| headers.get(&name).cloned().map(|value| (name, value)));
    values.collect()
}

impl Upstream {
    pub(super) fn new(base: &Base, timeout: Duration) -> Self {
        let config = Agent::config_builder()
            .http_status_as_error(false)
            .max_redirects(0)
            // A proxy from the environment would see the password.
            .proxy(None)
            // The tunnel may have lost a connection that was kept open.
            .max_idle_connections(0)
            .timeout_global(Some(timeout))
            .accept("*/*")
            .build();
        Self { agent: config.new_agent(), base: base.to_string(), timeout }
    }

    /// `target` must start with a slash.
    pub(super) fn get(&self, target: &str, headers: &[(HeaderName, HeaderValue)]) -> Result<Answer, Failure> {
        let mut request = self.agent.get(format!("{}{target}", self.base));
        for (name, value) in headers {
            request = request.header(name, value);
        }
        let response = request.call().map_err(|error| self.failure(error))?;
        let (head, mut body) = response.into_parts();
        if head.status.is_redirection() {
            return Err(Failure::Redirect { base: self.base.clone(), status: head.status });
        }
        let body = body.with_config().limit(MAX_PAGE_BYTES as u64).read_to_vec();
        Ok(Answer {
            status: head.status,
            content_type: head.headers.get(header::CONTENT_TYPE).cloned(),
            body: body.map_err(|error| self.failure(error))?,
        })
    }

    fn failure(&self, error: Error) -> Failure {
        let base = self.base.clone();
        match error {
            Error::Timeout(_) => Failure::Late { base, timeout: self.timeout },
            Error::BodyExceedsLimit(_) => Failure::TooLarge { base },
            error => Failure::Gone { base, error: Box::new(error) },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_before_lokis_own_stays_and_a_page_or_a_detour_does_not() {
        let pod = "http://127.0.0.1:3100/api/v1/namespaces/loki/pods/loki-write-0:3100/proxy";
        for (typed, base) in
            [(pod, pod), ("http://loki:80/", "http://loki"), ("http://loki/a/", "http://loki/a")]
        {
            assert_eq!(Base::parse(typed).unwrap().to_string(), base);
        }
        for (typed, why) in [
            ("http://loki/compactor/ring", "remove /compactor/ring"),
            ("http://loki/a/../b", "a path may only have"),
            ("http://loki/a//b", "a path may only have"),
            ("http://loki/a?b", "a path may only have"),
            ("http://loki?b", "an origin ends"),
            ("https://loki", "only supports plain http"),
        ] {
            let error = Base::parse(typed).err().unwrap().to_string();
            assert!(error.contains(why), "{typed}: {error}");
        }
    }

    #[test]
    fn neither_cookies_nor_the_pages_address_are_passed_on() {
        let mut headers = HeaderMap::new();
        for name in ["accept", "x-scope-orgid", "authorization", "cookie", "referer", "origin", "host"] {
            headers.insert(name, HeaderValue::from_static("a"));
        }
        let names = Vec::from_iter(passed(&headers).into_iter().map(|(name, _)| name.to_string()));
        assert_eq!(names, ["accept", "x-scope-orgid", "authorization"]);
    }
}
