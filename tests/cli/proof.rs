//! Properties of `check`: Healthy needs proof, and what is over is never urgent.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::test_runner::RngSeed;
use regex::Regex;
use ringside_doctor::case::ClusterInputs;
use ringside_doctor::rings::{ClusterDiagnosis, Verdict};
use ringside_engine::base::time::WallTime;
use serde_json::{Value, json};

/// What `check --save` read from a healthy Loki, at about 08:38:55.
const HEALTHY: &[u8] = include_bytes!("../fixtures/chart-outages/one-backend.tar.gz");
const INGESTERS: [&str; 3] = ["loki-write-0", "loki-write-1", "loki-write-2"];

/// Real lines for every known message, without their times.
static KNOWN_LINES: LazyLock<Vec<String>> = LazyLock::new(|| {
    let samples: BTreeMap<String, Value> =
        serde_json::from_str(include_str!("../fixtures/doctor/lines.json")).unwrap();
    let time = Regex::new(r"\bts=\S+ ").unwrap();
    let lines = samples.values().flat_map(|sample| sample["hits"].as_array().unwrap());
    let lines = lines.filter_map(Value::as_str).filter(|line| line.starts_with("level="));
    lines.map(|line| time.replace(line, "").into_owned()).collect()
});

fn diagnose_with(name: &str, content: &[u8], is_first: bool) -> ClusterDiagnosis {
    let mut files = [("loki.tar.gz", HEALTHY), (name, content)];
    files.rotate_left(is_first.into());
    let mut inputs = ClusterInputs::default();
    for (name, content) in files {
        // The diagnosis has to account for a refused file by itself.
        let _ = inputs.add_input(name, content);
    }
    inputs.diagnose(WallTime::from_unix_secs(1_798_360_735)).situation
}

fn unreadable_log() -> impl Strategy<Value = Vec<u8>> {
    let noise = prop::collection::vec(any::<u8>(), 20..400);
    prop_oneof![
        "([a-z0-9]{2,9}[ ;|]){3,8}\n([a-z0-9]{2,9} ){3,8}\n".prop_map(String::into_bytes),
        noise.clone(),
        noise.prop_map(|rest| [b"\x1f\x8b\x08\0", &rest[..]].concat()),
        (20..2000_usize).prop_map(|length| HEALTHY[..length].to_vec()),
    ]
}

/// The output of `kubectl get pods`, as a table or as JSON.
fn pod_list(crashing: &[&str], reason: &str, restarts: u32, as_json: bool) -> String {
    if as_json {
        let items = INGESTERS.map(|name| {
            let is_ready = !crashing.contains(&name);
            let state =
                if is_ready { json!({ "running": {} }) } else { json!({ "waiting": { "reason": reason } }) };
            let container =
                json!({ "name": "loki", "ready": is_ready, "restartCount": restarts, "state": state });
            let status = json!({ "phase": "Running", "containerStatuses": [container] });
            json!({ "kind": "Pod", "metadata": { "name": name, "namespace": "loki" }, "status": status })
        });
        return json!({ "apiVersion": "v1", "kind": "List", "items": items }).to_string();
    }
    let rows = INGESTERS.map(|name| {
        let state = if crashing.contains(&name) { format!("0/1   {reason}") } else { "1/1   Running".into() };
        format!("{name}   {state}   {restarts}   2m\n")
    });
    format!("NAME   READY   STATUS   RESTARTS   AGE\n{}", rows.concat())
}

#[test]
fn the_cluster_is_healthy_by_itself() {
    assert_eq!(diagnose_with("empty.txt", b"", false).verdict, Verdict::Healthy);
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: ringside_testing::sweep::size(8, 32),
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        max_shrink_iters: 64,
        ..ProptestConfig::default()
    })]

    #[test]
    fn an_unreadable_log_never_leaves_a_cluster_healthy(log in unreadable_log(), is_first: bool) {
        let diagnosis = diagnose_with("loki-write-1.log", &log, is_first);
        prop_assert!(diagnosis.verdict.needs_attention(), "{}", diagnosis.headline);
    }

    #[test]
    fn a_list_with_crashing_ingesters_never_leaves_a_cluster_healthy(
        crashing in subsequence(&INGESTERS[..], 1..=3),
        reason in select(&["CrashLoopBackOff", "OOMKilled", "Error", "CreateContainerConfigError"][..]),
        restarts in 1..50_u32,
        as_json: bool,
        is_first: bool,
    ) {
        let list = pod_list(&crashing, reason, restarts, as_json);
        let diagnosis = diagnose_with("pods.txt", list.as_bytes(), is_first);
        prop_assert!(diagnosis.verdict.needs_attention(), "{list}{}", diagnosis.headline);
    }

    #[test]
    fn old_log_lines_never_make_a_healthy_cluster_urgent(
        lines in prop::collection::vec((select(&KNOWN_LINES[..]), select(&INGESTERS[..]), 1..20_u32), 1..12),
        hour in 0..9_u32,
        is_first: bool,
    ) {
        let mut log = String::new();
        for (minute, (line, pod, repeats)) in lines.iter().enumerate() {
            for second in 0..*repeats {
                log += &format!("[pod/{pod}/loki] ts=2026-12-27T{hour:02}:{minute:02}:{:02}Z {line}\n", second * 3);
            }
        }
        let diagnosis = diagnose_with("old.log", log.as_bytes(), is_first);
        prop_assert!(!diagnosis.verdict.needs_attention(), "{}", diagnosis.headline);
    }
}
