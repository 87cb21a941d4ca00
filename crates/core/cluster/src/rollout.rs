//! Follows a rolling restart through the changes of watched rings: who has left cleanly, and who is back.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use super::answers::Answers;
use super::endpoints::ready::Readiness;
use super::history::{ChangeKind, RingFrame};
use super::watch::{Source, SourceKind};

/// A rollout in which no pod has left or come back for this long has stalled, or is over.
pub const MAX_PAUSE: Duration = Duration::from_secs(300);
/// The copies of a ring agree again within this time.
const SETTLE_TIME: Duration = Duration::from_secs(30);
/// One source may be the pod that restarts, but more than a few only cost time.
const MAX_SOURCES: usize = 4;

/// What the pods are doing whose turn it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    Leaving,
    Away,
    /// In the ring again, but not ACTIVE or not ready.
    Returning,
    /// For a moment after that.
    Back,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rollout {
    /// The ingesters whose turn it is.
    pub current: Vec<Arc<str>>,
    /// Of the one that is furthest behind.
    pub phase: Phase,
    pub done: Vec<Arc<str>>,
    pub total: usize,
    /// When the turn began.
    pub since: WallTime,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Move {
    BeginsToLeave,
    Leaves,
    IsForgotten,
    Returns,
}

struct Event<'a> {
    at: WallTime,
    id: &'a Arc<str>,
    what: Move,
    /// The ring just before.
    before: &'a RingFrame,
}

#[derive(Clone, Copy)]
struct Turn {
    began_at: WallTime,
    last_move: Move,
    moved_at: WallTime,
}

impl Rollout {
    /// The place of this turn. `None` for the first, which may as well be a single restart.
    pub fn number(&self) -> Option<usize> {
        (!self.done.is_empty()).then_some(self.done.len() + 1)
    }

    /// It goes by the rings and `/ready` alone. Whether requests survive it is for the doctor to say.
    pub fn at(sources: &[&Source], at: WallTime) -> Option<Self> {
        let events = events(sources, at);
        let (first_ring, turns) = latest_turns(&events)?;
        let ring = latest_ring(sources, at)?;

        let mut phases = Vec::new();
        for (&id, turn) in &turns {
            let readiness = own_source(sources, id, first_ring).and_then(|source| last_readiness(source, at));
            let is_active =
                ring.roster.index_of(id).is_some_and(|it| ring.state(it) == DisplayedState::ACTIVE);
            let phase = match (turn.last_move, readiness) {
                (Move::BeginsToLeave, _) => Phase::Leaving,
                (Move::Leaves | Move::IsForgotten, _) => Phase::Away,
                (Move::Returns, None | Some((_, Readiness::Ready))) if is_active => Phase::Back,
                (Move::Returns, _) => Phase::Returning,
            };
            let changed_at = match readiness {
                Some((ready_at, _)) if phase == Phase::Back => turn.moved_at.max(ready_at),
                _ => turn.moved_at,
            };
            phases.push((id, phase, turn.began_at, changed_at));
        }

        let phase = phases.iter().map(|(_, phase, ..)| *phase).min()?;
        let progress_at = phases.iter().map(|(.., moved_at)| *moved_at).max()?;
        if at.since(progress_at) >= Some(if phase == Phase::Back { SETTLE_TIME } else { MAX_PAUSE }) {
            return None;
        }
        let (current, done) = phases.into_iter().partition::<Vec<_>, _>(|(_, own_phase, _, moved_at)| {
            *own_phase != Phase::Back || phase == Phase::Back && *moved_at == progress_at
        });

        let began_at = turns.values().map(|turn| turn.began_at).min()?;
        let unseen = restarted_before(first_ring, began_at).filter(|id| !turns.contains_key(id));
        let absent_count = turns.keys().filter(|id| ring.roster.index_of(id).is_none()).count();
        Some(Self {
            since: current.iter().map(|(_, _, began_at, _)| *began_at).min()?,
            current: current.into_iter().map(|(id, ..)| Arc::clone(id)).collect(),
            done: unseen.chain(done.into_iter().map(|(id, ..)| id)).cloned().collect(),
            total: ring.roster.entries().len() + absent_count,
            phase,
        })
    }
}

