//! Finds where in a pasted text each key of Loki's configuration is, or would be.

use std::collections::BTreeSet;
use std::ops::Range;

use super::wrapper::{Chart, Found};
use super::{product, recognise, wrapper};
use crate::base::redact::redact;
use crate::base::text::list;
use crate::doctor::config::helm::versions::Release;
use crate::doctor::config::helm::{Topology, versions};
use crate::doctor::config::syntax::error::MAX_BYTES;
use crate::doctor::config::syntax::paste;
use crate::doctor::config::syntax::yaml::{Entry, NodeId, Tree, Values};
use crate::doctor::config::{ConfigError, Flavour, helm};

#[derive(Debug)]
pub(crate) struct File<'a> {
    pub(crate) text: &'a str,
    pub(crate) tree: Tree,
    /// The bytes of the text that were parsed as YAML.
    pub(crate) parsed: Range<usize>,
    /// Whether lines of prose were skipped in order to parse it.
    pub(crate) has_prose: bool,
    /// The mapping to examine: a document, or what it is wrapped in.
    pub(crate) root: NodeId,
    pub(crate) flavour: Flavour,
    pub(crate) topology: Option<Topology>,
    /// Command-line flags in the values. Each overrides the key with its name.
    pub(crate) flags: BTreeSet<String>,
    /// Whether the values have Loki's configuration as a template, which is not examined.
    pub(crate) has_own_text: bool,
    /// Whether the rest of the configuration is in another file.
    pub(crate) is_partial: bool,
    /// Number of other documents.
    pub(crate) other_documents: usize,
    /// The keys that lead to the mapping, if it is inside another document.
    pub(crate) place: String,
    /// The chart and its release, if the text names them.
    pub(crate) chart: Chart,
    /// The release of the chart whose values these are, named or guessed.
    pub(crate) release: Release,
    /// Loki's version in an image or a label beside the configuration.
    version: Option<(u32, u32)>,
    /// The old chart whose values these are. Only Loki's configuration among them is examined.
    pub(crate) old_chart: Option<&'static str>,
    /// The section that the text is a part of, if it is not a whole configuration.
    pub(crate) section: Option<&'static str>,
}

impl<'a> File<'a> {
    pub(crate) fn read(text: &'a str) -> Result<Self, ConfigError> {
        let start = text.trim_start_matches('\u{feff}').trim_start();
        let is_page =
            |mark: &str| start.get(..mark.len()).is_some_and(|start| start.eq_ignore_ascii_case(mark));
        if is_page("<!doctype") || is_page("<html") {
            return Err(ConfigError::Html);
        }
        if text.len() > MAX_BYTES {
            return Err(ConfigError::TooLarge { bytes: text.len() });
        }
        let clean = paste::cleaned(text);
        Self::blocks(text, &clean).or_else(|error| match paste::without_sentences(&clean) {
            Some(bare) if error.is_syntax() => {
                Self::blocks(text, &bare).map(|file| Self { has_prose: true, ..file }).map_err(|_| error)
            }
            _ => Err(error),
        })
    }

    fn blocks(text: &'a str, clean: &str) -> Result<Self, ConfigError> {
        let mut why = None;
        for (part, above) in paste::blocks(clean) {
            match Self::part(text, clean, part, above) {
                Ok(file) => return Ok(file),
                // A configuration with a mistake matters more than a block that is not a configuration.
                Err(error @ (ConfigError::Other { .. } | ConfigError::Empty)) => {
                    why.get_or_insert(error);
                }
                Err(error) if why.as_ref().is_none_or(ConfigError::is_elsewhere) => why = Some(error),
                Err(_) => {}
            }
        }
        Err(why.unwrap_or(ConfigError::Empty))
    }

