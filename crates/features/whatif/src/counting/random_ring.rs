//! Builds rings from generated tokens, and lists their replica sets.

use ringside_change::release::{Mode, Release};
use ringside_change::tolerance::{RingMember, Rings};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::dskit::ring::{
    Desc, InstanceDesc, InstanceState, LookupBuffer, Operation, Ring, RingConfig,
};
use ringside_engine::sim::LifecyclerOptions;

/// Builds a ring with one ACTIVE ingester for each list of tokens, in the same order. `zones` holds each
/// ingester's zone; if it is empty, the ingesters have no zones.
pub(crate) fn build_ring(
    tokens: impl IntoIterator<Item = Vec<u32>>,
    zones: &[usize],
    config: RingConfig,
) -> Ring {
    let instance = |(index, tokens): (usize, Vec<u32>)| {
        let desc = InstanceDesc {
            state: InstanceState::Active,
            timestamp: 1,
            zone: zones.get(index).map_or_else(String::new, |zone| format!("zone-{zone}")).into(),
            tokens: tokens.into(),
            ..InstanceDesc::default()
        };
        // Zero-padded, so that the names sort in index order.
        (format!("{index:03}"), desc)
    };
    Ring::new(&tokens.into_iter().enumerate().map(instance).collect::<Desc>(), config)
}

/// Returns each token, in ring order, with the ingesters that replicate the key range that ends at the token.
pub(crate) fn replica_sets(ring: &Ring) -> Vec<(u32, Vec<u32>)> {
    let mut buffer = LookupBuffer::default();
    let tokens = ring.topology().tokens();
    let mut previous_token = tokens.last().copied().unwrap_or_default();
    let mut replica_set_for = |token: &u32| {
        let replicas = ring.trace(previous_token, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
        previous_token = *token;
        (*token, replicas)
    };
    tokens.iter().map(&mut replica_set_for).collect()
}

pub(crate) fn rings_of(shape: ClusterShape) -> Rings {
    rings_of_release(Release::new(shape.in_mode(Mode::Distributed)))
}

/// With random tokens, as distributors see it.
pub(crate) fn rings_of_release(release: Release) -> Rings {
    let mut members = Vec::new();
    for set in release.ingester_sets() {
        let zone = set.group.zones.first().map_or("zone-default", String::as_str);
        members.extend(set.pod_names().into_iter().map(|name| RingMember::new(name, zone.to_owned())));
    }
    let config = RingConfig {
        replication_factor: release.write_factor,
        zone_awareness_enabled: release.write_ring().is_zone_aware,
        ..RingConfig::default()
    };
    Rings::new(&members, config, LifecyclerOptions::default().num_tokens)
}
