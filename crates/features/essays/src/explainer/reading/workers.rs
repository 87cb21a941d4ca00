//! The day's splits are dealt to workers. Short splits waste downloads, and long splits waste workers.
//!
//! The length of a worker's lane stands for bytes, and not for time.

use ringside_draw::palette::Role;

use super::day::{DAY, Fetch, Quarter, STREAMS};
use super::picture::{Block, Label, PALE, Picture, READ};
use super::wall::{Wall, WallStyle};
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::marks::{Term, draw_sum};
use crate::explainer::query::Query;
use crate::megabytes::format_megabytes;

/// Loki's default for `querier.max_concurrent`.
const WORKERS_PER_POD: usize = 4;
/// The longest lane, with two pods and splits of 15 minutes, has 300 MB.
const MAX_LANE_MB: f64 = 302.0;
const NOON: Quarter = 48;
const WALL_TOP: f64 = 66.0;
const LANES_HEIGHT: f64 = 192.0;

/// A query over the whole day.
pub(super) struct Deal {
    split_length: Quarter,
    pod_count: usize,
    pub subqueries: Vec<Fetch>,
}

impl Deal {
    pub(super) fn new(split_length: Quarter, pod_count: usize) -> Self {
        Self { split_length, pod_count, subqueries: Fetch::split(&STREAMS, &DAY, split_length) }
    }

    pub(super) const fn worker_count(&self) -> usize {
        self.pod_count * WORKERS_PER_POD
    }

    pub(super) fn download_count(&self) -> usize {
        self.subqueries.iter().map(|subquery| subquery.chunks.len()).sum()
    }

    const fn round_count(&self) -> usize {
        self.subqueries.len().div_ceil(self.worker_count())
    }

    const fn idle_count(&self) -> usize {
        self.worker_count().saturating_sub(self.subqueries.len())
    }
}

/// Its answer is the number of rounds.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "split", "pods", "elapsed"])?;
    let split_length = query.choice("split", &[("15m", 1), ("1h", 4), ("6h", 24)])?;
    let deal = Deal::new(split_length, query.number("pods", 2..=6)?.unwrap_or(3) as usize);

    let mut picture = Picture::new(width);
    let rounds = deal.round_count();
    let terms = [
        Term::new("", &deal.subqueries.len(), "splits"),
        Term::new("÷", &deal.worker_count(), "workers"),
        Term::new("→", &rounds, if rounds == 1 { "round" } else { "rounds" }),
    ];
    picture.add(draw_sum(&terms, width));

    let example = Fetch::new(&STREAMS, NOON - split_length..NOON);
    let wall = Wall::draw(&mut picture, WALL_TOP, &example, WallStyle::Compact);
    let painter = LanePainter { deal: &deal, wall: &wall, example: &example, top: wall.bottom + 96.0 };
    painter.draw_splits(&mut picture);
    painter.draw_example(&mut picture);
    painter.draw_pods(&mut picture);
    painter.draw_lanes(&mut picture);

    let caption = format!(
        "Each row is one worker. The day’s {} chunks take {} downloads.{}",
        Fetch::new(&STREAMS, DAY).chunks.len(),
        deal.download_count(),
        if deal.idle_count() > 0 { " More pods won’t help." } else { "" }
    );
    Ok(picture.finish(painter.top + LANES_HEIGHT + 22.0, caption, rounds))
}

struct LanePainter<'a> {
    deal: &'a Deal,
    wall: &'a Wall,
    /// The subquery that is shown on its way from the wall to a lane.
    example: &'a Fetch,
    /// Where the first lane begins.
    top: f64,
}

