use ringside_change::event::Event;
use ringside_change::experiment::Side;
use ringside_change::experiment::incident::Incident;
use ringside_change::release::to_run;
use ringside_engine::base::query;
use ringside_engine::sim::{Command, GoDuration, TimedCommand};
use ringside_figure::block::FigureBlock;
use ringside_figure::block::described::{read_cluster, to_shape};
use ringside_simulator::setup::settings;
use ringside_simulator::share::RunLink;
use ringside_simulator::share::experiment::link_to_experiment;
use ringside_testing::sweep;
use serde_json::{Value, json};

use super::presets::{EXAMPLE, PRESETS, Preset, list_presets, list_recommendations};
use super::{Depth, Study, block_in_link, cluster_lines};
use crate::cluster::reading::ClusterReading;
use crate::{WhatIfQuery, respond};
use ringside_change::experiment::ring_watch::PodLabel;

const VALUES: &str = include_str!("../../../../../examples/simple-scalable/values.yaml");

fn study(block: &str) -> Study {
    Study::new(&FigureBlock::parse(block).unwrap()).unwrap()
}

fn finish(mut study: Study, depth: Depth) -> Study {
    while let jobs @ [_, ..] = &study.jobs(depth)[..] {
        for job in jobs {
            let run = study.run(job).unwrap();
            study.hand_in(job.clone(), run);
        }
    }
    study
}

fn answer(lines: &str) -> Study {
    finish(study(&format!("{EXAMPLE}{lines}")), Depth::Headline)
}

fn refusal(lines: &str) -> String {
    let block = FigureBlock::parse(&format!("mode: simple-scalable\n{lines}"));
    block.and_then(|block| Study::new(&block)).err().unwrap().to_string()
}

fn ask(request: Value) -> Value {
    serde_json::from_str(&respond(&json!({ "try": request }).to_string())).unwrap()
}

#[test]
fn the_presets_start_from_the_cluster_of_the_manual() {
    assert_eq!(
        cluster_lines(&ClusterReading::of_files(&[("values.yaml", VALUES)]).unwrap().to_facts()),
        EXAMPLE
    );
}

#[test]
fn each_preset_has_its_answer() {
    let tell = |preset: &Preset| {
        let study = finish(study(&preset.on_example()), Depth::Headline);
        format!(
            "{}\n  {}\n  {}\n  {}\n",
            preset.question,
            study.headline(),
            study.lead(),
            study.describe_runs()
        )
    };
    insta::assert_snapshot!(PRESETS.iter().map(tell).collect::<String>());
}

#[test]
fn each_preset_finds_its_cost() {
    let costs = [
        ("auto-forget", "If gossip is blocked for 3\u{202f}min, lines are hidden"),
        ("heartbeat-timeout", "UNHEALTHY after about 5\u{202f}min"),
        ("factor-2", "If a node and its disk are lost, some pushes fail"),
        ("factor-5", "2 more copies"),
        ("more-pods", "2 more pods"),
        ("zones", "If you run helm upgrade, "),
        ("spot-nodes", "If a zone is down, "),
        ("gateway", "1 more pod"),
        ("scale-down", "If you run helm upgrade, lines stay hidden for longer"),
        ("consul", "If gossip is blocked for 3\u{202f}min, requests fail"),
    ];
    for (name, expected) in sweep::one_in(10, costs) {
        let study = finish(study(&Preset::named(name).unwrap().on_example()), Depth::Cost);
        let losses: Vec<_> = study.list_findings(Side::Today).iter().map(|loss| loss.to_sentence()).collect();
        let cost = format!("{} {}", study.describe_price(), losses.join(" "));
        assert!(cost.contains(expected), "{name}: {cost}");
    }
}

#[test]
fn a_change_that_cannot_matter_gets_no_difference() {
    for lines in [
        "event: crash, pods=2\ncompare: num-tokens=512",
        "event: hang\ncompare: heartbeat-timeout=5m",
        "event: cut\ncompare: gossip-interval=201ms",
    ] {
        let study = answer(lines);
        assert_eq!(study.differences(0), [], "{lines}: {}", study.headline());
    }
}

