//! Paints copies of the ring as two tables side by side, and a row on its way into one of them.
//!
//! This is written as SVG and not as a `Scene`, which can't move, tilt or fade a row as a whole.

use std::time::Duration;

use maud::{Markup, PreEscaped, html};
use ringside_draw::geometry::Point;
use ringside_draw::scene::Scene;
use ringside_draw::space_time::band::paint_pod_disc;
use ringside_draw::svg::{SvgColours, render_shapes};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{Desc, DisplayedState, InstanceDesc};
use ringside_engine::dskit::settings::default_duration;

use crate::explainer::drawing::Drawing;
use crate::explainer::{Explanation, ingester_name};

/// The ingester whose row is sent. It is the last of three.
pub(super) const SUBJECT: &str = "ingester-2";
pub(super) const HEARTBEAT_PERIOD: Duration = default_duration("ingester.lifecycler.heartbeat_period");
pub(super) const ROW_HEIGHT: f64 = 32.0;
/// The upper edge of the subject's row.
pub(super) const SUBJECT_Y: f64 = 136.0;
/// The upper edge of a row that waits below a table.
pub(super) const WAITING_Y: f64 = 214.0;

/// A time of day, in seconds after 12:00:00.
pub(super) const fn after_noon(seconds: i64) -> WallTime {
    WallTime::from_unix_secs(12 * 3_600 + seconds)
}

/// A ring of three ACTIVE ingesters with these heartbeats.
pub(super) fn ring(heartbeats: [WallTime; 3]) -> Desc {
    let entry = |time: WallTime| InstanceDesc { timestamp: time.unix_secs(), ..InstanceDesc::default() };
    heartbeats.into_iter().enumerate().map(|(index, time)| (ingester_name(index), entry(time))).collect()
}

pub(super) fn format_heartbeat(entry: &InstanceDesc) -> String {
    WallTime::from_unix_secs(entry.timestamp).format_time_of_day()
}

/// What a copy of the ring does with the subject's row from another copy.
pub(super) struct Merge {
    pub(super) ours: InstanceDesc,
    pub(super) theirs: InstanceDesc,
    pub(super) is_accepted: bool,
    pub(super) result: Desc,
}

impl Merge {
    pub(super) fn new(receiver: &Desc, sender: &Desc, now: WallTime) -> Self {
        let [ours, theirs] = [receiver, sender].map(|copy| copy.ingesters[SUBJECT].clone());
        let mut result = receiver.clone();
        let change = result.merge([(SUBJECT, theirs.clone())].into_iter().collect(), false, now);
        Self { ours, theirs, is_accepted: change.is_some(), result }
    }
}

/// How far a row has come, each from 0 to 1: to the table, up against it, and into it or back down.
pub(super) struct Flight {
    travel: f64,
    rise: f64,
    pub(super) outcome: f64,
}

impl Flight {
    pub(super) fn at(progress: f64) -> Self {
        let ease = |from: f64, to: f64| {
            let share = ((progress - from) / (to - from)).clamp(0.0, 1.0);
            share * share * (3.0 - 2.0 * share)
        };
        Self { travel: ease(0.0, 0.45), rise: ease(0.6, 0.75), outcome: ease(0.75, 1.0) }
    }
}

/// The place of a table.
#[derive(Clone, Copy)]
pub(super) struct Table {
    pub(super) x: f64,
    pub(super) width: f64,
}

impl Table {
    /// Two tables in a picture of `width`.
    pub(super) fn pair(width: f64) -> [Self; 2] {
        let table_width = (width / 2.0 - 12.0).min(300.0).floor();
        let margin = ((width - 2.0 * table_width - 100.0) / 2.0).max(2.0).floor();
        [margin, width - margin - table_width].map(|x| Self { x, width: table_width })
    }

    /// In a narrow table, a numbered disc stands for the name.
    fn has_names(self) -> bool {
        self.width >= 280.0
    }

    /// Where the state begins, and the middle of the heartbeat.
    fn columns(self) -> (f64, f64) {
        if self.has_names() { (self.width - 176.0, self.width - 52.0) } else { (33.0, self.width - 39.0) }
    }

