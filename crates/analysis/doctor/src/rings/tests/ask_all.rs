//! Runs the suggested command that fetches the rings of all pods, in a real shell.

use std::path::Path;
use std::process::Command;

use ringside_cluster::access::request_error::RequestError;

use crate::rings::facts::gather;
use crate::rings::{ProcessEvidence, fetch_all_rings_step};

/// A fake `kubectl` with three pods: one responds, one refuses connections, and one times out.
const FAKE_KUBECTL: &str = r#"#!/bin/sh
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

/// Runs `command` in bash, with the fake `kubectl` and with its output redirected to a file. Returns the
/// file's content.
fn run_with_fake_kubectl(folder: &Path, command: &str) -> String {
    let executable = folder.join("kubectl");
    std::fs::write(&executable, FAKE_KUBECTL).unwrap();
    let output_path = folder.join("rings.txt");
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap_or_default());
    let script = format!("chmod +x kubectl; {command} > {}", output_path.display());
    let status =
        Command::new("bash").args(["-c", &script]).current_dir(folder).env("PATH", path).status().unwrap();
    assert!(status.success());
    std::fs::read_to_string(&output_path).unwrap()
}

#[test]
fn fetch_all_rings_command_writes_errors_to_its_output() {
    let folder = std::env::temp_dir().join(format!("ringside-asked-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let output = run_with_fake_kubectl(&folder, &fetch_all_rings_step().command.unwrap());
    std::fs::remove_dir_all(&folder).unwrap();
    let mut processes = Vec::new();
    assert!(gather::add_pages(&mut processes, "rings.txt", &output));
    let summarize = |process: ProcessEvidence| (process.request_error(), process.name);
    let summaries: Vec<_> = processes.into_iter().map(summarize).collect();
    let results: Vec<_> = summaries.iter().map(|(error, name)| (name.as_str(), *error)).collect();
    let (refused, timed_out) = (Some(RequestError::Refused), Some(RequestError::TimedOut));
    assert_eq!(results, [("loki-0", None), ("loki-1", refused), ("loki-2", timed_out)], "{output}");
}

#[test]
fn empty_output_counts_as_down_only_if_another_pod_responded() {
    let ring = "{\"shards\":[{\"id\":\"loki-0\",\"state\":\"ACTIVE\",\"tokens\":[1]}],\"now\":\"2026-11-22T10:11:36Z\"}";
    let response_statuses = |text: &str| {
        let mut processes = Vec::new();
        assert!(gather::add_pages(&mut processes, "rings.txt", text));
        processes.iter().map(|process| (process.name.clone(), process.answer.is_ok())).collect::<Vec<_>>()
    };
    let one_empty = format!("==> pod/loki-0 <==\n{ring}\n\n==> pod/loki-1 <==\n\n");
    assert_eq!(response_statuses(&one_empty), [("loki-0".to_owned(), true), ("loki-1".to_owned(), false)]);
    // If no pod returns a response, the cause may be that the user lacks permission.
    assert_eq!(response_statuses("==> pod/loki-0 <==\n\n==> pod/loki-1 <==\n\n"), []);
}
