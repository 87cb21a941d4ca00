//! Helpers that load the test vectors recorded from the Go code, and compare our results with them.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::io::Write as _;
use std::path::PathBuf;
use std::time::Duration;

use ringside_engine::base::text::plural;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Desc, InstanceDesc, Operation, RingConfig};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};

/// How many cases of each file must run.
const CASE_COUNTS: [(&str, usize); 12] = [
    ("memberlist_formulas", 1662),
    ("merge", 379),
    ("ownership", 630),
    ("quorum", 1233),
    ("replication_set_for_op", 1488),
    ("ring_get", 3600),
    ("rings", 52),
    ("shuffle_raw", 138),
    ("shuffle_shard", 2710),
    ("spread_min_tokens", 108),
    ("token_for", 293),
    ("wire", 12),
];

/// Counts the cases of one test vector file, and collects their failures.
pub(super) struct VectorChecker {
    name: &'static str,
    case_count: usize,
    failures: Vec<String>,
}

impl VectorChecker {
    /// Parses `{name}.json` as `T`, and returns it with a new checker for its cases.
    pub(super) fn read<T: DeserializeOwned>(name: &'static str) -> (Self, T) {
        let path = vectors_dir().join(format!("{name}.json"));
        let text =
            std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        let parsed =
            serde_json::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        (Self { name, case_count: 0, failures: Vec::new() }, parsed)
    }

    /// Counts one case, and records a failure if our result differs from Go's.
    pub(super) fn check<T: PartialEq + Debug>(
        &mut self,
        describe_case: impl FnOnce() -> String,
        actual: &T,
        expected: &T,
    ) {
        self.case_count += 1;
        if actual != expected {
            self.failures.push(format!("{}:\n    ours  {actual:?}\n    go    {expected:?}", describe_case()));
        }
    }

    /// Prints the counts, bypassing the test harness's output capture, and panics if a case failed.
    pub(super) fn finish(self) {
        let Self { name, case_count, failures } = self;
        let passed_count = case_count - failures.len();
        let _ = writeln!(
            std::io::stdout(),
            "{name}.json: {case_count} cases ran, {passed_count} passed, {} failed",
            failures.len()
        );
        let first_failures: Vec<String> = failures.iter().take(10).map(|failure| truncate(failure)).collect();
        assert!(
            failures.is_empty(),
            "{name}.json: {} of {case_count} cases failed:\n{}",
            failures.len(),
            first_failures.join("\n")
        );
        assert!(case_count > 0, "{name}.json has no cases");
        let has_other_vectors = std::env::var_os("RINGSIDE_VECTORS").is_some();
        assert!(has_other_vectors || CASE_COUNTS.contains(&(name, case_count)), "{name}.json: {case_count}");
    }
}

#[test]
fn as_many_cases_run_as_the_docs_say() {
    let total: u64 = CASE_COUNTS.iter().map(|(_, count)| *count as u64).sum();
    let claim = format!("all {}", plural(total, "test case"));

    for page in
        [include_str!("../../../../../../README.md"), include_str!("../../../../../../docs/accuracy.md")]
    {
        assert!(page.contains(&claim), "the docs must say: {claim}");
    }
}

fn vectors_dir() -> PathBuf {
    let default_dir = || PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../../tests/fixtures/vectors");
    std::env::var_os("RINGSIDE_VECTORS").map_or_else(default_dir, PathBuf::from)
}

fn truncate(text: &str) -> String {
    const MAX_CHARS: usize = 2000;
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// A vector file that contains only a list of cases.
#[derive(Deserialize)]
pub(super) struct Cases<T> {
    pub(super) cases: Vec<T>,
}

/// Deserializes a list that may be `null`, which is how Go writes an empty list.
pub(super) fn list<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<T>, D::Error> {
    Ok(Option::deserialize(deserializer)?.unwrap_or_default())
}

/// A ring instance in the vector files' format.
#[derive(Deserialize, Debug, Clone, PartialEq, Eq)]
pub(super) struct VectorInstance {
    pub(super) id: String,
    pub(super) addr: String,
    #[serde(default)]
    pub(super) zone: String,
    pub(super) state: String,
    pub(super) timestamp: i64,
    #[serde(default)]
    pub(super) registered_timestamp: i64,
    #[serde(default)]
    pub(super) read_only: bool,
    #[serde(default)]
    pub(super) read_only_updated_timestamp: i64,
    #[serde(default, deserialize_with = "list")]
    pub(super) tokens: Vec<u32>,
}

/// A ring configuration in the vector files' format.
#[derive(Deserialize, Debug, Clone)]
pub(super) struct VectorConfig {
    replication_factor: usize,
    zone_awareness: bool,
    heartbeat_timeout_s: u64,
    #[serde(default, deserialize_with = "list")]
    excluded_zones: Vec<String>,
}

impl VectorConfig {
    pub(super) fn ring_config(&self) -> RingConfig {
        RingConfig {
            replication_factor: self.replication_factor,
            zone_awareness_enabled: self.zone_awareness,
            heartbeat_timeout: Duration::from_secs(self.heartbeat_timeout_s),
            excluded_zones: self.excluded_zones.iter().map(|zone| zone.as_str().into()).collect(),
            ..RingConfig::default()
        }
    }
}

#[derive(Deserialize)]
struct NamedRing {
    /// The name by which other vector files refer to this ring.
    ring: String,
    /// The time of the Go call, in Unix seconds.
    now: i64,
    #[serde(deserialize_with = "list")]
    instances: Vec<VectorInstance>,
}

/// The rings in `rings.json` by name, each with the time at which the Go code was called.
pub(super) fn load_rings() -> BTreeMap<String, (Desc, WallTime)> {
    let (_, vectors) = VectorChecker::read::<Cases<NamedRing>>("rings");
    let to_entry =
        |ring: NamedRing| (ring.ring, (to_desc(&ring.instances), WallTime::from_unix_secs(ring.now)));
    vectors.cases.into_iter().map(to_entry).collect()
}

pub(super) fn to_desc(instances: &[VectorInstance]) -> Desc {
    instances.iter().map(|instance| (instance.id.as_str(), to_instance_desc(instance))).collect()
}

pub(super) fn to_instance_desc(instance: &VectorInstance) -> InstanceDesc {
    InstanceDesc {
        addr: instance.addr.as_str().into(),
        zone: instance.zone.as_str().into(),
        state: instance.state.parse().unwrap_or_else(|()| panic!("state {}", instance.state)),
        timestamp: instance.timestamp,
        registered_timestamp: instance.registered_timestamp,
        read_only: instance.read_only,
        read_only_updated_timestamp: instance.read_only_updated_timestamp,
        tokens: instance.tokens.clone().into(),
    }
}

pub(super) fn parse_operation(name: &str) -> Operation {
    match name {
        "Write" => Operation::WRITE,
        "WriteNoExtend" => Operation::WRITE_NO_EXTEND,
        "Read" => Operation::READ,
        "Reporting" => Operation::REPORTING,
        other => panic!("operation {other}"),
    }
}
