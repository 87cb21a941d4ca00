//! Gives the real Helm the edits that the steps print, and holds what it renders to the cluster that they promise.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

use ringside_engine::base::time::WallTime;
use ringside_testing::{printed_steps, sweep};
use ringside_whatif::WhatIfQuery;
use ringside_whatif::cluster::reading::{ClusterReading, set_time};
use ringside_whatif::compare::comparison_steps;

use super::manifests::{self, Facts};
use super::{Chart, FILE_NAMES, SET_COUNT, find_charts, first_valid_set};

const SAMPLE_COUNT: u64 = SET_COUNT / 5;
/// A set without steps can't fail, so this share of the sets must get steps that are followed.
const MIN_FOLLOWED_PERCENT: usize = 50;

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
    // A later step removes each flag that holds the factor back.
    let blocks = steps.iter().flat_map(|step| &step.blocks);
    let edits: Vec<_> =
        blocks.filter(|block| block.is_yaml && !block.place.contains(" this flag ")).collect();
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

    // The last step's edit has to do the same by itself.
    if names.len() > files.len() {
        names.drain(files.len()..names.len() - 1);
        if render(chart, folder, &names)? != after {
            return Err(format!("{settings}: the edit for the reader's own files gives another cluster"));
        }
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

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn the_printed_edits_give_the_promised_cluster() {
    let charts = find_charts();
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("helm-steps");
    let mut counts = BTreeMap::<Followed, usize>::new();
    let mut failures = Vec::new();
    for seed in sweep::seeds(SAMPLE_COUNT, SET_COUNT) {
        let chart = &charts[seed as usize % charts.len()];
        match follow_steps(chart, seed, &root.join(seed.to_string())) {
            Ok(result) => *counts.entry(result).or_default() += 1,
            Err(error) => failures.push(format!("{} seed {seed}: {error}", chart.label())),
        }
    }

    println!("Sets of values by result: {counts:?}");
    assert!(failures.is_empty(), "{}\nThe files are in {}/SEED.", failures.join("\n"), root.display());
    let followed = counts.get(&Followed::AsPromised).copied().unwrap_or_default();
    let total: usize = counts.values().sum();
    assert!(followed * 100 >= total * MIN_FOLLOWED_PERCENT, "only {followed} of {total} sets got steps");
}
