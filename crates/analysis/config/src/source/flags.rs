//! Reads Loki's settings from a command line, on its own or in a Docker Compose file, a pod spec or a systemd
//! unit.

use std::collections::{BTreeMap, BTreeSet};

use ringside_engine::base::numbers::parse_number;
use ringside_engine::dskit::settings::{COMMON, MEMBERLIST, OTHER_SETTINGS, RING, RINGS, ValueKind};

use crate::edit::format_block;
use crate::keys;
use ringside_engine::base::collect::CollectTree;

const MAX_FLAGS: usize = 1000;

/// Begins a last line that names the flags of the process whose file this is. `check -n` adds it to a file from a
/// ConfigMap, so that a setting that a flag overrides counts as unknown.
pub const FLAGS_COMMENT: &str = "# flags:";

pub(super) fn names_in_comment(text: &str) -> BTreeSet<String> {
    let names = text.lines().next_back().and_then(|line| line.strip_prefix(FLAGS_COMMENT));
    names.unwrap_or_default().split_whitespace().take(MAX_FLAGS).map(str::to_owned).collect_tree()
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Flag {
    pub(crate) name: String,
    pub(crate) value: String,
    pub(crate) line: usize,
}

/// The settings that a text passes as flags.
#[derive(Debug, Default)]
pub(crate) struct CommandLine {
    /// The settings converted to YAML, with one key per line.
    pub(crate) yaml: String,
    /// For each line of `yaml`, the line of its flag in the original text.
    pub(crate) source_lines: Vec<usize>,
    /// The value of `-config.file`, and its line.
    pub(crate) config_file: Option<(String, usize)>,
}

/// Collects the settings from the flags in a text. `None` if no flag is recognised. A flag whose value
/// differs between processes is left out.
pub(crate) fn parse(text: &str) -> Option<CommandLine> {
    let flags: Vec<_> =
        uncommented_lines(text).flat_map(|line| scan_command([line])).take(MAX_FLAGS).collect();
    to_settings(&flags)
}

/// Like `parse`, for flags that were already found.
pub(crate) fn to_settings<'a>(flags: impl IntoIterator<Item = &'a Flag>) -> Option<CommandLine> {
    let settings_by_flag: BTreeMap<_, _> =
        all_settings().map(|(key, kind)| (keys::flag_name(&key), (key, kind))).collect_tree();
    // Maps each key path to (kind, its distinct values, line).
    let mut settings_by_path: BTreeMap<Vec<&str>, (ValueKind, Vec<&str>, usize)> = BTreeMap::new();
    let mut config_file = None;
    for Flag { name, value, line } in flags.into_iter().take(MAX_FLAGS) {
        let value = value.as_str();
        if name == "config.file" {
            config_file.get_or_insert((value.to_owned(), *line));
            continue;
        }
        let Some((key, kind)) = settings_by_flag.get(name) else { continue };
        let (_, values, _) =
            settings_by_path.entry(key.split('.').collect()).or_insert((*kind, Vec::new(), *line));
        match kind {
            // Several pods may repeat the same value.
            _ if values.contains(&value) => {}
            // `memberlist.join` is repeated for each member, so a comma is part of the name.
            ValueKind::List if name != "memberlist.join" => values.extend(value.split(',')),
            _ => values.push(value),
        }
    }
    settings_by_path.retain(|_, (kind, values, _)| *kind == ValueKind::List || values.len() == 1);
    let rendered = settings_by_path.into_iter().map(|(path, (kind, values, line))| {
        let value = match kind {
            ValueKind::List => format!("{values:?}"),
            _ if parse_number(values[0]).is_some() => values[0].to_owned(),
            ValueKind::Text | ValueKind::Store => format!("{:?}", values[0]),
            _ => values[0].to_owned(),
        };
        (path, (value, line))
    });
    let command_line = CommandLine { config_file, ..CommandLine::from_settings(&rendered.collect_tree()) };
    (!command_line.yaml.is_empty() || command_line.config_file.is_some()).then_some(command_line)
}

