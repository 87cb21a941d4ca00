//! Lets a copy of a run go on with a deed, and counts the seconds in which requests fail.

use std::time::Duration;

use super::{Deed, Drill};
use crate::sim::{Command, CommandError, Simulation, TimedCommand};

/// For how many seconds a run is watched after the deed.
pub const WATCHED: usize = 300;

const SECOND: Duration = Duration::from_secs(1);
/// From the end of a pod to the start of the one that takes its place, in seconds.
const REPLACEMENT: usize = 5;

/// A run after a deed.
#[derive(Debug, Clone)]
pub struct Trial {
    simulation: Simulation,
    /// Pods that were deleted, and for how many seconds each has been down.
    deleted: Vec<(u32, usize)>,
    outcome: Outcome,
}

/// What came of a deed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outcome {
    pub deed: Deed,
    /// For each second since, whether a push or a query failed in it.
    pub failing: Vec<bool>,
    /// All that was done to the run, which also makes it happen again.
    pub commands: Vec<TimedCommand>,
}

impl Outcome {
    /// In how many seconds requests failed.
    pub fn seconds(&self) -> usize {
        self.failing.iter().filter(|fails| **fails).count()
    }

    /// Whether they still failed at the end.
    pub fn goes_on(&self) -> bool {
        self.failing.iter().rev().take(10).filter(|fails| **fails).count() > 5
    }

    /// The times in which requests failed: from which second to which one.
    pub fn stretches(&self) -> Vec<(usize, usize)> {
        let mut found: Vec<(usize, usize)> = Vec::new();
        for second in (0..self.failing.len()).filter(|second| self.failing[*second]) {
            match found.last_mut().filter(|(_, to)| *to == second) {
                Some((_, to)) => *to += 1,
                None => found.push((second, second + 1)),
            }
        }
        found
    }
}

impl Trial {
    pub fn new(drill: &Drill, deed: Deed) -> Result<Self, CommandError> {
        let mut simulation = drill.simulation.clone();
        let deleted = deed.apply(&mut simulation)?.into_iter().map(|pod| (pod, 0)).collect();
        Ok(Self { simulation, deleted, outcome: Outcome { deed, failing: Vec::new(), commands: Vec::new() } })
    }

    /// Lets a second pass. Returns the outcome when it is certain.
    pub fn step(&mut self) -> Option<&Outcome> {
        let before = self.simulation.world.ledger.tally;
        self.simulation.run_until(self.simulation.now() + SECOND);
        let now = self.simulation.world.ledger.tally.since(before);
        let works = |ok: u64, failed: u64| failed == 0 && ok > 0;
        // Clients never pause, so if no request was answered, no pod took any.
        let is_served = works(now.pushes_ok, now.pushes_failed) && works(now.queries_ok, now.queries_failed);
        self.outcome.failing.push(!is_served);
        let Self { simulation, deleted, .. } = self;
        deleted.retain_mut(|(pod, down)| {
            let pod = &simulation.pods[*pod as usize];
            *down += usize::from(!pod.is_up());
            if *down < REPLACEMENT {
                return true;
            }
            let start = Command::Start { pod: pod.name.to_string(), rename: None, address: None };
            simulation.apply(start).is_err()
        });
        if self.outcome.failing.len() < WATCHED {
            return None;
        }
        self.outcome.commands = self.simulation.commands().to_vec();
        Some(&self.outcome)
    }

    /// Runs it to its end.
    pub fn run(mut self) -> Outcome {
        while self.step().is_none() {}
        self.outcome
    }
}
