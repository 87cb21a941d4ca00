//! The clock and the lanes. Dragging them goes back in time.

use std::time::Duration;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::watch::Source;
use ringside_draw::geometry::Size;
use ringside_draw::real::observed::{to_instant, to_wall_time};
use ringside_draw::scene::Scene;
use ringside_draw::timeline::TimeWindow;
use ringside_draw::timeline::measured::MeasuredLanes;
use ringside_engine::base::time::WallTime;

use crate::session::{ClusterSession, TrackedSource};
use crate::widgets::picture::{measure, to_svg};

const REPLAY_TICK: Duration = Duration::from_millis(500);
const REPLAY_SPEED: u32 = 4;

/// The time that the lanes have room for. It grows in steps, so that the bars stand still in between.
#[derive(Clone, Copy, PartialEq)]
struct Span {
    start: WallTime,
    seconds: u64,
}

impl Span {
    fn new(start: WallTime, end: WallTime) -> Self {
        let used = end.since(start).unwrap_or_default().as_secs();
        let step = (used / 8).next_multiple_of(30).max(30);
        Self { start, seconds: (used + 1).next_multiple_of(step).max(60) }
    }
}

impl ClusterSession {
    /// Shows an earlier time, or the end for `None` or a time that isn't before it.
    fn seek(self, at: Option<WallTime>) {
        let at = at.filter(|at| Some(*at) < self.chronicle.read_untracked().end());
        self.cursor.set(at);
        let Some(at) = at else { return self.is_replaying.set(false) };
        let has_ring = |tracked: &TrackedSource| {
            let history = &tracked.source.history;
            history.failure_at(at).is_none()
                && history.latest_frame().is_some()
                && !tracked.source.has_other_ring()
        };
        // The last ring of a pod that is away says less than that of another.
        let is_away = |tracked: &TrackedSource| tracked.source.history.failure_at(at).is_some();
        let selected = self.selected_source_id.get_untracked();
        if self.find_source(|tracked| Some(tracked.id) == selected && is_away(tracked)).is_some()
            && let Some(other) = self.find_source(has_ring)
        {
            self.selected_source_id.set(Some(other));
        }
    }

    pub(crate) fn replay_from_start(self) {
        // Requests are only counted from the second reading on.
        let second_reading = |source: &&Source| Some(source.history.metrics().nth(1)?.at);
        let start = untrack(|| {
            let counted_at = self.with_sources(|sources| sources.iter().filter_map(second_reading).min());
            counted_at.or_else(|| Some(self.recorded_range()?.0))
        });
        self.cursor.set(start);
        self.is_replaying.set(true);
    }

    fn toggle_playing(self) {
        match (untrack(|| self.is_live()), self.cursor.get_untracked()) {
            (true, None) => self.cursor.set(Some(browser::wall_clock())),
            (true, Some(_)) => self.seek(None),
            (false, None) => self.replay_from_start(),
            (false, Some(_)) => self.is_replaying.update(|is_replaying| *is_replaying = !*is_replaying),
        }
    }
}

#[component]
pub(crate) fn Transport() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let replay = move || {
        if session.is_replaying.get_untracked() && session.opening_count.get_untracked() == 0 {
            let step = (REPLAY_TICK * REPLAY_SPEED).as_nanos() as i64;
            session.seek(session.cursor.get_untracked().map(|at| at.add_nanos(step)));
        }
    };
    let timer = set_interval_with_handle(replay, REPLAY_TICK);
    on_cleanup(move || timer.iter().for_each(IntervalHandle::clear));

    let is_live = Memo::new(move |_| session.is_live());
    let is_playing =
        move || if is_live.get() { session.cursor.get().is_none() } else { session.is_replaying.get() };
    let action = move || match (is_playing(), is_live.get()) {
        (true, _) => "Pause",
        (false, true) => "Back to now",
        (false, false) => "Replay",
    };
    let mode = move || match (is_playing(), is_live.get()) {
        (true, true) => "Live".to_owned(),
        (true, false) => format!("Replay at {REPLAY_SPEED}×"),
        (false, true) => "Paused".to_owned(),
        (false, false) => "Recorded".to_owned(),
    };
    view! {
        <div class="cluster-time" id="past" role="group" aria-label="Time">
            <div class="cluster-clock">
                <button type="button" class="primary" id="live-play" aria-label=action title=action
                    data-playing=move || is_playing().to_string() on:click=move |_| session.toggle_playing()></button>
                <time id="live-when">{move || session.shown_time().map(browser::format_time_of_day)}</time>
                <span class="soft">{mode}</span>
            </div>
            <Lanes />
        </div>
    }
}

#[component]
fn Lanes() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let (node, room) = measure();
    let span = Memo::new(move |_| {
        let chronicle = session.chronicle.read();
        Some(Span::new(chronicle.levels().first()?.0, chronicle.end()?))
    });
    let svg = Memo::new(move |_| {
        let Span { start, seconds } = span.get()?;
        let width = room.get()?.width;
        // Times count from a full hour, so that the ticks are round.
        let origin = WallTime::from_unix_secs(start.unix_secs() - start.unix_secs().rem_euclid(3_600));
        let chronicle = session.chronicle.read();
        let levels: Vec<_> =
            chronicle.levels().iter().map(|(at, it)| (to_instant(origin, *at), it.clone())).collect();
        let end = chronicle.end()?;
        let lanes = MeasuredLanes {
            levels: &levels,
            end: to_instant(origin, end),
            now: to_instant(origin, session.cursor.get().unwrap_or(end).clamp(start, end)),
            window: TimeWindow::new(to_instant(origin, start), Duration::from_secs(seconds)),
        };
        let mut scene = Scene::default();
        lanes.paint(width, &|at| browser::format_time_of_day(to_wall_time(origin, at)), &mut scene);
        let title = "How pushes, queries and the ring have fared. The list of events has the changes.";
        Some(to_svg(&scene, Size { width, height: MeasuredLanes::HEIGHT }, title))
    });
    let position = move || {
        let at = session.cursor.get().or_else(|| session.chronicle.read().end())?;
        Some(at.since(span.get()?.start).unwrap_or_default().as_secs_f64().round().to_string())
    };
    let seek = move |event| {
        if let (Some(span), Ok(seconds)) = (span.get_untracked(), event_target_value(&event).parse::<i64>()) {
            session.is_replaying.set(false);
            session.seek(Some(span.start.add_nanos(seconds.saturating_mul(1_000_000_000))));
        }
    };
    view! {
        <div class="cluster-lanes" id="lanes" node_ref=node>
            <div inner_html=move || svg.get().unwrap_or_default()></div>
            <input id="live-time" type="range" min="0" max=move || span.get().map(|span| span.seconds.to_string())
                prop:value=move || position().unwrap_or_default() aria-label="Time"
                aria-valuetext=move || session.shown_time().map(browser::format_time_of_day) on:input=seek />
        </div>
    }
}
