//! A parsed configuration file. Maps each key of Loki's configuration to the position in the text where it is
//! set, or would be added.

use std::ops::Range;

use ringside_cluster::version::Version;
use ringside_engine::base::redact::redact;
use ringside_engine::base::text::format_list;

use super::startup::Startup;
use super::wrapper::{ChartRef, ConfigLocation};
use super::{product, recognise, wrapper};
use crate::helm::retired::{RETIRED_CHARTS, RetiredChart};
use crate::helm::{Topology, retired, versions};
use crate::release::documents::{Documents, SourceFile};
use crate::release::layers::{Layering, Unread};
use crate::syntax::error::MAX_BYTES;
use crate::syntax::repair::Repair;
use crate::syntax::yaml::{MapEntry, Node, NodeId, Subtree, YamlTree};
use crate::syntax::{paste, repair, terraform};
use crate::{ConfigError, ConfigFlavour, helm};

#[derive(Debug)]
pub(crate) struct ConfigFile<'a> {
    pub(crate) text: &'a str,
    pub(crate) tree: YamlTree,
    /// The byte range of `text` that was parsed as YAML.
    pub(crate) parsed_range: Range<usize>,
    /// Whether lines of prose had to be skipped to parse the text.
    pub(crate) has_prose: bool,
    /// What had to be repaired to parse the text, and in which line.
    pub(crate) repair: Option<(Repair, usize)>,
    pub(crate) startup: Startup,
    /// The mapping to examine: a whole document, or a mapping nested in a wrapper such as a ConfigMap.
    pub(crate) root: NodeId,
    pub(crate) flavour: ConfigFlavour,
    pub(crate) topology: Option<Topology>,
    /// Whether the Helm values supply Loki's configuration as a template of their own, which is not examined.
    pub(crate) has_config_template: bool,
    /// Whether the rest of the configuration is in another file.
    pub(crate) is_partial: bool,
    /// The merged values of a Helm chart. For the current chart, that is `root`.
    pub(crate) chart_values: Option<NodeId>,
    pub(crate) layering: Layering,
    pub(crate) own_config: Option<OwnConfig<'a>>,
    /// The dotted path to `root`, if it is nested in another document.
    pub(crate) root_path: String,
    /// The chart and its version, if the text names them.
    pub(crate) chart: ChartRef,
    /// The chart version for which the values are interpreted. It is guessed unless the text names it.
    pub(crate) chart_version: Version,
    /// Loki's version, if the text reveals it: in the values, or in an image or label around the configuration.
    pub(crate) loki_version: Option<(u32, u32)>,
    /// With one, `root` is Loki's configuration within the values, so that no rule names the current chart's keys.
    pub(crate) retired_chart: Option<&'static RetiredChart>,
    /// The section that the text is an excerpt of, if it is not a whole configuration.
    pub(crate) excerpt_section: Option<&'static str>,
}

/// A `loki.config` that replaces the chart's template.
#[derive(Debug)]
pub(crate) struct OwnConfig<'a> {
    pub(crate) source: &'a str,
    /// Its literal lines. `None` if they can't be read.
    pub(crate) root: Option<NodeId>,
}

impl<'a> ConfigFile<'a> {
    pub(crate) fn parse(text: &'a str) -> Result<Self, ConfigError> {
        Self::read(text, &Startup::default())
    }

