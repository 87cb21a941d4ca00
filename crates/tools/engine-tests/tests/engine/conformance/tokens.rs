//! Compares ring topology, token ownership, spread-minimizing tokens and the wire format with the Go code's
//! results.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::go::strconv::format_3g;
use ringside_engine::dskit::ring::{
    Desc, InstanceDesc, Ring, RingConfig, SpreadMinimizingTokenGenerator, Tokens, ownership_percent, wire,
};
use serde::Deserialize;
use sha2::{Digest as _, Sha256};

use super::support::{Cases, VectorChecker, VectorConfig, VectorInstance, list, load_rings, to_desc};

#[derive(Deserialize)]
struct RingCase {
    ring: String,
    #[serde(deserialize_with = "list")]
    instances: Vec<VectorInstance>,
}

#[test]
fn rings_have_the_right_topology_and_round_trip_through_the_codec() {
    let (mut checker, vectors) = VectorChecker::read::<Cases<RingCase>>("rings");
    for case in &vectors.cases {
        let desc = to_desc(&case.instances);
        let ring = Ring::new(&desc, RingConfig::default());
        let mut expected: Vec<(u32, &str)> = case
            .instances
            .iter()
            .flat_map(|instance| instance.tokens.iter().map(|&token| (token, instance.id.as_str())))
            .collect();
        expected.sort_unstable();
        let topology = ring.topology();
        let token_owners = topology.tokens().iter().zip(topology.owners());
        let token_owners: Vec<(u32, &str)> =
            token_owners.map(|(&token, &owner)| (token, &**ring.id(owner))).collect();
        let zones: BTreeSet<&str> = case.instances.iter().map(|instance| instance.zone.as_str()).collect();
        let actual = (
            token_owners,
            topology.zones().iter().map(|zone| &**zone).collect::<Vec<_>>(),
            wire::encode(&desc).and_then(|bytes| wire::decode(&bytes)),
        );
        checker.check(
            || case.ring.clone(),
            &actual,
            &(expected, zones.into_iter().collect(), Ok(desc.clone())),
        );
    }
    checker.finish();
}

#[derive(Deserialize)]
struct OwnershipCase {
    ring: String,
    #[serde(default)]
    owned_tokens: BTreeMap<String, u64>,
    #[serde(default)]
    percent_on_ring_page: BTreeMap<String, String>,
    config_for_ranges: VectorConfig,
    #[serde(default)]
    ranges: BTreeMap<String, Vec<u32>>,
    #[serde(default)]
    range_errors: BTreeMap<String, String>,
}

#[test]
fn ownership_and_token_ranges_match_go() {
    let (mut checker, vectors) = VectorChecker::read::<Cases<OwnershipCase>>("ownership");
    let rings = load_rings();
    for case in &vectors.cases {
        let (desc, _) = &rings[&case.ring];
        let ids = desc.ingesters.keys().map(|id| id.to_string());
        let owned_tokens: BTreeMap<String, u64> = ids.zip(desc.count_tokens()).collect();
        checker.check(|| format!("{} owned", case.ring), &owned_tokens, &case.owned_tokens);
        let format_percent = |&token_count: &u64| format!("{}%", format_3g(ownership_percent(token_count)));
        let percents: BTreeMap<String, String> =
            owned_tokens.iter().map(|(id, count)| (id.clone(), format_percent(count))).collect();
        checker.check(|| format!("{} percent", case.ring), &percents, &case.percent_on_ring_page);

        let ring = Ring::new(desc, case.config_for_ranges.ring_config());
        let flatten =
            |ranges: Vec<(u32, u32)>| ranges.into_iter().flat_map(|(start, end)| [start, end]).collect();
        let expected = case.ranges.iter().map(|(id, ranges)| (id, Ok(ranges.clone())));
        let expected = expected.chain(case.range_errors.iter().map(|(id, error)| (id, Err(error.clone()))));
        for (id, expected_ranges) in expected {
            // A key of the form `ID with replication_factor N` overrides the case's replication factor.
            let (ring, id) = match id.split_once(" with replication_factor ") {
                None => (ring.clone(), id.as_str()),
                Some((id, replication_factor)) => {
                    let config = RingConfig {
                        replication_factor: replication_factor.parse().unwrap(),
                        ..ring.config().clone()
                    };
                    (Ring::new(desc, config), id)
                }
            };
            let actual: Result<Vec<u32>, String> =
                ring.token_ranges(id).map(flatten).map_err(|error| error.to_string());
            checker.check(|| format!("{} ranges of {id}", case.ring), &actual, &expected_ranges);
        }
    }
    checker.finish();
}

#[derive(Deserialize)]
struct SpreadVectors {
    cases: Vec<SpreadCase>,
    can_join: Vec<CanJoinCase>,
}

