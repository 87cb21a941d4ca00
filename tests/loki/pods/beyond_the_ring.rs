//! Faults in storage, limits, the network and the configuration, during which every ingester keeps running.

use std::fs;

use super::chart::{MICROSERVICES, Mode, SIMPLE_SCALABLE};
use super::installation::Loki;
use crate::client::agent;
use crate::{UNTIL_UNHEALTHY, wait};

const TWO_WRITE_PODS: [&str; 2] = ["loki-write-1", "loki-write-2"];

/// Rolls out a bad configuration, and then the earlier one.
fn misconfigure(
    namespace: &'static str,
    mode: &Mode,
    workload: &str,
    edits: &[(&str, &str)],
    cause: &[&str],
) {
    let loki = Loki::start(namespace, mode);
    loki.roll_out(workload, edits);
    wait(75);
    loki.diagnose("fault", cause);
    loki.roll_out(workload, &[]);
    loki.expect_recovery("repaired");
}

/// Runs one script in some pods to break them, and another to repair them.
fn disturb(namespace: &'static str, pods: &[&str], [fault, repair]: [&str; 2], cause: &[&str]) {
    let loki = Loki::start(namespace, &SIMPLE_SCALABLE);
    loki.each_pod(pods, |pod| pod.exec(fault));
    wait(UNTIL_UNHEALTHY + 10);
    loki.diagnose("fault", cause);
    loki.each_pod(pods, |pod| pod.exec(repair));
    loki.expect_recovery("repaired");
}

#[test]
fn the_storage_takes_no_chunks() {
    let loki = Loki::start("bucket", &SIMPLE_SCALABLE);
    wait(30);
    // A file is in the way of the tenant's folder.
    let tenant = loki.referee.folder.join("storage/chunks/fake");
    fs::write(&tenant, "").unwrap();
    loki.each_pod(&["loki-write"], |pod| {
        agent().post(format!("http://{}:3100/flush", pod.ip)).send_empty().unwrap();
    });
    wait(45);
    loki.referee.do_flushes_fail.set(true);
    loki.diagnose("fault", &["flush", "Don’t restart"]);
    fs::remove_file(tenant).unwrap();
    // The next attempt can be a minute away.
    wait(60);
    loki.referee.do_flushes_fail.set(false);
    loki.expect_recovery("repaired");
}

#[test]
fn the_only_querier_hangs() {
    let loki = Loki::start("frozen", &MICROSERVICES);
    loki.each_pod(&["loki-querier"], |pod| pod.signal("STOP"));
    wait(60);
    loki.diagnose("fault", &["loki-querier"]);
    loki.kubectl("delete pod --selector name=loki-querier");
    loki.expect_recovery("repaired");
}

#[test]
fn a_rate_limit_rejects_some_pushes() {
    let edits = [("rate_mb: 4", "rate_mb: 0.0001"), ("size_mb: 6", "size_mb: 0.001")];
    misconfigure("rate", &MICROSERVICES, "deployment/loki-distributor", &edits, &["limit"]);
}

#[test]
fn the_read_pod_gets_another_cluster_label() {
    let edits = [("memberlist:\n", "memberlist:\n  cluster_label: other\n")];
    misconfigure("label", &SIMPLE_SCALABLE, "deployment/loki-read", &edits, &["cluster_label"]);
}

#[test]
fn a_misspelled_key_crashes_the_new_querier_while_the_old_one_works() {
    let edits = [("query_timeout", "query_timout")];
    misconfigure("typo", &MICROSERVICES, "deployment/loki-querier", &edits, &["loki-querier"]);
}

#[test]
fn the_querier_gets_a_wrong_address_for_the_scheduler() {
    let edits = [("worker:\n  scheduler_address: loki-query-", "worker:\n  scheduler_address: loki-")];
    misconfigure("address", &MICROSERVICES, "deployment/loki-querier", &edits, &["scheduler"]);
}

#[test]
fn the_grpc_port_of_two_write_pods_is_blocked() {
    let scripts = ["ip rule add pref 1 sport 9095 blackhole", "ip rule delete pref 1"];
    disturb("grpc", &TWO_WRITE_PODS, scripts, &TWO_WRITE_PODS);
}

#[test]
fn the_gossip_port_of_one_write_pod_is_blocked() {
    let scripts = [
        "ip rule add pref 1 sport 7946 blackhole; ip rule add pref 2 dport 7946 blackhole",
        "ip rule delete pref 1; ip rule delete pref 2",
    ];
    disturb("gossip", &["loki-write-2"], scripts, &["loki-write-2"]);
}

#[test]
fn the_wal_disks_of_two_write_pods_fill_up() {
    disturb("wal", &TWO_WRITE_PODS, ["fallocate -l 30M /srv/wal/filler", "rm /srv/wal/filler"], &["disk"]);
}

#[test]
fn the_service_for_pushes_selects_no_pod() {
    let loki = Loki::start("selector", &SIMPLE_SCALABLE);
    loki.kubectl("set selector service loki-write app.kubernetes.io/component=writer");
    wait(60);
    loki.diagnose("fault", &["Service"]);
    loki.kubectl("set selector service loki-write app.kubernetes.io/component=write");
    loki.expect_recovery("repaired");
}