/// The ingesters that have left the ring within `window`, unless they are known to have replayed their lines since.
pub fn departed_with_lines(sources: &[&Source], at: WallTime, window: Duration) -> BTreeSet<Arc<str>> {
    let has_replayed = |event: &Event<'_>| {
        let metrics =
            own_source(sources, event.id, event.before).and_then(|source| source.history.metrics_at(at));
        metrics.is_some_and(|metrics| {
            let names =
                ["loki_ingester_wal_recovered_entries_total", "loki_ingester_wal_recovered_chunks_total"];
            metrics.at > event.at && names.iter().any(|name| metrics.value(name) > Some(0.0))
        })
    };
    let mut events = events(sources, at);
    events.retain(|it| matches!(it.what, Move::Leaves | Move::IsForgotten) && at.since(it.at) < Some(window));
    // Each source reports a departure, and the last report may be later than the replay.
    events.dedup_by(|later, earlier| later.id == earlier.id && later.at.since(earlier.at) < Some(MAX_PAUSE));
    events.iter().filter(|event| !has_replayed(event)).map(|event| Arc::clone(event.id)).collect()
}

fn watched<'a>(sources: &[&'a Source]) -> Vec<&'a Source> {
    let mut sources = sources.to_vec();
    sources.retain(|source| source.kind != SourceKind::Given && !source.has_other_ring());
    sort::by_key(&mut sources, |source| Reverse(source.history.recorded_count()));
    sources.truncate(MAX_SOURCES);
    sources
}

/// The oldest first.
fn events<'a>(sources: &[&'a Source], at: WallTime) -> Vec<Event<'a>> {
    let mut events = Vec::new();
    for source in watched(sources) {
        let history = &source.history;
        let Some(Answers { address, freshness, .. }) = Answers::at(source, at) else { continue };
        for change in history.changes().take_while(|change| change.at <= at) {
            let Some((before, after)) = history.frames_around(change) else { continue };
            // An entry with an older heartbeat was forgotten, and didn't leave.
            let was_alive = || {
                let heartbeat = before.roster.index_of(&change.id).map(|index| before.heartbeat(index));
                heartbeat
                    .is_some_and(|it| before.now().unix_secs().saturating_sub(it) <= freshness.max_age_secs())
            };
            let moves: &[_] = match change.what {
                ChangeKind::State { to: DisplayedState::LEAVING, .. } => &[Move::BeginsToLeave],
                ChangeKind::Left(DisplayedState::LEAVING) => &[Move::Leaves],
                ChangeKind::Left(_) if was_alive() => &[Move::Leaves],
                ChangeKind::Left(_) => &[Move::IsForgotten],
                // A ring that only one process keeps is new after a crash too.
                ChangeKind::Registered if was_alive() && before.roster.entries().len() > 1 => {
                    &[Move::Leaves, Move::Returns]
                }
                ChangeKind::Joined(DisplayedState::LEAVING)
                | ChangeKind::State { to: DisplayedState::Unhealthy, .. } => continue,
                ChangeKind::Joined(_) | ChangeKind::State { from: DisplayedState::LEAVING, .. } => {
                    &[Move::Returns]
                }
                _ => continue,
            };
            // A process that has just started may only know itself.
            let is_whole = after.roster.entries().len() * 2 >= before.roster.entries().len();
            if is_whole && (address.is_one_process() || freshness.could_follow(before, after)) {
                events.extend(moves.iter().map(|what| Event {
                    at: change.at,
                    id: &change.id,
                    what: *what,
                    before,
                }));
            }
        }
    }
    sort::by_key(&mut events, |event| (event.at, event.what));
    events
}

/// The turns of the latest rollout, and the ring before it. `None` if one pod keeps leaving, which is no progress.
fn latest_turns<'a>(events: &[Event<'a>]) -> Option<(&'a RingFrame, BTreeMap<&'a Arc<str>, Turn>)> {
    let mut turns = BTreeMap::<&Arc<str>, Turn>::new();
    let mut first_ring = None;
    let mut progress_at = None;
    let mut is_repeating = false;
    for &Event { at, id, what, before } in events.iter().filter(|event| event.what != Move::IsForgotten) {
        let known = turns.get(id).copied();
        let is_again = what != Move::Returns
            && known
                .is_some_and(|it| it.last_move == Move::Returns && at.since(it.moved_at) > Some(SETTLE_TIME));
        let has_paused = progress_at.is_none_or(|progress_at| at.since(progress_at) >= Some(MAX_PAUSE));

        if what != Move::Returns && (has_paused || is_again) {
            is_repeating = !has_paused && turns.len() == 1;
            first_ring = Some(before);
            turns.clear();
        } else if known.is_none() && what != Move::Returns {
            is_repeating = false;
        } else if known.is_none_or(|it| {
            it.last_move == what || (it.last_move, what) == (Move::Leaves, Move::BeginsToLeave)
        }) {
            continue;
        }
        let began_at = turns.get(id).map_or(at, |turn| turn.began_at);
        turns.insert(id, Turn { began_at, last_move: what, moved_at: at });
        progress_at = Some(at);
    }
    if is_repeating { None } else { Some((first_ring?, turns)) }
}

