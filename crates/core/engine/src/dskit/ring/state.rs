//! Instance states as they are stored in the ring.

use std::fmt;
use std::str::FromStr;

/// The state an instance writes about itself (dskit ring/ring.proto:64-75). The discriminant is the number on
/// the wire. UNHEALTHY is not a stored state: ring clients derive it from the age of the heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum InstanceState {
    /// Serves reads and writes.
    #[default]
    Active = 0,
    /// Shutting down: still serves reads, gets no writes.
    Leaving = 1,
    /// Without tokens, or waiting to activate them.
    Pending = 2,
    /// Has tokens and checks for conflicts.
    Joining = 3,
    /// A tombstone; ring clients never see it.
    Left = 4,
}

impl InstanceState {
    /// All states, in the order of their numbers.
    pub const ALL: [Self; 5] = [Self::Active, Self::Leaving, Self::Pending, Self::Joining, Self::Left];

    /// The state's name as `/ring` shows it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Active => "ACTIVE",
            Self::Leaving => "LEAVING",
            Self::Pending => "PENDING",
            Self::Joining => "JOINING",
            Self::Left => "LEFT",
        }
    }
}

impl fmt::Display for InstanceState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for InstanceState {
    type Err = ();

    fn from_str(name: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|state| state.name() == name).ok_or(())
    }
}
