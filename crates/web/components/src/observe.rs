//! Follows the pointer and the size of a component's elements.

use std::cell::Cell;

use leptos::html::Canvas;
use leptos::prelude::*;
use ringside_browser::{browser, pointer};
use ringside_draw::pointer::{GestureHandler, PointerState, Zooming};
use wasm_bindgen::prelude::*;
use web_sys::ResizeObserver;

/// Sends all gestures on a view's canvas to `handler`.
pub fn attach_pointer(canvas: NodeRef<Canvas>, handler: impl GestureHandler + Copy + 'static) {
    canvas.on_load(move |canvas| {
        let state = Cell::new(PointerState::default());
        browser::listen(&canvas, &pointer::EVENTS, move |event| {
            state.set(pointer::dispatch(event, state.get(), &mut { handler }))
        });
        // A listener for the wheel delays scrolling.
        if handler.zooming() != Zooming::Never {
            browser::listen(&canvas, &["wheel"], move |event| {
                pointer::on_wheel(event.unchecked_ref(), handler)
            });
            browser::listen(&canvas, &["dblclick"], move |_| { handler }.reset_zoom());
        }
    });
}

/// Calls `on_resize` once at first and then whenever the element is resized, until the reactive owner is
/// cleaned up.
pub fn watch_size(element: &web_sys::Element, on_resize: impl FnMut() + 'static) {
    let on_resize = Closure::<dyn FnMut()>::new(on_resize);
    if let Ok(observer) = ResizeObserver::new(on_resize.as_ref().unchecked_ref()) {
        observer.observe(element);
        // The closure must live as long as its observer.
        let stored = StoredValue::new_local(Some((observer, on_resize)));
        on_cleanup(move || {
            if let Some(Some((observer, _))) = stored.try_update_value(Option::take) {
                observer.disconnect();
            }
        });
    }
}
