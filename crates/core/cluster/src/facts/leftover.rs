//! `Leftover`: something in the files that can touch Loki's rings, folders or processes, and that no run takes into account.

use std::fmt;

use serde::{Deserialize, Serialize};

/// While a cluster has one, no answer about it is unconditional.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Leftover {
    /// A file, a patch or a list of values, by its name.
    Input(String),
    /// One of Loki's, without the dash.
    Flag(String),
    /// That of the container or the hook with this name.
    Command(String),
    /// A further Loki, with other settings.
    Process(String),
    /// Helm values have no schema, so they are probably an overlay.
    MissingBase,
    /// A finding says that the pods may not form one ring. A link leaves out its sentence, which can quote the files.
    SplitRing(String),
    /// It is in memory, or on the host where a reboot may empty it.
    TemporaryFolder(String),
    /// The only service with Loki has `replicas: 0`.
    NoReplicas,
    /// A Compose file's Loki shares its ring through an address outside the file.
    OutsideRing,
    /// An autoscaler may run this many ingesters, which are too few for a push.
    LowMinimum(usize),
}

/// As much of a leftover as a headline names and a link keeps, the most important first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LeftoverKind {
    Ring,
    Base,
    Values,
}

impl LeftoverKind {
    /// What a headline begins with.
    pub const fn condition(self) -> &'static str {
        match self {
            Self::Ring => "The pods may not form one ring. If they do",
            Self::Base => "If the missing base values change nothing",
            Self::Values => "If the unread values change nothing",
        }
    }
}

impl From<LeftoverKind> for Leftover {
    fn from(kind: LeftoverKind) -> Self {
        match kind {
            LeftoverKind::Ring => Self::SplitRing(String::new()),
            LeftoverKind::Base => Self::MissingBase,
            LeftoverKind::Values => Self::Input("some values".to_owned()),
        }
    }
}

impl Leftover {
    /// Whether the rendered files would settle it.
    pub const fn is_input(&self) -> bool {
        matches!(self, Self::Input(_) | Self::MissingBase)
    }

    pub const fn kind(&self) -> LeftoverKind {
        match self {
            Self::SplitRing(_) => LeftoverKind::Ring,
            Self::MissingBase => LeftoverKind::Base,
            _ => LeftoverKind::Values,
        }
    }
}

impl fmt::Display for Leftover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Input(name) => f.write_str(name),
            Self::Flag(name) => write!(f, "Loki’s flag -{name}"),
            Self::Command(name) => write!(f, "the command of {name} (it can change Loki’s folders)"),
            Self::Process(name) => write!(f, "{name} (a Loki with other settings)"),
            Self::MissingBase => {
                f.write_str("the base values (these have no schema, so they look like an overlay)")
            }
            Self::SplitRing(_) => f.write_str("a setting that may keep the pods from forming one ring"),
            Self::TemporaryFolder(path) => write!(f, "the temporary folder {path} (a reboot may empty it)"),
            Self::NoReplicas => f.write_str("replicas: 0 (Loki only runs if you scale it up)"),
            Self::OutsideRing => {
                f.write_str("the ring’s other members (Loki finds them outside the Compose file)")
            }
            Self::LowMinimum(count) => {
                write!(f, "the autoscaler (at its minimum of {count}, every push fails)")
            }
        }
    }
}
