//! Finds each layer of a release among the given files, and merges them before any rule runs.

use ringside_cluster::facts::ResourceNames;

use super::documents::{Cursor, Documents, OwnChart, TreeInstaller, ValuesFile};
use super::installer::{Layer, ObjectSource, PATCH_FIELDS, Tool, Yaml};
use super::paths::likeness;
use crate::source::helm_command::{Assignment, HelmInstall, find_installs};
use crate::source::wrapper::ChartRef;
use crate::source::{helm_set, wrapper};
use crate::syntax::merge::Nulls;
use crate::syntax::yaml::{Node, NodeId, NodeKind, YamlTree};
use crate::value::display_value;

/// Further layers count as unread, so that the time stays linear.
const MAX_MERGES: usize = 32;
const MAX_LAYERS: usize = 500;

/// The values that Helm gets.
#[derive(Debug)]
pub(crate) struct MergedValues {
    /// `None` if no layer was read.
    pub(crate) root: Option<NodeId>,
    /// Where they are in the installer.
    pub(crate) place: &'static str,
    pub(crate) chart: ChartRef,
    pub(crate) layering: Layering,
}

/// What the merged values don't show.
#[derive(Debug, Default)]
pub(crate) struct Layering {
    pub(crate) unread: Vec<Unread>,
    /// What was given, may change the cluster, and isn't used.
    pub(crate) unused: Vec<String>,
    /// What was given, and can't change it.
    pub(crate) skipped: Vec<String>,
    /// The values files, in the order in which they were merged.
    pub(crate) files: Vec<String>,
    /// The key under which a parent chart has these values.
    pub(crate) subchart: Option<String>,
    /// Argo CD is reported to lose them on the way to Helm.
    pub(crate) may_drop_nulls: bool,
    pub(crate) is_only_rendered: bool,
    pub(crate) names: ResourceNames,
    /// Whether the file that installs the release is there, so that the values are no excerpt.
    pub(crate) has_installer: bool,
}

/// Something that also decides what runs, but isn't among the files, or isn't literal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Unread {
    pub(crate) name: String,
    pub(crate) line: Option<usize>,
    /// The installer's field for these values. `None` for a patch.
    pub(crate) field: Option<&'static str>,
    /// Whether it comes after a layer that was read.
    pub(crate) is_on_top: bool,
}

impl Unread {
    pub(crate) fn of_field(field: &'static str) -> Self {
        Self { name: field.to_owned(), line: None, field: Some(field), is_on_top: true }
    }
}

enum Step {
    Merge(NodeId, Nulls),
    File(ValuesFile),
    Assign(String, NodeId),
    /// A file that no layer names may stand in for it.
    Missing {
        unread: Unread,
        is_secret: bool,
        /// Whether the installer has the file's very name, so that a file with another name isn't it.
        is_named: bool,
    },
    /// It may use a given file, but also any other values.
    Expression(Unread),
    Unreadable(Unread),
}

impl Documents {
    pub(crate) fn first_values(&self) -> Option<NodeId> {
        self.values_files.first()?.roots.first().copied()
    }

    pub(crate) fn has_installer(&self) -> bool {
        !self.installers.is_empty()
    }

    /// Drops the documents that only share a text with the values.
    pub(crate) fn retain_values(&mut self, is_values: impl Fn(&YamlTree, NodeId) -> bool) {
        for file in &mut self.values_files {
            file.roots.retain(|root| is_values(&self.tree, *root));
        }
        self.values_files.retain(|file| !file.roots.is_empty());
    }

