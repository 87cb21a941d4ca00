//! One instant of a story, from which all parts of its picture are made.

use maud::{Markup, PreEscaped, html};
use ringside_draw::geometry::Point;
use ringside_draw::palette::Role;
use ringside_draw::pods::picture::Mark;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_shapes};
use ringside_engine::base::time::Instant;
use ringside_engine::loki::Labels;
use ringside_engine::sim::trace::{Trace, TraceEvent};
use ringside_engine::sim::{Simulation, TracedRequest};
use ringside_simulator::pods::details::PodDetails;

use super::script::Script;

pub(super) struct Frame<'a> {
    pub(super) script: &'a Script<'a>,
    pub(super) simulation: &'a Simulation,
    /// The run at the story's origin.
    pub(super) at_origin: &'a Simulation,
    /// It may go beyond this instant.
    pub(super) trace: &'a Trace,
    pub(super) pods: &'a [PodDetails<'a>],
    /// The pod that the story is about.
    pub(super) subject: &'a PodDetails<'a>,
}

impl Frame<'_> {
    pub(super) fn second(&self) -> u64 {
        self.simulation.now().since(self.script.origin).as_secs()
    }

    pub(super) fn events(&self) -> impl DoubleEndedIterator<Item = &TraceEvent> {
        self.trace.events.iter().filter(|event| event.at <= self.simulation.now())
    }

    pub(super) fn ingesters(&self) -> Vec<&PodDetails<'_>> {
        self.pods.iter().filter(|details| details.pod.is_ingester()).collect()
    }

    pub(super) fn pod(&self, name: &str) -> Option<&PodDetails<'_>> {
        self.pods.iter().find(|details| *details.card.name == *name)
    }

    pub(super) fn push(&self, via: &PodDetails<'_>) -> Option<TracedRequest> {
        TracedRequest::push(self.simulation, via.pod.index, &Labels::from_pairs([("app", "blog")]))
    }

    /// Whether a push to the subject works. Predictions ask for this.
    pub(super) fn answer(&self) -> &'static str {
        if self.push(self.subject).is_some_and(|push| push.error.is_none()) { "works" } else { "fails" }
    }
}

/// The value of `data-colour`. The site's Content Security Policy forbids inline styles.
pub(super) fn colour_name(colour: Role) -> String {
    colour.css_property().trim_start_matches('-').to_owned()
}

/// A share from 0 to 1 as a length in SVG.
pub(super) fn percent(share: f64) -> String {
    format!("{:.1}%", 100.0 * share)
}

/// A tick or a cross on the upper edge of an SVG, at a share of its width.
pub(super) fn render_mark(mark: Mark, share: f64) -> Markup {
    let mut scene = Scene::default();
    mark.paint(Point::default(), &mut scene);
    html! { svg x=(percent(share)) fill="none" { (PreEscaped(render_shapes(&scene, SvgColours::OfPage))) } }
}

pub(super) fn format_clock(seconds: u64) -> String {
    Instant::from_nanos(seconds * 1_000_000_000).format_compact()
}

/// One button plays on, and another starts over. Each sets the settings in its `data-set`.
pub(super) fn render_buttons(next: Option<(&str, String)>, reset: Option<String>) -> Markup {
    html! {
        @if let Some((text, settings)) = &next { button .primary type="button" data-set=(settings) { (text) } }
        @if let Some(settings) = reset { button .quiet[next.is_some()] type="button" data-set=(settings) { "Start over" } }
    }
}
