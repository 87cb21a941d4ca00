//! Opens what earlier releases stored. README.md describes the files.

#![allow(clippy::unwrap_used, reason = "a test that cannot read its input has failed")]

#[path = "../cli/command.rs"]
mod command;
mod files;

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use files::{Link, list, list_links, path, read};
use regex::Regex;
use ringside_cluster::recording;
use ringside_drill::DrillSet;
use ringside_drill::score::DrillProgress;
use ringside_engine::base::query;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::page::Page;
use ringside_plan::PlanRequest;
use ringside_simulator::share::{RunLink, unpack};
use serde_json::{Value, json};

fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

fn run_cli(arguments: &[&str], input: &str) -> String {
    let output = command::run(Path::new("."), arguments, input);
    assert_ne!(output.status.code(), Some(2), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// The links that begin in one of these ways, each with the part after that beginning.
fn links_to(beginnings: &[&str]) -> Vec<(String, String)> {
    let split = |Link { place, address, .. }| {
        let rest = beginnings.iter().find_map(|beginning| address.strip_prefix(beginning))?;
        Some((place, rest.to_owned()))
    };
    let links: Vec<_> = list_links().into_iter().filter_map(split).collect();
    assert!(!links.is_empty(), "{beginnings:?}");
    links
}

/// A later release may write more fields, but has to keep every stored one.
#[track_caller]
fn assert_keeps(stored: &Value, written: &Value, place: &str) {
    let as_duration = |value: &Value| ringside_engine::base::go::duration::parse(value.as_str()?).ok();
    match stored {
        Value::Object(fields) => {
            for (name, value) in fields {
                assert_keeps(value, &written[name], &format!("{place}.{name}"));
            }
        }
        Value::Array(items) => {
            assert_eq!(written.as_array().map_or(0, Vec::len), items.len(), "{place}");
            for (index, item) in items.iter().enumerate() {
                assert_keeps(item, &written[index], &format!("{place}[{index}]"));
            }
        }
        Value::Number(number) => assert_eq!(written.as_f64(), number.as_f64(), "{place}"),
        _ if as_duration(stored).is_some() => {
            assert_eq!(as_duration(written), as_duration(stored), "{place}")
        }
        _ => assert_eq!(written, stored, "{place}"),
    }
}

#[test]
fn every_run_has_the_fingerprint_that_it_had() {
    let mut runs = Vec::new();
    for name in [list("scenario.json"), list("simulation.json")].concat() {
        runs.push((name.clone(), RunLink::from_file(&read(&name)).unwrap()));
    }
    for name in list("runs.jsonl") {
        for (number, line) in (1..).zip(read(&name).lines()) {
            runs.push((format!("{name}:{number}"), RunLink::from_file(line).unwrap()));
        }
    }
    for (place, link) in links_to(&["#/simulate?", "embed.html?"]) {
        runs.extend(RunLink::from_query_string(&link).unwrap().map(|run| (place, run)));
    }

    let to_fingerprint =
        |run: &RunLink| format!("{:016x}", run.scenario.run().unwrap().simulation.fingerprint());
    let found: BTreeMap<_, _> = runs.iter().map(|(place, run)| (place, to_fingerprint(run))).collect();
    assert_eq!(json!(found), parse(&read("expected/runs.json")));
}

/// Otherwise a command's description could change the fingerprints of links without failing a test.
#[test]
fn every_command_is_in_a_stored_run() {
    let schema = parse(include_str!("../../docs/reference/schemas/scenario.json"));
    let runs: String = list("runs.jsonl").iter().map(|name| read(name)).collect();
    for command in schema["$defs"]["Command"]["oneOf"].as_array().unwrap() {
        let name = &command["required"][0];
        assert!(runs.contains(&format!("\"do\":{{{name}:")), "{name}");
    }
}

#[test]
fn a_saved_run_keeps_every_field() {
    for name in list("simulation.json") {
        let text = read(&name);
        assert_keeps(&parse(&text), &parse(&RunLink::from_file(&text).unwrap().to_file()), &name);
    }
}

#[test]
fn a_link_to_a_run_keeps_its_time_view_and_fingerprint() {
    for (place, link) in links_to(&["#/simulate?"]) {
        let run = RunLink::from_query_string(&link).unwrap().unwrap();
        let written = run.to_long_query_string().unwrap();
        let written: BTreeMap<_, _> = query::decode(&written).collect();
        for (name, value) in query::decode(&link).filter(|(name, _)| !["s", "play"].contains(name)) {
            assert_keeps(&json!(value), &json!(written.get(name)), &format!("{place}: {name}"));
        }
    }
}

#[test]
fn every_block_keeps_its_steps_and_its_fingerprint() {
    let [fingerprint, time] =
        [r"(?m)^fingerprint (\w+)", r"(?m)^ ?(\d+:\d\d)  "].map(|it| Regex::new(it).unwrap());
    let mut found = BTreeMap::new();
    for name in list(".md") {
        run_cli(&["figure", "--check", &path(&name)], "");
        for (number, block) in (1..).zip(Page::read(&read(&name)).blocks) {
            let steps = FigureBlock::parse(&block.text).unwrap().steps().to_vec();
            let captions: Vec<_> =
                block.text.lines().filter_map(|line| line.strip_prefix("step: ")).collect();
            assert_eq!(Vec::from_iter(steps.iter().map(|step| &*step.source)), captions, "{name}");
            if block.text.contains("view: survives") {
                continue;
            }
            let summary = run_cli(&["run", "-"], &format!("```ringside\n{}\n```\n", block.text));
            let find =
                |pattern: &Regex| Vec::from_iter(pattern.captures_iter(&summary).map(|it| it[1].to_owned()));
            found.insert(
                format!("{name}:{number}"),
                json!({ "fingerprints": find(&fingerprint), "times": find(&time) }),
            );
        }
    }
    assert_eq!(json!(found), parse(&read("expected/blocks.json")));
}

#[test]
fn a_link_to_a_question_keeps_its_settings() {
    let expected = parse(&read("expected/questions.json"));
    for (place, link) in links_to(&["whatif/"]).iter().filter(|(_, link)| !link.starts_with("plan.html")) {
        let answer = run_cli(&["whatif", &format!("https://example.com/whatif/{link}"), "--json"], "");
        assert!(expected[place].is_object(), "{place}");
        assert_keeps(&expected[place], &parse(&answer)["experiment"], place);
    }
}

#[test]
fn a_saved_answer_asks_the_same_question_again() {
    for name in ["compare.json", "lose-ingesters.json", "own-ring.json", "survives.json"].map(list).concat() {
        let answer = run_cli(&["whatif", &path(&name), "--json"], "");
        assert_keeps(&parse(&read(&name))["experiment"], &parse(&answer)["experiment"], &name);
    }
}

#[test]
fn a_link_to_a_plan_keeps_both_files_and_its_settings() {
    for (place, link) in links_to(&["whatif/plan.html#"]) {
        let request = PlanRequest::from_link(&link).unwrap();
        let mut stored = parse(&unpack(&link).unwrap().text);
        for (name, value) in stored["settings"].take().as_object().into_iter().flatten() {
            assert_eq!(request.settings[ringside_plan::stored::current_name(name)], *value, "{place}");
        }
        stored["settings"] = json!({});
        assert_keeps(&stored, &json!(request), &place);
        assert_eq!(request.preliminary_plan().unwrap().verdict, ringside_plan::PlanVerdict::Worse, "{place}");
    }
}

#[test]
fn drills_and_their_progress_keep_every_entry() {
    for (_, link) in links_to(&["#/drill?"]) {
        assert_eq!(DrillSet::from_query_string(&link).unwrap().to_query_string(), link);
    }
    for text in list("drill-progress.txt").iter().map(|name| read(name)) {
        assert_eq!(DrillProgress::from_text(&text).to_text(), text);
    }
}

#[test]
fn a_recording_keeps_every_frame() {
    for name in list("recording.json") {
        let text = read(&name);
        let sources = recording::parse(&text, Duration::from_secs(30)).unwrap();
        let addresses: Vec<_> = sources.iter().map(|source| source.address.to_string()).collect();
        let parts = sources.iter().zip(&addresses);
        let parts = parts.map(|(source, address)| {
            ((&*source.name, &**address, &source.history), source.partitions.as_deref())
        });
        let written = recording::to_json_in_full(parts, sources[0].settings);
        let [stored, written] = [&text, &written].map(|text| with_totals_of_metrics(parse(text)));
        assert_keeps(&stored, &written, &name);
    }
}

/// The reader adds up series that differ in a label that it doesn't use, so only each metric's total stays.
/// Of the requests to the KV store, it only keeps the ingester's own.
fn with_totals_of_metrics(mut recording: Value) -> Value {
    let sources = recording.get_mut("sources").and_then(Value::as_array_mut).into_iter().flatten();
    for readings in sources.filter_map(|source| source.get_mut("readings")) {
        let series: Vec<String> = serde_json::from_value(readings["series"].take()).unwrap();
        for reading in readings["metrics"].as_array_mut().unwrap() {
            let mut totals = BTreeMap::<_, f64>::new();
            for (series, value) in series.iter().zip(reading["values"].as_array().unwrap()) {
                if !series.starts_with("loki_kv_") || series.contains("ingester-lifecycler") {
                    *totals.entry(series.split('{').next().unwrap()).or_default() +=
                        value.as_f64().unwrap_or(0.0);
                }
            }
            totals.retain(|_, total| *total != 0.0);
            reading["values"] = json!(totals);
        }
    }
    recording
}

#[test]
fn archives_and_recordings_get_the_verdict_that_they_had() {
    let check = |name: String| {
        let report = parse(&run_cli(&["check", &path(&name), "--json"], ""));
        let keys: Vec<_> =
            report["findings"].as_array().unwrap().iter().map(|finding| &finding["key"]).collect();
        (name, json!({ "verdict": report["verdict"], "rests_on": report["rests_on"], "findings": keys }))
    };
    let found: BTreeMap<_, _> =
        [list(".tar.gz"), list("recording.json")].concat().into_iter().map(check).collect();
    assert_eq!(json!(found), parse(&read("expected/checks.json")));
}
