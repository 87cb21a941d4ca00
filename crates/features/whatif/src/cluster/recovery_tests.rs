//! Who brings a dead Loki back, from the files to the outcomes.

use ringside_change::event::Event;
use ringside_change::outcome::LineOutcome;
use ringside_cluster::facts::{Recovery, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_draw::timeline::LineLevel;
use ringside_figure::block::{FigureBlock, described};

use super::agreement_tests::{fixture, run_in_simulate};
use super::reading::ClusterReading;
use crate::WhatIfQuery;
use crate::survives::report::SurvivalReport;

fn read(text: &str) -> ClusterReading {
    ClusterReading::of_files(&[("loki.yaml", text)]).unwrap()
}

fn shape(text: &str) -> ClusterShape {
    ClusterShape::settle(&read(text).facts.unwrap())
}

fn compose(line: &str) -> String {
    format!("services:\n  loki:\n    image: grafana/loki:3.5.3\n    {line}\n")
}

fn deployment() -> String {
    fixture("manifests.yaml")
        .replace("StatefulSet", "Deployment")
        .replace("persistentVolumeClaim: {claimName: loki}", "emptyDir: {}")
}

#[test]
fn each_restart_policy_is_read_and_a_variable_is_unknown() {
    for (line, expected) in [
        ("", Some(Recovery::ByHand)),
        ("restart: 'no'", Some(Recovery::ByHand)),
        ("restart: on-failure:3", Some(Recovery::AfterCrash)),
        ("restart: unless-stopped", Some(Recovery::InPlace)),
        ("deploy: {restart_policy: {condition: any}}", Some(Recovery::InPlace)),
        ("restart: ${POLICY}", None),
    ] {
        assert_eq!(read(&compose(line)).facts.unwrap().recovery.known(), expected, "{line}");
    }
}

#[test]
fn a_deployment_overlaps_its_pods_in_a_rolling_upgrade_but_not_in_a_drain() {
    let rolling = shape(&deployment());
    let upgrade = Event::Upgrade.judge(rolling).unwrap();
    assert!(!upgrade.outcome.has_failures() && upgrade.outcome.loses_lines());
    assert!(upgrade.to_drain().is_none());
    assert!(Event::Drain.judge(rolling).unwrap().outcome.has_failures());

    let recreating = shape(&deployment().replace("replicas: 1", "strategy: {type: Recreate}"));
    assert!(Event::Upgrade.judge(recreating).unwrap().outcome.has_failures());
}

#[test]
fn a_block_keeps_the_recovery_and_simulate_names_it() {
    for (text, words) in [(deployment(), "Your Deployment"), (compose(""), "until you start it")] {
        let lines = described::write_lines(&read(&text).to_query_string(), None).unwrap();
        let cluster = described::read_cluster(&FigureBlock::parse(&lines).unwrap()).unwrap();
        assert_eq!(cluster.recovery.known(), Some(shape(&text).recovery));
        assert!(run_in_simulate(&text).about.contains(words));
    }
}

#[test]
fn the_table_asks_for_an_unknown_restart_policy() {
    let mut query = WhatIfQuery::new("survives").unwrap();
    read(&compose("restart: ${POLICY}")).apply(&mut query, &[]).unwrap();
    let question = SurvivalReport::of(&query).unwrap().open_question().unwrap();
    assert_eq!(Vec::from_iter(question.outcomes.into_iter().map(|it| it.value)), ["by-hand", "in-place"]);
}

#[test]
fn under_kubernetes_a_crash_deletes_what_is_on_no_mount() {
    for (mount, expected) in [
        ("/data", LineOutcome::Safe),
        ("/data/chunks", LineOutcome::UnflushedLost),
        ("/srv", LineOutcome::AllLost),
    ] {
        let shape = shape(&deployment().replace("mountPath: /data", &format!("mountPath: {mount}")));
        let lines = |shape| Event::Crash { pods: 1 }.judge(shape).unwrap().outcome.lines;

        assert_eq!(lines(shape), expected, "{mount}");
        assert_eq!(lines(shape.with_volumes(true).with_storage(Storage::Filesystem)), LineOutcome::Safe);
    }
}

#[test]
fn the_lane_of_such_a_crash_ends_with_the_loss() {
    let shape = shape(&deployment().replace("mountPath: /data", "mountPath: /srv"));
    let lanes = Event::Crash { pods: 1 }.judge(shape).unwrap().recorded.lanes;

    assert_eq!(lanes.lines.spans(lanes.end).last().unwrap().1.level, LineLevel::Lost);
}
