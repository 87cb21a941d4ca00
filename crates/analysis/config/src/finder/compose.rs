//! Follows a Compose file to Loki's configuration, and notices where Compose would merge or choose.

use std::rc::Rc;

use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::paths::{file_name, folder_of, join, to_pattern, without_shared_folders, without_template_suffix};
use super::question::{FileQuestion, MergeReason, Need};
use crate::mounts::{Root, has_variable};
use crate::release::documents::Cursor;
use crate::release::installer::Yaml;
use crate::source::compose_keys::is_harmless;
use crate::source::service::LokiService;

const DEFAULT_NAMES: [&str; 4] = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];

pub(super) fn find(index: &Index<'_>) -> Vec<Installation> {
    let mut files: Vec<_> = index.of_kind(Kind::Compose).take(MAX_INSTALLATIONS).cloned().collect();
    let extending = index.files.iter().filter(|file| file.kind() != Kind::Compose && extends_loki(file));
    files.extend(extending.take(MAX_INSTALLATIONS).cloned());

    let mut found = Vec::new();
    for file in &files {
        let is_base = |other: &Rc<File>| is_override_of(file, other) && !is_override_of(other, file);
        if files.iter().any(|other| is_base(other) && may_be_merged(index, file, other)) {
            continue;
        }
        let alone = follow(index, file);
        let overrides = find_overrides(index, file);
        let (certain, optional): (Vec<_>, Vec<_>) =
            overrides.into_iter().partition(|other| other.is_named() || is_automatic(other, file));

        if certain.is_empty() {
            found.extend(alone.iter().cloned());
        } else {
            found.push(ask_to_merge(alone[0].clone(), file, &certain));
        }
        for other in optional.into_iter().filter(|other| changes_answer(other, file)) {
            found.push(ask_to_merge(alone[0].clone(), file, &[other]));
        }
    }

    let includes = |file: &&Rc<File>| {
        file.is_named() && file.objects().iter().any(|it| !it.at("include").list().is_empty())
    };
    if found.is_empty()
        && let Some(file) = index.files.iter().find(includes)
    {
        found.push(Installation::of(file, FileRole::Runs).asking(question(file, MergeReason::Include)));
    }
    found
}

fn services(file: &File) -> Vec<(&str, Cursor<'_>)> {
    if !file.mentions("services") {
        return Vec::new();
    }
    file.objects().into_iter().flat_map(|document| document.at("services").pairs()).collect()
}

/// What `file` says about the services that run Loki in `base`.
fn definitions<'a>(file: &'a File, base: &File) -> Vec<Cursor<'a>> {
    let is_loki =
        |name: &str| base.services().iter().any(|it| it.hosts.first().is_some_and(|own| own == name));
    services(file).into_iter().filter(|(name, _)| is_loki(name)).map(|(_, service)| service).collect()
}

fn extends_loki(file: &File) -> bool {
    let extends = |(name, service): &(&str, Cursor<'_>)| {
        !service.at("extends.file").is_null()
            && (*name == "loki" || service.at("extends.service").text() == Some("loki"))
    };
    file.mentions("extends") && services(file).iter().any(extends)
}

fn is_automatic(file: &File, base: &File) -> bool {
    let name = file_name(&file.path);
    name.contains(".override")
        && DEFAULT_NAMES.contains(&&*name.replace(".override", ""))
        && DEFAULT_NAMES.contains(&file_name(&base.path))
}

/// A file that could run alone is an alternative, unless its name or the user says otherwise.
fn is_override_of(file: &File, base: &File) -> bool {
    let are_named = file.is_named() && base.is_named();
    let [is_above, is_below] =
        [(file, base), (base, file)].map(|(outer, inner)| inner.path.starts_with(folder_of(&outer.path)));
    if std::ptr::eq(file, base) || !(are_named || is_above || is_below) {
        return false;
    }

    let is_partial = |service: &Cursor<'_>| {
        let lacks = |keys: &[&str]| keys.iter().all(|key| service.at(key).is_null());
        lacks(&["image", "build", "extends"]) || lacks(&["command", "volumes", "build", "ports", "extends"])
    };
    let is_near = are_named || is_above && is_below;
    if !is_near && !file.mentions("loki") {
        return false;
    }

    // Compose reads this file too, and stops at its syntax error.
    if is_near && is_automatic(file, base) && file.is_malformed() {
        return true;
    }

    let own = definitions(file, base);
    if !is_near {
        // `COMPOSE_FILE` and `include` reach into other folders, but a Loki with an image may run there alone.
        return !own.is_empty()
            && own.iter().all(|it| ["image", "build", "extends"].iter().all(|key| it.at(key).is_null()));
    }

    let is_meant = file_name(&file.path).contains("override") || are_named && is_above && is_below;
    if own.is_empty() { changes_volume(file, base) } else { is_meant || own.iter().all(is_partial) }
}

