//! What reaches Loki's processes: their flags, the keys of their configuration, and what a chart adds to those.

use ringside_cluster::facts::{Mode, Reason};

use super::lookup::{Deployer, Entry, Launch, Located, Read, Reader, unreadable};
use crate::helm::versions;
use crate::source::file::ConfigFile;
use crate::source::flags::{Flag, scan_command};
use crate::source::shared_flags::{Process, SharedFlags, share};
use crate::syntax::yaml::Node;
use crate::value::is_unknown;
use crate::{helm, keys};

/// What sets one of Loki's settings.
pub(super) enum Given<'a> {
    Flag(Located<&'a [String]>),
    Key(&'a Node),
    Chart(&'static str),
    Nothing,
}

pub(super) fn read_with<T>(
    file: &ConfigFile<'_>,
    deployer: Deployer,
    mode: Mode,
    read: impl FnOnce(Reader<'_>) -> T,
) -> T {
    let reader = Reader { file, deployer, mode, launch: &Launch::default() };
    read(Reader { launch: &reader.read_launch(), ..reader })
}

impl<'a> Reader<'a> {
    fn read_launch(self) -> Launch {
        if self.deployer == Deployer::Other {
            return Launch { flags: self.file.startup.flags.clone(), hidden_by: None };
        }

        let mut launch = Launch::default();
        match self.extra_flags() {
            Ok(flags) => {
                launch.flags = flags;
                launch.hidden_by = Reader { launch: &launch, ..self }.check_config_is_in_values().err();
            }
            Err(reason) => launch.hidden_by = Some(reason),
        }
        launch
    }

    fn extra_flags(self) -> Result<SharedFlags, Reason> {
        let (target, others): (_, &[_]) = match self.mode {
            Mode::SingleBinary => ("all", &[]),
            Mode::SimpleScalable => ("write", &["read", "backend"]),
            Mode::Distributed => (
                "ingester",
                &[
                    "distributor",
                    "querier",
                    "queryFrontend",
                    "queryScheduler",
                    "indexGateway",
                    "compactor",
                    "ruler",
                ],
            ),
        };

        let mut processes =
            vec![Process { target: target.to_owned(), flags: self.flags_of(&self.pod_key(""))? }];
        for component in others.iter().filter_map(|name| versions::find_component(name)) {
            let flags = self.flags_of(&format!("{}.", component.name))?;
            processes.push(Process { target: component.target.name().to_owned(), flags });
        }
        Ok(share(&processes))
    }

    pub(super) fn flags_of(self, pods: &str) -> Result<Vec<Flag>, Reason> {
        const VARIABLE: &str = "$";

        let arguments = self.list_for(pods, "extraArgs")?.into_iter().map(|id| self.node(id));
        let words = arguments.filter_map(|node| {
            let text = node.text()?;
            let word = match text.split_once('=') {
                _ if !is_unknown(node) => text.to_owned(),
                Some((flag, _)) => format!("{flag}={VARIABLE}"),
                None => VARIABLE.to_owned(),
            };
            Some((word, node.line))
        });
        let mut flags = scan_command(words.collect::<Vec<_>>().iter().map(|(word, line)| (&**word, *line)));

        // The oldest charts take a mapping.
        if let Entry::Found(map) = self.entry(&format!("{pods}extraArgs"))? {
            flags.extend(self.node(map).entries().iter().map(|entry| Flag {
                name: entry.key.clone(),
                value: self.node(entry.value.node).literal().unwrap_or(VARIABLE).to_owned(),
                line: entry.line,
            }));
        }
        Ok(flags)
    }

    fn flag_values(self, name: &str) -> Result<Option<Located<&'a [String]>>, Reason> {
        let Some(flag) = self.launch.flags.get(name) else { return Ok(None) };
        let value = flag.values.as_deref().ok_or_else(|| Reason::Key(format!("the flag -{name}")))?;
        Ok(Some(Located { value, line: flag.line }))
    }

    pub(super) fn flag(self, name: &str) -> Result<Option<Located<String>>, Reason> {
        Ok(self.flag_values(name)?.and_then(last_value))
    }

    pub(super) fn given(self, key: &str) -> Result<Given<'a>, Reason> {
        if !self.launch.flags.is_empty()
            && let Some(values) = self.flag_values(&keys::flag_name(key))?
        {
            return Ok(Given::Flag(values));
        }

        let of_chart = match (self.setting_entry(key)?, self.deployer) {
            (Entry::Found(id), _) => return Ok(Given::Key(self.node(id))),
            (Entry::Removed(_), _) | (_, Deployer::Other) => None,
            (Entry::Missing, Deployer::Chart(version)) => versions::config_default(version, key),
            (Entry::Missing, Deployer::Retired(chart, _)) => {
                chart.defaults.iter().find(|(other, _)| *other == key).map(|(_, value)| *value)
            }
        };
        Ok(of_chart.map_or(Given::Nothing, Given::Chart))
    }

    /// For a setting that Loki doesn't derive from those of its rings. `None` if its default applies.
    pub(super) fn setting(self, key: &str) -> Result<Option<Located<String>>, Reason> {
        Ok(match self.given(key)? {
            Given::Flag(values) => last_value(values),
            Given::Key(node) => Some(Located {
                value: node.text().ok_or_else(|| unreadable(key))?.to_owned(),
                line: Some(node.line),
            }),
            Given::Chart(value) => Some(Located::default(value.to_owned())),
            Given::Nothing => None,
        })
    }

    pub(super) fn parsed_setting<T>(self, key: &str, parse: fn(&str) -> Option<T>, default: T) -> Read<T> {
        let Some(text) = self.setting(key)? else { return Ok(Located::default(default)) };
        Ok(text.with(parse(&text.value).ok_or_else(|| unreadable(key))?))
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
        if let Some(reason) = &self.launch.hidden_by {
            return Err(reason.clone());
        }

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
            // The chart writes its own list below that one.
            (_, Some(path)) if path == "loki.extraMemberlistConfig" && rest == "join_members" => {
                Ok(Entry::Missing)
            }
            (_, Some(path)) => match self.entry(format!("{path}.{rest}").trim_end_matches('.'))? {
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
                    "memberlist" if self.is_set("loki.memberlistConfig") => "memberlistConfig",
                    "memberlist" => "extraMemberlistConfig",
                    "auth_enabled" => section,
                    _ => helm::section_name(section)?,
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

fn last_value(values: Located<&[String]>) -> Option<Located<String>> {
    Some(values.with(values.value.last()?.clone()))
}
