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
    /// Whether copying is the dialog's main action, which gets the initial focus.
    #[prop(optional)]
    is_primary: bool,
) -> impl IntoView {
    let copy_succeeded = RwSignal::new(None::<bool>);
    let textarea_ref = NodeRef::<leptos::html::Textarea>::new();
    let select_text = move || {
        if let Some(textarea) = textarea_ref.get_untracked() {
            textarea.select();
        }
    };
    Effect::new(move || {
        text.track();
        copy_succeeded.set(None);
    });
    let copy = move |_| {
        let text = text.get_untracked();
        leptos::task::spawn_local(async move {
            let copied = browser::copy_to_clipboard(text).await;
            copy_succeeded.set(Some(copied));
            if !copied {
                select_text();
            }
        });
    };
    let status_text = move || match copy_succeeded.get() {
        None => "",
        Some(true) => "Copied.",
        Some(false) => "The browser blocked copying. The text is selected: press Ctrl or ⌘ + C.",
    };
    view! {
        <div class="share-copied">
            <label for=id>{label}</label>
            <textarea id=id readonly spellcheck="false" rows=rows node_ref=textarea_ref data-testid=id
                prop:value=move || text.get() on:focus=move |_| select_text()></textarea>
            <button type="button" class:primary=is_primary autofocus=is_primary data-testid=format!("{id}-copy") on:click=copy>
                {if is_primary { format!("Copy {}", label.to_lowercase()) } else { "Copy".to_owned() }}
            </button>
            <p class="note" role="status">{status_text}</p>
        </div>
    }
}
