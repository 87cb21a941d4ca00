//! Sentences with code in them, commands to copy, and lists that show more on request.

use leptos::prelude::*;

use crate::doctor::finding::prose::{Passage, Piece, links, passages, pieces};
use crate::web::page::Page;

/// A sentence in which text between backticks is code.
pub(crate) fn prose(text: &str) -> impl IntoView + use<> {
    let piece = |piece: Piece<'_>| match piece {
        Piece::Words(words) => view! { <span>{words.to_owned()}</span> }.into_any(),
        Piece::Code(code) => view! { <code>{code.to_owned()}</code> }.into_any(),
    };
    pieces(text).into_iter().map(piece).collect_view()
}

/// A text with a short heading, and its commands for copying. Nothing if it is empty.
pub(crate) fn told(heading: &'static str, text: &str) -> Option<impl IntoView + use<>> {
    let part = |(place, Passage { words, command }): (usize, Passage<'_>)| {
        let heading = (place == 0).then(|| view! { <strong>{heading}": "</strong> });
        let has_words = heading.is_some() || !words.is_empty();
        view! {
            {has_words.then(|| view! { <p class="told">{heading}{prose(&words)}</p> })}
            {command.map(|command| view! { <Command command=command.to_owned() /> })}
        }
    };
    (!text.is_empty()).then(|| passages(text).into_iter().enumerate().map(part).collect_view())
}

/// Sources: links, and places in source code.
pub(crate) fn sources(source: &str) -> impl IntoView + use<> {
    let part = |part: Piece<'_>| match part {
        Piece::Code(link) => view! { <li>{outside(link)}</li> }.into_any(),
        Piece::Words(place) => view! { <li class="soft">{place.to_owned()}</li> }.into_any(),
    };
    view! { <ul class="doctor-links">{links(source).into_iter().map(part).collect_view()}</ul> }
}

/// An external link. Text that is not a link stays text.
pub(crate) fn outside(link: &str) -> impl IntoView + use<> {
    let shown = link.trim_start_matches("https://").to_owned();
    match link.starts_with("https://") {
        true => {
            view! { <a href=link.to_owned() rel="noopener noreferrer" target="_blank">{shown}</a> }.into_any()
        }
        false => view! { <span>{shown}</span> }.into_any(),
    }
}

/// A command with a button that copies it.
#[component]
pub(crate) fn Command(command: String) -> impl IntoView {
    view! {
        <div class="command">
            <pre tabindex="0" aria-label="Command">{command.clone()}</pre>
            <CopyButton text=command />
        </div>
    }
}

#[component]
pub(crate) fn CopyButton(text: String) -> impl IntoView {
    let page = expect_context::<Page>();
    let copy = move |_| page.copy(text.clone(), "Select the text and copy it.");
    view! { <button type="button" data-testid="copy-command" on:click=copy>"Copy"</button> }
}

/// A list that shows more on request.
pub(crate) fn cut<T, V>(
    all: Vec<T>,
    step: usize,
    what: &'static str,
    row: impl Fn(&T) -> V + Send + Sync + 'static,
) -> impl IntoView
where
    T: Send + Sync + 'static,
    V: IntoView + 'static,
{
    let shown = RwSignal::new(step);
    let count = all.len();
    let rows = StoredValue::new(all);
    let row = StoredValue::new(row);
    view! {
        <For each=move || 0..shown.get().min(count) key=|place| *place children=move |place| {
            rows.with_value(|rows| row.with_value(|row| row(&rows[place])))
        } />
        {move || (shown.get() < count).then(|| {
            let rest = count - shown.get();
            view! {
                <li class="more"><button type="button" class="chip" data-testid="more"
                    on:click=move |_| shown.update(|shown| *shown += step * 10)>
                    {format!("Show {} more {what}", rest.min(step * 10))}{(rest > step * 10).then(|| format!(" of {rest}"))}
                </button></li>
            }
        })}
    }
}
