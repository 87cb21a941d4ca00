//! Tests of the ring presets.

use std::collections::BTreeSet;

use crate::dskit::lifecycle::{IngesterLifecyclerConfig, RingKind};

#[test]
fn ring_names_keys_and_endpoint_paths_are_unique() {
    for uses_common_ring in [false, true] {
        let presets = RingKind::ALL.map(|kind| kind.preset(uses_common_ring));
        let identifiers = presets.iter().flat_map(|preset| [preset.name, preset.key, preset.page]);
        assert_eq!(identifiers.into_iter().collect::<BTreeSet<_>>().len(), 3 * presets.len());
    }
}

#[test]
fn common_ring_sets_a_15s_heartbeat_and_changes_the_ruler_key() {
    for kind in RingKind::ALL {
        assert_eq!(kind.preset(true).heartbeat_period.as_secs(), 15);
        let key_changes = kind.preset(true).key != kind.preset(false).key;
        assert_eq!(key_changes, kind == RingKind::Ruler);
    }
    assert_eq!(IngesterLifecyclerConfig::new(RingKind::Ingester, false).heartbeat_period.as_secs(), 5);
    assert_eq!(RingKind::Ruler.preset(true).key, "collectors/rulers");
}
