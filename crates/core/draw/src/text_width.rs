//! An upper bound for the width of a text in any system font, shared by canvas and SVG.
//!
//! The widths are those of DejaVu Sans, the widest of the common fonts, so a text that fits here fits
//! everywhere.

/// The approximate width of a character in lists and axes, in pixels.
pub(super) const CHAR_WIDTH: f64 = 7.0;
/// The smallest legible font size, in pixels.
pub(super) const MIN_FONT_SIZE: f64 = 8.0;

/// The width of `text` at `font_size`, in the same unit as `font_size`.
pub fn text_width(text: &str, font_size: f64, is_bold: bool) -> f64 {
    let ems: f64 = text.chars().map(char_width_em).sum();
    ems * font_size * if is_bold { 1.15 } else { 1.0 }
}

/// The font size at which bold `text` fits into a disc of this radius; `None` if it would be too small.
pub(super) fn font_size_in_disc(text: &str, radius: f64) -> Option<f64> {
    let font_size = (radius * 0.8).min(radius * 1.7 / text_width(text, 1.0, true)).round();
    (font_size >= MIN_FONT_SIZE).then_some(font_size)
}

fn char_width_em(c: char) -> f64 {
    match c {
        'i' | 'j' | 'l' | 'I' | 'J' | ' ' | '.' | ',' | '\'' => 0.33,
        ':' | ';' | '/' | '|' | '-' | 'f' | 't' | 'r' | '(' | ')' | '[' | ']' | '!' | '"' => 0.45,
        'm' | 'W' | '%' | '@' | '…' => 1.0,
        'w' | 'M' | 'O' | 'Q' | 'D' | 'G' | 'H' | 'N' | 'U' | '=' | '+' | '<' | '>' | '#' | '&' | '~' => 0.86,
        ' '..='~' => 0.7,
        // Any other character may be a wide glyph.
        _ => 1.1,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_estimate_exceeds_the_measured_width_by_less_than_30_percent() {
        // Measured with DejaVu Sans and its bold face, at 100 px.
        for (text, regular_width, bold_width) in [
            ("ingester-4", 509.8, 580.4),
            ("silent for 39 s", 684.0, 779.5),
            ("UNHEALTHY", 607.9, 682.3),
            ("{app=\"api\"}", 643.8, 714.4),
            ("40 of 100", 478.1, 529.7),
        ] {
            for (measured, is_bold) in [(regular_width, false), (bold_width, true)] {
                let width = text_width(text, 100.0, is_bold);
                assert!((measured..measured * 1.3).contains(&width), "{text}: {width}, not {measured}");
            }
        }
    }
}
