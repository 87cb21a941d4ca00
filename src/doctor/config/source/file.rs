//! A parsed configuration file. Maps each key of Loki's configuration to the position in the text where it is
//! set, or would be added.

use std::collections::BTreeSet;
use std::ops::Range;

use super::product::{CHART_BEFORE_V3, LEGACY_CHARTS};
use super::startup::Startup;
use super::wrapper::{ChartRef, ConfigLocation};
use super::{layers, product, recognise, wrapper};
use crate::base::redact::redact;
use crate::base::text::format_list;
use crate::cluster::version::Version;
use crate::doctor::config::helm::{Topology, versions};
use crate::doctor::config::syntax::error::MAX_BYTES;
use crate::doctor::config::syntax::paste;
use crate::doctor::config::syntax::repair::{self, Repair};
use crate::doctor::config::syntax::yaml::{MapEntry, Node, NodeId, Subtree, YamlTree};
use crate::doctor::config::{ConfigError, ConfigFlavour, helm};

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
    /// The names of the command-line flags that the process gets. Each overrides the key of the same name.
    pub(crate) flags: BTreeSet<String>,
    /// Whether the Helm values supply Loki's configuration as a template of their own, which is not examined.
    pub(crate) has_config_template: bool,
    /// Whether the rest of the configuration is in another file.
    pub(crate) is_partial: bool,
    /// The list of Argo CD's `parameters`, if they were merged into the values.
    pub(crate) applied_parameters: Option<NodeId>,
    /// The dotted path to `root`, if it is nested in another document.
    pub(crate) root_path: String,
    /// The chart and its version, if the text names them.
    pub(crate) chart: ChartRef,
    /// The chart version for which the values are interpreted. It is guessed unless the text names it.
    pub(crate) chart_version: Version,
    /// Loki's version, if the text reveals it: in the values, or in an image or label around the configuration.
    pub(crate) loki_version: Option<(u32, u32)>,
    /// The legacy chart that the values are for, if any. Only Loki's configuration in such values is
    /// examined.
    pub(crate) legacy_chart: Option<&'static str>,
    /// The section that the text is an excerpt of, if it is not a whole configuration.
    pub(crate) excerpt_section: Option<&'static str>,
}