    pub(crate) fn read(text: &'a str, startup: &Startup) -> Result<Self, ConfigError> {
        let start = text.trim_start();
        let starts_with =
            |prefix: &str| start.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix));
        if starts_with("<!doctype") || starts_with("<html") {
            return Err(ConfigError::Html);
        }
        if text.len() > MAX_BYTES {
            return Err(ConfigError::TooLarge { bytes: text.len() });
        }
        let clean_text = paste::strip_markup(text);
        if startup.files.len() > 1 || terraform::has_release(text) {
            return Self::parse_range(text, &clean_text, 0..text.len(), startup);
        }
        Self::parse_blocks(text, &clean_text, startup).or_else(|error| {
            match paste::strip_prose(&clean_text) {
                Some(stripped) if error.is_syntax() => Self::parse_blocks(text, &stripped, startup)
                    .map(|file| Self { has_prose: true, ..file })
                    .map_err(|_| error),
                _ => Err(error),
            }
        })
    }

    fn parse_blocks(text: &'a str, clean_text: &str, startup: &Startup) -> Result<Self, ConfigError> {
        let mut errors = Vec::new();
        for range in paste::candidate_blocks(clean_text) {
            match Self::parse_range(text, clean_text, range, startup) {
                Ok(file) => return Ok(file),
                // A block within another chart's values may be for any of its programs.
                Err(error @ ConfigError::OldChart { .. }) => return Err(error),
                Err(error) => errors.push(error),
            }
        }
        // Prefer an error from a block that is a configuration over the error that a block isn't one.
        let is_no_config =
            |error: &ConfigError| matches!(error, ConfigError::Empty | ConfigError::Other { .. });
        Err(errors.into_iter().min_by_key(is_no_config).unwrap_or(ConfigError::Empty))
    }

    fn parse_range(
        text: &'a str,
        clean_text: &str,
        range: Range<usize>,
        startup: &Startup,
    ) -> Result<Self, ConfigError> {
        let whole = [SourceFile { name: String::new(), range: range.clone() }];
        let files = if startup.files.len() > 1 { &startup.files[..] } else { &whole };
        let mut documents = Documents::parse(clean_text, files)?;
        let named_chart = startup.chart.clone().unwrap_or_else(|| ChartRef::from_text(text));
        let release = locate_release(&mut documents, clean_text, files, &named_chart)?;
        let Documents { mut tree, embedded_error, .. } = documents;

        let mut excerpt_section = None;
        let (location, layering) = match release {
            Some(release) => release,
            None if let Some(location) = wrapper::find_config(&tree) => {
                let unread = wrapper::find_layer_key(&tree, location.root).map(Unread::of_field);
                (location, Layering { unread: Vec::from_iter(unread), ..Layering::default() })
            }
            None => {
                let first = *tree.non_empty_documents().first().ok_or(ConfigError::Empty)?;
                excerpt_section = recognise::detect_excerpt_section(&tree, first);
                let error = || embedded_error.unwrap_or_else(|| unrecognised_error(&tree, first));
                let section = excerpt_section.ok_or_else(error)?;
                (
                    ConfigLocation::unwrapped(tree.wrap_in_path(first, section), ConfigFlavour::Loki),
                    Layering::default(),
                )
            }
        };
        let chart = location.chart.or(named_chart);
        let mut file = Self {
            repair: find_repair(text, clean_text, range.clone()),
            startup: startup.clone(),
            text,
            // Of Terraform, only a heredoc is YAML.
            parsed_range: if terraform::has_release(text) {
                heredoc_range(&tree, location.root, text)
            } else {
                range
            },
            tree,
            has_prose: false,
            root: location.root,
            flavour: location.flavour,
            topology: None,

            has_config_template: false,
            is_partial: excerpt_section.is_some(),
            chart_values: None,
            layering,
            own_config: None,
            root_path: location.path,
            retired_chart: chart.name.as_ref().and_then(|name| retired::find(name, chart.version)),
            chart,
            chart_version: versions::newest_chart_version(),
            loki_version: wrapper::find_loki_version(text),
            excerpt_section,
        };
        if file.flavour == ConfigFlavour::Helm {
            file.find_chart();
            if product::is_for_bitnami(file.values()) && file.chart.name.is_none() {
                return Err(ConfigError::OldChart { name: "bitnami/grafana-loki" });
            }
            match file.retired_chart {
                Some(chart) => file.read_retired_settings(chart),
                None => file.read_chart_settings(),
            }
        }
        for name in super::flags::names_in_comment(text) {
            file.startup.flags.entry(name).or_default();
        }
        file.loki_version = startup.version.or(file.loki_version);
        Ok(file)
    }

    /// Goes from the values of a wrapper chart to those of Loki's, and tells by their keys which chart that is.
    fn find_chart(&mut self) {
        // A chart that an installer names gets the values as they are, even if they were meant for another.
        let is_named = self.retired_chart.is_some() || self.chart.name.as_deref() == Some("loki");
        let section_of = |chart: &'static RetiredChart| Some((chart, self.entry_at(chart.name)?.value.node));
        if let Some((chart, section)) = RETIRED_CHARTS.into_iter().find_map(section_of) {
            self.root = section;
            self.retired_chart = Some(chart);
            self.layering.subchart = Some(chart.name.to_owned());
        } else {
            if let Some(section) = subchart_values(&self.tree, self.root) {
                self.tree.pass_globals(self.root, section);
                self.root = section;
                self.layering.subchart = Some("loki".to_owned());
            }
            let detected = product::detect_retired_chart(self.values());
            if !is_named || self.chart.version.is_none() && detected == Some(&retired::LOKI_2) {
                self.retired_chart = self.retired_chart.or(detected);
            }
        }
        self.chart_values = Some(self.root);
    }

    fn read_retired_settings(&mut self, chart: &RetiredChart) {
        self.loki_version = chart.find_loki_version(self.values());
        let own_config = if chart.sections.is_empty() { None } else { self.entry_at("loki.config") };
        let own_config =
            own_config.map(|entry| entry.value.node).filter(|id| self.tree.node(*id).is_filled());
        let settings = self.entry_at(chart.settings).map(|entry| entry.value.node);
        let sections = [own_config, settings].into_iter().flatten();
        let mut sections = sections.filter(|section| !self.tree.node(*section).entries().is_empty());
        let section = sections.next();

        // The chart merges all else into a configuration of its own.
        self.is_partial = section.is_none() || section != own_config || sections.next().is_some();
        self.root = section.unwrap_or_else(|| self.tree.push(Node::empty_map(1)));
        self.flavour = ConfigFlavour::Loki;
        self.own_config = own_config.map(|id| self.parse_own_config(id));
    }

    /// People copy the chart's template, and edit its literal lines.
    fn parse_own_config(&mut self, id: NodeId) -> OwnConfig<'a> {
        let node = self.tree.node(id).clone();
        let source = self.text.get(node.span.clone()).unwrap_or_default();
        let range = wrapper::block_range(&node, self.text);
        let copy = self.tree.push(node);
        if let Some(range) = range {
            let had_branches = self.tree.has_template_branches;
            // What doesn't parse stays a text.
            let _ = self.tree.graft(copy, self.text, range);
            self.tree.has_template_branches = had_branches;
        }
        OwnConfig { source, root: self.tree.node(copy).is_map().then_some(copy) }
    }

    /// Whether the values began as a copy of the chart's own values.yaml.
    pub(crate) fn is_copy_of_defaults(&self) -> bool {
        !self.has_config_template && self.tree.text_at(self.root, "loki.config").is_some()
    }

    /// Whether this configures a program that sends logs to Loki.
    pub(crate) fn is_for_client(&self) -> bool {
        let has_any = |keys: &[&str]| keys.iter().any(|key| self.entry_at(key).is_some());
        self.flavour == ConfigFlavour::Loki
            && has_any(&["scrape_configs", "clients", "integrations", "logs", "metrics"])
            && !has_any(&["schema_config", "common", "ingester", "memberlist"])
    }

    fn read_chart_settings(&mut self) {
        let config = self.values().node_at("loki.config");
        let source =
            config.filter(|node| node.text().is_some()).and_then(|node| self.text.get(node.span.clone()));
        let is_copy_of_defaults = source.is_some_and(is_charts_own_template);
        self.has_config_template = source.is_some() && !is_copy_of_defaults;
        let literal = self
            .entry_at("loki.config")
            .map(|entry| entry.value.node)
            .filter(|id| self.tree.node(*id).is_map());
        if self.has_config_template || literal.is_some() {
            self.own_config = Some(OwnConfig { source: "", root: literal });
        }
        if let Some(version) = self.startup.chart_version {
            self.chart = self.chart.clone().or(ChartRef::default().with_version(version));
        }
        let version = self.chart.version.or_else(|| self.list_fitting_charts().pop());
        self.set_chart_version(version.unwrap_or(self.chart_version));
    }

    /// Whether this is the output of `/config`. It comes from a running process, so its keys and values are valid.
    pub(crate) fn is_dump(&self) -> bool {
        /// The chart writes as many top-level sections, but no `target`.
        const MIN_SECTIONS: usize = 20;

        self.tree.node(self.root).entries().len() >= MIN_SECTIONS
            && self.entry_at("target").is_some()
            && self.flavour != ConfigFlavour::Helm
    }

    /// Reinterprets the values for the given chart version.
    pub(crate) fn set_chart_version(&mut self, chart_version: Version) {
        let bundled_loki = self.chart.version.and_then(versions::bundled_loki_version);
        let mut topology =
            helm::topology_in_mode(self.values(), chart_version, self.mode_name(chart_version), bundled_loki);
        self.loki_version = topology.version;
        topology.updates.is_named = self.chart.version.is_some();
        (self.chart_version, self.topology) = (chart_version, Some(topology));
    }

    /// Whether Loki is known to be older than `version`.
    pub(crate) fn predates(&self, version: (u32, u32)) -> bool {
        self.loki_version.is_some_and(|own| own < version)
    }

    /// Returns the entry at a dotted path below `root`.
    pub(crate) fn entry_at(&self, path: &str) -> Option<&MapEntry> {
        self.values().entry_at(path)
    }

    /// The YAML below `root`: the Helm values, or Loki's configuration.
    pub(crate) fn values(&self) -> Subtree<'_> {
        Subtree { tree: &self.tree, root: self.root }
    }

    /// Returns the entry that sets a key of Loki's configuration to a non-null value.
    pub(crate) fn explicit_entry(&self, key: &str) -> Option<&MapEntry> {
        self.section_entries(key).into_iter().find(|entry| !self.tree.node(entry.value.node).is_null())
    }

    /// The value that the text gives a key of Loki's configuration, unless it is null.
    pub(crate) fn explicit_node(&self, key: &str) -> Option<&Node> {
        Some(self.tree.node(self.explicit_entry(key)?.value.node))
    }

    /// The dotted path in the text at which a key of Loki's configuration is set, or would be added.
    pub(crate) fn path_for_key(&self, key: &str) -> String {
        if self.flavour != ConfigFlavour::Helm {
            return key.to_owned();
        }
        let mut paths = helm::candidate_paths(self.values(), key);
        paths.retain(|path| self.entry_at(path).is_some() || !is_ignored(path, self.chart_version));
        let section = format!("loki.structuredConfig.{}", key.split('.').next().unwrap_or(key));
        let new_path = if self.entry_at(&section).is_some() { paths.first() } else { paths.last() };
        paths.iter().find(|path| self.entry_at(path).is_some()).or(new_path).cloned().unwrap_or_default()
    }

    /// Returns the entries that hold a section of Loki's configuration. The chart splits some sections over
    /// two paths.
    pub(crate) fn section_entries(&self, path: &str) -> Vec<&MapEntry> {
        if self.flavour != ConfigFlavour::Helm {
            return self.entry_at(path).into_iter().collect();
        }
        let mut paths = helm::candidate_paths(self.values(), path);
        if let Some(version) = self.chart.version {
            paths.retain(|path| !is_ignored(path, version));
        }
        paths.iter().filter_map(|path| self.entry_at(path)).collect()
    }
}

