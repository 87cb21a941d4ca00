//! Runs until a condition is met, and stops at exactly the event that met it.
//!
//! Most conditions can only change when there is a new journal entry. A heartbeat expires without any event,
//! so `StopCondition::Unhealthy` has a deadline at which the run stops to check it.

mod served;
mod stale;
mod text;
mod views;

use std::time::Duration;

use served::AvailabilityCheck;
use stale::StalenessCheck;
pub use text::ParseConditionError;
use views::AgreementCheck;

use crate::base::time::Instant;
use crate::draw::snapshot::MilestoneTopic;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::MemberState;
use crate::sim::{GoDuration, JournalEntry, JournalEvent, Simulation, Timeline};
use crate::simulator::actions::remedy::Remedy;
use crate::simulator::run::branch::Branch;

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
    /// The number of failed pushes at the last check.
    pushes_failed: u64,
    /// The number of failed queries at the last check.
    queries_failed: u64,
    is_first_check: bool,
    agreement: AgreementCheck,
    staleness: StalenessCheck,
    availability: AvailabilityCheck,
}

/// The maximum virtual time that a search simulates.
pub const MAX_SEARCH_TIME: Duration = Duration::from_secs(3600);
const NOTHING_SCHEDULED: &str = "nothing else is scheduled";

impl ConditionSearch {
    /// Starts a search at the simulation's current time.
    pub fn new(condition: StopCondition, simulation: &Simulation) -> Self {
        let journal = &simulation.world.journal;
        let totals = simulation.world.ledger.tally;
        Self {
            condition,
            started_at: simulation.now(),
            entries_checked: journal.total_written(),
            pushes_failed: totals.pushes_failed,
            queries_failed: totals.queries_failed,
            is_first_check: true,
            agreement: AgreementCheck::default(),
            staleness: StalenessCheck::default(),
            availability: AvailabilityCheck::default(),
        }
    }

    pub fn condition(&self) -> &StopCondition {
        &self.condition
    }

    pub fn started_at(&self) -> Instant {
        self.started_at
    }

    /// When the search gives up.
    pub fn time_limit(&self) -> Instant {
        match self.condition {
            StopCondition::At(_) => Instant::NEVER,
            _ => self.started_at + MAX_SEARCH_TIME,
        }
    }

    /// Whether the condition is met. Call this after every event and at every deadline.
    fn check(&mut self, simulation: &Simulation) -> Option<SearchHit> {
        let at = simulation.now();
        let is_first_check = std::mem::replace(&mut self.is_first_check, false);
        let make_hit = |description: String, pod: Option<u32>| Some(SearchHit { at, why: description, pod });
        match &self.condition {
            StopCondition::At(instant) => (at >= *instant).then(|| SearchHit {
                at,
                why: format!("it is {}", at.format_compact()),
                pod: None,
            }),
            StopCondition::FirstFailedPush => {
                let failed_count = simulation.world.ledger.tally.pushes_failed;
                if failed_count == self.pushes_failed {
                    return None;
                }
                self.pushes_failed = failed_count;
                let (description, pod) = latest_failure(simulation, "a push", push_error);
                make_hit(description, pod)
            }
            StopCondition::FirstFailedQuery => {
                let failed_count = simulation.world.ledger.tally.queries_failed;
                if failed_count == self.queries_failed {
                    return None;
                }
                self.queries_failed = failed_count;
                let (description, pod) = latest_failure(simulation, "a query", query_error);
                make_hit(description, pod)
            }
            StopCondition::Served => {
                self.availability.check(simulation).and_then(|description| make_hit(description, None))
            }
            StopCondition::ViewsAgree => {
                let has_changes = self.poll_changes(simulation);
                self.agreement
                    .check(simulation, has_changes || is_first_check)
                    .and_then(|description| make_hit(description, None))
            }
            StopCondition::Unhealthy { .. } => {
                let has_changes = self.poll_changes(simulation);
                let StopCondition::Unhealthy { id } = &self.condition else { return None };
                self.staleness
                    .check(id, simulation, has_changes || is_first_check)
                    .and_then(|(description, pod)| make_hit(description, Some(pod)))
            }
            StopCondition::Suspected { pod } if is_first_check => {
                let pod = pod.clone();
                self.entries_checked = simulation.world.journal.total_written();
                existing_suspicion(&pod, simulation)
                    .and_then(|(description, pod)| make_hit(description, Some(pod)))
            }
            StopCondition::Suspected { .. } | StopCondition::LogLine { .. } => self.check_journal(simulation),
            // Milestones come from the `RunRecord`, not from the simulation; `run_to_milestone` handles them.
            StopCondition::NextMilestone => None,
        }
    }

    /// The next time at which the condition may be met without any event.
    fn deadline(&mut self, simulation: &Simulation) -> Option<Instant> {
        match &self.condition {
            StopCondition::At(instant) => Some(*instant),
            StopCondition::Unhealthy { id } => self.staleness.deadline(id, simulation),
            StopCondition::Served => Some(self.availability.next_check_at),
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
                    return SearchProgress::Found(SearchHit {
                        at: next.at,
                        why: next.text.to_string(),
                        pod: next.node,
                    });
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
                && let Some(remedy) =
                    Remedy::for_permanent_failure(timeline.simulation(), timeline.commands())
            {
                return SearchProgress::Nothing(remedy.words);
            }
        }
        let mut remaining_budget = budget;
        while remaining_budget > 0 {
            let (work_before, checked_before) = (timeline.simulation().total_work(), self.entries_checked);
            let deadline = self.deadline(timeline.simulation());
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
            let check_cost =
                if self.entries_checked == checked_before { 1 } else { 1 + pod_count * pod_count / 100 };
            remaining_budget = remaining_budget
                .saturating_sub(timeline.simulation().total_work() - work_before + check_cost);
        }
        SearchProgress::Going
    }

