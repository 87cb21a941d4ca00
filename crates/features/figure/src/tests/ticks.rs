//! A tick needs proof.

use ringside_draw::sheet::Tone::{Fails, NoSpare, Warns, Works};

use super::stories::{ONE_POD, THREE_PODS, draw, tell, tones};

#[test]
fn a_folder_that_ends_with_its_pod_loses_its_logs_however_that_is_spelled() {
    for lines in [
        "volumes: off",
        "chunk-lifetime: pod",
        "wal-lifetime: process",
        "platform: compose\nunmounted: chunks",
    ] {
        assert_eq!(
            tones(&format!("{ONE_POD}{lines}\nstep: x\ndo: roll out\nwait: 3m"))[0][2],
            Fails,
            "{lines}"
        );
    }
}

#[test]
fn lines_that_conflict_get_no_tick() {
    assert_eq!(tones(&format!("{ONE_POD}volumes: on\nwal-lifetime: pod\nstep: All is up"))[0][2], Warns);
}

#[test]
fn lines_that_were_refused_are_only_safe_if_clients_retry() {
    assert!(
        draw(&format!("{ONE_POD}step: x\ndo: roll out\nwait: 3m")).contains("if clients retry for about 1")
    );
}

#[test]
fn an_outage_with_a_time_label_may_have_outlasted_the_clients() {
    let steps = "step: a\nwhen: Days 1 to 7\ndo: kill loki-0\nwait: 1m\nstep: b\nwhen: Day 8\ndo: start loki-0\nwait: 2m";

    assert_eq!(tones(&format!("{ONE_POD}{steps}"))[1][2], Warns);
}

#[test]
fn a_fault_that_is_only_half_simulated_warns_of_the_requests_that_it_can_fail() {
    for (lines, action, may_fail) in [
        (ONE_POD, "set the clock of loki-0 15m behind", [true, false]),
        (ONE_POD, "set the clock of loki-0 5m behind", [false, false]),
        (THREE_PODS, "stop DNS", [true, true]),
        ("mode: simple-scalable\nbackend: 1\n", "cut loki-backend-0", [false, true]),
        (
            "mode: simple-scalable\nbackend: 1\ngateway: 2\nunready-pods: off\n",
            "drain the nodes",
            [false, true],
        ),
    ] {
        let tones = &tones(&format!("{lines}step: x\ndo: {action}\nwait: 1m"))[0];

        assert_eq!([tones[0], tones[1]].map(|tone| tone == Warns), may_fail, "{action}");
    }
}

#[test]
fn a_step_that_begins_without_the_object_store_says_how_long_that_lasted() {
    let steps = "step: a\ndo: stop the object store\nwait: 30s\nstep: b\nwait: 2m\ndo: start the object store\nwait: 30s";

    assert_eq!(tones(&format!("{THREE_PODS}{steps}"))[1], [Works, Warns, Warns]);
}

#[test]
fn a_hung_pod_recovers_when_it_is_restarted() {
    let steps = "step: a\ndo: pause loki-0\nwait: 20s\nstep: b\ndo: restart loki-0\nwait: 3m";

    assert_eq!(tones(&format!("{ONE_POD}{steps}"))[1][..2], [NoSpare; 2]);
}

#[test]
fn a_restart_keeps_a_container_but_not_a_pod() {
    let lines = |platform| {
        tones(&format!("{ONE_POD}platform: {platform}\nvolumes: off\nstep: x\ndo: restart loki-0\nwait: 2m"))
            [0][2]
    };

    assert_eq!(["compose", "helm"].map(lines), [Works, Fails]);
}

#[test]
fn a_lost_machine_takes_all_its_containers() {
    let steps = "step: x\ndo: lose loki-0; lose the disk of loki-0\nwait: 30s";

    assert_eq!(tones(&format!("mode: single-binary\nplatform: compose\n{steps}"))[0], [Fails; 3]);
}

#[test]
fn a_client_without_any_loki_is_refused() {
    let story = tell(&format!("{ONE_POD}step: x\ndo: kill loki-0\nwait: 30s")).unwrap();

    assert_eq!(story.panels[0].shown.errors[0].text, "connect: connection refused");
}

#[test]
fn services_of_which_nothing_is_known_are_the_worse_ones_as_in_the_table() {
    let pushes = |lines| {
        tones(&format!("mode: simple-scalable\n{lines}step: x\ndo: kill loki-write-0\nwait: 30s"))[0][0]
    };

    assert_eq!(["", "unready-pods: on\n", "unready-pods: off\n"].map(pushes), [Warns, Warns, NoSpare]);
}
