//! Makes installations of the values and configurations that nothing in a folder names.

use std::rc::Rc;

use super::file::{File, Kind};
use super::index::Index;
use super::installation::{FileRole, Installation, MAX_INSTALLATIONS};
use super::paths::{closeness, file_name, folder_of};
use super::releases::add_chart;
use crate::release::documents::OwnChart;
use crate::release::grouping::{Part, layer_rank};

fn list_free<'a>(index: &'a Index<'_>, kind: Kind, found: &[Installation]) -> Vec<&'a Rc<File>> {
    let is_free = |file: &&Rc<File>| !file.is_named() && !found.iter().any(|it| it.has(&file.path));
    index.of_kind(kind).filter(is_free).take(MAX_INSTALLATIONS).collect()
}

/// Two overlays are never merged: each makes an installation with its base.
pub(super) fn group_values(index: &Index<'_>, found: &[Installation]) -> Vec<Installation> {
    let mut files = list_free(index, Kind::Values, found);
    files.retain(|file| !is_helmfile_environment(index, file));
    let bases: Vec<_> = files.iter().map(|file| find_base(index, file)).collect();

    let mut groups = Vec::new();
    for (file, base) in files.iter().zip(&bases) {
        let is_base = bases.iter().flatten().any(|base| Rc::ptr_eq(base, file));
        if is_base && layer_rank(&file.path) == 0 {
            continue;
        }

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
        if let Some(base) = base {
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
    if !Part::read(&file.text)?.is_overlay() {
        return None;
    }
    let is_base = |other: &&Rc<File>| {
        let stem = other.path.rsplit_once('.').map_or("", |(stem, _)| stem);
        let is_above =
            file.path.starts_with(folder_of(&other.path)) && file_name(&other.path).starts_with("values.");
        let is_common = layer_rank(&other.path) == 0 && layer_rank(&file.path) > 0;
        other.path != file.path && (is_common || is_above || file.path.starts_with(stem))
    };
    index.of_kind(Kind::Values).filter(is_base).max_by_key(|other| closeness(&other.path, &file.path))
}

/// Numbered files, such as `loki-1.yaml` and `loki-2.yaml`, are the processes of one cluster.
pub(super) fn group_configs(index: &Index<'_>, found: &[Installation]) -> Vec<Installation> {
    let without_digits = |path: &str| path.replace(|c: char| c.is_ascii_digit(), "");
    let mut groups: Vec<Installation> = Vec::new();
    for file in list_free(index, Kind::Config, found) {
        let peers =
            groups.iter_mut().find(|it| without_digits(&it.files[0].path) == without_digits(&file.path));
        if file.mentions("join_members")
            && let Some(peers) = peers
        {
            peers.add(file, FileRole::LOOSE_CONFIG);
            continue;
        }

        let mut installation = Installation::of(file, FileRole::LOOSE_CONFIG);
        for tool in index.nearest(file, &|other| other.kind() == Kind::UnknownTool) {
            installation.add(&tool, FileRole::Supports);
        }
        groups.push(installation);
    }
    groups
}
