//! Knows the files with which Flux, Argo CD, Kustomize, K3s, helmfile, Terraform and wrapper charts install a
//! chart: which version they name, and in which order they pass values to Helm.

use ringside_cluster::facts::ResourceNames;
use ringside_cluster::platform::is_valid_namespace;

use crate::syntax::merge::Nulls;
use crate::value::display_value;

/// The fields of a kustomization that change what Helm renders.
pub(crate) const PATCH_FIELDS: [&str; 8] = [
    "patches",
    "replacements",
    "patchesStrategicMerge",
    "patchesJson6902",
    "transformers",
    "replicas",
    "images",
    "components",
];

/// The fields with which a kustomization moves or renames objects.
pub(crate) const RENAMING_FIELDS: [&str; 4] =
    ["namespace", "namePrefix", "nameSuffix", "spec.targetNamespace"];

/// A YAML value, which is null if it is missing. The doctor's tree masks templates and has positions, while that
/// of `plan` can be handed on to Helm.
pub trait Yaml<'a>: Copy {
    /// Refers to a value without borrowing its tree.
    type Handle: Copy;

    fn handle(self) -> Self::Handle;
    /// Follows a dotted path.
    fn at(self, path: &str) -> Self;
    fn text(self) -> Option<&'a str>;
    fn list(self) -> Vec<Self>;
    fn pairs(self) -> Vec<(&'a str, Self)>;
    fn is_null(self) -> bool;
    fn is_template(self) -> bool;

    fn string(self, path: &str) -> Option<String> {
        self.at(path).text().filter(|text| !text.is_empty()).map(str::to_owned)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tool {
    Flux,
    Argo,
    Kustomize,
    K3s,
    /// Also Terraform, whose fields are alike.
    Helmfile,
    WrapperChart,
}

#[derive(Debug, Clone)]
pub struct Installer<H> {
    pub tool: Tool,
    /// `None` in a patch, and if another file names the chart.
    pub chart: Option<String>,
    pub repository: Option<String>,
    /// It may be a range.
    pub version: Option<String>,
    pub release_name: Option<String>,
    pub namespace: Option<String>,
    /// The namespace of a HelmRelease itself.
    pub(super) own_namespace: Option<String>,
    pub(super) names: ResourceNames,
    /// False for a patch of a HelmRelease.
    pub(super) names_source: bool,
    /// The key under which a wrapper chart has the values of Loki's.
    pub(crate) subchart: Option<String>,
    /// Later ones win.
    pub layers: Vec<Layer<H>>,
    /// The fields that patch what Helm renders.
    pub patches: Vec<&'static str>,
}

#[derive(Debug, Clone)]
pub enum Layer<H> {
    /// A mapping, or a text with YAML. `place` is its path in the installer.
    Inline {
        values: H,
        nulls: Nulls,
        place: &'static str,
    },
    /// `path` is a scalar with the file's name.
    File {
        path: H,
        field: &'static str,
    },
    Object(ObjectSource),
    Set {
        path: String,
        value: H,
        is_string: bool,
    },
    /// This field has values that can't be read.
    Unread(&'static str),
}

/// An item of Flux's `valuesFrom`.
#[derive(Debug, Clone)]
pub struct ObjectSource {
    pub kind: String,
    pub name: String,
    pub key: String,
    pub target_path: Option<String>,
}

/// Where a kustomization has its patches, and where Flux and Argo CD have those that they add.
pub(crate) fn patch_holders<'a, Y: Yaml<'a>>(document: Y) -> [Y; 3] {
    [document, document.at("spec"), document.at("spec.source.kustomize")]
}

pub fn is_loki(name: &str) -> bool {
    let name = name.trim_end_matches('/').rsplit('/').next().unwrap_or(name);
    name.starts_with("loki") && !matches!(name, "loki-canary" | "loki-operator")
}

/// `None` unless it is a plain name of Kubernetes, which a command can have as it is.
pub(crate) fn to_resource_name(text: &str) -> Option<String> {
    is_valid_namespace(text).then(|| text.to_owned())
}

fn name_at<'a>(node: impl Yaml<'a>, path: &str) -> Option<String> {
    let name = node.at(path);
    if name.is_template() { None } else { to_resource_name(name.text()?) }
}

/// The names in a HelmRelease or a HelmChart, which may be in another namespace than its pods.
fn read_object_names<'a>(object: impl Yaml<'a>) -> ResourceNames {
    ResourceNames {
        namespace: name_at(object, "spec.targetNamespace"),
        workload: None,
        release: name_at(object, "metadata.name"),
        release_namespace: name_at(object, "metadata.namespace"),
    }
}

/// Whether the first of these fields that is there names Loki.
fn names_loki<'a>(node: impl Yaml<'a>, fields: &[&str]) -> bool {
    let mut names = fields.iter().map(|field| node.at(field)).filter(|name| !name.is_template());
    names.find_map(Yaml::text).is_some_and(is_loki)
}