#[test]
fn an_event_without_a_change_has_the_outcome_of_its_row() {
    for cluster in [
        EXAMPLE,
        "mode: single-binary\ningesters: 1\nreplication-factor: 1\n",
        "ingesters: 15\nzones: 3\nvolumes: on\n",
    ] {
        let shape = to_shape(&read_cluster(&FigureBlock::parse(cluster).unwrap()).unwrap());
        let events = Event::of_table(shape).into_iter().filter(|event| event.is_possible(shape));
        for event in sweep::one_in(if cluster == EXAMPLE { 1 } else { 3 }, events) {
            let study = study(&format!("{cluster}{}", Incident::from(event).write(shape)));
            let run = study.run(&study.jobs(Depth::Headline)[0]).unwrap();

            assert_eq!(run.summary.outcome, event.judge(shape).unwrap().outcome, "{event:?} in {cluster}");
        }
    }
}

#[test]
fn actions_take_the_pods_in_the_same_places_of_the_changed_cluster() {
    let study = answer("do: kill loki-write-0; kill loki-write-1\nwait: 30s\ncompare: ingesters=6, zones=3");
    let marks = &study.experiment.plots[1].marks;

    assert!(marks[0].text.contains("loki-ingester-zone-a-0"), "{marks:?}");
    assert!(study.summaries(0).iter().all(|runs| runs[0].outcome.pushes.has_failures()));
}

#[test]
fn a_pod_that_removes_its_own_entry_has_left_and_is_never_called_forgotten() {
    let list_labels = |lines: &str| {
        let study = study(&format!("{EXAMPLE}{lines}"));
        let moments = study.run(&study.jobs(Depth::Headline)[0]).unwrap().summary.ring.moments;
        moments.into_iter().flat_map(|moment| moment.pods).filter_map(|pod| pod.label).collect::<Vec<_>>()
    };

    for lines in ["event: reclaim\nevent: reclaim", "event: upgrade", "event: scale"] {
        let labels = list_labels(lines);
        assert!(
            labels.contains(&PodLabel::Left) && !labels.contains(&PodLabel::Forgotten),
            "{lines}: {labels:?}"
        );
    }
    assert!(list_labels("autoforget-unhealthy: on\nevent: down").contains(&PodLabel::Forgotten));
}

#[test]
fn a_cluster_that_never_works_gets_the_verdict_of_its_table() {
    let study = answer("event: crash\ncompare: ingesters=1");

    assert_eq!(study.headline(), "With write.replicas: 1, requests fail even without an event.");
    assert!(study.render_pictures().0.contains("Every push fails"));
}

#[test]
fn a_bad_block_names_its_line_and_the_mistake() {
    for (lines, expected) in [
        ("event: crsh", "Line 2, “event: crsh”: There is no event “crsh”. Did you mean “crash”?"),
        ("event: hang, for=2h", "“for” takes a time such as 1m30s, up to 1h."),
        ("event: hang, pods=2", "“hang” only takes “for” and “after”."),
        ("event: crash\ncompare: replication-factor=9", "Enter a whole number from 1 to 7."),
        ("event: crash\ncompare: ingesters=4, 6", "“compare: ingesters=4, 6”: Enter a whole number"),
        ("event: crash\ncompare: gateway=many", "Line 3, “compare: gateway=many”: "),
        (
            "event: crash\ncompare: replication-factor=3",
            "Line 3, “compare: replication-factor=3”: replication_factor is already 3.",
        ),
        ("event: crash\ncompare: heartbeat_timeout=60", "heartbeat_timeout is already 1m."),
        ("event: crash\nstep: It crashes.", "An experiment can’t also have “step”."),
        ("event: crash\nview: pods", "An experiment can’t also have “view”."),
        ("event: crash\ndo: heal", "can’t have both “event” and “do”."),
        ("compare: gateway=2", "Add an event, such as “event: crash”."),
        (
            "ingesters: 4\nevent: crash, pods=4\ncompare: ingesters=3",
            "These events need 4 write pods, but the changed cluster has 3.",
        ),
        (&"event: upgrade\n".repeat(5), "An experiment has at most 4 events."),
        ("event: crash\ncompare: ingesters=31", "it takes at most 30."),
    ] {
        assert!(refusal(lines).contains(expected), "{}", refusal(lines));
    }
}

#[test]
fn the_menus_keep_what_was_typed_beside_its_error() {
    let block = format!("{EXAMPLE}event: hang, for=<b>soon\ncompare: heartbeat-timeout=5m\n");
    let opened = ask(json!({ "open": { "block": block, "preset": "", "cluster": "" } }));

    let part = |id: &str| opened["html"][id].as_str().unwrap();
    assert!(part("menus").contains("value=\"&lt;b&gt;soon\"") && part("menus").contains("value=\"5m\""));
    assert!(part("refused").contains("&lt;b&gt;soon") && opened["runs"] == false);
    assert_eq!(opened["rest"], EXAMPLE);
}

