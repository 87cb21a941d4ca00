//! Goes back in time and to the present, and offers what can be done with the history.

use leptos::prelude::*;

use super::timeline::Timeline;
use crate::cluster::watch::Source;
use crate::simulator::setup::from_ring::scenario_from_ring;
use crate::web::browser;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::folds::Fold;
use crate::web::handover::PendingScenario;

#[component]
pub(crate) fn Past() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let pending = expect_context::<PendingScenario>();
    let has_history = Memo::new(move |_| {
        session.sources(|sources| sources.iter().any(|source| source.history.frames().nth(1).is_some()))
    });
    let title = move || match has_history.get() {
        true => "Go back in time, save a recording, or continue in the simulator".to_owned(),
        false => "Save a recording, or continue in the simulator".to_owned(),
    };
    let frames = Memo::new(move |_| {
        let frames = |source: &Source| Vec::from_iter(source.history.frames().map(|frame| frame.at));
        session.selected_source(frames).unwrap_or_default()
    });
    let last = move || frames.with(|frames| frames.len().saturating_sub(1));
    let place = move || match session.cursor.get() {
        None => last(),
        Some(at) => frames.with(|frames| frames.partition_point(|frame| *frame <= at).saturating_sub(1)),
    };
    let go = move |place: usize| {
        let at =
            frames.with_untracked(|frames| frames.get(place).copied().filter(|_| place + 1 < frames.len()));
        session.cursor.set(at);
    };
    let text = move || {
        let at = session.cursor.get().or_else(|| frames.with(|frames| frames.last().copied()));
        let at = at.map(|at| at.to_rfc3339()).unwrap_or_default();
        let latest = if session.cursor.get().is_none() { " (latest)" } else { "" };
        format!("Response {} of {}{latest}, {at}", place() + 1, frames.with(Vec::len))
    };
    let problem = RwSignal::new(None::<String>);
    let what_if = move |_| match session.ring(|shown| scenario_from_ring(shown.ring(), shown.now)) {
        Some(Ok(handover)) => pending.leave(handover),
        Some(Err(error)) => problem.set(Some(error.to_string())),
        None => {}
    };
    let save = move |_| {
        let now = browser::clock().to_rfc3339();
        let stamp: String = now.chars().filter(|c| c.is_ascii_digit() || *c == 'T').take(15).collect();
        browser::download(&format!("ringside-recording-{stamp}.json"), &session.record(), "application/json");
    };
    let is_present = move || session.cursor.get().is_none();
    view! {
        <Fold id="past" title=Signal::derive(title)>
            <Show when=move || has_history.get()><Timeline /></Show>
            <div class="live-transport panel" role="group" aria-label="Time">
                <div class="row">
                    <button type="button" id="live-back" aria-label="Previous response" disabled=move || place() == 0
                        on:click=move |_| go(place().saturating_sub(1))>"\u{2039}"</button>
                    <input id="live-time" type="range" min="0" max=move || last().to_string() prop:value=move || place().to_string()
                        aria-label="Time" aria-valuetext=text
                        on:input=move |event| {
                            if let Ok(place) = event_target_value(&event).parse() {
                                go(place);
                            }
                        } />
                    <button type="button" id="live-forward" aria-label="Next response" disabled=is_present
                        on:click=move |_| go(place() + 1)>"\u{203a}"</button>
                    <button type="button" id="live-now" disabled=is_present on:click=move |_| session.cursor.set(None)>"Now"</button>
                </div>
                <p class="note" id="live-when">{text}</p>
                <div class="row">
                    <button type="button" id="what-if" on:click=what_if>"Continue in the simulator"</button>
                    <button type="button" id="save-recording" on:click=save>"Save recording"</button>
                </div>
                <p class="error" role="alert">{move || problem.get()}</p>
            </div>
        </Fold>
    }
}
