//! The lanes and the events: what has changed from each moment to the next.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use ringside_cluster::poller::is_stale;
use ringside_cluster::watch::Source;
use ringside_draw::real::live::levels::{Levels, RequestLevel, RingLevel};
use ringside_draw::real::live::picture::{Flushes, LivePicture};
use ringside_engine::base::sort;
use ringside_engine::base::text::plural;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::DisplayedState;

use super::pods::PodDetails;
use super::view::ClusterView;

const MAX_EVENTS: usize = 2_000;
/// Each moment takes a diagnosis, whose time grows with the tokens of all copies. One call looks at this many.
const TOKEN_BUDGET: usize = 1_000_000;
const MOMENT_COUNTS: (usize, usize) = (4, 200);
/// The answers of one round arrive within this time, and make one moment.
const ROUND: Duration = Duration::from_millis(900);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    pub at: WallTime,
    pub happening: Happening,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Happening {
    FirstRing {
        size: usize,
    },
    Joined(Arc<str>),
    Left(Arc<str>),
    State(Arc<str>, DisplayedState),
    Started(Arc<str>),
    Replayed(Arc<str>, u64),
    Ready(Arc<str>),
    /// Pushes (0) or queries (1) begin to fail, or work again.
    Requests(usize, RequestLevel),
    FlushesFail,
    FlushesWork,
    Split(usize),
    Merged,
}

#[derive(Debug, Clone, Default)]
pub struct Chronicle {
    /// Each change, oldest first.
    levels: Vec<(WallTime, Levels)>,
    events: VecDeque<Event>,
    end: Option<WallTime>,
    states: BTreeMap<Arc<str>, DisplayedState>,
    /// The last that each pod said, however long ago.
    details: BTreeMap<Arc<str>, PodDetails>,
    /// For pushes and for queries, whether the last level that was clear was a fault.
    were_failing: [bool; 2],
    were_flushes_failing: bool,
}

impl Chronicle {
    pub fn levels(&self) -> &[(WallTime, Levels)] {
        &self.levels
    }

    pub const fn events(&self) -> &VecDeque<Event> {
        &self.events
    }

    pub const fn end(&self) -> Option<WallTime> {
        self.end
    }

    /// Adds the moments at which sources answered since the last call. `view_at` looks at one of them.
    pub fn catch_up(
        &mut self,
        sources: &[&Source],
        mut view_at: impl FnMut(WallTime) -> Option<ClusterView>,
    ) {
        let mut times = BTreeSet::new();
        let mut token_count = 1;
        for history in sources.iter().map(|source| &source.history) {
            let answered = history.frames().rev().map(|frame| frame.at);
            let failed = history.failures().rev().flat_map(|failure| [failure.until, failure.at]);
            times.extend(answered.take_while(|at| Some(*at) > self.end));
            times.extend(failed.take_while(|at| Some(*at) > self.end));
            let entries = history.latest_frame().into_iter().flat_map(|frame| frame.roster.entries());
            token_count += entries.map(|entry| entry.tokens.len() + 1).sum::<usize>();
        }
        let times: Vec<_> = times.into_iter().collect();
        let (Some(first), Some(last)) = (times.first(), times.last()) else { return };

        let mut gaps: Vec<_> =
            times.windows(2).filter_map(|pair| pair[1].since(pair[0])).filter(|it| *it > ROUND).collect();
        sort::by(&mut gaps, Ord::cmp);
        let usual_gap = gaps.get(gaps.len() / 2).copied().unwrap_or(Duration::MAX / 4);
        let moment_count = (TOKEN_BUDGET / token_count).clamp(MOMENT_COUNTS.0, MOMENT_COUNTS.1);
        let spacing = (last.since(*first).unwrap_or_default() / moment_count as u32).max(ROUND);

        for (index, at) in times.iter().enumerate() {
            let next_gap = times.get(index + 1).and_then(|next| next.since(*at));
            let is_before_break = next_gap.is_some_and(|gap| is_stale(gap, usual_gap));
            let is_due = self.end.is_none_or(|end| at.since(end) >= Some(spacing));
            if (is_due || is_before_break || next_gap.is_none())
                && let Some(view) = view_at(*at)
            {
                self.record(*at, &view);
            }
            if is_before_break {
                self.record_break(at.add_nanos(usual_gap.as_nanos() as i64));
            }
        }
    }

    /// Nothing was read from `at` on, as in a hidden tab.
    pub fn record_break(&mut self, at: WallTime) {
        self.set_levels(at, &Levels { requests: [RequestLevel::NoData; 2], ring: RingLevel::NoData });
    }

    fn set_levels(&mut self, at: WallTime, levels: &Levels) {
        if self.levels.last().is_none_or(|(_, last)| last != levels) {
            self.levels.push((at, levels.clone()));
        }
        self.end = Some(at);
    }

