//! Finds the files of each installation of Loki. It starts from what runs Loki, and follows the files that this names.
//! What the files mean is left to their readers.

mod compose;
mod file;
mod index;
mod installation;
mod kustomize;
mod loose;
mod named;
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
pub use self::paths::{SKIPPED_FOLDERS, is_candidate, is_sample};
pub use self::question::{FileQuestion, MergeReason, Need};

/// The files and folders that a walk may visit.
pub const MAX_ENTRIES: usize = 200_000;
pub const MAX_FILE_BYTES: usize = crate::MAX_BYTES;
/// Of all files that are read.
pub const MAX_TOTAL_BYTES: usize = 256 << 20;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Found {
    /// There may be more if it has `MAX_INSTALLATIONS`.
    pub installations: Vec<Installation>,
    /// Loki's files that belong to none of them.
    pub unused: Vec<String>,
}

pub fn find(files: &[SourceFile]) -> Found {
    find_with(files.to_vec(), &|_| None)
}

/// `load` gets the path of a file that another names, unless it is among `files`.
pub fn find_with(files: Vec<SourceFile>, load: &dyn Fn(&str) -> Option<String>) -> Found {
    let index = Index::new(named::prepare(files), load);
    let mut installations = named::include(&index, discover(&index));
    installation::name_all(&mut installations);

    let unused = index.of_loki.iter().filter(|file| !installations.iter().any(|it| it.has(&file.path)));
    Found { unused: unused.map(|file| file.path.clone()).collect(), installations }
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
    for file in roots(Kind::HelmScript) {
        add_if_new(&mut found, scripts::follow_helm(index, file));
    }
    for file in roots(Kind::WrapperChart) {
        if is_free(file, &found) {
            found.extend(releases::follow_wrapper(index, file));
        }
    }
    for file in roots(Kind::Template) {
        add_if_new(&mut found, releases::ask_to_render(index, file).into_iter().collect());
    }
    for file in roots(Kind::Command) {
        add_if_new(&mut found, scripts::follow_command(index, file));
    }
    found.extend(loose::group_values(index, &found));
    if found.iter().all(is_sample) {
        found.extend(loose::group_configs(index, &found));
    }

    if !found.iter().all(is_sample) {
        found.retain(|installation| !is_sample(installation));
    }
    let mut distinct = Vec::new();
    for installation in found {
        if distinct.len() < MAX_INSTALLATIONS && !distinct.contains(&installation) {
            distinct.push(installation);
        }
    }
    distinct
}

/// Scripts often repeat each other, or only try out what another tool deploys.
fn add_if_new(found: &mut Vec<Installation>, candidates: Vec<Installation>) {
    for candidate in candidates {
        let settings = if candidate.files.len() > 1 { &candidate.files[1..] } else { &candidate.files[..] };
        if !found.iter().any(|other| settings.iter().all(|file| other.has(&file.path))) {
            found.push(candidate);
        }
    }
}
