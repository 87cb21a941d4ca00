//! The picture of the present moment as a file: as SVG, and as PNG at twice its size.

use leptos::prelude::GetUntracked;
use wasm_bindgen::JsCast;
use web_sys::CanvasRenderingContext2d;

use crate::draw::geometry::Size;
use crate::draw::scene::Scene;
use crate::draw::svg::{self, Colours};
use crate::draw::{Interaction, palette};
use crate::loki::Labels;
use crate::simulator::view::cluster_picture::ClusterPicture;
use crate::simulator::view::ring_view::Traced;
use crate::web::simulator::session::LabSession;
use crate::web::{browser, canvas2d};

/// As wide as the text of a handbook, where its letters keep their size.
const SIZE: Size = Size { width: 720.0, height: 560.0 };
const RATIO: f64 = 2.0;

/// What the reader sees of the cluster, without the pointer's marks.
fn scene(session: LabSession) -> Option<(Scene, String)> {
    let labels = Labels::parse(&session.labels.get_untracked()).unwrap_or_default();
    let tenant = session.tenant.get_untracked();
    let (observer, node) = (session.observer.get_untracked(), session.selection.get_untracked().node());
    session.with(|state| {
        let mut picture = ClusterPicture::new(Traced { tenant, labels });
        picture.observe(state.lab.simulation(), observer, state.window());
        let mut scene = Scene::default();
        picture.paint(&Interaction { node, ..Interaction::default() }, SIZE, &mut scene);
        (scene, state.lab.current().scenario().title)
    })
}

/// The picture in the colours of light or dark pages.
pub(crate) fn svg(session: LabSession, is_dark: bool) -> Option<String> {
    let (scene, title) = scene(session)?;
    Some(svg::write(&scene, SIZE, &title, Colours::Table(&palette::of_theme(is_dark))))
}

/// Saves `NAME.png`.
pub(crate) fn save_png(session: LabSession, name: &str, is_dark: bool) {
    let Some((mut scene, _)) = scene(session) else { return };
    scene.pixel_ratio = RATIO;
    let Some(canvas) = browser::new_canvas(SIZE.width, SIZE.height, RATIO) else { return };
    let context = canvas.get_context("2d").ok().flatten();
    let Some(context) = context.and_then(|context| context.dyn_into::<CanvasRenderingContext2d>().ok())
    else {
        return;
    };
    canvas2d::draw(&context, &scene, &palette::of_theme(is_dark), &mut Vec::new(), SIZE.width, SIZE.height);
    browser::save_canvas(&canvas, format!("{name}.png"), |_| {});
}
