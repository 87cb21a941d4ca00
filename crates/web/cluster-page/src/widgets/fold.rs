//! A collapsible section, for details that aren't part of the answer.

use leptos::prelude::*;

#[component]
pub(crate) fn Fold(
    #[prop(optional)] id: Option<&'static str>,
    #[prop(into)] title: Signal<String>,
    /// What is inside.
    #[prop(optional, into)]
    note: Signal<String>,
    /// Whether the section is open until the user collapses it.
    #[prop(optional, into)]
    open: Signal<bool>,
    children: Children,
) -> impl IntoView {
    view! {
        <details class="fold" id=id open=move || open.get()>
            <summary><span>{move || title.get()}</span><span class="fold-note">{move || note.get()}</span></summary>
            <div class="folded">{children()}</div>
        </details>
    }
}
