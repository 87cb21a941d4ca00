//! Draws every built-in scenario at its decisive moment, for lists and for pages that only allow pictures.

use std::iter;
use std::path::Path;

use ringside::draw::geometry::{Point, Size};
use ringside::draw::palette::{self, Role};
use ringside::draw::scene::{Anchor, Scene};
use ringside::draw::svg::{self, Colours};
use ringside::figure::{Figure, Opening};
use ringside::sim::JournalEvent;
use ringside::simulator::run::log_store::Filter;

use crate::pack;
use crate::stills::StillError;

const SIZE: Size = Size { width: 560.0, height: 520.0 };
/// The size of the small pictures in lists.
pub(crate) const CARD: Size = Size { width: 300.0, height: 280.0 };

/// The file of a picture, by day and in dark pages.
pub(crate) fn files(name: &str) -> [String; 2] {
    [format!("{name}.svg"), format!("{name}-dark.svg")]
}

/// The small picture of a scenario, without its ending.
pub(crate) fn card(scenario: &str) -> String {
    format!("figures/small/{scenario}")
}

/// A cluster as two pictures, by day and in dark pages.
pub(crate) fn draw(figure: &mut Figure, size: Size) -> [String; 2] {
    let mut scene = Scene::default();
    figure.paint(size, &mut scene);
    write_both(&scene, size, &figure.sentence())
}

/// The small pictures of a cluster, with what was said below it.
fn draw_card(figure: &mut Figure, quote: Option<&str>) -> [String; 2] {
    /// What a letter and a line take.
    const LETTER: f64 = 6.1;
    const LINE: f64 = 14.0;
    const AROUND: f64 = 12.0;

    let lines =
        quote.map_or_else(Vec::new, |quote| wrap(quote, ((CARD.width - 2.0 * AROUND) / LETTER) as usize));
    let below = lines.len() as f64 * LINE + if lines.is_empty() { 0.0 } else { AROUND };
    let mut scene = Scene::default();
    figure.paint(Size { height: CARD.height - below, ..CARD }, &mut scene);
    for (place, line) in lines.iter().enumerate() {
        let y = CARD.height - below + LINE * (place as f64 + 0.5);
        let label = scene.label(Point::new(AROUND, y), Role::Ink, Anchor::Start, format_args!("{line}"));
        (label.size, label.mono) = (10.0, true);
    }
    write_both(&scene, CARD, &figure.sentence())
}

fn write_both(scene: &Scene, size: Size, sentence: &str) -> [String; 2] {
    [false, true].map(|dark| svg::write(scene, size, sentence, Colours::Table(&palette::of_theme(dark))))
}

/// The first lines of a text.
fn wrap(text: &str, letters: usize) -> Vec<String> {
    const MOST: usize = 3;

    let mut lines = vec![String::new()];
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.is_empty() => word.clone_into(line),
            Some(line) if line.chars().count() + 1 + word.chars().count() <= letters => {
                *line += " ";
                *line += word;
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines.truncate(MOST);
    lines
}

/// What was said last with these words: to a client, in a log, or by the story.
fn quote(figure: &Figure, words: &str) -> Option<String> {
    let entries = figure.simulation().world.journal.entries().rev();
    let answers = entries.filter_map(|entry| match &entry.what {
        JournalEvent::Push { error, .. } | JournalEvent::Query { error, .. } => error.clone(),
        _ => None,
    });
    let record = figure.run().record();
    let mut log = record.log.clone();
    let log = log.view(&Filter { text: words.to_owned(), ..Filter::default() });
    let lines = (0..log.len()).rev().filter_map(|row| log.line(row)).flat_map(|line| {
        let values = line.line.fields.iter().map(|(_, value)| value);
        Vec::from_iter(iter::once(&line.line.message).chain(values).map(ToString::to_string))
    });
    let told = record.history.milestones.iter().rev().map(|milestone| milestone.text.to_string());
    answers.chain(lines).chain(told).find(|text| text.contains(words))
}

/// A picture in a list, of which the page shows the one that fits its theme.
pub(crate) fn in_list(name: &str) -> String {
    let [day, night] = files(name);
    let picture = |class: &str, file: &str| {
        let Size { width, height } = CARD;
        format!(
            "<img class=\"{class}\" src=\"{file}\" width=\"{width}\" height=\"{height}\" loading=\"lazy\" alt=\"\">"
        )
    };
    picture("by-day", &day) + &picture("by-night", &night)
}

/// A scenario at the moment that tells most about it.
#[derive(Debug, Clone)]
pub(crate) struct Moment {
    pub(crate) scenario: String,
    /// Such as `1m30s`.
    pub(crate) at: String,
    /// The pod whose ring is shown, if it matters which.
    pub(crate) observer: Option<String>,
    /// Words of what was said by then, where the ring looks like that of another scenario.
    pub(crate) says: Option<String>,
}

/// Writes `figures/NAME.svg`, `figures/NAME-dark.svg`, and both once more for lists.
pub(crate) fn write(dist: &Path, moments: &[Moment]) -> Result<(), StillError> {
    for Moment { scenario, at, observer, says } in moments {
        let mut figure = Figure::new(Opening::read(|wanted| match wanted {
            "scenario" => Some(scenario.clone()),
            "t" => Some(at.clone()),
            "observer" => observer.clone(),
            // With the usual 128 tokens, the picture can't show their owners.
            "tokens" => Some("8".into()),
            _ => None,
        })?)?;
        figure.finish();
        let quote = says.as_ref().map(|words| {
            let missing = || StillError::Unsaid { scenario: scenario.clone(), words: words.clone() };
            quote(&figure, words).ok_or_else(missing)
        });
        let quote = quote.transpose()?.or_else(|| Some(format!("as {} sees it", observer.as_ref()?)));
        let pictures = [
            (format!("figures/{scenario}"), draw(&mut figure, SIZE)),
            (card(scenario), draw_card(&mut figure, quote.as_deref())),
        ];
        for (name, pictures) in pictures {
            for (file, picture) in files(&name).iter().zip(pictures) {
                pack::write(&dist.join(file), picture)?;
            }
        }
    }
    Ok(())
}
