//! The list of past and upcoming events. Clicking an event's time seeks there.

use leptos::prelude::*;

use crate::base::text::ellipsize;
use crate::draw::snapshot::MilestoneCause;
use crate::simulator::narration::event_list::{TimelineEvent, TimelineEventKind, timeline_events};
use crate::web::simulator::session::SimulatorSession;
use crate::web::text::render_prose;

/// The maximum length of an event's text, in characters.
const MAX_TEXT_CHARS: usize = 110;

/// The events of the selected node, or of the whole cluster.
#[component]
pub(crate) fn EventList() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let events = Memo::new(move |_| {
        let selection = session.selection.get();
        session.edit_count.track();
        session
            .with_tracked(|state| timeline_events(state.simulator.current(), selection.pod_index()))
            .unwrap_or_default()
    });
    view! {
        <ol class="lab-story" data-testid="story">
            <For each=move || events.get() key=Clone::clone children=move |TimelineEvent { at, words, why: cause, kind }| view! {
                <li class:soft=kind == TimelineEventKind::Coming class:turn=kind == TimelineEventKind::Turn>
                    <button type="button" class="quiet" title="Go there" on:click=move |_| session.seek_and_pause(at)>
                        {at.format_stopwatch(0)}
                    </button>
                    <span>
                        {(kind == TimelineEventKind::Coming).then_some("next: ")}
                        {render_prose(&ellipsize(&words, MAX_TEXT_CHARS))}
                        {cause.map(|cause| match cause {
                            MilestoneCause::Reason(text) => view! {
                                <small>{render_prose(&ellipsize(&text, MAX_TEXT_CHARS))}</small>
                            }.into_any(),
                            MilestoneCause::Loki(text) => view! { <code>{ellipsize(&text, MAX_TEXT_CHARS)}</code> }.into_any(),
                        })}
                    </span>
                </li>
            } />
        </ol>
    }
}
