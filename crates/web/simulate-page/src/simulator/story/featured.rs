//! What leads through a featured scenario: its question, the button for its fault, and the way to the next one.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::sim::experiment::catalog;
use ringside_simulator::story::featured::FeaturedRun;

use crate::simulator::session::SimulatorSession;

#[component]
pub(super) fn Question(run: FeaturedRun) -> impl IntoView {
    let title = catalog::find(run.featured.name).map(|spec| spec.title);
    view! { <div class="lab-question" data-testid="question"><h2>{title}</h2>" "<p>{run.featured.setup}</p></div> }
}

#[component]
pub(super) fn TriggerButton(run: FeaturedRun) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let trigger = move |_| {
        // The button disappears, so the story takes the focus.
        browser::focus("lab-story");
        session.apply_change(|simulator| {
            simulator.seek(run.fault_at);
            simulator.clock.playing = true;
        });
    };
    view! { <button type="button" class="primary" data-testid="trigger" on:click=trigger>{run.featured.trigger}</button> }
}

#[component]
pub(super) fn NextButton(run: FeaturedRun) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let Some(next) = run.next.and_then(|next| catalog::find(next.name)) else {
        return view! { <a class="button primary" data-testid="next" href="whatif/survives.html">"Next: try your own cluster"</a> }
            .into_any();
    };
    let label = format!("Next: {}", next.title);
    let open = move |_| {
        browser::focus("lab-story");
        session.present(next.clone());
    };
    view! { <button type="button" class="primary lab-onward" data-testid="next" on:click=open>{label}</button> }.into_any()
}
