//! Text formatting that is shared across the web UI.

use leptos::prelude::*;
use ringside_engine::base::markdown::{TextSpan, parse_spans};

/// Renders prose: text between backticks becomes `<code>`, and short hyphenated names such as `ingester-0`
/// don't wrap.
pub fn render_prose(text: &str) -> impl IntoView + use<> {
    // Longer names must be allowed to wrap, because they may be wider than a phone's screen.
    const MAX_NOWRAP_BYTES: usize = 24;
    let render_word = |word: &str| {
        if word.contains('-') && word.len() <= MAX_NOWRAP_BYTES {
            view! { <span class="whole">{word.to_owned()}</span> }.into_any()
        } else {
            word.to_owned().into_any()
        }
    };
    let render_span = |span: TextSpan<'_>| match span {
        TextSpan::Words(plain_text) => {
            plain_text.split_inclusive(' ').map(render_word).collect_view().into_any()
        }
        TextSpan::Code(code) => view! { <code>{code.to_owned()}</code> }.into_any(),
    };
    parse_spans(text).into_iter().map(render_span).collect_view()
}
