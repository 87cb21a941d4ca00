//! The errors for input that can't be examined as a configuration, and the size limits of the YAML parser.

use ringside_engine::base::text::plural_without_separators;

/// Maximum size of the input, in bytes.
pub const MAX_BYTES: usize = 2 << 20;
/// The maximum size of one side's manifests, in bytes.
pub const MAX_MANIFEST_BYTES: usize = 32 << 20;
/// Maximum number of keys and values.
pub const MAX_NODES: usize = 200_000;
/// Maximum nesting depth.
pub const MAX_DEPTH: usize = 64;
/// Maximum size of a single value.
pub(crate) const MAX_SCALAR_BYTES: usize = 512 << 10;

/// Why an input cannot be examined as a configuration. The messages quote nothing from the input except the
/// names of its first keys. They don't say what a syntax error stops, because the text may be for Loki, for Helm
/// or for another tool.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// Empty, or only white space and comments.
    #[error("there is no text: give Loki’s configuration, the output of /config, or the chart’s values")]
    Empty,
    /// The input is larger than `MAX_BYTES`.
    #[error("this is more than {}", describe_exceeded_limit(*.bytes))]
    TooLarge { bytes: usize },
    #[error("this is an HTML page: give the text that `curl -s http://LOKI:3100/config` prints")]
    Html,
    /// Too many keys and values.
    #[error("line {line}: more than {MAX_NODES} keys and values; a real configuration has a few thousand")]
    TooMany {
        /// The line at which the limit is exceeded.
        line: usize,
    },
    #[error("line {line}: nested more than {MAX_DEPTH} levels deep; a real configuration stays below 20")]
    TooDeep {
        /// The line at which the limit is exceeded.
        line: usize,
    },
    /// A single value is larger than `MAX_SCALAR_BYTES`.
    #[error("line {line}: a single value of {} KiB; the limit is {} KiB", .bytes >> 10, MAX_SCALAR_BYTES >> 10)]
    LongValue {
        /// The 1-based line on which the value starts.
        line: usize,
        bytes: usize,
    },
    /// A tab where YAML needs spaces.
    #[error("line {line}: YAML doesn’t allow tabs here; replace this one with {spaces} spaces")]
    Tab {
        line: usize,
        /// The number of spaces that would match the lines above.
        spaces: usize,
    },
    /// A line whose indentation matches none of the levels above it.
    #[error(
        "line {line} is indented by {}, but the keys above it by {}: align it with the key it belongs to", plural_without_separators(*.found, "space"), join_with_or(.wanted)
    )]
    Indent {
        line: usize,
        /// The line's actual indentation, in spaces.
        found: usize,
        /// The indentations that would be valid.
        wanted: Vec<usize>,
    },
    /// A key and its value without a colon between them.
    #[error("line {line}: there is no colon between the key and its value")]
    Colon { line: usize },
    /// Not valid YAML for another reason.
    #[error("line {line}, column {column}: this isn’t valid YAML: {message}{}", syntax_hint(.message))]
    Syntax {
        /// The 1-based line number.
        line: usize,
        /// The 1-based column.
        column: usize,
        /// The parser's message.
        message: String,
    },
    /// A Kubernetes object of this `kind` that contains no Loki configuration.
    #[error(
        "this Kubernetes {kind} contains no Loki configuration: get it from a running process, `curl -s \
         http://LOKI:3100/config`, or from its ConfigMap or Secret, `kubectl -n NAMESPACE get configmap NAME -o \
         yaml`"
    )]
    Wrapped { kind: String },
    /// Values for an unmaintained chart that don't contain Loki's configuration.
    #[error(
        "these are values of the chart {name}, which is no longer maintained and whose keys differ from the \
         chart loki: give the configuration that Loki runs with, from `curl -s http://LOKI:3100/config`"
    )]
    OldChart { name: &'static str },
    /// A command line that only names a configuration file and has no settings of its own.
    #[error(
        "line {line}: Loki reads its configuration from {path}: give that file, or the output of /config"
    )]
    Named { path: String, line: usize },
    /// YAML, but not a Loki configuration.
    #[error(
        "this is neither Loki’s configuration nor values of its Helm chart: {found}; expected at least one of \
         memberlist, common, ingester, schema_config, deploymentMode and loki"
    )]
    Other {
        /// A clause for the message that lists the keys that were found.
        found: String,
    },
}

impl ConfigError {
    /// Whether the text is not valid YAML.
    pub(crate) fn is_syntax(&self) -> bool {
        matches!(self, Self::Syntax { .. } | Self::Indent { .. } | Self::Tab { .. } | Self::Colon { .. })
    }
}

fn join_with_or(numbers: &[usize]) -> String {
    numbers.iter().map(usize::to_string).collect::<Vec<_>>().join(" or ")
}

/// Returns a hint to append to the parser's `message`, or an empty string.
fn syntax_hint(message: &str) -> &'static str {
    let mentions = |fragment: &str| message.contains(fragment);
    if mentions("mapping values") || mentions("simple key") || mentions("':'") {
        "; put the value in quotes if it contains a colon, and check that the line above ends as it should"
    } else if mentions("flow") || mentions("']'") || mentions("'}'") {
        "; look for a missing ] or } above"
    } else if mentions("quot") || mentions("end of") || mentions("EOF") {
        "; look for a missing quote or bracket above"
    } else {
        ""
    }
}

/// Whether a Kubernetes object of this kind leaves Loki's pods and their settings alone.
pub(crate) fn is_harmless_kind(kind: &str) -> bool {
    const KINDS: [&str; 17] = [
        "Certificate",
        "ClusterRole",
        "ClusterRoleBinding",
        "GitRepository",
        "HTTPRoute",
        "HelmRepository",
        "Ingress",
        "IngressRoute",
        "Namespace",
        "NetworkPolicy",
        "PersistentVolume",
        "PersistentVolumeClaim",
        "Role",
        "RoleBinding",
        "Service",
        "ServiceAccount",
        "ServiceMonitor",
    ];
    KINDS.contains(&kind)
}

impl ConfigError {
    /// Whether the file only has an object that can be skipped beside those that describe Loki.
    pub fn is_harmless(&self) -> bool {
        matches!(self, Self::Wrapped { kind } if is_harmless_kind(kind))
    }
}

fn describe_exceeded_limit(bytes: usize) -> String {
    if bytes > MAX_MANIFEST_BYTES {
        format!("{} MiB, the limit for a cluster’s files", MAX_MANIFEST_BYTES >> 20)
    } else {
        format!("{} MiB, the limit for a configuration", MAX_BYTES >> 20)
    }
}