    fn part(text: &'a str, clean: &str, part: Range<usize>, above: usize) -> Result<Self, ConfigError> {
        let mut tree = Tree::parse(clean, part.clone(), above)?;
        let documents = |tree: &Tree| {
            let is_something = |root: &NodeId| !tree.node(*root).is_null();
            Vec::from_iter(tree.documents.iter().copied().filter(is_something))
        };
        let Some(&first) = documents(&tree).first() else { return Err(ConfigError::Empty) };
        let mistake = wrapper::unfold(&mut tree, clean);
        let mut section = None;
        let found = wrapper::find(&tree).or_else(|| {
            section = recognise::section(&tree, first);
            let root = tree.under(first, section?);
            Some(Found { root, flavour: Flavour::Loki, path: String::new(), chart: Chart::default() })
        });
        let Some(Found { mut root, mut flavour, path, mut chart }) = found else {
            return Err(mistake.unwrap_or_else(|| unknown(&tree, first)));
        };
        let named = Chart::in_text(text);
        chart = Chart { name: chart.name.or(named.name), version: chart.version.or(named.version) };
        let is_first =
            path == "config" && tree.own(first, "persistence").or(tree.own(first, "image")).is_some();
        let mut old_chart = if is_first { Some(product::BEFORE_3) } else { chart.old() };
        if let (Flavour::Helm, Some(entry)) = (flavour, tree.own(root, "loki")) {
            let within = entry.value.node;
            let is_parents = ["loki", "deploymentMode", "singleBinary"];
            if is_parents.iter().any(|key| tree.own(within, key).is_some()) {
                root = within;
            }
        }
        if flavour == Flavour::Helm {
            old_chart = old_chart.or_else(|| product::old_chart(&tree, root));
        }
        if let (Some(name), Flavour::Helm) = (old_chart, flavour) {
            let own = ["loki.config", "config", "loki.structuredConfig"];
            let own = own.iter().filter_map(|path| tree.find(root, &path.split('.').collect::<Vec<_>>()));
            let own =
                own.map(|entry| entry.value.node).find(|node| recognise::flavour(&tree, *node).is_some());
            (root, flavour) = (own.ok_or(ConfigError::OldChart { name })?, Flavour::Loki);
        }
        let other_documents = documents(&tree).len() - 1;
        let mut file = Self {
            text,
            tree,
            parsed: part,
            has_prose: false,
            root,
            flavour,
            topology: None,
            flags: BTreeSet::new(),
            has_own_text: false,
            is_partial: section.is_some(),
            other_documents,
            place: path,
            chart,
            release: versions::newest(),
            version: wrapper::loki(text),
            old_chart,
            section,
        };
        if flavour == Flavour::Helm {
            file.read_as(file.chart.version.unwrap_or_else(|| helm::guessed_release(file.values())));
            file.flags = helm::flags(file.values());
            file.has_own_text =
                file.at("loki.config").is_some_and(|entry| file.tree.node(entry.value.node).text().is_some());
        }
        Ok(file)
    }

    /// Reads the values as those of this release of the chart.
    pub(crate) fn read_as(&mut self, release: Release) {
        let mut topology = helm::topology(self.values(), release);
        topology.version = topology.version.or_else(|| versions::loki(self.chart.version?));
        topology.updates.is_named = self.chart.version.is_some();
        (self.release, self.topology) = (release, Some(topology));
    }

    /// Loki's version, if the text has it: in the values, or in the image or the labels of what is around them.
    pub(crate) fn loki(&self) -> Option<(u32, u32)> {
        match &self.topology {
            Some(topology) => topology.version,
            None => self.version,
        }
    }

    /// The entry at a path, starting from the examined root.
    pub(crate) fn at(&self, path: &str) -> Option<&Entry> {
        self.values().at(path)
    }

    pub(crate) fn values(&self) -> Values<'_> {
        Values { tree: &self.tree, root: self.root }
    }

    /// The entry that sets a key of Loki's configuration.
    pub(crate) fn given(&self, key: &str) -> Option<&Entry> {
        let says = |entry: &&Entry| !self.tree.node(entry.value.node).is_null();
        match self.flavour {
            Flavour::Loki | Flavour::Sibling(_) => self.at(key).filter(says),
            Flavour::Helm => {
                helm::places(self.values(), key).iter().find_map(|path| self.at(path).filter(says))
            }
        }
    }

    /// The path at which to set a key of Loki's configuration.
    pub(crate) fn place(&self, key: &str) -> String {
        match self.flavour {
            Flavour::Loki | Flavour::Sibling(_) => key.to_owned(),
            Flavour::Helm => {
                let places = helm::places(self.values(), key);
                let given = places.iter().find(|path| self.at(path).is_some());
                given.cloned().unwrap_or_else(|| helm::place(self.values(), key))
            }
        }
    }

    /// Where a section of Loki's configuration is in the text. The chart spreads some over two places.
    pub(crate) fn sections(&self, path: &str) -> Vec<&Entry> {
        let paths = match self.flavour {
            Flavour::Loki | Flavour::Sibling(_) => vec![path.to_owned()],
            Flavour::Helm => helm::places(self.values(), path),
        };
        paths.iter().filter_map(|path| self.at(path)).collect()
    }
}

fn unknown(tree: &Tree, root: NodeId) -> ConfigError {
    const SHOWN: usize = 5;
    let node = tree.node(root);
    let kind = tree.own(root, "kind").and_then(|entry| tree.node(entry.value.node).text());
    if let (Some(kind), Some(_)) = (kind, tree.own(root, "apiVersion")) {
        return ConfigError::Wrapped { kind: redact(kind).chars().take(40).collect() };
    }
    let names = node
        .entries()
        .iter()
        .take(SHOWN)
        .map(|entry| redact(&entry.key).chars().take(30).collect::<String>());
    let names = names.collect::<Vec<_>>();
    let found = match node.entries().len() {
        0 => "it has no keys".to_owned(),
        1 => format!("its only top-level key is {}", list(&names)),
        count if count > SHOWN => format!("its first top-level keys are {}", list(&names)),
        _ => format!("its top-level keys are {}", list(&names)),
    };
    ConfigError::Other { found }
}
