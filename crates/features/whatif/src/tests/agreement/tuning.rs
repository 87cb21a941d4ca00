//! Follows the engine's settings from each kind of file into the run of each page.

use ringside_change::assumptions::assume_worst;
use ringside_change::event::Event;
use ringside_change::release::to_run;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::facts::tuning::{Tunable, Unit};
use ringside_cluster::shape::ClusterShape;
use ringside_config::examine;
use ringside_config::setup::{SetupFile, read_setup};
use ringside_draw::sheet::Tone;
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{GoDuration, Options, Scenario};
use ringside_figure::block::{FigureBlock, described};
use ringside_figure::storyboard::Storyboard;
use ringside_plan::PlanRequest;
use ringside_simulator::share::RunLink;
use serde_json::{Value, json};

use super::files::{Files, TAG};
use super::pages;
use crate::cluster::reading::ClusterReading;
use crate::cluster::test_clusters::Base;
use crate::real_cluster::tests::{copy_of, read_settings};

/// The engine's sections that Loki has too, each with its place in Loki's configuration.
const SECTIONS: [(&str, &str); 3] =
    [("memberlist", "memberlist"), ("lifecycler", "ingester.lifecycler"), ("ingester", "ingester")];

/// The fields in them that aren't followed here, and why.
const OTHER_FIELDS: [(&[&str], &str); 4] = [
    (&["join_members", "cluster_label"], "they are the reader's text, and the same for all pods"),
    (&["rings"], "no simulated request reads another ring than the ingesters'"),
    (&["zone_aware_routing"], "it is named"),
    (
        &[
            "unregister_on_shutdown",
            "wal",
            "wal_replay",
            "flush_on_shutdown",
            "flush_duration",
            "flush_after",
        ],
        "they are facts, which have their own mutations",
    ),
];

struct Mutation {
    /// Into the engine's options as JSON.
    pointer: String,
    key: String,
    value: Value,
}

fn mutate_engine_settings() -> Vec<Mutation> {
    let usual = json!(to_run(ClusterShape::new(3, 1)).options);
    let mut mutations = vec![Mutation {
        pointer: "/workload/push_timeout".into(),
        key: "ingester_client.remote_timeout".into(),
        value: json!("7s"),
    }];
    for (section, path) in SECTIONS {
        for (name, usual) in usual[section].as_object().unwrap() {
            if OTHER_FIELDS.iter().any(|(names, _)| names.contains(&&**name)) {
                continue;
            }
            let value = match usual {
                Value::Bool(is_on) => json!(!is_on),
                Value::Number(count) => json!(count.as_u64().unwrap() + 1),
                time => {
                    let time: GoDuration = serde_json::from_value(time.clone()).unwrap();
                    json!(GoDuration(time.0 + GoDuration::millis(1_500).0))
                }
            };
            let key = match &**name {
                "persist_tokens" => format!("common.{name}"),
                "heartbeat_timeout" => format!("{path}.ring.{name}"),
                _ => format!("{path}.{name}"),
            };
            mutations.push(Mutation { pointer: format!("/{section}/{name}"), key, value });
        }
    }
    mutations
}

fn with_setting(files: &Files, key: &str, value: impl Into<Value>) -> Files {
    match (files, key.split_once('.').unwrap()) {
        (Files::Values(_), ("memberlist", name)) => {
            files.with(&format!("loki.extraMemberlistConfig.{name}"), value)
        }
        (Files::Values(_), _) => files.with(&format!("loki.structuredConfig.{key}"), value),
        _ => files.with_setting(key, value),
    }
}

fn run_of_link(settings: &str) -> Scenario {
    to_run(ClusterShape::settle(&ClusterFacts::try_from(settings.to_owned()).unwrap()))
}

/// By way of a link, and then of a block.
fn run_of(reading: &ClusterReading) -> Scenario {
    let block =
        FigureBlock::parse(&described::write_lines(&reading.to_query_string(), None).unwrap()).unwrap();
    run_of_link(&described::to_query_string(&block).unwrap())
}

fn run_of_text(text: &str) -> Scenario {
    run_of(&ClusterReading::of_files(&[("loki.yaml", text)]).unwrap())
}

