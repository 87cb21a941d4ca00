//! A collapsible section for panels, and a focus helper for popups.

use std::collections::BTreeSet;

use leptos::ev::FocusEvent;
use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

/// A collapsible section. `expanded_titles` holds the titles of the open sections, so that their state
/// survives re-rendering.
#[component]
pub(crate) fn DetailsSection(
    expanded_titles: RwSignal<BTreeSet<String>>,
    title: String,
    children: ChildrenFn,
) -> impl IntoView {
    let key = StoredValue::new(title.clone());
    let is_open = Memo::new(move |_| {
        expanded_titles.with(|expanded_titles| key.with_value(|key| expanded_titles.contains(key)))
    });
    let toggle = move |event: leptos::ev::MouseEvent| {
        // The `is_open` signal controls the `open` attribute, so prevent the element from toggling itself.
        event.prevent_default();
        expanded_titles.update(|expanded_titles| {
            let key = key.get_value();
            if !expanded_titles.remove(&key) {
                expanded_titles.insert(key);
            }
        });
    };
    view! {
        <details class="lab-part" open=move || is_open.get()>
            <summary on:click=toggle><h3>{title}</h3></summary>
            <Show when=move || is_open.get()>{children()}</Show>
        </details>
    }
}

/// Whether the focus moves out of `container` and all its descendants.
pub(crate) fn is_focus_leaving(container: NodeRef<Div>, event: &FocusEvent) -> bool {
    let new_focus = event.related_target().and_then(|new_focus| new_focus.dyn_into::<web_sys::Node>().ok());
    !container.get_untracked().is_some_and(|element| element.contains(new_focus.as_ref()))
}
