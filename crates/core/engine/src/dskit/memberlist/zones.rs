//! Zone-aware choice of peers (dskit kv/memberlist/node_zone_aware_routing.go).

use super::{MemberState, NodeMeta, NodeRole, NodeState, Zone, ZoneAwareRouting};
use crate::base::prng::Prng;

/// Selects the peers that a node may talk to.
#[derive(Debug, Clone, Default)]
pub(super) struct ZoneSelection {
    /// The candidates' indices in the member table.
    pub(super) candidates: Vec<u32>,
    /// A random bridge of another zone, which is always chosen unless the caller excludes it. `None` unless
    /// the local node is a bridge.
    pub(super) preferred: Option<u32>,
    zones_with_members: Vec<Zone>,
    zones_with_alive_bridges: Vec<Zone>,
}

/// The error that disables zone-aware routing: this zone has members but no alive bridge, so it would be cut
/// off.
pub(super) struct ZoneWithoutBridge(pub(super) Zone);

impl ZoneSelection {
    /// Selects new candidates (`SelectNodes`).
    pub(super) fn select(
        &mut self,
        local: ZoneAwareRouting,
        nodes: &[NodeState],
        prng: &mut Prng,
    ) -> Result<(), ZoneWithoutBridge> {
        self.candidates.clear();
        self.preferred = None;
        self.zones_with_members.clear();
        self.zones_with_alive_bridges.clear();
        let mut remote_bridge_count = 0;
        for (node, index) in nodes.iter().zip(0..) {
            let NodeMeta { zone, role } = node.meta;
            match role {
                _ if zone == Zone::default() => {}
                NodeRole::Member => push_unique(&mut self.zones_with_members, zone),
                NodeRole::Bridge if node.state == MemberState::Alive => {
                    push_unique(&mut self.zones_with_alive_bridges, zone)
                }
                NodeRole::Bridge => {}
            }
            let is_remote_bridge =
                zone != local.zone && local.role == NodeRole::Bridge && role == NodeRole::Bridge;
            if zone == Zone::default() || zone == local.zone {
                self.candidates.push(index);
            } else if is_remote_bridge {
                self.candidates.push(index);
                remote_bridge_count += 1;
                if prng.below(remote_bridge_count) == 0 {
                    self.preferred = Some(index);
                }
            }
        }
        let unbridged_zone =
            self.zones_with_members.iter().filter(|zone| !self.zones_with_alive_bridges.contains(zone)).min();
        unbridged_zone.map_or(Ok(()), |&zone| Err(ZoneWithoutBridge(zone)))
    }
}

fn push_unique(zones: &mut Vec<Zone>, zone: Zone) {
    if !zones.contains(&zone) {
        zones.push(zone);
    }
}
