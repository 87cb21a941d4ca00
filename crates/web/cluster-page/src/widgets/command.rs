//! A command to copy, with boxes for the user's own names. A change in one box fills all commands.

use std::collections::{BTreeMap, BTreeSet};

use leptos::ev::{FocusEvent, KeyboardEvent};
use leptos::html::Span;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::page::PageContext;

use crate::session::ClusterSession;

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
    let own_names = expect_context::<ClusterSession>().own_names;
    let parts = split_at_names(command, guesses);

    let part_view = |part: &Part| match part {
        Part::Text(text) => text.clone().into_any(),
        Part::Name(name) => name_box(name.clone(), earlier.insert(name.key), own_names).into_any(),
    };
    let content = parts.iter().map(part_view).collect_view();

    let edited = Signal::derive(move || {
        let own_names = own_names.read();
        parts.iter().map(|part| part.text(&own_names)).collect::<String>()
    });

    view! {
        <pre tabindex="0" aria-label="Command">{content}</pre>
        <CopyButton text=edited />
    }
}

#[component]
fn CopyButton(#[prop(into)] text: Signal<String>) -> impl IntoView {
    let page = expect_context::<PageContext>();
    let copy = move |_| page.copy_to_clipboard(text.get_untracked(), "Select the text and copy it.");
    view! { <button type="button" data-testid="copy-command" on:click=copy>"Copy"</button> }
}

/// The command as its boxes show it.
pub(crate) fn with_own_names(
    command: &str,
    guesses: &[(&'static str, String)],
    own_names: &BTreeMap<String, String>,
) -> String {
    split_at_names(command, guesses).iter().map(|part| part.text(own_names)).collect()
}

enum Part {
    Text(String),
    Name(Name),
}

impl Part {
    fn text<'a>(&'a self, own_names: &'a BTreeMap<String, String>) -> &'a str {
        match self {
            Self::Text(text) => text,
            Self::Name(name) => name.text(own_names),
        }
    }
}

#[derive(Clone)]
struct Name {
    key: &'static str,
    guess: String,
}

impl Name {
    /// A guess may come from a cluster or a link, so it is trusted no more than what was typed.
    fn text<'a>(&'a self, own_names: &'a BTreeMap<String, String>) -> &'a str {
        let mut candidates = own_names.get(self.key).into_iter().chain([&self.guess]);
        candidates.find(|name| is_plain(name)).map_or(self.key, String::as_str)
    }
}

fn is_plain(name: &str) -> bool {
    !name.is_empty() && name.chars().all(is_plain_char)
}

/// Whether no shell gives it a meaning, within quotes or outside them.
fn is_plain_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "-_.:".contains(c)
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

fn name_box(name: Name, is_first: bool, own_names: RwSignal<BTreeMap<String, String>>) -> impl IntoView {
    let key = name.key;
    let node = NodeRef::<Span>::new();
    let current = Memo::new(move |_| name.text(&own_names.read()).to_owned());

    // Writing to the box that is being edited would move its caret.
    Effect::new(move || {
        let text = current.get();
        if let Some(field) = node.get()
            && browser::focused_element().is_none_or(|focused| !field.is_same_node(Some(&focused)))
        {
            field.set_text_content(Some(&text));
        }
    });

    let refuse_other_keys = move |event: web_sys::InputEvent| {
        if event.input_type() == "insertText"
            && event.data().is_some_and(|text| !text.contains(is_plain_char))
        {
            event.prevent_default();
        }
    };
    let refuse_enter = move |event: KeyboardEvent| {
        if event.key() == "Enter" {
            event.prevent_default();
        }
    };
    // A command can also be selected and copied by hand, so the box itself has to stay plain.
    let store = move |_| {
        let Some(field) = node.get_untracked() else { return };
        let typed = field.text_content().unwrap_or_default();
        let plain: String = typed.chars().filter(|c| is_plain_char(*c)).collect();
        if plain != typed {
            field.set_text_content(Some(&plain));
        }
        crate::own_names::remember(key, &plain);
        own_names.write().insert(key.to_owned(), plain);
    };
    let refill = move |event: FocusEvent| {
        let field: web_sys::Element = event_target(&event);
        if field.text_content().is_none_or(|text| text.is_empty()) {
            field.set_text_content(current.try_get_untracked().as_deref());
        }
    };

    view! {
        <span class="own-name" role="textbox" contenteditable="plaintext-only" autocapitalize="off" spellcheck="false"
            aria-label=format!("Your {}", key.to_lowercase().replace('_', " "))
            tabindex=if is_first { "0" } else { "-1" } node_ref=node prop:textContent=current.get_untracked()
            on:beforeinput=refuse_other_keys on:keydown=refuse_enter on:input=store on:blur=refill></span>
    }
}
