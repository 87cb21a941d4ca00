//! Reports running ingesters that requests can't reach. Only logs show that; the ring doesn't.

use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::pods::next_step::{grpc_port, grpc_port_step};
use crate::doctor::rings::wording::format_names;
use crate::doctor::rings::{Finding, FindingKind, Verdict};

impl ClusterEvidence<'_> {
    /// Reports processes that are running according to their responses or heartbeats, but whose gRPC port is
    /// closed according to a recent log.
    pub(crate) fn check_grpc_port(&self) -> Option<Finding> {
        let cut_off = self.instances_where(|instance| instance.is_cut_off);
        let first_cut_off = cut_off.first()?;
        let ids = format_names(&cut_off);
        // Only a response proves that a process is running. A heartbeat may come from a clock that is ahead.
        let headline = match (cut_off.iter().all(|instance| instance.is_responding), cut_off.len()) {
            (true, 1) => format!("{ids} is running, but requests can’t reach its gRPC port."),
            (true, _) => format!("{ids} are running, but requests can’t reach their gRPC port."),
            (false, 1) => format!("{ids} sends heartbeats, but requests can’t reach its gRPC port."),
            (false, _) => format!("{ids} send heartbeats, but requests can’t reach their gRPC port."),
        };
        let port = grpc_port(first_cut_off);
        let finding = Finding::new(
            FindingKind::GrpcPortClosed,
            Verdict::Act,
            headline,
            format!(
                "Heartbeats use another port, so the ring still looks healthy. The log shows that connections to port {port} \
                 fail. Check network policies, firewalls and the service mesh."
            ),
            grpc_port_step(first_cut_off),
        );
        Some(
            finding
                .with_instances(&cut_off)
                .with_warning("Never remove the entry of a running process from the ring."),
        )
    }
}
