//! Compares several processes' copies of one ring: which instances are missing, and whose heartbeats are behind.
//!
//! `/ring` shows one process's copy. Once gossip has spread everything, all copies equal their merge, in which the
//! newer entry of each instance wins (dskit ring/model.go:228-305). Each copy is compared with that merge. It is the
//! newest information, not necessarily the truth.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::history::Frame;
use crate::base::go::duration;
use crate::base::time::WallTime;
use crate::dskit::ring::{InstanceState, ShownState};

/// Heartbeats that differ by no more than this are only delayed by gossip.
pub const HEARTBEAT_SLACK: Duration = Duration::from_secs(20);

/// An instance as shown by the newest copy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Newest {
    pub id: Arc<str>,
    /// Its newest heartbeat in any copy, in Unix seconds.
    pub heartbeat: i64,
    /// The state on the page with that heartbeat.
    pub state: ShownState,
}

impl Newest {
    /// Whether a copy with this state and heartbeat is up to date. UNHEALTHY for the same heartbeat only means that
    /// the page was loaded later.
    pub fn is_same_news(&self, shows: ShownState, heartbeat: i64) -> bool {
        shows == self.state
            || heartbeat == self.heartbeat && [shows, self.state].contains(&ShownState::Unhealthy)
    }
}

/// The newest entries of all copies, by ID.
pub fn newest<'f>(frames: impl IntoIterator<Item = &'f Frame>) -> Vec<Newest> {
    let mut all: BTreeMap<&Arc<str>, (i64, InstanceState, WallTime, ShownState)> = BTreeMap::new();
    for frame in frames {
        for (place, entry) in frame.roster.entries().iter().enumerate() {
            let state = frame.state(place);
            // Within the same second the later lifecycle state wins, then the later page.
            let news = (frame.heartbeat(place), state.assumed(), frame.at, state);
            let known = all.entry(&entry.id).or_insert(news);
            if (news.0, news.1, news.2) > (known.0, known.1, known.2) {
                *known = news;
            }
        }
    }
    let newest =
        |(id, (heartbeat, _, _, state)): (&Arc<str>, _)| Newest { id: Arc::clone(id), heartbeat, state };
    all.into_iter().map(newest).collect()
}

/// How a copy differs from the newest one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Difference {
    /// The instance is missing.
    Unknown,
    /// It shows a different state.
    State {
        shows: ShownState,
        /// The state in the newest copy.
        newest: ShownState,
    },
    /// Its heartbeat is this much older.
    Older(Duration),
    /// It has different tokens.
    Tokens {
        /// Number of tokens in this copy.
        has: usize,
        /// Number of tokens in the newest copy.
        newest: usize,
    },
}

/// A difference, with the instance and the sources that have it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Disagreement {
    /// Indices of the sources that have it.
    pub sources: Vec<usize>,
    pub id: Arc<str>,
    pub difference: Difference,
}

/// All differences between the copies, by instance. Sources with the same difference share an entry. Sources without
/// a frame are ignored.
pub fn disagreements(frames: &[Option<&Frame>]) -> Vec<Disagreement> {
    let known = || frames.iter().copied().flatten();
    let mut found: Vec<Disagreement> = Vec::new();
    for newest in newest(known()) {
        let first = found.len();
        let tokens = known()
            .filter_map(|frame| Some((frame, frame.roster.place(&newest.id)?)))
            .max_by_key(|(frame, place)| frame.heartbeat(*place))
            .map(|(frame, place)| &frame.roster.entries()[place].tokens);
        for (source, frame) in frames.iter().enumerate() {
            let Some(frame) = frame else { continue };
            for difference in differences(frame, &newest, tokens) {
                let same = found[first..].iter_mut().find(|one| one.difference == difference);
                match same {
                    Some(same) => same.sources.push(source),
                    None => found.push(Disagreement {
                        sources: vec![source],
                        id: Arc::clone(&newest.id),
                        difference,
                    }),
                }
            }
        }
    }
    found
}

