//! Instance states as `/ring` displays them: the stored state, or UNHEALTHY.

use std::borrow::Cow;
use std::fmt;

use serde::de::{Deserialize, Deserializer, Error as _};
use serde::ser::{Serialize, Serializer};

use super::{HeartbeatHealth, InstanceDesc, InstanceState};

/// An instance's state as `/ring` displays it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DisplayedState {
    /// The state that the instance wrote, which is displayed as long as its heartbeat is recent.
    Stated(InstanceState),
    /// The instance's heartbeat is too old, whatever state it wrote.
    Unhealthy,
}

const UNHEALTHY: &str = "UNHEALTHY";

impl DisplayedState {
    /// ACTIVE with a recent heartbeat.
    pub const ACTIVE: Self = Self::Stated(InstanceState::Active);
    /// LEAVING with a recent heartbeat.
    pub const LEAVING: Self = Self::Stated(InstanceState::Leaving);
    /// PENDING with a recent heartbeat.
    pub const PENDING: Self = Self::Stated(InstanceState::Pending);
    /// JOINING with a recent heartbeat.
    pub const JOINING: Self = Self::Stated(InstanceState::Joining);
    /// LEFT: a tombstone, which ring clients never see.
    pub const LEFT: Self = Self::Stated(InstanceState::Left);

    /// All states, in the order in which legends list them.
    pub const ALL: [Self; 6] =
        [Self::ACTIVE, Self::PENDING, Self::JOINING, Self::LEAVING, Self::LEFT, Self::Unhealthy];

    /// The state that `/ring` would show for `instance`.
    pub fn from_instance(instance: &InstanceDesc, health: HeartbeatHealth) -> Self {
        if health.is_recent(instance.timestamp) { Self::Stated(instance.state) } else { Self::Unhealthy }
    }

    /// The state's name as `/ring` shows it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Stated(state) => state.name(),
            Self::Unhealthy => UNHEALTHY,
        }
    }

    /// The state that the instance most likely wrote. UNHEALTHY hides it, so ACTIVE is assumed.
    pub const fn assumed_state(self) -> InstanceState {
        match self {
            Self::Stated(state) => state,
            Self::Unhealthy => InstanceState::Active,
        }
    }
}

impl fmt::Display for DisplayedState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl Serialize for DisplayedState {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for DisplayedState {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = Cow::<str>::deserialize(deserializer)?;
        match (name.parse(), name.eq_ignore_ascii_case(UNHEALTHY)) {
            (Ok(state), _) => Ok(Self::Stated(state)),
            (Err(()), true) => Ok(Self::Unhealthy),
            (Err(()), false) => Err(D::Error::custom(format!(
                "{:?} is not a state; use ACTIVE, LEAVING, PENDING, JOINING, LEFT or UNHEALTHY",
                name.chars().take(40).collect::<String>()
            ))),
        }
    }
}
