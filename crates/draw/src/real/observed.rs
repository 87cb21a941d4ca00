//! Converts the `/ring` responses polled from a real cluster to a snapshot and a history, so that real
//! clusters use the same diagrams as simulated ones.

use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::compare;
use ringside_cluster::history::{ChangeKind, RingFrame};
use ringside_cluster::watch::{Source, frames_at, time_range};
use ringside_engine::base::sort;
use ringside_engine::base::time::{DurationStyle, Instant, WallTime};
use ringside_engine::dskit::memberlist::MemberState;
use ringside_engine::dskit::ring::DisplayedState;

use crate::snapshot::{Belief, History, Lane, Milestone, Node, Phase, Snapshot};
use crate::table::natural_cmp;

/// The maximum number of ring changes that the timeline shows. Older ones appear only in the list of changes.
const MAX_MILESTONES: usize = 2_000;

/// Converts wall-clock time to diagram time, which starts at `start`, the time of the first `/ring` response.
pub fn to_instant(start: WallTime, at: WallTime) -> Instant {
    let nanos = at.since(start).unwrap_or_default().as_nanos();
    Instant::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
}

/// Converts diagram time to wall-clock time.
pub fn to_wall_time(start: WallTime, at: Instant) -> WallTime {
    start.add_nanos(i64::try_from(at.nanos()).unwrap_or(i64::MAX))
}

/// Fills `snapshot` with what each source believed about each instance at time `at`. The snapshot's nodes are
/// the sources, in the given order, followed by the instances that aren't sources.
pub fn fill_beliefs(sources: &[&Source], at: WallTime, heartbeat_timeout: Duration, snapshot: &mut Snapshot) {
    let start = time_range(sources).map_or(at, |(start, _)| start);
    snapshot.now = to_instant(start, at);
    snapshot.observer = None;
    let frames = frames_at(sources, at);
    let newest_entries = compare::newest_entries(frames.iter().copied().flatten());

    let source_ids = source_instance_ids(sources, &frames, &newest_entries);
    snapshot.nodes.clear();
    snapshot.zones.clear();
    snapshot.zones.push("".into());
    for (source, id) in sources.iter().zip(&source_ids) {
        snapshot.nodes.push(Node::from_name(id.map_or(&source.name, |id| id)));
    }
    let other_entries = newest_entries.iter().filter(|entry| !source_ids.contains(&Some(&entry.id)));
    let mut other_ids: Vec<_> = other_entries.map(|entry| &entry.id).collect();
    sort::by(&mut other_ids, |a, b| natural_cmp(a, b));
    snapshot.nodes.extend(other_ids.into_iter().map(Node::from_name));

    snapshot.beliefs.only_newest = true;
    snapshot.beliefs.resize(sources.len(), snapshot.nodes.len());
    // Pairs of instance ID and node index, sorted by ID for binary search.
    let mut subjects: Vec<(&str, usize)> =
        snapshot.nodes.iter().enumerate().map(|(index, node)| (&*node.name, index)).collect();
    subjects.retain(|(_, index)| *index >= sources.len() || source_ids[*index].is_some());
    subjects.sort_unstable();
    let node_index_of =
        |id: &str| subjects.binary_search_by(|(name, _)| (*name).cmp(id)).ok().map(|index| subjects[index].1);

    let member_state = |id: &str, addr: &str| {
        let mut memberlists = sources.iter().filter_map(|source| source.memberlist.as_ref()).peekable();
        memberlists.peek()?;
        memberlists.any(|memberlist| memberlist.member_of(id, addr).is_some()).then_some(MemberState::Alive)
    };
    let mut true_states = vec![Belief::default(); snapshot.nodes.len()];
    for newest_entry in &newest_entries {
        let entry = frames.iter().flatten().find_map(|frame| {
            frame.roster.index_of(&newest_entry.id).map(|index| &frame.roster.entries()[index])
        });
        let Some(index) = node_index_of(&newest_entry.id) else { continue };
        let age = at.since(WallTime::from_unix_secs(newest_entry.heartbeat));
        let addr = entry.map_or("", |entry| &*entry.addr);
        true_states[index] =
            to_belief(newest_entry.state, age, heartbeat_timeout, member_state(&newest_entry.id, addr));
    }
    for (observer, (source, frame)) in sources.iter().zip(&frames).enumerate() {
        let Some(frame) = frame else {
            snapshot.beliefs.clear_row(observer as u32);
            continue;
        };
        let row = snapshot.beliefs.row_mut(observer as u32);
        // A source without a `/memberlist` response copies the top row's member state, so that it shows no
        // mismatch.
        for (cell, true_state) in row.iter_mut().zip(&true_states) {
            let member = true_state.member.filter(|_| source.memberlist.is_none());
            *cell = Belief { member, ..Belief::default() };
        }
        for (entry_index, entry) in frame.roster.entries().iter().enumerate() {
            let Some(index) = node_index_of(&entry.id) else { continue };
            let age = frame.now().since(WallTime::from_unix_secs(frame.heartbeat(entry_index)));
            let member = match &source.memberlist {
                None => true_states[index].member,
                Some(memberlist) => memberlist.member_of(&entry.id, &entry.addr).map(|_| MemberState::Alive),
            };
            let (shown_state, heartbeat) = (frame.state(entry_index), frame.heartbeat(entry_index));
            let newest_entry = newest_entries
                .binary_search_by(|candidate| candidate.id.cmp(&entry.id))
                .map(|index| &newest_entries[index]);
            let state = match newest_entry {
                Ok(newest_entry) if newest_entry.agrees_with(shown_state, heartbeat) => newest_entry.state,
                _ => shown_state,
            };
            row[index] = to_belief(state, age, heartbeat_timeout, member);
        }
    }
    for (node, belief) in snapshot.nodes.iter_mut().zip(&true_states) {
        node.instance = belief.visible_ring_state();
        node.member = belief.member;
    }
    snapshot.beliefs.true_states_mut().copy_from_slice(&true_states);
}

