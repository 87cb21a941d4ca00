//! The unit of a change: commands that run together, and what to wait for afterwards.

use std::time::Duration;

use ringside_engine::internal::RunAction;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stage {
    pub actions: Vec<RunAction>,
    pub until: StageEnd,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StageEnd {
    /// All rollouts have ended, and all pods are ready.
    Ready,
    /// No pod flushes or shuts down any more.
    Stopped,
    Elapsed(Duration),
    /// Like `Elapsed`, but nothing happens meanwhile, so a simulation skips most of it.
    Waited(Duration),
}

impl Stage {
    pub(crate) fn new(actions: impl IntoIterator<Item = impl Into<RunAction>>, until: StageEnd) -> Self {
        Self { actions: actions.into_iter().map(Into::into).collect(), until }
    }

    pub(crate) const fn pause(until: StageEnd) -> Self {
        Self { actions: Vec::new(), until }
    }
}
