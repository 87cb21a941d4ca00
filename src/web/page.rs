//! The context that all pages of the application share, and helpers for window events.

use leptos::ev::{DragEvent, EventDescriptor};
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::browser;

#[derive(Clone, Copy)]
pub(super) struct PageContext {
    /// Whether the application is embedded in another page.
    pub(super) is_embedded: bool,
    /// Announcements for screen readers.
    pub(super) announcement: RwSignal<String>,
    /// Whether the dark theme is on.
    pub(super) is_dark: RwSignal<bool>,
}

impl PageContext {
    pub(super) fn new() -> Self {
        Self {
            is_embedded: browser::is_embedded(),
            announcement: RwSignal::default(),
            is_dark: RwSignal::new(browser::is_dark()),
        }
    }

    /// Copies text and announces the result. `fallback_hint` says what to do if the browser refuses.
    pub(super) fn copy(self, text: String, fallback_hint: &'static str) {
        wasm_bindgen_futures::spawn_local(async move {
            let message = if browser::copy_to_clipboard(text).await {
                "Copied".to_owned()
            } else {
                format!("The browser blocked copying. {fallback_hint}")
            };
            // Screen readers would not announce the same text twice.
            self.announcement.set(String::new());
            request_animation_frame(move || self.announcement.set(message));
        });
    }
}

/// Listens to a window event for the lifetime of the reactive owner.
pub(super) fn listen<E>(event: E, handler: impl Fn(E::EventType) + 'static)
where
    E: EventDescriptor + 'static,
    E::EventType: JsCast,
{
    let listener = window_event_listener(event, handler);
    on_cleanup(move || listener.remove());
}

/// Whether the drag contains files.
pub(super) fn carries_files(event: &DragEvent) -> bool {
    event.data_transfer().is_some_and(|data| data.types().includes(&"Files".into(), 0))
}
