//! The root component of My cluster's module, which also takes what is pasted on the home page.

use leptos::ev::{self, Custom};
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_components::app::{Route, provide_page_context, router};
use ringside_components::page::listen_on_window;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement};

use crate::{ClusterPage, ClusterSession};

/// My cluster, and the page for an address that isn't known.
#[component]
pub(super) fn ClusterApp() -> impl IntoView {
    let page = provide_page_context();
    let session = ClusterSession::new(page);
    provide_context(session);
    listen_on_window(ev::click, move |event| {
        if session.has_user_input() {
            open_reading_in_new_tab(&event);
        }
    });
    // start.js dispatches `check` when text is submitted on the home page.
    listen_on_window(Custom::<web_sys::Event>::new("check"), move |_| submit_home_paste(session));
    listen_on_window(Custom::<web_sys::CustomEvent>::new("check-files"), move |event| {
        session.add_files(event.detail().unchecked_ref());
        browser::navigate("/cluster");
    });
    listen_on_window(Custom::<web_sys::CustomEvent>::new("check-output"), move |event| {
        session.take_over(&event.detail().as_string().unwrap_or_default());
    });
    router(page, [Route::Cluster, Route::Unknown], |route| match route {
        Route::Cluster => view! { <ClusterPage /> }.into_any(),
        _ => view! {
            <section class="lost">
                <h1>"There is no such page"</h1>
                <p>"The address may be mistyped or out of date. " <a href="#/">"Go to the first page"</a></p>
            </section>
        }
        .into_any(),
    })
}

/// Pasted logs are only in this page's memory, so looking something up must not replace it.
fn open_reading_in_new_tab(click: &ev::MouseEvent) {
    const LINKS: &str = "a[href*='learn/'], a[href*='errors/'], a[href*='manual/'], a[href*='tour/']";

    let target = click.target().and_then(|target| target.dyn_into::<Element>().ok());
    if let Some(link) = target.and_then(|target| target.closest(LINKS).ok()?) {
        let _ = link.set_attribute("target", "_blank");
    }
}

/// Adds what was pasted on the home page to My cluster, and navigates there.
fn submit_home_paste(session: ClusterSession) {
    let field = browser::element("home-paste").and_then(|field| field.dyn_into::<HtmlTextAreaElement>().ok());
    let Some(field) = field else { return };
    let text = field.value();
    let show_error = |reason: &str| {
        if let Some(error_element) = browser::element("home-refused") {
            error_element.set_text_content(Some(reason));
        }
    };
    show_error("");
    if address::looks_like_address(&text) {
        match address::complete_address(&text) {
            Ok(address) => session.watch_user_source("", &address, Default::default(), false),
            Err(error) => return show_error(&error.to_string()),
        }
        // The address may have a token in it, and the home page is only hidden.
        field.set_value("");
    } else if !text.trim().is_empty() {
        session.add_text(&text);
    }
    browser::navigate("/cluster");
}
