//! One row of the log panel.

use std::sync::Arc;

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::simulator::run::log_store::{StoredLogLine, highlight};
use crate::web::simulator::inspector::level_class;

/// A visible log line, with the search text to highlight in it.
#[derive(Debug, Clone)]
pub(super) struct LogRowData {
    pub(super) number: u64,
    pub(super) search_text: String,
    pub(super) line: StoredLogLine,
}

impl LogRowData {
    /// The row's key in the list. It includes the line's address, because sequence numbers are reused when a
    /// run diverges.
    pub(super) fn key(&self) -> (u64, usize, String) {
        (self.number, Arc::as_ptr(&self.line.line) as usize, self.search_text.clone())
    }
}

impl PartialEq for LogRowData {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

#[component]
pub(super) fn LogRow(
    row: LogRowData,
    names: Memo<Vec<String>>,
    now: Memo<Instant>,
    /// The sequence number of the last line at or before the current time.
    present: Memo<Option<u64>>,
    /// Whether the log is filtered to one pod, in which case the pod's name is left out.
    is_single: Memo<bool>,
    selected_line: RwSignal<Option<(u64, StoredLogLine)>>,
    on_click: Callback<(u64, StoredLogLine)>,
) -> impl IntoView {
    let LogRowData { number, search_text, line } = row;
    let (at, pod) = (line.at, line.pod);
    let is_future = Memo::new(move |_| now.get() < at);
    let is_current = Memo::new(move |_| present.get() == Some(number));
    let is_selected = Memo::new(move |_| {
        selected_line
            .with(|selected| selected.as_ref().is_some_and(|(selected_number, _)| *selected_number == number))
    });
    let name = move || {
        (!is_single.get()).then(|| {
            let name = names.with(|names| names.get(pod as usize).cloned()).unwrap_or_default();
            view! { <span class="lab-log-pod">{name}</span> }
        })
    };
    let tone = level_class(line.level());
    let pieces = highlight(&line.message(), &search_text);
    view! {
            <div class=format!("lab-log-row {tone}") class:to-come=move || is_future.get()
                class:present=move || is_current.get() role="option"
                id=format!("lab-line-{number}") aria-selected=move || is_selected.get().to_string() data-testid="log-line"
                on:click=move |_| on_click.run((number, line.clone()))>
                <span class="lab-log-at">{at.format_stopwatch(3)}</span>
                {name}
                <span>
                    {pieces.into_iter().map(|(is_match, piece)| if is_match {
    view! { <mark>{piece}</mark> }.into_any()
    } else {
    piece.into_any()
    }).collect_view()}
                </span>
            </div>
        }
}
