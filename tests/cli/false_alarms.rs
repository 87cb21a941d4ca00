//! Ordinary files, as the commands get them: several together, saved on Windows, or on a branch.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};

use crate::command;
use crate::plan::{VALUES, empty_folder};

const CONFIG: &str = "common:\n  replication_factor: 1\n  ring:\n    kvstore:\n      store: inmemory\n";

fn check(folder: &Path, files: &[&str]) -> Value {
    serde_json::from_slice(&command::run(folder, &[&["check", "--json"], files].concat(), "").stdout).unwrap()
}

#[test]
fn a_compose_file_is_checked_together_with_its_configuration() {
    let folder = empty_folder("compose");
    let compose = "services:\n  a:\n    image: grafana/loki:2.9.4\n    volumes: [./a.yaml:/etc/loki/local-config.yaml]\n";
    fs::write(folder.join("compose.yaml"), compose).unwrap();
    fs::write(folder.join("a.yaml"), format!("{CONFIG}compactor: {{shared_store: s3}}\n")).unwrap();
    assert!(command::run(&folder, &["config", "compose.yaml", "a.yaml"], "").status.success());
    assert_eq!(check(&folder, &["a.yaml", "compose.yaml"])["findings"], json!([]));
    assert_eq!(check(&folder, &["."])["findings"], json!([]));
}

#[test]
fn a_readme_in_a_project_is_skipped_by_name_but_an_unreadable_log_is_not() {
    let folder = empty_folder("project");
    fs::write(folder.join("a.yaml"), CONFIG).unwrap();
    fs::write(folder.join("README.md"), "# Our Loki\n\nStart it with Compose.\n").unwrap();
    let alone = check(&folder, &["a.yaml"]);
    assert_eq!(check(&folder, &["."])["headline"], alone["headline"]);
    let text = String::from_utf8(command::run(&folder, &["check", "."], "").stdout).unwrap();
    assert!(text.contains("Skipped") && text.contains("README.md"), "{text}");

    fs::rename(folder.join("README.md"), folder.join("loki.log")).unwrap();
    assert_ne!(check(&folder, &["."])["headline"], alone["headline"]);
}

#[test]
fn a_mistake_that_two_files_share_is_reported_once() {
    let folder = empty_folder("shared-mistake");
    let config = CONFIG.replace("inmemory", "in-memory");
    fs::write(folder.join("a.yaml"), &config).unwrap();
    fs::write(folder.join("b.yaml"), format!("auth_enabled: false\n{config}")).unwrap();

    for files in [&["a.yaml"][..], &["a.yaml", "b.yaml"]] {
        let report = check(&folder, files);
        assert_eq!(report["findings"].as_array().unwrap().len(), 1, "{report}");
    }
}

#[test]
fn a_diff_has_the_line_ends_of_its_file() {
    let config = CONFIG.replace("inmemory", "in-memory").replace('\n', "\r\n");
    let text = String::from_utf8(command::run(Path::new("."), &["config", "-"], &config).stdout).unwrap();
    assert!(text.contains("\n-      store: in-memory\r\n+      store: inmemory\r\n"), "{text}");
}

#[test]
fn a_warning_that_is_not_understood_is_named_and_prevents_healthy_while_it_is_recent() {
    let folder = empty_folder("unknown-warning");
    let now = "2026-03-02T08:00:00Z";
    let shards = [1, 2, 3].map(|index| {
        json!({"id": format!("loki-{index}"), "state": "ACTIVE", "address": format!("10.0.0.{index}:9095"),
            "timestamp": now, "tokens": [index * 1_400_000_000_u32]})
    });
    let ring = json!({"shards": shards, "now": now});
    fs::write(
        folder.join("rings"),
        [1, 2, 3].map(|index| format!("==> pod/loki-{index} <==\n{ring}\n")).concat(),
    )
    .unwrap();
    for (line, is_healthy) in [
        (format!("level=warn ts={now} msg=gremlins"), false),
        (format!("<td>level=warn ts={now} msg=gremlins</td>"), false),
        (format!(r#"level=error ts={now} msg=gremlins err="context canceled""#), false),
        (format!(r#"level=error ts={now} msg="gremlins: the API is deprecated""#), false),
        (format!(r#"level=error ts={now} msg="gremlins: fifocache config is deprecated""#), false),
        (format!(r#"level=warn ts={now} msg="gremlins: the API is deprecated""#), false),
        (format!(r#"level=warn ts={now} msg="lines from gremlins will be ignored""#), false),
        ("level=warn ts=2026-03-02T05:00:00Z msg=gremlins".to_owned(), true),
    ] {
        fs::write(folder.join("a.log"), &line).unwrap();
        let report = check(&folder, &["rings", "a.log"]);
        assert_eq!(report["verdict"] == "healthy", is_healthy, "{report}");
        assert!(report["findings"].to_string().contains("gremlins"), "{report}");
    }
    for routine in [
        r#"msg="failed mapping AST" err="context canceled""#,
        r#"message="closing iterator" error="context canceled""#,
        r#"msg="table manager is deprecated. Consider migrating to tsdb index""#,
    ] {
        fs::write(folder.join("a.log"), format!("level=warn ts={now} {routine}")).unwrap();
        assert_eq!(check(&folder, &["rings", "a.log"])["verdict"], "healthy", "{routine}");
    }
}

#[test]
fn a_scenario_that_is_not_json_is_refused_in_plain_words() {
    for (text, expected) in [("", "empty"), ("```\n{}\n```", "isn't JSON"), ("// ours\n{}", "isn't JSON")] {
        let error = String::from_utf8(command::run(Path::new("."), &["run", "-"], text).stderr).unwrap();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn what_the_base_branch_gained_later_is_no_part_of_the_change() {
    let folder = empty_folder("merge-base");
    let git = |arguments: &str| {
        let arguments =
            format!("-c user.name=a -c user.email=a@example.org -c commit.gpgsign=false {arguments}");
        assert!(
            Command::new("git").current_dir(&folder).args(arguments.split(' ')).status().unwrap().success()
        );
    };
    fs::write(folder.join("values.yaml"), VALUES).unwrap();
    git("init -q -b main");
    git("add .");
    git("commit -qm first");
    git("branch topic");
    fs::write(folder.join("values.yaml"), VALUES.replace("replicas: ", "replicas: 1")).unwrap();
    git("commit -qam second");
    git("checkout -q topic");
    let output = command::run(&folder, &["plan", "values.yaml", "--base", "main"], "");
    assert!(output.status.success() && output.stdout.is_empty(), "{output:?}");
}

#[test]
fn a_character_that_decoding_repairs_is_named() {
    for (space, name) in [("\u{a0}", "U+00A0"), (" \u{200b}", "U+200B")] {
        for subcommand in ["check", "config"] {
            let output =
                command::run(Path::new("."), &[subcommand, "-"], &CONFIG.replace(" 1", &format!("{space}1")));
            assert!(String::from_utf8_lossy(&output.stdout).contains(name), "{output:?}");
        }
    }
}
