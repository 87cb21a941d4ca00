//! The `serve` command: serves the whole site, and proxies Loki's ring endpoints on the same origin, so that
//! the web UI can read them without CORS.

mod archive;
mod cluster;
mod configs;
mod policy;
mod site;

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use axum::response::Redirect;
use axum::{Router, routing};
use clap::Args;
use cluster::Cluster;
use ringside_cluster::access::address::{MAX_ADDRESSES_IN_LINK, RELAY_PREFIX, without_scheme};
use ringside_cluster::access::origin::OriginError;
use ringside_engine::base::go::duration;
use ringside_engine::base::query;
use site::SiteError;

use crate::kubernetes::{KubernetesArgs, KubernetesError};
use crate::listen::{self, ListenError};
use crate::relay::{self, DeadlineListener, RelayRules};
use crate::remote::{self, Address, AddressError, Addresses, HttpArgs, HttpError};
use crate::{CommandOutcome, terminal};

/// How long a client may take to read a response. It is long enough for a phone on a bad connection to
/// download the WASM module.
const CLIENT_READ_TIMEOUT: Duration = Duration::from_secs(120);

/// Serve the site, and show your Loki in it. It works offline.
#[derive(Args)]
pub(crate) struct ServeCommand {
    /// Loki processes to show, such as 127.0.0.1:3100 or https://loki.example, with a path prefix if they have one
    #[arg(value_name = "ADDRESS", conflicts_with = "kubernetes")]
    loki: Vec<String>,
    /// The built site: a folder, or ringside-site.tar.gz [default: the site inside this binary]
    #[arg(long, value_name = "DIR")]
    site: Option<PathBuf>,
    /// Where to listen; port 0 picks a free one
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8080")]
    listen: SocketAddr,
    /// Allow others to read the ring pages and the masked configuration of your Loki, if they can reach the address you listen on
    #[arg(long)]
    expose: bool,
    /// Host name under which others reach this server, such as ringside.example; repeatable
    #[arg(long, value_name = "NAME")]
    host: Vec<String>,
    /// How long Loki may take to respond, and how long a request may queue
    #[arg(long, value_name = "DURATION", default_value = "3s", value_parser = duration::parse)]
    timeout: Duration,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    #[command(flatten)]
    http: HttpArgs,
}

/// Why the site could not be served.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ServeError {
    #[error("ADDRESS: {0}")]
    Address(#[from] AddressError),
    #[error(transparent)]
    Http(#[from] HttpError),
    #[error(transparent)]
    Kubernetes(#[from] KubernetesError),
    #[error(
        "ADDRESS: {0} are too many: the web UI shows {MAX_ADDRESSES_IN_LINK} at most, and each knows the whole ring"
    )]
    TooManyAddresses(usize),
    #[error("--host: {0}")]
    Host(#[from] OriginError),
    #[error(transparent)]
    Site(#[from] SiteError),
    #[error(transparent)]
    Listen(#[from] ListenError),
    #[error("the server stopped: {0}")]
    Stopped(#[from] io::Error),
}

impl ServeCommand {
    /// Serves until the process ends, or returns an error.
    pub(crate) fn run(self, bundled_site: &'static [u8]) -> Result<(String, CommandOutcome), ServeError> {
        remote::runtime()?.block_on(self.serve(bundled_site))?;
        Ok((String::new(), CommandOutcome::Healthy))
    }

    async fn serve(self, bundled_site: &'static [u8]) -> Result<(), ServeError> {
        let rules = Arc::new(RelayRules::new(self.listen.ip(), &[])?.with_hosts(&self.host)?);
        let has_loki = !self.loki.is_empty() || self.kubernetes.is_given();
        let (proxy, description, cluster) = if self.kubernetes.is_given() {
            let (cluster, description) = Cluster::find(&self.kubernetes, rules, self.timeout).await?;
            (cluster.router(), format!("It follows the pods of {description}.\n"), Some(cluster))
        } else {
            (self.proxy_router(&rules)?, String::new(), None)
        };
        listen::check_exposure(self.listen, self.expose || !has_loki)?;
        let router = proxy.fallback_service(site::router(self.site.as_deref(), bundled_site)?);
        let listener = listen::bind(self.listen).await?;
        let address = listener.local_addr()?;
        let url = listen::local_client_address(address);
        let mut text = format!("Ringside is at http://{url}/ (Ctrl-C stops it)\n");
        if has_loki {
            let warning = if address.ip().is_loopback() { "" } else { listen::EXPOSED_WARNING };
            text.push_str(&format!("Your cluster is at http://{url}/cluster{warning}\n{description}"));
        }
        terminal::print_stdout(&text)?;
        let server = axum::serve(DeadlineListener { listener, timeout: CLIENT_READ_TIMEOUT }, router);
        match cluster {
            Some(cluster) => tokio::try_join!(server.into_future(), cluster.keep_observing())?.0,
            None => server.await?,
        }
        Ok(())
    }

    /// Builds the routes that proxy each process's endpoints under a separate path prefix, and `/cluster`,
    /// which redirects to the cluster view of all those processes.
    fn proxy_router(&self, rules: &Arc<RelayRules>) -> Result<Router, ServeError> {
        if self.loki.is_empty() {
            return Ok(Router::new());
        }
        let client = Arc::new(self.http.client()?);
        let addresses =
            self.loki.iter().map(|address| Address::parse(address)).collect::<Result<Vec<_>, _>>()?;
        let readable = Addresses { addresses: addresses.clone(), client: Arc::clone(&client) };
        // axum would otherwise reject a path prefix with a segment that begins with a colon (its old syntax
        // for captures).
        let mut router = configs::router(readable, Arc::clone(rules), self.timeout).without_v07_checks();
        let (mut paths, mut ring_paths) = (Vec::new(), Vec::new());
        for address in addresses {
            let path = format!("{RELAY_PREFIX}{}", without_scheme(&address.to_string()));
            let ring_path = format!("{path}{}", address.ring());
            if !ring_paths.contains(&ring_path) {
                ring_paths.push(ring_path);
            }
            if !paths.contains(&path) {
                let relay = relay::router(address, Arc::clone(&client), Arc::clone(rules), self.timeout);
                router = router.nest_service(&path, relay);
                paths.push(path);
            }
        }
        if ring_paths.len() > MAX_ADDRESSES_IN_LINK {
            return Err(ServeError::TooManyAddresses(ring_paths.len()));
        }
        let link = format!(
            "./#/cluster?{}",
            query::encode(ring_paths.iter().map(|ring_path| ("url", &**ring_path)))
        );
        Ok(router.route("/cluster", routing::get(Redirect::temporary(&link))))
    }
}
