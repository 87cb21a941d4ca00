//! Collects the manifests that belong to a workload with ingesters.

use std::rc::Rc;

use super::compose::guess_or_ask;
use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::kustomize::{Chain, Overlays};
use super::paths::{file_name, folder_of};
use super::question::{FileQuestion, Need};
use crate::mounts::is_inside;
use crate::release::documents::Cursor;
use crate::release::installer::Yaml;
use crate::source::service::LokiService;

pub(super) fn follow(index: &Index<'_>, overlays: &Overlays, file: &Rc<File>) -> Vec<Installation> {
    let Some(service) = file.services().iter().find(|it| it.has_ingester()) else { return Vec::new() };
    let mut base = Installation::of(file, FileRole::Runs);
    if service.flag("target").is_some_and(|flag| flag.value != "all") {
        for other in find_components(index, file).iter().filter(|it| !overlays.is_patch(it)) {
            base.add(other, FileRole::Runs);
        }
    }
    for other in find_companions(index, overlays, file) {
        base.add(&other, FileRole::Supports);
    }

    let mut found = Vec::new();
    for chain in overlays.chains(file) {
        for mut installation in add_config(index, overlays, &chain, (file, service), base.clone()) {
            chain.add_patches(index, &mut installation);
            found.push(installation);
        }
    }
    found
}

/// The other pods of a cluster that isn't a single binary.
fn find_components(index: &Index<'_>, file: &File) -> Vec<Rc<File>> {
    let has_ingester = |other: &File| other.services().iter().any(LokiService::has_ingester);
    let mut components = index.nearest(file, &|other| other.kind() == Kind::Workload && !has_ingester(other));

    let is_zone = |other: &File| {
        file_name(&other.path).contains("zone") && folder_of(&other.path) == folder_of(&file.path)
    };
    if is_zone(file) {
        components
            .extend(index.of_kind(Kind::Workload).filter(|it| is_zone(it)).take(MAX_INSTALLATIONS).cloned());
    }
    components
}

/// The other objects that the reader of manifests looks at.
fn find_companions(index: &Index<'_>, overlays: &Overlays, file: &File) -> Vec<Rc<File>> {
    const OBJECTS: [(&str, &str); 9] = [
        ("Service", "loki"),
        ("PersistentVolumeClaim", "loki"),
        ("PersistentVolume", "loki"),
        ("PodDisruptionBudget", "loki"),
        ("HorizontalPodAutoscaler", "loki"),
        ("Deployment", "loki-gateway"),
        ("Deployment", "rollout-operator"),
        ("Deployment", "minio"),
        ("StatefulSet", "minio"),
    ];

    let uses_minio = index.of_loki.iter().any(|file| file.mentions("minio"));
    let mut companions = Vec::new();
    for (kind, word) in OBJECTS.into_iter().filter(|(_, word)| *word != "minio" || uses_minio) {
        let is_it = |object: &Cursor<'_>| {
            object.at("kind").text() == Some(kind)
                && object.at("metadata.name").text().is_some_and(|it| it.contains(word))
        };
        let has_it =
            |other: &File| other.mentions(kind) && other.mentions(word) && other.objects().iter().any(is_it);
        if !has_it(file) {
            let is_plain = |other: &File| !other.mentions("{{") && !overlays.is_patch(other);
            companions.extend(
                index.nearest(file, &|other| other.kind() == Kind::Other && has_it(other) && is_plain(other)),
            );
        }
    }
    companions
}

/// The kind, the name and the key of the object that is mounted at `path`.
fn locate_config<'a>(file: &'a File, path: &'a str) -> Option<(&'static str, &'a str, &'a str)> {
    let pods =
        file.objects().into_iter().flat_map(|object| [object.at("spec.template.spec"), object.at("spec")]);
    pods.into_iter().find_map(|pod| {
        let is_loki = |container: &Cursor<'_>| {
            ["name", "image"].iter().any(|key| container.at(key).text().is_some_and(|it| it.contains("loki")))
        };
        let mounts = pod.at("containers").list().into_iter().find(is_loki)?.at("volumeMounts").list();
        let covering =
            mounts.into_iter().filter(|it| it.at("mountPath").text().is_some_and(|at| is_inside(path, at)));
        let mount = covering.max_by_key(|it| it.at("mountPath").text().map(str::len))?;
        let volume = pod
            .at("volumes")
            .list()
            .into_iter()
            .find(|it| it.at("name").text() == mount.at("name").text())?;

        let name_in_volume = mount.at("subPath").text().unwrap_or(file_name(path));
        let item = volume
            .at("configMap.items")
            .list()
            .into_iter()
            .find(|it| it.at("path").text() == Some(name_in_volume));
        let key = item.and_then(|it| it.at("key").text()).unwrap_or(name_in_volume);
        match volume.at("configMap.name").text() {
            Some(name) => Some(("ConfigMap", name, key)),
            None => Some(("Secret", volume.at("secret.secretName").text()?, key)),
        }
    })
}

fn add_config(
    index: &Index<'_>,
    overlays: &Overlays,
    chain: &Chain,
    (file, service): (&File, &LokiService),
    installation: Installation,
) -> Vec<Installation> {
    let path = service.config_path();
    let Some((kind, name, key)) = locate_config(file, path) else {
        if service.has_usual_config_path() || file.has_config() {
            return vec![installation];
        }
        let guesses =
            index.guess(file, &|other| other.kind() == Kind::Config && other.mentions(file_name(path)));
        return guess_or_ask(installation, &guesses, FileQuestion::missing(file, path, Need::Config));
    };

    if let Some((kustomization, source)) = chain.find_generator(name, key) {
        return vec![match index.beside(kustomization, source) {
            Some(config) => installation.with(&config, FileRole::config_of(file)),
            None => installation.asking(FileQuestion::missing(kustomization, source, Need::Config)),
        }];
    }
    let objects = overlays.find_object(index, chain, kind, name);
    if !objects.is_empty() || file.has_config() {
        return installation.with_each(&objects, &FileRole::config_of(file));
    }

    // `kubectl create configmap --from-file` makes the file's name the key.
    let missing = FileQuestion::missing(file, &format!("the {kind} {name}"), Need::Mounted);
    guess_or_ask(installation, &index.matching(file, key, Kind::Config), missing)
}
