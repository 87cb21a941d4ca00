//! Tests `ringside check`, which diagnoses a real cluster in the terminal.

use std::fs;
use std::io::{Read as _, Write as _};
use std::path::PathBuf;
use std::process::{Command, Output};
use std::time::Duration;

use ringside_cluster::endpoints::ring;
use ringside_cluster::history::SourceHistory;
use ringside_cluster::recording;
use ringside_engine::sim::Scenario;
use ringside_engine::sim::experiment::catalog;
use ringside_simulator::share::RunLink;
use serde_json::Value;

const PAGES_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/pages");

fn run_cli(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_ringside")).args(arguments).output().unwrap()
}

fn run_check(arguments: &[&str]) -> Output {
    run_cli(&[&["check"], arguments].concat())
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

/// A temporary folder that is removed when it is dropped.
struct TempFolder(PathBuf);

impl TempFolder {
    fn with_files(name: &str, files: &[(&str, &[u8])]) -> Self {
        let path = std::env::temp_dir().join(format!("ringside-check-{name}-{}", std::process::id()));
        fs::create_dir_all(&path).unwrap();
        for (file, content) in files {
            fs::write(path.join(file), content).unwrap();
        }
        Self(path)
    }
}

impl Drop for TempFolder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[test]
fn dead_ingester_is_named_and_exits_1() {
    let page_path = format!("{PAGES_DIR}/06_killed_after_heartbeat_timeout/loki-1.ring.json.http");
    let output = run_check(&[&page_path, "--json"]);
    assert_eq!(output.status.code(), Some(1));
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(report["verdict"], "no-spare");
    assert!(report["headline"].as_str().unwrap().contains("loki-3"), "{report}");
    assert!(report["do_first"].as_str().unwrap().contains("loki-3"), "{report}");
}

#[test]
fn a_single_process_with_three_copies_is_told_the_setting_that_fixes_it() {
    let output = run_cli(&[
        "ring",
        "--rf",
        "3",
        concat!(env!("CARGO_MANIFEST_DIR"), "/public/samples/single-replica.json"),
    ]);
    assert!(stdout_text(&output).contains("replication_factor: 1"), "{output:?}");
}

#[test]
fn first_step_uses_the_pods_namespace_and_harmless_log_exits_0() {
    let pods = "NAMESPACE NAME READY STATUS RESTARTS AGE\nlogs loki-0 0/1 OOMKilled 3 5d\nlogs loki-1 1/1 Running 0 5d\n";
    let harmless_log = "level=warn ts=2026-11-22T10:15:37Z msg=\"Refuting a suspect message (from: loki-1)\"\n\
                    level=info ts=2026-11-22T10:25:37Z msg=\"uploading tables\"\n";
    let folder = TempFolder::with_files(
        "first",
        &[("pods.txt", pods.as_bytes()), ("loki.log", harmless_log.as_bytes())],
    );
    let check_file = |file: &str| {
        let output = run_check(&[folder.0.join(file).to_str().unwrap()]);
        (stdout_text(&output), output.status.code())
    };
    let (text, exit_code) = check_file("pods.txt");
    assert!(text.contains("kubectl -n logs describe pod loki-0"), "{text}");
    assert_eq!((exit_code, check_file("loki.log").1), (Some(1), Some(0)));
}

#[test]
fn unusable_files_in_a_folder_are_skipped() {
    let page = fs::read(format!("{PAGES_DIR}/06_healthy/loki-1.ring.json.http")).unwrap();
    let folder = TempFolder::with_files(
        "anything",
        &[
            ("loki-1.http", &page),
            ("notes.yaml", b"common:\n  replication_factor: [\n"),
            ("core", &[0xff, 0xfe, 0, 1]),
        ],
    );
    let output = run_check(&[folder.0.to_str().unwrap()]);
    let text = stdout_text(&output);
    assert!(text.contains("All 3 ingesters") && text.contains("notes.yaml"), "{text}");
    // A file that is passed as an argument isn't skipped. It is reported as a config that Loki wouldn't start
    // with.
    let notes_path = folder.0.join("notes.yaml");
    let output = run_check(&[notes_path.to_str().unwrap()]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stdout_text(&output).contains("notes.yaml: line "), "{}", stdout_text(&output));
}

#[test]
fn a_file_that_cannot_be_used_does_not_stop_the_others() {
    let log = b"level=error msg=\"validating config\" err=\"CONFIG ERROR: invalid query_scheduler config: Num tokens must not be changed as it will not take effect\"\n";
    let config =
        b"common:\n  replication_factor: 1\nquery_scheduler:\n  scheduler_ring:\n    num_tokens: 3\n";
    let folder = TempFolder::with_files(
        "beside",
        &[("a.log", log), ("b.yaml", config), ("c.yaml", b"memberlist: 1\nfoo: {{\n")],
    );
    let path_of = |name: &str| folder.0.join(name).to_str().unwrap().to_owned();
    let output = run_check(&[&path_of("c.yaml"), &path_of("a.log"), &path_of("b.yaml")]);
    let text = stdout_text(&output);
    assert_eq!((output.status.code(), text.matches("First:").count()), (Some(1), 1), "{text}");
    assert!(text.contains("refuses its configuration") && text.contains("b.yaml at line 5"), "{text}");
    let output = run_check(&[&path_of("nothing.yaml"), &path_of("a.log")]);
    assert_eq!(output.status.code(), Some(2), "a file that is not there is a slip");
}

#[test]
fn contradictions_are_reported_as_in_the_web_ui() {
    let config_with_label =
        |label: &str| format!("memberlist:\n  join_members: [a]\n  cluster_label: {label}\n");
    let (page, values) = (
        healthy_pages().remove(0),
        "deploymentMode: SingleBinary\nsingleBinary:\n  replicas: 5\n".to_owned(),
    );
    let (config_x, config_y) = (config_with_label("x"), config_with_label("y"));
    let files =
        [("a.yaml", &config_x), ("b.yaml", &config_y), ("loki-1.http", &page), ("values.yaml", &values)];
    let folder = TempFolder::with_files("contradict", &files.map(|(name, text)| (name, text.as_bytes())));
    let path_of = |name: &str| folder.0.join(name).to_str().unwrap().to_owned();

    let output = run_check(&[&path_of("a.yaml"), &path_of("b.yaml"), "--json"]);
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((output.status.code(), &report["verdict"]), (Some(1), &Value::from("act")), "{report}");
    assert_eq!(report["findings"][0]["key"], "FILES-LABEL", "{report}");
    assert_eq!(report["compared"][0]["rule"], "FILES-LABEL", "{report}");

    let paths = [path_of("loki-1.http"), path_of("values.yaml")];
    let arguments = paths.each_ref().map(String::as_str);
    let report: Value =
        serde_json::from_slice(&run_check(&[&arguments[..], &["--json"]].concat()).stdout).unwrap();
    assert_eq!(report["compared"][0]["rule"], "RING-COUNT", "{report}");
    let text = stdout_text(&run_check(&arguments));
    assert!(text.contains(report["compared"][0]["what"].as_str().unwrap()), "{text}");
}

/// The ring pages of three processes in a healthy cluster, each as `curl -i` prints it.
pub(crate) fn healthy_pages() -> Vec<String> {
    let capture = fs::read_to_string(format!("{PAGES_DIR}/06_healthy/loki-1.ring.json.http")).unwrap();
    let response = capture[capture.find("HTTP/1.1 200").unwrap()..].trim_end().to_owned();
    vec![response; 3]
}

#[test]
fn an_error_saved_instead_of_a_page_is_a_process_that_is_not_responding() {
    let error_response = b"HTTP/1.1 502 Bad Gateway\r\nDate: x\r\n\r\nno healthy upstream";
    let folder = TempFolder::with_files(
        "silent",
        &[
            ("loki-1.http", healthy_pages()[0].as_bytes()),
            ("loki-2.http", error_response),
            ("loki-3.http", error_response),
        ],
    );
    let output = run_check(&[folder.0.to_str().unwrap()]);
    let text = stdout_text(&output);
    assert_eq!(output.status.code(), Some(1), "{text}");
    assert!(text.lines().nth(1).unwrap().contains("loki-2 and loki-3"), "{text}");
}

#[test]
fn concatenated_pages_count_as_several_processes() {
    let folder = TempFolder::with_files("pasted", &[("all.txt", healthy_pages().join("").as_bytes())]);
    let text = stdout_text(&run_check(&[folder.0.join("all.txt").to_str().unwrap()]));
    assert!(text.contains("all, all (2) and all (3)"), "{text}");
}

#[test]
fn an_archive_is_read_like_a_folder() {
    let mut archive = tar::Builder::new(Vec::new());
    let log = "level=info ts=2026-11-22T10:15:37Z caller=main.go:1 msg=\"Starting Loki\"\n";
    for (name, text) in [("a/loki-1/ring.http", &*healthy_pages()[0]), ("a/loki-1/loki.log", log)] {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        archive.append_data(&mut header, name, text.as_bytes()).unwrap();
    }
    let folder = TempFolder::with_files("archive", &[("ticket.tar", &archive.into_inner().unwrap())]);
    let text = stdout_text(&run_check(&[folder.0.join("ticket.tar").to_str().unwrap()]));
    assert!(text.contains("1 log and the ring page of loki-1"), "{text}");
    let text = stdout_text(&run_cli(&["decode", folder.0.join("ticket.tar").to_str().unwrap()]));
    assert!(text.starts_with("CHECK") && text.contains("1 log and the ring page of loki-1"), "{text}");
}

#[test]
fn a_healthy_cluster_is_in_doubt_beside_an_archive_that_was_not_read() {
    let page = healthy_pages().remove(0);
    let pages = ["loki-1.http", "loki-2.http", "loki-3.http"].map(|name| (name, page.as_bytes()));
    let folder = TempFolder::with_files("unread", &pages);
    let check = || run_check(&[folder.0.to_str().unwrap(), "--json"]);
    assert_eq!(check().status.code(), Some(0));
    fs::write(folder.0.join("ticket.zip"), b"PK\x03\x04").unwrap();
    let output = check();
    assert_eq!(output.status.code(), Some(1));
    assert!(stdout_text(&output).contains("ticket.zip"));
}

/// Encodes a text as UTF-16, as PowerShell writes it.
fn encode_utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn page_gives_the_same_output_in_any_encoding() {
    let page = healthy_pages()[0].split_once("\n\n").unwrap().1.to_owned();
    let (quotes, with_nbsp) = (["“", "”"], page.replace("\":", "\":\u{a0}"));
    let with_curly_quotes = with_nbsp
        .split('"')
        .enumerate()
        .map(|(index, part)| format!("{}{part}", if index > 0 { quotes[(index + 1) % 2] } else { "" }));
    let encodings: [(&str, Vec<u8>); 5] = [
        ("as it is", page.clone().into()),
        ("PowerShell", encode_utf16(&format!("\u{feff}{page}\r\n"))),
        ("Notepad", format!("\u{feff}{page}\r\n").into()),
        ("compressed", gzip(&page)),
        ("a chat", with_curly_quotes.collect::<String>().into()),
    ];
    let mut outputs = Vec::new();
    for (label, bytes) in &encodings {
        let folder = TempFolder::with_files("ways", &[("loki-1.json", bytes)]);
        let path = folder.0.join("loki-1.json").to_str().unwrap().to_owned();
        outputs.push([stdout_text(&run_check(&[&path])), stdout_text(&run_cli(&["ring", &path]))]);
        assert!(
            outputs[0][0].contains("ACTIVE") && outputs.last() == outputs.first(),
            "{label}: {outputs:#?}"
        );
    }
}

#[test]
fn unreadable_input_is_never_reported_as_a_clean_log() {
    let page = healthy_pages()[0].split_once("\n\n").unwrap().1.to_owned();
    let browser_table = "Instance ID\tState\tAddress\tLast Heartbeat\tTokens\n\
                 loki-1\tACTIVE\t10.0.0.1:9095\t2s ago (00:00:08)\t128\n";
    let prometheus_response = r#"{"status":"success","data":{"resultType":"vector","result":[]}}"#;
    for (name, bytes, expected) in [
        ("shown.txt", browser_table.as_bytes(), "click \"Show Tokens\""),
        ("cut.json", &page.as_bytes()[..900], "the JSON is cut off at line 1"),
        ("empty.log", b"", "there is no text in it"),
        ("shot.png", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "this is a PNG picture"),
        ("query.json", prometheus_response.as_bytes(), "the answer to a Prometheus query"),
    ] {
        let folder = TempFolder::with_files("unread", &[(name, bytes)]);
        let path = folder.0.join(name).to_str().unwrap().to_owned();
        for (command, expected) in [("check", expected), ("decode", expected), ("decode --json", "")] {
            let arguments: Vec<_> = command.split(' ').chain([&*path]).collect();
            let output = run_cli(&arguments);
            let error = String::from_utf8(output.stderr.clone()).unwrap();
            // A log can be empty in a quiet hour, so scripts that decode it must not fail.
            let status = if name == "empty.log" && command != "check" { 0 } else { 2 };
            assert_eq!(output.status.code(), Some(status), "{command}: {output:?}");
            assert!(error.contains(expected) && error.lines().count() == 1, "{command}: {error}");
        }
    }
}

#[test]
fn exported_files_are_accepted_or_the_right_command_is_suggested() {
    let scenario = Scenario { seed: 9, ..catalog::find("healthy-3").unwrap() };
    let permalink_file = RunLink::new(scenario).to_file();
    let mut history = SourceHistory::default();
    let page = ring::parse(&healthy_pages()[0]).unwrap();
    history.record(page.now.unwrap(), &page, Duration::from_secs(30));
    let recording_json = recording::to_json(&[("loki-1", "http://loki-1:3100/ring", &history)]);
    let whatif_json = stdout_text(&run_cli(&["whatif", "lose-ingesters", "--json"]));
    let files =
        [("run.json", &*permalink_file), ("recording.json", &recording_json), ("whatif.json", &whatif_json)];
    let folder = TempFolder::with_files("saved", &files.map(|(name, text)| (name, text.as_bytes())));
    let path_of = |name: &str| folder.0.join(name).to_str().unwrap().to_owned();
    let [run_path, recording_path, whatif_path] = files.map(|(name, _)| path_of(name));

    assert!(stdout_text(&run_cli(&["run", &run_path, "--until", "20s"])).contains("(seed 9)"));
    assert!(stdout_text(&run_check(&[&recording_path])).contains("ACTIVE"));
    assert!(stdout_text(&run_cli(&["ring", &recording_path])).contains("loki-3"));
    assert_eq!(run_cli(&["whatif", &whatif_path]).status.code(), Some(0));
    for (command, file, hint) in [
        ("check", &run_path, "`ringside run`"),
        ("ring", &run_path, "`ringside run`"),
        ("config", &whatif_path, "`ringside whatif`"),
        ("run", &recording_path, "`ringside check`"),
        ("whatif", &run_path, "`ringside run`"),
    ] {
        let output = run_cli(&[command, file]);
        let error = String::from_utf8(output.stderr).unwrap();
        assert!(output.status.code() == Some(2) && error.contains(hint), "{command} {file}: {error}");
    }
}

#[test]
fn live_check_queries_readiness_and_lists_missing_pages() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            let (mut stream, mut request) = (stream.unwrap(), [0; 1024]);
            let length = stream.read(&mut request).unwrap();
            let body = match str::from_utf8(&request[..length]).unwrap().split(' ').nth(1).unwrap() {
                "/ring" => healthy_pages()[0].split_once("\n\n").unwrap().1.to_owned(),
                "/ready" => "Ingester not ready: waiting for 15s after being ready".to_owned(),
                // Close the connection without a response.
                _ => continue,
            };
            let status = if body.starts_with('{') { "200 OK" } else { "503 Service Unavailable" };
            let response_head =
                format!("HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n", body.len());
            stream.write_all((response_head + &body).as_bytes()).unwrap();
        }
    });
    let text = stdout_text(&run_check(&[&address]));
    assert!(text.contains(&address["http://".len()..]) && text.contains("/ready"), "{text}");
    assert!(text.contains("× Memberlist") && text.contains("× Metrics"), "{text}");
}
