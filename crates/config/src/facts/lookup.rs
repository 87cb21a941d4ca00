//! Looks up a chart's values and Loki's settings for one chart, and remembers where each came from.

use ringside_cluster::facts::{Fact, Mode, Reason};
use ringside_cluster::version::Version;

use crate::helm::retired::RetiredChart;
use crate::helm::versions;
use crate::source::file::ConfigFile;
use crate::source::flags::scan_command;
use crate::syntax::yaml::{Node, NodeId};
use crate::value::{is_unknown, parse_bool};
use crate::{helm, keys};

/// From this chart version on, write pods and ingesters also get the lists in `global`.
const GLOBAL_LISTS_SINCE: Version = Version::new(6, 27, 0);

/// What starts Loki.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Deployer {
    /// The chart `loki`, in this version.
    Chart(Version),
    Retired(&'static RetiredChart, Version),
    /// The file is Loki's own configuration.
    Other,
}

#[derive(Clone, Copy)]
pub(super) struct Reader<'a> {
    pub(super) file: &'a ConfigFile<'a>,
    pub(super) deployer: Deployer,
    pub(super) mode: Mode,
}

/// A value, with its line unless it is a default.
#[derive(Clone, Copy)]
pub(super) struct Located<T> {
    pub(super) value: T,
    pub(super) line: Option<usize>,
}

pub(super) type Read<T> = Result<Located<T>, Reason>;

impl<T> Located<T> {
    pub(super) const fn default(value: T) -> Self {
        Self { value, line: None }
    }

    /// Another value that follows from this one.
    pub(super) const fn with<U>(&self, value: U) -> Located<U> {
        Located { value, line: self.line }
    }
}

pub(super) fn to_fact<T: Clone>(read: Read<T>, candidates: &[T]) -> Fact<T> {
    match read {
        Ok(Located { value, line: None }) => Fact::Default(value),
        Ok(Located { value, line }) => Fact::Stated(value, line),
        Err(reason) => Fact::Unknown(reason, candidates.to_vec()),
    }
}

pub(super) fn unreadable(key: &str) -> Reason {
    Reason::Key(key.to_owned())
}

pub(super) enum Entry {
    Missing,
    /// It or one of its parents is null, which removes the chart's default.
    Removed(usize),
    Found(NodeId),
}

