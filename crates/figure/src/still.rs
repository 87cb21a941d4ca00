//! A figure as an image, which has no page around it for its words.

use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::sheet::{MARGIN, Sheet};
use ringside_engine::base::text::{capitalize, join_sentences};
use ringside_simulator::narration::summary::describe_cluster;
use ringside_simulator::share::outage_picture::{OutagePainter, Picture};

use super::Figure;
use super::block::BlockError;
use super::views::find_view;

pub(super) const CREDIT: &str = "Simulated by Ringside";

/// The room that a view gets in an image of its own.
pub fn default_size(view: &str) -> Size {
    let (width, height) = match view {
        // It takes the height that it needs.
        "pods" => (1_000.0, u32::MAX.into()),
        "copies" | "messages" => (800.0, 520.0),
        "lanes" => (560.0, 130.0),
        _ => (560.0, 520.0),
    };
    Size { width, height }
}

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
    let size = view.paint(figure, size, &mut scene);
    Ok(Picture { scene, size, title: view.describe().unwrap_or(caption) })
}

/// Adds what a page shows beside the picture: the author's caption, the cluster and the verdicts.
pub fn frame_picture(picture: Picture, view: &str, figure: &Figure, caption: &str) -> Picture {
    let mut sheet = Sheet::new(picture.size.width.max(8.0 * MARGIN), picture.scene.ground);
    sheet.add_heading(caption, &capitalize(&describe_cluster(figure.simulation())));
    sheet.add_picture(&picture.scene, picture.size);
    // That picture is about the whole run, and has its own verdicts.
    if view != "outage" {
        sheet.add_verdicts(&figure.stretch(figure.now()).verdicts());
    }
    let qualifier = &join_sentences(figure.stretch(figure.now()).notes().iter().map(String::as_str));
    let assumptions = figure.caption_with_assumptions("");
    sheet.add_notes(&join_distinct(&assumptions, qualifier), CREDIT);

    let (scene, size) = sheet.finish();
    Picture { scene, size, title: join_sentences([&*end_sentence(caption), &picture.title]) }
}

/// A run's description may have the sentence already.
pub(super) fn join_distinct(text: &str, sentence: &str) -> String {
    join_sentences([text, if text.contains(sentence) { "" } else { sentence }])
}

pub(super) fn end_sentence(text: &str) -> String {
    let needs_stop = text.ends_with(|last: char| last.is_alphanumeric());
    format!("{text}{}", if needs_stop { "." } else { "" })
}
