//! The context that all pages of the application share, and helpers for window events.

use leptos::ev::{DragEvent, EventDescriptor};
use leptos::prelude::*;
use ringside_browser::browser;
use wasm_bindgen::JsCast;

#[derive(Clone, Copy)]
pub struct PageContext {
    /// Whether the application is embedded in another page.
    pub is_embedded: bool,
    /// The latest status message, which screen readers announce.
    pub announcement: RwSignal<String>,
    /// Whether the dark theme is on.
    pub is_dark: RwSignal<bool>,
}

impl PageContext {
    #[allow(clippy::new_without_default, reason = "it reads the state of the browser")]
    pub fn new() -> Self {
        Self {
            is_embedded: browser::is_embedded(),
            announcement: RwSignal::default(),
            is_dark: RwSignal::new(browser::is_dark_theme()),
        }
    }

    /// Copies text to the clipboard, and announces the result. `fallback_hint` tells the user what to do if
    /// the browser blocks copying.
    pub fn copy_to_clipboard(self, text: String, fallback_hint: &'static str) {
        wasm_bindgen_futures::spawn_local(async move {
            let message = if browser::copy_to_clipboard(text).await {
                "Copied".to_owned()
            } else {
                format!("The browser blocked copying. {fallback_hint}")
            };
            // Clear the message first, because screen readers don't announce unchanged text.
            self.announcement.set(String::new());
            request_animation_frame(move || self.announcement.set(message));
        });
    }
}

/// Listens to a window event for the lifetime of the reactive owner.
pub fn listen_on_window<E>(event: E, handler: impl Fn(E::EventType) + 'static)
where
    E: EventDescriptor + 'static,
    E::EventType: JsCast,
{
    let listener = window_event_listener(event, handler);
    on_cleanup(move || listener.remove());
}

pub fn drag_has_files(event: &DragEvent) -> bool {
    event.data_transfer().is_some_and(|data| data.types().includes(&"Files".into(), 0))
}
