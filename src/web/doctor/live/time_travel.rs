//! Controls for moving through the recorded responses, saving them, and continuing in the simulator.

use leptos::prelude::*;

use super::timeline::Timeline;
use crate::cluster::watch::Source;
use crate::simulator::setup::from_ring::scenario_from_ring;
use crate::web::browser;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::folds::CollapsibleSection;
use crate::web::handover::PendingScenario;

#[component]
pub(crate) fn HistoryControls() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let pending_scenario = expect_context::<PendingScenario>();
    let has_history = Memo::new(move |_| {
        session.with_sources(|sources| sources.iter().any(|source| source.history.frames().nth(1).is_some()))
    });
    let title = move || {
        if has_history.get() {
            "Go back in time, save a recording, or continue in the simulator".to_owned()
        } else {
            "Save a recording, or continue in the simulator".to_owned()
        }
    };
    let frame_times = Memo::new(move |_| {
        let times_of = |source: &Source| source.history.frames().map(|frame| frame.at).collect::<Vec<_>>();
        session.with_selected_source(times_of).unwrap_or_default()
    });
    let last_index = move || frame_times.with(|times| times.len().saturating_sub(1));
    let current_index = move || match session.cursor.get() {
        None => last_index(),
        Some(at) => frame_times.with(|times| times.partition_point(|time| *time <= at).saturating_sub(1)),
    };
    let go_to_frame = move |index: usize| {
        let at =
            frame_times.with_untracked(|times| times.get(index).copied().filter(|_| index + 1 < times.len()));
        session.cursor.set(at);
    };
    let position_text = move || {
        let at = session.cursor.get().or_else(|| frame_times.with(|times| times.last().copied()));
        let at = at.map(|at| at.to_rfc3339()).unwrap_or_default();
        let latest_suffix = if session.cursor.get().is_none() { " (latest)" } else { "" };
        format!("Response {} of {}{latest_suffix}, {at}", current_index() + 1, frame_times.with(Vec::len))
    };
    let error_message = RwSignal::new(None::<String>);
    let open_in_simulator = move |_| match session
        .with_ring_untracked(|ring_view| scenario_from_ring(ring_view.ring(), ring_view.now))
    {
        Some(Ok(scenario)) => pending_scenario.open_in_simulator(scenario),
        Some(Err(error)) => error_message.set(Some(error.to_string())),
        None => {}
    };
    let save_recording = move |_| {
        let now = browser::wall_clock().to_rfc3339();
        let timestamp: String = now.chars().filter(|c| c.is_ascii_digit() || *c == 'T').take(15).collect();
        browser::download(
            &format!("ringside-recording-{timestamp}.json"),
            &session.to_recording(),
            "application/json",
        );
    };
    let is_latest = move || session.cursor.get().is_none();
    view! {
        <CollapsibleSection id="past" title=Signal::derive(title)>
            <Show when=move || has_history.get()><Timeline /></Show>
            <div class="live-transport panel" role="group" aria-label="Time">
                <div class="row">
                    <button type="button" id="live-back" aria-label="Previous response" disabled=move || current_index() == 0
                        on:click=move |_| go_to_frame(current_index().saturating_sub(1))>"‹"</button>
                    <input id="live-time" type="range" min="0" max=move || last_index().to_string()
                        prop:value=move || current_index().to_string()
                        aria-label="Time" aria-valuetext=position_text
                        on:input=move |event| {
                            if let Ok(index) = event_target_value(&event).parse() {
                                go_to_frame(index);
                            }
                        } />
                    <button type="button" id="live-forward" aria-label="Next response" disabled=is_latest
                        on:click=move |_| go_to_frame(current_index() + 1)>"›"</button>
                    <button type="button" id="live-now" disabled=is_latest on:click=move |_| session.cursor.set(None)>
                        "Now"
                    </button>
                </div>
                <p class="note" id="live-when">{position_text}</p>
                <div class="row">
                    <button type="button" id="what-if" on:click=open_in_simulator>"Continue in the simulator"</button>
                    <button type="button" id="save-recording" on:click=save_recording>"Save recording"</button>
                </div>
                <p class="error" role="alert">{move || error_message.get()}</p>
            </div>
        </CollapsibleSection>
    }
}
