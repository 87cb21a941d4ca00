//! Draws every built-in scenario at its decisive moment, for lists and for sites that only allow images.

use std::iter;
use std::path::Path;

use maud::{Markup, html};
use ringside::draw::geometry::{Point, Size};
use ringside::draw::palette::{self, Role};
use ringside::draw::scene::{Anchor, Scene};
use ringside::draw::svg::{self, SvgColours};
use ringside::figure::{Figure, FigureOptions};
use ringside::sim::JournalEvent;
use ringside::simulator::run::log_store::LogFilter;

use crate::pack;
use crate::stills::StillError;

const SIZE: Size = Size { width: 560.0, height: 520.0 };
/// The size of the thumbnails in lists.
pub(crate) const CARD_SIZE: Size = Size { width: 300.0, height: 280.0 };

/// The file names of an image in the light and the dark theme.
pub(crate) fn themed_file_names(name: &str) -> [String; 2] {
    [format!("{name}.svg"), format!("{name}-dark.svg")]
}

/// The path of a scenario's thumbnail, without extension.
pub(crate) fn card_path(scenario: &str) -> String {
    format!("figures/small/{scenario}")
}

/// Draws a cluster as SVG in the light and the dark theme.
pub(crate) fn draw_themed(figure: &mut Figure, size: Size) -> [String; 2] {
    let mut scene = Scene::default();
    figure.paint(size, &mut scene);
    render_both_themes(&scene, size, &figure.narration())
}

/// Draws a cluster's thumbnail in both themes, with an optional quote below it.
fn draw_card(figure: &mut Figure, quote: Option<&str>) -> [String; 2] {
    /// In pixels.
    const CHAR_WIDTH: f64 = 6.1;
    const LINE_HEIGHT: f64 = 14.0;
    const MARGIN: f64 = 12.0;

    let lines = quote
        .map_or_else(Vec::new, |quote| wrap(quote, ((CARD_SIZE.width - 2.0 * MARGIN) / CHAR_WIDTH) as usize));
    let quote_height = lines.len() as f64 * LINE_HEIGHT + if lines.is_empty() { 0.0 } else { MARGIN };
    let mut scene = Scene::default();
    figure.paint(Size { height: CARD_SIZE.height - quote_height, ..CARD_SIZE }, &mut scene);
    for (index, line) in lines.iter().enumerate() {
        let y = CARD_SIZE.height - quote_height + LINE_HEIGHT * (index as f64 + 0.5);
        let label = scene.label(Point::new(MARGIN, y), Role::Ink, Anchor::Start, format_args!("{line}"));
        (label.size, label.mono) = (10.0, true);
    }
    render_both_themes(&scene, CARD_SIZE, &figure.narration())
}

fn render_both_themes(scene: &Scene, size: Size, title: &str) -> [String; 2] {
    [false, true]
        .map(|dark| svg::render_svg(scene, size, title, SvgColours::Table(&palette::theme_colours(dark))))
}

/// Wraps `text` into lines of `max_chars` characters, and keeps the first three.
fn wrap(text: &str, max_chars: usize) -> Vec<String> {
    const MAX_LINES: usize = 3;

    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.is_empty() => word.clone_into(line),
            Some(line) if line.chars().count() + 1 + word.chars().count() <= max_chars => {
                *line += " ";
                *line += word;
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines.truncate(MAX_LINES);
    lines
}

/// The latest message that contains `words`: an error returned to a client, or else a log line, or else a
/// milestone.
fn find_quote(figure: &Figure, words: &str) -> Option<String> {
    let entries = figure.simulation().world.journal.entries().rev();
    let client_errors = entries.filter_map(|entry| match &entry.what {
        JournalEvent::Push { error, .. } | JournalEvent::Query { error, .. } => error.clone(),
        _ => None,
    });
    let record = figure.branch().record();
    let mut log = record.log.clone();
    let log = log.view(&LogFilter { text: words.to_owned(), ..LogFilter::default() });
    let lines = (0..log.len()).rev().filter_map(|row| log.line(row)).flat_map(|line| {
        let values = line.line.fields.iter().map(|(_, value)| value);
        iter::once(&line.line.message).chain(values).map(ToString::to_string).collect::<Vec<_>>()
    });
    let milestones = record.history.milestones.iter().rev().map(|milestone| milestone.text.to_string());
    client_errors.chain(lines).chain(milestones).find(|text| text.contains(words))
}

/// The `<img>` tags for a thumbnail in both themes. The style sheet shows the one that fits.
pub(crate) fn thumbnail_html(name: &str) -> Markup {
    html! {
        @for (class, file) in ["by-day", "by-night"].into_iter().zip(themed_file_names(name)) {
            img class=(class) src=(file) width=(CARD_SIZE.width) height=(CARD_SIZE.height) loading="lazy" alt="";
        }
    }
}

/// A scenario at the moment that shows the most about it.
#[derive(Debug, Clone)]
pub(crate) struct ScenarioMoment {
    pub(crate) scenario: String,
    /// Such as `1m30s`.
    pub(crate) at: String,
    /// The pod whose ring is shown, if it matters which.
    pub(crate) observer: Option<String>,
    /// Words of a message to quote below the image, for a scenario whose ring looks like that of another.
    pub(crate) quote_words: Option<String>,
}

/// Writes `figures/NAME.svg`, `figures/NAME-dark.svg`, and a thumbnail of each.
pub(crate) fn write(dist: &Path, moments: &[ScenarioMoment]) -> Result<(), StillError> {
    for ScenarioMoment { scenario, at, observer, quote_words } in moments {
        let mut figure = Figure::new(FigureOptions::from_attributes(|attribute| match attribute {
            "scenario" => Some(scenario.clone()),
            "t" => Some(at.clone()),
            "observer" => observer.clone(),
            // With the usual 128 tokens, the diagram can't show their owners.
            "tokens" => Some("8".into()),
            _ => None,
        })?)?;
        figure.finish();
        let quote = quote_words.as_ref().map(|words| {
            let missing = || StillError::QuoteNotFound { scenario: scenario.clone(), words: words.clone() };
            find_quote(&figure, words).ok_or_else(missing)
        });
        let quote = quote.transpose()?.or_else(|| Some(format!("as {} sees it", observer.as_ref()?)));
        let pictures = [
            (format!("figures/{scenario}"), draw_themed(&mut figure, SIZE)),
            (card_path(scenario), draw_card(&mut figure, quote.as_deref())),
        ];
        for (name, pictures) in pictures {
            for (file, picture) in themed_file_names(&name).iter().zip(pictures) {
                pack::write(&dist.join(file), picture)?;
            }
        }
    }
    Ok(())
}
