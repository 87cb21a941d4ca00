//! What `public/scripts/ringside.js` calls, in both WASM modules of `<ringside-figure>`.

#![allow(unreachable_pub, reason = "what the script calls must be public")]

use ringside_browser::figure;
use ringside_browser::figure::setup::{apply_actions, draw_for_print, read_figure, start_figure};
use ringside_engine::loki::Labels;
use ringside_figure::block::log::LogBlock;
use ringside_figure::block::meanings::Meanings;
use ringside_figure::block::quiz::Quiz;
use ringside_figure::block::{BlockError, BlockKind, FigureBlock};
use ringside_figure::views::find_view;
use serde_json::json;
use wasm_bindgen::prelude::*;
use web_sys::{HtmlElement, Node};

pub(crate) fn main() {
    // After a panic, this event makes ringside.js tell the user that the figures have stopped.
    ringside_browser::stopped::install_panic_hook("ringside-figures-stopped");
}

/// The style sheet for the shadow roots of all figures.
#[wasm_bindgen]
pub fn stylesheet() -> String {
    figure::stylesheet()
}

/// The attributes that a block of this kind stands for, as a JSON list of pairs.
#[wasm_bindgen(js_name = readBlock)]
pub fn read_block(kind: &str, text: &str) -> Result<String, JsError> {
    let block = parse_block(kind, text)?;
    let mut attributes = block.attributes();
    let kind = match block.kind() {
        BlockKind::Plain => None,
        BlockKind::Described => Some("cluster"),
        BlockKind::Story => Some("story"),
        BlockKind::Table => Some("table"),
        BlockKind::Experiment => Some("experiment"),
    };
    attributes.extend(kind.map(|kind| ("data-kind".to_owned(), kind.to_owned())));
    Ok(json!(attributes).to_string())
}

fn parse_block(kind: &str, text: &str) -> Result<FigureBlock, BlockError> {
    if kind == "ringside-log" { Ok(LogBlock::parse(text)?.figure) } else { FigureBlock::parse(text) }
}

/// The figure in one `<ringside-figure>` element.
#[wasm_bindgen]
pub struct Figure(figure::Figure);

#[wasm_bindgen]
impl Figure {
    /// Creates and starts the figure; see [`start_figure`].
    #[wasm_bindgen(constructor)]
    pub fn new(
        host: HtmlElement,
        root: &Node,
        file: Option<String>,
        loaded: Option<String>,
        site: &str,
        kind: Option<String>,
        block: Option<String>,
    ) -> Result<Self, JsError> {
        let view = match host.get_attribute("view") {
            Some(name) if crate::HAS_VIEWS => find_view(&name),
            _ => Ok(None),
        };
        let block = kind.zip(block).map(|(kind, text)| parse_block(&kind, &text)).transpose()?;
        let described = match &block {
            Some(block) if crate::HAS_VIEWS && block.kind() == BlockKind::Described => {
                Some(block.resolve_with(&|name| host.get_attribute(name), None)?.0)
            }
            _ => None,
        };
        start_figure(host, root, [file, loaded], site, view, block, described).map(Self)
    }

    /// Renders the element's caption, hint and goal.
    pub fn label(&self) {
        self.0.update_labels();
    }

    /// Updates the theme. `is_on_dark` is whether the host page has a dark background.
    pub fn restyle(&self, is_on_dark: bool) {
        self.0.restyle(is_on_dark);
    }

    /// Updates the colours from CSS. The callback `read` returns the value of an element's CSS property, as
    /// #rrggbb.
    pub fn recolour(&self, read: &js_sys::Function) {
        self.0.recolour(read);
    }

    /// Starts playback if `plays` is true, and pauses it otherwise.
    pub fn play(&self, plays: bool) {
        self.0.set_playing(plays);
    }

    pub fn seek(&self, seconds: f64) {
        self.0.seek(seconds);
    }

    /// Applies actions, given in words or as JSON. Returns the second at which their last wait ends.
    pub fn apply(&self, actions: &str) -> Result<f64, JsError> {
        Ok(apply_actions(&self.0, actions)?)
    }

    /// A `ringside-predict` block about this figure, as JSON.
    pub fn quiz(&self, text: &str) -> Result<String, JsError> {
        let quiz = Quiz::parse(text)?;
        read_figure(&self.0, |figure| quiz.check(figure))?;
        Ok(quiz.to_json().to_string())
    }

    /// Whether an answer makes a choice of a quiz right.
    #[expect(clippy::unused_self, reason = "the script only has the figure")]
    pub fn holds(&self, claim: &str, answer: &str) -> bool {
        ringside_figure::claim::holds(claim, answer)
    }

    /// The lines that a `ringside-log` block asks for, as a JSON list of seconds, texts and meanings.
    pub fn log(&self, text: &str, messages: &str) -> Result<String, JsError> {
        let lines = read_figure(&self.0, |figure| LogBlock::parse(text)?.select(figure))?;
        let meanings = Meanings::parse(messages);
        let lines = lines.iter().map(|(at, text)| json!([at.as_secs_f64(), text, meanings.of(text)]));
        Ok(lines.collect::<serde_json::Value>().to_string())
    }

    pub fn print(&self) {
        draw_for_print(&self.0);
    }

    /// Runs until a stop condition such as `push-fails` is met, then calls `done`.
    pub fn until(&self, until: &str, done: js_sys::Function) -> Result<(), JsError> {
        self.0.run_until(until.parse()?, done);
        Ok(())
    }

    /// The simulated time, in seconds since the start.
    pub fn now(&self) -> f64 {
        self.0.now()
    }

    /// Sets the playback speed.
    pub fn speed(&self, speed: &str) {
        self.0.set_speed(speed);
    }

    /// Traces a stream to its ingesters. `labels` is a label string in Loki's format: `{app="blog"}`.
    pub fn trace(&self, labels: &str) -> Result<(), JsError> {
        self.0.trace_stream(Labels::parse(labels)?);
        Ok(())
    }

    /// Evaluates a probe such as `owns ingester-1`. Returns `None` if the pod doesn't exist.
    pub fn ask(&self, question: &str) -> Result<Option<String>, JsError> {
        Ok(self.0.evaluate(&question.parse()?))
    }

    /// The state of the figure, as JSON.
    pub fn snapshot(&self) -> String {
        self.0.snapshot().to_string()
    }
}
