//! The documents in the files of one release, and what each is for.

use std::ops::Range;

use ringside_engine::base::sort;

use super::installer::{Installer, Layer, Tool, Yaml, read_oci_repository};
use super::paths::likeness;
use crate::ConfigError;
use crate::source::helm_command::starts_with_helm;
use crate::source::recognise::is_chart_values;
use crate::source::wrapper::ChartRef;
use crate::source::{helm_set, wrapper};
use crate::syntax::merge::Nulls;
use crate::syntax::terraform;
use crate::syntax::yaml::{NodeId, YamlTree};

/// Each is compared with the others. So further ones count as unused.
const MAX_INSTALLERS: usize = 32;

/// A file within the text that joins all files of a release.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SourceFile {
    pub(crate) name: String,
    pub(crate) range: Range<usize>,
}

/// A place in a tree, which may be missing.
#[derive(Clone, Copy)]
pub(crate) struct Cursor<'a> {
    tree: &'a YamlTree,
    node: Option<NodeId>,
}

impl<'a> Cursor<'a> {
    pub(crate) const fn new(tree: &'a YamlTree, node: NodeId) -> Self {
        Self { tree, node: Some(node) }
    }
}

impl<'a> Yaml<'a> for Cursor<'a> {
    type Handle = Option<NodeId>;

    fn handle(self) -> Option<NodeId> {
        self.node
    }

    fn at(self, path: &str) -> Self {
        let entry = self.node.and_then(|node| self.tree.find(node, path));
        Self { node: entry.map(|entry| entry.value.node), ..self }
    }

    fn text(self) -> Option<&'a str> {
        self.tree.node(self.node?).text()
    }

    fn list(self) -> Vec<Self> {
        let items = self.node.map_or(&[][..], |node| self.tree.node(node).items());
        items.iter().map(|item| Self::new(self.tree, item.node)).collect()
    }

    fn pairs(self) -> Vec<(&'a str, Self)> {
        let entries = self.node.map_or(&[][..], |node| self.tree.node(node).entries());
        entries.iter().map(|entry| (&*entry.key, Self::new(self.tree, entry.value.node))).collect()
    }

    fn is_null(self) -> bool {
        self.node.is_none_or(|node| self.tree.node(node).is_null())
    }

    fn is_template(self) -> bool {
        self.text().is_some() && self.node.is_some_and(|node| self.tree.node(node).is_template)
    }
}

pub(crate) type TreeInstaller = Installer<Option<NodeId>>;

/// What the Chart.yaml of a chart says that doesn't depend on Loki's.
pub(crate) enum OwnChart {
    /// A copy of one of Loki's charts.
    Copied(ChartRef),
    /// Only its templates know what its values mean.
    Unknown { name: String },
}

/// The documents of a file that are plain values.
pub(super) struct ValuesFile {
    pub(super) name: String,
    pub(super) roots: Vec<NodeId>,
}

#[derive(Default)]
pub(crate) struct Documents {
    pub(crate) tree: YamlTree,
    /// The first syntax error in YAML that is embedded in a string.
    pub(crate) embedded_error: Option<ConfigError>,
    /// Each with the name of its file.
    pub(crate) installers: Vec<(String, TreeInstaller)>,
    pub(super) values_files: Vec<ValuesFile>,
    /// The documents that are neither values nor an installer.
    pub(super) others: Vec<NodeId>,
    /// What was given, may change the cluster, and isn't used.
    pub(super) unused: Vec<String>,
}

impl Documents {
    pub(crate) fn parse(text: &str, files: &[SourceFile]) -> Result<Self, ConfigError> {
        let mut documents = Self::default();
        for file in files {
            documents.add_file(text, file)?;
        }
        documents.embedded_error = wrapper::expand_embedded_yaml(&mut documents.tree, text);
        Ok(documents)
    }

    fn add_file(&mut self, text: &str, file: &SourceFile) -> Result<(), ConfigError> {
        const OTHER_KEYS: [&str; 15] = [
            "apiVersion",
            "nameReference",
            "kind",
            "helmCharts",
            "configMapGenerator",
            "patches",
            "patchesJson6902",
            "patchesStrategicMerge",
            "replacements",
            "transformers",
            "dependencies",
            "releases",
            "repositories",
            "environments",
            "sops",
        ];

        let source = text.get(file.range.clone()).ok_or(ConfigError::Empty)?;
        if terraform::has_release(source) || terraform::has_variables(source) {
            let releases = terraform::parse(&mut self.tree, text, file.range.clone())?;
            let releases =
                releases.into_iter().filter_map(|it| Installer::read_release(Cursor::new(&self.tree, it)));
            self.installers.extend(releases.map(|installer| (file.name.clone(), installer)));
            return Ok(());
        }

        let start = self.tree.documents.len();
        let parsed = self.tree.add_documents(text, file.range.clone());
        // A script is read as a command. It is no error that it isn't YAML.
        let has_map = self.tree.documents[start..].iter().any(|root| self.tree.node(*root).is_map());
        if !file.name.is_empty() && (!has_map && helm_set::has_command(source) || starts_with_helm(source)) {
            self.tree.documents.truncate(start);
            return Ok(());
        }
        parsed?;
        // SOPS leaves the keys of a values file readable, and adds one of its own.
        for index in start..self.tree.documents.len() {
            let root = self.tree.documents[index];
            if self.tree.get(root, "sops").is_some() && is_chart_values(&self.tree, root) {
                self.tree.edit_entries(root, |entries| entries.retain(|entry| entry.key != "sops"));
            }
        }
        let mut roots = Vec::new();
        for &root in &self.tree.documents[start..] {
            let document = Cursor::new(&self.tree, root);
            let installers = Installer::read_all(document);
            if self.tree.node(root).is_map() && OTHER_KEYS.iter().all(|key| document.at(key).is_null()) {
                roots.push(root);
            } else if installers.is_empty() && !document.is_null() {
                self.others.push(root);
            }
            self.installers.extend(installers.into_iter().map(|installer| (file.name.clone(), installer)));
        }
        if !roots.is_empty()
            || self.tree.documents[start..].iter().all(|root| self.tree.node(*root).is_null())
        {
            self.values_files.push(ValuesFile { name: file.name.clone(), roots });
        }
        Ok(())
    }

