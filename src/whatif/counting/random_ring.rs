//! Rings whose tokens are drawn at random.

use crate::dskit::ring::{Desc, InstanceDesc, InstanceState, LookupBuffer, Operation, Ring, RingConfig};

/// A ring of ACTIVE ingesters with these tokens, in the order of their places. `zones` has the zone of each place; without any,
/// the ingesters have none.
pub(crate) fn ring(tokens: impl IntoIterator<Item = Vec<u32>>, zones: &[usize], config: RingConfig) -> Ring {
    let instance = |(place, tokens): (usize, Vec<u32>)| {
        let desc = InstanceDesc {
            state: InstanceState::Active,
            timestamp: 1,
            zone: zones.get(place).map_or_else(String::new, |zone| format!("zone-{zone}")).into(),
            tokens: tokens.into(),
            ..InstanceDesc::default()
        };
        // Three digits, so that the order of names is that of places.
        (format!("{place:03}"), desc)
    };
    Ring::new(&tokens.into_iter().enumerate().map(instance).collect::<Desc>(), config)
}

/// For each token, in their order, who has the copies of the streams from the token before on.
pub(crate) fn copies(ring: &Ring) -> Vec<(u32, Vec<u32>)> {
    let mut buffer = LookupBuffer::default();
    let tokens = ring.topology().tokens();
    let mut before = tokens.last().copied().unwrap_or_default();
    let mut copies = |token: &u32| {
        let taken = ring.trace(before, Operation::WRITE_NO_EXTEND, &mut buffer).taken;
        before = *token;
        (*token, taken)
    };
    tokens.iter().map(&mut copies).collect()
}
