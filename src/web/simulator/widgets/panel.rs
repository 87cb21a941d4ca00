use std::collections::BTreeSet;

use leptos::ev::FocusEvent;
use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

/// A section that can be opened, and remembers it.
#[component]
pub(crate) fn Part(opened: RwSignal<BTreeSet<String>>, title: String, children: ChildrenFn) -> impl IntoView {
    let key = StoredValue::new(title.clone());
    let is_open = Memo::new(move |_| opened.with(|opened| key.with_value(|key| opened.contains(key))));
    let toggle = move |event: leptos::ev::MouseEvent| {
        // Prevents the element from opening itself, as the state does that.
        event.prevent_default();
        opened.update(|opened| {
            let key = key.get_value();
            if !opened.remove(&key) {
                opened.insert(key);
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

/// Whether the focus leaves an element with everything in it.
pub(crate) fn is_left(whole: NodeRef<Div>, event: &FocusEvent) -> bool {
    let to = event.related_target().and_then(|to| to.dyn_into::<web_sys::Node>().ok());
    !whole.get_untracked().is_some_and(|whole| whole.contains(to.as_ref()))
}
