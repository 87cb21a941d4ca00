//! The parts of an experiment's image: each cluster's ring with its verdicts, and lanes under one playhead.

use std::ops::Range;

use super::verdicts::{Tone, Verdict, paint_list};
use super::{GAP, MARGIN, Sheet};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::pods::shapes::{Font, NAME, NOTE};
use crate::ring::{Rect, SchematicPod, paint_schematic};
use crate::scene::{Anchor, Style};

const RING_WIDTH: f64 = 160.0;
const LANE_HEIGHT: f64 = 18.0;
const TITLE: Font = Font { size: 14.0, ..NAME };

pub struct SidePicture {
    pub title: &'static str,
    pub pods: Vec<SchematicPod>,
    pub verdicts: Vec<Verdict>,
}

pub struct Lane {
    /// Only the first lane of a cluster has it.
    pub title: &'static str,
    pub name: &'static str,
    /// Each with its part of the axis, from 0 to 1.
    pub bars: Vec<(Range<f64>, Tone, &'static str)>,
}

impl Sheet {
    pub fn add_sides(&mut self, sides: &[SidePicture]) {
        let width = (self.inner_width() + GAP) / 2.0 - GAP;
        let top = self.y + GAP;
        let mut height = RING_WIDTH;
        for (index, SidePicture { title, pods, verdicts }) in sides.iter().enumerate() {
            let corner = Point::new(MARGIN + index as f64 * (width + GAP), top);
            paint_schematic(pods, Rect::new(corner, RING_WIDTH, RING_WIDTH), &mut self.scene);
            let list = corner.offset(RING_WIDTH + 8.0, 24.0);
            TITLE.write(title, list.offset(0.0, -14.0), &mut self.scene);
            let room = Size { width: width - RING_WIDTH - 8.0, height: 0.0 };
            height = height.max(24.0 + paint_list(verdicts, list, room, &mut self.scene));
        }
        self.y = top + height + GAP;
    }

    /// `ticks` and `playhead` are parts of the axis, from 0 to 1.
    pub fn add_lanes(&mut self, lanes: &[Lane], ticks: &[(f64, String)], playhead: f64) {
        let left = MARGIN + 170.0;
        let width = self.width - MARGIN - left;
        let top = self.y + 8.0;
        for Lane { title, name, bars } in lanes {
            self.y += if title.is_empty() { 2.0 } else { 8.0 };
            let middle = self.y + LANE_HEIGHT / 2.0;
            Font { size: 12.0, ..NAME }.write(title, Point::new(MARGIN, middle), &mut self.scene);
            Font { anchor: Anchor::End, ..NOTE }.write(name, Point::new(left - 6.0, middle), &mut self.scene);
            for (part, tone, word) in bars {
                let (role, opacity, text_role) = match tone {
                    Tone::Works => (Role::Line, 0.7, Role::InkSoft),
                    Tone::NoSpare => (Role::Warn, 0.1, Role::Warn),
                    Tone::Warns => (Role::Warn, 0.22, Role::Ink),
                    Tone::Fails => (Role::Bad, 1.0, Role::Surface),
                };
                let (x, bar_width) =
                    (left + part.start * width, ((part.end - part.start) * width - 1.0).max(1.0));
                let layer = self.scene.add_layer(role, Style::Fill).with_opacity(opacity);
                layer.rect(Point::new(x, self.y), bar_width, LANE_HEIGHT);
                if NOTE.width(word) + 10.0 <= bar_width {
                    Font { role: text_role, ..NOTE }.write(
                        word,
                        Point::new(x + 5.0, middle),
                        &mut self.scene,
                    );
                }
            }
            self.y += LANE_HEIGHT;
        }

        let x = left + playhead * width;
        self.scene
            .add_layer(Role::Ink, Style::Stroke(2.0))
            .line(Point::new(x, top - 3.0), Point::new(x, self.y + 3.0));
        for (part, text) in ticks {
            Font { anchor: Anchor::Middle, ..NOTE }.write(
                text,
                Point::new(left + part * width, self.y + 14.0),
                &mut self.scene,
            );
        }
        self.y += 12.0;
    }
}