    /// Paints the frame with its column names, and with room for `row_count` rows.
    pub(super) fn frame(self, fill: &str, row_count: f64) -> Markup {
        let (state_x, heartbeat_x) = self.columns();
        html! {
            g transform={ "translate(" (self.x) " 40)" } font-size="12" fill="var(--ink-soft)" {
                rect width=(self.width) height=(35.0 + row_count * ROW_HEIGHT) rx="10" fill=(fill) stroke="var(--mute)" {}
                path d={ "M0 30h" (self.width) } stroke="var(--line)" {}
                @if self.has_names() { text x="13" y="20" { "name" } }
                text x=(state_x) y="20" { "state" }
                text x=(heartbeat_x) y="20" text-anchor="middle" { "heartbeat" }
            }
        }
    }

    /// Paints the rows of `ring`, each with the state that `state_of` gives it.
    pub(super) fn rows(self, ring: &Desc, state_of: impl Fn(&InstanceDesc) -> DisplayedState) -> Markup {
        html! {
            @for (index, entry) in ring.ingesters.values().enumerate() {
                g transform={ "translate(" (self.x) " " (SUBJECT_Y - (2 - index) as f64 * ROW_HEIGHT) ")" } {
                    (self.row(index, entry, state_of(entry)))
                }
            }
        }
    }

    /// Paints the copy of ingester `owner` with its title. It grows by `extra_rows`.
    pub(super) fn copy(self, owner: usize, ring: &Desc, extra_rows: f64) -> Markup {
        html! {
            (disc(owner, Point::new(self.x + 13.0, 18.0), 13.0))
            text x=(self.x + 31.0) y="23" font-size="13" font-weight="600" { (ingester_name(owner)) "’s copy" }
            (self.frame("var(--surface)", 3.0 + extra_rows))
            (self.rows(ring, |entry| DisplayedState::Stated(entry.state)))
        }
    }

    fn row(self, index: usize, entry: &InstanceDesc, state: DisplayedState) -> Markup {
        let (state_x, heartbeat_x) = self.columns();
        let (fill, ink) = match state {
            DisplayedState::LEFT => ("var(--ink)", "var(--ground)"),
            _ if index == 2 => ("var(--accent-soft)", "var(--ink)"),
            _ => ("none", "var(--ink-soft)"),
        };
        let state_ink = if state == DisplayedState::Unhealthy { "var(--bad)" } else { ink };
        let (state_size, heartbeat_size) = if self.has_names() { (13, 14) } else { (10, 12) };
        html! {
            rect x="3" y="1" width=(self.width - 6.0) height="30" rx="7" fill=(fill) {}
            @if state == DisplayedState::LEFT {
                path d="M12 24v-10a6 6 0 0 1 12 0v10zM15 15h6M15 19h6" fill=(ink) stroke=(fill) {}
            } @else {
                (disc(index, Point::new(18.0, 16.0), if self.has_names() { 6.0 } else { 9.0 }))
            }
            @if self.has_names() { text x="32" y="21" fill=(ink) { (ingester_name(index)) } }
            text x=(state_x) y="20.5" font-size=(state_size) fill=(state_ink) { (state.name()) }
            text x=(heartbeat_x) y="20.5" font-size=(heartbeat_size) font-family="ui-monospace, monospace" text-anchor="middle" fill=(ink) {
                (format_heartbeat(entry))
            }
        }
    }

