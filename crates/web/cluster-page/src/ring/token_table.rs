//! The tokens of the selected instance, with the keys that each owns.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_draw::{RealRingTarget, TokenArc};
use ringside_engine::base::text;

use super::model::DisplayedRing;
use crate::session::ClusterSession;
use crate::widgets::virtual_table::virtual_table;

/// The table of the selected instance's tokens. It is initially collapsed, and empty until an instance is
/// selected.
#[component]
pub(crate) fn TokenTable() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let selected_instance = Memo::new(move |_| session.focus.with(|focus| focus.instance));
    let tokens = Memo::new(move |_| {
        let tokens =
            session.with_ring(|displayed| token_positions(displayed, selected_instance.get()?)).flatten();
        Arc::new(tokens.unwrap_or_default())
    });
    let title = move || {
        let name = session
            .with_ring(|displayed| Some(displayed.rows.get(selected_instance.get()? as usize)?.id.clone()));
        let count = text::format_count(tokens.get().len() as u64);
        name.flatten()
            .map_or("Tokens: select an instance".to_owned(), |name| format!("Tokens of {name} ({count})"))
    };
    let headers = view! {
        <th scope="col" class="number">"Token"</th>
        <th scope="col">"Owns keys"</th>
        <th scope="col" class="number">"Keys"</th>
        <th scope="col" class="number">"Share of the ring"</th>
    };
    let selected_token = move || session.focus.with(|focus| focus.token);
    let render_row = move |index, token| session.arc_at(token).map(|arc| token_row(session, arc, index));
    view! {
        <details class="panel table" id="tokens-details">
            <summary><h2>{title}</h2></summary>
            {virtual_table("token-table", "Tokens", headers, tokens, selected_token, render_row)}
            <p class="note">
                "A key belongs to the first token above it, in any zone. The column “Owns” above \
                 counts each zone by itself, so the numbers differ when there are several zones."
            </p>
        </details>
    }
}

/// The positions of an instance's tokens among all tokens of the ring.
fn token_positions(displayed: &DisplayedRing, instance: u32) -> Option<Vec<usize>> {
    let (_, desc) = displayed.ring().instances().get(instance as usize)?;
    Some(desc.tokens.iter().filter_map(|&token| displayed.diagram.position_of(instance, token)).collect())
}

fn token_row(session: ClusterSession, arc: TokenArc, index: usize) -> impl IntoView {
    let is_selected = move || session.focus.with(|focus| focus.token == Some(arc.position));
    let set_hover = move |target| session.focus.update(|focus| focus.hover = target);
    view! {
        <tr data-testid="token-row" aria-rowindex=index + 2 class:selected=is_selected
            on:pointerenter=move |_| set_hover(Some(RealRingTarget::Token(arc.position)))
            on:pointerleave=move |_| set_hover(None)
            on:click=move |_| session.select_token(arc.position)>
            <th scope="row" class="number">
                <button type="button" class="name mono" aria-pressed=move || is_selected().to_string()>{arc.token}</button>
            </th>
            <td class="mono">{format_key_range(arc)}</td>
            <td class="number">{text::format_count(arc.keys)}</td>
            <td class="number">{format_key_share(arc)}</td>
        </tr>
    }
}

/// Formats the range of keys that a token owns, including both ends.
pub(crate) fn format_key_range(arc: TokenArc) -> String {
    format!("{} – {}", arc.from, arc.token.wrapping_sub(1))
}

/// The arc's share of all keys.
pub(crate) fn format_key_share(arc: TokenArc) -> String {
    text::format_percent(arc.keys as f64 / ringside_draw::geometry::KEY_COUNT * 100.0)
}
