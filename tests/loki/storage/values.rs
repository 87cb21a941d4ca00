//! The reader's files, with each printed edit as a further layer. The real Helm renders those of a chart.

use std::path::Path;

use serde_json::{Value, json};

use crate::helm::{self, parse};

/// It isn't the chart's default, so that a step which assumes that one fails.
const CHUNKS: &str = "/var/loki/data";
const COMPOSE: &str = "services:
  loki:
    image: grafana/loki:3.7.6
    command: -config.file=/etc/loki/loki.yaml -config.expand-env
    volumes: [./loki.yaml:/etc/loki/loki.yaml, data:/var/loki]
    ports: ['3100:3100']
";

pub(super) struct Values {
    /// `None` for Loki's own configuration.
    chart_version: Option<&'static str>,
    pub(super) layers: Vec<String>,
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
        // Grafana's chart mounts nothing there by itself.
        if !has_volume && chart_version.starts_with('7') {
            tree["singleBinary"]["extraVolumes"] = json!([{ "name": "data", "emptyDir": {} }]);
            tree["singleBinary"]["extraVolumeMounts"] = json!([{ "name": "data", "mountPath": "/var/loki" }]);
        }
        Self {
            chart_version: Some(chart_version),
            layers: vec![format!("# helm.sh/chart: loki-{chart_version}\n{tree:#}")],
        }
    }

    pub(super) fn of_one_container() -> Self {
        let values = parse(include_str!("values.yaml"));
        let mut config = values["loki"]["structuredConfig"].clone();
        let own = json!({
            "auth_enabled": false,
            "schema_config": values["loki"]["schemaConfig"],
            "common": {
                "path_prefix": "/var/loki",
                "replication_factor": 1,
                "storage": { "filesystem": { "chunks_directory": CHUNKS, "rules_directory": "/var/loki/rules" } },
            },
        });
        merge(&mut config, own);
        Self { chart_version: None, layers: vec![format!("{config:#}")] }
    }

    /// What the reader gives Ringside.
    pub(super) fn files(&self) -> Vec<(&'static str, String)> {
        let first = self.layers[0].clone();
        match self.chart_version {
            Some(_) => vec![("values.yaml", first)],
            None => vec![("compose.yaml", COMPOSE.to_owned()), ("loki.yaml", first)],
        }
    }

    pub(super) fn replace(&mut self, old: &str, new: &str) {
        self.layers.iter_mut().for_each(|layer| *layer = layer.replace(old, new));
    }

    pub(super) fn render(&self, folder: &Path) -> Rendered {
        let Some(chart_version) = self.chart_version else {
            let mut config = Value::Null;
            self.layers.iter().for_each(|layer| merge(&mut config, parse(layer)));
            return Rendered { config: format!("{config:#}"), replicas: 1, has_volumes: true };
        };
        let objects = helm::template(chart_version, "default", &self.layers, folder);
        let find = |kind| helm::find(&objects, kind, "loki");
        let set = &find("StatefulSet")["spec"];
        Rendered {
            config: find("ConfigMap")["data"]["config.yaml"].as_str().unwrap().to_owned(),
            replicas: set["replicas"].as_u64().unwrap() as usize,
            has_volumes: set["volumeClaimTemplates"].is_array(),
        }
    }
}

/// As with Helm, a list replaces the earlier one.
fn merge(base: &mut Value, layer: Value) {
    match layer {
        Value::Object(entries) => entries.into_iter().for_each(|(key, value)| merge(&mut base[key], value)),
        value => *base = value,
    }
}
