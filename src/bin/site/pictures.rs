//! Renders an SVG image and a thumbnail of every built-in scenario, at the time that best shows its effect.
//! They are used in the gallery and on sites that only allow images.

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
use crate::stills::PrerenderError;

const IMAGE_SIZE: Size = Size { width: 560.0, height: 520.0 };
const THUMBNAIL_SIZE: Size = Size { width: 300.0, height: 280.0 };

/// The file names of an image in the light and the dark theme.
fn themed_file_names(name: &str) -> [String; 2] {
    [format!("{name}.svg"), format!("{name}-dark.svg")]
}

/// The path of a scenario's thumbnail, without extension.
pub(crate) fn thumbnail_path(scenario: &str) -> String {
    format!("figures/small/{scenario}")
}

/// Draws a cluster as SVG in the light and the dark theme.
fn draw_themed(figure: &mut Figure, size: Size) -> [String; 2] {
    let mut scene = Scene::default();
    figure.paint(size, &mut scene);
    render_both_themes(&scene, size, &figure.narration())
}

/// Draws a cluster's thumbnail in both themes, with an optional quote below it.
fn draw_thumbnail(figure: &mut Figure, quote: Option<&str>) -> [String; 2] {
    /// The width of a monospace character. This and the next two constants are in pixels.
    const CHAR_WIDTH: f64 = 6.1;
    const LINE_HEIGHT: f64 = 14.0;
    const MARGIN: f64 = 12.0;

    let lines = quote.map_or_else(Vec::new, |quote| {
        wrap(quote, ((THUMBNAIL_SIZE.width - 2.0 * MARGIN) / CHAR_WIDTH) as usize)
    });
    let quote_height = lines.len() as f64 * LINE_HEIGHT + if lines.is_empty() { 0.0 } else { MARGIN };
    let mut scene = Scene::default();
    figure.paint(Size { height: THUMBNAIL_SIZE.height - quote_height, ..THUMBNAIL_SIZE }, &mut scene);
    for (index, line) in lines.iter().enumerate() {
        let y = THUMBNAIL_SIZE.height - quote_height + LINE_HEIGHT * (index as f64 + 0.5);
        let label = scene.add_label(Point::new(MARGIN, y), Role::Ink, Anchor::Start, format_args!("{line}"));
        (label.size, label.mono) = (10.0, true);
    }
    render_both_themes(&scene, THUMBNAIL_SIZE, &figure.narration())
}

fn render_both_themes(scene: &Scene, size: Size, title: &str) -> [String; 2] {
    [false, true]
        .map(|dark| svg::render_svg(scene, size, title, SvgColours::Table(&palette::theme_colours(dark))))
}

/// Wraps `text` into lines of at most `max_chars` characters, and keeps the first three lines.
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

/// Returns the latest message that contains `search_text`. Errors returned to clients are searched first,
/// then log lines, then milestones.
pub(crate) fn find_quote(figure: &Figure, search_text: &str) -> Option<String> {
    let journal_entries = figure.simulation().world.journal.entries().rev();
    let client_errors = journal_entries.filter_map(|entry| match &entry.what {
        JournalEvent::Push { error, .. } | JournalEvent::Query { error, .. } => error.clone(),
        _ => None,
    });
    let record = figure.branch().record();
    let mut log = record.log.clone();
    let log = log.view(&LogFilter { text: search_text.to_owned(), ..LogFilter::default() });
    let log_texts = (0..log.len()).rev().filter_map(|row| log.line(row)).flat_map(|line| {
        let values = line.line.fields.iter().map(|(_, value)| value);
        iter::once(&line.line.message).chain(values).map(ToString::to_string).collect::<Vec<_>>()
    });
    let milestone_texts = record.history.milestones.iter().rev().map(|milestone| milestone.text.to_string());
    client_errors.chain(log_texts).chain(milestone_texts).find(|text| text.contains(search_text))
}

/// The `<img>` tags for a thumbnail in both themes. The style sheet shows the one for the current theme.
pub(crate) fn thumbnail_html(name: &str) -> Markup {
    html! {
        @for (class, file) in ["by-day", "by-night"].into_iter().zip(themed_file_names(name)) {
            img class=(class) src=(file) width=(THUMBNAIL_SIZE.width) height=(THUMBNAIL_SIZE.height) loading="lazy" alt="";
        }
    }
}

/// The specification of a scenario's preview image: the time that it shows, and which pod's view of the ring.
#[derive(Debug, Clone)]
pub(crate) struct ScenarioPreview {
    pub(crate) scenario: String,
    /// The simulated time at which the image is drawn, such as `1m30s`.
    pub(crate) time: String,
    /// The pod whose view of the ring is drawn, or `None` for the default view.
    pub(crate) observer: Option<String>,
    /// A substring of the message to quote below the thumbnail. A quote distinguishes scenarios whose rings
    /// look alike.
    pub(crate) quote_search: Option<String>,
}

impl ScenarioPreview {
    /// Runs the scenario up to the preview's time.
    pub(crate) fn figure(&self) -> Result<Figure, PrerenderError> {
        let mut figure = Figure::new(FigureOptions::from_attributes(|attribute| match attribute {
            "scenario" => Some(self.scenario.clone()),
            "t" => Some(self.time.clone()),
            "observer" => self.observer.clone(),
            // With the usual 128 tokens, the diagram can't show their owners.
            "tokens" => Some("8".into()),
            _ => None,
        })?)?;
        figure.finish_pending_work();
        Ok(figure)
    }
}

/// Writes `figures/NAME.svg`, `figures/NAME-dark.svg`, and a thumbnail of each.
pub(crate) fn write(dist: &Path, previews: &[ScenarioPreview]) -> Result<(), PrerenderError> {
    for preview @ ScenarioPreview { scenario, observer, quote_search: quote_words, .. } in previews {
        let mut figure = preview.figure()?;
        let quote = quote_words.as_ref().map(|search_text| {
            let not_found_error = || PrerenderError::QuoteNotFound {
                scenario: scenario.clone(),
                search_text: search_text.clone(),
            };
            find_quote(&figure, search_text).ok_or_else(not_found_error)
        });
        let quote = quote.transpose()?.or_else(|| Some(format!("as {} sees it", observer.as_ref()?)));
        let images = [
            (format!("figures/{scenario}"), draw_themed(&mut figure, IMAGE_SIZE)),
            (thumbnail_path(scenario), draw_thumbnail(&mut figure, quote.as_deref())),
        ];
        for (name, svgs) in images {
            for (file, svg) in themed_file_names(&name).iter().zip(svgs) {
                pack::write(&dist.join(file), svg)?;
            }
        }
    }
    Ok(())
}