impl<'a> Reader<'a> {
    pub(super) fn node(self, id: NodeId) -> &'a Node {
        self.file.tree.node(id)
    }

    pub(super) fn is_chart_since(self, since: Version) -> bool {
        matches!(self.deployer, Deployer::Chart(version) if version >= since)
    }

    /// The community's chart moved its components, one by one, to a template with more keys.
    pub(super) fn has_shared_template(self) -> bool {
        self.is_chart_since(match self.mode {
            Mode::SimpleScalable => Version::new(9, 5, 8),
            Mode::Distributed => Version::new(11, 3, 2),
            Mode::SingleBinary => Version::new(11, 4, 7),
        })
    }

    /// The full key of a value for the ingesters' pods.
    pub(super) fn pod_key(self, key: &str) -> String {
        match self.deployer {
            Deployer::Retired(chart, _) => [chart.pods, key].concat(),
            _ => [self.mode.component(), key].join("."),
        }
    }

    pub(super) fn entry(self, path: &str) -> Result<Entry, Reason> {
        self.entry_below(self.file.chart_values.unwrap_or(self.file.root), path)
    }

    pub(super) fn entry_below(self, mut id: NodeId, path: &str) -> Result<Entry, Reason> {
        for key in path.split('.') {
            let Some(entry) = self.file.tree.get(id, key) else { return Ok(Entry::Missing) };
            id = entry.value.node;
            let node = self.node(id);
            if node.is_null() && !self.file.layering.may_drop_nulls {
                return Ok(Entry::Removed(entry.line));
            } else if node.is_null() || node.text().is_some() && is_unknown(node) {
                return Err(unreadable(path));
            }
        }
        Ok(Entry::Found(id))
    }

    /// Whether there is something at `path`, even if it can't be read.
    pub(super) fn is_set(self, path: &str) -> bool {
        self.file
            .tree
            .node_at(self.file.chart_values.unwrap_or(self.file.root), path)
            .is_some_and(Node::is_filled)
    }

    pub(super) fn text(self, path: &str, default: &'a str) -> Read<&'a str> {
        match self.entry(path)? {
            Entry::Missing => Ok(Located::default(default)),
            Entry::Removed(line) => Ok(Located { value: "", line: Some(line) }),
            Entry::Found(id) => {
                let node = self.node(id);
                Ok(Located { value: node.text().ok_or_else(|| unreadable(path))?, line: Some(node.line) })
            }
        }
    }

    pub(super) fn count(self, path: &str, default: usize) -> Read<usize> {
        match self.text(path, "")? {
            Located { line: None, .. } => Ok(Located::default(default)),
            text => Ok(text.with(parse_count(text.value).ok_or_else(|| unreadable(path))?)),
        }
    }

    /// What Helm's `if` makes of a value. To it, the text "false" is true.
    pub(super) fn switch(self, path: &str, default: bool) -> Read<bool> {
        Ok(match self.entry(path)? {
            Entry::Missing => Located::default(default),
            Entry::Removed(line) => Located { value: false, line: Some(line) },
            Entry::Found(id) => {
                let node = self.node(id);
                let is_off = node.text().is_some_and(|text| text == "0" || parse_bool(text) == Some(false));
                Located { value: node.is_filled() && (node.is_quoted() || !is_off), line: Some(node.line) }
            }
        })
    }

    /// The items of a list for the ingesters' pods, after those that all pods get.
    pub(super) fn pod_list(self, key: &str) -> Result<Vec<NodeId>, Reason> {
        let shared: &[&str] = if self.has_shared_template() {
            &["global", "defaults"]
        } else if self.mode != Mode::SingleBinary && self.is_chart_since(GLOBAL_LISTS_SINCE) {
            &["global"]
        } else {
            &[]
        };
        let mut items = Vec::new();
        let present = shared.iter().filter(|section| !matches!(self.entry(section), Ok(Entry::Missing)));
        for path in present.map(|section| format!("{section}.{key}")).chain([self.pod_key(key)]) {
            if let Entry::Found(list) = self.entry(&path)? {
                items.extend(self.node(list).items().iter().map(|item| item.node));
            }
        }
        Ok(items)
    }

    /// The value of a flag of the ingesters.
    pub(super) fn flag(self, name: &str) -> Result<Option<Located<String>>, Reason> {
        let unknown = || Reason::Key(format!("the flag -{name}"));
        if self.deployer == Deployer::Other {
            return match self.file.startup.flags.get(name) {
                Some(values) => {
                    Ok(values.as_ref().ok_or_else(unknown)?.last().cloned().map(Located::default))
                }
                None if self.file.flags.contains(name) => Err(unknown()),
                None => Ok(None),
            };
        }
        // The oldest charts take a mapping.
        if let Entry::Found(map) = self.entry(&self.pod_key("extraArgs"))?
            && let Some(entry) = self.file.tree.get(map, name)
        {
            let value = self.node(entry.value.node).literal().ok_or_else(unknown)?.to_owned();
            return Ok(Some(Located { value, line: Some(entry.line) }));
        }
        let arguments: Vec<_> = self.pod_list("extraArgs")?.into_iter().map(|id| self.node(id)).collect();
        if arguments
            .iter()
            .any(|node| is_unknown(node) && node.text().is_some_and(|text| text.contains(name)))
        {
            return Err(unknown());
        }
        let flags = scan_command(arguments.iter().filter_map(|node| Some((node.text()?, node.line))));
        let flag = flags.into_iter().rfind(|flag| flag.name == name);
        Ok(flag.map(|flag| Located { value: flag.value, line: Some(flag.line) }))
    }

    /// One of Loki's settings; `None` if Loki's own default applies.
    pub(super) fn setting(self, key: &str) -> Result<Option<Located<String>>, Reason> {
        if let Some(flag) = self.flag(&keys::flag_name(key))? {
            return Ok(Some(flag));
        }
        let default = match (self.setting_entry(key)?, self.deployer) {
            (Entry::Found(id), _) => {
                let value = self.node(id).text().ok_or_else(|| unreadable(key))?.to_owned();
                return Ok(Some(Located { value, line: Some(self.node(id).line) }));
            }
            (Entry::Removed(_), _) | (_, Deployer::Other) => None,
            (Entry::Missing, Deployer::Chart(version)) => versions::config_default(version, key),
            (Entry::Missing, Deployer::Retired(chart, _)) => {
                chart.defaults.iter().find(|(other, _)| *other == key).map(|(_, value)| *value)
            }
        };
        Ok(default.map(|value| Located::default(value.to_owned())))
    }

    /// The first of these settings that is there, or else Loki's default.
    pub(super) fn parsed_setting<T>(
        self,
        keys: &[&str],
        parse: fn(&str) -> Option<T>,
        default: T,
    ) -> Read<T> {
        for key in keys {
            if let Some(text) = self.setting(key)? {
                return Ok(text.with(parse(&text.value).ok_or_else(|| unreadable(key))?));
            }
        }
        Ok(Located::default(default))
    }

    /// `Missing` means that the chart's default applies, and `Removed` that it doesn't.
    pub(super) fn setting_entry(self, key: &str) -> Result<Entry, Reason> {
        let free_form = match self.deployer {
            Deployer::Other => {
                return match self.entry(key)? {
                    Entry::Missing if self.file.is_partial => Err(Reason::NotInFiles),
                    entry => Ok(entry),
                };
            }
            Deployer::Chart(_) => "loki.structuredConfig",
            Deployer::Retired(chart, _) => chart.settings,
        };
        self.check_config_is_in_values()?;
        if self.is_set(free_form)
            && let entry = self.entry(&format!("{free_form}.{key}"))
            && !matches!(entry, Ok(Entry::Missing))
        {
            return match (entry, self.deployer) {
                // Helm may pass such a null on. Loki then takes zero for all below it, and not its defaults.
                (Ok(Entry::Removed(_)), Deployer::Chart(_)) => {
                    Err(unreadable("a null in loki.structuredConfig"))
                }
                (entry, _) => entry,
            };
        }

        let (section, rest) = key.split_once('.').unwrap_or((key, ""));
        let path = self.section_path(section);
        match (self.file.own_config.as_ref(), path) {
            (Some(own), path)
                if !path.as_ref().is_some_and(|path| own.source.contains(&format!(".Values.{path}"))) =>
            {
                match self.entry_below(own.root.ok_or_else(|| unreadable("loki.config"))?, key)? {
                    Entry::Missing => Ok(Entry::Removed(0)),
                    // The line of a template may have stood there.
                    Entry::Removed(_) if own.source.contains("{{") => Err(unreadable("loki.config")),
                    entry => Ok(entry),
                }
            }
            (_, Some(path)) => match self.entry(&format!("{path}.{rest}"))? {
                // That value replaces the chart's own section.
                Entry::Missing if path == "loki.memberlistConfig" => Ok(Entry::Removed(0)),
                entry => Ok(entry),
            },
            (_, None) => Ok(Entry::Missing),
        }
    }

    /// The value with which the chart fills a section of Loki's configuration.
    fn section_path(self, section: &str) -> Option<String> {
        match self.deployer {
            Deployer::Chart(version) => {
                let name = match section {
                    "schema_config" => "schemaConfig",
                    "memberlist" if self.is_set("loki.memberlistConfig") => "memberlistConfig",
                    "memberlist" => "extraMemberlistConfig",
                    _ => helm::section_name(section),
                };
                let path = format!("loki.{name}");
                versions::first_ignored_value(version, |value| value == path).is_none().then_some(path)
            }
            Deployer::Retired(chart, _) => {
                chart.sections.iter().find(|(name, _)| *name == section).map(|(_, path)| (*path).to_owned())
            }
            Deployer::Other => None,
        }
    }

    fn check_config_is_in_values(self) -> Result<(), Reason> {
        let secrets = ["loki.existingSecretForConfig", "loki.config.existingSecret", "config.existingSecret"];
        if let Some(key) = secrets.into_iter().find(|key| self.is_set(key)) {
            return Err(unreadable(key));
        }
        let [mounted, generated] = ["loki.configObjectName", "loki.generatedConfigObjectName"]
            .map(|key| self.text(key, "loki").map_or("loki", |name| name.value));
        if mounted != generated {
            return Err(unreadable("loki.configObjectName"));
        }
        match self.flag("config.file")? {
            Some(path) if path.value != "/etc/loki/config/config.yaml" => {
                Err(unreadable("the flag -config.file"))
            }
            _ => Ok(()),
        }
    }
}

/// Helm reads every number as a float.
pub(super) fn parse_count(text: &str) -> Option<usize> {
    let number: f64 = text.replace('_', "").parse().ok()?;
    ((0.0..=f64::from(u32::MAX)).contains(&number) && number.fract() == 0.0).then_some(number as usize)
}