/// Returns the ID of each source’s own instance, if it has one.
fn source_instance_ids<'a>(
    sources: &[&Source],
    frames: &[Option<&'a RingFrame>],
    newest_entries: &'a [compare::NewestEntry],
) -> Vec<Option<&'a Arc<str>>> {
    let own_instance_id = |source_index: usize| {
        let Some(frame) = frames[source_index] else {
            // A source that never responded is matched by its name.
            return newest_entries
                .iter()
                .map(|entry| &entry.id)
                .find(|id| ***id == *sources[source_index].name);
        };
        Some(&frame.roster.entries()[sources[source_index].own_instance_index(frame)?].id)
    };
    // If two sources are the same process, the second one gets a separate node.
    let mut source_ids: Vec<Option<&Arc<str>>> = Vec::with_capacity(sources.len());
    for source_index in 0..sources.len() {
        let id = own_instance_id(source_index).filter(|id| !source_ids.contains(&Some(*id)));
        source_ids.push(id);
    }
    source_ids
}

fn to_belief(
    state: DisplayedState,
    age: Option<Duration>,
    timeout: Duration,
    member: Option<MemberState>,
) -> Belief {
    let age_in_eighths = age.unwrap_or_default().as_millis() * 8 / timeout.as_millis().max(1);
    Belief { ring: Some(state), age: age_in_eighths.min(8) as u8, member }
}

fn to_phase(state: DisplayedState) -> Phase {
    match state {
        DisplayedState::Unhealthy => Phase::Unhealthy,
        DisplayedState::ACTIVE => Phase::Active,
        DisplayedState::LEAVING => Phase::Leaving,
        DisplayedState::PENDING => Phase::Pending,
        DisplayedState::JOINING => Phase::Joining,
        DisplayedState::LEFT => Phase::Down,
    }
}

