//! Chooses the width at which the picture is laid out, and the scale at which it then fills a pane.

use super::lines::FlowPicture;
use super::paint::PaintedFlow;
use crate::geometry::Size;
use crate::pods::layout::{Captions, MIN_COMPACT_WIDTH, MIN_WIDE_WIDTH};
use crate::scene::Scene;

/// Smaller labels can't be read, so the pane scrolls instead.
const MIN_SCALE: f64 = 0.75;
/// The picture only shrinks this far to show its legend.
const MIN_SCALE_FOR_LEGEND: f64 = 0.8;
const MAX_SCALE: f64 = 1.8;
/// A wider layout only has wider margins.
const MAX_LAYOUT_WIDTH: f64 = 1_040.0;
/// From this width, the client and Grafana stay beside the pods, even if that shrinks the picture.
const MIN_WIDE_PANE: f64 = 780.0;
/// For one row of symbols and the note. It is fixed, so that a fault which adds a symbol doesn't move the picture.
const LEGEND_HEIGHT: f64 = 64.0;
const GAP_BELOW_STORE: f64 = 6.0;

pub struct FittedFlow {
    /// Like `painted`, it isn't scaled.
    pub scene: Scene,
    pub painted: PaintedFlow,
    pub scale: f64,
}

impl FlowPicture {
    /// The pods and the object store come first, and the legend only has to fit if that costs little.
    pub fn fit(&self, pane: Size) -> FittedFlow {
        let paint_at = |width: f64| {
            let mut scene = Scene::default();
            let painted = self.paint_with(width, Captions::Hidden, &mut scene);
            let scale = choose_scale(&painted, pane);
            FittedFlow { scene, painted, scale }
        };
        let [min_width, max_width] = match pane.width {
            MIN_WIDE_PANE.. => [MIN_WIDE_WIDTH, MAX_LAYOUT_WIDTH],
            MIN_COMPACT_WIDTH.. => [MIN_COMPACT_WIDTH, MIN_WIDE_WIDTH - 1.0],
            _ => [0.0, MIN_COMPACT_WIDTH - 1.0],
        };
        let fitted = paint_at(pane.width.clamp(min_width, max_width));

        // A picture that has to shrink is laid out wider, so that it still fills its pane.
        let width = (pane.width / fitted.scale).min(max_width).floor();
        if width > fitted.painted.pods.size.width { paint_at(width) } else { fitted }
    }
}

fn choose_scale(painted: &PaintedFlow, pane: Size) -> f64 {
    let with_legend = pane.height / (painted.bottom + LEGEND_HEIGHT);
    let without_legend = pane.height / (painted.bottom + GAP_BELOW_STORE);
    let by_height = with_legend.max(without_legend.min(MIN_SCALE_FOR_LEGEND));
    by_height.clamp(MIN_SCALE, MAX_SCALE).min(pane.width / painted.pods.size.width)
}