fn is_ignored(path: &str, chart: Version) -> bool {
    versions::first_ignored_value(chart, |value| path.split('.').take(2).eq(value.split('.'))).is_some()
}

fn find_repair(text: &str, clean_text: &str, range: Range<usize>) -> Option<(Repair, usize)> {
    let first_line = text.get(..range.start)?.lines().count() + 1;
    let (repair, index) = repair::find(text.get(range.clone())?, clean_text.get(range)?)?;
    Some((repair, first_line + index))
}

/// Whether `loki.config` is the chart's default, as in a copy of its values.yaml. That template passes the
/// other values on, and has no settings of its own for the ingesters' ring.
fn is_charts_own_template(source: &str) -> bool {
    const RING_SETTINGS: [&str; 6] =
        ["replication_factor", "kvstore", "lifecycler", "ring:", "wal:", "cluster_label:"];
    source.contains(".Values.loki.commonConfig") && !RING_SETTINGS.iter().any(|key| source.contains(key))
}

/// The chart's values, if those at `root` are for a parent chart.
fn subchart_values(tree: &YamlTree, root: NodeId) -> Option<NodeId> {
    let nested = tree.own_entry(root, "loki")?.value.node;
    let has_any = |map, keys: &[&str]| keys.iter().any(|key| tree.own_entry(map, key).is_some());
    // Beside other sections of the chart, a `deploymentMode` under `loki` is only misplaced.
    let is_chart_values = has_any(root, &["singleBinary", "write", "read", "backend"]);
    let has_mode = has_any(nested, &["deploymentMode", "singleBinary"]) && !is_chart_values;
    (has_mode || has_any(nested, &["loki"])).then_some(nested)
}