/// An override outside the user's folder only belongs to a base inside it if a file beside the override names that base.
fn may_be_merged(index: &Index<'_>, file: &File, base: &File) -> bool {
    let [_, way] = without_shared_folders(&file.path, &base.path);
    let names_base =
        |other: &Rc<File>| folder_of(&other.path) == folder_of(&file.path) && other.mentions(way);
    file.path.starts_with(index.folder)
        || index.are_on_same_side(file, base)
        || index.files.iter().any(names_base)
}

/// Whether it redefines a volume that Loki mounts.
fn changes_volume(file: &File, base: &File) -> bool {
    if !file.has_section(&["volumes"]) {
        return false;
    }

    let mounts = definitions(base, base).into_iter().flat_map(|service| service.at("volumes").list());
    let names: Vec<_> =
        mounts.filter_map(|it| it.text().or(it.at("source").text())?.split(':').next()).collect();
    let mut volumes = file.objects().into_iter().flat_map(|document| document.at("volumes").pairs());
    volumes.any(|(name, volume)| names.contains(&name) && !volume.at("driver_opts").is_null())
}

fn find_overrides(index: &Index<'_>, base: &File) -> Vec<Rc<File>> {
    let mut overrides: Vec<_> = index
        .files
        .iter()
        .filter(|file| is_override_of(file, base) && may_be_merged(index, file, base))
        .cloned()
        .collect();
    // One beside another Loki is that one's.
    overrides.retain(|file| {
        let is_beside =
            |other: &File| other.path != file.path && folder_of(&other.path) == folder_of(&file.path);
        let is_base = |other: &Rc<File>| is_beside(other) && !is_override_of(other, base);
        file.is_named()
            || is_beside(base)
            || !index.of_kind(Kind::Compose).take(MAX_INSTALLATIONS).any(is_base)
    });
    if index.files.len() == 1 {
        let beside =
            DEFAULT_NAMES.iter().filter_map(|name| index.beside(base, &name.replace('.', ".override.")));
        overrides.extend(beside.filter(|file| is_automatic(file, base) && is_override_of(file, base)));
    }
    overrides.truncate(MAX_INSTALLATIONS);
    overrides
}

fn changes_answer(file: &File, base: &File) -> bool {
    let matters = |(key, value): &(&str, Cursor<'_>)| match *key {
        "deploy" => value.pairs().iter().any(|(key, _)| *key != "resources"),
        key => !is_harmless(key),
    };
    definitions(file, base).iter().any(|service| service.pairs().iter().any(matters))
        || changes_volume(file, base)
}

fn question(file: &File, reason: MergeReason) -> FileQuestion {
    let name = file_name(&file.path);
    let needs_flag = name.contains('.') && !DEFAULT_NAMES.contains(&name);
    let files = if needs_flag { vec![name.to_owned()] } else { Vec::new() };
    FileQuestion::Merge { path: file.path.clone(), files, reason }
}

fn ask_to_merge(mut installation: Installation, base: &File, overrides: &[Rc<File>]) -> Installation {
    // The command runs in the folder of the first override.
    let [own, of_base] = without_shared_folders(&overrides[0].path, &base.path);
    let mut files = vec!["../".repeat(own.matches('/').count()) + of_base];
    for file in overrides {
        installation.add(file, FileRole::Override);
        files.push(file_name(&file.path).to_owned());
    }
    let has_flags = files.iter().all(|name| name.contains('.'))
        && overrides.iter().all(|file| folder_of(&file.path) == folder_of(&overrides[0].path))
        && !own.contains("../")
        && !overrides.iter().all(|file| is_automatic(file, base));
    if !has_flags {
        files.clear();
    }

    let question =
        FileQuestion::Merge { path: overrides[0].path.clone(), files, reason: MergeReason::Override };
    Installation { question: Some(question), ..installation }
}

