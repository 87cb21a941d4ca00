use serde_json::json;

use super::model::{Metric, Trend};
use super::route::{self, Step};
use super::*;
use crate::base::prng::Prng;
use crate::base::time::Instant;
use crate::plan::PlanRequest;
use crate::sim::Simulation;
use crate::simulator::share::Permalink;
use crate::snapshots::assert_snapshots;
use crate::sweep;
use crate::whatif::respond;

const ASSUMED: Assumptions = Assumptions { megabytes: 10, streams_per_push: 1, down_minutes: 60 };

fn query(name: &str, settings: &str) -> WhatIfQuery {
    WhatIfQuery::from_link(&format!("{name}.html?{settings}")).unwrap()
}

/// `RINGSIDE_SEEDS` multiplies the number of random cases.
fn case_count(usual: u64) -> u64 {
    sweep::size(usual.div_ceil(5), usual)
        * std::env::var("RINGSIDE_SEEDS").map_or(1, |factor| factor.parse().unwrap())
}

fn random_design(prng: &mut Prng, max_ingesters: u64) -> Design {
    let mut below = |bound: u64| (prng.next_u64() % bound) as usize;
    Design {
        heartbeat_timeout_secs: [10, 60, 60, 300][below(4)],
        strategy: Strategy::ALL[below(3)],
        ..Design::new(1 + below(max_ingesters), [0, 0, 2, 3][below(4)], [1, 2, 3, 3, 3, 4, 5][below(7)])
    }
}

#[test]
fn swapping_the_clusters_mirrors_the_table_and_equal_ones_show_no_change() {
    for case in 0..case_count(200) {
        let mut prng = Prng::stream(1, "pairs", case);
        let [a, b] = [(); 2].map(|()| random_design(&mut prng, if case % 50 == 49 { 30 } else { 6 }));
        let [forth, back] = [[a, b], [b, a]].map(|pair| Comparison::new(pair, ASSUMED));
        assert_eq!(forth.rows.len(), back.rows.len(), "{a:?} {b:?}");
        for row in &forth.rows {
            let mut mirrored = *back.row(row.metric).unwrap();
            if row.metric != Metric::MovedStreams {
                mirrored.values.reverse();
            }
            mirrored.trend = match mirrored.trend {
                Trend::Worse => Trend::Better,
                Trend::Better => Trend::Worse,
                trend => trend,
            };
            assert_eq!(*row, mirrored, "{a:?} {b:?}");
        }
        let has_loss = forth.rows.iter().any(|row| row.trend == Trend::Worse);
        assert_eq!(has_loss, forth.rows[0].trend == Trend::Worse, "a loss comes first: {a:?} {b:?}");
        assert!(forth.headline().chars().count() <= 76, "{}", forth.headline());
        let equal = Comparison::new([a, a], ASSUMED);
        assert!(equal.rows.iter().all(|row| row.trend == Trend::Same) && equal.steps.is_empty(), "{a:?}");
    }
}

#[test]
fn no_request_fails_in_the_linked_run_unless_the_page_says_so() {
    let (mut simulated, mut safe) = (0, 0);
    for case in 0.. {
        let mut prng = Prng::stream(1, "sizes", case);
        let now = random_design(&mut prng, 7);
        let after = Design { ingesters: 1 + (prng.next_u64() % 7) as usize, ..now };
        let runs = route::simulate(&route::list_steps([now, after].map(Design::deployed)));
        let Some(link) = runs.link else { continue };
        let mut scenario = Permalink::from_query_string(&link).unwrap().unwrap().scenario;
        if runs.is_safe {
            // Other tokens, delays and requests than in the run that the page measured.
            scenario.seed += case;
            let mut simulation = Simulation::from_scenario(&scenario).unwrap();
            simulation.run_until(Instant::START + scenario.until.0);
            let tally = simulation.world.ledger.tally;
            assert!(tally.pushes_ok > 100 && tally.queries_ok > 50, "{now:?} {after:?}");
            assert_eq!(tally.pushes_failed + tally.queries_failed, 0, "{now:?} {after:?}");
            let running = simulation.pods.iter().filter(|pod| pod.is_up()).count();
            assert_eq!(running, after.deployed().ingesters + 2, "with a distributor and a querier");
            safe += 1;
        } else {
            assert_eq!(
                now.deployed().spare().min(after.deployed().spare()),
                Some(0),
                "the steps are safe if there is a spare: {now:?} {after:?}"
            );
        }
        simulated += 1;
        if simulated == case_count(100) {
            break;
        }
    }
    assert!(safe > simulated / 4, "{safe}");
}

