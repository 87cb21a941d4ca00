//! A sortable, filterable table of all instances, linked to the selection.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_draw::palette::Role;
use ringside_draw::state_style;
use ringside_draw::table::{InstanceColumn, InstanceRow, SortOrder, filter_and_sort};
use ringside_engine::base::text;
use ringside_engine::base::time::format_heartbeat_age;

use crate::session::ClusterSession;
use crate::widgets::virtual_table::virtual_table;

/// The card about the chosen pod has the rest.
const COLUMNS: [InstanceColumn; 4] =
    [InstanceColumn::Instance, InstanceColumn::State, InstanceColumn::Heartbeat, InstanceColumn::Ownership];

#[component]
pub(crate) fn InstanceTable() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let filter = RwSignal::new(String::new());
    let order = RwSignal::new(SortOrder::PROBLEMS_FIRST);
    let sorted_indices = Memo::new(move |_| {
        let indices = session.with_ring(|displayed| {
            filter.with(|filter| filter_and_sort(&displayed.rows, filter, order.get()))
        });
        Arc::new(indices.unwrap_or_default())
    });
    let match_count = move || sorted_indices.with(|indices| indices.len());
    let total_count = move || session.with_ring(|displayed| displayed.rows.len()).unwrap_or(0);
    let headers = COLUMNS.map(|column| column_header(column, order));
    let render_row = move |position, instance: u32| {
        session.with_ring_untracked(|displayed| {
            let row = displayed.rows.get(instance as usize)?;
            Some(table_row(session, row, position, displayed.diagram.colour(instance)))
        })
    };
    let selected = move || session.focus.with(|focus| focus.instance);
    view! {
        <section class="panel table" aria-labelledby="table-title">
            <div class="row spread">
                <h2 class="unseen" id="table-title">"Instances"</h2>
                <span class="note" id="table-count">
                    {move || format!("{} of {}", text::format_count(match_count() as u64), text::format_count(total_count() as u64))}
                </span>
                <label class="unseen" for="table-filter">"Filter instances"</label>
                <input
                    id="table-filter" type="search" autocomplete="off" spellcheck="false"
                    placeholder="Filter: name, zone, state…"
                    bind:value=filter
                />
            </div>
            <Show when=move || match_count() == 0 && !filter.with(String::is_empty)>
                <p class="row" id="no-match">
                    <span>{move || format!("No instance matches “{}”.", text::ellipsize(&filter.get(), 40))}</span>
                    <button type="button" id="filter-clear" on:click=move |_| {
                        filter.set(String::new());
                        browser::focus("table-filter");
                    }>"Clear"</button>
                </p>
            </Show>
            {virtual_table("ring-table", "Rows", headers, sorted_indices, selected, render_row)}
            <p class="note">
                "“Owns” is computed as on Loki’s ring page: each zone counts as its own ring, \
                 so the shares of a zone add up to 100\u{202f}%. Replication, state and health are ignored."
            </p>
        </section>
    }
}

fn column_header(column: InstanceColumn, order: RwSignal<SortOrder>) -> impl IntoView {
    let aria_sort = move || {
        let order = order.get();
        match (order.column == Some(column), order.descending) {
            (false, _) => "none",
            (true, false) => "ascending",
            (true, true) => "descending",
        }
    };
    let arrow = move || match aria_sort() {
        "ascending" => " ↑",
        "descending" => " ↓",
        _ => "",
    };
    view! {
        <th scope="col" aria-sort=aria_sort class:number=column.is_numeric()>
            <button type="button" data-testid=format!("sort-{}", column.key())
                on:click=move |_| order.update(|order| *order = order.after_click(column))>
                {column.title()}<span aria-hidden="true">{arrow}</span>
            </button>
        </th>
    }
}

/// Renders one instance's row. `colour` is the colour of the instance's disc in the diagram, if it has its
/// own.
fn table_row(
    session: ClusterSession,
    row: &InstanceRow,
    position: usize,
    colour: Option<Role>,
) -> impl IntoView + use<> {
    let index = row.index;
    let colour = colour.map(|role| format!("var({})", role.css_property()));
    let is_selected = move || session.focus.with(|focus| focus.instance == Some(index));
    let toggle_selection = move |_| session.select_instance((!is_selected()).then_some(index));
    view! {
        <tr
            data-testid="ring-row" data-instance=row.id.clone() data-state=row.state.name()
            aria-rowindex=position + 2 class:selected=is_selected on:click=toggle_selection
        >
            <th scope="row">
                <button type="button" class="name" title=row.id.clone() aria-pressed=move || is_selected().to_string()>
                    {colour.map(|colour| view! { <i class="hue" style:background=colour aria-hidden="true"></i> })}
                    {elided_name(&row.id)}
                </button>
            </th>
            <td class=format!("state {}", state_style::state_css_class(row.state))>
                <span aria-hidden="true">{state_style::state_symbol(row.state)}" "</span>{row.state.name()}
            </td>
            <td class="number">{heartbeat_age(row)}</td>
            <td class="number owns">{text::format_fixed_percent(row.percent)}</td>
        </tr>
    }
}

pub(crate) fn heartbeat_age(row: &InstanceRow) -> String {
    match row.heartbeat_age {
        None => "in the future".to_owned(),
        Some(age) => format!("{} ago", format_heartbeat_age(age)),
    }
}

/// Renders a name that is elided in the middle if it doesn't fit.
fn elided_name(name: &str) -> impl IntoView + use<> {
    let (start, tail) = text::split_name_tail(name);
    let start = (!start.is_empty()).then(|| view! { <span class="start">{start.to_owned()}</span> });
    view! { <span class="ends">{start}<span>{tail.to_owned()}</span></span> }
}