/// The address and the version in a Flux `OCIRepository` for Loki's chart.
pub fn read_oci_repository<'a>(document: impl Yaml<'a>) -> Option<(String, Option<String>)> {
    if document.at("kind").text() != Some("OCIRepository") {
        return None;
    }
    let url = document.string("spec.url").filter(|url| is_loki(url))?;
    let version = document.at("spec.ref.semver").text().or(document.at("spec.ref.tag").text());
    Some((url, version.and_then(|version| version.split('@').next()).map(str::to_owned)))
}

impl<H> Installer<H> {
    /// The first release of Loki that the document installs.
    pub fn read<'a, Y: Yaml<'a, Handle = H>>(document: Y) -> Option<Self> {
        Self::read_all(document).into_iter().next()
    }

    pub(super) fn read_all<'a, Y: Yaml<'a, Handle = H>>(document: Y) -> Vec<Self> {
        let list =
            |field, read: fn(Y) -> Option<Self>| document.at(field).list().into_iter().filter_map(read);
        let patches = PATCH_FIELDS.into_iter().filter(|field| !document.at(field).list().is_empty());
        let single = match document.at("kind").text() {
            Some("HelmRelease") => Self::read_flux(document),
            Some("Application") => Self::read_argo(document),
            Some("HelmChart") => Self::read_k3s(document),
            Some("HelmChartInflationGenerator") => Self::read_kustomize(document),
            _ => {
                return list("helmCharts", Self::read_kustomize)
                    .map(|installer| Self { patches: patches.clone().collect(), ..installer })
                    .chain(list("dependencies", Self::read_dependency))
                    .chain(list("releases", Self::read_release))
                    .collect();
            }
        };
        Vec::from_iter(single)
    }

    /// Such as `the other release loki in production`.
    pub(super) fn describe(&self) -> String {
        let name = self.release_name.as_ref().or(self.subchart.as_ref()).map_or("loki", String::as_str);
        let place = self.namespace.as_ref().map(|namespace| format!(" in {namespace}")).unwrap_or_default();
        display_value(&format!("the other release {name}{place}"))
    }

