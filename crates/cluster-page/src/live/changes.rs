//! The list of changes since the page was opened, and the differences between two times.

use std::cmp::Reverse;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::follow::pod::{PodChange, PodEvent};
use ringside_cluster::history::{InstanceChange, changes_between};
use ringside_engine::base::text;
use ringside_engine::base::time::WallTime;
use ringside_engine::internal::sort;

use crate::session::ClusterSession;

const MAX_ROWS: usize = 200;

/// The time, the instance ID, the description, and whether the change is a problem.
type ChangeRow = (WallTime, String, String, bool);

fn change_row(change: &InstanceChange) -> ChangeRow {
    (change.at, change.id.to_string(), change.what.to_string(), change.what.is_problem())
}

fn pod_row(event: &PodEvent) -> ChangeRow {
    (event.at, event.pod.clone(), event.change.to_string(), matches!(event.change, PodChange::Down(_)))
}

#[component]
pub(crate) fn Changes() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let filter = RwSignal::new(String::new());
    // The rows, and how many of all changes they are.
    let changes = Memo::new(move |_| {
        let query = filter.get().to_lowercase();
        let is_match =
            |row: &ChangeRow| [&row.1, &row.2].iter().any(|text| text.to_lowercase().contains(&query));
        let (mut rows, mut total, mut dropped) = (Vec::new(), 0, 0);
        session.with_selected_source(|source| {
            rows.extend(source.history.changes().rev().map(change_row).filter(is_match).take(MAX_ROWS));
            (total, dropped) = (source.history.changes().len(), source.history.dropped_change_count());
        });
        session.with_followed(|cluster| {
            rows.extend(cluster.events().iter().rev().map(pod_row).filter(is_match).take(MAX_ROWS));
            total += cluster.events().len();
        });
        sort::by_key(&mut rows, |row: &ChangeRow| Reverse(row.0));
        rows.truncate(MAX_ROWS);
        let mut count = format!("{} of {}", rows.len(), text::format_count(total as u64));
        if dropped > 0 {
            count += &format!(", {} older ones aren’t kept", text::format_count(dropped));
        }
        (rows, count)
    });
    let rows = Signal::derive(move || changes.get().0);
    view! {
        <section class="panel" aria-labelledby="changes-title" id="changes">
            <div class="row spread">
                <h2 id="changes-title">"Changes"</h2>
                <span class="note" id="changes-count">{move || changes.with(|(_, count)| count.clone())}</span>
                <label class="unseen" for="changes-filter">"Filter changes"</label>
                <input id="changes-filter" type="search" autocomplete="off" spellcheck="false"
                    placeholder="Filter: name, UNHEALTHY…"
                    on:input=move |event| filter.set(event_target_value(&event)) />
            </div>
            <Show when=move || changes.with(|(rows, _)| !rows.is_empty())
                fallback=|| view! { <p class="soft">"Nothing has changed since the first response."</p> }>
                <ChangeTable rows id="changes-table" label="List of changes" />
            </Show>
            <TimeComparison />
        </section>
    }
}

#[component]
fn ChangeTable(rows: Signal<Vec<ChangeRow>>, id: &'static str, label: &'static str) -> impl IntoView {
    view! {
        <div class="scroller changes-box" tabindex="0" role="region" aria-label=label>
            <table id=id>
                <thead><tr><th scope="col">"Seen at"</th><th scope="col">"Instance"</th><th scope="col">"Change"</th></tr></thead>
                <tbody>
                    {move || rows.get().into_iter().map(|(at, id, description, is_bad)| view! {
                        <tr data-testid="change">
                            <td class="mono">{browser::format_time_of_day(at)}</td>
                            <th scope="row"><bdi>{id}</bdi></th>
                            <td class=if is_bad { "bad" } else { "" }>{description}</td>
                        </tr>
                    }).collect_view()}
                </tbody>
            </table>
        </div>
    }
}

/// The differences between the marked time and the one that is shown.
#[component]
fn TimeComparison() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let difference = Memo::new(move |_| {
        let (marked_at, current) = (session.marked_at.get()?, session.current_frame()?);
        let max_heartbeat_gap = session.max_heartbeat_gap();
        session.with_selected_source(|source| {
            let marked = source.history.frame_at(marked_at)?;
            // Compare from the earlier frame to the later one, whichever of them is marked.
            let (old, new) = if marked.at <= current.at { (marked, &current) } else { (&current, marked) };
            let rows: Vec<_> = changes_between(old, new, max_heartbeat_gap).iter().map(change_row).collect();
            Some((browser::format_time_of_day(old.at), browser::format_time_of_day(new.at), rows))
        })?
    });
    let mark_current_time = move |_| session.marked_at.set(session.current_frame().map(|frame| frame.at));
    view! {
        <details id="two-instants">
            <summary>"Compare two times"</summary>
            <div class="row">
                <button type="button" id="mark-instant" on:click=mark_current_time>"Mark this time"</button>
                <p class="note">"Then go to another time to see what changed in between."</p>
            </div>
            {move || difference.get().map(|(from, to, rows)| {
                let is_empty = rows.is_empty();
                view! {
                    <p class="note" id="two-instants-from">{format!("From {from} to {to}: {}", match rows.len() {
                        0 => "only heartbeats changed.".to_owned(),
                        count => format!("{}.", text::plural(count as u64, "difference")),
                    })}</p>
                    {(!is_empty).then(|| view! { <ChangeTable rows=Signal::stored(rows) id="two-instants-table" label="List of differences" /> })}
                }
            })}
        </details>
    }
}
