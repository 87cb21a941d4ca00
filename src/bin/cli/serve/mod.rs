//! `serve`: the whole site from this program, and on the same server the ring pages of Loki, so that browsers let it read them.

mod archive;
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
use ringside::base::go::duration;
use ringside::base::query;
use ringside::cluster::access::address::{MOST_IN_LINK, RELAYED, without_scheme};
use ringside::cluster::access::origin::OriginError;
use site::SiteError;

use crate::listen::{self, ListenError};
use crate::relay::{self, Base, BaseError, Deadlines, Rules};
use crate::{Outcome, terminal};

/// How long a client may take to read a response: a phone on a bad line reads the program of the page.
const READER: Duration = Duration::from_secs(120);

/// Serve the site, and show your Loki in it. It works offline.
#[derive(Args)]
pub(crate) struct Serve {
    /// Loki processes to show, such as http://127.0.0.1:3100, with a path prefix if they have one; plain http only
    #[arg(value_name = "ADDRESS")]
    loki: Vec<String>,
    /// The built site: a folder, or ringside-site.tar.gz [default: the site inside this program]
    #[arg(long, value_name = "DIR")]
    site: Option<PathBuf>,
    /// Where to listen; port 0 picks a free one
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8080")]
    listen: SocketAddr,
    /// Allow others to read the ring pages of your Loki, if they can reach the address you listen on
    #[arg(long)]
    expose: bool,
    /// Host name under which others reach this server, such as ringside.example; repeatable
    #[arg(long, value_name = "NAME")]
    host: Vec<String>,
    /// How long Loki may take to respond, and how long a request may queue
    #[arg(long, value_name = "DURATION", default_value = "3s", value_parser = duration::parse)]
    timeout: Duration,
}

/// Why the site could not be served.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ServeError {
    #[error("ADDRESS: {0}")]
    Loki(#[from] BaseError),
    #[error(
        "ADDRESS: {0} are too many: the page shows {MOST_IN_LINK} at most, and each knows the whole ring"
    )]
    TooMany(usize),
    #[error("--host: {0}")]
    Host(#[from] OriginError),
    #[error(transparent)]
    Site(#[from] SiteError),
    #[error(transparent)]
    Listen(#[from] ListenError),
    #[error("the server stopped: {0}")]
    Stopped(#[from] io::Error),
}

impl Serve {
    /// Serves until the process ends, or returns an error.
    pub(crate) fn run(self) -> Result<(String, Outcome), ServeError> {
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
        runtime.block_on(self.serve())?;
        Ok((String::new(), Outcome::Healthy))
    }

    async fn serve(self) -> Result<(), ServeError> {
        let rings = self.rings()?;
        let shows_rings = !self.loki.is_empty();
        listen::guard(self.listen, self.expose || !shows_rings)?;
        let router = rings.fallback_service(site::router(self.site.as_deref())?);
        let listener = listen::listen(self.listen).await?;
        let address = listener.local_addr()?;
        let url = listen::from_here(address);
        let mut text = format!("Ringside is at http://{url}/ (Ctrl-C stops it)\n");
        if shows_rings {
            let warning = if address.ip().is_loopback() { "" } else { listen::WARNING };
            text.push_str(&format!("Your cluster is at http://{url}/cluster{warning}\n"));
        }
        terminal::answer(&text)?;
        Ok(axum::serve(Deadlines { listener, limit: READER }, router).await?)
    }

    /// The ring pages of each process, below its own path, and a short way to the page that shows them all.
    fn rings(&self) -> Result<Router, ServeError> {
        let rules = Arc::new(Rules::new(self.listen.ip(), &[])?.called(&self.host)?);
        // A path prefix may have a segment that begins with a colon.
        let mut router = Router::new().without_v07_checks();
        let mut pages = Vec::new();
        for address in &self.loki {
            let base = Base::parse(address)?;
            let path = format!("{RELAYED}{}", without_scheme(&base.to_string()));
            let page = format!("{path}/ring");
            if !pages.contains(&page) {
                router = router.nest_service(&path, relay::router(&base, Arc::clone(&rules), self.timeout));
                pages.push(page);
            }
        }
        if pages.len() > MOST_IN_LINK {
            return Err(ServeError::TooMany(pages.len()));
        }
        if pages.is_empty() {
            return Ok(router);
        }
        let link = format!("./#/cluster?{}", query::write(pages.iter().map(|page| ("url", &**page))));
        Ok(router.route("/cluster", routing::get(Redirect::temporary(&link))))
    }
}
