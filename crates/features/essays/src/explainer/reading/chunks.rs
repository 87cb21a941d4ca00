//! Labels choose the rows of the day's chunks, and the range chooses the columns. A filter only moves the matches.

use maud::{Markup, html};
use ringside_draw::palette::Role;
use ringside_engine::base::text::format_count;

use super::day::{DAY, Fetch, Quarter, STREAMS, Stream, format_clock};
use super::picture::{Block, Label, Picture, READ};
use super::wall::{Wall, WallStyle};
use crate::explainer::SettingsError;
use crate::explainer::drawing::Drawing;
use crate::explainer::marks::{Term, draw_sum, round};
use crate::explainer::piles::colour;
use crate::explainer::query::Query;
use crate::megabytes::format_megabytes;

/// Grafana's limit for the lines of a query.
const LINE_LIMIT: usize = 1_000;
const WALL_TOP: f64 = 88.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Selector {
    Any,
    Prod,
    Mail,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LineFilter {
    Timeout,
    Order,
}

impl LineFilter {
    /// Whether the stream in `row` has a matching line in that quarter hour.
    const fn matches(self, row: usize, time: Quarter) -> bool {
        match self {
            Self::Timeout => (7 * time as usize + 5 * row).is_multiple_of(23),
            Self::Order => row == 4 && time == 77,
        }
    }
}

pub(super) struct Search {
    pub streams: Vec<Stream>,
    filter: Option<LineFilter>,
    /// Where the range of the query begins.
    start: Quarter,
    pub fetch: Fetch,
}

impl Search {
    pub(super) fn new(selector: Selector, hours: Quarter, filter: Option<LineFilter>) -> Self {
        let is_selected = |stream: &Stream| match selector {
            Selector::Any => true,
            Selector::Prod => stream.env == "prod",
            Selector::Mail => stream.app == "mail",
        };
        let streams: Vec<_> = STREAMS.into_iter().filter(is_selected).collect();

        let start = DAY.end - 4 * hours;
        // Without a filter, the newest split already has enough lines.
        let first_read = if filter.is_some() { start } else { DAY.end - 1 };
        Self { fetch: Fetch::new(&streams, first_read..DAY.end), streams, filter, start }
    }

    /// The row and the time of every matching line of the day, and whether the query finds that line.
    fn matches(&self) -> impl Iterator<Item = (usize, Quarter, bool)> {
        let places = STREAMS.iter().flat_map(|stream| DAY.map(move |time| (stream, time)));
        places
            .filter(|(stream, time)| self.filter.is_some_and(|filter| filter.matches(stream.row, *time)))
            .map(|(stream, time)| (stream.row, time, self.streams.contains(stream) && time >= self.start))
    }

    pub(super) fn found_count(&self) -> usize {
        self.filter.map_or(LINE_LIMIT, |_| self.matches().filter(|(.., is_found)| *is_found).count())
    }

    fn list_terms(&self, is_narrow: bool) -> [Term; 4] {
        let (time, read) = match (self.filter, (DAY.end - self.start) / 4) {
            (None, _) => (Term::new("×", &15, if is_narrow { "min" } else { "minutes" }), "at most"),
            (_, 1) => (Term::new("×", &1, "hour"), "read"),
            (_, hours) => (Term::new("×", &hours, "hours"), "read"),
        };
        let found = self.found_count();
        let found_unit = match found {
            _ if is_narrow => "found",
            1 => "line found",
            _ => "lines found",
        };
        [
            Term::new("", &self.streams.len(), "streams"),
            time,
            Term::new("→", &format_megabytes(self.fetch.read_mb), read).with_role(READ),
            Term::new("→", &format_count(found as u64), found_unit),
        ]
    }
}

/// Its answer is the number of megabytes that are read.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "labels", "filter", "hours", "elapsed"])?;
    let selectors = [("prod", Selector::Prod), ("all", Selector::Any), ("mail", Selector::Mail)];
    let filters =
        [("timeout", Some(LineFilter::Timeout)), ("order", Some(LineFilter::Order)), ("none", None)];
    let hours = query.number("hours", 1..=24)?.unwrap_or(12) as Quarter;
    let search = Search::new(query.choice("labels", &selectors)?, hours, query.choice("filter", &filters)?);

    let mut picture = Picture::new(width);
    picture.add(draw_sum(&search.list_terms(width < 340.0), width));
    let wall = Wall::draw(&mut picture, WALL_TOP, &search.fetch, WallStyle::Named);
    draw_times(&mut picture, &wall, search.start);

    let radius = if search.filter == Some(LineFilter::Order) { 6.0 } else { picture.pick(3.2, 4.0) };
    for (row, time, is_found) in search.matches() {
        picture.add(draw_match(wall.x(f64::from(time) + 0.5) - 1.0, wall.row_middles[row], radius, is_found));
    }
    draw_key(&mut picture, wall.bottom + 44.0, search.filter.is_some());

    let count = search.fetch.chunks.len();
    let caption = match search.filter {
        Some(_) => format!(
            "Loki can’t tell which chunks have a match, so it reads all {count} that the labels and the range select."
        ),
        None => format!("The newest {count} chunks already hold 1,000 lines, so Loki stops there."),
    };
    Ok(picture.finish(wall.bottom + 52.0, caption, search.fetch.read_mb.round()))
}

/// Draws the range of the query above the wall, and the clock below it.
fn draw_times(picture: &mut Picture, wall: &Wall, start: Quarter) {
    let (left, right, y) = (wall.x(start), wall.right - 1.0, WALL_TOP - 9.0);
    picture.add_line(&[(left, y + 6.0), (left, y), (right, y), (right, y + 6.0)], Role::Ink, 1.5);
    picture.add(Label::new(left.midpoint(right).min(right - 38.0), y - 6.0, "your range").role(Role::Ink));

    for time in (DAY.start..=DAY.end).step_by(if picture.width < 340.0 { 48 } else { 24 }) {
        let label = Label::new(wall.x(time), wall.bottom + 16.0, format_clock(time)).size(12.0);
        picture.add(match time {
            0 => label.left_aligned(),
            _ if time == DAY.end => label.right_aligned(),
            _ => label,
        });
    }
}

fn draw_match(x: f64, y: f64, radius: f64, is_found: bool) -> Markup {
    let role = Role::owner(4);
    html! {
        circle cx=(round(x)) cy=(round(y)) r=(radius) fill=(colour(role)) stroke=(colour(role.text_role()))
            stroke-width="1.2" opacity=[(!is_found).then_some(0.25)] {}
    }
}

fn draw_key(picture: &mut Picture, y: f64, has_matches: bool) {
    let left = (picture.width - if has_matches { 276.0 } else { 170.0 }) / 2.0;
    let swatch = |x, role| Block::new(x, y - 11.0, 12.0, 13.0, role);
    let name = |x: f64, text| Label::new(x + 17.0, y, text).left_aligned();

    picture.add(swatch(left, READ));
    picture.add(name(left, "chunk read"));
    picture.add(swatch(left + 98.0, Role::Mute).faded(0.5));
    picture.add(name(left + 98.0, "skipped"));
    if has_matches {
        picture.add(draw_match(left + 182.0, y - 4.5, 4.5, true));
        picture.add(name(left + 176.0, "matching line"));
    }
}
