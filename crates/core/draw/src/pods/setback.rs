//! What a story's card says in place of its ring entry: why the pod isn't Ready, or what it has been through.

use ringside_engine::dskit::ring::DisplayedState;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CardNote {
    pub pod: u32,
    pub setback: Setback,
    /// Whether that was at the step's worst moment, and the pod is fine now.
    pub is_over: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Setback {
    Killed,
    Crashed,
    Stopped,
    Stopping,
    Paused,
    Starting,
    Replaying,
    /// Its own entry isn't ACTIVE yet.
    Joining,
    /// That many entries in its ring are UNHEALTHY.
    DeadEntries(usize),
    /// Another entry in its ring has this state.
    OtherEntry(DisplayedState),
    /// It only waits for `min_ready_duration` and the next probe.
    NearlyReady,
    Slow,
    DiskFull,
    /// It is Ready, but the majority doesn't hear from it.
    Unhealthy,
}

impl CardNote {
    /// `None` if the pod's status says it all.
    pub(super) fn status(self) -> Option<&'static str> {
        let stayed_ready = matches!(self.setback, Setback::Slow | Setback::DiskFull | Setback::Unhealthy);
        (self.is_over && !stayed_ready).then_some("Ready again")
    }

    pub(super) fn reason(self) -> String {
        let [now, earlier] = match self.setback {
            Setback::Killed => ["killed", "was killed"],
            Setback::Crashed => ["crashed", "had crashed"],
            Setback::Stopped => ["stopped", "was stopped"],
            Setback::Stopping => ["shutting down", "was shutting down"],
            Setback::Paused => ["hanging", "was hanging"],
            Setback::Starting => ["still starting", "was starting"],
            Setback::Replaying => ["replaying its WAL", "was replaying its WAL"],
            Setback::Joining => ["joining the ring", "was joining the ring"],
            Setback::DeadEntries(1) => ["sees a dead entry", "saw a dead entry"],
            Setback::DeadEntries(count) => return format!("{} {count} dead entries", self.sees()),
            Setback::OtherEntry(state) => return format!("{} a {} entry", self.sees(), state.name()),
            Setback::NearlyReady => ["about to be Ready", "wasn’t Ready yet"],
            Setback::Slow => ["slow", "was slow"],
            Setback::DiskFull => ["its disk is full", "its disk was full"],
            Setback::Unhealthy => ["UNHEALTHY", "was UNHEALTHY"],
        };
        if self.is_over { earlier } else { now }.to_owned()
    }

    const fn sees(self) -> &'static str {
        if self.is_over { "saw" } else { "sees" }
    }
}
