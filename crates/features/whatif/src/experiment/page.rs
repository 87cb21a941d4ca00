//! The answer on the page. The script only shows the frames that belong to the playhead.

use maud::{Markup, PreEscaped, html};
use ringside_change::experiment::Side;
use ringside_change::experiment::rule::find_harm;
use ringside_change::experiment::run::RunSummary;
use ringside_change::outcome::Column;
use ringside_draw::geometry::{Point, Size};
use ringside_draw::ring::{Rect, paint_schematic};
use ringside_draw::scene::Scene;
use ringside_draw::sheet::{Tone, Verdict};
use ringside_draw::svg::{SvgColours, render_shapes};
use ringside_engine::base::query;
use ringside_simulator::view::lanes::class_of;

use super::cost::Finding;
use super::pictures::{format_clock, list_ticks, measure};
use super::text::{NO_COST, SCHEMATIC};
use super::{Depth, Study, address_of, to_query};
use crate::WhatIfQuery;
use crate::compare::comparison_query;

const RING_SIZE: Size = Size { width: 230.0, height: 230.0 };

fn percent(second: u64, end: u64) -> String {
    format!("{:.1}%", 100.0 * second as f64 / end.max(1) as f64)
}

/// Each frame holds from its second until the next one.
fn render_frames(frames: Vec<(u64, Markup)>, shown: u64) -> Markup {
    let ends: Vec<_> =
        frames.iter().skip(1).map(|(second, _)| *second).chain([u64::from(u32::MAX)]).collect();
    html! {
        @for ((from, frame), to) in frames.into_iter().zip(ends) {
            div data-from=(from) data-to=(to) hidden[!(from..to).contains(&shown)] { (frame) }
        }
    }
}

fn render_finding(Finding { event, effect, block }: &Finding) -> Markup {
    html! { "If " a href=(address_of(block)) { (event) } ", " (effect) ". " }
}

impl Study {
    /// It changes whenever `render_pictures` would.
    pub(super) fn name_pictures(&self) -> String {
        let has_all = self.working_sides().all(|side| self.shown_run(side).is_some());
        format!("{:?} {has_all} {}", self.probes[0].keys, self.counts_runs())
    }

    pub(super) fn render_pictures(&self) -> Markup {
        if self.working_sides().any(|side| self.shown_run(side).is_none()) {
            return html! { div class="waiting" { i {} } };
        }
        let second = self.opening_second();
        html! {
            @if self.counts_runs() { (self.render_dots()) }
            div class="clusters" {
                @for (side, breakdown) in Side::BOTH.into_iter().zip(&self.breakdowns) {
                    section class="cluster" aria-label=(side.title()) {
                        @if let Some(run) = self.shown_run(side) {
                            div class="ring" { (self.render_rings(side, &run.summary, second)) }
                            div { h2 { (side.title()) } (self.render_verdicts(side, &run.summary, second)) }
                        } @else if let Some([headline, _]) = breakdown {
                            div { h2 { (side.title()) } p class="outcome fails" { (headline) } }
                        }
                    }
                }
            }
            @if !self.shown_runs().is_empty() { (self.render_timeline(second)) }
        }
    }

    fn render_rings(&self, side: Side, run: &RunSummary, shown: u64) -> Markup {
        let mut moments: Vec<_> =
            run.ring.moments.iter().filter(|moment| moment.second <= self.axis_end()).collect();
        moments.dedup_by(|next, previous| next.pods == previous.pods);
        let mut frames = Vec::new();
        for moment in moments {
            let pods = self.list_pods(side, run, moment);
            let mut scene = Scene::default();
            paint_schematic(
                &pods,
                Rect::new(Point::default(), RING_SIZE.width, RING_SIZE.height),
                &mut scene,
            );
            let troubles: Vec<_> =
                pods.iter().filter_map(|pod| Some(format!("{}: {}", pod.name, pod.label?))).collect();
            let description =
                if troubles.is_empty() { "All pods are ACTIVE".to_owned() } else { troubles.join(", ") };
            let picture = html! {
                svg viewBox={ "0 0 " (RING_SIZE.width) " " (RING_SIZE.height) } role="img" aria-label=(description) {
                    (PreEscaped(render_shapes(&scene, SvgColours::OfPage)))
                }
            };
            frames.push((moment.second, picture));
        }
        render_frames(frames, shown)
    }

    fn render_verdicts(&self, side: Side, run: &RunSummary, shown: u64) -> Markup {
        let render = |verdicts: Vec<Verdict>| {
            html! {
                ul {
                    @for Verdict { tone, text, note, .. } in verdicts {
                        li { span class={ "outcome " (class_of(tone)) } { strong { (text) } " " small { (note) } } }
                    }
                }
            }
        };
        render_frames(
            run.states
                .iter()
                .map(|state| (state.second, render(self.list_verdicts(side, run, *state))))
                .collect(),
            shown,
        )
    }

    fn render_timeline(&self, second: u64) -> Markup {
        let end = self.axis_end();
        let marks =
            self.experiment.plots.iter().map(|plot| &plot.marks).rev().max_by_key(|marks| marks.len());
        let marks = || marks.into_iter().flatten();
        html! {
            div class="playing" {
                button type="button" class="primary" id="play" aria-label="Play" {}
                span id="clock" { (format_clock(second)) }
                ul class="legend" {
                    @for mark in marks() { li class=[(!mark.is_repair).then_some("fault")] { (format_clock(mark.second)) " " (mark.text) } }
                }
            }
            div class="timeline" {
                div class="tracks" {
                    svg class="marks" aria-hidden="true" {
                        @for mark in marks() { circle class=[(!mark.is_repair).then_some("fault")] cx=(percent(mark.second, end)) cy="6" r="4" {} }
                    }
                }
                @for (side, run) in self.shown_runs() { (self.to_compared(side, run).render_lanes(side.title(), end)) }
                div class="tracks" { (render_ticks(end)) }
                input type="range" id="playhead" min="0" max=(end) value=(second) aria-label="Moment of the runs" aria-valuetext=(format_clock(second));
            }
        }
    }

