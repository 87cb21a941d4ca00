//! A row that says whether pushes, queries or log lines are fine.

use leptos::prelude::*;
use ringside_engine::loki::service::Availability;
use ringside_whatif::breaking_points::Effect;

pub(crate) fn effect_row(Effect { level, title, detail }: Effect) -> impl IntoView {
    let level = match level {
        Availability::Works => "works",
        Availability::NoSpare => "at-risk",
        Availability::Fails => "fails",
    };
    view! {
        <li data-level=level><strong>{title}</strong>{(!detail.is_empty()).then(|| view! { " "<span>{detail}</span> })}</li>
    }
}
