//! The `relay` command: a proxy that adds the CORS headers that a browser needs and Loki doesn't send.
//!
//! `rules` decides which requests are allowed, `forward` is the HTTP handler that sends them to Loki,
//! and `deadline` closes connections whose client stops reading. The relay stores nothing, and only forwards
//! GET requests for the endpoints in `cluster::endpoints::paths`. Of `/metrics`, it only returns what the web UI
//! reads.

mod deadline;
mod forward;
mod rules;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
pub(crate) use deadline::DeadlineListener;
pub(crate) use forward::{Forwarded, Relay, error_response, router, uncached_response};
use ringside_cluster::access::origin::OriginError;
use ringside_engine::base::go::duration;
pub(crate) use rules::RelayRules;

use crate::listen::{self, ListenError};
use crate::remote::{self, Address, AddressError, HttpArgs, HttpError};
use crate::{CommandOutcome, terminal};

/// How long a client may take to read a response.
const CLIENT_READ_TIMEOUT: Duration = Duration::from_secs(30);

/// Forward GET requests for ring pages, for web pages from the origins you allow.
#[derive(Args)]
pub(crate) struct RelayCommand {
    /// The Loki process, such as 127.0.0.1:3100 or https://loki.example, with a path prefix if it has one
    #[arg(long, value_name = "URL")]
    to: String,
    /// Origin of a site that may read the ring, such as https://docs.example; repeatable; * allows all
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
    #[command(flatten)]
    http: HttpArgs,
}

/// Why the relay could not start, or stopped.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RelayError {
    #[error("--to: {0}")]
    Address(#[from] AddressError),
    #[error(transparent)]
    Http(#[from] HttpError),
    #[error("--allow-origin: {0}")]
    AllowOrigin(OriginError),
    #[error(transparent)]
    Listen(#[from] ListenError),
    #[error("the relay stopped: {0}")]
    Stopped(#[from] io::Error),
}

impl RelayCommand {
    /// Serves until the process ends, or returns an error.
    pub(crate) fn run(self) -> Result<(String, CommandOutcome), RelayError> {
        remote::runtime()?.block_on(self.serve())?;
        Ok((String::new(), CommandOutcome::Healthy))
    }

    async fn serve(self) -> Result<(), RelayError> {
        let (upstream, client) = (Address::parse(&self.to)?, Arc::new(self.http.client()?));
        listen::check_exposure(self.listen, self.expose)?;
        let rules = RelayRules::new(self.listen.ip(), &self.allow_origin).map_err(RelayError::AllowOrigin)?;
        let listener = listen::bind(self.listen).await?;
        let address = listener.local_addr()?;
        let origins = self.allow_origin.join(" and ");
        let warning = if address.ip().is_loopback() { "" } else { listen::EXPOSED_WARNING };
        terminal::print_stdout(&format!(
            "Relaying http://{address} to {upstream} for {origins}. Enter http://{}{} in My cluster (Ctrl-C stops \
             it).{warning}\n",
            listen::local_client_address(address),
            upstream.ring(),
        ))?;
        let listener = DeadlineListener { listener, timeout: CLIENT_READ_TIMEOUT };
        Ok(axum::serve(listener, router(upstream, client, Arc::new(rules), self.timeout)).await?)
    }
}
