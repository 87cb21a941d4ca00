use ringside_change::release::Release;
use ringside_change::route::step::{Action, Purpose};
use ringside_cluster::facts::LineHarm;
use ringside_survival::steps::obstacle::Obstacle;
use ringside_survival::steps::proposal::Proposal;
use ringside_survival::steps::step_text::StepText;
use ringside_testing::snapshots::assert_snapshots;
use ringside_testing::sweep;

use super::model::{Metric, Trend};
use super::{compare, comparison_document, comparison_steps};
use crate::WhatIfQuery;

const TO_THREE: &str =
    "after_storage=object-store&after_volumes=on&after_ingesters=3&after_replication_factor=3";

/// One single binary, unless `settings` say otherwise.
fn query(settings: &str) -> WhatIfQuery {
    WhatIfQuery::from_link(&format!(
        "compare.html?mode=single-binary&ingesters=1&replication_factor=1&{settings}"
    ))
    .unwrap()
}

fn in_every_deployment(change: &str) -> Vec<String> {
    let with_mode = |mode| {
        ["unknown", "grafana", "community", "retired"]
            .map(|chart| format!("mode={mode}&chart={chart}&{change}"))
    };
    ["distributed", "simple-scalable", "single-binary"].iter().flat_map(with_mode).collect()
}

fn moves_off_a_disk() -> Vec<String> {
    let mut changes = in_every_deployment("storage=filesystem&volumes=off&after_volumes=on");
    for storage in ["filesystem", "own-volume", "empty-dir"] {
        for now in ["volumes=on", "volumes=off", "ingesters=3&replication_factor=3"] {
            for after in ["after_storage=object-store", TO_THREE] {
                changes.extend(in_every_deployment(&format!("storage={storage}&{now}&{after}")));
            }
        }
    }
    changes
}

#[test]
fn each_usual_improvement_has_a_route_in_every_mode_and_chart() {
    let others = [
        "storage=object-store&volumes=off&after_volumes=on",
        "storage=object-store&volumes=off&after_flush_on_shutdown=on",
        "storage=object-store&volumes=off&after_ingesters=3&after_replication_factor=3",
        "storage=empty-dir&unready_pods=on&after_unready_pods=off",
        "ingesters=3&replication_factor=3&zones=3&after_how=zone-after-zone",
    ];
    for settings in others.into_iter().flat_map(in_every_deployment).chain(moves_off_a_disk()) {
        let Proposal { route, shapes, .. } = compare(&query(&settings)).proposal;

        assert!(!route.steps.is_empty(), "{settings}");
        assert_eq!(route.end(), Release::new(shapes[1].in_mode(route.start.shape.mode())), "{settings}");
    }
}

#[test]
fn a_move_off_a_disk_loses_no_accepted_line_and_its_summary_points_to_the_steps() {
    let moves = moves_off_a_disk();
    for seed in sweep::seeds(6, moves.len() as u64) {
        let settings = &moves[seed as usize * 37 % moves.len()];
        let comparison = compare(&query(settings));
        let harm = comparison.route.harm().unwrap();

        assert!(
            harm.lines < LineHarm::Unknown && !harm.hidden.unwrap_or_default().is_lasting,
            "{settings}: {harm:?}"
        );
        assert!(
            comparison.route.copies_chunks() && comparison.detail().contains("Follow the steps"),
            "{settings}"
        );
    }
}

#[test]
fn a_storage_that_is_unknown_or_another_disk_gets_no_steps() {
    for (settings, obstacle) in [
        ("after_storage=object-store&after_ingesters=3", Obstacle::UnknownStorage),
        ("storage=filesystem&after_storage=unknown&after_ingesters=3", Obstacle::ChunksNotShared),
        ("storage=filesystem&volumes=off&after_volumes=on&after_ingesters=3", Obstacle::ChunksNotShared),
        ("storage=empty-dir&volumes=off&after_volumes=on", Obstacle::ChunksInPod),
        ("storage=object-store&after_storage=filesystem", Obstacle::OtherDisk),
    ] {
        assert_eq!(compare(&query(settings)).obstacle, Some(obstacle), "{settings}");
    }
}

#[test]
fn unready_pods_are_skipped_before_a_restart_unless_they_already_are() {
    let restart = |services: &str| {
        compare(&query(&format!("chart=community&ingesters=3&after_heartbeat_timeout=120&{services}")))
    };
    for (services, needs_preparation) in [("", true), ("unready_pods=on", true), ("unready_pods=off", false)]
    {
        assert_eq!(restart(services).needs_ready_pods_only(), needs_preparation, "{services}");
    }

    let changed = restart("after_unready_pods=off");
    assert_eq!(changed.route.steps[0].action, Action::Upgrade(Purpose::SetServices));
    assert_eq!(changed.row(Metric::UnreadyPods).unwrap().trend, Trend::Better);
    assert!(!changed.needs_ready_pods_only());
}

#[test]
fn moves_match_their_snapshots() {
    let cases = [
        ("volume-to-three", format!("chart=grafana&storage=filesystem&{TO_THREE}")),
        ("loki-stack-to-three", format!("chart=retired&storage=filesystem&volumes=off&{TO_THREE}")),
        ("empty-dir-to-volume", "chart=community&storage=filesystem&volumes=off&after_volumes=on".into()),
    ];
    let markdown =
        cases.map(|(name, settings)| (name, comparison_document(&query(&settings)).unwrap().to_markdown()));
    assert_snapshots("whatif/storage", markdown);
}

