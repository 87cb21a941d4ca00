//! Runs until a condition is met, and stops at exactly that event.
//!
//! Most conditions can only change when there is a new journal entry. A heartbeat becomes too old without any event,
//! so that condition has a deadline at which the run stops to check.

mod served;
mod stale;
mod text;
mod views;

use std::time::Duration;

use served::Served;
use stale::Stale;
pub use text::UntilError;
use views::Agreement;

use crate::base::time::Instant;
use crate::draw::snapshot::Topic;
use crate::dskit::lifecycle::RingKind;
use crate::dskit::memberlist::State;
use crate::sim::{JournalEntry, JournalEvent, Simulation, Span, Timeline};
use crate::simulator::actions::remedy::Remedy;
use crate::simulator::run::branch::Branch;

/// A condition to wait for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Until {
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
    /// A process logs a line with this text, in any case.
    LogLine {
        text: String,
    },
    At(Instant),
    /// The timeline has another milestone.
    NextMilestone,
}

/// What happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Found {
    pub at: Instant,
    /// A description in one sentence.
    pub why: String,
    /// The pod, if there is one.
    pub pod: Option<u32>,
}

/// The state of a search.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Progress {
    /// The condition is met, and the run is at that event.
    Found(Found),
    /// Not met yet; call again.
    Going,
    /// It will not be met: nothing else is scheduled, or the time limit is reached. With the reason.
    Nothing(String),
}

/// A search in progress.
#[derive(Debug, Clone)]
pub struct Search {
    until: Until,
    began: Instant,
    /// Number of journal entries already checked.
    seen: u64,
    pushes_failed: u64,
    queries_failed: u64,
    is_fresh: bool,
    agreement: Agreement,
    stale: Stale,
    served: Served,
}

/// Maximum virtual time of a search.
pub const LONGEST: Duration = Duration::from_secs(3600);
const NOTHING_PLANNED: &str = "nothing else is scheduled";

impl Search {
    /// A search from the simulation's current instant.
    pub fn new(until: Until, simulation: &Simulation) -> Self {
        let journal = &simulation.world.journal;
        let tally = simulation.world.ledger.tally;
        Self {
            until,
            began: simulation.now(),
            seen: journal.written(),
            pushes_failed: tally.pushes_failed,
            queries_failed: tally.queries_failed,
            is_fresh: true,
            agreement: Agreement::default(),
            stale: Stale::default(),
            served: Served::default(),
        }
    }

    /// The condition.
    pub fn until(&self) -> &Until {
        &self.until
    }

    /// When the search began.
    pub fn began(&self) -> Instant {
        self.began
    }

    /// When the search gives up.
    pub fn limit(&self) -> Instant {
        match self.until {
            Until::At(_) => Instant::NEVER,
            _ => self.began + LONGEST,
        }
    }

    /// Whether the condition is met. Call this after every event and at every deadline.
    fn check(&mut self, simulation: &Simulation) -> Option<Found> {
        let at = simulation.now();
        let is_first = std::mem::replace(&mut self.is_fresh, false);
        let found = |why: String, pod: Option<u32>| Some(Found { at, why, pod });
        match &self.until {
            Until::At(instant) => {
                (at >= *instant).then(|| Found { at, why: format!("it is {}", at.in_short()), pod: None })
            }
            Until::FirstFailedPush => {
                let failed = simulation.world.ledger.tally.pushes_failed;
                if failed == self.pushes_failed {
                    return None;
                }
                self.pushes_failed = failed;
                let (why, pod) = failure(simulation, "a push", is_push);
                found(why, pod)
            }
            Until::FirstFailedQuery => {
                let failed = simulation.world.ledger.tally.queries_failed;
                if failed == self.queries_failed {
                    return None;
                }
                self.queries_failed = failed;
                let (why, pod) = failure(simulation, "a query", is_query);
                found(why, pod)
            }
            Until::Served => self.served.check(simulation).and_then(|why| found(why, None)),
            Until::ViewsAgree => {
                let news = self.news(simulation);
                self.agreement.check(simulation, news || is_first).and_then(|why| found(why, None))
            }
            Until::Unhealthy { .. } => {
                let news = self.news(simulation);
                let Until::Unhealthy { id } = &self.until else { return None };
                self.stale
                    .check(id, simulation, news || is_first)
                    .and_then(|(why, pod)| found(why, Some(pod)))
            }
            Until::Suspected { pod } if is_first => {
                let pod = pod.clone();
                self.seen = simulation.world.journal.written();
                suspected_already(&pod, simulation).and_then(|(why, pod)| found(why, Some(pod)))
            }
            Until::Suspected { .. } | Until::LogLine { .. } => self.check_journal(simulation),
            // The record knows them: see `to_milestone`.
            Until::NextMilestone => None,
        }
    }

