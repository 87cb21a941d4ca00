//! `Handover`: what can go wrong when new workloads take over from old ones, as in a change of the deployment mode.

use ringside_config::manifests::installation::{Installation, proxies};
use ringside_config::manifests::object::ObjectId;
use ringside_config::manifests::workload::{Workload, has_frontend};
use ringside_config::uses_store;
use ringside_engine::sim::Target;

use super::addresses::index_gateway_address;

#[derive(Debug, Clone, Default)]
pub(crate) struct Handover {
    /// New ingesters whose WAL goes with their pod, although the old ingesters keep theirs on a volume.
    pub(crate) without_volume: Option<ObjectId>,
    /// A proxy, and the Service that it moves to, all of whose pods the same upgrade creates.
    pub(crate) early_route: Option<(ObjectId, ObjectId)>,
    /// A Service of index gateways that loses its pods before the queriers that use it have restarted.
    pub(crate) lost_index_gateways: Option<ObjectId>,
}

impl Handover {
    pub(super) fn between(old: &Installation, new: &Installation) -> Self {
        let added = || new.ingesters().filter(|set| !has_pods(old, &set.id));
        let had_volume = old.ingesters().any(|set| old.wal_volume(set).is_some());

        Self {
            without_volume: added()
                .find(|set| had_volume && new.wal_volume(set).is_none())
                .map(|set| set.id.clone()),
            early_route: find_early_route(old, new),
            lost_index_gateways: find_lost_index_gateways(old, new),
        }
    }
}

fn has_pods(installation: &Installation, id: &ObjectId) -> bool {
    installation.workloads.get(id).is_some_and(|workload| workload.pod_count() > 0)
}

/// The ingesters come first, because logs are lost if they can't flush.
fn store_users(installation: &Installation) -> impl Iterator<Item = &Workload> {
    let others = installation.running(uses_store).filter(|pods| !pods.runs(Target::has_ingester));
    installation.ingesters().chain(others)
}

pub(super) fn find_unexpanded_variables(old: &Installation, new: &Installation) -> Option<ObjectId> {
    let expands = |pods: &Workload| pods.flag("config.expand-env").is_some_and(|value| value != "false");
    // The parsed configuration has `$(NAME)` in the place of `${NAME}`.
    let has_variables =
        ["common.storage", "storage_config"].iter().any(|path| new.config_at(path).to_yaml().contains("$("));
    if !has_variables || !old.ingesters().any(expands) {
        return None;
    }

    let lacked_flag = |pods: &Workload| has_pods(old, &pods.id) && !expands(&old.workloads[&pods.id]);
    store_users(new).find(|pods| !expands(pods) && !lacked_flag(pods)).map(|pods| pods.id.clone())
}

fn find_early_route(old: &Installation, new: &Installation) -> Option<(ObjectId, ObjectId)> {
    // If the old pods go in the same upgrade, keeping the old route wouldn't help.
    old.running(Target::has_distributor).find(|pods| has_pods(new, &pods.id))?;
    let proxy = proxies(new).into_iter().find(|proxy| has_pods(old, &proxy.id))?;
    let old_routes = old.names_mentioned_by(proxies(old).into_iter());
    let new_routes = new.names_mentioned_by([proxy].into_iter());

    let takes_requests =
        |id| new.workloads[id].runs(|target| target.has_distributor() || has_frontend(target));
    let (service, _) = new.services.iter().find(|(id, service)| {
        new_routes.contains(&id.name)
            && !old_routes.contains(&id.name)
            && service.backends.iter().any(takes_requests)
            && !service.backends.iter().any(|backend| has_pods(old, backend))
    })?;
    Some((proxy.id.clone(), service.clone()))
}

fn find_lost_index_gateways(old: &Installation, new: &Installation) -> Option<ObjectId> {
    let mut lasting_queriers = old.running(Target::has_querier).filter(|pods| has_pods(new, &pods.id));
    lasting_queriers.find_map(|pods| {
        let address = index_gateway_address(old, pods)?;
        // Such as `dns+loki-backend-headless.loki.svc.cluster.local:9095`.
        let name = address.rsplit(['+', '/']).next()?.split(['.', ':']).next()?;
        let id = pods.id.sibling("Service", name);

        let has_backends =
            |side: &Installation| side.services.get(&id).is_some_and(|it| !it.backends.is_empty());
        (has_backends(old) && !has_backends(new)).then_some(id)
    })
}
