//! Holds `check` to recordings of a real Loki, for which a client measured what worked.

use std::fs;
use std::path::Path;

use ringside_doctor::input::file;
use serde_json::json;

use crate::command::run;

const FIXTURES: &str = "tests/fixtures/chart-outages";

fn output(arguments: &[&str], input: &str) -> String {
    String::from_utf8(run(Path::new(FIXTURES), arguments, input).stdout).unwrap()
}

/// `expected` must be in the part that is read first.
fn assert_verdicts(cases: &[(&str, &str, &str)]) {
    for (name, verdict, expected) in cases {
        let text = output(&["check", name], "");
        let top = text.split("\nWhy\n").next().unwrap();
        assert!(top.starts_with(verdict) && top.contains(expected), "{name}: {text}");
        assert!(
            !top.contains(" POD") && !top.contains("dns+") && !top.contains("/config at line"),
            "{name}: {text}"
        );
    }
}

#[test]
fn while_requests_fail_the_headline_has_the_present_cause() {
    assert_verdicts(&[
        ("no-backend.tar.gz", "ACT NOW", "loki-backend has 0 replicas"),
        ("no-read-pods.tar.gz", "ACT NOW", "There are no read pods (loki-read)"),
        ("wrong-join-20s.tar.gz", "ACT NOW", "loki-memberlist.loki.svc.cluster.local is what worked"),
        ("wrong-join-125s.tar.gz", "ACT NOW", "loki-memberlist.loki.svc.cluster.local is what worked"),
        (
            "two-killed.tar.gz",
            "ACT NOW",
            "loki-write-1 and loki-write-2 ran out of memory. Pushes and queries fail.",
        ),
        ("hung-write-pod.tar.gz", "ACT NOW", "Requests that reach it hang"),
        ("scaled-away-without-rings.tar.gz", "ACT NOW", "Forget loki-write-3 and loki-write-4"),
        ("scaled-away-after-install.tar.gz", "ACT NOW", "Forget loki-write-"),
        ("wrong-join-all-restarted.tar.gz", "ACT NOW", "Correct memberlist.join_members"),
        ("alone-counted.tar.gz", "ACT NOW", "Requests that reach loki-all-2 fail"),
        ("alone", "CHECK", "Requests that reach loki-3 fail"),
    ]);
}

#[test]
fn what_is_over_or_ends_by_itself_is_not_urgent() {
    assert_verdicts(&[
        ("one-backend.tar.gz", "HEALTHY", "All 3 ingesters"),
        ("two-replaced.tar.gz", "HEALTHY", "All 3 ingesters"),
        ("two-replaced-without-rings.tar.gz", "CHECK", "All pods are running"),
        ("wrong-join-180s.tar.gz", "CHECK", "Correct memberlist.join_members"),
        ("fresh-install.tar.gz", "WAIT", "still joining"),
        ("forgotten.tar.gz", "WAIT", "failed until 19s ago"),
    ]);
}

#[test]
fn an_upgrade_of_several_workloads_is_waited_for() {
    for moment in ["starting", "terminating", "read-pod", "metrics"] {
        assert_verdicts(&[(&format!("kubelet/rollout-{moment}.tar.gz"), "WAIT", "rollout")]);
    }
}

