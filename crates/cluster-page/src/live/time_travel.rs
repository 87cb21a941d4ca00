//! Controls for moving through the recorded responses, and for saving them.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::watch::Source;

use super::timeline::Timeline;
use crate::session::ClusterSession;

/// The timeline with its slider. Renders nothing until a source has responded twice.
#[component]
pub(crate) fn HistoryControls() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_history = Memo::new(move |_| {
        session.with_sources(|sources| sources.iter().any(|source| source.history.frames().nth(1).is_some()))
    });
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
        let at = at.map(browser::format_time_of_day).unwrap_or_default();
        let latest_suffix = if session.cursor.get().is_none() { " (latest)" } else { "" };
        format!("Response {} of {}{latest_suffix}, {at}", current_index() + 1, frame_times.with(Vec::len))
    };
    let is_latest = move || session.cursor.get().is_none();
    view! {
        <Show when=move || has_history.get()>
            <div class="live-transport" id="past" role="group" aria-label="Time">
                <Timeline />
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
            </div>
        </Show>
    }
}

#[component]
pub(crate) fn SaveRecordingButton() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let save_recording = move |_| {
        let now = browser::wall_clock().to_rfc3339();
        let timestamp: String = now.chars().filter(|c| c.is_ascii_digit() || *c == 'T').take(15).collect();
        browser::download(
            &format!("ringside-recording-{timestamp}.json"),
            &session.to_recording(),
            "application/json",
        );
    };
    view! { <button type="button" class="chip" id="save-recording" on:click=save_recording>"Save recording"</button> }
}
