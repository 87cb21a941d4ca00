//! Reads Loki's settings from command lines: of a compose file, a pod, a unit of systemd, or alone.

use std::collections::BTreeMap;

use crate::doctor::config::keys;
use crate::dskit::settings::{COMMON, Kind, MEMBERLIST, OTHERS, RING, RINGS};

/// Flags read from one text.
const MOST: usize = 1000;

/// Settings that a text gives as flags.
#[derive(Debug, Default)]
pub(crate) struct CommandLine {
    /// The same settings as YAML, one key a line.
    pub(crate) yaml: String,
    /// For each line of `yaml` the line of its flag.
    pub(crate) lines: Vec<usize>,
    /// What `-config.file` names, and its line.
    pub(crate) file: Option<(String, usize)>,
}

/// The settings among the flags in a text, or nothing if none is known. A flag with different values for several processes
/// is left out.
pub(crate) fn read(text: &str) -> Option<CommandLine> {
    let known = BTreeMap::from_iter(settings().map(|(key, kind)| (keys::flag(&key), (key, kind))));
    let mut given: BTreeMap<Vec<&str>, (Kind, Vec<String>, usize, bool)> = BTreeMap::new();
    let mut file = None;
    for (name, value, line) in flags(text).take(MOST) {
        if name == "config.file" {
            file.get_or_insert((value.to_owned(), line));
            continue;
        }
        let Some((key, kind)) = known.get(name) else { continue };
        let entry = given.entry(key.split('.').collect()).or_insert((*kind, Vec::new(), line, true));
        match kind {
            // Several pods may have the same.
            Kind::List if entry.1.iter().any(|known| known == value) => {}
            // It is given once for each name, and a comma is a part of the name.
            Kind::List if name == "memberlist.join" => entry.1.push(value.to_owned()),
            Kind::List => entry.1.extend(value.split(',').map(str::to_owned)),
            _ if entry.1.is_empty() => entry.1.push(value.to_owned()),
            _ => entry.3 &= entry.1[0] == value,
        }
    }
    given.retain(|_, (.., agrees)| *agrees);
    let given = given.into_iter().map(|(path, (kind, values, line, _))| {
        let value = match kind {
            Kind::List => format!("{values:?}"),
            Kind::Text | Kind::Store => format!("{:?}", values[0]),
            _ => values[0].clone(),
        };
        (path, (value, line))
    });
    let read = CommandLine { file, ..CommandLine::of(&given.collect()) };
    (!read.yaml.is_empty() || read.file.is_some()).then_some(read)
}

impl CommandLine {
    /// Settings by their paths, with their values and lines.
    pub(crate) fn of(given: &BTreeMap<Vec<&str>, (String, usize)>) -> Self {
        let (mut read, mut open) = (Self::default(), Vec::<&str>::new());
        for (path, (value, line)) in given {
            let Some((name, sections)) = path.split_last() else { continue };
            let same = open.iter().zip(sections).take_while(|(a, b)| a == b).count();
            open.truncate(same);
            for section in &sections[same..] {
                read.push(&format!("{}{section}:", "  ".repeat(open.len())), *line);
                open.push(section);
            }
            read.push(&format!("{}{name}: {value}", "  ".repeat(open.len())), *line);
        }
        read
    }

    fn push(&mut self, text: &str, line: usize) {
        self.yaml.push_str(text);
        self.yaml.push('\n');
        self.lines.push(line);
    }
}

/// All settings about rings, by their whole paths.
fn settings() -> impl Iterator<Item = (String, Kind)> {
    let sections = [("memberlist.", MEMBERLIST), ("common.", COMMON), ("common.ring.", RING), ("", OTHERS)];
    let plain = sections.into_iter().flat_map(|(path, settings)| {
        settings.iter().map(move |setting| (format!("{path}{}", setting.name), setting.kind))
    });
    let rings = RINGS.iter().flat_map(|ring| {
        ring.settings().map(|setting| (format!("{}.{}", ring.path, setting.name), setting.kind))
    });
    plain.chain(rings)
}

/// Names, values and lines of whatever looks like a flag of Go: `-a.b=c`, `--a.b c`, also in quotes.
fn flags(text: &str) -> impl Iterator<Item = (&str, &str, usize)> {
    let is_edge = |c: char| c.is_whitespace() || matches!(c, '"' | '\'' | '[' | ']' | '`');
    text.lines()
        .enumerate()
        .filter(|(_, line)| line.contains('-') && !line.trim_start().starts_with('#'))
        .flat_map(move |(number, line)| {
            let mut words = line.split(is_edge).filter(|word| !word.is_empty() && *word != ",").peekable();
            std::iter::from_fn(move || {
                loop {
                    let word = words.next()?;
                    let Some(flag) = word.strip_prefix("--").or_else(|| word.strip_prefix('-')) else {
                        continue;
                    };
                    if !flag.starts_with(|c: char| c.is_ascii_lowercase()) {
                        continue;
                    }
                    let (name, value) = match flag.split_once('=') {
                        Some((name, "")) => {
                            (name, words.next_if(|next| !next.starts_with('-')).unwrap_or_default())
                        }
                        Some(both) => both,
                        None => (flag, words.next_if(|next| !next.starts_with('-')).unwrap_or("true")),
                    };
                    return Some((name, value.trim_end_matches([',', '\\']), number + 1));
                }
            })
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_become_the_keys_that_they_set() {
        let read = read(
            "services:\n  loki:\n    command: \"-config.file=/etc/loki/loki.yaml -memberlist.join=a:7946 --memberlist.join b\"\n    \
             args:\n      - -ring.store=memberlist\n",
        )
        .unwrap();
        assert_eq!(
            read.yaml,
            "ingester:\n  lifecycler:\n    ring:\n      kvstore:\n        store: \"memberlist\"\nmemberlist:\n  \
             join_members: [\"a:7946\", \"b\"]\n"
        );
        assert_eq!(read.lines, [5, 5, 5, 5, 5, 3, 3]);
        assert_eq!(read.file, Some(("/etc/loki/loki.yaml".to_owned(), 3)));
    }

    #[test]
    fn what_processes_do_not_share_is_left_out() {
        let both = "loki -target=read -memberlist.bind-port=1\nloki -target=write -memberlist.bind-port=1\n";
        assert_eq!(read(both).unwrap().yaml, "memberlist:\n  bind_port: 1\n");
        assert!(read("a: b\n- c\nls -l --all=x\n").is_none());
    }
}
