//! Tests the CLI as a script sees it: output, errors and exit status.

#![allow(clippy::unwrap_used, reason = "a test that cannot run its program has failed")]

mod accuracy;
#[cfg(unix)]
mod action;
mod advice;
#[cfg(unix)]
mod bundled;
mod check;
mod cluster;
mod command;
mod completion;
mod compose;
mod config;
mod credentials;
mod encodings;
mod environments;
mod examples;
mod false_alarms;
mod figure;
mod gate;
mod guesses;
mod helm;
mod helm_facts;
#[cfg(unix)]
mod help_examples;
#[cfg(unix)]
mod install;
mod large_files;
#[cfg(unix)]
mod manual;
mod missing_charts;
mod needless_doubt;
mod nothing_changes;
mod outages;
mod pasted;
mod plan;
mod plan_losses;
mod plan_survival;
mod plan_values;
mod premises;
mod proof;
#[cfg(unix)]
mod recorded_loki;
mod reference;
#[cfg(unix)]
mod release;
mod repository;
mod runbooks;
mod saved_time;
#[cfg(target_os = "linux")]
mod screen;
mod terminal;
mod times;
mod upgrade_loss;

use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;

const HEALTHY_PAGE: &str = "02_healthy/loki-1.ring.json.http";
const ONE_KILLED_PAGE: &str = "06_killed_after_heartbeat_timeout/loki-1.ring.json.http";
const SINGLE_INGESTER_PAGE: &str = "05_single_rf3/loki-1.ring.json.http";

fn page_path(name: &str) -> String {
    format!("{}/tests/fixtures/pages/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn run_cli(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_ringside")).args(arguments).output().unwrap()
}

