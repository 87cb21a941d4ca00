//! The text field that lies over the stream’s painted labels, and is invisible until it has the focus.

use wasm_bindgen::JsCast;
use web_sys::{Document, HtmlElement, HtmlInputElement};

use super::dom::{append_element, create_element, place_over, set_pixels};
use crate::figure::Figure as FigureModel;
use crate::loki::Labels;
use crate::simulator::view::traced_stream::parse_typed_labels;

pub(super) struct LabelEditor {
    pub(super) container: HtmlElement,
    pub(super) input: HtmlInputElement,
    error: HtmlElement,
    canvas: HtmlElement,
    /// While the reader edits: the labels and the position that Escape restores.
    original: Option<(Labels, Option<u32>)>,
}

impl LabelEditor {
    pub(super) fn new(document: &Document, canvas: &HtmlElement) -> Option<Self> {
        let container: HtmlElement = create_element(document, "div", "figure-stream")?.dyn_into().ok()?;
        container.set_hidden(true);
        let input: HtmlInputElement = append_element(&container, "input", "figure-labels")?;
        for (name, value) in [
            ("type", "text"),
            ("aria-label", "Stream labels"),
            ("aria-describedby", "labels-error"),
            ("title", "Type other labels. The up and down arrows move the stream."),
            ("autocomplete", "off"),
            ("autocapitalize", "off"),
            ("spellcheck", "false"),
            ("enterkeyhint", "done"),
        ] {
            let _ = input.set_attribute(name, value);
        }
        let error: HtmlElement = append_element(&container, "p", "figure-labels-error")?;
        error.set_id("labels-error");
        let _ = error.set_attribute("aria-live", "polite");
        Some(Self { container, input, error, canvas: canvas.clone(), original: None })
    }

    pub(super) fn is_editing(&self) -> bool {
        self.original.is_some()
    }

    /// Follows the painted labels. While the reader edits, the field stays put although they move.
    pub(super) fn update(&self, model: &FigureModel) {
        if self.is_editing() {
            return;
        }
        let label_box = model.stream_label_box();
        self.container.set_hidden(label_box.is_none());
        if let Some(label_box) = label_box {
            place_over(&self.container, &self.canvas, label_box.from);
            set_pixels(&self.container, "--width", label_box.width());
            set_pixels(&self.container, "--height", label_box.height());
            self.show_stream(model);
        }
    }

    /// A bare position has no labels, so the field is empty and only suggests the last ones.
    fn show_stream(&self, model: &FigureModel) {
        let labels = model.stream_labels().to_string();
        let text = if model.stream_position().is_some() { "" } else { &labels };
        if self.input.value() != text {
            self.input.set_value(text);
            self.input.set_placeholder(&labels);
        }
    }

    fn set_error(&self, message: Option<&str>) {
        self.error.set_text_content(message);
        let _ = self.input.set_attribute("aria-invalid", if message.is_some() { "true" } else { "false" });
    }

    pub(super) fn begin(&mut self, model: &FigureModel) {
        self.original = Some((model.stream_labels().clone(), model.stream_position()));
        let _ = self.input.focus();
        self.input.select();
    }

    /// Ends the edit. The last valid text stays traced.
    pub(super) fn end(&mut self) {
        self.original = None;
        self.set_error(None);
    }

    /// Traces the text if it is valid. Half-typed labels are no error yet.
    pub(super) fn on_input(&self, model: &mut FigureModel) {
        self.set_error(None);
        if let Ok(labels) = parse_typed_labels(&self.input.value()) {
            model.trace_stream(labels);
            model.start_walk();
        }
    }

    /// Returns whether the key was handled.
    pub(super) fn handle_key(&mut self, key: &str, model: &mut FigureModel) -> bool {
        match key {
            "ArrowUp" | "ArrowDown" => {
                model.step_stream(if key == "ArrowDown" { 1 } else { -1 });
                self.set_error(None);
                self.show_stream(model);
            }
            "Enter" => {
                let text = self.input.value();
                let is_position = text.is_empty() && model.stream_position().is_some();
                match parse_typed_labels(&text) {
                    Err(error) if !is_position => self.set_error(Some(&error.to_string())),
                    _ => self.leave(),
                }
            }
            "Escape" => {
                if let Some((labels, position)) = self.original.take() {
                    model.trace_stream(labels);
                    position.into_iter().for_each(|key| model.move_stream(key));
                }
                self.leave();
            }
            _ => return false,
        }
        true
    }

    fn leave(&mut self) {
        self.end();
        let _ = self.canvas.focus();
    }
}
