//! Names one of Loki's keys as the reader has to write it. In Helm values, the bare key does nothing.

use ringside_cluster::facts::InstallMethod;

use crate::source::file::ConfigFile;
use crate::{ConfigFlavour, helm};

pub(super) fn for_file(file: &ConfigFile<'_>, key: &str) -> String {
    let is_embedded = !file.root_path.is_empty() && file.startup.platform != Some(InstallMethod::Compose);
    match (file.flavour, file.retired_chart) {
        (_, Some(chart)) => format!("{}.{key}", chart.settings),
        (ConfigFlavour::Helm, _) if chart_section(key).is_some() || key.starts_with("memberlist.") => {
            file.path_for_key(key)
        }
        (ConfigFlavour::Helm, _) => in_values(key),
        // A chart may have written it.
        (ConfigFlavour::Loki, _) if file.is_dump() || is_embedded => for_any_file(key),
        _ => key.to_owned(),
    }
}

pub(super) fn for_any_file(key: &str) -> String {
    format!("{} (without Helm: {key})", in_values(key))
}

fn chart_section(key: &str) -> Option<&str> {
    helm::section_name(key.split('.').next()?)
}

fn in_values(key: &str) -> String {
    match chart_section(key) {
        Some(section) => format!("loki.{section}{}", key.trim_start_matches(|c| c != '.')),
        None => format!("loki.structuredConfig.{key}"),
    }
}