    pub(crate) fn all(&self) -> impl DoubleEndedIterator<Item = Cursor<'_>> {
        self.tree.documents.iter().map(|root| Cursor::new(&self.tree, *root))
    }

    pub(crate) fn own_chart(&self) -> Option<OwnChart> {
        let is_chart = |document: &Cursor<'_>| {
            matches!(document.at("apiVersion").text(), Some("v1" | "v2")) && document.at("kind").is_null()
        };
        let document = self.others.iter().map(|root| Cursor::new(&self.tree, *root)).find(is_chart)?;
        let name = document.string("name")?;
        let chart = ChartRef::new(Some(&name), document.at("version").text(), None);

        // A home-made chart may name Loki's home page too, but rarely gets to version 2.
        let is_published = document.at("home").text().is_some_and(|home| home.contains("grafana"))
            && chart.version.is_some_and(|version| name != "loki" || version.major_minor().0 >= 2);
        Some(if is_published { OwnChart::Copied(chart) } else { OwnChart::Unknown { name } })
    }

    /// The place of a file in a kustomization's list of patches.
    fn patch_position(&self, name: &str) -> Option<usize> {
        let mut patches = self
            .all()
            .flat_map(|it| [it.at("patchesStrategicMerge").list(), it.at("patches").list()].concat());
        patches.position(|patch| {
            patch.at("path").text().or(patch.text()).is_some_and(|path| likeness(name, path) > 0)
        })
    }

    /// The first installer that names a chart, with what the other documents add to it. Other releases count as unused.
    pub(super) fn take_installer(&mut self) -> Option<TreeInstaller> {
        if self.installers.len() > MAX_INSTALLERS {
            self.unused.push("further releases and patches".to_owned());
        }
        let installers = std::mem::take(&mut self.installers).into_iter().take(MAX_INSTALLERS);
        let mut others: Vec<_> =
            installers.map(|(name, installer)| (self.patch_position(&name), installer)).collect();
        sort::by_key(&mut others, |(position, it)| {
            (it.tool != Tool::WrapperChart, *position, !it.names_source)
        });
        if others.is_empty() {
            return None;
        }
        let (_, mut installer) = others.remove(0);

        // Only a kustomization says in which order these apply.
        let mut unordered = Vec::new();
        let base_values = inline_values(&installer);
        let mut is_installed = false;
        for (position, other) in others {
            match (installer.tool, other.tool) {
                (Tool::WrapperChart, tool) if tool != Tool::WrapperChart && !is_installed => {
                    is_installed = true;
                    installer.names = other.names;
                    installer.layers.extend(other.layers);
                    installer.patches.extend(other.patches);
                }
                (Tool::Flux, Tool::Flux) if is_patch_of(&other, &installer) => {
                    if position.is_none() {
                        unordered.extend(if other.names_source { base_values } else { None });
                        unordered.extend(inline_values(&other));
                    }
                    apply_patch(&mut installer, other);
                }
                _ => self.unused.push(other.describe()),
            }
        }
        if unordered
            .iter()
            .enumerate()
            .any(|(index, a)| unordered[..index].iter().any(|b| self.tree.conflict(*a, *b)))
        {
            self.unused.push("the order of the HelmRelease’s patches".to_owned());
        }

        if let Some((url, version)) = self.all().rev().find_map(read_oci_repository)
            && installer.chart.is_none()
        {
            installer.chart = Some(url);
            installer.version = version;
        }
        Some(installer)
    }
}

fn inline_values(installer: &TreeInstaller) -> Option<NodeId> {
    installer.layers.iter().find_map(|layer| match layer {
        Layer::Inline { values, .. } => *values,
        _ => None,
    })
}

fn is_patch_of(patch: &TreeInstaller, release: &TreeInstaller) -> bool {
    let namespaces = patch.own_namespace.as_ref().zip(release.own_namespace.as_ref());
    namespaces.is_none_or(|(own, other)| own == other)
        && (!patch.names_source || patch.release_name == release.release_name)
}

/// Applies a Kustomize patch to a HelmRelease, in which a list replaces the earlier one.
fn apply_patch(release: &mut TreeInstaller, patch: TreeInstaller) {
    let is_object = |layer: &Layer<_>| matches!(layer, Layer::Object(_));
    let (objects, others): (Vec<_>, Vec<_>) = patch.layers.into_iter().partition(is_object);
    if !objects.is_empty() {
        release.layers.retain(|layer| !is_object(layer));
        release.layers.splice(..0, objects);
    }
    release.layers.extend(others.into_iter().map(|layer| match layer {
        Layer::Inline { values, place, .. } => Layer::Inline { values, nulls: Nulls::RemoveKey, place },
        other => other,
    }));
    if patch.namespace.is_some() && patch.namespace != patch.own_namespace {
        release.names.namespace = patch.names.namespace;
    }
    release.version = patch.version.or(release.version.take());
    release.patches.extend(patch.patches);
}
