//! Describes wrong beliefs in sentences.

use ringside_engine::base::text::format_list;
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::sim::member_state_label;

use crate::interaction::BeliefCell;
use crate::snapshot::{Belief, ProcessState, Snapshot};

/// The maximum number of observers that a sentence names. For a larger group it gives only the count.
const MAX_NAMED_OBSERVERS: usize = 3;

/// What an observer wrongly believes about a subject: its state in the ring or in memberlist. `None` means
/// that the observer doesn't list the subject.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum WrongBelief {
    Ring(Option<DisplayedState>),
    Member(Option<MemberState>),
}

/// Returns up to `max_sentences` sentences about wrong beliefs, such as
/// `loki-2 sees loki-1 as suspect; it is alive`. Observers with the same wrong belief share a sentence.
pub fn describe_wrong_beliefs(snapshot: &Snapshot, max_sentences: usize) -> Vec<String> {
    let beliefs = &snapshot.beliefs;
    let mut sentences = Vec::new();
    for (subject, (node, &true_state)) in snapshot.nodes.iter().zip(beliefs.true_states()).enumerate() {
        let mut observers_by_belief: Vec<(WrongBelief, Vec<u32>)> = Vec::new();
        let mut record = |wrong_belief: WrongBelief, observer: u32| match observers_by_belief
            .iter_mut()
            .find(|(other, _)| *other == wrong_belief)
        {
            Some((_, observers)) => observers.push(observer),
            None => observers_by_belief.push((wrong_belief, vec![observer])),
        };
        for observer in 0..snapshot.nodes.len() as u32 {
            let Some(&belief) = beliefs.row(observer).and_then(|row| row.get(subject)) else { continue };
            if !belief.ring_agrees_with(true_state) {
                record(WrongBelief::Ring(belief.ring), observer);
            }
            if !belief.member_agrees_with(true_state) {
                record(WrongBelief::Member(belief.member), observer);
            }
        }
        for (wrong_belief, observers) in observers_by_belief {
            if sentences.len() == max_sentences {
                return sentences;
            }
            let who = format_observers(snapshot, &observers);
            let [does, shows, sees] =
                if observers.len() == 1 { ["does", "shows", "sees"] } else { ["do", "show", "see"] };
            let name = &node.name;
            let in_ring = true_ring_state_label(node.process, true_state);
            let as_member = true_member_state_label(node.process, true_state);
            sentences.push(match wrong_belief {
                WrongBelief::Ring(None | Some(DisplayedState::LEFT)) => {
                    format!("{who} {does} not show {name}; the true state is {in_ring}")
                }
                WrongBelief::Ring(Some(state)) => {
                    format!("{who} {shows} {name} as {}; the true state is {in_ring}", state.name())
                }
                WrongBelief::Member(None) => format!("{who} {does} not know {name}; it is {as_member}"),
                WrongBelief::Member(Some(state)) => {
                    format!("{who} {sees} {name} as {}; it is {as_member}", member_state_label(state))
                }
            });
        }
    }
    sentences
}

/// Describes a cell, such as `loki-2 shows loki-1 as ACTIVE in the ring and sees it as suspect in
/// memberlist`.
pub fn describe_cell(snapshot: &Snapshot, cell: BeliefCell) -> String {
    let (observer_name, row) = match cell.observer {
        Some(observer) => (snapshot.node_name(observer), snapshot.beliefs.row(observer)),
        None => ("the truth", Some(snapshot.beliefs.true_states())),
    };
    let subject = snapshot.node_name(cell.subject);
    let Some(&belief) = row.and_then(|row| row.get(cell.subject as usize)) else {
        return format!("{observer_name} is not running, so it has no view");
    };
    let ring_clause = match belief.ring {
        None | Some(DisplayedState::LEFT) => format!("does not show {subject} in the ring"),
        Some(state) => format!("shows {subject} as {} in the ring", state.name()),
    };
    match belief.member {
        None => format!("{observer_name} {ring_clause} and does not know it as a member"),
        Some(state) => format!(
            "{observer_name} {ring_clause} and sees it as {} in memberlist",
            member_state_label(state)
        ),
    }
}

fn format_observers(snapshot: &Snapshot, observers: &[u32]) -> String {
    match observers.len() {
        0..=MAX_NAMED_OBSERVERS => {
            format_list(&observers.iter().map(|node| snapshot.node_name(*node)).collect::<Vec<_>>())
        }
        count => format!("{count} nodes"),
    }
}

fn true_ring_state_label(process: ProcessState, true_state: Belief) -> &'static str {
    match process {
        ProcessState::Up => true_state.visible_ring_state().map_or("not in the ring", DisplayedState::name),
        process => process.name(),
    }
}

fn true_member_state_label(process: ProcessState, true_state: Belief) -> &'static str {
    match process {
        ProcessState::Up => true_state.member.map_or("no member", member_state_label),
        process => process.name(),
    }
}
