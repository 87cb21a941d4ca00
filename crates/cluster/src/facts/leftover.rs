//! `Leftover`: something in the files that can touch Loki's rings, folders or processes, and that no run takes into account.

use std::fmt;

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
    /// The name of its rule.
    Finding(&'static str),
    /// It is in memory, or on the host where a reboot may empty it.
    TemporaryFolder(String),
    /// The only service with Loki has `replicas: 0`.
    NoReplicas,
    /// A Compose file's Loki shares its ring through an address outside the file.
    OutsideRing,
    /// An autoscaler may run this many ingesters, which are too few for a push.
    LowMinimum(usize),
}

impl Leftover {
    /// Whether the rendered files would settle it.
    pub const fn is_input(&self) -> bool {
        matches!(self, Self::Input(_))
    }
}

impl fmt::Display for Leftover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Input(name) => f.write_str(name),
            Self::Flag(name) => write!(f, "Loki’s flag -{name}"),
            Self::Command(name) => write!(f, "the command of {name} (it can change Loki’s folders)"),
            Self::Process(name) => write!(f, "{name} (a Loki with other settings)"),
            Self::Finding(rule) => {
                write!(f, "the finding {rule} (the pods may not form one ring: see `ringside config`)")
            }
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
