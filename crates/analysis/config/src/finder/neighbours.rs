//! Tells overlays by their place. They needn't have any word that is Loki's own.

use super::file::File;
use super::paths::{file_name, folder_of, without_shared_folders};
use crate::keys::KEY_LISTS;
use crate::release::grouping::layer_rank;
use crate::release::installer::Yaml;

/// Their charts also have ingesters.
const OTHER_PRODUCTS: [&str; 6] = ["cortex", "jaeger", "mimir", "pyroscope", "tempo", "thanos"];
const RING_SECTIONS: [&str; 4] = ["distributor", "ingester", "querier", "write"];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Relation {
    /// It is named like the values, but has other keys.
    Lookalike,
    Overlay,
}

fn stem(path: &str) -> Option<&str> {
    [".yaml", ".yml"].iter().find_map(|extension| file_name(path).strip_suffix(extension))
}

fn top_keys(file: &File) -> Vec<&str> {
    file.objects().into_iter().flat_map(Yaml::pairs).map(|(key, _)| key).collect()
}

/// Also true for an empty file.
pub(super) fn has_only_chart_keys(file: &File) -> bool {
    top_keys(file).iter().all(|key| KEY_LISTS.only_chart.contains(key)) && !file.is_malformed()
}

/// What `file` is to the nearest of Loki's values files.
pub(super) fn relate(file: &File, values: &[&File]) -> Option<Relation> {
    let is_object =
        file.mentions("apiVersion") && file.text.lines().any(|line| line.starts_with("apiVersion"));
    if is_object || file.is_named() {
        return None;
    }

    let has_ring_section = file.has_section(&RING_SECTIONS);
    values.iter().filter_map(|values| relate_to(file, has_ring_section, values)).max()
}

fn relate_to(file: &File, has_ring_section: bool, values: &File) -> Option<Relation> {
    let [own, other] = without_shared_folders(&file.path, &values.path);
    let is_environment = match folder_of(other).matches('/').count() {
        0 => folder_of(own).is_empty(),
        1 => layer_rank(folder_of(other)) == 0,
        _ => return None,
    };
    let is_alike = is_environment && stem(own)?.contains(stem(other)?);
    if !is_alike && !has_ring_section || OTHER_PRODUCTS.iter().any(|name| own.contains(name)) {
        return None;
    }

    if file.is_malformed() {
        return Some(if is_environment && stem(own).is_some() {
            Relation::Overlay
        } else {
            Relation::Lookalike
        });
    }

    let keys = top_keys(file);
    let of_values = top_keys(values);
    let is_of_chart = |key: &&&str| {
        [&KEY_LISTS.only_chart, &KEY_LISTS.loki_and_chart, &of_values].iter().any(|list| list.contains(key))
    };
    let is_foreign = |key: &&str| OTHER_PRODUCTS.contains(key) || KEY_LISTS.only_loki.contains(key);
    let known = keys.iter().filter(is_of_chart).count();

    let is_overlay =
        known > 0 && (has_ring_section || 2 * known >= keys.len()) && !keys.iter().any(is_foreign);
    if is_overlay { Some(Relation::Overlay) } else { is_alike.then_some(Relation::Lookalike) }
}
