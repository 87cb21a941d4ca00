//! Finds the kustomizations around a file. Each way to the top is an environment of its own.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::paths::{file_name, folder_of, join};
use crate::release::documents::Cursor;
use crate::release::installer::{PATCH_FIELDS, Yaml};

const MAX_DEPTH: usize = 8;

#[derive(Default)]
pub(super) struct Overlays {
    /// For the path of a file or a folder, the kustomizations that have it as a resource.
    parents: BTreeMap<String, Vec<Rc<File>>>,
    /// The same for patches.
    patched: BTreeMap<String, Vec<Rc<File>>>,
    /// Flux's own objects of that name, if they patch Loki.
    of_flux: Vec<Rc<File>>,
}

/// A file, and then the kustomizations that include it, from the innermost.
#[derive(Clone)]
pub(super) struct Chain(Vec<Rc<File>>);

fn is_kustomization(file: &File) -> bool {
    matches!(file_name(&file.path), "kustomization.yaml" | "kustomization.yml")
}

fn list<'a>(file: &'a File, fields: &[&str]) -> Vec<Cursor<'a>> {
    let mut items = Vec::new();
    for document in file.objects() {
        for field in fields {
            items.extend(document.at(field).list());
        }
    }
    items
}

fn path_of(item: Cursor<'_>) -> Option<&str> {
    item.at("path").text().or(item.text()).filter(|path| !path.contains('\n'))
}

impl Overlays {
    pub(super) fn new(index: &Index<'_>) -> Self {
        let mut overlays = Self::default();
        if !index.of_loki.iter().any(|file| matches!(file.kind(), Kind::Workload | Kind::Release)) {
            return overlays;
        }

        for file in &index.files {
            if is_kustomization(file) {
                let resources = ["resources", "bases", "components", "generators"];
                for (map, fields) in
                    [(&mut overlays.parents, &resources[..]), (&mut overlays.patched, &PATCH_FIELDS)]
                {
                    for path in list(file, fields).into_iter().filter_map(path_of) {
                        map.entry(join(folder_of(&file.path), path)).or_default().push(Rc::clone(file));
                    }
                }
            } else if file.mentions("kustomize.toolkit")
                && list(file, &["spec.patches"]).into_iter().any(names_loki)
            {
                overlays.of_flux.push(Rc::clone(file));
            }
        }
        overlays
    }

    pub(super) fn is_patch(&self, file: &File) -> bool {
        self.patched.contains_key(&join("", &file.path))
    }

    fn parents_of(&self, file: &File) -> Vec<Rc<File>> {
        let path = join("", if is_kustomization(file) { folder_of(&file.path) } else { &file.path });
        let deploys = |object: &Cursor<'_>| {
            object.at("spec.path").text().is_some_and(|it| path.contains(&join("", it)))
        };
        match self.parents.get(&path) {
            Some(parents) => parents.clone(),
            None => self.of_flux.iter().filter(|it| it.objects().iter().any(deploys)).cloned().collect(),
        }
    }

    pub(super) fn chains(&self, file: &Rc<File>) -> Vec<Chain> {
        let mut chains = Vec::new();
        let mut pending = vec![vec![Rc::clone(file)]];
        while chains.len() < MAX_INSTALLATIONS
            && let Some(chain) = pending.pop()
        {
            let mut parents = self.parents_of(&chain[chain.len() - 1]);
            parents
                .retain(|parent| chain.len() < MAX_DEPTH && !chain.iter().any(|it| Rc::ptr_eq(it, parent)));
            if parents.is_empty() {
                chains.push(Chain(chain));
                continue;
            }
            pending.extend(parents.into_iter().rev().map(|parent| [chain.clone(), vec![parent]].concat()));
        }
        chains
    }

    /// The files that may define a ConfigMap or another object.
    pub(super) fn find_object(
        &self,
        index: &Index<'_>,
        chain: &Chain,
        kind: &str,
        name: &str,
    ) -> Vec<Rc<File>> {
        let root = &chain.0[0];
        if root.defines(kind, name) {
            return vec![Rc::clone(root)];
        }
        let is_in_chain = |file: &File| {
            self.parents_of(file).iter().any(|it| chain.0.iter().any(|own| Rc::ptr_eq(own, it)))
        };
        match index.files.iter().find(|file| file.defines(kind, name) && is_in_chain(file)) {
            Some(file) => vec![Rc::clone(file)],
            None => index.nearest(root, &|file| file.defines(kind, name) && !self.is_patch(file)),
        }
    }
}

