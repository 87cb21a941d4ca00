//! The consent button: addresses that come from a link are only requested after the user agrees.

use leptos::prelude::*;
use ringside_cluster::poller::Poller;

use crate::session::ClusterSession;

/// A button that starts polling the sources that are awaiting consent. Renders nothing if there are none.
#[component]
pub(crate) fn ConsentButton() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // All paused sources, if one of them has never returned a response.
    let pending_ids = Memo::new(move |_| {
        session.tracked_sources.with(|sources| {
            let paused = sources.iter().filter(|tracked| tracked.poller_is(Poller::is_paused));
            let is_needed = paused.clone().any(|tracked| tracked.source.history.recorded_count() == 0);
            if is_needed { paused.map(|tracked| tracked.id).collect() } else { Vec::new() }
        })
    });
    let start_polling =
        move |_| pending_ids.get_untracked().into_iter().for_each(|id| session.set_paused(id, false));
    let label = move || if pending_ids.with(Vec::len) == 1 { "Ask it now" } else { "Ask them now" };
    view! {
        <Show when=move || pending_ids.with(|ids| !ids.is_empty())>
            <button type="button" class="primary" id="ask-all" on:click=start_polling>{label}</button>
        </Show>
    }
}
