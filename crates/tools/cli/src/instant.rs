//! A time in a run, as an option gives it.

use std::time::Duration;

use ringside_cluster::facts::times::parse_time;
use ringside_engine::base::go::duration;

/// Parses the time of `--at`. Everything before it has to be simulated first, so there is a limit.
pub(crate) fn parse_instant(text: &str) -> Result<Duration, String> {
    const MAX_INSTANT: Duration = Duration::from_hours(7 * 24);

    let instant = parse_time(text).ok_or("write a number with a unit, such as 15s, 1m or 1h30m")?;
    if instant > MAX_INSTANT {
        return Err(format!("it may be at most {}", duration::format(MAX_INSTANT)));
    }
    Ok(instant)
}
