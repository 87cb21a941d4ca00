//! The ways in which a reader gives a cluster: as a folder, as named files, pasted, or as rendered manifests.

use std::env;
use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

use ringside_config::finder::{self, Origin, SourceFile};
use serde_json::{Map, Value, json};

use super::changes::Change;
use crate::cluster::test_clusters::TestCluster;
use crate::files::tab::TabFiles;
use crate::tests::agreement::files::to_yaml;

/// What the commands get to read.
pub(super) enum Given {
    Files(Vec<(String, String)>),
    /// The finder has asked for something that is missing.
    Question,
}

pub(super) fn write_values(cluster: &TestCluster) -> String {
    let label = cluster.chart.map(|version| format!("# helm.sh/chart: loki-{version}\n"));
    label.unwrap_or_default() + &to_yaml(&cluster.values)
}

/// The values that turn `base` into `whole`. `None` if that takes away a key, which no overlay can do.
fn subtract(whole: &Map<String, Value>, base: &Map<String, Value>) -> Option<Map<String, Value>> {
    let mut overlay = Map::new();
    for (key, value) in whole.iter().filter(|(key, value)| base.get(*key) != Some(value)) {
        let difference = match (value, base.get(key)) {
            (Value::Object(whole), Some(Value::Object(base))) => subtract(whole, base)?.into(),
            _ => value.clone(),
        };
        overlay.insert(key.clone(), difference);
    }
    base.keys().all(|key| whole.contains_key(key)).then_some(overlay)
}

impl Change {
    /// The change as values to put on top of those from before.
    pub(super) fn overlay(&self) -> Option<String> {
        let overlay = subtract(self.after.values.as_object()?, self.before.values.as_object()?)?;
        (self.before.chart == self.after.chart).then(|| to_yaml(&overlay.into()))
    }

    /// The cluster after the change, in two layers where that is possible.
    pub(super) fn layers(&self) -> Vec<(&'static str, String)> {
        match self.overlay() {
            Some(overlay) => {
                vec![("loki/values.yaml", write_values(&self.before)), ("loki/values-prod.yaml", overlay)]
            }
            None => vec![("loki/values.yaml", write_values(&self.after))],
        }
    }
}

/// Of several installations, the reader picks the one with the last file.
pub(super) fn find(files: &[(&str, String)], origin: Origin) -> Given {
    let to_source =
        |(path, text): &(&str, String)| SourceFile { path: (*path).to_owned(), text: text.clone(), origin };
    let found = finder::find(&files.iter().map(to_source).collect::<Vec<_>>());
    // An overlay that changes nothing makes no installation of its own.
    let is_only = found.installations.len() == 1;
    match found.installations.into_iter().find(|it| is_only || it.has(files[files.len() - 1].0)) {
        Some(installation) if installation.question.is_none() => {
            Given::Files(installation.files.into_iter().map(|file| (file.path, file.text)).collect())
        }
        _ => Given::Question,
    }
}

pub(super) fn paste(text: &str) -> Given {
    let mut tab = TabFiles::default();
    match (tab.apply(&json!({ "add": [{ "text": text }] })), tab.read()) {
        (Ok(()), Some(_)) => {
            let files = json!(tab)["installations"][0]["files"].take();
            let to_pair =
                |file: &Value| ["name", "text"].map(|key| file[key].as_str().unwrap().to_owned()).into();
            Given::Files(files.as_array().unwrap().iter().map(to_pair).collect())
        }
        _ => Given::Question,
    }
}

/// What Helm renders, or its refusal. `None` unless `CHARTS` names a folder with this cluster's chart.
pub(super) fn render(cluster: &TestCluster) -> Option<Result<String, String>> {
    let charts = env::var("CHARTS").ok().filter(|folder| !folder.is_empty())?;
    let project = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let chart = project.join(charts).join(format!("loki-{}", cluster.chart?));
    assert!(chart.exists(), "{} is missing", chart.display());

    let mut helm = Command::new("helm");
    helm.args(["template", "loki", "--skip-tests", "--values", "-"]).arg(chart);
    let mut helm = helm.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    helm.stdin.take().unwrap().write_all(write_values(cluster).as_bytes()).unwrap();
    let output = helm.wait_with_output().unwrap();
    let to_text = |bytes| String::from_utf8(bytes).unwrap();
    Some(if output.status.success() { Ok(to_text(output.stdout)) } else { Err(to_text(output.stderr)) })
}
