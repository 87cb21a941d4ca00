//! A command to copy, with boxes for the user's own names. A change in one box fills all commands.

use std::collections::BTreeSet;

use leptos::html::Span;
use leptos::prelude::*;
use ringside_components::page::PageContext;

use crate::own_names;

/// A command and its Copy button. Each whole word that is a key of `guesses` becomes a box that starts with the guess.
pub(crate) fn command_view(command: &str, guesses: &[(&'static str, String)]) -> impl IntoView + use<> {
    later_command_view(command, guesses, &mut BTreeSet::new())
}

/// Tab only stops at the first box for each name. `earlier` has the names of the boxes so far.
pub(crate) fn later_command_view(
    command: &str,
    guesses: &[(&'static str, String)],
    earlier: &mut BTreeSet<&'static str>,
) -> impl IntoView + use<> {
    let page = expect_context::<PageContext>();
    let parts = split_at_names(command, guesses);

    let part_view = |part: &Part| match part {
        Part::Text(text) => text.clone().into_any(),
        Part::Name(name) => name_box(name.clone(), earlier.insert(name.key)).into_any(),
    };
    let content = parts.iter().map(part_view).collect_view();
    let copy = move |_| {
        page.copy_to_clipboard(parts.iter().map(Part::text).collect(), "Select the text and copy it.")
    };

    view! {
        <pre tabindex="0" aria-label="Command">{content}</pre>
        <button type="button" data-testid="copy-command" on:click=copy>"Copy"</button>
    }
}

/// The command as its boxes show it.
pub(crate) fn with_own_names(command: &str, guesses: &[(&'static str, String)]) -> String {
    split_at_names(command, guesses).iter().map(Part::text).collect()
}

enum Part {
    Text(String),
    Name(Name),
}

impl Part {
    fn text(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            Self::Name(Name { key, guess }) => own_names::name_for(key, guess),
        }
    }
}

#[derive(Clone)]
struct Name {
    key: &'static str,
    guess: String,
}

fn split_at_names(command: &str, guesses: &[(&'static str, String)]) -> Vec<Part> {
    let is_boundary = |c: char| !c.is_alphanumeric() && c != '_';
    let mut parts = Vec::new();
    let mut text = String::new();

    for piece in command.split_inclusive(is_boundary) {
        let (word, boundary) = piece.split_at(piece.trim_end_matches(is_boundary).len());
        match guesses.iter().find(|(key, _)| *key == word) {
            Some((key, guess)) => {
                parts.push(Part::Text(std::mem::take(&mut text)));
                parts.push(Part::Name(Name { key, guess: guess.clone() }));
            }
            None => text.push_str(word),
        }
        text.push_str(boundary);
    }
    parts.push(Part::Text(text));

    // Leptos draws an empty text as a space.
    parts.retain(|part| !matches!(part, Part::Text(text) if text.is_empty()));
    parts
}

fn name_box(Name { key, guess }: Name, is_first: bool) -> impl IntoView {
    let node = NodeRef::<Span>::new();
    let text = own_names::name_for(key, &guess);
    Effect::new(move || {
        if let Some(field) = node.get() {
            let label = format!("Your {}", key.to_lowercase().replace('_', " "));
            own_names::make_editable(&field, &label, &own_names::safe_guess(key, &guess));
        }
    });

    view! {
        <span class="own-name" data-name=key tabindex=if is_first { "0" } else { "-1" } node_ref=node prop:textContent=text></span>
    }
}
