//! A run's timeline as a list: past commands, their effects, and the upcoming commands.

use std::collections::BTreeSet;
use std::sync::Arc;

use ringside_draw::pods::unit::Unit;
use ringside_draw::snapshot::{Milestone, MilestoneCause, MilestoneTopic};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Simulation, TimedCommand};

use crate::actions::script::executed_count;
use crate::run::branch::Branch;
use crate::story::is_main_step;
use crate::story::phrases::{Nouns, affected_pods, describe_command};

const MAX_PAST_EVENTS: usize = 8;
const MAX_UPCOMING_EVENTS: usize = 2;

/// An entry in the timeline's event list.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct TimelineEvent {
    pub at: Instant,
    /// The description of the event.
    pub words: Arc<str>,
    /// The cause of the event, if known.
    pub why: Option<MilestoneCause>,
    pub kind: TimelineEventKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum TimelineEventKind {
    /// A past event.
    Past,
    /// A past event that changed whether pushes or queries fail.
    Turn,
    /// A scheduled command.
    Coming,
}

/// The latest and the next events of a run, oldest first. If `pod` is given, returns that pod's events,
/// including minor ones (`MilestoneTopic::Detail`); otherwise, those of the whole cluster.
pub fn timeline_events(run: &Branch, pod: Option<u32>) -> Vec<TimelineEvent> {
    let (now, record) = (run.now(), run.record());
    let milestones = &record.history.milestones;
    let past_count = milestones.partition_point(|milestone| milestone.at <= now);
    let is_relevant = |milestone: &&Milestone| match pod {
        Some(pod) => milestone.involves(pod),
        None => milestone.topic != MilestoneTopic::Detail,
    };
    // A repeated event is only listed once.
    let mut seen_texts = BTreeSet::new();
    let relevant = milestones[..past_count]
        .iter()
        .rev()
        .filter(is_relevant)
        .filter(|milestone| seen_texts.insert(&milestone.text));
    let mut events = Vec::<TimelineEvent>::new();
    // Pods that become ready one after another are merged into one event.
    let mut ready_count = 0;
    for milestone in relevant {
        let is_ready_event = pod.is_none() && milestone.topic == MilestoneTopic::Ready;
        if is_ready_event && ready_count > 0 {
            ready_count += 1;
            if let Some(last) = events.last_mut() {
                (last.words, last.why) =
                    (format!("{ready_count} {}s are ready", Unit::of(run.simulation())).into(), None);
            }
            continue;
        }
        if events.len() == MAX_PAST_EVENTS {
            break;
        }
        ready_count = u32::from(is_ready_event);
        let kind = if milestone.topic == MilestoneTopic::Requests {
            TimelineEventKind::Turn
        } else {
            TimelineEventKind::Past
        };
        let cause = milestone.why.clone().or_else(|| cause_from_log(run, milestone));
        events.push(TimelineEvent { at: milestone.at, words: Arc::clone(&milestone.text), why: cause, kind });
    }
    events.reverse();
    let upcoming = upcoming_events(run.simulation(), run.steps(), now);
    let upcoming = upcoming.filter(|(_, pods)| pod.is_none_or(|pod| pods.contains(&pod)));
    events.extend(upcoming.map(|(event, _)| event).take(MAX_UPCOMING_EVENTS));
    events
}

/// The commands scheduled after an instant, in time order, each with the pods that it affects.
pub(crate) fn upcoming_events(
    simulation: &Simulation,
    steps: &[TimedCommand],
    after: Instant,
) -> impl Iterator<Item = (TimelineEvent, Vec<u32>)> {
    let pending = TimedCommand::in_order(steps).skip(executed_count(steps, after));
    pending.filter(|step| is_main_step(step)).map(move |step| {
        let description = describe_command(&step.command, false, &Nouns::of(simulation)).into();
        let cause = (!step.note.is_empty()).then(|| MilestoneCause::Reason(step.note.as_str().into()));
        let event = TimelineEvent {
            at: step.instant(),
            words: description,
            why: cause,
            kind: TimelineEventKind::Coming,
        };
        (event, affected_pods(&step.command, simulation))
    })
}

/// The line that the milestone's pod logged at the exact instant of the milestone, for use as its cause.
fn cause_from_log(run: &Branch, milestone: &Milestone) -> Option<MilestoneCause> {
    let line = run.record().log.last_lines(milestone.node?, milestone.at, 1).pop()?;
    // The log line of a failed request doesn't explain the milestone.
    let is_related = line.at == milestone.at && !line.line.message.contains("/loki/api/");
    is_related.then(|| MilestoneCause::Loki(Arc::from(&*line.line.message)))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ringside_engine::sim::experiment::catalog;

    use super::*;
    use crate::Simulator;
    use crate::tests::go_to;

    fn event_lines_at(simulator: &mut Simulator, second: u64, pod: Option<u32>) -> Vec<String> {
        go_to(simulator, Instant::START + Duration::from_secs(second));
        let events = timeline_events(simulator.current(), pod).into_iter();
        events.map(|event| format!("{} {}", event.at.format_stopwatch(0), event.words)).collect()
    }

    #[test]
    fn the_cluster_timeline_has_causes_before_effects_and_no_details() {
        let mut simulator = Simulator::new(catalog::find("second-ghost").unwrap()).unwrap();
        let lines = event_lines_at(&mut simulator, 190, None);
        let index_of = |text: &str| {
            let index = lines.iter().position(|line| line.contains(text));
            index.unwrap_or_else(|| panic!("{text} in {lines:#?}"))
        };
        let expected_order = [
            "ingester-4 was killed",
            "the ring marks ingester-4 as UNHEALTHY",
            "ingester-5 was killed",
            "queries and some pushes fail",
            "the entry of ingester-4 is forgotten",
        ];
        assert!(expected_order.map(index_of).is_sorted(), "{lines:#?}");
        assert!(!lines.iter().any(|line| line.contains("suspects")), "{lines:#?}");
        let failure =
            timeline_events(simulator.current(), None).into_iter().find(|event| event.words.contains("fail"));
        assert!(
            matches!(failure.and_then(|failure| failure.why), Some(MilestoneCause::Loki(_))),
            "Loki's answer explains it"
        );
    }

    #[test]
    fn a_pod_timeline_includes_gossip_about_it_and_zone_wide_commands() {
        let mut simulator = Simulator::new(catalog::find("zone-outage").unwrap()).unwrap();
        let pod = simulator.simulation().find_pod("ingester-4").ok();
        let lines = event_lines_at(&mut simulator, 100, pod);
        assert!(
            lines.iter().any(|line| line.ends_with("every pod in zone-b went down with its node")),
            "{lines:#?}"
        );
        assert!(lines.iter().any(|line| line.contains(" declares ingester-4 dead")), "{lines:#?}");
        assert!(lines.iter().any(|line| line.ends_with("every pod in zone-b starts again")), "{lines:#?}");
        assert!(!lines.iter().any(|line| line.contains("ingester-2")), "{lines:#?}");
    }
}
