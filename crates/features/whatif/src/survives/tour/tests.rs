//! Holds each step of a tour to the row that it plays.

use ringside_change::event::Event;
use ringside_change::outcome::{EventOutcome, LineOutcome, RequestLevel, RequestOutcome};
use ringside_draw::sheet::{Content, Picture, Tone};
use ringside_engine::base::query;
use ringside_figure::block::{Draft, FigureBlock};
use ringside_figure::player::ways_on::{COMPARABLE_SETTINGS, WaysOn};
use ringside_figure::storyboard::{Panel, Storyboard};
use ringside_simulator::setup::tab_cluster::ClusterSource;
use ringside_survival::table::ROW_COUNT;
use ringside_testing::snapshots::assert_snapshot;
use ringside_testing::sweep;

use super::change_captions::Gain;
use super::event_captions::queries_fail_briefly;
use super::{Sight, StepTopic, Tour};
use crate::WhatIfQuery;
use crate::cluster::examples::EXAMPLES;
use crate::cluster::reading::ClusterReading;
use crate::compare::{COMPARE, comparison_document};
use crate::survives::report::SurvivalReport;
use crate::survives::table::QueryTable;

const SIMPLE_SCALABLE: &str = include_str!("../../../../../../examples/simple-scalable/values.yaml");

fn report_of(settings: &str) -> SurvivalReport {
    report_from(ClusterSource::Link, settings)
}

/// A table without rows.
fn table_of(settings: &str) -> QueryTable {
    QueryTable::new(&WhatIfQuery::from_link(&format!("survives.html?{settings}")).unwrap())
}

fn report_from(source: ClusterSource, settings: &str) -> SurvivalReport {
    let query = WhatIfQuery::from_link(&format!("survives.html?{settings}")).unwrap();
    SurvivalReport::of(&WhatIfQuery { source, ..query }).unwrap()
}

pub(crate) fn report_of_values(values: &str) -> SurvivalReport {
    let mut query = WhatIfQuery::new("survives").unwrap();
    ClusterReading::of_files(&[("prod-secret-name.yaml", values)]).unwrap().apply(&mut query, &[]).unwrap();
    SurvivalReport::of(&query).unwrap()
}

fn block_in(address: &str) -> String {
    let (_, fragment) = address.split_once('#').unwrap();
    query::decode(fragment).find(|(name, _)| *name == "block").unwrap().1.unwrap()
}

/// Whether pushes fail, whether queries fail, and whether lines are lost.
fn harms(outcome: EventOutcome) -> [bool; 3] {
    [outcome.pushes.has_failures(), outcome.queries.has_failures(), outcome.loses_lines()]
}

fn red_verdicts(panels: &[Panel]) -> [bool; 3] {
    [0, 1, 2].map(|column| panels.iter().any(|panel| panel.shown.verdicts[column].tone == Tone::Fails))
}

fn shows_gain(gain: Gain, panel: &Panel, before: EventOutcome) -> bool {
    let after = panel.outcome;
    match gain {
        Gain::OlderLogsSurvive => after.lines == LineOutcome::UnflushedLost,
        Gain::NoLinesLost | Gain::LossIsUncertain => !after.loses_lines(),
        Gain::KeepWorking { pushes, queries } => {
            !(pushes && after.pushes.has_failures() || queries && after.queries.has_failures())
        }
        Gain::ShorterOutage => {
            after.pushes.failing_seconds < before.pushes.nominal_seconds()
                || after.queries.failing_seconds < before.queries.nominal_seconds()
        }
        Gain::FewerFailures => {
            after.pushes.level < before.pushes.level || after.queries.level < before.queries.level
        }
        Gain::NothingHidden | Gain::NoReplay => after.lines == LineOutcome::Safe,
        Gain::NoRetries => panel.shown.verdicts[..2].iter().all(|verdict| verdict.tone < Tone::Warns),
        Gain::Milder => after < before,
    }
}

fn picture_of(panel: &Panel) -> &Picture {
    let Content::View(picture) = &panel.shown.content else { panic!("{} has cards", panel.shown.describe()) };
    picture
}

fn has_reached_all(panel: &Panel) -> bool {
    let mut counts = picture_of(panel).scene.labels().filter_map(|(_, text)| text.split_once(" of "));
    counts.any(|(heard, total)| heard == total)
}

/// Judges by the picture's labels and the quoted lines, as a reader does.
fn shows_sight(sight: Sight, panel: &Panel, ingester_count: usize) -> bool {
    let picture = picture_of(panel);
    let count = |start: &str| picture.scene.labels().filter(|(_, text)| text.starts_with(start)).count();
    let quotes_failure = panel.shown.errors.iter().any(|error| error.text.contains("failed to fast-join"));
    match sight {
        Sight::State(state) => count(state.name()) == 1,
        Sight::OwnRing => quotes_failure && count("/ring on") == 2,
        Sight::MergedRings => count("/ring") == 1 && count("ACTIVE") == ingester_count.min(6),
        Sight::LastingSplit => count("/ring on") == 2,
        Sight::LoneStart => quotes_failure && panel.shown.verdicts[0].tone == Tone::Fails,
    }
}

