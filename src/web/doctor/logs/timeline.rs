//! What the logs tell in the order of time: a picture of when each pod ran, and the events.

use std::collections::BTreeSet;

use leptos::prelude::*;

use crate::base::time::Instant;
use crate::doctor::logs::report::lanes::lanes;
use crate::doctor::logs::{Moment, MomentKind};
use crate::draw::Interaction;
use crate::draw::snapshot::{History, Snapshot};
use crate::draw::timeline::{TimeWindow, TimelinePicture};
use crate::web::doctor::widgets::drawing::Drawing;
use crate::web::doctor::widgets::prose::cut;

/// So many lanes fit beside the verdict.
const FEW_PODS: usize = 12;

/// Events shown at first.
const MOMENTS: usize = 30;

/// Whether there are several pods, and few enough for a small picture.
pub(crate) fn are_few_pods(moments: &[Moment]) -> bool {
    let pods = BTreeSet::from_iter(moments.iter().map(|moment| &*moment.pod).filter(|pod| !pod.is_empty()));
    (2..=FEW_PODS).contains(&pods.len())
}

/// The events, if lines have times.
#[component]
pub(crate) fn LogTimeline(moments: Vec<Moment>) -> impl IntoView {
    // That of a few pods stands beside the verdict.
    let picture = if are_few_pods(&moments) { None } else { lanes(&moments) };
    let picture = picture.map(|(snapshot, history)| view! { <Lanes snapshot history /> });
    (!moments.is_empty()).then(|| {
        view! {
            <section class="panel" aria-labelledby="timeline-title" id="timeline">
                <h2 id="timeline-title">"All events (UTC)"</h2>
                {picture}
                <ol class="moments">{cut(moments, MOMENTS, "moments", moment)}</ol>
            </section>
        }
    })
}

#[component]
pub(crate) fn Lanes(snapshot: Snapshot, history: History) -> impl IntoView {
    let (lanes, events) = (history.lanes.len(), history.milestones.len());
    let label = format!(
        "When each of {lanes} pods ran, with {events} events. The list of all events has the same data."
    );
    let drawing = Drawing::new(
        (snapshot, history, TimelinePicture::new()),
        |(snapshot, history, strip), size, scene| {
            let end = history.explored.max(Instant::from_nanos(1_000_000_000));
            let window = TimeWindow { from: Instant::START, to: end + end.since(Instant::START) / 20 };
            strip.paint(history, snapshot, window, &Interaction::default(), size, scene);
            false
        },
    );
    view! {
        <figure class="doctor-lanes" style:height=format!("{}px", 56 + 26 * lanes)>
            <canvas data-testid="lanes" role="img" aria-label=label node_ref=drawing.node></canvas>
        </figure>
    }
}

fn moment(moment: &Moment) -> impl IntoView + use<> {
    let (class, sign) = match moment.kind {
        MomentKind::Start => ("plain", "\u{25b7}"),
        MomentKind::Joined => ("good", "\u{25cf}"),
        MomentKind::Up => ("good", "\u{2713}"),
        MomentKind::Incident => ("warn", "!"),
        MomentKind::PeerFailed => ("warn", "\u{25cb}"),
        MomentKind::Stopping => ("plain", "\u{25bd}"),
        MomentKind::Stopped => ("plain", "\u{25a0}"),
        MomentKind::Crashed | MomentKind::Vanished => ("bad", "\u{2715}"),
    };
    view! {
        <li data-testid="moment">
            <time class="mono" title=moment.at.to_text()>{moment.at.clock()}</time>
            <span class=format!("moment-sign {class}") aria-hidden="true">{sign}</span>
            <span>{moment.text.clone()}</span>
        </li>
    }
}
