//! Follows the routes off a pod's disk as a reader would: with their keys, their commands, Helm and an S3 server.

mod bucket;
mod release;
mod values;

use release::Release;
use ringside::whatif::WhatIfQuery;
use ringside_whatif::compare::comparison_steps;
use values::Values;

const ONE_POD: &str = "mode=single-binary&ingesters=1&replication_factor=1&storage=filesystem";
const TO_THREE: &str =
    "after_storage=object-store&after_volumes=on&after_ingesters=3&after_replication_factor=3";

#[allow(clippy::print_stdout, reason = "the manual quotes these results")]
fn assert_every_line_is_kept(name: &str, values: Values, settings: &str) {
    let query = WhatIfQuery::from_link(&format!("compare.html?{ONE_POD}&{settings}")).unwrap();
    let steps = comparison_steps(&query).unwrap();
    assert!(!steps.is_empty());
    let mut release = Release::install(name, values);

    steps.iter().for_each(|step| release.follow(step));
    release.prepare_last_query();

    let count_missing =
        |release: &Release, pod| release.accepted.difference(&release.lines_from(pod)).count();
    let pod_count = release.pod_count();
    let mut missing: Vec<_> = (0..pod_count).map(|pod| count_missing(&release, pod)).collect();
    // Nothing may depend on the first pod's disk any more.
    release.stop(0);
    missing.extend((1..pod_count).map(|pod| count_missing(&release, pod)));
    println!("{name}: {} lines accepted, missing in each answer: {missing:?}", release.accepted.len());
    assert!(missing.iter().all(|count| *count == 0));
}

#[test]
fn one_pod_with_a_volume_becomes_three_on_grafanas_chart() {
    let settings = format!("chart=grafana&{TO_THREE}");
    assert_every_line_is_kept("volume-grafana", Values::of_one_pod("7.3.0", true), &settings);
}

#[test]
fn one_pod_with_a_volume_becomes_three_on_the_communitys_chart() {
    let settings = format!("chart=community&flush_on_shutdown=on&{TO_THREE}");
    assert_every_line_is_kept("volume-community", Values::of_one_pod("18.11.0", true), &settings);
}

#[test]
fn one_pod_with_an_empty_dir_becomes_three() {
    let settings = format!("chart=grafana&volumes=off&{TO_THREE}");
    assert_every_line_is_kept("empty-dir-to-three", Values::of_one_pod("7.3.0", false), &settings);
}

#[test]
fn one_pod_with_an_empty_dir_gets_a_volume() {
    let settings = "chart=community&flush_on_shutdown=on&volumes=off&after_volumes=on";
    assert_every_line_is_kept("empty-dir-to-volume", Values::of_one_pod("18.11.0", false), settings);
}
