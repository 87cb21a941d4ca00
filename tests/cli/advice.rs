//! Advice must do no harm, and its commands must work as printed.

use serde_json::Value;

use crate::{run_cli_with_input, stdout_text};

const QUORUM_ERROR: &str = "at least 2 live replicas required, could only find 1";

fn piped(command: &str, input: &str) -> String {
    stdout_text(&run_cli_with_input(&[command, "-"], input))
}

fn top_incident(line: &str) -> Value {
    let lines = stdout_text(&run_cli_with_input(&["decode", "--json", "-"], line));
    let last: Value = serde_json::from_str(lines.lines().last().unwrap()).unwrap();
    last["summary"]["incidents"][0].clone()
}

#[test]
fn a_pod_that_ran_out_of_memory_gets_more_memory_and_no_replay_ceiling() {
    let pods = "NAME           READY   STATUS      RESTARTS      AGE
loki-write-0   0/1     OOMKilled   4 (20s ago)   2d
loki-write-1   0/1     OOMKilled   4 (25s ago)   2d
loki-write-2   1/1     Running     0             2d
";
    let text = piped(
        "check",
        &format!("$ kubectl -n logs get pods\n{pods}\n$ kubectl -n logs logs loki-write-2\n{QUORUM_ERROR}\n"),
    );

    assert!(text.contains("more memory") && !text.contains("replay_memory_ceiling"), "{text}");
    let (before, _) = text.split_once("kubectl -n logs delete pod loki-write-0").expect(&text);
    assert!(
        before.contains("keep their volume claims") && before.contains("deleting that pod loses"),
        "{text}"
    );
}

#[test]
fn a_full_queue_is_only_set_to_4096_in_loki_2() {
    let incident = top_incident("level=error msg=\"query failed\" err=\"too many outstanding requests\"");

    assert!(!incident["check"].as_str().unwrap().contains("4096"), "{incident}");
    assert!(incident["fix"].as_str().unwrap().contains("Only in Loki 2"), "{incident}");
}

#[test]
fn a_wrong_index_period_is_moved_to_the_day_of_its_rollout() {
    let text = piped(
        "decode",
        "level=error msg=\"failed to compact files\" err=\"invalid tsdb path: /var/loki/index_20000/loki-0-1.gz\"",
    );
    assert!(text.contains("to the day of your rollout"), "{text}");
}

#[test]
fn a_runbook_names_the_port_forward_once_and_only_for_the_api_server() {
    let on_kubernetes = piped("decode", "too many unhealthy instances in the ring");
    let on_docker = piped("decode", "$ docker logs loki\ntoo many unhealthy instances in the ring");

    assert_eq!(on_kubernetes.matches("port-forward POD 3100").count(), 1, "{on_kubernetes}");
    assert!(!on_docker.contains("port-forward"), "{on_docker}");
}

#[test]
fn the_runbook_for_a_full_disk_reads_the_number_that_loki_acts_on() {
    let text = piped("decode", "Ingester is shutting down");
    assert!(text.contains("/proxy/metrics | grep '^loki_ingester_wal_disk_usage_percent'"), "{text}");
    assert!(!text.contains("/api/v1/nodes"), "{text}");
}

#[test]
fn the_runbook_for_a_failed_join_looks_up_the_name_that_failed() {
    for (name, looked_up) in [
        ("loki-memberlist.monitoring.svc.cluster.local", "loki-memberlist.monitoring.svc.cluster.local"),
        ("loki-memberlist.monitoring.svc", "loki-memberlist.monitoring.svc.cluster.local"),
        ("gossip", "gossip.logging.svc.cluster.local"),
    ] {
        let log = format!(
            "$ kubectl -n logging logs loki-write-2
level=warn ts=2026-01-01T10:00:00Z msg=\"Failed to resolve {name}: lookup {name} on 10.96.0.10:53: no such host\"
level=error ts=2026-01-01T10:05:00Z msg=\"joining memberlist cluster failed\" last_error=\"1 error occurred\"
"
        );
        let text = piped("check", &log);
        assert!(text.contains(&format!("nslookup {looked_up}\n")), "{text}");
    }
}

#[test]
fn values_for_two_modes_are_not_called_impossible_to_evaluate() {
    let values = include_str!("../../examples/simple-scalable/values.yaml")
        .replace("SimpleScalable", "SimpleScalable<->Distributed")
        + "ingester: {replicas: 3}\n";
    let text = piped("whatif", &values);

    assert!(text.contains("two modes side by side") && !text.contains("can’t evaluate"), "{text}");
}
