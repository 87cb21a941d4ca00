//! Finds the files of each installation of Loki. It starts from what runs Loki, and follows the files that this names.
//! What the files mean is left to their readers.

mod compose;
mod distinct;
mod file;
mod index;
mod installation;
mod kustomize;
mod loose;
mod named;
mod neighbours;
mod patches;
mod paths;
mod question;
mod releases;
mod scripts;
#[cfg(test)]
mod tests;
mod workloads;

use self::file::{File, Kind};
pub use self::file::{Origin, SourceFile};
use self::index::Index;
pub use self::installation::{FileRole, Installation, MAX_INSTALLATIONS, UsedFile};
pub(crate) use self::paths::is_template;
pub use self::paths::{SKIPPED_FOLDERS, is_candidate, is_sample};
pub use self::question::{FileQuestion, MergeReason, Need};

/// The files and folders that a walk may visit.
pub const MAX_ENTRIES: usize = 200_000;
pub const MAX_FILE_BYTES: usize = crate::manifests::installation::MAX_MANIFEST_BYTES;
/// Of all files that are read.
pub const MAX_TOTAL_BYTES: usize = 256 << 20;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Found {
    /// There may be more if it has `MAX_INSTALLATIONS`.
    pub installations: Vec<Installation>,
    /// The installations that aren't offered, because they can't be read or only one other is deployed. A user can
    /// still name one.
    pub passed_over: Vec<Installation>,
    /// Loki's files that belong to none of them.
    pub unused: Vec<String>,
}

pub fn find(files: &[SourceFile]) -> Found {
    find_with(files.to_vec(), "", &|_| None)
}

/// Only lists the installations that have a file in `folder`, which is empty or ends with a slash. `load` gets the
/// path of a file that another names, unless it is among `files`.
pub fn find_with(files: Vec<SourceFile>, folder: &str, load: &dyn Fn(&str) -> Option<String>) -> Found {
    let index = Index::new(named::prepare(files), folder, load);
    let mut installations = named::include(&index, distinct::merge_equal(&index, discover(&index)));
    installation::name_all(&mut installations, folder);
    let passed_over = distinct::pass_over(&index, &mut installations);

    let too_large = index.files.iter().filter(|file| file.may_hide_loki());
    let paths = index.of_loki.iter().chain(&index.lookalikes).chain(too_large).map(|file| &file.path);
    let unused =
        paths.filter(|path| path.starts_with(folder) && !installations.iter().any(|it| it.has(path)));
    Found { unused: unused.cloned().collect(), installations, passed_over }
}

fn discover(index: &Index<'_>) -> Vec<Installation> {
    let overlays = kustomize::Overlays::new(index);
    let roots = |kind| index.of_kind(kind).filter(|file| !overlays.is_patch(file)).take(MAX_INSTALLATIONS);
    let is_free = |file: &File, found: &[Installation]| !found.iter().any(|it| it.has(&file.path));
    let is_sample = |it: &Installation| it.files.iter().any(|file| index.is_sample(&file.path));

    let mut found = compose::find(index);
    for file in roots(Kind::Workload) {
        if is_free(file, &found) {
            found.extend(workloads::follow(index, &overlays, file));
        }
    }
    for file in roots(Kind::Release) {
        found.extend(releases::follow(index, &overlays, file));
    }
    found.extend(scripts::find_helm(index));
    for file in roots(Kind::WrapperChart) {
        if is_free(file, &found) {
            found.extend(releases::follow_wrapper(index, &overlays, file));
        }
    }
    for chart in roots(Kind::Template).filter_map(|file| index.around(file, "Chart.yaml")) {
        if is_free(&chart, &found) {
            found.extend(releases::ask_to_render(index, &chart));
        }
    }
    for file in roots(Kind::Command) {
        if !scripts::is_entrypoint(file, &found) {
            found.extend(scripts::follow_command(index, file));
        }
    }
    found.extend(loose::group_values(index, &found));

    found.retain(|installation| installation.touches(index.folder));
    if found.iter().all(is_sample) {
        found.extend(loose::group_configs(index, &found));
    }
    if !found.iter().all(is_sample) {
        found.retain(|installation| !is_sample(installation));
    }
    releases::ask_about_argo_overrides(index, &mut found);
    found
}
