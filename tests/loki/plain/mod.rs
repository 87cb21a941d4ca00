//! Plain processes, checked by their addresses.

mod cluster;
pub(crate) mod processes;

use cluster::Cluster;

use crate::{UNTIL_UNHEALTHY, client, wait};

const MICROSERVICES: [&str; 7] =
    ["ingester", "ingester", "ingester", "distributor", "querier", "query-frontend", "query-scheduler"];

#[test]
fn one_process_with_one_copy_is_healthy() {
    Cluster::start("plain-one-copy", &["all"], 1, false).recover(&[], "one process");
}

#[test]
fn one_process_lacks_a_quorum_for_three_copies() {
    let cluster = Cluster::start("plain-no-quorum", &["all"], 3, false);
    assert_eq!(cluster.check("one process, factor 3").verdict, "ACT NOW");
}

#[test]
fn processes_are_killed_one_after_the_other() {
    let mut cluster = Cluster::start("plain-killed", &["all"; 3], 3, false);
    cluster.recover(&[], "three processes");
    for index in [1, 2] {
        cluster.stop(index, "KILL");
        cluster.check(&format!("{index} just killed"));
        wait(UNTIL_UNHEALTHY);
        cluster.check(&format!("{index} unhealthy"));
    }
    cluster.recover(&[1, 2], "both back");
}

#[test]
fn a_process_hangs_and_then_has_another_cluster_label() {
    let mut cluster = Cluster::start("plain-hung", &["all"; 3], 3, false);
    cluster.processes.signal(2, "STOP");
    cluster.check("just hung");
    wait(UNTIL_UNHEALTHY);
    cluster.check("hung and unhealthy");
    cluster.processes.signal(2, "CONT");
    cluster.recover(&[], "resumed");
    cluster.stop(2, "TERM");
    cluster.spawn(2, &["-memberlist.cluster-label=other"]);
    wait(30);
    cluster.check("another label");
    cluster.stop(2, "KILL");
    cluster.recover(&[2], "same label");
}

#[test]
fn a_zone_is_lost_and_then_an_ingester_of_another() {
    let targets = [&["ingester"; 3][..], &MICROSERVICES].concat();
    let mut cluster = Cluster::start("plain-zones", &targets, 3, true);
    cluster.recover(&[], "three zones");
    cluster.stop(2, "KILL");
    cluster.stop(5, "KILL");
    wait(UNTIL_UNHEALTHY);
    assert!(cluster.check("zone lost").works);
    cluster.stop(1, "KILL");
    assert!(!cluster.check("zone and one more lost").works);
    cluster.recover(&[1, 2, 5], "zones back");
}

#[test]
fn the_querier_and_then_the_scheduler_go_away() {
    let mut cluster = Cluster::start("plain-no-querier", &MICROSERVICES, 3, false);
    for index in [4, 6] {
        cluster.stop(index, "KILL");
        wait(10);
        assert!(!cluster.check(&format!("no {}", MICROSERVICES[index])).works);
        cluster.recover(&[index], &format!("{} back", MICROSERVICES[index]));
    }
}

#[test]
fn forgetting_ingesters_that_are_gone_for_good_ends_the_outage() {
    let mut cluster =
        Cluster::start("plain-forget", &[&MICROSERVICES[..], &["ingester"; 2]].concat(), 3, false);
    cluster.stop(7, "KILL");
    cluster.stop(8, "KILL");
    wait(UNTIL_UNHEALTHY);
    let report = cluster.check("two of five gone");
    assert!(!report.works && report.text.contains("Forget the entries"));
    // This is what the button on /ring sends.
    for index in [7, 8] {
        client::agent()
            .post(cluster.processes.url(3) + "/ring")
            .send_form([("forget", cluster.processes.name(index))])
            .unwrap();
    }
    cluster.processes.targets.truncate(7);
    cluster.recover(&[], "forgotten");
}

#[test]
fn the_steps_of_what_if_remove_ingesters_without_a_failure() {
    let mut cluster =
        Cluster::start("plain-what-if", &[&MICROSERVICES[..], &["ingester"; 2]].concat(), 3, false);
    cluster.recover(&[], "five ingesters");
    for (index, path) in
        [(8, "prepare_shutdown"), (7, "shutdown?flush=true&delete_ring_tokens=true&terminate=false")]
    {
        client::agent()
            .post(format!("{}/ingester/{path}", cluster.processes.url(index)))
            .send_empty()
            .unwrap();
        cluster.processes.signal(index, "TERM");
        assert!(cluster.check(&format!("ingester {index} leaves")).works);
        cluster.processes.children.remove(&index).unwrap().wait().unwrap();
        cluster.processes.targets.pop();
    }
    cluster.recover(&[], "scaled down");
}

#[test]
fn a_process_with_a_wrong_join_list_fails_the_requests_that_reach_it() {
    let mut cluster = Cluster::start("plain-wrong-join", &["all"; 3], 3, false);
    cluster.stop(2, "TERM");
    cluster.processes.join_port = 7947;
    // At its usual port, the others would find it when they rejoin.
    cluster.spawn(2, &["-memberlist.bind-port=7948", "-memberlist.advertise-port=7948"]);
    wait(40);
    let report = cluster.check("alone");
    assert!(!report.works);
    cluster.referee.follow(&report);
    cluster.stop(2, "KILL");
    cluster.processes.join_port = 7946;
    cluster.recover(&[2], "join list corrected");
}
