//! One event's run on a page: lanes with a playhead, and what holds at the playhead. `public/scripts/playhead.js` moves it.

pub(super) mod axis;
pub(super) mod cards;
pub(super) mod lanes;

use std::time::Duration;

use axis::Axis;
use lanes::list_bars;
use maud::{Markup, html};
use ringside_change::driver::RecordedRun;
use ringside_change::event::Event;
use ringside_change::judge::{JudgedEvent, sample};
use ringside_change::outcome::Column;
use ringside_change::release::add_other_pods;
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::omissions::describe_omissions;
use ringside_engine::base::text::join_sentences;
use ringside_engine::sim::Repair;
use ringside_simulator::share::RunLink;
use ringside_simulator::view::lanes::{Bar, render_lane};

use super::WhatIfQuery;
use super::notes::SKIPPED_WAITS;

/// The query string with which Simulate plays a run from its start.
pub(super) fn link_to_run(recorded: &RecordedRun, shape: ClusterShape, title: &str) -> String {
    let mut spec = recorded.run.spec.clone();
    title.clone_into(&mut spec.title);
    let waits = if recorded.lanes.skips.is_empty() { "" } else { SKIPPED_WAITS };
    spec.about = join_sentences([waits, &describe_omissions(shape)]);
    add_other_pods(shape, &mut spec.options.groups);
    RunLink::without_instant(&RunLink::to_pods(spec).to_long_query_string().unwrap_or_default())
}

pub(super) struct RunView<'a> {
    judged: &'a JudgedEvent,
    axis: Axis,
    /// The query string with which Simulate plays this run.
    pub(super) link: String,
}

impl<'a> RunView<'a> {
    pub(super) fn new(judged: &'a JudgedEvent, title: &str) -> Self {
        let link = link_to_run(&judged.recorded, judged.shape, title);
        Self { judged, axis: Axis::of(&judged.recorded.lanes), link }
    }

    /// Where the playhead starts: when the fault shows, and isn't repaired yet.
    fn opening_position(&self) -> i64 {
        match self.judged.event {
            Event::Death { .. } => self.axis.end - 6,
            Event::RingStoreOutage { secs } => secs as i64 - 1,
            event => self.axis.position(event.onset(self.judged.shape).as_secs()),
        }
    }

    /// From 0 at the lanes' left edge to 100 at the right.
    pub(super) fn percent_at(&self, position: f64) -> f64 {
        self.axis.percent(position)
    }

    pub(super) fn render_link(&self) -> Markup {
        html! { a class="button simulate" href={ "../#/simulate?" (self.link) } { "Open in Simulate" } }
    }

    pub(super) fn render_lanes(&self) -> Markup {
        let [fault, repair] = match self.judged.event {
            Event::Upgrade => ["upgrade", ""],
            Event::Drain => ["drain", ""],
            Event::Death { .. } => ["killed", ""],
            Event::Crash { .. } if self.judged.outcome.awaits == Some(Repair::Start) => ["crash", ""],
            // The restart follows too soon for a label of its own.
            Event::Crash { .. } => ["crash, and a restart after 10\u{202f}s", ""],
            Event::NodeLoss => ["lost", "replaced"],
            Event::FullDisk => ["full", "freed"],
            Event::Hang { .. } => ["hangs", "resumes"],
            _ => ["down", "back"],
        };
        let repaired_at = self.judged.recorded.run.stage_starts.last().map_or(0, Duration::as_secs);
        html! {
            div class="tracks" {
                svg class="marks" aria-hidden="true" {
                    @for (class, second, label) in [("fault", 0, fault), ("repair", repaired_at, repair)] {
                        @if !label.is_empty() {
                            @let position = self.axis.position(second + 1);
                            svg x=(self.axis.x(position)) {
                                circle class=(class) cy="9" r="4" {}
                                @if self.percent_at(position as f64) > 75.0 { text x="-9" y="13" text-anchor="end" { (label) } } @else { text x="9" y="13" { (label) } }
                            }
                        }
                    }
                }
                @for column in Column::ALL { (render_lane(column.title(), &list_bars(column, self.judged, &self.axis), self.axis.start..self.axis.end)) }
                (self.axis.render_ticks())
                input type="range" min=(self.axis.start) max=(self.axis.end) value=(self.opening_position()) aria-label="Moment of the run";
            }
        }
    }

    /// One element for each bar of a lane, of which only that at the playhead shows.
    fn render_frames(&self, column: Column, render: &dyn Fn(&Bar) -> Markup) -> Markup {
        html! {
            @for bar in list_bars(column, self.judged, &self.axis) {
                @let end = bar.positions.end + i64::from(bar.positions.end == self.axis.end);
                div data-from=(bar.positions.start) data-to=(end) hidden[!bar.positions.contains(&self.opening_position())] { (render(&bar)) }
            }
        }
    }
}

/// One lane of two runs, on one axis.
pub(super) fn render_now_and_after(column: Column, runs: [&JudgedEvent; 2]) -> Markup {
    let [now, after] = runs.map(|judged| &judged.recorded.lanes);
    let axis = Axis::of(if after.end > now.end { after } else { now });
    html! {
        div class="tracks" {
            @for (name, judged) in ["Now", "After"].into_iter().zip(runs) { (render_lane(name, &list_bars(column, judged, &axis), axis.start..axis.end)) }
            (axis.render_ticks())
        }
    }
}

impl WhatIfQuery {
    /// The run beside a question's answer, with `chart` above its lanes. It is empty if the cluster is too large to
    /// simulate at once, or doesn't work at all.
    pub(super) fn render_run(
        &self,
        event: Event,
        title: &str,
        chart: &dyn Fn(&RunView<'_>) -> Markup,
    ) -> Markup {
        let shape = self.shape();
        if shape != sample(shape) || shape.spare().is_none() || event == (Event::Death { zones: 0, pods: 0 })
        {
            return html! {};
        }
        let Ok(judged) = event.judge(shape) else { return html! {} };
        let view = RunView::new(&judged, title);
        html! {
            section class="run" {
                h2 { (title) }
                div { (chart(&view)) (view.render_lanes()) }
                div {
                    p class="row" { strong { "At the playhead" } (view.render_link()) }
                    ul class="status" {
                        @for column in Column::ALL {
                            li { (view.render_frames(column, &|bar| html! { span class={ "outcome " (bar.tone) } { strong { (column.title()) ":" } " " (bar.word) } })) }
                        }
                    }
                }
            }
        }
    }
}
