//! The settings that the command `configure` gives to single pods.

use serde::{Deserialize, Serialize};

use crate::base::text::format_list;
use crate::sim::{CommandError, GoDuration};

/// Settings in which a pod differs from `options`. Omitted fields stay unchanged.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct PodSettings {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replication_factor: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub zone_awareness_enabled: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat_timeout: Option<GoDuration>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub flush_on_shutdown: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unregister_on_shutdown: Option<bool>,
    /// A pod that gains or loses its volume starts with an empty disk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub volume: Option<bool>,
    /// The next process finds the WAL's folder empty, because its path has changed or it isn't used.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub new_wal_folder: bool,
    /// The same for the chunks' folder.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub new_chunk_folder: bool,
    /// The tokens with which one ingester joins the ring. If the ring still has its entry, it keeps those tokens.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tokens: Option<Vec<u32>>,
}

impl PodSettings {
    /// These settings, and those of `earlier` where these have none.
    pub fn or(self, earlier: Self) -> Self {
        Self {
            replication_factor: self.replication_factor.or(earlier.replication_factor),
            zone: self.zone.or(earlier.zone),
            zone_awareness_enabled: self.zone_awareness_enabled.or(earlier.zone_awareness_enabled),
            heartbeat_timeout: self.heartbeat_timeout.or(earlier.heartbeat_timeout),
            flush_on_shutdown: self.flush_on_shutdown.or(earlier.flush_on_shutdown),
            unregister_on_shutdown: self.unregister_on_shutdown.or(earlier.unregister_on_shutdown),
            volume: self.volume.or(earlier.volume),
            new_wal_folder: self.new_wal_folder || earlier.new_wal_folder,
            new_chunk_folder: self.new_chunk_folder || earlier.new_chunk_folder,
            tokens: self.tokens.or(earlier.tokens),
        }
    }

    /// The settings that differ from those of `earlier`.
    pub fn changed_since(self, earlier: &Self) -> Self {
        fn changed<T: PartialEq>(value: Option<T>, earlier: Option<&T>) -> Option<T> {
            value.filter(|value| Some(value) != earlier)
        }

        Self {
            replication_factor: changed(self.replication_factor, earlier.replication_factor.as_ref()),
            zone: changed(self.zone, earlier.zone.as_ref()),
            zone_awareness_enabled: changed(
                self.zone_awareness_enabled,
                earlier.zone_awareness_enabled.as_ref(),
            ),
            heartbeat_timeout: changed(self.heartbeat_timeout, earlier.heartbeat_timeout.as_ref()),
            flush_on_shutdown: changed(self.flush_on_shutdown, earlier.flush_on_shutdown.as_ref()),
            unregister_on_shutdown: changed(
                self.unregister_on_shutdown,
                earlier.unregister_on_shutdown.as_ref(),
            ),
            volume: changed(self.volume, earlier.volume.as_ref()),
            new_wal_folder: self.new_wal_folder && !earlier.new_wal_folder,
            new_chunk_folder: self.new_chunk_folder && !earlier.new_chunk_folder,
            tokens: changed(self.tokens, earlier.tokens.as_ref()),
        }
    }

    pub(crate) fn check(&self) -> Result<(), CommandError> {
        let reject =
            |what, value, allowed: &str| Err(CommandError::Value { what, value, allowed: allowed.into() });
        if *self == Self::default() {
            return reject("set", "{}".into(), "at least one setting");
        }
        if let Some(factor @ (0 | 101..)) = self.replication_factor {
            return reject("replication_factor", factor.to_string(), "1 to 100");
        }
        if let Some(length @ 201..) = self.zone.as_ref().map(String::len) {
            return reject("zone", format!("a name of {length} bytes"), "at most 200 bytes");
        }
        if let Some(timeout) = self.heartbeat_timeout
            && timeout < GoDuration::millis(1)
        {
            return reject("heartbeat_timeout", timeout.to_string(), "at least 1ms");
        }
        if let Some(count @ (0 | 4097..)) = self.tokens.as_ref().map(Vec::len) {
            return reject("tokens", format!("a list of {count}"), "1 to 4096 tokens");
        }
        Ok(())
    }

    pub(super) fn describe(&self) -> String {
        let switch = |name: &str, is_on: bool| format!("{name} {}", if is_on { "on" } else { "off" });
        let parts = [
            self.replication_factor.map(|factor| format!("replication factor {factor}")),
            self.zone.as_ref().map(|zone| format!("the zone “{zone}”")),
            self.zone_awareness_enabled.map(|is_on| switch("zone awareness", is_on)),
            self.heartbeat_timeout.map(|timeout| format!("a heartbeat timeout of {timeout}")),
            self.flush_on_shutdown.map(|is_on| switch("flush_on_shutdown", is_on)),
            self.unregister_on_shutdown.map(|is_on| switch("unregister_on_shutdown", is_on)),
            self.volume.map(|has_one| if has_one { "a volume" } else { "no volume" }.to_owned()),
            self.new_wal_folder.then(|| "an empty folder for its WAL".to_owned()),
            self.new_chunk_folder.then(|| "an empty folder for its chunks".to_owned()),
            self.tokens.is_some().then(|| "other tokens".to_owned()),
        ];
        format_list(&parts.into_iter().flatten().collect::<Vec<_>>())
    }
}
