//! The story column, which stays whatever else is open: what users meet, what is happening, and the events.

mod narration;
pub(super) mod remedy;
pub(super) mod verdicts;
mod walk;

use leptos::prelude::*;
use narration::{Introduction, Narration};
use remedy::{OfferButtons, RemedyButton};
use verdicts::Verdicts;
use walk::{MovedStreamsButton, WalkText};

use super::playback::event_list::EventList;
use super::session::SimulatorSession;
use super::share::MismatchWarning;
use super::stage::follow::FollowButton;
use super::stage::notices::ErrorNotice;
use crate::simulator::narration::MIN_LARGE_CLUSTER_SIZE;

#[component]
pub(super) fn Story() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    // In a large cluster, a heartbeat shows more than a fault does.
    let offers_heartbeat = session.memo(|state| {
        let ingester_count = state.diagram().map_or(0, |diagram| diagram.view().ingesters.len());
        state.simulator.is_following() || ingester_count >= MIN_LARGE_CLUSTER_SIZE
    });
    view! {
        <section class="lab-column" id="lab-story" aria-label="What happens" tabindex="0">
            <Verdicts />
            <ErrorNotice />
            <MismatchWarning />
            <div class="lab-told">
                <Introduction />
                <Narration />
                <div class="lab-offers">
                    <OfferButtons />
                    <RemedyButton has_heal_button=true />
                    <Show when=move || offers_heartbeat.get()><FollowButton /></Show>
                    <MovedStreamsButton />
                </div>
            </div>
            <WalkText />
            <EventList />
        </section>
    }
}