/// Plays the story that the tour's link holds, and lists the steps that say something else than the table.
pub(crate) fn list_disagreements(tour: &Tour, report: &SurvivalReport) -> Vec<String> {
    let text = block_in(&tour.address());
    let review = Draft::parse(&text).review(Ok(None));
    assert!(text == tour.block && review.errors.is_empty(), "{:?}\n{text}", review.errors);
    let storyboard = Storyboard::new(&FigureBlock::parse(&text).unwrap(), None).unwrap().finish().unwrap();
    let mut faults: Vec<_> =
        storyboard.list_warnings().iter().map(|warning| format!("{warning:?}")).collect();
    let panels = storyboard.panels;

    for (index, topic) in tour.steps.iter().enumerate() {
        // The caption of such a row says that queries fail for a moment, although its cell counts them as retried.
        let is_announced = matches!(*topic, StepTopic::Onset(row) | StepTopic::End(row) | StepTopic::Whole(row) if queries_fail_briefly(row));
        let red_verdicts = |panels| {
            let [pushes, queries, lines] = red_verdicts(panels);
            [pushes, queries && !is_announced, lines]
        };
        let red = red_verdicts(&panels[index..=index]);
        let is_within =
            |outcome| red.into_iter().zip(harms(outcome)).all(|(is_red, is_harmed)| is_harmed || !is_red);
        let agrees = match *topic {
            StepTopic::Healthy => red == [false; 3],
            StepTopic::Heartbeat => red == [false; 3] && has_reached_all(&panels[index]),
            StepTopic::Gossip(sight) => {
                shows_sight(sight, &panels[index], report.table.given().shape.ingesters)
            }
            StepTopic::Whole((_, outcome)) => red == harms(outcome),
            // A row with failures has to show one by the time that its step stops.
            StepTopic::Onset((_, outcome)) => {
                is_within(outcome)
                    && (red.contains(&true) || !outcome.pushes.has_failures() || outcome.loses_lines())
                    && (panels[index].shown.verdicts[2].tone > Tone::NoSpare || !outcome.loses_lines())
            }
            StepTopic::End((_, outcome)) => red_verdicts(&panels[index - 1..=index]) == harms(outcome),
            StepTopic::Retry((event, outcome), gain) => {
                let row =
                    Event::of_table(report.table.given().shape).iter().position(|other| *other == event);
                let before = report.table.outcomes(report.table.worst_variant())[row.unwrap()].unwrap();
                is_within(outcome) && shows_gain(gain, &panels[index], before)
            }
        };
        faults.extend(
            (!agrees).then(|| format!("step {} {topic:?}: {}", index + 1, panels[index].shown.describe())),
        );
    }
    faults
}

#[test]
fn the_tour_of_each_example_agrees_with_its_table() {
    let examples =
        EXAMPLES.iter().map(|example| (example.page, report_from(ClusterSource::Example, example.settings)));
    for (name, report) in examples.chain([("simple-scalable", report_of_values(SIMPLE_SCALABLE))]) {
        let tour = report.tour().unwrap();

        assert_eq!(list_disagreements(&tour, &report), [""; 0], "{name}\n{}", tour.block);
        assert_eq!(tour.block.contains("your cluster"), name == "simple-scalable", "{}", tour.block);
        assert_snapshot("whatif/tours", name, &tour.block);
    }
}

#[test]
fn the_story_of_each_row_agrees_with_its_cells() {
    for example in sweep::one_in(2, &EXAMPLES) {
        let report = report_of(example.settings);
        for story in (0..ROW_COUNT).filter_map(|row| Tour::of_row(&report.table, row)) {
            assert_eq!(list_disagreements(&story, &report), [""; 0], "{}", story.block);
        }
    }
}

#[test]
fn the_tour_of_the_default_cluster_ends_with_a_second_gateway_and_leads_to_its_steps() {
    let tour = report_of_values(SIMPLE_SCALABLE).tour().unwrap();
    assert!(matches!(tour.steps[..], [.., StepTopic::End((Event::GatewayLoss, _)), _, StepTopic::Retry(..)]));

    let comparison = WaysOn::of(&FigureBlock::parse(&tour.block).unwrap()).comparison.unwrap();
    let query = WhatIfQuery::from_link(&format!("compare.html?{comparison}")).unwrap();
    let steps = comparison_document(&query).unwrap().to_markdown();
    assert!(steps.contains("gateway:\n") && steps.contains("replicas: 2"), "{steps}");
    assert!(steps.contains("Afterwards, you can lose a gateway pod."), "{steps}");
}

