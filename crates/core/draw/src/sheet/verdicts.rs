//! How requests and log lines fare, and the errors that clients get.

use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::pods::shapes::{Font, HAIRLINE, NAME, NOTE, paint_box, paint_strokes};
use crate::ring::Rect;
use crate::scene::{Scene, Style};
use crate::wrapping::{Span, SpanStyle, wrap, wrap_spans, write_spans};

const MIN_ROW_HEIGHT: f64 = 42.0;
const LINE_HEIGHT: f64 = 16.0;
const VERDICT: Font = Font { size: 14.0, ..NAME };
const STRONG_NOTE: Font = Font { is_bold: true, ..NOTE };

/// How pushes, queries or log lines fare.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verdict {
    pub tone: Tone,
    pub text: String,
    /// The same below a heading that names its subject.
    pub short: String,
    /// A few words that qualify the text.
    pub note: String,
    /// The good news that ends the note of a failure. Empty while that lasts.
    pub recovery: &'static str,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    Works,
    NoSpare,
    Warns,
    Fails,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RequestError {
    /// Such as `Push error`.
    pub label: &'static str,
    pub text: String,
}

impl Verdict {
    /// What its note means, if a new reader can't guess that.
    pub fn explain(&self) -> Option<&'static str> {
        (self.tone == Tone::NoSpare).then_some("With no spare, one more fault can fail requests.")
    }

    pub fn full_note(&self) -> String {
        if self.recovery.is_empty() { self.note.clone() } else { format!("{}, {}", self.note, self.recovery) }
    }

    pub fn describe(&self) -> String {
        match &*self.full_note() {
            "" => format!("{}.", self.text),
            note => format!("{} ({note}).", self.text),
        }
    }

    fn to_lines(&self, width: f64) -> Vec<(String, Font)> {
        let is_failing = self.tone == Tone::Fails && self.recovery.is_empty();
        let text_font = Font { role: if is_failing { Role::Bad } else { Role::Ink }, ..VERDICT };
        let note_font =
            if self.tone == Tone::NoSpare { Font { role: Role::Warn, ..STRONG_NOTE } } else { NOTE };

        let mut lines = Vec::new();
        for (text, font) in [(&self.text, text_font), (&self.note, note_font)] {
            lines.extend(wrap(text, font, width).into_iter().map(|line| (line, font)));
        }
        lines
    }

    /// Continues the last line that was written.
    fn write_recovery(&self, at: Point, scene: &mut Scene) {
        for (text, font) in [(", ", NOTE), (self.recovery, Font { role: Role::Good, ..STRONG_NOTE })] {
            let label = scene.add_text(at, font.role, font.anchor, text);
            label.strong = font.is_bold;
            label.continues = true;
        }
    }
}

/// The rows spread out to fill `room`, or else make it higher. Returns the height that they took.
pub(super) fn paint_list(verdicts: &[Verdict], corner: Point, room: Size, scene: &mut Scene) -> f64 {
    const INDENT: f64 = 38.0;

    let rows: Vec<_> = verdicts.iter().map(|verdict| verdict.to_lines(room.width - INDENT - 4.0)).collect();
    let least_height = |lines: &Vec<_>| (lines.len() as f64 * LINE_HEIGHT + 10.0).max(MIN_ROW_HEIGHT);
    let needed: f64 = rows.iter().map(least_height).sum();
    let height = needed.max(room.height);
    paint_box(Rect::new(corner, room.width, height), 12.0, Role::Surface, HAIRLINE, scene);

    let mut top = corner;
    for (verdict, lines) in verdicts.iter().zip(&rows) {
        if top.y > corner.y {
            scene.add_layer(Role::Line, Style::Stroke(1.0)).line(top, top.offset(room.width, 0.0));
        }
        let row_height = least_height(lines) + (height - needed) / rows.len() as f64;
        let middle = top.offset(0.0, row_height / 2.0);
        verdict.tone.paint(middle.offset(20.0, 0.0), scene);
        for (index, (line, font)) in lines.iter().enumerate() {
            let rise = (index as f64 - (lines.len() - 1) as f64 / 2.0) * LINE_HEIGHT;
            font.write(line, middle.offset(INDENT, rise), scene);
        }
        if !verdict.recovery.is_empty() {
            verdict
                .write_recovery(middle.offset(INDENT, (lines.len() - 1) as f64 / 2.0 * LINE_HEIGHT), scene);
        }
        top = top.offset(0.0, row_height);
    }
    height
}

/// Returns the height that they took.
pub(super) fn paint_errors(errors: &[RequestError], corner: Point, width: f64, scene: &mut Scene) -> f64 {
    const PADDING: f64 = 16.0;
    const INDENT: f64 = 110.0;
    const PITCH: f64 = 19.0;
    const QUOTE: Font = Font { size: 13.0, role: Role::Ink, ..NOTE };

    let to_lines = |error: &RequestError| {
        let quote = Span { style: SpanStyle::Code, text: error.text.clone() };
        wrap_spans(&[quote], QUOTE, width - INDENT - PADDING)
    };
    let quotes: Vec<_> = errors.iter().map(to_lines).collect();
    let height = quotes.iter().map(Vec::len).sum::<usize>() as f64 * PITCH + PADDING;
    Rect::new(corner, width, height)
        .add_rounded_outline(12.0, scene.add_layer(Role::Ink, Style::Fill).with_opacity(0.05));

    let mut at = corner.offset(0.0, (PADDING + PITCH) / 2.0);
    for (error, lines) in errors.iter().zip(&quotes) {
        Font { role: Role::Bad, ..STRONG_NOTE }.write(error.label, at.offset(PADDING, 0.0), scene);
        for line in lines {
            write_spans(line, QUOTE, at.offset(INDENT, 0.0), scene);
            at.y += PITCH;
        }
    }
    height
}

impl Tone {
    /// As scripts and style sheets call it.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Works => "works",
            Self::NoSpare => "no-spare",
            Self::Warns => "warns",
            Self::Fails => "fails",
        }
    }

    fn paint(self, center: Point, scene: &mut Scene) {
        match self {
            Self::Works | Self::NoSpare => {
                paint_strokes(&[&[(-6.0, 0.0), (-2.0, 4.5), (6.0, -5.0)]], center, Role::Good, scene);
            }
            Self::Warns => {
                let corners = [(0.0, -6.0), (6.5, 5.5), (-6.5, 5.5)].map(|(x, y)| center.offset(x, y));
                scene.add_layer(Role::Warn, Style::Fill).outline(corners);
            }
            Self::Fails => scene.add_layer(Role::Bad, Style::Stroke(1.8)).cross(center, 4.5),
        }
    }
}
