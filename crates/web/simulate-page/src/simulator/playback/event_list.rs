//! The list of past events, and of the predicted ones. Clicking an event goes there.

use leptos::html::Ol;
use leptos::prelude::*;
use ringside_components::observe;
use ringside_components::text::render_prose;
use ringside_engine::base::time::Instant;
use ringside_simulator::narration::event_text::events_around;
use wasm_bindgen::JsCast;

use crate::simulator::session::SimulatorSession;

#[derive(Debug, Clone, PartialEq, Default)]
struct EventRow {
    /// The position among all events of the run. It keeps the focus on a row when that changes its tense.
    index: usize,
    at: Instant,
    text: String,
    colour: String,
    is_past: bool,
}

#[component]
pub(crate) fn EventList() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // Wording takes longer than comparing, so it waits until these change.
    let events = session.memo(|state| {
        let (events, now) = (state.events(), state.now());
        let shown = events_around(events, now);
        shown.map(|index| (index, events[index].at <= now, events[index].clone())).collect::<Vec<_>>()
    });
    let rows = Memo::new(move |_| {
        let (events, mut previous) = (events.get(), None);
        let rows = events.iter().map(|(index, is_past, event)| {
            let previous = previous.replace(event);
            let text = session.with(|state| event.describe(previous, state.simulator.simulation()));
            let (text, colour) = (text.unwrap_or_default(), format!("var({})", event.role().css_property()));
            EventRow { index: *index, at: event.at, text, colour, is_past: *is_past }
        });
        rows.collect::<Vec<_>>()
    });
    let last_past = Memo::new(move |_| rows.with(|rows| Some(rows.iter().rfind(|row| row.is_past)?.index)));
    let list_ref = NodeRef::<Ol>::new();
    list_ref.on_load(move |list| observe::watch_size(&list, move || _ = scroll_to_now(list_ref)));
    Effect::new(move || {
        rows.track();
        request_animation_frame(move || _ = scroll_to_now(list_ref));
    });
    let render_row = move |index: usize| {
        let row = Memo::new(move |_| {
            rows.with(|rows| rows.iter().find(|row| row.index == index).cloned()).unwrap_or_default()
        });
        view! {
            <li class:coming=move || !row.get().is_past>
                <button type="button" title="Go there" on:click=move |_| session.seek_and_pause(row.get_untracked().at)>
                    <span>{move || row.get().at.format_stopwatch(0)}</span>
                    <i style=("--dot", move || row.get().colour)></i>
                    <span>{move || render_prose(&row.get().text)}</span>
                </button>
            </li>
            <Show when=move || last_past.get() == Some(index)><NowRow /></Show>
        }
    };
    let indices = move || rows.with(|rows| rows.iter().map(|row| row.index).collect::<Vec<_>>());
    view! {
        <section class="lab-events" aria-label="Events">
            <h2>"Events"</h2>
            <ol data-testid="story" node_ref=list_ref>
                <Show when=move || last_past.get().is_none()><NowRow /></Show>
                <For each=indices key=|index| *index children=render_row />
            </ol>
        </section>
    }
}

#[component]
fn NowRow() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let time = Memo::new(move |_| session.with_tracked(|state| state.now().format_stopwatch(0)));
    view! { <li aria-current="time"><div><span>{time}</span><i></i><span>"Now"</span></div></li> }
}

/// Scrolls only the list. `scrollIntoView` would also move a phone's page away from the ring.
fn scroll_to_now(list_ref: NodeRef<Ol>) -> Option<()> {
    let list = list_ref.try_get_untracked()??;
    let now = list.query_selector("[aria-current]").ok()??.dyn_into::<web_sys::HtmlElement>().ok()?;
    // Whole rows above Now, in up to two fifths of the list.
    let rows =
        std::iter::successors(Some(now.clone()), |row| row.previous_element_sibling()?.dyn_into().ok());
    let tops = rows.map(|row| row.offset_top());
    list.set_scroll_top(
        tops.take_while(|top| now.offset_top() - top <= list.client_height() * 2 / 5).last()?,
    );
    Some(())
}
