//! Logs of a few lines, as people paste them: the cause behind the lines is found, and a similar log gets another answer.

use ringside::doctor::logs::{Reading, Verdict};

use crate::{expect, read, told as text};

fn at(seconds: u32) -> String {
    format!("ts=2026-11-22T{:02}:{:02}:{:02}Z", 10 + seconds / 3600, seconds / 60 % 60, seconds % 60)
}

/// A refused push.
fn push(seconds: u32, response: &str) -> String {
    format!("level=warn {} msg=\"POST /loki/api/v1/push (500) 1ms Response: {response}\\n\"", at(seconds))
}

fn told(lines: &[String]) -> Reading {
    read(&lines.join("\n"))
}

#[test]
fn the_list_of_unhealthy_instances_names_them_and_a_missing_one_proves_nothing() {
    let zones = "at least 2 live replicas required across different availability zones, could only find 1";
    let listed = told(&[push(0, &format!("{zones} - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095"))]);
    expect(&listed, Verdict::Act, "lost", &["2 ingesters", "10.0.0.2 and 10.0.0.3", "since 10:00:00"]);
    expect(&told(&[push(0, zones)]), Verdict::Act, "few", &["2 zones"]);
    let few = "at least 2 live replicas required, could only find 1";
    let reading = told(&[push(0, few)]);
    expect(&reading, Verdict::Act, "few", &["join_members"]);
    let new = format!("level=info {} msg=\"Starting Loki\" version=\"(version=3.5.1, branch=x)\"", at(0));
    assert_ne!(told(&[new, push(90, few)]).why, reading.why, "newer versions list the unhealthy ones");
    // Quoted lines often lack the addresses.
    let cut = told(&[push(0, &format!("{zones} - unhealthy instances"))]);
    assert!(!cut.fix().contains("as many zones as replicas"), "{}", cut.fix());
    let cut_later = told(&[push(0, &format!("{zones} - unhealthy instances:"))]);
    assert_eq!((cut_later.verdict, &cut_later.why), (Verdict::Act, &cut.why));
}

#[test]
fn the_logs_of_several_pods_give_one_cause() {
    let mut lines = Vec::new();
    for pod in 1..=3 {
        lines.push(format!("loki-{pod} loki level=info {} msg=\"Starting Loki\"", at(0)));
        lines.push(format!("loki-{pod} loki level=info {} msg=\"Loki started\"", at(5)));
    }
    lines.push(format!("loki-2 loki level=info {} msg=\"uploading tables\"", at(3458)));
    lines.push(format!("loki-1 loki {} level=info msg=\"Marking loki-2-aabbccdd as failed, suspect timeout reached (1 peer confirmations)\"", at(3480)));
    lines.push(format!("loki-3 loki level=info {} msg=\"=== received SIGINT/SIGTERM ===\"", at(3482)));
    lines.push(format!("loki-3 loki level=info {} msg=\"Loki stopped\" running_time=58m", at(3484)));
    let refused = "rpc error: code = Unavailable desc = connection error: desc = \\\"transport: Error while dialing: dial tcp 10.0.0.3:9095: connect: connection refused\\\"";
    lines.extend((3483..3518).step_by(3).map(|second| format!("loki-1 loki {}", push(second, refused))));
    let listed = "at least 2 live replicas required, could only find 1 - unhealthy instances: 10.0.0.2:9095,10.0.0.3:9095";
    lines.extend((3518..3540).step_by(3).map(|second| format!("loki-1 loki {}", push(second, listed))));
    let facts = ["2 of 3", "loki-2", "10:57:38", "loki-3", "10:58:02", "LEAVING", "10:58:03"];
    expect(&told(&lines), Verdict::Act, "lost", &facts);
}

#[test]
fn pushes_that_failed_while_a_cluster_grew_are_over() {
    let one = push(40, "at least 2 live replicas required, could only find 1");
    let joined = |pod: u32, nodes: u32| {
        let start = pod * 60;
        format!(
            "loki-{pod} loki level=info {} msg=\"joining memberlist cluster succeeded\" reached_nodes={nodes}",
            at(start + 1)
        )
    };
    let mut lines = vec![joined(0, 1), format!("loki-0 loki {one}")];
    assert_eq!(told(&lines).verdict, Verdict::Act, "no other has joined yet");
    lines.extend([joined(1, 2), joined(2, 3)]);
    lines.push(format!("loki-0 loki level=info {} msg=\"uploading tables\"", at(400)));
    expect(&told(&lines), Verdict::Look, "few", &["loki-0", "10:00:40"]);
}

