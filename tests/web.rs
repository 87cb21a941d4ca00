//! Checks that the WASM build gives the same results as the native one. Each test runs natively and in
//! headless Chromium, against the same expected hash.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

use std::collections::BTreeSet;

use ringside_engine::base::go::strconv::format_3g;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    Desc, InstanceDesc, InstanceState, LookupBuffer, Operation, RandomTokenGenerator, Ring, RingConfig,
    SpreadMinimizingTokenGenerator, ownership_percent, wire,
};
use ringside_engine::loki::token_for;
use ringside_engine::sim::experiment::{catalog, swarm};
use sha2::{Digest as _, Sha256};

#[cfg(target_arch = "wasm32")]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

const NOW: WallTime = WallTime::from_unix_secs(1_790_000_000);

#[cfg_attr(target_arch = "wasm32", wasm_bindgen_test::wasm_bindgen_test)]
#[cfg_attr(not(target_arch = "wasm32"), test)]
fn ring_results_are_the_same_natively_and_in_the_browser() {
    let desc = sample_desc();
    let ring = Ring::new(&desc, RingConfig::default());
    let mut digest = Sha256::new();

    digest.update(wire::encode_proto(&desc));
    let mut buffer = LookupBuffer::default();
    for n in 0..2_000 {
        let key = token_for("tenant-7", format!("{{app=\"loki\", pod=\"{n}\"}}"));
        for operation in [Operation::WRITE, Operation::WRITE_NO_EXTEND, Operation::READ] {
            match ring.get(key, operation, ring.health_at(NOW), &mut buffer) {
                Ok(set) => set.instances.iter().for_each(|instance| digest.update(instance.to_le_bytes())),
                Err(error) => digest.update(error.to_string()),
            }
        }
    }
    for owned in desc.count_tokens() {
        digest.update(format_3g(ownership_percent(owned)));
    }
    for size in [1, 5, 12] {
        let shard = ring.shuffle_shard("tenant-7", size);
        shard.ring(&ring).instances().iter().for_each(|(id, _)| digest.update(id.as_bytes()));
    }
    let generator = SpreadMinimizingTokenGenerator::new("ingester-zone-b-3", "b", &["a", "b", "c"], false);
    let spread_tokens = generator.unwrap().generate_tokens(512, &BTreeSet::new()).unwrap();
    spread_tokens.iter().for_each(|token| digest.update(token.to_le_bytes()));

    assert_eq!(
        hex::encode(digest.finalize()),
        "452f75a3f3922810e92ea34ce80ed3b030866812a51eb8409b0ab7401d351485"
    );
}

/// Simulates every built-in scenario of version 1, and enough random ones to make fifty.
#[cfg_attr(target_arch = "wasm32", wasm_bindgen_test::wasm_bindgen_test)]
#[cfg_attr(not(target_arch = "wasm32"), test)]
fn fifty_simulations_are_the_same_natively_and_in_the_browser() {
    let random_scenarios = (0..).map(swarm::generate_scenario);
    let built_in = catalog::all().filter(|scenario| scenario.version() == 1);
    let fingerprints = built_in.chain(random_scenarios).take(50).map(|scenario| {
        let report = scenario.run().unwrap();
        format!("{} {:016x}", scenario.name, report.simulation.fingerprint())
    });
    let fingerprints = fingerprints.collect::<Vec<_>>().join("\n");
    assert_eq!(
        hex::encode(Sha256::digest(&fingerprints)),
        "3d3b64b4d16e287153510179ecdf265eb93d9946b59288908e30ec4b1075c2e8",
        "{fingerprints}"
    );
}

/// Thirty instances in three zones: most are healthy, and some are leaving, joining or have a stale
/// heartbeat.
fn sample_desc() -> Desc {
    let mut generator = RandomTokenGenerator::new(7);
    let make_entry = |n: usize| {
        let instance = InstanceDesc {
            zone: ["a", "b", "c"][n % 3].into(),
            state: match n % 10 {
                4 => InstanceState::Leaving,
                8 => InstanceState::Joining,
                _ => InstanceState::Active,
            },
            timestamp: NOW.unix_secs() - if n % 7 == 5 { 300 } else { 10 },
            tokens: generator.generate_tokens(128, &BTreeSet::new()),
            ..InstanceDesc::default()
        };
        (format!("ingester-{n}"), instance)
    };
    (0..30)
        .map(make_entry)
        .collect::<Vec<_>>()
        .iter()
        .map(|(id, instance)| (id.as_str(), instance.clone()))
        .collect()
}

#[cfg_attr(target_arch = "wasm32", wasm_bindgen_test::wasm_bindgen_test)]
#[cfg_attr(not(target_arch = "wasm32"), test)]
fn the_browser_decodes_a_log_in_utf_16_across_chunks() {
    let log = include_str!("../public/samples/doctor/dead-join-list.log");
    let analyze = |bytes: &[u8]| {
        let mut analyzer = ringside_doctor::logs::LogAnalyzer::new();
        analyzer.begin_file("loki.log");
        bytes.chunks(333).for_each(|chunk| analyzer.feed(chunk));
        analyzer.finish().headline
    };
    let utf_16: Vec<_> = format!("\u{feff}{log}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(analyze(&utf_16), analyze(log.as_bytes()));
}
