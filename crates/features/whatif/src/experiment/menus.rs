//! The menus of events and settings. They show a block's lines as they were typed, so that a mistake loses nothing.
//! `public/scripts/try.js` turns them back into lines.

use maud::{Markup, html};
use ringside_change::experiment::incident::{Incident, Parameter};
use ringside_cluster::facts::ClusterFacts;
use ringside_cluster::facts::spelling::to_written_word;
use ringside_cluster::shape::ClusterShape;
use ringside_figure::block::FigureBlock;
use ringside_figure::block::described::to_shape;
use ringside_figure::block::experiment::{
    MAX_CHANGES, MAX_EVENTS, comparable_names, current_value, split_pairs,
};

use super::settings::{USUAL, label, list_choices, show_value, suggest};

/// `facts` is `None` if a cluster line is wrong.
pub(super) fn render_menus(block: &FigureBlock, facts: Option<&ClusterFacts>) -> Markup {
    let find_typed = |key: &str| if facts.is_some() { None } else { block.get(key) };
    let blank = ClusterFacts::BLANK;
    let facts = facts.unwrap_or(&blank);
    let shape = to_shape(facts);
    let [events, changes] = block.experiment_lines();
    let changes: Vec<_> = changes.iter().flat_map(|line| split_pairs(line)).collect();
    html! {
        div class="events" {
            span { "What if" }
            @if block.has_actions() && events.is_empty() {
                strong { "you take the block’s actions" }
            } @else {
                @for (index, line) in events.iter().enumerate() { (render_event(index, Some(line), shape)) }
                @if events.len() > 1 { button type="button" id="more-fields" aria-label="Show all fields" title="Show all fields" { "…" } }
                @if events.len() < MAX_EVENTS { (render_event(events.len(), None, shape)) }
            }
        }
        div class="changes" {
            span { "with" }
            @for (index, change) in changes.iter().enumerate() { (render_change(index, Some(change), find_typed(&change.0), facts, shape)) }
            @if changes.len() < MAX_CHANGES { (render_change(changes.len(), None, None, facts, shape)) }
        }
    }
}

/// Without a `line`, it is the menu that adds an event.
fn render_event(index: usize, line: Option<&String>, shape: ClusterShape) -> Markup {
    let pairs = line.map(|line| split_pairs(line)).unwrap_or_default();
    let name = pairs.first().map_or("", |(name, _)| name);
    let chosen = Incident::all(shape).into_iter().find(|incident| incident.name() == name);
    let mut offered: Vec<_> = Incident::offered(shape).collect();
    offered.extend(chosen.filter(|chosen| !offered.contains(chosen)));

    let field = |parameter: Parameter, usual: Option<u64>, [before, behind]: [&str; 2]| {
        let typed = pairs.iter().find(|(key, _)| key == parameter.name()).map(|(_, value)| value.clone());
        let usual = usual.map(|value| parameter.format(value));
        let unset = if parameter == Parameter::Every { "Ready" } else { "ever" };
        html! {
            label class=[(typed.is_none() && parameter != Parameter::After).then_some("usual")] {
                (before) " "
                input type="text" id={ "event-" (index) "-" (parameter.name()) } name=(parameter.name()) size="4" autocomplete="off"
                    aria-label=[(parameter == Parameter::Pods).then_some("Number of pods")]
                    value=[typed.or(usual.clone())] data-usual=[&usual] placeholder=[usual.is_none().then_some(unset)];
                " " (behind)
            }
        }
    };
    html! {
        span class={ "event" @if line.is_none() && index > 0 { " add" } } {
            @if let Some(incident) = chosen.filter(|_| index > 0) { (field(Parameter::After, Some(incident.after_secs), ["and", "later"])) }
            select id={ "event-" (index) } aria-label=(if line.is_some() { "Event" } else { "Add an event" }) {
                option value="" selected[line.is_none()] {
                    @if line.is_some() { "Remove this event" } @else if index > 0 { "+" } @else { "choose an event" }
                }
                @if line.is_some() && chosen.is_none() { option value=(name) selected { (name) } }
                @for incident in offered { option value=(incident.name()) selected[incident.name() == name] { (incident.describe_kind(shape)) } }
            }
            @for (parameter, usual) in chosen.map(Incident::parameters).unwrap_or_default() {
                @let words = match parameter {
                    Parameter::Pods => ["×", ""],
                    Parameter::Every => ["next pod after", ""],
                    Parameter::To => ["to", "pods"],
                    Parameter::For | Parameter::After => ["for", ""],
                };
                (field(parameter, usual, words))
            }
        }
    }
}

/// Without a `change`, it is the menu that adds one.
fn render_change(
    index: usize,
    change: Option<&(String, String)>,
    typed_today: Option<String>,
    facts: &ClusterFacts,
    shape: ClusterShape,
) -> Markup {
    let (name, value) = change.map_or((String::new(), ""), |(key, value)| (key.replace('-', "_"), value));
    let option = |setting: &str| {
        let current = current_value(facts, shape, setting);
        html! {
            option value=(setting.replace('_', "-")) data-suggested=(suggest(setting, &current, shape)) selected[setting == name] {
                (label(setting, shape))
                @if setting != name && !current.is_empty() { " (now " (show_value(&current)) ")" }
            }
        }
    };
    let mut others: Vec<_> = comparable_names().filter(|setting| !USUAL.contains(setting)).collect();
    others.sort_unstable();

    let current = typed_today.unwrap_or_else(|| current_value(facts, shape, &name));
    let choices = list_choices(&name, &current);
    let word = to_written_word(&name, value).unwrap_or(value);
    let (id, value_label) =
        (format!("change-{index}-value"), format!("New value of {}", label(&name, shape)));
    html! {
        span class={ "change" @if change.is_none() && index > 0 { " add" } } {
            select id={ "change-" (index) } aria-label=(if change.is_some() { "Setting" } else { "Add a setting" }) {
                option value="" selected[change.is_none()] {
                    @if change.is_some() { "Remove this setting" } @else if index > 0 { "+" } @else { "choose a setting" }
                }
                @if change.is_some() && comparable_names().all(|setting| setting != name) { option value=(name) selected { (name) } }
                @for setting in USUAL { (option(setting)) }
                optgroup label="Other settings" { @for setting in others { (option(setting)) } }
            }
            @if change.is_some() {
                @if choices.len() > 2 && !current.is_empty() {
                    span { (show_value(&current)) " →" }
                } @else if choices.is_empty() && !current.is_empty() {
                    input type="text" id={ "change-" (index) "-today" } name="today" value=(current) size="4" autocomplete="off"
                        aria-label={ "Today’s value of " (label(&name, shape)) };
                    span { "→" }
                }
                @if choices.contains(&word) {
                    select id=(id) name="value" aria-label=(value_label) {
                        @for choice in choices { option value=(choice) selected[*choice == word] { (show_value(choice)) } }
                    }
                } @else {
                    input type="text" id=(id) name="value" aria-label=(value_label) value=(value) size="5" autocomplete="off";
                }
            }
        }
    }
}
