use std::sync::LazyLock;

use ringside_change::event::Event;
use ringside_change::outcome::{Column, EventOutcome, LineOutcome, RequestLevel, RequestOutcome};
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::Instant;
use ringside_simulator::share::RunLink;
use ringside_survival::remedy::Remedy;
use ringside_survival::remedy::Wanted;
use ringside_survival::table::judge_if_possible;
use ringside_testing::sweep;
use serde_json::{Value, json};

use super::report::SurvivalReport;
use super::table::QueryTable;
use crate::cluster::examples::EXAMPLES;
use crate::cluster::reading::ClusterReading;
use crate::compare::comparison_route;
use crate::notes::SITE_IN_WORDS;
use crate::run_view::RunView;
use crate::run_view::cards::render_linked_cards;
use crate::{SITE_PLACEHOLDER, WhatIfQuery, respond};

const ONE_POD: &str = "mode=single-binary&ingesters=1&replication_factor=1";

static REPORTS: LazyLock<[SurvivalReport; 4]> =
    LazyLock::new(|| EXAMPLES.map(|example| report(example.settings)));

fn query(settings: &str) -> WhatIfQuery {
    WhatIfQuery::from_link(&format!("survives.html?{settings}")).unwrap()
}

fn report(settings: &str) -> SurvivalReport {
    SurvivalReport::new(&query(settings))
}

fn outcome(settings: &str, event: Event) -> EventOutcome {
    event.judge(query(settings).shape()).unwrap().outcome
}

/// The outcomes that an upgrade may have, and the words for the worst that it does to log lines.
pub(crate) fn upgrade_row(query: &WhatIfQuery) -> (Vec<EventOutcome>, String) {
    let mut table = QueryTable::new(query);
    table.add_row().unwrap();
    (table.rows[0].iter().flatten().copied().collect(), table.cells(0, Column::Lines).remove(0).text)
}

fn fixture(name: &str) -> Value {
    let path = format!("{}/../../../tests/fixtures/{name}.json", env!("CARGO_MANIFEST_DIR"));
    serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap()
}

#[test]
fn the_examples_have_their_tables() {
    insta::assert_snapshot!(REPORTS.each_ref().map(SurvivalReport::to_markdown).join("\n"));
}

#[test]
fn an_upgrade_needs_query_retries_only_where_other_pods_answer_queries() {
    let queries = |mode| outcome(&format!("mode={mode}&unready_pods=off"), Event::Upgrade).queries.level;

    assert_eq!(queries("single-binary"), RequestLevel::NoSpare);
    assert_eq!(queries("simple-scalable"), RequestLevel::Retried);
}

#[test]
fn no_query_is_retried_while_every_single_binary_is_down() {
    let settings = "mode=single-binary&ingesters=2&replication_factor=1&unready_pods=on&wal_replay=1";
    let EventOutcome { pushes, queries, .. } = outcome(settings, Event::Crash { pods: 2 });

    assert_eq!((queries.level, queries.failing_seconds), (RequestLevel::Fail, pushes.failing_seconds));
}

#[test]
fn rows_agree_with_the_recorded_faults_of_one_and_three_pods() {
    let crash = Event::Crash { pods: 1 };
    // The state during the fault, if one was recorded, and the state in which the first lines are looked for.
    for (name, event, during, afterwards) in [
        ("filesystem_one_disk", Event::Upgrade, Some("stopped"), "restarted"),
        ("filesystem_one_no_disk", Event::NodeLoss, Some("stopped"), "restarted"),
        ("full_disk_one", crash, None, "restarted"),
        ("full_disk_one", Event::FullDisk, Some("full"), "freed"),
        ("paused_one", Event::Hang { secs: 120 }, Some("paused"), "resumed"),
        ("store_outage_stored_lines", Event::ObjectStoreOutage, Some("store fails"), "store fails"),
        ("full_disk_three", crash, None, "restarted"),
        ("full_disk_three", Event::FullDisk, Some("one is full"), "freed"),
        ("store_outage_three", Event::ObjectStoreOutage, Some("store fails"), "recovered"),
    ] {
        let run = fixture(&format!("faults/{name}"));
        let state = |name| run["states"].as_array().unwrap().iter().find(|it| it["name"] == name).unwrap();
        let cluster = &run["cluster"];
        let settings = format!(
            "mode=single-binary&ingesters={}&replication_factor={}&storage={}",
            cluster["pods"],
            cluster["replication_factor"],
            cluster["storage"].as_str().unwrap().replace('_', "-")
        );
        let outcome = outcome(&settings, event);

        if let Some(during) = during {
            for (kind, requests) in [("pushes", outcome.pushes), ("queries", outcome.queries)] {
                let word = match requests.level {
                    RequestLevel::Fail => "fail",
                    RequestLevel::SomeFail | RequestLevel::Retried => "some",
                    _ => "ok",
                };
                assert_eq!(state(during)[kind]["outcome"], word, "{name}: {kind}");
            }
        }
        let lines = state(afterwards)["lines"][0].as_str().unwrap();
        assert_eq!(lines.contains('L'), outcome.loses_lines(), "{name}");
        assert!(!lines.contains('h') || outcome.lines == LineOutcome::Hidden, "{name}");
    }
}

