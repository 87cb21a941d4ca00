//! The story column, which stays whatever else is open: what users meet, what is happening, and the events.

mod featured;
mod narration;
pub(super) mod remedy;
mod suggestions;
pub(super) mod verdicts;
mod walk;

use featured::{NextButton, Question, TriggerButton};
use leptos::prelude::*;
use narration::{Introduction, Narration};
use remedy::{OfferButtons, RemedyButton, RemedyPlace};
use ringside_simulator::actions::remedy::offers::offers;
use ringside_simulator::actions::suggestions::Stage;
use ringside_simulator::narration::MIN_LARGE_CLUSTER_SIZE;
use ringside_simulator::setup::own_cluster::is_plain_cluster;
use suggestions::Suggestions;
use verdicts::Verdicts;
use walk::{MovedStreamsButton, WalkText};

use super::playback::event_list::EventList;
use super::session::SimulatorSession;
use super::session::open_panels::StageTab;
use super::share::MismatchWarning;
use super::stage::follow::FollowButton;
use super::stage::notices::ErrorNotice;

#[component]
pub(super) fn Story() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let offers = session.tick_memo(|state| {
        state.diagram().map(|diagram| offers(state.simulator.current(), diagram)).unwrap_or_default()
    });
    // Other pictures give way to an outage, unless they are open.
    let is_calm = move || offers.with(Vec::is_empty);
    let is_following = session.memo(|state| state.simulator.is_following());
    // In a large cluster, a heartbeat shows more than a fault does.
    let is_large = session.memo(|state| {
        state.diagram().is_some_and(|diagram| diagram.view().ingesters.len() >= MIN_LARGE_CLUSTER_SIZE)
    });
    let stage = session.edit_memo(move |state| match session.stage_tab.get() {
        _ if !is_plain_cluster(&state.simulator.current().scenario().name) => Stage::Scenario,
        StageTab::Pods => Stage::Pods,
        _ => Stage::OtherView,
    });
    let shows_ring = move || session.stage_tab.get() == StageTab::Ring;
    let question = session.memo(|state| state.question());
    let difference = session.memo(|state| state.simulator.render_difference());
    let finished =
        session.memo(|state| if state.simulator.current().is_over() { state.featured } else { None });
    view! {
        <section class="lab-column" id="lab-story" aria-label="What happens" tabindex="0">
            <Verdicts />
            <ErrorNotice />
            <MismatchWarning />
            {move || difference.get().map(|html| view! { <div class="lab-difference" data-testid="difference" inner_html=html /> })}
            <div class="lab-told">
                {move || match question.get() {
                    Some(run) => view! { <Question run /> }.into_any(),
                    None => view! { <Introduction /><Narration stage /> }.into_any(),
                }}
            </div>
            <WalkText />
            <div class="lab-offers">
                <div class="lab-next">
                    {move || question.get().map(|run| view! { <TriggerButton run /> })}
                    {move || finished.get().map(|run| view! { <NextButton run /> })}
                    <RemedyButton place=RemedyPlace::Story />
                    <OfferButtons all=offers />
                    <Show when=is_calm><Suggestions stage /></Show>
                    <Show when=move || is_following.get() || is_large.get() && is_calm() && shows_ring()><FollowButton /></Show>
                    <Show when=move || is_calm() && shows_ring() || session.cloud_mode.get().is_some()><MovedStreamsButton /></Show>
                    <Show when=move || stage.get() != Stage::Scenario>
                        <a class="button lab-tour" href="tour/" data-testid="tour">"Take the tour"</a>
                    </Show>
                </div>
                <RemedyButton place=RemedyPlace::Edge />
            </div>
            <EventList />
        </section>
    }
}