fn find_merge_reason(file: &File) -> Option<MergeReason> {
    let own = definitions(file, file);
    let is_elsewhere = own.iter().any(|service| !service.at("extends.file").is_null());
    if is_elsewhere || extends_loki(file) || file.services().iter().any(|service| service.needs_merging) {
        return Some(MergeReason::Extends);
    }

    let mut profiles: Vec<Vec<_>> = own
        .iter()
        .map(|service| service.at("profiles").list().into_iter().filter_map(Yaml::text).collect())
        .collect();
    profiles.dedup();
    (profiles.len() > 1).then_some(MergeReason::Profiles)
}

/// Never empty.
fn follow(index: &Index<'_>, file: &File) -> Vec<Installation> {
    let mut installation = Installation::of(file, FileRole::Runs);
    installation.question = find_merge_reason(file).map(|reason| question(file, reason));

    for service in file.services().iter().filter(|it| !it.uses_config_of_image()) {
        let built_in = add_dockerfile(index, file, service, &mut installation);
        let Some(mount) = &service.mounted_config else {
            if let Some(config) = built_in {
                installation.add(&config, FileRole::LOOSE_CONFIG);
            } else if !file.has_config() {
                if shows_all_files(file, service) {
                    return vec![installation.asking(FileQuestion::missing(
                        file,
                        service.config_path(),
                        Need::Unmounted,
                    ))];
                }
                let guesses = index.matching(file, service.config_path(), Kind::Config);
                let missing = FileQuestion::missing(file, service.config_path(), Need::Config);
                return guess_or_ask(installation, &guesses, missing);
            }
            continue;
        };
        let path = mount.replace("${PWD}", ".").replace("$PWD", ".");
        if let Some(config) = index.beside(file, &path) {
            installation.add(&config, FileRole::config_of(file));
        } else if !file.has_config() {
            return follow_indirectly(index, file, &path, installation);
        }
    }
    vec![installation]
}

/// Whether only the stock image and the mounts that were read can put a configuration into the container.
fn shows_all_files(file: &File, service: &LokiService) -> bool {
    service.mounts.root != Root::Unknown
        && service.leftovers.is_empty()
        && service.config_path().starts_with('/')
        && !has_variable(service.config_path())
        && definitions(file, file)
            .iter()
            .all(|it| ["configs", "secrets", "entrypoint"].iter().all(|key| it.at(key).is_null()))
}

/// A path on the server may end like that of the file which is copied there. A relative one is simply missing.
fn follow_indirectly(
    index: &Index<'_>,
    file: &File,
    path: &str,
    installation: Installation,
) -> Vec<Installation> {
    let is_copied = without_template_suffix(&file.path) != file.path || file.path.contains("roles/");
    let is_choice = to_pattern(path).trim_start_matches("*/").contains('*') && path.contains('$');
    if is_choice {
        return vec![installation.asking(question(file, MergeReason::Variable))];
    }

    let mut guesses = index.matching(file, path, Kind::Config);
    if path.starts_with('.') && !is_copied {
        let expected = join(folder_of(&file.path), path);
        guesses.retain(|guess| without_template_suffix(&guess.path) == expected);
    }
    guess_or_ask(installation, &guesses, FileQuestion::missing(file, path, Need::Mounted))
}

pub(super) fn guess_or_ask(
    installation: Installation,
    guesses: &[Rc<File>],
    question: FileQuestion,
) -> Vec<Installation> {
    if guesses.is_empty() {
        return vec![installation.asking(question)];
    }
    installation.with_each(guesses, &FileRole::LOOSE_CONFIG)
}

/// Returns the configuration that it copies into the image.
fn add_dockerfile(
    index: &Index<'_>,
    file: &File,
    service: &LokiService,
    installation: &mut Installation,
) -> Option<Rc<File>> {
    let (_, definition) =
        services(file).into_iter().find(|(name, _)| service.hosts.iter().any(|it| it == name))?;
    let build = definition.at("build");
    build.handle()?;
    let context = build.text().or(build.at("context").text()).unwrap_or(".");
    let context = format!("{}{context}/", folder_of(&file.path));
    let dockerfile = index.get(&context, build.at("dockerfile").text().unwrap_or("Dockerfile"))?;
    installation.add(&dockerfile, FileRole::Supports);

    let copies =
        dockerfile.text.lines().filter_map(|line| line.strip_prefix("COPY ").or(line.strip_prefix("ADD ")));
    let sources = copies.filter_map(|line| line.split_whitespace().find(|word| !word.starts_with("--")));
    let configs: Vec<_> = sources
        .filter_map(|source| index.get(&context, source))
        .filter(|it| it.kind() == Kind::Config)
        .collect();
    let [config] = &configs[..] else { return None };
    Some(Rc::clone(config))
}
