//! A diagram on a canvas, with a line of text that describes what is under the pointer. The canvas is painted
//! at most once per animation frame, and only when its content, its size or the theme has changed.

use leptos::html::Canvas;
use leptos::prelude::*;

use crate::draw::geometry::Size;
use crate::draw::scene::Scene;
use crate::web::page::PageContext;
use crate::web::surface::{Surface, watch_size};

/// Paints the content at the given size. Returns whether it is animating and needs another frame.
type PaintFn<T> = fn(&mut T, Size, &mut Scene) -> bool;

/// A `Copy` handle to a canvas and its content.
pub(crate) struct CanvasHandle<T: 'static> {
    /// Pass this as the `<canvas>`'s `node_ref`.
    pub(crate) node: NodeRef<Canvas>,
    content: StoredValue<T, LocalStorage>,
    surface: StoredValue<Option<Surface>, LocalStorage>,
    is_frame_scheduled: StoredValue<bool>,
    paint: PaintFn<T>,
}

impl<T: 'static> Copy for CanvasHandle<T> {}

impl<T: 'static> Clone for CanvasHandle<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T: 'static> CanvasHandle<T> {
    pub(crate) fn new(content: T, paint: PaintFn<T>) -> Self {
        let page = expect_context::<PageContext>();
        let handle = Self {
            node: NodeRef::new(),
            content: StoredValue::new_local(content),
            surface: StoredValue::new_local(None),
            is_frame_scheduled: StoredValue::new(false),
            paint,
        };
        handle.node.on_load(move |canvas| {
            handle.surface.set_value(Surface::new(canvas.clone()));
            watch_size(&canvas, move || handle.repaint());
        });
        Effect::new(move || {
            page.is_dark.track();
            handle.surface.update_value(|surface| surface.iter_mut().for_each(Surface::load_theme_colours));
            handle.repaint();
        });
        handle
    }

    /// Reads or changes the content; `None` once the component is unmounted.
    pub(crate) fn with_content<R>(self, access: impl FnOnce(&mut T) -> R) -> Option<R> {
        self.content.try_update_value(access)
    }

    /// Schedules painting for the next animation frame.
    pub(crate) fn repaint(self) {
        let was_scheduled =
            self.is_frame_scheduled.try_update_value(|is_scheduled| std::mem::replace(is_scheduled, true));
        if was_scheduled == Some(false) {
            request_animation_frame(move || self.paint_frame());
        }
    }

    fn paint_frame(self) {
        self.is_frame_scheduled.set_value(false);
        let needs_frame = self.surface.try_update_value(|surface| {
            let surface = surface.as_mut()?;
            let size = surface.fit_to_element()?;
            let mut is_animating = false;
            self.with_content(|content| {
                surface.paint(|scene| is_animating = (self.paint)(content, size, scene))
            });
            Some(is_animating)
        });
        if needs_frame.flatten() == Some(true) {
            self.repaint();
        }
    }
}

/// Describes what is under the pointer, or shows `hint` if `text` is empty.
#[component]
pub(crate) fn HoverReadout(text: RwSignal<String>, hint: &'static str) -> impl IntoView {
    view! {
        <p class="readout">
            {move || match text.get() {
                text if text.is_empty() => view! { <span class="soft">{hint}</span> }.into_any(),
                text => view! { <span>{text}</span> }.into_any(),
            }}
        </p>
    }
}