#[test]
fn no_summary_asks_for_a_change_before_an_empty_dir_is_copied() {
    let comparison = compare(&query(&format!("storage=filesystem&volumes=off&streams=9000&{TO_THREE}")));

    assert!(!comparison.detail().contains("stream limit"), "{}", comparison.detail());
}

fn steps(settings: &str) -> Vec<StepText> {
    compare(&query(settings)).step_texts()
}

fn find_step(settings: &str, title: &str) -> StepText {
    steps(settings).into_iter().find(|step| step.title == title).unwrap()
}

/// Together, they have every action that moves logs.
fn routes_that_move_logs() -> Vec<String> {
    let others = [
        "mode=distributed&ingesters=6&replication_factor=3&after_ingesters=4",
        "mode=distributed&ingesters=6&replication_factor=3&after_zones=3",
        "mode=distributed&ingesters=3&replication_factor=3&volumes=off&after_volumes=on",
        "storage=object-store&after_ingesters=3&after_replication_factor=3",
        "storage=object-store&chart=grafana&volumes=off&after_flush_on_shutdown=on",
        "storage=object-store&chart=retired&volumes=off&after_volumes=on",
    ];
    others.map(String::from).into_iter().chain(moves_off_a_disk()).collect()
}

#[test]
fn every_route_begins_by_pinning_the_chart_version() {
    let only_services = "storage=filesystem&volumes=off&unready_pods=on&after_unready_pods=off";
    for settings in routes_that_move_logs().into_iter().chain([only_services.into()]) {
        let first = steps(&settings).swap_remove(0).reason;

        assert!(
            ["`--version`", "Flux", "Argo CD"].iter().all(|it| first.contains(it)),
            "{settings}: {first}"
        );
    }
}

#[test]
fn no_upgrade_comes_before_the_copy_of_an_empty_dir() {
    for chart in ["unknown", "grafana", "community", "retired"] {
        for disk in ["storage=filesystem&volumes=off", "storage=empty-dir&volumes=on"] {
            for services in ["", "unready_pods=on&after_unready_pods=off"] {
                let settings = format!("chart={chart}&{disk}&{services}&{TO_THREE}");
                let comparison = compare(&query(&settings));

                assert_eq!(comparison.route.steps[0].action, Action::Halt, "{settings}");
                assert!(!comparison.needs_ready_pods_only(), "{settings}");
                assert_eq!(comparison.describe_claims(), None, "{settings}");
            }
        }
    }
}

#[test]
fn the_step_that_stops_the_clients_names_those_that_do_not_catch_up() {
    let text = find_step("storage=filesystem&volumes=off&after_volumes=on", "Stop and flush").to_markdown(0);

    assert!(
        ["position", "OpenTelemetry Collector", "Fluent Bit"].iter().all(|it| text.contains(it)),
        "{text}"
    );
}

#[test]
fn every_route_to_a_bucket_has_the_keys_for_a_store_outside_aws() {
    for settings in moves_off_a_disk().iter().filter(|it| it.contains("after_storage=object-store")) {
        let keys = comparison_steps(&query(settings)).to_lowercase();

        assert!(keys.contains("endpoint: ") && keys.contains("s3forcepathstyle: true"), "{settings}: {keys}");
    }
}

/// Links carry no folders, so the steps can't know which one the values name.
#[test]
fn no_key_or_command_assumes_the_folder_of_the_chunks() {
    for settings in moves_off_a_disk() {
        for step in steps(&settings) {
            let printed = format!("{:?}", step.pastes);

            assert!(!printed.contains("/loki/chunks"), "{settings}: {printed}");
        }
    }
}

#[test]
fn the_copy_only_makes_links_for_the_chunks_of_old_schemas() {
    let commands = find_step(&format!("storage=filesystem&{TO_THREE}"), "Copy old logs").to_markdown(0);

    assert!(commands.contains("find . -maxdepth 1 ") && commands.contains("file,base64decode"), "{commands}");
}

#[test]
fn every_step_has_a_check_and_every_flush_its_command() {
    for step in routes_that_move_logs().iter().flat_map(|settings| steps(settings)) {
        let flushes =
            ["Flush", "Stop and flush", "Drain", "Remove one"].iter().any(|it| step.title.starts_with(it));

        assert!(step.check.is_some(), "{step:?}");
        assert!(!flushes || step.pastes.iter().any(|paste| paste.text.contains("-f /dev/null")), "{step:?}");
    }
}

#[test]
fn without_files_no_list_of_periods_is_printed_that_would_replace_the_old_ones() {
    for settings in moves_off_a_disk() {
        let text = comparison_steps(&query(&settings));

        assert!(!text.contains("configs:") && text.contains("weren’t checked against any files"), "{text}");
    }
}

#[test]
fn letting_the_old_logs_expire_is_offered_before_their_copy() {
    let text = comparison_steps(&query("storage=filesystem&after_storage=object-store"));

    assert!(text.split_once("Copy old logs").unwrap().0.contains("simply expire"), "{text}");
}

#[test]
fn every_route_that_moves_logs_ends_with_a_query_for_an_old_line_and_a_new_one() {
    for settings in routes_that_move_logs() {
        let mut steps = steps(&settings);
        // That step changes nothing in the cluster.
        steps.pop_if(|step| step.title == "Put this into your own files");
        let last = steps.pop().unwrap().to_markdown(0);
        let starts_again = compare(&query(&settings)).route.has(&Action::Recreate);

        assert!(last.contains("an old line") && last.contains("a new line"), "{settings}: {last}");
        assert_eq!(last.contains("`POST /flush`"), starts_again, "{settings}: {last}");
    }
}
