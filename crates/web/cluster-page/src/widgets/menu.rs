//! A button that opens a card above the page.

use leptos::ev;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::page::listen_on_window;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

pub(crate) const SOURCE_MENU_ID: &str = "source-menu";

#[component]
pub(crate) fn Menu(id: &'static str, #[prop(into)] label: ViewFnOnce, children: Children) -> impl IntoView {
    view! {
        <details class="popup" id=id>
            <summary class="button">{label.run()}</summary>
            <div class="popup-card">{children()}</div>
        </details>
    }
}

pub(crate) fn set_open(id: &str, is_open: bool) {
    if let Some(menu) = browser::element(id) {
        let _ = menu.toggle_attribute_with_force("open", is_open);
    }
}

pub(crate) fn is_open(id: &str) -> bool {
    browser::element(id).is_some_and(|menu| menu.has_attribute("open"))
}

/// Closes a menu when something else is clicked, or with Escape.
pub(crate) fn auto_close_menus() {
    // On the empty page, the source menu is the page itself.
    let open_menus = || {
        let menus = [SOURCE_MENU_ID, "ring-settings", "share"].into_iter().filter_map(browser::element);
        menus.filter(|menu| menu.matches(".cluster:not([data-layout=empty]) [open]") == Ok(true))
    };
    listen_on_window(ev::click, move |event| {
        let path = event.composed_path();
        for menu in open_menus().filter(|menu| !path.includes(menu, 0)) {
            let _ = menu.remove_attribute("open");
        }
    });
    listen_on_window(ev::keydown, move |event| {
        if event.key() == "Escape" {
            open_menus().for_each(|menu| close(&menu));
        }
    });
}

/// The menu would cover the verdict on what was added.
pub(crate) fn close_source_menu() {
    browser::element(SOURCE_MENU_ID).iter().for_each(close);
}

/// The keyboard would lose its place in a card that is hidden.
fn close(menu: &Element) {
    let has_focus = menu.contains(browser::focused_element().as_deref());
    let _ = menu.remove_attribute("open");
    if has_focus
        && let Some(summary) = menu.first_element_child().and_then(|it| it.dyn_into::<HtmlElement>().ok())
    {
        let _ = summary.focus();
    }
}
