//! What a process logs about itself: names, addresses, rings, join list, version.

use super::process::{Facts, Process, host, without_suffix};
use crate::doctor::logs::catalogue::Mark;
use crate::doctor::logs::parse::fields::Fields;
use crate::doctor::logs::report::quote::cut;

/// Maximum length of a name in bytes.
const LONGEST: usize = 120;

/// Maximum number of addresses kept per process.
const MOST_ADDRESSES: usize = 4;

/// Reads a recognised line of a run. Returns the version, if it says one.
pub(crate) fn introduce(
    process: &mut Process,
    run: u32,
    mark: Option<Mark>,
    fields: &Fields<'_>,
) -> Option<String> {
    let usable = |name: &&str| !name.is_empty() && name.len() <= LONGEST;
    let facts = &mut process.run(run)?.facts;
    // Alloy calls them peers.
    if let Some(seeds) = fields.get("join_members").or_else(|| fields.get("peers")) {
        let hosts = seeds.split(',').map(host).filter(usable);
        hosts.for_each(|host| Facts::keep(&mut facts.seeds, host.to_owned()));
    }
    if let Some(reached) = fields.get("reached_nodes").and_then(|nodes| nodes.parse().ok()) {
        facts.reached = reached;
    }
    facts.unregistered |= fields.msg == "instance removed from the KV store"
        && fields.get("ring").is_none_or(|ring| ring == "ingester");
    if !matches!(mark, Some(Mark::Start | Mark::Boot)) {
        return None;
    }
    let ring = fields.get("ring").filter(usable);
    if let (Some(ring), Some(id)) = (ring, fields.get("instance").filter(usable)) {
        Facts::keep(&mut facts.ids, (ring.to_owned(), id.to_owned()));
    }
    if let Some(label) = fields.get("cluster_label").filter(|label| label.len() <= LONGEST) {
        facts.label = Some(label.to_owned());
        if let Some(node) = fields.get("node").filter(usable) {
            facts.node = Some(node.to_owned());
            let node = without_suffix(node);
            // An export without the pods has all their names.
            process.mixed |= process.own_name.as_deref().is_some_and(|known| known != node);
            process.own_name = (!process.mixed).then(|| node.to_owned());
        }
    } else if let Some(instance) = fields.get("instance").filter(usable)
        && process.own_name.is_none()
        && !process.mixed
    {
        process.own_name = Some(instance.to_owned());
    }
    for name in ["grpc", "http", "advertiseAddr"] {
        let address = fields.get(name).map_or("", host);
        let says_nothing = matches!(address, "" | "0.0.0.0" | "::" | "localhost");
        let known = process.addresses.iter().any(|known| known == address);
        if !says_nothing && !known && process.addresses.len() < MOST_ADDRESSES {
            process.addresses.push(cut(address, LONGEST));
        }
    }
    let version = fields.get("version")?.trim_start_matches('(').trim_start_matches("version=");
    let version = version.split([',', ')', ' ']).next().filter(|version| !version.is_empty())?;
    Some(cut(version, 60))
}
