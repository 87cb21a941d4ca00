//! Finds an address on the path of pushes or queries that a change points at no pod.

use std::collections::BTreeSet;

use ringside_config::manifests::gateway::{find_service, find_upstreams};
use ringside_config::manifests::installation::{Installation, proxies};
use ringside_config::manifests::object::ObjectId;
use ringside_config::manifests::workload::{Workload, has_frontend};
use ringside_engine::sim::Target;

use super::hazard::{Hazard, Question, Requests};

/// A flag, and the key of the configuration that the flag overrides.
type Setting = (&'static str, &'static str);

const INDEX_GATEWAY: Setting = (
    "tsdb.shipper.index-gateway-client.server-address",
    "storage_config.tsdb_shipper.index_gateway_client.server_address",
);
const FRONTEND_SCHEDULER: Setting = ("frontend.scheduler-address", "frontend.scheduler_address");
const QUERIER_SCHEDULER: Setting = ("querier.scheduler-address", "frontend_worker.scheduler_address");

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reach {
    Pods,
    /// The Service only selects workloads that have no pods.
    NoPods,
    /// The manifests lack the Service or its workloads, which another release may have.
    Unknown,
}

pub(super) fn find_dead_address(old: &Installation, new: &Installation) -> Option<Hazard> {
    let (before, after) = (list_addresses(old), list_addresses(new));
    let without_pods = after.iter().find(|address @ (_, service)| {
        let is_usual = before.contains(address) && reach(old, service) == Reach::NoPods;
        reach(new, service) == Reach::NoPods && !is_usual
    });
    if let Some((requests, service)) = without_pods {
        return Some(Hazard::AddressWithoutPods(*requests, service.clone()));
    }

    let (requests, service) = after.difference(&before).find(|(_, id)| reach(new, id) == Reach::Unknown)?;
    Some(Hazard::Open(Question::UnknownAddress(*requests, service.clone())))
}

/// `None` if the pods read the index themselves, or find the index gateways in their ring.
pub(super) fn index_gateway_address<'a>(
    installation: &'a Installation,
    pods: &'a Workload,
) -> Option<&'a str> {
    // A single binary also writes the index, so it ignores the address.
    let is_client = pods.runs(|target| target.has_querier() && !target.has_ingester());
    let uses_ring = read(installation, pods, ("index-gateway.mode", "index_gateway.mode")) == Some("ring");
    read(installation, pods, INDEX_GATEWAY).filter(|_| is_client && !uses_ring)
}

fn read<'a>(installation: &'a Installation, pods: &'a Workload, (flag, key): Setting) -> Option<&'a str> {
    pods.flag(flag).or(installation.config_at(key).text())
}

fn list_addresses(installation: &Installation) -> BTreeSet<(Requests, ObjectId)> {
    let files: BTreeSet<_> = proxies(installation).into_iter().flat_map(|proxy| &proxy.references).collect();
    let configs =
        files.into_iter().filter_map(|id| installation.object(id).get("data").get("nginx.conf").text());
    let upstreams = configs
        .flat_map(|config| [Requests::Pushes, Requests::Queries].into_iter().zip(find_upstreams(config)));

    let of_read_path = installation.running(|_| true).flat_map(|pods| {
        let frontend = read(installation, pods, FRONTEND_SCHEDULER).filter(|_| pods.runs(has_frontend));
        let querier = read(installation, pods, QUERIER_SCHEDULER).filter(|_| pods.runs(Target::has_querier));
        [frontend, querier, index_gateway_address(installation, pods)]
            .map(|address| (Requests::Queries, address.and_then(find_service)))
    });
    upstreams.chain(of_read_path).filter_map(|(requests, service)| Some((requests, service?))).collect()
}

fn reach(installation: &Installation, id: &ObjectId) -> Reach {
    // Helm writes `default` if it wasn't told the namespace, so only the name can be compared then.
    let in_default = ObjectId { namespace: "default".to_owned(), ..id.clone() };
    let Some(service) = installation.services.get(id).or_else(|| installation.services.get(&in_default))
    else {
        return Reach::Unknown;
    };

    if !service.backends.is_empty() {
        Reach::Pods
    } else if installation.workloads.values().any(|workload| service.selects(workload)) {
        Reach::NoPods
    } else {
        Reach::Unknown
    }
}
