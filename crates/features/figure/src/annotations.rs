//! What a block says about its run, and the run itself doesn't know.

use std::time::Duration;

use ringside_change::condition::Proviso;
use ringside_change::outcome::LineOutcome;
use ringside_draw::pods::picture::{PodStatus, Tile};
use ringside_engine::base::time::Instant;
use ringside_simulator::narration::summary::Stretch;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Annotations {
    pub crash_loops: Vec<CrashLoop>,
    /// Whether the author labels the times, which a simulated age would contradict.
    pub hides_ages: bool,
    /// Whether a step in which an outage ends names its whole length, as the table and a tour's captions do.
    /// Stories without a `reset` were published with the length within that step.
    pub names_whole_outage: bool,
    /// When a drain evicts a MinIO that has no volume. No run has that pod.
    pub minio_lost_at: Option<Instant>,
    /// What has to hold for the log lines to be safe, each with the time of the action that it is about.
    pub conditions: Vec<(Instant, Proviso)>,
    pub remarks: Vec<(Instant, Remark)>,
}

/// What the run of an action takes for granted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remark {
    KeptClaims,
    OwnDisk,
}

impl Remark {
    const fn explain(self) -> &'static str {
        match self {
            Self::KeptClaims => {
                "This assumes that a removed pod keeps its volume claim. Grafana’s chart deletes the claim of a single binary by default."
            }
            Self::OwnDisk => {
                "This assumes that each container has a disk of its own. If they share the machine’s disk, pushes fail when it is full."
            }
        }
    }
}

/// For the run, such a pod is only down.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CrashLoop {
    pub pod: String,
    pub from: Instant,
    pub until: Option<Instant>,
}

impl Annotations {
    /// Adds what the block knows to a stretch of its run that lies between these two instants.
    pub(crate) fn qualify(&self, stretch: &mut Stretch<'_>, start: Instant, now: Instant) {
        if self.minio_lost_at.is_some_and(|at| at <= now) {
            stretch.outcome.lines = LineOutcome::AllLost;
        }
        stretch.names_whole_outage = self.names_whole_outage;
        // A retry is over within its step, but lines that may be lost stay so.
        let applies = |(at, condition): &&(Instant, Proviso)| {
            *at <= now && (start <= *at || *condition != Proviso::Retry)
        };
        stretch.conditions =
            self.conditions.iter().filter(applies).map(|(_, condition)| *condition).collect();
        stretch.remarks =
            self.remarks.iter().filter(|(at, _)| *at <= now).map(|(_, remark)| remark.explain()).collect();
        stretch.remarks.dedup();
    }

    pub(crate) fn is_crash_looping(&self, pod: &str, now: Instant) -> bool {
        let covers = |it: &CrashLoop| it.from <= now && it.until.is_none_or(|until| now < until);
        self.crash_loops.iter().any(|it| it.pod == pod && covers(it))
    }

    /// For the cards of a picture of `now`.
    pub(crate) fn relabel<'t>(&self, tiles: impl IntoIterator<Item = &'t mut Tile>, now: Instant) {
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
