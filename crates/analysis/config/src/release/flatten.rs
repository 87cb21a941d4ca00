//! Writes the files of an installation as the one text that each side of a plan is.

use std::collections::BTreeSet;

use ringside_cluster::facts::ResourceNames;

use super::joined::JoinedFiles;
use crate::source::file::ConfigFile;
use crate::source::helm_command::find_names;
use crate::source::wrapper::block_range;
use crate::syntax::error::{MAX_BYTES, MAX_DEPTH};
use crate::syntax::yaml::{MapEntry, NodeId, NodeKind};
use crate::value::{display_value, is_unknown};

pub struct FlatValues {
    pub text: String,
    /// The patches, files and arguments that it lacks.
    pub unread: Vec<String>,
    /// The other values that come from a variable. They only matter if what defines them changes.
    pub variables: Vec<String>,
    pub names: ResourceNames,
}

/// The values that Loki's chart gets, below a comment with its version. `None` unless the files have such values.
pub fn flatten(files: &[(&str, &str)]) -> Option<FlatValues> {
    // With a second file, a lone command counts as a layer too.
    let joined = JoinedFiles::new(&[files, &[("", "")]].concat());
    let file = joined.parse().ok()?;

    let name = file.retired_chart.map(|chart| chart.name).or(file.chart.name.as_deref()).unwrap_or("loki");
    let mut text = match file.chart.version {
        Some(version) => format!("# helm.sh/chart: {name}-{version}"),
        None => format!("# The values of grafana/{name}"),
    };
    write_node(&file, file.chart_values?, 0, &mut text)?;
    text.push('\n');

    let layering = &file.layering;
    let mut unread: Vec<_> =
        layering.unread.iter().map(|it| &it.name).chain(&layering.unused).cloned().collect();
    unread.extend(file.tree.has_template_branches.then(|| "the lines with templates".to_owned()));
    let [decisive, variables] = list_variables(&file);
    unread.extend(decisive);
    Some(FlatValues {
        text,
        unread,
        variables,
        names: find_names(file.text).unwrap_or_else(|| layering.names.clone()),
    })
}

/// They look the same on both sides, even if their values change. Those that decide which pods run come first.
fn list_variables(file: &ConfigFile<'_>) -> [Vec<String>; 2] {
    const DECISIVE: [&str; 4] = ["enabled", "replica", "tag", "mode"];
    const CREDENTIALS: [&str; 4] = ["key", "password", "secret", "token"];

    let [mut decisive, mut others] = [BTreeSet::new(), BTreeSet::new()];
    for MapEntry { key, value, .. } in file.tree.all_entries() {
        let value = file.tree.node(value.node);
        let has_any = |words: &[&str]| words.iter().any(|word| key.to_lowercase().contains(word));
        if value.text().is_none() || !is_unknown(value) {
            continue;
        } else if has_any(&DECISIVE) {
            decisive.insert(&**key);
        } else if value.span.is_empty() && !has_any(&CREDENTIALS) {
            others.insert(&**key);
        }
    }
    decisive.extend((file.chart.version.is_none() && file.text.contains("--version")).then_some("--version"));
    [decisive, others]
        .map(|keys| keys.into_iter().map(|key| format!("the variable for {}", display_value(key))).collect())
}

/// `None` if aliases make it too large.
fn write_node(file: &ConfigFile<'_>, id: NodeId, depth: usize, out: &mut String) -> Option<()> {
    if depth > MAX_DEPTH || out.len() > MAX_BYTES {
        return None;
    }
    let new_line = format!("\n{}", "  ".repeat(depth));
    let node = file.tree.node(id);

    match &node.kind {
        NodeKind::Map { entries, .. } if entries.is_empty() => *out += " {}",
        NodeKind::Seq { items, .. } if items.is_empty() => *out += " []",
        NodeKind::Map { .. } => {
            for (key, entry) in file.tree.flat_entries(id) {
                out.extend([&new_line, &to_scalar(&key, true), ":"]);
                write_node(file, entry.value.node, depth + 1, out)?;
            }
        }
        NodeKind::Seq { items, .. } => {
            for item in items {
                out.extend([&new_line, "-"]);
                write_node(file, item.node, depth + 1, out)?;
            }
        }
        NodeKind::Scalar { .. } if node.is_null() => *out += " null",
        NodeKind::Scalar { text, is_plain } => {
            // The tree has masked templates, so they come from the source.
            let source = file.text.get(node.span.clone()).filter(|it| !it.is_empty() && !it.contains('\n'));
            match block_range(node, file.text).and_then(|range| file.text.get(range)) {
                Some(block) => {
                    *out += " |";
                    block.trim_end().lines().for_each(|line| out.extend([&new_line, line]));
                }
                None if node.is_template => out.extend([" ", source.unwrap_or("${UNKNOWN}")]),
                None => out.extend([" ", &to_scalar(text, *is_plain)]),
            }
        }
    }
    Some(())
}

fn to_scalar(text: &str, is_plain: bool) -> String {
    let is_word =
        text != "-" && !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || "._-+/".contains(c));
    if is_plain && is_word { text.to_owned() } else { serde_json::Value::from(text).to_string() }
}
