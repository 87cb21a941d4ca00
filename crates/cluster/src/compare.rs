//! Compares several processes' copies of one ring, to find missing instances and outdated heartbeats.
//!
//! `/ring` shows one process's copy. Once gossip has converged, every copy equals the merge of all copies, in
//! which the newest entry of each instance wins (dskit ring/model.go:228-305). Each copy is compared with
//! that merge. The merge is the newest information available, but may itself be out of date.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use ringside_engine::base::go::duration;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{DisplayedState, InstanceState};

use super::history::RingFrame;

/// Heartbeats that differ by no more than this are explained by gossip delay.
pub const HEARTBEAT_TOLERANCE: Duration = Duration::from_secs(20);

/// An instance as shown by the copy that has its newest heartbeat.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewestEntry {
    pub id: Arc<str>,
    /// The newest heartbeat in any copy, in Unix seconds.
    pub heartbeat: i64,
    /// The state in the `/ring` response that has this heartbeat.
    pub state: DisplayedState,
}

impl NewestEntry {
    /// Whether a copy that shows this state and heartbeat has the current state. If the heartbeats are equal
    /// and one copy shows UNHEALTHY, they still agree: that copy was only fetched later, after the heartbeat
    /// had timed out.
    pub fn agrees_with(&self, displayed_state: DisplayedState, heartbeat: i64) -> bool {
        displayed_state == self.state
            || heartbeat == self.heartbeat
                && [displayed_state, self.state].contains(&DisplayedState::Unhealthy)
    }
}

/// The newest entry of each instance across all copies, sorted by ID.
pub fn newest_entries<'f>(frames: impl IntoIterator<Item = &'f RingFrame>) -> Vec<NewestEntry> {
    let mut newest_by_id: BTreeMap<&Arc<str>, (i64, InstanceState, WallTime, DisplayedState)> =
        BTreeMap::new();
    for frame in frames {
        for (index, entry) in frame.roster.entries().iter().enumerate() {
            let state = frame.state(index);
            // Within the same second the later lifecycle state wins, then the copy that was fetched later.
            let candidate = (frame.heartbeat(index), state.assumed_state(), frame.at, state);
            let best = newest_by_id.entry(&entry.id).or_insert(candidate);
            if (candidate.0, candidate.1, candidate.2) > (best.0, best.1, best.2) {
                *best = candidate;
            }
        }
    }
    let to_entry =
        |(id, (heartbeat, _, _, state)): (&Arc<str>, _)| NewestEntry { id: Arc::clone(id), heartbeat, state };
    newest_by_id.into_iter().map(to_entry).collect()
}

/// How an instance's entry in one copy differs from its newest entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CopyDifference {
    /// The instance is missing from this copy.
    Unknown,
    /// This copy shows a different state.
    State {
        /// The state in this copy.
        shows: DisplayedState,
        /// The state in the newest copy.
        newest: DisplayedState,
    },
    /// The heartbeat in this copy is older by this much.
    Older(Duration),
    /// This copy has different tokens.
    Tokens {
        /// Number of tokens in this copy.
        has: usize,
        /// Number of tokens in the newest copy.
        newest: usize,
    },
}

/// A difference in one instance's entry, and the sources whose copies have that difference.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Disagreement {
    /// Indices of the sources whose copies differ in this way.
    pub sources: Vec<usize>,
    pub id: Arc<str>,
    pub difference: CopyDifference,
}

/// All differences between the copies, ordered by instance. `frames` has one element per source; `None` is
/// skipped. Sources with the same difference share one `Disagreement`.
pub fn disagreements(frames: &[Option<&RingFrame>]) -> Vec<Disagreement> {
    let present_frames = || frames.iter().copied().flatten();
    let mut disagreements: Vec<Disagreement> = Vec::new();
    for newest in newest_entries(present_frames()) {
        let instance_start = disagreements.len();
        let newest_tokens = present_frames()
            .filter_map(|frame| Some((frame, frame.roster.index_of(&newest.id)?)))
            .max_by_key(|(frame, index)| frame.heartbeat(*index))
            .map(|(frame, index)| &frame.roster.entries()[index].tokens);
        for (source, frame) in frames.iter().enumerate() {
            let Some(frame) = frame else { continue };
            for difference in entry_differences(frame, &newest, newest_tokens) {
                let existing =
                    disagreements[instance_start..].iter_mut().find(|other| other.difference == difference);
                match existing {
                    Some(existing) => existing.sources.push(source),
                    None => disagreements.push(Disagreement {
                        sources: vec![source],
                        id: Arc::clone(&newest.id),
                        difference,
                    }),
                }
            }
        }
    }
    disagreements
}