#[test]
fn an_upgrade_is_an_incident_once_most_requests_fail() {
    for (succeeded, failed, verdict) in [(20, 6, "WAIT"), (6, 20, "ACT NOW")] {
        let counts = json!({ "succeeded": succeeded, "failed": failed, "in_flight": 0, "rejected": 0, "cancelled": 0 });
        let traffic = format!(r#"{{"ringside_traffic_seconds":3,"processes":{{"a":[{counts},{counts}]}}}}"#);
        let text = output(&["check", "kubelet/rollout-starting.tar.gz", "-"], &traffic);
        assert!(text.starts_with(verdict), "{text}");
    }
}

#[test]
fn a_stuck_upgrade_has_the_error_of_its_new_pod_as_the_headline() {
    assert_verdicts(&[(
        "kubelet/typo.tar.gz",
        "ACT NOW\nThe upgrade is stuck",
        "field ingestion_rate not found",
    )]);
}

#[test]
fn a_measurement_outranks_an_older_log_line() {
    assert_verdicts(&[
        ("kubelet/port-after-crash.tar.gz", "CHECK", "loki-write-1 stopped, and is starting again."),
        ("kubelet/port-after-stall.tar.gz", "HEALTHY", "All 3 ingesters"),
        ("kubelet/fresh-install.tar.gz", "HEALTHY", "All 3 ingesters"),
        ("kubelet/flushed.tar.gz", "CHECK", "loki-0 left it"),
    ]);
}

#[test]
fn what_kubernetes_says_about_a_crash_outranks_guesses_from_logs() {
    assert_verdicts(&[
        (
            "kubelet/oom-running.tar.gz",
            "ACT NOW\nloki-write-0, loki-write-1 and loki-write-2 ran out of memory",
            "Then: Give",
        ),
        ("kubelet/oom-running.tar.gz", "ACT NOW", "First: If you can, pause your clients first"),
        ("kubelet/oom-fix-waits.tar.gz", "ACT NOW", "First: Delete loki-write-0 and loki-write-1"),
        ("kubelet/oom-over.tar.gz", "HEALTHY", "All 3 ingesters"),
        ("kubelet/one-crash.tar.gz", "CHECK", "First: See why loki-write-1 stopped"),
    ]);
}

/// The client lost 102 of 349 pushes to the dead pod, and 87 of 256 in the upgrade.
#[test]
fn requests_to_a_pod_that_is_down_and_still_in_its_service_count_as_failed() {
    assert_verdicts(&[
        ("kubelet/dead-pod.tar.gz", "DEGRADED", "loki-write-1 is down, and still gets requests"),
        ("kubelet/stuck-upgrade.tar.gz", "ACT NOW", "those requests fail"),
    ]);
}

#[test]
fn a_fault_on_the_way_to_the_ingesters_leads_with_the_step_that_repairs_it() {
    assert_verdicts(&[
        (
            "kubelet/gateway-down-old-errors.tar.gz",
            "ACT NOW\nThe gateway is down",
            "delete pod loki-gateway-",
        ),
        ("kubelet/no-read-pods.tar.gz", "ACT NOW\nThere are no read pods (loki-read)", "get events"),
        ("kubelet/hung-pod.tar.gz", "ACT NOW\nloki-write-1", "delete pod loki-write-1 --grace-period=10"),
    ]);
    let text = output(&["check", "kubelet/gateway-down-old-errors.tar.gz"], "");
    assert!(text.contains("\nEarlier: The distributor couldn’t") && !text.contains("9095"), "{text}");
}

#[test]
fn the_aging_rings_of_a_pod_that_is_stopping_raise_no_alarm() {
    let text = output(&["check", "kubelet/stopping-backend.tar.gz"], "");

    assert!(text.starts_with("WAIT\nA rollout is under way") && !text.contains("compactor."), "{text}");
}

#[test]
fn lines_may_be_lost_after_several_ingesters_have_crashed_but_not_after_one() {
    for (name, is_warned) in [("oom-running", true), ("one-crash", false)] {
        let text = output(&["check", "--json", &format!("kubelet/{name}.tar.gz")], "");
        assert_eq!(text.contains("lines that Loki had accepted may be lost"), is_warned, "{name}: {text}");
    }
}

#[test]
fn pods_that_were_scaled_away_minutes_apart_did_not_leave_together() {
    let check = |second_left_at: &str| {
        let pod = |name| json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "status": {"phase": "Running"}});
        let event = |name, at| {
            let message = format!("delete Pod {name} in StatefulSet loki-write successful");
            json!({"kind": "Event", "reason": "SuccessfulDelete", "message": message, "lastTimestamp": at})
        };
        let set = json!({"kind": "StatefulSet", "metadata": {"name": "loki-write"}, "spec": {"replicas": 3}});
        let mut items = Vec::from(["loki-write-0", "loki-write-1", "loki-write-2"].map(pod));
        items.extend([
            set,
            event("loki-write-4", "2027-01-05T13:00:00Z"),
            event("loki-write-3", second_left_at),
        ]);
        output(&["check", "--json", "-"], &json!({"apiVersion": "v1", "items": items}).to_string())
    };

    assert!(check("2027-01-05T13:00:30Z").contains("just scaled away"));
    assert!(!check("2027-01-05T13:06:10Z").contains("just scaled away"));
}

#[test]
fn neither_an_old_message_nor_another_ring_hides_what_matters_now() {
    assert_verdicts(&[
        ("kubelet/store-down.tar.gz", "ACT NOW", "10.200.0.1:9000"),
        ("kubelet/oom-gateway.tar.gz", "CHECK\n/memberlist and /ring", "timed out"),
    ]);
}

