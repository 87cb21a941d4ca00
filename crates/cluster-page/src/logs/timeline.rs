//! The logs in chronological order: a diagram of when each pod ran, and the list of events.

use leptos::prelude::*;
use ringside_doctor::logs::report::lanes::build_lanes;
use ringside_doctor::logs::{LogEvent, LogEventKind};
use ringside_draw::Interaction;
use ringside_draw::timeline::{TimeWindow, TimelineDiagram};
use ringside_engine::base::time::Instant;

use crate::widgets::drawing::canvas_for;
use crate::widgets::fold::Fold;
use crate::widgets::prose::expandable_list;

/// How many events are shown before the user expands the list.
const INITIAL_EVENT_ROWS: usize = 30;

/// The list of events; renders nothing if the lines have no timestamps.
#[component]
pub(crate) fn LogTimeline(events: Vec<LogEvent>) -> impl IntoView {
    (!events.is_empty()).then(|| {
        view! {
            {pod_lanes(&events)}
            <Fold id="timeline" title="All events (UTC)">
                <ol class="moments">{expandable_list(events, INITIAL_EVENT_ROWS, "moments", event_row)}</ol>
            </Fold>
        }
    })
}

/// The diagram of when each pod ran, with one lane per pod.
fn pod_lanes(events: &[LogEvent]) -> Option<impl IntoView + use<>> {
    let (snapshot, history) = build_lanes(events)?;
    let (lane_count, event_count) = (history.lanes.len(), history.milestones.len());
    let label = format!(
        "When each of {lane_count} pods ran, with {event_count} events. The list of all events has the same data."
    );
    let node = canvas_for(
        RwSignal::new_local((snapshot, history, TimelineDiagram::new())),
        |(snapshot, history, timeline), size, scene| {
            let end = history.explored.max(Instant::from_nanos(1_000_000_000));
            let window = TimeWindow { from: Instant::START, to: end + end.since(Instant::START) / 20 };
            timeline.paint(history, snapshot, window, &Interaction::default(), size, scene);
            false
        },
    );
    Some(view! {
        <figure class="doctor-lanes" style:height=format!("{}px", 56 + 26 * lane_count)>
            <canvas data-testid="lanes" role="img" aria-label=label node_ref=node></canvas>
        </figure>
    })
}

fn event_row(event: &LogEvent) -> impl IntoView + use<> {
    let (class, icon) = match event.kind {
        LogEventKind::Start => ("plain", "▷"),
        LogEventKind::Joined => ("good", "●"),
        LogEventKind::Up => ("good", "✓"),
        LogEventKind::Incident => ("warn", "!"),
        LogEventKind::PeerFailed => ("warn", "○"),
        LogEventKind::Stopping => ("plain", "▽"),
        LogEventKind::Stopped => ("plain", "■"),
        LogEventKind::Crashed | LogEventKind::Vanished => ("bad", "✕"),
    };
    view! {
        <li data-testid="moment">
            <time class="mono" title=event.at.to_rfc3339()>{event.at.time_of_day()}</time>
            <span class=format!("moment-sign {class}") aria-hidden="true">{icon}</span>
            <span>{event.text.clone()}</span>
        </li>
    }
}
