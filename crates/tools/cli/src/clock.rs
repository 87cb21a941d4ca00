//! The real time.

use ringside_engine::base::time::WallTime;

#[expect(clippy::disallowed_types, reason = "the command line is where the engine's clock comes from")]
pub(crate) fn system_now() -> WallTime {
    let since_epoch = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    WallTime::from_unix_nanos(since_epoch.as_nanos() as i128)
}

/// The date in UTC, such as `2024-04-01`.
pub(crate) fn today() -> String {
    system_now().to_rfc3339().chars().take(10).collect()
}
