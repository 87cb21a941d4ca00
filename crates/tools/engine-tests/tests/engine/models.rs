//! Compares ring lookups with reference models that are slow and obviously correct.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{
    Desc, HeartbeatHealth, InstanceDesc, InstanceState, LookupBuffer, Operation, Ring, RingConfig,
    RingUpdate, token_distance,
};

const NOW: WallTime = WallTime::from_unix_secs(10_000);

/// A proptest configuration with a fixed seed, so that every machine runs the same cases.
pub(super) fn seeded_config(case_count: u32) -> ProptestConfig {
    ProptestConfig {
        cases: case_count,
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

pub(super) fn instance_state() -> impl Strategy<Value = InstanceState> {
    prop::sample::select(&InstanceState::ALL[..])
}

/// Generates rings in which no token has two owners. Most tokens lie near either end of the key space, to
/// exercise wraparound.
fn ring_desc() -> impl Strategy<Value = Desc> {
    let token = prop_oneof![0u32..20, (u32::MAX - 20)..=u32::MAX, any::<u32>()];
    let entry = (
        prop_oneof![3 => Just(InstanceState::Active), 1 => instance_state()],
        prop_oneof![4 => Just(9_990i64), 1 => 9_900i64..10_050],
        prop::sample::select(&["", "za", "zb", "zc", "zd"][..]),
        prop::collection::vec(token, 0..6),
    );
    prop::collection::vec(entry, 0..9).prop_map(|entries| {
        let mut used_tokens = BTreeSet::new();
        let instance = |(i, (state, timestamp, zone, tokens)): (usize, (_, _, &str, Vec<u32>))| {
            let tokens = tokens.into_iter().filter(|token| used_tokens.insert(*token)).collect();
            let addr = format!("10.0.0.{i}:9095").into();
            (
                format!("i-{i}"),
                InstanceDesc { addr, zone: zone.into(), state, timestamp, tokens, ..Default::default() },
            )
        };
        entries.into_iter().enumerate().map(instance).collect()
    })
}

fn ring_config() -> impl Strategy<Value = RingConfig> {
    (1usize..5, any::<bool>(), any::<bool>()).prop_map(
        |(replication_factor, zone_awareness_enabled, has_excluded_zone)| RingConfig {
            replication_factor,
            zone_awareness_enabled,
            excluded_zones: if has_excluded_zone { vec!["zd".into()] } else { Vec::new() },
            ..RingConfig::default()
        },
    )
}

fn operation() -> impl Strategy<Value = Operation> {
    prop::sample::select(
        &[Operation::WRITE, Operation::WRITE_NO_EXTEND, Operation::READ, Operation::REPORTING][..],
    )
}

/// The reference model of `Ring::get`: rotates the list of all tokens to the key, and walks it token by
/// token. Returns the healthy replicas' IDs and the number of tolerated errors, or the error message.
fn model_get(
    desc: &Desc,
    config: &RingConfig,
    key: u32,
    operation: Operation,
) -> Result<(Vec<String>, usize), String> {
    let instances: BTreeMap<&str, &InstanceDesc> = desc
        .ingesters
        .iter()
        .filter(|(_, entry)| !config.excluded_zones.contains(&entry.zone))
        .map(|(id, entry)| (&**id, entry))
        .collect();
    let mut tokens: Vec<(u32, &str)> =
        instances.iter().flat_map(|(id, entry)| entry.tokens.iter().map(|&token| (token, *id))).collect();
    if tokens.is_empty() {
        return Err("empty ring".to_owned());
    }
    // Put the tokens that are strictly greater than the key first, followed by those after the wraparound.
    tokens.sort_by_key(|&(token, _)| (token <= key, token));

    let zone_of = |id: &str| &*instances[id].zone;
    let all_zones: BTreeSet<&str> = instances.values().map(|entry| &*entry.zone).collect();
    let mut replicas: Vec<&str> = Vec::new();
    let mut covered_zones: BTreeSet<&str> = BTreeSet::new();
    let mut target_count = config.replication_factor;
    for (_, id) in tokens {
        let is_exhausted = |zone: &str| {
            !zone.is_empty()
                && instances.keys().filter(|id| zone_of(id) == zone).all(|id| replicas.contains(id))
        };
        let zones_satisfied = all_zones.iter().all(|zone| covered_zones.contains(zone) || is_exhausted(zone));
        if replicas.len() >= target_count.min(instances.len())
            || config.zone_awareness_enabled && zones_satisfied
        {
            break;
        }
        if replicas.contains(&id) || config.zone_awareness_enabled && covered_zones.contains(zone_of(id)) {
            continue;
        }
        replicas.push(id);
        if operation.extends_replica_set_on(instances[id].state) {
            target_count += 1;
        } else if config.zone_awareness_enabled && !zone_of(id).is_empty() {
            covered_zones.insert(zone_of(id));
        }
    }

    let health = HeartbeatHealth::at(NOW, config.heartbeat_timeout);
    let quorum = config.replication_factor.max(replicas.len()) / 2 + 1;
    let (healthy, unhealthy): (Vec<&str>, Vec<&str>) =
        replicas.into_iter().partition(|id| instances[id].is_healthy(operation, health));
    if healthy.len() < quorum {
        let zone_note =
            if config.zone_awareness_enabled { " across different availability zones" } else { "" };
        let mut message =
            format!("at least {quorum} live replicas required{zone_note}, could only find {}", healthy.len());
        if !unhealthy.is_empty() {
            let addresses: Vec<&str> = unhealthy.iter().map(|id| &*instances[id].addr).collect();
            message += &format!(" - unhealthy instances: {}", addresses.join(","));
        }
        return Err(message);
    }
    let max_errors = healthy.len() - quorum;
    Ok((healthy.into_iter().map(str::to_owned).collect(), max_errors))
}

/// Calls `Ring::get`, and converts the result to the format of `model_get`.
fn ring_get(
    ring: &Ring,
    key: u32,
    operation: Operation,
    buffer: &mut LookupBuffer,
) -> Result<(Vec<String>, usize), String> {
    let instance_ids = |set: &[u32]| set.iter().map(|&index| ring.id(index).to_string()).collect();
    ring.get(key, operation, ring.health_at(NOW), buffer)
        .map(|set| (instance_ids(set.instances), set.max_errors))
        .map_err(|error| error.to_string())
}

/// Every token and its two neighbouring keys, plus the start, middle and end of the key space.
fn boundary_keys(desc: &Desc) -> BTreeSet<u32> {
    let tokens = desc.ingesters.values().flat_map(|entry| entry.tokens.to_vec());
    let around = tokens.flat_map(|token| [token.wrapping_sub(1), token, token.wrapping_add(1)]);
    around.chain([0, 1 << 31, u32::MAX]).collect()
}

proptest! {
    #![proptest_config(seeded_config(256))]

    #[test]
    fn lookups_match_the_reference_model(desc in ring_desc(), config in ring_config(), operation in operation()) {
        let ring = Ring::new(&desc, config.clone());
        let mut buffer = LookupBuffer::default();
        for key in boundary_keys(&desc) {
            prop_assert_eq!(
                ring_get(&ring, key, operation, &mut buffer),
                model_get(&desc, &config, key, operation),
                "key {}", key
            );
        }
    }

    #[test]
    fn a_trace_selects_the_same_instances_as_the_lookup(desc in ring_desc(), config in ring_config(), key in any::<u32>()) {
        let ring = Ring::new(&desc, config);
        let mut buffer = LookupBuffer::default();
        let walk = ring.trace(key, Operation::WRITE, &mut buffer);
        let selected: Vec<u32> = walk.steps.iter().filter(|step| step.outcome.is_ok()).map(|step| step.instance).collect();
        prop_assert_eq!(&selected, &walk.taken);
        let distinct: BTreeSet<u32> = selected.iter().copied().collect();
        prop_assert_eq!(distinct.len(), selected.len());
        if let Ok(set) = ring.get(key, Operation::WRITE, ring.health_at(NOW), &mut buffer) {
            prop_assert!(set.instances.iter().all(|instance| distinct.contains(instance)));
        }
    }

    #[test]
    fn ownership_is_the_distance_to_the_previous_token_in_the_zone(desc in ring_desc()) {
        let owned = desc.count_tokens();
        for ((id, entry), owned) in desc.ingesters.iter().zip(owned) {
            let zone_tokens: Vec<u32> = desc
                .ingesters
                .values()
                .filter(|other| other.zone == entry.zone)
                .flat_map(|other| other.tokens.to_vec())
                .collect();
            let predecessor = |token: u32| zone_tokens.iter().copied().min_by_key(|&other| token_distance(other, token));
            let expected: u64 = entry.tokens.iter().map(|&token| token_distance(predecessor(token).unwrap(), token)).sum();
            prop_assert_eq!(owned, expected, "{}", id);
        }
    }

    #[test]
    fn token_ranges_contain_exactly_the_keys_that_the_instance_owns(desc in ring_desc()) {
        let zones: BTreeSet<&str> = desc.ingesters.values().map(|entry| &*entry.zone).collect();
        let config = RingConfig {
            replication_factor: zones.len().max(1),
            zone_awareness_enabled: true,
            ..RingConfig::default()
        };
        let ring = Ring::new(&desc, config);
        for (id, entry) in &desc.ingesters {
            let Ok(ranges) = ring.token_ranges(id) else { continue };
            let zone_instances = desc.ingesters.iter().filter(|(_, other)| other.zone == entry.zone);
            let mut tokens: Vec<(u32, &str)> =
                zone_instances.flat_map(|(id, other)| other.tokens.iter().map(move |&token| (token, &**id))).collect();
            for key in boundary_keys(&desc) {
                tokens.sort_by_key(|&(token, _)| (token <= key, token));
                let owns = tokens[0].1 == &**id;
                prop_assert_eq!(ranges.iter().any(|(start, end)| (*start..=*end).contains(&key)), owns, "key {}", key);
            }
        }
    }

    #[test]
    fn an_updated_ring_gives_the_same_lookups_as_a_new_one(a in ring_desc(), b in ring_desc(), config in ring_config(), heartbeat_advance in 0i64..40) {
        let mut later = a.clone();
        for entry in later.ingesters.values_mut() {
            entry.timestamp += heartbeat_advance;
        }
        let mut ring = Ring::new(&a, config.clone());
        let same_topology = ring.update(&later) != RingUpdate::Different;
        prop_assert!(same_topology);
        let mut buffer = LookupBuffer::default();
        for desc in [&later, &b, &a] {
            ring.update(desc);
            let fresh = Ring::new(desc, config.clone());
            for key in boundary_keys(desc) {
                let actual = ring_get(&ring, key, Operation::READ, &mut buffer);
                prop_assert_eq!(actual, ring_get(&fresh, key, Operation::READ, &mut LookupBuffer::default()));
            }
        }
    }
}
