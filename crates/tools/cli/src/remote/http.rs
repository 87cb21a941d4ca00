//! The client for addresses: certificates, credentials, proxies and redirects.

use std::path::{Path, PathBuf};
use std::{env, io};

use axum::http::{self, HeaderMap, HeaderName, HeaderValue, StatusCode, Uri, header};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use clap::Args;
use hyper_util::client::proxy::matcher::Matcher;
use reqwest::{Client, Url, redirect};
use ringside_cluster::access::masked::MaskedAddress;

use super::{Address, Endpoint, Failure, Response, Secrets, is_plain_path, tls};
use crate::text_file::read_text;

const MAX_REDIRECTS: usize = 5;

/// More than the largest bundle of certificates.
const MAX_FILE_BYTES: usize = 16 << 20;

#[derive(Args)]
#[command(next_help_heading = "Addresses")]
pub(crate) struct HttpArgs {
    /// Send a header, such as 'X-Scope-OrgID: team-a', or those in the lines of @FILE; repeatable
    #[arg(short = 'H', long = "header", value_name = "HEADER")]
    headers: Vec<String>,
    /// Log in with this user name [env: RINGSIDE_USERNAME]
    #[arg(long, value_name = "NAME")]
    username: Option<String>,
    /// Read the password from a file [env: RINGSIDE_PASSWORD, the password itself]
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Read a bearer token from a file [env: RINGSIDE_BEARER_TOKEN, the token itself]
    #[arg(long, value_name = "FILE", conflicts_with_all = ["username", "password_file"])]
    bearer_token_file: Option<PathBuf>,
    /// Trust the certificates in this PEM file instead of the system's
    #[arg(long, value_name = "FILE")]
    cacert: Option<PathBuf>,
    /// Don't verify certificates
    #[arg(short = 'k', long, conflicts_with = "cacert")]
    insecure: bool,
}

/// No variant quotes a header or a password.
#[derive(Debug, thiserror::Error)]
pub(crate) enum HttpError {
    #[error("{}: {source}", .path.display())]
    File { path: PathBuf, source: io::Error },
    #[error("--header: write it as 'Name: value', on one line")]
    Header,
    #[error("the bearer token has a line break or another control character in it")]
    Token,
    #[error("there is a password but no user name: add --username, or set RINGSIDE_USERNAME")]
    NoUsername,
    #[error("--cacert {}: there is no certificate in PEM format in it", .0.display())]
    NoCertificate(PathBuf),
    #[error("the HTTP client can’t start: {0}")]
    Client(#[from] reqwest::Error),
}

pub(crate) struct HttpClient {
    /// Uses the proxy variables.
    proxied: Client,
    /// For this machine's own addresses: a proxy can't reach them, and would see the credentials.
    direct: Client,
    proxies: Matcher,
    /// Any of these may be a credential.
    headers: HeaderMap,
}

impl HttpArgs {
    pub(crate) fn client(&self) -> Result<HttpClient, HttpError> {
        let tls = self.cacert.as_deref().map(|path| {
            let pem = read_file(path)?;
            tls::trusting(pem.as_bytes()).ok_or_else(|| HttpError::NoCertificate(path.to_owned()))
        });
        let tls = tls.transpose()?;
        let build = |is_direct: bool| {
            let builder = || {
                let builder = Client::builder()
                    .user_agent(concat!("ringside/", env!("CARGO_PKG_VERSION")))
                    .redirect(redirect::Policy::none())
                    // A tunnel such as `kubectl port-forward` may have dropped an idle connection.
                    .pool_max_idle_per_host(0)
                    .tls_danger_accept_invalid_certs(self.insecure);
                if is_direct { builder.no_proxy() } else { builder }
            };
            match &tls {
                Some(tls) => builder().tls_backend_preconfigured(tls.clone()).build(),
                // A container may have no certificates at all, and plain http needs none.
                None => builder().build().or_else(|_| builder().tls_certs_only([]).build()),
            }
        };
        Ok(HttpClient {
            proxied: build(false)?,
            direct: build(true)?,
            proxies: Matcher::from_env(),
            headers: self.header_map()?,
        })
    }

