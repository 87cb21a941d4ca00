//! An explainer as the page gets it.

use std::time::Duration;

use ringside_draw::geometry::{Point, Size};
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};
use serde_json::json;

use super::{Explanation, RingTargets};

/// An explainer, with what the page needs to run it.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Drawing {
    pub explanation: Explanation,
    /// Whether a later value of `elapsed` gives another picture.
    pub is_animating: bool,
    /// The log lines that the reader can choose from, as HTML.
    pub log_lines: String,
    /// Where each of those lines is pinned, by its value in the list.
    pub pins: Vec<(usize, Point)>,
    /// The buttons that depend on how far a story has come, as HTML.
    pub buttons: String,
}

impl Drawing {
    pub(super) fn from_scene(scene: &Scene, size: Size, caption: String) -> Self {
        let svg = render_svg(scene, size, &caption, SvgColours::OfPage);
        Explanation { svg, caption, ..Explanation::default() }.into()
    }

    /// The form in which `public/scripts/explainer.js` reads it.
    pub fn to_json(&self) -> String {
        let Explanation { svg, caption, has_failures, answer, ring } = &self.explanation;
        let pair = |Point { x, y }: &Point| [*x, *y];
        let ring = ring.as_ref().map(|RingTargets { center, discs, disc_radius, stream, .. }| {
            json!({
                "center": pair(center),
                "discs": discs.iter().map(pair).collect::<Vec<_>>(),
                "discRadius": disc_radius,
                "key": stream.map(|(key, _)| key),
                "handle": stream.map(|(_, handle)| pair(&handle)),
            })
        });
        let drawing = json!({
            "svg": svg,
            "caption": caption,
            "hasFailures": has_failures,
            "answer": answer,
            "ring": ring,
            "isAnimating": self.is_animating,
            "logLines": self.log_lines,
            "buttons": self.buttons,
            "pins": self.pins.iter().map(|(line, at)| json!({ "line": line, "at": pair(at) })).collect::<Vec<_>>(),
        });
        drawing.to_string()
    }
}

impl From<Explanation> for Drawing {
    fn from(explanation: Explanation) -> Self {
        let is_animating = explanation.ring.as_ref().is_some_and(|ring| ring.is_walking);
        Self { explanation, is_animating, ..Self::default() }
    }
}

/// How far an animation of `length` has come, from 0 to 1. Without `elapsed` it has ended.
pub(super) fn progress(elapsed: Option<Duration>, length: Duration) -> f64 {
    elapsed.map_or(1.0, |elapsed| elapsed.div_duration_f64(length).min(1.0))
}
