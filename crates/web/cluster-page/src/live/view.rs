//! Keeps the picture of the shown moment, the lanes and the events up to date. The doctor works them out.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::poller::is_stale;
use ringside_cluster::watch::SourceKind;
use ringside_doctor::case::assessment::Assessment;
use ringside_doctor::rings::facts::background::PodCensus;
use ringside_doctor::watch::{ClusterView, Observation};
use ringside_engine::base::time::WallTime;

use crate::session::ClusterSession;
use crate::verdict::diagnosis::DiagnosisMemo;

#[derive(Clone, Copy)]
pub(crate) struct LiveView {
    /// `None` without a ring of ingesters.
    pub(crate) view: Memo<Option<ClusterView>>,
}

impl LiveView {
    pub(crate) fn new(session: ClusterSession, diagnosis: DiagnosisMemo) -> Self {
        let view = Memo::new(move |_| {
            let at = session.shown_time()?;
            let is_present = session.cursor.get().is_none();
            diagnosis.with(|result| session.view_at(at, is_present, result.map(|result| &result.assessment)))
        });
        Effect::new(move || {
            if session.opening_count.get() > 0 || !session.has_history() {
                return;
            }
            if session.is_live() && session.cursor.get().is_none() {
                session.tick.track();
                view.with(|view| view.as_ref().map(|view| session.record_present(view)));
            } else {
                untrack(|| session.catch_up());
            }
        });
        Self { view }
    }
}

impl ClusterSession {
    /// Whether any source is asked again and again.
    pub(crate) fn is_live(self) -> bool {
        self.with_sources(|sources| sources.iter().any(|source| source.kind == SourceKind::Polled))
    }

    /// Whether any source has answered more than once.
    pub(crate) fn has_history(self) -> bool {
        self.is_live() && self.has_ring()
            || self
                .with_sources(|sources| sources.iter().any(|source| source.history.frames().nth(1).is_some()))
    }

    /// The time of the cursor, or else the present, or else the end of what was read.
    pub(crate) fn shown_time(self) -> Option<WallTime> {
        self.cursor.get().or_else(|| {
            if self.is_live() {
                self.tick.track();
                return Some(browser::wall_clock());
            }
            self.with_sources(|sources| {
                sources.iter().filter_map(|source| source.history.last_poll_at()).max()
            })
        })
    }

    fn view_at(self, at: WallTime, is_present: bool, assessment: Option<&Assessment>) -> Option<ClusterView> {
        let mut census = PodCensus::default();
        self.watched_configs.read().iter().for_each(|(_, text)| census.add_served_config(text));
        let followed = self.followed.read();
        let followed = if is_present { followed.as_ref() } else { None };
        let interval = self.poll_interval.get();
        self.with_sources(|sources| {
            Observation { sources, at, interval, assessment, followed, census: &census }.view()
        })
    }

    fn record_present(self, view: &ClusterView) {
        let now = browser::wall_clock();
        let interval = self.poll_interval.get_untracked();
        self.chronicle.update(|chronicle| {
            // The page was closed or asleep.
            if let Some(end) = chronicle.end()
                && now.since(end).is_some_and(|pause| is_stale(pause, interval))
            {
                chronicle.record_break(end.add_nanos(1));
            }
            chronicle.record(now, view);
        });
    }

    fn catch_up(self) {
        let view_at = |at| {
            let result = self.diagnose(Some(at), false, None);
            self.view_at(at, false, result.as_ref().map(|result| &result.assessment))
        };
        self.chronicle.update(|chronicle| self.with_sources(|sources| chronicle.catch_up(sources, view_at)));
    }
}
