//! One row of the log panel.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_engine::base::time::Instant;
use ringside_simulator::run::log_store::{StoredLogLine, highlight};

use crate::simulator::inspector::level_class;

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
    selected_number: Memo<Option<u64>>,
    on_click: Callback<(u64, StoredLogLine)>,
) -> impl IntoView {
    let LogRowData { sequence_number, search_text, line } = row;
    let (at, pod, has_cause) = (line.at, line.pod, line.is_caused_by_messages());
    let is_future = Memo::new(move |_| now.get() < at);
    let class = format!("lab-log-row {}", level_class(line.level()));
    let segments = highlight(&line.message(), &search_text).into_iter().map(|(is_match, segment)| {
        if is_match { view! { <mark>{segment}</mark> }.into_any() } else { segment.into_any() }
    });
    let segments = segments.collect_view();
    view! {
        <div class=class class:to-come=move || is_future.get()
            class:present=move || current_line.get() == Some(sequence_number) role="option"
            id=format!("lab-line-{sequence_number}") data-testid="log-line"
            aria-selected=move || (selected_number.get() == Some(sequence_number)).to_string()
            on:click=move |_| on_click.run((sequence_number, line.clone()))>
            <span class="lab-log-at">{at.format_stopwatch(3)}</span>
            <span class="lab-log-pod">{move || node_names.with(|names| names.get(pod as usize).cloned())}</span>
            <span class="lab-log-text">{segments}</span>
            {has_cause.then(|| view! { <span class="lab-log-why">"Why?"</span> })}
        </div>
    }
}
