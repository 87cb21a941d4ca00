//! Tests of the what-if questions: their numbers, texts, charts and simulator links.

mod agreement;
mod links;
mod own_advice;
mod snapshots;
mod spread;
mod zones;

use std::time::Duration;

use ringside_change::release::to_cluster;
use ringside_cluster::endpoints::ring;
use ringside_draw::geometry::Size;
use ringside_draw::scene::{Anchor, Scene};
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::ring::{Desc, InstanceDesc, Ring, RingConfig};
use ringside_engine::loki::service::{self, Availability};
use ringside_engine::sim::lines::{LineAccount, LineState};
use ringside_engine::sim::{Command, Scenario};
use ringside_simulator::share::RunLink;

use super::counting::replica_sets::ReplicaMap;
use super::counting::zone_sizes::even_zone_sizes;
use super::*;

fn query_with(name: &str, settings: &[(&str, &str)]) -> WhatIfQuery {
    let mut query = WhatIfQuery::new(name).unwrap();
    settings.iter().for_each(|(name, value)| query.set(name, value).unwrap());
    query
}

fn metric_at(answer: &WhatIfAnswer, axis_value: &str, metric: &str) -> f64 {
    answer.points.iter().find(|point| point.at == axis_value).unwrap().value(metric)
}

#[test]
fn losing_two_of_ten_fails_all_queries_and_some_pushes() {
    let answer = query_with("lose-ingesters", &[]).answer().unwrap();
    assert!((metric_at(&answer, "2", "streams_failed") - 1.0 / 15.0).abs() < 1e-9);
    assert_eq!(
        (metric_at(&answer, "1", "queries_failed"), metric_at(&answer, "2", "queries_failed")),
        (0.0, 1.0)
    );
    let many_streams = query_with("lose-ingesters", &[("streams_per_push", "20")]).answer().unwrap();
    let failed_push_share = metric_at(&many_streams, "2", "pushes_failed");
    assert!((0.70..0.76).contains(&failed_push_share), "about three in four: {failed_push_share}");
}

#[test]
fn replica_map_agrees_with_ring_lookups() {
    let now = WallTime::from_unix_secs(1_000);
    for (ingester_count, replication_factor, zone_count) in
        [(3, 3, 0), (1, 3, 2), (6, 3, 3), (7, 3, 0), (9, 3, 3), (6, 5, 0), (5, 1, 0)]
    {
        let replica_map = ReplicaMap::random(
            ingester_count,
            replication_factor,
            &even_zone_sizes(ingester_count, zone_count),
            zone_count > 0,
            7,
        );
        let instance = |index: usize| {
            let desc = InstanceDesc {
                timestamp: 999,
                zone: if zone_count > 0 { format!("zone-{}", index % zone_count) } else { String::new() }
                    .into(),
                tokens: (0..16).map(|token| token * 250_000_007 + index as u32 * 13_000_003).collect(),
                ..InstanceDesc::default()
            };
            (format!("{index:03}"), desc)
        };
        let config = RingConfig {
            replication_factor,
            zone_awareness_enabled: zone_count > 0,
            ..RingConfig::default()
        };
        let ring = Ring::new(&(0..ingester_count).map(instance).collect::<Desc>(), config);
        for lost in 0_u128..1 << ingester_count {
            let queries_fail = service::predict_query(&ring, now, |ingester| lost >> ingester & 1 == 0)
                .service
                == Availability::Fails;
            assert_eq!(
                replica_map.queries_fail(lost),
                queries_fail,
                "{ingester_count} ingesters, {replication_factor} copies, {zone_count} zones, {lost:b}"
            );
        }
        for (replicas, share) in replica_map.replica_sets.iter().take(20) {
            assert!(*share > 0.0 && replicas.count_ones() as usize == replication_factor.min(ingester_count));
            let non_replicas = ((1_u128 << ingester_count) - 1) & !replicas;
            let is_writable = replica_map.unwritable_share(non_replicas) < 1.0
                || replica_map.replicas_per_stream() < replica_map.write_quorum();
            assert!(is_writable, "enough copies can be written");
        }
    }
}