/// Merges the layers of values. `None` if the text has neither plain values nor an installer of Loki's chart.
fn locate_release(
    documents: &mut Documents,
    text: &str,
    files: &[SourceFile],
    named_chart: &ChartRef,
) -> Result<Option<(ConfigLocation, Layering)>, ConfigError> {
    if files.len() == 1 {
        let tree = &documents.tree;
        let first = documents.first_values();
        // Values for these charts may have no key that gives them away.
        let is_retired =
            named_chart.name.as_ref().is_some_and(|name| retired::find(name, named_chart.version).is_some());
        let is_values = |tree: &YamlTree, root| {
            recognise::is_chart_values(tree, root)
                || is_retired && recognise::detect_flavour(tree, root).is_none()
        };
        if !documents.has_installer() && !first.is_some_and(|root| is_values(tree, root)) {
            if terraform::has_release(text) {
                return Err(ConfigError::Other {
                    found: "no helm_release in it names Loki’s chart".into()
                });
            }
            return Ok(None);
        }
        documents.retain_values(is_values);
    }

    let merged = documents.merge(text, &files.iter().map(|file| &*file.name).collect::<Vec<_>>());
    let has_defaults =
        merged.chart.name.as_ref().is_some_and(|name| retired::find(name, merged.chart.version).is_some());
    let root = match (merged.root, merged.layering.unread.first()) {
        (_, Some(_)) if let Some(error) = documents.embedded_error.take() => return Err(error),
        (Some(root), _) => root,
        (None, Some(unread)) => {
            return Err(ConfigError::Named { path: unread.name.clone(), line: unread.line.unwrap_or(1) });
        }
        (None, None) if has_defaults || terraform::has_release(text) => {
            documents.tree.push(Node::empty_map(1))
        }
        (None, None) => return Ok(None),
    };
    let path = if terraform::has_release(text) { String::new() } else { merged.place.to_owned() };
    Ok(Some((
        ConfigLocation { root, flavour: ConfigFlavour::Helm, path, chart: merged.chart },
        merged.layering,
    )))
}

