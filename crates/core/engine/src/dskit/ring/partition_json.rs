//! A partition as JSON, in the format of `/partition-ring`.
//!
//! Models dskit ring/partition_ring_http.go.

use serde::de::{Deserializer, Error as _};
use serde::ser::Serializer;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Partition, PartitionState};
use crate::base::go::json::{OrNull, UnixSeconds};
use crate::base::text::ellipsize;
use crate::base::time::WallTime;

/// A partition in the JSON response of `/partition-ring`.
#[derive(Deserialize)]
struct PartitionJson {
    id: i32,
    #[serde(default)]
    state: PartitionStateJson,
    #[serde(default)]
    state_timestamp: UnixSeconds,
    #[serde(default)]
    state_change_locked: OrNull<bool>,
    #[serde(default)]
    owner_ids: Option<Vec<String>>,
    #[serde(default)]
    tokens: OrNull<Vec<u32>>,
}

impl<'de> Deserialize<'de> for Partition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let entry = PartitionJson::deserialize(deserializer)?;
        if entry.id < 0 {
            return Err(D::Error::custom(format!("{} is not the number of a partition", entry.id)));
        }
        Ok(Self {
            id: entry.id,
            state: entry.state.0,
            state_timestamp: entry.state_timestamp.0,
            state_change_locked: entry.state_change_locked.0,
            owner_ids: entry.owner_ids,
            tokens: entry.tokens.0.into(),
        })
    }
}

impl Serialize for Partition {
    /// Serializes in the JSON format of `/partition-ring`.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct PartitionOutput<'p> {
            id: i32,
            corrupted: bool,
            state: u8,
            state_timestamp: String,
            state_change_locked: bool,
            owner_ids: &'p Option<Vec<String>>,
            tokens: &'p [u32],
        }

        PartitionOutput {
            id: self.id,
            corrupted: !self.exists(),
            state: self.state as u8,
            state_timestamp: WallTime::from_unix_secs(self.state_timestamp).to_rfc3339(),
            state_change_locked: self.state_change_locked,
            owner_ids: &self.owner_ids,
            tokens: &self.tokens,
        }
        .serialize(serializer)
    }
}

/// A partition state, which is encoded as a number. Early dskit versions wrote its name instead.
#[derive(Default)]
pub struct PartitionStateJson(pub PartitionState);

impl<'de> Deserialize<'de> for PartitionStateJson {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(deserializer)?;
        let state = match &value {
            Value::Number(number) => {
                PartitionState::ALL.into_iter().find(|state| number.as_u64() == Some(*state as u64))
            }
            Value::String(name) => parse_partition_state(name),
            _ => None,
        };
        state.map(Self).ok_or_else(|| {
            D::Error::custom(format!(
                "{} is not the state of a partition; expected 1 (pending), 2 (active) or 3 (inactive)",
                ellipsize(&value.to_string(), 40)
            ))
        })
    }
}

/// The state with this name, with or without the prefix that protobuf gives it.
pub fn parse_partition_state(name: &str) -> Option<PartitionState> {
    let name = name.trim_start_matches("Partition");
    PartitionState::ALL.into_iter().find(|state| state.name().eq_ignore_ascii_case(name))
}