    pub(crate) fn merge(&mut self, text: &str, names: &[&str]) -> MergedValues {
        let mut merged =
            MergedValues { root: None, place: "", chart: ChartRef::default(), layering: Layering::default() };
        self.tree.let_later_merges_win();
        let installer = self.take_installer();
        let mut steps = Vec::new();
        if let Some(installer) = &installer {
            steps = self.plan_steps(installer, text, &mut merged);
            steps.extend(
                self.unread_patches(installer, names)
                    .map(|field| Step::Unreadable(Unread { field: None, ..Unread::of_field(field) })),
            );
            merged.chart = ChartRef::new(
                installer.chart.as_deref(),
                installer.version.as_deref(),
                installer.repository.as_deref(),
            );
            merged.layering.has_installer = true;
            merged.layering.names = installer.names.clone();
            merged.layering.is_only_rendered = matches!(installer.tool, Tool::Argo | Tool::Kustomize);
            merged.layering.may_drop_nulls = installer.tool == Tool::Argo && !merged.place.is_empty();
        }
        if merged.chart.name.is_none() {
            match self.own_chart() {
                Some(OwnChart::Copied(chart)) => merged.chart = chart,
                Some(OwnChart::Unknown { name }) => {
                    self.unused.push(display_value(&format!("the unknown chart {name}")))
                }
                // A chart in git may wrap Loki's, and then takes its values under another key.
                None if installer.as_ref().is_some_and(|it| it.tool == Tool::Argo && it.chart.is_none()) => {
                    self.unused.push("the Chart.yaml and values.yaml at the Application’s path".to_owned());
                }
                None => {}
            }
        }
        self.add_remaining_files(&mut steps);
        steps.extend(self.read_command(text, names));
        self.apply(steps, &mut merged);
        self.name_leftovers(installer.as_ref(), &mut merged.layering);

        if let Some((root, subchart)) = merged.root.zip(installer.and_then(|installer| installer.subchart)) {
            let section = self.tree.get(root, &subchart).map(|entry| entry.value.node);
            let section = section.unwrap_or_else(|| self.tree.push(Node::empty_map(1)));
            self.tree.pass_globals(root, section);
            merged.root = Some(section);
            merged.layering.subchart = Some(subchart);
        }
        merged
    }

    /// The `--set` of the one command that installs Loki. Of several, or of another, only the names are kept.
    fn read_command(&mut self, text: &str, names: &[&str]) -> Vec<Step> {
        let [HelmInstall { arguments, lines, .. }] = &find_installs(text)[..] else {
            self.unused.extend(helm_set::find_flag(text).map(|flag| format!("the {flag} of a command")));
            self.name_missing(helm_set::values_files(text), names);
            return Vec::new();
        };

        self.unused.extend(arguments.unread.iter().cloned());
        self.name_missing(arguments.files.iter().map(String::as_str), names);
        if arguments.assignments.len() > MAX_LAYERS {
            return vec![Step::Unreadable(Unread::of_field("further layers"))];
        }

        let to_step = |Assignment { path, value, is_string }: &Assignment| {
            let line = *lines.start();
            let node = self
                .tree
                .push(value.as_ref().map_or(Node::unknown("xxxx", line), |it| Node::scalar(it, line)));
            Step::Assign(path.clone(), self.typed_value(Some(node), *is_string))
        };
        arguments.assignments.iter().map(to_step).collect()
    }

    fn plan_steps(&mut self, installer: &TreeInstaller, text: &str, merged: &mut MergedValues) -> Vec<Step> {
        let mut steps = Vec::new();
        let mut targeted = Vec::new();
        if installer.tool == Tool::WrapperChart {
            steps.push(self.find_file("values.yaml", "dependencies", None));
        }
        for layer in installer.layers.iter().take(MAX_LAYERS) {
            match *layer {
                Layer::Inline { values: Some(values), nulls, place } => {
                    merged.place = place;
                    steps.extend(self.parse_inline(values, text, nulls, place));
                }
                Layer::File { path: Some(path), field } => {
                    let node = self.tree.node(path);
                    let unmasked = text.get(node.span.clone()).filter(|source| !source.is_empty());
                    let path =
                        unmasked.or(node.text()).unwrap_or_default().trim_matches(['"', '\'']).to_owned();
                    if node.is_template && !node.is_quoted() && !has_file_extension(&path) {
                        // The text of a template may hold values.
                        let name = if unmasked.is_some() {
                            "an expression".to_owned()
                        } else {
                            display_value(&path)
                        };
                        steps.push(Step::Expression(Unread {
                            name,
                            line: Some(node.line),
                            ..Unread::of_field(field)
                        }));
                    } else if installer.tool != Tool::WrapperChart || path != "values.yaml" {
                        steps.push(self.find_file(&path, field, Some(node.line)));
                    }
                }
                Layer::Set { ref path, value, is_string } => {
                    steps.push(Step::Assign(path.clone(), self.typed_value(value, is_string)));
                }
                Layer::Object(ref source @ ObjectSource { target_path: Some(ref path), .. }) => {
                    // Flux's manual and its code disagree on whether the inline value wins.
                    let is_also_inline = installer.layers.iter().any(|layer| {
                        matches!(layer, Layer::Inline { values: Some(map), .. } if self.tree.find(*map, path).is_some())
                    });
                    let value = if is_also_inline { None } else { self.find_object(source) };
                    targeted.push(Step::Assign(path.clone(), self.typed_value(value, false)));
                }
                Layer::Object(ref source) => match self.find_object(source) {
                    Some(values) => steps.extend(self.parse_inline(values, text, Nulls::Stay, "valuesFrom")),
                    None => steps.push(self.find_generated(source)),
                },
                Layer::Unread(field) => steps.push(Step::Unreadable(Unread::of_field(field))),
                Layer::Inline { values: None, .. } | Layer::File { path: None, .. } => {}
            }
        }
        if installer.layers.len() > MAX_LAYERS {
            steps.push(Step::Unreadable(Unread::of_field("further layers")));
        }
        steps.extend(targeted);
        steps
    }

