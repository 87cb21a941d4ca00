//! Lays out the legend, the lanes and the axis.

use ringside_engine::base::sort;
use ringside_engine::sim::experiment::rolling_update::RequestKind;
use ringside_engine::sim::lines::IngesterPhase;

use super::axis::{Axis, label_width};
use super::bars::Bar;
use super::lanes::RolloutLanes;
use super::pods::{LEGEND, fold, paint_phase};
use crate::geometry::{Point, Size};
use crate::palette::Role;
use crate::scene::{Anchor, Scene, Style};
use crate::svg::{SvgColours, render_svg};

const POD_HEIGHT: f64 = 22.0;
const BAR_HEIGHT: f64 = 22.0;
const LEGEND_HEIGHT: f64 = 22.0;
/// A narrower picture has its legend below the lanes, where it can take several lines.
const MIN_WIDE_WIDTH: f64 = 800.0;

impl RolloutLanes {
    /// One picture for each range of widths. The class `lanes` shows the one that fits.
    pub fn to_html(&self, title: &str) -> String {
        let pictures = [1_060.0, 640.0, 330.0].map(|width| {
            let mut scene = Scene::default();
            let size = self.paint(width, &mut scene);
            render_svg(&scene, size, title, SvgColours::OfPage)
        });
        format!(r#"<div class="lanes">{}</div>"#, pictures.concat())
    }

    pub fn paint(&self, width: f64, scene: &mut Scene) -> Size {
        if width >= MIN_WIDE_WIDTH {
            let top = self.paint_legend(Point::new(110.0, 0.0), width, scene) + 12.0;
            return self.paint_lanes(width, top, scene);
        }
        let top = self.paint_lanes(width, 0.0, scene).height + 8.0;
        Size { width, height: self.paint_legend(Point::new(1.0, top), width, scene) }
    }

    fn axis(&self, width: f64) -> Axis<'_> {
        let padding = if width >= MIN_WIDE_WIDTH { 40.0 } else { 8.0 };
        let names_width = fold(&self.pods).iter().map(|pod| label_width(&pod.name)).fold(56.0, f64::max);
        Axis { lanes: self, left: (names_width + padding).min(width / 2.0), right: width - 1.0 }
    }

    /// Where a second is in a picture of this width, from 0 to 1.
    pub fn share_of_width(&self, second: u64, width: f64) -> f64 {
        self.axis(width).x_of(second) / width
    }

    pub fn paint_lanes(&self, width: f64, top: f64, scene: &mut Scene) -> Size {
        let pods = fold(&self.pods);
        let is_wide = width >= MIN_WIDE_WIDTH;
        let indent = if is_wide { 16.0 } else { 0.0 };
        let axis = self.axis(width);
        let grid = scene.reserve_layer(Role::Line, Style::Stroke(1.0));

        let mut y = top;
        let sets: Vec<_> = pods.chunk_by(|a, b| a.set == b.set).collect();
        // Zones get the first colours, as in every other picture.
        let mut by_colour: Vec<_> = sets.iter().map(|set| &set[0]).collect();
        sort::by_key(&mut by_colour, |pod| !pod.name.contains("zone-"));
        for set in sets {
            let index = by_colour.iter().position(|pod| pod.set == set[0].set).unwrap_or(0) as u32;
            for pod in set {
                let middle = y + POD_HEIGHT / 2.0;
                if is_wide {
                    scene.add_layer(Role::owner(index), Style::Fill).disc(Point::new(5.0, middle), 4.5);
                }
                scene.add_text(Point::new(indent, middle), Role::Ink, Anchor::Start, &pod.name);
                for (seconds, phase) in pod.phases.spans(self.end + 1) {
                    paint_phase(phase, axis.span(&seconds), middle, Role::owner(index), scene);
                }
                y += POD_HEIGHT;
            }
            y += 9.0;
        }
        for (name, bars) in [
            ("Pushes", self.request_bars(RequestKind::Pushes)),
            ("Queries", self.request_bars(RequestKind::Queries)),
            ("Log lines", self.line_bars()),
        ] {
            if !bars.is_empty() {
                paint_bars(name, &bars, &axis, y + 4.0, scene);
                y += BAR_HEIGHT + 4.0;
            }
        }
        Size { width, height: axis.paint(top..y, grid, scene) }
    }

    /// Explains what the picture has, and returns the legend's lower edge.
    pub fn paint_legend(&self, corner: Point, width: f64, scene: &mut Scene) -> f64 {
        const SAMPLE_WIDTH: f64 = 24.0;

        let look_of = |phase| if phase < IngesterPhase::Active { IngesterPhase::Down } else { phase };
        let is_shown =
            |phase| self.pods.iter().flat_map(|pod| &pod.phases.0).any(|(_, other)| look_of(*other) == phase);
        let phases =
            LEGEND.into_iter().filter(|(phase, _)| is_shown(*phase)).map(|(phase, text)| (Some(phase), text));
        let note = (!self.skips.is_empty()).then_some((None, "Waits are drawn shorter."));
        let mut at = corner.offset(0.0, LEGEND_HEIGHT / 2.0);
        for (phase, text) in phases.chain(note) {
            let indent = if phase.is_some() { SAMPLE_WIDTH + 7.0 } else { 0.0 };
            if at.x + indent + label_width(text) > width {
                at = Point::new(corner.x, at.y + LEGEND_HEIGHT);
            }
            if let Some(phase) = phase {
                paint_phase(phase, at.x..at.x + SAMPLE_WIDTH, at.y, Role::InkSoft, scene);
            }
            scene.add_text(at.offset(indent, 0.0), Role::InkSoft, Anchor::Start, text);
            at.x += indent + label_width(text) + 14.0;
        }
        at.y + LEGEND_HEIGHT / 2.0
    }
}

fn paint_bars(name: &str, bars: &[Bar], axis: &Axis<'_>, top: f64, scene: &mut Scene) {
    let middle = top + BAR_HEIGHT / 2.0;
    scene.add_text(Point::new(0.0, middle), Role::Ink, Anchor::Start, name).strong = true;
    let mut has_named_calm = false;
    for Bar { seconds, look, texts } in bars {
        let span = axis.span(seconds);
        let is_calm = look.text == Role::InkSoft;
        // Even the shortest trouble can be seen.
        let width = (span.end - span.start - 1.0).max(if is_calm { 0.0 } else { 2.0 });
        let layer = scene.add_layer(look.fill, Style::Fill).with_opacity(look.opacity);
        layer.rounded_rect(Point::new(span.start, top), width, BAR_HEIGHT);
        if let Some(text) = texts.iter().find(|text| label_width(text) + 10.0 <= width)
            && !(is_calm && has_named_calm)
        {
            has_named_calm |= is_calm;
            scene.add_text(Point::new(span.start + 6.0, middle), look.text, Anchor::Start, text);
        }
    }
}
