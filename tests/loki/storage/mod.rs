//! Follows the routes off a pod's disk from their printed text alone, with Helm and an S3 server.

mod bucket;
mod release;
mod values;

use release::Release;
use ringside_engine::base::time::WallTime;
use ringside_testing::printed_steps;
use ringside_whatif::WhatIfQuery;
use ringside_whatif::cluster::reading::{ClusterReading, set_time};
use ringside_whatif::compare::comparison_steps;
use values::Values;

const TO_BUCKET: &str = "after_storage=object-store";
const TO_THREE: &str =
    "after_storage=object-store&after_volumes=on&after_ingesters=3&after_replication_factor=3";

#[allow(clippy::print_stdout, reason = "the manual quotes these results")]
fn assert_every_line_is_kept(name: &str, values: Values, change: &str) {
    let mut query = WhatIfQuery::from_link(&format!("compare.html?{change}")).unwrap();
    let files = values.files();
    let files: Vec<_> = files.iter().map(|(name, text)| (*name, &**text)).collect();
    ClusterReading::of_files(&files).unwrap().apply(&mut query, &[]).unwrap();
    set_time(&mut query, WallTime::from_unix_secs(release::unix_time().as_secs() as i64));
    let text = comparison_steps(&query);
    assert!(text.contains("applied the edits"), "{text}");
    let mut release = Release::install(name, values);

    printed_steps::parse(&text).iter().for_each(|step| release.follow(step));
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
fn one_container_sends_its_new_logs_to_a_bucket() {
    assert_every_line_is_kept("plain-to-bucket", Values::of_one_container(), TO_BUCKET);
}

#[test]
fn one_pod_with_a_volume_becomes_three_on_grafanas_chart() {
    assert_every_line_is_kept("volume-grafana", Values::of_one_pod("7.3.0", true), TO_THREE);
}

#[test]
fn one_pod_with_a_volume_becomes_three_on_the_communitys_chart() {
    assert_every_line_is_kept("volume-community", Values::of_one_pod("18.11.0", true), TO_THREE);
}

#[test]
fn one_pod_with_an_empty_dir_becomes_three() {
    assert_every_line_is_kept("empty-dir-to-three", Values::of_one_pod("7.3.0", false), TO_THREE);
}

#[test]
fn one_pod_with_an_empty_dir_gets_a_volume() {
    assert_every_line_is_kept(
        "empty-dir-to-volume",
        Values::of_one_pod("18.11.0", false),
        "after_volumes=on",
    );
}
