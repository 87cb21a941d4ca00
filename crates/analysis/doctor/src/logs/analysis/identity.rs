//! Records what a process logs about itself: names, addresses, rings, join list and version.

use super::MAX_NAME_BYTES;
use super::process::{LogProcess, extend_unique, host_of, strip_random_suffix};
use crate::logs::catalogue::LifecycleMark;
use crate::logs::parse::fields::LogFields;
use crate::logs::report::quote::truncate;

/// The maximum number of addresses that are recorded per process.
const MAX_ADDRESSES: usize = 4;

/// Records what a recognised log line reveals about the process that wrote it. Returns Loki's version, if the
/// line has one.
pub(crate) fn record_identity(
    process: &mut LogProcess,
    run: u32,
    mark: Option<LifecycleMark>,
    fields: &LogFields<'_>,
) -> Option<String> {
    let is_usable = |name: &&str| !name.is_empty() && name.len() <= MAX_NAME_BYTES;
    let run = process.run_mut(run)?;
    // Grafana Alloy logs its join list as "peers".
    if let Some(seeds) = fields.get("join_members").or_else(|| fields.get("peers")) {
        extend_unique(&mut run.seeds, seeds.split(',').map(host_of).filter(is_usable).map(str::to_owned));
    }
    if let Some(reached_count) = fields.get("reached_nodes").and_then(|nodes| nodes.parse().ok()) {
        run.reached_seed_count = reached_count;
    }
    run.is_unregistered |= fields.msg == "instance removed from the KV store"
        && fields.get("ring").is_none_or(|ring| ring == "ingester");
    if !matches!(mark, Some(LifecycleMark::Start | LifecycleMark::Boot)) {
        return None;
    }
    let ring = fields.get("ring").filter(is_usable);
    if let (Some(ring), Some(id)) = (ring, fields.get("instance").filter(is_usable)) {
        extend_unique(&mut run.ring_ids, [(ring.to_owned(), id.to_owned())]);
    }
    if let Some(label) = fields.get("cluster_label").filter(|label| label.len() <= MAX_NAME_BYTES) {
        run.cluster_label = Some(label.to_owned());
        if let Some(node) = fields.get("node").filter(is_usable) {
            run.node_name = Some(node.to_owned());
            let node = strip_random_suffix(node);
            // An export without pod labels mixes the lines of several pods, which shows as more than one node
            // name.
            process.mixes_pods |= process.logged_name.as_deref().is_some_and(|existing| existing != node);
            process.logged_name = (!process.mixes_pods).then(|| node.to_owned());
        }
    } else if let Some(instance) = fields.get("instance").filter(is_usable)
        && process.logged_name.is_none()
        && !process.mixes_pods
    {
        process.logged_name = Some(instance.to_owned());
    }
    for field_name in ["grpc", "http", "advertiseAddr"] {
        let address = fields.get(field_name).map_or("", host_of);
        let is_unspecified = matches!(address, "" | "0.0.0.0" | "::" | "localhost");
        let is_known = process.addresses.iter().any(|existing| existing == address);
        if !is_unspecified && !is_known && process.addresses.len() < MAX_ADDRESSES {
            process.addresses.push(truncate(address, MAX_NAME_BYTES));
        }
    }
    let version = fields.get("version")?.trim_start_matches('(').trim_start_matches("version=");
    let version = version.split([',', ')', ' ']).next().filter(|version| !version.is_empty())?;
    Some(truncate(version, 60))
}
