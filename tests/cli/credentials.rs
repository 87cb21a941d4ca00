//! No command prints the credentials in a URL.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::Path;
use std::{fs, thread};

use ringside::plan::PlanRequest;

use crate::command;

const URLS: [&str; 3] = [
    "s3://bob:hunter/hunter+@hunter%2Fhunterhunterhunterhunterhunterhunterhunter@store.example/b",
    "https://bob:hunter@store.example",
    "https://store.example/b?a=1&token=hunter",
];

#[track_caller]
fn assert_clean(arguments: &[&str], input: &str) {
    let output = command::run(Path::new(env!("CARGO_TARGET_TMPDIR")), arguments, input);
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(!text.is_empty() && !text.contains("hunt"), "{arguments:?} of {input}: {text}");
}

#[test]
fn credentials_in_logs_configurations_and_pages_are_not_printed() {
    for url in URLS {
        let log = format!("level=error msg=\"failed to flush\" err=\"Put {url}: denied\"\n");
        let json = format!("{{\"level\":\"error\",\"msg\":\"odd {url}\"}}\n");
        let (start, end) = format!("level=error msg=\"odd {url}\"")
            .split_once("hunt")
            .map(|(a, b)| (a.to_owned(), b.to_owned()))
            .unwrap();
        let wrapped = format!("{start}h\nunt{}\n", end.replace("hunter", ""));
        let config = format!(
            "common:\n  instance_addr: {url}\n  replication_factor: {url}\nmemberlist:\n  join_members:\n    - {url}\n  {url}: a\n"
        );
        let ring = format!(
            r#"{{"shards":[{{"id":"a","state":"UNHEALTHY","address":"{url}","timestamp":"2026-01-01T00:00:00Z","tokens":[1]}}]}}"#
        );
        for input in [&log, &json, &wrapped, &config, &ring, url] {
            for command in [
                "check -",
                "check --json -",
                "decode",
                "decode --json",
                "decode --markdown",
                "config -",
                "config --json -",
                "ring -",
            ] {
                assert_clean(&command.split(' ').collect::<Vec<_>>(), input);
            }
        }
    }
}

#[test]
fn an_address_that_is_refused_is_not_repeated_with_its_password() {
    for address in ["http://bob:hunter/hunter hunter@127.0.0.1:1", "bob:hunter@127.0.0.1:1"] {
        assert_clean(&["ring", address], "");
        assert_clean(&["serve", address], "");
        assert_clean(&["relay", "--allow-origin", "https://docs.example", "--to", address], "");
    }
}

#[test]
fn check_sends_the_password_and_does_not_print_it() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://bob:hunter/@2@{}", listener.local_addr().unwrap());
    let server = thread::spawn(move || {
        let (stream, _) = listener.accept().unwrap();
        let lines = BufReader::new(&stream).lines().map(Result::unwrap);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        (&stream).write_all(b"HTTP/1.1 503 Down\r\nConnection: close\r\nContent-Length: 0\r\n\r\n").unwrap();
        head
    });
    assert_clean(&["check", &address], "");
    let head = server.join().unwrap();
    assert!(head.iter().any(|line| line.ends_with("Basic Ym9iOmh1bnRlci9AMg==")), "{head:?}");
    assert_clean(&["check", "--json", &address], "");
}

#[test]
fn a_plan_and_its_link_have_no_token_of_a_webhook() {
    let old = "deploymentMode: SimpleScalable\nloki: {useTestSchema: true, storage: {type: s3, bucketNames: {chunks: a, ruler: b}}}\n";
    let new =
        format!("{old}gateway:\n  target: https://hooks.example/hunter\n  apiKeys: {{hunter: tenant-a}}\n");
    fs::write(Path::new(env!("CARGO_TARGET_TMPDIR")).join("webhook.yaml"), old).unwrap();
    assert_clean(&["plan", "webhook.yaml", "-", "--markdown"], &new);
    assert_clean(&["plan", "webhook.yaml", "-", "--json"], &new);
    let link = PlanRequest { old: old.into(), new, ..PlanRequest::default() }.to_link().unwrap();
    assert!(!PlanRequest::from_link(&link).unwrap().new.contains("hunter"));
}
