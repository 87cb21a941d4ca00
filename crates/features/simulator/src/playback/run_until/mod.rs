//! Runs until a condition is met, and stops at exactly the event that met it.
//!
//! Most conditions can only change when there is a new journal entry. A heartbeat expires without any event,
//! so `StopCondition::Unhealthy` has a deadline at which the run stops to check it.

mod stale;
mod text;
mod views;

use std::time::Duration;

use ringside_draw::snapshot::MilestoneTopic;
use ringside_engine::base::time::Instant;
use ringside_engine::dskit::lifecycle::RingKind;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::sim::{
    GoDuration, JournalEntry, JournalEvent, Pod, Process, Simulation, StoreKind, Timeline,
};
use stale::StalenessCheck;
pub use text::ParseConditionError;
use views::AgreementCheck;

use crate::actions::remedy::Remedy;
use crate::health::reachability::pod_name;
use crate::run::branch::Branch;
use crate::run::health_history::HealthProbe;

/// A condition to wait for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StopCondition {
    FirstFailedPush,
    FirstFailedQuery,
    /// Pushes of all streams and queries work.
    Served,
    /// All running processes have the same copy of the ingesters' ring.
    ViewsAgree,
    /// A process sees an instance as UNHEALTHY, by its own clock.
    Unhealthy {
        id: String,
    },
    /// A process's memberlist suspects a pod's node.
    Suspected {
        pod: String,
    },
    /// A process logs a line that contains this text, ignoring case.
    LogLine {
        text: String,
    },
    At(Instant),
    /// The timeline reaches its next milestone.
    NextMilestone,
}

/// When and where a condition was met.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SearchHit {
    pub at: Instant,
    /// A one-sentence description of the event that met the condition.
    pub why: String,
    /// The pod involved, if any.
    pub pod: Option<u32>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SearchProgress {
    /// The condition is met, and the run is at that event.
    Found(SearchHit),
    /// The search is still in progress: call `run` again.
    Going,
    /// The search gave up, for the given reason: nothing else is scheduled, or the time limit was reached.
    Nothing(String),
}

/// A running search for the event that meets a condition.
#[derive(Debug, Clone)]
pub struct ConditionSearch {
    condition: StopCondition,
    started_at: Instant,
    /// Number of journal entries already checked.
    entries_checked: u64,
    is_first_check: bool,
    agreement: AgreementCheck,
    staleness: StalenessCheck,
    probe: HealthProbe,
    next_probe_at: Instant,
}

/// The maximum virtual time that a search simulates.
pub(crate) const MAX_SEARCH_TIME: Duration = Duration::from_secs(3600);
/// Whether requests work must be polled, because heartbeats expire without any event.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
const NOTHING_SCHEDULED: &str = "nothing else is scheduled";

impl ConditionSearch {
    /// Starts a search at the simulation's current time.
    pub fn new(condition: StopCondition, simulation: &Simulation) -> Self {
        Self {
            condition,
            started_at: simulation.now(),
            entries_checked: simulation.world.journal.total_written(),
            is_first_check: true,
            agreement: AgreementCheck::default(),
            staleness: StalenessCheck::default(),
            probe: HealthProbe::default(),
            next_probe_at: Instant::START,
        }
    }

    pub fn condition(&self) -> &StopCondition {
        &self.condition
    }

    pub fn started_at(&self) -> Instant {
        self.started_at
    }

    /// When the search gives up.
    pub(crate) fn time_limit(&self) -> Instant {
        match self.condition {
            StopCondition::At(_) => Instant::NEVER,
            _ => self.started_at + MAX_SEARCH_TIME,
        }
    }

