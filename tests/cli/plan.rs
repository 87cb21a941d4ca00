//! Tests `ringside plan` as a script sees it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use serde_json::Value;

use crate::command;

pub(crate) const VALUES: &str = "deploymentMode: SimpleScalable
loki:
  storage: {type: s3, bucketNames: {chunks: a, ruler: b}}
  useTestSchema: true
write:
  replicas: 3
read: {replicas: 2}
backend: {replicas: 3}
";

/// Creates an empty folder for one test.
pub(crate) fn empty_folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("plan").join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    folder
}

fn run_plan(folder: &Path, arguments: &[&str], input: &str) -> Output {
    command::run(folder, &[&["plan"], arguments].concat(), input)
}

#[test]
fn the_exit_status_says_whether_to_merge() {
    let folder = empty_folder("status");
    fs::write(folder.join("old.yaml"), VALUES).unwrap();
    let templated = "  useTestSchema: true\n  commonConfig: {replication_factor: \"${FACTOR}\"}";
    for (new_values, status, expected) in [
        (format!("# Why\n{VALUES}"), 0, "No worse than today: nothing changes in the cluster."),
        (
            VALUES.replace("write:\n  replicas: 3", "write:\n  replicas: 2"),
            1,
            "Don’t merge yet: afterwards, losing 1 ingester",
        ),
        (VALUES.replace("  useTestSchema: true", templated), 3, "Can’t tell: a flag or a template decides"),
    ] {
        let output = run_plan(&folder, &["old.yaml", "-"], &new_values);
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        assert_eq!(output.status.code(), Some(status), "{text}");
        assert!(text.starts_with(expected), "{text}");
    }
    let output = run_plan(&folder, &["old.yaml", "-"], "write: [1\n");
    let error = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!((output.status.code(), error.lines().count()), (Some(2), 1), "{error}");
    assert!(error.starts_with("ringside: standard input: "), "{error}");
}

#[test]
fn the_gate_lets_the_cost_of_every_restart_pass_but_not_a_change_that_causes_it() {
    let folder = empty_folder("gate");
    let one_copy = VALUES.replace("loki:\n", "loki:\n  commonConfig: {replication_factor: 1}\n");
    let restarted = one_copy.replace("loki:\n", "loki:\n  image: {tag: 3.7.5}\n");
    fs::write(folder.join("three-copies.yaml"), VALUES).unwrap();
    fs::write(folder.join("one-copy.yaml"), one_copy).unwrap();
    for (arguments, status, expected) in [
        ("one-copy.yaml -", 1, "  restart-outage (every restart): "),
        ("one-copy.yaml - --fail-on worse", 0, "No worse than today: "),
        ("one-copy.yaml - --accept restart-outage --json", 0, "\"passes\":true"),
        ("three-copies.yaml - --fail-on worse --accept restart-outage", 1, "  outage (worse): "),
        ("three-copies.yaml - --accept outage --markdown", 1, "- `less-tolerance` (worse): "),
    ] {
        let arguments = format!("{arguments} --set flush=5 --set wal_replay=5 --set chart=18.11.0");
        let output = run_plan(&folder, &arguments.split(' ').collect::<Vec<_>>(), &restarted);
        let text = String::from_utf8_lossy(&output.stdout);
        assert_eq!(output.status.code(), Some(status), "{arguments}: {text}");
        assert!(text.contains(expected), "{arguments}: {text}");
    }
}

#[test]
fn plan_reads_a_diff_from_standard_input_and_prints_json() {
    let folder = empty_folder("diff");
    fs::write(folder.join("values.yaml"), VALUES).unwrap();
    let diff = "--- a/values.yaml\n+++ b/values.yaml\n@@ -6 +6 @@\n-  replicas: 3\n+  replicas: 2\n";
    let output = run_plan(&folder, &["values.yaml", "-", "--json"], diff);
    let json: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((output.status.code(), &json["verdict"]), (Some(1), &"worse".into()));
    assert_eq!(json["files"][1]["changes"][0]["key"], "write.replicas");
}
