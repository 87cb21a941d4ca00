//! The consent button: addresses that come from a link are only requested after the user agrees.

use leptos::prelude::*;

use crate::cluster::poller::Poller;
use crate::web::doctor::session::ClusterSession;

impl ClusterSession {
    /// The IDs of all paused sources if at least one of them has never returned a response; otherwise empty.
    fn ids_awaiting_consent(self) -> Vec<u32> {
        self.tracked_sources.with(|sources| {
            let paused: Vec<_> =
                sources.iter().filter(|tracked| tracked.poller_is(Poller::is_paused)).collect();
            let has_unfetched = paused.iter().any(|tracked| tracked.source.history.recorded_count() == 0);
            if has_unfetched {
                paused.iter().map(|tracked| tracked.id).collect::<Vec<_>>()
            } else {
                Vec::new()
            }
        })
    }
}

/// A button that starts polling the sources that are awaiting consent. Renders nothing if there are none.
#[component]
pub(crate) fn ConsentButton() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let pending_ids = Memo::new(move |_| session.ids_awaiting_consent());
    let start_polling =
        move |_| pending_ids.get_untracked().into_iter().for_each(|id| session.set_paused(id, false));
    let label = move || if pending_ids.with(Vec::len) == 1 { "Ask it now" } else { "Ask them now" };
    view! {
        <Show when=move || pending_ids.with(|ids| !ids.is_empty())>
            <button type="button" class="primary" id="ask-all" on:click=start_polling>{label}</button>
        </Show>
    }
}
