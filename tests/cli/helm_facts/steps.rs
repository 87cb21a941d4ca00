//! Gives the real Helm the edits that the steps print, and holds what it renders to the cluster that they promise.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;
use std::process::Command;

use ringside::base::time::WallTime;
use ringside::whatif::WhatIfQuery;
use ringside_testing::{printed_steps, sweep};
use ringside_whatif::cluster::reading::{ClusterReading, set_time};
use ringside_whatif::compare::comparison_steps;

use super::manifests::{self, Facts};
use super::{Chart, FILE_NAMES, SET_COUNT, find_charts, first_valid_set};

const SAMPLE_COUNT: u64 = SET_COUNT / 5;
const STAND_IN: &str = "loki-6.55.0";
const REAL_CHARTS: &str = "loki-18.11.0 loki-5.48.0 loki-6.55.0 loki-7.3.0 loki-distributed-0.80.6 \
    loki-simple-scalable-1.8.11 loki-stack-2.10.3";

/// The settings of After, and the facts that have to be rendered then.
type Change = (String, Vec<(&'static str, String)>);

/// The usual improvements that apply to this cluster.
fn list_changes(now: &Facts) -> Vec<Change> {
    let is = |name, value: &str| now.get(name).is_some_and(|fact| fact == value);
    let count: usize = now["ingesters"].parse().unwrap();
    let mut changes = Vec::new();
    let mut add = |applies: bool, settings: &str, facts: &[(&'static str, &str)]| {
        if applies {
            changes.push((
                settings.to_owned(),
                facts.iter().map(|(name, value)| (*name, (*value).to_owned())).collect(),
            ));
        }
    };

    let is_in_bucket = is("chunks", "object-store");
    add(!is_in_bucket, "after_storage=object-store", &[("chunks", "object-store")]);
    add(is("wal", "ephemeral"), "after_volumes=on", &[("wal", "persistent")]);
    add(
        count < 3,
        "after_storage=object-store&after_ingesters=3&after_replication_factor=3",
        &[("chunks", "object-store"), ("ingesters", "3"), ("replication_factor", "3")],
    );
    add(
        is_in_bucket && is("flush_on_shutdown", "false") && !is("wal", "off"),
        "after_flush_on_shutdown=on",
        &[("flush_on_shutdown", "true")],
    );
    let more = (count + 3).to_string();
    add(is_in_bucket && count >= 3, &format!("after_ingesters={more}"), &[("ingesters", &more)]);
    changes
}

fn render(chart: &Chart, folder: &Path, files: &[String]) -> Result<Facts, String> {
    let mut helm = Command::new("helm");
    helm.current_dir(folder).args(["template", "loki"]).arg(&chart.folder);
    let output = helm.args(files.iter().flat_map(|name| ["-f", name])).output().unwrap();
    if !output.status.success() {
        return Err(String::from_utf8(output.stderr).unwrap());
    }
    manifests::read(str::from_utf8(&output.stdout).unwrap(), false)
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Followed {
    AsPromised,
    NoSteps,
    /// The steps name no keys, or ask for an edit within a list.
    ByHand,
}

fn follow_steps(chart: &Chart, seed: u64, folder: &Path) -> Result<Followed, String> {
    let (values, now) = first_valid_set(chart, seed, folder);
    let changes = list_changes(&now);
    let (settings, promised) = &changes[seed as usize / 8 % changes.len()];
    let files: Vec<_> = FILE_NAMES.into_iter().zip(values.layers.iter().map(String::as_str)).collect();
    let mut query = WhatIfQuery::from_link(&format!("compare.html?{settings}")).unwrap();
    set_time(&mut query, WallTime::parse_rfc3339("2027-03-01T12:00:00Z").unwrap());
    let is_read = ClusterReading::of_files(&files).and_then(|reading| reading.apply(&mut query, &[])).is_ok();
    let text = if is_read { comparison_steps(&query) } else { String::new() };
    std::fs::write(folder.join("steps.md"), &text).unwrap();
    if text.is_empty() {
        return Ok(Followed::NoSteps);
    }

    let steps = printed_steps::parse(&text);
    let edits: Vec<_> = steps.iter().flat_map(|step| &step.blocks).filter(|block| block.is_yaml).collect();
    if !text.contains("applied the edits") || edits.iter().any(|block| !block.place.starts_with("Merge")) {
        return Ok(Followed::ByHand);
    }
    let mut names: Vec<_> = files.iter().map(|(name, _)| (*name).to_owned()).collect();
    let mut after = now.clone();
    for (number, block) in edits.into_iter().enumerate() {
        let name = format!("step-{number}.yaml");
        std::fs::write(folder.join(&name), &block.text).unwrap();
        names.push(name);
        after =
            render(chart, folder, &names).map_err(|error| format!("{settings}, edit {number}: {error}"))?;
    }

    let kept =
        ["mode", "zones", "ingesters", "replication_factor", "heartbeat_timeout", "flush_on_shutdown", "wal"];
    let mut expected: BTreeMap<_, _> =
        kept.into_iter().filter_map(|name| Some((name, now.get(name)?.clone()))).collect();
    expected.extend(promised.iter().cloned());
    match expected.into_iter().find(|(name, value)| after.get(name) != Some(value)) {
        Some((name, value)) => Err(format!("{settings}: {name} is {:?}, not {value}", after.get(name))),
        None => Ok(Followed::AsPromised),
    }
}

/// A set without steps can't fail, so the numbers are pinned. `None` for a choice of your own.
fn expected_counts(charts: &[Chart], seeds: Range<u64>) -> Option<BTreeMap<Followed, usize>> {
    let labels: Vec<_> = charts.iter().map(Chart::label).collect();
    let [as_promised, no_steps, by_hand] = match (&*labels.join(" "), seeds.start, seeds.end) {
        (STAND_IN, 0, SAMPLE_COUNT) => [20, 19, 1],
        (STAND_IN, 0, SET_COUNT) => [127, 69, 4],
        (REAL_CHARTS, 0, SAMPLE_COUNT) => [21, 16, 3],
        (REAL_CHARTS, 0, SET_COUNT) => [121, 45, 34],
        _ => return None,
    };
    let counts =
        [(Followed::AsPromised, as_promised), (Followed::NoSteps, no_steps), (Followed::ByHand, by_hand)];
    Some(counts.into_iter().filter(|(_, count)| *count > 0).collect())
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn the_printed_edits_give_the_promised_cluster() {
    let charts = find_charts();
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("helm-steps");
    let mut counts = BTreeMap::<Followed, usize>::new();
    let mut failures = Vec::new();
    let seeds = sweep::seeds(SAMPLE_COUNT, SET_COUNT);
    for seed in seeds.clone() {
        let chart = &charts[seed as usize % charts.len()];
        match follow_steps(chart, seed, &root.join(seed.to_string())) {
            Ok(result) => *counts.entry(result).or_default() += 1,
            Err(error) => failures.push(format!("{} seed {seed}: {error}", chart.label())),
        }
    }

    println!("Sets of values by result: {counts:?}");
    assert!(failures.is_empty(), "{}\nThe files are in {}/SEED.", failures.join("\n"), root.display());
    assert!(counts.contains_key(&Followed::AsPromised), "no set got steps");
    match expected_counts(&charts, seeds) {
        Some(expected) => assert_eq!(counts, expected),
        None => println!("NOT TESTED: no counts are pinned for these charts and seeds."),
    }
}
