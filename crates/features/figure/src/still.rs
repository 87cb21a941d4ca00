//! A figure as an image, which has no page around it for its words.

use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::sheet::{MARGIN, Picture, Sheet, WIDTH};
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_simulator::narration::summary::describe_cluster;
use ringside_simulator::share::outage::OutageStory;

use super::Figure;
use super::block::BlockError;
use super::views::find_view;

/// The room that a view gets in an image of its own.
pub fn default_size(view: &str) -> Size {
    let (width, height) = match view {
        // These two take the height that they need.
        "pods" => (1_000.0, u32::MAX.into()),
        "outage" => (WIDTH, u32::MAX.into()),
        "copies" | "messages" => (800.0, 520.0),
        "lanes" => (560.0, 130.0),
        _ => (560.0, 520.0),
    };
    Size { width, height }
}

/// Paints a view at once, however long that takes.
pub fn paint_still(name: &str, figure: &mut Figure, size: Size) -> Result<Picture, BlockError> {
    if name == "outage" {
        return Ok(paint_outage(figure, size.width, ""));
    }
    let mut scene = Scene::default();
    let Some(mut view) = find_view(name)? else {
        figure.paint(size, &mut scene);
        return Ok(Picture { scene, size, title: figure.narration() });
    };
    let caption = view.update(figure, &mut || true).unwrap_or_default();
    let size = view.paint(figure, size, &mut scene);
    Ok(Picture { scene, size, title: view.describe().unwrap_or(caption) })
}

/// Adds what a page shows beside the picture: the author's caption, the cluster and the verdicts.
pub fn paint_captioned(
    view: &str,
    figure: &mut Figure,
    size: Size,
    caption: &str,
) -> Result<Picture, BlockError> {
    let mut picture = if view == "outage" {
        paint_outage(figure, size.width, caption)
    } else {
        frame(paint_still(view, figure, size)?, figure, caption)
    };
    picture.title = join_sentences([&*end_sentence(caption), &picture.title]);
    Ok(picture)
}

fn frame(picture: Picture, figure: &Figure, caption: &str) -> Picture {
    let now = figure.stretch(figure.now());
    let qualifier = &join_sentences(now.notes().iter().map(String::as_str));

    let mut sheet = Sheet::new(picture.size.width.max(8.0 * MARGIN), picture.scene.ground);
    sheet.add_heading(caption, "", &capitalize(&describe_cluster(figure.simulation())));
    sheet.add_picture(&picture);
    sheet.add_verdicts(&now.verdicts());
    sheet.add_notes(&join_distinct(&figure.caption_with_assumptions(""), qualifier));
    sheet.finish(picture.title)
}

fn paint_outage(figure: &Figure, width: f64, caption: &str) -> Picture {
    let mut story = OutageStory::new(figure.branch());
    while !story.advance(|| true) {}
    for (at, strip) in story.cards_mut() {
        figure.annotations().relabel(&mut strip.tiles, at);
    }
    story.paint(width, caption, &figure.caption_with_assumptions(""))
}

/// A run's description may have the sentence already.
pub(super) fn join_distinct(text: &str, sentence: &str) -> String {
    join_sentences([text, if text.contains(sentence) { "" } else { sentence }])
}

pub(super) fn end_sentence(text: &str) -> String {
    let needs_stop = text.ends_with(|last: char| last.is_alphanumeric());
    format!("{text}{}", if needs_stop { "." } else { "" })
}
