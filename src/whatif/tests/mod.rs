mod links;
mod zones;

use super::counting::replica_sets::Holders;
use super::counting::zone_sizes::even;
use super::*;
use crate::base::kept::assert_kept;
use crate::base::time::{Instant, WallTime};
use crate::cluster::endpoints::ring;
use crate::draw::geometry::Size;
use crate::draw::scene::{Anchor, Scene};
use crate::dskit::ring::{Desc, InstanceDesc, Ring, RingConfig};
use crate::loki::service::{self, Service};
use crate::sim::{Scenario, Simulation};
use crate::simulator::share::Shared;

fn asked(name: &str, settings: &[(&str, &str)]) -> Asked {
    let mut asked = Asked::new(name).unwrap();
    settings.iter().for_each(|(name, value)| asked.set(name, value).unwrap());
    asked
}

fn value(answer: &Answer, at: &str, metric: &str) -> f64 {
    answer.points.iter().find(|point| point.at == at).unwrap().get(metric)
}

#[test]
fn what_people_believe_of_two_lost_of_ten_is_put_right() {
    let answer = asked("lose-ingesters", &[]).answer().unwrap();
    assert!((value(&answer, "2", "streams_failed") - 1.0 / 15.0).abs() < 1e-9);
    assert_eq!((value(&answer, "1", "queries_failed"), value(&answer, "2", "queries_failed")), (0.0, 1.0));
    let many = asked("lose-ingesters", &[("streams_per_push", "20")]).answer().unwrap();
    let pushes = value(&many, "2", "pushes_failed");
    assert!((0.70..0.76).contains(&pushes), "about three in four: {pushes}");
}

#[test]
fn queries_and_streams_fail_as_the_look_up_says() {
    let now = WallTime::from_unix_secs(1_000);
    for (ingesters, copies, zones) in
        [(3, 3, 0), (1, 3, 2), (6, 3, 3), (7, 3, 0), (9, 3, 3), (6, 5, 0), (5, 1, 0)]
    {
        let drawn = Holders::drawn(ingesters, copies, &even(ingesters, zones), zones > 0, 7);
        let instance = |place: usize| {
            let desc = InstanceDesc {
                timestamp: 999,
                zone: if zones > 0 { format!("zone-{}", place % zones) } else { String::new() }.into(),
                tokens: (0..16).map(|token| token * 250_000_007 + place as u32 * 13_000_003).collect(),
                ..InstanceDesc::default()
            };
            (format!("{place:03}"), desc)
        };
        let config = RingConfig {
            replication_factor: copies,
            zone_awareness_enabled: zones > 0,
            ..RingConfig::default()
        };
        let ring = Ring::new(&(0..ingesters).map(instance).collect::<Desc>(), config);
        for lost in 0_u128..1 << ingesters {
            let fails = service::query(&ring, now, |one| lost >> one & 1 == 0).service == Service::Fails;
            assert_eq!(
                drawn.queries_fail(lost),
                fails,
                "{ingesters} ingesters, {copies} copies, {zones} zones, {lost:b}"
            );
        }
        for (held, share) in drawn.copies.iter().take(20) {
            assert!(*share > 0.0 && held.count_ones() as usize == copies.min(ingesters));
            let others = ((1_u128 << ingesters) - 1) & !held;
            let writes = drawn.refused(others) < 1.0 || drawn.held() < drawn.needed();
            assert!(writes, "enough copies can be written");
        }
    }
}

/// What became of real clusters, each with the question that it answers.
fn recorded() -> Vec<(String, String)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/whatif");
    let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    let files = files.filter(|path| path.extension().is_some_and(|ending| ending == "json"));
    files.map(|path| (path.display().to_string(), std::fs::read_to_string(path).unwrap())).collect()
}

