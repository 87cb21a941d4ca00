//! Holds the advice about log messages to the real charts: each Helm key that it names must change what they render.
//!
//! The keys are found in the advice itself. tests/fixtures/advised-keys.yaml says how to try each of them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

use regex::Regex;
use serde::Deserialize;
use serde_json::{Value, json};

use super::pages::PageTable;
use super::{Chart, find_real_charts};

const PROJECT: &str = env!("CARGO_MANIFEST_DIR");
const ADVICE_FILES: [&str; 4] =
    ["catalogue/catalogue.json", "cause/causes.json", "cause/meanings.json", "cause/symptoms.json"];
const ADVICE_FIELDS: [&str; 5] = ["why", "until", "check", "fix", "avoid"];

/// For each key, the values that the advice states.
type AdvisedKeys = BTreeMap<String, BTreeSet<String>>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct KeyTable {
    pub(super) base: Value,
    pub(super) pages: PageTable,
    pub(super) setups: BTreeMap<String, Value>,
    helm: Vec<Trial>,
    others: BTreeMap<String, Vec<String>>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Trial {
    key: String,
    paths: Vec<String>,
    example: Option<String>,
    setup: Option<String>,
    first: BTreeMap<String, Value>,
    chart: Option<String>,
    from: Option<u32>,
    before: Option<u32>,
}

impl KeyTable {
    pub(super) fn read() -> Self {
        serde_saphyr::from_str(include_str!("../../fixtures/advised-keys.yaml")).unwrap()
    }

    /// The values files of a reader who hasn't followed the advice yet.
    fn layers_before(&self, trial: &Trial) -> Vec<Value> {
        let mut layers = Vec::new();
        if trial.chart.is_none() {
            layers.push(self.base.clone());
        }
        layers.extend(trial.setup.iter().map(|name| self.setups[name].clone()));
        layers.extend(trial.first.iter().map(|(path, value)| nest(path, value.clone())));
        layers
    }
}

impl Trial {
    fn applies_to(&self, chart: &Chart) -> bool {
        let major: u32 = chart.version.split('.').next().unwrap().parse().unwrap();
        chart.name == self.chart.as_deref().unwrap_or("loki")
            && self.from.is_none_or(|from| major >= from)
            && self.before.is_none_or(|before| major < before)
    }

    /// Each path with each value, in YAML.
    fn settings<'a>(&'a self, advised: &'a AdvisedKeys) -> Vec<(&'a String, &'a String)> {
        let paths = if self.paths.is_empty() { std::slice::from_ref(&self.key) } else { &self.paths };
        let values: Vec<_> = match &self.example {
            Some(example) => vec![example],
            None => advised.get(&self.key).into_iter().flatten().collect(),
        };
        paths.iter().flat_map(|path| values.iter().map(move |value| (path, *value))).collect()
    }
}

#[test]
fn keys_are_told_from_the_words_around_them() {
    let mut keys = AdvisedKeys::new();
    add_keys(
        "If so: set affinity: {} there, or set tolerations to any. Raise write.replicas (or maxSurge=2), \
         with enabled: false. Look at memberlist.join_members, not loki.schema_config.",
        &mut keys,
    );
    let expected = json!({
        "affinity": ["{}"],
        "enabled": ["false"],
        "loki.schema_config": [],
        "maxSurge": ["2"],
        "tolerations": [],
        "write.replicas": [],
    });
    assert_eq!(json!(keys), expected);
}

#[test]
fn every_advised_key_has_a_trial_or_a_reason_for_none() {
    let table = KeyTable::read();
    let advised = advised_keys();
    let others: BTreeSet<_> = table.others.values().flatten().collect();
    let mut faults = Vec::new();

    for (key, values) in advised.iter().filter(|(key, _)| !others.contains(key)) {
        let trials: Vec<_> = table.helm.iter().filter(|trial| trial.key == *key).collect();
        if trials.is_empty() {
            faults.push(format!("{key} is advised, but not listed"));
        } else if !values.is_empty() && trials.iter().all(|trial| trial.example.is_some()) {
            faults.push(format!("no trial of {key} takes the advised {values:?}"));
        }
    }
    for key in table.helm.iter().map(|trial| &trial.key).chain(others) {
        if !advised.contains_key(key) {
            faults.push(format!("{key} is listed, but not advised"));
        }
    }
    for trial in table.helm.iter().filter(|trial| trial.settings(&advised).is_empty()) {
        faults.push(format!("{} needs an example", trial.key));
    }
    assert!(faults.is_empty(), "tests/fixtures/advised-keys.yaml:\n{}", faults.join("\n"));
}