/// Builds the timeline of the source at `source_index`: a snapshot at time `at`, and a history with a lane
/// for every instance that the source has ever shown, sorted by name. Time starts at the earliest `/ring`
/// response of all `sources`.
pub fn build_timeline(sources: &[&Source], source_index: usize, at: WallTime) -> (Snapshot, History) {
    let mut snapshot = Snapshot::default();
    let mut history = History::default();
    let (Some((start, _)), Some(source)) = (time_range(sources), sources.get(source_index)) else {
        return (snapshot, history);
    };
    snapshot.now = to_instant(start, at);
    snapshot.zones.push("".into());
    let mut instance_ids = std::collections::BTreeSet::<&Arc<str>>::new();
    let mut previous_frame: Option<&RingFrame> = None;
    for frame in source.history.frames() {
        if previous_frame.is_none_or(|previous| !Arc::ptr_eq(&previous.roster, &frame.roster)) {
            instance_ids.extend(frame.roster.entries().iter().map(|entry| &entry.id));
        }
        previous_frame = Some(frame);
    }
    let instance_ids: Vec<_> = instance_ids.into_iter().collect();
    history.lanes = vec![Lane::default(); instance_ids.len()];
    let mut has_appeared = vec![false; instance_ids.len()];
    let gaps = source.history.gaps();
    let mut coming_gaps = gaps.iter().peekable();
    for frame in source.history.frames() {
        if let Some(gap) = coming_gaps.next_if(|gap| gap.end == frame.at) {
            history
                .lanes
                .iter_mut()
                .for_each(|lane| lane.enter_phase(to_instant(start, gap.start), Phase::Waiting));
        }
        let at = to_instant(start, frame.at);
        let mut entries = frame.roster.entries().iter().enumerate().peekable();
        for (index, id) in instance_ids.iter().enumerate() {
            let entry_index = entries.next_if(|(_, entry)| entry.id == **id).map(|(entry, _)| entry);
            match entry_index {
                Some(position) => history.lanes[index].enter_phase(at, to_phase(frame.state(position))),
                None if has_appeared[index] => history.lanes[index].enter_phase(at, Phase::Down),
                None => {}
            }
            has_appeared[index] |= entry_index.is_some();
        }
        history.explored = at;
    }
    // The state in the last response is still current, so the lanes extend a little beyond that response.
    let last_response_at = history.explored;
    history.explored =
        last_response_at + (last_response_at.since(Instant::START) / 40).max(Duration::from_millis(500));
    if snapshot.now >= last_response_at {
        snapshot.now = history.explored;
    }
    snapshot.nodes.extend(instance_ids.iter().copied().map(Node::from_name));
    let mut milestones: Vec<_> = source
        .history
        .changes()
        .rev()
        .take(MAX_MILESTONES)
        .map(|change| Milestone {
            at: to_instant(start, change.at),
            node: instance_ids.binary_search(&&change.id).ok().map(|index| index as u32),
            is_fault: change.what.is_problem(),
            text: milestone_text(&change.id, &change.what).into(),
            ..Milestone::default()
        })
        .collect();
    milestones.reverse();
    milestones.extend(source.history.failures().map(|failure| Milestone {
        at: to_instant(start, failure.at),
        node: None,
        is_fault: true,
        text: Arc::clone(&failure.why),
        ..Milestone::default()
    }));
    milestones.extend(gaps.iter().map(|gap| {
        Milestone {
            at: to_instant(start, gap.start),
            text: format!(
                "not read for {}",
                DurationStyle::Elapsed.format(gap.end.since(gap.start).unwrap_or_default())
            )
            .into(),
            ..Milestone::default()
        }
    }));
    sort::by_key(&mut milestones, |milestone| milestone.at);
    history.milestones = milestones;
    (snapshot, history)
}

fn milestone_text(id: &str, kind: &ChangeKind) -> String {
    match kind {
        ChangeKind::State { to, .. } => format!("{id} {to}"),
        ChangeKind::Joined(_) => format!("{id} joined"),
        ChangeKind::Left(_) => format!("{id} left"),
        kind => format!("{id} {kind}"),
    }
}

#[cfg(test)]
mod tests {
    use ringside_cluster::endpoints::ring;
    use ringside_cluster::watch::SourceKind;

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(60);