    fn header_map(&self) -> Result<HeaderMap, HttpError> {
        let mut headers = HeaderMap::new();
        for argument in &self.headers {
            let text = argument.strip_prefix('@').map(|path| read_file(path.as_ref())).transpose()?;
            for line in text.as_ref().unwrap_or(argument).lines().filter(|line| !line.trim().is_empty()) {
                let (name, value) = line.split_once(':').ok_or(HttpError::Header)?;
                let name = HeaderName::try_from(name.trim()).map_err(|_| HttpError::Header)?;
                headers.append(name, HeaderValue::try_from(value.trim()).map_err(|_| HttpError::Header)?);
            }
        }
        if let Some(authorization) = self.authorization()? {
            headers.entry(header::AUTHORIZATION).or_insert(authorization);
        }
        Ok(headers)
    }

    /// Flags take precedence over the environment.
    fn authorization(&self) -> Result<Option<HeaderValue>, HttpError> {
        let variable = |name: &str| env::var(name).ok().filter(|value| !value.is_empty());
        let secret = |file: &Option<PathBuf>, name: &str| match file {
            Some(path) => read_file(path).map(|text| Some(text.trim_end_matches(['\r', '\n']).to_owned())),
            None => Ok(variable(name)),
        };
        let has_basic_flag = self.username.is_some() || self.password_file.is_some();
        if let Some(token) = secret(&self.bearer_token_file, "RINGSIDE_BEARER_TOKEN")?
            && !has_basic_flag
        {
            let value = HeaderValue::try_from(format!("Bearer {}", token.trim()));
            return value.map(Some).map_err(|_| HttpError::Token);
        }
        let username = self.username.clone().or_else(|| variable("RINGSIDE_USERNAME"));
        match (username, secret(&self.password_file, "RINGSIDE_PASSWORD")?) {
            (None, None) => Ok(None),
            (None, Some(_)) => Err(HttpError::NoUsername),
            (Some(username), password) => {
                Ok(basic_authorization(&format!("{username}:{}", password.unwrap_or_default())))
            }
        }
    }
}

fn read_file(path: &Path) -> Result<String, HttpError> {
    read_text(path, MAX_FILE_BYTES, &mut Vec::new())
        .map_err(|source| HttpError::File { path: path.to_owned(), source })
}

fn basic_authorization(user_info: &str) -> Option<HeaderValue> {
    let colon = if user_info.contains(':') { "" } else { ":" };
    HeaderValue::try_from(format!("Basic {}", BASE64_STANDARD.encode(format!("{user_info}{colon}")))).ok()
}

impl HttpClient {
    /// Requests an endpoint. `query` must have passed the endpoint's `check_query`. The user's headers replace
    /// those of the same name in `headers`.
    pub(crate) async fn get(
        &self,
        address: &Address,
        endpoint: Endpoint,
        query: &str,
        mut headers: HeaderMap,
    ) -> Result<Response, Failure> {
        headers.extend(self.headers.clone());
        let login = address.user_info.as_deref().and_then(basic_authorization);
        headers.extend(login.map(|login| (header::AUTHORIZATION, login)));
        let follow = async |endpoint| self.follow(address, endpoint, query, headers.clone()).await;
        if endpoint != Endpoint::RING {
            return follow(endpoint).await;
        }
        if address.endpoint == Some(Endpoint::INGESTER_RING) {
            return follow(Endpoint::INGESTER_RING).await;
        }
        let response = follow(endpoint).await?;
        if response.status != StatusCode::NOT_FOUND {
            return Ok(response);
        }
        let fallback = follow(Endpoint::INGESTER_RING).await;
        Ok(fallback.ok().filter(|fallback| fallback.status.is_success()).unwrap_or(response))
    }