    /// When the condition may be met by time alone.
    fn deadline(&mut self, simulation: &Simulation) -> Option<Instant> {
        match &self.until {
            Until::At(instant) => Some(*instant),
            Until::Unhealthy { id } => self.stale.deadline(id, simulation),
            Until::Served => Some(self.served.due),
            _ => None,
        }
    }

    /// Runs until the condition is met, but for at most a `budget` of [`Simulation::work`].
    pub fn run(&mut self, branch: &mut Branch, budget: u64) -> Progress {
        let progress = match self.until {
            Until::NextMilestone => self.to_milestone(branch, budget),
            _ => self.run_to_event(branch.timeline_mut(), budget),
        };
        branch.collect();
        progress
    }

    /// Goes on to the first milestone of the record after the beginning, but for details: one that is known from an earlier
    /// visit, or the next that is written down.
    fn to_milestone(&self, branch: &mut Branch, budget: u64) -> Progress {
        let mut left = budget;
        while left > 0 {
            let work = branch.simulation().work();
            let milestones = &branch.record().history.milestones;
            let first = milestones.partition_point(|milestone| milestone.at <= self.began);
            let next = milestones[first..].iter().find(|milestone| milestone.topic != Topic::Detail);
            match (next, branch.simulation().next_at()) {
                (Some(next), _) if next.at <= branch.now() => {
                    return Progress::Found(Found {
                        at: next.at,
                        why: next.text.to_string(),
                        pod: next.node,
                    });
                }
                (Some(next), _) => {
                    let at = next.at;
                    branch.advance(at, || false);
                }
                (None, None) => return Progress::Nothing(NOTHING_PLANNED.into()),
                (None, Some(next)) if next > self.limit() => {
                    branch.advance(self.limit(), || true);
                    return Progress::Nothing(format!("not within {}", Span(LONGEST)));
                }
                (None, Some(_)) => branch.step(),
            }
            left = left.saturating_sub(branch.simulation().work() - work + 1);
        }
        Progress::Going
    }

    fn run_to_event(&mut self, timeline: &mut Timeline, budget: u64) -> Progress {
        if self.is_fresh {
            if let Some(found) = self.check(timeline.present()) {
                return Progress::Found(found);
            }
            // An hour that changes nothing isn't worth the wait.
            if self.until == Until::Served
                && let Some(remedy) = Remedy::needed(timeline.present(), timeline.steps())
            {
                return Progress::Nothing(remedy.words);
            }
        }
        let mut left = budget;
        while left > 0 {
            let (work, seen) = (timeline.present().work(), self.seen);
            let deadline = self.deadline(timeline.present());
            let limit = self.limit();
            let next = timeline.present().next_at();
            let to = [next, deadline].into_iter().flatten().min();
            match to {
                None => return Progress::Nothing(NOTHING_PLANNED.into()),
                Some(to) if to > limit => {
                    timeline.advance(limit, u64::MAX);
                    return Progress::Nothing(format!("not within {}", Span(LONGEST)));
                }
                // Events at the deadline come first, as they may postpone it.
                Some(to) if next == Some(to) => timeline.step(),
                Some(to) => {
                    timeline.advance(to, u64::MAX);
                }
            }
            if let Some(found) = self.check(timeline.present()) {
                return Progress::Found(found);
            }
            let pods = timeline.present().pods.len() as u64;
            // Comparing all copies of the ring counts as work too.
            let looked = if self.seen == seen { 1 } else { 1 + pods * pods / 100 };
            left = left.saturating_sub(timeline.present().work() - work + looked);
        }
        Progress::Going
    }

