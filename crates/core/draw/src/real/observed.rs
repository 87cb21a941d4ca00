//! Converts between the wall time of a real cluster and the instants of a diagram.

use ringside_engine::base::time::{Instant, WallTime};

/// Converts wall-clock time to diagram time, which starts at `start`, the time of the first `/ring` response.
pub fn to_instant(start: WallTime, at: WallTime) -> Instant {
    let nanos = at.since(start).unwrap_or_default().as_nanos();
    Instant::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
}

/// Converts diagram time to wall-clock time.
pub fn to_wall_time(start: WallTime, at: Instant) -> WallTime {
    start.add_nanos(i64::try_from(at.nanos()).unwrap_or(i64::MAX))
}
