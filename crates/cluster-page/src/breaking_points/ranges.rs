//! The legend of the ring's band: its ranges as one bar, sorted by what becomes of their pushes.

use leptos::prelude::*;
use ringside_draw::timeline::format_share;

use crate::losses::Losses;

#[component]
pub(crate) fn SortedRanges() -> impl IntoView {
    let losses = expect_context::<Losses>();
    move || {
        let outcome = losses.shown.get()?;
        let failing = outcome.impact.unwritable_share;
        let affected = failing + outcome.weakened_share;
        let [fail, weakened, others] = match losses.victim_name() {
            Some(name) => ["would fail".into(), format!("use {name}, but would work"), "don’t use it".into()],
            None if affected > 0.0 => {
                ["fail", "lack an ingester, but work", "are complete"].map(String::from)
            }
            None => return None,
        };
        let mut parts = vec![
            ("failing", failing, fail),
            ("weakened", outcome.weakened_share, weakened),
            ("other", 1.0 - affected, others),
        ];
        parts.retain(|(_, share, _)| *share > 1e-9);
        let bars = parts.iter().map(
            |(kind, share, _)| view! { <i data-range=*kind style:width=format!("{}%", share * 100.0)></i> },
        );
        let bars = bars.collect_view();
        let items = parts.into_iter().map(|(kind, share, text)| view! { <li data-range=kind><strong>{format_share(share)}</strong>" "{text}</li> });
        Some(view! {
            <div id="sorted-ranges">
                <strong>"The ring’s ranges, sorted"</strong>
                <div aria-hidden="true">{bars}</div>
                <ul>{items.collect_view()}</ul>
            </div>
        })
    }
}
