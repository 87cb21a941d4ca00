//! The log of all nodes or of one. Only visible lines are in the document.

mod details;
mod row;

use std::time::Duration;

use details::About;
use leptos::ev::KeyboardEvent;
use leptos::html::Div;
use leptos::prelude::*;
use row::{LogRow, Row};

use crate::base::logfmt::Level;
use crate::base::time::Instant;
use crate::draw::table::Window;
use crate::simulator::run::log_store::{Filter, Line, View};
use crate::web::browser;
use crate::web::simulator::session::{LabSession, LabState};

/// Height of a line in the style sheet, for mouse and touch.
const LINE_HEIGHT: f64 = 26.0;
const TOUCH_LINE_HEIGHT: f64 = 40.0;
/// Maximum number of lines for the clipboard.
const MOST_COPIED: usize = 20_000;
/// How long to wait after typing before searching.
const REST: Duration = Duration::from_millis(150);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Whose {
    All,
    /// Lines of the selected node; all if none is selected.
    Selected,
    Pod(u32),
}

/// Search and position. Kept when the panel is closed.
#[derive(Clone, Copy)]
pub(crate) struct LogState {
    level: RwSignal<Option<Level>>,
    whose: RwSignal<Whose>,
    text: RwSignal<String>,
    /// Whether the present line stays in the middle.
    follows: RwSignal<bool>,
    /// The selected line, with its number.
    chosen: RwSignal<Option<(u64, Line)>>,
}

impl LogState {
    pub(crate) fn new() -> Self {
        Self {
            level: RwSignal::new(None),
            whose: RwSignal::new(Whose::All),
            text: RwSignal::default(),
            follows: RwSignal::new(true),
            chosen: RwSignal::new(None),
        }
    }

    /// From now on only the selected node's lines.
    pub(crate) fn show_selected(self) {
        self.whose.set(Whose::Selected);
        self.follows.set(true);
    }
}

/// Number of lines, and the position of the present among them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Extent {
    shown: usize,
    all: usize,
    dropped: u64,
    /// The first row that is still to come.
    next: usize,
    /// The number of the row before it.
    present: Option<u64>,
    now: Instant,
}

fn view<'a>(state: &'a mut LabState, filter: &Filter) -> View<'a> {
    state.lab.current_mut().record_mut().log.view(filter)
}

