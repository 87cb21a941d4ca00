//! Addresses from a link, which are only requested after the reader agrees.

use leptos::prelude::*;

use crate::cluster::poller::Poller;
use crate::web::doctor::session::ClusterSession;

impl ClusterSession {
    /// Everything that is paused, if any of it has never been asked.
    fn unasked(self) -> Vec<u32> {
        self.watched.with(|all| {
            let paused = Vec::from_iter(all.iter().filter(|one| one.is(Poller::is_paused)));
            let is_any = paused.iter().any(|one| one.source.history.taken() == 0);
            if is_any { Vec::from_iter(paused.iter().map(|one| one.id)) } else { Vec::new() }
        })
    }
}

/// Asks them; nothing if there are none.
#[component]
pub(crate) fn AskNow() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let unasked = Memo::new(move |_| session.unasked());
    let ask = move |_| unasked.get_untracked().into_iter().for_each(|id| session.set_paused(id, false));
    let word = move || if unasked.with(Vec::len) == 1 { "Ask it now" } else { "Ask them now" };
    view! {
        <Show when=move || unasked.with(|all| !all.is_empty())>
            <button type="button" class="primary" id="ask-all" on:click=ask>{word}</button>
        </Show>
    }
}
