//! What all pages of the application share, and listening to the window.

use leptos::ev::{DragEvent, EventDescriptor};
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::browser;

#[derive(Clone, Copy)]
pub(super) struct Page {
    /// Whether it is embedded in another page.
    pub(super) embedded: bool,
    /// Announcements for screen readers.
    pub(super) said: RwSignal<String>,
    /// Whether the dark theme is on.
    pub(super) dark: RwSignal<bool>,
}

impl Page {
    pub(super) fn new() -> Self {
        Self {
            embedded: browser::is_embedded(),
            said: RwSignal::default(),
            dark: RwSignal::new(browser::is_dark()),
        }
    }

    /// Copies a text and announces it. `otherwise` says what to do if the browser refuses.
    pub(super) fn copy(self, text: String, otherwise: &'static str) {
        wasm_bindgen_futures::spawn_local(async move {
            let said = match browser::copy(text).await {
                true => "Copied".to_owned(),
                false => format!("The browser blocked copying. {otherwise}"),
            };
            // Screen readers would not announce the same text twice.
            self.said.set(String::new());
            request_animation_frame(move || self.said.set(said));
        });
    }
}

/// Listens to the window for as long as the owner lives.
pub(super) fn listen<E>(event: E, hear: impl Fn(E::EventType) + 'static)
where
    E: EventDescriptor + 'static,
    E::EventType: JsCast,
{
    let listener = window_event_listener(event, hear);
    on_cleanup(move || listener.remove());
}

/// Whether what is dragged are files.
pub(super) fn carries_files(event: &DragEvent) -> bool {
    event.data_transfer().is_some_and(|data| data.types().includes(&"Files".into(), 0))
}
