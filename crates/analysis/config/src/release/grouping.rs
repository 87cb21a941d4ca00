//! Says what a file adds to a Helm release.

use super::documents::{Cursor, Documents, OwnChart, SourceFile};
use super::installer::{Layer, Tool, Yaml, is_loki, read_oci_repository};
use super::paths::{likeness, segments};
use crate::helm::constraint::VersionRange;
use crate::source::helm_command::find_installs;
use crate::source::overlay::lacks_base;
use crate::source::recognise::is_chart_values;
use crate::syntax::error::MAX_BYTES;
use crate::syntax::excerpt::excerpt_if_large;
use crate::syntax::terraform;

/// Installers are compared with every file, so a larger heap of files isn't merged.
pub(crate) const MAX_FILES: usize = 64;

/// What a file adds to a release.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    pub(crate) kind: PartKind,
    extent: Extent,
    /// The values files that it names.
    paths: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PartKind {
    Installer(Tool),
    Values,
    /// Values that any chart could have. They only count if an installer names their file.
    Fragment,
    /// A repository, a kustomization, Terraform's variables, or a ConfigMap or a Secret with values.
    Accessory,
    /// The Chart.yaml of a chart for Loki that has templates of its own.
    UnknownChart,
}

/// How much of a cluster some values describe.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Extent {
    Partial,
    Whole,
    /// They began as a copy of the chart's own values, so even a whole file may lie on top of them.
    ChartDefaults,
}

impl Part {
    pub fn read(text: &str) -> Option<Self> {
        let text = &*excerpt_if_large(text);
        if text.len() > MAX_BYTES {
            return None;
        }
        if terraform::has_variables(text) && !terraform::has_release(text) {
            return Some(Self { kind: PartKind::Accessory, extent: Extent::Partial, paths: Vec::new() });
        }
        let documents =
            Documents::parse(text, &[SourceFile { name: String::new(), range: 0..text.len() }]).ok()?;
        let tree = &documents.tree;
        let mut roots: Vec<_> = documents.values_files.iter().flat_map(|file| file.roots.clone()).collect();
        roots.retain(|root| is_chart_values(tree, *root));
        let mut paths = Vec::new();
        for layer in documents.installers.iter().flat_map(|(_, installer)| &installer.layers) {
            match *layer {
                Layer::Inline { values, .. } => roots.extend(values),
                Layer::File { path: Some(path), .. } => {
                    paths.extend(tree.node(path).text().map(str::to_owned))
                }
                _ => {}
            }
        }
        paths.truncate(MAX_FILES);

        let is_accessory = |document: Cursor<'_>| {
            let data = [document.at("data").pairs(), document.at("stringData").pairs()].concat();
            matches!(document.at("kind").text(), Some("Kustomization" | "HelmRepository"))
                || read_oci_repository(document).is_some()
                || data
                    .iter()
                    .filter_map(|(_, content)| content.handle())
                    .any(|root| is_chart_values(tree, root))
        };
        let kind = match documents.installers.first() {
            Some((_, installer)) => PartKind::Installer(installer.tool),
            None if !roots.is_empty() => PartKind::Values,
            None if documents.all().any(is_accessory) => PartKind::Accessory,
            None if documents.first_values().is_some_and(|root| is_fragment(Cursor::new(tree, root))) => {
                PartKind::Fragment
            }
            None => match documents.own_chart()? {
                OwnChart::Copied(_) => PartKind::Accessory,
                OwnChart::Unknown { name } if is_loki(&name) => PartKind::UnknownChart,
                OwnChart::Unknown { .. } => return None,
            },
        };
        let extent = roots.into_iter().map(|root| Extent::of(Cursor::new(tree, root))).max();
        Some(Self { kind, extent: extent.unwrap_or(Extent::Partial), paths })
    }

    /// A script that installs Loki's chart.
    pub fn of_script(text: &str) -> Option<Self> {
        let mut paths = find_installs(text).pop()?.arguments.files;
        paths.truncate(MAX_FILES);
        Some(Self { kind: PartKind::Accessory, extent: Extent::Partial, paths })
    }

    /// A HelmRelease may be a patch, and another tool may install a wrapper chart.
    pub(crate) const fn starts_release(&self) -> bool {
        matches!(self.kind, PartKind::Installer(tool) if !matches!(tool, Tool::Flux | Tool::WrapperChart))
    }

    pub(crate) fn is_whole(&self) -> bool {
        self.extent == Extent::Whole
    }

    /// The places among `names` of the values files that it lists. `None` unless all are there.
    pub(crate) fn locate_files(&self, own_name: &str, names: &[&str]) -> Option<Vec<usize>> {
        let locate = |path: &String| {
            let path = format!("{own_name}/../{path}");
            let (score, index) = names.iter().map(|name| likeness(name, &path)).zip(0..).max()?;
            (score > 0).then_some(index)
        };
        self.paths.iter().map(locate).collect()
    }

    pub const fn is_installer(&self) -> bool {
        matches!(self.kind, PartKind::Installer(_))
    }

    /// Whether it has values or installs a chart.
    pub fn is_of_helm(&self) -> bool {
        matches!(self.kind, PartKind::Installer(_) | PartKind::Values)
    }

    /// Whether it lists the values files of its release.
    pub(crate) fn names_files(&self) -> bool {
        !self.paths.is_empty()
    }

    /// Whether it has values, but too few to be a cluster of its own.
    pub fn is_overlay(&self) -> bool {
        self.kind == PartKind::Values && self.extent == Extent::Partial
    }
}

fn is_fragment(values: Cursor<'_>) -> bool {
    const KEYS: [&str; 9] = [
        "affinity",
        "image",
        "ingress",
        "nodeSelector",
        "persistence",
        "resources",
        "serviceAccount",
        "serviceMonitor",
        "tolerations",
    ];

    let pairs = values.pairs();
    !pairs.is_empty() && pairs.iter().all(|(key, _)| KEYS.contains(key))
}

impl Extent {
    fn of(values: Cursor<'_>) -> Self {
        let has_any = |paths: &[&str]| paths.iter().any(|path| !values.at(path).is_null());
        // The retired chart `loki-stack` has that switch, and a schema of its own.
        let has_storage = has_any(&["loki.enabled"]) || !lacks_base(values, VersionRange::default());
        let has_pods = has_any(&[
            "deploymentMode",
            "singleBinary.replicas",
            "write.replicas",
            "ingester.replicas",
            "promtail",
        ]);
        if !has_storage || !has_pods {
            Self::Partial
        } else if copies_chart_defaults(values) {
            Self::ChartDefaults
        } else {
            Self::Whole
        }
    }
}

/// Only the chart's own values have both templates.
pub(crate) fn copies_chart_defaults(values: Cursor<'_>) -> bool {
    ["loki.config", "enterprise.config"].iter().all(|path| !values.at(path).is_null())
}

/// Folders and file dialogs sort by name, which puts `values-prod.yaml` before `values.yaml`.
pub fn layer_rank(name: &str) -> usize {
    let is_base = |word: &str| matches!(word, "base" | "common" | "default" | "defaults");
    if name.split(['/', '\\', '.', '-', '_']).any(is_base) {
        0
    } else if matches!(segments(name).last(), Some(&("values.yaml" | "values.yml"))) {
        segments(name).len()
    } else {
        usize::MAX
    }
}