impl<'a> ConfigFile<'a> {
    pub(crate) fn parse(text: &'a str) -> Result<Self, ConfigError> {
        let start = text.trim_start_matches('\u{feff}').trim_start();
        let starts_with =
            |prefix: &str| start.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix));
        if starts_with("<!doctype") || starts_with("<html") {
            return Err(ConfigError::Html);
        }
        if text.len() > MAX_BYTES {
            return Err(ConfigError::TooLarge { bytes: text.len() });
        }
        let clean_text = paste::strip_markup(text);
        Self::parse_blocks(text, &clean_text).or_else(|error| match paste::strip_prose(&clean_text) {
            Some(stripped) if error.is_syntax() => Self::parse_blocks(text, &stripped)
                .map(|file| Self { has_prose: true, ..file })
                .map_err(|_| error),
            _ => Err(error),
        })
    }

    fn parse_blocks(text: &'a str, clean_text: &str) -> Result<Self, ConfigError> {
        let mut errors = Vec::new();
        for range in paste::candidate_blocks(clean_text) {
            match Self::parse_range(text, clean_text, range) {
                Ok(file) => return Ok(file),
                Err(error) => errors.push(error),
            }
        }
        // Prefer an error from a block that is a configuration over the error that a block isn't one.
        let is_no_config =
            |error: &ConfigError| matches!(error, ConfigError::Empty | ConfigError::Other { .. });
        Err(errors.into_iter().min_by_key(is_no_config).unwrap_or(ConfigError::Empty))
    }

    fn parse_range(text: &'a str, clean_text: &str, range: Range<usize>) -> Result<Self, ConfigError> {
        let mut tree = YamlTree::parse(clean_text, range.clone())?;
        let first_document = *tree.non_empty_documents().first().ok_or(ConfigError::Empty)?;
        let embedded_error = wrapper::expand_embedded_yaml(&mut tree, clean_text);
        let mut excerpt_section = None;
        let location = wrapper::find_config(&tree).or_else(|| {
            excerpt_section = recognise::detect_excerpt_section(&tree, first_document);
            let root = tree.wrap_in_path(first_document, excerpt_section?);
            Some(ConfigLocation::unwrapped(root, ConfigFlavour::Loki))
        });
        let Some(ConfigLocation { mut root, mut flavour, path, mut chart }) = location else {
            return Err(embedded_error.unwrap_or_else(|| unrecognised_error(&tree, first_document)));
        };
        let chart_from_text =
            ChartRef::from_oci_repository(&tree).unwrap_or_else(|| ChartRef::from_text(text));
        chart.name = chart.name.or(chart_from_text.name);
        chart.version = chart.version.or(chart_from_text.version);
        let has_top_key = |key| tree.own_entry(first_document, key).is_some();
        let is_chart_before_v3 = path == "config" && (has_top_key("persistence") || has_top_key("image"));
        let named_legacy_chart = LEGACY_CHARTS.into_iter().find(|name| chart.name.as_deref() == Some(*name));
        let mut legacy_chart = if is_chart_before_v3 { Some(CHART_BEFORE_V3) } else { named_legacy_chart };
        let mut applied_parameters = None;
        if flavour == ConfigFlavour::Helm {
            layers::merge_documents(&mut tree, root);
            applied_parameters = layers::apply_parameters(&mut tree, root);
            root = subchart_values(&tree, root).unwrap_or(root);
            legacy_chart = legacy_chart.or_else(|| product::detect_legacy_chart(&tree, root));
            if let Some(name) = legacy_chart {
                root = config_in_legacy_values(&tree, root).ok_or(ConfigError::OldChart { name })?;
                flavour = ConfigFlavour::Loki;
            }
        }
        // These charts merge the settings into a configuration of their own.
        let is_merged =
            legacy_chart.is_some_and(|name| name != "loki-distributed" || tree.get(root, "server").is_none());
        let mut file = Self {
            repair: find_repair(text, clean_text, range.clone()),
            startup: Startup::default(),
            text,
            tree,
            parsed_range: range,
            has_prose: false,
            root,
            flavour,
            topology: None,
            flags: super::flags::names_in_comment(text),
            has_config_template: false,
            is_partial: excerpt_section.is_some() || is_merged,
            applied_parameters,
            root_path: path,
            chart,
            chart_version: versions::newest_chart_version(),
            loki_version: wrapper::find_loki_version(text),
            legacy_chart,
            excerpt_section,
        };
        if flavour == ConfigFlavour::Helm {
            file.read_chart_settings();
        }
        Ok(file)
    }

    pub(crate) fn started_with(self, startup: &Startup) -> Self {
        Self { loki_version: startup.version.or(self.loki_version), startup: startup.clone(), ..self }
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
        let guess = || helm::guess_chart_version(self.values(), is_copy_of_defaults);
        self.set_chart_version(self.chart.version.unwrap_or_else(guess));
        self.flags = helm::extra_arg_names(self.values());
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
        let mut topology = helm::compute_topology(self.values(), chart_version);
        topology.version = topology.version.or_else(|| versions::bundled_loki_version(self.chart.version?));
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
        let paths = helm::candidate_paths(self.values(), key);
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
        helm::candidate_paths(self.values(), path).iter().filter_map(|path| self.entry_at(path)).collect()
    }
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

fn config_in_legacy_values(tree: &YamlTree, root: NodeId) -> Option<NodeId> {
    let paths = ["loki.config", "config", "loki.structuredConfig"];
    let entries = paths.iter().filter_map(|path| tree.find(root, path));
    entries.map(|entry| entry.value.node).find(|node| recognise::detect_flavour(tree, *node).is_some())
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
