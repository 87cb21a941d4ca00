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
fn an_error_beside_pods_or_a_ring_is_read_however_it_is_written() {
    let pods = "NAME     READY   STATUS    RESTARTS   AGE\nloki-0   1/1     Running   0          2d\n";
    let error = "at least 2 live replicas required, could only find 1";
    let log_line = format!("level=warn caller=logging.go:128 msg=\"{error}\"");

    for page in [pods.to_owned(), read("pods.yaml"), read("table-cells.txt")] {
        for line in [format!("# {log_line}"), format!("Grafana says: {error}")] {
            let answer = check(&["-"], &format!("{page}\n{line}\n"));
            assert!(answer.contains("1 log"), "{line}: {answer}");
        }
    }
    for text in
        [format!("{pods}    {log_line}\n"), format!("{error}\n{pods}"), format!("{pods}\n# {log_line}")]
    {
        assert!(check(&["-"], &text).starts_with("ACT NOW"), "{text}");
    }
}

#[test]
fn a_frame_changes_no_answer() {
    for text in ["rings.txt", "pods.txt", "pods.yaml", "table-blank-lines.txt"].map(read) {
        let fenced = format!("We see this:\n```text\n{text}```\nAny idea?\n");
        let quoted = format!("You wrote:\n{}", prefixed("> ", &text));
        for framed in [
            prefixed("    ", &text),
            prefixed("> > ", &fenced),
            prefixed("2026-11-24T02:13:09.1234567Z ", &text),
            format!("See\n{{code:yaml}}\n{text}{{code}}\nThanks\n"),
            format!("<details><summary>Output</summary>\n<pre>\n{text}</pre>\n</details>\n"),
            fenced,
            quoted,
        ] {
            assert_eq!(check(&["-"], &framed), check(&["-"], &text), "{framed}");
        }
    }
}

const LOOPBACK_CONFIG: &str = "common:\n  instance_addr: 127.0.0.1\n  ring: {kvstore: {store: memberlist}}\nmemberlist:\n  join_members: [loki-memberlist]\n";

#[test]
fn a_configuration_is_found_in_any_frame_and_beside_any_other_output() {
    let (config, rings) = (LOOPBACK_CONFIG, read("rings.txt"));
    for text in [
        format!("~/infra on main\n❯ cat loki.yaml\n{config}"),
        format!("Look ```{}```", config.trim_end()),
        format!("{{noformat}}\n{config}{{noformat}}\n"),
        prefixed("2026-11-24T02:13:09Z ", config),
        format!("$ cat loki.yaml\n{config}$ sh rings.sh\n{rings}"),
        format!("{rings}\n{config}"),
    ] {
        let answer = check(&["-"], &text);
        assert!(answer.contains("instance_addr is 127.0.0.1"), "{text}\n{answer}");
    }
    let answer = check(&["-"], &format!("{rings}$ kubectl get pods\n{}", read("pods.txt")));
    assert!(answer.contains("contradicts the responses"), "{answer}");
}

#[test]
fn a_misplaced_section_is_moved_and_a_forgotten_address_is_named() {
    let etcd = "{kvstore: {store: etcd, etcd: {endpoints: [a]}}}";
    for (text, expected) in [
        ("common:\n  memberlist: {join_members: [a]}\n".to_owned(), "Move it to the top level"),
        (
            format!(
                "distributor:\n  ring: {etcd}\ningester:\n  lifecycler: {{ring: {{kvstore: {{store: etcd}}}}}}\n"
            ),
            "has no endpoints",
        ),
    ] {
        let answer = check(&["-"], &text);
        assert!(answer.contains(expected), "{answer}");
    }
}

#[test]
fn a_pod_is_known_by_any_prefix_or_column() {
    let with_prefix = |form: &str| -> String {
        let log = read("grep.txt");
        let lines = log.lines().filter_map(|line| line.split_once(".log:"));
        lines.map(|(pod, line)| form.replace("POD", pod) + line + "\n").collect()
    };
    let forms = [
        "POD.log:",
        "logs/POD.log:12:",
        "[POD] ",
        "logs/POD[loki]: ",
        "obs_POD.1.x8f2@node | ",
        "obs-POD-1 | ",
    ];
    let logs = forms.map(with_prefix);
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
        ("one-pod.txt", "NAME READY STATUS RESTARTS AGE\nloki-1 0/1 CrashLoopBackOff 3 2m\n"),
        ("loki-2.http", "HTTP/1.1 200 OK\n\n{\"shards\":[{\"id\":"),
    ] {
        fs::write(folder.join(name), text).unwrap();
        for answer in [with_folder(), check(&["rings.txt", "-"], text), check(&["-", "rings.txt"], text)] {
            assert!(answer.starts_with("CHECK") || answer.starts_with("ACT NOW"), "{name}: {answer}");
        }
        fs::remove_file(folder.join(name)).unwrap();
    }
    for (name, text) in [("pods.json", ""), ("loki-1.log", "Error from server (Forbidden): no\n")] {
        fs::write(folder.join(name), text).unwrap();
        assert!(with_folder().contains(&format!("{name} couldn’t be read")), "{}", with_folder());
        fs::remove_file(folder.join(name)).unwrap();
    }
    assert!(!run(&folder, &["decode"], "qx 17 zr 44 unknown format\n").status.success());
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