    /// `None` for an empty text.
    fn parse_inline(
        &mut self,
        values: NodeId,
        text: &str,
        nulls: Nulls,
        field: &'static str,
    ) -> Option<Step> {
        if let Some(range) = wrapper::block_range(self.tree.node(values), text) {
            // What doesn't parse stays a text, and counts as unread.
            let _ = self.tree.graft(values, text, range);
        }
        match self.tree.node(values) {
            node if node.is_map() => Some(Step::Merge(values, nulls)),
            node if node.is_filled() => Some(Step::Unreadable(Unread::of_field(field))),
            _ => None,
        }
    }

    /// `--set` turns a text into a number or a switch where it can, and `{a,b}` into a list, which stays unknown.
    fn typed_value(&mut self, value: Option<NodeId>, is_string: bool) -> NodeId {
        let mut node = value.map_or_else(|| Node::unknown("xxxx", 1), |value| self.tree.node(value).clone());
        if let NodeKind::Scalar { text, is_plain } = &mut node.kind {
            *is_plain = !is_string && !text.is_empty();
            node.is_template |= text.starts_with('{');
        }
        self.tree.push(node)
    }

    fn find_file(&mut self, path: &str, field: &'static str, line: Option<usize>) -> Step {
        let scores = self.values_files.iter().map(|file| likeness(&file.name, path)).enumerate();
        if let Some((index, 1..)) = scores.rev().max_by_key(|(_, score)| *score) {
            return Step::File(self.values_files.remove(index));
        }
        // An address may have a token, and Terraform also takes YAML in place of a name.
        let name = path.split('?').next().and_then(|path| path.rsplit('/').next()).unwrap_or_default();
        let name = if path.contains(": ") || path.starts_with("{\"") {
            field.to_owned()
        } else {
            display_value(name)
        };
        Step::Missing {
            unread: Unread { name, line, ..Unread::of_field(field) },
            is_secret: field == "secrets",
            is_named: has_file_extension(path) && !path.contains(['$', '{']),
        }
    }

    /// The content of a ConfigMap or a Secret, unless it is encoded.
    fn find_object(&self, source: &ObjectSource) -> Option<NodeId> {
        let object = self.all().rfind(|object| {
            object.at("kind").text() == Some(&source.kind)
                && object.at("metadata.name").text() == Some(&source.name)
                && object.at("sops").is_null()
        })?;
        let data = object.at(if source.kind == "Secret" { "stringData" } else { "data" }).handle()?;
        Some(self.tree.get(data, &source.key)?.value.node)
    }