#[test]
fn one_pod_under_several_names_keeps_crashing_and_several_pods_do_not() {
    let dead = |second: u32, name: &str| {
        format!(
            "{} level=info msg=\"Marking {name} as failed, suspect timeout reached (2 peer confirmations)\"",
            at(second)
        )
    };
    let one = told(&[
        dead(0, "write-hz7pj-1a2b3c4d"),
        dead(300, "write-hz7pj-9f3c11aa"),
        dead(600, "write-hz7pj-77ab01cd"),
    ]);
    expect(&one, Verdict::Act, "lost", &["3 times", "kubectl -n loki logs -p write-hz7pj"]);
    assert!(!one.fix().contains("Forget"), "{}", one.fix());
    let two = told(&[dead(0, "write-0-1a2b3c4d"), dead(300, "write-1-9f3c11aa")]);
    expect(&two, Verdict::Act, "lost", &["2 instances", "write-0", "write-1"]);
}

#[test]
fn echoes_take_the_innermost_reason() {
    let consul = "invalid service state: Failed, expected: Running, failure: unable to initialise ring state: Get \\\"http://localhost:8500/v1/kv/collectors/ring?stale=\\\": dial tcp 127.0.0.1:8500: connect: connection refused";
    let failed = |module: &str, error: &str| {
        format!("level=error {} msg=\"module failed\" module={module} error=\"{error}\"", at(0))
    };
    let reading = told(&[
        failed("ring", consul),
        failed(
            "store",
            "failed to start store, because it depends on module ring, which has failed: context canceled",
        ),
    ]);
    expect(&reading, Verdict::Act, "store", &["Consul", "localhost:8500"]);
    assert_eq!(reading.incidents.iter().filter(|incident| incident.verdict == Verdict::Act).count(), 1);
    let mkdir = format!(
        "level=error {} msg=\"error running loki\" err=\"mkdir : no such file or directory\\nerror initialising module: compactor\"",
        at(0)
    );
    expect(&told(&[mkdir]), Verdict::Act, "exit", &["(compactor)", "common.path_prefix"]);
    expect(&told(&[failed("store", "context canceled")]), Verdict::Act, "exit", &["logs -p"]);
}

#[test]
fn a_wrong_clock_is_named_and_no_entry_is_to_be_forgotten() {
    let start = format!("level=info {} msg=\"Starting Loki\"", at(0));
    let forget = |pod: &str, second: u32| {
        format!(
            "level=warn {} msg=\"auto-forgetting instance from the ring because it is unhealthy for a long time\" instance={pod} forget_period=10m0s",
            at(second)
        )
    };
    let ahead = told(&[start.clone(), forget("loki-1", 15), forget("loki-2", 15)]);
    expect(&ahead, Verdict::Act, "clock", &["Loki", "loki-1 and loki-2", "NTP"]);
    // One dead entry, or several long after the start, are what the message says.
    assert_ne!(told(&[start.clone(), forget("loki-1", 15)]).verdict, Verdict::Act);
    assert_ne!(told(&[start, forget("loki-1", 3000), forget("loki-2", 3000)]).verdict, Verdict::Act);
    let behind = format!(
        "level=error {} msg=\"lifecycler loop() exited with error\" err=\"failed to join the ring ingester: failed to CAS-update key collectors/ring: no change detected\"",
        at(0)
    );
    expect(&told(&[behind]), Verdict::Act, "clock", &["NTP"]);
}

#[test]
fn how_long_it_lasts_decides_and_so_does_the_ring_that_it_is_about() {
    let started = format!("level=info {} msg=\"Loki started\"", at(0));
    let empty = |second: u32| {
        format!("level=error {} msg=\"error getting ingester clients\" err=\"empty ring\"", at(second))
    };
    assert_eq!(told(&[started.clone(), empty(900)]).verdict, Verdict::Act);
    assert_eq!(told(&[started.clone(), empty(1)]).verdict, Verdict::Wait);
    let compactor = format!(
        "level=error {} msg=\"error asking ring for who should run the compactor, will check again\" err=\"at least 1 healthy replica required, could only find 0 - unhealthy instances: 10.0.1.7:9096\"",
        at(600)
    );
    let reading = told(&[started, compactor]);
    expect(&reading, Verdict::Act, "compactor", &["10.0.1.7", "/compactor/ring"]);
    let patterns = (0..9).map(|n| format!("level=error {} component=pattern-tee msg=\"failed to send patterns to pattern ingester\" err=\"empty ring\"", at(n * 60)));
    expect(&told(&Vec::from_iter(patterns)), Verdict::Look, "H09", &["pattern_ingester.enabled"]);
    let pushes = Vec::from_iter((0..9).map(|n| push(n * 60, "empty ring")));
    expect(&told(&pushes), Verdict::Act, "few", &["`recovering from WAL`", "since 10:00:00"]);
}

