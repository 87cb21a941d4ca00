//! Draws the time scale and the flags above it.

use super::{FLAGS, SCALE, TimelinePicture};
use crate::base::text::cut;
use crate::draw::geometry::{Point, Size};
use crate::draw::interaction::{Hover, Interaction};
use crate::draw::palette::Role;
use crate::draw::scene::{Anchor, Scene, Style};
use crate::draw::snapshot::{History, Topic};
use crate::draw::text_width::LETTER_WIDTH;

/// Flags closer together than this are merged.
const CLOSEST: f64 = 3.0;
/// The rows that flags' texts stand in.
const ROWS: [f64; 2] = [8.0, 22.0];
/// Where flags without room for a text stand.
const UNNAMED: f64 = FLAGS - 5.0;
/// How many letters a text has at most, and where that finds no room.
const LONGEST_TEXTS: [usize; 2] = [60, 30];

impl TimelinePicture {
    pub(super) fn paint_scale(&self, scene: &mut Scene) {
        let area = &self.area;
        let wide = area.right - area.left;
        let grid = scene.layers_for([Role::Line].into_iter(), Style::Stroke(1.0));
        for (instant, text) in area.window.ticks(wide / 76.0) {
            let x = area.x_of(instant);
            scene.layer_at(grid).line(Point::new(x, FLAGS + SCALE - 3.0), Point::new(x, area.bottom()));
            let half = text.chars().count() as f64 * LETTER_WIDTH / 2.0;
            // At both ends the text is moved inwards.
            let place = x.clamp(area.left.min(x + half), (area.right + 4.0 - half).max(area.left));
            let label = scene.label(
                Point::new(place, FLAGS + 6.0),
                Role::InkSoft,
                Anchor::Middle,
                format_args!("{text}"),
            );
            label.size = 11.0;
        }
    }

    pub(super) fn paint_flags(
        &mut self,
        history: &History,
        look: &Interaction,
        size: Size,
        scene: &mut Scene,
    ) {
        let area = self.area;
        let poles = scene.layers_for([Role::LineStrong, Role::Bad].into_iter(), Style::Stroke(1.0));
        (poles..poles + 2).for_each(|place| _ = scene.layer_at(place).faint(0.55));
        let marks = scene.layers_for([Role::InkSoft, Role::Bad].into_iter(), Style::Fill);
        let rings = scene.layers_for([Role::Ink].into_iter(), Style::Stroke(1.5));
        let mut rows = Rows { taken: Default::default(), width: size.width };
        self.paint_parting(&mut rows, scene);
        let mut flags = self.visible(history, look);
        // What was done and what failed have their texts first.
        flags.sort_by_key(|&(_, place)| {
            let milestone = &history.milestones[place];
            let is_pointed = look.hover == Some(Hover::Milestone(place));
            (
                !is_pointed,
                !milestone.is_fault,
                milestone.topic != Topic::Requests,
                milestone.topic != Topic::Command,
            )
        });
        for &(x, place) in &flags {
            let milestone = &history.milestones[place];
            let pointed = look.hover == Some(Hover::Milestone(place));
            let fault = usize::from(milestone.is_fault);
            let foot = milestone.node.filter(|&node| node < self.nodes);
            let foot = foot.map_or(area.bottom(), |node| self.y_of(node));
            let has_words = pointed || !matches!(milestone.topic, Topic::Ready | Topic::Detail);
            let row = if has_words { rows.take(x, &milestone.text) } else { None };
            let row = row.or_else(|| pointed.then(|| (ROWS[1], cut(&milestone.text, LONGEST_TEXTS[0]))));
            let (y, half) = row.as_ref().map_or((UNNAMED, 2.5), |(y, _)| (*y, 5.0));
            scene.layer_at(poles + fault).line(Point::new(x, y + half), Point::new(x, foot));
            let layer = scene.layer_at(marks + fault);
            if milestone.is_fault {
                layer.outline([
                    Point::new(x, y - half - 1.0),
                    Point::new(x + half + 0.5, y + half),
                    Point::new(x - half - 0.5, y + half),
                ]);
            } else {
                layer.disc(Point::new(x, y), half * 0.7);
            }
            if pointed {
                scene.layer_at(rings).disc(Point::new(x, y), 8.0);
            }
            if let Some((_, text)) = row {
                let role = if milestone.is_fault { Role::Bad } else { Role::Ink };
                let fits = x + 9.0 + width_of(&text) < size.width;
                let (at, anchor) = if fits { (x + 9.0, Anchor::Start) } else { (x - 9.0, Anchor::End) };
                let label = scene.label(Point::new(at, y), role, anchor, format_args!("{text}"));
                (label.size, label.strong, label.halo) = (11.5, pointed, true);
            }
        }
        self.flags = flags;
        for (at, text) in self.coming.iter().filter(|(at, _)| area.window.holds(*at)) {
            let x = area.x_of(*at);
            let Some((y, text)) = rows.take(x, text) else { continue };
            scene.layer_at(poles).line(Point::new(x, FLAGS - 2.0), Point::new(x, area.bottom()));
            scene.layer_at(rings).disc(Point::new(x, y), 3.5);
            let label =
                scene.label(Point::new(x + 9.0, y), Role::InkSoft, Anchor::Start, format_args!("{text}"));
            (label.size, label.halo) = (11.5, true);
        }
    }

