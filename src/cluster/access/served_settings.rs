//! What `ringside serve ADDRESS` tells the web UI of the processes' `/config`, which it doesn't relay.

use std::time::Duration;

use serde::{Deserialize, Serialize};

pub const SETTINGS_PATH: &str = "/relay/settings";

/// A setting is `None` if no process has shown it, or if distributors and queriers disagree about the copies.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServedSettings {
    pub replication_factor: Option<usize>,
    pub is_zone_aware: Option<bool>,
    pub heartbeat_timeout: Option<Duration>,
}
