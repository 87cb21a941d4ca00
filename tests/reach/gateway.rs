//! `check` of one address that leads to several pods.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::thread;

use serde_json::{Value, json};

use super::server::run;

/// Serves only `/ring`, from each pod in turn. A pod has a digit for each ingester in its ring, or none if it is dead.
fn start_gateway(pods: [&'static str; 3]) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    thread::spawn(move || {
        let mut turns = pods.into_iter().cycle();
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
            let is_for_ring = head.first().is_some_and(|line| line.starts_with("GET /ring "));
            let (status, body) = match is_for_ring.then(|| turns.next()).flatten() {
                None => (404, String::new()),
                Some("") => (502, String::new()),
                Some(digits) => (200, ring_with(digits)),
            };
            let _ = write!(stream, "HTTP/1.1 {status} X\r\nConnection: close\r\n\r\n{body}");
        }
    });
    address
}

fn ring_with(digits: &str) -> String {
    let entry = |digit: char| {
        json!({"id": format!("loki-{digit}"), "state": "ACTIVE", "address": format!("10.0.0.{digit}:9095"),
               "timestamp": 1_800_000_000, "registered_timestamp": 1_799_000_000})
    };
    format!(r#"{{"shards":{},"now":1800000001}}"#, digits.chars().map(entry).collect::<Value>())
}

fn check(address: &str) -> Value {
    let (status, output) = run(&["check", "--json", address], &[]);
    assert_eq!(status, 1, "{output}");
    serde_json::from_str(&output).unwrap()
}

#[test]
fn check_compares_the_pods_behind_one_address() {
    for (pods, verdict, key) in [
        (["3", "12", "12"], "act", "split"),
        (["", "123", "123"], "cant-tell", "behind-gateway"),
        (["123", "123", "123"], "cant-tell", "unasked"),
    ] {
        let answer = check(&start_gateway(pods));

        assert!(answer["verdict"] == verdict && answer["findings"][0]["key"] == key, "{answer:#}");
    }
}

#[test]
fn a_lone_loki_that_refuses_connections_needs_action() {
    let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();

    assert_eq!(check(&closed.to_string())["verdict"], "act");
}
