//! Makes installations of the values and configurations that nothing in a folder names.

use std::iter::successors;
use std::rc::Rc;

use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::paths::{closeness, file_name, folder_of, without_shared_folders};
use super::question::FileQuestion;
use super::releases::add_chart;
use crate::release::documents::OwnChart;
use crate::release::grouping::{Part, layer_rank};

/// Such as common values, those of production, and those of one region.
const MAX_LAYERS: usize = 4;

fn list_free<'a>(index: &'a Index<'_>, kind: Kind, found: &[Installation]) -> Vec<&'a Rc<File>> {
    let is_free = |file: &&Rc<File>| !file.is_named() && !found.iter().any(|it| it.has(&file.path));
    let is_asked_for = |file: &&Rc<File>| file.path.starts_with(index.folder);
    index.of_kind(kind).filter(is_asked_for).filter(is_free).take(MAX_INSTALLATIONS).collect()
}

/// Two overlays are never merged: each makes an installation with its base.
pub(super) fn group_values(index: &Index<'_>, found: &[Installation]) -> Vec<Installation> {
    let mut files = list_free(index, Kind::Values, found);
    files.retain(|file| !is_helmfile_environment(index, file));

    let mut groups = Vec::new();
    for file in files {
        let mut installation = Installation::default();
        if let Some(chart) = index.beside(file, "Chart.yaml") {
            // The chart of another program may have a section about Loki.
            if !matches!(chart.documents().own_chart(), Some(OwnChart::Copied(_)))
                && chart.kind() != Kind::WrapperChart
            {
                continue;
            }
            add_chart(index, &chart, &mut installation);
        }

        let layers: Vec<_> =
            successors(Some(file), |layer| find_base(index, layer)).take(MAX_LAYERS).collect();
        if installation.files.is_empty() && layers.iter().all(|layer| layer.is_fragment()) {
            installation.question = Some(FileQuestion::Base { path: file.path.clone() });
        }
        for base in layers.iter().rev().filter(|base| base.path != file.path) {
            installation.add(base, FileRole::LOOSE_VALUES);
        }
        groups.push(installation.with(file, FileRole::LOOSE_VALUES));
    }
    groups
}

/// Such values fill in helmfile's templates, and never reach a chart.
fn is_helmfile_environment(index: &Index<'_>, file: &File) -> bool {
    index.of_kind(Kind::Release).take(MAX_INSTALLATIONS).any(|release| {
        let path = file.path.strip_prefix(folder_of(&release.path));
        release.mentions("environments:") && path.is_some_and(|path| release.mentions(&format!("- {path}")))
    })
}

fn find_base<'a>(index: &'a Index<'_>, file: &File) -> Option<&'a Rc<File>> {
    if Part::read(&file.text).is_some_and(|part| !part.is_overlay()) && !file.is_fragment() {
        return None;
    }

    // Outside the user's folder, a base has to lie above the overlay, or in a folder for shared values.
    let is_in_reach = |other: &File| {
        let [_, way] = without_shared_folders(&file.path, &other.path);
        let first_folder = way.split_once('/').map(|(folder, _)| folder);
        index.are_on_same_side(file, other) || first_folder.is_none_or(|folder| layer_rank(folder) == 0)
    };
    let others = || index.of_kind(Kind::Values).filter(|other| other.path != file.path && is_in_reach(other));
    let is_named_as_base = |other: &&Rc<File>| {
        let [own, other] = without_shared_folders(&file.path, &other.path);
        let is_extended = other.rsplit_once('.').is_some_and(|(stem, _)| own.starts_with(stem));
        is_extended || layer_rank(own) > 0 && (layer_rank(other) == 0 || other.starts_with("values."))
    };
    let only_whole_above = || {
        let above = others().filter(|other| file.path.starts_with(folder_of(&other.path)));
        let mut whole = above.take(MAX_INSTALLATIONS).filter(|other| !other.is_fragment());
        let first = whole.next()?;
        whole.next().is_none().then_some(first)
    };

    let named = others().filter(is_named_as_base).max_by_key(|other| closeness(&other.path, &file.path));
    if named.is_none() && file.is_fragment() { only_whole_above() } else { named }
}

/// Numbered files in one folder, such as `loki-1.yaml` and `loki-2.yaml`, are the processes of one cluster.
pub(super) fn group_configs(index: &Index<'_>, found: &[Installation]) -> Vec<Installation> {
    let series =
        |path: &str| [folder_of(path), &file_name(path).replace(|c: char| c.is_ascii_digit(), "")].concat();
    let mut groups: Vec<Installation> = Vec::new();
    for file in list_free(index, Kind::Config, found) {
        let peers = groups.iter_mut().find(|it| series(&it.files[0].path) == series(&file.path));
        if file.mentions("join_members")
            && let Some(peers) = peers
        {
            peers.add(file, FileRole::LOOSE_CONFIG);
            continue;
        }

        let mut installation = Installation::of(file, FileRole::LOOSE_CONFIG);
        for tool in index.guess(file, &|other| other.kind() == Kind::UnknownTool) {
            installation.add(&tool, FileRole::Supports);
        }
        groups.push(installation);
    }
    groups
}
