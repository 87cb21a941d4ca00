//! Describes wrong beliefs in sentences.

use crate::base::text::format_list;
use crate::draw::interaction::BeliefCell;
use crate::draw::snapshot::{Belief, ProcessState, Snapshot};
use crate::dskit::memberlist::MemberState;
use crate::dskit::ring::DisplayedState;
use crate::sim::state_name;

/// If there are more observers, they are counted instead of named.
const MAX_NAMED_OBSERVERS: usize = 3;

/// A kind of wrong belief about a subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum WrongBelief {
    Ring(Option<DisplayedState>),
    Member(Option<MemberState>),
}

/// Up to `limit` sentences about wrong beliefs, such as `loki-2 sees loki-1 as suspect; it is alive`.
/// Observers with the same wrong belief share a sentence.
pub fn disagreements(snapshot: &Snapshot, limit: usize) -> Vec<String> {
    let beliefs = &snapshot.beliefs;
    let mut sentences = Vec::new();
    for (subject, (node, &truth)) in snapshot.nodes.iter().zip(beliefs.truth()).enumerate() {
        let mut groups: Vec<(WrongBelief, Vec<u32>)> = Vec::new();
        let mut record =
            |wrong: WrongBelief, observer: u32| match groups.iter_mut().find(|(other, _)| *other == wrong) {
                Some((_, observers)) => observers.push(observer),
                None => groups.push((wrong, vec![observer])),
            };
        for observer in 0..snapshot.nodes.len() as u32 {
            let Some(&belief) = beliefs.row(observer).and_then(|row| row.get(subject)) else { continue };
            if !belief.ring_agrees_with(truth) {
                record(WrongBelief::Ring(belief.ring), observer);
            }
            if !belief.member_agrees_with(truth) {
                record(WrongBelief::Member(belief.member), observer);
            }
        }
        for (wrong, observers) in groups {
            if sentences.len() == limit {
                return sentences;
            }
            let observer_names = format_observers(snapshot, &observers);
            let verb_suffix = if observers.len() == 1 { "s" } else { "" };
            let name = &node.name;
            sentences.push(match wrong {
                WrongBelief::Ring(None | Some(DisplayedState::LEFT)) => {
                    let do_or_does = if verb_suffix.is_empty() { "do" } else { "does" };
                    format!(
                        "{observer_names} {do_or_does} not show {name}; the true state is {}",
                        true_ring_state(node.process, truth)
                    )
                }
                WrongBelief::Ring(Some(state)) => {
                    format!(
                        "{observer_names} show{verb_suffix} {name} as {}; the true state is {}",
                        state.name(),
                        true_ring_state(node.process, truth)
                    )
                }
                WrongBelief::Member(None) => {
                    let do_or_does = if verb_suffix.is_empty() { "do" } else { "does" };
                    format!(
                        "{observer_names} {do_or_does} not know {name}; it is {}",
                        true_member_state(node.process, truth)
                    )
                }
                WrongBelief::Member(Some(state)) => format!(
                    "{observer_names} see{verb_suffix} {name} as {}; it is {}",
                    state_name(state),
                    true_member_state(node.process, truth)
                ),
            });
        }
    }
    sentences
}

/// Describes a cell, such as `loki-2 shows loki-1 as ACTIVE in the ring and sees it as suspect in
/// memberlist`.
pub fn describe(snapshot: &Snapshot, cell: BeliefCell) -> String {
    let (observer_name, row) = match cell.observer {
        Some(observer) => (snapshot.name(observer), snapshot.beliefs.row(observer)),
        None if snapshot.beliefs.only_newest => ("the newest copy", Some(snapshot.beliefs.truth())),
        None => ("the truth", Some(snapshot.beliefs.truth())),
    };
    let subject = snapshot.name(cell.subject);
    let Some(&belief) = row.and_then(|row| row.get(cell.subject as usize)) else {
        return if snapshot.beliefs.only_newest {
            format!("{observer_name} has not sent its ring yet")
        } else {
            format!("{observer_name} is not running, so it has no view")
        };
    };
    let ring = match belief.ring {
        None | Some(DisplayedState::LEFT) => format!("does not show {subject} in the ring"),
        Some(state) => format!("shows {subject} as {} in the ring", state.name()),
    };
    match belief.member {
        // No source was asked for its members.
        None if snapshot.beliefs.only_newest => format!("{observer_name} {ring}"),
        None => format!("{observer_name} {ring} and does not know it as a member"),
        Some(state) => format!("{observer_name} {ring} and sees it as {} in memberlist", state_name(state)),
    }
}

fn format_observers(snapshot: &Snapshot, observers: &[u32]) -> String {
    match observers.len() {
        0..=MAX_NAMED_OBSERVERS => {
            format_list(&observers.iter().map(|node| snapshot.name(*node)).collect::<Vec<_>>())
        }
        count => format!("{count} nodes"),
    }
}

fn true_ring_state(process: ProcessState, truth: Belief) -> &'static str {
    match process {
        ProcessState::Up => match truth.ring {
            None | Some(DisplayedState::LEFT) => "not in the ring",
            Some(state) => state.name(),
        },
        process => process.name(),
    }
}

fn true_member_state(process: ProcessState, truth: Belief) -> &'static str {
    match process {
        ProcessState::Up => truth.member.map_or("no member", state_name),
        process => process.name(),
    }
}
