use crate::base::text::plain_plural;

/// Size limit in bytes.
pub const MAX_BYTES: usize = 2 << 20;
/// Maximum number of keys and values.
pub const MAX_NODES: usize = 200_000;
/// Maximum nesting depth.
pub const MAX_DEPTH: usize = 64;
/// Maximum size of a single value.
pub const MAX_SCALAR_BYTES: usize = 512 << 10;

/// Why a text cannot be examined as a configuration. Only repeats the names of its first keys.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConfigError {
    /// Empty, or only white space and comments.
    #[error(
        "there is no text: paste Loki\u{2019}s configuration, the output of /config, or the chart\u{2019}s values"
    )]
    Empty,
    /// More than 2 MiB.
    #[error("this is {} KiB; a configuration may be at most {} KiB", .bytes >> 10, MAX_BYTES >> 10)]
    TooLarge { bytes: usize },
    #[error("this is an HTML page: paste the text that `curl -s http://LOKI:3100/config` prints")]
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
    #[error("line {line}: a single value of {} KiB; the limit is {} KiB", .bytes >> 10, MAX_SCALAR_BYTES >> 10)]
    LongValue {
        /// Line where it starts, from 1.
        line: usize,
        bytes: usize,
    },
    /// A tab where YAML needs spaces.
    #[error(
        "line {line}: YAML doesn\u{2019}t allow tabs here, and Loki won\u{2019}t start until you replace this one with \
         {spaces} spaces"
    )]
    Tab {
        line: usize,
        /// What fits the lines above.
        spaces: usize,
    },
    /// A line that begins between the columns of the lines above it.
    #[error(
        "line {line} is indented by {}, but the keys above it by {}: Loki won\u{2019}t start until you align it with the key it \
         belongs to", plain_plural(*.found, "space"), one_of(.wanted)
    )]
    Indent {
        line: usize,
        found: usize,
        /// The indentations that would fit.
        wanted: Vec<usize>,
    },
    /// A key and its value without a colon.
    #[error(
        "line {line}: there is no colon between the key and its value, and Loki won\u{2019}t start without one"
    )]
    Colon { line: usize },
    /// Not valid YAML for another reason.
    #[error("line {line}, column {column}: this isn\u{2019}t valid YAML, so Loki won\u{2019}t start: {message}{}", advice(.message))]
    Syntax {
        /// Line, from 1.
        line: usize,
        /// Column, from 1.
        column: usize,
        /// The parser's message.
        message: String,
    },
    /// A Kubernetes object without a configuration.
    #[error(
        "this Kubernetes {kind} contains no Loki configuration: get it from a running process, `curl -s \
         http://LOKI:3100/config`, or from its ConfigMap or Secret, `kubectl -n loki get configmap NAME -o \
         yaml`"
    )]
    Wrapped { kind: String },
    /// Values of a chart that is no longer maintained, without Loki's configuration among them.
    #[error(
        "these are values of the chart {name}, which is no longer maintained and whose keys differ from the \
         chart loki: paste the configuration that Loki runs with, from `curl -s http://LOKI:3100/config`"
    )]
    OldChart { name: &'static str },
    /// A command line that names the configuration and sets nothing itself.
    #[error(
        "line {line}: Loki reads its configuration from {path}: paste that file, or the output of /config"
    )]
    Named { path: String, line: usize },
    /// YAML, but not a Loki configuration.
    #[error(
        "this is neither Loki\u{2019}s configuration nor values of its Helm chart: {found}; expected at least one of \
         memberlist, common, ingester, schema_config, deploymentMode and loki"
    )]
    Other {
        /// Its keys, as a clause.
        found: String,
    },
}

impl ConfigError {
    /// Whether the text is not YAML.
    pub(crate) fn is_syntax(&self) -> bool {
        matches!(self, Self::Syntax { .. } | Self::Indent { .. } | Self::Tab { .. } | Self::Colon { .. })
    }

    /// Whether the text has no configuration, rather than a broken one.
    pub(crate) fn is_elsewhere(&self) -> bool {
        matches!(self, Self::Empty | Self::Other { .. })
    }
}

fn one_of(wanted: &[usize]) -> String {
    wanted.iter().map(usize::to_string).collect::<Vec<_>>().join(" or ")
}

/// What to do about an error of the parser.
fn advice(message: &str) -> &'static str {
    let is = |word: &str| message.contains(word);
    match () {
        () if is("mapping values") || is("simple key") || is("':'") => {
            "; put the value in quotes if it contains a colon, and check that the line above ends as it should"
        }
        () if is("flow") || is("']'") || is("'}'") => "; look for a missing ] or } above",
        () if is("quot") || is("end of") || is("EOF") => "; look for a missing quote or bracket above",
        () => "",
    }
}
