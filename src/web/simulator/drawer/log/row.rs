//! One row of the log panel.

use std::sync::Arc;

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::simulator::run::log_store::{StoredLogLine, highlight};
use crate::web::simulator::inspector::level_class;

/// A visible log line, with the search text to highlight in it.
#[derive(Debug, Clone)]
pub(super) struct LogRowData {
    pub(super) sequence_number: u64,
    pub(super) search_text: String,
    pub(super) line: StoredLogLine,
}

impl LogRowData {
    /// The row's key in the list. It includes the line's memory address, because sequence numbers are reused
    /// when a run diverges.
    pub(super) fn key(&self) -> (u64, usize, String) {
        (self.sequence_number, Arc::as_ptr(&self.line.line) as usize, self.search_text.clone())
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
    node_names: Memo<Vec<String>>,
    now: Memo<Instant>,
    /// The sequence number of the last line at or before the current time.
    current_line: Memo<Option<u64>>,
    /// Whether the log is filtered to one pod, in which case the pod's name is left out.
    is_single_pod: Memo<bool>,
    selected_line: RwSignal<Option<(u64, StoredLogLine)>>,
    on_click: Callback<(u64, StoredLogLine)>,
) -> impl IntoView {
    let LogRowData { sequence_number, search_text, line } = row;
    let (at, pod) = (line.at, line.pod);
    let is_future = Memo::new(move |_| now.get() < at);
    let is_current = Memo::new(move |_| current_line.get() == Some(sequence_number));
    let is_selected = Memo::new(move |_| {
        selected_line.with(|selected| {
            selected.as_ref().is_some_and(|(selected_number, _)| *selected_number == sequence_number)
        })
    });
    let pod_label = move || {
        (!is_single_pod.get()).then(|| {
            let name =
                node_names.with(|node_names| node_names.get(pod as usize).cloned()).unwrap_or_default();
            view! { <span class="lab-log-pod">{name}</span> }
        })
    };
    let colour_class = level_class(line.level());
    let segments = highlight(&line.message(), &search_text);
    view! {
            <div class=format!("lab-log-row {colour_class}") class:to-come=move || is_future.get()
                class:present=move || is_current.get() role="option"
                id=format!("lab-line-{sequence_number}") aria-selected=move || is_selected.get().to_string() data-testid="log-line"
                on:click=move |_| on_click.run((sequence_number, line.clone()))>
                <span class="lab-log-at">{at.format_stopwatch(3)}</span>
                {pod_label}
                <span>
                    {segments.into_iter().map(|(is_match, segment)| if is_match {
    view! { <mark>{segment}</mark> }.into_any()
    } else {
    segment.into_any()
    }).collect_view()}
                </span>
            </div>
        }
}