impl LanePainter<'_> {
    fn length_of(&self, megabytes: f64) -> f64 {
        megabytes * (self.wall.right - self.wall.left) / MAX_LANE_MB
    }

    fn pod_pitch(&self) -> f64 {
        LANES_HEIGHT / self.deal.pod_count as f64
    }

    fn lane_pitch(&self) -> f64 {
        (self.pod_pitch() - 8.0) / WORKERS_PER_POD as f64
    }

    fn add_name(&self, picture: &mut Picture, y: f64, text: &str) {
        let name = Label::new(self.wall.left - 12.0, y, text).right_aligned().role(Role::Ink);
        picture.add(name.size(picture.pick(12.0, 13.0)));
    }

    fn add_subquery(&self, picture: &mut Picture, (x, y): (f64, f64), height: f64, subquery: &Fetch) {
        let whole = self.length_of(subquery.downloaded_mb()) - picture.pick(2.5, 5.0);
        picture.add(Block::new(x, y, whole, height, READ).faded(PALE));
        picture.add(Block::new(x, y, self.length_of(subquery.read_mb).min(whole), height, READ));
    }

    fn draw_splits(&self, picture: &mut Picture) {
        let Self { deal, wall, example, .. } = *self;
        self.add_name(
            picture,
            WALL_TOP.midpoint(wall.bottom) + 4.0,
            &format!("{} splits", deal.subqueries.len()),
        );

        // So many lines would hide the chunks.
        let cut_end = if deal.split_length == 1 { WALL_TOP - 3.0 } else { wall.bottom + 2.0 };
        for time in (DAY.start..=DAY.end).step_by(deal.split_length as usize) {
            let x = wall.x(time) - picture.pick(0.5, 1.0);
            picture.add_line(&[(x, WALL_TOP - 7.0), (x, cut_end)], Role::Ink, 0.9);
        }
        let (left, right) = (wall.x(example.time.start) - 2.0, wall.x(example.time.end));
        picture.add(
            Block::new(left, WALL_TOP - 3.0, right - left, wall.bottom - WALL_TOP + 6.0, Role::Ink)
                .hollow(1.3),
        );
    }

    fn draw_example(&self, picture: &mut Picture) {
        let Self { wall, example, .. } = *self;
        let (middle, y) =
            (wall.x(example.time.start).midpoint(wall.x(example.time.end)) - 1.0, wall.bottom + 26.0);
        picture.add_arrow_down(middle, wall.bottom + 4.0, y - 5.0);
        self.add_subquery(
            picture,
            (wall.left.max(middle - self.length_of(example.read_mb) / 2.0), y),
            13.0,
            example,
        );
        self.add_name(picture, y + 11.0, "one split");

        let unread_mb = example.downloaded_mb().round() - example.read_mb.round();
        let left = picture.width / 2.0 - 140.0;
        for (x, opacity, megabytes, verb) in
            [(left, 1.0, example.read_mb, "read"), (left + 100.0, PALE, unread_mb, "more is downloaded")]
        {
            picture.add(Block::new(x, y + 22.0, 12.0, 12.0, READ).faded(opacity));
            let text = format!("{} {verb}", format_megabytes(megabytes));
            picture.add(Label::new(x + 17.0, y + 33.0, text).left_aligned().role(Role::Ink));
        }
    }

    fn draw_pods(&self, picture: &mut Picture) {
        let (left, pitch) = (self.wall.left, self.lane_pitch());
        picture.add(Label::new(left - 12.0, self.top - 8.0, "round").right_aligned().size(12.0));
        for round in 1..=self.deal.round_count() {
            let x = left + (round as f64 - 0.5) * self.length_of(self.example.downloaded_mb()) - 2.0;
            picture.add(Label::new(x, self.top - 8.0, round).size(12.0));
        }

        for pod in 0..self.deal.pod_count {
            let top = self.top + pod as f64 * self.pod_pitch();
            let (middle, bottom) = (top + 2.0 * pitch, top + 4.0 * pitch - 2.0);
            let has_note = pod == 0 && self.deal.pod_count <= 4;
            self.add_name(picture, middle + if has_note { -3.0 } else { 4.0 }, &format!("read-{pod}"));
            if has_note {
                picture.add(Label::new(left - 12.0, middle + 12.0, "4 workers").right_aligned().size(12.0));
            }
            let bracket = [(left - 4.0, top), (left - 7.0, top), (left - 7.0, bottom), (left - 4.0, bottom)];
            picture.add_line(&bracket, Role::LineStrong, 1.0);
        }
    }

    fn draw_lanes(&self, picture: &mut Picture) {
        let Self { deal, wall, top, .. } = *self;
        let (pitch, idle_length) = (self.lane_pitch(), picture.pick(30.0, 46.0));
        let mut busiest_mb: f64 = 0.0;

        for worker in 0..deal.worker_count() {
            // The scheduler gives a subquery to any free worker, so the first four don't all go to one pod.
            let (pod, lane) = (worker % deal.pod_count, worker / deal.pod_count);
            let y = top + pod as f64 * self.pod_pitch() + lane as f64 * pitch;
            let mut done_mb = 0.0;
            for subquery in deal.subqueries.iter().skip(worker).step_by(deal.worker_count()) {
                self.add_subquery(picture, (wall.left + self.length_of(done_mb), y), pitch - 2.0, subquery);
                done_mb += subquery.downloaded_mb();
            }
            if worker >= deal.subqueries.len() {
                picture.add(Block::new(wall.left, y + pitch / 2.0 - 2.0, idle_length, 1.5, Role::Mute));
            }
            busiest_mb = busiest_mb.max(done_mb);
        }

        let bottom = top + LANES_HEIGHT;
        if deal.idle_count() > 0 {
            let text = format!("{} workers are idle", deal.idle_count());
            picture.add(
                Label::new(wall.left + idle_length + 10.0, bottom - 5.0 - 1.5 * pitch, text).left_aligned(),
            );
        }
        let end = wall.left + self.length_of(busiest_mb) - picture.pick(0.0, 2.0);
        picture.add_line(&[(end, top - 4.0), (end, bottom)], Role::Ink, 1.5);
        let text = format!("The busiest worker downloads {}", format_megabytes(busiest_mb));
        picture.add(Label::new(end.clamp(130.0, picture.width - 130.0), bottom + 17.0, text).role(Role::Ink));
    }
}