#[test]
fn rows_agree_with_the_recorded_losses_of_three_pods() {
    // These recordings leave out the requests to the pod that was hit, so the ingesters run alone here.
    // They are of plain processes, so no other pod is replaced with them.
    for (name, event) in [
        ("one-restarted", Event::Upgrade),
        ("one-of-three", Event::Crash { pods: 1 }),
        ("two-of-three", Event::Crash { pods: 2 }),
        ("one-paused", Event::Hang { secs: 120 }),
    ] {
        let outcome = outcome("mode=distributed&platform=process", event);
        for (kind, counts) in fixture(&format!("whatif/{name}"))["recorded"].as_object().unwrap() {
            let requests = if kind == "pushes" { outcome.pushes } else { outcome.queries };
            assert_eq!(requests.level <= RequestLevel::NoSpare, counts[0] == 0, "{name}: {kind}");
            assert_eq!(requests.level == RequestLevel::Fail, counts[0] == counts[1], "{name}: {kind}");
        }
    }
}

#[test]
fn the_upgrade_agrees_with_the_recorded_rollouts_of_three_pods() {
    let runs = fixture("rollouts/runs");
    for (name, settings) in [
        ("3 without zones, slow", "mode=distributed&volumes=off&flush_on_shutdown=on&unready_pods=on"),
        ("3 single binaries, new image", "mode=single-binary&unready_pods=on"),
    ] {
        let measured = &runs.as_array().unwrap().iter().find(|run| run["name"] == name).unwrap()["measured"];
        // The recordings only replace ingesters. On Kubernetes, the row also allows for the pods that answer queries.
        let is_distributed = settings.contains("distributed");
        let platform = if is_distributed { "&platform=process" } else { "" };
        let of_ingesters = outcome(&format!("{settings}{platform}"), Event::Upgrade);
        let outcome = outcome(settings, Event::Upgrade);

        assert_eq!(outcome.pushes.level >= RequestLevel::Retried, measured["pushes"] != 0, "{name}");
        assert_eq!(of_ingesters.queries.level >= RequestLevel::Retried, measured["queries"] != 0, "{name}");
    }
}

const THREE_PODS: &str = "mode=single-binary&storage=object-store&unready_pods=off";

fn table_of(files: &[(&str, &str)]) -> SurvivalReport {
    let mut query = query("");
    ClusterReading::of_files(files).unwrap().apply(&mut query, &[]).unwrap();
    SurvivalReport::new(&query)
}

#[test]
fn drains_follow_the_disruption_budget() {
    let fails =
        |budget| outcome(&format!("{THREE_PODS}&disruption_budget={budget}"), Event::Drain).has_failures();
    let blocked = query(&format!("{THREE_PODS}&disruption_budget=zero")).shape();

    assert_eq!([fails("none"), fails("one")], [true, false]);
    assert!(judge_if_possible(blocked, Event::Drain).unwrap().is_none());
}

