//! The fields of the settings card, which all questions of What if share.

use maud::{Markup, PreEscaped, html};
use ringside_engine::base::text::capitalize;
use ringside_whatif::{AllowedValues, Parameter, SuggestedValue};

/// They come first on every page, in this order.
pub(crate) const CLUSTER_SETTINGS: [&str; 5] =
    ["ingesters", "zones", "replication_factor", "volumes", "flush_on_shutdown"];
/// A larger number is typed, because steps of one would lead nowhere.
const MAX_STEPPED: usize = 100;

pub(crate) fn more_button() -> Markup {
    html! { button type="button" class="line" id="more" aria-expanded="false" { "More" } }
}

/// A fact in the strip, whose editor lies over the page. `content` is HTML.
pub(crate) fn fact(label: &str, id: &str, content: &str, editor: &Markup) -> Markup {
    html! {
        details class="fact" name="fact" { summary { span { (label) } span id=(id) { (PreEscaped(content)) } } div { (editor) } }
    }
}

pub(crate) fn field(parameter: &Parameter, value: &str) -> Markup {
    let Parameter { name, offered, .. } = *parameter;
    // Loki's own names keep their case.
    let label =
        if parameter.label.contains('_') { parameter.label.into() } else { capitalize(parameter.label) };
    let control = match parameter.choice {
        AllowedValues::Number(min, max) if offered.is_empty() || matches!(name, "ingesters" | "nodes") => {
            html! {
                div class="choices" {
                    @if max <= MAX_STEPPED { button type="button" value="-1" aria-label={ (label) ": one fewer" } { "−" } }
                    input type="number" name=(name) value=(value) min=(min) max=(max) required aria-label=(label);
                    @if max <= MAX_STEPPED { button type="button" value="1" aria-label={ (label) ": one more" } { "+" } }
                }
            }
        }
        AllowedValues::Number(min, max) => html! {
            div class="choices" role="radiogroup" aria-label=(label) data-min=(min) data-max=(max) {
                (radio_buttons(name, offered, value))
            }
        },
        AllowedValues::OneOf(choices) => html! {
            @let choices = if offered.is_empty() { choices } else { offered };
            div class="choices" role="radiogroup" aria-label=(label) { (radio_buttons(name, choices, value)) }
        },
        AllowedValues::Text { offers } => text_field(name, &label, &offers(), value),
    };
    html! { div class="setting" { span { (label) } (control) } }
}

fn radio_buttons(name: &str, choices: &[&str], value: &str) -> Markup {
    let label_of = |choice: &str| match choice {
        "0" if name.ends_with("zones") => "None".to_owned(),
        "one-in-each-zone" => "All at once".into(),
        "one-at-a-time" => "Pod after pod".into(),
        "grafana" => "Grafana’s".into(),
        "ready" => "When ready".into(),
        "etcd" | "memberlist" => choice.into(),
        _ => capitalize(&choice.replace(['_', '-'], " ")),
    };
    html! {
        @for &choice in choices {
            label { input type="radio" name=(name) value=(choice) checked[choice == value]; span { (label_of(choice)) } }
        }
    }
}

/// A drop-down list if there are suggestions.
fn text_field(name: &str, label: &str, suggestions: &[SuggestedValue], value: &str) -> Markup {
    html! {
        @if suggestions.is_empty() {
            input type="text" name=(name) value=(value) aria-label=(label) spellcheck="false"
                placeholder=[(name == "per_day").then_some("such as 5 TB")];
        } @else {
            select name=(name) aria-label=(label) {
                @for SuggestedValue { value: suggested, words, values } in suggestions {
                    option value=(suggested) data-values=(values) selected[suggested == value] { (words) }
                }
            }
        }
    }
}
