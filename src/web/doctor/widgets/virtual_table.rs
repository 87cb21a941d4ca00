//! Long tables: only visible rows are in the document, with spacers above and below.

use std::hash::Hash;
use std::sync::Arc;

use leptos::html::Div;
use leptos::prelude::*;

use crate::draw::table::Window;
use crate::web::doctor::session::ClusterSession;

/// Height of a row in the style sheet.
const ROW_HEIGHT: f64 = 41.0;

/// A table about the ring shown, in a box that scrolls to what is selected. `row` gets the number of each row.
pub(crate) fn long_table<T, V>(
    id: &'static str,
    label: &'static str,
    head: impl IntoView + 'static,
    rows: Memo<Arc<Vec<T>>>,
    selected: impl Fn() -> Option<T> + Send + Sync + 'static,
    row: impl Fn(usize, T) -> V + Clone + Send + 'static,
) -> impl IntoView
where
    T: Copy + Eq + Hash + Send + Sync + 'static,
    V: IntoView + 'static,
{
    let session = expect_context::<ClusterSession>();
    let node = NodeRef::<Div>::new();
    let count = Memo::new(move |_| rows.with(|rows| rows.len()));
    // How far the box is scrolled, and its height.
    let position = RwSignal::new((0.0, 480.0));
    let window = Memo::new(move |_| {
        let (top, height) = position.get();
        Window::at(count.get(), top, height, ROW_HEIGHT)
    });
    let scrolled = move || {
        if let Some(node) = node.get_untracked() {
            position.set((f64::from(node.scroll_top()), f64::from(node.client_height())));
        }
    };
    let selected = Memo::new(move |_| selected());
    Effect::new(move || {
        let Some(selected) = selected.get() else { return };
        let place = rows.with_untracked(|rows| rows.iter().position(|one| *one == selected));
        let (Some(node), Some(place)) = (node.get_untracked(), place) else { return };
        let (top, height) = (f64::from(node.scroll_top()), f64::from(node.client_height()));
        // Just enough to show the row. The sticky header covers the height of the first one.
        let (from, to) = (place as f64 * ROW_HEIGHT, (place + 2) as f64 * ROW_HEIGHT);
        if from < top {
            node.set_scroll_top(from as i32);
        } else if to > top + height {
            node.set_scroll_top((to - height) as i32);
        }
        scrolled();
    });
    // Identifies a row by ring, number and content, so that visible rows keep their elements.
    let shown = move || {
        let (window, ring) = (window.get(), session.shown.get());
        rows.with(|rows| {
            let rows = rows.iter().enumerate().take(window.end).skip(window.first);
            Vec::from_iter(rows.map(|(place, &one)| (ring, place, one)))
        })
    };
    let spacer = |rows: usize| {
        let height = format!("{}px", rows as f64 * ROW_HEIGHT);
        (rows > 0).then(|| view! { <tr aria-hidden="true" class="spacer"><td style:height=height></td></tr> })
    };
    view! {
        <div class="scroller" id=format!("{id}-box") tabindex="0" role="region" aria-label=label
            node_ref=node on:scroll=move |_| scrolled()>
            <table id=id aria-rowcount=move || count.get() + 1>
                <thead><tr>{head}</tr></thead>
                <tbody>
                    {move || spacer(window.get().first)}
                    <For each=shown key=|row| *row children=move |(_, place, one)| row(place, one) />
                    {move || spacer(count.get().saturating_sub(window.get().end))}
                </tbody>
            </table>
        </div>
    }
}
