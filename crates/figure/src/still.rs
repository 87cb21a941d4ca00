//! A figure as an image, which has no page around it for its words.

use ringside_draw::geometry::{Point, Size};
use ringside_draw::palette::Role;
use ringside_draw::scene::{Anchor, Scene};
use ringside_draw::text_width::text_width;
use ringside_engine::loki::service::Availability;
use ringside_simulator::health::lines::REPLAY_EXCEPTION;
use ringside_simulator::share::outage_picture::{OutagePainter, Picture};

use super::Figure;
use super::block::BlockError;
use super::views::find_view;

const FONT_SIZE: f64 = 15.0;
const LINE_HEIGHT: f64 = 22.0;
const MARGIN: f64 = 16.0;

/// Paints a view at once, however long that takes.
pub fn paint_still(name: &str, figure: &mut Figure, size: Size) -> Result<Picture, BlockError> {
    if name == "outage" {
        let mut painter = OutagePainter::new(figure.branch());
        while !painter.advance(|| true) {}
        return Ok(painter.picture);
    }
    let mut scene = Scene::default();
    let Some(mut view) = find_view(name)? else {
        figure.paint(size, &mut scene);
        return Ok(Picture { scene, size, title: figure.narration() });
    };
    let caption = view.update(figure, &mut || true).unwrap_or_default();
    let mut picture = Picture { size: view.paint(figure, size, &mut scene), scene, title: caption.clone() };
    if let Some(description) = view.describe() {
        picture.title = description;
        add_paragraph(&mut picture, &caption, Role::InkSoft, false);
    }
    Ok(picture)
}

/// Adds below the picture what a page shows beside it: the verdicts, and the author's caption.
pub fn add_footer(picture: &mut Picture, figure: &Figure, caption: &str) {
    picture.size.height += MARGIN / 2.0;
    for badge in figure.badges().into_iter().chain(figure.line_badge()) {
        let role = match badge.service {
            Availability::Works => Role::Good,
            Availability::NoSpare => Role::Warn,
            Availability::Fails => Role::Bad,
        };
        add_paragraph(picture, &badge.text, role, true);
    }
    if figure.rests_on_replay() {
        add_paragraph(picture, REPLAY_EXCEPTION, Role::InkSoft, false);
    }
    add_paragraph(picture, &figure.caption_with_assumptions(caption), Role::Ink, false);
    picture.size.height += MARGIN;
}

fn add_paragraph(picture: &mut Picture, text: &str, role: Role, is_bold: bool) {
    let max_width = picture.size.width - 2.0 * MARGIN;
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_ascii_whitespace() {
        match lines.last_mut() {
            Some(line) if text_width(&format!("{line} {word}"), FONT_SIZE, is_bold) <= max_width => {
                line.extend([" ", word])
            }
            _ => lines.push(word.to_owned()),
        }
    }
    for line in lines {
        let at = Point::new(picture.size.width / 2.0, picture.size.height + LINE_HEIGHT / 2.0);
        let label = picture.scene.add_text(at, role, Anchor::Middle, &line);
        label.size = FONT_SIZE;
        label.strong = is_bold;
        picture.size.height += LINE_HEIGHT;
    }
}
