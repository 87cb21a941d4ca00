//! The command that asks all pods for their rings, run as people run it.

use std::path::Path;
use std::process::Command;

use crate::doctor::rings::facts::gather;
use crate::doctor::rings::{Witness, ask_all};

/// A `kubectl` that knows three pods: one answers, one refuses, and one hangs.
const KUBECTL: &str = r#"#!/bin/sh
case "$*" in
*"get pods -o name"*) printf 'pod/loki-0\npod/loki-1\npod/loki-2\n' ;;
*loki-0:3100/proxy/ring*) printf '{"shards":[{"id":"loki-0","state":"ACTIVE","tokens":[1]}],"now":"2026-11-22T10:11:36Z"}' ;;
*loki-1:3100/proxy/ring*)
  echo 'Error from server (ServiceUnavailable): error trying to reach service: dial tcp 10.0.0.2:3100: connect: connection refused' >&2
  exit 1 ;;
*)
  echo 'Unable to connect to the server: net/http: request canceled (Client.Timeout exceeded while awaiting headers)' >&2
  exit 1 ;;
esac
"#;

/// What a shell writes into a file for this command.
fn run(folder: &Path, command: &str) -> String {
    let program = folder.join("kubectl");
    std::fs::write(&program, KUBECTL).unwrap();
    let output = folder.join("rings.txt");
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap_or_default());
    let script = format!("chmod +x kubectl; {command} > {}", output.display());
    let status =
        Command::new("bash").args(["-c", &script]).current_dir(folder).env("PATH", path).status().unwrap();
    assert!(status.success());
    std::fs::read_to_string(&output).unwrap()
}

#[test]
fn the_command_for_all_rings_keeps_its_errors_in_a_file() {
    let folder = std::env::temp_dir().join(format!("ringside-asked-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let printed = run(&folder, &ask_all().command.unwrap());
    std::fs::remove_dir_all(&folder).unwrap();
    let mut witnesses = Vec::new();
    assert!(gather::add(&mut witnesses, "rings.txt", &printed));
    let told = |one: Witness| (one.name, one.answer.map_or_else(|why| why, |_| "a ring".to_owned()));
    let told = Vec::from_iter(witnesses.into_iter().map(told));
    let told = Vec::from_iter(told.iter().map(|(name, what)| (name.as_str(), what.as_str())));
    let refused = "dial tcp 10.0.0.2:3100: connect: connection refused";
    assert_eq!(told, [("loki-0", "a ring"), ("loki-1", refused), ("loki-2", "timed out")], "{printed}");
}

#[test]
fn a_pod_whose_error_is_lost_is_silent_and_one_that_was_not_asked_is_no_witness() {
    let ring = "{\"shards\":[{\"id\":\"loki-0\",\"state\":\"ACTIVE\",\"tokens\":[1]}],\"now\":\"2026-11-22T10:11:36Z\"}";
    let answers = |text: &str| {
        let mut witnesses = Vec::new();
        assert!(gather::add(&mut witnesses, "rings.txt", text));
        Vec::from_iter(witnesses.iter().map(|one| (one.name.clone(), one.answer.is_ok())))
    };
    let one = format!("==> pod/loki-0 <==\n{ring}\n\n==> pod/loki-1 <==\n\n");
    assert_eq!(answers(&one), [("loki-0".to_owned(), true), ("loki-1".to_owned(), false)]);
    // If no pod shows a page, the user may not be allowed to ask.
    assert_eq!(answers("==> pod/loki-0 <==\n\n==> pod/loki-1 <==\n\n"), []);
}
