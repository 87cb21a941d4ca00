//! Examines the ring and memberlist settings of a Loki configuration or of Helm values.
//!
//! Computes the values Loki would use (loki pkg/loki/config_wrapper.go:71-212): settings of a ring win, then
//! `common.ring` if anything in it is set, then `memberlist.join_members`, then the ingesters' ring. Rules check
//! these values. If a value is unknown (a template, a flag of single pods, a key of another version), rules that need
//! it stay silent. Unlike Loki, this reads as much as it can of a text that Loki would reject.

pub(crate) mod compare;
pub(crate) mod edit;
mod effective;
pub(crate) mod examine;
mod helm;
mod keys;
mod rules;
mod scenario;
mod source;
mod syntax;
mod value;

#[cfg(test)]
mod tests;

pub use compare::compare;
pub use edit::changes::{Change, changes};
pub use edit::diff::Fix;
pub use edit::redact::masked;
pub use examine::{examine, refused, set};
pub use helm::updates::{Migration, Updates};
pub(crate) use helm::versions::kind as kind_of_pods;
pub use helm::{Mode, Replicas, Topology};
pub(super) use rules::finding;
pub use scenario::{Simulated, scenario};
pub use source::product::Product;
pub(super) use source::recognise::has_section;
pub(crate) use source::unread::unread_change;
pub use syntax::error::{ConfigError, MAX_BYTES, MAX_DEPTH, MAX_NODES, MAX_SCALAR_BYTES};
pub use value::{Value, without_password};

pub use super::finding::Severity;
use super::finding::{self as judged, First, Urgency, scenarios};
use crate::cluster::platform::Place;
use crate::dskit::settings;

/// The type of a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flavour {
    /// Loki's own configuration, or the output of `/config`.
    Loki,
    /// Values of the chart grafana/loki.
    Helm,
    /// The configuration of another of Grafana's databases, of which only memberlist is examined.
    Sibling(Product),
}

impl Flavour {
    /// What the text is.
    pub fn title(self) -> String {
        match self {
            Self::Loki => "Loki\u{2019}s configuration".to_owned(),
            Self::Helm => "Values of the Helm chart".to_owned(),
            Self::Sibling(product) => format!("{}\u{2019}s configuration", product.name()),
        }
    }
}

/// Where a value comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Origin {
    /// Set in the text.
    Given {
        /// Its line, from 1.
        line: usize,
    },
    /// Loki's default, or the chart's.
    Default,
    /// Derived from another setting or from the chart.
    Derived {
        /// The key it is derived from.
        from: String,
        /// That key's line, if it is in the text.
        line: Option<usize>,
    },
}

/// The value Loki uses for one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EffectiveValue {
    /// The key, as a path in Loki's configuration or in the chart's values.
    pub key: String,
    pub value: Value,
    /// Where it comes from.
    pub origin: Origin,
    /// A remark; usually empty.
    pub note: String,
}

impl EffectiveValue {
    /// The line that decides it, if there is one.
    pub fn line(&self) -> Option<usize> {
        match self.origin {
            Origin::Given { line } => Some(line),
            Origin::Derived { line, .. } => line,
            Origin::Default => None,
        }
    }

    /// Whether Loki would use the same value without any configuration.
    pub fn is_usual(&self) -> bool {
        let usual = settings::find(&self.key).map(Value::of_default);
        self.origin == Origin::Default || usual.as_ref() == Some(&self.value)
    }

    /// Whether it is set in the text.
    pub fn is_given(&self) -> bool {
        matches!(self.origin, Origin::Given { .. })
    }
}

/// A problem, or something worth knowing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// A stable name for the rule.
    pub rule: &'static str,
    /// How much it weighs.
    pub severity: Severity,
    /// The line, from 1; `None` if something is missing.
    pub line: Option<usize>,
    /// What is wrong.
    pub what: String,
    /// Why it matters.
    pub why: String,
    pub advice: String,
    /// Where to read more: a link, or a place in public source code.
    pub source: &'static str,
    /// A change of the text that fixes it, if possible.
    pub fix: Option<Fix>,
}

impl Finding {
    /// The same for the judge, if it weighs at least that much.
    pub(super) fn to_judge(&self, key: &'static str, least: Severity) -> Option<judged::Finding> {
        let first = First { what: self.advice.clone(), command: None };
        let verdict = Urgency::from(self.severity).into();
        (self.severity >= least).then(|| judged::Finding {
            scenario: self.scenario(),
            ..judged::Finding::new(key, verdict, &*self.what, &*self.why, first)
        })
    }

    /// The built-in scenario that shows what comes of it.
    pub fn scenario(&self) -> Option<String> {
        scenarios::of_rule(self.rule)
    }

    /// With commands that work where the cluster runs.
    pub(super) fn fit(self, place: &Place) -> Self {
        Self { why: place.fit(&self.why), advice: place.fit(&self.advice), ..self }
    }
}

/// The result of examining a configuration.
#[derive(Debug, Clone, PartialEq)]
pub struct Examined {
    /// The detected type.
    pub flavour: Flavour,
    /// The findings, most severe first, then by line.
    pub findings: Vec<Finding>,
    /// The values of all relevant keys, in a fixed order.
    pub effective: Vec<EffectiveValue>,
    /// What the values deploy; only for the chart's values.
    pub topology: Option<Topology>,
    /// The keys that lead to it in the text, such as `spec.source.helm.values`; empty if it is the whole text.
    pub place: String,
}

impl Examined {
    /// The value of a key, by its path in Loki's configuration or, for the chart's own keys, in its values.
    pub fn get(&self, key: &str) -> Option<&EffectiveValue> {
        self.effective.iter().find(|value| value.key == key)
    }

    /// The highest severity found.
    pub fn worst(&self) -> Option<Severity> {
        self.findings.iter().map(|finding| finding.severity).max()
    }
}

/// A configuration, and where it is from.
#[derive(Debug, Clone, PartialEq)]
pub struct ConfigPart {
    /// Name of the input.
    pub name: String,
    pub examined: Examined,
}
