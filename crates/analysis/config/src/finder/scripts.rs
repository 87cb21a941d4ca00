//! Follows the commands in scripts and units. Their working folder is unknown, so their paths are only hints.

use std::rc::Rc;

use ringside_cluster::facts::ReleaseTool;

use super::compose::guess_or_ask;
use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::paths::file_name;
use super::question::{FileQuestion, Need};
use super::releases::{Release, add_chart};
use crate::source::helm_command::{Arguments, HelmInstall, find_possible_installs, mentions_helm};

pub(super) fn find_helm(index: &Index<'_>) -> Vec<Installation> {
    // Such a script needn't have the word "loki", but only counts if it names Loki's files.
    let has_values = index.of_kind(Kind::Values).next().is_some();
    let others = index.files.iter().filter(|file| {
        has_values
            && file.kind() == Kind::Other
            && !file_name(&file.path).starts_with("values.")
            && mentions_helm(&file.text)
            && !index.is_inside_chart(file)
    });

    let scripts = index.of_kind(Kind::HelmScript).chain(others);
    scripts
        .map(|file| follow_helm(index, file))
        .filter(|it| !it.is_empty())
        .take(MAX_INSTALLATIONS)
        .flatten()
        .collect()
}

fn follow_helm(index: &Index<'_>, file: &File) -> Vec<Installation> {
    let is_for_loki = |install @ HelmInstall { arguments, .. }: &HelmInstall| {
        let is_values =
            |path: &String| locate(index, file, install, path).is_some_and(|it| it.kind() == Kind::Values);
        arguments.names_loki()
            || match locate(index, file, install, &format!("{}/Chart.yaml", arguments.chart)) {
                Some(chart) => chart.kind() == Kind::WrapperChart,
                None => arguments.files.iter().any(is_values),
            }
    };
    let installs: Vec<_> =
        find_possible_installs(&file.text).into_iter().filter(is_for_loki).take(MAX_INSTALLATIONS).collect();

    let mut found = Vec::new();
    for install in &installs {
        let Arguments { chart, files, assignments, unread, .. } = &install.arguments;
        let mut release = Release::new(index, file);
        let own = &mut release.variants[0];
        // The script's other commands have values and flags for other charts.
        own.files[0].text = "\n".repeat(install.lines.start() - 1) + &install.command;
        own.script_lines = (installs.len() > 1).then(|| install.lines.clone());
        own.command = Some(install.clone());

        if let Some(chart) = locate(index, file, install, &format!("{chart}/Chart.yaml")) {
            add_chart(index, &chart, own);
            release.has_values = true;
        }
        for path in files {
            release.add_values(path, locate(index, file, install, path));
        }

        let is_alone = release.variants[0].files.len() == 1;
        if is_alone && !files.is_empty() && file.mentions("\nloki:") {
            found.push(Installation::of(file, FileRole::Runs));
        } else if !is_alone || !files.is_empty() || !assignments.is_empty() {
            found.extend(release.finish());
        } else if !unread.is_empty() || !chart.ends_with("/loki") {
            // That chart refuses its bare defaults, but the retired ones run with theirs.
            let question = FileQuestion::Manifest { path: file.path.clone(), tool: ReleaseTool::Helm };
            found.push(release.variants.remove(0).asking(question));
        }
    }
    found
}

fn locate(index: &Index<'_>, script: &File, install: &HelmInstall, path: &str) -> Option<Rc<File>> {
    let in_folder =
        install.folder.as_ref().and_then(|folder| index.around(script, &format!("{folder}/{path}")));
    in_folder.or_else(|| index.around(script, path))
}

/// Whether a container of another installation starts with this script, and has it as a leftover.
pub(super) fn is_entrypoint(file: &File, found: &[Installation]) -> bool {
    let mut files =
        found.iter().flat_map(|it| &it.files).filter(|it| it.text.contains(file_name(&file.path)));
    files.any(|it| ["ENTRYPOINT", "CMD", "entrypoint:", "command:"].iter().any(|key| it.text.contains(key)))
}

pub(super) fn follow_command(index: &Index<'_>, file: &File) -> Vec<Installation> {
    let installation = Installation::of(file, FileRole::Runs);
    let Some(service) = file.services().first() else { return Vec::new() };
    if file.has_config() {
        return vec![installation];
    }

    let path = service.config_path();
    let mut guesses: Vec<_> = index.around(file, path).into_iter().collect();
    if guesses.is_empty() {
        guesses = index.matching(file, path, Kind::Config);
    }
    if guesses.is_empty() {
        guesses = index.guess(file, &|other| other.kind() == Kind::Config);
    }
    guess_or_ask(installation, &guesses, FileQuestion::missing(file, path, Need::Config))
}
