//! Renders Loki's chart with the real Helm.

use std::path::{self, Path};
use std::{env, fs};

use serde_json::Value;

use crate::harness;

/// Returns the objects of a release named `loki`. The layers of values are written into `folder`.
pub(crate) fn template(chart_version: &str, namespace: &str, layers: &[String], folder: &Path) -> Vec<Value> {
    let charts = env::var("CHARTS").ok().filter(|charts| !charts.is_empty());
    let charts = path::absolute(charts.as_deref().unwrap_or(".tools/charts")).unwrap();
    let chart = charts.join(format!("loki-{chart_version}"));
    assert!(chart.exists(), "{} is missing; CHARTS=FOLDER names your unpacked charts", chart.display());

    let mut helm = harness::command("helm");
    helm.args(["template", "--namespace", namespace, "loki"]).arg(chart);
    for (index, layer) in layers.iter().enumerate() {
        let file = folder.join(format!("values-{index}.yaml"));
        fs::write(&file, layer).unwrap();
        helm.arg("-f").arg(file);
    }
    let output = helm.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    str::from_utf8(&output.stdout).unwrap().split("\n---\n").map(parse).collect()
}

pub(crate) fn find<'a>(objects: &'a [Value], kind: &str, name: &str) -> &'a Value {
    objects.iter().find(|it| it["kind"] == kind && it["metadata"]["name"] == name).unwrap()
}

pub(crate) fn parse(yaml: &str) -> Value {
    // Some charts repeat a label, which Helm tolerates.
    let options = serde_saphyr::options! { duplicate_keys: serde_saphyr::DuplicateKeyPolicy::LastWins };
    serde_saphyr::from_str_with_options(yaml, options).unwrap()
}