fn options_in_plan(old: &str) -> Options {
    let request =
        PlanRequest { old: old.to_owned(), new: old.replace(TAG, "3.5.2"), ..PlanRequest::default() };
    let plan = request.plan().unwrap();
    let link = plan.rollout.expect(&plan.reason).watch.unwrap();
    RunLink::from_query_string(&link).unwrap().unwrap().scenario.options.clone()
}

#[test]
fn every_setting_of_the_engine_goes_from_each_kind_of_file_into_each_run() {
    let mutations = mutate_engine_settings();
    let base = Base::ThreePods;
    // Otherwise no pod could start, once it aborts without a peer.
    let values = base.cluster().with("memberlist.service.publishNotReadyAddresses", true);
    for files in [Files::Values(values), Files::manifests(base), Files::compose(base)] {
        let files = mutations.iter().fold(files, |files, it| with_setting(&files, &it.key, it.value.clone()));
        let reading = pages::read(&files);
        let (_, text) = files.render().pop().unwrap();
        let mut runs = vec![("a block", run_of(&reading).options.clone())];
        if matches!(files, Files::Compose { .. }) {
            let settings = read_settings(&[&examine(&text).unwrap()], reading.facts.as_ref()).unwrap();
            let mut copy = copy_of(3, 0, settings).options;
            // A real ring brings its own tokens.
            copy.lifecycler.num_tokens = runs[0].1.lifecycler.num_tokens;
            copy.lifecycler.persist_tokens = runs[0].1.lifecycler.persist_tokens;
            runs.push(("My cluster", copy));
            runs.push(("a configuration alone", run_of_text(&text).options.clone()));
        } else {
            runs.push(("plan", options_in_plan(&text)));
        }

        for (page, options) in runs {
            let options = json!(options);
            for Mutation { pointer, key, value } in &mutations {
                assert_eq!(options.pointer(pointer), Some(value), "{key} in {page}, for {text}");
            }
        }
    }
}

#[test]
fn the_table_waits_as_long_as_the_lifecycler() {
    let files =
        Files::Values(Base::OnePod.cluster()).with_setting("ingester.lifecycler.min_ready_duration", "2m");

    let outage = pages::table(&pages::read(&files), Event::Upgrade).outcome.pushes.failing_seconds;
    assert!((150..200).contains(&outage), "{outage}");
}

#[test]
fn retries_only_count_if_they_are_known_to_wait() {
    let cluster = Base::Zones.cluster();
    for (key, value, tries) in [
        ("loki.image.tag", json!(TAG), 5),
        ("loki.image.tag", json!("2.9.4"), 1),
        ("loki.query_range.max_retries", json!(3), 3),
        ("loki.structuredConfig.query_range.max_retries", json!(0), 1),
        ("loki.query_range.max_retries", json!("${TRIES}"), 1),
        ("queryFrontend.extraArgs", json!(["-querier.max-retries-per-request=2"]), 2),
        ("queryFrontend.replicas", json!(0), 1),
    ] {
        assert_eq!(run_of_text(&cluster.with(key, value).text()).settings.query_tries, tries, "{key}");
    }
    for files in [Files::manifests(Base::ThreePods), Files::compose(Base::ThreePods)] {
        let reading = pages::read(&files.with_setting("query_range.max_retries", 3));
        assert_eq!(run_of(&reading).settings.query_tries, 3);
    }
}

#[test]
fn a_run_has_the_defaults_of_its_chart_unless_the_values_replace_them() {
    let usual = Base::ThreePods.cluster();
    let replaced = usual.with("loki.memberlistConfig.join_members", vec!["loki-memberlist"]);
    let with_flag = usual.with("write.extraArgs", vec!["-memberlist.rejoin-interval=45s"]);
    for (cluster, chart, secs) in [
        (&usual, "13.0.0", 0),
        (&usual, "13.1.0", 90),
        (&usual, "18.11.0", 90),
        (&replaced, "18.11.0", 0),
        (&with_flag, "18.11.0", 45),
    ] {
        let run = run_of_text(&cluster.text().replace("6.55.0", chart));
        assert_eq!(run.options.memberlist.rejoin_interval, GoDuration::secs(secs), "{chart}");
        assert!(!run.options.dns.publish_not_ready_addresses);
    }

    let published = usual.with("memberlist.service.publishNotReadyAddresses", true);
    assert!(run_of_text(&published.text()).options.dns.publish_not_ready_addresses);
}