#[test]
fn two_ingesters_that_were_scaled_away_together_lead_to_the_runbook() {
    let check = |deleted: &[usize]| {
        let pod = |index| {
            let status =
                json!({ "phase": "Running", "containerStatuses": [{ "name": "loki", "ready": true }] });
            json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": format!("loki-write-{index}") }, "status": status })
        };
        let event = |index| json!({ "kind": "Event", "message": format!("delete Pod loki-write-{index} in StatefulSet loki-write successful") });
        let set =
            json!({ "kind": "StatefulSet", "metadata": { "name": "loki-write" }, "spec": { "replicas": 3 } });
        let items: Vec<_> = (0..3).map(pod).chain([set]).chain(deleted.iter().map(event)).collect();
        output(
            &["check", "kubelet/oom-over.tar.gz", "-"],
            &json!({ "apiVersion": "v1", "items": items }).to_string(),
        )
    };

    let careless = check(&[4, 3]);
    assert!(careless.starts_with("CHECK\nloki-write-3 and loki-write-4 were just scaled away"), "{careless}");
    assert!(careless.contains("learn/runbooks.html#scaling-down"), "{careless}");
    // A rollout deletes the pods that stay.
    for harmless in [check(&[3]), check(&[2, 1, 0])] {
        assert!(harmless.starts_with("HEALTHY"), "{harmless}");
    }
}

/// The client lost 19 of 58 pushes with `publishNotReadyAddresses`, and none of 84 without it.
#[test]
fn a_hung_write_pod_is_only_urgent_while_its_service_publishes_it() {
    assert_verdicts(&[
        ("hung-published.tar.gz", "ACT NOW", "loki-write-1"),
        ("hung-not-published.tar.gz", "DEGRADED", "loki-write-1"),
    ]);
}

#[test]
fn faults_that_no_ring_shows_are_found_by_counters_services_and_logs() {
    assert_verdicts(&[
        ("hung-querier.tar.gz", "ACT NOW", "isn’t responding, and requests hang"),
        ("wal-disk-full.tar.gz", "ACT NOW", "disk is full"),
        ("read-cluster-label.tar.gz", "ACT NOW", "split by memberlist.cluster_label"),
        ("service-selects-nothing.tar.gz", "CHECK", "No Service leads to loki-write-0"),
        ("wrong-scheduler-address.tar.gz", "CHECK", "scheduler or frontend doesn’t resolve"),
    ]);
}

#[test]
fn counters_outweigh_failed_connections_in_a_log() {
    let text = output(&["check", "grpc-repaired.tar.gz"], "");
    assert!(
        !text.starts_with("ACT NOW") && !text.contains("queries fail.") && !text.contains("First:"),
        "{text}"
    );
}

