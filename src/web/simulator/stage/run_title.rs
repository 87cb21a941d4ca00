//! The head of each of two runs that are compared: what it has that the other hasn't, and what its users meet.

use leptos::prelude::*;

use super::verdict_bar::tone;
use crate::simulator::playback::compare::titles;
use crate::web::simulator::session::LabSession;
use crate::web::simulator::session::pane::cluster;

/// The title of a run; without a comparison there is none. What users of the selected run meet stands above it already.
#[component]
pub(crate) fn RunTitle(is_other: bool) -> impl IntoView {
    let session = expect_context::<LabSession>();
    let title = Memo::new(move |_| {
        session.edits.track();
        let titles = session.with(|state| Some(titles(state.lab.current(), state.lab.compared()?)));
        titles.flatten().map(|titles| titles[usize::from(is_other)].clone())
    });
    let outlook = Memo::new(move |_| {
        let outlook = session.read(|state| cluster(&state.panes, true).filter(|_| is_other)?.outlook());
        outlook.flatten().map_or_else(Vec::new, Vec::from)
    });
    view! {
        <Show when=move || title.with(Option::is_some)>
            <header class="lab-run" data-testid=if is_other { "title-other" } else { "title" }>
                <h2>{move || title.get()}</h2>
                <p class="lab-chips">
                    {move || outlook.get().into_iter().enumerate().map(|(place, (service, words))| view! {
                        <span class=format!("lab-verdict {}", tone(place, service)) data-testid=format!("other-verdict-{place}")>{words}</span>
                    }).collect_view()}
                </p>
            </header>
        </Show>
    }
}
