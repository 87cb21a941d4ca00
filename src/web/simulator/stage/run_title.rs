//! The header above each of two compared runs: how the run differs from the other, and whether its pushes and
//! queries work.

use leptos::prelude::*;

use super::verdict_bar::badge_class;
use crate::simulator::narration::chips::request_chips;
use crate::simulator::playback::compare::titles;
use crate::web::simulator::session::SimulatorSession;
use crate::web::simulator::session::pane::cluster_pane;

/// A run's header, shown only during a comparison.
#[component]
pub(crate) fn RunTitle(is_compared: bool) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let title = Memo::new(move |_| {
        session.edit_count.track();
        let titles =
            session.with(|state| Some(titles(state.simulator.current(), state.simulator.compared()?)));
        titles.flatten().map(|titles| titles[usize::from(is_compared)].clone())
    });
    let badges = Memo::new(move |_| {
        let statuses = session.with_tracked(|state| {
            let pane = cluster_pane(&state.panes, is_compared)?;
            let compared = state.simulator.compared()?;
            let chips =
                request_chips(if is_compared { compared } else { state.simulator.current() }, pane.diagram());
            Some(chips.map(|chip| (chip.verdict.service, chip.verdict.word)))
        });
        statuses.flatten().map_or_else(Vec::new, Vec::from)
    });
    view! {
        <Show when=move || title.with(Option::is_some)>
            <header class="lab-run" data-testid=if is_compared { "title-other" } else { "title" }>
                <h2>{move || title.get()}</h2>
                <p class="lab-chips">
                    {move || badges.get().into_iter().enumerate().map(|(index, (availability, label))| view! {
                        <span class=format!("lab-verdict {}", badge_class(index, availability))
                            data-testid=is_compared.then(|| format!("other-verdict-{index}"))>
                            {label}
                        </span>
                    }).collect_view()}
                </p>
            </header>
        </Show>
    }
}
