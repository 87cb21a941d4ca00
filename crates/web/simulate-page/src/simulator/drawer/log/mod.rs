//! The log panel, for all nodes or one. Only the lines near the visible ones are in the DOM.

mod details;
mod row;
mod scroller;

use std::time::Duration;

use details::LogLineDetails;
use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::base::logfmt::Level;
use ringside_engine::base::time::Instant;
use ringside_simulator::run::log_store::{LogFilter, LogView, StoredLogLine};
use row::{LogRow, LogRowData};
use scroller::LogScroller;

use crate::simulator::session::open_panels::StageTab;
use crate::simulator::session::{SimulatorSession, SimulatorState};

pub(crate) const LINES_ID: &str = "lab-log-lines";
/// Maximum number of lines for the clipboard.
const MAX_COPIED_LINES: usize = 20_000;
/// How long to wait after typing before searching.
const SEARCH_DEBOUNCE: Duration = Duration::from_millis(150);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum PodFilter {
    #[default]
    All,
    /// Lines of the selected node; all if none is selected.
    Selected,
    Pod(u32),
}

/// The log panel's filters and selected line. They are kept when the panel is closed.
#[derive(Clone, Copy, Default)]
pub(crate) struct LogPanelState {
    min_level: RwSignal<Option<Level>>,
    pod_filter: RwSignal<PodFilter>,
    search_text: RwSignal<String>,
    /// Whether the list scrolls to keep the line at the simulation's current time in view.
    auto_scroll: RwSignal<bool>,
    /// The selected line, with its sequence number.
    pub(crate) selected_line: RwSignal<Option<(u64, StoredLogLine)>>,
}

impl LogPanelState {
    pub(crate) fn new() -> Self {
        Self { auto_scroll: RwSignal::new(true), ..Self::default() }
    }

    /// Filters the log to the selected node's lines.
    pub(crate) fn show_selected_node(self) {
        self.pod_filter.set(PodFilter::Selected);
        self.auto_scroll.set(true);
    }
}

/// The line counts, and where the simulation's current time falls among the lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct LogExtent {
    matching_count: usize,
    total_count: usize,
    /// The number of old lines that were discarded because the log was full.
    dropped_count: u64,
    /// The index of the first matching row after the current time.
    next_row: usize,
    /// The sequence number of the last matching line at or before the current time.
    current_line: Option<u64>,
    now: Instant,
}

fn filtered_log<'a>(state: &'a mut SimulatorState, filter: &LogFilter) -> LogView<'a> {
    state.simulator.current_mut().record_mut().log.view(filter)
}

fn log_extent(state: &mut SimulatorState, filter: &LogFilter) -> LogExtent {
    let now = state.now();
    let log = &state.simulator.current().record().log;
    let (total_count, dropped_count) = (log.len(), log.evicted_count());
    let view = filtered_log(state, filter);
    let next_row = view.first_row_after(now);
    let current_line = next_row.checked_sub(1).and_then(|row| view.sequence_number(row));
    LogExtent { matching_count: view.len(), total_count, dropped_count, next_row, current_line, now }
}

