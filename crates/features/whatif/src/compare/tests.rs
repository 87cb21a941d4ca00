#[path = "../../../../analysis/change/src/route/tests/shapes.rs"]
mod shapes;

use std::collections::BTreeMap;

use ringside_change::release::Release;
use ringside_change::route::step::{Action, Farewell, Purpose, RouteStep};
use ringside_change::upgrade::Upgrade;
use ringside_cluster::facts::{LineHarm, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::base::document::Markdown;
use ringside_engine::base::prng::Prng;
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::sim::GoDuration;
use ringside_plan::PlanRequest;
use ringside_simulator::share::RunLink;
use ringside_survival::steps::edits::ValueEdit;
use ringside_survival::steps::obstacle::Obstacle;
use ringside_testing::snapshots::assert_snapshots;
use ringside_testing::sweep;
use serde_json::json;
use shapes::random_shape;

use super::model::{Metric, Trend};
use super::*;
use crate::cluster::reading::{ClusterReading, read_cluster};
use crate::load::streams::Tenant;
use crate::respond;

const ASSUMED: Assumptions = Assumptions {
    bytes_per_second: 10e6,
    tenant: Tenant { streams: 4_000, limit: 5_000 },
    streams_per_push: 1,
    down_minutes: 60,
    is_storage_assumed: [true; 2],
    are_services_assumed: true,
    are_streams_assumed: true,
    is_downtime_assumed: false,
};

fn query(name: &str, settings: &str) -> WhatIfQuery {
    WhatIfQuery::from_link(&format!("{name}.html?{settings}")).unwrap()
}

/// `RINGSIDE_SEEDS` multiplies the number of random cases.
fn case_count(usual: u64) -> u64 {
    sweep::size(usual.div_ceil(5), usual)
        * std::env::var("RINGSIDE_SEEDS").map_or(1, |factor| factor.parse().unwrap())
}

#[test]
fn swapping_the_clusters_mirrors_the_table_and_equal_ones_show_no_change() {
    for case in 0..case_count(200) {
        let mut prng = Prng::stream(1, "pairs", case);
        let [a, b] = [(); 2].map(|()| random_shape(&mut prng, if case % 50 == 49 { 30 } else { 6 }));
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
        assert!(
            equal.rows.iter().all(|row| row.trend == Trend::Same) && equal.route.steps.is_empty(),
            "{a:?}"
        );
    }
}

#[test]
fn the_link_of_a_route_plays_and_skips_its_waits() {
    let link = query("compare", "ingesters=3&after_zones=3").answer().unwrap().link.unwrap();
    let spec = RunLink::from_query_string(&link).unwrap().unwrap().scenario;
    let mut simulation = spec.start().unwrap();
    simulation.run_until(Instant::START + spec.until.0);

    assert!(!RunLink::has_instant(&link) && spec.until.0 < Duration::from_secs(600));
    let running = simulation.pods.iter().filter(|pod| pod.is_up() && pod.is_ingester());
    assert_eq!(running.map(|pod| &*pod.zone).collect::<Vec<_>>(), ["zone-a", "zone-b", "zone-c"]);
    let tally = simulation.world.ledger.tally;
    assert!(
        tally.pushes_ok > 100 && tally.pushes_failed + tally.queries_failed + tally.lines_lost == 0,
        "{tally:?}"
    );
}

/// Helm values for a single binary, or for several ingesters in Distributed mode.
fn values_for(shape: ClusterShape, grace_secs: u64) -> String {
    let ClusterShape { ingesters, flushes_on_shutdown, .. } = shape;
    let has_volumes = shape.has_volumes();
    let (mode, component) =
        if ingesters == 1 { ("SingleBinary", "singleBinary") } else { ("Distributed", "ingester") };
    let store = if shape.storage() == Storage::ObjectStore { "s3" } else { "filesystem" };
    format!(
        "# helm.sh/chart: loki-6.55.0
deploymentMode: {mode}
loki:
  commonConfig: {{replication_factor: {ingesters}}}
  storage: {{type: {store}}}
  schemaConfig: {{configs: [{{object_store: {store}}}]}}
  ingester: {{wal: {{flush_on_shutdown: {flushes_on_shutdown}}}}}
{component}:
  replicas: {ingesters}
  terminationGracePeriodSeconds: {grace_secs}
  persistence: {{enabled: {has_volumes}}}
  zoneAwareReplication: {{enabled: false}}
"
    )
}

#[test]
fn the_table_says_of_log_lines_what_a_simulated_restart_does() {
    for (ingesters, storage) in
        [(3, Storage::ObjectStore), (1, Storage::ObjectStore), (1, Storage::Filesystem)]
    {
        for (has_volumes, flushes_on_shutdown, grace_secs) in [
            (true, true, 1),
            (true, true, 300),
            (true, false, 30),
            (false, true, 1),
            (false, true, 30),
            (false, true, 31),
            (false, true, 40),
            (false, true, 300),
            (false, false, 300),
        ] {
            let shape = ClusterShape {
                folders: ClusterShape::new(1, 1).with_volumes(has_volumes).with_storage(storage).folders,
                flushes_on_shutdown,
                ..ClusterShape::replicated(ingesters, 1, ingesters)
            };
            let mode = if ingesters == 1 { Mode::SingleBinary } else { Mode::Distributed };
            let mut script = Upgrade::restart(Release::new(shape.in_mode(mode)).cluster(1)).script();
            script.cluster.settings.index.worst_case = true;
            script.cluster.options.deployment.termination_grace_period = GoDuration::secs(grace_secs);
            let harm = script.record(&mut |_| {}).unwrap().harm;

            let values = values_for(shape, grace_secs);
            let reading = ClusterReading::of_files(&[("values.yaml", &values)]).unwrap();
            let mut asked = query("compare", "");
            reading.apply(&mut asked, &[]).unwrap();
            let rule = reading.facts.unwrap().durability.judge_restart().worst();
            let row = *compare(&asked).row(Metric::LostLines).unwrap();

            assert_eq!(harm.lost_share, f64::from(rule.is_loss()), "{values}");
            assert_eq!(row.values, [Some(harm.lost_share); 2], "{values}");
            let only_hides = harm.lost_share == 0.0 && harm.hidden.is_some_and(|hidden| hidden.has_earlier);
            assert_eq!(only_hides, rule == LineHarm::EarlierHidden, "{values}");
            let judged_grace =
                Release::new(asked.shape()).cluster(1).options.deployment.termination_grace_period;
            assert_eq!(judged_grace, GoDuration::secs(grace_secs), "{values}");
        }
    }
}

#[test]
fn the_steps_are_simulated_with_the_grace_period_of_the_values() {
    let shape = ClusterShape { flushes_on_shutdown: true, ..ClusterShape::new(3, 1).with_volumes(false) };
    let mut asked = query("compare", "after_heartbeat_timeout=120");
    ClusterReading::of_files(&[("values.yaml", &values_for(shape, 1))])
        .unwrap()
        .apply(&mut asked, &[])
        .unwrap();

    let options = compare(&asked).route.script().cluster.options;

    assert_eq!(options.deployment.termination_grace_period, GoDuration::secs(1));
}

#[test]
fn the_page_behind_a_row_shows_that_rows_number() {
    let asked = query("compare", "");
    for case in sweep::seeds(3, 40) {
        let mut prng = Prng::stream(1, "links", case);
        let now = random_shape(&mut prng, 9);
        let after = if case % 3 == 0 {
            now.resized(now.ingesters + 3, now.zones)
        } else {
            random_shape(&mut prng, 14)
        };
        let comparison = Comparison::new([now, after], ASSUMED).with_restart_costs();
        let mut pages = BTreeMap::new();
        for row in &comparison.rows {
            let Some(linked) = links::question_behind(row.metric, &comparison, &asked) else { continue };
            let page = pages.entry(linked.question.name).or_insert_with(|| {
                let opened = query(linked.question.name, &linked.to_query_string());
                let answer = opened.answer().unwrap();
                let notes: String = Supplement::of(&opened).notes.into_iter().map(|note| note.text).collect();
                [answer.headline, answer.detail, notes].join("\n")
            });
            let headline = page.lines().next().unwrap();
            // The name of a trial has numbers too, which must not pass for the answer's.
            let headline =
                headline.strip_prefix("Trial with").map_or(headline, |rest| rest.split_once(": ").unwrap().1);
            let value = row.values[1].unwrap();
            let is_shown = match (row.metric, value) {
                (Metric::LostLines, _) => headline.contains("logs are lost") == (value > 0.0),
                (Metric::HiddenLines, 0.0) => !headline.contains("hidden"),
                (Metric::RestartFailures, 0.0) => {
                    headline.contains("no request fails") || headline.contains("a moment")
                }
                (Metric::SpareIngesters | Metric::SpareZones, 0.0) => headline.contains("can’t lose any"),
                (Metric::SpareIngesters, _) => {
                    headline.contains(&format!("Lose {value} of")) && headline.contains("nothing fails")
                }
                (Metric::SpareZones, 1.0) => headline.starts_with("Lose a zone, and nothing fails"),
                (Metric::FailedPushes | Metric::FailedQueries, ..0.02) => page.contains("practically never"),
                (metric, _) => page.contains(&metric.format(value)),
            };
            assert!(is_shown, "{case}: {now:?} {after:?} {row:?}\n{page}");
        }
    }
}

#[test]
fn five_terabytes_a_day_suggest_10_to_25_ingesters_and_twice_that_traffic_between_zones() {
    let [size, traffic, _] = size::describe(&compare(&query("compare", "zones=3&per_day=5tb")));

    assert!(size.text.contains("10 to 25") && traffic.text.contains("10\u{202f}TB"), "{size:?} {traffic:?}");
    for volume in ["5", "-1 TB", "NaN GB", "1e9 TB", "5 PB"] {
        assert!(query("compare", "").set("per_day", volume).unwrap_err().to_string().contains("GB or TB"));
    }
}

#[test]
fn before_you_merge_has_the_same_load() {
    for zones in [0, 3] {
        let (small, large) = if zones == 0 { (4, 6) } else { (3, 6) };
        let answer = |name: &str, settings: String| {
            query(name, &format!("zones={zones}&{settings}")).answer().unwrap()
        };
        let compared = answer("compare", format!("ingesters={small}&after_ingesters={large}"));
        let values = |count: usize| {
            let values = include_str!("../../../../../content/values.yaml")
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
    let simulated = before.with_restart_costs();
    assert_eq!((simulated.headline(), metrics(&simulated)), expected);
    assert!(simulated.rows[0].values[1] > Some(0.5), "{:?}", simulated.rows[0]);
}

fn steps_of(settings: &str) -> String {
    let comparison = compare(&query("compare", settings));
    let edits = comparison.offer.edits.iter().flat_map(|step| step.edits.clone());
    let keys = comparison.preparation_edits().into_iter().flatten().chain(edits).map(|edit| match edit {
        ValueEdit::Set { key, value } => format!("`{key}: {value}`"),
        _ => String::new(),
    });
    comparison.step_texts().iter().map(|step| step.to_markdown(0)).chain(keys).collect()
}

#[test]
fn the_steps_name_the_waits_and_the_keys_of_the_mode() {
    for (settings, facts) in [
        ("after_ingesters=3", &["6 minutes", "`ingester.replicas: 3`"][..]),
        ("zones=3&after_ingesters=3", &["25 minutes"]),
        ("zones=3&after_zones=0", &["25 minutes"]),
        (
            "mode=simple-scalable&streams=4500&replication_factor=1&after_replication_factor=3",
            &["new streams would be refused"],
        ),
        ("ingesters=12&zones=3&after_how=one-at-a-time", &["maxUnavailablePct: 1`"]),
        ("after_zones=3", &["`ingester.zoneAwareReplication.migration.enabled: false`"]),
        ("streams=4500&after_ingesters=9", &["max_global_streams_per_user"]),
        ("volumes=off&after_heartbeat_timeout=120", &["terminate=false", "OnDelete", "RollingUpdate"]),
        (
            "after_zones=3&after_how=zone-after-zone",
            &["nodeSelector", "ruler.extraArgs", "3 hours", "OnDelete"],
        ),
        (
            "mode=simple-scalable&after_volumes=off",
            &["write.persistence.volumeClaimsEnabled: false", "orphan"],
        ),
        ("mode=single-binary&volumes=off&after_flush_on_shutdown=on", &["GracePeriodSeconds: 300"]),
        ("mode=single-binary&ingesters=1&replication_factor=1&after_ingesters=3", &["object store"]),
        ("mode=single-binary&after_ingesters=4", &["`singleBinary.replicas: 4`", "terminate=false"]),
    ] {
        for fact in facts {
            assert!(steps_of(settings).contains(fact), "{settings}: {fact}");
        }
    }
}

const ONE_POD: &str = "mode=single-binary&ingesters=1&replication_factor=1";

#[test]
fn no_step_gives_up_a_disk_that_has_or_may_have_all_logs() {
    for (change, obstacle) in [
        ("volumes=off&after_volumes=on", Some(Obstacle::ChunksInPod)),
        ("storage=filesystem&volumes=off&after_flush_on_shutdown=on", Some(Obstacle::ChunksInPod)),
        ("storage=filesystem&after_volumes=off", Some(Obstacle::VolumeRemoved)),
        ("storage=filesystem&after_ingesters=3", Some(Obstacle::ChunksNotShared)),
        ("storage=filesystem&after_heartbeat_timeout=120", None),
        ("storage=object-store&volumes=off&after_volumes=on", None),
    ] {
        let comparison = compare(&query("compare", &format!("{ONE_POD}&{change}")));

        assert_eq!(comparison.obstacle, obstacle, "{change}");
        assert_eq!(comparison.route.steps.is_empty(), obstacle.is_some(), "{change}");
        assert_eq!(comparison.detail().contains("`filesystem`"), obstacle.is_some(), "{change}");
    }
}

#[test]
fn a_flush_to_an_empty_dir_does_not_count_as_safe() {
    let comparison =
        compare(&query("compare", &format!("{ONE_POD}&storage=filesystem&volumes=off&flush_on_shutdown=on")));

    assert_eq!(comparison.row(Metric::LostLines).unwrap().values, [Some(1.0); 2]);
}

#[test]
fn what_is_assumed_stands_above_the_first_step() {
    let comparison = compare(&query("compare", "after_ingesters=4"));
    for text in [views::write::<Markdown>(&comparison, "").text, views::steps(&comparison).0] {
        let (above, _) = text.split_once("Make room").unwrap();

        assert!(
            above.contains("community’s Helm chart 18.11") && above.contains("assume an object store"),
            "{text}"
        );
    }
}

#[test]
fn the_keys_follow_the_chart() {
    let flush_on = "volumes=off&after_flush_on_shutdown=on";
    let keep_claims = "enableStatefulSetAutoDeletePVC: false";
    let unready = "singleBinary.service.publishNotReadyAddresses: false";
    for (settings, on_grafanas, on_the_communitys) in [
        (flush_on, "`ingester.updateStrategy.type: OnDelete`", "`ingester.strategy.type: OnDelete`"),
        (&format!("mode=simple-scalable&{flush_on}"), "prepare_shutdown", "`write.strategy.type: OnDelete`"),
        ("mode=single-binary&after_ingesters=4", keep_claims, unready),
        ("mode=single-binary&after_volumes=off", "mountPath: /var/loki", unready),
    ] {
        let [grafana, community] =
            ["grafana", "community"].map(|chart| steps_of(&format!("chart={chart}&{settings}")));

        assert!(grafana.contains(on_grafanas) && !grafana.contains(on_the_communitys), "{grafana}");
        assert!(community.contains(on_the_communitys) && !community.contains(on_grafanas), "{community}");
    }
    assert!(steps_of("mode=single-binary&after_ingesters=4").contains(keep_claims));
}

#[test]
fn every_disk_is_given_up_only_after_proof_of_a_flush() {
    for case in 0..case_count(300) {
        let mut prng = Prng::stream(1, "proofs", case);
        let given_mode = Mode::ALL[prng.index(3)];
        let chart = Some([Chart::Grafana, Chart::Community][prng.index(2)]);
        let shapes = [(); 2].map(|()| ClusterShape { given_mode, chart, ..random_shape(&mut prng, 6) });
        let comparison = Comparison::new(shapes, Assumptions { is_storage_assumed: [false; 2], ..ASSUMED })
            .with_offer(None, UNKNOWN_DAY);
        let texts = comparison.step_texts().split_off(comparison.preparations().len());
        let has_proof = |index: usize| {
            let sign = &texts[index].check.as_ref().unwrap().sign;
            sign.contains("the flush answers 204") || sign.contains("counter of failures")
        };

        for (index, RouteStep { action, before, after, .. }) in comparison.route.steps.iter().enumerate() {
            let keeps_disks = before.shape.has_volumes() && after.shape.has_volumes();
            let is_proven = match action {
                Action::Remove | Action::Replace(_, Farewell::Drain) => has_proof(index),
                Action::Replace(_, Farewell::Nothing) => keeps_disks,
                Action::Upgrade(Purpose::RemoveDrained) => has_proof(index - 1),
                Action::Upgrade(Purpose::Configure) => keeps_disks || after.is_manual || has_proof(index - 1),
                _ => true,
            };
            assert!(is_proven, "{case}: {action:?}");
        }
    }
}

#[test]
fn the_operator_gets_its_crds_first_and_is_checked_after_the_last_upgrade() {
    let steps = compare(&query("compare", "zones=3&after_how=zone-after-zone")).step_texts();

    assert!(steps[1].pastes[0].text.contains("helm show crds"));
    assert!(steps[steps.len() - 2].to_markdown(0).contains("operator’s pod is ready"));
}

#[test]
fn new_volumes_get_a_size_for_the_load_under_the_key_that_the_chart_reads() {
    let steps = steps_of("volumes=off&after_volumes=on");

    assert!(steps.contains("claims: [{name: data, accessModes: [ReadWriteOnce], size: 40Gi}]"), "{steps}");
    assert!(steps.contains("Pause node drains") && steps.contains("go upwards"), "{steps}");
    assert!(
        steps_of("mode=simple-scalable&megabytes=1&volumes=off&after_volumes=on")
            .contains("write.persistence.size: 10Gi")
    );
}

#[test]
fn only_the_components_that_serve_requests_should_run_twice() {
    let conditions = |settings: &str| compare(&query("compare", settings)).describe_conditions();

    assert!(conditions("after_heartbeat_timeout=120").contains("Distributors, queriers and query frontends"));
    assert!(!conditions(&format!("{ONE_POD}&after_heartbeat_timeout=120")).contains("at least two"));
}

#[test]
fn the_summary_sends_the_reader_to_the_steps_unless_one_upgrade_does_it() {
    for (settings, needs_steps) in [
        ("after_ingesters=3", true),
        ("zones=3&after_ingesters=3", true),
        ("volumes=off&after_flush_on_shutdown=on", true),
        ("mode=single-binary&after_heartbeat_timeout=120", true),
        ("stream_limit=0&after_ingesters=9", false),
    ] {
        let detail = compare(&query("compare", settings)).detail();

        assert_eq!(detail.contains("Follow the steps"), needs_steps, "{detail}");
    }
}

#[test]
fn entries_that_are_not_active_are_named_before_any_change_but_not_in_links() {
    let entry = |index: u32| {
        let state = if index < 2 { "UNHEALTHY" } else { "ACTIVE" };
        json!({ "id": format!("acme-{index}"), "state": state, "tokens": [index * 600_000_000] })
    };
    let ring = json!({ "shards": (0..6).map(entry).collect::<Vec<_>>() });
    let read = read_cluster(&ring.to_string()).unwrap();
    let mut settings = read["settings"].clone();
    settings["after_ingesters"] = 4.into();
    let request = json!({ "name": "compare", "settings": settings, "ring": read["ring"] });
    let asked = WhatIfQuery::from_json(&request.to_string()).unwrap();

    let comparison = compare(&asked);
    let from_link = compare(&query("compare", &asked.to_query_string()));

    for text in [comparison.detail(), comparison.step_texts().swap_remove(1).reason] {
        assert!(
            text.contains("acme-0 is UNHEALTHY and acme-1 is UNHEALTHY. Queries and some pushes fail."),
            "{text}"
        );
    }
    assert!(from_link.detail().starts_with("2 ingesters are not ACTIVE"));
    assert!(!asked.to_query_string().contains("acme"));
}

#[test]
fn pasted_values_only_decide_the_chart_and_the_storage_that_they_state() {
    let periods = |stores: &[&str]| {
        let periods: Vec<_> = stores.iter().map(|store| format!("{{object_store: {store}}}")).collect();
        format!("schemaConfig: {{configs: [{}]}}", periods.join(", "))
    };
    for (comment, loki, expected) in [
        ("", "auth_enabled: false".into(), ["unknown", "unknown"]),
        ("# helm.sh/chart: loki-7.3.0", "storage: {type: filesystem}".into(), ["grafana", "filesystem"]),
        ("# helm.sh/chart: loki-18.11.0", periods(&["s3"]), ["community", "object-store"]),
        ("# helm.sh/chart: loki-13.1.0", periods(&["filesystem", "s3"]), ["older-community", "unknown"]),
        // The chart gives these chunks no folder, so the worst place is assumed.
        ("", format!("storage: {{type: s3}}, {}", periods(&["filesystem"])), ["unknown", "empty-dir"]),
    ] {
        let values = format!(
            "{comment}\ndeploymentMode: SingleBinary\nsingleBinary: {{replicas: 1}}\nloki: {{{loki}}}"
        );
        let read = read_cluster(&values).unwrap();

        assert_eq!(["chart", "storage"].map(|key| read["settings"][key].clone()), expected, "{values}");
    }
}

#[test]
fn no_keys_are_printed_for_a_cluster_that_the_chart_cannot_express() {
    for settings in ["after_zones=2&after_ingesters=8", "mode=simple-scalable&after_zones=3"] {
        assert!(!steps_of(settings).contains("`ingester."), "{settings}");
        assert!(compare(&query("compare", settings)).describe_assumptions().contains("no keys"));
    }
}

#[test]
fn pasted_values_have_the_volumes_and_the_flush_of_their_charts_version() {
    for (version, values, expected) in [
        ("6.46.0", "deploymentMode: Distributed\ningester: {replicas: 3}", ["distributed", "off", "off"]),
        ("18.11.0", "deploymentMode: Distributed\ningester: {replicas: 3}", ["distributed", "off", "on"]),
        ("6.46.0", "deploymentMode: SimpleScalable\nwrite: {replicas: 3}", ["simple-scalable", "on", "off"]),
        ("18.11.0", "deploymentMode: Monolithic\nsingleBinary: {replicas: 3}", ["single-binary", "on", "on"]),
    ] {
        let read = read_cluster(&format!("# helm.sh/chart: loki-{version}\n{values}")).unwrap();
        assert_eq!(
            ["mode", "volumes", "flush_on_shutdown"].map(|key| read["settings"][key].clone()),
            expected
        );
    }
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
        ("flush-on", "ingesters=3&volumes=off&after_flush_on_shutdown=on"),
        (
            "single-binaries-with-1-copy",
            "mode=single-binary&ingesters=3&replication_factor=1&after_ingesters=2",
        ),
        (
            "flush-on-for-grafanas-write-pods",
            "chart=grafana&mode=simple-scalable&ingesters=3&volumes=off&after_flush_on_shutdown=on",
        ),
        ("volumes-on", "ingesters=3&volumes=off&after_volumes=on"),
        (
            "volumes-on-for-one-pod",
            "mode=single-binary&ingesters=1&replication_factor=1&volumes=off&after_volumes=on",
        ),
        ("short-timeout", "after_heartbeat_timeout=10"),
    ];
    // The moves off a disk also have the changes of the table, which take long for large clusters.
    let markdown = |(name, settings)| {
        (
            name,
            views::write::<Markdown>(
                &compare(&query("compare", settings)).simulated(&mut |_| {}),
                SERVED_RUNBOOKS_PAGE,
            )
            .text,
        )
    };
    assert_snapshots("whatif/compare", cases.map(markdown));
}

#[test]
fn restarts_like_any_upgrade_are_counted_and_a_longer_outage_is_an_alarming_cost() {
    let costs = |settings: &str| {
        compare(&query("compare", &format!("{ONE_POD}&storage=filesystem&{settings}")))
            .simulated(&mut |_| {})
            .costs_of_steps()
    };

    let bucket = costs("after_storage=object-store").remove(0);
    assert!(bucket.value.starts_with("Twice") && !bucket.is_alarming, "{bucket:?}");
    let volume = costs("volumes=off&after_volumes=on").remove(0);
    assert!(volume.is_alarming && volume.note.contains("25"), "{volume:?}");
    assert!(!volume.note.contains("no safe route"), "{volume:?}");
}

#[test]
fn a_new_period_begins_at_the_first_midnight_that_is_two_hours_away() {
    let day = |time: &str| first_day(WallTime::parse_rfc3339(time).unwrap());

    assert_eq!(["2026-12-31T22:00:00Z", "2026-12-31T22:00:01Z"].map(day), ["2027-01-01", "2027-01-02"]);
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
        ("ingester:\n  replicas: 4", json!([null, null, null]), "or of the retired loki-distributed"),
        (
            "write: {replicas: 5}\nloki: {commonConfig: {replication_factor: 2}}",
            json!([5, 0, 2]),
            "simple scalable",
        ),
        (
            "deploymentMode: Distributed\ningester: {replicas: 4, zoneAwareReplication: {enabled: false}}",
            json!([4, 0, 3]),
            "By default: replication factor 3",
        ),
        ("loki:\n  commonConfig:\n    replication_factor: 1", json!([null, 0, 1]), "number of ingesters"),
        ("ingester:\n  zoneAwareReplication:\n    enabled: true", json!([null, 3, 3]), "distributed"),
        (
            "loki:\n  loki:\n    auth_enabled: false\n  write:\n    replicas: 5\n  singleBinary:\n    replicas: 0",
            json!([5, 0, 3]),
            "simple scalable",
        ),
        ("common:\n  replication_factor: 2", json!([null, 0, 2]), "number of ingesters"),
        (
            include_str!("../../../../../public/samples/thirty-in-three-zones.json"),
            json!([30, 3, null]),
            "replication factor",
        ),
    ] {
        let answer = read(text);
        let is_asked = |key| answer["unknown"].as_array().unwrap().iter().any(|it| it["setting"] == key);
        let settings = ["ingesters", "zones", "replication_factor"]
            .map(|key| (!is_asked(key)).then(|| &answer["settings"][key]));
        assert_eq!(json!(settings), expected, "{answer}");
        assert!(answer["note"].as_str().unwrap().contains(assumed), "{answer}");
    }
    for text in ["", "a: [", "just some words"] {
        assert!(read(text)["error"].is_string(), "{text}");
    }
}

#[test]
fn an_excerpt_may_have_lost_its_first_indent() {
    let read = read_cluster("deploymentMode: Distributed\n  ingester:\n    replicas: 9\n").unwrap();
    assert_eq!(read["settings"]["ingesters"], 9);
}

#[test]
fn a_comparison_names_the_replays_exception_once_unless_both_clusters_flush_on_shutdown() {
    for (settings, count) in [
        ("ingesters=3&after_ingesters=3", 1),
        ("ingesters=3&after_ingesters=4", 1),
        ("ingesters=3&after_ingesters=4&flush_on_shutdown=on&after_flush_on_shutdown=on", 0),
    ] {
        let comparison = compare(&query("compare", settings));

        for text in [
            views::write::<Markdown>(&comparison, SERVED_RUNBOOKS_PAGE).text,
            views::assumptions(&comparison).0,
        ] {
            assert_eq!(text.matches("#what-a-wal-replay-can-miss").count(), count, "{settings}: {text}");
        }
    }
}