#[test]
fn the_cards_for_a_readers_files_run_and_have_none_of_their_names() {
    let values = VALUES.replace("write:\n  replicas: 3", "fullnameOverride: payroll\nwrite:\n  replicas: 5");
    let facts = ClusterReading::of_files(&[("secret-name.yaml", &values)]).unwrap().to_facts();
    let cards: Vec<_> =
        list_recommendations(&facts).unwrap().into_iter().chain(list_presets(Some(&facts))).collect();

    assert_eq!(cards[0].title, "Run a second gateway pod");
    assert!(
        cards.iter().any(|card| card.block.contains("scale, to=3"))
            && cards.iter().all(|card| !card.title.contains("Consul"))
    );
    for card in cards {
        study(&card.block);
        assert!(
            ["payroll", "secret-name", "my-loki", "eu-west"].iter().all(|name| !card.block.contains(name)),
            "{}",
            card.block
        );
        assert_eq!(block_in_link(&super::address_of(&card.block)), Some(card.block));
    }
}

#[test]
fn a_changed_setting_of_a_run_in_simulate_becomes_an_experiment_with_the_users_actions() {
    let facts = read_cluster(&FigureBlock::parse(EXAMPLE).unwrap()).unwrap();
    let mut spec = to_run(to_shape(&facts));
    spec.steps.push(TimedCommand::new(
        GoDuration::secs(40),
        Command::Kill { pod: "loki-write-1".into(), dark: false },
    ));
    let link_with = |path, value| {
        link_to_experiment(
            &RunLink::new(spec.clone()),
            &settings::set(&spec, path, value).unwrap(),
            Some(facts.clone()),
        )
    };

    let link = link_with("replication_factor", "2").unwrap();
    let mut request: Value =
        query::decode(link.split_once('#').unwrap().1).map(|(name, value)| (name, value.unwrap())).collect();
    ["block", "preset", "cluster"].into_iter().for_each(|name| request[name] = "".into());
    let opened = ask(json!({ "open": request }));

    assert_eq!(opened["block"], format!("{EXAMPLE}\ndo: kill loki-write-1\ncompare: replication-factor=2\n"));
    assert_eq!(opened["runs"], true);
    assert_eq!(link_with("network.loss", "0.1"), None);
}

/// `restart` is held to the table's row by the tests of agreement.
#[test]
fn an_older_question_and_an_experiment_about_the_same_event_agree() {
    let ask_older = |link: &str, at: &str, metric: &str| {
        let points = WhatIfQuery::from_link(link).unwrap().answer().unwrap().points;
        let point = points.into_iter().find(|point| point.at == at).unwrap();
        point.metrics.iter().find(|(name, _)| *name == metric).unwrap().1.value
    };
    let run = |lines: &str| {
        let study = study(&format!("mode: distributed\nvolumes: on\nstorage: object-store\n{lines}"));
        study.run(&study.jobs(Depth::Headline)[0]).unwrap().summary
    };

    for (link, at, lines) in [
        ("lose-a-zone.html?ingesters=6&zones=3", "0", "ingesters: 6\nzones: 3\nevent: zone-down"),
        ("lose-ingesters.html?ingesters=3", "1", "ingesters: 3\nevent: down"),
        ("lose-ingesters.html?ingesters=3", "2", "ingesters: 3\nevent: down, pods=2"),
    ] {
        let summary = run(lines);
        assert_eq!(ask_older(link, at, "streams_failed"), summary.unwritable_share, "{lines}");
        assert_eq!(
            ask_older(link, at, "queries_failed") > 0.0,
            summary.outcome.queries.has_failures(),
            "{lines}"
        );
    }

    let pushes = run("ingesters: 3\nring-store: consul\nevent: ring-store-down, for=90s").outcome.pushes;
    assert!(
        pushes.failing_seconds.abs_diff(ask_older("store.html?outage=90", "90", "pushes_fail_for") as u64)
            <= 5
    );

    let moments = run("ingesters: 3\nevent: down").ring.moments;
    let noticed = moments
        .iter()
        .find(|moment| moment.pods.iter().any(|pod| pod.label == Some(PodLabel::Unhealthy)))
        .unwrap();
    assert!(noticed.second.abs_diff(ask_older("heartbeats.html", "60", "noticed_after") as u64) <= 5);
}
