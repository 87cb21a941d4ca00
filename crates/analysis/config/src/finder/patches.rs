//! Says whether an item of a kustomization may change Loki. It does, unless it is for other objects or harmless fields.

use std::rc::Rc;

use super::file::{File, Kind, Origin, SourceFile};
use crate::helm::versions::parse_loki_version;
use crate::keys::is_in;
use crate::release::documents::Cursor;
use crate::release::installer::Yaml;
use crate::source::wrapper::find_loki_version;

/// Nothing below these keys touches a ring, a folder or a process.
const HARMLESS_KEYS: &str = "annotations apiVersion decryption deletionPolicy dependsOn destination driftDetection \
    imagePullPolicy imagePullSecrets install interval kind labels maxHistory metadata postBuild priorityClassName \
    project prune repoURL resources retryInterval revisionHistoryLimit rollback serviceAccountName sourceRef syncPolicy \
    test timeout tolerations uninstall upgrade wait";
const HARMLESS_TRANSFORMERS: [&str; 5] = ["Annotations", "Label", "Namespace", "Prefix", "Suffix"];
/// A larger patch is taken to matter.
const MAX_NODES: usize = 2_000;

/// The objects of one installation.
pub(super) struct Targets<'a> {
    /// Their kinds and names.
    objects: Vec<(&'a str, &'a str)>,
    files: &'a [Rc<File>],
    /// These may add labels.
    chain: &'a [Rc<File>],
}

pub(super) fn names_loki(item: Cursor<'_>) -> bool {
    let inline = item.at("patch");
    let names =
        [item.at("target.name"), item.at("name"), inline.at("metadata.name"), item.at("metadata.name")];

    names.into_iter().filter_map(Yaml::text).any(|name| name.contains("loki"))
        || inline.text().or(item.text()).is_some_and(|text| text.contains("name: loki"))
}

fn identity(object: Cursor<'_>) -> Option<(&str, &str)> {
    object.at("kind").text().zip(object.at("metadata.name").text())
}

/// Tests the documents of a patch, wherever the item has them.
fn any_document(item: Cursor<'_>, in_file: &[Cursor<'_>], test: &dyn Fn(Cursor<'_>) -> bool) -> bool {
    let inline = if item.at("patch").is_null() { item } else { item.at("patch") };
    match inline.text() {
        _ if !in_file.is_empty() => in_file.iter().copied().any(test),
        Some(text) => {
            let file =
                File::new(SourceFile { path: String::new(), text: text.to_owned(), origin: Origin::Folder });
            let documents = file.objects();
            if documents.is_empty() { test(inline) } else { documents.into_iter().any(test) }
        }
        None => test(inline),
    }
}

