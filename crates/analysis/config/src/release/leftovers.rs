//! Accounts for the documents and commands that came with a release, and that no layer uses.

use ringside_engine::base::text::format_list;

use super::documents::{Cursor, Documents, TreeInstaller};
use super::installer::{Layer, PATCH_FIELDS, Tool, Yaml, is_loki, patch_holders, read_oci_repository};
use super::layers::Layering;
use super::paths::likeness;
use crate::ConfigFlavour;

use crate::source::recognise::detect_nested_flavour;
use crate::syntax::error::is_harmless_kind;
use crate::syntax::yaml::NodeId;
use crate::value::display_value;

/// Further ones aren't named, and a larger document is taken to matter.
const MAX_NAMES: usize = 20;
const MAX_VISITED_NODES: usize = 2_000;

impl Documents {
    /// `names` are those of the given files.
    pub(super) fn name_missing<'a>(&mut self, paths: impl Iterator<Item = &'a str>, names: &[&str]) {
        let is_missing = |path: &&str| names.len() > 1 && names.iter().all(|name| likeness(name, path) == 0);
        let missing = paths
            .filter(is_missing)
            .take(MAX_NAMES)
            .filter_map(|path| path.split('?').next()?.rsplit('/').next());
        self.unused
            .extend(missing.map(|name| display_value(if name == "-" { "the piped values" } else { name })));
    }

    pub(super) fn name_leftovers(&mut self, installer: Option<&TreeInstaller>, layering: &mut Layering) {
        let mut unused = std::mem::take(&mut self.unused);
        for &root in &self.others {
            let document = Cursor::new(&self.tree, root);
            let kind = document.at("kind").text().unwrap_or("document");
            let name = display_value(
                format!("the {kind} {}", document.string("metadata.name").unwrap_or_default()).trim(),
            );

            if let Some(fields) = unapplied_patches(document, installer) {
                unused.push(format!("the {fields} of {name}"));
            } else if is_used(document, installer) {
                continue;
            } else if !is_harmless_kind(kind) && self.may_change_loki(root) {
                unused.push(name);
            } else if !document.at("kind").is_null() {
                layering.skipped.push(name);
            }
            if unused.len() >= MAX_NAMES {
                break;
            }
        }

        unused.truncate(MAX_NAMES);
        layering.skipped.truncate(MAX_NAMES);
        layering.unused = unused;
    }

    /// Whether it is a list of patches, names Loki's chart, has values for it, or may patch one of its objects.
    fn may_change_loki(&self, root: NodeId) -> bool {
        let document = Cursor::new(&self.tree, root);
        if document.list().iter().any(|item| !item.at("op").is_null()) {
            return true;
        }

        let mut names_other_chart = false;
        let mut has_values = false;
        let mut pending = vec![document];
        for _ in 0..MAX_VISITED_NODES {
            let Some(node) = pending.pop() else {
                let is_of_loki = document.at("kind").text() == Some("LokiStack")
                    || ["metadata.name", "spec.scaleTargetRef.name"]
                        .iter()
                        .any(|key| document.at(key).text().is_some_and(|name| name.contains("loki")));
                let holds_data = matches!(document.at("kind").text(), Some("ConfigMap" | "Secret"));
                return !names_other_chart && (has_values || is_of_loki && !holds_data);
            };
            match node.at("chart").text().or(node.at("chart_ref").text()) {
                Some(chart) if is_loki(chart) => return true,
                Some(_) => names_other_chart = true,
                None => {}
            }
            let flavour = node.handle().and_then(|map| detect_nested_flavour(&self.tree, map));
            has_values |= matches!(flavour, Some((ConfigFlavour::Helm, _)));
            pending.extend(node.list().into_iter().chain(node.pairs().into_iter().map(|(_, value)| value)));
        }
        true
    }
}

/// A kustomization's own patches of a HelmRelease are applied if their files are given, and named elsewhere if not.
fn unapplied_patches(document: Cursor<'_>, installer: Option<&TreeInstaller>) -> Option<String> {
    let is_of_flux = installer.is_some_and(|installer| installer.tool == Tool::Flux);
    let is_kustomization = document
        .at("kind")
        .text()
        .is_none_or(|kind| matches!(kind, "Kustomization" | "Component" | "Application"));
    let has_patches = |field: &&str| {
        let is_own_applied = is_of_flux && field.starts_with("patches") || *field == "components";
        *field != "components"
            && patch_holders(document)[1..].iter().any(|it| !it.at(field).list().is_empty())
            || !is_own_applied && !document.at(field).list().is_empty()
    };
    let fields: Vec<_> =
        PATCH_FIELDS.into_iter().filter(|field| *field != "images").filter(has_patches).collect();
    (is_kustomization && !fields.is_empty()).then(|| format_list(&fields))
}

fn is_used(document: Cursor<'_>, installer: Option<&TreeInstaller>) -> bool {
    let is_this = |layer: &Layer<_>| matches!(layer, Layer::Object(source) if document.at("metadata.name").text() == Some(&source.name));
    document.at("kind").text() == Some("Kustomization")
        || read_oci_repository(document).is_some()
        || installer.is_some_and(|installer| installer.layers.iter().any(is_this))
}
