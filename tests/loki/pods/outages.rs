//! Pods that are lost, hung, missing or alone. Where a printed step has no command, the test does what it says.

use super::chart::{MICROSERVICES, SIMPLE_SCALABLE};
use super::installation::Loki;
use crate::{UNTIL_UNHEALTHY, wait};

#[test]
fn a_fresh_install_with_one_backend_becomes_healthy_by_itself() {
    let loki = Loki::install("fresh", &SIMPLE_SCALABLE);
    wait(10);
    let first = loki.check("just installed");
    loki.expect_recovery("one backend");
    assert_ne!(first.verdict, "ACT NOW");
}

#[test]
fn a_clean_rollout_is_no_reason_to_act() {
    let loki = Loki::start("rollout", &SIMPLE_SCALABLE);
    // Otherwise, pushes to the restarting pod fail.
    loki.kubectl(r#"patch service loki-write --patch {"spec":{"publishNotReadyAddresses":false}}"#);
    loki.expect_recovery("before");
    loki.roll_out("statefulset/loki-write", &[]);
    for round in 1..=20 {
        assert_ne!(loki.check(&format!("rolling {round}")).verdict, "ACT NOW");
    }
    loki.expect_recovery("after");
}

#[test]
fn queries_fail_without_a_backend_and_without_read_pods() {
    let loki = Loki::start("missing", &SIMPLE_SCALABLE);
    for (workload, component) in
        [("statefulset/loki-backend", "scheduler"), ("deployment/loki-read", "querier")]
    {
        loki.kubectl(&format!("scale {workload} --replicas 0"));
        loki.wait_for_rollout();
        wait(20);
        assert!(!loki.diagnose(&format!("no {component}"), &[component]).works);
        loki.kubectl(&format!("scale {workload} --replicas 1"));
        loki.expect_recovery(&format!("{component} back"));
    }
}

#[test]
fn a_rollout_with_a_wrong_join_name_is_fixed_by_the_name_that_worked() {
    let loki = Loki::start("join", &SIMPLE_SCALABLE);
    // A cluster that has just started gets Wait, whatever its join list.
    wait(90);
    loki.roll_out("statefulset/loki-write", &[("loki-memberlist.join.", "loki-memberlist.logging.")]);
    wait(20);
    loki.check("rollout begun");
    wait(30);
    loki.diagnose("rollout under way", &["loki-memberlist.join.svc.cluster.local"]);
    loki.wait_for_rollout();
    loki.check("rollout done");
    loki.roll_out("statefulset/loki-write", &[]);
    loki.expect_recovery("name corrected");
}

#[test]
fn two_write_pods_run_out_of_memory_and_are_replaced() {
    let loki = Loki::start("memory", &SIMPLE_SCALABLE);
    for name in ["loki-write-2", "loki-write-1"] {
        loki.each_pod(&[name], |pod| pod.is_out_of_memory = true);
        wait(50);
        assert!(!loki.diagnose(&format!("{name} killed"), &[name]).works);
    }
    // kubectl can mistake a replacement for the pod that it waits for.
    loki.kubectl("delete pod --wait=false loki-write-1 loki-write-2");
    loki.expect_recovery("replaced");
    loki.check_as_viewer("replaced");
}

#[test]
fn a_hung_write_pod_gets_pushes_while_its_service_publishes_it() {
    let loki = Loki::start("hung", &SIMPLE_SCALABLE);
    loki.each_pod(&["loki-write-1"], |pod| pod.signal("STOP"));
    wait(80);
    let published = loki.check("published");
    loki.referee.expect_words(&published, "loki-write-1");
    loki.kubectl(r#"patch service loki-write --patch {"spec":{"publishNotReadyAddresses":false}}"#);
    wait(15);
    assert!(!published.works && loki.check("not published").works);
    loki.referee.follow(&published);
    loki.kubectl("delete pod loki-write-1");
    loki.expect_recovery("deleted");
}

#[test]
fn the_printed_commands_forget_write_pods_that_were_scaled_away() {
    let loki = Loki::install("forget", &SIMPLE_SCALABLE);
    loki.kubectl("scale statefulset/loki-write --replicas 5");
    loki.expect_recovery("five write pods");
    loki.each_pod(&["loki-write-3", "loki-write-4"], |pod| pod.signal("KILL"));
    loki.kubectl("scale statefulset/loki-write --replicas 3");
    wait(UNTIL_UNHEALTHY);
    loki.check_as_viewer("scaled away");
    assert!(!loki.diagnose("scaled away", &["forget=loki-write-3", "forget=loki-write-4"]).works);
    loki.expect_recovery("forgotten");
}

#[test]
fn microservices_survive_the_loss_of_one_zone_but_not_of_two() {
    let loki = Loki::start("zones", &MICROSERVICES);
    loki.expect_recovery("three zones");
    for (zone, works) in [("zone-c", true), ("zone-b", false)] {
        loki.each_pod(&[&format!("loki-ingester-{zone}")], |pod| pod.is_out_of_memory = true);
        wait(50);
        assert_eq!(loki.diagnose(&format!("{zone} lost"), &[zone]).works, works);
    }
    loki.kubectl("delete pod --wait=false loki-ingester-zone-b-0 loki-ingester-zone-c-0");
    loki.expect_recovery("zones back");
}
