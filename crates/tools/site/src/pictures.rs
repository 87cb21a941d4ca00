//! Renders two SVG images of every built-in scenario: its ring at the time that best shows its effect, for
//! sites that only allow images, and its lanes of failures, for the gallery.

use std::iter;
use std::path::Path;

use maud::{Markup, html};
use ringside_draw::geometry::Size;
use ringside_draw::palette;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{self, SvgColours};
use ringside_engine::base::time::Instant;
use ringside_engine::sim::JournalEvent;
use ringside_figure::Figure;
use ringside_figure::spec::FigureSpec;
use ringside_simulator::run::log_store::LogFilter;
use ringside_simulator::share::lanes::paint_lanes;

use crate::pack::{self, SiteError};

const IMAGE_SIZE: Size = Size { width: 560.0, height: 520.0 };
/// As wide as a phone's screen, so that its labels aren't scaled down there.
const LANES_SIZE: Size = Size { width: 340.0, height: 121.0 };
/// The lanes of a cluster this large end at the time of its picture, because it is slow to simulate.
const LARGE_CLUSTER_PODS: usize = 100;
/// The class that shows an image only in the light or the dark theme, and the end of its file's name.
const THEMES: [(&str, &str); 2] = [("by-day", ".svg"), ("by-night", "-dark.svg")];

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

/// The `<img>` tags for a scenario's lanes in both themes, for a page in `learn/`.
pub(crate) fn lanes_html(scenario: &str) -> Markup {
    html! {
        @for (class, suffix) in THEMES {
            img class=(class) src={ "../figures/small/" (scenario) (suffix) } width=(LANES_SIZE.width) height=(LANES_SIZE.height) loading="lazy" alt="";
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
}

/// Writes the ring to `figures/NAME.svg` and the lanes to `figures/small/NAME.svg`, each with a dark version.
pub(crate) fn write(dist: &Path, previews: &[ScenarioPreview]) -> Result<(), SiteError> {
    for ScenarioPreview { scenario, time, observer } in previews {
        let spec = FigureSpec::from_attributes(|attribute| match attribute {
            "scenario" => Some(scenario.clone()),
            "t" => Some(time.clone()),
            "observer" => observer.clone(),
            // With the usual 128 tokens, the diagram can't show their owners.
            "tokens" => Some("8".into()),
            _ => None,
        })?;
        let mut figure = Figure::new(spec)?;
        figure.finish_pending_work();
        let (mut ring, title) = (Scene::default(), figure.narration());
        figure.paint(IMAGE_SIZE, &mut ring);
        if figure.simulation().pods.len() < LARGE_CLUSTER_PODS {
            figure.seek(figure.end_time());
            figure.finish_pending_work();
        }
        let lanes = paint_lanes(figure.branch(), Instant::START, figure.now(), LANES_SIZE);
        let images = [
            ("figures", ring, IMAGE_SIZE, &*title),
            ("figures/small", lanes, LANES_SIZE, "Pushes, queries and log lines"),
        ];
        for (folder, scene, size, title) in images {
            for ((_, suffix), is_dark) in THEMES.into_iter().zip([false, true]) {
                let svg =
                    svg::render_svg(&scene, size, title, SvgColours::Table(&palette::theme_colours(is_dark)));
                pack::write(&dist.join(format!("{folder}/{scenario}{suffix}")), svg)?;
            }
        }
    }
    Ok(())
}
