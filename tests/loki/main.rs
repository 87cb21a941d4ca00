//! Holds `check` to real Loki processes: it must not say "act now" while all requests work, nor exit with 0 while
//! they fail. `make test-loki LOKI=PATH` runs it.

#![allow(clippy::unwrap_used, reason = "a test that cannot run its programs has failed")]

mod client;
mod cluster;

use std::io::Write as _;
use std::process::Command;
use std::thread;
use std::time::Duration;

use cluster::Cluster;
use serde_json::Value;

/// Longer than the heartbeat timeout.
const UNTIL_UNHEALTHY: u64 = 65;
const MICROSERVICES: [&str; 7] =
    ["ingester", "ingester", "ingester", "distributor", "querier", "query-frontend", "query-scheduler"];

fn wait(seconds: u64) {
    thread::sleep(Duration::from_secs(seconds));
}

/// Checks all addresses while a client sends requests to each running process that takes them. Returns the answer
/// and whether all requests worked.
fn referee(cluster: &Cluster, situation: &str) -> (Value, bool) {
    let (output, results) = thread::scope(|scope| {
        let check = scope.spawn(|| {
            wait(3);
            let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
            command
                .env_clear()
                .args(["check", "--json", "--save"])
                .arg(cluster.folder.join(format!("{situation}.tar.gz")));
            command.args((0..cluster.targets.len()).map(|index| cluster.url(index))).output().unwrap()
        });
        let mut requests = Vec::new();
        while !check.is_finished() {
            for &index in cluster.processes.keys() {
                if matches!(cluster.targets[index], "all" | "distributor") {
                    requests.push(scope.spawn(move || client::push(&cluster.url(index))));
                }
                if matches!(cluster.targets[index], "all" | "query-frontend") {
                    requests.push(scope.spawn(move || client::query(&cluster.url(index))));
                }
            }
            wait(1);
        }
        let results: Vec<_> = requests.into_iter().map(|request| request.join().unwrap()).collect();
        (check.join().unwrap(), results)
    });
    let answer: Value = serde_json::from_slice(&output.stdout).unwrap();
    let failed_count = results.iter().filter(|has_worked| !**has_worked).count();
    let summary = format!(
        "{situation}: {failed_count} of {} failed; {} {}",
        results.len(),
        answer["verdict"],
        answer["headline"]
    );
    let _ = writeln!(std::io::stderr(), "{summary}");
    assert!(
        if failed_count == 0 { answer["verdict"] != "act" } else { !output.status.success() },
        "{summary}"
    );
    (answer, failed_count == 0)
}

/// Starts these processes again, and expects the cluster to become healthy.
fn recover(cluster: &mut Cluster, indices: &[usize], situation: &str) {
    indices.iter().for_each(|index| cluster.spawn(*index, &[]));
    cluster.wait_until_ready();
    let is_healthy = |_| {
        wait(15);
        let (answer, works) = referee(cluster, situation);
        works && matches!(answer["verdict"].as_str(), Some("healthy" | "harmless"))
    };
    assert!((0..4).any(is_healthy), "{situation}");
}

#[test]
fn one_process_with_one_copy_is_healthy() {
    recover(&mut Cluster::start(&["all"], 1, false), &[], "one process");
}

#[test]
fn one_process_lacks_a_quorum_for_three_copies() {
    let cluster = Cluster::start(&["all"], 3, false);
    assert_eq!(referee(&cluster, "one process, factor 3").0["verdict"], "act");
}

#[test]
fn processes_are_killed_one_after_the_other() {
    let mut cluster = Cluster::start(&["all"; 3], 3, false);
    recover(&mut cluster, &[], "three processes");
    for index in [1, 2] {
        cluster.stop(index, "KILL");
        referee(&cluster, &format!("{index} just killed"));
        wait(UNTIL_UNHEALTHY);
        referee(&cluster, &format!("{index} unhealthy"));
    }
    recover(&mut cluster, &[1, 2], "both back");
}

#[test]
fn a_process_hangs_and_then_has_another_cluster_label() {
    let mut cluster = Cluster::start(&["all"; 3], 3, false);
    cluster.signal(2, "STOP");
    referee(&cluster, "just hung");
    wait(UNTIL_UNHEALTHY);
    referee(&cluster, "hung and unhealthy");
    cluster.signal(2, "CONT");
    recover(&mut cluster, &[], "resumed");
    cluster.stop(2, "TERM");
    cluster.spawn(2, &["-memberlist.cluster-label=other"]);
    wait(30);
    referee(&cluster, "another label");
    cluster.stop(2, "KILL");
    recover(&mut cluster, &[2], "same label");
}

#[test]
fn a_zone_is_lost_and_then_an_ingester_of_another() {
    let targets = [&["ingester"; 3][..], &MICROSERVICES].concat();
    let mut cluster = Cluster::start(&targets, 3, true);
    recover(&mut cluster, &[], "three zones");
    cluster.stop(2, "KILL");
    cluster.stop(5, "KILL");
    wait(UNTIL_UNHEALTHY);
    assert!(referee(&cluster, "zone lost").1);
    cluster.stop(1, "KILL");
    assert!(!referee(&cluster, "zone and one more lost").1);
    recover(&mut cluster, &[1, 2, 5], "zones back");
}

#[test]
fn the_querier_and_then_the_scheduler_go_away() {
    let mut cluster = Cluster::start(&MICROSERVICES, 3, false);
    for index in [4, 6] {
        cluster.stop(index, "KILL");
        wait(10);
        assert!(!referee(&cluster, &format!("no {}", MICROSERVICES[index])).1);
        recover(&mut cluster, &[index], &format!("{} back", MICROSERVICES[index]));
    }
}

#[test]
fn forgetting_ingesters_that_are_gone_for_good_ends_the_outage() {
    let mut cluster = Cluster::start(&[&MICROSERVICES[..], &["ingester"; 2]].concat(), 3, false);
    cluster.stop(7, "KILL");
    cluster.stop(8, "KILL");
    wait(UNTIL_UNHEALTHY);
    let (answer, works) = referee(&cluster, "two of five gone");
    assert!(
        !works && answer["findings"].as_array().unwrap().iter().any(|finding| finding["key"] == "forget")
    );
    for index in [7, 8] {
        client::agent().post(cluster.url(3) + "/ring").send_form([("forget", cluster.name(index))]).unwrap();
    }
    cluster.targets.truncate(7);
    recover(&mut cluster, &[], "forgotten");
}

#[test]
fn the_steps_of_what_if_remove_ingesters_without_a_failure() {
    let mut cluster = Cluster::start(&[&MICROSERVICES[..], &["ingester"; 2]].concat(), 3, false);
    recover(&mut cluster, &[], "five ingesters");
    for (index, path) in
        [(8, "prepare_shutdown"), (7, "shutdown?flush=true&delete_ring_tokens=true&terminate=false")]
    {
        client::agent().post(format!("{}/ingester/{path}", cluster.url(index))).send_empty().unwrap();
        cluster.signal(index, "TERM");
        assert!(referee(&cluster, &format!("ingester {index} leaves")).1);
        cluster.processes.remove(&index).unwrap().wait().unwrap();
        cluster.targets.pop();
    }
    recover(&mut cluster, &[], "scaled down");
}
