//! The text field that lies over a stream’s painted labels, and is invisible until it has the focus.

use std::cell::RefCell;

use ringside_draw::ring::Rect;
use ringside_simulator::view::traced_stream::parse_typed_labels;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, HtmlInputElement, KeyboardEvent};

use super::browser;

/// The events of the field that [`LabelEditor::dispatch`] needs.
pub const EVENTS: [&str; 5] = ["mousedown", "focus", "blur", "input", "keydown"];

/// The stream whose labels are edited.
pub trait EditedStream {
    /// Where its labels were last painted.
    fn label_box(&self) -> Option<Rect>;
    /// Its last labels, and the bare position that it has been moved to since.
    fn selection(&self) -> (String, Option<u32>);
    fn trace(&mut self, labels: String, position: Option<u32>);
    /// Moves it clockwise by this many slices.
    fn step(&mut self, step: isize);
}

pub struct LabelEditor {
    container: HtmlElement,
    pub input: HtmlInputElement,
    message: Element,
    /// What `message` says while there is no error.
    hint: String,
    canvas: HtmlElement,
    /// While the user edits: the selection that Escape restores.
    original: RefCell<Option<(String, Option<u32>)>>,
}

impl LabelEditor {
    /// `container` lies beside the canvas, and holds an input and then a paragraph with an ID.
    pub fn new(container: HtmlElement) -> Option<Self> {
        let input: HtmlInputElement = container.first_element_child()?.unchecked_into();
        let message = container.last_element_child()?;
        let message_id = message.id();
        let attributes = [
            ("type", "text"),
            ("aria-label", "Stream labels"),
            ("aria-describedby", message_id.as_str()),
            ("title", "Type other labels. The up and down arrows move the stream."),
            ("autocomplete", "off"),
            ("autocapitalize", "off"),
            ("spellcheck", "false"),
            ("enterkeyhint", "done"),
        ];
        browser::set_attributes(&input, &attributes);
        browser::set_attributes(&message, &[("aria-live", "polite")]);
        let canvas = container.parent_element()?.query_selector("canvas").ok()??.unchecked_into();
        let hint = message.text_content().unwrap_or_default();
        Some(Self { container, input, message, hint, canvas, original: RefCell::default() })
    }

    /// Follows the painted labels. While the user edits, the field stays put although they move.
    pub fn update(&self, stream: &impl EditedStream) {
        if self.original.borrow().is_some() {
            return;
        }
        let label_box = stream.label_box();
        self.container.set_hidden(label_box.is_none());
        if let Some(label_box) = label_box {
            browser::place_over(&self.container, &self.canvas, label_box.from);
            browser::set_pixels(&self.container, "--width", label_box.width());
            browser::set_pixels(&self.container, "--height", label_box.height());
            self.show_labels(stream);
        }
    }

    pub fn dispatch(&self, event: &Event, stream: &mut impl EditedStream) {
        match event.type_().as_str() {
            "mousedown" | "focus" if self.original.borrow().is_none() => {
                // The browser would put the caret where the press is, and so undo the selection.
                event.prevent_default();
                self.original.replace(Some(stream.selection()));
                let _ = self.input.focus();
                self.input.select();
            }
            "blur" => self.end(stream),
            // Half-typed labels are no error yet.
            "input" => {
                self.set_error(None);
                if let Ok(labels) = parse_typed_labels(&self.input.value()) {
                    stream.trace(labels.to_string(), None);
                }
            }
            _ => {
                if let Some(event) = event.dyn_ref::<KeyboardEvent>().filter(|event| !event.is_composing()) {
                    self.on_key(event, stream);
                }
            }
        }
    }

    fn on_key(&self, event: &KeyboardEvent, stream: &mut impl EditedStream) {
        match event.key().as_str() {
            key @ ("ArrowUp" | "ArrowDown") => {
                stream.step(if key == "ArrowDown" { 1 } else { -1 });
                self.set_error(None);
                self.show_labels(stream);
            }
            "Enter" => {
                let is_position = self.input.value().is_empty() && stream.selection().1.is_some();
                match parse_typed_labels(&self.input.value()) {
                    Err(error) if !is_position => {
                        self.set_error(Some(&format!("{error}. Labels look like {{app=\"api\"}}.")));
                    }
                    _ => self.leave(stream),
                }
            }
            "Escape" => {
                if let Some((labels, position)) = self.original.take() {
                    stream.trace(labels, position);
                }
                self.leave(stream);
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    /// A bare position has no labels, so the field is empty and only suggests the last ones.
    fn show_labels(&self, stream: &impl EditedStream) {
        let (labels, position) = stream.selection();
        let text = if position.is_some() { "" } else { &labels };
        if self.input.value() != text {
            self.input.set_value(text);
            self.input.set_placeholder(&labels);
        }
    }

    fn set_error(&self, error: Option<&str>) {
        self.message.set_text_content(Some(error.unwrap_or(&self.hint)));
        let _ = self.message.class_list().toggle_with_force("error", error.is_some());
        let _ = self.input.set_attribute("aria-invalid", if error.is_some() { "true" } else { "false" });
    }

    /// The last valid text stays traced.
    fn end(&self, stream: &impl EditedStream) {
        self.original.replace(None);
        self.set_error(None);
        self.update(stream);
    }

    fn leave(&self, stream: &impl EditedStream) {
        let _ = self.canvas.focus();
        self.end(stream);
    }
}
