//! The traced stream’s walk in words: who keeps the stream, and why.

use leptos::prelude::*;

use crate::base::text::format_count;
use crate::draw::ring::{Stop, StopOutcome};
use crate::simulator::run::ownership::CloudMode;
use crate::web::simulator::session::pane::cluster_pane;
use crate::web::simulator::session::{SimulatorSession, SimulatorState};

/// With more stops than this, skipped tokens in a row share a line.
const MAX_ROWS: usize = 6;

#[derive(Debug, Clone, PartialEq, Eq)]
struct WalkText {
    /// Empty for a bare position.
    labels: String,
    key: u32,
    rows: Vec<(Stop, String, String)>,
}

fn walk_text(state: &mut SimulatorState) -> Option<WalkText> {
    let diagram = cluster_pane(&state.panes, false)?.diagram();
    let view = diagram.view();
    let stream = view.stream.as_ref()?;
    let to_row =
        |stop: Stop| (stop, stop.title(view), stop.notes(view).into_iter().next().unwrap_or_default());
    let rows = diagram.walk()?.condensed(MAX_ROWS).into_iter().map(to_row).collect();
    Some(WalkText { labels: stream.labels.to_string(), key: stream.key, rows })
}

#[component]
pub(super) fn WalkList() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let text = Memo::new(move |_| session.with_tracked(walk_text).flatten());
    let render_row = |(stop, title, note): (Stop, String, String)| {
        let number = match stop.outcome {
            StopOutcome::Replica { number, .. } => number.to_string(),
            _ => "–".to_owned(),
        };
        view! {
            <li class:skipped=!stop.is_replica() class:refused=stop.is_refused() title=format!("Token {}", format_count(stop.token.into()))>
                <span class="lab-stop">{number}</span>" "<span><b>{title}</b>" "<small>{note}</small></span>
            </li>
        }
    };
    move || {
        let WalkText { labels, key, rows } = text.get().filter(|_| session.cloud_mode.get().is_none())?;
        let key = format_count(key.into());
        let (subject, reason) = if labels.is_empty() {
            ("a stream here".into_any(), format!("Loki walks clockwise from {key}"))
        } else {
            (
                view! { <code>{labels}</code> }.into_any(),
                format!("It hashes to {key}. From there Loki walks clockwise"),
            )
        };
        Some(view! {
            <section class="lab-walk" data-testid="walk">
                <h3>"Who keeps "{subject}"?"</h3>
                <p title="The hash covers the tenant, the labels and the service_name that Loki adds.">
                    {reason}" and takes the owners of the next tokens:"
                </p>
                <ol>{rows.into_iter().map(render_row).collect_view()}</ol>
            </section>
        })
    }
}

/// Once an ingester has joined or left, offers to show which streams changed owner.
#[component]
pub(super) fn MovedStreamsButton() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let has_changed = Memo::new(move |_| {
        let cloud = session.with_tracked(|state| {
            let view = cluster_pane(&state.panes, false)?.diagram().view();
            state.simulator.current().record().stream_cloud(state.now(), view, CloudMode::Ring)
        });
        cloud.flatten().is_some_and(|cloud| cloud.has_changed)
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