impl CommandLine {
    /// Renders settings as YAML. `settings` maps each key path to its value and its line in the original
    /// text.
    pub(crate) fn from_settings(settings: &BTreeMap<Vec<&str>, (String, usize)>) -> Self {
        let mut command_line = Self::default();
        let mut previous_path: &[&str] = &[];
        for (path, (value, line)) in settings {
            let shared_depth = previous_path.iter().zip(path).take_while(|(a, b)| a == b).count();
            let new_keys = &path[shared_depth..];
            command_line.yaml += &format_block(new_keys, value, &"  ".repeat(shared_depth), "\n");
            command_line.source_lines.extend(new_keys.iter().map(|_| *line));
            previous_path = path;
        }
        command_line
    }
}

/// Returns all ring-related settings with their full paths.
pub(crate) fn all_settings() -> impl Iterator<Item = (String, ValueKind)> {
    let sections =
        [("memberlist.", MEMBERLIST), ("common.", COMMON), ("common.ring.", RING), ("", OTHER_SETTINGS)];
    let general_settings = sections.into_iter().flat_map(|(path, settings)| {
        settings.iter().map(move |setting| (format!("{path}{}", setting.name), setting.kind))
    });
    let ring_settings = RINGS.iter().flat_map(|ring| {
        ring.settings().map(|setting| (format!("{}.{}", ring.path, setting.name), setting.kind))
    });
    general_settings.chain(ring_settings)
}

/// Each line with its number.
pub(super) fn uncommented_lines(text: &str) -> impl Iterator<Item = (&str, usize)> {
    text.lines().zip(1..).filter(|(line, _)| !line.trim_start().starts_with('#'))
}

/// Finds anything that looks like a Go flag, `-a.b=c` or `--a.b c`, in the parts of a command. Each part comes with
/// its line.
pub(crate) fn scan_command<'a>(parts: impl IntoIterator<Item = (&'a str, usize)>) -> Vec<Flag> {
    let is_separator = |c: char| c.is_whitespace() || matches!(c, '"' | '\'' | '[' | ']' | '`');
    let words =
        parts.into_iter().flat_map(|(part, line)| part.split(is_separator).map(move |word| (word, line)));
    let mut words =
        words.filter(|(word, _)| !matches!(*word, "" | "," | "\\")).take(2 * MAX_FLAGS).peekable();
    let mut flags = Vec::new();
    while let Some((word, line)) = words.next() {
        let flag = word.strip_prefix("--").or(word.strip_prefix('-')).unwrap_or_default();
        if !flag.starts_with(|c: char| c.is_ascii_lowercase()) {
            continue;
        }
        let mut next_value = || words.next_if(|(next, _)| !next.starts_with('-')).map(|(next, _)| next);
        let (name, value) = match flag.split_once('=') {
            Some((name, "")) => (name, next_value().unwrap_or_default()),
            Some(pair) => pair,
            None => (flag, next_value().unwrap_or("true")),
        };
        let mut value = value.trim_end_matches([',', '\\']).to_owned();
        // The spaces in a template don't end the value.
        let mut is_open = value.ends_with("{{");
        while is_open && let Some((next, _)) = words.next() {
            value.extend([" ", next]);
            is_open = !next.contains("}}") || next.ends_with("{{");
        }
        flags.push(Flag { name: name.to_owned(), value, line });
    }
    flags
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_become_the_keys_that_they_set() {
        let command_line = parse(
            "services:\n  loki:\n    command: \"-config.file=/etc/loki/loki.yaml -memberlist.join=a:7946 --memberlist.join b\"\n    \
             args:\n      - -ring.store=memberlist\n",
        )
        .unwrap();
        assert_eq!(
            command_line.yaml,
            "ingester:\n  lifecycler:\n    ring:\n      kvstore:\n        store: \"memberlist\"\nmemberlist:\n  \
             join_members: [\"a:7946\", \"b\"]\n"
        );
        assert_eq!(command_line.source_lines, [5, 5, 5, 5, 5, 3, 3]);
        assert_eq!(command_line.config_file, Some(("/etc/loki/loki.yaml".to_owned(), 3)));
    }

    #[test]
    fn flags_that_differ_between_processes_are_left_out() {
        let two_commands =
            "loki -target=read -memberlist.bind-port=1\nloki -target=write -memberlist.bind-port=1\n";
        assert_eq!(parse(two_commands).unwrap().yaml, "memberlist:\n  bind_port: 1\n");
        assert!(parse("a: b\n- c\nls -l --all=x\n").is_none());
    }
}
