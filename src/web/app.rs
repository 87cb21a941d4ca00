//! The root component and its hash router. The theme and the home page are in index.html, and the site
//! generator adds the header.

use leptos::ev::{self, Custom};
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlTextAreaElement;

use super::doctor::{ClusterPage, ClusterSession};
use super::drill::DrillPage;
use super::handover::PendingScenario;
use super::page::{PageContext, listen_on_window};
use super::simulator::SimulatorPage;
use super::{browser, doctor};
use crate::cluster::access::address;
use crate::doctor::input::kind;
use crate::doctor::input::unsupported::UnsupportedInput;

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

#[component]
pub(super) fn App() -> impl IntoView {
    let page = PageContext::new();
    let session = ClusterSession::new(page);
    provide_context(page);
    provide_context(session);
    provide_context(PendingScenario::default());
    let current_route = RwSignal::new(parse_route(&browser::hash()));

    listen_on_window(ev::hashchange, move |_| {
        let new_route = parse_route(&browser::hash());
        if current_route.get_untracked() != new_route {
            current_route.set(new_route);
        }
    });
    // theme.js dispatches the `theme` event. start.js dispatches `check` when text is submitted on the home
    // page.
    listen_on_window(Custom::<web_sys::Event>::new("theme"), move |_| {
        page.is_dark.set(browser::is_dark_theme())
    });
    listen_on_window(Custom::<web_sys::Event>::new("check"), move |_| submit_home_paste(session));

    let is_home = Memo::new(move |_| current_route.get() == Route::Home);
    let page_view = move || match current_route.get() {
        Route::Home => ().into_any(),
        Route::Simulate => view! { <SimulatorPage wrong_file_hint /> }.into_any(),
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
            <main id="main" tabindex="-1">{page_view}</main>
        </Show>
        <p class="unseen" role="status" aria-live="polite" id="said">{move || page.announcement.get()}</p>
    }
}

/// A hint for a file that was given to the simulator but belongs on another page. It is passed in as a prop,
/// because the simulator doesn't know the other pages' file types.
fn wrong_file_hint(text: &str) -> Option<String> {
    kind::wrong_input_hint(text, Err(UnsupportedInput::Simulation))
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
