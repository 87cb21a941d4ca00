//! The list of changes since the page was opened, and the differences between two times.

use leptos::prelude::*;

use crate::base::text;
use crate::cluster::history::{Change, between};
use crate::cluster::watch::gap_for;
use crate::web::doctor::session::ClusterSession;

/// Rows rendered at once.
const MOST_ROWS: usize = 200;

type Row = (String, String, String, bool);

fn row(change: &Change) -> Row {
    (change.at.to_rfc3339(), change.id.to_string(), change.what.to_string(), change.what.is_bad())
}

#[component]
pub(crate) fn Changes() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let filter = RwSignal::new(String::new());
    let found = Memo::new(move |_| {
        let wanted = filter.get().to_lowercase();
        let fits = |row: &Row| [&row.1, &row.2].iter().any(|text| text.to_lowercase().contains(&wanted));
        let found = session.selected_source(|source| {
            let changes = source.history.changes();
            let all = changes.len() as u64;
            let rows = changes.rev().map(row).filter(fits).take(MOST_ROWS);
            (Vec::from_iter(rows), all, source.history.forgotten_changes())
        });
        found.unwrap_or_default()
    });
    let rows = Signal::derive(move || found.with(|(rows, ..)| rows.clone()));
    let count = move || {
        let (shown, all, forgotten) =
            found.with(|(rows, all, forgotten)| (rows.len() as u64, *all, *forgotten));
        let forgotten = match forgotten {
            0 => String::new(),
            count => format!(", {} older ones aren\u{2019}t kept", text::count(count)),
        };
        format!("{} of {}{forgotten}", text::count(shown), text::count(all))
    };
    view! {
        <section class="panel" aria-labelledby="changes-title" id="changes">
            <div class="row spread">
                <h2 id="changes-title">"Changes"</h2>
                <span class="note" id="changes-count">{count}</span>
                <label class="unseen" for="changes-filter">"Filter changes"</label>
                <input id="changes-filter" type="search" autocomplete="off" spellcheck="false" placeholder="Filter: name, UNHEALTHY\u{2026}"
                    on:input=move |event| filter.set(event_target_value(&event)) />
            </div>
            <Show when=move || found.with(|(rows, ..)| !rows.is_empty())
                fallback=|| view! { <p class="soft">"Nothing has changed since the first response."</p> }>
                <ChangeTable rows id="changes-table" />
            </Show>
            <TwoInstants />
        </section>
    }
}

#[component]
fn ChangeTable(rows: Signal<Vec<Row>>, id: &'static str) -> impl IntoView {
    view! {
        <div class="scroller changes-box" tabindex="0" role="region" aria-label="Changes">
            <table id=id>
                <thead><tr><th scope="col">"Seen at"</th><th scope="col">"Instance"</th><th scope="col">"Change"</th></tr></thead>
                <tbody>
                    {move || rows.get().into_iter().map(|(at, id, what, is_bad)| view! {
                        <tr data-testid="change">
                            <td class="mono">{at}</td>
                            <th scope="row"><bdi>{id}</bdi></th>
                            <td class=if is_bad { "bad" } else { "" }>{what}</td>
                        </tr>
                    }).collect_view()}
                </tbody>
            </table>
        </div>
    }
}

/// The differences between the marked time and the one that is shown.
#[component]
fn TwoInstants() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let difference = Memo::new(move |_| {
        let (mark, shown, gap) =
            (session.mark.get()?, session.frame()?, gap_for(session.heartbeat_timeout()));
        session.selected_source(|source| {
            let marked = source.history.at(mark)?;
            // The earlier one comes first, whether or not it is the marked one.
            let (old, new) = if marked.at <= shown.at { (marked, &shown) } else { (&shown, marked) };
            let rows = Vec::from_iter(between(old, new, gap).iter().map(row));
            Some((old.at.to_rfc3339(), new.at.to_rfc3339(), rows))
        })?
    });
    let mark = move |_| session.mark.set(session.frame().map(|frame| frame.at));
    view! {
        <details id="two-instants">
            <summary>"Compare two times"</summary>
            <div class="row">
                <button type="button" id="mark-instant" on:click=mark>"Mark this time"</button>
                <p class="note">"Then go to another time to see what changed in between."</p>
            </div>
            {move || difference.get().map(|(from, to, rows)| {
                let none = rows.is_empty();
                view! {
                    <p class="note" id="two-instants-from">{format!("From {from} to {to}: {}", match rows.len() {
                        0 => "only heartbeats changed.".to_owned(),
                        count => format!("{}.", text::plural(count as u64, "difference")),
                    })}</p>
                    {(!none).then(|| view! { <ChangeTable rows=Signal::stored(rows) id="two-instants-table" /> })}
                }
            })}
        </details>
    }
}