#[test]
fn all_pages_agree_on_the_same_cluster() {
    for zones in [0, 3] {
        let (small, large) = if zones == 0 { (4, 6) } else { (3, 6) };
        let answer = |name: &str, settings: String| {
            query(name, &format!("zones={zones}&{settings}")).answer().unwrap()
        };
        let compared = answer("compare", format!("ingesters={small}&after_ingesters={large}"));
        let value = |metric: &str| compared.points[1].value(metric);
        let marked = |answer: &WhatIfAnswer, metric: &str| answer.points[answer.marked].value(metric);

        let growth = answer("add-ingesters", format!("ingesters={small}&added={}", large - small));
        for metric in ["busiest_bytes_per_second", "streams_moved"] {
            assert!((marked(&growth, metric) / value(metric) - 1.0).abs() < 1e-9, "{metric}");
        }
        let factor = answer("replication-factor", format!("ingesters={large}"));
        for metric in ["push_minutes", "query_minutes"] {
            assert_eq!(marked(&factor, metric), value(metric));
        }
        assert_eq!(marked(&factor, "pushes_may_lose"), value("ingesters_may_lose"));

        // Both simulate, but with other seeds.
        let mut restart = query("restart", &format!("zones={zones}&ingesters={large}"));
        restart.runs = 1;
        let restart = restart.answer().unwrap();
        assert_eq!((marked(&restart, "lasts") / 60.0).round(), value("restart_minutes").round());
        let failure_secs = marked(&restart, "pushes_fail_for").max(marked(&restart, "queries_fail_for"));
        assert!(
            (failure_secs - value("restart_failure_minutes") * 60.0).abs() <= 2.0,
            "{failure_secs} {compared:?}"
        );

        let values = |count: usize| {
            let values = include_str!("../../../content/values.yaml")
                .replace("replicas: 6", &format!("replicas: {count}"));
            values.replace("enabled: true", &format!("enabled: {}", zones > 0))
        };
        let settings = [("megabytes".into(), "10".into())].into();
        let request =
            PlanRequest { old: values(small), new: values(large), settings, ..PlanRequest::default() };
        let plan = request.preliminary_plan().unwrap();
        let load = plan.rows.iter().find(|row| row.key == "load").unwrap();
        let expected = [0, 1].map(|side| {
            Some(format!("{:.1}\u{202f}MB/s", compared.points[side].value("busiest_bytes_per_second") / 1e6))
        });
        assert_eq!([load.now.clone(), load.after.clone()], expected);
    }
}

#[test]
fn the_simulation_changes_neither_the_headline_nor_the_order_of_the_rows() {
    let before = compare(&query("compare", "after_zones=3"));
    let metrics = |comparison: &Comparison| comparison.rows.iter().map(|row| row.metric).collect::<Vec<_>>();
    let expected = (before.headline(), metrics(&before));
    let simulated = before.simulated();
    assert_eq!((simulated.headline(), metrics(&simulated)), expected);
    assert!(simulated.rows[0].values[1] > Some(0.5), "{:?}", simulated.rows[0]);
}

#[test]
fn ingesters_leave_under_the_replication_factor_that_can_spare_one() {
    let is_factor_last =
        |settings| compare(&query("compare", settings)).steps.last() == Some(&Step::ChangeFactor);
    assert!(is_factor_last("after_ingesters=4&after_replication_factor=2"));
    assert!(!is_factor_last("replication_factor=1&after_ingesters=4&after_replication_factor=3"));
    assert!(!is_factor_last("replication_factor=5&after_ingesters=1&after_replication_factor=1"));
}

#[test]
fn the_steps_name_the_waits_and_settings_that_keep_logs_complete() {
    for (settings, facts) in [
        ("after_ingesters=3", &["6 minutes"][..]),
        ("zones=3&after_ingesters=3", &["25 minutes"]),
        ("zones=3&after_zones=0", &["25 minutes"]),
        ("after_ingesters=9", &["use_owned_stream_count"]),
        ("after_heartbeat_timeout=120", &["prepare_shutdown"]),
        ("after_zones=3&after_how=zone-after-zone", &["nodeSelector", "ruler.extraArgs", "OnDelete"]),
    ] {
        let steps = compare(&query("compare", settings)).step_texts();
        for fact in facts {
            assert!(steps.iter().any(|step| step.text.contains(fact)), "{settings}: {fact}");
        }
    }
}

