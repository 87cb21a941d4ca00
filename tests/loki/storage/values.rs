//! Edits Helm values as a step says, and has the real Helm render them.

use std::path::{self, Path};
use std::{env, fs};

use ringside_whatif::compare::ValueEdit;
use serde_json::Value;

use super::bucket;
use crate::harness;

/// It isn't the chart's default, so that a step which assumes that one fails.
pub(super) const CHUNKS: &str = "/var/loki/data";

pub(super) struct Values {
    chart_version: &'static str,
    tree: Value,
}

pub(super) struct Rendered {
    pub(super) config: String,
    pub(super) replicas: usize,
    pub(super) has_volumes: bool,
}

impl Values {
    pub(super) fn of_one_pod(chart_version: &'static str, has_volume: bool) -> Self {
        let mut tree = parse(include_str!("values.yaml"));
        tree["singleBinary"]["persistence"]["enabled"] = has_volume.into();
        tree["loki"]["storage"]["filesystem"]["chunks_directory"] = CHUNKS.into();
        Self { chart_version, tree }
    }

    pub(super) fn edit(&mut self, edit: &ValueEdit) {
        match edit {
            ValueEdit::Set(value) => set(&mut self.tree, value),
            ValueEdit::Append { list, item } => {
                let today = harness::api::run("date -u +%F").stdout;
                let item = item.replace("TOMORROW", str::from_utf8(&today).unwrap().trim());
                entry(&mut self.tree, list).as_array_mut().unwrap().push(parse(&item));
            }
            ValueEdit::SetInEach { list, value } => {
                entry(&mut self.tree, list)
                    .as_array_mut()
                    .unwrap()
                    .iter_mut()
                    .for_each(|item| set(item, value));
            }
        }
    }

    pub(super) fn render(&self, folder: &Path) -> Rendered {
        let charts = env::var("CHARTS").ok().filter(|charts| !charts.is_empty());
        let charts = path::absolute(charts.as_deref().unwrap_or(".tools/charts")).unwrap();
        let chart = charts.join(format!("loki-{}", self.chart_version));
        assert!(chart.exists(), "{} is missing; CHARTS=FOLDER names your unpacked charts", chart.display());

        let file = folder.join("values.json");
        fs::write(&file, self.tree.to_string()).unwrap();
        let output =
            harness::command("helm").args(["template", "loki", "-f"]).args([file, chart]).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

        let objects: Vec<_> = str::from_utf8(&output.stdout).unwrap().split("\n---\n").map(parse).collect();
        let find = |kind: &str| {
            objects.iter().find(|it| it["kind"] == kind && it["metadata"]["name"] == "loki").unwrap()
        };
        let set = &find("StatefulSet")["spec"];
        Rendered {
            config: find("ConfigMap")["data"]["config.yaml"].as_str().unwrap().to_owned(),
            replicas: set["replicas"].as_u64().unwrap() as usize,
            has_volumes: set["volumeClaimTemplates"].is_array(),
        }
    }
}

fn parse(yaml: &str) -> Value {
    // Some charts repeat a label, which Helm tolerates.
    let options = serde_saphyr::options! { duplicate_keys: serde_saphyr::DuplicateKeyPolicy::LastWins };
    serde_saphyr::from_str_with_options(yaml, options).unwrap()
}

fn entry<'a>(tree: &'a mut Value, key: &str) -> &'a mut Value {
    key.split('.').fold(tree, |parent, name| &mut parent[name])
}

fn set(tree: &mut Value, assignment: &str) {
    let (key, value) = assignment.split_once(": ").unwrap();
    *entry(tree, key) = parse(&fill_placeholders(value));
}

pub(super) fn fill_placeholders(text: &str) -> String {
    let answers = [
        ("YOUR_BUCKET", bucket::NAME),
        ("YOUR_REGION", bucket::REGION),
        ("YOUR_ENDPOINT", "'${S3}'"),
        ("YOUR_KEY", bucket::KEY),
        ("YOUR_SECRET", bucket::SECRET),
        ("YOUR_CHUNKS", CHUNKS),
    ];
    answers.iter().fold(text.to_owned(), |text, (placeholder, answer)| text.replace(placeholder, answer))
}
