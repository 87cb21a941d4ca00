//! Finds a `${NAME}` in Loki's settings that neither Loki nor a known tool replaces.

use std::collections::BTreeSet;

use ringside_cluster::facts::{ChunkStore, ClusterFacts, InstallMethod, Leftover, Minio};
use ringside_finding::templates::TemplateArgs;

use super::build_finding;
use crate::ConfigFinding;
use crate::facts::read_env_expansion;
use crate::source::file::ConfigFile;
use crate::source::recognise::is_loki_value;
use crate::syntax::terraform;
use crate::syntax::yaml::NodeId;
use crate::value::display_value;

const STORAGE_KEYS: [&str; 3] = ["storage", "storage_config", "storageConfig"];
/// No log line depends on these.
const SKIPPED_KEYS: [&str; 6] = ["admin", "dnsConfig", "image", "ruler", "rulerConfig", "ruler_storage"];
/// Ringside itself puts these in the place of secrets.
const MASKS: [&str; 3] = ["MASKED", "REDACTED", "x"];
/// Each takes a search through the whole text.
const MAX_VARIABLES: usize = 50;

struct Variable<'a> {
    /// It stays out of findings, because it may be a part of a password.
    name: &'a str,
    key: &'a str,
    line: usize,
    is_for_store: bool,
    /// `$${NAME}` passes through Terraform, Flux and Compose as `${NAME}`.
    is_escaped: bool,
}

/// What replaces a variable, from the surest need for Loki's flag.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Filler {
    Loki,
    Unknown,
    Tool,
}

/// If it stays open whether the store's settings work, the facts also name that.
pub(crate) fn check(file: &ConfigFile<'_>, facts: &mut ClusterFacts) -> Option<ConfigFinding> {
    let expansions = read_env_expansion(file, facts);
    if !expansions.contains(&false) {
        return None;
    }
    let variables = find_variables(file).into_iter().map(|it| (find_filler(file, &it), it));
    let (filler, variable) = variables
        .filter(|(filler, _)| *filler != Filler::Tool)
        .min_by_key(|(filler, it)| (!it.is_for_store, *filler, it.line))?;

    let has_charts_minio = file.chart_values.is_some() && facts.minio.as_read() != Some(Minio::Off);
    let affects_flushes = variable.is_for_store
        && facts.durability.chunks().candidates().contains(&ChunkStore::ObjectStore)
        && !has_charts_minio;
    let lacks_flag =
        !expansions.contains(&true) && !facts.unread.iter().any(Leftover::is_input) && !file.startup.is_guess;
    let stops_flushes = affects_flushes && lacks_flag && filler == Filler::Loki;

    let key = display_value(variable.key);
    if affects_flushes && !stops_flushes {
        facts.unread.push(Leftover::Input(format!(
            "the variable in {key} (Loki only replaces it with -config.expand-env=true)"
        )));
    }
    let place = match file.retired_chart {
        _ if file.chart_values.is_none() => "the command".to_owned(),
        Some(chart) => format!("{}extraArgs", chart.pods),
        None => format!("{}.extraArgs", facts.mode.assumed()?.component()),
    };
    let rule = if stops_flushes { "ENV-UNEXPANDED" } else { "ENV-UNEXPANDED/maybe" };
    let args: &TemplateArgs<'_> = &[("key", &key), ("place", &place)];
    Some(build_finding(rule, Some(variable.line), args))
}

fn find_variables<'a>(file: &'a ConfigFile<'_>) -> Vec<Variable<'a>> {
    let tree = &file.tree;
    let mut pending: Vec<(&str, NodeId, bool)> = Vec::new();
    if file.chart_values != Some(file.root) {
        pending.push(("", file.root, false));
    }
    if let Some(section) = file.chart_values.and_then(|root| tree.node_at(root, "loki")) {
        let settings = section
            .entries()
            .iter()
            .filter(|it| is_loki_value(&it.key) || matches!(&*it.key, "config" | "storage"));
        pending.extend(settings.map(|entry| (&*entry.key, entry.value.node, false)));
    }

    let mut variables = Vec::new();
    let mut visited = BTreeSet::new();
    while let Some((key, id, is_in_store)) = pending.pop() {
        if SKIPPED_KEYS.contains(&key) || !visited.insert(id) {
            continue;
        }
        let node = tree.node(id);
        let is_for_store = is_in_store || STORAGE_KEYS.contains(&key);
        pending.extend(node.entries().iter().map(|entry| (&*entry.key, entry.value.node, is_for_store)));
        pending.extend(node.items().iter().map(|item| (key, item.node, is_for_store)));

        let Some(text) = node.text() else { continue };
        // The tree masks variables, except in the nodes that come from Terraform.
        let source = if node.span.is_empty() { Some(text) } else { file.text.get(node.span.clone()) };
        if let Some((before, rest)) = source.and_then(|source| source.split_once("${"))
            && let Some((name, _)) = rest.split_once(['}', ':'])
            && name.starts_with(char::is_alphabetic)
            && name.chars().all(is_name_char)
            && !MASKS.contains(&name)
        {
            variables.push(Variable {
                name,
                key,
                line: node.line,
                is_for_store,
                is_escaped: before.ends_with('$'),
            });
        }
    }
    variables.truncate(MAX_VARIABLES);
    variables
}

fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

fn find_filler(file: &ConfigFile<'_>, variable: &Variable<'_>) -> Filler {
    let launcher = file.startup.launcher_text.as_deref().unwrap_or(file.text);
    let mentions = |word: &str| file.text.contains(word) || launcher.contains(word);
    let is_terraform_template = terraform::has_release(file.text)
        && (mentions("templatefile(") || mentions("template_file") || file.layering.files.is_empty());
    let is_in_compose = file.startup.platform == Some(InstallMethod::Compose) && !file.root_path.is_empty();
    if variable.is_escaped {
        return Filler::Loki;
    } else if is_terraform_template || is_in_compose || mentions("envsubst") || mentions("postBuild") {
        return Filler::Tool;
    }

    let lines = launcher.lines().map(|line| line.split('#').next().unwrap_or(line).trim_end());
    let mut words = lines.clone().flat_map(|line| line.split(|c| !is_name_char(c) && !"${".contains(c)));
    let is_defined = words.any(|word| word.trim_start_matches('{') == variable.name);
    let has_env_source = lines.filter(|line| !line.ends_with("[]")).any(|line| {
        ["extraEnvFrom", "envFrom", "env_file", "EnvironmentFile"].iter().any(|key| line.contains(key))
    });

    // Templates mostly use lower case, and Flux replaces variables from a file that is seldom given.
    let is_upper_case = !variable.name.contains(char::is_lowercase);
    let is_flux = mentions("HelmRelease");
    if is_upper_case && (is_defined || has_env_source && !is_flux) {
        Filler::Loki
    } else if is_in_template(file, variable.line) {
        Filler::Tool
    } else {
        Filler::Unknown
    }
}

/// Of joined files, only the one with this line counts.
fn is_in_template(file: &ConfigFile<'_>, line: usize) -> bool {
    let offset: usize = file.text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum();
    let part = file.startup.files.iter().find(|part| part.range.contains(&offset));
    part.map_or(file.startup.is_template, |part| crate::finder::is_template(&part.name))
}