#[test]
fn a_trial_is_named_in_its_tour_its_rows_and_its_report() {
    let report =
        report_from(ClusterSource::Files, &format!("{}&volumes=off&was_volumes=on", EXAMPLES[2].settings));

    for story in [report.tour().unwrap(), Tour::of_row(&report.table, 0).unwrap()] {
        assert!(
            story.block.contains("step: This is a trial: your cluster with no volumes."),
            "{}",
            story.block
        );
        assert!(
            story.address().contains("?was_volumes=on#")
                && story.address_in_path().contains("&was_volumes=on#")
        );
    }
    assert!(report.to_markdown().contains("Trial with no volumes: "), "{}", report.to_markdown());
}

#[test]
fn a_second_gateway_needs_no_preparation_because_no_pod_of_loki_restarts() {
    let link = format!("compare.html?{}&after_gateway=2", EXAMPLES[2].settings);
    let steps = comparison_document(&WhatIfQuery::from_link(&link).unwrap()).unwrap().to_markdown();

    assert!(!steps.contains("publishNotReadyAddresses") && !steps.contains("requests can fail"), "{steps}");
}

#[test]
fn the_last_chapter_has_four_steps_if_no_change_helps_and_there_is_no_tour_if_loki_does_not_work() {
    let sound = "ingesters=3&storage=object-store&volumes=on&flush_on_shutdown=on&unready_pods=off&gateway=2";
    let tour = report_of(sound).tour().unwrap();
    assert_eq!(tour.steps.len() - tour.survival_start, 4);
    assert!(report_of("ingesters=1&replication_factor=3").tour().is_none());
}

#[test]
fn the_first_step_states_what_a_conditional_table_assumes() {
    let tour =
        report_of("ingesters=3&storage=object-store&volumes=off&facts=volumes:off:on").write_tour().unwrap();
    let opening = FigureBlock::parse(&tour).unwrap().steps()[0].source.clone();

    assert!(
        opening.contains("Your files leave the volumes") && opening.contains("assumes no volumes"),
        "{opening}"
    );
}

#[test]
fn a_tour_shows_the_lost_node_that_may_take_minio_before_it_advises_another_store() {
    let report = report_of_values(&format!("{SIMPLE_SCALABLE}\nminio: {{enabled: true}}\n"));
    let tour = report.tour().unwrap();

    let loses_node = |step: &StepTopic| {
        matches!(step, StepTopic::Onset((Event::NodeLoss, _)) | StepTopic::Whole((Event::NodeLoss, _)))
    };
    assert!(tour.steps.iter().any(loses_node), "{}", tour.block);
    assert!(tour.block.contains("if that also takes MinIO, you lose all logs"), "{}", tour.block);
    assert_eq!(list_disagreements(&tour, &report), [""; 0]);
}

#[test]
fn the_first_step_says_that_all_ingesters_share_a_node() {
    let tour = report_of("ingesters=3&storage=object-store&machines=one").write_tour().unwrap();

    assert!(FigureBlock::parse(&tour).unwrap().steps()[0].source.contains("run on one node"), "{tour}");
}

#[test]
fn no_bucket_host_password_or_file_name_reaches_a_block() {
    let values = "# helm.sh/chart: loki-6.55.0\nfullnameOverride: secret-release\n\
        loki:\n  useTestSchema: true\n  secretSetting: ${SECRET_VARIABLE}\n  storage:\n    type: s3\n    \
        bucketNames: {chunks: secret-bucket, ruler: secret-rules, admin: secret-admin}\n    \
        s3: {endpoint: 'https://secret.example.com', accessKeyId: secret-id, secretAccessKey: secret-password}\n\
        write: {replicas: 3, persistence: {volumeClaimsEnabled: '{{ .Values.secretSwitch }}'}}\n\
        gateway: {basicAuth: {enabled: true, username: secret-user, password: secret-password}}\n";
    let report = report_of_values(values);
    let rows = (0..ROW_COUNT).filter_map(|row| Tour::of_row(&report.table, row));

    for story in rows.chain([report.tour().unwrap()]) {
        assert!(!story.address().to_lowercase().contains("secret"), "{}", story.block);
    }
}

#[test]
fn the_player_knows_which_settings_the_comparison_can_change() {
    let names = COMPARE.knobs.iter().filter_map(|knob| knob.name.strip_prefix("after_"));
    assert_eq!(names.collect::<Vec<_>>(), COMPARABLE_SETTINGS);
}

#[test]
fn the_upgrade_of_write_pods_with_one_copy_agrees_with_its_row() {
    let report = report_of_values(&SIMPLE_SCALABLE.replace("replication_factor: 3", "replication_factor: 1"));
    let tour = report.tour().unwrap();

    assert_eq!(list_disagreements(&tour, &report), [""; 0], "{}", tour.block);
}

