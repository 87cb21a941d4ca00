//! Inputs as people paste them: framed, mixed, exported, or with a symptom that has several causes.

use std::fs;
use std::path::Path;

use crate::command::run;

const FORMS: &str = "tests/fixtures/doctor/forms";

fn read(name: &str) -> String {
    fs::read_to_string(Path::new(FORMS).join(name)).unwrap()
}

fn check(names: &[&str], input: &str) -> String {
    let output = run(Path::new(FORMS), &[&["check"], names].concat(), input);
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

fn prefixed(prefix: &str, text: &str) -> String {
    text.lines().map(|line| [prefix, line, "\n"].concat()).collect()
}

#[test]
fn each_form_is_read_for_what_it_holds() {
    for (name, expected) in [
        ("export.tsv", "pushes have failed"),
        ("partial.log", "pushes have failed"),
        ("comment.yaml", "instance_addr is 127.0.0.1"),
        ("config-and-log.txt", "instance_addr is 127.0.0.1"),
        ("pods.yaml", "loki-1 and loki-2 aren’t running"),
        ("indented.txt", "2 of 3 ingesters"),
        ("describe.txt", "No ring page yet"),
        ("prompt.txt", "No ring page yet"),
        ("ring-fence.txt", "2 of 3 ingesters are UNHEALTHY"),
        ("table-blank-lines.txt", "2 of 3 ingesters are UNHEALTHY"),
        ("table-cells.txt", "2 of 3 ingesters are UNHEALTHY"),
        ("table-markdown.txt", "lacks its tokens or its time"),
        ("kibana.csv", "came back"),
    ] {
        for text in [read(name), read(name).replace('\n', "\r\n")] {
            let answer = check(&["-"], &text);
            assert!(answer.contains(expected), "{name}: {answer}");
        }
    }
}

#[test]
fn a_frame_changes_no_answer() {
    for text in ["rings.txt", "pods.txt", "pods.yaml", "table-blank-lines.txt"].map(read) {
        let fenced = format!("We see this:\n```text\n{text}```\nAny idea?\n");
        let quoted = format!("You wrote:\n{}", prefixed("> ", &text));
        for framed in [prefixed("    ", &text), prefixed("> > ", &fenced), fenced, quoted] {
            assert_eq!(check(&["-"], &framed), check(&["-"], &text), "{framed}");
        }
    }
}

#[test]
fn a_pod_is_known_by_any_prefix_or_column() {
    let with_prefix = |form: &str| -> String {
        let log = read("grep.txt");
        let lines = log.lines().filter_map(|line| line.split_once(".log:"));
        lines.map(|(pod, line)| form.replace("POD", pod) + line + "\n").collect()
    };
    let logs = ["POD.log:", "logs/POD.log:12:", "[POD] ", "logs/POD[loki]: "].map(with_prefix);
    let exports = ["sep=,\n", "Logs of the last hour\n"].map(|title| title.to_owned() + &read("kibana.csv"));
    for text in logs.iter().chain(&exports) {
        assert!(check(&["-"], text).contains("came back"), "{text}");
    }
}

#[test]
fn nothing_unread_or_contradicting_leaves_a_cluster_healthy() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("pasted");
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("README.md"), "What we collected during the night.\n").unwrap();
    fs::write(folder.join("dashboard.json"), r#"{"panels": []}"#).unwrap();
    let with_folder = || check(&["rings.txt", folder.to_str().unwrap()], "");
    assert!(with_folder().starts_with("HEALTHY"), "{}", with_folder());
    for (name, text) in [
        ("loki-1.log", "qx 17 zr 44 unknown format\n"),
        ("loki.yaml", "common:\n  ring: [\nserver:\n"),
        ("ring.json", r#"{"shards":[{"id":"loki-0","#),
        ("pods.txt", &read("pods.txt")),
    ] {
        fs::write(folder.join(name), text).unwrap();
        for answer in [with_folder(), check(&["rings.txt", "-"], text), check(&["-", "rings.txt"], text)] {
            assert!(answer.starts_with("CHECK") || answer.starts_with("ACT NOW"), "{name}: {answer}");
        }
        fs::remove_file(folder.join(name)).unwrap();
    }
    assert!(!run(&folder, &["decode"], "qx 17 zr 44 unknown format\n").status.success());
}

#[test]
fn no_old_log_line_makes_a_healthy_cluster_urgent() {
    let samples = read("../sample-lines.txt");
    let lines: Vec<_> = samples
        .lines()
        .filter_map(|line| line.split('\t').nth(1))
        .filter(|line| line.starts_with("level="))
        .collect();
    let time = regex::Regex::new(r" ts=\S+").unwrap();
    assert!(lines.len() > 20);
    for chunk in lines.chunks(5) {
        let log = prefixed("ts=2026-11-24T01:00:00Z ", &time.replace_all(&chunk.join("\n"), ""));
        let answer = check(&["rings.txt", "-"], &log);
        assert!(answer.starts_with("HEALTHY"), "{log}{answer}");
    }
}

#[test]
fn a_symptom_gets_the_causes_that_its_facts_leave() {
    for (name, expected) in [
        ("one-ring-has-no-store.yaml", "localhost:8500"),
        ("store-error-without-reason.log", "Read err="),
        ("interface-has-only-ipv6.log", "only an IPv6 address"),
        ("frontend-announces-loopback.log", "Set frontend.address"),
        ("moved-block-still-refused.yaml", "num_tokens and join_after directly into ingester.lifecycler"),
        ("over-but-in-the-headline.log", "joined after failing at first"),
        ("factor-one-called-all-dead.log", "replication factor 1"),
        ("stopped-before-it-joined.log", "liveness probe"),
        ("name-without-partition.log", "must end in -NUMBER"),
    ] {
        let answer = check(&[&format!("../symptoms/{name}")], "");
        assert!(answer.contains(expected), "{name}: {answer}");
    }
}
