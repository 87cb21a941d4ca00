//! Reads kubeconfigs by kubectl's rules, and logs in. kube's own loader refuses some files and proxy variables that
//! kubectl accepts.

use std::path::Path;
use std::{env, fs};

use axum::http::Uri;
use hyper_util::client::proxy::matcher::Matcher;
use kube::Config;
use kube::client::AuthError;
use kube::config::{Context, ExecAuthCluster, Kubeconfig, KubeconfigError};
use ringside_doctor::logs::mask_line;
use ringside_engine::base::text::{ellipsize, format_short_list};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

use crate::remote::{Failure, is_loopback};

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
    #[error("{failure}. Log in again, and check that `kubectl -n {namespace} get pods` works")]
    Login { failure: Failure, namespace: String },
}

impl From<KubeconfigError> for ConnectError {
    fn from(error: KubeconfigError) -> Self {
        match error {
            KubeconfigError::FindPath => Self::NoKubeconfig("no home folder".to_owned()),
            KubeconfigError::ReadConfig(error, path) if error.kind() == std::io::ErrorKind::NotFound => {
                Self::NoKubeconfig(format!("{} doesn’t exist", path.display()))
            }
            KubeconfigError::ReadConfig(error, path) => {
                Self::NoKubeconfig(format!("{}: {}", path.display(), error.kind()))
            }
            KubeconfigError::Parse(_) => Self::Syntax,
            error => Self::Unusable(error.to_string()),
        }
    }
}

/// Returns the configuration and its context. A pod's service account has none.
pub(super) fn load(
    file: Option<&Path>,
    context: Option<&str>,
) -> Result<(Config, Option<String>), ConnectError> {
    let kubeconfig = file.map_or_else(read_default_files, Kubeconfig::read_from);
    let is_missing = matches!(kubeconfig, Err(KubeconfigError::FindPath | KubeconfigError::ReadConfig(..)));
    if is_missing
        && file.is_none()
        && context.is_none()
        && let Ok(config) = Config::incluster()
    {
        return Ok((config, None));
    }
    let kubeconfig = kubeconfig?;
    let name = context.or(kubeconfig.current_context.as_deref()).filter(|name| !name.is_empty());
    match kubeconfig.contexts.iter().find(|it| Some(&*it.name) == name).and_then(|it| it.context.clone()) {
        Some(context) => Ok((resolve(&kubeconfig, context)?, name.map(str::to_owned))),
        None if kubeconfig.contexts.is_empty() => Err(ConnectError::Empty),
        None => Err(ConnectError::Context {
            wanted: name.map_or("current context".to_owned(), |name| format!("context {name:?}")),
            available: kubeconfig.contexts.iter().map(|context| context.name.clone()).collect(),
        }),
    }
}

/// The first file that sets a value wins. Missing files only matter if there is no other.
fn read_default_files() -> Result<Kubeconfig, KubeconfigError> {
    let variable = env::var_os("KUBECONFIG").unwrap_or_default();
    let paths: Vec<_> =
        env::split_paths(&variable).filter(|path| !matches!(path.try_exists(), Ok(false))).collect();
    if paths.is_empty() {
        return Kubeconfig::read();
    }
    paths.iter().try_fold(Kubeconfig::default(), |mut merged, path| {
        merged.current_context.take_if(|name| name.is_empty());
        merged.merge(Kubeconfig::read_from(path)?)
    })
}

