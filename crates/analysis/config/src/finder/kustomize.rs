//! Finds the kustomizations around a file. Each way to the top is an environment of its own.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::patches::{Targets, names_loki, patches_deployer};
use super::paths::{ancestors, file_name, folder_of, join};
use crate::release::documents::Cursor;
use crate::release::installer::{PATCH_FIELDS, Yaml, patch_holders};

const MAX_DEPTH: usize = 8;

#[derive(Default)]
pub(super) struct Overlays {
    /// For the path of a file or a folder, the kustomizations that have it as a resource.
    parents: BTreeMap<String, Vec<Rc<File>>>,
    /// The same for patches.
    patched: BTreeMap<String, Vec<Rc<File>>>,
    /// For a folder in a repository, the files with objects of Flux or Argo CD that deploy it.
    deployers: BTreeMap<String, Vec<Rc<File>>>,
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
        if !index
            .of_loki
            .iter()
            .any(|file| matches!(file.kind(), Kind::Workload | Kind::Release | Kind::WrapperChart))
        {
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
            } else if file.mentions("kustomize.toolkit") || file.mentions("argoproj.io") {
                // Only those that lead to Loki are ever parsed.
                for rest in file.text.split("path: ").skip(1) {
                    let path = rest.split(['\n', '\r', ' ', ',', '}']).next().unwrap_or_default();
                    let files =
                        overlays.deployers.entry(join("", path.trim_matches(['"', '\'']))).or_default();
                    if !files.last().is_some_and(|last| Rc::ptr_eq(last, file)) {
                        files.push(Rc::clone(file));
                    }
                }
            }
        }
        overlays
    }

    /// The given files may start above the repository.
    pub(super) fn deployers_at(&self, folder: &str) -> &[Rc<File>] {
        let folder = join("", folder);
        let mut endings =
            [&*folder].into_iter().chain(folder.match_indices('/').map(|(at, _)| &folder[at + 1..]));
        endings.find_map(|path| self.deployers.get(path)).map_or(&[], Vec::as_slice)
    }

    pub(super) fn is_patch(&self, file: &File) -> bool {
        self.patched.contains_key(&join("", &file.path))
    }

    fn parents_of(&self, file: &File) -> Vec<Rc<File>> {
        let path = join("", if is_kustomization(file) { folder_of(&file.path) } else { &file.path });

        match self.parents.get(&path) {
            Some(parents) if is_kustomization(file) => [parents, self.deployers_at(&path)].concat(),
            Some(parents) => parents.clone(),
            None => ancestors(&file.path)
                .map(|it| self.deployers_at(it))
                .find(|it| !it.is_empty())
                .unwrap_or_default()
                .to_vec(),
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
        let files: Vec<_> = installation.files.iter().filter_map(|file| index.get("", &file.path)).collect();
        let targets = Targets::new(&files, &self.0);
        installation.included_by = self.0[1..].iter().map(|file| file.path.clone()).collect();

        for (file, child, sees_loki) in self.with_components(index) {
            let holders = holders(&file, &child);
            let items = PATCH_FIELDS.into_iter().flat_map(|field| {
                holders.iter().flat_map(move |it| it.at(field).list()).map(move |item| (field, item))
            });

            for (field, item) in items.filter(|(field, _)| *field != "components") {
                let patch = path_of(item).and_then(|path| index.beside(&file, path));
                let documents = patch.as_ref().map(|it| it.objects()).unwrap_or_default();
                let is_missing = patch.is_none() && path_of(item).is_some() && field.starts_with("patches");
                let is_for_loki = (field.starts_with("patches") || field == "replicas")
                    && (names_loki(item)
                        || documents.iter().copied().any(names_loki)
                        || targets.has_name_of(item));

                let matters = if sees_loki {
                    is_for_loki || is_missing || targets.may_change(field, item, &documents)
                } else {
                    patches_deployer(&targets, item, &documents)
                };
                if !matters {
                    continue;
                }

                installation.add(&file, FileRole::Override);
                if root.kind() == Kind::Release && sees_loki && (is_for_loki || !root.mentions("HelmRelease"))
                {
                    let text =
                        patch.as_ref().map(|it| &*it.text).or(item.at("patch").text()).unwrap_or_default();
                    for values in patch.iter().cloned().chain(find_named_values(index, &file, text)) {
                        installation.add(&values, FileRole::values_of(&file));
                    }
                }
            }
        }
    }

    /// Each file with the one that it includes, and whether it gets Loki's objects. Those above Flux's or Argo CD's
    /// object only get that.
    fn with_components(&self, index: &Index<'_>) -> Vec<(Rc<File>, Rc<File>, bool)> {
        let mut links = Vec::new();
        for (at, file) in self.0.iter().enumerate() {
            let sees_loki = self.0[..at].iter().skip(1).all(|inner| is_kustomization(inner));
            links.push((Rc::clone(file), Rc::clone(&self.0[at.saturating_sub(1)]), sees_loki));
        }

        for at in 0..MAX_INSTALLATIONS {
            let Some((file, child, sees_loki)) = links.get(at).cloned() else { break };
            let place = if is_kustomization(&file) { &file } else { &child };
            let paths = holders(&file, &child)
                .into_iter()
                .flat_map(|it| it.at("components").list())
                .filter_map(Yaml::text);
            for component in
                paths.filter_map(|path| index.beside(place, &format!("{path}/kustomization.yaml")))
            {
                if links.iter().all(|(known, ..)| !Rc::ptr_eq(known, &component)) {
                    links.push((component, Rc::clone(&child), sees_loki));
                }
            }
        }
        links
    }
}

/// The mappings of `file` whose patches apply to `child`. One file may deploy several folders.
fn holders<'a>(file: &'a File, child: &File) -> Vec<Cursor<'a>> {
    let applies = |object: &Cursor<'_>| {
        let path = object.at("spec.path").text().or(object.at("spec.source.path").text());
        path.is_none_or(|path| child.path.contains(&join("", path)))
    };
    file.objects().into_iter().filter(applies).flat_map(patch_holders).collect()
}
