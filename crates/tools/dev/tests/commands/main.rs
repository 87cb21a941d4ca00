//! Tests the commands' output and exit status.

#![allow(clippy::unwrap_used, reason = "a test that cannot run its program has failed")]

use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;

fn run_cli(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_ringside-dev")).args(arguments).output().unwrap()
}

fn stdout_json(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).unwrap()
}

/// Asserts that the command exited with status 2 and printed only one line, to stderr. Returns that line.
fn expect_one_line_error(output: &Output) -> String {
    assert_eq!(output.status.code(), Some(2));
    assert!(output.stdout.is_empty());
    let text = String::from_utf8(output.stderr.clone()).unwrap();
    assert_eq!(text.lines().count(), 1, "{text}");
    text.trim_end().to_owned()
}

fn write_temp_file(name: &str, text: &str) -> String {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, text).unwrap();
    path.display().to_string()
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

#[test]
fn convergence_is_compared_metric_by_metric_and_a_difference_exits_1() {
    let samples_json = |first_suspect_samples: &str| {
        format!(
            r#"{{"cases":[{{"nodes":3,"message_to_half_ms":{{"samples":[20,60,100,140,180]}},
            "message_to_all_ms":{{"samples":[20,60,105,140,190]}},
            "kill_to_first_suspect_s":{{"samples":{first_suspect_samples}}},
            "kill_to_first_dead_s":{{"samples":[25.5,27,28.1,30,33]}},
            "kill_to_dead_everywhere_s":{{"samples":[25.6,27.1,28.2,30.1,33.1]}}}}]}}"#
        )
    };
    let run = |path: &str| run_cli(&["convergence", "--against", path, "--trials", "30"]);
    let matching_output = run(&write_temp_file("same.json", &samples_json("[5.5,7,8.1,10,13]")));
    assert_eq!(matching_output.status.code(), Some(0));
    let text = String::from_utf8(matching_output.stdout).unwrap();
    assert_eq!(text.matches("  ok\n").count(), 5, "{text}");
    assert!(text.ends_with("all 5 distributions agree (30 trials each)\n"), "{text}");

    let differing_output = run(&write_temp_file("other.json", &samples_json("[1,1,2,2,3]")));
    assert_eq!(differing_output.status.code(), Some(1));
    let text = String::from_utf8(differing_output.stdout).unwrap();
    assert!(
        text.contains("MISS") && text.ends_with("1 of 5 distributions differ (30 trials each)\n"),
        "{text}"
    );
}

#[test]
fn invalid_convergence_samples_exit_2_with_one_line() {
    let run = |path: &str| expect_one_line_error(&run_cli(&["convergence", "--against", path]));
    assert!(run("/no/such/file").contains("/no/such/file: No such file"));
    assert!(
        run(&write_temp_file("bad.json", "\u{1}{"))
            .contains("not a file of convergence samples: expected value")
    );
    assert!(
        run(&write_temp_file("empty.json", r#"{"cases":[]}"#)).contains("give at least one cluster size")
    );
}

#[test]
fn a_swarm_without_failures_exits_0_and_prints_its_scenarios() {
    let output = run_cli(&["swarm", "--seeds", "3", "--from", "5"]);
    assert_eq!(output.status.code(), Some(0));
    assert!(stdout_text(&output).starts_with("seeds 5 to 7: 0 failed"), "{}", stdout_text(&output));
    let printed: Value =
        serde_json::from_str(&stdout_text(&run_cli(&["swarm", "--print", "--from", "5"]))).unwrap();
    assert_eq!(printed["name"], "swarm-5");
}

#[test]
fn page_command_prints_the_ring_response_of_a_simulated_pod() {
    let output = run_cli(&["page", "sigkill-one-of-three", "/ring", "--node", "loki-1", "--at", "30s"]);
    assert_eq!(output.status.code(), Some(0));
    let states: Vec<_> = stdout_json(&output)["shards"]
        .as_array()
        .unwrap()
        .iter()
        .map(|shard| shard["state"].clone())
        .collect();
    assert_eq!(states, ["ACTIVE", "ACTIVE", "ACTIVE"]);
}
