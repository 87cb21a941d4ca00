//! A virtualized table: only the visible rows are in the DOM, with spacers above and below.

use std::hash::Hash;
use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;
use ringside_draw::table::RowWindow;

use crate::session::ClusterSession;

/// The height of a row in pixels. Must match the stylesheet.
const ROW_HEIGHT: f64 = 41.0;

/// A table of data from the displayed ring, in a box that scrolls to the selected row. `render_row` gets each
/// row's index and item.
pub(crate) fn virtual_table<T, V>(
    id: &'static str,
    label: &'static str,
    headers: impl IntoView + 'static,
    rows: Memo<Arc<Vec<T>>>,
    selected: impl Fn() -> Option<T> + Send + Sync + 'static,
    render_row: impl Fn(usize, T) -> V + Clone + Send + 'static,
) -> impl IntoView
where
    T: Copy + Eq + Hash + Send + Sync + 'static,
    V: IntoView + 'static,
{
    let session = expect_context::<ClusterSession>();
    let node = NodeRef::<Div>::new();
    let row_count = Memo::new(move |_| rows.with(|rows| rows.len()));
    // The scroll offset and the height of the box.
    let viewport = RwSignal::new((0.0, 480.0));
    let row_window = Memo::new(move |_| {
        let (top, height) = viewport.get();
        RowWindow::for_scroll(row_count.get(), top, height, ROW_HEIGHT)
    });
    let sync_viewport = move || {
        if let Some(node) = node.get_untracked() {
            viewport.set((f64::from(node.scroll_top()), f64::from(node.client_height())));
        }
    };
    let selected = Memo::new(move |_| selected());
    Effect::new(move || {
        let Some(selected) = selected.get() else { return };
        let index = rows.with_untracked(|rows| rows.iter().position(|item| *item == selected));
        let (Some(node), Some(index)) = (node.get_untracked(), index) else { return };
        let (top, height) = (f64::from(node.scroll_top()), f64::from(node.client_height()));
        // Scroll just enough to show the row. The sticky header covers one row's height.
        let (row_top, row_bottom) = (index as f64 * ROW_HEIGHT, (index + 2) as f64 * ROW_HEIGHT);
        if row_top < top {
            node.set_scroll_top(row_top as i32);
        } else if row_bottom > top + height {
            node.set_scroll_top((row_bottom - height) as i32);
        }
        sync_viewport();
    });
    // A row's key is the ring version, its index and its item, so that visible rows keep their DOM elements
    // while scrolling.
    let visible_rows = move || {
        let (visible_range, ring_version) = (row_window.get(), session.ring_version.get());
        rows.with(|rows| {
            let rows = rows.iter().enumerate().take(visible_range.end).skip(visible_range.first);
            rows.map(|(index, &item)| (ring_version, index, item)).collect::<Vec<_>>()
        })
    };
    let spacer = |spacer_rows: usize| {
        let height = format!("{}px", spacer_rows as f64 * ROW_HEIGHT);
        (spacer_rows > 0)
            .then(|| view! { <tr aria-hidden="true" class="spacer"><td style:height=height></td></tr> })
    };
    view! {
        <div class="scroller" id=format!("{id}-box") tabindex="0" role="region" aria-label=label
            node_ref=node on:scroll=move |_| sync_viewport()>
            <table id=id aria-rowcount=move || row_count.get() + 1>
                <thead><tr>{headers}</tr></thead>
                <tbody>
                    {move || spacer(row_window.get().first)}
                    <For each=visible_rows key=|row| *row children=move |(_, index, item)| render_row(index, item) />
                    {move || spacer(row_count.get().saturating_sub(row_window.get().end))}
                </tbody>
            </table>
        </div>
    }
}
