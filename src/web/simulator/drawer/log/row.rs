use std::sync::Arc;

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::simulator::run::log_store::{Line, marked};
use crate::web::simulator::inspector::tone_of;

/// A visible line with highlighted search words.
#[derive(Debug, Clone)]
pub(super) struct Row {
    pub(super) number: u64,
    pub(super) text: String,
    pub(super) line: Line,
}

impl Row {
    /// When a run continues differently, numbers are reused for other lines.
    pub(super) fn key(&self) -> (u64, usize, String) {
        (self.number, Arc::as_ptr(&self.line.line) as usize, self.text.clone())
    }
}

impl PartialEq for Row {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

#[component]
pub(super) fn LogRow(
    row: Row,
    names: Memo<Vec<String>>,
    now: Memo<Instant>,
    present: Memo<Option<u64>>,
    is_single: Memo<bool>,
    chosen: RwSignal<Option<(u64, Line)>>,
    on_click: Callback<(u64, Line)>,
) -> impl IntoView {
    let Row { number, text, line } = row;
    let (at, pod) = (line.at, line.pod);
    let is_to_come = Memo::new(move |_| now.get() < at);
    let is_present = Memo::new(move |_| present.get() == Some(number));
    let is_chosen =
        Memo::new(move |_| chosen.with(|chosen| chosen.as_ref().is_some_and(|(one, _)| *one == number)));
    let name = move || {
        (!is_single.get()).then(|| {
            let name = names.with(|names| names.get(pod as usize).cloned()).unwrap_or_default();
            view! { <span class="lab-log-pod">{name}</span> }
        })
    };
    let tone = tone_of(line.level());
    let pieces = marked(&line.message(), &text);
    view! {
        <div class=format!("lab-log-row {tone}") class:to-come=move || is_to_come.get() class:present=move || is_present.get() role="option"
            id=format!("lab-line-{number}") aria-selected=move || is_chosen.get().to_string() data-testid="log-line"
            on:click=move |_| on_click.run((number, line.clone()))>
            <span class="lab-log-at">{at.on_watch(3)}</span>
            {name}
            <span>
                {pieces.into_iter().map(|(is_found, piece)| match is_found {
                    true => view! { <mark>{piece}</mark> }.into_any(),
                    false => piece.into_any(),
                }).collect_view()}
            </span>
        </div>
    }
}
