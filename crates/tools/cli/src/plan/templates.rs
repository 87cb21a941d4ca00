//! Finds edits to the templates of a chart that is kept beside the values. Without Helm, no plan reads those.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use crate::text_file;
use walkdir::WalkDir;

/// Whether `file` is a template or a packed subchart of a chart that is Loki's, or that depends on Loki's.
pub(super) fn is_template(file: &Path) -> bool {
    let is_packed = file.extension().is_some_and(|extension| extension == "tgz");
    let folder_name = if is_packed { "charts" } else { "templates" };
    let mut folders = file.ancestors().filter(|folder| folder.ends_with(folder_name));
    folders.any(|folder| {
        let chart = text_file::read_or_empty(folder.with_file_name("Chart.yaml"));
        chart.lines().any(|line| {
            let name = line.trim_start_matches([' ', '-']).strip_prefix("name:");
            name.is_some_and(|name| name.contains("loki"))
        })
    })
}

/// The templates that differ in the charts that both sides have, by their paths within a side.
pub(super) fn list_differences(old: &Path, new: &Path) -> Vec<String> {
    /// That reaches `charts/loki/Chart.yaml`. The folder of a named file may be a home folder.
    const DEPTH_BESIDE_FILE: usize = 3;

    let max_depth = if new.is_dir() { usize::MAX } else { DEPTH_BESIDE_FILE };
    let [old, new] = [old, new].map(|side| {
        let side = side.canonicalize().unwrap_or_else(|_| Path::new(".").join(side));
        side.parent().filter(|_| !side.is_dir()).unwrap_or(&side).to_owned()
    });
    if old == new {
        return Vec::new();
    }

    let definitions = list_files(&new, Path::new(""), max_depth);
    let shared = definitions.filter(|file| file.ends_with("Chart.yaml") && old.join(file).is_file());
    let mut templates = BTreeSet::new();
    for chart in shared.filter_map(|file| Some(file.parent()?.to_owned())) {
        for root in [&old, &new] {
            templates
                .extend(list_files(root, &chart, usize::MAX).filter(|file| is_template(&root.join(file))));
        }
    }
    templates.retain(|path| fs::read(old.join(path)).ok() != fs::read(new.join(path)).ok());
    templates.iter().map(|path| path.display().to_string()).collect()
}

/// The files below `root/folder`, relative to `root`.
fn list_files<'a>(
    root: &'a Path,
    folder: &Path,
    max_depth: usize,
) -> impl Iterator<Item = PathBuf> + use<'a> {
    let entries = WalkDir::new(root.join(folder)).max_depth(max_depth).into_iter();
    let entries = entries.filter_entry(|entry| entry.file_name() != ".git").flatten();
    let files = entries.filter(|entry| entry.file_type().is_file());
    files.filter_map(move |file| Some(file.path().strip_prefix(root).ok()?.to_owned()))
}