/// Whether it gives patches to the object of Flux that deploys Loki.
pub(super) fn patches_deployer(targets: &Targets<'_>, item: Cursor<'_>, in_file: &[Cursor<'_>]) -> bool {
    any_document(item, in_file, &|patch| {
        let mut nested = patch.at("spec.patches").list().into_iter();
        nested.any(|item| targets.may_change("patches", item, &[]))
            || (names_loki(item) || names_loki(patch)) && !is_harmless(patch)
    })
}

impl<'a> Targets<'a> {
    pub(super) fn new(files: &'a [Rc<File>], chain: &'a [Rc<File>]) -> Self {
        let mut objects: Vec<_> = files.iter().flat_map(|file| file.objects()).filter_map(identity).collect();
        // Kustomize renders such a chart itself, so its overlays get the chart's objects.
        if chain[0].mentions("helmCharts") {
            objects.extend(["StatefulSet", "Deployment", "ConfigMap"].map(|kind| (kind, "loki")));
        }
        Self { objects, files, chain }
    }

    pub(super) fn has_name_of(&self, item: Cursor<'_>) -> bool {
        item.at("target.kind")
            .text()
            .zip(item.at("target.name").text())
            .is_some_and(|it| self.objects.contains(&it))
    }

    pub(super) fn may_change(&self, field: &str, item: Cursor<'_>, in_file: &[Cursor<'_>]) -> bool {
        match field {
            "images" => self.changes_major_version(item),
            "replicas" => self.may_select(item),
            "replacements" => any_document(item, in_file, &|document| {
                let replacements = document.list().into_iter().chain([document]);
                replacements.flat_map(|it| it.at("targets").list()).any(|target| {
                    self.may_select(target.at("select"))
                        && !target.at("fieldPaths").list().into_iter().all(is_harmless_path)
                })
            }),
            "transformers" => {
                any_document(item, in_file, &|it| match it.at("kind").text().unwrap_or_default() {
                    "PatchTransformer" => self.may_change("patches", it, &[]),
                    kind => !HARMLESS_TRANSFORMERS.iter().any(|start| kind.starts_with(start)),
                })
            }
            _ => any_document(item, in_file, &|patch| {
                let is_selected = match item.at("target") {
                    target if target.is_null() => identity(patch).is_none_or(|it| self.objects.contains(&it)),
                    target => self.may_select(target),
                };
                is_selected && !is_harmless(patch)
            }),
        }
    }

    fn may_select(&self, selector: Cursor<'_>) -> bool {
        let allows = |key, text| selector.at(key).text().is_none_or(|pattern| may_match(pattern, text));
        let may_have = |label: &str| {
            let key = label.split('=').next().unwrap_or(label).trim();
            let has_key =
                |file: &Rc<File>| [":", "\":"].iter().any(|end| file.mentions(&[key, end].concat()));
            label.contains(['!', '(', ')'])
                || self.chain[0].mentions("helmCharts")
                || self.files.iter().chain(self.chain).any(has_key)
        };
        let lists =
            ["labelSelector", "annotationSelector"].into_iter().filter_map(|key| selector.at(key).text());

        self.objects.iter().any(|(kind, name)| allows("kind", kind) && allows("name", name))
            && lists.flat_map(|list| list.split(',')).all(may_have)
    }

    /// Another major version refuses other settings.
    fn changes_major_version(&self, image: Cursor<'_>) -> bool {
        let root = &self.chain[0];
        let Some(((old, _), tag)) = find_loki_version(&root.text).zip(image.at("newTag").text()) else {
            return false;
        };

        root.kind() == Kind::Workload
            && names_loki(image)
            && parse_loki_version(tag).is_none_or(|(new, _)| new != old)
    }
}

/// False only if the literal parts of a regular expression rule the text out.
fn may_match(pattern: &str, text: &str) -> bool {
    if !pattern.contains(['.', '*', '+', '|', '(', '[', '?', '^', '$', '\\', '{']) {
        return pattern == text;
    }
    let has_all_parts =
        |choice: &str| choice.split(['.', '*', '+', '(', ')', '^', '$']).all(|part| text.contains(part));
    pattern.replace(".*", "").contains(['[', '?', '\\', '{', '*']) || pattern.split('|').any(has_all_parts)
}

fn is_harmless_key(key: &str) -> bool {
    is_in(HARMLESS_KEYS, key)
}

/// Among a chart's values, the same words have other meanings.
fn is_harmless_path(path: Cursor<'_>) -> bool {
    let keys = path.text().unwrap_or_default().split(['/', '.']);
    keys.take_while(|key| !key.starts_with("values")).any(is_harmless_key)
}

fn is_harmless(patch: Cursor<'_>) -> bool {
    let operations = patch.list();
    if !operations.is_empty() {
        return operations.into_iter().all(|it| is_harmless_path(it.at("path")));
    }

    let mut pending = vec![patch];
    for _ in 0..MAX_NODES {
        let Some(node) = pending.pop() else { return true };
        let pairs = node.pairs();
        let items = node.list();
        if pairs.is_empty() && items.is_empty() || pairs.iter().any(|(key, _)| key.starts_with("values")) {
            return false;
        }
        // An item's name only says which one is meant.
        let is_open =
            |(key, _): &(&str, Cursor<'_>)| !is_harmless_key(key) && (*key != "name" || pairs.len() == 1);
        pending.extend(pairs.iter().copied().filter(is_open).map(|(_, value)| value).chain(items));
    }
    false
}