fn names_loki(item: Cursor<'_>) -> bool {
    let inline = item.at("patch");
    let names =
        [item.at("target.name"), item.at("name"), inline.at("metadata.name"), item.at("metadata.name")];
    names.into_iter().filter_map(Yaml::text).any(|name| name.contains("loki"))
        || inline.text().or(item.text()).is_some_and(|text| text.contains("name: loki"))
}

/// A patch without a name goes to every object of its kind.
fn may_change_any(item: Cursor<'_>, root: &File, patch: &str) -> bool {
    item.at("target.name").is_null()
        && item.at("target.kind").text().is_some_and(|kind| root.mentions(kind))
        && ["replicas", "olume", "values", "args", "strategy"].iter().any(|word| patch.contains(word))
}

/// A patch may give an Application further values files.
fn find_named_values(index: &Index<'_>, kustomization: &File, patch: &str) -> Vec<Rc<File>> {
    let words = patch.split(|c: char| c.is_whitespace() || "\"'[],".contains(c));
    let paths = words.filter(|word| word.ends_with(".yaml") || word.ends_with(".yml"));
    let files = paths.filter_map(|path| index.around(kustomization, path));
    files.filter(|file| file.kind() == Kind::Values).collect()
}

impl Chain {
    /// The outermost kustomization that generates this key of a ConfigMap or a Secret, and the path of its content.
    pub(super) fn find_generator(&self, name: &str, key: &str) -> Option<(&File, &str)> {
        self.0.iter().rev().find_map(|file| {
            let generators = list(file, &["configMapGenerator", "secretGenerator"]);
            let generator = generators.into_iter().find(|it| it.at("name").text() == Some(name))?;
            let items = generator.at("files").list();
            let mut pairs =
                items.iter().filter_map(|it| it.text()).map(|it| it.split_once('=').unwrap_or((it, it)));
            let (_, path) = pairs.find(|(own, _)| file_name(own) == key)?;
            Some((&**file, path))
        })
    }

    /// Adds the kustomizations that patch Loki. The readers apply patches of a release, and name all others as unread.
    pub(super) fn add_patches(&self, index: &Index<'_>, installation: &mut Installation) {
        let root = &self.0[0];
        let components = self.0.iter().flat_map(|file| {
            let paths = list(file, &["components"]).into_iter().filter_map(Yaml::text);
            paths.filter_map(|path| index.beside(file, &format!("{path}/kustomization.yaml")))
        });
        for file in self.0.iter().cloned().chain(components) {
            let fields = ["patches", "patchesStrategicMerge", "patchesJson6902", "replicas", "spec.patches"];
            for item in list(&file, &fields) {
                let path = path_of(item);
                let patch = path.and_then(|path| index.beside(&file, path));
                let text = patch.as_ref().map(|it| &*it.text).or(item.at("patch").text()).unwrap_or_default();
                let is_for_loki = match &patch {
                    Some(patch) => patch.objects().into_iter().any(names_loki),
                    None => path.is_some(),
                };
                let targets_root = item.at("target.kind").text().zip(item.at("target.name").text());
                let targets_root = targets_root.is_some_and(|(kind, name)| root.defines(kind, name));
                if !is_for_loki && !targets_root && !names_loki(item) && !may_change_any(item, root, text) {
                    continue;
                }
                installation.add(&file, FileRole::Override);
                if root.kind() != Kind::Release {
                    continue;
                }
                for values in patch.iter().cloned().chain(find_named_values(index, &file, text)) {
                    installation.add(&values, FileRole::values_of(&file));
                }
            }
        }
    }
}