#[test]
fn trouble_outside_the_ring_gets_its_details() {
    let limit = format!(
        "level=error {} component=distributor msg=\"write operation failed\" details=\"ingestion rate limit exceeded for user fake (limit: 4194304 bytes/sec)\"",
        at(0)
    );
    expect(&told(&[limit]), Verdict::Act, "H42", &["ingestion rate limit exceeded for user fake"]);
    let notify = |error: &str| {
        told(&[format!(
            "level=error {} msg=\"error notifying frontend about finished query\" err=\"rpc error: code = {error}\"",
            at(0)
        )])
    };
    assert_eq!(notify("Canceled desc = context canceled").verdict, Verdict::NothingFound);
    let late = notify("DeadlineExceeded desc = context deadline exceeded");
    expect(&late, Verdict::Act, "H44", &["frontend.address"]);
    let drops = |who: &str| {
        told(&[format!("level=warn {} msg=\"removing {who} failing healthcheck\" addr=10.0.0.9:9095", at(0))])
            .incidents
            .remove(0)
            .id
    };
    assert_eq!([drops("frontend"), drops("index gateway"), drops("ingester")], ["G40", "G41", "G19"]);
}

#[test]
fn a_panic_is_a_crash_in_every_wrapper_with_the_first_function_of_loki() {
    let trace = "panic: runtime error: invalid memory address\n[signal SIGSEGV]\n\ngoroutine 1570 [running]:\ngithub.com/prometheus/x.(*T).F(0x1)\n\t/src/x.go:1\ngithub.com/grafana/loki/v3/pkg/compactor.(*Compactor).loop(0xc000)\n\t/src/compactor.go:5";
    for before in [
        "",
        "loki-0 loki ",
        "loki-1  | ",
        "loki_loki.1.x8f2@node1    | ",
        "Nov 22 10:00:09 node1 loki[77]: ",
        "2026-11-22T10:00:09.000Z [loki] ",
    ] {
        let lines = trace.lines().map(|line| format!("{before}{line}"));
        let reading = told(&Vec::from_iter(lines));
        expect(&reading, Verdict::Act, "crash", &["invalid memory address", "compactor.(*Compactor).loop"]);
    }
    let rest = read(&trace[trace.find("goroutine").unwrap()..]);
    expect(&rest, Verdict::Act, "crash", &["compactor.(*Compactor).loop"]);
    assert_ne!(read("recovered from panic: x").verdict, Verdict::Act);
}

#[test]
fn a_refused_configuration_is_named_with_its_line() {
    for (text, part) in [
        (
            "failed parsing config: /etc/loki/loki.yaml: yaml: unmarshal errors:\n  line 4: field store not found in type distributor.RingConfig",
            "line 4: field store not found in type distributor.RingConfig",
        ),
        (
            "loki_1  | failed parsing config: /etc/loki/config.yaml: yaml: line 51: mapping values are not allowed in this context",
            "yaml: line 51: mapping values",
        ),
        (
            "level=error msg=\"validating config\" err=\"CONFIG ERROR: invalid pattern_ingester config: heartbeat period must be greater than 0\"",
            "invalid pattern_ingester config: heartbeat period must be greater than 0",
        ),
    ] {
        expect(&read(text), Verdict::Act, "config", &[part]);
    }
    let taken = read(
        "level=error msg=\"error running loki\" err=\"listen tcp :3100: bind: address already in use\\nerror initialising module: server\"",
    );
    expect(&taken, Verdict::Act, "exit", &["listen tcp :3100: bind: address already in use (server)"]);
}

#[test]
fn an_unknown_error_is_not_harmless() {
    let lines =
        Vec::from_iter((0..12).map(|n| {
            format!("level=error {} msg=\"frobnicating failed\" tenant=t{n} err=\"no key\"", at(n))
        }));
    let reading = told(&lines);
    assert_eq!((reading.verdict, reading.unknown[0].count), (Verdict::Look, 12));
    assert!(text(&reading).contains("frobnicating failed: no key"), "{}", reading.headline);
}

