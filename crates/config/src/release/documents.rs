//! The documents in the files of one release, and what each is for.

use std::ops::Range;

use super::installer::{Installer, Layer, Tool, Yaml, read_oci_repository};
use crate::ConfigError;
use crate::source::recognise::is_chart_values;
use crate::source::wrapper;
use crate::syntax::merge::Nulls;
use crate::syntax::terraform;
use crate::syntax::yaml::{NodeId, YamlTree};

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

pub(super) type TreeInstaller = Installer<Option<NodeId>>;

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
    pub(super) installers: Vec<TreeInstaller>,
    pub(super) values_files: Vec<ValuesFile>,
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
        const OTHER_KEYS: [&str; 9] = [
            "apiVersion",
            "kind",
            "helmCharts",
            "configMapGenerator",
            "dependencies",
            "releases",
            "repositories",
            "environments",
            "sops",
        ];

        let source = text.get(file.range.clone()).ok_or(ConfigError::Empty)?;
        if terraform::has_release(source) || terraform::has_variables(source) {
            let releases = terraform::parse(&mut self.tree, text, file.range.clone())?;
            let mut releases = releases.into_iter().map(|release| Cursor::new(&self.tree, release));
            self.installers.extend(releases.find_map(Installer::read_release));
            return Ok(());
        }

        let start = self.tree.documents.len();
        self.tree.add_documents(text, file.range.clone())?;
        // SOPS leaves the keys of a values file readable, and adds one of its own.
        for index in start..self.tree.documents.len() {
            let root = self.tree.documents[index];
            if self.tree.get(root, "sops").is_some() && is_chart_values(&self.tree, root) {
                self.tree.edit_entries(root, |entries| entries.retain(|entry| entry.key != "sops"));
            }
        }
        let mut roots = Vec::new();
        for &root in self.tree.documents[start..].iter().filter(|root| self.tree.node(**root).is_map()) {
            let document = Cursor::new(&self.tree, root);
            if OTHER_KEYS.iter().all(|key| document.at(key).is_null()) {
                roots.push(root);
            }
            self.installers.extend(Installer::read(document));
        }
        if !roots.is_empty()
            || self.tree.documents[start..].iter().all(|root| self.tree.node(*root).is_null())
        {
            self.values_files.push(ValuesFile { name: file.name.clone(), roots });
        }
        Ok(())
    }

    pub(super) fn all(&self) -> impl DoubleEndedIterator<Item = Cursor<'_>> {
        self.tree.documents.iter().map(|root| Cursor::new(&self.tree, *root))
    }

    /// The first installer that names a chart, with what the other documents add to it.
    pub(super) fn take_installer(&mut self) -> Option<TreeInstaller> {
        let mut others = std::mem::take(&mut self.installers);
        let rank = |it: &TreeInstaller| (it.tool != Tool::WrapperChart, it.chart.is_none());
        let (index, _) = others.iter().enumerate().min_by_key(|(_, installer)| rank(installer))?;
        let mut installer = others.remove(index);
        for other in others {
            match (installer.tool, other.tool) {
                (Tool::WrapperChart, Tool::WrapperChart) => {}
                (Tool::WrapperChart, _) => {
                    installer.layers.extend(other.layers);
                    installer.patches.extend(other.patches);
                }
                (Tool::Flux, Tool::Flux)
                    if other.chart.is_none() || other.release_name == installer.release_name =>
                {
                    apply_patch(&mut installer, other);
                }
                _ => {}
            }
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
    release.version = patch.version.or(release.version.take());
    release.patches.extend(patch.patches);
}
