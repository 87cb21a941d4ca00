//! What a block says about its run, and the run itself doesn't know.

use std::time::Duration;

use ringside_draw::pods::picture::{PodStatus, Tile};
use ringside_engine::base::time::Instant;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Annotations {
    pub crash_loops: Vec<CrashLoop>,
    /// Whether the author labels the times, which a simulated age would contradict.
    pub hides_ages: bool,
    /// When a drain evicts a MinIO that has no volume. No run has that pod.
    pub minio_lost_at: Option<Instant>,
}

/// For the run, such a pod is only down.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CrashLoop {
    pub pod: String,
    pub from: Instant,
    pub until: Option<Instant>,
}

impl Annotations {
    pub fn is_crash_looping(&self, pod: &str, now: Instant) -> bool {
        let covers = |it: &CrashLoop| it.from <= now && it.until.is_none_or(|until| now < until);
        self.crash_loops.iter().any(|it| it.pod == pod && covers(it))
    }

    /// For the cards of a picture of `now`.
    pub fn relabel<'t>(&self, tiles: impl IntoIterator<Item = &'t mut Tile>, now: Instant) {
        for card in tiles.into_iter().flat_map(Tile::cards_mut) {
            if card.pod.is_some() && !card.status.is_running() && self.is_crash_looping(&card.name, now) {
                card.status = PodStatus::CrashLoop;
            } else if self.hides_ages
                && let PodStatus::Killed { ago } | PodStatus::Crashed { ago } = &mut card.status
            {
                *ago = Duration::ZERO;
            }
        }
    }
}
