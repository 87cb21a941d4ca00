//! What the ring means for pushes, queries and log lines, and which pods can restart.

use std::collections::BTreeSet;

use leptos::prelude::*;
use ringside_change::route::step::{RouteTimers, Wait};
use ringside_cluster::history::ChangeKind;
use ringside_engine::base::text::{format_short_list, plural};
use ringside_engine::loki::service::Availability;
use ringside_whatif::breaking_points::Effect;

use crate::losses::{Losses, Restarts};
use crate::session::ClusterSession;
use crate::widgets::effects::effect_row;

#[component]
pub(super) fn StatusRows() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let losses = expect_context::<Losses>();
    let rows = Memo::new(move |_| {
        let model = losses.model.get()?;
        let config = model.ring.config();
        let requests = losses.present.get().into_iter().flat_map(|outcome| outcome.describe_present(config));
        let rows: Vec<_> =
            requests.chain(describe_danger_to_lines(session, config.replication_factor)).collect();
        (!rows.is_empty()).then_some(rows)
    });
    move || {
        rows.get().map(|rows| view! { <ul class="effects" id="status-rows">{rows.into_iter().map(effect_row).collect_view()}</ul> })
    }
}

/// A ring can't show that lines are safe. It can show that so many ingesters left that a query may skip the last copy.
fn describe_danger_to_lines(session: ClusterSession, replication_factor: usize) -> Option<Effect> {
    let now = session.current_frame()?.at;
    let index_delay = Wait::IndexAfterFlush.duration(RouteTimers::default());
    let count = session.with_selected_source(|source| {
        let past = source.history.changes().rev().skip_while(|change| change.at > now);
        let recent = past.take_while(|change| now.since(change.at) < Some(index_delay));
        let departures = recent.filter(|change| matches!(change.what, ChangeKind::Left(_)));
        departures.map(|change| &change.id).collect::<BTreeSet<_>>().len()
    })?;
    (count >= replication_factor.div_ceil(2)).then(|| Effect {
        level: Availability::NoSpare,
        title: "Log lines may be hidden or lost",
        detail: format!(
            "{} left the ring in the last {} minutes. Queries can lack recent lines, unless those \
             pods are back with their volumes. Keep the volumes.",
            plural(count as u64, "ingester"),
            index_delay.as_secs() / 60
        ),
    })
}

#[component]
pub(crate) fn RestartAdvice() -> impl IntoView {
    let losses = expect_context::<Losses>();
    move || {
        let text = match losses.restarts.get()? {
            Restarts::NeedSettings => {
                "That depends on zone awareness and the replication factor. Confirm them in the card at the ring, or paste a \
                 distributor’s /config."
                    .to_owned()
            }
            Restarts::Only(pods) if pods.is_empty() => "None of the ACTIVE ingesters: requests would fail meanwhile.".to_owned(),
            Restarts::Only(pods) => format!(
                "If you have to, {} can restart one at a time without failing requests, as marked in the ring. \
                 A pod needs a volume to keep its logs, and by default won’t become Ready until every other entry is \
                 ACTIVE or forgotten.",
                format_short_list(&pods.iter().map(|pod| losses.short_name(pod)).collect::<Vec<_>>(), 4)
            ),
        };
        Some(
            view! { <section class="part" id="restarts"><h2>"Which pods can restart?"</h2><p>{text}</p></section> },
        )
    }
}