#[component]
pub(crate) fn LogPanel(state: LogPanelState) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let LogPanelState { min_level, pod_filter, search_text, auto_scroll, selected_line } = state;
    let filter = Memo::new(move |_| {
        let pod = match pod_filter.get() {
            PodFilter::All => None,
            PodFilter::Selected => session.selection.get().pod_index(),
            PodFilter::Pod(pod) => Some(pod),
        };
        LogFilter { level: min_level.get(), pod, text: search_text.get() }
    });
    let extent = session.tick_memo(move |state| log_extent(state, &filter.get()));
    let matching_count = Memo::new(move |_| extent.with(|extent| extent.matching_count));
    let scroller = LogScroller::default();
    let list_ref = scroller.list_ref;
    let row_window = Memo::new(move |_| scroller.window(matching_count.get()));
    let rows = Memo::new(move |_| {
        let (row_window, filter) = (row_window.get(), filter.get());
        let rows = session.with_tracked(|state| {
            let view = filtered_log(state, &filter);
            row_window
                .filter_map(|row| {
                    let (sequence_number, line) = (view.sequence_number(row)?, view.line(row)?);
                    Some(LogRowData { sequence_number, search_text: filter.text.clone(), line: line.clone() })
                })
                .collect::<Vec<_>>()
        });
        rows.unwrap_or_default()
    });
    let node_names = session.node_names();
    Effect::new(move || {
        let extent = extent.get();
        if list_ref.get().is_some() && auto_scroll.get() {
            scroller.follow(extent);
        }
    });
    // The list opens at the current line, and returns there when playback starts.
    Effect::new(move |was_playing: Option<bool>| {
        let is_playing = session.is_playing.get();
        if was_playing.is_none_or(|was_playing| is_playing && !was_playing) {
            auto_scroll.set(true);
        }
        is_playing
    });
    let on_scroll = move |_| scroller.on_scroll(extent.get_untracked(), auto_scroll);
    let list = LogList { session, state, filter, extent, scroller };
    let now = Memo::new(move |_| extent.with(|extent| extent.now));
    let current_line = Memo::new(move |_| extent.with(|extent| extent.current_line));
    let selected_number =
        Memo::new(move |_| selected_line.with(|line| line.as_ref().map(|(number, _)| *number)));
    view! {
        <div class="lab-log" data-testid="log">
            <LogToolbar list node_names />
            <div class="lab-log-body">
                <div class="lab-log-lines mono" id=LINES_ID node_ref=list_ref tabindex="0"
                    role="listbox" aria-label="Log lines; press Enter to go to the selected one and its cause"
                    aria-activedescendant=move || selected_number.get().map(|number| format!("lab-line-{number}"))
                    on:scroll=on_scroll on:keydown=move |event| list.on_key_down(&event) data-testid="log-lines">
                    <For each=move || rows.get() key=LogRowData::key children=move |row| view! {
                        <LogRow row node_names now current_line selected_number
                            on_click=Callback::new(move |(sequence_number, line)| list.go_to_line(sequence_number, line)) />
                    } />
                </div>
                <Show when=move || matching_count.get() == 0>
                    <p class="note">{move || if extent.with(|extent| extent.total_count) == 0 {
                        "No log lines yet. A killed process logs nothing; the others do once they miss it."
                    } else {
                        "No line matches these filters so far. Most lines follow a fault, so try Kill."
                    }}</p>
                </Show>
                <LogLineDetails selected_line node_names />
            </div>
        </div>
    }
}

/// The list of lines, for handling its clicks and keys and for exporting it.
#[derive(Clone, Copy)]
struct LogList {
    session: SimulatorSession,
    state: LogPanelState,
    filter: Memo<LogFilter>,
    extent: Memo<LogExtent>,
    scroller: LogScroller,
}

impl LogList {
    fn select(self, sequence_number: u64, line: StoredLogLine) {
        self.state.auto_scroll.set(false);
        self.state.selected_line.set(Some((sequence_number, line)));
    }

    /// Selects a line, seeks to the time at which it was written, and shows the messages that led to it.
    fn go_to_line(self, sequence_number: u64, line: StoredLogLine) {
        let (at, has_cause) = (line.at, line.is_caused_by_messages());
        self.select(sequence_number, line);
        self.session.seek_and_pause(at);
        if has_cause {
            self.session.open_tab(StageTab::Messages);
        }
    }

    fn move_selection(self, offset: i64) {
        let selected = self.state.selected_line.get_untracked();
        let target = self.session.with(|state| {
            let view = filtered_log(state, &self.filter.get_untracked());
            let moved_row =
                selected.and_then(|(number, _)| view.row_of(number)).map(|row| row as i64 + offset);
            let current_row = self.extent.with_untracked(|extent| extent.next_row) as i64 - 1;
            let row = moved_row.unwrap_or(current_row).clamp(0, (view.len() as i64 - 1).max(0)) as usize;
            Some((row, view.sequence_number(row)?, view.line(row)?.clone()))
        });
        let Some(Some((row, sequence_number, line))) = target else { return };
        self.select(sequence_number, line);
        self.scroller.reveal(row, sequence_number);
    }

    /// The last `max_lines` matching lines as text. Unless the filter selects one pod, each line starts with its
    /// pod’s name.
    fn to_text(self, node_names: &[String], max_lines: usize) -> String {
        let filter = &self.filter.get_untracked();
        let lines = self.session.with(|state| {
            let view = filtered_log(state, filter);
            let lines = (view.len().saturating_sub(max_lines)..view.len()).filter_map(|row| view.line(row));
            let format = |line: &StoredLogLine| match (filter.pod, node_names.get(line.pod as usize)) {
                (None, Some(name)) => format!("{name} {}\n", line.text()),
                _ => line.text() + "\n",
            };
            lines.map(format).collect::<String>()
        });
        lines.unwrap_or_default()
    }

