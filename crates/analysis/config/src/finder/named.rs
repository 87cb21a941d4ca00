//! The user's word counts: a file that was named or pasted is always read, and takes the place of one that is missing.

use super::file::{File, Kind, Origin, SourceFile};
use super::index::Index;
use super::installation::{FileRole, Installation, UsedFile};
use super::paths::file_name;
use super::question::{FileQuestion, MergeReason, Need};
use crate::manifests::object::mentions_workload;
use crate::source::file::ConfigFile;
use crate::source::recognise::has_known_section;

const COMPOSE_KEYS: [&str; 8] =
    ["services", "volumes", "networks", "configs", "secrets", "name", "version", "include"];

fn top_level_key(line: &str) -> Option<&str> {
    let (key, _) = line.split_once(':')?;
    key.starts_with(char::is_alphabetic).then_some(key)
}

fn has_key(file: &SourceFile, key: &str) -> bool {
    file.text.lines().any(|line| top_level_key(line) == Some(key))
}

fn is_paste(file: &SourceFile) -> bool {
    file.origin == Origin::Named && !file_name(&file.path).contains('.')
}

pub(super) fn prepare(mut files: Vec<SourceFile>) -> Vec<SourceFile> {
    for file in files.iter_mut().filter(|file| is_paste(file)) {
        if has_key(file, "services") && has_key(file, "schema_config") && !file.text.contains("\n---") {
            file.text = separate_documents(&file.text);
        }
    }
    // The output of `docker compose config` replaces the files that it was made of.
    let is_merged =
        |file: &SourceFile| is_paste(file) && ["name", "services"].iter().all(|key| has_key(file, key));
    if files.iter().any(is_merged) {
        files.retain(|file| is_merged(file) || !has_key(file, "services"));
    }
    // So does that of Helm.
    let is_rendered = |file: &SourceFile| {
        is_paste(file) && file.text.contains("# Source: ") && mentions_workload(&file.text)
    };
    if files.iter().any(|file| matches!(file_name(&file.path), "Chart.yaml" | ".argocd-source.yaml"))
        && files.iter().any(is_rendered)
    {
        files.retain(is_rendered);
    }
    files
}

/// For a Compose file and a configuration that were pasted one below the other.
fn separate_documents(text: &str) -> String {
    let mut separated = String::new();
    let mut was_compose = None;
    for line in text.split_inclusive('\n') {
        if let Some(key) = top_level_key(line) {
            let is_compose = COMPOSE_KEYS.contains(&key) || key.starts_with("x-");
            if was_compose.replace(is_compose) == Some(!is_compose) {
                separated += "---\n";
            }
        }
        separated += line;
    }
    separated
}

pub(super) fn include(index: &Index<'_>, mut found: Vec<Installation>) -> Vec<Installation> {
    let named: Vec<_> = index.files.iter().filter(|file| file.is_named()).map(|file| &**file).collect();
    if named.is_empty() {
        return found;
    }
    if named.len() == index.files.len() || found.is_empty() {
        let complete = |mut installation| {
            add_stand_ins(&mut installation, &named);
            in_given_order(installation, &named)
        };
        return choose(&named, found).into_iter().map(complete).collect();
    }

    let is_chosen = |installation: &Installation| named.iter().any(|file| installation.has(&file.path));
    if found.iter().any(is_chosen) {
        found.retain(is_chosen);
    }
    // A text answers the question that was open, and leaves the complete installations alone.
    let has_question = found.iter().any(|it| it.question.is_some());
    for installation in found.iter_mut().filter(|it| it.question.is_some() || !has_question) {
        add_stand_ins(installation, &named);
    }
    found
}

/// Only the installation that has most of the files is followed. Between a script's commands, the user has to choose.
fn choose(named: &[&File], mut found: Vec<Installation>) -> Vec<Installation> {
    let count_named =
        |installation: &Installation| named.iter().filter(|file| installation.has(&file.path)).count();
    let most = found.iter().map(count_named).max();
    found.retain(|installation| Some(count_named(installation)) == most);

    if found.is_empty() || found.iter().any(|it| it.script_lines.is_none()) {
        found.resize_with(1, Installation::default);
    }
    found
}

fn role_of(file: &File) -> FileRole {
    match file.kind() {
        Kind::Config => FileRole::LOOSE_CONFIG,
        Kind::Values => FileRole::LOOSE_VALUES,
        Kind::UnknownTool => FileRole::Supports,
        Kind::Other => match ConfigFile::parse(&file.text) {
            Ok(parsed) if parsed.chart_values.is_some() => FileRole::LOOSE_VALUES,
            Ok(parsed) if !parsed.is_for_client() => FileRole::LOOSE_CONFIG,
            Err(error) if error.is_syntax() && has_known_section(&file.text) => FileRole::LOOSE_CONFIG,
            _ => FileRole::Supports,
        },
        _ => FileRole::Runs,
    }
}

fn add_stand_ins(installation: &mut Installation, named: &[&File]) {
    let mut followed: Vec<_> = installation.files.iter().map(|used| used.path.clone()).collect();
    followed.retain(|path| named.iter().all(|file| file.path != *path));

    for file in named {
        if installation.has(&file.path) {
            continue;
        }
        let role = role_of(file);
        let is_replaced = |used: &UsedFile| match used.role {
            _ if !followed.contains(&used.path) => false,
            FileRole::Config { .. } => role == FileRole::LOOSE_CONFIG,
            FileRole::Values { .. } => file_name(&used.path) == file_name(&file.path),
            _ => false,
        };
        installation.files.retain(|used| !is_replaced(used));

        let asks_for_file = matches!(
            installation.question,
            Some(
                FileQuestion::Missing { need: Need::Mounted | Need::Config | Need::Values, .. }
                    | FileQuestion::Manifest { .. }
                    | FileQuestion::Merge { reason: MergeReason::Variable, .. }
            )
        );
        if asks_for_file
            && (matches!(role, FileRole::Config { .. } | FileRole::Values { .. }) || file.has_config())
        {
            installation.question = None;
        }
        if installation.lacks_base() && role == FileRole::LOOSE_VALUES && !file.is_fragment() {
            installation.question = None;
            installation.files.insert(
                0,
                UsedFile { path: file.path.clone(), text: file.to_whole_text(), role: role.clone() },
            );
        }
        installation.add(file, role);
    }
}

/// As with Helm's `-f`, the user's order decides. Files that were followed lie beneath them.
fn in_given_order(mut installation: Installation, named: &[&File]) -> Installation {
    let to_used = |file: &&File| {
        let is_only_one = named.iter().filter(|other| other.path == file.path).count() == 1;
        match installation.files.iter().find(|used| used.path == file.path) {
            Some(used) if is_only_one => used.clone(),
            _ => UsedFile { path: file.path.clone(), text: file.to_whole_text(), role: role_of(file) },
        }
    };
    let mut files: Vec<_> = named.iter().map(to_used).collect();

    installation.files.retain(|used| named.iter().all(|file| file.path != used.path));
    let place = files.iter().position(|used| used.role == FileRole::LOOSE_VALUES).unwrap_or(files.len());
    files.splice(place..place, installation.files);
    Installation { files, ..installation }
}