fn entry_differences(
    frame: &RingFrame,
    newest: &NewestEntry,
    newest_tokens: Option<&ringside_engine::dskit::ring::Tokens>,
) -> Vec<CopyDifference> {
    let Some(index) = frame.roster.index_of(&newest.id) else { return vec![CopyDifference::Unknown] };
    let mut differences = Vec::new();
    let displayed_state = frame.state(index);
    let heartbeat = frame.heartbeat(index);
    if !newest.agrees_with(displayed_state, heartbeat) {
        differences.push(CopyDifference::State { shows: displayed_state, newest: newest.state });
    }
    let lag = Duration::from_secs(newest.heartbeat.saturating_sub(heartbeat).max(0) as u64);
    if lag > HEARTBEAT_TOLERANCE {
        differences.push(CopyDifference::Older(lag));
    }
    let own_tokens = &frame.roster.entries()[index].tokens;
    if let Some(newest_tokens) = newest_tokens.filter(|tokens| *tokens != own_tokens) {
        differences.push(CopyDifference::Tokens { has: own_tokens.len(), newest: newest_tokens.len() });
    }
    differences
}

impl fmt::Display for CopyDifference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown => f.write_str("missing from its ring"),
            Self::State { shows, newest } => write!(f, "{shows}, while the newest copy shows {newest}"),
            Self::Older(lag) => write!(f, "a heartbeat {} older", duration::format(*lag)),
            Self::Tokens { has, newest } => {
                write!(f, "different tokens ({has}; the newest copy has {newest})")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::endpoints::ring;

    fn frame(entries: &[(&str, &str, i64)]) -> RingFrame {
        let shard_json = |(id, state, heartbeat): &(&str, &str, i64)| {
            format!(r#"{{"id":"{id}","state":"{state}","timestamp":{heartbeat},"tokens":[{}]}}"#, id.len())
        };
        let shards = entries.iter().map(shard_json).collect::<Vec<_>>().join(",");
        let page = ring::parse(&format!(r#"{{"shards":[{shards}],"now":1000}}"#)).unwrap();
        RingFrame::new(WallTime::from_unix_secs(1000), &page, None)
    }

    fn disagreement(sources: &[usize], id: &str, difference: CopyDifference) -> Disagreement {
        Disagreement { sources: sources.to_vec(), id: id.into(), difference }
    }

    #[test]
    fn copies_that_differ_only_by_gossip_delay_agree() {
        let (a, b) = (frame(&[("x", "ACTIVE", 990)]), frame(&[("x", "ACTIVE", 1000)]));
        assert_eq!(disagreements(&[Some(&a), Some(&b)]), []);
        assert_eq!(disagreements(&[]), []);
    }

    #[test]
    fn copies_with_the_same_difference_are_grouped() {
        let newest = frame(&[("gone", "ACTIVE", 1000), ("x", "LEAVING", 1000), ("y", "ACTIVE", 1000)]);
        let old = frame(&[("x", "ACTIVE", 955), ("y", "ACTIVE", 995)]);
        assert_eq!(
            disagreements(&[Some(&old), None, Some(&newest), Some(&old.clone())]),
            [
                disagreement(&[0, 3], "gone", CopyDifference::Unknown),
                disagreement(
                    &[0, 3],
                    "x",
                    CopyDifference::State { shows: DisplayedState::ACTIVE, newest: DisplayedState::LEAVING }
                ),
                disagreement(&[0, 3], "x", CopyDifference::Older(Duration::from_secs(45))),
            ]
        );
    }

    #[test]
    fn different_tokens_are_a_disagreement() {
        let a = frame(&[("x", "ACTIVE", 1000)]);
        let mut page = a.to_page();
        page.desc.ingesters.get_mut("x").unwrap().tokens = vec![7, 8].into();
        page.desc.ingesters.get_mut("x").unwrap().timestamp = 1001;
        let b = RingFrame::new(WallTime::from_unix_secs(1000), &page, None);
        let difference = CopyDifference::Tokens { has: 1, newest: 2 };
        assert_eq!(disagreements(&[Some(&a), Some(&b)]), [disagreement(&[0], "x", difference)]);
    }
}