    /// A `/ring` response: the server's clock, and the ID, state and heartbeat of each instance.
    type TestResponse<'a> = (i64, &'a [(&'a str, &'a str, i64)]);

    fn source_with(name: &str, responses: &[TestResponse<'_>]) -> Source {
        let mut source = Source::new(name, "", SourceKind::Given);
        for (now, entries) in responses {
            let entry_json = |(id, state, heartbeat): &(&str, &str, i64)| {
                format!(r#"{{"id":"{id}","state":"{state}","timestamp":{heartbeat},"tokens":[1]}}"#)
            };
            let entries_json = entries.iter().map(entry_json).collect::<Vec<_>>().join(",");
            let response = ring::parse(&format!(r#"{{"shards":[{entries_json}],"now":{now}}}"#)).unwrap();
            source.history.record(WallTime::from_unix_secs(*now), &response, Duration::from_secs(30));
        }
        source
    }

    #[test]
    fn each_source_is_a_row_and_the_top_row_is_the_newest_copy() {
        let sources = [
            source_with("loki-1", &[(100, &[("loki-1", "ACTIVE", 99), ("loki-2", "ACTIVE", 98)])]),
            source_with("reader", &[(100, &[("loki-1", "ACTIVE", 99)])]),
        ];
        let mut snapshot = Snapshot::default();
        fill_beliefs(
            &sources.iter().collect::<Vec<_>>(),
            WallTime::from_unix_secs(100),
            TIMEOUT,
            &mut snapshot,
        );
        let names: Vec<&str> = snapshot.nodes.iter().map(|node| &*node.name).collect();
        assert_eq!(names, ["loki-1", "reader", "loki-2"]);
        let ring_states = |row: &[Belief]| row.iter().map(|belief| belief.ring).collect::<Vec<_>>();
        let active = Some(DisplayedState::ACTIVE);
        assert_eq!(ring_states(snapshot.beliefs.true_states()), [active, None, active]);
        assert_eq!(ring_states(snapshot.beliefs.row(0).unwrap()), [active, None, active]);
        assert_eq!(ring_states(snapshot.beliefs.row(1).unwrap()), [active, None, None]);
        assert_eq!(snapshot.beliefs.agreement_counts(), (1, 2));
    }

    #[test]
    fn an_older_response_does_not_contradict_a_newer_one_on_health() {
        let sources = [
            source_with("a", &[(100, &[("x", "ACTIVE", 50)])]),
            source_with("b", &[(115, &[("x", "UNHEALTHY", 50)])]),
        ];
        let mut snapshot = Snapshot::default();
        fill_beliefs(
            &sources.iter().collect::<Vec<_>>(),
            WallTime::from_unix_secs(115),
            TIMEOUT,
            &mut snapshot,
        );
        assert_eq!(snapshot.beliefs.row(1).unwrap()[2].ring, Some(DisplayedState::Unhealthy));
    }

    #[test]
    fn a_source_has_no_row_before_its_first_response() {
        let sources = [source_with("a", &[(100, &[("x", "ACTIVE", 99)])]), source_with("b", &[(200, &[])])];
        let mut snapshot = Snapshot::default();
        fill_beliefs(
            &sources.iter().collect::<Vec<_>>(),
            WallTime::from_unix_secs(150),
            TIMEOUT,
            &mut snapshot,
        );
        assert!(snapshot.beliefs.row(0).is_some() && snapshot.beliefs.row(1).is_none());
    }

    #[test]
    fn lanes_follow_the_state_of_each_instance() {
        let responses: [TestResponse<'_>; 3] = [
            (100, &[("a", "ACTIVE", 40), ("b", "JOINING", 99)]),
            (105, &[("a", "UNHEALTHY", 40), ("b", "ACTIVE", 104)]),
            (110, &[("b", "ACTIVE", 109), ("c", "PENDING", 109)]),
        ];
        let sources = [source_with("pod", &responses)];
        let (snapshot, history) =
            build_timeline(&sources.iter().collect::<Vec<_>>(), 0, WallTime::from_unix_secs(110));
        assert_eq!(snapshot.nodes.iter().map(|node| &*node.name).collect::<Vec<_>>(), ["a", "b", "c"]);
        let phase_at = |lane: usize, second: u64| {
            history.lanes[lane].phase_at(Instant::from_nanos(second * 1_000_000_000))
        };
        assert_eq!(
            [phase_at(0, 0), phase_at(0, 5), phase_at(0, 10)],
            [Phase::Active, Phase::Unhealthy, Phase::Down]
        );
        assert_eq!([phase_at(1, 0), phase_at(1, 10)], [Phase::Joining, Phase::Active]);
        assert_eq!([phase_at(2, 5), phase_at(2, 10)], [Phase::Waiting, Phase::Pending]);
        let texts: Vec<&str> = history.milestones.iter().map(|milestone| &*milestone.text).collect();
        assert_eq!(texts, ["a UNHEALTHY", "b ACTIVE", "a left", "c joined"]);
        assert_eq!(
            build_timeline(&sources.iter().collect::<Vec<_>>(), 7, WallTime::from_unix_secs(1)).1.lanes.len(),
            0
        );
    }
}
