//! Exports the current diagram as SVG, or as PNG at twice its size.

use leptos::prelude::GetUntracked;
use wasm_bindgen::JsCast;
use web_sys::CanvasRenderingContext2d;

use crate::draw::geometry::Size;
use crate::draw::scene::Scene;
use crate::draw::svg::{self, SvgColours};
use crate::draw::{Interaction, palette};
use crate::loki::Labels;
use crate::simulator::view::cluster_picture::ClusterDiagram;
use crate::simulator::view::ring_view::StreamSelection;
use crate::web::simulator::session::SimulatorSession;
use crate::web::{browser, canvas2d};

/// The size of the exported image. It is as wide as a typical documentation page, so that the labels aren't
/// scaled there.
const IMAGE_SIZE: Size = Size { width: 720.0, height: 560.0 };
const PNG_PIXEL_RATIO: f64 = 2.0;

/// Draws the cluster diagram without hover effects. Returns the scene and the scenario's title.
fn build_scene(session: SimulatorSession) -> Option<(Scene, String)> {
    let labels = Labels::parse(&session.traced_labels.get_untracked()).unwrap_or_default();
    let tenant = session.traced_tenant.get_untracked();
    let (observer, node) = (session.observer.get_untracked(), session.selection.get_untracked().pod_index());
    session.with(|state| {
        let mut diagram = ClusterDiagram::new(StreamSelection { tenant, labels });
        diagram.update(state.simulator.simulation(), observer, state.message_window());
        let mut scene = Scene::default();
        diagram.paint(&Interaction { node, ..Interaction::default() }, IMAGE_SIZE, &mut scene);
        (scene, state.simulator.current().scenario().title)
    })
}

/// Renders the diagram in the light or dark theme.
pub(crate) fn render_svg(session: SimulatorSession, is_dark: bool) -> Option<String> {
    let (scene, title) = build_scene(session)?;
    Some(svg::render_svg(&scene, IMAGE_SIZE, &title, SvgColours::Table(&palette::theme_colours(is_dark))))
}

/// Saves the diagram as `{name}.png`.
pub(crate) fn save_png(session: SimulatorSession, name: &str, is_dark: bool) {
    let Some((mut scene, _)) = build_scene(session) else { return };
    scene.pixel_ratio = PNG_PIXEL_RATIO;
    let Some(canvas) = browser::new_canvas(IMAGE_SIZE.width, IMAGE_SIZE.height, PNG_PIXEL_RATIO) else {
        return;
    };
    let context = canvas.get_context("2d").ok().flatten();
    let Some(context) = context.and_then(|context| context.dyn_into::<CanvasRenderingContext2d>().ok())
    else {
        return;
    };
    canvas2d::draw(
        &context,
        &scene,
        &palette::theme_colours(is_dark),
        &mut Vec::new(),
        IMAGE_SIZE.width,
        IMAGE_SIZE.height,
    );
    browser::save_canvas(&canvas, format!("{name}.png"), |_| {});
}