    /// Takes the names of the fields with the chart, its repository and its version.
    fn new<'a>(tool: Tool, node: impl Yaml<'a>, [chart, repository, version]: [&str; 3]) -> Self {
        let literal = |field| if node.at(field).is_template() { None } else { node.string(field) };
        Self {
            tool,
            chart: literal(chart),
            repository: literal(repository),
            version: literal(version),
            release_name: node.string("releaseName"),
            namespace: node.string("namespace"),
            own_namespace: node.string("namespace"),
            names: ResourceNames { namespace: name_at(node, "namespace"), ..ResourceNames::default() },
            names_source: true,
            subchart: None,
            layers: Vec::new(),
            patches: Vec::new(),
        }
    }

    fn add_inline<'a>(&mut self, values: impl Yaml<'a, Handle = H>, nulls: Nulls, place: &'static str) {
        if !values.is_null() {
            self.layers.push(Layer::Inline { values: values.handle(), nulls, place });
        }
    }

    /// Adds a file or a list of them, in which mappings may stand between the names.
    fn add_files<'a>(&mut self, node: impl Yaml<'a, Handle = H>, field: &'static str) {
        let files = node.at(field);
        for item in if files.text().is_some() { vec![files] } else { files.list() } {
            match item.text() {
                Some(_) => self.layers.push(Layer::File { path: item.handle(), field }),
                None => self.add_inline(item, Nulls::Stay, field),
            }
        }
    }

    /// Adds a list of names and values.
    fn add_assignments<'a>(&mut self, node: impl Yaml<'a, Handle = H>, field: &'static str) {
        if node.at(field).text().is_some() {
            self.layers.push(Layer::Unread(field));
        }
        for item in node.at(field).list() {
            let is_string = field == "setString"
                || item.at("forceString").text() == Some("true")
                || item.at("type").text() == Some("string");
            self.layers.push(match item.string("name") {
                Some(path) if !item.at("name").is_template() => {
                    Layer::Set { path, value: item.at("value").handle(), is_string }
                }
                _ => Layer::Unread(field),
            });
        }
    }

    fn add_unread<'a>(&mut self, node: impl Yaml<'a>, field: &'static str) {
        if !node.at(field).list().is_empty() {
            self.layers.push(Layer::Unread(field));
        }
    }

    fn read_flux<'a>(release: impl Yaml<'a, Handle = H>) -> Option<Self> {
        if !names_loki(release, &["spec.chart.spec.chart", "spec.chartRef.name", "metadata.name"]) {
            return None;
        }
        let spec = release.at("spec");
        let chart = spec.at("chart.spec");
        let mut installer = Self::new(Tool::Flux, chart, ["chart", "repository", "version"]);
        let own_name = release.string("metadata.name");
        let target = spec.string("targetNamespace");
        let prefixed_name =
            target.as_ref().zip(own_name.as_ref()).map(|(target, name)| format!("{target}-{name}"));
        installer.release_name = spec.string("releaseName").or(prefixed_name).or(own_name);
        installer.namespace = target.or(release.string("metadata.namespace"));

        installer.own_namespace = release.string("metadata.namespace");
        installer.names = read_object_names(release);
        if spec.at("targetNamespace").is_null() {
            installer.names.namespace.clone_from(&installer.names.release_namespace);
        }
        installer.names_source = installer.chart.is_some() || !spec.at("chartRef").is_null();
        installer.add_unread(chart, "valuesFiles");
        for source in spec.at("valuesFrom").list() {
            installer.layers.push(Layer::Object(ObjectSource {
                kind: source.string("kind").unwrap_or_default(),
                name: source.string("name").unwrap_or_default(),
                key: source.string("valuesKey").unwrap_or("values.yaml".into()),
                target_path: source.string("targetPath"),
            }));
        }
        installer.add_inline(spec.at("values"), Nulls::Stay, "spec.values");
        if !spec.at("postRenderers").list().is_empty() {
            installer.patches.push("postRenderers");
        }
        Some(installer)
    }

    fn read_argo<'a>(application: impl Yaml<'a, Handle = H>) -> Option<Self> {
        let mut sources = application.at("spec.sources").list();
        let places = if sources.is_empty() {
            ["spec.source.helm.valuesObject", "spec.source.helm.values"]
        } else {
            ["spec.sources.helm.valuesObject", "spec.sources.helm.values"]
        };
        sources.push(application.at("spec.source"));
        let named = sources.iter().find(|source| names_loki(**source, &["chart"]));
        let in_git =
            sources.iter().find(|source| names_loki(**source, &["path"]) && !source.at("helm").is_null());
        let source = *named.or(in_git)?;

        let helm = source.at("helm");
        let mut installer = Self::new(Tool::Argo, source, ["chart", "repoURL", "targetRevision"]);
        if named.is_none() {
            installer.version = None;
        }
        installer.release_name = helm.string("releaseName").or(application.string("metadata.name"));
        installer.namespace = application.string("spec.destination.namespace");
        installer.names.namespace = name_at(application, "spec.destination.namespace");
        installer.names.release = name_at(application, "metadata.name");

        installer.add_files(helm, "valueFiles");
        // Beside files from another source, this one is the chart's own.
        let paths: Vec<_> = helm.at("valueFiles").list().into_iter().filter_map(Yaml::text).collect();
        if paths.first() == Some(&"values.yaml") && paths.iter().any(|path| path.contains('$')) {
            installer.layers.remove(0);
        }
        match helm.at("valuesObject") {
            object if object.is_null() => installer.add_inline(helm.at("values"), Nulls::Stay, places[1]),
            object => installer.add_inline(object, Nulls::Stay, places[0]),
        }
        installer.add_assignments(helm, "parameters");
        installer.add_unread(helm, "fileParameters");
        Some(installer)
    }

    fn read_kustomize<'a>(chart: impl Yaml<'a, Handle = H>) -> Option<Self> {
        const PLACE: &str = "helmCharts.valuesInline";

        if !names_loki(chart, &["name"]) {
            return None;
        }
        let mut installer = Self::new(Tool::Kustomize, chart, ["name", "repo", "version"]);
        let inline = chart.at("valuesInline");
        match chart.at("valuesMerge").text() {
            Some("replace") => installer.add_inline(inline, Nulls::Stay, PLACE),
            Some("merge") => {
                installer.add_inline(inline, Nulls::Stay, PLACE);
                installer.add_files(chart, "valuesFile");
            }
            _ => {
                installer.add_files(chart, "valuesFile");
                installer.add_inline(inline, Nulls::RemoveKey, PLACE);
            }
        }
        installer.add_files(chart, "additionalValuesFiles");
        Some(installer)
    }

    fn read_k3s<'a>(chart: impl Yaml<'a, Handle = H>) -> Option<Self> {
        let spec = chart.at("spec");
        if !names_loki(spec, &["chart"]) {
            return None;
        }
        let mut installer = Self::new(Tool::K3s, spec, ["chart", "repo", "version"]);
        installer.names = read_object_names(chart);
        installer.add_inline(spec.at("valuesContent"), Nulls::Stay, "spec.valuesContent");
        installer.add_inline(spec.at("values"), Nulls::Stay, "spec.values");
        installer.add_unread(spec, "valuesSecrets");
        for (path, value) in spec.at("set").pairs() {
            installer.layers.push(Layer::Set {
                path: path.to_owned(),
                value: value.handle(),
                is_string: false,
            });
        }
        Some(installer)
    }

    fn read_dependency<'a>(chart: impl Yaml<'a, Handle = H>) -> Option<Self> {
        names_loki(chart, &["name"]).then(|| Self {
            subchart: chart.string("alias").or(chart.string("name")),
            ..Self::new(Tool::WrapperChart, chart, ["name", "repository", "version"])
        })
    }

    /// Reads a release of helmfile or Terraform.
    pub(super) fn read_release<'a>(release: impl Yaml<'a, Handle = H>) -> Option<Self> {
        let is_off =
            release.at("installed").text() == Some("false") || release.at("count").text() == Some("0");
        if is_off || !names_loki(release, &["chart", "name", "resource"]) {
            return None;
        }
        let mut installer = Self::new(Tool::Helmfile, release, ["chart", "repository", "version"]);
        installer.names.release = name_at(release, "name");
        installer.add_unread(release, "inherit");
        for field in ["valuesTemplate", "values", "secrets"] {
            installer.add_files(release, field);
        }
        for field in ["set", "setString", "set_list", "set_sensitive", "set_wo"] {
            installer.add_assignments(release, field);
        }
        for field in ["dynamic", "setTemplate", "setStringTemplate"] {
            installer.add_unread(release, field);
        }
        let patches = ["postrender", "postRenderer", "strategicMergePatches", "jsonPatches"].into_iter();
        installer.patches.extend(patches.filter(|field| !release.at(field).is_null()));
        Some(installer)
    }
}
