//! What blocks that people wrote for version 0.4 rely on.

use std::time::Duration;

use super::BlockKind;

/// Whether a lost disk makes way for an empty one, a start that comes too early is refused, and the limits apply.
/// Plain blocks are older than those rules.
pub(super) fn is_strict(kind: BlockKind) -> bool {
    kind != BlockKind::Plain
}

/// Whether a wait that is too long is shortened, not refused. That version took “mins” for milliseconds, and so drew
/// any number of them.
pub(super) fn is_elastic(wait: &str) -> bool {
    wait.contains("mins")
}

/// How long each of the elastic `waits` may be, if shortening them saves the `excess`.
pub(super) fn fit_waits(excess: Duration, waits: &[Duration]) -> Option<Duration> {
    if excess.is_zero() {
        return None;
    }
    let room = waits.iter().sum::<Duration>().checked_sub(excess)?;
    Some(Duration::from_secs(room.as_secs() / waits.len() as u64))
}