#[test]
fn queries_to_a_silent_node_fail_until_it_is_no_longer_listed() {
    let queries = outcome(THREE_PODS, Event::NodeLoss).queries;

    assert_eq!(queries.level, RequestLevel::SomeFail);
    assert!((45..=50).contains(&queries.failing_seconds), "{queries:?}");
}

#[test]
fn pods_that_wait_until_they_are_ready_are_away_as_long_as_on_a_real_loki() {
    let crash = |settings: &str, pods| {
        outcome(&format!("flush_time=1&wal_replay=1&{settings}"), Event::Crash { pods })
    };
    let one = crash(&format!("{ONE_POD}&unready_pods=off"), 1);
    let two = crash("mode=single-binary&ingesters=2&replication_factor=2&unready_pods=on", 2);

    assert!(one.pushes.failing_seconds.abs_diff(45) <= 10, "{one:?}");
    assert!(two.pushes.failing_seconds.abs_diff(59) <= 15, "{two:?}");
}

#[test]
fn a_lost_node_may_take_minio_and_the_gateway_has_a_row_of_its_own() {
    let report = report(&format!("{ONE_POD}&storage=object-store&minio=volume&gateway=1"));
    let mut json = json!({});
    report.extend_json(&mut json);

    assert_eq!(json["table"][2]["outcome"]["lines"], "all-lost");
    for part in
        ["All lost if that takes MinIO", "A gateway’s node is lost", "Migrate to external object storage"]
    {
        assert!(report.to_markdown().contains(part), "{part}");
    }
}

#[test]
fn leaving_minio_is_recommended_unless_each_upgrade_loses_logs() {
    let cluster = "ingesters=3&storage=object-store&minio=volume&unready_pods=off";
    let text = report(cluster).to_markdown();

    assert!(text.contains("helps most: Move from MinIO"), "{text}");
    assert_eq!(text.matches("Migrate to external object storage").count(), 1);
    assert!(!text.contains("ringside whatif"));

    let text = report(&format!("{cluster}&volumes=off")).to_markdown();

    assert!(text.contains("helps most: Give the write pods volumes"), "{text}");
    assert!(text.contains("Migrate to external object storage"));
}

#[test]
fn values_without_a_version_get_the_question_that_helm_list_answers() {
    let report =
        table_of(&[("values.yaml", include_str!("../../../../../tests/fixtures/clusters/one-pod.yaml"))]);

    assert_eq!(report.open_question().unwrap().setting, "chart_version");
    assert!(report.to_answer().detail.contains("before 18.3"));
}

#[test]
fn a_container_is_not_called_a_pod_and_keeps_its_files_while_its_machine_is_down() {
    let report = table_of(&[("compose.yaml", "services: {loki: {image: 'grafana/loki:3.5.3'}}")]);
    let text = report.to_markdown();

    assert!(text.starts_with("**A new container loses all stored logs."), "{text}");
    assert!(["helm", " pod", " node", "emptyDir"].iter().all(|word| !text.contains(word)), "{text}");
    assert!(!report.table.outcomes(0)[3].unwrap().loses_lines());
}

#[test]
fn a_crash_only_loses_lines_without_a_wal() {
    let lines = |facts| {
        outcome(
            &format!("{ONE_POD}&volumes=off&flush_on_shutdown=on&facts={facts}"),
            Event::Crash { pods: 1 },
        )
        .lines
    };

    assert_eq!([lines(""), lines("no-wal")], [LineOutcome::Safe, LineOutcome::UnflushedLost]);
}

#[test]
fn chunks_on_the_disks_of_several_pods_never_count_as_safe() {
    assert_eq!(outcome("storage=filesystem", Event::Crash { pods: 1 }).lines, LineOutcome::Unknown);
}

#[test]
fn an_unknown_fact_is_asked_for_with_both_outcomes_and_the_worse_verdict() {
    let report =
        report(&format!("{ONE_POD}&storage=filesystem&volumes=on&facts=unready_pods:on:off,volumes:on:off"));
    let text = report.to_markdown();

    assert_eq!(report.open_question().unwrap().setting, "volumes");
    assert!(text.starts_with("**Assuming no volumes: Each upgrade loses all stored logs."), "{text}");
    assert!(
        text.contains("All lost with no volumes; Safe if clients retry for about 40\u{202f}s, except for a few lines with volumes"),
        "{text}"
    );
}

