//! The rate limit: each distributor's bucket over time, above the pushes that it gets.
//!
//! Models loki pkg/distributor/ingestion_rate_strategy.go, with Loki's default rate and burst.

use std::fmt::Write as _;

use maud::{Markup, html};
use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;

use crate::explainer::drawing::Drawing;
use crate::explainer::marks::{NARROW_WIDTH, SUM_HEIGHT, Term, draw_cross, draw_sum, round};
use crate::explainer::piles::{colour, explain};
use crate::explainer::query::Query;
use crate::explainer::{Explanation, SettingsError};

const RATE_MB: usize = 4;
const BURST_MB: usize = 6;
const BYTES_PER_MB: usize = 1 << 20;
/// Each has 1 MB.
const PUSHES_PER_SECOND: usize = 3;
const PUSH_COUNT: usize = 36;

const MB_HEIGHT: f64 = 7.0;

/// One distributor's bucket.
pub(super) struct Bucket {
    /// Its corners: the time in pushes, and the level in MB.
    levels: Vec<(f64, f64)>,
    /// The number of each push that it gets, and whether that is accepted.
    pub pushes: Vec<(usize, bool)>,
}

pub(super) fn run(distributor_count: usize, is_spread: bool) -> Vec<Bucket> {
    // In this unit, a bucket gains `RATE_MB` between two pushes, and all levels are whole numbers.
    let megabyte = PUSHES_PER_SECOND * distributor_count;
    let burst = BURST_MB * megabyte;
    let corner = |time: f64, level: usize| (time, level as f64 / megabyte as f64);

    let run_one = |distributor| {
        let mut level = burst;
        let mut bucket = Bucket { levels: vec![corner(0.0, level)], pushes: Vec::new() };

        for number in 0..PUSH_COUNT {
            let time = number as f64;
            let receiver = if is_spread { number % distributor_count } else { 0 };
            if receiver == distributor {
                // A bucket that holds exactly one push can go either way. The recorded Loki refused it.
                let fits = level > megabyte;
                level -= if fits { megabyte } else { 0 };
                bucket.pushes.push((number, fits));
                bucket.levels.push(corner(time, level));
            }

            if level + RATE_MB > burst {
                bucket.levels.push(corner(time + (burst - level) as f64 / RATE_MB as f64, burst));
            }
            level = burst.min(level + RATE_MB);
            bucket.levels.push(corner(time + 1.0, level));
        }
        bucket
    };
    (0..distributor_count).map(run_one).collect()
}

/// Its answer is the number of refused pushes.
pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    query.allow_only(&["idea", "distributors", "pushes", "elapsed"])?;
    let count = query.number("distributors", 1..=4)?.unwrap_or(3) as usize;
    let buckets = run(count, query.choice("pushes", &[("one", false), ("spread", true)])?);

    let refused = buckets.iter().flat_map(|bucket| &bucket.pushes).filter(|(_, fits)| !fits).count();
    let caption = match refused {
        0 => format!("All {PUSH_COUNT} pushes are accepted."),
        _ => format!(
            "{refused} of {PUSH_COUNT} pushes get 429: “ingestion rate limit exceeded for user fake (limit: {} bytes/sec)”",
            RATE_MB * BYTES_PER_MB / count
        ),
    };

    let terms = [
        Term::new("", &RATE_MB, "MB/s"),
        Term::new("÷", &count, if count == 1 { "distributor" } else { "distributors" }),
        Term::new("=", &((RATE_MB * 100 / count) as f64 / 100.0), "MB/s each"),
    ];
    let lanes = Lanes { width, is_narrow: width < NARROW_WIDTH };
    let bottom = lanes.floor(count - 1) + 32.0;
    let shapes = html! {
        g { (draw_sum(&terms, width)) }
        g font-size="13" fill=(colour(Role::InkSoft)) {
            @for (index, bucket) in buckets.iter().enumerate() { g { (lanes.draw(index, bucket)) } }
            (lanes.label_first(refused > 0))
            @for second in [0, 4, 8, 12] {
                text x=(lanes.x((second * PUSHES_PER_SECOND) as f64)) y=(bottom) { (second) " s" }
            }
        }
    };

    let explanation = explain(Size { width, height: bottom + 6.0 }, caption, &shapes);
    Ok(Explanation { has_failures: refused > 0, answer: refused.to_string(), ..explanation }.into())
}

struct Lanes {
    width: f64,
    /// The names stand above the lanes, and not beside them.
    is_narrow: bool,
}

impl Lanes {
    fn x(&self, time: f64) -> f64 {
        let left = if self.is_narrow { 12.0 } else { 120.0 };
        round(left + time / PUSH_COUNT as f64 * (self.width - left - 42.0))
    }

    fn floor(&self, index: usize) -> f64 {
        let height = if self.is_narrow { 92.0 } else { 76.0 };
        SUM_HEIGHT + (index + 1) as f64 * height - 20.0
    }

    fn draw(&self, index: usize, bucket: &Bucket) -> Markup {
        let floor = self.floor(index);
        let mut corners = String::new();
        for (time, level) in &bucket.levels {
            let _ = write!(corners, " {} {}", self.x(*time), round(floor - level * MB_HEIGHT));
        }

        let is_used = !bucket.pushes.is_empty();
        let line = colour(if is_used { Role::owner(0) } else { Role::Mute });
        let name_y = floor - if self.is_narrow { 50.0 } else { 17.0 };
        html! {
            path d={ "M" (self.x(0.0)) " " (floor) (corners) "V" (floor) "z" } fill=(line) opacity="0.22" {}
            path d={ "M" (corners) } fill="none" stroke=(line) stroke-width="1.5" stroke-linejoin="round" {}
            text x="0" y=(name_y) text-anchor="start" font-size="14" font-weight="600" fill=(colour(Role::Ink)) {
                "distributor-" (index)
            }
            @if !is_used { text x=(self.x(PUSH_COUNT as f64 / 2.0)) y=(floor - 16.0) { "unused" } }

            @for (number, fits) in &bucket.pushes {
                @let at = Point::new(self.x(*number as f64), floor + 9.0);
                @let radius = if self.is_narrow { 2.5 } else { 3.5 };
                @if *fits { circle cx=(at.x) cy=(at.y) r=(radius) fill=(colour(Role::Ink)) {} } @else { (draw_cross(at, radius)) }
            }
        }
    }

    /// `has_room` says whether the bucket runs low enough for a label above its curve.
    fn label_first(&self, has_room: bool) -> Markup {
        let floor = self.floor(0);
        html! {
            text x=(self.width) y=(floor - 38.0) text-anchor="end" { (BURST_MB) " MB" }
            text x=(self.width) y=(floor + 3.0) text-anchor="end" { "0" }
            @if !self.is_narrow { text x="0" y=(floor + 13.0) text-anchor="start" { "pushes of 1 MB" } }
            @if has_room { text x=(self.x(20.0)) y=(floor - 22.0) fill=(colour(Role::Ink)) { "allowance left" } }
        }
    }
}
