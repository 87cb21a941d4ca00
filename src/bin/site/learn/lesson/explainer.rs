//! Renders an `explainer` block: a diagram of one idea, with the controls that belong to it.

use maud::{Markup, PreEscaped, html};
use ringside::base::query;
use ringside::figure::explainer::{Explanation, explain};
use serde_json::{Map, Value};

use crate::learn::source::split_key_value;

/// The width of a diagram on a desktop screen, in CSS pixels.
const WIDTH: f64 = 720.0;
/// The steps of the slider for tokens.
const TOKEN_COUNTS: [&str; 8] = ["1", "2", "4", "8", "16", "32", "64", "128"];

#[derive(Debug)]
pub(super) struct Explainer {
    /// The initial value of each setting.
    settings: Vec<(String, String)>,
    /// The settings that the reader can change.
    controls: Vec<String>,
    /// What the reader can do in the diagram itself.
    hint: Option<String>,
}

impl Explainer {
    /// Parses `key: value` lines. All but `controls` and `hint` are settings.
    pub(super) fn parse(lines: &[String]) -> Result<Self, String> {
        let mut explainer = Self { settings: Vec::new(), controls: Vec::new(), hint: None };
        for line in lines {
            match split_key_value(line)? {
                ("controls", names) => explainer.controls = names.split(", ").map(str::to_owned).collect(),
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
    pub(super) fn draw(&self, changes: &str, width: f64) -> Result<Explanation, String> {
        explain(&format!("{}&{changes}", self.query(|_| true)), width).map_err(|error| error.to_string())
    }

    /// The explainer’s answer after changes such as `{"ingesters": 4}`.
    pub(super) fn answer_after<'c>(
        &self,
        changes: impl Iterator<Item = &'c String>,
    ) -> Result<String, String> {
        let mut query =
            self.value_of("ingesters").map_or_else(|_| String::new(), |count| format!("from={count}"));
        for change in changes {
            let change: Map<String, Value> =
                serde_json::from_str(change).map_err(|error| error.to_string())?;
            change.iter().for_each(|(name, value)| query += &format!("&{name}={value}"));
        }
        Ok(self.draw(&query, WIDTH)?.answer)
    }

    pub(super) fn to_html(&self) -> Result<Markup, String> {
        let Explanation { svg, caption, has_failures, .. } = self.draw("", WIDTH)?;
        Ok(html! {
            figure class="explainer" data-settings=(self.query(|name| !self.controls.contains(name))) {
                div class="explainer-picture" { (PreEscaped(svg)) }
                figcaption class=[has_failures.then_some("bad")] aria-live="polite" { (caption) }
                form autocomplete="off" {
                    fieldset {
                        legend class="unseen" { "Change the figure" }
                        @for name in &self.controls { (self.control(name)?) }
                        @if let Some(hint) = &self.hint { p class="note" { (hint) } }
                    }
                    p class="error" role="alert" {}
                }
            }
        })
    }

    fn control(&self, name: &str) -> Result<Markup, String> {
        let slider = |label: &str, max: usize| {
            let value = self.value_of(name)?;
            Ok(
                html! { label class="slider" { span { (label) } input type="range" name=(name) min="1" max=(max) value=(value); b { (value) } } },
            )
        };
        match name {
            "streams" => slider("Streams", 60),
            "ingesters" => slider("Ingesters", 8),
            "copies" => slider("Copies", 5),
            "tokens" => self.token_slider(),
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

    fn token_slider(&self) -> Result<Markup, String> {
        let value = self.value_of("tokens")?;
        let step =
            TOKEN_COUNTS.iter().position(|count| *count == value).ok_or("`tokens` must be a power of 2")?;
        Ok(html! {
            label class="slider" {
                span { "Tokens each" }
                input type="range" name="tokens" min="0" max=(TOKEN_COUNTS.len() - 1) value=(step) aria-valuetext=(value)
                    data-values=(TOKEN_COUNTS.join(" "));
                b { (value) }
            }
        })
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
