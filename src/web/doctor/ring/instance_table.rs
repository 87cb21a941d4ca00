//! All instances with all their data as a table: sorted, filtered, and linked with the selection.

use std::sync::Arc;

use leptos::prelude::*;

use crate::base::text;
use crate::base::time::{WallTime, age_text};
use crate::draw::palette::Role;
use crate::draw::state_style;
use crate::draw::table::{Column, Order, Row, arrange};
use crate::web::browser;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::virtual_table::long_table;

#[component]
pub(crate) fn InstanceTable() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let filter = RwSignal::new(String::new());
    let order = RwSignal::new(Order::PROBLEMS_FIRST);
    let arranged = Memo::new(move |_| {
        let places =
            session.each_ring(|shown| filter.with(|filter| arrange(&shown.rows, filter, order.get())));
        Arc::new(places.unwrap_or_default())
    });
    let count = move || arranged.with(|places| places.len());
    let total = move || session.each_ring(|shown| shown.rows.len()).unwrap_or(0);
    let zones =
        Memo::new(move |_| session.each_ring(|shown| shown.ring().topology().zones().len()).unwrap_or(0));
    let head = Column::ALL.map(|column| heading(column, order, zones));
    let row = move |place, instance: u32| {
        session.ring(|shown| {
            let row = shown.rows.get(instance as usize)?;
            Some(table_row(session, row, place, shown.picture.colour(instance)))
        })
    };
    let selected = move || session.focus.with(|focus| focus.instance);
    view! {
        <section class="panel table" aria-labelledby="table-title">
            <div class="row spread">
                <h2 id="table-title">"Instances"</h2>
                <span class="note" id="table-count">
                    {move || format!("{} of {}", text::count(count() as u64), text::count(total() as u64))}
                </span>
                <label class="unseen" for="table-filter">"Filter instances"</label>
                <input
                    id="table-filter" type="search" autocomplete="off" spellcheck="false"
                    placeholder="Filter: name, zone, state\u{2026}"
                    prop:value=move || filter.get()
                    on:input=move |event| filter.set(event_target_value(&event))
                />
            </div>
            <Show when=move || count() == 0 && !filter.with(String::is_empty)>
                <p class="row" id="no-match">
                    <span>{move || format!("No instance matches \u{201c}{}\u{201d}.", text::cut(&filter.get(), 40))}</span>
                    <button type="button" id="filter-clear" on:click=move |_| {
                        filter.set(String::new());
                        browser::focus("table-filter");
                    }>"Clear"</button>
                </p>
            </Show>
            {long_table("ring-table", "Rows", head, arranged, selected, row)}
            <p class="note">
                "\u{201c}Owns\u{201d} is computed as on Loki\u{2019}s ring page: each zone counts as its own ring, \
                 so the shares of a zone add up to 100\u{202f}%. Replication, state and health are ignored."
            </p>
        </section>
    }
}

fn heading(column: Column, order: RwSignal<Order>, zones: Memo<usize>) -> impl IntoView {
    let sorted = move || {
        let order = order.get();
        match (order.column == Some(column), order.descending) {
            (false, _) => "none",
            (true, false) => "ascending",
            (true, true) => "descending",
        }
    };
    let arrow = move || match sorted() {
        "ascending" => " \u{2191}",
        "descending" => " \u{2193}",
        _ => "",
    };
    let title = move || match column {
        Column::Ownership if zones.get() > 1 => "Owns (of its zone)",
        _ => column.title(),
    };
    view! {
        <th scope="col" aria-sort=sorted class:number=column.is_number()>
            <button type="button" data-testid=format!("sort-{}", column.key())
                on:click=move |_| order.update(|order| *order = order.clicked(column))>
                {title}<span aria-hidden="true">{arrow}</span>
            </button>
        </th>
    }
}

/// `colour` is that of the instance's disc, if it has one of its own.
fn table_row(
    session: ClusterSession,
    row: &Row,
    place: usize,
    colour: Option<Role>,
) -> impl IntoView + use<> {
    let index = row.index;
    let colour = colour.map(|role| format!("var({})", role.property()));
    let selected = move || session.focus.with(|focus| focus.instance == Some(index));
    let toggle = move |_| session.select_instance((!selected()).then_some(index));
    let age = match row.heartbeat_age {
        Some(age) => format!("{} ago", age_text(age)),
        None => "in the future".to_owned(),
    };
    let registered = match row.registered {
        0 => "unknown".to_owned(),
        seconds => WallTime::from_unix_secs(seconds).to_rfc3339(),
    };
    let width =
        format!("{:.2}%", (row.percent / (row.expected_percent * 2.0).max(1e-9) * 100.0).clamp(0.0, 100.0));
    let dash = |text: &str| if text.is_empty() { "\u{2013}".to_owned() } else { text.to_owned() };
    view! {
        <tr
            data-testid="ring-row" data-instance=row.id.clone() data-state=row.state.name()
            aria-rowindex=place + 2 class:selected=selected on:click=toggle
        >
            <th scope="row">
                <button type="button" class="name" title=row.id.clone() aria-pressed=move || selected().to_string()>
                    {colour.clone().map(|colour| view! { <i class="hue" style:background=colour aria-hidden="true"></i> })}
                    {ends(&row.id)}
                </button>
            </th>
            <td class=format!("state {}", state_style::tone(row.state))>
                <span aria-hidden="true">{state_style::sign(row.state)}" "</span>{row.state.name()}
            </td>
            <td>{dash(&row.zone)}</td>
            <td class="number">{age}</td>
            <td class="number">{text::count(row.tokens as u64)}</td>
            <td class="number owns">
                <span class="bar" aria-hidden="true"><i style:background=colour.unwrap_or_default() style:width=width></i></span>
                {text::share(row.percent)}
            </td>
            <td class="number">{text::signed_percent(row.deviation())}
                <span class="soft">{format!(" of {}", text::share(row.expected_percent))}</span></td>
            <td class="mono">{dash(&row.address)}</td>
            <td>{if row.read_only { "yes" } else { "no" }}</td>
            <td class="mono">{registered}</td>
        </tr>
    }
}

/// A name that is shortened in the middle if there is no room.
fn ends(name: &str) -> impl IntoView + use<> {
    let (start, tail) = text::name_and_tail(name);
    let start = (!start.is_empty()).then(|| view! { <span class="start">{start.to_owned()}</span> });
    view! { <span class="ends">{start}<span>{tail.to_owned()}</span></span> }
}
