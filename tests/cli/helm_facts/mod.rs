//! Holds the reader of Helm values to what the real Helm renders from the same files, and to the reader of manifests.
//!
//! `CHARTS` names a folder of unpacked charts to use instead of .tools/charts. `RINGSIDE_SEEDS` is a number of
//! sets, or a range such as `95..96`.

#![allow(clippy::print_stdout, reason = "what a pass proves depends on the charts, so the test names them")]

mod advice;
mod example;
mod flags;
mod generator;
mod leaving;
mod manifests;
mod pages;
mod steps;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use generator::ValueSet;
use manifests::Facts;
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::shape::ClusterShape;
use ringside_config::manifests::description::read_manifests;
use ringside_config::setup::read_layers;
use ringside_testing::sweep;
use serde::Deserialize;

const SET_COUNT: u64 = 200;
const MAX_ATTEMPTS: u64 = 30;
const MAX_UNKNOWN_PERCENT: usize = 10;
const FILE_NAMES: [&str; 3] = ["1.yaml", "2.yaml", "3.yaml"];

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn every_fact_read_from_values_is_what_helm_renders_or_unknown() {
    let charts = find_charts();
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("helm-facts");
    let mut set_counts = BTreeMap::<String, usize>::new();
    let mut unknown_counts = BTreeMap::<&str, usize>::new();
    let mut fact_count = 0;
    let mut shared_count = 0;
    let mut mismatches = Vec::new();

    for seed in sweep::seeds(SET_COUNT, SET_COUNT) {
        let chart = &charts[seed as usize % charts.len()];
        let case = format!("{} seed {seed}", chart.label());
        let (values, truth) = first_valid_set(chart, seed, &root.join(seed.to_string()));
        *set_counts.entry(chart.label()).or_default() += 1;

        let files: Vec<_> = FILE_NAMES.into_iter().zip(values.layers.iter().map(String::as_str)).collect();
        let facts = match read_layers(&files) {
            Ok(facts) => facts,
            Err(error) => {
                mismatches.push(format!("{case}: refused: {error}"));
                continue;
            }
        };

        let rendered = fs::read_to_string(root.join(format!("{seed}/rendered.yaml"))).unwrap();
        match read_manifests(&[("rendered.yaml", &rendered)]) {
            Some(from_manifests) => {
                for (name, [read, rendered]) in known_in_both(&facts, &from_manifests) {
                    shared_count += 1;
                    if read != rendered {
                        mismatches.push(format!("{case}: {name}: {read} in values, {rendered} in manifests"));
                    }
                }
            }
            None => mismatches.push(format!("{case}: the manifests give no description")),
        }

        let facts = facts.to_json();
        for (name, expected) in truth {
            let fact = &facts[name];
            let actual = fact["value"].as_str().unwrap_or("nothing");
            fact_count += 1;
            if fact["source"] == "unknown" {
                *unknown_counts.entry(name).or_default() += 1;
            } else if actual.split(':').next() != Some(&expected) {
                mismatches.push(format!("{case}: {name}: read {actual}, rendered {expected}"));
            }
        }
    }

    let unknown_count: usize = unknown_counts.values().sum();
    println!("Sets of values by chart: {set_counts:?}");
    println!("{unknown_count} of {fact_count} facts are unknown: {unknown_counts:?}");
    println!("{shared_count} facts are known from both the values and their manifests.");
    assert!(mismatches.is_empty(), "{}\nThe files are in {}/SEED.", mismatches.join("\n"), root.display());
    assert!(
        unknown_count * 100 <= fact_count * MAX_UNKNOWN_PERCENT,
        "over {MAX_UNKNOWN_PERCENT} % are unknown"
    );
    assert!(shared_count > fact_count, "the manifests say too little");
}

/// The settings that both descriptions know, with the value in each.
fn known_in_both(first: &ClusterFacts, second: &ClusterFacts) -> Vec<(&'static str, [String; 2])> {
    let value = |facts: &ClusterFacts, name: &str| {
        let value = facts.get(name).as_read()?;
        // Manifests have the number of pods that restart together, and several percentages give that.
        let shape = ClusterShape::settle(facts);
        Some(if name == "zone_percent" {
            shape.strategy.batch_size(shape.set_size()).to_string()
        } else {
            value
        })
    };
    let in_both = |name: &&'static str| Some((*name, [value(first, name)?, value(second, name)?]));
    ClusterFacts::NAMES.iter().filter_map(in_both).collect()
}

#[derive(Deserialize)]
struct Chart {
    name: String,
    version: String,
    #[serde(skip)]
    folder: PathBuf,
}

impl Chart {
    fn read(folder: PathBuf) -> Option<Self> {
        let text = fs::read_to_string(folder.join("Chart.yaml")).ok()?;
        Some(Self { folder, ..serde_saphyr::from_str(&text).unwrap() })
    }

    fn label(&self) -> String {
        format!("{}-{}", self.name, self.version)
    }
}

fn find_charts() -> Vec<Chart> {
    let project = Path::new(env!("CARGO_MANIFEST_DIR"));
    let chosen = env::var("CHARTS").ok().filter(|folder| !folder.is_empty());
    let folder = project.join(chosen.as_deref().unwrap_or(".tools/charts"));
    let entries = fs::read_dir(&folder).into_iter().flatten();
    let mut charts: Vec<_> = entries.filter_map(|entry| Chart::read(entry.unwrap().path())).collect();
    charts.sort_by_key(Chart::label);

    if charts.is_empty() {
        assert!(chosen.is_none(), "CHARTS: there are no unpacked charts in {}", folder.display());
        println!("No real chart is in .tools/charts, so tests/fixtures/layered-chart stands in.");
        println!("That checks how values are merged, but not what the real charts do with them.");
        charts.push(Chart::read(project.join("tests/fixtures/layered-chart")).unwrap());
    }
    charts
}

fn find_real_charts() -> Vec<Chart> {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
    find_charts().into_iter().filter(|chart| !chart.folder.starts_with(&fixtures)).collect()
}

/// Draws again after a refusal, so that strict charts get as many sets as the others.
fn first_valid_set(chart: &Chart, seed: u64, folder: &Path) -> (ValueSet, Facts) {
    let mut refusal = String::new();
    for attempt in 0..MAX_ATTEMPTS {
        let values = generator::generate(chart, seed * MAX_ATTEMPTS + attempt);
        match render(chart, &values, folder).and_then(|text| manifests::read(&text, values.has_operator)) {
            Ok(truth) => return (values, truth),
            Err(reason) => refusal = reason,
        }
    }
    panic!("{} seed {seed}: no valid set in {MAX_ATTEMPTS} attempts: {refusal}", chart.label());
}

fn render(chart: &Chart, values: &ValueSet, folder: &Path) -> Result<String, String> {
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder).unwrap();

    let mut helm = Command::new("helm");
    helm.current_dir(folder).args(["template", "loki"]).arg(&chart.folder);
    for (name, text) in FILE_NAMES.into_iter().zip(&values.layers) {
        fs::write(folder.join(name), text).unwrap();
        helm.args(["-f", name]);
    }

    let output = helm.output().expect("Helm is on the PATH");
    if !output.status.success() {
        return Err(String::from_utf8(output.stderr).unwrap());
    }
    fs::write(folder.join("rendered.yaml"), &output.stdout).unwrap();
    Ok(String::from_utf8(output.stdout).unwrap())
}