    /// Draws a dot for each run, and marks the runs that are worse than every run of the other cluster.
    fn render_dots(&self) -> Markup {
        const BIN_COUNT: u64 = 80;

        let column = self.main_column();
        let sides = self.summaries(0);
        let longest = sides.iter().flatten().map(|run| measure(run, column)).max().unwrap_or(0);
        let end = longest + longest / 12 + 1;
        let trouble = if column == Column::Lines {
            "lines are missing".to_owned()
        } else {
            column.title().to_lowercase() + " fail"
        };
        html! {
            figure class="dots" {
                figcaption { "How long " (trouble) " in each of the " (sides[0].len()) " runs" }
                div class="timeline" {
                    @for side in Side::BOTH {
                        @let (runs, others) = (&sides[side as usize], &sides[side.other() as usize]);
                        @let bins: Vec<_> = runs.iter().map(|run| measure(run, column) * BIN_COUNT / end).collect();
                        @let times: Vec<_> = runs.iter().map(|run| format_clock(measure(run, column))).collect();
                        strong { (side.title()) }
                        div class="tracks" {
                            svg role="img" aria-label=(times.join(", ")) {
                                @for (index, run) in runs.iter().enumerate() {
                                    @let below = bins[..index].iter().filter(|bin| **bin == bins[index]).count();
                                    @let is_worse = others.iter().all(|other| find_harm(column, run, other).is_some());
                                    svg x=(percent(bins[index], BIN_COUNT)) {
                                        circle class=[is_worse.then_some("fault")] cx=(below / 5 * 8) cy=(38 - below % 5 * 8) r="3.5" {}
                                    }
                                }
                            }
                        }
                    }
                    div class="tracks" { (render_ticks(end)) }
                }
            }
        }
    }

    /// `depth` is how far the page has asked to go.
    pub(super) fn render_cost(&self, depth: Depth) -> Markup {
        if !self.has_two_sides() {
            return html! {};
        }
        let is_done = self.is_done(Depth::Cost);
        let [losses, gains] =
            Side::BOTH.map(|better| if is_done { self.main_findings(better) } else { Vec::new() });
        html! {
            dt { "Cost" }
            dd {
                (self.describe_price()) " "
                @for loss in &losses { (render_finding(loss)) }
                @match (is_done, depth) {
                    (true, _) => @if losses.is_empty() { (NO_COST) },
                    (false, Depth::Cost) => @if self.is_done(Depth::Headline) { span class="note" { "Trying the other events…" } },
                    (false, Depth::Headline) => button type="button" class="line" id="find-cost" { "Try the other events" },
                }
                @if is_done && self.changes_tokens() {
                    " Tokens also affect " a href="hot-stream.html" { "how even the load is" } ", which these runs don’t measure."
                }
            }
            @if !gains.is_empty() {
                dt { "Also helps" }
                dd { @for gain in &gains { (render_finding(gain)) } }
            }
        }
    }

    pub(super) fn render_notes(&self) -> Markup {
        let end = self.axis_end();
        let has = |column, tone| {
            let mut runs = self.shown_runs().into_iter().map(|(side, run)| self.to_compared(side, run));
            runs.any(|run| run.list_stretches(column, end).iter().any(|stretch| stretch.look.tone == tone))
        };
        let hides_lines = self.shown_runs().iter().any(|(_, run)| run.hidden_secs > 0);
        html! {
            (self.describe_runs()) " "
            @if hides_lines { "Hidden lines are stored, but queries don’t return them. " }
            @if has(Column::Pushes, Tone::NoSpare) || has(Column::Queries, Tone::NoSpare) {
                "“No spare” means that requests can fail if one more pod goes. "
            }
            (self.notes())
            @if !self.shown_runs().is_empty() { " " (SCHEMATIC) }
        }
    }

    /// `block` is the experiment's text.
    pub(super) fn render_ways_on(&self, block: &str) -> Markup {
        html! {
            @if let Some(run) = self.working_sides().last().and_then(|side| self.shown_run(side)) {
                a id="watch" href={ "../#/simulate?" (run.link) } { "Open in Simulate" }
            }
            @if let Some(settings) = self.link_to_steps() { a class="button" id="see-steps" href={ "compare.html?" (settings) } { "See the steps" } }
            a class="button" id="embed" href={ "../embed/index.html#" (query::encode([("block", block)])) } { "Embed" }
        }
    }

    /// `None` unless that page can change every setting.
    fn link_to_steps(&self) -> Option<String> {
        let changes = Some(&self.experiment.changes).filter(|changes| !changes.is_empty())?;
        let mut settings = comparison_query(&to_query(&self.experiment.clusters[0])?);
        for (name, typed) in changes {
            let value = self.experiment.clusters[1].get(name).assumed().unwrap_or_else(|| typed.clone());
            settings += &format!("&{}", query::encode([(&*format!("after_{name}"), &*value)]));
        }
        WhatIfQuery::from_link(&format!("compare.html?{settings}")).is_ok().then_some(settings)
    }
}

fn render_ticks(end: u64) -> Markup {
    html! {
        svg class="ticks" aria-hidden="true" {
            @for second in list_ticks(end) { text x=(percent(second, end)) y="14" { (format_clock(second)) } }
        }
    }
}