#[test]
fn fewer_tokens_on_file_than_configured_are_harmless_and_others_are_not() {
    let exist = format!(
        "level=error {} msg=\"tokens already exist for this instance - wasn't expecting any!\" num_tokens=128 ring=ingester",
        at(2)
    );
    let file = format!("level=info {} msg=\"adding tokens from file\" num_tokens=128", at(1));
    assert_eq!(told(&[file, exist.clone()]).verdict, Verdict::NothingFound);
    assert_eq!(told(&[exist]).verdict, Verdict::Act);
}

#[test]
fn a_pause_that_is_over_says_so_and_its_entry_is_not_to_be_forgotten() {
    let lines = [
        format!("loki-1 loki level=info {} msg=\"Starting Loki\"", at(0)),
        format!("loki-3 loki level=info {} msg=\"Starting Loki\"", at(0)),
        format!(
            "loki-1 loki {} level=info msg=\"Marking loki-3-aabbccdd as failed, suspect timeout reached (1 peer confirmations)\"",
            at(100)
        ),
        format!(
            "loki-3 loki {} level=warn msg=\"Refuting a suspect message (from: loki-1-aabbccee)\"",
            at(160)
        ),
        format!("loki-3 loki level=info {} msg=\"uploading tables\"", at(400)),
        format!("loki-1 loki level=info {} msg=\"uploading tables\"", at(400)),
    ];
    let told = told(&lines);
    expect(&told, Verdict::Look, "lost", &["loki-3", "from 10:01:40 to 10:02:40"]);
    let paused = &told.incidents[0];
    let avoid = paused.avoid.as_deref().unwrap();
    assert_eq!(paused.advice(), format!("{} {avoid}", paused.fix));
}

#[test]
fn a_pod_whose_last_line_refutes_a_suspicion_was_not_killed() {
    let suspect = |second| {
        format!(
            "loki-1 loki {} level=info msg=\"Suspect loki-2-aabbccdd has failed, no acks received\"",
            at(second)
        )
    };
    let mut lines = Vec::from_iter(
        (1..=2).map(|pod| format!("loki-{pod} loki level=info {} msg=\"Loki started\"", at(5))),
    );
    lines.push(suspect(60));
    lines.push(format!(
        "loki-2 loki {} level=warn msg=\"Refuting a suspect message (from: loki-1-00112233)\"",
        at(61)
    ));
    let later = format!("loki-1 loki level=info {} msg=\"uploading tables\"", at(200));
    let is_lost = |lines: &[String]| told(lines).incidents.iter().any(|incident| incident.id == "lost");
    assert!(!is_lost(&[&lines[..], std::slice::from_ref(&later)].concat()));
    lines.extend([suspect(90), later]);
    assert!(is_lost(&lines), "a later suspicion is left unanswered");
}

#[test]
fn a_full_join_that_is_over_is_not_waited_for() {
    let line = |second, rest: &str| format!("loki-1 loki level=info {} msg={rest}", at(second));
    let start = |second| line(second, "\"Starting Loki\"");
    let quick = line(1, "\"memberlist fast-join finished\" joined_nodes=0 elapsed_time=1ms");
    let waits = |rest: &[String]| {
        let reading = told(&[&[start(0), quick.clone()], rest].concat());
        reading.incidents.iter().any(|incident| incident.id == "A07" && incident.verdict == Verdict::Wait)
    };
    assert!(waits(&[]));
    assert!(!waits(&[line(3, "\"joining memberlist cluster succeeded\" reached_nodes=5")]));
    assert!(!waits(&[start(60)]));
    assert!(!waits(&[line(30, "\"=== received SIGINT/SIGTERM ===\"")]));
}

#[test]
fn a_pod_that_was_missed_while_it_still_logged_must_be_silent_for_longer_to_count_as_killed() {
    let line = |pod: u32, second, message: &str| {
        format!("loki-{pod} loki level=info {} msg=\"{message}\"", at(second))
    };
    let suspect = |second| line(1, second, "Suspect loki-2-aabbccdd has failed, no acks received");
    let is_killed = |end| {
        let started = [1, 2].map(|pod| line(pod, 5, "Loki started"));
        let rest =
            [suspect(60), line(2, 80, "uploading tables"), suspect(85), line(1, end, "uploading tables")];
        told(&[&started[..], &rest].concat()).headline.contains("without a clean shutdown")
    };
    assert!(!is_killed(100) && is_killed(200));
}
