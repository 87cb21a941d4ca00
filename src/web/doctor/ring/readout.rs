//! The line below the ring diagram that describes the hovered element, or else the selection.

use leptos::prelude::*;

use super::model::DisplayedRing;
use super::token_table::{format_key_range, format_key_share};
use crate::base::text;
use crate::base::time::format_age;
use crate::draw::{RealRingFocus, RealRingTarget, state_style};
use crate::web::doctor::session::ClusterSession;

#[component]
pub(crate) fn RingReadout() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let parts = Memo::new(move |_| {
        let focus = session.focus.get();
        session.with_ring(|displayed| describe_focus(displayed, focus)).unwrap_or_default()
    });
    view! {
        <p class="readout" id="readout">
            {move || {
                let parts = parts.get();
                if parts.is_empty() {
                    view! { <span class="soft">"Point at an arc or instance for details."</span> }.into_any()
                } else {
                    parts.into_iter().map(|part| view! { <span>{part}</span> }).collect_view().into_any()
                }
            }}
        </p>
    }
}

fn describe_focus(displayed: &DisplayedRing, focus: RealRingFocus) -> Vec<String> {
    let selected = focus.token.map(RealRingTarget::Token).or(focus.instance.map(RealRingTarget::Instance));
    let diagram = &displayed.diagram;
    match focus.hover.or(selected) {
        Some(RealRingTarget::Token(position)) => {
            let Some(arc) = diagram.arc_at(position) else { return Vec::new() };
            let owner = diagram.ring().id(arc.owner);
            let Some(state) = displayed.rows.get(arc.owner as usize).map(|row| row.state) else {
                return Vec::new();
            };
            vec![
                format!("{} {owner} {}", state_style::state_symbol(state), state.name()),
                format!("token {}", arc.token),
                format!("keys {}", format_key_range(arc)),
                format!("{} keys, {} of the ring", text::format_count(arc.keys), format_key_share(arc)),
            ]
        }
        Some(RealRingTarget::Instance(instance)) => {
            let Some(row) = displayed.rows.get(instance as usize) else { return Vec::new() };
            let age = row
                .heartbeat_age
                .map_or("in the future".to_owned(), |age| format!("{} ago", format_age(age)));
            let mut parts = vec![
                format!("{} {} {}", state_style::state_symbol(row.state), row.id, row.state.name()),
                format!("heartbeat {age}"),
                format!("{} tokens", text::format_count(row.tokens as u64)),
                format!("owns {}", text::format_fixed_percent(row.percent)),
            ];
            if !row.zone.is_empty() {
                parts.insert(1, row.zone.clone());
            }
            parts
        }
        None => Vec::new(),
    }
}