    /// Whether the condition is met. Call this after every event and at every deadline.
    fn check(&mut self, simulation: &Simulation) -> Option<SearchHit> {
        let at = simulation.now();
        let is_first_check = std::mem::replace(&mut self.is_first_check, false);
        let journal = &simulation.world.journal;
        let first_unchecked = std::mem::replace(&mut self.entries_checked, journal.total_written());
        let has_changes = || is_first_check || may_rings_have_changed(simulation, first_unchecked);
        let (why, pod) = match &self.condition {
            StopCondition::At(instant) => {
                (at >= *instant).then(|| (format!("it is {}", at.format_compact()), None))?
            }
            StopCondition::Served if at < self.next_probe_at => return None,
            StopCondition::Served => {
                self.next_probe_at = at + PROBE_INTERVAL;
                self.probe.measure(simulation);
                self.probe.status.has_recovered().then(|| ("pushes and queries work".to_owned(), None))?
            }
            StopCondition::ViewsAgree => (self.agreement.check(simulation, has_changes())?, None),
            StopCondition::Unhealthy { id } => self.staleness.check(id, simulation, has_changes())?,
            StopCondition::Suspected { pod } if is_first_check => existing_suspicion(pod, simulation)?,
            _ if first_unchecked == journal.total_written() => return None,
            condition => journal
                .since(first_unchecked)
                .find_map(|entry| Some((match_entry(condition, entry, simulation)?, entry.pod)))?,
        };
        Some(SearchHit { at, why, pod })
    }

    /// The next time at which the condition may be met without any event.
    fn deadline(&self) -> Option<Instant> {
        match &self.condition {
            StopCondition::At(instant) => Some(*instant),
            StopCondition::Unhealthy { .. } => self.staleness.next_expiry,
            StopCondition::Served => Some(self.next_probe_at),
            _ => None,
        }
    }

    /// Runs until the condition is met, or until `budget` units of [`Simulation::total_work`] are used up.
    pub fn run(&mut self, branch: &mut Branch, budget: u64) -> SearchProgress {
        let progress = match self.condition {
            StopCondition::NextMilestone => self.run_to_milestone(branch, budget),
            _ => self.run_to_event(branch.timeline_mut(), budget),
        };
        branch.record_events();
        progress
    }

    /// Runs to the first milestone after the start of the search, ignoring `Detail` milestones. The milestone
    /// may already be in the record if the run has been simulated past it.
    fn run_to_milestone(&self, branch: &mut Branch, budget: u64) -> SearchProgress {
        let mut remaining_budget = budget;
        while remaining_budget > 0 {
            let work_before = branch.simulation().total_work();
            let milestones = &branch.record().history.milestones;
            let first_index = milestones.partition_point(|milestone| milestone.at <= self.started_at);
            let next =
                milestones[first_index..].iter().find(|milestone| milestone.topic != MilestoneTopic::Detail);
            match (next, branch.simulation().next_event_at()) {
                (Some(next), _) if next.at <= branch.now() => {
                    let why = next.text.to_string();
                    return SearchProgress::Found(SearchHit { at: next.at, why, pod: next.node });
                }
                (Some(next), _) => {
                    let at = next.at;
                    branch.advance(at, || false);
                }
                (None, None) => return SearchProgress::Nothing(NOTHING_SCHEDULED.into()),
                (None, Some(next_event_at)) if next_event_at > self.time_limit() => {
                    branch.advance(self.time_limit(), || true);
                    return SearchProgress::Nothing(format!("not within {}", GoDuration(MAX_SEARCH_TIME)));
                }
                (None, Some(_)) => branch.step(),
            }
            remaining_budget =
                remaining_budget.saturating_sub(branch.simulation().total_work() - work_before + 1);
        }
        SearchProgress::Going
    }

    fn run_to_event(&mut self, timeline: &mut Timeline, budget: u64) -> SearchProgress {
        if self.is_first_check {
            if let Some(hit) = self.check(timeline.simulation()) {
                return SearchProgress::Found(hit);
            }
            // Don't simulate an hour of an outage that only the user can end.
            if self.condition == StopCondition::Served
                && let Some(remedy) = Remedy::for_permanent_failure(timeline.simulation(), timeline.steps())
            {
                return SearchProgress::Nothing(remedy.words);
            }
        }
        let mut remaining_budget = budget;
        while remaining_budget > 0 {
            let (work_before, checked_before) = (timeline.simulation().total_work(), self.entries_checked);
            let deadline = self.deadline();
            let time_limit = self.time_limit();
            let next_event_at = timeline.simulation().next_event_at();
            let next_stop = [next_event_at, deadline].into_iter().flatten().min();
            match next_stop {
                None => return SearchProgress::Nothing(NOTHING_SCHEDULED.into()),
                Some(next_stop) if next_stop > time_limit => {
                    timeline.advance(time_limit, u64::MAX);
                    return SearchProgress::Nothing(format!("not within {}", GoDuration(MAX_SEARCH_TIME)));
                }
                // Events at the deadline run before the check, because they may postpone the deadline.
                Some(next_stop) if next_event_at == Some(next_stop) => timeline.step(),
                Some(next_stop) => {
                    timeline.advance(next_stop, u64::MAX);
                }
            }
            if let Some(hit) = self.check(timeline.simulation()) {
                return SearchProgress::Found(hit);
            }
            let pod_count = timeline.simulation().pods.len() as u64;
            // A new journal entry may trigger a comparison of all copies of the ring, so that cost is charged
            // to the budget.
            let compares_rings =
                matches!(self.condition, StopCondition::ViewsAgree | StopCondition::Unhealthy { .. });
            let has_compared = compares_rings && self.entries_checked != checked_before;
            let check_cost = if has_compared { 1 + pod_count * pod_count / 100 } else { 1 };
            remaining_budget = remaining_budget
                .saturating_sub(timeline.simulation().total_work() - work_before + check_cost);
        }
        SearchProgress::Going
    }
}

