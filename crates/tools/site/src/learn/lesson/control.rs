//! The controls that an `explainer` block describes in full, in a line such as `slider: time | Time | 0..30 | s`.

use maud::{Markup, html};

#[derive(Debug)]
pub(super) struct Control {
    /// The setting that it changes.
    pub(super) name: String,
    kind: ControlKind,
}

#[derive(Debug)]
enum ControlKind {
    Slider {
        label: String,
        values: Vec<String>,
        unit: String,
    },
    /// One of a few values, each with its text.
    Choice {
        label: String,
        options: Vec<(String, String)>,
    },
    /// Each button sets a value, and plays the explainer's animation.
    Buttons(Vec<(String, String)>),
    /// A button that moves the setting's slider from its initial value to `end`.
    Play {
        end: String,
        text: String,
    },
}

impl Control {
    /// Parses the text after `slider:`, `choice:`, `buttons:` or `play:`.
    pub(super) fn parse(kind: &str, text: &str) -> Result<Self, String> {
        let parts: Vec<_> = text.split(" | ").collect();
        let parse_options = |options: &[&str]| {
            let parse = |option: &&str| match option.split_once(": ") {
                Some((value, text)) => (value.to_owned(), text.to_owned()),
                None => ((*option).to_owned(), (*option).to_owned()),
            };
            options.iter().map(parse).collect()
        };
        let kind = match (kind, &parts[1..]) {
            ("slider", [label, values, unit @ ..]) => ControlKind::Slider {
                label: (*label).to_owned(),
                values: parse_values(values)?,
                unit: unit.first().map_or_else(String::new, |unit| format!("\u{a0}{unit}")),
            },
            ("choice", [label, options @ ..]) => {
                ControlKind::Choice { label: (*label).to_owned(), options: parse_options(options) }
            }
            ("buttons", options @ [_, ..]) => ControlKind::Buttons(parse_options(options)),
            ("play", [end, text]) => ControlKind::Play { end: (*end).to_owned(), text: (*text).to_owned() },
            _ => return Err(format!("`{kind}: {text}` lacks parts; they are separated by ` | `")),
        };
        Ok(Self { name: parts[0].to_owned(), kind })
    }

    /// Renders the control at the setting's initial `value`.
    pub(super) fn to_html(&self, value: &str) -> Result<Markup, String> {
        let name = &self.name;
        Ok(match &self.kind {
            ControlKind::Slider { label, values, unit } => {
                let step = values.iter().position(|step| step == value);
                let step = step.ok_or(format!("the slider for `{name}` has no step {value:?}"))?;
                let text =
                    if value.parse::<f64>().is_ok() { format!("{value}{unit}") } else { value.to_owned() };
                html! {
                    label class="slider" {
                        span { (label) }
                        input type="range" name=(name) min="0" max=(values.len() - 1) value=(step)
                            aria-valuetext=(text) data-values=(values.join(" ")) data-unit=(unit);
                        b { (text) }
                    }
                }
            }
            ControlKind::Choice { label, options } => html! {
                div class="choice" role="radiogroup" aria-label=(label) {
                    span aria-hidden="true" { (label) }
                    @for (option, text) in options {
                        label { input type="radio" name=(name) value=(option) checked[option == value]; (text) }
                    }
                }
            },
            ControlKind::Buttons(options) => html! {
                div class="buttons" {
                    input type="hidden" name=(name) value=(value) data-initial=(value);
                    @for (option, text) in options { button type="button" class=[(option != value).then_some("primary")] value=(option) { (text) } }
                }
            },
            ControlKind::Play { end, text } => {
                html! { button type="button" class="primary" data-play=(name) value=(end) { (text) } }
            }
        })
    }
}

/// Parses a range such as `0..30` or `0..30 by 5`, which includes its end, or a list such as `1 2 4`.
fn parse_values(text: &str) -> Result<Vec<String>, String> {
    let Some((from, to)) = text.split_once("..") else {
        return Ok(text.split(' ').map(str::to_owned).collect());
    };
    let parse =
        |number: &str| number.parse::<u32>().map_err(|_| format!("{text:?} is not a range such as 0..30"));
    let (to, step) = to.split_once(" by ").unwrap_or((to, "1"));
    Ok((parse(from)?..=parse(to)?)
        .step_by(parse(step)?.max(1) as usize)
        .map(|value| value.to_string())
        .collect())
}