#[component]
pub(crate) fn LogPanel(state: LogState) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let LogState { level, whose, text, follows, chosen } = state;
    let filter = Memo::new(move |_| {
        let pod = match whose.get() {
            Whose::All => None,
            Whose::Selected => session.selection.get().node(),
            Whose::Pod(pod) => Some(pod),
        };
        Filter { level: level.get(), pod, text: text.get() }
    });
    let extent = Memo::new(move |_| {
        let filter = filter.get();
        let extent = session.read(|state| {
            let now = state.now();
            let log = &state.lab.current().record().log;
            let (all, dropped) = (log.len(), log.dropped());
            let view = view(state, &filter);
            let next = view.index_at(now);
            let present = next.checked_sub(1).and_then(|row| view.number(row));
            Extent { shown: view.len(), all, dropped, next, present, now }
        });
        extent.unwrap_or_default()
    });
    let shown = Memo::new(move |_| extent.with(|extent| extent.shown));
    let height = if browser::matches_media("(pointer: coarse)") { TOUCH_LINE_HEIGHT } else { LINE_HEIGHT };
    let node = NodeRef::<Div>::new();
    let position = RwSignal::new((0.0, 480.0));
    let window = Memo::new(move |_| {
        let (top, seen) = position.get();
        Window::at(shown.get(), top, seen, height)
    });
    let rows = Memo::new(move |_| {
        let (window, filter) = (window.get(), filter.get());
        let rows = session.read(|state| {
            let view = view(state, &filter);
            Vec::from_iter((window.first..window.end).filter_map(|row| {
                let (number, line) = (view.number(row)?, view.line(row)?);
                Some(Row { number, text: filter.text.clone(), line: line.clone() })
            }))
        });
        rows.unwrap_or_default()
    });
    let names = session.names();
    // Last scroll position and content height.
    let known = StoredValue::new((0_i32, 0_i32));
    let scroll = move |row: f64| {
        request_animation_frame(move || {
            let Some(node) = node.try_get_untracked().flatten() else { return };
            node.set_scroll_top((row * height) as i32);
            known.set_value((node.scroll_top(), node.scroll_height()));
            position.set((f64::from(node.scroll_top()), f64::from(node.client_height())));
        });
    };
    let visible = move || node.get_untracked().map_or(1.0, |node| f64::from(node.client_height()) / height);
    // The first row shown when the present one is in the middle. Below the last line there is room for that.
    let top_row = move |extent: Extent| (extent.next as f64 - (visible() + 1.0) / 2.0).max(0.0);
    Effect::new(move || {
        let extent = extent.get();
        if node.get().is_some() && follows.get() {
            scroll(top_row(extent));
        }
    });
    let scrolled = move |_| {
        let Some(node) = node.get_untracked() else { return };
        let (top, all) = (node.scroll_top(), node.scroll_height());
        let (last_top, last_all) = known.get_value();
        known.set_value((top, all));
        position.set((f64::from(top), f64::from(node.client_height())));
        // Whether the reader scrolled, rather than the content changed.
        if all == last_all && (top - last_top).abs() > 1 {
            let middle = top_row(extent.get_untracked()) * height;
            follows.set((f64::from(top) - middle).abs() < 2.0 * height);
        }
    };
    let go = move |number: u64, line: Line| {
        let at = line.at;
        follows.set(false);
        chosen.set(Some((number, line)));
        session.go_to(at);
    };
    let step = move |by: i64| {
        let now = chosen.with_untracked(|chosen| chosen.as_ref().map(|(number, _)| *number));
        let found = session.with(|state| {
            let view = view(state, &filter.get_untracked());
            let from = now.and_then(|number| view.row_of(number)).map(|row| row as i64 + by);
            let present = extent.with_untracked(|extent| extent.next) as i64 - 1;
            let row = from.unwrap_or(present).clamp(0, (view.len() as i64 - 1).max(0)) as usize;
            Some((row, view.number(row)?, view.line(row)?.clone()))
        });
        let Some(Some((row, number, line))) = found else { return };
        follows.set(false);
        chosen.set(Some((number, line)));
        let (top, seen) = position.get_untracked();
        let row = row as f64;
        if row * height < top {
            scroll(row);
        } else if (row + 1.0) * height > top + seen {
            scroll((row + 1.0 - visible()).ceil());
        }
    };
    let keys = move |event: KeyboardEvent| {
        match event.key().as_str() {
            "ArrowDown" => step(1),
            "ArrowUp" => step(-1),
            "Enter" => {
                if let Some((number, line)) = chosen.get_untracked() {
                    go(number, line);
                }
            }
            "End" => follows.set(true),
            "Home" => {
                follows.set(false);
                scroll(0.0);
            }
            "PageUp" | "PageDown" => {
                // Scrolls the list, not the time.
                event.stop_propagation();
                return;
            }
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    };
    let now = Memo::new(move |_| extent.with(|extent| extent.now));
    let present = Memo::new(move |_| extent.with(|extent| extent.present));
    let is_single = Memo::new(move |_| filter.with(|filter| filter.pod.is_some()));
    view! {
        <div class="lab-log" data-testid="log">
            <Bar state names filter extent />
            <div class="lab-log-body">
                <div class="lab-log-lines mono" class:fingers=height == TOUCH_LINE_HEIGHT node_ref=node tabindex="0"
                    role="listbox" aria-label="Log lines; press Enter to go to the time of the selected one"
                    aria-activedescendant=move || chosen.with(|chosen| chosen.as_ref().map(|(number, _)| format!("lab-line-{number}")))
                    on:scroll=scrolled on:keydown=keys data-testid="log-lines">
                    <div class="lab-log-space" role="presentation" style:height=move || format!("{}px", shown.get() as f64 * height + position.get().1 / 2.0)>
                        <div role="presentation" style:transform=move || format!("translateY({}px)", window.get().first as f64 * height)>
                            <For each=move || rows.get() key=Row::key children=move |row| view! {
                                <LogRow row names now present is_single chosen on_click=Callback::new(move |(number, line)| go(number, line)) />
                            } />
                        </div>
                    </div>
                </div>
                <Show when=move || shown.get() == 0>
                    <p class="note">{move || if extent.with(|extent| extent.all) == 0 {
                        "No log lines yet."
                    } else {
                        "No line matches these filters."
                    }}</p>
                </Show>
                <About chosen names />
            </div>
        </div>
    }
}

