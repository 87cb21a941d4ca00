//! Turns a log's events into lanes for the timeline: one per pod, with flags.
//!
//! A log shows when a process runs but not its state in the ring, so a lane is only up or down.

use std::collections::BTreeMap;

use crate::base::time::Instant;
use crate::doctor::logs::{Moment, MomentKind, Stamp};
use crate::draw::snapshot::{History, Lane, Milestone, Node, Phase, Snapshot};

/// More pods than this would be too thin to draw.
pub const MOST_LANES: usize = 60;

/// The picture starts at the first event. `None` with fewer than two events or too many pods.
pub fn lanes(moments: &[Moment]) -> Option<(Snapshot, History)> {
    let start = moments.iter().map(|moment| moment.at).min()?;
    let mut places = BTreeMap::<&str, u32>::new();
    for moment in moments.iter().filter(|moment| !moment.pod.is_empty()) {
        let next = places.len() as u32;
        places.entry(&moment.pod).or_insert(next);
    }
    if moments.len() < 2 || places.is_empty() || places.len() > MOST_LANES {
        return None;
    }
    let mut history = History { lanes: vec![Lane::default(); places.len()], ..History::default() };
    for moment in moments {
        let at = since(start, moment.at);
        let node = places.get(moment.pod.as_str()).copied();
        if let Some(lane) = node.and_then(|node| history.lanes.get_mut(node as usize)) {
            match moment.kind {
                MomentKind::Stopped | MomentKind::Crashed | MomentKind::Vanished => {
                    // A process that stops was running before, even if the log starts later.
                    if lane.phases().is_empty() {
                        lane.enter(Instant::START, Phase::Up);
                    }
                    lane.enter(at, Phase::Down);
                }
                MomentKind::Stopping if lane.phases().is_empty() => lane.enter(Instant::START, Phase::Up),
                _ => lane.enter(at, Phase::Up),
            }
        }
        let is_fault = !matches!(
            moment.kind,
            MomentKind::Start
                | MomentKind::Joined
                | MomentKind::Up
                | MomentKind::Stopping
                | MomentKind::Stopped
        );
        let text = moment.text.as_str().into();
        history.milestones.push(Milestone { at, node, is_fault, text, ..Milestone::default() });
        history.explored = history.explored.max(at);
    }
    let mut snapshot = Snapshot { now: history.explored, ..Snapshot::default() };
    snapshot.zones.push("".into());
    let mut names = Vec::from_iter(places);
    names.sort_by_key(|(_, place)| *place);
    snapshot.nodes = names.into_iter().map(|(name, _)| Node::heard_of(&name.into())).collect();
    Some((snapshot, history))
}

fn since(start: Stamp, at: Stamp) -> Instant {
    Instant::from_nanos(u64::try_from(at.0.saturating_sub(start.0)).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn moment(seconds: i64, kind: MomentKind, pod: &str) -> Moment {
        Moment {
            at: Stamp(0).plus(seconds),
            kind,
            pod: pod.into(),
            text: format!("{pod} {kind:?}"),
            id: None,
        }
    }

    #[test]
    fn a_process_is_up_from_its_start_to_its_end_and_again() {
        let moments = [
            moment(100, MomentKind::Start, "loki-0"),
            moment(101, MomentKind::Incident, "loki-1"),
            moment(130, MomentKind::Crashed, "loki-0"),
            moment(140, MomentKind::Start, "loki-0"),
        ];
        let (snapshot, history) = lanes(&moments).unwrap();
        assert_eq!(Vec::from_iter(snapshot.nodes.iter().map(|node| &*node.name)), ["loki-0", "loki-1"]);
        let at = |seconds: u64| Instant::from_nanos(seconds * 1_000_000_000);
        let phases = [(at(0), Phase::Up), (at(30), Phase::Down), (at(40), Phase::Up)];
        assert_eq!(history.lanes[0].phases(), phases);
        assert_eq!(history.lanes[1].phases(), [(at(1), Phase::Up)]);
        assert_eq!(
            Vec::from_iter(history.milestones.iter().map(|one| one.is_fault)),
            [false, true, true, false]
        );
        assert_eq!(history.explored, at(40));
    }

    #[test]
    fn who_only_stops_was_there_before() {
        let moments = [moment(1, MomentKind::Up, "a"), moment(9, MomentKind::Stopped, "b")];
        let (_, history) = lanes(&moments).unwrap();
        assert_eq!(history.lanes[1].at(Instant::START), Phase::Up);
    }

    #[test]
    fn too_little_and_too_much_have_no_picture() {
        assert!(lanes(&[moment(1, MomentKind::Up, "a")]).is_none());
        let many = Vec::from_iter((0..100).map(|n| moment(n, MomentKind::Up, &format!("loki-{n}"))));
        assert!(lanes(&many).is_none());
    }
}