#[test]
fn a_move_to_zones_changes_the_size_after_the_old_ingesters_are_gone() {
    let steps = |count| compare(&query("compare", &format!("after_zones=3&after_ingesters={count}"))).steps;

    assert!(matches!(steps(6)[..], [.., Step::RetireOldZones]));
    assert!(matches!(steps(9)[..], [.., Step::RetireOldZones, Step::Grow(_)]));
    assert!(matches!(steps(3)[..], [.., Step::RetireOldZones, Step::RemoveFirst(_), Step::RemoveOthers(_)]));
}

#[test]
fn a_step_that_restarts_pods_has_a_warning_only_if_requests_can_fail() {
    let warns = |settings| !compare(&query("compare", settings)).warning().is_empty();

    assert!(warns("zones=3&after_heartbeat_timeout=120"));
    assert!(warns("after_replication_factor=2"));
    assert!(!warns("after_heartbeat_timeout=120"));
    assert!(!warns("zones=3&after_heartbeat_timeout=120&after_how=zone-after-zone"));
}

#[test]
fn comparisons_match_their_snapshots() {
    let cases = [
        ("6-to-4", "after_ingesters=4"),
        ("6-to-12", "after_ingesters=12"),
        ("6-to-4-with-2-copies", "replication_factor=2&after_ingesters=4"),
        ("6-to-4-in-zones", "zones=3&after_ingesters=4"),
        ("9-to-6-in-zones", "ingesters=9&zones=3&how=zone-after-zone&after_ingesters=6"),
        ("3-to-1", "ingesters=3&after_ingesters=1"),
        ("factor-3-to-2", "after_replication_factor=2"),
        ("factor-1-to-3", "replication_factor=1&after_replication_factor=3"),
        ("into-zones", "after_zones=3"),
        ("into-larger-zones", "after_zones=3&after_ingesters=9&after_how=zone-after-zone"),
        ("timeout-in-zones", "ingesters=3&zones=3&after_heartbeat_timeout=120"),
        ("out-of-zones", "zones=3&after_zones=0"),
        ("operator", "zones=3&after_how=zone-after-zone"),
        ("short-timeout", "after_heartbeat_timeout=10"),
    ];
    let markdown = |(name, settings)| (name, comparison_as_markdown(&query("compare", settings)).unwrap());
    assert_snapshots("whatif/compare", cases.map(markdown));
}

#[test]
fn a_saved_comparison_reproduces_its_query() {
    let query = query("compare", "ingesters=3&after_replication_factor=1");
    let saved = to_answer(&compare(&query)).to_json(&query).to_string();
    assert_eq!(WhatIfQuery::from_json(&saved).unwrap().values, query.values);
}

#[test]
fn any_excerpt_is_read_with_the_defaults_that_it_needs() {
    let read =
        |text: &str| serde_json::from_str::<Value>(&respond(&json!({ "read": text }).to_string())).unwrap();
    for (text, expected, assumed) in [
        (
            "ingester:\n  replicas: 4",
            json!([6, 3, 3]),
            "deploymentMode Distributed, 3 zones, replication factor 3",
        ),
        (
            "write: {replicas: 5}\nloki: {commonConfig: {replication_factor: 2}}",
            json!([5, 0, 2]),
            "SimpleScalable",
        ),
        (
            "deploymentMode: Distributed\ningester: {replicas: 4, zoneAwareReplication: {enabled: false}}",
            json!([4, 0, 3]),
            "Assumed: replication factor 3",
        ),
        ("loki:\n  commonConfig:\n    replication_factor: 1", json!([null, 0, 1]), "number of ingesters"),
        ("ingester:\n  zoneAwareReplication:\n    enabled: true", json!([null, 3, 3]), "Distributed"),
        (
            "loki:\n  loki:\n    auth_enabled: false\n  write:\n    replicas: 5\n  singleBinary:\n    replicas: 0",
            json!([5, 0, 3]),
            "SimpleScalable",
        ),
        ("common:\n  replication_factor: 2", json!([null, 0, 2]), "number of ingesters"),
        (
            include_str!("../../../public/samples/thirty-in-three-zones.json"),
            json!([30, 3, null]),
            "replication factor",
        ),
    ] {
        let answer = read(text);
        let settings =
            ["ingesters", "zones", "replication_factor"].map(|key| answer["settings"][key].clone());
        assert_eq!(json!(settings), expected, "{answer}");
        assert!(answer["note"].as_str().unwrap().contains(assumed), "{answer}");
    }
    for text in ["", "a: [", "just some words"] {
        assert!(read(text)["error"].is_string(), "{text}");
    }
}

#[test]
fn an_excerpt_may_have_lost_its_first_indent() {
    let read = source::read_cluster("deploymentMode: Distributed\n  ingester:\n    replicas: 9\n").unwrap();
    assert_eq!(read["settings"]["ingesters"], 9);
}