#[test]
fn real_clusters_failed_as_often_as_is_said_here() {
    let files = recorded();
    assert!(files.len() > 5);
    for (name, text) in files {
        let answer = Asked::from_json(&text).unwrap().answer().unwrap();
        let json: serde_json::Value = serde_json::from_str(&text).unwrap();
        for (requests, metric) in [("pushes", "pushes_failed"), ("queries", "queries_failed")] {
            let Some(counts) = json["recorded"][requests].as_array() else { continue };
            let count = |place: usize| counts[place].as_u64().unwrap() as usize;
            let seen = Estimate::share(count(0), count(1));
            let metrics = &answer.points[answer.marked].metrics;
            let said = metrics.iter().find(|(name, _)| *name == metric).unwrap().1;
            assert!(
                seen.low <= said.high + 1e-9 && said.low <= seen.high + 1e-9,
                "{name}: {metric} {said:?}, in fact {seen:?}; {}",
                answer.headline
            );
        }
    }
}

#[test]
fn on_the_ring_of_a_page_fails_what_its_look_ups_say() {
    let now = WallTime::from_unix_secs(0);
    for (name, text) in recorded() {
        let asked = Asked::from_json(&text).unwrap();
        let Some(page) = &asked.ring else { continue };
        let aware = asked.number("zones") > 1;
        let config = RingConfig { zone_awareness_enabled: aware, ..RingConfig::default() };
        let (holders, ring) = (Holders::of_page(page, 3, aware), Ring::new(&page.desc, config));
        let tokens = ring.topology().tokens();
        for lost in 0_u128..1 << ring.instances().len() {
            let answers = |one: u32| (lost | holders.down) >> one & 1 == 0;
            let fails = service::query(&ring, now, answers).service == Service::Fails;
            assert_eq!(holders.queries_fail(lost), fails, "{name}, {lost:b}");
            let fails = |key: &u32| service::push(&ring, *key, now, answers).service == Service::Fails;
            let before = |place: usize| tokens[place.checked_sub(1).unwrap_or(tokens.len() - 1)];
            let share = (0..tokens.len()).filter(|place| fails(&before(*place)));
            let share: f64 = share.map(|place| f64::from(tokens[place].wrapping_sub(before(place)))).sum();
            assert!((holders.refused(lost) - share / 4_294_967_296.0).abs() < 1e-9, "{name}, {lost:b}");
        }
    }
}

