//! Tests for recording a source's frames, changes and failures.

use ringside_engine::dskit::ring::DisplayedState;
use ringside_testing::sweep;

use super::*;
use crate::endpoints::ring;

const MAX_HEARTBEAT_GAP: Duration = Duration::from_secs(30);

fn ring_page(now: i64, entries: &[(&str, &str, i64, &[u32])]) -> RingPage {
    let shard_json = |(id, state, heartbeat, tokens): &(&str, &str, i64, &[u32])| {
        format!(
            r#"{{"id":"{id}","state":"{state}","timestamp":{heartbeat},"tokens":{tokens:?},"address":"{id}:1"}}"#
        )
    };
    let shards = entries.iter().map(shard_json).collect::<Vec<_>>().join(",");
    ring::parse(&format!(r#"{{"shards":[{shards}],"now":{now}}}"#)).unwrap()
}

fn at_secs(second: i64) -> WallTime {
    WallTime::from_unix_secs(second)
}

fn changes(history: &SourceHistory) -> Vec<(&str, &ChangeKind)> {
    history.changes().map(|change| (&*change.id, &change.what)).collect()
}

#[test]
fn joins_changes_and_departures_are_recorded_in_order() {
    let mut history = SourceHistory::default();
    assert_eq!(
        history.record(at_secs(100), &ring_page(100, &[("a", "ACTIVE", 99, &[1])]), MAX_HEARTBEAT_GAP),
        0,
        "the first is no change"
    );
    history.record(
        at_secs(105),
        &ring_page(105, &[("a", "ACTIVE", 104, &[1]), ("b", "JOINING", 105, &[2])]),
        MAX_HEARTBEAT_GAP,
    );
    history.record(
        at_secs(110),
        &ring_page(110, &[("a", "LEAVING", 109, &[1]), ("b", "ACTIVE", 110, &[2, 3])]),
        MAX_HEARTBEAT_GAP,
    );
    history.record(at_secs(115), &ring_page(115, &[("b", "ACTIVE", 110, &[2, 3])]), MAX_HEARTBEAT_GAP);
    assert_eq!(
        changes(&history),
        [
            ("b", &ChangeKind::Joined(DisplayedState::JOINING)),
            ("a", &ChangeKind::State { from: DisplayedState::ACTIVE, to: DisplayedState::LEAVING }),
            ("b", &ChangeKind::Tokens { from: 1, to: 2, kept: 1 }),
            ("b", &ChangeKind::State { from: DisplayedState::JOINING, to: DisplayedState::ACTIVE }),
            ("a", &ChangeKind::Left(DisplayedState::LEAVING)),
        ]
    );
    assert_eq!(
        history.changes().map(|change| change.at).collect::<Vec<_>>(),
        [at_secs(105), at_secs(110), at_secs(110), at_secs(110), at_secs(115)]
    );
}

#[test]
fn heartbeat_gaps_and_regressions_are_recorded() {
    let mut history = SourceHistory::default();
    for (now, heartbeat) in [(100, 100), (131, 130), (160, 130), (165, 165), (170, 150)] {
        history.record(at_secs(now), &ring_page(now, &[("a", "ACTIVE", heartbeat, &[1])]), MAX_HEARTBEAT_GAP);
    }
    let (gap, regression) = (Duration::from_secs(35), Duration::from_secs(15));
    assert_eq!(
        changes(&history),
        [("a", &ChangeKind::HeartbeatGap(gap)), ("a", &ChangeKind::HeartbeatBack(regression))]
    );
}

#[test]
fn a_time_without_polls_is_a_gap_and_no_missed_heartbeat() {
    let mut history = SourceHistory::default();
    for now in [100, 105, 110, 400, 405] {
        history.record(at_secs(now), &ring_page(now, &[("a", "ACTIVE", now, &[1])]), MAX_HEARTBEAT_GAP);
    }
    let gaps: Vec<_> = history.gaps().iter().map(|gap| (gap.start, gap.end)).collect();
    assert_eq!(gaps, [(at_secs(115), at_secs(400))]);
    assert_eq!(changes(&history), []);
}

#[test]
fn frame_at_returns_the_frame_that_was_current() {
    let mut history = SourceHistory::default();
    history.record(at_secs(100), &ring_page(100, &[("a", "ACTIVE", 99, &[1])]), MAX_HEARTBEAT_GAP);
    history.record(at_secs(110), &ring_page(110, &[("a", "LEAVING", 109, &[1])]), MAX_HEARTBEAT_GAP);
    let state_at = |second| history.frame_at(at_secs(second)).unwrap().state(0);
    assert_eq!(state_at(50), DisplayedState::ACTIVE, "before the first, that one");
    assert_eq!((state_at(109), state_at(110)), (DisplayedState::ACTIVE, DisplayedState::LEAVING));
    assert_eq!(SourceHistory::default().frame_at(at_secs(1)), None);
}

#[test]
fn a_page_round_trips_through_a_frame() {
    let original = ring_page(100, &[("a", "UNHEALTHY", 1, &[1, 2]), ("b", "PENDING", 99, &[])]);
    let mut history = SourceHistory::default();
    history.record(at_secs(101), &original, MAX_HEARTBEAT_GAP);
    assert_eq!(history.latest_frame().unwrap().to_page(), original);
}

#[test]
fn frames_of_a_large_ring_share_their_tokens() {
    let tokens: Vec<u32> = (0..512).collect();
    let ids: Vec<String> = (0..1000).map(|id| format!("ingester-{id:04}")).collect();
    let mut history = SourceHistory::default();
    let mut initial_bytes = 0;
    let frame_count: usize = sweep::size(200, 2_000);
    for second in 0..frame_count as i64 {
        let entries = ids.iter().map(|id| (&**id, "ACTIVE", 1000 + second, &*tokens));
        let page = if second < 3 {
            ring_page(1000 + second, &entries.into_iter().collect::<Vec<_>>())
        } else {
            let mut page = history.latest_frame().unwrap().to_page();
            page.desc.ingesters.values_mut().for_each(|instance| instance.timestamp += 1);
            page
        };
        history.record(at_secs(1000 + second), &page, MAX_HEARTBEAT_GAP);
        if second == 0 {
            initial_bytes = history.memory_bytes();
        }
    }
    assert!(initial_bytes > 2_000_000, "{initial_bytes}");
    assert!(history.memory_bytes() < initial_bytes + frame_count * 10_300, "{}", history.memory_bytes());
    assert!(
        history.frames().all(|frame| Arc::ptr_eq(&frame.roster, &history.latest_frame().unwrap().roster))
    );
}

#[test]
fn downsampling_keeps_the_first_and_last_frame() {
    let mut history = SourceHistory::default();
    // Every page has different tokens, so that nothing is shared.
    for second in 0..2_000_i64 {
        let tokens: Vec<u32> = (0..20_000).map(|token| token * 7 + second as u32).collect();
        let mut page = ring_page(second, &[("a", "ACTIVE", second, &[1])]);
        page.desc.ingesters.get_mut("a").unwrap().tokens = tokens.into();
        history.record(at_secs(second), &page, MAX_HEARTBEAT_GAP);
    }
    assert!(history.memory_bytes() <= MAX_HISTORY_BYTES + 16 * 100_000, "{}", history.memory_bytes());
    assert_eq!(history.frames().next().unwrap().at, at_secs(0));
    assert_eq!((history.latest_frame().unwrap().at, history.recorded_count()), (at_secs(1_999), 2_000));
    assert_eq!(history.changes().len(), 1_999, "changes stay longer");
}

#[test]
fn identical_failures_are_merged_until_a_request_succeeds() {
    let mut history = SourceHistory::default();
    history.record_failure(at_secs(1), "no answer");
    history.record_failure(at_secs(2), "no answer");
    history.record_failure(at_secs(3), "404");
    history.record(at_secs(4), &ring_page(4, &[]), MAX_HEARTBEAT_GAP);
    history.record_failure(at_secs(5), "404");
    assert_eq!(
        history.failures().map(|failure| failure.at).collect::<Vec<_>>(),
        [at_secs(1), at_secs(3), at_secs(5)]
    );
    assert_eq!(history.failures().next().map(|failure| failure.until), Some(at_secs(2)));
    let failure_start = |second| history.failure_at(at_secs(second)).map(|failure| failure.at);
    assert_eq!(
        [0, 2, 3, 4, 5].map(failure_start),
        [None, Some(at_secs(1)), Some(at_secs(3)), None, Some(at_secs(5))]
    );
}
