//! `ringside check`: a verdict on a real cluster, in a terminal.

use std::fs;
use std::io::{Read as _, Write as _};
use std::path::PathBuf;
use std::process::{Command, Output};
use std::time::Duration;

use ringside::cluster::endpoints::ring;
use ringside::cluster::history::History;
use ringside::cluster::recording;
use ringside::sim::Scenario;
use ringside::sim::experiment::catalog;
use ringside::simulator::share::Shared;
use serde_json::Value;

const PAGES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/pages");

fn cli(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_ringside")).args(arguments).output().unwrap()
}

fn check(arguments: &[&str]) -> Output {
    cli(&[&["check"], arguments].concat())
}

fn stdout(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).unwrap()
}

/// A folder with these files, until the test ends.
struct Folder(PathBuf);

impl Folder {
    fn with(name: &str, files: &[(&str, &[u8])]) -> Self {
        let path = std::env::temp_dir().join(format!("ringside-check-{name}-{}", std::process::id()));
        fs::create_dir_all(&path).unwrap();
        for (file, content) in files {
            fs::write(path.join(file), content).unwrap();
        }
        Self(path)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[test]
fn a_dead_ingester_is_named_and_the_exit_status_says_that_something_is_wrong() {
    let page = format!("{PAGES}/06_killed_after_heartbeat_timeout/loki-1.ring.json.http");
    let output = check(&[&page, "--json"]);
    assert_eq!(output.status.code(), Some(1));
    let told: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(told["verdict"], "no-spare");
    assert!(told["headline"].as_str().unwrap().contains("loki-3"), "{told}");
    assert!(told["do_first"].as_str().unwrap().contains("kubectl -n loki describe pod loki-3"), "{told}");
}

#[test]
fn the_first_step_fits_the_pod_and_what_is_harmless_exits_with_0() {
    let pods = "NAMESPACE NAME READY STATUS RESTARTS AGE\nlogs loki-0 0/1 OOMKilled 3 5d\nlogs loki-1 1/1 Running 0 5d\n";
    let refuting = "level=warn ts=2026-11-22T10:15:37Z msg=\"Refuting a suspect message (from: loki-1)\"\n\
                    level=info ts=2026-11-22T10:25:37Z msg=\"uploading tables\"\n";
    let folder = Folder::with("first", &[("pods.txt", pods.as_bytes()), ("loki.log", refuting.as_bytes())]);
    let told = |file: &str| {
        let output = check(&[folder.0.join(file).to_str().unwrap()]);
        (stdout(&output), output.status.code())
    };
    let (text, code) = told("pods.txt");
    assert!(text.contains("kubectl -n logs logs loki-0 --previous"), "{text}");
    assert_eq!((code, told("loki.log").1), (Some(1), Some(0)));
}

#[test]
fn a_folder_may_hold_anything() {
    let page = fs::read(format!("{PAGES}/06_healthy/loki-1.ring.json.http")).unwrap();
    let folder = Folder::with(
        "anything",
        &[
            ("loki-1.http", &page),
            ("notes.yaml", b"common:\n  replication_factor: [\n"),
            ("core", &[0xff, 0xfe, 0, 1]),
        ],
    );
    let output = check(&[folder.0.to_str().unwrap()]);
    let text = stdout(&output);
    assert!(text.contains("All 3 ingesters") && text.contains("notes.yaml"), "{text}");
    // The same file by its name is meant: Loki does not start with it.
    let notes = folder.0.join("notes.yaml");
    let output = check(&[notes.to_str().unwrap()]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stdout(&output).contains("notes.yaml: line "), "{}", stdout(&output));
}

#[test]
fn a_file_that_cannot_be_used_does_not_stop_the_others() {
    let log = b"level=error msg=\"validating config\" err=\"CONFIG ERROR: invalid query_scheduler config: Num tokens must not be changed as it will not take effect\"\n";
    let config =
        b"common:\n  replication_factor: 1\nquery_scheduler:\n  scheduler_ring:\n    num_tokens: 3\n";
    let folder = Folder::with(
        "beside",
        &[("a.log", log), ("b.yaml", config), ("c.yaml", b"memberlist: 1\nfoo: {{\n")],
    );
    let path = |name: &str| folder.0.join(name).to_str().unwrap().to_owned();
    let output = check(&[&path("c.yaml"), &path("a.log"), &path("b.yaml")]);
    let text = stdout(&output);
    assert_eq!((output.status.code(), text.matches("First:").count()), (Some(1), 1), "{text}");
    assert!(text.contains("refuses its configuration") && text.contains("b.yaml at line 5"), "{text}");
    let output = check(&[&path("nothing.yaml"), &path("a.log")]);
    assert_eq!(output.status.code(), Some(2), "a file that is not there is a slip");
}

#[test]
fn files_that_contradict_each_other_say_the_same_here_as_on_the_page() {
    let config = |label: &str| format!("memberlist:\n  join_members: [a]\n  cluster_label: {label}\n");
    let (page, values) =
        (pages().remove(0), "deploymentMode: SingleBinary\nsingleBinary:\n  replicas: 5\n".to_owned());
    let (one, other) = (config("x"), config("y"));
    let files = [("a.yaml", &one), ("b.yaml", &other), ("loki-1.http", &page), ("values.yaml", &values)];
    let folder = Folder::with("contradict", &files.map(|(name, text)| (name, text.as_bytes())));
    let path = |name: &str| folder.0.join(name).to_str().unwrap().to_owned();

    let output = check(&[&path("a.yaml"), &path("b.yaml"), "--json"]);
    let told: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((output.status.code(), &told["verdict"]), (Some(1), &Value::from("act")), "{told}");
    assert_eq!(told["findings"][0]["key"], "FILES-LABEL", "{told}");
    assert_eq!(told["compared"][0]["rule"], "FILES-LABEL", "{told}");

    let both = [path("loki-1.http"), path("values.yaml")];
    let arguments = both.each_ref().map(String::as_str);
    let told: Value = serde_json::from_slice(&check(&[&arguments[..], &["--json"]].concat()).stdout).unwrap();
    assert_eq!(told["compared"][0]["rule"], "RING-COUNT", "{told}");
    let text = stdout(&check(&arguments));
    assert!(text.contains(told["compared"][0]["what"].as_str().unwrap()), "{text}");
}

/// What three processes of a healthy cluster show, each as `curl -i` prints it.
fn pages() -> Vec<String> {
    let saved = fs::read_to_string(format!("{PAGES}/06_healthy/loki-1.ring.json.http")).unwrap();
    let response = saved[saved.find("HTTP/1.1 200").unwrap()..].trim_end().to_owned();
    vec![response; 3]
}

#[test]
fn an_error_saved_instead_of_a_page_is_a_process_that_is_not_responding() {
    let refused = b"HTTP/1.1 502 Bad Gateway\r\nDate: x\r\n\r\nno healthy upstream";
    let folder = Folder::with(
        "silent",
        &[("loki-1.http", pages()[0].as_bytes()), ("loki-2.http", refused), ("loki-3.http", refused)],
    );
    let output = check(&[folder.0.to_str().unwrap()]);
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(1), "{text}");
    assert!(text.lines().nth(1).unwrap().contains("loki-2 and loki-3"), "{text}");
}

#[test]
fn pages_pasted_after_each_other_are_of_several_processes() {
    let folder = Folder::with("pasted", &[("all.txt", pages().join("").as_bytes())]);
    let text = stdout(&check(&[folder.0.join("all.txt").to_str().unwrap()]));
    assert!(text.contains("all, all (2) and all (3)"), "{text}");
}

#[test]
fn an_archive_is_read_like_a_folder() {
    let mut archive = tar::Builder::new(Vec::new());
    let log = "level=info ts=2026-11-22T10:15:37Z caller=main.go:1 msg=\"Starting Loki\"\n";
    for (name, text) in [("a/loki-1/ring.http", &*pages()[0]), ("a/loki-1/loki.log", log)] {
        let mut header = tar::Header::new_gnu();
        header.set_size(text.len() as u64);
        archive.append_data(&mut header, name, text.as_bytes()).unwrap();
    }
    let folder = Folder::with("archive", &[("ticket.tar", &archive.into_inner().unwrap())]);
    let text = stdout(&check(&[folder.0.join("ticket.tar").to_str().unwrap()]));
    assert!(text.contains("1 log and the ring page of loki-1"), "{text}");
    let text = stdout(&cli(&["decode", folder.0.join("ticket.tar").to_str().unwrap()]));
    assert!(text.contains("1 line: 1 recognised") && text.contains("CHECK"), "{text}");
}

/// A text in UTF-16, as PowerShell writes it.
fn wide(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

fn gzipped(text: &str) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn a_page_says_the_same_however_it_was_saved_or_sent() {
    let page = pages()[0].split_once("\n\n").unwrap().1.to_owned();
    let (quote, chat) = (["\u{201c}", "\u{201d}"], page.replace("\":", "\":\u{a0}"));
    let curly = chat
        .split('"')
        .enumerate()
        .map(|(place, part)| format!("{}{part}", if place > 0 { quote[(place + 1) % 2] } else { "" }));
    let ways: [(&str, Vec<u8>); 6] = [
        ("as it is", page.clone().into()),
        ("PowerShell", wide(&format!("\u{feff}{page}\r\n"))),
        ("PowerShell, appended", wide(&page)),
        ("Notepad", format!("\u{feff}{page}\r\n").into()),
        ("compressed", gzipped(&page)),
        ("a chat", curly.collect::<String>().into()),
    ];
    let mut told = Vec::new();
    for (way, bytes) in &ways {
        let folder = Folder::with("ways", &[("loki-1.json", bytes)]);
        let path = folder.0.join("loki-1.json").to_str().unwrap().to_owned();
        told.push([stdout(&check(&[&path])), stdout(&cli(&["ring", &path]))]);
        assert!(told[0][0].contains("ACTIVE") && told.last() == told.first(), "{way}: {told:#?}");
    }
}

#[test]
fn what_cannot_be_read_is_never_a_log_without_problems() {
    let page = pages()[0].split_once("\n\n").unwrap().1.to_owned();
    let shown = "Ring Status\nCurrent time: 2026-12-02 00:00:10.8 +0000 UTC\n\nInstance ID\tState\tAddress\tLast Heartbeat\tTokens\n\
                 loki-1\tACTIVE\t10.0.0.1:9095\t2s ago (00:00:08)\t128\n";
    let query = r#"{"status":"success","data":{"resultType":"vector","result":[]}}"#;
    for (name, bytes, says) in [
        ("shown.txt", shown.as_bytes(), "click \"Show Tokens\""),
        ("cut.json", &page.as_bytes()[..900], "the JSON is cut off at line 1"),
        ("empty.log", b"", "there is no text in it"),
        ("shot.png", b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "this is a PNG picture"),
        ("query.json", query.as_bytes(), "the answer to a Prometheus query"),
    ] {
        let folder = Folder::with("unread", &[(name, bytes)]);
        let path = folder.0.join(name).to_str().unwrap().to_owned();
        for (command, says) in [("check", says), ("decode", says), ("decode --json", "")] {
            let arguments = Vec::from_iter(command.split(' ').chain([&*path]));
            let output = cli(&arguments);
            let error = String::from_utf8(output.stderr.clone()).unwrap();
            // A log has no lines in a quiet hour: scripts that read it go on.
            let status = if name == "empty.log" && command != "check" { 0 } else { 2 };
            assert_eq!(output.status.code(), Some(status), "{command}: {output:?}");
            assert!(error.contains(says) && error.lines().count() == 1, "{command}: {error}");
        }
    }
}

#[test]
fn what_the_page_saves_the_terminal_opens_or_says_which_command_does() {
    let scenario = Scenario { seed: 9, ..catalog::find("healthy-3").unwrap() };
    let shared = Shared::new(scenario).to_file();
    let mut history = History::default();
    let page = ring::parse(&pages()[0]).unwrap();
    history.record(page.now.unwrap(), &page, Duration::from_secs(30));
    let recording = recording::write(&[("loki-1", "http://loki-1:3100/ring", &history)]);
    let whatif = stdout(&cli(&["whatif", "lose-ingesters", "--json"]));
    let files = [("run.json", &*shared), ("recording.json", &recording), ("whatif.json", &whatif)];
    let folder = Folder::with("saved", &files.map(|(name, text)| (name, text.as_bytes())));
    let path = |name: &str| folder.0.join(name).to_str().unwrap().to_owned();
    let [run, recording, whatif] = files.map(|(name, _)| path(name));

    assert!(stdout(&cli(&["run", &run, "--until", "20s"])).contains("(seed 9)"));
    assert!(stdout(&check(&[&recording])).contains("ACTIVE"));
    assert!(stdout(&cli(&["ring", &recording])).contains("loki-3"));
    assert_eq!(cli(&["whatif", &whatif]).status.code(), Some(0));
    for (command, file, opens) in [
        ("check", &run, "`ringside run`"),
        ("ring", &run, "`ringside run`"),
        ("config", &whatif, "`ringside whatif`"),
        ("run", &recording, "`ringside check`"),
        ("whatif", &run, "`ringside run`"),
    ] {
        let output = cli(&[command, file]);
        let error = String::from_utf8(output.stderr).unwrap();
        assert!(output.status.code() == Some(2) && error.contains(opens), "{command} {file}: {error}");
    }
}

#[test]
fn a_process_is_asked_whether_it_is_ready_and_what_it_does_not_show_is_said() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            let (mut stream, mut request) = (stream.unwrap(), [0; 1024]);
            let length = stream.read(&mut request).unwrap();
            let answer = match str::from_utf8(&request[..length]).unwrap().split(' ').nth(1).unwrap() {
                "/ring" => pages()[0].split_once("\n\n").unwrap().1.to_owned(),
                "/ready" => "Ingester not ready: waiting for 15s after being ready".to_owned(),
                // Hangs up.
                _ => continue,
            };
            let status = if answer.starts_with('{') { "200 OK" } else { "503 Service Unavailable" };
            let head =
                format!("HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n", answer.len());
            stream.write_all((head + &answer).as_bytes()).unwrap();
        }
    });
    let text = stdout(&check(&[&address]));
    assert!(text.contains(&address["http://".len()..]) && text.contains("/ready"), "{text}");
    assert!(text.contains("/memberlist (") && text.contains("/metrics ("), "{text}");
}
