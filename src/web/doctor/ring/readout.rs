//! One line below the picture about what is under the pointer, otherwise about the selection.

use leptos::prelude::*;

use super::model::RingShown;
use super::token_table::{range, share};
use crate::base::text;
use crate::base::time::age_text;
use crate::draw::{Focus, Target, state_style};
use crate::web::doctor::session::ClusterSession;

#[component]
pub(crate) fn Readout() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let parts = Memo::new(move |_| {
        let focus = session.focus.get();
        session.each_ring(|shown| describe(shown, focus)).unwrap_or_default()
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

fn describe(shown: &RingShown, focus: Focus) -> Vec<String> {
    let selected = focus.token.map(Target::Token).or(focus.instance.map(Target::Instance));
    let picture = &shown.picture;
    match focus.hover.or(selected) {
        Some(Target::Token(position)) => {
            let Some(arc) = picture.arc(position) else { return Vec::new() };
            let owner = picture.ring().id(arc.owner);
            let Some(state) = shown.rows.get(arc.owner as usize).map(|row| row.state) else {
                return Vec::new();
            };
            vec![
                format!("{} {owner} {}", state_style::sign(state), state.name()),
                format!("token {}", arc.token),
                format!("keys {}", range(arc)),
                format!("{} keys, {} of the ring", text::count(arc.keys), share(arc)),
            ]
        }
        Some(Target::Instance(instance)) => {
            let Some(row) = shown.rows.get(instance as usize) else { return Vec::new() };
            let age =
                row.heartbeat_age.map_or("in the future".to_owned(), |age| format!("{} ago", age_text(age)));
            let mut parts = vec![
                format!("{} {} {}", state_style::sign(row.state), row.id, row.state.name()),
                format!("heartbeat {age}"),
                format!("{} tokens", text::count(row.tokens as u64)),
                format!("owns {}", text::share(row.percent)),
            ];
            if !row.zone.is_empty() {
                parts.insert(1, row.zone.clone());
            }
            parts
        }
        None => Vec::new(),
    }
}
