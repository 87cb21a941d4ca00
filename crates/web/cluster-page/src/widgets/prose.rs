//! Renders sentences with inline code, commands to copy, and lists with a "Show more" button.

use leptos::prelude::*;
use ringside_engine::base::markdown::{TextSpan, parse_spans};
use ringside_finding::prose::{Passage, split_into_passages};

use super::command::command_view;

/// Renders a sentence, with text between backticks as code.
pub(crate) fn render_text(text: &str) -> impl IntoView + use<> {
    let render_span = |render_piece: TextSpan<'_>| match render_piece {
        TextSpan::Words(plain) => view! { <span>{plain.to_owned()}</span> }.into_any(),
        TextSpan::Code(code) => view! { <code>{code.to_owned()}</code> }.into_any(),
    };
    parse_spans(text).into_iter().map(render_span).collect_view()
}

/// Renders a text after a short heading, with a Copy button for each command in it. `None` if the text is
/// empty.
pub(crate) fn labelled_text(heading: &'static str, text: &str) -> Option<impl IntoView + use<>> {
    let render_passage = |(index, Passage { words: sentence, command }): (usize, Passage<'_>)| {
        let heading = (index == 0).then(|| view! { <strong>{heading}": "</strong> });
        let has_text = heading.is_some() || !sentence.is_empty();
        view! {
            {has_text.then(|| view! { <p class="told">{heading}{render_text(&sentence)}</p> })}
            {command.map(|command| view! { <CommandBlock command=command.to_owned() /> })}
        }
    };
    (!text.is_empty())
        .then(|| split_into_passages(text).into_iter().enumerate().map(render_passage).collect_view())
}

/// Renders an `https://` URL as a link, and anything else as text.
pub(crate) fn external_link(link: &str) -> impl IntoView + use<> {
    let label = link.trim_start_matches("https://").to_owned();
    if link.starts_with("https://") {
        view! { <a href=link.to_owned() rel="noopener noreferrer" target="_blank">{label}</a> }.into_any()
    } else {
        view! { <span>{label}</span> }.into_any()
    }
}

/// A command with a button that copies it.
#[component]
pub(crate) fn CommandBlock(
    command: String,
    #[prop(optional)] guesses: Vec<(&'static str, String)>,
) -> impl IntoView {
    view! { <div class="command">{command_view(&command, &guesses)}</div> }
}

/// A list that initially shows `initial_count` items. Each click on "Show more" adds ten times that number.
pub(crate) fn expandable_list<T, V>(
    items: Vec<T>,
    initial_count: usize,
    noun: &'static str,
    render_row: impl Fn(&T) -> V + Send + Sync + 'static,
) -> impl IntoView
where
    T: Send + Sync + 'static,
    V: IntoView + 'static,
{
    let visible_count = RwSignal::new(initial_count);
    let item_count = items.len();
    let render_row = StoredValue::new(move |index: usize| render_row(&items[index]));
    view! {
        <For each=move || 0..visible_count.get().min(item_count) key=|index| *index
            children=move |index| render_row.with_value(|render_row| render_row(index)) />
        {move || (visible_count.get() < item_count).then(|| {
            let remaining = item_count - visible_count.get();
            view! {
                <li class="more"><button type="button" class="chip" data-testid="more"
                    on:click=move |_| visible_count.update(|visible| *visible += initial_count * 10)>
                    {format!("Show {} more {noun}", remaining.min(initial_count * 10))}
                    {(remaining > initial_count * 10).then(|| format!(" of {remaining}"))}
                </button></li>
            }
        })}
    }
}
