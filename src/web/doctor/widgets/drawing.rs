//! A picture on a canvas, with a line about what is under the pointer. It is painted at most once a frame, and only when something
//! has changed: its content, its size or the theme.

use leptos::html::Canvas;
use leptos::prelude::*;

use crate::draw::geometry::Size;
use crate::draw::scene::Scene;
use crate::web::page::Page;
use crate::web::surface::{Surface, watch_size};

/// Paints a content of this size. Returns whether it moves on by itself.
type Paint<T> = fn(&mut T, Size, &mut Scene) -> bool;

/// A handle to what a canvas shows.
pub(crate) struct Drawing<T: 'static> {
    /// Attach it to the canvas.
    pub(crate) node: NodeRef<Canvas>,
    content: StoredValue<T, LocalStorage>,
    surface: StoredValue<Option<Surface>, LocalStorage>,
    /// Whether a frame has been asked for.
    is_due: StoredValue<bool>,
    paint: Paint<T>,
}

impl<T: 'static> Copy for Drawing<T> {}

impl<T: 'static> Clone for Drawing<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T: 'static> Drawing<T> {
    pub(crate) fn new(content: T, paint: Paint<T>) -> Self {
        let page = expect_context::<Page>();
        let drawing = Self {
            node: NodeRef::new(),
            content: StoredValue::new_local(content),
            surface: StoredValue::new_local(None),
            is_due: StoredValue::new(false),
            paint,
        };
        drawing.node.on_load(move |canvas| {
            drawing.surface.set_value(Surface::new(canvas.clone()));
            watch_size(&canvas, move || drawing.repaint());
        });
        Effect::new(move || {
            page.dark.track();
            drawing.surface.update_value(|surface| surface.iter_mut().for_each(Surface::restyle));
            drawing.repaint();
        });
        drawing
    }

    /// Reads or changes what is shown; `None` if the reader has left.
    pub(crate) fn with<R>(self, ask: impl FnOnce(&mut T) -> R) -> Option<R> {
        self.content.try_update_value(ask)
    }

    /// Paints it in the next frame.
    pub(crate) fn repaint(self) {
        let was_due = self.is_due.try_update_value(|is_due| std::mem::replace(is_due, true));
        if was_due == Some(false) {
            request_animation_frame(move || self.frame());
        }
    }

    fn frame(self) {
        self.is_due.set_value(false);
        let moves = self.surface.try_update_value(|surface| {
            let surface = surface.as_mut()?;
            let size = surface.fit()?;
            let mut moves = false;
            self.with(|content| surface.paint(|scene| moves = (self.paint)(content, size, scene)));
            Some(moves)
        });
        if moves.flatten() == Some(true) {
            self.repaint();
        }
    }
}

/// What is under the pointer, otherwise a hint.
#[component]
pub(crate) fn Pointed(words: RwSignal<String>, hint: &'static str) -> impl IntoView {
    view! {
        <p class="readout">
            {move || match words.get() {
                words if words.is_empty() => view! { <span class="soft">{hint}</span> }.into_any(),
                words => view! { <span>{words}</span> }.into_any(),
            }}
        </p>
    }
}
