//! Follows the commands in scripts and units. Their working folder is unknown, so their paths are only hints.

use super::compose::guess_or_ask;
use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::question::{FileQuestion, Need};
use super::releases::Release;
use crate::source::helm_command::find_installs;
use crate::source::helm_set;

pub(super) fn follow_helm(index: &Index<'_>, file: &File) -> Vec<Installation> {
    let mut found = Vec::new();
    for install in find_installs(&file.text).into_iter().take(MAX_INSTALLATIONS) {
        let mut release = Release::new(index, file);
        // The script's other commands have values and flags for other charts.
        release.variants[0].files[0].text = "\n".repeat(install.line - 1) + &install.command;
        release.add_local_chart(&install.chart);

        let paths: Vec<_> = helm_set::values_files(&install.command).collect();
        for path in &paths {
            release.add_values(path, index.around(file, path));
        }
        let is_alone = release.variants[0].files.len() == 1;
        if is_alone && !paths.is_empty() && file.mentions("\nloki:") {
            found.push(Installation::of(file, FileRole::Runs));
        } else if !is_alone || !paths.is_empty() || install.command.contains("--set") {
            found.extend(release.finish());
        }
    }
    found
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
        guesses = index.nearest(file, &|other| other.kind() == Kind::Config);
    }
    guess_or_ask(installation, &guesses, FileQuestion::missing(file, path, Need::Config))
}