    /// Does nothing for a time that isn't later than the last.
    pub fn record(&mut self, at: WallTime, view: &ClusterView) {
        if Some(at) <= self.end {
            return;
        }
        let mut happenings = Vec::new();
        for (name, new) in &view.details {
            self.compare_details(name, new, &mut happenings);
        }
        if view.levels.ring != RingLevel::NoData {
            self.compare_rings(view, &mut happenings);
        }
        happenings.extend(self.compare_flushes(&view.picture));
        for (kind, level) in view.levels.requests.into_iter().enumerate() {
            let is_clear = level.is_fault() || matches!(level, RequestLevel::Work | RequestLevel::NoSpare);
            if is_clear
                && std::mem::replace(&mut self.were_failing[kind], level.is_fault()) != level.is_fault()
            {
                happenings.push(Happening::Requests(kind, level));
            }
        }

        self.events.extend(happenings.into_iter().map(|happening| Event { at, happening }));
        self.events.drain(..self.events.len().saturating_sub(MAX_EVENTS));
        self.set_levels(at, &view.levels);
    }

    fn compare_rings(&mut self, view: &ClusterView, happenings: &mut Vec<Happening>) {
        let new: BTreeMap<_, _> =
            view.ring.entries.iter().map(|it| (it.member.name.clone(), it.state)).collect();
        let last_level =
            self.levels.iter().rev().map(|(_, it)| &it.ring).find(|it| **it != RingLevel::NoData);
        if last_level.is_none() {
            happenings.push(Happening::FirstRing { size: new.len() });
        } else {
            happenings
                .extend(self.states.keys().filter(|id| !new.contains_key(*id)).cloned().map(Happening::Left));
            for (id, state) in &new {
                match self.states.get(id) {
                    None if *state == DisplayedState::ACTIVE => {
                        happenings.push(Happening::Joined(id.clone()))
                    }
                    old if old != Some(state) => happenings.push(Happening::State(id.clone(), *state)),
                    _ => {}
                }
            }
        }
        match (last_level, &view.levels.ring) {
            (Some(RingLevel::Separate(_)), RingLevel::Separate(_)) => {}
            (_, RingLevel::Separate(count)) => happenings.push(Happening::Split(*count)),
            (Some(RingLevel::Separate(_)), RingLevel::Whole(_)) => happenings.push(Happening::Merged),
            _ => {}
        }
        self.states = new;
    }

    fn compare_flushes(&mut self, picture: &LivePicture) -> Option<Happening> {
        let LivePicture::Pods(cluster) = picture else { return None };
        let (happening, are_failing) = match cluster.flushes()? {
            flushes if flushes.is_fault() => (Happening::FlushesFail, true),
            Flushes::Worked { .. } => (Happening::FlushesWork, false),
            _ => return None,
        };
        (std::mem::replace(&mut self.were_flushes_failing, are_failing) != are_failing).then_some(happening)
    }

    fn compare_details(&mut self, name: &Arc<str>, new: &PodDetails, happenings: &mut Vec<Happening>) {
        let old = self.details.entry(name.clone()).or_insert_with(|| new.clone());
        if old.started_at.is_some() && new.started_at > old.started_at {
            happenings.push(Happening::Started(name.clone()));
            *old = PodDetails { is_ready: Some(false), replayed_lines: Some(0), ..new.clone() };
        }
        if let (Some(0), Some(lines @ 1..)) = (old.replayed_lines, new.replayed_lines) {
            happenings.push(Happening::Replayed(name.clone(), lines));
        }
        if (old.is_ready, new.is_ready) == (Some(false), Some(true)) {
            happenings.push(Happening::Ready(name.clone()));
        }
        old.started_at = new.started_at.or(old.started_at);
        old.replayed_lines = new.replayed_lines.or(old.replayed_lines);
        old.is_ready = new.is_ready.or(old.is_ready);
    }
}

impl Happening {
    pub const fn is_fault(&self) -> bool {
        match self {
            Self::State(_, DisplayedState::Unhealthy) | Self::FlushesFail | Self::Split(_) => true,
            Self::Requests(_, level) => level.is_fault(),
            _ => false,
        }
    }
}

impl fmt::Display for Happening {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FirstRing { size } => write!(f, "The ring has {}", plural(*size as u64, "ingester")),
            Self::Joined(name) => write!(f, "{name} has joined the ring"),
            Self::Left(name) => write!(f, "{name} has left the ring"),
            Self::State(name, state) => write!(f, "{name} is {state}"),
            Self::Started(name) => write!(f, "{name} starts again"),
            Self::Replayed(name, lines) => write!(f, "{name} has replayed {}", plural(*lines, "line")),
            Self::Ready(name) => write!(f, "{name} is Ready"),
            Self::Requests(kind, level) => {
                let change = match level {
                    RequestLevel::Discarded => "begin to lose lines",
                    RequestLevel::SomeRejected | RequestLevel::Rejected => "begin to be rejected",
                    RequestLevel::SomeFail | RequestLevel::Fail => "begin to fail",
                    _ => "work again",
                };
                write!(f, "{} {change}", if *kind == 0 { "Pushes" } else { "Queries" })
            }
            Self::FlushesFail => f.write_str("Flushes stop working"),
            Self::FlushesWork => f.write_str("Flushes work again"),
            Self::Split(count) => write!(f, "There are {count} separate rings"),
            Self::Merged => f.write_str("There is one ring again"),
        }
    }
}
