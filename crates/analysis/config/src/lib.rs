//! Checks the ring and memberlist settings of a Loki configuration or of Helm values.
//!
//! First it computes the values that Loki would use (Loki's pkg/loki/config_wrapper.go:71-212): a ring's own
//! settings take precedence, then `common.ring` if anything in it is set, then `memberlist.join_members`,
//! then the ingesters' ring. Rules then check these values.
//!
//! If a value is unknown (it is a template, a flag on only some pods, or a key of another Loki version), the
//! rules that need it are skipped. Unlike Loki, this module parses as much of an invalid file as it can.
//!
//! `finder/` chooses the files. Start at `setup.rs`, which reads them, or at `examine.rs` for a single one.

mod assumed_version;
pub mod changed_keys;
pub(crate) mod compare;
mod credentials;
pub mod edit;

pub mod examine;
mod facts;
pub mod finder;
mod helm;
mod kafka;
mod keys;
pub mod layout;
mod leftovers;
pub mod manifests;
mod minio;
mod mounts;
pub mod outline;
mod pod_spec;
pub mod release;

mod request_path;
mod rules;
pub mod setup;
mod site_page;
mod source;
mod store_users;
mod syntax;
pub mod target;
pub mod upgrade_loss;
mod value;

#[cfg(test)]
mod tests;

pub use compare::compare;
pub use credentials::{Credential, is_credential_key};
pub use edit::changes::{CHART_KEY, ConfigChange, diff_configs};
pub use edit::diff::Fix;
pub use edit::mask::{find_scalar, mask_config};
pub use edit::redact::redact_changed_config;
pub use examine::{build_setting_fix, examine, examine_without_fixes, syntax_error_report};
pub use facts::periods::{SchemaPeriod, names_chunk_bucket, read_periods};
pub use facts::retention::{FOREVER, Retention, RetentionScope, read_retention};
pub use facts::storage::AUTO_DELETE_KEY;
pub use facts::store_users::list_store_users;
pub use helm::retired::{RETIRED_CHARTS, RetiredChart};
pub use helm::updates::{RolloutSettings, ZoneMigration};
pub use helm::versions::{find_component, known_component, strategy_key};
pub use helm::{ComponentReplicas, DeploymentMode, Topology};
pub use kafka::KafkaUse;
pub use request_path::{RequestPath, ServingComponent};
use ringside_cluster::facts::ClusterFacts;
use ringside_engine::dskit::settings;
pub use ringside_finding::Severity;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind};
pub use rules::build_finding;
pub use rules::cluster::check_manifests;
pub use rules::misplaced::intended_path;
pub use rules::requirements::check_on_day;
pub use site_page::SitePage;
pub use source::blind_spots::{BlindSpot, ChartValues};
pub use source::flags::FLAGS_COMMENT;
pub use source::other_tool::is_of_other_tool;
pub use source::product::Product;
pub use source::recognise::{has_known_section, is_loki_value};
pub use source::service::{config_of_image, find_services};
pub use source::unread::find_unexplained_change;
pub use store_users::{StoreUser, uses_store};
pub use syntax::error::{ConfigError, MAX_BYTES, MAX_DEPTH, MAX_NODES};
pub use syntax::frames::strip_frames;
pub use syntax::json::yaml_to_json;
pub use syntax::paste::is_prompt;
pub use value::{ConfigValue, without_password};

pub const FACTOR_KEY: &str = "ingester.lifecycler.ring.replication_factor";

/// The kind of configuration that a text holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConfigFlavour {
    /// Loki's own configuration, or the output of `/config`.
    Loki,
    /// Values of the chart grafana/loki.
    Helm,
    /// The configuration of a related product, such as Mimir or Tempo. Only its memberlist settings are
    /// checked.
    Sibling(Product),
}

impl ConfigFlavour {
    pub fn title(self) -> String {
        match self {
            Self::Loki => "Loki’s configuration".to_owned(),
            Self::Helm => "Values of the Helm chart".to_owned(),
            Self::Sibling(product) => format!("{}’s configuration", product.name()),
        }
    }
}

/// Where a value comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ValueOrigin {
    /// Set explicitly in the configuration.
    Given {
        /// The line that sets the value, starting at 1.
        line: usize,
    },
    /// Loki's default, or the chart's.
    Default,
    /// Derived from another setting or from the chart.
    Derived {
        /// The key that the value is derived from, or a short description of another source.
        from: String,
        /// The line of the `from` key, if it is in the text.
        line: Option<usize>,
    },
}

impl ValueOrigin {
    /// The origin of a value that the Helm chart writes into Loki's configuration.
    pub fn chart() -> Self {
        Self::derived("the chart", None)
    }

    pub fn derived(from: impl Into<String>, line: Option<usize>) -> Self {
        Self::Derived { from: from.into(), line }
    }
}

/// The value Loki uses for one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EffectiveValue {
    /// The key, as a path in Loki's configuration or in the chart's values.
    pub key: String,
    pub value: ConfigValue,
    pub origin: ValueOrigin,
    /// A remark to show next to the value; usually empty.
    pub note: String,
}