#[test]
fn the_second_chapter_leaves_out_what_a_cluster_never_shows() {
    let count_steps = |settings: &str| {
        let report = report_of(&format!("ingesters=3&storage=object-store{settings}"));
        let tour = report.tour().unwrap();
        assert_eq!(list_disagreements(&tour, &report), [""; 0], "{}", tour.block);
        tour.steps.iter().filter(|step| matches!(step, StepTopic::Heartbeat | StepTopic::Gossip(_))).count()
    };

    assert_eq!(["", "&heartbeat_timeout=900", "&ring_store=consul"].map(count_steps), [6, 3, 0]);
}

#[test]
fn a_rollout_that_outlasts_its_story_is_not_said_to_be_over() {
    let write_upgrade = |ingester_count: usize| {
        let mut table =
            table_of(&format!("mode=simple-scalable&ingesters={ingester_count}&storage=object-store"));
        table.add_row().unwrap();
        Tour::of_row(&table, 0).unwrap().block
    };
    let [short, long] = [3, 40].map(write_upgrade);

    assert!(short.contains("step: The upgrade is over.") && !short.contains("goes on"), "{short}");
    assert!(long.contains("step: The upgrade goes on for longer than a story can show."), "{long}");
    assert!(!long.contains("is over"), "{long}");
    assert!(Draft::parse(&long).review(Ok(None)).errors.is_empty(), "{long}");
}

#[test]
fn two_write_pods_are_both_healthy_and_not_all_two() {
    let report =
        report_of("mode=simple-scalable&ingesters=2&replication_factor=1&storage=object-store&gateway=1");
    let row = Event::of_table(report.table.given().shape).iter().position(|it| *it == Event::GatewayLoss);
    let outcome = report.table.outcomes(0)[row.unwrap()].unwrap();
    let caption = report.table.stage(0).unwrap().words((Event::GatewayLoss, outcome)).describe_onset();

    assert!(caption.contains("Both write pods are healthy, but you have no other gateway."), "{caption}");
}

#[test]
fn a_shorter_outage_names_both_lengths_unless_they_read_alike() {
    let report = report_of_values(SIMPLE_SCALABLE);
    let best = report.table.recommend().unwrap().unwrap();
    let stage = report.table.stage(0).unwrap();
    let crash = |seconds: [u64; 2]| {
        let [pushes, queries] = seconds.map(|failing_seconds| RequestOutcome {
            level: RequestLevel::Fail,
            failing_seconds,
            until: None,
        });
        stage.words((Event::Crash { pods: 1 }, EventOutcome { pushes, queries, ..EventOutcome::default() }))
    };

    for (before, after, expected) in [
        ([120, 120], [30, 30], "Requests fail for about 30 seconds instead of about 2 minutes."),
        (
            [90, 60],
            [90, 40],
            "Queries fail for about 40 seconds instead of about a minute, but pushes still fail for about 90 seconds.",
        ),
        (
            [60, 90],
            [40, 90],
            "Pushes fail for about 40 seconds instead of about a minute, but queries still fail for about 90 seconds.",
        ),
        ([306, 306], [300, 300], "But requests fail for about 5 minutes."),
    ] {
        let [before, after] = [before, after].map(crash);
        let caption = best.describe_gain(Gain::between(before.outcome, after.outcome), &before, &after);
        assert!(caption.starts_with("Now the outage is shorter.") && caption.contains(expected), "{caption}");
    }
}

#[test]
fn an_upgrade_is_only_said_to_restart_all_zones_at_once_if_it_does() {
    let blames_all_zones = |how: &str| {
        let cluster =
            "mode=distributed&ingesters=3&zones=3&replication_factor=1&storage=object-store&volumes=off";
        let mut table = table_of(&format!("{cluster}&flush_on_shutdown=off&how={how}"));
        table.add_row().unwrap();
        let row = (Event::Upgrade, table.worst_in_row(0).unwrap().1);
        table.stage(0).unwrap().words(row).describe_onset().contains("in every zone at once")
    };

    assert_eq!(
        ["one-in-each-zone", "zone-after-zone", "one-at-a-time"].map(blames_all_zones),
        [true, false, false]
    );
}

#[test]
fn a_setback_names_pushes_and_queries_if_their_outages_differ() {
    let cluster =
        "mode=distributed&ingesters=6&zones=3&replication_factor=1&storage=object-store&volumes=off";
    let report = report_of(&format!("{cluster}&flush_on_shutdown=off&unready_pods=off&how=one-at-a-time"));
    let setbacks = report.table.recommend().unwrap().unwrap().describe_setbacks();

    assert!(setbacks.contains("pushes fail for about 3\u{202f}min more and all queries fail"), "{setbacks}");
}
