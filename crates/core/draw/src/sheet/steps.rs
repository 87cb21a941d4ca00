//! The steps of a storyboard, each with its caption, its picture, its verdicts and its errors.

use ringside_engine::base::text::join_sentences;

use super::verdicts::{RequestError, Verdict, paint_errors, paint_list};
use super::{GAP, MARGIN, Picture, Sheet, WIDTH, line_height};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::pods::picture::Tile;
use crate::pods::setback::Setback;
use crate::pods::shapes::{Font, NAME, NOTE};
use crate::pods::strip::PodStrip;
use crate::scene::{Anchor, Style};
use crate::wrapping::{Span, SpanStyle, wrap_spans, write_spans};

/// A narrower sheet has its verdicts below the picture.
const MIN_WIDTH_FOR_COLUMNS: f64 = 600.0;
const VERDICTS_WIDTH: f64 = 204.0;
/// Beside a higher picture, the verdicts would stand too far apart.
const MAX_VERDICTS_HEIGHT: f64 = 290.0;
/// A ring of this size leaves room for the verdicts beside it.
pub const RING_SIZE: Size = Size { width: WIDTH - 2.0 * MARGIN - VERDICTS_WIDTH - GAP, height: 360.0 };

pub enum Content {
    Cards(PodStrip),
    View(Picture),
}

pub struct SheetStep {
    /// What divides it from the step before, if it begins a new run.
    pub new_run: Option<String>,
    pub caption: Vec<Span>,
    /// It stands at the right of the caption.
    pub time: String,
    pub content: Content,
    pub verdicts: Vec<Verdict>,
    pub errors: Vec<RequestError>,
}

impl Content {
    pub fn min_sheet_width(&self) -> f64 {
        match self {
            Self::Cards(_) => 14.0 * MARGIN,
            Self::View(picture) => picture.size.width + 2.0 * MARGIN,
        }
    }
}

impl SheetStep {
    /// The caption, the verdicts and the errors, as sentences.
    pub fn describe(&self) -> String {
        let mut text: String = self.caption.iter().map(|span| &*span.text).collect();
        if text.ends_with(char::is_alphanumeric) {
            text.push('.');
        }
        text.extend(self.verdicts.iter().map(|verdict| format!(" {}", verdict.describe())));
        text.extend(self.errors.iter().map(|error| format!(" {}: {}.", error.label, error.text)));
        text
    }
}

impl Sheet {
    pub fn add_steps(&mut self, steps: &[&SheetStep]) {
        (0..steps.len()).for_each(|index| self.add_step(steps, index));
    }

    pub fn add_step(&mut self, steps: &[&SheetStep], index: usize) {
        // Bold words only stand out among lighter ones.
        let has_bold = steps.iter().flat_map(|step| &step.caption).any(|span| span.style == SpanStyle::Bold);
        let step = steps[index];
        if let Some(text) = &step.new_run {
            self.add_divider(text);
        }
        self.add_caption(index + 1, step, Font { size: 16.0, is_bold: !has_bold, ..NAME });
        self.add_content(&step.content, &step.verdicts);
        if !step.errors.is_empty() {
            let corner = Point::new(MARGIN, self.y + 8.0);
            self.y += 8.0 + paint_errors(&step.errors, corner, self.inner_width(), &mut self.scene);
        }
    }

    fn add_divider(&mut self, text: &str) {
        let start = Point::new(MARGIN, self.y + 22.0);
        let end = start.offset(self.inner_width(), 0.0);
        self.scene.add_layer(Role::LineStrong, Style::Dashed(1.0)).line(start, end);
        self.y += 30.0;
        self.add_paragraph(text, Font { size: 13.0, ..NOTE });
        self.y -= 8.0;
    }

    fn add_caption(&mut self, number: usize, step: &SheetStep, font: Font) {
        const INDENT: f64 = 34.0;

        let time_font = Font { size: 13.0, anchor: Anchor::End, ..NOTE };
        self.y += 20.0;
        let center = Point::new(MARGIN + 12.0, self.y + 11.0);
        self.scene.add_layer(Role::Ink, Style::Fill).disc(center, 12.0);
        Font { role: Role::Ground, ..NAME.centred() }.write(&number.to_string(), center, &mut self.scene);
        time_font.write(&step.time, Point::new(self.width - MARGIN, center.y), &mut self.scene);

        let bottom = self.y + line_height(font);
        let room = self.inner_width() - INDENT - time_font.width(&step.time) - GAP;
        for line in wrap_spans(&step.caption, font, room) {
            let at = Point::new(MARGIN + INDENT, self.y + line_height(font) / 2.0);
            write_spans(&line, font, at, &mut self.scene);
            self.y += line_height(font);
        }
        self.y = self.y.max(bottom) + 10.0;
    }

    fn add_content(&mut self, content: &Content, verdicts: &[Verdict]) {
        let corner = Point::new(MARGIN, self.y);
        let room = self.inner_width() - VERDICTS_WIDTH - GAP;
        let height = match content {
            Content::Cards(strip) if self.width < MIN_WIDTH_FOR_COLUMNS => {
                self.y += strip.paint(corner, self.inner_width(), &mut self.scene);
                return self.add_verdicts(verdicts);
            }
            Content::View(picture) if picture.size.width > room => {
                self.add_picture(picture);
                return self.add_verdicts(verdicts);
            }
            Content::Cards(strip) => strip.paint(corner, room, &mut self.scene),
            Content::View(Picture { scene, size, .. }) => {
                self.scene.insert(scene, corner.offset((room - size.width) / 2.0, 0.0), Size::default());
                size.height
            }
        };
        let list =
            Size { width: VERDICTS_WIDTH, height: if height > MAX_VERDICTS_HEIGHT { 0.0 } else { height } };
        self.y += height.max(paint_list(verdicts, corner.offset(room + GAP, 0.0), list, &mut self.scene));
    }
}

/// A legend that only explains what these steps have.
pub fn describe_symbols(steps: &[&SheetStep]) -> String {
    let strips = steps.iter().filter_map(|step| match &step.content {
        Content::Cards(strip) => Some(strip),
        Content::View(_) => None,
    });
    let cards = strips.clone().flat_map(|strip| &strip.tiles).flat_map(Tile::cards);
    let has_hollow_arc = cards.flat_map(|card| card.ring.iter().flatten()).any(|arc| arc.is_unhealthy);
    let has_replay =
        strips.clone().flat_map(|strip| &strip.notes).any(|note| note.setback == Setback::Replaying);
    let explanation = steps.iter().flat_map(|step| &step.verdicts).find_map(Verdict::explain);

    let circle = strips.map(|strip| format!("Each circle is that {}’s copy of the ring.", strip.unit)).next();
    let parts = [
        (circle.is_some(), &*circle.unwrap_or_default()),
        (has_hollow_arc, "A hollow arc is an entry that seems dead, which Loki calls UNHEALTHY."),
        (has_replay, "The WAL is an ingester’s recent lines on disk."),
        (explanation.is_some(), explanation.unwrap_or_default()),
    ];
    join_sentences(parts.map(|(applies, text)| if applies { text } else { "" }))
}