fn resolve(kubeconfig: &Kubeconfig, context: Context) -> Result<Config, ConnectError> {
    let cluster =
        kubeconfig.clusters.iter().find(|it| it.name == context.cluster).and_then(|it| it.cluster.as_ref());
    // This form has the certificate authority itself, whether it is inline or in a file.
    let cluster =
        ExecAuthCluster::try_from(cluster.ok_or(KubeconfigError::LoadClusterOfContext(context.cluster))?)?;
    let server = cluster.server.as_ref().ok_or(KubeconfigError::MissingClusterUrl)?;
    let mut config = Config::new(server.parse().map_err(KubeconfigError::ParseClusterUrl)?);
    if let Some(namespace) = context.namespace.filter(|name| !name.is_empty()) {
        config.default_namespace = namespace;
    }
    if let Some(pem) = &cluster.certificate_authority_data {
        config.root_cert =
            Some(CertificateDer::pem_slice_iter(pem).flatten().map(|it| it.to_vec()).collect());
    }
    config.accept_invalid_certs = cluster.insecure_skip_tls_verify == Some(true);
    config.tls_server_name.clone_from(&cluster.tls_server_name);
    let proxy = cluster.proxy_url.clone().filter(|url| !url.is_empty());
    let proxy = proxy.or_else(|| proxy_for(&config.cluster_url, |name| env::var(name).ok()));
    config.proxy_url = proxy.map(|url| url.parse()).transpose().map_err(KubeconfigError::ParseProxyUrl)?;

    let user = kubeconfig.auth_infos.iter().find(|it| Some(&it.name) == context.user.as_ref());
    config.auth_info = user.and_then(|it| it.auth_info.clone()).unwrap_or_default();
    if let Some(plugin) = config.auth_info.exec.as_mut().filter(|plugin| plugin.provide_cluster_info) {
        plugin.cluster = Some(cluster);
    }
    if let Some(Ok(token)) = config.auth_info.token_file.as_ref().map(fs::read_to_string) {
        config.auth_info.token = Some(token.trim().into());
    }
    Ok(config)
}

/// The proxy that Go takes from the environment.
fn proxy_for(server: &Uri, get_variable: impl Fn(&str) -> Option<String>) -> Option<String> {
    let variable = |name: &str| {
        [name, &name.to_lowercase()].into_iter().filter_map(&get_variable).find(|it| !it.is_empty())
    };
    let (name, default_port) =
        if server.scheme_str() == Some("http") { ("HTTP_PROXY", 80) } else { ("HTTPS_PROXY", 443) };
    let proxy = variable(name).filter(|_| !server.host().is_some_and(is_loopback))?;
    let proxy = if proxy.contains("://") { proxy } else { format!("http://{proxy}") };
    // The matcher follows curl, which knows neither `*.example.com` nor ports.
    let exceptions = variable("NO_PROXY").unwrap_or_default().replace("*.", ".");
    let port = format!(":{}", server.port_u16().unwrap_or(default_port));
    let exceptions: Vec<_> = exceptions.split(',').map(|item| item.trim().trim_end_matches(&port)).collect();
    let matcher = Matcher::builder().all(&*proxy).no(exceptions.join(",")).build();
    (matcher.intercept(server).is_some() && !exceptions.contains(&"*")).then_some(proxy)
}

/// Runs the login plugin, if there is one. It sends no request.
pub(super) fn log_in(mut config: Config) -> Result<kube::Client, ConnectError> {
    // It would repeat every request to a dead pod, whose status is 503.
    config.default_retry = false;
    let program = config.auth_info.exec.as_ref().and_then(|exec| exec.command.clone()).unwrap_or_default();
    let namespace = config.default_namespace.clone();
    kube::Client::try_from(config).map_err(|error| match error {
        kube::Error::Auth(AuthError::AuthExecStart(error)) => ConnectError::NoPlugin { program, error },
        kube::Error::Auth(error) => ConnectError::Login { failure: login_failure(&error), namespace },
        error => ConnectError::Unusable(error.to_string()),
    })
}

pub(super) fn login_failure(error: &AuthError) -> Failure {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exceptions_from_the_proxy_are_read_as_go_reads_them() {
        for (host, exceptions, is_proxied) in [
            ("api.corp.example", "", true),
            ("api.corp.example", "localhost,,other.example,", true),
            ("api.corp.example", "api.corp.example:443", true),
            ("api.corp.example", "api.corp.example:6443", false),
            ("api.corp.example", "localhost, corp.example,", false),
            ("api.corp.example", "*.corp.example", false),
            ("10.1.2.3", "10.0.0.0/8", false),
            ("10.1.2.3", "*", false),
            ("127.0.0.1", "", false),
        ] {
            let proxy = proxy_for(&format!("https://{host}:6443").parse().unwrap(), |name| match name {
                "https_proxy" => Some("proxy:3128".to_owned()),
                "NO_PROXY" => Some(exceptions.to_owned()),
                _ => None,
            });
            assert_eq!(proxy.as_deref(), is_proxied.then_some("http://proxy:3128"), "{host}, {exceptions}");
        }
    }
}
