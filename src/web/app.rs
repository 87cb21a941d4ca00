//! The root components of the web UI's two modules, and their hash router. `public/start.js` loads the module
//! that a route needs. The theme and the home page are in index.html.

use leptos::ev::{self, Custom};
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster_page as doctor;
use ringside_cluster_page::{ClusterPage, ClusterSession};
use ringside_components::page::{PageContext, listen_on_window};
use ringside_simulate_page::drill::DrillPage;
use ringside_simulate_page::simulator::SimulatorPage;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement};

use crate::cluster::access::address;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Route {
    Home,
    Simulate,
    Cluster,
    Drill,
    Unknown,
}

fn parse_route(hash: &str) -> Route {
    match hash.split('?').next().unwrap_or_default().trim_matches('/') {
        "" => Route::Home,
        "simulate" => Route::Simulate,
        "drill" => Route::Drill,
        _ if doctor::is_cluster_route(hash) => Route::Cluster,
        _ => Route::Unknown,
    }
}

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

#[component]
pub(super) fn SimulatorApp() -> impl IntoView {
    router(provide_page_context(), [Route::Simulate, Route::Drill], |route| match route {
        Route::Drill => view! { <DrillPage /> }.into_any(),
        _ => view! { <SimulatorPage /> }.into_any(),
    })
}

fn provide_page_context() -> PageContext {
    let page = PageContext::new();
    provide_context(page);
    // theme.js dispatches this event.
    listen_on_window(Custom::<web_sys::Event>::new("theme"), move |_| {
        page.is_dark.set(browser::is_dark_theme())
    });
    page
}

/// Shows the page of the current route if it is one of `routes`, and otherwise nothing.
fn router(page: PageContext, routes: [Route; 2], render: fn(Route) -> AnyView) -> impl IntoView {
    let hash = RwSignal::new(browser::hash());
    listen_on_window(ev::hashchange, move |_| hash.set(browser::hash()));
    let route =
        Memo::new(move |_| Some(hash.with(|hash| parse_route(hash))).filter(|route| routes.contains(route)));
    move || {
        route.get().map(|route| {
            view! {
                <main id="main" tabindex="-1">{render(route)}</main>
                <p class="unseen" role="status" aria-live="polite" id="said">{move || page.announcement.get()}</p>
            }
        })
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
    } else if !text.trim().is_empty() {
        session.add_text(&text);
    }
    browser::navigate("/cluster");
}
