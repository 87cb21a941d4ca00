//! Handles files and text that are dropped or pasted anywhere on the page.

use leptos::ev;
use leptos::prelude::*;
use ringside_cluster::access::address;
use ringside_components::page::{drag_has_files, listen_on_window};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::field::{self, FIELD_ID};
use super::new_ring::NEW_RING_ATTRIBUTE;
use super::table::open_folder;
use crate::session::ClusterSession;
use crate::widgets::menu::{self, SOURCE_MENU_ID};

/// The class of a field that only stands for a paste into the page.
pub(crate) const OUTPUT_CLASS: &str = "step-output";
/// Such a field on the page about an address that the browser blocks.
pub(crate) const RING_OUTPUT_ID: &str = "ring-output";

/// Accepts dropped files for the lifetime of the reactive owner. `is_dragging` is true while files are
/// dragged over the page.
pub(crate) fn accept_drops(session: ClusterSession, is_dragging: RwSignal<bool>) {
    listen_on_window(ev::dragover, move |event| {
        if drag_has_files(&event) {
            event.prevent_default();
            is_dragging.set(true);
        }
    });
    listen_on_window(ev::dragleave, move |event| {
        // When the pointer leaves the window, there is no related element.
        if event.related_target().is_none() {
            is_dragging.set(false);
        }
    });
    listen_on_window(ev::drop, move |event| {
        is_dragging.set(false);
        if drag_has_files(&event) {
            event.prevent_default();
            let Some(dropped) = event.data_transfer() else { return };
            if let Some(opening) = open_folder(&dropped) {
                session.report_refusal(opening);
            } else if let Some(files) = dropped.files() {
                session.add_files(&files);
            }
        }
    });
}

/// Accepts text pasted anywhere on the page, except into another text field.
pub(crate) fn accept_pastes(session: ClusterSession) {
    listen_on_window(ev::paste, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<HtmlElement>().ok());
        let is_main_field = target.as_ref().is_some_and(|target| target.id() == FIELD_ID);
        let is_other_field = !is_main_field && target.as_ref().is_some_and(keeps_pasted_text);
        let main_field_has_text =
            is_main_field && field::element().is_some_and(|field| !field.value().is_empty());
        let Some(data) = event.clipboard_data().filter(|_| !is_other_field && !main_field_has_text) else {
            return;
        };
        if let Some(files) = data.files().filter(|files| files.length() > 0) {
            event.prevent_default();
            session.add_files(&files);
            return;
        }
        let text = data.get_data("text/plain").unwrap_or_default();
        if text.trim().is_empty() || is_main_field && address::looks_like_address(&text) {
            return;
        }
        // Only addresses go into the field; other text may be long enough to freeze it.
        event.prevent_default();
        match field::element().filter(|_| address::looks_like_address(&text)) {
            Some(field) => {
                field.set_value(text.trim());
                menu::set_open(SOURCE_MENU_ID, true);
            }
            None if target.is_some_and(|it| it.has_attribute(NEW_RING_ATTRIBUTE)) => {
                session.add_new_ring(&text)
            }
            None => session.add_text(&text),
        }
    });
}

fn keeps_pasted_text(target: &HtmlElement) -> bool {
    let is_field = target.is_content_editable() || matches!(&*target.tag_name(), "INPUT" | "TEXTAREA");
    is_field && target.class_name() != OUTPUT_CLASS && target.id() != RING_OUTPUT_ID
}
