//! Finds out when a text is not all that Helm gets, so that the cluster can't be derived from it.

use ringside_cluster::version::Version;

use super::file::ConfigFile;
use crate::helm::constraint::VersionRange;
use crate::helm::retired::RETIRED_CHARTS;
use crate::helm::versions;
use crate::syntax::yaml::Node;
use crate::value::parse_bool;
use crate::{ConfigError, ConfigFlavour, helm};

/// Why a text doesn't describe the whole cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BlindSpot {
    /// The text is for another chart, or for the Loki Operator.
    OtherChart,
    /// The text names a chart or a version, but has no values.
    NoValues,
    /// This key of the wrapper brings in more values.
    NamedLayer(&'static str),
    /// The chart refuses these values on their own, so a running cluster has more.
    Overlay,
    /// A template decides which lines apply.
    Template,
}

impl BlindSpot {
    /// The reason why `text` couldn't be examined, if it is a valid way to deploy Loki and not a mistake.
    pub fn of_unreadable(text: &str, error: &ConfigError) -> Option<Self> {
        let has_line = |starts: &[&str]| {
            text.lines()
                .any(|line| starts.iter().any(|start| line.trim_start_matches([' ', '-']).starts_with(start)))
        };
        let is_about_loki = text.to_lowercase().contains("loki");
        let is_other_chart =
            text.contains("LokiStack") || RETIRED_CHARTS.iter().any(|chart| text.contains(chart.name));
        let names_chart = match error {
            ConfigError::OldChart { .. } => return Some(Self::OtherChart),
            ConfigError::Wrapped { .. } => true,
            ConfigError::Other { .. } | ConfigError::Named { .. } => has_line(&[
                "dependencies:",
                "chart:",
                "chartRef:",
                "helm:",
                "helmCharts:",
                "resource \"helm_release\"",
            ]),
            _ if !error.is_syntax() => return None,
            _ if has_line(&["resource \"helm_release\""]) => true,
            _ => return has_line(&["{{", "{%", "%{"]).then_some(Self::Template),
        };
        let blind_spot = if is_other_chart { Self::OtherChart } else { Self::NoValues };
        (names_chart && is_about_loki).then_some(blind_spot)
    }
}

/// The values in a text, for questions that a `ConfigReport` doesn't answer.
pub struct ChartValues<'a>(pub(super) ConfigFile<'a>);

impl<'a> ChartValues<'a> {
    /// The `name` of each item in the list at `path`.
    pub fn names_at(&self, path: &str) -> std::collections::BTreeSet<&str> {
        self.0
            .tree
            .items_at(self.0.root, path)
            .filter_map(|item| self.0.tree.own_text(item, "name"))
            .collect()
    }

    /// The scalars in the list at `path`.
    pub fn texts_at(&self, path: &str) -> Vec<&str> {
        self.0.tree.texts_at(self.0.root, path).collect()
    }

    pub fn parse(text: &'a str) -> Option<Self> {
        ConfigFile::parse(text).ok().map(Self)
    }

    /// The scalar at a dotted path, unless it is missing or null.
    pub fn text_at(&self, path: &str) -> Option<&str> {
        helm::get_scalar(self.0.values(), path)?.text()
    }

    /// Whether `path` is set to null, which makes Helm drop the chart's default.
    pub fn is_null(&self, path: &str) -> bool {
        self.0.values().node_at(path).is_some_and(Node::is_null)
    }

    /// Whether there is a value at `path` that Helm's `if` takes for true.
    pub fn is_truthy(&self, path: &str) -> bool {
        helm::get_scalar(self.0.values(), path).is_some_and(Node::is_filled)
            && helm::get_bool(self.0.values(), path, false) != Some(false)
            && self.text_at(path) != Some("0")
    }

    /// Whether a key of Loki's configuration is set to anything but `false`, wherever the text has it.
    pub fn is_switched_on(&self, key: &str) -> bool {
        self.0.explicit_node(key).and_then(Node::text).is_some_and(|text| parse_bool(text) != Some(false))
    }

    /// One chart version for each way in which the chart may treat these values, newest first.
    pub fn possible_chart_versions(&self) -> Vec<Version> {
        let mode = self.text_at("deploymentMode").unwrap_or_default();
        self.0.keep_fitting_charts(versions::possible_versions(|key| self.0.entry_at(key).is_some(), mode))
    }

    /// What keeps the text from describing the cluster, whether it is deployed yet or not.
    pub fn blind_spot(&self) -> Option<BlindSpot> {
        if self.is_for_other_chart() {
            Some(BlindSpot::OtherChart)
        } else if self.0.flavour != ConfigFlavour::Helm {
            None
        } else if self.0.tree.has_template_branches {
            Some(BlindSpot::Template)
        } else {
            self.0.layering.unread.iter().find_map(|unread| unread.field).map(BlindSpot::NamedLayer)
        }
    }

    /// Whether these values can't be all that a running cluster has, with this chart version or else with any that fits.
    pub fn lacks_base(&self, chart_version: Option<Version>) -> bool {
        self.0.lacks_base_with(chart_version.map_or(self.0.chart.range, VersionRange::exact))
    }

    fn is_for_other_chart(&self) -> bool {
        let file = &self.0;
        let documents = || file.tree.documents.iter().copied();
        let has_top_key = |key| documents().any(|root| file.tree.own_entry(root, key).is_some());
        let is_object = has_top_key("kind") || has_top_key("services");
        let is_loki_stack = documents().any(|root| file.tree.own_text(root, "kind") == Some("LokiStack"));
        let is_other_wrapper = match file.flavour {
            ConfigFlavour::Helm => file.chart.is_foreign(),
            // Loki's own configuration is only nested in values if they are for another chart.
            _ => !file.root_path.is_empty() && (!is_object || file.root_path.contains("values")),
        };
        file.retired_chart.is_some() || is_loki_stack || is_other_wrapper
    }
}
