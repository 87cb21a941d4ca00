//! What the ring means for pushes and queries, and which pods can restart.

use leptos::prelude::*;
use ringside_engine::base::text::format_short_list;

use crate::losses::{Losses, Restarts};
use crate::widgets::effects::effect_row;

#[component]
pub(super) fn StatusRows() -> impl IntoView {
    let losses = expect_context::<Losses>();
    let rows = Memo::new(move |_| {
        let model = losses.model.get()?;
        let config = model.ring.config();
        let requests = losses.present.get().into_iter().flat_map(|outcome| outcome.describe_present(config));
        let rows: Vec<_> = requests.collect();
        (!rows.is_empty()).then_some(rows)
    });
    move || {
        rows.get().map(|rows| view! { <ul class="effects" id="status-rows">{rows.into_iter().map(effect_row).collect_view()}</ul> })
    }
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