#[derive(Deserialize)]
struct SpreadCase {
    instance: String,
    zone: String,
    #[serde(default, deserialize_with = "list")]
    zones: Vec<String>,
    /// The number of tokens to generate.
    requested: usize,
    /// A description of the tokens that are already in use, such as "the first 100 tokens of the same
    /// instance".
    taken: Option<String>,
    /// The expected number of generated tokens.
    count: usize,
    #[serde(default, deserialize_with = "list")]
    tokens: Vec<u32>,
    #[serde(default, deserialize_with = "list")]
    first8: Vec<u32>,
    #[serde(default, deserialize_with = "list")]
    last8: Vec<u32>,
    #[serde(default)]
    sha256_le_u32: String,
    error: Option<String>,
}

#[derive(Deserialize)]
struct CanJoinCase {
    instance: String,
    /// The instances that are already in the ring.
    #[serde(deserialize_with = "list")]
    present: Vec<VectorInstance>,
    error: Option<String>,
}

#[test]
fn spread_minimizing_tokens_match_go() {
    let (mut checker, vectors) = VectorChecker::read::<SpreadVectors>("spread_min_tokens");
    let new_generator = |instance: &str, zone: &str, zones: &[String], can_join| {
        let zones: Vec<&str> = zones.iter().map(String::as_str).collect();
        SpreadMinimizingTokenGenerator::new(instance, zone, &zones, can_join)
    };
    for case in &vectors.cases {
        let zones = &case.zones;
        let label =
            || format!("{} in {} of {zones:?}, {} requested", case.instance, case.zone, case.requested);
        let actual = new_generator(&case.instance, &case.zone, zones, false).and_then(|token_generator| {
            let taken = match case.taken.as_deref() {
                None => BTreeSet::new(),
                Some(description) => {
                    let count = description.split(' ').find_map(|word| word.parse().ok());
                    let count = count.unwrap_or_else(|| panic!("taken {description}"));
                    token_generator.generate_tokens(count, &BTreeSet::new())?.iter().copied().collect()
                }
            };
            token_generator.generate_tokens(case.requested, &taken)
        });
        match (&actual, &case.error) {
            (Ok(actual), None) => {
                let bytes: Vec<u8> = actual.iter().flat_map(|token| token.to_le_bytes()).collect();
                let digest = hex::encode(Sha256::digest(bytes));
                let matches_if_given =
                    |expected: &[u32], actual: &[u32]| expected.is_empty() || expected == actual;
                let first = &actual[..case.first8.len().min(actual.len())];
                let last = &actual[actual.len() - case.last8.len().min(actual.len())..];
                let lists_agree = matches_if_given(&case.tokens, actual)
                    && matches_if_given(&case.first8, first)
                    && matches_if_given(&case.last8, last);
                checker.check(
                    label,
                    &(actual.len(), digest, lists_agree),
                    &(case.count, case.sha256_le_u32.clone(), true),
                );
            }
            _ => {
                let error_message = actual.err().map(|error| error.to_string());
                checker.check(label, &error_message, &case.error);
            }
        }
    }
    for case in &vectors.can_join {
        let desc = to_desc(&case.present);
        let actual = new_generator(&case.instance, "z", &["z".to_owned()], true)
            .and_then(|token_generator| token_generator.can_join(&desc));
        checker.check(
            || format!("can_join {}", case.instance),
            &actual.err().map(|error| error.to_string()),
            &case.error,
        );
    }
    checker.finish();
}

#[derive(Deserialize)]
struct WireCase {
    /// A description of the case.
    about: String,
    #[serde(deserialize_with = "list")]
    instances: Vec<VectorInstance>,
    proto_hex: String,
    codec_hex: String,
}

#[test]
fn wire_encoding_matches_go() {
    let (mut checker, vectors) = VectorChecker::read::<Cases<WireCase>>("wire");
    for case in &vectors.cases {
        let desc = to_desc(&case.instances);
        let encoded = wire::encode(&desc).map(hex::encode);
        let actual = (hex::encode(wire::encode_proto(&desc)), encoded);
        checker.check(|| case.about.clone(), &actual, &(case.proto_hex.clone(), Ok(case.codec_hex.clone())));
        let decoded = wire::decode(&hex::decode(&case.codec_hex).unwrap());
        checker.check(|| format!("{} back", case.about), &decoded, &Ok(desc));
    }
    checker.finish();
}

#[test]
fn wire_size_grows_with_token_count_as_in_real_heartbeats() {
    // In a real cluster, a `KeyValuePair` with one heartbeat took 424 bytes with 64 tokens, 739 with 128, and
    // 2636 with 512. The pair adds the key, the codec's name and framing to the value, so only the
    // differences are compared.
    let sizes = [64u32, 128, 512].map(|token_count| {
        let tokens: Tokens = (0..token_count).map(|i| i * (u32::MAX / token_count)).collect();
        let instance = InstanceDesc {
            addr: "10.0.0.1:9095".into(),
            timestamp: 1_700_000_000,
            registered_timestamp: 1_690_000_000,
            tokens,
            ..InstanceDesc::default()
        };
        wire::encode(&Desc::from_iter([("ingester-0", instance)])).unwrap().len() as i64
    });
    assert!((sizes[1] - sizes[0] - (739 - 424)).abs() < 24, "{sizes:?}");
    assert!((sizes[2] - sizes[1] - (2636 - 739)).abs() < 64, "{sizes:?}");
}
