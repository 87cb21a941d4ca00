//! What `ringside serve ADDRESS` tells the web UI of the processes' `/config`, which it doesn't relay.

pub const CONFIGS_PATH: &str = "/relay/configs";

/// The name and the masked text of each kind of configuration, as `check` reads them.
pub type ServedConfigs = Vec<(String, String)>;
