//! Binds the listeners of the CLI's servers, and guards against exposing them by accident.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};

use tokio::net::TcpListener;

/// The warning that is printed after the listen address if other machines can reach it.
pub(crate) const EXPOSED_WARNING: &str = " Anyone who can reach this machine can read it!";

/// Why a server can't listen.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ListenError {
    #[error(
        "--listen {0} would let anyone who can reach this machine read the ring pages (with `serve`, also the \
         masked configuration) without a password; if you want that, add --expose"
    )]
    Exposed(SocketAddr),
    #[error(
        "--listen {address}: {source}; choose another address, such as 127.0.0.1:0, which takes a free port"
    )]
    Bind { address: SocketAddr, source: io::Error },
}

/// Rejects an address that other machines can reach, unless the user passed `--expose`.
pub(crate) fn check_exposure(address: SocketAddr, allow_exposure: bool) -> Result<(), ListenError> {
    if address.ip().is_loopback() || allow_exposure { Ok(()) } else { Err(ListenError::Exposed(address)) }
}

pub(crate) async fn bind(address: SocketAddr) -> Result<TcpListener, ListenError> {
    TcpListener::bind(address).await.map_err(|source| ListenError::Bind { address, source })
}

/// The address that a client on this machine should use for a server that listens on `address`. `0.0.0.0` and
/// `::` are replaced by loopback.
pub(crate) fn local_client_address(mut address: SocketAddr) -> SocketAddr {
    if address.ip().is_unspecified() {
        address.set_ip(if address.is_ipv4() {
            Ipv4Addr::LOCALHOST.into()
        } else {
            Ipv6Addr::LOCALHOST.into()
        });
    }
    address
}