impl EffectiveValue {
    /// Returns the line that determines the value, if there is one.
    pub fn line(&self) -> Option<usize> {
        match self.origin {
            ValueOrigin::Given { line } => Some(line),
            ValueOrigin::Derived { line, .. } => line,
            ValueOrigin::Default => None,
        }
    }

    pub fn describe_origin(&self) -> String {
        let origin = match &self.origin {
            ValueOrigin::Given { line } => format!("line {line}"),
            ValueOrigin::Default => "default".to_owned(),
            ValueOrigin::Derived { from, line: Some(line) } => format!("{from}, line {line}"),
            ValueOrigin::Derived { from, line: None } => from.clone(),
        };
        match self.note.as_str() {
            "" => origin,
            note => format!("{origin} ({note})"),
        }
    }

    /// Whether Loki would use the same value without any configuration.
    pub fn is_default(&self) -> bool {
        let default = settings::find(&self.key).map(ConfigValue::from_default);
        self.origin == ValueOrigin::Default || default.as_ref() == Some(&self.value)
    }

    /// Whether the value is set in the text.
    pub fn is_explicit(&self) -> bool {
        matches!(self.origin, ValueOrigin::Given { .. })
    }
}

/// A problem in a configuration, or something worth knowing about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ConfigFinding {
    /// The stable ID of the rule.
    pub rule: &'static str,
    pub severity: Severity,
    /// The 1-based line; `None` if the finding is about something that is missing.
    pub line: Option<usize>,
    /// A sentence that states the problem.
    pub what: String,
    /// Explains why the problem matters.
    pub why: String,
    pub advice: String,
    /// Further reading: a link, or a location in public source code.
    pub source: &'static str,
    /// An edit that resolves the finding, if one can be generated.
    pub fix: Option<Fix>,
}

impl ConfigFinding {
    /// Lowers an urgent finding that the files don't prove. Its fix could break a setup that works.
    fn make_conditional(&mut self, condition: &str) {
        self.severity = Severity::Look;
        self.what = format!("{} {condition}", self.what);
        self.fix = None;
    }

    /// Whether Loki may refuse to start because of it.
    pub fn may_be_fatal(&self) -> bool {
        self.severity == Severity::Act
            || self.severity == Severity::Look
                && matches!(self.rule, "KEY-REMOVED" | "HEARTBEAT-ZERO" | "VALUE-FORM")
    }

    /// Converts this for the cluster's diagnosis.
    pub fn to_diagnostic(&self, kind: FindingKind) -> Diagnostic<'_> {
        Diagnostic::new(kind, self.severity.into(), DiagnosticStep::in_words(&self.advice)).describe(|text| {
            text.state(&self.what);
            text.explain(&self.why);
            text.scenario = self.scenario();
        })
    }

    /// Returns the name of the built-in scenario that demonstrates this finding's consequences.
    pub fn scenario(&self) -> Option<String> {
        rules::RULES.iter().find(|rule| rule.name == self.rule)?.scenario.clone()
    }
}

/// The result of examining a configuration.
#[derive(Debug, Clone, PartialEq)]
pub struct ConfigReport {
    pub flavour: ConfigFlavour,
    /// The findings, most severe first, then by line.
    pub findings: Vec<ConfigFinding>,
    /// The values of all relevant keys, in a fixed order.
    pub effective: Vec<EffectiveValue>,
    /// The deployment that the values describe; `None` unless the text is Helm values.
    pub topology: Option<Topology>,
    /// The location of the configuration within the input, as a dotted path such as
    /// `spec.source.helm.values`. Empty if the configuration is the whole input.
    pub place: String,
    /// `None` if the text is for another product or chart. Of a release's files, only one report has them.
    pub facts: Option<ClusterFacts>,
}

impl ConfigReport {
    /// Looks up a key by its path in Loki's configuration or, for the chart's own keys, in the Helm values.
    pub fn get(&self, key: &str) -> Option<&EffectiveValue> {
        self.effective.iter().find(|value| value.key == key)
    }

    /// Whether this is about the output of `/config`, which spells out nearly every key.
    pub fn is_of_dump(&self) -> bool {
        let explicit = self.effective.iter().filter(|value| value.is_explicit());
        self.flavour == ConfigFlavour::Loki && 2 * explicit.count() > self.effective.len()
    }

    pub fn value(&self, key: &str) -> Option<&ConfigValue> {
        self.get(key).map(|effective| &effective.value)
    }

    /// Converts one of the findings for the cluster's diagnosis, and says how sure it is.
    pub fn weigh<'a>(&self, finding: &'a ConfigFinding) -> Diagnostic<'a> {
        let mut diagnostic = finding.to_diagnostic(FindingKind::Config);
        diagnostic.basis = rules::basis(finding, self.flavour);
        diagnostic
    }

    pub fn max_severity(&self) -> Option<Severity> {
        self.findings.iter().map(|finding| finding.severity).max()
    }
}

/// A configuration's report, with the name of the input that it came from.
#[derive(Debug, Clone, PartialEq)]
pub struct NamedConfigReport {
    pub name: String,
    /// The report on the configuration.
    pub examined: ConfigReport,
}