fn run_cli_with_input(arguments: &[&str], input: &str) -> Output {
    command::run(Path::new("."), arguments, input)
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

#[test]
fn an_absurd_time_or_number_of_threads_is_refused_at_once() {
    for arguments in ["figure healthy-3 --at 100000h", "whatif restart --threads 100000"] {
        let output = run_cli(&arguments.split(' ').collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(2));
        assert!(String::from_utf8_lossy(&output.stderr).contains("invalid value '100000"), "{arguments}");
    }
}

#[test]
fn owner_prints_key_canonical_labels_and_walk_order() {
    let labels = r#"{namespace="prod", app="api"}"#;
    let output = run_cli(&[
        "owner",
        &page_path(HEALTHY_PAGE),
        "--tenant",
        "t",
        "--labels",
        labels,
        "--rf",
        "3",
        "--json",
    ]);
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(
        String::from_utf8(output.stdout).unwrap(),
        "{\"key\":820850960,\"labels\":\"{app=\\\"api\\\", namespace=\\\"prod\\\"}\",\
         \"instances\":[\"loki-1\",\"loki-2\",\"loki-3\"],\"max_errors\":1}\n"
    );
}

#[test]
fn a_stream_without_quorum_exits_1_with_lokis_error() {
    let output = run_cli(&[
        "owner",
        &page_path(SINGLE_INGESTER_PAGE),
        "--tenant",
        "t",
        "--labels",
        r#"{app="api"}"#,
        "--json",
    ]);
    assert_eq!(output.status.code(), Some(1));
    let report = stdout_json(&output);
    assert_eq!(report["error"], "at least 2 live replicas required, could only find 1");
    assert!(report["key"].is_u64() && report.get("instances").is_none());
}

#[test]
fn the_operation_decides_which_instances_take_part() {
    let run_owner = |op| {
        let page = page_path("08_leaving_in_final_sleep/loki-1.ring.json.http");
        stdout_json(&run_cli(&[
            "owner",
            &page,
            "--tenant",
            "t",
            "--labels",
            r#"{app="api"}"#,
            "--rf",
            "1",
            "--op",
            op,
            "--json",
        ]))
    };
    assert!(run_owner("read").get("error").is_none());
    for op in ["write", "write-no-extend", "read"] {
        assert!(run_owner(op)["key"].is_u64(), "{op}");
    }
}

/// A partition ring with partitions 0 and 1, followed by the ring of their owners. The owner of partition 1
/// is dead.
const KAFKA_RING_PAGES: &str = r#"{"partitions":[{"id":0,"state":2,"owner_ids":["ingester-0"]},{"id":1,"state":2,"owner_ids":["ingester-1"]}]}
{"shards":[{"id":"ingester-0","state":"ACTIVE","timestamp":997,"tokens":[5,9],"read_only":true},
{"id":"ingester-1","state":"UNHEALTHY","timestamp":900,"tokens":[7,11]}],"now":1000}"#;

#[test]
fn a_ring_with_partitions_shows_their_readers() {
    let output = run_cli_with_input(&["ring", "-", "--json"], KAFKA_RING_PAGES);
    let report = stdout_json(&output);
    assert_eq!((report["verdict"].as_str(), output.status.code()), (Some("act"), Some(1)));
    let partition_ring = &report["partitions"][0];
    assert_eq!(
        (&partition_ring["reads"]["unread"], &partition_ring["writes"]["ok"]),
        (&Value::from(vec![1]), &Value::from(true))
    );
    assert_eq!(partition_ring["partitions"][0]["owners"][0]["ok"], true);
    assert_eq!(partition_ring["partitions"][0]["owned"], 1_u64 << 31);
    assert_eq!(report["pages"][0]["instances"][0]["read_only"], true);

    let text = String::from_utf8(run_cli_with_input(&["ring", "-"], KAFKA_RING_PAGES).stdout).unwrap();
    for line in ["PARTITION  STATE", "ingester-1 (last heartbeat 1m40s ago, limit 1m0s)", "READ-ONLY"] {
        assert!(text.contains(line), "{line}: {text}");
    }
    let svg =
        String::from_utf8(run_cli_with_input(&["ring", "-", "--svg"], KAFKA_RING_PAGES).stdout).unwrap();
    assert!(svg.starts_with("<svg") && svg.contains("no healthy ingester reads partition 1"));
}

#[test]
fn a_stream_is_traced_to_its_partition_and_its_readers() {
    let run_owner = |labels: &str| {
        let output = run_cli_with_input(
            &["owner", "-", "--tenant", "t", "--labels", labels, "--json"],
            KAFKA_RING_PAGES,
        );
        (stdout_json(&output), output.status.code())
    };
    let (readable_report, status) = run_owner(r#"{namespace="prod", app="api"}"#);
    assert_eq!(
        (&readable_report["key"], &readable_report["partition"], status),
        (&820_850_960.into(), &0.into(), Some(0))
    );
    assert_eq!(readable_report["readers"][0]["id"], "ingester-0");
    let unreadable_match = (0..9)
        .map(|number| run_owner(&format!("{{a=\"{number}\"}}")))
        .find(|(report, _)| report["partition"] == 1);
    let (unreadable_report, status) = unreadable_match.unwrap();
    assert_eq!((&unreadable_report["readers"][0]["ok"], status), (&false.into(), Some(1)));
}

#[test]
fn the_service_name_is_discovered_only_when_asked_for() {
    let run_owner = |extra_args: &[&str]| {
        let page = page_path(HEALTHY_PAGE);
        let base_args = ["owner", &page, "--tenant", "t", "--labels", r#"{app="nginx"}"#, "--json"];
        stdout_json(&run_cli(&[&base_args, extra_args].concat()))
    };
    assert_eq!(run_owner(&[])["labels"], r#"{app="nginx"}"#);
    assert_eq!(run_owner(&["--discover-service-name"])["labels"], r#"{app="nginx", service_name="nginx"}"#);
}

#[test]
fn three_pages_prove_health_but_one_page_does_not() {
    let pages =
        ["loki-1", "loki-2", "loki-3"].map(|pod| page_path(&format!("02_healthy/{pod}.ring.json.http")));
    let healthy_output = run_cli(&["ring", &pages[0], &pages[1], &pages[2], "--json"]);
    assert_eq!(
        (stdout_json(&healthy_output)["verdict"].as_str(), healthy_output.status.code()),
        (Some("healthy"), Some(0))
    );
    let report = stdout_json(&healthy_output);
    let sources: Vec<_> = report["pages"].as_array().unwrap().iter().map(|page| page["by"].clone()).collect();
    assert_eq!(sources, ["loki-1", "loki-2", "loki-3"]);
    let instances = report["pages"][0]["instances"].as_array().unwrap();
    assert_eq!(instances.len(), 3);
    let owned: u64 = instances.iter().map(|instance| instance["owned"].as_u64().unwrap()).sum();
    assert_eq!(owned, 1 << 32);
    assert_eq!(instances[0]["id"], "loki-1");
    assert_eq!(instances[0]["state"], "ACTIVE");
    assert_eq!(instances[0]["tokens"], 128);

    let single_page_output = run_cli(&["ring", &pages[0], "--json"]);
    assert_eq!(
        (stdout_json(&single_page_output)["verdict"].as_str(), single_page_output.status.code()),
        (Some("cant-tell"), Some(1))
    );
    let killed_output = run_cli(&["ring", &page_path(ONE_KILLED_PAGE), "--json"]);
    assert_eq!(
        (stdout_json(&killed_output)["verdict"].as_str(), killed_output.status.code()),
        (Some("no-spare"), Some(1))
    );
    assert_eq!(stdout_json(&killed_output)["pages"][0]["instances"][2]["state"], "UNHEALTHY");
}

#[test]
fn now_and_heartbeat_timeout_options_decide_which_instances_are_healthy() {
    let states_and_verdict = |extra_args: &[&str]| {
        let page = page_path(HEALTHY_PAGE);
        let report = stdout_json(&run_cli(&[&["ring", &page, "--json"], extra_args].concat()));
        let instances = report["pages"][0]["instances"].as_array().unwrap().clone();
        let states = instances.iter().map(|instance| instance["state"].as_str().unwrap().to_owned());
        (states.collect::<Vec<_>>().join(" "), report["verdict"].as_str().unwrap().to_owned())
    };
    let (all_active, all_unhealthy) = ("ACTIVE ACTIVE ACTIVE", "UNHEALTHY UNHEALTHY UNHEALTHY");
    assert_eq!(states_and_verdict(&[]), (all_active.into(), "cant-tell".into()));
    assert_eq!(states_and_verdict(&["--now", "2026-11-22T10:13:00Z"]).0, all_unhealthy);
    assert_eq!(
        states_and_verdict(&["--now", "2026-11-22T10:13:00Z", "--heartbeat-timeout", "5m"]).0,
        all_active
    );
    assert_eq!(states_and_verdict(&["--heartbeat-timeout", "1s"]).0, all_unhealthy);
}

#[test]
fn a_dash_reads_standard_input_and_the_verdict_comes_before_the_table() {
    let text = std::fs::read_to_string(page_path(HEALTHY_PAGE)).unwrap();
    let output = run_cli_with_input(&["ring", "-"], &text);
    let printed = String::from_utf8(output.stdout).unwrap();
    assert!(printed.starts_with("CHECK\n"), "{printed}");
    let header = printed.lines().find(|line| line.starts_with("INSTANCE")).unwrap();
    assert_eq!(
        header.split_whitespace().collect::<Vec<_>>(),
        ["INSTANCE", "STATE", "ZONE", "ADDRESS", "TOKENS", "OWNS"]
    );
}

#[test]
fn bad_input_exits_2_with_one_line_that_says_what_to_do() {
    let error = expect_one_line_error(&run_cli_with_input(&["ring", "-"], "<!DOCTYPE html>"));
    assert!(error.contains("standard input: this is an HTML page without a ring"), "{error}");
    assert!(error.contains("curl -s -H 'Accept: application/json'"), "{error}");

    let error = expect_one_line_error(&run_cli_with_input(&["ring", "-"], "{\"shards\":[{"));
    assert!(error.contains("cut off at line 1, column 12"), "{error}");

    let error = expect_one_line_error(&run_cli(&[
        "owner",
        &page_path(HEALTHY_PAGE),
        "--tenant",
        "t",
        "--labels",
        "{a",
    ]));
    assert_eq!(error, "ringside: --labels: 1:3: parse error: unexpected end of input inside braces");

    let error = expect_one_line_error(&run_cli(&["ring", "/no/such/file"]));
    assert!(error.contains("/no/such/file: No such file"), "{error}");
    let error = expect_one_line_error(&run_cli_with_input(&["ring", "-"], "\u{1}\u{0}"));
    assert!(error.contains("binary data, not text"), "{error}");
}

#[test]
fn invalid_option_values_exit_2() {
    for options in
        [&["--rf", "0"][..], &["--rf", "many"], &["--heartbeat-timeout", "1"], &["--now", "yesterday"]]
    {
        let output = run_cli(&[&["ring", &page_path(HEALTHY_PAGE)], options].concat());
        assert_eq!(output.status.code(), Some(2), "{options:?}");
        assert!(String::from_utf8(output.stderr).unwrap().contains(options[1]));
    }
}

#[test]
fn control_characters_in_names_are_escaped() {
    let hostile_ring = r#"{"shards":[{"id":"\u001b[31mred\u202e","state":"ACTIVE","tokens":[1]}]}"#;
    let output = run_cli_with_input(&["ring", "-", "--rf", "1"], hostile_ring);
    let printed = String::from_utf8(output.stdout).unwrap();
    assert!(!printed.contains('\u{1b}') && !printed.contains('\u{202e}'), "{printed:?}");
    assert!(printed.contains(r"\u001b[31mred\u202e"), "{printed}");
}

/// Text that would control a terminal: a colour code, a right-to-left override, a single-character CSI
/// escape, and a forged line of output.
const HOSTILE_TEXT: &str = "\u{1b}[31m\u{202e}\u{9b}2J\nringside: fine";

fn assert_no_control_chars(output: &Output, arguments: &[&str]) {
    for text in [&output.stdout, &output.stderr] {
        let text = String::from_utf8(text.clone()).unwrap();
        let is_control = |c: char| c.is_control() && c != '\n' || c == '\u{202e}';
        assert!(!text.contains(is_control), "{arguments:?}: {text:?}");
    }
}

#[test]
fn hostile_file_name_cannot_control_the_terminal() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("hostile");
    std::fs::create_dir_all(&folder).unwrap();
    let missing_path = folder.join(HOSTILE_TEXT).display().to_string();
    let existing_path = folder.join(format!("{HOSTILE_TEXT}.json")).display().to_string();
    std::fs::write(&existing_path, "{").unwrap();
    for path in [&missing_path, &existing_path] {
        for arguments in [
            &["config", path][..],
            &["owner", path, "--tenant", "t", "--labels", "{a=\"b\"}"],
            &["ring", path],
            &["run", path],
            &["scenarios", path],
        ] {
            let output = run_cli(arguments);
            assert_no_control_chars(&output, arguments);
            expect_one_line_error(&output);
        }
        for extra_args in [&[][..], &["--json"], &["--markdown"]] {
            assert_no_control_chars(&run_cli(&[&["decode", path], extra_args].concat()), extra_args);
        }
    }
    // Errors from the argument parser itself.
    assert_no_control_chars(&run_cli(&[HOSTILE_TEXT]), &["a subcommand"]);
    assert_no_control_chars(&run_cli(&["ring", &missing_path, "--rf", HOSTILE_TEXT]), &["--rf"]);
}

#[test]
fn hostile_file_content_cannot_control_the_terminal() {
    let hostile_json = serde_json::to_string(HOSTILE_TEXT).unwrap();
    let write_file = |name: &str, text: String| write_temp_file(name, &text);
    let kind_file = write_file("kind.yaml", format!("apiVersion: v1\nkind: {hostile_json}\n"));
    let top_level_key_file = write_file("keys.yaml", format!("{hostile_json}: 1\n"));
    let unknown_key_file = write_file(
        "unknown.yaml",
        format!("memberlist:\n  {hostile_json}: 1\n  join_members: [{hostile_json}]\n"),
    );
    let ring_file = write_file(
        "ring.json",
        format!(
            r#"{{"shards":[{{"id":{hostile_json},"zone":{hostile_json},"state":"ACTIVE","tokens":[1]}}]}}"#
        ),
    );
    let state_file =
        write_file("state.json", format!(r#"{{"shards":[{{"id":"a","state":{hostile_json}}}]}}"#));
    let scenario_file =
        write_file("scenario.json", format!(r#"{{"name":"x","until":"1m","options":{{{hostile_json}:1}}}}"#));
    let log_file = write_file(
        "a.log",
        format!("level=error ts=2026-11-22T10:00:00Z caller=x.go:1 msg={hostile_json}\n{HOSTILE_TEXT}\n"),
    );
    for arguments in [
        &["config", &kind_file][..],
        &["config", &top_level_key_file],
        &["config", &unknown_key_file],
        &["config", &unknown_key_file, "--json"],
        &["ring", &ring_file, "--rf", "1"],
        &["ring", &ring_file, "--json"],
        &["ring", &state_file],
        &["owner", &ring_file, "--rf", "1", "--tenant", "t", "--labels", "{a=\"b\"}"],
        &["owner", &ring_file, "--rf", "1", "--tenant", "t", "--labels", "{a=\"b\"}", "--json"],
        &["run", &scenario_file],
        &["scenarios", &scenario_file],
        &["decode", &log_file],
        &["decode", &log_file, "--json"],
        &["decode", &log_file, "--markdown"],
    ] {
        assert_no_control_chars(&run_cli(arguments), arguments);
    }
}

#[test]
fn errors_omit_the_password_in_an_address() {
    let address = "http://bob:s3cret@127.0.0.1:1/ring";
    let unreachable = run_cli(&["ring", address]);
    assert_eq!(unreachable.status.code(), Some(1));
    assert!(!String::from_utf8([unreachable.stdout, unreachable.stderr].concat()).unwrap().contains("s3"));
    for arguments in [
        &["relay", "--to", "ftp://bob:s3cret@127.0.0.1:1", "--allow-origin", "*"][..],
        &["relay", "--to", "bob:s3cret@127.0.0.1:port", "--allow-origin", "*"],
        &["relay", "--to", "http://127.0.0.1:1", "--allow-origin", "https://bob:s3/cret@host"],
        &["relay", address],
    ] {
        let output = run_cli(arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        let error = String::from_utf8(output.stderr).unwrap();
        assert!(!error.contains("s3"), "{error}");
    }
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
fn first_pod_logs_the_fast_join_error_and_becomes_active() {
    let output = run_cli(&["run", "fast-join-first-pod", "--format", "logfmt"]);
    assert_eq!(output.status.code(), Some(0));
    let log = stdout_text(&output);
    let offsets = [
        "msg=\"memberlist fast-join starting\" nodes_found=1 to_join=4",
        "level=error ts=2026-01-01T00:00:00.02Z caller=memberlist_client.go:646 msg=\"failed to fast-join the memberlist \
         cluster at startup\" err=\"fast-join failed to reach minimum required seed nodes: joined 0, required 1\"",
        "msg=\"instance not found in ring, adding with no tokens\" ring=ingester",
        "msg=\"auto-joining cluster after timeout\" ring=ingester",
        "msg=\"Loki started\"",
        "msg=\"joining memberlist cluster failed\"",
    ]
    .map(|line| log.find(line).unwrap_or_else(|| panic!("no {line:?} in\n{log}")));
    assert!(offsets.is_sorted(), "{offsets:?}");
}

#[test]
fn json_run_ends_with_a_summary_and_is_deterministic() {
    let run = |seed: &str| {
        stdout_text(&run_cli(&[
            "run",
            "sigkill-one-of-three",
            "--until",
            "1m",
            "--seed",
            seed,
            "--format",
            "jsonl",
        ]))
    };
    let (first_run, second_run) = (run("3"), run("3"));
    assert_eq!(first_run, second_run);
    assert_ne!(first_run, run("4"));
    let events: Vec<_> = first_run.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()).collect();
    let (summary, events) = events.split_last().unwrap();
    assert!(events.iter().all(|event| event["t"].is_f64() && event["kind"].is_string()), "{first_run}");
    assert!(events.iter().any(|event| event["kind"] == "instance" && event["state"] == "ACTIVE"));
    assert_eq!(summary["kind"], "summary");
    assert_eq!(summary["fingerprint"].as_str().unwrap().len(), 16);
}

#[test]
fn setting_changes_the_result_of_a_run() {
    let failed_push_count = |settings: &[&str]| {
        let output = run_cli(
            &[&["run", "fast-join-first-pod", "--until", "40s", "--format", "jsonl"], settings].concat(),
        );
        let summary: Value = serde_json::from_str(stdout_text(&output).lines().last().unwrap()).unwrap();
        summary["tally"]["pushes_failed"].as_u64().unwrap()
    };
    assert_eq!(failed_push_count(&[]), 1);
    assert_eq!(failed_push_count(&["--set", "replication_factor=1"]), 0);
}

#[test]
fn invalid_run_exits_2_with_one_line_that_names_the_field() {
    let error_for = |arguments: &[&str]| expect_one_line_error(&run_cli(arguments));
    assert!(error_for(&["run", "no-such"]).contains("`ringside scenarios`"));
    let error_for_setting = |setting: &str| error_for(&["run", "fast-join-first-pod", "--set", setting]);
    assert!(
        error_for_setting("replication_factor=0")
            .contains("options.replication_factor: 0 is not allowed; expected 1 to 100")
    );
    assert!(error_for_setting("gosip=1").contains("gosip: no such setting"));
    assert!(
        error_for_setting("store=redis")
            .contains("options.store: unknown variant `redis`, expected one of `memberlist`")
    );
    let file = write_temp_file(
        "unknown.json",
        r#"{"name": "x", "until": "1m", "options": {"dns": {"serviec": "a"}}}"#,
    );
    assert!(error_for(&["run", &file]).contains("options.dns.serviec: unknown field"));
    let file = write_temp_file(
        "nobody.json",
        r#"{"name": "x", "until": "1m", "steps": [{"at": "1s", "do": {"kill": {"pod": "x"}}}]}"#,
    );
    assert!(
        error_for(&["run", &file])
            .contains("steps[0]: there is no pod \"x\"; pods are loki-0, loki-1, loki-2")
    );
}

#[test]
fn scenarios_are_listed_and_a_printed_one_runs_from_its_file() {
    let list = stdout_text(&run_cli(&["scenarios"]));
    assert_eq!(list.lines().count(), ringside_engine::sim::experiment::catalog::names().count(), "{list}");
    let json = stdout_text(&run_cli(&["scenarios", "sigkill-one-of-three"]));
    let file = write_temp_file("own.json", &json);
    let until_args = ["--until", "30s"];
    let run = |name: &str| stdout_text(&run_cli(&[&["run", name], &until_args[..]].concat()));
    assert_eq!(run(&file), run("sigkill-one-of-three"));
}

fn log_path(name: &str) -> String {
    format!("{}/tests/fixtures/doctor/captures/{name}", env!("CARGO_MANIFEST_DIR"))
}

#[test]
fn decode_exits_1_only_if_the_log_needs_action() {
    let harmless_output = run_cli(&["decode", &log_path("01_single_rf1/log-loki-1.run1.txt.gz")]);
    assert_eq!(harmless_output.status.code(), Some(0));
    assert!(String::from_utf8(harmless_output.stdout).unwrap().starts_with("CHECK: "));
    let routine_output = run_cli_with_input(
        &["decode", "--json"],
        "level=info msg=\"uploading tables\"\nlevel=info msg=\"Loki started\"\n",
    );
    assert!(
        String::from_utf8(routine_output.stdout)
            .unwrap()
            .contains("{\"summary\":{\"verdict\":\"nothing-found\"")
    );
    let act_output =
        run_cli(&["decode", "--markdown", &log_path("03_first_pod_alone_dead_join/log-loki-1.run1.txt.gz")]);
    assert_eq!(act_output.status.code(), Some(1));
    assert!(String::from_utf8(act_output.stdout).unwrap().starts_with("## Act now: loki-1 "));
    assert_eq!(run_cli_with_input(&["decode"], "level=info msg=\"nothing known\"\n").status.code(), Some(0));
    assert!(expect_one_line_error(&run_cli(&["decode", "/no/such/log"])).contains("/no/such/log: "));
}

#[test]
fn each_line_of_a_log_is_printed_with_its_verdict_and_the_summary_last() {
    let input = "level=error ts=2026-11-22T10:00:00Z msg=\"failed to fast-join the memberlist cluster at startup\" err=x\n\
                 level=info ts=2026-11-22T10:00:01Z msg=\"uploading tables\"\n\
                 level=info ts=2026-11-22T10:00:09Z msg=\"joining memberlist cluster succeeded\" reached_nodes=3\n\
                 level=error ts=2026-11-22T10:00:10Z msg=\"something \u{1b}[31melse\"\n";
    let output = run_cli_with_input(&["decode", "--json", "-"], input);
    assert_eq!(output.status.code(), Some(0));
    let text = String::from_utf8(output.stdout).unwrap();
    let lines: Vec<_> = text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()).collect();
    assert_eq!(
        lines[0],
        serde_json::json!({"file": "standard input", "line": 1, "id": "A01", "verdict": "look"})
    );
    assert_eq!((&lines[2]["id"], &lines[2]["verdict"]), (&Value::Null, &Value::from("unknown")));
    let summary = &lines[3]["summary"];
    assert_eq!(
        (&summary["verdict"], &summary["lines"], &summary["matched"]),
        (&"look".into(), &4.into(), &2.into())
    );
    assert_eq!(summary["incidents"][0]["id"], "A01");
    assert!(!text.contains('\u{1b}'), "control characters never reach a terminal");
}