    /// Whether there are new journal entries about rings or running processes. Marks all entries as checked.
    fn poll_changes(&mut self, simulation: &Simulation) -> bool {
        let journal = &simulation.world.journal;
        let written_count = journal.total_written();
        if written_count == self.entries_checked {
            return false;
        }
        let mut new_entry_count = 0;
        let mut has_changes = false;
        for entry in journal.since(self.entries_checked) {
            new_entry_count += 1;
            has_changes |= matches!(
                entry.what,
                JournalEvent::Instance { .. }
                    | JournalEvent::Started { .. }
                    | JournalEvent::Exited { .. }
                    | JournalEvent::Fault { .. }
            );
        }
        // If entries were evicted from the journal before they were checked, assume that they contained a
        // change.
        has_changes |= new_entry_count < written_count - self.entries_checked;
        self.entries_checked = written_count;
        has_changes
    }

    fn check_journal(&mut self, simulation: &Simulation) -> Option<SearchHit> {
        let journal = &simulation.world.journal;
        let written_count = journal.total_written();
        if written_count == self.entries_checked {
            return None;
        }
        let first_unchecked = std::mem::replace(&mut self.entries_checked, written_count);
        for entry in journal.since(first_unchecked) {
            let description = match &self.condition {
                StopCondition::Suspected { pod } => match_suspicion(pod, entry, simulation),
                StopCondition::LogLine { text } => match_log_line(text, entry, simulation),
                _ => None,
            };
            if let Some(description) = description {
                return Some(SearchHit { at: entry.at, why: description, pod: entry.pod });
            }
        }
        None
    }
}

fn push_error(event: &JournalEvent) -> Option<&String> {
    match event {
        JournalEvent::Push { error, .. } => error.as_ref(),
        _ => None,
    }
}

fn query_error(event: &JournalEvent) -> Option<&String> {
    match event {
        JournalEvent::Query { error, .. } => error.as_ref(),
        _ => None,
    }
}

/// A description of the latest failed request for which `error_of` returns an error, and the pod involved.
fn latest_failure(
    simulation: &Simulation,
    request_label: &str,
    error_of: impl Fn(&JournalEvent) -> Option<&String>,
) -> (String, Option<u32>) {
    let recent_entries = simulation.world.journal.entries().rev().take(1000);
    let failure = recent_entries.filter_map(|entry| Some((error_of(&entry.what)?, entry.pod))).next();
    match failure {
        Some((error, Some(pod))) => {
            (format!("{request_label} through {} failed: {error}", pod_name(simulation, pod)), Some(pod))
        }
        Some((error, None)) => (format!("{request_label} failed: {error}"), None),
        None => (format!("{request_label} failed"), None),
    }
}

fn pod_name(simulation: &Simulation, pod: u32) -> &str {
    simulation.pods.get(pod as usize).map_or("no pod", |pod| &pod.name)
}

/// Whether a memberlist node name belongs to a pod. A node name is the pod's name, optionally with a random
/// suffix of eight hex digits.
fn is_node_of(node: &str, pod: &str) -> bool {
    let Some(rest) = node.strip_prefix(pod) else { return false };
    let is_suffix = |digits: &str| digits.len() == 8 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    rest.is_empty() || rest.strip_prefix('-').is_some_and(is_suffix)
}

/// If a running process already suspects `pod`, returns a description and the index of the suspecting pod.
fn existing_suspicion(pod: &str, simulation: &Simulation) -> Option<(String, u32)> {
    let names = &simulation.world.names;
    simulation.pods.iter().find_map(|observer| {
        let swim = observer.process.as_ref()?.swim.as_ref()?;
        let mut suspects = swim.members().iter().filter(|member| member.state == MemberState::Suspect);
        let suspect = suspects.find(|member| is_node_of(&names[member.name.0 as usize], pod))?;
        let node = &names[suspect.name.0 as usize];
        Some((format!("{} already suspects {node}", observer.name), observer.index))
    })
}

fn match_suspicion(pod: &str, entry: &JournalEntry, simulation: &Simulation) -> Option<String> {
    match (&entry.what, entry.pod) {
        (JournalEvent::Member { name: node, state: MemberState::Suspect }, Some(observer))
            if is_node_of(node, pod) =>
        {
            Some(format!("{} suspects {node}", pod_name(simulation, observer)))
        }
        _ => None,
    }
}

fn match_log_line(text: &str, entry: &JournalEntry, simulation: &Simulation) -> Option<String> {
    let (JournalEvent::Log { line, .. }, Some(pod)) = (&entry.what, entry.pod) else { return None };
    let line_text = line.to_string();
    let is_match = line_text.to_ascii_lowercase().contains(&text.to_ascii_lowercase());
    is_match.then(|| format!("{} says: {line_text}", pod_name(simulation, pod)))
}

/// The ring that conditions refer to.
const INGESTER_RING: RingKind = RingKind::Ingester;

#[cfg(test)]
mod tests;