#[test]
fn counters_outweigh_a_healthy_ring() {
    for (succeeded, failed, in_flight, verdict) in [
        (9, 0, 1, "HEALTHY"),
        (0, 0, 0, "HEALTHY"),
        (3, 6, 0, "ACT NOW"),
        (0, 0, 2, "CHECK"),
        (12, 1, 0, "CHECK"),
        (900, 2, 0, "HEALTHY"),
    ] {
        let counts = json!({ "succeeded": succeeded, "failed": failed, "in_flight": in_flight, "rejected": 0, "cancelled": 0 });
        let traffic = format!(r#"{{"ringside_traffic_seconds":3,"processes":{{"a":[{counts},{counts}]}}}}"#);
        let text = output(&["check", "one-backend.tar.gz", "-"], &traffic);
        assert!(text.starts_with(verdict) && text.contains("In 3 s: "), "{text}");
    }
}

/// Only the logs in an archive, as `kubectl logs --prefix` prints them.
fn logs_of(archive: &str) -> String {
    let content = fs::read(Path::new(FIXTURES).join(archive)).unwrap();
    let mut files = file::open(archive, &content[..]).unwrap();
    files.retain(|file| file.name.contains("/logs/"));
    files.iter_mut().map(|file| file.read_text().unwrap()).collect()
}

#[test]
fn separate_outages_get_a_line_each() {
    let text = output(&["check", "two-replaced.tar.gz"], "");
    let earlier: Vec<_> = text.lines().filter(|line| line.starts_with("Earlier: ")).collect();
    assert!(
        earlier.len() == 2 && earlier[0].contains("loki-write-2") && text.contains("came back by 08:44:43"),
        "{text}"
    );
}

#[test]
fn logs_alone_take_no_replaced_pod_for_a_lost_one() {
    for (archive, expected) in
        [("two-replaced.tar.gz", "came back"), ("no-backend.tar.gz", "finds no scheduler")]
    {
        let text = output(&["check", "-"], &logs_of(archive));
        assert!(!text.starts_with("ACT NOW") && text.contains(expected), "{text}");
    }
}

#[test]
fn several_queries_that_fail_for_an_unknown_reason_are_an_outage_and_one_is_not() {
    let line = |second| {
        format!(
            "level=warn ts=2026-12-27T08:38:5{second}Z msg=\"GET /loki/api/v1/query_range (500) 1ms Response: AccessDenied\"\n"
        )
    };
    for (count, verdict) in [(1, "HEALTHY"), (4, "ACT NOW")] {
        let text = output(&["check", "one-backend.tar.gz", "-"], &(0..count).map(line).collect::<String>());
        assert!(text.starts_with(verdict), "{text}");
    }
}

#[test]
fn a_refused_configuration_is_over_once_the_process_has_started() {
    let error = "[pod/loki-write-1/loki] failed parsing config: line 4: field foo not found in type loki.ConfigWrapper\n";
    let text = output(&["check", "-"], &(error.to_owned() + &logs_of("one-backend.tar.gz")));
    assert!(!text.starts_with("ACT NOW") && text.contains("is up again"), "{text}");
}

#[test]
fn decode_gives_one_verdict_on_an_archive() {
    let text = output(&["decode", "second-just-killed.tar.gz"], "");
    assert!(text.starts_with("ACT NOW") && text.matches("Based on").count() == 1, "{text}");
}

#[test]
fn a_process_whose_queries_hang_is_not_hidden_by_others_that_work() {
    let counts = |succeeded, stuck| json!({ "succeeded": succeeded, "failed": 0, "in_flight": stuck, "rejected": 0, "cancelled": stuck });
    let (fine, hung) = (counts(50, 0), counts(0, 3));
    let traffic = format!(
        r#"{{"ringside_traffic_seconds":3,"processes":{{"a":[{fine},{fine}],"b":[{fine},{hung}]}}}}"#
    );
    let text = output(&["check", "one-backend.tar.gz", "-"], &traffic);
    assert!(text.starts_with("CHECK\nQueries arrive"), "{text}");
}

/// Checks an archive with other counters: the pushes, and the queries, that succeeded and that failed.
fn output_with_counts(archive: &str, counts: [(u32, u32); 2]) -> String {
    let [pushes, queries] = counts.map(|(succeeded, failed)| {
        json!({ "succeeded": succeeded, "failed": failed, "in_flight": 0, "rejected": 0, "cancelled": 0 })
    });
    let traffic = format!(r#"{{"ringside_traffic_seconds":3,"processes":{{"a":[{pushes},{queries}]}}}}"#);
    output(&["check", archive, "-"], &traffic)
}

#[test]
fn a_hung_pod_gets_its_repair_even_if_failing_requests_have_the_headline() {
    let text = output_with_counts("kubelet/hung-pod.tar.gz", [(16, 0), (2, 6)]);
    let top = text.split("\nWhy\n").next().unwrap();

    assert!(top.contains("1 of 3 ingesters") && top.contains("loki-write-1 --grace-period=10"), "{text}");
}

#[test]
fn a_rollout_without_pushes_says_that_their_arrival_is_unconfirmed() {
    for (archive, verdict) in
        [("kubelet/rollout-starting.tar.gz", "WAIT"), ("kubelet/typo.tar.gz", "ACT NOW")]
    {
        let silent = output_with_counts(archive, [(0, 0); 2]);
        assert!(
            silent.starts_with(verdict) && silent.contains("can’t confirm that requests reach"),
            "{silent}"
        );

        let busy = output_with_counts(archive, [(20, 0), (0, 0)]);
        assert!(!busy.contains("can’t confirm"), "{busy}");
    }
}

#[test]
fn a_stuck_upgrade_says_that_requests_fail_if_the_gateway_has_no_ready_pod() {
    let service = json!({
        "is_headless": false, "publishes_unready": false, "pods": ["loki-write-2"], "is_behind_gateway": [true, false],
    });
    let selection = json!({ "is_partial": false, "services": [service] });
    let item = json!({ "kind": "RingsideSelection", "selection": selection });
    let list = format!(r#"{{"apiVersion":"v1","kind":"PodList","items":[{item}]}}"#);

    let text = output(&["check", "kubelet/typo.tar.gz", "-"], &list);
    let headline = text.lines().nth(1).unwrap();
    assert!(headline.starts_with("The upgrade is stuck"), "{text}");
    assert!(headline.contains("Pushes through the gateway fail"), "{text}");
}

#[test]
fn failed_connections_among_requests_that_succeed_point_to_a_lack_of_cpu() {
    let text = output_with_counts("grpc-repaired.tar.gz", [(23, 1), (4, 0)]);

    assert!(text.starts_with("DEGRADED") && text.contains("or its node is short of CPU\n"), "{text}");
    assert!(text.contains("However, most pushes and queries succeeded during the check."), "{text}");
}

#[test]
fn a_closed_port_stays_urgent_while_the_counters_show_failures() {
    for (counts, is_qualified) in [([(22, 2), (4, 0)], true), ([(2, 22), (0, 4)], false)] {
        let text = output_with_counts("grpc-repaired.tar.gz", counts);

        assert!(text.starts_with("ACT NOW") && text.contains("short of CPU"), "{text}");
        assert_eq!(text.contains("However, most"), is_qualified, "{text}");
    }
}
