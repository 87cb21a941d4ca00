//! `relay`: lets a browser, which needs CORS headers, read from Loki, which has none.
//!
//! `rules` decides which requests may pass, `upstream` asks Loki, `forward` serves, and `deadline` closes connections
//! that are not being read. It stores nothing, and only forwards GET requests for the pages in `cluster::paths`.

mod deadline;
mod forward;
mod rules;
mod upstream;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
pub(crate) use deadline::Deadlines;
pub(crate) use forward::router;
use ringside::base::go::duration;
use ringside::cluster::access::origin::OriginError;
pub(crate) use rules::Rules;
pub(crate) use upstream::{Base, BaseError};

use crate::listen::{self, ListenError};
use crate::{Outcome, terminal};

/// How long a client may take to read a response.
const READER: Duration = Duration::from_secs(30);

/// Forward GET requests for ring pages, for web pages from the origins you allow.
#[derive(Args)]
pub(crate) struct Relay {
    /// The Loki process, such as http://127.0.0.1:3100, with a path prefix if it has one; plain http only
    #[arg(long, value_name = "URL")]
    to: String,
    /// Origin of a page that may read, such as https://docs.example; repeatable; * allows all
    #[arg(long, value_name = "ORIGIN", required = true)]
    allow_origin: Vec<String>,
    /// Where to listen
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:3101")]
    listen: SocketAddr,
    /// Allow listening on an address that other machines can reach; anyone there can then read the ring pages
    #[arg(long)]
    expose: bool,
    /// How long Loki may take to respond, and how long a request may queue
    #[arg(long, value_name = "DURATION", default_value = "10s", value_parser = duration::parse)]
    timeout: Duration,
}

/// Why the relay could not start, or stopped.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RelayError {
    #[error("--to: {0}")]
    To(#[from] BaseError),
    #[error("--allow-origin: {0}")]
    AllowOrigin(OriginError),
    #[error(transparent)]
    Listen(#[from] ListenError),
    #[error("the relay stopped: {0}")]
    Stopped(#[from] io::Error),
}

impl Relay {
    /// Serves until the process ends, or returns an error.
    pub(crate) fn run(self) -> Result<(String, Outcome), RelayError> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        runtime.block_on(self.serve())?;
        Ok((String::new(), Outcome::Healthy))
    }

    async fn serve(self) -> Result<(), RelayError> {
        let to = Base::parse(&self.to)?;
        listen::guard(self.listen, self.expose)?;
        let rules = Rules::new(self.listen.ip(), &self.allow_origin).map_err(RelayError::AllowOrigin)?;
        let listener = listen::listen(self.listen).await?;
        let address = listener.local_addr()?;
        let readers = self.allow_origin.join(" and ");
        let warning = if address.ip().is_loopback() { "" } else { listen::WARNING };
        terminal::answer(&format!(
            "Relaying http://{address} to {to} for {readers}. Enter http://{}/ring in the page (Ctrl-C stops \
             it).{warning}\n",
            listen::from_here(address)
        ))?;
        let listener = Deadlines { listener, limit: READER };
        Ok(axum::serve(listener, router(&to, Arc::new(rules), self.timeout)).await?)
    }
}