    /// Paints the row of `merge` on its way from `start` to this table. Its trail begins at `trail_start`. The
    /// heartbeat that wins is framed, and the row that loses is struck out.
    pub(super) fn incoming_row(
        self,
        merge: &Merge,
        flight: &Flight,
        start: Point,
        trail_start: Point,
    ) -> Markup {
        let Flight { travel, rise, outcome } = *flight;
        let (bounce, docked_y) = (if merge.is_accepted { 0.0 } else { outcome }, SUBJECT_Y + ROW_HEIGHT);
        let drop_y = WAITING_Y + (start.y - WAITING_Y) * (1.0 - 3.0 * travel).max(0.0);
        let (x, y) =
            (start.x + (self.x - start.x) * travel, drop_y + (docked_y - WAITING_Y) * (rise - bounce));
        let (side, edge_x) = if start.x < self.x { (-1.0, self.x) } else { (1.0, self.x + self.width) };
        let tip = Point::new(edge_x + side * 5.0, y.max(docked_y) + 16.0);
        let age = merge.theirs.timestamp - merge.ours.timestamp;
        let (verdict, verdict_y, ink) = if merge.is_accepted {
            (format!("{age} s newer: it wins"), docked_y + 56.0, "var(--good)")
        } else if age == 0 {
            ("the same: no change".to_owned(), WAITING_Y - 18.0, "var(--ink-soft)")
        } else {
            (format!("{} s older: it loses", -age), WAITING_Y - 18.0, "var(--ink-soft)")
        };
        html! {
            g fill="none" stroke="var(--ink)" stroke-width="1.5" stroke-linecap="round" opacity=((4.0 * travel - 3.0).max(0.0)) {
                path stroke-dasharray="0.5 5" d={
                    "M" (trail_start.x) " " (trail_start.y) "C" (trail_start.x) " " (WAITING_Y + 20.0) " "
                    (tip.x + side * 20.0) " " (tip.y) " " (tip.x) " " (tip.y)
                } {}
                path d={ "M" (tip.x + side * 6.0) " " (tip.y - 4.0) "L" (tip.x) " " (tip.y) "l" (side * 6.0) " 4" } {}
            }
            g transform={ "translate(" (self.x) " " (SUBJECT_Y) ")" } { (self.mark(!merge.is_accepted, outcome)) }
            g transform={ "translate(" (x) " " (y) ")rotate(" (side * -3.0 * bounce) " " (self.width / 2.0) " 16)" } opacity=((8.0 * travel).min(1.0)) {
                (self.row(2, &merge.theirs, DisplayedState::Stated(merge.theirs.state)))
                rect x="3" y="1" width=(self.width - 6.0) height="30" rx="7" fill="none" stroke="var(--ink)" stroke-width="1.5" {}
                (self.mark(merge.is_accepted, outcome))
            }
            text x=(self.x + self.width / 2.0) y=(verdict_y) text-anchor="middle" font-weight="600" fill=(ink)
                opacity=((4.0 * outcome - 3.0).max(0.0)) { (verdict) }
        }
    }

    fn mark(self, has_won: bool, progress: f64) -> Markup {
        let (heartbeat_x, half_width) = (self.columns().1, if self.has_names() { 42.0 } else { 33.0 });
        html! {
            @if has_won {
                rect x=(heartbeat_x - half_width) y="4.5" width=(2.0 * half_width) height="23" rx="5" fill="var(--good)" fill-opacity="0.08"
                    stroke="var(--good)" stroke-width="1.5" opacity=(progress) {}
            } @else {
                rect x="2" width=(self.width - 4.0) height=(ROW_HEIGHT) rx="8" fill="var(--surface)" opacity=(0.3 * progress) {}
                path d={ "M8 16h" ((self.width - 16.0) * progress) } stroke="var(--line-strong)" {}
            }
        }
    }
}

/// An ingester's disc, with its number if that fits.
pub(super) fn disc(index: usize, center: Point, radius: f64) -> Markup {
    let mut scene = Scene::default();
    paint_pod_disc(center, radius, index as u32, &ingester_name(index), &mut scene);
    PreEscaped(render_shapes(&scene, SvgColours::OfPage))
}

/// The width to paint at. The page scales the picture down if it has less room.
pub(super) fn picture_width(available: f64) -> f64 {
    available.max(350.0)
}

pub(super) fn drawing(width: f64, shapes: &Markup, caption: String) -> Drawing {
    let svg = html! {
        svg width=(width) height="266" viewBox={ "0 0 " (width) " 266" } role="img" font-size="14" fill="var(--ink)" {
            title { (caption) }
            (shapes)
        }
    };
    Explanation { svg: svg.into_string(), caption, ..Explanation::default() }.into()
}
