//! A log shows when a process was running, but not its state in the ring, so a lane is only ever up or down.

use std::collections::BTreeSet;

use ringside_draw::snapshot::{History, Lane, Milestone, Node, Phase, Snapshot};
use ringside_engine::base::time::Instant;

use crate::logs::{LogEvent, LogEventKind};

/// The maximum number of lanes. With more pods, the lanes would be too thin to draw.
pub const MAX_LANES: usize = 60;

/// Builds a timeline that starts at the first event. `None` if there are fewer than two events or too many
/// pods.
pub fn build_lanes(events: &[LogEvent]) -> Option<(Snapshot, History)> {
    let start = events.iter().map(|event| event.at).min()?;
    let mut seen = BTreeSet::new();
    let pods = events.iter().map(|event| event.pod.as_str());
    let pods: Vec<_> = pods.filter(|pod| !pod.is_empty() && seen.insert(*pod)).collect();
    if events.len() < 2 || pods.is_empty() || pods.len() > MAX_LANES {
        return None;
    }
    let mut history = History { lanes: vec![Lane::default(); pods.len()], ..History::default() };
    for event in events {
        let instant = Instant::from_nanos(event.at.0.saturating_sub(start.0).unsigned_abs());
        let node = pods.iter().position(|pod| *pod == event.pod).map(|index| index as u32);
        if let Some(lane) = node.and_then(|node| history.lanes.get_mut(node as usize)) {
            let is_down =
                matches!(event.kind, LogEventKind::Stopped | LogEventKind::Crashed | LogEventKind::Vanished);
            // A process that stops was running before, even if the log starts later.
            if lane.phases().is_empty() && (is_down || event.kind == LogEventKind::Stopping) {
                lane.enter_phase(Instant::START, Phase::Up);
            }
            lane.enter_phase(instant, if is_down { Phase::Down } else { Phase::Up });
        }
        let is_fault = !event.kind.is_routine();
        let text = event.text.as_str().into();
        history.milestones.push(Milestone { at: instant, node, is_fault, text, ..Milestone::default() });
        history.explored = history.explored.max(instant);
    }
    let mut snapshot = Snapshot { now: history.explored, ..Snapshot::default() };
    snapshot.zones.push("".into());
    snapshot.nodes = pods.into_iter().map(|name| Node::from_name(&name.into())).collect();
    Some((snapshot, history))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::logs::LogTime;

    fn event(seconds: i64, kind: LogEventKind, pod: &str) -> LogEvent {
        LogEvent {
            at: LogTime(0).plus_secs(seconds),
            kind,
            pod: pod.into(),
            text: format!("{pod} {kind:?}"),
            id: None,
        }
    }

    #[test]
    fn lane_follows_starts_and_crashes() {
        let events = [
            event(100, LogEventKind::Start, "loki-0"),
            event(101, LogEventKind::Incident, "loki-1"),
            event(130, LogEventKind::Crashed, "loki-0"),
            event(140, LogEventKind::Start, "loki-0"),
        ];
        let (snapshot, history) = build_lanes(&events).unwrap();
        assert_eq!(snapshot.nodes.iter().map(|node| &*node.name).collect::<Vec<_>>(), ["loki-0", "loki-1"]);
        let instant = |seconds: u64| Instant::from_nanos(seconds * 1_000_000_000);
        let phases = [(instant(0), Phase::Up), (instant(30), Phase::Down), (instant(40), Phase::Up)];
        assert_eq!(history.lanes[0].phases(), phases);
        assert_eq!(history.lanes[1].phases(), [(instant(1), Phase::Up)]);
        assert_eq!(
            history.milestones.iter().map(|milestone| milestone.is_fault).collect::<Vec<_>>(),
            [false, true, true, false]
        );
        assert_eq!(history.explored, instant(40));
    }

    #[test]
    fn pod_that_only_stops_was_up_from_the_start() {
        let events = [event(1, LogEventKind::Up, "a"), event(9, LogEventKind::Stopped, "b")];
        let (_, history) = build_lanes(&events).unwrap();
        assert_eq!(history.lanes[1].phase_at(Instant::START), Phase::Up);
    }

    #[test]
    fn no_timeline_for_too_few_events_or_too_many_pods() {
        assert!(build_lanes(&[event(1, LogEventKind::Up, "a")]).is_none());
        let many_pod_events: Vec<_> =
            (0..100).map(|n| event(n, LogEventKind::Up, &format!("loki-{n}"))).collect();
        assert!(build_lanes(&many_pod_events).is_none());
    }
}