    /// Whether the journal has anything new about rings or running processes.
    fn news(&mut self, simulation: &Simulation) -> bool {
        let journal = &simulation.world.journal;
        let written = journal.written();
        if written == self.seen {
            return false;
        }
        let mut fresh = 0;
        let mut tells = false;
        for entry in journal.since(self.seen) {
            fresh += 1;
            tells |= matches!(
                entry.what,
                JournalEvent::Instance { .. }
                    | JournalEvent::Started { .. }
                    | JournalEvent::Exited { .. }
                    | JournalEvent::Fault { .. }
            );
        }
        // Dropped entries may have contained anything.
        tells |= fresh < written - self.seen;
        self.seen = written;
        tells
    }

    fn check_journal(&mut self, simulation: &Simulation) -> Option<Found> {
        let journal = &simulation.world.journal;
        let written = journal.written();
        if written == self.seen {
            return None;
        }
        let seen = std::mem::replace(&mut self.seen, written);
        for entry in journal.since(seen) {
            let why = match &self.until {
                Until::Suspected { pod } => suspicion(pod, entry, simulation),
                Until::LogLine { text } => line_with(text, entry, simulation),
                _ => None,
            };
            if let Some(why) = why {
                return Some(Found { at: entry.at, why, pod: entry.pod });
            }
        }
        None
    }
}

fn is_push(what: &JournalEvent) -> Option<&String> {
    match what {
        JournalEvent::Push { error, .. } => error.as_ref(),
        _ => None,
    }
}

fn is_query(what: &JournalEvent) -> Option<&String> {
    match what {
        JournalEvent::Query { error, .. } => error.as_ref(),
        _ => None,
    }
}

/// The latest failure of this kind in words, and the pod involved.
fn failure(
    simulation: &Simulation,
    what: &str,
    error: impl Fn(&JournalEvent) -> Option<&String>,
) -> (String, Option<u32>) {
    let newest = simulation.world.journal.entries().rev().take(1000);
    let failed = newest.filter_map(|entry| Some((error(&entry.what)?, entry.pod))).next();
    match failed {
        Some((error, Some(pod))) => {
            (format!("{what} through {} failed: {error}", name(simulation, pod)), Some(pod))
        }
        Some((error, None)) => (format!("{what} failed: {error}"), None),
        None => (format!("{what} failed"), None),
    }
}

fn name(simulation: &Simulation, pod: u32) -> &str {
    simulation.pods.get(pod as usize).map_or("no pod", |pod| &pod.name)
}

/// Whether a memberlist name belongs to a pod: its own, or with a random suffix of eight digits.
fn is_node_of(node: &str, pod: &str) -> bool {
    let Some(rest) = node.strip_prefix(pod) else { return false };
    let is_suffix = |digits: &str| digits.len() == 8 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    rest.is_empty() || rest.strip_prefix('-').is_some_and(is_suffix)
}

fn suspected_already(pod: &str, simulation: &Simulation) -> Option<(String, u32)> {
    let names = &simulation.world.names;
    simulation.pods.iter().find_map(|observer| {
        let swim = observer.process.as_ref()?.swim.as_ref()?;
        let mut suspects = swim.members().iter().filter(|member| member.state == State::Suspect);
        let suspect = suspects.find(|member| is_node_of(&names[member.name.0 as usize], pod))?;
        let node = &names[suspect.name.0 as usize];
        Some((format!("{} already suspects {node}", observer.name), observer.index))
    })
}

fn suspicion(pod: &str, entry: &JournalEntry, simulation: &Simulation) -> Option<String> {
    match (&entry.what, entry.pod) {
        (JournalEvent::Member { name: node, state: State::Suspect }, Some(observer))
            if is_node_of(node, pod) =>
        {
            Some(format!("{} suspects {node}", name(simulation, observer)))
        }
        _ => None,
    }
}

fn line_with(text: &str, entry: &JournalEntry, simulation: &Simulation) -> Option<String> {
    let (JournalEvent::Log { line, .. }, Some(pod)) = (&entry.what, entry.pod) else { return None };
    let said = line.to_string();
    let matches = said.to_ascii_lowercase().contains(&text.to_ascii_lowercase());
    matches.then(|| format!("{} says: {said}", name(simulation, pod)))
}

/// The ring that conditions refer to.
const RING: RingKind = RingKind::Ingester;

#[cfg(test)]
mod tests;