    async fn follow(
        &self,
        address: &Address,
        endpoint: Endpoint,
        query: &str,
        mut headers: HeaderMap,
    ) -> Result<Response, Failure> {
        let mut url = Url::parse(&format!("{address}{endpoint}")).map_err(|_| Failure::UnknownHost)?;
        url.set_query(Some(query).filter(|query| !query.is_empty()));
        let mut redirects = 0;
        loop {
            let (head, body) = self.send(&url, headers.clone()).await?.into_parts();
            let location = head.headers.get(header::LOCATION).filter(|_| head.status.is_redirection());
            let Some(next) = location.and_then(|location| url.join(location.to_str().ok()?).ok()) else {
                return Response::read(head, body).await;
            };
            redirects += 1;
            if redirects > MAX_REDIRECTS || !is_same_endpoint(&next, endpoint, query) {
                return Err(Failure::Redirect {
                    status: head.status,
                    location: MaskedAddress::new(next.as_str()),
                });
            }
            if !may_keep_credentials(&url, &next) {
                let accept = headers.remove(header::ACCEPT);
                headers = accept.map(|accept| (header::ACCEPT, accept)).into_iter().collect();
            }
            url = next;
        }
    }

    async fn send(&self, url: &Url, headers: HeaderMap) -> Result<http::Response<reqwest::Body>, Failure> {
        let is_proxied = !super::is_loopback(url.host_str().unwrap_or_default())
            && url.as_str().parse::<Uri>().is_ok_and(|uri| self.proxies.intercept(&uri).is_some());
        let client = if is_proxied { &self.proxied } else { &self.direct };
        let response = client.get(url.clone()).headers(headers).send().await;
        response.map(Into::into).map_err(|error| match Failure::from_error(&error) {
            Failure::Unreachable(reason) if is_proxied => Failure::Proxy(reason),
            _ if error.is_dns() => Failure::UnknownHost,
            failure => failure,
        })
    }

    /// The credentials, in case a server repeats them in a response.
    pub(super) fn secrets(&self) -> Secrets {
        let mut secrets = Secrets::default();
        for (name, value) in &self.headers {
            secrets.add(name.as_str(), value.to_str().unwrap_or_default());
        }
        secrets
    }
}

/// Whether a redirect leads to the endpoint that was requested, on any server and below any prefix.
fn is_same_endpoint(url: &Url, endpoint: Endpoint, query: &str) -> bool {
    let path = url.path().strip_suffix('/').unwrap_or(url.path());
    matches!(url.scheme(), "http" | "https")
        && path.strip_suffix(endpoint.path()).is_some_and(is_plain_path)
        && url.query().is_none_or(|next_query| next_query == query)
}

/// Credentials stay with their origin, except for the step from http to https on the same host.
fn may_keep_credentials(from: &Url, to: &Url) -> bool {
    from.origin() == to.origin()
        || from.host() == to.host() && (from.scheme(), to.scheme()) == ("http", "https")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn url(text: &str) -> Url {
        Url::parse(text).unwrap()
    }

    #[test]
    fn a_redirect_is_only_followed_to_the_same_endpoint() {
        for target in ["https://a/ring", "http://b:1/logs/ring/"] {
            assert!(is_same_endpoint(&url(target), Endpoint::RING, ""), "{target}");
        }
        for target in [
            "http://a/ingester/shutdown",
            "http://a/ring/../ingester/shutdown",
            "http://a/ingester/shutdown?/ring",
            "http://a/ingester/shutdown#/ring",
            "http://a/ingester/shutdown;/ring",
            "http://a/ingester/shutdown%3f/ring",
            "http://a/ring?forget=loki-0",
            "http://a/string",
            "file:///ring",
        ] {
            assert!(!is_same_endpoint(&url(target), Endpoint::RING, ""), "{target}");
        }
    }

    #[test]
    fn credentials_go_to_no_other_host_or_port_and_never_from_https_to_http() {
        let keeps = |from, to| may_keep_credentials(&url(from), &url(to));
        assert!(keeps("http://a/ring", "http://a/logs/ring") && keeps("http://a:81", "https://a:8443"));
        assert!(!keeps("https://a", "https://b") && !keeps("http://a", "https://b"));
        assert!(!keeps("https://a", "http://a") && !keeps("http://a", "http://a:81"));
    }
}