/// The path and contents of each fixture. A fixture holds the results measured on a real cluster, and the
/// matching query.
fn recorded_fixtures() -> Vec<(String, String)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/fixtures/whatif");
    let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    let files = files.filter(|path| path.extension().is_some_and(|extension| extension == "json"));
    files.map(|path| (path.display().to_string(), std::fs::read_to_string(path).unwrap())).collect()
}

#[test]
fn predictions_match_recordings_of_real_clusters() {
    let files = recorded_fixtures();
    assert!(files.len() > 5);
    for (path, text) in files {
        let answer = WhatIfQuery::from_json(&text).unwrap().answer().unwrap();
        let json: serde_json::Value = serde_json::from_str(&text).unwrap();
        for (request_kind, metric) in [("pushes", "pushes_failed"), ("queries", "queries_failed")] {
            let Some(counts) = json["recorded"][request_kind].as_array() else { continue };
            let count = |index: usize| counts[index].as_u64().unwrap() as usize;
            let measured = Estimate::proportion(count(0), count(1));
            let metrics = &answer.points[answer.marked].metrics;
            let predicted = metrics.iter().find(|(name, _)| *name == metric).unwrap().1;
            assert!(
                measured.low <= predicted.high + 1e-9 && predicted.low <= measured.high + 1e-9,
                "{path}: {metric} {predicted:?}, in fact {measured:?}; {}",
                answer.headline
            );
        }
    }
}

#[test]
fn replica_map_of_a_real_ring_agrees_with_its_lookups() {
    let now = WallTime::from_unix_secs(0);
    for (name, text) in recorded_fixtures() {
        let query = WhatIfQuery::from_json(&text).unwrap();
        let Some(page) = &query.ring else { continue };
        let is_zone_aware = query.number_value("zones") > 1;
        let config = RingConfig { zone_awareness_enabled: is_zone_aware, ..RingConfig::default() };
        let (replica_map, ring) =
            (ReplicaMap::from_ring_response(page, 3, is_zone_aware), Ring::new(&page.desc, config));
        let tokens = ring.topology().tokens();
        for lost in 0_u128..1 << ring.instances().len() {
            let responds = |ingester: u32| (lost | replica_map.already_down) >> ingester & 1 == 0;
            let queries_fail = service::predict_query(&ring, now, responds).service == Availability::Fails;
            assert_eq!(replica_map.queries_fail(lost), queries_fail, "{name}, {lost:b}");
            let push_fails =
                |key: &u32| service::predict_push(&ring, *key, now, responds).service == Availability::Fails;
            let previous_token = |index: usize| tokens[index.checked_sub(1).unwrap_or(tokens.len() - 1)];
            let failing_ranges = (0..tokens.len()).filter(|index| push_fails(&previous_token(*index)));
            let failing_key_count: f64 = failing_ranges
                .map(|index| f64::from(tokens[index].wrapping_sub(previous_token(index))))
                .sum();
            assert!(
                (replica_map.unwritable_share(lost) - failing_key_count / 4_294_967_296.0).abs() < 1e-9,
                "{name}, {lost:b}"
            );
        }
    }
}