/// Every sentence of What if: for counted questions, and for simulated ones with made-up runs.
#[test]
fn of_what_if_the_same_is_said_as_before() {
    // The shares of failed pushes and queries, the second of the first failure, for how many seconds both failed, seconds with
    // an outdated ring, messages and bytes per second.
    const FINE: &[f64] = &[0.0, 0.0, -1.0, 0.0, 0.0, 0.0, 150.0, 90_000.0];
    const BAD: &[f64] = &[0.12, 0.31, 58.0, 30.0, 31.0, 20.0, 170.0, 99_000.0];
    // The same up to the seconds; then how long the rollout lasts, and the share of streams that can't be written.
    const SMOOTH: &[f64] = &[0.0, 0.0, -1.0, 0.0, 0.0, 252.0, 0.0];
    const ROUGH: &[f64] = &[0.3, 0.6, 3.0, 75.0, 76.0, 126.0, 0.5];
    const ENDLESS: &[f64] = &[0.02, 0.0, 3.0, 80.0, 0.0, 3600.0, 0.03];
    const SPREAD: &[f64] = &[0.4, 1.2, 5.0, 14.0, 41.0];
    const GROWN: &[f64] = &[0.4, 0.14, 0.6, 0.5];
    const GROWN_BY_3: &[f64] = &[0.7, 0.33, 0.6, 0.4];

    let mut told = String::new();
    let mut tell = |asked: &Asked, answer: Answer| {
        let changed = asked.settings().filter(|(knob, value)| *value != knob.default);
        let changed = Vec::from_iter(changed.map(|(knob, value)| format!(" {}={value}", knob.name)));
        let Answer { headline, detail, .. } = answer;
        told += &format!("{}{}\n  {headline}\n  {detail}\n", asked.question.name, changed.concat());
    };
    for (name, settings) in [
        ("lose-ingesters", &[][..]),
        ("lose-ingesters", &[("lost", "0")]),
        ("lose-ingesters", &[("lost", "1"), ("streams_per_push", "20")]),
        ("lose-ingesters", &[("lost", "2"), ("streams_per_push", "20")]),
        ("lose-ingesters", &[("ingesters", "6"), ("zones", "3")]),
        ("lose-ingesters", &[("replication_factor", "5")]),
        ("lose-ingesters", &[("replication_factor", "1"), ("lost", "1")]),
        ("lose-ingesters", &[("ingesters", "1"), ("lost", "0")]),
        ("lose-ingesters", &[("ingesters", "1"), ("replication_factor", "1"), ("lost", "1")]),
        ("lose-ingesters", &[("replication_factor", "5"), ("zones", "2"), ("lost", "0")]),
        ("lose-ingesters", &[("which", "3, 4")]),
        ("lose-ingesters", &[("ingesters", "6"), ("zones", "3"), ("streams_per_push", "20")]),
        (
            "lose-ingesters",
            &[("ingesters", "12"), ("zones", "4"), ("replication_factor", "4"), ("lost", "3")],
        ),
        (
            "lose-ingesters",
            &[("ingesters", "12"), ("zones", "5"), ("replication_factor", "5"), ("lost", "3")],
        ),
        ("lose-ingesters", &[("zones", "3"), ("zone_sizes", "6,2,2")]),
        ("lose-ingesters", &[("zones", "2")]),
        ("lose-a-zone", &[]),
        ("lose-a-zone", &[("zones", "2")]),
        ("lose-a-zone", &[("zones", "2"), ("more", "1")]),
        ("lose-a-zone", &[("zone_sizes", "5,3,1"), ("more", "1")]),
        ("lose-a-zone", &[("more", "1")]),
        ("lose-a-zone", &[("more", "2"), ("streams_per_push", "100")]),
        ("lose-a-zone", &[("zone_awareness", "off")]),
        ("replication-factor", &[]),
        ("replication-factor", &[("replication_factor", "2")]),
        ("replication-factor", &[("replication_factor", "5")]),
        ("replication-factor", &[("replication_factor", "7"), ("ingesters", "3")]),
        ("replication-factor", &[("replication_factor", "1"), ("down_minutes", "600")]),
        ("replication-factor", &[("streams_per_push", "20")]),
        ("replication-factor", &[("zones", "3")]),
        ("replication-factor", &[("zones", "2")]),
        ("heartbeats", &[]),
        ("heartbeats", &[("heartbeat_period", "15"), ("pause", "50")]),
        ("heartbeats", &[("pause", "90")]),
        ("heartbeats", &[("heartbeat_period", "60")]),
    ] {
        let asked = asked(name, settings);
        tell(&asked, asked.answer().unwrap());
    }
    for (states, settings) in [
        (&["ACTIVE"; 2][..], &[][..]),
        (&["ACTIVE"; 6], &[]),
        (&["ACTIVE"; 6], &[("lost", "2")]),
        (&["ACTIVE", "ACTIVE", "UNHEALTHY", "ACTIVE", "ACTIVE", "ACTIVE"], &[]),
        (&["ACTIVE", "LEAVING", "UNHEALTHY", "ACTIVE", "ACTIVE", "ACTIVE"], &[("lost", "0")]),
        (&["ACTIVE", "LEAVING", "ACTIVE", "ACTIVE", "ACTIVE", "ACTIVE"], &[]),
        (&["ACTIVE", "LEAVING", "ACTIVE", "ACTIVE", "ACTIVE", "ACTIVE"], &[("which", "1")]),
        (&["a ACTIVE", "b UNHEALTHY", "c ACTIVE", "a ACTIVE", "b ACTIVE", "c ACTIVE"], &[]),
        (&["a ACTIVE", "b LEAVING", "c ACTIVE", "a ACTIVE", "b ACTIVE", "c ACTIVE"], &[("lost", "2")]),
    ] {
        let asked = on_ring(states, settings);
        tell(&asked, asked.answer().unwrap());
    }
    for (name, settings, runs) in [
        ("restart", &[][..], [SMOOTH, ROUGH]),
        ("restart", &[("pace", "90")], [ROUGH, SMOOTH]),
        ("restart", &[("pace", "30"), ("unregister_on_shutdown", "false")], [ROUGH, ROUGH]),
        ("restart", &[("pace", "10"), ("wal_replay", "120")], [SMOOTH, SMOOTH]),
        ("restart", &[("zones", "3")], [ROUGH, SMOOTH]),
        ("restart", &[("zones", "3"), ("ingesters", "10"), ("how", "zone-after-zone")], [ROUGH, SMOOTH]),
        ("restart", &[("zones", "3"), ("how", "one-at-a-time")], [SMOOTH, ENDLESS]),
        ("restart", &[("zones", "3"), ("pace", "60")], [SMOOTH, ROUGH]),
        ("restart", &[("zones", "3"), ("pace", "60"), ("how", "zone-after-zone")], [SMOOTH, ROUGH]),
        ("store", &[], [FINE, BAD]),
        ("store", &[("outage", "180"), ("store", "etcd")], [FINE, BAD]),
        ("store", &[("store", "memberlist")], [FINE, FINE]),
        ("custom", &[], [BAD, FINE]),
        ("custom", &[], [FINE, FINE]),
        ("custom", &[("metric", "rings_outdated")], [BAD, FINE]),
        (
            "custom",
            &[("metric", "bytes_per_second"), ("vary_too", "store"), ("values_too", "consul, etcd")],
            [FINE, BAD],
        ),
        ("size", &[], [SPREAD, SPREAD]),
        ("add-ingesters", &[], [GROWN, GROWN]),
        ("add-ingesters", &[("added", "3")], [GROWN_BY_3, GROWN_BY_3]),
        ("add-ingesters", &[("zones", "3"), ("megabytes", "200")], [GROWN, GROWN]),
        ("hot-stream", &[], [&[1.3, 4.1], &[1.3, 1.5]]),
        ("hot-stream", &[("shards", "16"), ("tokens", "spread-minimizing")], [&[1.0, 4.1], &[1.0, 1.2]]),
        ("hot-stream", &[("shards", "64"), ("split", "only_the_hottest")], [&[1.3, 4.1], &[1.3, 1.8]]),
    ] {
        let asked = asked(name, settings);
        let points = asked.jobs().unwrap().len();
        let samples = (0..points).map(|point| vec![runs[usize::from(2 * point >= points)].to_vec(); 2]);
        tell(&asked, asked.conclude(&Vec::from_iter(samples)));
    }
    assert_kept(&told, "said/what-if", "RINGSIDE_WRITE_SAID", "same_is_said");
}

