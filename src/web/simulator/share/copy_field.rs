//! A read-only text field with a Copy button.

use leptos::prelude::*;

use crate::web::browser;

/// A labelled, read-only text area with a Copy button. `rows` is the number of visible lines.
#[component]
pub(super) fn CopyField(
    label: &'static str,
    id: &'static str,
    #[prop(into)] text: Signal<String>,
    rows: u32,
    /// Whether the Copy button gets the initial focus.
    #[prop(optional)]
    is_first: bool,
) -> impl IntoView {
    let copy_result = RwSignal::new(None::<bool>);
    let field = NodeRef::<leptos::html::Textarea>::new();
    let select = move || {
        if let Some(field) = field.get_untracked() {
            field.select();
        }
    };
    Effect::new(move || {
        text.track();
        copy_result.set(None);
    });
    let copy = move |_| {
        let text = text.get_untracked();
        leptos::task::spawn_local(async move {
            let copied = browser::copy_to_clipboard(text).await;
            copy_result.set(Some(copied));
            if !copied {
                select();
            }
        });
    };
    let status_text = move || match copy_result.get() {
        None => "",
        Some(true) => "Copied.",
        Some(false) => "The browser blocked copying. The text is selected: press Ctrl or ⌘ + C.",
    };
    view! {
        <div class="share-copied">
            <label for=id>{label}</label>
            <textarea id=id readonly spellcheck="false" rows=rows node_ref=field data-testid=id
                prop:value=move || text.get() on:focus=move |_| select()></textarea>
            <button type="button" autofocus=is_first data-testid=format!("{id}-copy") on:click=copy>"Copy"</button>
            <p class="note" role="status">{status_text}</p>
        </div>
    }
}
