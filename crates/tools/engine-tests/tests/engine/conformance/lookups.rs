//! Checks ring lookups against Go's test vectors: `Get`, `GetReplicationSetForOperation` and `GetAllHealthy`.

use ringside_engine::dskit::ring::{LookupBuffer, ReplicationSet, Ring, RingError};
use serde::Deserialize;

use super::support::{Cases, VectorChecker, VectorConfig, list, load_rings, parse_operation};

#[derive(Deserialize)]
struct GetCase {
    ring: String,
    config: VectorConfig,
    gets: Vec<GetCall>,
}

#[derive(Deserialize)]
struct GetCall {
    key: u32,
    op: String,
    #[serde(default, deserialize_with = "list")]
    ids: Vec<String>,
    max_errors: Option<usize>,
    error: Option<String>,
}

#[derive(Deserialize)]
struct ReplicationSetCase {
    ring: String,
    config: VectorConfig,
    ops: Vec<ReplicationSetCall>,
}

#[derive(Deserialize)]
struct ReplicationSetCall {
    op: String,
    #[serde(default, deserialize_with = "list")]
    ids: Vec<String>,
    #[serde(default)]
    max_errors: usize,
    #[serde(default)]
    max_unavailable_zones: usize,
    #[serde(default)]
    zone_awareness_enabled: bool,
    error: Option<String>,
    #[serde(default, deserialize_with = "list")]
    all_healthy_ids: Vec<String>,
    all_healthy_error: Option<String>,
}

fn instance_ids(ring: &Ring, set: &ReplicationSet<'_>) -> Vec<String> {
    set.instances.iter().map(|&instance| ring.id(instance).to_string()).collect()
}

#[test]
fn ring_get_matches_go() {
    let (mut file, vectors) = VectorChecker::read::<Cases<GetCase>>("ring_get");
    let rings = load_rings();
    let mut buffer = LookupBuffer::default();
    for case in &vectors.cases {
        let (desc, now) = &rings[&case.ring];
        let ring = Ring::new(desc, case.config.ring_config());
        for get in &case.gets {
            let actual = ring.get(get.key, parse_operation(&get.op), ring.health_at(*now), &mut buffer);
            let actual =
                actual.map(|set| (instance_ids(&ring, &set), set.max_errors, set.max_unavailable_zones));
            let expected = match &get.error {
                Some(error) => Err(error.clone()),
                None => Ok((get.ids.clone(), get.max_errors.unwrap_or(0), 0)),
            };
            let label = || format!("{} {:?} key {} {}", case.ring, case.config, get.key, get.op);
            file.check(label, &actual.map_err(|error| error.to_string()), &expected);
        }
    }
    file.finish();
}

#[test]
fn replication_set_for_operation_matches_go() {
    let (mut file, vectors) = VectorChecker::read::<Cases<ReplicationSetCase>>("replication_set_for_op");
    let rings = load_rings();
    let mut buffer = LookupBuffer::default();
    for case in &vectors.cases {
        let (desc, now) = &rings[&case.ring];
        let ring = Ring::new(desc, case.config.ring_config());
        let health = ring.health_at(*now);
        for op in &case.ops {
            let label = || format!("{} {:?} {}", case.ring, case.config, op.op);
            let to_message = |error: RingError| error.to_string();
            let actual = ring
                .replication_set_for_operation(parse_operation(&op.op), health, &mut buffer)
                .map(|set| {
                    (
                        instance_ids(&ring, &set),
                        set.max_errors,
                        set.max_unavailable_zones,
                        set.zone_awareness_enabled,
                    )
                })
                .map_err(to_message);
            let expected = match &op.error {
                Some(error) => Err(error.clone()),
                None => {
                    Ok((op.ids.clone(), op.max_errors, op.max_unavailable_zones, op.zone_awareness_enabled))
                }
            };
            file.check(label, &actual, &expected);

            let actual = ring.get_all_healthy(parse_operation(&op.op), health, &mut buffer);
            let actual = actual.map(|set| instance_ids(&ring, &set)).map_err(to_message);
            let expected = match &op.all_healthy_error {
                Some(error) => Err(error.clone()),
                None => Ok(op.all_healthy_ids.clone()),
            };
            file.check(|| format!("{} all healthy", label()), &actual, &expected);
        }
    }
    file.finish();
}
