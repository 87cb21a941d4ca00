//! The workloads of the native and the browser benchmarks: rings like those of the Go benchmarks
//! (`vectors/go_bench.json`), with tokens from one random generator per ring.

#![allow(dead_code, reason = "no benchmark needs all of them")]

use std::collections::BTreeSet;

use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Desc, InstanceDesc, RandomTokenGenerator, Ring, RingConfig, Tokens};

pub(crate) const NOW_SECS: i64 = 1_700_000_000;
pub(crate) const NOW: WallTime = WallTime::from_unix_secs(NOW_SECS);

/// A ring descriptor of ACTIVE instances with fresh heartbeats, assigned to the zones in turn.
pub(crate) fn desc(instance_count: usize, tokens_per_instance: usize, zone_count: usize) -> Desc {
    let entry = |(i, tokens): (usize, Tokens)| {
        let desc = InstanceDesc {
            addr: format!("10.{}.{}.{}:9095", i >> 16, i >> 8 & 255, i & 255).into(),
            zone: if zone_count == 0 { "".into() } else { format!("zone-{}", i % zone_count).into() },
            timestamp: NOW_SECS,
            registered_timestamp: NOW_SECS - 3600,
            tokens,
            ..InstanceDesc::default()
        };
        (format!("ingester-{i}"), desc)
    };
    generate_token_sets(instance_count, tokens_per_instance).into_iter().enumerate().map(entry).collect()
}

/// The tokens of all instances, generated for one instance after the other.
pub(crate) fn generate_token_sets(instance_count: usize, tokens_per_instance: usize) -> Vec<Tokens> {
    let mut generator = RandomTokenGenerator::new(42);
    let mut taken = BTreeSet::new();
    let mut token_sets = Vec::with_capacity(instance_count);
    for _ in 0..instance_count {
        let tokens = generator.generate_tokens(tokens_per_instance, &taken);
        taken.extend(tokens.iter().copied());
        token_sets.push(tokens);
    }
    token_sets
}

/// A ring with replication factor 3, zone-aware if it has zones.
pub(crate) fn ring(desc: &Desc, zone_count: usize) -> Ring {
    Ring::new(desc, RingConfig { zone_awareness_enabled: zone_count > 0, ..RingConfig::default() })
}

/// The keys to look up, in a fixed pseudo-random order.
pub(crate) fn keys() -> Vec<u32> {
    let mut rand = ringside_engine::base::go::rand::GoRand::new(1);
    (0..4096).map(|_| rand.uint32()).collect()
}