    /// The file from which Kustomize generates a ConfigMap or a Secret.
    fn find_generated(&mut self, source: &ObjectSource) -> Step {
        let is_secret = source.kind == "Secret";
        let field = if is_secret { "secretGenerator" } else { "configMapGenerator" };
        let generators = self.all().flat_map(|document| document.at(field).list());
        let generator = generators.rev().find(|generator| generator.at("name").text() == Some(&source.name));
        let files = generator.map(|generator| generator.at("files").list()).unwrap_or_default();
        let path = files.into_iter().filter_map(Cursor::text).find_map(|item| {
            let (key, path) = item.split_once('=').unwrap_or((item, item));
            (likeness(key, &source.key) > 0).then(|| path.to_owned())
        });
        match path {
            Some(path) => self.find_file(&path, "valuesFrom", None),
            None => {
                let name = display_value(&format!("the {} {}", source.kind, source.name));
                Step::Missing {
                    unread: Unread { name, ..Unread::of_field("valuesFrom") },
                    is_secret,
                    is_named: false,
                }
            }
        }
    }

    /// A patch of a HelmRelease is applied if its file is given.
    fn unread_patches(
        &self,
        installer: &TreeInstaller,
        names: &[&str],
    ) -> impl Iterator<Item = &'static str> {
        let is_applied = |patch: &Cursor<'_>| {
            let path = patch.at("path").text().or(patch.text());
            path.is_some_and(|path| names.iter().any(|name| likeness(name, path) > 0))
                && self.all().all(|document| document.list().is_empty())
        };
        let mut fields = installer.patches.clone();
        if installer.tool == Tool::Flux {
            let has_unapplied =
                |field: &&str| self.all().any(|it| !it.at(field).list().iter().all(is_applied));
            fields.extend(
                PATCH_FIELDS.into_iter().filter(|field| field.starts_with("patches")).filter(has_unapplied),
            );
        }
        fields.into_iter().filter(|field| *field != "images")
    }

    /// A pasted text has lost its name, and so has the file for a ConfigMap. They take the places that are left, Secrets last.
    fn add_remaining_files(&mut self, steps: &mut Vec<Step>) {
        for file in std::mem::take(&mut self.values_files) {
            let find = |wanted| {
                steps
                    .iter()
                    .position(|step| matches!(step, Step::Missing { is_secret, .. } if *is_secret == wanted))
            };
            match find(false).or_else(|| find(true)) {
                _ if file.roots.is_empty() => {}
                // It may have been renamed, but only if nothing else was read is that worth an answer.
                Some(index)
                    if matches!(steps[index], Step::Missing { is_named: true, .. })
                        && has_file_extension(&file.name) =>
                {
                    if steps.iter().any(|step| matches!(step, Step::File(_) | Step::Merge(..))) {
                        self.unused.push(display_value(&file.name));
                    } else {
                        steps.insert(index, Step::File(file));
                    }
                }
                Some(index) => steps[index] = Step::File(file),
                None => {
                    let index = steps.iter().position(|step| matches!(step, Step::Expression(_)));
                    steps.insert(index.unwrap_or(steps.len()), Step::File(file));
                }
            }
        }
    }

    fn apply(&mut self, steps: Vec<Step>, merged: &mut MergedValues) {
        let mut merge_count = 0;
        let mut is_complete = true;
        for step in steps {
            let (layers, nulls) = match step {
                Step::Merge(layer, nulls) => (vec![layer], nulls),
                Step::File(file) => {
                    merged.layering.files.push(file.name);
                    (file.roots, Nulls::Stay)
                }
                Step::Assign(path, value) => {
                    let root = *merged.root.get_or_insert_with(|| self.tree.push(Node::empty_map(1)));
                    is_complete = is_complete && self.tree.assign(root, &path, value).is_some();
                    continue;
                }
                Step::Missing { unread, .. } | Step::Expression(unread) | Step::Unreadable(unread) => {
                    merged.layering.unread.push(Unread { is_on_top: merged.root.is_some(), ..unread });
                    continue;
                }
            };
            for layer in layers {
                merge_count += 1;
                is_complete &= merge_count <= MAX_MERGES;
                match merged.root {
                    None => merged.root = Some(layer),
                    Some(root) if is_complete => {
                        is_complete = self.tree.overlay(root, layer, nulls).is_some();
                        self.tree.documents.retain(|document| *document != layer);
                    }
                    Some(_) => {}
                }
            }
        }
        if !is_complete {
            merged.layering.unread.push(Unread::of_field("further layers"));
        }
    }
}

fn has_file_extension(path: &str) -> bool {
    [".yaml", ".yml", ".json", ".tpl", ".tftpl", ".gotmpl"].iter().any(|extension| path.ends_with(extension))
}
