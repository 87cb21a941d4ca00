//! A diagram as SVG, which is painted again whenever its room changes.

use leptos::html::Div;
use leptos::prelude::*;
use ringside_components::observe;
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;
use ringside_draw::svg::{SvgColours, render_svg};

/// Returns the `node_ref` for an element, and its size. That is `None` while the element is hidden.
pub(crate) fn measure() -> (NodeRef<Div>, Memo<Option<Size>>) {
    let node = NodeRef::<Div>::new();
    let size = RwSignal::new(Size::default());
    node.on_load(move |element| {
        let measured = element.clone();
        observe::watch_size(&element, move || {
            size.set(Size { width: measured.client_width().into(), height: measured.client_height().into() });
        });
    });
    (node, Memo::new(move |_| Some(size.get()).filter(|size| size.width > 0.0)))
}

pub(crate) fn to_svg(scene: &Scene, size: Size, title: &str) -> String {
    render_svg(scene, size, title, SvgColours::OfPage)
}