/// Whether a copy of the ring, or the set of running processes, may have changed since this journal entry.
fn may_rings_have_changed(simulation: &Simulation, first_unchecked: u64) -> bool {
    use JournalEvent::{Exited, Fault, Instance, Started};

    // Updates from a central store aren't in the journal.
    if simulation.world.options.store != StoreKind::Memberlist {
        return true;
    }
    let journal = &simulation.world.journal;
    let new_count = journal.total_written().saturating_sub(first_unchecked);
    let is_change = |entry: &JournalEntry| {
        matches!(entry.what, Instance { .. } | Started { .. } | Exited { .. } | Fault { .. })
    };
    // An entry that was evicted before it was checked also counts as a change.
    new_count > 0
        && (journal.since(first_unchecked).filter(|entry| !is_change(entry)).count() as u64) < new_count
}

/// Describes a journal entry if it meets the condition.
fn match_entry(condition: &StopCondition, entry: &JournalEntry, simulation: &Simulation) -> Option<String> {
    let observer = pod_name(simulation, entry.pod?);
    match (condition, &entry.what) {
        (StopCondition::FirstFailedPush, JournalEvent::Push { error: Some(error), .. }) => {
            Some(format!("a push through {observer} failed: {error}"))
        }
        (StopCondition::FirstFailedQuery, JournalEvent::Query { error: Some(error), .. }) => {
            Some(format!("a query through {observer} failed: {error}"))
        }
        (StopCondition::Suspected { pod }, JournalEvent::Member { name, state: MemberState::Suspect }) => {
            is_node_of(name, pod).then(|| format!("{observer} suspects {name}"))
        }
        (StopCondition::LogLine { text }, JournalEvent::Log { line, .. }) => {
            let line = line.to_string();
            line.to_ascii_lowercase()
                .contains(&text.to_ascii_lowercase())
                .then(|| format!("{observer} says: {line}"))
        }
        _ => None,
    }
}

/// Whether a memberlist node name belongs to a pod. A node name is the pod's name, optionally with a random
/// suffix of eight hex digits.
fn is_node_of(node: &str, pod: &str) -> bool {
    let Some(rest) = node.strip_prefix(pod) else { return false };
    let is_suffix = |digits: &str| digits.len() == 8 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    rest.is_empty() || rest.strip_prefix('-').is_some_and(is_suffix)
}

/// If a running process already suspects `pod`, returns a description and the index of the suspecting pod.
fn existing_suspicion(pod: &str, simulation: &Simulation) -> Option<(String, Option<u32>)> {
    simulation.pods.iter().find_map(|observer| {
        let swim = observer.process.as_ref()?.swim.as_ref()?;
        let suspects = swim.members().iter().filter(|member| member.state == MemberState::Suspect);
        let mut nodes = suspects.map(|member| &simulation.world.names[member.name.0 as usize]);
        let node = nodes.find(|node| is_node_of(node, pod))?;
        Some((format!("{} already suspects {node}", observer.name), Some(observer.index)))
    })
}

/// The pod's process, if it is running in this cluster and watches the ring.
fn watching_process(pod: &Pod) -> Option<&Process> {
    let process = pod.process.as_deref().filter(|_| !pod.paused && !pod.foreign)?;
    process.ring_slot(INGESTER_RING).map(|_| process)
}

/// The ring that conditions refer to.
const INGESTER_RING: RingKind = RingKind::Ingester;

#[cfg(test)]
mod tests;
