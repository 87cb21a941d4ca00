//! Finds out whether a change can reach Loki in a way that its merged values don't show.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use ringside_config::finder::{FileRole, Installation};
use ringside_config::yaml_to_json;
use serde_json::Value;

use super::base::Base;

/// What a kustomization does to the objects that it includes. Listing another application changes none of that.
pub(super) fn describe_transformations(kustomization: &str) -> Option<Value> {
    let mut fields: Value = serde_json::from_str(&yaml_to_json(kustomization)?).ok()?;
    let is_for_loki = |item: &Value| item.to_string().contains("loki");
    let object = fields.as_object_mut()?;
    object.retain(|field, _| !matches!(field.as_str(), "resources" | "bases"));
    for field in ["images", "configMapGenerator", "secretGenerator", "replicas", "helmCharts"] {
        let mut items = object.remove(field).and_then(|list| list.as_array().cloned()).unwrap_or_default();
        items.retain(is_for_loki);
        object.insert(field.to_owned(), items.into());
    }
    Some(fields)
}

/// Whether a variable in the values may have another value after the change. Each side comes with its merged values.
pub(super) fn may_change_variables(sides: [(Option<&Installation>, &str); 2], base: Option<&Base>) -> bool {
    let [(Some(before), old_values), (Some(after), new_values)] = sides else { return true };
    let has_changed_neighbour = match base {
        Some(base) => list_neighbours(after).iter().any(|path| base.differs(path)),
        None => {
            let read_all =
                |it| list_neighbours(it).iter().map(|path| fs::read(path).ok()).collect::<Vec<_>>();
            read_all(before) != read_all(after)
        }
    };

    let [old_lines, new_lines] = [before, after].map(list_installer_lines);
    has_changed_neighbour
        || old_lines.difference(&new_lines).any(|line| !is_shown_in(old_values, line))
        || new_lines.difference(&old_lines).any(|line| !is_shown_in(new_values, line))
}

/// The files that install the chart, as opposed to those with values.
fn list_installer_lines(installation: &Installation) -> BTreeSet<&str> {
    let installers = installation.files.iter().filter(|file| !matches!(file.role, FileRole::Values { .. }));
    let lines = installers.flat_map(|file| file.text.lines()).map(str::trim);
    lines.filter(|line| !line.starts_with('#')).collect()
}

/// Whether the value at the end of this line is among the merged values, such as the version of the chart.
fn is_shown_in(values: &str, line: &str) -> bool {
    let last_word = line.rsplit([' ', '=', '"', '\'', ',']).find(|word| word.contains(char::is_alphanumeric));
    last_word.is_none_or(|word| values.contains(word))
}

/// Terraform takes its variables from every file in the folder.
fn list_neighbours(installation: &Installation) -> BTreeSet<PathBuf> {
    let installers = installation.files.iter().filter(|file| file.role == FileRole::Runs);
    let folders = installers.filter_map(|file| Path::new(".").join(&file.path).parent().map(Path::to_owned));
    let paths = folders
        .filter_map(|folder| fs::read_dir(folder).ok())
        .flatten()
        .filter_map(|entry| Some(entry.ok()?.path()));
    let defines_variables = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        [".tf", ".tfvars", ".tfvars.json", ".env"].iter().any(|ending| name.ends_with(ending))
            && installation.files.iter().all(|file| Path::new(&file.path).file_name() != path.file_name())
    };
    paths.filter(defines_variables).collect()
}
