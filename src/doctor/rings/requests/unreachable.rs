//! Running ingesters that requests can't reach. A ring doesn't show that, a log does.

use crate::cluster::access::failure::host_of;
use crate::doctor::rings::facts::overview::Overview;
use crate::doctor::rings::wording::{address, names_of};
use crate::doctor::rings::{Finding, First, Verdict};

impl Overview<'_> {
    /// Processes that are running, by their pages or heartbeats, and whose gRPC port is closed, by a recent log.
    pub(crate) fn unreached(&self) -> Option<Finding> {
        let cut_off = self.those(|known| known.is_cut_off);
        let first = cut_off.first()?;
        let ids = names_of(&cut_off);
        // A heartbeat may have been written ahead of its time; a page may not.
        let what = match (cut_off.iter().all(|known| known.answers), cut_off.len()) {
            (true, 1) => format!("{ids} is running, but requests can\u{2019}t reach its gRPC port."),
            (true, _) => format!("{ids} are running, but requests can\u{2019}t reach their gRPC port."),
            (false, 1) => format!("{ids} sends heartbeats, but requests can\u{2019}t reach its gRPC port."),
            (false, _) => format!("{ids} send heartbeats, but requests can\u{2019}t reach their gRPC port."),
        };
        let (host, port) = first.addrs.first().map_or(("LOKI", GRPC), |addr| {
            let port = addr.rsplit_once(':').map(|(_, port)| port);
            (host_of(addr), port.filter(|port| port.parse::<u16>().is_ok()).unwrap_or(GRPC))
        });
        let unreached = Finding::new(
            "unreached",
            Verdict::Act,
            what,
            format!(
                "Heartbeats use another port, so the ring still looks healthy. The log shows that connections to port {port} \
                 fail. Check network policies, firewalls and the service mesh."
            ),
            First::look(
                "Try the port from the node of a distributor",
                format!("nc -vz {} {port}", address(host)),
            ),
        );
        Some(unreached.about(&cut_off).warn("Never remove the entry of a running process from the ring."))
    }
}

/// The port of requests, unless the ring has another one.
const GRPC: &str = "9095";
