//! Renders an `explainer` block: a diagram of one idea, with the controls that belong to it.

use maud::{Markup, PreEscaped, html};
use ringside_engine::base::query;
use ringside_essays::explainer::Explanation;
use ringside_essays::explainer::drawing::Drawing;
use ringside_essays::explainer::ideas::{draw_simulated, draw_static, is_simulated};
use serde_json::{Map, Value};

use super::control::Control;
use crate::learn::source::split_key_value;

/// The width of a diagram on a desktop screen, in CSS pixels.
const WIDTH: f64 = 720.0;
const WIDE_WIDTH: f64 = 1_040.0;

#[derive(Debug, Default)]
pub(in crate::learn) struct Explainer {
    /// The initial value of each setting.
    settings: Vec<(String, String)>,
    /// The settings that the reader can change.
    controls: Vec<String>,
    /// More of them, which the block describes in full.
    described_controls: Vec<Control>,
    /// The name in its Embed link, for a figure that has moved here from the section that it was named after.
    name: Option<String>,
    /// The slider that moves by itself at first sight, from its start to its initial value.
    sweep: Option<String>,
    /// Whether the diagram is wider than the text.
    is_wide: bool,
    /// Whether it is only a picture, without a caption or controls.
    is_still: bool,
    /// What the reader can do in the diagram itself.
    hint: Option<String>,
    /// The settings after the reader has acted, as a query string. They are for readers without scripts.
    outcome: String,
}

impl Explainer {
    /// Parses `key: value` lines. Those that don't describe controls or the layout are settings.
    pub(in crate::learn) fn parse(lines: &[String]) -> Result<Self, String> {
        let mut explainer = Self::default();
        for line in lines {
            match split_key_value(line)? {
                ("controls", names) => explainer.controls = names.split(", ").map(str::to_owned).collect(),
                (kind @ ("slider" | "choice" | "buttons" | "play"), text) => {
                    explainer.described_controls.push(Control::parse(kind, text)?);
                }
                ("embed-name", name) => explainer.name = Some(name.to_owned()),
                ("sweep", name) => explainer.sweep = Some(name.to_owned()),
                ("outcome", settings) => explainer.outcome = settings.to_owned(),
                ("wide", _) => explainer.is_wide = true,
                ("still", _) => explainer.is_still = true,
                ("hint", text) => explainer.hint = Some(text.to_owned()),
                (name, value) => explainer.settings.push((name.to_owned(), value.to_owned())),
            }
        }
        Ok(explainer)
    }

    fn value_of(&self, name: &str) -> Result<&str, String> {
        let setting = self.settings.iter().find(|(key, _)| key == name);
        setting
            .map(|(_, value)| value.as_str())
            .ok_or_else(|| format!("the explainer needs a line `{name}: …`"))
    }

    fn query(&self, is_included: impl Fn(&String) -> bool) -> String {
        let settings = self.settings.iter().filter(|(name, _)| is_included(name));
        query::encode(settings.map(|(name, value)| (name.as_str(), value.as_str())))
    }

    /// Draws the explainer with further settings, given as a query string.
    pub(super) fn draw(&self, changes: &str, width: f64) -> Result<Drawing, String> {
        let query = format!("{}&{changes}", self.query(|_| true));
        let draw = if is_simulated(&query) { draw_simulated } else { draw_static };
        draw(&query, width).map_err(|error| error.to_string())
    }

    /// The explainer’s answer after changes such as `{"ingesters": 4}`.
    pub(super) fn answer_after(&self, change: &str) -> Result<String, String> {
        let mut query =
            self.value_of("ingesters").map_or_else(|_| String::new(), |count| format!("from={count}"));
        if !change.is_empty() {
            let change: Map<String, Value> =
                serde_json::from_str(change).map_err(|error| error.to_string())?;
            for (name, value) in change {
                query +=
                    &format!("&{name}={}", value.as_str().map_or_else(|| value.to_string(), str::to_owned));
            }
        }
        Ok(self.draw(&query, WIDTH)?.explanation.answer)
    }

