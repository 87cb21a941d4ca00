//! The unit of a change: commands that run together, and what to wait for afterwards.

use std::collections::BTreeMap;
use std::time::Duration;

use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::Command;

/// From a process's SIGTERM until its successor starts. The server waits for open requests, Loki may flush, and
/// Kubernetes replaces the pod.
pub const fn replacement_secs(shape: ClusterShape) -> u64 {
    const GAP_SECS: u64 = 8;

    if shape.flushes_on_shutdown { GAP_SECS + shape.flush_secs } else { GAP_SECS }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stage {
    pub actions: Vec<Command>,
    pub until: StageEnd,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StageEnd {
    /// All rollouts have ended, and all pods are ready.
    Ready,
    /// All rollouts have ended, even if some other pod stays down.
    RolledOut,
    /// No pod flushes or shuts down any more.
    Stopped,
    Elapsed(Duration),
    /// Like `Elapsed`, but nothing happens meanwhile, so a simulation skips most of it.
    Waited(Duration),
}

impl Stage {
    pub fn new(actions: impl IntoIterator<Item = Command>, until: StageEnd) -> Self {
        Self { actions: actions.into_iter().collect(), until }
    }

    /// A script that deletes a batch of pods every `interval_secs`. Their successors start `gap_secs` later.
    pub fn timed_restarts(batches: Vec<Vec<String>>, interval_secs: u64, gap_secs: u64) -> Vec<Self> {
        let mut commands = BTreeMap::<u64, Vec<Command>>::new();
        for (at, pods) in (0..).map(|index| index * interval_secs).zip(batches) {
            for pod in pods {
                commands.entry(at).or_default().push(Command::Terminate { pod: pod.clone() });
                commands.entry(at + gap_secs).or_default().push(Command::Start {
                    pod,
                    rename: None,
                    address: None,
                });
            }
        }
        let pauses =
            commands.keys().zip(commands.keys().skip(1)).map(|(at, next)| Duration::from_secs(next - at));
        let ends = pauses.map(StageEnd::Elapsed).chain([StageEnd::Ready]);
        commands.values().zip(ends).map(|(commands, until)| Self::new(commands.clone(), until)).collect()
    }

    pub(crate) const fn pause(until: StageEnd) -> Self {
        Self { actions: Vec::new(), until }
    }
}
