//! Text formatting that several pages use.

use leptos::prelude::*;

use crate::doctor::finding::prose::{TextSpan, parse_spans};

/// A sentence in which text between backticks is code, and no short name is broken at its hyphens.
pub(super) fn unbroken(text: &str) -> impl IntoView + use<> {
    // Longer names may be wider than a phone.
    const SHORT: usize = 24;
    let word = |word: &str| {
        if word.contains('-') && word.len() <= SHORT {
            view! { <span class="whole">{word.to_owned()}</span> }.into_any()
        } else {
            word.to_owned().into_any()
        }
    };
    let piece = |piece: TextSpan<'_>| match piece {
        TextSpan::Words(words) => words.split_inclusive(' ').map(word).collect_view().into_any(),
        TextSpan::Code(code) => view! { <code>{code.to_owned()}</code> }.into_any(),
    };
    parse_spans(text).into_iter().map(piece).collect_view()
}
