//! Looks up a chart's values for one chart, and remembers where each came from.

use ringside_cluster::facts::{Fact, Mode, Reason};
use ringside_cluster::version::Version;
use ringside_engine::base::numbers::parse_number;

use crate::helm::retired::RetiredChart;

use crate::source::file::ConfigFile;
use crate::source::shared_flags::SharedFlags;
use crate::syntax::yaml::{Node, NodeId};
use crate::value::{is_unknown, parse_bool};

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
    pub(super) launch: &'a Launch,
}

/// What every lookup of one of Loki's settings needs.
#[derive(Default)]
pub(super) struct Launch {
    pub(super) flags: SharedFlags,
    /// Why Loki's configuration or its flags aren't in the values.
    pub(super) hidden_by: Option<Reason>,
}

/// A value, with its line unless it is a default.
#[derive(Clone, Copy)]
pub(crate) struct Located<T> {
    pub(crate) value: T,
    pub(crate) line: Option<usize>,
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
        self.list_for(&self.pod_key(""), key)
    }

    /// The same for the pods whose keys begin with `pods`.
    pub(super) fn list_for(self, pods: &str, key: &str) -> Result<Vec<NodeId>, Reason> {
        let shared: &[&str] = if self.has_shared_template() {
            &["global", "defaults"]
        } else if self.mode != Mode::SingleBinary && self.is_chart_since(GLOBAL_LISTS_SINCE) {
            &["global"]
        } else {
            &[]
        };
        let mut items = Vec::new();
        let present = shared.iter().filter(|section| !matches!(self.entry(section), Ok(Entry::Missing)));
        for path in present.map(|section| format!("{section}.{key}")).chain([[pods, key].concat()]) {
            if let Entry::Found(list) = self.entry(&path)? {
                items.extend(self.node(list).items().iter().map(|item| item.node));
            }
        }
        Ok(items)
    }
}

/// Helm reads every number as a float.
pub(super) fn parse_count(text: &str) -> Option<usize> {
    let number = parse_number(&text.replace('_', ""))?;
    ((0.0..=f64::from(u32::MAX)).contains(&number) && number.fract() == 0.0).then_some(number as usize)
}
