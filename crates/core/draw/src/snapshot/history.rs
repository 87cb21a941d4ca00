//! The data of the timeline: each node's phases over time, and notable events.

use std::sync::Arc;

use ringside_engine::base::time::Instant;

/// The history of a run as far as it has been simulated or observed: the phases of each node, and the
/// milestones.
#[derive(Debug, Clone, Default)]
pub struct History {
    /// One lane for each node, by node index.
    pub lanes: Vec<Lane>,
    /// Faults and other milestones, sorted by time.
    pub milestones: Vec<Milestone>,
    /// The latest time up to which the run has been simulated or observed.
    pub explored: Instant,
}

/// One node's row of the timeline: a sequence of phases, each lasting until the next begins.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Lane {
    phases: Vec<(Instant, Phase)>,
    /// Whether the pod is ready, from each of these times on. It is ready before the first.
    pub readiness: Vec<(Instant, bool)>,
}

/// The phase of a node, as its lane shows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Phase {
    /// No process has been started.
    #[default]
    Waiting,
    /// The process runs, but has no entry in the ingesters' ring.
    Up,
    Pending,
    Joining,
    Active,
    Leaving,
    /// The node's heartbeat is too old for the observer.
    Unhealthy,
    /// The process is paused.
    Paused,
    /// The process has exited or was killed.
    Down,
}

/// An event that gets a flag on the timeline.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Milestone {
    pub at: Instant,
    /// The node at which the event happened, if any.
    pub node: Option<u32>,
    /// The indices of the other nodes that are involved.
    pub others: Vec<u32>,
    /// Whether the event is a fault: a harmful command or, in a real cluster, an observed problem. Faults get
    /// a red flag.
    pub is_fault: bool,
    pub topic: MilestoneTopic,
    /// A description in a few words.
    pub text: Arc<str>,
    /// The cause of the event, if it is known.
    pub why: Option<MilestoneCause>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum MilestoneCause {
    /// The reason for an action.
    Reason(Arc<str>),
    /// The message that Loki logged.
    Loki(Arc<str>),
}

/// The category of a milestone, which decides how it is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum MilestoneTopic {
    /// A pod is ready.
    Ready,
    /// A command was run on the cluster.
    Command,
    /// Requests start or stop failing.
    Requests,
    /// A minor event, such as a suspicion that may be refuted. It has no label on the timeline, and is left
    /// out of the cluster's narration.
    Detail,
    #[default]
    Other,
}

impl Milestone {
    /// Whether the milestone involves `node`.
    pub fn involves(&self, node: u32) -> bool {
        self.node == Some(node) || self.others.contains(&node)
    }
}

impl Lane {
    /// Each phase with its start time, oldest first. Before the first one, the node is `Waiting`.
    pub fn phases(&self) -> &[(Instant, Phase)] {
        &self.phases
    }

    /// Records that the node is in `phase` from `at` on, unless it already is.
    pub fn enter_phase(&mut self, at: Instant, phase: Phase) {
        if self.phase_at(at) != phase {
            self.phases.push((at, phase));
        }
    }

    /// When the pod becomes ready, if it isn't at `at`.
    pub(crate) fn unready_until(&self, at: Instant) -> Option<Instant> {
        let (past, future) =
            self.readiness.split_at(self.readiness.partition_point(|(since, _)| *since <= at));
        let (_, is_ready) = past.last()?;
        (!is_ready).then(|| {
            future.iter().find(|(_, is_ready)| *is_ready).map_or(Instant::NEVER, |(since, _)| *since)
        })
    }

    /// Returns the node to the phase that it had before the pause.
    pub fn resume(&mut self, at: Instant) {
        let phase_before_pause = self.phases.iter().rev().find(|(_, phase)| *phase != Phase::Paused);
        self.enter_phase(at, phase_before_pause.map_or(Phase::Up, |(_, phase)| *phase));
    }

    pub fn phase_at(&self, at: Instant) -> Phase {
        let next_index = self.phases.partition_point(|(started_at, _)| *started_at <= at);
        next_index.checked_sub(1).map_or(Phase::Waiting, |index| self.phases[index].1)
    }

    /// Whether the node has neither been ACTIVE nor failed up to `now`.
    pub fn is_starting(&self, now: Instant) -> bool {
        let phases = self.phases.iter().take_while(|(started_at, _)| *started_at <= now);
        phases.map(|(_, phase)| *phase).all(|phase| phase <= Phase::Joining)
    }

    /// Whether the node has ever been in the ingester ring.
    pub(crate) fn has_been_in_ring(&self) -> bool {
        self.phases.iter().any(|(_, phase)| (Phase::Pending..=Phase::Unhealthy).contains(phase))
    }

    /// Whether the node has ever been leaving, unhealthy, paused or down.
    pub(crate) fn has_had_problem(&self) -> bool {
        let is_problem =
            |phase| matches!(phase, Phase::Leaving | Phase::Unhealthy | Phase::Paused | Phase::Down);
        self.phases.iter().any(|(_, phase)| is_problem(*phase))
    }

    /// Removes the phases that start later than `cutoff`.
    pub fn truncate(&mut self, cutoff: Instant) {
        self.phases.retain(|(started_at, _)| *started_at <= cutoff);
        self.readiness.retain(|(since, _)| *since <= cutoff);
    }
}

impl History {
    /// Removes the phases and milestones that are later than `cutoff`.
    pub fn truncate(&mut self, cutoff: Instant) {
        self.lanes.iter_mut().for_each(|lane| lane.truncate(cutoff));
        self.milestones.retain(|milestone| milestone.at <= cutoff);
        self.explored = self.explored.min(cutoff);
    }
}

impl Phase {
    /// All phases, in the order in which legends list them.
    pub const ALL: [Self; 9] = [
        Self::Waiting,
        Self::Up,
        Self::Pending,
        Self::Joining,
        Self::Active,
        Self::Leaving,
        Self::Unhealthy,
        Self::Paused,
        Self::Down,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Waiting => "not started",
            Self::Up => "up",
            Self::Pending => "PENDING",
            Self::Joining => "JOINING",
            Self::Active => "ACTIVE",
            Self::Leaving => "LEAVING",
            Self::Unhealthy => "UNHEALTHY",
            Self::Paused => "paused",
            Self::Down => "down",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lane_keeps_its_latest_phase_until_truncated() {
        let mut lane = Lane::default();
        let at = Instant::from_nanos;
        lane.enter_phase(at(5), Phase::Up);
        lane.enter_phase(at(7), Phase::Active);
        lane.enter_phase(at(8), Phase::Active);
        assert_eq!(
            [4, 5, 6, 7, 9].map(|nanos| lane.phase_at(at(nanos))),
            [Phase::Waiting, Phase::Up, Phase::Up, Phase::Active, Phase::Active]
        );
        assert_eq!(lane.phases().len(), 2, "nothing new is no phase");
        lane.enter_phase(at(9), Phase::Paused);
        lane.resume(at(10));
        assert_eq!(lane.phase_at(at(10)), Phase::Active);
        lane.truncate(at(6));
        assert_eq!(lane.phase_at(at(9)), Phase::Up);
    }
}