    pub(in crate::learn) fn to_html(&self) -> Result<Markup, String> {
        let width = if self.is_wide { WIDE_WIDTH } else { WIDTH };
        let drawing = self.draw("", width)?;
        let Explanation { svg, caption, has_failures, .. } = drawing.explanation;
        if self.is_still {
            return Ok(PreEscaped(svg));
        }
        let is_fixed = |name: &String| {
            !self.controls.contains(name)
                && self.described_controls.iter().all(|control| control.name != *name)
        };
        let fixed_settings = self.query(is_fixed);
        Ok(html! {
            figure .explainer .wide[self.is_wide] data-settings=(fixed_settings) data-simulated[is_simulated(&fixed_settings)]
                data-name=[&self.name] data-sweep=[&self.sweep] {
                div class="explainer-picture" { (PreEscaped(svg)) }
                figcaption class=[has_failures.then_some("bad")] aria-live="polite" { (caption) }
                @if !self.outcome.is_empty() {
                    @let outcome = self.draw(&self.outcome, width)?.explanation;
                    noscript {
                        div class="explainer-picture" { (PreEscaped(outcome.svg)) }
                        p class="note" { (outcome.caption) }
                    }
                }
                form autocomplete="off" {
                    fieldset class="controls" {
                        legend class="unseen" { "Change the figure" }
                        @if !drawing.buttons.is_empty() { div class="story-buttons" { (PreEscaped(drawing.buttons)) } }
                        @for name in &self.controls { (self.control(name)?) }
                        @for control in &self.described_controls {
                            (control.to_html(self.value_of(&control.name).unwrap_or_default())?)
                        }
                        @if let Some(hint) = &self.hint { p class="note" { (hint) } }
                    }
                    div class="log-lines" { (PreEscaped(drawing.log_lines)) }
                    p class="error" role="alert" {}
                }
            }
        })
    }

    fn control(&self, name: &str) -> Result<Markup, String> {
        let slider =
            |text: &str| Control::parse("slider", &format!("{name} | {text}"))?.to_html(self.value_of(name)?);
        match name {
            "streams" => slider("Streams | 1..60"),
            "ingesters" => slider("Ingesters | 1..8"),
            "copies" => slider("Copies | 1..5"),
            "tokens" => slider("Tokens each | 1 2 4 8 16 32 64 128"),
            "position" => Ok(html! {
                label class="slider" {
                    span { "Position" }
                    input type="range" name=(name) min="0" max=(u32::MAX) step=(1 << 24) value=(self.value_of(name)?);
                }
            }),
            "labels" => Ok(html! {
                label class="text" {
                    span { "Your labels" }
                    input type="text" class="mono" name=(name) spellcheck="false" autocapitalize="off" value=(self.value_of(name)?);
                }
            }),
            "seed" => Ok(html! {
                input type="hidden" name=(name) value=(self.value_of(name)?);
                button type="button" value="reseed" { "Pick new tokens" }
            }),
            "zone_awareness" => {
                Ok(html! { label class="check" { input type="checkbox" name=(name); "Zone awareness" } })
            }
            "dead" => self.kill_switches(),
            _ => Err(format!("there is no control `{name}`")),
        }
    }

    fn kill_switches(&self) -> Result<Markup, String> {
        let count: usize = self.value_of("ingesters")?.parse().map_err(|_| "`ingesters` is a number")?;
        let is_dead = |index: usize| self.settings.contains(&("dead".to_owned(), index.to_string()));
        Ok(html! {
            div class="switches" role="group" aria-label="Dead ingesters" {
                span { "Dead" }
                @for index in 0..count {
                    label { input type="checkbox" name="dead" value=(index) checked[is_dead(index)]; span class="unseen" { "ingester-" } (index) }
                }
            }
        })
    }
}