    fn on_key_down(self, event: &KeyboardEvent) {
        match event.key().as_str() {
            "ArrowDown" => self.move_selection(1),
            "ArrowUp" => self.move_selection(-1),
            "Enter" => {
                if let Some((sequence_number, line)) = self.state.selected_line.get_untracked() {
                    self.go_to_line(sequence_number, line);
                }
            }
            "End" => self.state.auto_scroll.set(true),
            "Home" => {
                self.state.auto_scroll.set(false);
                self.scroller.scroll_to_top();
            }
            "PageUp" | "PageDown" => {
                // Let the browser scroll the list, and keep the global shortcut from seeking.
                event.stop_propagation();
                return;
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }
}

/// The search and the choice of a pod, with the other filters and the export folded away.
#[component]
fn LogToolbar(list: LogList, node_names: Memo<Vec<String>>) -> impl IntoView {
    let LogList { session, state, filter, extent, .. } = list;
    let LogPanelState { min_level, pod_filter, search_text, auto_scroll, .. } = state;
    let on_level_change = move |event: leptos::ev::Event| {
        let name = event_target_value(&event);
        min_level
            .set([Level::Info, Level::Warn, Level::Error].into_iter().find(|level| level.name() == name));
        auto_scroll.set(true);
    };
    let on_node_change = move |event: leptos::ev::Event| {
        pod_filter.set(match &*event_target_value(&event) {
            "selected" => PodFilter::Selected,
            index => index.parse().map_or(PodFilter::All, PodFilter::Pod),
        });
        auto_scroll.set(true);
    };
    let mut search = debounce(SEARCH_DEBOUNCE, move |query: String| search_text.set(query));
    let export_text = move |max_lines| list.to_text(&node_names.get_untracked(), max_lines);
    let count_text = move || {
        let LogExtent { matching_count, total_count, dropped_count, .. } = extent.get();
        let dropped_note =
            if dropped_count > 0 { format!("; {dropped_count} older ones dropped") } else { String::new() };
        if filter.with(|filter| *filter == LogFilter::default()) {
            format!("{total_count} lines{dropped_note}")
        } else {
            format!("{matching_count} of {total_count} lines{dropped_note}")
        }
    };
    let copy = move |_| {
        session.copy_to_clipboard(export_text(MAX_COPIED_LINES), "Use Download to save the lines as a file.")
    };
    let download = move |_| browser::download("ringside.log", &export_text(usize::MAX), "text/plain");
    view! {
        <div class="lab-log-bar">
            <input type="search" data-testid="log-search" aria-label="Text in a line" placeholder="Search"
                prop:value=move || search_text.get() on:input=move |event| search(event_target_value(&event)) />
            <select data-testid="log-node" aria-label="Process" on:change=on_node_change prop:value=move || match pod_filter.get() {
                PodFilter::All => String::new(),
                PodFilter::Selected => "selected".into(),
                PodFilter::Pod(pod) => pod.to_string(),
            }>
                <option value="">"All processes"</option>
                <option value="selected">"The selected one"</option>
                {move || node_names.get().into_iter().zip(0_u32..).map(|(name, index)| view! {
                    <option value=index.to_string() selected=move || pod_filter.get() == PodFilter::Pod(index)>{name}</option>
                }).collect_view()}
            </select>
            <p class="note" role="status" data-testid="log-count">{count_text}</p>
            <details>
                <summary class="button quiet" data-testid="log-options">"Options"</summary>
                <div class="lab-log-options">
                    <select data-testid="log-level" aria-label="Level" on:change=on_level_change
                        prop:value=move || min_level.get().map_or("", Level::name)>
                        <option value="">"All levels"</option>
                        <option value="info">"Info and above"</option>
                        <option value="warn">"Warnings and errors"</option>
                        <option value="error">"Errors"</option>
                    </select>
                    <button type="button" data-testid="log-follow" on:click=move |_| auto_scroll.set(true)>"Go to the current line"</button>
                    <button type="button" data-testid="log-copy" on:click=copy>"Copy"</button>
                    <button type="button" data-testid="log-download" on:click=download>"Download"</button>
                </div>
            </details>
        </div>
    }
}
