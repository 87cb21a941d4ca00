//! The application's pages, and the router for the address's hash. Header, theme and the home page stand in index.html.

use leptos::ev::{self, Custom};
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;

use super::doctor::{ClusterPage, ClusterSession};
use super::drill::DrillPage;
use super::handover::PendingScenario;
use super::page::{Page, listen};
use super::simulator::LabPage;
use super::{browser, doctor};
use crate::cluster::access::address;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Route {
    Home,
    Simulate,
    Cluster,
    Drill,
    Unknown,
}

fn route(hash: &str) -> Route {
    match hash.split('?').next().unwrap_or_default().trim_matches('/') {
        "" => Route::Home,
        "simulate" => Route::Simulate,
        "drill" => Route::Drill,
        _ if doctor::is_here(hash) => Route::Cluster,
        _ => Route::Unknown,
    }
}

#[component]
pub(super) fn App() -> impl IntoView {
    let page = Page::new();
    let session = ClusterSession::new(page);
    provide_context(page);
    provide_context(session);
    provide_context(PendingScenario::default());
    let at = RwSignal::new(route(&browser::hash()));

    listen(ev::hashchange, move |_| {
        let next = route(&browser::hash());
        if at.get_untracked() != next {
            at.set(next);
        }
    });
    // theme.js says so.
    listen(Custom::<web_sys::Event>::new("theme"), move |_| page.dark.set(browser::is_dark()));
    listen(Custom::<web_sys::Event>::new("check"), move |_| check(session));

    let is_home = Memo::new(move |_| at.get() == Route::Home);
    let shown = move || match at.get() {
        Route::Home => ().into_any(),
        Route::Simulate => view! { <LabPage /> }.into_any(),
        Route::Cluster => view! { <ClusterPage /> }.into_any(),
        Route::Drill => view! { <DrillPage /> }.into_any(),
        Route::Unknown => view! {
            <section class="lost">
                <h1>"There is no such page"</h1>
                <p>"The address may be mistyped or out of date. " <a href="#/">"Go to the first page"</a></p>
            </section>
        }
        .into_any(),
    };
    view! {
        <Show when=move || !is_home.get()>
            <main id="main" tabindex="-1">{shown}</main>
        </Show>
        <p class="unseen" role="status" aria-live="polite" id="said">{move || page.said.get()}</p>
    }
}

/// Takes what was pasted on the home page to where it is read.
fn check(session: ClusterSession) {
    let field = browser::element("home-paste").and_then(|field| field.dyn_into::<HtmlTextAreaElement>().ok());
    let Some(field) = field else { return };
    let text = field.value();
    let refuse = |reason: &str| {
        if let Some(refused) = browser::element("home-refused") {
            refused.set_text_content(Some(reason));
        }
    };
    refuse("");
    if address::is_one(&text) {
        match address::complete(&text) {
            Ok(address) => session.watch_own("", &address, Default::default(), false),
            Err(error) => return refuse(&error.to_string()),
        }
    } else if !text.trim().is_empty() {
        session.take_text(&text);
    }
    browser::go("/cluster");
}
