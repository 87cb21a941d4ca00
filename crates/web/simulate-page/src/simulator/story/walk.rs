//! The traced stream’s walk in words: who keeps the stream, and why.

use leptos::prelude::*;
use ringside_draw::ring::Stop;
use ringside_engine::base::text::format_count;
use ringside_simulator::run::ownership::CloudMode;

use crate::simulator::session::{SimulatorSession, SimulatorState};

/// With more stops than this, skipped tokens in a row are named together.
const MAX_STOPS: usize = 6;

fn describe_walk(state: &mut SimulatorState) -> Option<(String, Vec<String>)> {
    let diagram = state.diagram()?;
    let view = diagram.shown_view();
    let stream = view.stream.as_ref()?;
    let subject = if stream.labels.is_empty() { "a stream here" } else { &stream.labels };
    let question =
        format!("Who keeps {subject}? Loki walks clockwise from {}:", format_count(stream.key.into()));
    let describe_stop = |stop: Stop| format!("{}: {}", stop.title(view), stop.notes(view)[0]);
    Some((question, diagram.walk()?.condensed(MAX_STOPS).into_iter().map(describe_stop).collect()))
}

/// What the strip below the ring shows, for screen readers.
#[component]
pub(super) fn WalkText() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let text = session.tick_memo(describe_walk);
    move || {
        let (question, stops) = text.get().filter(|_| session.cloud_mode.get().is_none())?;
        Some(view! {
            <div class="unseen" data-testid="walk">
                <p>{question}</p>
                <ol>{stops.into_iter().map(|stop| view! { <li>{stop}</li> }).collect_view()}</ol>
            </div>
        })
    }
}

/// Once an ingester has joined or left, offers to show which streams changed owner.
#[component]
pub(super) fn MovedStreamsButton() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let has_changed = session.tick_memo(|state| {
        let record = state.simulator.current().record();
        let cloud = state
            .diagram()
            .and_then(|diagram| record.stream_cloud(state.now(), diagram.view(), CloudMode::Ring));
        cloud.is_some_and(|cloud| cloud.has_changed)
    });
    let is_shown = move || session.cloud_mode.get().is_some();
    view! {
        <Show when=move || has_changed.get() || is_shown()>
            <button type="button" class="chip" data-testid="moved-streams"
                on:click=move |_| session.show_cloud((!is_shown()).then_some(CloudMode::Ring))>
                {move || if is_shown() { "Show one stream" } else { "Show which streams moved" }}
            </button>
        </Show>
    }
}
