//! The controls that the tabs of Share have in common.

use leptos::prelude::*;
use ringside_browser::browser;

/// A read-only text area with a Copy button. `rows` is the number of visible lines.
#[component]
pub(super) fn CopyField(
    label: &'static str,
    id: &'static str,
    #[prop(into)] text: Signal<String>,
    rows: u32,
) -> impl IntoView {
    let status = RwSignal::new("");
    let textarea_ref = NodeRef::<leptos::html::Textarea>::new();
    let select_text = move || _ = textarea_ref.get_untracked().inspect(|textarea| textarea.select());
    Effect::new(move || text.with(|_| status.set("")));
    let copy = move |_| {
        leptos::task::spawn_local(async move {
            if browser::copy_to_clipboard(text.get_untracked()).await {
                status.try_set("Copied.");
            } else if status.try_set("The browser blocked copying. Press Ctrl or ⌘ + C.").is_none() {
                select_text();
            }
        });
    };
    view! {
        <div class="share-copied">
            <textarea aria-label=label readonly spellcheck="false" rows=rows node_ref=textarea_ref data-testid=id
                prop:value=move || text.get() on:focus=move |_| select_text()></textarea>
            <button type="button" class="primary" autofocus data-testid=format!("{id}-copy") on:click=copy>"Copy "{label}</button>
            <p class="note" role="status">{status}</p>
        </div>
    }
}

/// A row of buttons of which one is pressed. Each choice has a value, a label and a test ID.
pub(super) fn segments<T: Copy + PartialEq + Send + Sync + 'static>(
    label: &'static str,
    chosen: RwSignal<T>,
    choices: &'static [(T, &'static str, &'static str)],
) -> impl IntoView {
    view! {
        <div class="share-choices" role="group" aria-label=label>
            {choices.iter().map(|&(value, label, id)| view! {
                <button type="button" data-testid=id aria-pressed=move || (chosen.get() == value).to_string()
                    on:click=move |_| chosen.set(value)>{label}</button>
            }).collect_view()}
        </div>
    }
}

pub(super) fn select_field<T: Copy + PartialEq + Send + Sync + 'static>(
    (label, id): (&'static str, &'static str),
    chosen: RwSignal<T>,
    choices: &'static [(T, &'static str)],
) -> impl IntoView {
    let choose = move |event| {
        let name = event_target_value(&event);
        if let Some((value, _)) = choices.iter().find(|(_, label)| *label == name) {
            chosen.set(*value);
        }
    };
    view! {
        <label>{label}
            <select data-testid=id on:change=choose>
                {choices.iter().map(|&(value, label)| view! {
                    <option value=label prop:selected=move || chosen.get() == value>{label}</option>
                }).collect_view()}
            </select>
        </label>
    }
}

pub(super) fn text_field(
    (label, id): (&'static str, &'static str),
    text: RwSignal<String>,
    placeholder: &'static str,
) -> impl IntoView {
    view! {
        <label>{label}
            <input type="text" data-testid=id placeholder=placeholder bind:value=text />
        </label>
    }
}
