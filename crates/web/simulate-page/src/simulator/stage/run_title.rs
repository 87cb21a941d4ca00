//! The header above each of two compared runs: how it differs from the other. The story tells whether requests work
//! in the first, so only the second says that here.

use leptos::prelude::*;

use crate::simulator::session::SimulatorSession;
use crate::simulator::story::verdicts::Verdicts;

/// A run's header, shown only during a comparison.
#[component]
pub(crate) fn RunTitle(is_compared: bool) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let title =
        session.edit_memo(move |state| Some(state.compared_titles()?[usize::from(is_compared)].clone()));
    view! {
        <Show when=move || title.with(Option::is_some)>
            <header class="lab-run" data-testid=if is_compared { "title-other" } else { "title" }>
                <h2>{move || title.get()}</h2>
                <Show when=move || is_compared><Verdicts is_compared=true /></Show>
            </header>
        </Show>
    }
}