    /// The flags in the window, by time; of those that are close together, one.
    fn visible(&self, history: &History, look: &Interaction) -> Vec<(f64, usize)> {
        let window = self.area.window;
        let first = history.milestones.partition_point(|milestone| milestone.at < window.from);
        let mut last = f64::MIN;
        let mut flags = Vec::new();
        for (place, milestone) in history.milestones.iter().enumerate().skip(first) {
            if milestone.at > window.to {
                break;
            }
            let x = self.area.x_of(milestone.at);
            let pointed = look.hover == Some(Hover::Milestone(place));
            let matters = milestone.is_fault || milestone.topic == Topic::Requests;
            if x - last >= CLOSEST || pointed || matters {
                last = x;
                flags.push((x, place));
            }
        }
        flags
    }

    /// Where the run beside this one begins to differ.
    fn paint_parting(&self, rows: &mut Rows, scene: &mut Scene) {
        const WORDS: &str = "the two runs part";

        let area = &self.area;
        let Some(at) = self.parts_at.filter(|at| area.window.holds(*at)) else { return };
        let x = area.x_of(at);
        let y = rows.take(x, WORDS).map_or(ROWS[0], |(y, _)| y);
        scene.layer(Role::Ink, Style::Dashed(2.0)).line(Point::new(x, y + 6.0), Point::new(x, area.bottom()));
        let fork = scene.layer(Role::Ink, Style::Stroke(2.0));
        fork.line(Point::new(x, y + 6.0), Point::new(x - 4.0, y - 4.0));
        fork.line(Point::new(x, y + 6.0), Point::new(x + 4.0, y - 4.0));
        let fits = x + 9.0 + width_of(WORDS) < rows.width;
        let (beside, anchor) = if fits { (x + 9.0, Anchor::Start) } else { (x - 9.0, Anchor::End) };
        let label = scene.label(Point::new(beside, y), Role::Ink, anchor, format_args!("{WORDS}"));
        (label.size, label.strong, label.halo) = (11.5, true, true);
    }
}

/// What is taken of the rows that texts stand in, from left to right.
struct Rows {
    taken: [Vec<(f64, f64)>; ROWS.len()],
    width: f64,
}

impl Rows {
    /// The first row with room for a mark and its text, which is cut only if there is none for all of it.
    fn take(&mut self, x: f64, text: &str) -> Option<(f64, String)> {
        LONGEST_TEXTS.into_iter().map(|most| cut(text, most)).find_map(|text| {
            let (from, to) = (x - 7.0, x + 18.0 + width_of(&text));
            let is_free =
                |taken: &Vec<(f64, f64)>| taken.iter().all(|(start, end)| to <= *start || from >= *end);
            let row = self.taken.iter().position(is_free).filter(|_| to - 9.0 < self.width)?;
            self.taken[row].push((from, to));
            Some((ROWS[row], text))
        })
    }
}

/// How long a flag's text is.
fn width_of(text: &str) -> f64 {
    text.chars().count() as f64 * (LETTER_WIDTH - 0.6)
}
