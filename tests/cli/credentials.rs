//! Tests that no command prints the credentials in a URL.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::path::Path;
use std::{fs, thread};

use ringside_plan::PlanRequest;

use crate::command;

/// URLs with credentials. Every secret contains "hunter", so that a leak is easy to find.
const URLS_WITH_SECRETS: [&str; 3] = [
    "s3://bob:hunter/hunter+@hunter%2Fhunterhunterhunterhunterhunterhunterhunter@store.example/b",
    "https://bob:hunter@store.example",
    "https://store.example/b?a=1&token=hunter",
];

/// Runs the binary and asserts that it prints something, but no part of a secret.
#[track_caller]
fn assert_no_secret_printed(arguments: &[&str], input: &str) {
    let output = command::run(Path::new(env!("CARGO_TARGET_TMPDIR")), arguments, input);
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(!text.is_empty() && !text.contains("hunt"), "{arguments:?} of {input}: {text}");
}

#[test]
fn credentials_in_logs_configurations_and_pages_are_not_printed() {
    for url in URLS_WITH_SECRETS {
        let log = format!("level=error msg=\"failed to flush\" err=\"Put {url}: denied\"\n");
        let json_log = format!("{{\"level\":\"error\",\"msg\":\"odd {url}\"}}\n");
        let (start, end) = format!("level=error msg=\"odd {url}\"")
            .split_once("hunt")
            .map(|(before, after)| (before.to_owned(), after.to_owned()))
            .unwrap();
        let line_wrapped_log = format!("{start}h\nunt{}\n", end.replace("hunter", ""));
        let config = format!(
            "common:\n  instance_addr: {url}\n  replication_factor: {url}\nmemberlist:\n  join_members:\n    - {url}\n  {url}: a\n"
        );
        let ring = format!(
            r#"{{"shards":[{{"id":"a","state":"UNHEALTHY","address":"{url}","timestamp":"2026-01-01T00:00:00Z","tokens":[1]}}]}}"#
        );
        for input in [&log, &json_log, &line_wrapped_log, &config, &ring, url] {
            for command in [
                "check -",
                "check --json -",
                "decode",
                "decode --json",
                "decode --markdown",
                "config - --verbose",
                "config --json -",
                "ring -",
            ] {
                assert_no_secret_printed(&command.split(' ').collect::<Vec<_>>(), input);
            }
        }
    }
}

#[test]
fn error_for_an_invalid_address_omits_the_password() {
    for address in ["http://bob:hunter/hunter hunter@127.0.0.1:1", "bob:hunter@127.0.0.1:1"] {
        assert_no_secret_printed(&["ring", address], "");
        let invalid = format!("{address}/..?token=hunter");
        assert_no_secret_printed(&["check", &invalid], "");
        assert_no_secret_printed(&["serve", &invalid], "");
        assert_no_secret_printed(&["relay", "--allow-origin", "https://docs.example", "--to", &invalid], "");
    }
}

#[test]
fn no_error_quotes_the_query_or_the_fragment_of_an_address() {
    for address in [
        "http://127.0.0.1:1/ring?sid=hunter",
        "http://bob:hunter@127.0.0.1:1/ring?token=hunter&sid=hunter#hunter",
        "http://127.0.0.1:1/ring?sid=hunter@hunter:x",
        "http://127.0.0.1:1/ring;jsessionid=hunter",
        "http://127.0.0.1:1/a//b#hunter",
        "http://bob:hunter%40127.0.0.1:1/ring",
        "127.0.0.1:1?hunter",
        "localhost/ring?sid=hunter",
        "ftp://127.0.0.1:1/ring?sid=hunter",
    ] {
        for command in [
            "check",
            "ring",
            "serve",
            "config",
            "decode",
            "whatif",
            "run",
            "figure",
            "owner --labels {a=\"b\"}",
            "relay --allow-origin https://docs.example --to",
            "relay --to 127.0.0.1:1 --allow-origin",
            "relay --allow-origin https://docs.example",
            "serve --listen",
        ] {
            assert_no_secret_printed(&command.split(' ').chain([address]).collect::<Vec<_>>(), "");
        }
        assert_no_secret_printed(&[address], "");
    }
}

#[test]
fn check_sends_the_password_and_does_not_print_it() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://bob:hunter/@2@{}", listener.local_addr().unwrap());
    let server = thread::spawn(move || {
        let (stream, _) = listener.accept().unwrap();
        let lines = BufReader::new(&stream).lines().map(Result::unwrap);
        let request_headers: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        (&stream).write_all(b"HTTP/1.1 503 Down\r\nConnection: close\r\nContent-Length: 0\r\n\r\n").unwrap();
        request_headers
    });
    assert_no_secret_printed(&["check", &address], "");
    let request_headers = server.join().unwrap();
    assert!(
        request_headers.iter().any(|line| line.ends_with("Basic Ym9iOmh1bnRlci9AMg==")),
        "{request_headers:?}"
    );
    assert_no_secret_printed(&["check", "--json", &address], "");
}

#[test]
fn plan_and_its_link_omit_webhook_tokens() {
    let old_values = "deploymentMode: SimpleScalable\nloki: {useTestSchema: true, storage: {type: s3, bucketNames: {chunks: a, ruler: b}}}\n";
    let new_values = format!(
        "{old_values}gateway:\n  target: https://hooks.example/hunter\n  apiKeys: {{hunter: tenant-a}}\n"
    );
    fs::write(Path::new(env!("CARGO_TARGET_TMPDIR")).join("webhook.yaml"), old_values).unwrap();
    assert_no_secret_printed(&["plan", "webhook.yaml", "-", "--markdown"], &new_values);
    assert_no_secret_printed(&["plan", "webhook.yaml", "-", "--json"], &new_values);
    let link =
        PlanRequest { old: old_values.into(), new: new_values, ..PlanRequest::default() }.to_link().unwrap();
    assert!(!PlanRequest::from_link(&link).unwrap().new.contains("hunter"));
}

#[test]
fn no_command_quotes_a_file_that_is_not_meant_for_it() {
    for input in
        ["PASSWORD=hunter\n", "hunter\n", "404 hunter\n", "[\"hunter\"]\n", "[default]\nkey = hunter\n"]
    {
        for command in
            ["ring -", "owner - --labels {a=\"b\"}", "whatif lose-ingesters --ring -", "run -", "figure -"]
        {
            assert_no_secret_printed(&command.split(' ').collect::<Vec<_>>(), input);
        }
    }
}
