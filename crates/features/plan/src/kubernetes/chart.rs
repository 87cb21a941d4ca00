//! Reads what `helm template` needs from values files, and from the files of Flux, Argo CD, Kustomize and
//! umbrella charts that name a chart and its version.

use std::collections::BTreeSet;

use ringside_config::ConfigError;
use ringside_config::manifests::object::{ObjectId, file_content};
use ringside_config::manifests::yaml::{Node, parse_documents};
use ringside_config::release::installer::{
    Installer, Layer, ObjectSource, Tool, Yaml, is_loki, read_oci_repository,
};

/// One side of a change, as arguments for Helm.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct HelmInput {
    /// The chart's name in `repository`, or an `oci://` reference.
    pub chart: Option<String>,
    pub repository: Option<String>,
    pub version: Option<String>,
    pub release_name: Option<String>,
    pub namespace: Option<String>,
    /// The values; later layers override earlier ones.
    pub layers: Vec<ValuesLayer>,
    /// Other Kubernetes objects in the files, as YAML. They are applied beside what Helm renders.
    pub other_objects: String,
    /// What also decides the manifests, but isn't in the files.
    pub missing: Vec<MissingInput>,
    /// The components for which the values turn on the chart's `statefulSetRecreateJob`.
    pub recreated_components: BTreeSet<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ValuesLayer {
    Yaml(String),
    /// A path, relative to the input with this index. Argo CD's `$NAME/` stands for the root of a repository.
    File {
        path: String,
        input: usize,
    },
    /// `KEY=VALUE`, for `--set`.
    Set(String),
    /// `KEY=VALUE`, for `--set-string`.
    SetString(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MissingInput {
    /// A ConfigMap, a Secret or a file with values.
    Values(String),
    /// This field patches what Helm renders.
    Patches(&'static str),
}

fn to_document(node: &Node) -> String {
    format!("\n---\n{}\n", node.to_yaml())
}

/// The documents of all inputs, with a record of those that were used.
struct Reader<'a> {
    documents: Vec<(usize, &'a Node)>,
    used: BTreeSet<usize>,
    /// The key under which an umbrella chart has the values of Loki's.
    subchart: Option<String>,
    /// How many plain values files there are that can stand in for values that a wrapper only names.
    spare_layers: usize,
    input: HelmInput,
}

impl HelmInput {
    /// Reads `texts` in order. An error comes with the index of its text.
    pub fn read(texts: &[&str]) -> Result<Self, (usize, ConfigError)> {
        let parse = |(index, text): (usize, &&str)| parse_documents(text).map_err(|error| (index, error));
        let files = texts.iter().enumerate().map(parse).collect::<Result<Vec<_>, _>>()?;
        let documents =
            files.iter().enumerate().flat_map(|(index, file)| file.iter().map(move |node| (index, node)));
        let documents: Vec<_> = documents.collect();
        let is_values =
            |document: &Node| document.get("apiVersion").is_null() && document.get("helmCharts").is_null();
        let spare_layers = documents.iter().filter(|(_, document)| is_values(document)).count();
        let mut reader =
            Reader { documents, used: BTreeSet::new(), subchart: None, spare_layers, input: Self::default() };
        for position in 0..reader.documents.len() {
            reader.read_umbrella(position);
        }
        for (position, (index, document)) in reader.documents.clone().into_iter().enumerate() {
            if is_values(document) {
                reader.add_values_file(document, (files[index].len() == 1).then_some(texts[index]));
                reader.used.insert(position);
            } else if reader.read_wrapper(index, document).is_some() {
                reader.used.insert(position);
            }
        }
        let others =
            reader.documents.iter().enumerate().filter(|(position, _)| !reader.used.contains(position));
        reader.input.other_objects.extend(others.map(|(_, (_, node))| to_document(node)));
        // The chart's own label, as a comment in a values file.
        let label = texts.iter().rev().find_map(|text| text.split_once("# helm.sh/chart: loki-"));
        let labelled_version = label.and_then(|(_, rest)| rest.split_whitespace().next()).map(str::to_owned);
        reader.input.version = reader.input.version.take().or(labelled_version);
        Ok(reader.input)
    }
}

impl<'a> Reader<'a> {
    fn read_wrapper(&mut self, index: usize, document: &'a Node) -> Option<()> {
        let kind = document.text_at("kind");
        // A second release in one file is another installation, not a layer of the first.
        let mut used = self.used.iter().map(|position| self.documents[*position]);
        if used.any(|(other_index, other)| other_index == index && other.text_at("kind") == kind) {
            return None;
        }
        if let Some((url, version)) = read_oci_repository(document) {
            self.input.version = None;
            self.set_chart(&url, None, version);
            return Some(());
        }
        let installer = Installer::read(document)?;
        let repository = match installer.tool {
            Tool::Flux => {
                let source = self.take("HelmRepository", document.text_at("spec.chart.spec.sourceRef.name"));
                source.and_then(|source| source.string("spec.url"))
            }
            Tool::Argo | Tool::Kustomize | Tool::K3s if installer.chart.is_some() => installer.repository,
            _ => return None,
        };
        if let Some(chart) = &installer.chart {
            self.set_chart(chart, repository.as_deref(), installer.version);
        }
        self.input.release_name = installer.release_name;
        self.input.namespace = installer.namespace;
        installer.layers.into_iter().for_each(|layer| self.add_layer(index, layer));
        self.input.missing.extend(installer.patches.into_iter().map(MissingInput::Patches));

        // A kustomization's other fields aren't applied, so a change in them must show as one that isn't understood.
        let mut rest = document.clone();
        if rest.take("helmCharts").is_some() && rest.entries().next().is_some() {
            self.input.other_objects += &to_document(&rest);
        }
        Some(())
    }

    fn add_layer(&mut self, index: usize, layer: Layer<&Node>) {
        match layer {
            Layer::Inline { values, .. } => self.add_values(values, values.text()),
            Layer::File { path, .. } => self.add_named_file(path.text().unwrap_or_default(), index),
            Layer::Object(source) => self.read_values_from(source),
            Layer::Set { path, value, is_string } => {
                let assignment = format!("{path}={}", value.text().unwrap_or_default().replace(',', "\\,"));
                let layer = if is_string { ValuesLayer::SetString } else { ValuesLayer::Set };
                self.input.layers.push(layer(assignment));
            }
            Layer::Unread(field) => self.input.missing.push(MissingInput::Values(field.to_owned())),
        }
    }

    /// The last object of this kind and name. It counts as used.
    fn take(&mut self, kind: &str, name: &str) -> Option<&'a Node> {
        let is_match = |(_, node): &(usize, &Node)| {
            node.text_at("kind") == kind && node.text_at("metadata.name") == name
        };
        let position = self.documents.iter().rposition(is_match)?;
        self.used.insert(position);
        Some(self.documents[position].1)
    }

    fn set_chart(&mut self, name: &str, repository: Option<&str>, version: Option<String>) {
        let (chart, repository) = match repository.filter(|url| !url.is_empty()) {
            Some(url) if url.starts_with("http") => (name.to_owned(), Some(url.to_owned())),
            // Argo CD leaves out the scheme of a registry.
            Some(url) => {
                (format!("oci://{}/{name}", url.trim_start_matches("oci://").trim_end_matches('/')), None)
            }
            None => (name.to_owned(), None),
        };
        (self.input.chart, self.input.repository) = (Some(chart), repository);
        self.input.version = version.or(self.input.version.take());
    }

    fn add_values(&mut self, values: &Node, text: Option<&str>) {
        for (component, section) in values.entries() {
            let label = component.chars().flat_map(|c| {
                c.is_ascii_uppercase().then_some('-').into_iter().chain([c.to_ascii_lowercase()])
            });
            match section.at("statefulSetRecreateJob.enabled").text() {
                Some("true") => self.input.recreated_components.insert(label.collect()),
                Some(_) => self.input.recreated_components.remove(&label.collect::<String>()),
                None => false,
            };
        }
        if !values.is_null() {
            self.input.layers.push(ValuesLayer::Yaml(text.map_or_else(|| values.to_yaml(), str::to_owned)));
        }
    }

    fn add_values_file(&mut self, values: &Node, text: Option<&str>) {
        // Without its Chart.yaml, an umbrella's values would reach the chart one level too deep and change nothing.
        let is_nested = ["loki.loki", "loki.deploymentMode"].iter().any(|path| !values.at(path).is_null());
        let Some(subchart) = self.subchart.clone().or(is_nested.then(|| "loki".to_owned())) else {
            return self.add_values(values, text);
        };
        self.add_values(values.get(&subchart), None);
        if !values.get("global").is_null() {
            self.input.layers.push(ValuesLayer::Yaml(format!("global: {}", values.get("global").to_yaml())));
        }
    }

    fn add_missing_values(&mut self, name: String) {
        match self.spare_layers.checked_sub(1) {
            Some(rest) => self.spare_layers = rest,
            None => self.input.missing.push(MissingInput::Values(name)),
        }
    }

    fn add_named_file(&mut self, path: &str, input: usize) {
        let is_local = !path.starts_with('/') && !path.contains("://");
        if is_local && self.spare_layers == 0 {
            self.input.layers.push(ValuesLayer::File { path: path.to_owned(), input });
        } else {
            self.add_missing_values(path.rsplit('/').next().unwrap_or_default().split('?').take(1).collect());
        }
    }

    fn read_umbrella(&mut self, position: usize) {
        let dependencies = self.documents[position].1.get("dependencies").items();
        let Some(dependency) = dependencies.iter().find(|chart| is_loki(chart.text_at("name"))) else {
            return;
        };
        self.set_chart(
            dependency.text_at("name"),
            dependency.get("repository").text(),
            dependency.string("version"),
        );
        self.subchart = dependency.string("alias").or(dependency.string("name"));
        self.used.insert(position);
        let mut switches = dependency.text_at("condition").split(',').filter(|path| !path.is_empty());
        let last_value =
            |path: &str| self.documents.iter().rev().find_map(|(_, it)| it.at(path.trim()).text());
        if switches.find_map(last_value) == Some("false") {
            self.input.missing.push(MissingInput::Patches("the dependency’s condition"));
        }
    }

    fn read_values_from(&mut self, ObjectSource { kind, name, key, target_path }: ObjectSource) {
        let id = ObjectId { name: name.clone(), kind, namespace: String::new() };
        let content = self.take(&id.kind, &name).and_then(|object| file_content(&id, object, &key));
        match (content, target_path) {
            (Some((text, _)), Some(path)) => {
                self.input.layers.push(ValuesLayer::Set(format!("{path}={text}")))
            }
            (Some((text, _)), None) => self.input.layers.push(ValuesLayer::Yaml(text)),
            // A credential or an address of the storage: a stand-in changes when its source does.
            (None, Some(path)) if path.to_lowercase().contains("storage") && !path.ends_with("type") => {
                self.input.layers.push(ValuesLayer::SetString(format!("{path}={name}-{key}")));
            }
            (None, _) => self.add_missing_values(id.to_string()),
        }
    }
}
