//! Breaks a text into lines, also if parts of it are bold or code.

use super::geometry::Point;
use super::pods::shapes::Font;
use super::scene::Scene;

/// The width of a monospaced character, in ems.
const CODE_PITCH: f64 = 0.61;
/// At the same size, code looks larger than the words around it.
const CODE_SCALE: f64 = 0.92;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Span {
    pub style: SpanStyle,
    pub text: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SpanStyle {
    Plain,
    Bold,
    Code,
}

impl Span {
    pub fn plain(text: &str) -> Self {
        Self { style: SpanStyle::Plain, text: text.to_owned() }
    }
}

impl SpanStyle {
    fn font(self, plain: Font) -> Font {
        match self {
            Self::Plain => plain,
            Self::Bold => Font { is_bold: true, ..plain },
            Self::Code => Font { size: plain.size * CODE_SCALE, ..plain },
        }
    }

    fn width(self, letter: char, plain: Font) -> f64 {
        let font = self.font(plain);
        if self == Self::Code && letter.is_ascii() {
            font.size * CODE_PITCH
        } else {
            font.width(letter.encode_utf8(&mut [0; 4]))
        }
    }
}

pub(crate) fn wrap(text: &str, font: Font, width: f64) -> Vec<String> {
    let lines = wrap_spans(&[Span::plain(text)], font, width);
    lines.into_iter().flatten().map(|span| span.text).collect()
}

/// Breaks at spaces, and inside a word that is too long for a line, as in Chinese or Japanese.
pub(crate) fn wrap_spans(spans: &[Span], font: Font, width: f64) -> Vec<Vec<Span>> {
    let letters = spans.iter().flat_map(|span| span.text.chars().map(|letter| (span.style, letter)));
    let letters: Vec<_> = letters.collect();
    let measure = |letters: &[(SpanStyle, char)]| -> f64 {
        letters.iter().map(|(style, letter)| style.width(*letter, font)).sum()
    };

    let mut lines: Vec<Vec<(SpanStyle, char)>> = Vec::new();
    let mut used = f64::INFINITY;
    let mut space = None;
    for part in letters.chunk_by(|(_, a), (_, b)| a.is_ascii_whitespace() == b.is_ascii_whitespace()) {
        let (style, first) = part[0];
        if first.is_ascii_whitespace() {
            space = Some((style, ' '));
            continue;
        }
        for piece in part.chunks(if measure(part) > width { 1 } else { part.len() }) {
            let separator = space.take();
            let needed = measure(separator.as_slice()) + measure(piece);
            match lines.last_mut() {
                Some(line) if used + needed <= width => {
                    line.extend(separator.iter().chain(piece));
                    used += needed;
                }
                _ => {
                    lines.push(piece.to_vec());
                    used = measure(piece);
                }
            }
        }
    }

    let to_span = |alike: &[(SpanStyle, char)]| Span {
        style: alike[0].0,
        text: alike.iter().map(|(_, letter)| letter).collect(),
    };
    lines.iter().map(|line| line.chunk_by(|a, b| a.0 == b.0).map(to_span).collect()).collect()
}

/// Only the reader's fonts know where a span ends, so each continues the one before it.
pub(crate) fn write_spans(line: &[Span], font: Font, at: Point, scene: &mut Scene) {
    for (index, Span { style, text }) in line.iter().enumerate() {
        let font = style.font(font);
        let label = scene.add_text(at, font.role, font.anchor, text);
        label.size = font.size;
        label.strong = font.is_bold;
        label.mono = *style == SpanStyle::Code;
        label.continues = index > 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pods::shapes::NAME;

    #[test]
    fn text_without_spaces_wraps_and_loses_nothing() {
        for text in ["磁盘已满".repeat(125), "x".repeat(500), "The disk fills. ".repeat(31) + "End"] {
            let lines = wrap(&text, NAME, 300.0);

            assert!(lines.iter().all(|line| NAME.width(line) <= 300.0 + 1e-6), "{lines:?}");
            assert_eq!(lines.concat().replace(' ', ""), text.replace(' ', ""));
        }
    }

    #[test]
    fn a_full_stop_stays_with_the_bold_word_before_it() {
        let bold = Span { style: SpanStyle::Bold, text: "gossip".into() };
        let spans = [Span::plain("This is "), bold.clone(), Span::plain(".")];
        let lines = wrap_spans(&spans, NAME, NAME.width("This is gossip") + 1.0);

        assert_eq!(lines, [vec![Span::plain("This is")], vec![bold, Span::plain(".")]]);
    }
}
