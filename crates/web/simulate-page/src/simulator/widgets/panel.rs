//! The frame of a panel, a collapsible section for panels, and helpers for the focus.

use std::collections::BTreeSet;

use leptos::ev::FocusEvent;
use leptos::html::{Aside, Div};
use leptos::prelude::*;
use ringside_browser::browser;
use wasm_bindgen::JsCast;

use crate::simulator::session::open_panels::SideTab;

/// A panel beside the diagram, or a sheet at the bottom of a narrow screen. It takes the focus when it opens
/// and gives it back when it closes; Escape and a button close it.
#[component]
pub(crate) fn Panel(open_tab: RwSignal<Option<SideTab>>, children: Children) -> impl IntoView {
    let panel_ref = NodeRef::<Aside>::new();
    let opener = StoredValue::new_local(None::<web_sys::HtmlElement>);
    let is_open = Memo::new(move |_| open_tab.get().is_some());
    let label = move || open_tab.get().map_or("", SideTab::title);
    Effect::watch(
        move || is_open.get(),
        move |is_open, _, _| {
            let Some(panel) = panel_ref.get_untracked() else { return };
            let focused = browser::focused_element();
            if *is_open {
                opener.set_value(focused.and_then(|element| element.dyn_into().ok()));
                request_animation_frame(move || drop(panel.focus()));
            } else if focused
                .is_none_or(|element| element.tag_name() == "BODY" || panel.contains(Some(&element)))
            {
                opener.get_value().inspect(|opener| drop(opener.focus()));
            }
        },
        false,
    );
    let close_on_escape = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            event.prevent_default();
            open_tab.set(None);
        }
    };
    view! {
        <aside class="lab-panel" id="lab-side" node_ref=panel_ref aria-label=label tabindex="-1"
            hidden=move || !is_open.get() on:keydown=close_on_escape>
            <header>
                <h2>{label}</h2>
                <button type="button" class="quiet icon lab-shut" aria-label="Close" title="Close (Esc)"
                    data-testid="side-close" on:click=move |_| open_tab.set(None)>"×"</button>
            </header>
            {children()}
        </aside>
    }
}

/// A collapsible section. `expanded_titles` holds the titles of the open sections, so that their state
/// survives re-rendering.
#[component]
pub(crate) fn DetailsSection(
    expanded_titles: RwSignal<BTreeSet<String>>,
    title: String,
    children: ChildrenFn,
) -> impl IntoView {
    let key = StoredValue::new(title.clone());
    let is_open = Memo::new(move |_| expanded_titles.read().contains(&*key.read_value()));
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

/// Focuses the first element in `container` that matches `selector`.
pub(crate) fn focus_first(container: &web_sys::Element, selector: &str) {
    if let Ok(Some(element)) = container.query_selector(selector)
        && let Ok(element) = element.dyn_into::<web_sys::HtmlElement>()
    {
        let _ = element.focus();
    }
}