#[test]
fn an_unknown_fact_that_changes_no_cell_is_not_asked_for() {
    assert_eq!(
        report(&format!("{ONE_POD}&storage=filesystem&facts=unready_pods:on:off")).open_question(),
        None
    );
}

#[test]
fn an_unknown_fact_without_values_to_try_is_named() {
    let text = report(&format!("{ONE_POD}&storage=filesystem&facts=heartbeat_timeout%3A")).to_markdown();

    assert!(text.starts_with("**Assuming a heartbeat timeout of 60"), "{text}");
    assert!(text.contains("without trying every alternative: a heartbeat timeout"), "{text}");
}

#[test]
fn unknown_facts_for_which_the_table_has_no_room_count_as_untried() {
    let facts = "ingesters:4:5:6,replication_factor:1:2,heartbeat_timeout:30:90,volumes:on:off";

    assert_eq!(QueryTable::new(&query(&format!("facts={facts}"))).untried, ["volumes", "unready_pods"]);
}

#[test]
fn a_cluster_that_already_fails_gets_no_table() {
    let text = report("mode=single-binary&ingesters=1").to_markdown();

    assert!(
        text.starts_with("**Every push fails: 1 pod is too few for factor 3.") && !text.contains('|'),
        "{text}"
    );
}

#[test]
fn the_page_gets_the_table_of_the_command_line_one_row_at_a_time() {
    let settings: Value = EXAMPLES[0].settings.split('&').filter_map(|pair| pair.split_once('=')).collect();
    let mut step = Value::Null;
    for count in (0..=9).map(Some).chain([None]) {
        let request = json!({ "name": "survives", "settings": settings, "rows": step["rows"] });
        step = serde_json::from_str(&respond(&request.to_string())).unwrap();
        assert_eq!(step["rows"].as_array().map(Vec::len), count);
    }

    let expected = REPORTS[0].to_markdown().replace(SITE_IN_WORDS, SITE_PLACEHOLDER);
    assert!(step["share"]["markdown"].as_str().unwrap().starts_with(&expected));
}

#[test]
fn the_tour_has_a_request_of_its_own_so_that_the_advice_does_not_wait_for_it() {
    let settings: Value = EXAMPLES[0].settings.split('&').filter_map(|pair| pair.split_once('=')).collect();
    let ask = |rows: Value, tour: bool| -> Value {
        let request = json!({ "name": "survives", "settings": settings, "rows": rows, "tour": tour });
        serde_json::from_str(&respond(&request.to_string())).unwrap()
    };
    let rows = json!(REPORTS[0].table.rows);

    let advice = ask(rows.clone(), false);
    assert!(advice["share"].is_object() && advice["tour"].is_null() && advice["html"]["tour"].is_null());

    let tour = ask(rows, true);
    assert_eq!(tour["tour"], REPORTS[0].write_tour().unwrap());
    assert!(tour["html"]["tour"].as_str().unwrap().contains("Start with the ring and gossip"));
    assert_eq!(ask(Value::Null, true), tour);
}

#[test]
fn the_link_of_each_row_plays_its_run() {
    let shape = query(EXAMPLES[0].settings).shape();
    for judged in
        Event::of_table(shape).into_iter().filter_map(|event| judge_if_possible(shape, event).unwrap())
    {
        let spec = RunLink::from_query_string(&RunView::new(&judged, "").link).unwrap().unwrap().scenario;
        let mut simulation = spec.start().unwrap();
        simulation.run_until(Instant::START + spec.until.0);
        let tally = simulation.world.ledger.tally;

        let EventOutcome { pushes, queries, .. } = judged.outcome;
        assert_eq!(
            [tally.pushes_failed, tally.queries_failed, tally.lines_lost].map(|count| count > 0),
            [pushes.has_failures(), queries.has_failures(), judged.outcome.loses_lines()],
            "{:?}",
            judged.event
        );
    }
}

