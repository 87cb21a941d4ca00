//! Shared by all parts of the page: folds, and findings that can be opened.

use leptos::html::Details;
use leptos::prelude::*;

use crate::doctor::case::report::Urgency;
use crate::doctor::rings::Finding;
use crate::web::doctor::verdict::diagnosis::Judgement;

/// A part of the page that is folded. Its title says what is inside.
#[component]
pub(crate) fn Fold(
    id: &'static str,
    #[prop(into)] title: Signal<String>,
    /// Whether it is open until the reader folds it.
    #[prop(optional, into)]
    open: Signal<bool>,
    children: Children,
) -> impl IntoView {
    view! {
        <details class="fold" id=id open=move || open.get()>
            <summary>{move || title.get()}</summary>
            <div class="folded">{children()}</div>
        </details>
    }
}

/// Shows a text, unless a finding of the answer already has it.
pub(crate) fn unless_told<V, F, T>(text: &str, tells: T, show: F) -> impl IntoView + use<V, F, T>
where
    V: IntoView + 'static,
    F: Fn(&str) -> V + Send + 'static,
    T: Fn(&Finding) -> bool + Send + Sync + 'static,
{
    let (judgement, text) = (expect_context::<Judgement>(), text.to_owned());
    let is_told = Memo::new(move |_| judgement.tells(&tells));
    move || (!is_told.get()).then(|| show(&text))
}

/// How urgent a finding is that is not from a log.
pub(crate) const fn word(urgency: Urgency) -> &'static str {
    match urgency {
        Urgency::Act | Urgency::Look => urgency.title(),
        _ => "Good to know",
    }
}

/// A finding: its title, and details that are rendered when first opened.
pub(crate) fn finding<V: IntoView + 'static>(
    urgency: Urgency,
    word: &'static str,
    key: String,
    title: String,
    open: bool,
    body: impl Fn() -> V + Send + Sync + 'static,
) -> impl IntoView {
    let opened = RwSignal::new(open);
    let (class, mark) = match urgency {
        Urgency::Unknown => ("plain", "?"),
        Urgency::NothingFound => ("plain", "\u{2013}"),
        // Notes are neutral, not good news.
        Urgency::Harmless if word != urgency.title() => ("plain", "i"),
        Urgency::Harmless => ("good", "\u{2713}"),
        Urgency::Look => ("warn", "!"),
        Urgency::Wait => ("warn", "\u{2026}"),
        Urgency::Act => ("bad", "\u{2715}"),
    };
    let node = NodeRef::<Details>::new();
    let toggled = move |_| {
        if node.get_untracked().is_some_and(|node| node.open()) {
            opened.set(true);
        }
    };
    view! {
        <li data-testid="finding" data-finding=key data-urgency=urgency.key()>
            <details open=open node_ref=node on:toggle=toggled>
                <summary>
                    <span class=format!("sign {class}") aria-hidden="true">{mark}</span>
                    <span class="what">
                        <span class=format!("severity {class}")>{word}<span class="unseen">": "</span></span>
                        <span>{title}</span>
                    </span>
                    <span class="note mono doctor-id">{key.clone()}</span>
                </summary>
                <Show when=move || opened.get()><div class="doctor-body">{body()}</div></Show>
            </details>
        </li>
    }
}
