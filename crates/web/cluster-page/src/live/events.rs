//! The list of what has happened, up to the time that is shown.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::follow::pod::PodChange;
use ringside_engine::base::sort;
use ringside_engine::base::time::WallTime;

use crate::session::ClusterSession;

const FEW_ROWS: usize = 6;
const MAX_ROWS: usize = 200;

#[derive(Clone, PartialEq)]
struct Row {
    at: WallTime,
    text: String,
    is_fault: bool,
}

/// The latest `MAX_ROWS`, oldest first.
fn latest_rows(session: ClusterSession) -> Vec<Row> {
    let cursor = session.cursor.get();
    let is_shown = |at: WallTime| cursor.is_none_or(|cursor| at <= cursor);
    let chronicle = session.chronicle.read();
    let events = chronicle.events().iter().rev().filter(|event| is_shown(event.at)).take(MAX_ROWS);
    let mut rows: Vec<_> = events
        .map(|it| Row { at: it.at, text: it.happening.to_string(), is_fault: it.happening.is_fault() })
        .collect();
    session.with_followed(|cluster| {
        let events = cluster.events().iter().rev().filter(|event| is_shown(event.at)).take(MAX_ROWS);
        rows.extend(events.map(|event| Row {
            at: event.at,
            text: format!("{}: {}", event.pod, event.change),
            is_fault: matches!(event.change, PodChange::Down(_)),
        }));
    });
    rows.reverse();
    sort::by_key(&mut rows, |row| row.at);
    rows.split_off(rows.len().saturating_sub(MAX_ROWS))
}

#[component]
pub(crate) fn EventList() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let rows = Memo::new(move |_| latest_rows(session));
    let shows_all = RwSignal::new(false);
    let hidden_count = move || if shows_all.get() { 0 } else { rows.with(Vec::len).saturating_sub(FEW_ROWS) };
    let item = |row: Row| {
        view! {
            <li data-testid="event" class:fault=row.is_fault>
                <time datetime=row.at.to_rfc3339()>{browser::format_time_of_day(row.at)}</time>
                <bdi>{row.text}</bdi>
            </li>
        }
    };
    view! {
        <section class="cluster-events" id="events" aria-labelledby="events-title">
            <div class="row">
                <h2 id="events-title">"Events"</h2>
                <Show when=move || { rows.with(Vec::len) > FEW_ROWS }>
                    <button type="button" class="link" id="all-events" on:click=move |_| shows_all.update(|it| *it = !*it)>
                        {move || if shows_all.get() { "Only the latest".to_owned() } else { format!("{} earlier", hidden_count()) }}
                    </button>
                </Show>
            </div>
            <ol>{move || rows.get().into_iter().skip(hidden_count()).map(item).collect_view()}</ol>
        </section>
    }
}
