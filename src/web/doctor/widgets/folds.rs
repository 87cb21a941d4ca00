//! Widgets shared across the page: collapsible sections, and expandable findings.

use leptos::html::Details;
use leptos::prelude::*;

use crate::doctor::case::report::Urgency;
use crate::doctor::rings::Finding;
use crate::web::doctor::verdict::diagnosis::DiagnosisMemo;

#[component]
pub(crate) fn CollapsibleSection(
    id: &'static str,
    #[prop(into)] title: Signal<String>,
    /// Whether the section is open until the user collapses it.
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

/// Renders `text`, unless the diagnosis summary already shows it, that is, unless one of its findings matches
/// `is_duplicate`.
pub(crate) fn unless_in_summary<V, F, T>(
    text: &str,
    is_duplicate: T,
    render: F,
) -> impl IntoView + use<V, F, T>
where
    V: IntoView + 'static,
    F: Fn(&str) -> V + Send + 'static,
    T: Fn(&Finding) -> bool + Send + Sync + 'static,
{
    let (diagnosis, text) = (expect_context::<DiagnosisMemo>(), text.to_owned());
    let is_in_summary = Memo::new(move |_| diagnosis.has_finding(&is_duplicate));
    move || (!is_in_summary.get()).then(|| render(&text))
}

/// The urgency label of a finding that doesn't come from a log.
pub(crate) const fn urgency_label(urgency: Urgency) -> &'static str {
    match urgency {
        Urgency::Act | Urgency::Look => urgency.title(),
        _ => "Good to know",
    }
}

/// An expandable finding. Its body is rendered when it is first opened.
pub(crate) fn finding_view<V: IntoView + 'static>(
    urgency: Urgency,
    label: &'static str,
    key: String,
    title: String,
    is_initially_open: bool,
    body: impl Fn() -> V + Send + Sync + 'static,
) -> impl IntoView {
    let was_opened = RwSignal::new(is_initially_open);
    let (class, icon) = match urgency {
        Urgency::Unknown => ("plain", "?"),
        Urgency::NothingFound => ("plain", "–"),
        // A harmless finding that doesn't come from a log ("Good to know") gets a neutral icon instead of a
        // check mark.
        Urgency::Harmless if label != urgency.title() => ("plain", "i"),
        Urgency::Harmless => ("good", "✓"),
        Urgency::Look => ("warn", "!"),
        Urgency::Wait => ("warn", "…"),
        Urgency::Act => ("bad", "✕"),
    };
    let node = NodeRef::<Details>::new();
    let on_toggle = move |_| {
        if node.get_untracked().is_some_and(|node| node.open()) {
            was_opened.set(true);
        }
    };
    view! {
        <li data-testid="finding" data-finding=key data-urgency=urgency.key()>
            <details open=is_initially_open node_ref=node on:toggle=on_toggle>
                <summary>
                    <span class=format!("sign {class}") aria-hidden="true">{icon}</span>
                    <span class="what">
                        <span class=format!("severity {class}")>{label}<span class="unseen">": "</span></span>
                        <span>{title}</span>
                    </span>
                    <span class="note mono doctor-id">{key.clone()}</span>
                </summary>
                <Show when=move || was_opened.get()><div class="doctor-body">{body()}</div></Show>
            </details>
        </li>
    }
}