fn on_ring(states: &[&str], settings: &[(&str, &str)]) -> Asked {
    // A state, or a zone and a state.
    let shard = |(place, state): (usize, &&str)| {
        let (zone, state) = state.split_once(' ').unwrap_or(("", state));
        let tokens = (0..16).map(|token| token * 250_000_007 + place as u32 * 13_000_003);
        let tokens = Vec::from_iter(tokens);
        format!(r#"{{"id":"loki-{place}","state":"{state}","zone":"{zone}","tokens":{tokens:?}}}"#)
    };
    let shards = Vec::from_iter(states.iter().enumerate().map(shard)).join(",");
    let mut asked = asked("lose-ingesters", &[]);
    asked.start_from(ring::parse(&format!(r#"{{"shards":[{shards}]}}"#)).unwrap()).unwrap();
    settings.iter().for_each(|(name, value)| asked.set(name, value).unwrap());
    asked
}

#[test]
fn exactly_the_named_ingesters_are_lost() {
    let asked = on_ring(&["ACTIVE"; 6], &[("which", "loki-1, 4")]);
    let answer = asked.answer().unwrap();
    assert!(answer.headline.contains("loki-1 and loki-4"), "{}", answer.headline);
    assert_eq!(Asked::from_json(&answer.to_json(&asked).to_string()).unwrap().answer().unwrap(), answer);
    let drawn = self::asked("lose-ingesters", &[("which", "loki-3")]).answer().unwrap();
    assert!(drawn.headline.contains("loki-3"), "{}", drawn.headline);
    let error = on_ring(&["ACTIVE"; 3], &[("which", "loki-7")]).answer().unwrap_err().to_string();
    assert!(error.contains("loki-7") && error.contains("loki-0, loki-1 and loki-2"), "{error}");
}

#[test]
fn a_page_that_can_not_be_a_start_is_refused() {
    let page = |tokens: &str| {
        ring::parse(&format!(r#"{{"shards":[{{"id":"a","state":"ACTIVE","tokens":{tokens}}}]}}"#)).unwrap()
    };
    let start =
        |name: &str, tokens| asked(name, &[]).start_from(page(tokens)).map_err(|error| error.to_string());
    assert!(start("lose-ingesters", "null").unwrap_err().contains("tokens"));
    assert!(start("restart", "[1]").unwrap_err().contains("lose-ingesters"));
    assert!(on_ring(&["ACTIVE"; 3], &[]).set("ingesters", "4").unwrap_err().to_string().contains('3'));
}

#[test]
fn the_formula_is_the_mean_over_every_loss_also_where_zones_are_few() {
    for (ingesters, zones, copies) in
        [(6, 0, 3), (6, 2, 3), (9, 3, 5), (8, 2, 5), (7, 3, 3), (2, 0, 3), (1, 0, 3)]
    {
        let settings = [("ingesters", ingesters), ("zones", zones), ("replication_factor", copies)];
        let settings = settings.map(|(name, value)| (name, value.to_string()));
        let answer = asked("lose-ingesters", &settings.each_ref().map(|(name, value)| (*name, &**value)))
            .answer()
            .unwrap();
        let drawn = Holders::drawn(ingesters, copies, &even(ingesters, zones), zones > 1, 1);
        for lost in 0..=ingesters {
            let ways =
                Vec::from_iter((0_u128..1 << ingesters).filter(|way| way.count_ones() as usize == lost));
            let mean = ways.iter().map(|way| drawn.refused(*way)).sum::<f64>() / ways.len() as f64;
            let said = value(&answer, &lost.to_string(), "streams_failed");
            assert!((said - mean).abs() < 1e-6, "{ingesters} {zones} {copies}, {lost} lost: {said}, {mean}");
        }
    }
}

#[test]
fn a_run_of_your_own_can_vary() {
    let text = r#"{"name": "mine", "until": "90s", "steps": [{"at": "40s", "do": {"workload": {"pushes_per_second": 5}}},
        {"at": "61s", "do": {"kill": {"pod": "loki-0"}}}, {"at": "61s", "do": {"kill": {"pod": "loki-1"}}}]}"#;
    let link = Shared::new(Scenario::parse(text).unwrap()).to_link().unwrap();
    for start in ["", "https://example.org/ringside/#/simulate?"] {
        let mut mine = asked("custom", &[("scenario", &format!("{start}{link}")), ("values", "1, 3")]);
        mine.runs = 1;
        let answer = mine.answer().unwrap();
        assert!(value(&answer, "3", "pushes_failed") > 0.0);
        assert!(value(&answer, "3", "queries_failed") > 0.0, "the scenario itself has no queries");
        let best = Shared::from_link(answer.link.as_ref().unwrap()).unwrap().unwrap().scenario;
        assert_eq!(best.options.replication_factor.to_string(), answer.points[answer.marked].at);
    }
    let error = asked("custom", &[("scenario", "nonsense")]).answer().unwrap_err().to_string();
    assert!(error.contains("a link from Simulate"), "{error}");
}

#[test]
fn a_pace_at_which_answers_lack_logs_is_not_called_safe() {
    let mut restart = asked("restart", &[("wal_replay", "120"), ("pace", "45")]);
    restart.runs = 1;
    let answer = restart.answer().unwrap();
    assert_eq!(value(&answer, "45", "runs_with_failures"), 0.0);
    assert!(value(&answer, "45", "streams_missing") > 0.0);
    assert!(!answer.headline.contains("At 45"), "{}", answer.headline);
}

#[test]
fn the_run_to_watch_shows_what_the_headline_says() {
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
    for (name, settings, fails) in cases {
        let mut asked = asked(name, settings);
        asked.runs = asked.runs.min(2);
        let answer = asked.answer().unwrap();
        let link = answer.link.unwrap();
        let Shared { scenario, at, .. } = Shared::from_link(&link).unwrap().unwrap();
        let mut simulation = Simulation::of(&scenario).unwrap();
        let mut failures = |at| {
            simulation.run_until(at);
            let tally = simulation.world.ledger.tally;
            tally.queries_failed + tally.pushes_failed
        };
        // Some clients come before the cluster is up.
        let before = failures(Instant::START + example_runs::BEGINS);
        let failed = failures(at) > before;
        let tally = simulation.world.ledger.tally;
        assert!(tally.queries_ok > 20, "{name} {settings:?}: {tally:?}");
        assert_eq!(failed, fails, "{name} {settings:?}: {}, {tally:?}", answer.headline);
    }
}

#[test]
fn settings_that_make_no_difference_are_not_called_best() {
    let mut custom = asked("custom", &[("metric", "messages_per_second")]);
    custom.runs = 3;
    let headline = custom.answer().unwrap().headline;
    assert!(!headline.contains("best"), "{headline}");
}

#[test]
fn one_run_is_called_a_first_estimate() {
    let mut few = asked("add-ingesters", &[]);
    few.runs = 1;
    assert!(few.answer().unwrap().method.starts_with("First estimate"));
}

#[test]
fn a_zone_is_one_loss_only_with_zone_awareness() {
    let with = asked("lose-a-zone", &[]).answer().unwrap();
    assert_eq!((value(&with, "0", "queries_failed"), value(&with, "1", "queries_failed")), (0.0, 1.0));
    let without = asked("lose-a-zone", &[("zone_awareness", "off")]).answer().unwrap();
    assert_eq!(value(&without, "0", "queries_failed"), 1.0);
    assert!(value(&without, "0", "streams_failed") > 0.1);
}

#[test]
fn only_what_new_ingesters_take_moves() {
    let answer = asked("add-ingesters", &[]).answer().unwrap();
    let (copies, remainders) = (value(&answer, "1", "copies_moved"), value(&answer, "1", "hash_mod_n_moved"));
    assert!((0.11..0.18).contains(&copies), "one of seven: {copies}");
    assert!((remainders - 4.0 / 7.0).abs() < 1e-9, "{remainders}");
    // A third of all copies is in each zone, and the new one is the third in its own.
    let zones = asked("add-ingesters", &[("zones", "3")]).answer().unwrap();
    assert!((0.09..0.14).contains(&value(&zones, "1", "copies_moved")), "one of nine");
    let busiest = |answer: &Answer, at| value(answer, at, "busiest_bytes_per_second") / 10e6;
    assert!((0.5..0.65).contains(&busiest(&zones, "1")), "2 zones still have 2 ingesters");
    assert!((0.33..0.45).contains(&busiest(&zones, "3")), "3 in each");
}

#[test]
fn shards_even_out_the_load_as_far_as_the_tokens_allow() {
    let ask = |tokens| asked("hot-stream", &[("tokens", tokens)]).answer().unwrap();
    let (random, spread) = (ask("128"), ask("spread-minimizing"));
    for answer in [&random, &spread] {
        let load = Vec::from_iter(answer.points.iter().map(|point| point.get("load_peak")));
        assert!(load.is_sorted_by(|fewer, more| fewer > more), "{load:?}");
        assert!(load[0] > 2.0 && load[6] > answer.points[6].get("ownership_peak"), "{load:?}");
    }
    assert!(value(&random, "1", "ownership_peak") > 1.1);
    assert!(value(&spread, "1", "ownership_peak") < 1.01);
    assert!(value(&spread, "64", "load_peak") < value(&random, "64", "load_peak"));
    // The other large streams stay whole.
    let only = asked("hot-stream", &[("split", "only_the_hottest")]).answer().unwrap();
    let [all, one] = [&random, &only].map(|answer| value(answer, "64", "load_peak"));
    assert!(all < 1.5 && (1.6..2.1).contains(&one), "{all}, {one}");
}

#[test]
fn pushes_with_many_streams_fail_for_longer() {
    let minutes = |streams| {
        let answer = asked("replication-factor", &[("streams_per_push", streams)]).answer().unwrap();
        value(&answer, "3", "push_minutes")
    };
    assert!((minutes("1") * 60.0 - 15.0).abs() < 0.5 && (minutes("20") - 2.8).abs() < 0.05);
}

#[test]
fn patience_with_pauses_is_paid_with_seconds_until_a_death_is_noticed() {
    let answer = asked("heartbeats", &[("heartbeat_period", "15"), ("pause", "50")]).answer().unwrap();
    let at = |timeout, metric| value(&answer, timeout, metric);
    assert_eq!((at("60", "noticed_after"), at("60", "pause_unnoticed")), (52.5, 45.0));
    // The last heartbeat is more than ten seconds old in a third of the cases.
    assert!((at("60", "false_alarm") - 1.0 / 3.0).abs() < 1e-9);
    assert_eq!((at("30", "false_alarm"), at("120", "false_alarm")), (1.0, 0.0));
    let rare = asked("heartbeats", &[("heartbeat_period", "60")]).answer().unwrap();
    assert_eq!((value(&rare, "60", "pause_unnoticed"), value(&rare, "60", "false_alarm")), (0.0, 1.0));
}

#[test]
fn every_question_has_an_answer_a_chart_and_a_table_on_any_number_of_workers() {
    for question in QUESTIONS {
        let mut asked = asked(question.name, &[]);
        asked.runs = asked.runs.min(2);
        let jobs = asked.jobs().unwrap();
        // In pieces, as several processors do it.
        let pieces = |job: &Job| {
            let runs = (0..asked.runs).flat_map(|run| job.run(asked.seed, run..run + 1).unwrap());
            Vec::from_iter(runs)
        };
        let samples = Vec::from_iter(jobs.iter().map(pieces));
        let answer = asked.conclude(&samples);
        assert_eq!(answer, asked.answer().unwrap(), "{}", question.name);
        assert!(answer.headline.ends_with('.') && answer.headline.len() < 240, "{}", answer.headline);
        assert!(answer.points.len() > 2 && answer.marked < answer.points.len());
        assert!(answer.link.as_ref().is_none_or(|link| link.len() <= 2048));
        for width in [320.0, 350.0, 700.0, 880.0] {
            let mut scene = Scene::default();
            Bars(&answer).paint(Size { width, height: 300.0 }, &mut scene);
            let mut taken: Vec<(&str, [f64; 4])> = Vec::new();
            for (label, text) in scene.labels() {
                let wide = chart::width(text, label.size);
                let left = match label.anchor {
                    Anchor::Start => label.at.x,
                    Anchor::Middle => label.at.x - wide / 2.0,
                    Anchor::End => label.at.x - wide,
                };
                let area = [left, left + wide, label.at.y - 6.0, label.at.y + 6.0];
                let inside = left >= -1.0 && left + wide <= width + 1.0;
                // Names that stand beside the bars leave most of the width to them.
                let is_name = answer.charted.iter().any(|(_, words)| *words == text);
                assert!(
                    !is_name || left < width * 0.2 || wide <= width * 0.2 || label.at.y < 20.0,
                    "{text:?}"
                );
                assert!(inside, "{} at {width}: {text:?} leaves the chart", question.name);
                let other = taken.iter().find(|(_, [from, to, top, bottom])| {
                    area[0] < *to && *from < area[1] && area[2] < *bottom && *top < area[3]
                });
                assert!(other.is_none(), "{} at {width}: {text:?} lies on {other:?}", question.name);
                taken.push((text, area));
            }
            assert!(taken.iter().any(|(text, _)| *text == answer.points[answer.marked].at));
        }
        let json = answer.to_json(&asked);
        assert!(json["points"][0]["at"].get(answer.axis).is_some(), "{json}");
        assert_eq!(
            answer.to_csv().lines().count(),
            1 + answer.points.iter().map(|point| point.metrics.len()).sum::<usize>()
        );
    }
}

#[test]
fn a_saved_answer_asks_the_same_again() {
    let mut asked = asked("add-ingesters", &[("ingesters", "4")]);
    (asked.runs, asked.seed) = (3, 9);
    let answer = asked.answer().unwrap();
    let again = Asked::from_json(&answer.to_json(&asked).to_string()).unwrap();
    assert_eq!(again.answer().unwrap(), answer);
    let written = Asked::from_json(r#"{"name": "lose-ingesters", "settings": {"ingesters": 12}}"#).unwrap();
    assert_eq!(written.text("ingesters"), "12");
    for (text, says) in [("{", "lose-ingesters"), ("{}", "name"), (r#"{"name": "x"}"#, "lose-ingesters")] {
        let error = Asked::from_json(text).unwrap_err().to_string();
        assert!(error.contains(says), "{error}");
    }
}

#[test]
fn what_makes_no_sense_is_named_with_what_would() {
    assert!(Asked::new("nonsense").unwrap_err().to_string().contains("lose-ingesters"));
    let mut asked = asked("lose-ingesters", &[]);
    assert!(asked.set("ingesters", "1000").unwrap_err().to_string().contains("from 1 to 100"));
    assert!(asked.set("colour", "red").unwrap_err().to_string().contains("replication_factor"));
    asked.set("ingesters", "1").unwrap();
    assert_eq!(
        value(&asked.answer().unwrap(), "0", "streams_failed"),
        1.0,
        "one ingester, replication factor 3"
    );
}

#[test]
fn a_store_that_goes_away_stops_everything_a_minute_later_and_gossip_has_none() {
    let mut consul = asked("store", &[]);
    consul.runs = 1;
    let answer = consul.answer().unwrap();
    assert!(value(&answer, "90", "runs_with_failures") > 0.0);
    assert_eq!(value(&answer, "40", "pushes_failed"), 0.0);
    let mut gossip = asked("store", &[("store", "memberlist")]);
    gossip.runs = 1;
    assert_eq!(value(&gossip.answer().unwrap(), "180", "pushes_failed"), 0.0);
}

#[test]
fn two_settings_make_a_grid_whose_cells_say_what_they_are() {
    let settings =
        [("values", "1, 3"), ("vary_too", "lifecycler.heartbeat_timeout"), ("values_too", "30s, 1m, 5m")];
    let mut grid = asked("custom", &settings);
    grid.runs = 1;
    let answer = grid.answer().unwrap();
    assert_eq!(answer.points.len(), 6);
    assert!(answer.to_csv().contains("\n3,5m,pushes_failed,"), "{}", answer.to_csv());
    let last = answer.to_json(&grid)["points"][5]["at"].clone();
    assert_eq!((last["value"].as_u64(), last["value_too"].as_str()), (Some(3), Some("5m")));
    // Of one setting alone, the same run says the same.
    let mut line = asked("custom", &[("values", "1, 3")]);
    line.runs = 1;
    assert_eq!(answer.points[2..4], line.answer().unwrap().points[..]);
}