/// The ingesters that registered one after another until `at`, long after the others. That is the part of a rollout
/// that wasn't watched.
fn restarted_before(ring: &RingFrame, at: WallTime) -> impl Iterator<Item = &Arc<str>> {
    let pause = MAX_PAUSE.as_secs() as i64;
    let mut entries: Vec<_> = ring.roster.entries().iter().collect();
    sort::by_key(&mut entries, |entry| Reverse(entry.registered_timestamp));

    let mut later = at.unix_secs();
    let is_apart = |registered| std::mem::replace(&mut later, registered).saturating_sub(registered) >= pause;
    let count = entries.iter().map(|entry| entry.registered_timestamp).position(is_apart);
    entries.into_iter().take(count.unwrap_or(0)).map(|entry| &entry.id)
}

/// The largest of the rings that were read last.
fn latest_ring(sources: &[&Source], at: WallTime) -> Option<RingFrame> {
    let rings =
        watched(sources).into_iter().filter_map(|source| Some(Answers::at(source, at)?.majority_frame()));
    let rings = rings.filter(|ring| !ring.roster.entries().is_empty());
    rings.max_by_key(|ring| (at.since(ring.at) < Some(SETTLE_TIME / 3), ring.roster.entries().len(), ring.at))
}

/// A process that stops removes its entry from its own ring first, so this goes by an earlier `ring`.
fn own_source<'a>(sources: &[&'a Source], id: &str, ring: &RingFrame) -> Option<&'a Source> {
    sources.iter().copied().find(|source| *source.display_name(Some(ring)) == *id)
}

fn last_readiness(source: &Source, at: WallTime) -> Option<(WallTime, Readiness)> {
    let history = &source.history;
    if let Some(failure) = history.failure_at(at) {
        return Some((failure.at, Readiness::Starting));
    }
    let (changed_at, readiness) = history.readiness_changes().rfind(|(time, _)| *time <= at)?;
    // That answer may be from the process before.
    let is_outdated = history.has_failed_between(changed_at, at);
    Some((changed_at, if is_outdated { Readiness::Starting } else { readiness }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::endpoints::ring;

    /// Polls every 20 seconds. Each answer has a letter for each entry: a capital if it is LEAVING. The heartbeats of
    /// `x` have stopped.
    fn follow(answers: &str) -> Option<(String, Phase, Option<usize>, usize)> {
        let mut source = Source::new("gateway", "http://gateway/ring", SourceKind::Polled);
        for (now, answer) in (1_000_000..).step_by(20).zip(answers.split(' ')) {
            let entries = answer.chars().map(|letter| {
                let state = if letter.is_uppercase() { "LEAVING" } else { "ACTIVE" };
                let heartbeat = if letter == 'x' { 999_000 } else { now };
                format!(
                    r#"{{"id":"{}","state":"{state}","timestamp":{heartbeat}}}"#,
                    letter.to_ascii_lowercase()
                )
            });
            let text = format!(r#"{{"shards":[{}],"now":{now}}}"#, entries.collect::<Vec<_>>().join(","));
            source.history.record(WallTime::from_unix_secs(now), &ring::parse(&text).unwrap(), Duration::MAX);
        }
        let rollout = Rollout::at(&[&source], source.history.last_poll_at()?)?;
        Some((rollout.current.concat(), rollout.phase, rollout.number(), rollout.total))
    }

    #[test]
    fn each_clean_departure_after_a_return_is_the_next_restart() {
        for (answers, id, phase, number) in [
            ("abc abC", "c", Phase::Leaving, None),
            ("abc ab", "c", Phase::Away, None),
            ("abc abC ab abc", "c", Phase::Back, None),
            ("abc abC abc aBc ac", "b", Phase::Away, Some(2)),
            ("abc ab abc ac abc bc abc", "a", Phase::Back, Some(3)),
        ] {
            assert_eq!(follow(answers), Some((id.to_owned(), phase, number, 3)), "{answers}");
        }
    }

    #[test]
    fn there_is_no_rollout_once_it_is_over_stalls_or_goes_in_circles() {
        let stalled = format!("abc{}", " ab".repeat(16));
        for answers in
            ["abc abc", "abx ab", "abc ab abc abc abc", "abc ab abc abc ab", "abc c abc c", &stalled]
        {
            assert_eq!(follow(answers), None, "{answers}");
        }
    }
}