fn differences(
    frame: &Frame,
    newest: &Newest,
    tokens: Option<&crate::dskit::ring::Tokens>,
) -> Vec<Difference> {
    let Some(place) = frame.roster.place(&newest.id) else { return vec![Difference::Unknown] };
    let mut found = Vec::new();
    let shows = frame.state(place);
    let heartbeat = frame.heartbeat(place);
    if !newest.is_same_news(shows, heartbeat) {
        found.push(Difference::State { shows, newest: newest.state });
    }
    let behind = Duration::from_secs(newest.heartbeat.saturating_sub(heartbeat).max(0) as u64);
    if behind > HEARTBEAT_SLACK {
        found.push(Difference::Older(behind));
    }
    let has = &frame.roster.entries()[place].tokens;
    if let Some(tokens) = tokens.filter(|tokens| *tokens != has) {
        found.push(Difference::Tokens { has: has.len(), newest: tokens.len() });
    }
    found
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unknown => f.write_str("missing from its ring"),
            Self::State { shows, newest } => write!(f, "{shows}, while the newest copy shows {newest}"),
            Self::Older(by) => write!(f, "a heartbeat {} older", duration::format(*by)),
            Self::Tokens { has, newest } => {
                write!(f, "different tokens ({has}; the newest copy has {newest})")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::endpoints::ring;

    fn frame(entries: &[(&str, &str, i64)]) -> Frame {
        let shard = |(id, state, heartbeat): &(&str, &str, i64)| {
            format!(r#"{{"id":"{id}","state":"{state}","timestamp":{heartbeat},"tokens":[{}]}}"#, id.len())
        };
        let shards = entries.iter().map(shard).collect::<Vec<_>>().join(",");
        let page = ring::parse(&format!(r#"{{"shards":[{shards}],"now":1000}}"#)).unwrap();
        Frame::new(WallTime::from_unix_secs(1000), &page, None)
    }

    fn one(sources: &[usize], id: &str, difference: Difference) -> Disagreement {
        Disagreement { sources: sources.to_vec(), id: id.into(), difference }
    }

    #[test]
    fn copies_that_differ_by_news_under_way_agree() {
        let (a, b) = (frame(&[("x", "ACTIVE", 990)]), frame(&[("x", "ACTIVE", 1000)]));
        assert_eq!(disagreements(&[Some(&a), Some(&b)]), []);
        assert_eq!(disagreements(&[]), []);
    }

    #[test]
    fn copies_with_the_same_older_news_are_named_together() {
        let newest = frame(&[("gone", "ACTIVE", 1000), ("x", "LEAVING", 1000), ("y", "ACTIVE", 1000)]);
        let old = frame(&[("x", "ACTIVE", 955), ("y", "ACTIVE", 995)]);
        assert_eq!(
            disagreements(&[Some(&old), None, Some(&newest), Some(&old.clone())]),
            [
                one(&[0, 3], "gone", Difference::Unknown),
                one(
                    &[0, 3],
                    "x",
                    Difference::State { shows: ShownState::ACTIVE, newest: ShownState::LEAVING }
                ),
                one(&[0, 3], "x", Difference::Older(Duration::from_secs(45))),
            ]
        );
    }

    #[test]
    fn other_tokens_are_a_disagreement() {
        let a = frame(&[("x", "ACTIVE", 1000)]);
        let mut page = a.page();
        page.desc.ingesters.get_mut("x").unwrap().tokens = vec![7, 8].into();
        page.desc.ingesters.get_mut("x").unwrap().timestamp = 1001;
        let b = Frame::new(WallTime::from_unix_secs(1000), &page, None);
        let other = Difference::Tokens { has: 1, newest: 2 };
        assert_eq!(disagreements(&[Some(&a), Some(&b)]), [one(&[0], "x", other)]);
    }
}
