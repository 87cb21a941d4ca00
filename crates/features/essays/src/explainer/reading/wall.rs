//! Draws the day's chunks, in a row for each stream. Busier streams have taller rows.

use ringside_draw::palette::Role;

use super::day::{DAY, Fetch, STREAMS};
use super::picture::{Block, Label, PALE, Picture, READ};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum WallStyle {
    /// Tall rows, each with the name of its stream.
    Named,
    /// Flat rows, which also show what is downloaded without being read.
    Compact,
}

/// Where the wall was drawn.
pub(super) struct Wall {
    pub left: f64,
    pub right: f64,
    pub bottom: f64,
    pub row_middles: Vec<f64>,
}

impl Wall {
    pub(super) fn draw(picture: &mut Picture, top: f64, fetch: &Fetch, style: WallStyle) -> Self {
        let (left, right) = (picture.pick(72.0, 92.0), picture.width - picture.pick(2.0, 18.0));
        let mut wall = Self { left, right, bottom: top, row_middles: Vec::new() };
        let gap = picture.pick(1.0, 2.0);
        let (padding, mb_height, min_pitch) = match style {
            WallStyle::Named => (5.0, picture.pick(9.0, 11.0), 19.0),
            WallStyle::Compact => (2.0, 4.5, 0.0),
        };

        for stream in STREAMS {
            let height = padding + stream.mb_per_quarter() * mb_height;
            let pitch = (height + padding).max(min_pitch);
            let middle = wall.bottom + pitch / 2.0;
            wall.row_middles.push(middle);
            wall.bottom += pitch;

            if style == WallStyle::Named {
                let is_read = fetch.chunks.iter().any(|chunk| chunk.row == stream.row);
                let name = Label::new(left - 8.0, middle + 4.0, format!("{} {}", stream.app, stream.env));
                let name = name.right_aligned().size(picture.pick(12.0, 13.0));
                picture.add(if is_read { name.role(Role::Ink).bold(!picture.is_narrow) } else { name });
            }

            for chunk in stream.chunks() {
                let block = |start, end, role| {
                    let (x, width) = (wall.x(start), wall.x(end) - wall.x(start) - gap);
                    Block::new(x, middle - height / 2.0, width, height, role)
                };
                let (start, end) = (chunk.time.start, chunk.time.end);
                let is_fetched = fetch.chunks.contains(&chunk);
                if is_fetched && style == WallStyle::Compact {
                    picture.add(block(start, end, READ).faded(PALE));
                } else {
                    picture.add(block(start, end, Role::Mute).faded(0.5));
                }
                if is_fetched {
                    picture.add(block(start.max(fetch.time.start), end.min(fetch.time.end), READ));
                }
            }
        }
        wall
    }

    /// `time` is in quarter hours.
    pub(super) fn x(&self, time: impl Into<f64>) -> f64 {
        self.left + (time.into() / f64::from(DAY.end)).clamp(0.0, 1.0) * (self.right - self.left)
    }
}