#[test]
fn cards_follow_the_playhead_across_a_skipped_wait() {
    let judged = Event::FullDisk.judge(query(ONE_POD).shape()).unwrap();
    let link = RunView::new(&judged, "").link;
    let is_ready = |position| render_linked_cards(&link, position).unwrap().0.contains("loki-0: Ready");

    assert_eq!([0, 5, 60, 105, 125].map(is_ready), [true, false, false, false, true]);
}

fn random_settings(seed: u64) -> String {
    let mut prng = Prng::stream(seed, "survives", 0);
    let mut choose = |values: &[&'static str]| values[prng.index(values.len())];
    let size = choose(&[
        "mode=single-binary&ingesters=1&replication_factor=1&storage=filesystem",
        "mode=single-binary&ingesters=1&replication_factor=1&storage=empty-dir",
        "mode=single-binary&ingesters=1&replication_factor=1&storage=own-volume",
        "mode=distributed&ingesters=1&replication_factor=1&storage=filesystem",
        "mode=single-binary&ingesters=3&storage=filesystem",
        "ingesters=1&replication_factor=1",
        "ingesters=2",
        "ingesters=3",
        "ingesters=3",
        "ingesters=5",
        "mode=distributed&ingesters=6&zones=3",
        "mode=distributed&ingesters=4&zones=2",
    ]);
    let [volumes, flush, unready] = [(); 3].map(|()| choose(&["on", "off"]));
    format!(
        "storage=object-store&mode={}&replication_factor={}&chart={}&volumes={volumes}&flush_on_shutdown={flush}&unready_pods={unready}&{size}",
        choose(&["single-binary", "simple-scalable", "distributed"]),
        choose(&["1", "2", "3", "3"]),
        choose(&["community", "grafana", "retired", "unknown"]),
    )
}

#[test]
fn the_best_change_improves_a_cell_names_those_that_it_worsens_and_has_steps() {
    let harm = |outcome: Option<EventOutcome>, column| {
        let of_requests = |it: RequestOutcome| ((it.level as u8).saturating_sub(1), it.failing_seconds);
        outcome.map_or((0, 0), |outcome| match column {
            Column::Pushes => of_requests(outcome.pushes),
            Column::Queries => of_requests(outcome.queries),
            Column::Lines => (outcome.lines as u8, if outcome.rests_on_replay { 60 } else { 0 }),
        })
    };
    let mut without_steps = Vec::new();
    for settings in sweep::seeds(5, 200).map(random_settings) {
        let SurvivalReport { table, recommendation } = report(&settings);
        let before = table.outcomes(0);
        let Some(best) = recommendation.unwrap() else {
            assert!(
                before[..3].iter().flatten().all(|it| !it.loses_lines() && !it.has_failures()),
                "{settings}"
            );
            continue;
        };
        let change = |row: usize, column| {
            [before[row], best.runs[row].as_ref().map(|run| run.outcome)].map(|it| harm(it, column))
        };

        let [now, after] = change(best.main_gain.row, best.main_gain.column);
        assert!(after < now, "{settings}");
        for (row, column) in (0..before.len()).flat_map(|row| Column::ALL.map(|column| (row, column))) {
            let [(level, seconds), after] = change(row, column);
            let is_named = best.setbacks.iter().any(|cell| (cell.row, cell.column) == (row, column))
                && best.describe_setbacks().contains(&table.title(row).to_lowercase());
            assert!(
                is_named || after <= (level, seconds + (seconds / 10).max(5)),
                "{settings}: {row} {column:?}"
            );
        }
        let comparison = WhatIfQuery::from_link(&format!("compare.html?{}", best.comparison)).unwrap();
        let route = comparison_route(&comparison).unwrap();
        if route.end().shape != best.after {
            without_steps.push((best.remedy, settings));
        }
    }
    assert_eq!(without_steps, Vec::<(Remedy, String)>::new());
}

#[test]
fn without_the_charts_version_a_cell_has_its_worst_answer_and_the_row_names_the_charts() {
    let values = include_str!("../../../../../tests/fixtures/clusters/no-version.yaml");
    let table = table_of(&[("values.yaml", values)]).table;
    let cells: Vec<_> = table.cells(0, Column::Lines).iter().map(|cell| cell.to_text()).collect();

    assert_eq!(cells, ["Recent ones lost at worst"]);
    assert!(
        table.note_beside(0).contains("charts before 9.5.8 (no flush on shutdown)"),
        "{}",
        table.note_beside(0)
    );
    assert_eq!(table.describe_worst_charts(1), "");

    let values = "deploymentMode: SingleBinary
singleBinary: {replicas: 3}
write: {replicas: 0}
read: {replicas: 0}
backend: {replicas: 0}
loki: {useTestSchema: true, storage: {type: s3, bucketNames: {chunks: logs}}}
";
    let note = table_of(&[("values.yaml", values)]).table.describe_worst_charts(1);
    assert!(note.contains("charts from 8.1.1 on (requests to all pods)"), "{note}");
}

#[test]
fn the_flush_is_offered_for_volumes_once_no_outage_is_left_to_prevent() {
    let remedies = |gateways: usize| {
        let cluster =
            "mode=simple-scalable&storage=object-store&volumes=on&flush_on_shutdown=off&unready_pods=off";
        let SurvivalReport { table, recommendation } = report(&format!("{cluster}&gateway={gateways}"));
        let all = table.list_recommendations(Wanted::All).unwrap();
        assert_eq!(recommendation.unwrap().unwrap().remedy, all[0].remedy);
        all.iter().map(|it| it.remedy).collect::<Vec<_>>()
    };

    assert_eq!(remedies(1), [Remedy::SecondGateway, Remedy::FlushOnShutdown]);
    assert_eq!(remedies(2), [Remedy::FlushOnShutdown]);
}

#[test]
fn recreated_gateways_fail_requests_in_an_upgrade_until_they_update_one_at_a_time() {
    let cluster =
        "mode=simple-scalable&storage=object-store&volumes=on&flush_on_shutdown=on&unready_pods=off";
    for (gateways, remedy) in [(1, Remedy::SecondGateway), (2, Remedy::RollingGateways)] {
        let settings = format!("{cluster}&gateway={gateways}&gateway_recreate=on");
        let improvement = report(&settings).recommendation.unwrap().unwrap();

        assert_eq!(outcome(&settings, Event::Upgrade).pushes.failing_seconds, 20);
        assert_eq!(improvement.remedy, remedy);
        assert!(!Event::Upgrade.judge(improvement.after).unwrap().outcome.has_failures());
    }
}

#[test]
fn old_chunks_on_a_claim_are_not_said_to_be_lost_in_each_upgrade() {
    let values = "
deploymentMode: SingleBinary
singleBinary:
  replicas: 1
  persistence: {enabled: false}
  extraVolumes: [{name: chunks, persistentVolumeClaim: {claimName: chunks}}]
  extraVolumeMounts: [{name: chunks, mountPath: /var/loki/chunks}]
read: {replicas: 0}
write: {replicas: 0}
backend: {replicas: 0}
loki:
  commonConfig: {replication_factor: 1}
  storage: {type: s3, bucketNames: {chunks: chunks, ruler: ruler}}
  storage_config: {filesystem: {directory: /var/loki/chunks}}
  schemaConfig:
    configs:
      - {from: '2024-01-01', store: tsdb, object_store: filesystem, schema: v13, index: {prefix: a_, period: 24h}}
      - {from: '2025-01-01', store: tsdb, object_store: s3, schema: v13, index: {prefix: b_, period: 24h}}
";
    let lines_in_upgrade = |values: &str| {
        let rows = table_of(&[("values.yaml", values)]).table.rows.clone();
        rows[0].iter().flatten().map(|outcome| outcome.lines).max().unwrap()
    };

    assert!(lines_in_upgrade(values) < LineOutcome::AllLost);
    assert_eq!(
        lines_in_upgrade(&values.replace("mountPath: /var/loki/chunks", "mountPath: /other")),
        LineOutcome::AllLost
    );
}

#[test]
fn two_gateways_without_a_budget_are_advised_to_get_one() {
    let settings = "mode=simple-scalable&storage=object-store&volumes=on&flush_on_shutdown=on&unready_pods=off\
        &gateway=2&gateway_budget=off";

    assert_eq!(report(settings).recommendation.unwrap().unwrap().remedy, Remedy::GatewayBudget);
}