fn heredoc_range(tree: &YamlTree, root: NodeId, text: &str) -> Range<usize> {
    let span = &tree.node(root).span;
    let blocks = if span.is_empty() { Vec::new() } else { paste::candidate_blocks(text) };
    blocks.into_iter().find(|block| block.start > 0 && block.contains(&span.start)).unwrap_or_default()
}

fn unrecognised_error(tree: &YamlTree, root: NodeId) -> ConfigError {
    const MAX_LISTED_KEYS: usize = 5;
    let node = tree.node(root);
    let kind = tree.own_text(root, "kind");
    if let (Some(kind), Some(_)) = (kind, tree.own_entry(root, "apiVersion")) {
        return ConfigError::Wrapped { kind: redact(kind).chars().take(40).collect() };
    }
    let listed = node.entries().iter().take(MAX_LISTED_KEYS);
    let names: Vec<String> = listed.map(|entry| redact(&entry.key).chars().take(30).collect()).collect();
    let key_description = match node.entries().len() {
        0 => "it has no keys".to_owned(),
        1 => format!("its only top-level key is {}", format_list(&names)),
        count if count > MAX_LISTED_KEYS => format!("its first top-level keys are {}", format_list(&names)),
        _ => format!("its top-level keys are {}", format_list(&names)),
    };
    ConfigError::Other { found: key_description }
}
