//! The story behind the verdict, as far as logs tell it: a few events, and when each pod ran.

use leptos::prelude::*;

use super::timeline::{Lanes, are_few_pods};
use crate::base::time::WallTime;
use crate::doctor::logs::report::lanes::lanes;
use crate::doctor::logs::{Moment, MomentKind, Reading, Stamp};
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::verdict::diagnosis::Judgement;
use crate::web::doctor::verdict::moment;

/// More events are in the fold about the logs.
const TOLD: usize = 5;

/// The story begins so many seconds before the trouble.
const BEFORE: i64 = 120;

/// Whether there is a picture of when each pod ran, small enough to stand beside the verdict.
pub(crate) fn has_lanes(log: &Reading) -> bool {
    are_few_pods(&log.timeline) && lanes(&log.timeline).is_some()
}

/// Nothing if there is only one event: the headline has it already.
#[component]
pub(crate) fn Story() -> impl IntoView {
    let (session, judgement) = (expect_context::<ClusterSession>(), expect_context::<Judgement>());
    let since = judgement.part(|judged| judged.situation.since);
    let events = Memo::new(move |_| {
        let log = session.log.get();
        let told = log.map(|log| telling(&log.timeline, since.get().flatten())).unwrap_or_default();
        if told.len() > 1 { told } else { Vec::new() }
    });
    let row = |event: Moment| {
        let at = WallTime::from_unix_nanos(event.at.0.into());
        view! { <li data-testid="event"><span class="mono soft">{moment(at)}</span><span>{event.text}</span></li> }
    };
    view! {
        <Show when=move || events.with(|events| !events.is_empty())>
            <ol class="story" id="events" aria-label="What happened">
                {move || events.get().into_iter().map(row).collect_view()}
            </ol>
        </Show>
    }
}

/// The events that led to the trouble, or the first ones if there is none. Without those of normal starts and stops, if there are many.
fn telling(timeline: &[Moment], since: Option<WallTime>) -> Vec<Moment> {
    let is_routine = |moment: &Moment| {
        matches!(moment.kind, MomentKind::Start | MomentKind::Joined | MomentKind::Up | MomentKind::Stopped)
    };
    let begins =
        since.and_then(|since| i64::try_from(since.unix_nanos()).ok()).map(|at| Stamp(at).plus(-BEFORE));
    let near = timeline.iter().filter(|moment| Some(moment.at) >= begins);
    let is_short = near.clone().nth(TOLD).is_none();
    near.filter(|moment| is_short || !is_routine(moment)).take(TOLD).cloned().collect()
}

/// When each pod ran.
#[component]
pub(crate) fn StoryLanes() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    move || {
        let log = session.log.get()?;
        lanes(&log.timeline).map(|(snapshot, history)| view! { <Lanes snapshot history /> })
    }
}