#[test]
#[ignore = "skipped: it needs Helm, which `make test-helm` installs"]
fn every_advised_key_changes_what_helm_renders() {
    let table = KeyTable::read();
    let advised = advised_keys();
    let charts = find_real_charts();
    let mut setting_counts = BTreeMap::<String, usize>::new();
    let mut faults = Vec::new();

    for chart in &charts {
        let mut renderer = Renderer::new(chart, "helm-advice");
        for trial in table.helm.iter().filter(|trial| trial.applies_to(chart)) {
            let layers = table.layers_before(trial);
            let before = renderer.baseline(&layers);
            for (path, value) in trial.settings(&advised) {
                let case = format!("{}: {path}: {value}", chart.label());
                let setting = nest(path, serde_saphyr::from_str(value).unwrap());
                match renderer.render(&[&layers[..], &[setting]].concat()) {
                    Err(refusal) => faults.push(format!("{case} is refused: {refusal}")),
                    after if after == before => faults.push(format!("{case} changes nothing")),
                    Ok(_) => {}
                }
                *setting_counts.entry(chart.label()).or_default() += 1;
            }
        }
    }

    let untried = table.helm.iter().filter(|trial| !charts.iter().any(|chart| trial.applies_to(chart)));
    let untried: BTreeSet<_> = untried.map(|trial| &trial.key).collect();
    println!("Advised settings by chart: {setting_counts:?}");
    if !untried.is_empty() {
        println!("For lack of their charts, some trials of these keys weren't run: {untried:?}");
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

fn advised_keys() -> AdvisedKeys {
    let mut keys = AdvisedKeys::new();
    for file in ADVICE_FILES {
        let text = fs::read_to_string(format!("{PROJECT}/crates/analysis/doctor/src/logs/{file}")).unwrap();
        visit_advice(&serde_json::from_str(&text).unwrap(), "", &mut keys);
    }
    keys
}

fn visit_advice(value: &Value, field: &str, keys: &mut AdvisedKeys) {
    match value {
        Value::Object(fields) => fields.iter().for_each(|(field, value)| visit_advice(value, field, keys)),
        Value::Array(items) => items.iter().for_each(|item| visit_advice(item, field, keys)),
        Value::String(text) if ADVICE_FIELDS.contains(&field) => add_keys(text, keys),
        _ => {}
    }
}

/// A word counts as a key if it has a dot or a capital inside, follows "set", or precedes a YAML literal.
fn add_keys(text: &str, keys: &mut AdvisedKeys) {
    static WORD: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(?:^|[ (`])([a-z][\w.]*\w)").unwrap());
    static VALUE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"^(?:: |=)(\{\}|\[\]|\w+)").unwrap());

    for word in WORD.captures_iter(text).map(|captures| captures.get(1).unwrap()) {
        let key = word.as_str();
        let has_capital = key.contains(char::is_uppercase);
        // Loki's own keys are in snake case, and the charts' keys in camel case.
        if key.contains('_') && !has_capital && !key.starts_with("loki.") {
            continue;
        }

        let rest = &text[word.end()..];
        let value = VALUE.captures(rest).map(|captures| captures[1].to_owned());
        let has_literal = value.as_ref().is_some_and(|value| serde_json::from_str::<Value>(value).is_ok());
        let is_set = text[..word.start()].to_lowercase().ends_with("set ")
            && (value.is_some() || rest.starts_with(" to "));
        if has_capital || key.contains('.') || has_literal || is_set {
            keys.entry(key.to_owned()).or_default().extend(value);
        }
    }
}

pub(super) fn nest(path: &str, value: Value) -> Value {
    path.rsplit('.').fold(value, |inner, key| json!({ key: inner }))
}

/// The manifests, or Helm's refusal.
type Rendering = Result<String, String>;

pub(super) struct Renderer<'a> {
    chart: &'a Chart,
    /// For the values files. Tests run side by side, so each has its own.
    folder: &'a str,
    /// By the values, which many trials share.
    baselines: BTreeMap<String, Rendering>,
}

impl<'a> Renderer<'a> {
    pub(super) const fn new(chart: &'a Chart, folder: &'a str) -> Self {
        Self { chart, folder, baselines: BTreeMap::new() }
    }

    pub(super) fn baseline(&mut self, layers: &[Value]) -> Rendering {
        let values = json!(layers).to_string();
        if let Some(known) = self.baselines.get(&values) {
            return known.clone();
        }

        let rendering = self.render(layers);
        // With a random secret in the manifests, any key would seem to change them.
        if rendering.is_ok() {
            assert!(rendering == self.render(layers), "{} varies for {values}", self.chart.label());
        }
        self.baselines.insert(values, rendering.clone());
        rendering
    }

    pub(super) fn render(&self, layers: &[Value]) -> Rendering {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(self.folder);
        fs::create_dir_all(&folder).unwrap();

        let mut helm = Command::new("helm");
        helm.args(["template", "loki"]).arg(&self.chart.folder);
        for (index, layer) in layers.iter().enumerate() {
            let file = folder.join(format!("{index}.yaml"));
            fs::write(&file, layer.to_string()).unwrap();
            helm.arg("-f").arg(file);
        }

        let output = helm.output().unwrap();
        if output.status.success() {
            Ok(String::from_utf8(output.stdout).unwrap())
        } else {
            Err(String::from_utf8_lossy(&output.stderr).trim().to_owned())
        }
    }
}