#[test]
fn a_link_has_nothing_that_its_chart_implies() {
    for chart in ["6.55.0", "18.11.0"] {
        let values = Base::Zones.cluster().text().replace("6.55.0", chart);
        let link = ClusterReading::of_files(&[("values.yaml", &values)]).unwrap().to_query_string();
        assert!(Tunable::NAMES.iter().all(|name| !link.contains(name)), "{link}");
    }
}

#[test]
fn a_value_that_cannot_be_read_or_simulated_is_named_without_its_text() {
    let cluster = Base::ThreePods.cluster();
    for (key, value, words) in [
        ("loki.extraMemberlistConfig.rejoin_interval", json!("${hunter2}"), "assumes rejoin_interval 0s"),
        ("loki.extraMemberlistConfig.gossip_interval", json!("1ms"), "gossip_interval 50ms in place of 1ms"),
        ("loki.extraMemberlistConfig.zone_aware_routing.enabled", json!(true), "routing off in place of on"),
        ("loki.existingSecretForConfig", json!("hunter2"), "the defaults for memberlist"),
    ] {
        let cluster = cluster.with(key, value);
        let table = cluster.query("survives").unwrap();

        assert!(table.describe_sources().contains(words), "{key}");
        assert!(run_of_text(&cluster.text()).about.contains(words), "{key}");
        assert!(!table.to_query_string().contains("hunter2"));
    }
}

#[test]
fn the_engine_takes_the_run_for_any_number() {
    for setting in Tunable::ALL.iter().filter(|setting| setting.row().unit != Unit::Switch) {
        for number in [0, 1, u32::MAX] {
            let link = format!("ingesters=100&{}={}", setting.name(), setting.format(number));
            assert!(run_of_link(&link).options.check().is_ok(), "{link}");
        }
    }
}

#[test]
fn a_split_heals_with_a_rejoin_interval_and_a_story_says_why_it_stays_without() {
    for (line, heals) in [("rejoin-interval: 30s", true), ("chart: community", true), ("", false)] {
        let text = format!(
            "mode: single-binary\n{line}\nstep: Cut.\ndo: cut loki-1; wait 2m; heal; wait 3m\nstep: Later.\nwait: 10s\n"
        );
        let mut story = Storyboard::new(&FigureBlock::parse(&text).unwrap(), None).unwrap().finish().unwrap();

        assert_eq!(story.panels[1].shown.verdicts[0].tone == Tone::Works, heals, "{line}");
        assert_eq!(
            format!("{:?}", story.paint(None).unwrap().scene).contains("rejoin_interval"),
            !heals,
            "{line}"
        );
    }
}

#[test]
fn one_container_stays_one_pod() {
    let text = "services:\n  loki:\n    image: grafana/loki:3.5.0\n    command: -config.file=/etc/loki/local-config.yaml\n";
    let setup = read_setup(&[SetupFile::read("compose.yaml", text).unwrap()]);
    let run = to_run(ClusterShape::settle(&assume_worst(&setup.facts.unwrap())));

    assert_eq!(run, run_of_text(text));
    let options = &run.options;
    assert_eq!((options.groups.len(), options.groups[0].count, options.replication_factor), (1, 1, 1));
}

#[test]
fn the_deadlock_that_a_rule_reports_happens_in_a_first_start_and_its_fix_ends_it() {
    let count_ready_pods = |text: &str| {
        let mut run = run_of_text(text);
        run.options.settled = false;
        let mut simulation = run.start().unwrap();
        simulation.run_until(Instant::START + GoDuration::secs(280).0);
        simulation.pods.iter().filter(|pod| pod.ready).count()
    };
    let values = "# helm.sh/chart: loki-6.55.0\ndeploymentMode: SingleBinary\nsingleBinary: {replicas: 3}\nloki:\n  \
                  extraMemberlistConfig:\n    abort_if_cluster_fast_join_fails: true\n";
    let report = examine(values).unwrap();
    let finding = report.findings.iter().find(|finding| finding.rule == "ABORT-DEADLOCK").unwrap();

    assert_eq!(count_ready_pods(values), 0);
    assert_eq!(count_ready_pods(&finding.fix.as_ref().unwrap().apply(values)), 3);
}