/// A `lose-ingesters` query on a ring with one ingester for each item of `states`. An item is a state, such
/// as `ACTIVE`, or a zone and a state, such as `a ACTIVE`.
fn query_on_ring(states: &[&str], settings: &[(&str, &str)]) -> WhatIfQuery {
    let shard = |(index, state): (usize, &&str)| {
        let (zone, state) = state.split_once(' ').unwrap_or(("", state));
        let tokens = (0..16).map(|token| token * 250_000_007 + index as u32 * 13_000_003);
        let tokens: Vec<_> = tokens.into_iter().collect();
        format!(r#"{{"id":"loki-{index}","state":"{state}","zone":"{zone}","tokens":{tokens:?}}}"#)
    };
    let shards = states.iter().enumerate().map(shard).collect::<Vec<_>>().join(",");
    let mut query = query_with("lose-ingesters", &[]);
    query.use_real_ring(ring::parse(&format!(r#"{{"shards":[{shards}]}}"#)).unwrap()).unwrap();
    settings.iter().for_each(|(name, value)| query.set(name, value).unwrap());
    query
}

#[test]
fn the_which_parameter_loses_exactly_the_named_ingesters() {
    let query = query_on_ring(&["ACTIVE"; 6], &[("which", "loki-1, 4")]);
    let answer = query.answer().unwrap();
    assert!(answer.headline.contains("loki-1 and loki-4"), "{}", answer.headline);
    assert_eq!(
        WhatIfQuery::from_json(&answer.to_json(&query).to_string()).unwrap().answer().unwrap(),
        answer
    );
    let on_random_ring = query_with("lose-ingesters", &[("which", "loki-3")]).answer().unwrap();
    assert!(on_random_ring.headline.contains("loki-3"), "{}", on_random_ring.headline);
    let error = query_on_ring(&["ACTIVE"; 3], &[("which", "loki-7")]).answer().unwrap_err().to_string();
    assert!(error.contains("loki-7") && error.contains("loki-0, loki-1 and loki-2"), "{error}");
}

#[test]
fn as_many_streams_are_hidden_after_a_forget_as_in_the_simulator() {
    for (zones, factor, lost) in
        [(1, 3, &[0, 1][..]), (1, 3, &[0, 1, 2]), (1, 2, &[0]), (3, 3, &[0, 2]), (3, 3, &[0, 1])]
    {
        let cluster = to_cluster(ClusterShape::replicated(6, zones, factor));
        let mut simulation = cluster.to_spec().start().unwrap();
        let names = cluster.ingester_names();
        let desc = simulation.pods[0].process.as_ref().unwrap().ring_desc(RingKind::Ingester).unwrap();
        let to_json = |(id, entry): (&Arc<str>, &InstanceDesc)| serde_json::json!({ "id": **id, "state": "ACTIVE", "zone": *entry.zone, "tokens": entry.tokens[..] });
        let page = serde_json::json!({ "shards": desc.ingesters.iter().map(to_json).collect::<Vec<_>>() });
        let map = ReplicaMap::from_ring_response(&ring::parse(&page.to_string()).unwrap(), factor, zones > 1);
        for index in lost {
            simulation.apply(Command::Kill { pod: names[*index].clone(), dark: false }).unwrap();
        }
        simulation.run_until(Instant::START + Duration::from_secs(5));
        for id in lost.iter().map(|index| names[*index].clone()) {
            simulation
                .apply(Command::Forget { via: "loki-querier-0".into(), ring: "ingester".into(), id })
                .unwrap();
        }
        simulation.run_until(Instant::START + Duration::from_secs(10));

        let lost = counting::combinations::to_bit_set(lost);
        let counted =
            map.share_with_copies_up_to(map.query_spare_without(lost).unwrap(), lost).unwrap_or(0.0);
        let safe = LineAccount::new(&simulation).shares_of(-60..0).of(LineState::Safe);
        assert!((counted + safe - 1.0).abs() < 1e-6, "{zones} {factor} {lost:b}: {counted} {safe}");
    }
}

#[test]
fn unsuitable_starting_rings_are_rejected() {
    let page = |tokens: &str| {
        ring::parse(&format!(r#"{{"shards":[{{"id":"a","state":"ACTIVE","tokens":{tokens}}}]}}"#)).unwrap()
    };
    let try_use_ring = |name: &str, tokens| {
        query_with(name, &[]).use_real_ring(page(tokens)).map_err(|error| error.to_string())
    };
    assert!(try_use_ring("lose-ingesters", "null").unwrap_err().contains("tokens"));
    assert!(try_use_ring("restart", "[1]").unwrap_err().contains("lose-ingesters"));
    assert!(query_on_ring(&["ACTIVE"; 3], &[]).set("ingesters", "4").unwrap_err().to_string().contains('3'));
}

#[test]
fn formula_equals_the_mean_over_all_losses_even_with_few_zones() {
    for (ingester_count, zone_count, replication_factor) in
        [(6, 0, 3), (6, 2, 3), (9, 3, 5), (8, 2, 5), (7, 3, 3), (2, 0, 3), (1, 0, 3)]
    {
        let settings = [
            ("ingesters", ingester_count),
            ("zones", zone_count),
            ("replication_factor", replication_factor),
        ];
        let settings = settings.map(|(name, value)| (name, value.to_string()));
        let answer =
            query_with("lose-ingesters", &settings.each_ref().map(|(name, value)| (*name, &**value)))
                .answer()
                .unwrap();
        let replica_map = ReplicaMap::random(
            ingester_count,
            replication_factor,
            &even_zone_sizes(ingester_count, zone_count),
            zone_count > 1,
            1,
        );
        for lost_count in 0..=ingester_count {
            let loss_sets: Vec<_> = (0_u128..1 << ingester_count)
                .filter(|loss| loss.count_ones() as usize == lost_count)
                .collect();
            let mean = loss_sets.iter().map(|loss| replica_map.unwritable_share(*loss)).sum::<f64>()
                / loss_sets.len() as f64;
            let predicted = metric_at(&answer, &lost_count.to_string(), "streams_failed");
            assert!(
                (predicted - mean).abs() < 1e-6,
                "{ingester_count} {zone_count} {replication_factor}, {lost_count} lost: {predicted}, {mean}"
            );
        }
    }
}

#[test]
fn custom_question_accepts_a_scenario_link() {
    let text = r#"{"name": "mine", "until": "90s", "steps": [{"at": "40s", "do": {"workload": {"pushes_per_second": 5}}},
        {"at": "61s", "do": {"kill": {"pod": "loki-0"}}}, {"at": "61s", "do": {"kill": {"pod": "loki-1"}}}]}"#;
    let link = RunLink::new(Scenario::parse(text).unwrap()).to_query_string().unwrap();
    for prefix in ["", "https://example.org/ringside/#/simulate?"] {
        let mut custom =
            query_with("custom", &[("scenario", &format!("{prefix}{link}")), ("values", "1, 3")]);
        custom.runs = 1;
        let answer = custom.answer().unwrap();
        assert!(metric_at(&answer, "3", "pushes_failed") > 0.0);
        assert!(metric_at(&answer, "3", "queries_failed") > 0.0, "the scenario itself has no queries");
        let best = RunLink::from_query_string(answer.link.as_ref().unwrap()).unwrap().unwrap().scenario;
        assert_eq!(best.options.replication_factor.to_string(), answer.points[answer.marked].at);
    }
    let error = query_with("custom", &[("scenario", "nonsense")]).answer().unwrap_err().to_string();
    assert!(error.contains("a link from Simulate"), "{error}");
}

#[test]
fn restart_interval_with_missing_logs_is_not_reported_as_safe() {
    let mut restart = query_with("restart", &[("wal_replay", "120"), ("pace", "45")]);
    restart.runs = 1;
    let answer = restart.answer().unwrap();
    assert_eq!(metric_at(&answer, "45", "runs_with_failures"), 0.0);
    assert!(metric_at(&answer, "45", "streams_missing") > 0.0);
    assert!(answer.headline.contains("queries silently miss logs"), "{}", answer.headline);
}

#[test]
fn linked_simulation_matches_the_headline() {
    let cases = [
        ("lose-ingesters", &[][..], true),
        ("lose-ingesters", &[("replication_factor", "5")], false),
        ("lose-ingesters", &[("zones", "3")], true),
        ("lose-ingesters", &[("ingesters", "60"), ("which", "7")], false),
        ("lose-a-zone", &[], false),
        ("lose-a-zone", &[("more", "1")], true),
        ("lose-a-zone", &[("zone_awareness", "off"), ("ingesters", "30")], true),
        ("replication-factor", &[("replication_factor", "5")], false),
        ("replication-factor", &[("replication_factor", "1")], true),
        ("restart", &[], false),
        ("restart", &[("pace", "30"), ("unregister_on_shutdown", "false")], true),
        ("restart", &[("ingesters", "12"), ("pace", "10")], false),
        ("restart", &[("zones", "3")], true),
        ("restart", &[("zones", "3"), ("how", "zone-after-zone")], false),
        ("store", &[], true),
        ("store", &[("store", "memberlist")], false),
        ("custom", &[], false),
    ];
    for (name, settings, expect_failures) in cases {
        let mut query = query_with(name, settings);
        query.runs = query.runs.min(2);
        let answer = query.answer().unwrap();
        let link = answer.link.unwrap();
        let RunLink { scenario, at, .. } = RunLink::from_query_string(&link).unwrap().unwrap();
        let mut simulation = scenario.start().unwrap();
        let mut failures_until = |at| {
            simulation.run_until(at);
            let totals = simulation.world.ledger.tally;
            totals.queries_failed + totals.pushes_failed
        };
        // Some clients send requests before the cluster is up.
        let failures_before = failures_until(Instant::START + example_runs::FIRST_STEP_AT);
        let has_failures = failures_until(at) > failures_before;
        let totals = simulation.world.ledger.tally;
        assert!(totals.queries_ok > 20, "{name} {settings:?}: {totals:?}");
        assert_eq!(has_failures, expect_failures, "{name} {settings:?}: {}, {totals:?}", answer.headline);
    }
}

#[test]
fn equivalent_settings_are_not_reported_as_best() {
    let mut custom = query_with("custom", &[("metric", "messages_per_second")]);
    custom.runs = 3;
    let headline = custom.answer().unwrap().headline;
    assert!(!headline.contains("best"), "{headline}");
}

#[test]
fn single_run_is_labelled_as_a_first_estimate() {
    let mut single_run = query_with("add-ingesters", &[]);
    single_run.runs = 1;
    assert!(single_run.answer().unwrap().method.starts_with("First estimate"));
}

#[test]
fn zone_outage_is_tolerated_only_with_zone_awareness() {
    let zone_aware = query_with("lose-a-zone", &[]).answer().unwrap();
    assert_eq!(
        (metric_at(&zone_aware, "0", "queries_failed"), metric_at(&zone_aware, "1", "queries_failed")),
        (0.0, 1.0)
    );
    let zone_unaware = query_with("lose-a-zone", &[("zone_awareness", "off")]).answer().unwrap();
    assert_eq!(metric_at(&zone_unaware, "0", "queries_failed"), 1.0);
    assert!(metric_at(&zone_unaware, "0", "streams_failed") > 0.1);
}

#[test]
fn adding_ingesters_moves_only_their_share_of_replicas() {
    let answer = query_with("add-ingesters", &[]).answer().unwrap();
    let (replicas_moved, hash_mod_n) =
        (metric_at(&answer, "1", "copies_moved"), metric_at(&answer, "1", "hash_mod_n_moved"));
    assert!((0.11..0.18).contains(&replicas_moved), "one of seven: {replicas_moved}");
    assert!((hash_mod_n - 4.0 / 7.0).abs() < 1e-9, "{hash_mod_n}");
    // Each zone holds a third of all replicas, and the new ingester is one of three in its zone.
    let zoned_answer = query_with("add-ingesters", &[("zones", "3")]).answer().unwrap();
    assert!((0.09..0.14).contains(&metric_at(&zoned_answer, "1", "copies_moved")), "one of nine");
    let busiest_share =
        |answer: &WhatIfAnswer, added| metric_at(answer, added, "busiest_bytes_per_second") / 10e6;
    assert!((0.5..0.65).contains(&busiest_share(&zoned_answer, "1")), "2 zones still have 2 ingesters");
    assert!((0.33..0.45).contains(&busiest_share(&zoned_answer, "3")), "3 in each");
}

#[test]
fn sharding_balances_load_down_to_the_token_imbalance() {
    let answer_for = |tokens| query_with("hot-stream", &[("tokens", tokens)]).answer().unwrap();
    let (random, spread_minimizing) = (answer_for("128"), answer_for("spread-minimizing"));
    for answer in [&random, &spread_minimizing] {
        let load: Vec<_> = answer.points.iter().map(|point| point.value("load_peak")).collect();
        assert!(load.is_sorted_by(|a, b| a > b), "{load:?}");
        assert!(load[0] > 2.0 && load[6] > answer.points[6].value("ownership_peak"), "{load:?}");
    }
    assert!(metric_at(&random, "1", "ownership_peak") > 1.1);
    assert!(metric_at(&spread_minimizing, "1", "ownership_peak") < 1.01);
    assert!(metric_at(&spread_minimizing, "64", "load_peak") < metric_at(&random, "64", "load_peak"));
    // The other large streams aren't split.
    let only_hottest = query_with("hot-stream", &[("split", "only_the_hottest")]).answer().unwrap();
    let [all_split, one_split] = [&random, &only_hottest].map(|answer| metric_at(answer, "64", "load_peak"));
    assert!(all_split < 1.5 && (1.6..2.1).contains(&one_split), "{all_split}, {one_split}");
}

#[test]
fn pushes_with_many_streams_fail_for_longer() {
    let failure_minutes = |stream_count| {
        let answer =
            query_with("replication-factor", &[("streams_per_push", stream_count)]).answer().unwrap();
        metric_at(&answer, "3", "push_minutes")
    };
    assert!((failure_minutes("1") * 60.0 - 15.0).abs() < 0.5 && (failure_minutes("20") - 2.8).abs() < 0.05);
}

#[test]
fn longer_timeout_tolerates_pauses_but_detects_deaths_later() {
    let answer = query_with("heartbeats", &[("heartbeat_period", "15"), ("pause", "50")]).answer().unwrap();
    let metric_for = |timeout, metric| metric_at(&answer, timeout, metric);
    assert_eq!((metric_for("60", "noticed_after"), metric_for("60", "pause_unnoticed")), (52.5, 45.0));
    // A 50 s pause exceeds the 60 s timeout if the last heartbeat was more than 10 s old, which happens in a
    // third of the cases.
    assert!((metric_for("60", "false_alarm") - 1.0 / 3.0).abs() < 1e-9);
    assert_eq!((metric_for("30", "false_alarm"), metric_for("120", "false_alarm")), (1.0, 0.0));
    let rare_heartbeats = query_with("heartbeats", &[("heartbeat_period", "60")]).answer().unwrap();
    assert_eq!(
        (
            metric_at(&rare_heartbeats, "60", "pause_unnoticed"),
            metric_at(&rare_heartbeats, "60", "false_alarm")
        ),
        (0.0, 1.0)
    );
}

#[test]
fn every_answer_renders_and_is_independent_of_worker_count() {
    for question in QUESTIONS.into_iter().filter(|question| question.is_charted()) {
        let mut query = query_with(question.name, &[]);
        query.runs = query.runs.min(2);
        let jobs = query.jobs().unwrap();
        // One run at a time, as when the runs are split among workers.
        let run_one_by_one = |job: &WhatIfJob| {
            let runs = (0..query.runs).flat_map(|run| job.run(query.seed, run..run + 1).unwrap());
            runs.into_iter().collect::<Vec<_>>()
        };
        let samples: Vec<_> = jobs.iter().map(run_one_by_one).collect();
        let answer = query.build_answer(&samples);
        assert_eq!(answer, query.answer().unwrap(), "{}", question.name);
        assert!(
            answer.headline.ends_with('.') && answer.headline.chars().count() <= 125,
            "{}",
            answer.headline
        );
        assert!(answer.detail.matches(". ").count() < 2, "{}", answer.detail);
        assert!(answer.points.len() > 2 && answer.marked < answer.points.len());
        assert!(answer.link.as_ref().is_none_or(|link| link.len() <= 2048));
        for width in [320.0, 350.0, 700.0, 880.0] {
            let mut scene = Scene::default();
            BarChart(&answer).paint(Size { width, height: 300.0 }, &mut scene);
            let mut label_boxes: Vec<(&str, [f64; 4])> = Vec::new();
            for (label, text) in scene.labels() {
                let text_width = chart::text_width(text, label.size);
                let left = match label.anchor {
                    Anchor::Start => label.at.x,
                    Anchor::Middle => label.at.x - text_width / 2.0,
                    Anchor::End => label.at.x - text_width,
                };
                let bounds = [left, left + text_width, label.at.y - 6.0, label.at.y + 6.0];
                let is_inside = left >= -1.0 && left + text_width <= width + 1.0;
                // A legend next to the bars must leave them most of the width.
                let is_legend = answer.charted.iter().any(|(_, name)| *name == text);
                assert!(
                    !is_legend || left < width * 0.2 || text_width <= width * 0.2 || label.at.y < 20.0,
                    "{text:?}"
                );
                assert!(is_inside, "{} at {width}: {text:?} leaves the chart", question.name);
                let overlapping = label_boxes.iter().find(|(_, [from, to, top, bottom])| {
                    bounds[0] < *to && *from < bounds[1] && bounds[2] < *bottom && *top < bounds[3]
                });
                assert!(
                    overlapping.is_none(),
                    "{} at {width}: {text:?} lies on {overlapping:?}",
                    question.name
                );
                label_boxes.push((text, bounds));
            }
            assert!(label_boxes.iter().any(|(text, _)| *text == answer.points[answer.marked].at));
        }
        let table = supplement::AnswerTable::of(&answer);
        assert!(table.headings[1..].iter().all(|heading| !heading.contains('_')), "{table:?}");
        assert!(table.to_table().rows.iter().all(|row| row.len() == 1 + answer.points.len()), "{table:?}");
        let json = answer.to_json(&query);
        assert!(json["points"][0]["at"].get(answer.axis).is_some(), "{json}");
        assert_eq!(
            answer.to_csv().lines().count(),
            1 + answer.points.iter().map(|point| point.metrics.len()).sum::<usize>()
        );
    }
}

#[test]
fn a_saved_answer_reproduces_its_query() {
    let mut query = query_with("add-ingesters", &[("ingesters", "4")]);
    (query.runs, query.seed) = (3, 9);
    let answer = query.answer().unwrap();
    let reloaded = WhatIfQuery::from_json(&answer.to_json(&query).to_string()).unwrap();
    assert_eq!(reloaded.answer().unwrap(), answer);
    let minimal =
        WhatIfQuery::from_json(r#"{"name": "lose-ingesters", "settings": {"ingesters": 12}}"#).unwrap();
    assert_eq!(minimal.text_value("ingesters"), "12");
    for (text, expected) in [("{", "lose-ingesters"), ("{}", "name"), (r#"{"name": "x"}"#, "lose-ingesters")]
    {
        let error = WhatIfQuery::from_json(text).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn errors_list_the_valid_alternatives() {
    assert!(WhatIfQuery::new("nonsense").unwrap_err().to_string().contains("lose-ingesters"));
    let mut query = query_with("lose-ingesters", &[]);
    assert!(query.set("ingesters", "1000").unwrap_err().to_string().contains("from 1 to 100"));
    assert!(query.set("colour", "red").unwrap_err().to_string().contains("replication_factor"));
    query.set("ingesters", "1").unwrap();
    assert_eq!(
        metric_at(&query.answer().unwrap(), "0", "streams_failed"),
        1.0,
        "one ingester, replication factor 3"
    );
}

#[test]
fn store_outage_fails_requests_after_a_minute_except_with_memberlist() {
    let mut consul = query_with("store", &[]);
    consul.runs = 1;
    let answer = consul.answer().unwrap();
    assert!(metric_at(&answer, "90", "runs_with_failures") > 0.0);
    assert_eq!(metric_at(&answer, "40", "pushes_failed"), 0.0);
    let mut memberlist = query_with("store", &[("store", "memberlist")]);
    memberlist.runs = 1;
    assert_eq!(metric_at(&memberlist.answer().unwrap(), "180", "pushes_failed"), 0.0);
}

#[test]
fn two_varied_settings_give_a_grid_with_labelled_cells() {
    let settings =
        [("values", "1, 3"), ("vary_too", "lifecycler.heartbeat_timeout"), ("values_too", "30s, 1m, 5m")];
    let mut grid_query = query_with("custom", &settings);
    grid_query.runs = 1;
    let answer = grid_query.answer().unwrap();
    assert_eq!(answer.points.len(), 6);
    assert!(answer.to_csv().contains("\n3,5m,pushes_failed,"), "{}", answer.to_csv());
    let last_coordinates = answer.to_json(&grid_query)["points"][5]["at"].clone();
    assert_eq!(
        (last_coordinates["value"].as_u64(), last_coordinates["value_too"].as_str()),
        (Some(3), Some("5m"))
    );
    // Varying only the first setting gives the same results as the matching row of the grid.
    let mut single_axis = query_with("custom", &[("values", "1, 3")]);
    single_axis.runs = 1;
    assert_eq!(answer.points[2..4], single_axis.answer().unwrap().points[..]);
}

#[test]
fn lines_are_not_called_safe_without_a_word_on_those_that_failing_pushes_refuse() {
    for (link, do_pushes_fail) in [
        ("lose-ingesters.html?ingesters=3&lost=3", true),
        ("lose-ingesters.html?ingesters=3&lost=1", false),
        ("lose-a-zone.html?zone_awareness=off", true),
        ("restart.html?ingesters=3&zones=3", true),
    ] {
        let notes = supplement::Supplement::of(&WhatIfQuery::from_link(link).unwrap()).notes;

        assert_eq!(notes[0].text.contains(notes::REFUSED_LINES), do_pushes_fail, "{link}");
    }
}