/// The filters in one row, with buttons to copy and save.
#[component]
fn Bar(
    state: LogState,
    names: Memo<Vec<String>>,
    filter: Memo<Filter>,
    extent: Memo<Extent>,
) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let LogState { level, whose, text, follows, .. } = state;
    let choose_level = move |event: leptos::ev::Event| {
        level.set(match &*event_target_value(&event) {
            "debug" => Some(Level::Debug),
            "info" => Some(Level::Info),
            "warn" => Some(Level::Warn),
            "error" => Some(Level::Error),
            _ => None,
        });
        follows.set(true);
    };
    let choose_node = move |event: leptos::ev::Event| {
        whose.set(match &*event_target_value(&event) {
            "selected" => Whose::Selected,
            number => number.parse().map_or(Whose::All, Whose::Pod),
        });
        follows.set(true);
    };
    let mut search = debounce(REST, move |wanted: String| text.set(wanted));
    let whole = move |most: usize| {
        let filter = filter.get_untracked();
        let names = names.get_untracked();
        let lines = session.with(|state| {
            let view = view(state, &filter);
            let mut lines = String::new();
            for row in view.len().saturating_sub(most)..view.len() {
                let Some(line) = view.line(row) else { continue };
                if let (None, Some(name)) = (filter.pod, names.get(line.pod as usize)) {
                    lines.push_str(name);
                    lines.push(' ');
                }
                lines.push_str(&line.text());
                lines.push('\n');
            }
            lines
        });
        lines.unwrap_or_default()
    };
    let counts = move || {
        let Extent { shown, all, dropped, .. } = extent.get();
        let more = if dropped > 0 { format!("; {dropped} older ones dropped") } else { String::new() };
        match filter.with(|filter| *filter == Filter::default()) {
            true => format!("{all} lines{more}"),
            false => format!("{shown} of {all} lines{more}"),
        }
    };
    let copy = move |_| session.copy(whole(MOST_COPIED), "Use Download to save the lines as a file.");
    let download = move |_| browser::download("ringside.log", &whole(usize::MAX), "text/plain");
    view! {
        <div class="lab-bar">
            <input type="search" data-testid="log-search" aria-label="Text in a line" placeholder="Search"
                prop:value=move || text.get() on:input=move |event| search(event_target_value(&event)) />
            <select data-testid="log-level" aria-label="Level" on:change=choose_level
                prop:value=move || level.get().map_or("", Level::name)>
                <option value="">"All levels"</option>
                <option value="info">"Info and above"</option>
                <option value="warn">"Warnings and errors"</option>
                <option value="error">"Errors"</option>
            </select>
            <select data-testid="log-node" aria-label="Node" on:change=choose_node prop:value=move || match whose.get() {
                Whose::All => String::new(),
                Whose::Selected => "selected".into(),
                Whose::Pod(pod) => pod.to_string(),
            }>
                <option value="">"All nodes"</option>
                <option value="selected">"The selected node"</option>
                {move || names.get().into_iter().zip(0_u32..).map(|(name, number)| view! {
                    <option value=number.to_string() selected=move || whose.get() == Whose::Pod(number)>{name}</option>
                }).collect_view()}
            </select>
            <button type="button" class="chip" data-testid="log-follow" title="Keeps the present line in the middle"
                aria-pressed=move || follows.get().to_string()
                on:click=move |_| follows.update(|follows| *follows = !*follows)>"Follow"</button>
            <button type="button" data-testid="log-copy" on:click=copy>"Copy"</button>
            <button type="button" data-testid="log-download" on:click=download>"Download"</button>
            <p class="note" role="status" data-testid="log-count">{counts}</p>
        </div>
    }
}
