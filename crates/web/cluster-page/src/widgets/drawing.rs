//! A diagram on a canvas, with a line of text that describes what is under the pointer. The canvas is painted
//! at most once per animation frame, and only when its content, its size or the theme has changed.

use leptos::html::Canvas;
use leptos::prelude::*;
use ringside_browser::surface::Surface;
use ringside_components::observe;
use ringside_components::page::PageContext;
use ringside_draw::geometry::Size;
use ringside_draw::scene::Scene;

/// Returns the `node_ref` for a `<canvas>` that shows `content`. `paint` returns whether the content is animating
/// and needs another frame.
pub(crate) fn canvas_for<T: 'static>(
    content: RwSignal<T, LocalStorage>,
    paint: impl Fn(&mut T, Size, &mut Scene) -> bool + Copy + 'static,
) -> NodeRef<Canvas> {
    let page = expect_context::<PageContext>();
    let node = NodeRef::<Canvas>::new();
    let surface = StoredValue::new_local(None::<Surface>);
    let is_frame_scheduled = StoredValue::new(false);
    let paint_frame = move || {
        is_frame_scheduled.set_value(false);
        surface.update_value(|surface| {
            let Some(surface) = surface else { return };
            let Some(size) = surface.fit_to_element() else { return };
            content.maybe_update(|content| {
                let mut is_animating = false;
                surface.paint(|scene| is_animating = paint(content, size, scene));
                is_animating
            });
        });
    };
    let repaint = move || {
        if is_frame_scheduled.try_update_value(|is_scheduled| std::mem::replace(is_scheduled, true))
            == Some(false)
        {
            request_animation_frame(paint_frame);
        }
    };
    node.on_load(move |canvas| {
        surface.set_value(Surface::new(canvas.clone()));
        observe::watch_size(&canvas, repaint);
    });
    Effect::new(move || {
        page.is_dark.track();
        surface.update_value(|surface| surface.iter_mut().for_each(Surface::load_theme_colours));
        repaint();
    });
    Effect::new(move || {
        content.track();
        repaint();
    });
    node
}

/// Describes what is under the pointer, or shows `hint` if there is nothing.
#[component]
pub(crate) fn Readout(
    #[prop(optional)] id: Option<&'static str>,
    parts: Memo<Vec<String>>,
    hint: &'static str,
) -> impl IntoView {
    view! {
        <p class="readout" id=id>
            {move || parts.with(Vec::is_empty).then(|| view! { <span class="soft">{hint}</span> })}
            {move || parts.get().into_iter().map(|part| view! { <span>{part}</span> }).collect_view()}
        </p>
    }
}
