//! The hash router of the web UI's two modules. `public/scripts/start.js` loads the module that a route needs. The theme
//! and the home page are in index.html.

use leptos::ev::{self, Custom};
use leptos::prelude::*;
use ringside_browser::browser;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::executor;
use crate::page::{PageContext, listen_on_window};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Route {
    Home,
    Simulate,
    Cluster,
    Drill,
    Unknown,
}

impl Route {
    pub fn from_hash(hash: &str) -> Self {
        match hash.split('?').next().unwrap_or_default().trim_matches('/') {
            "" => Self::Home,
            "simulate" => Self::Simulate,
            "drill" => Self::Drill,
            "cluster" => Self::Cluster,
            _ => Self::Unknown,
        }
    }
}

/// Each module adds its own root to the page, which is empty while another module's route is open.
pub fn mount<V: IntoView + 'static>(root: fn() -> V) {
    let mount_point =
        browser::element("application").and_then(|element| element.dyn_into::<HtmlElement>().ok());
    if let Some(mount_point) = mount_point {
        executor::install();
        mount_to(mount_point, root).forget();
    }
}

pub fn provide_page_context() -> PageContext {
    let page = PageContext::new();
    provide_context(page);
    // theme.js dispatches this event.
    listen_on_window(Custom::<web_sys::Event>::new("theme"), move |_| {
        page.is_dark.set(browser::is_dark_theme())
    });
    page
}

/// Shows the page of the current route if it is one of `routes`, and otherwise nothing.
pub fn router(page: PageContext, routes: [Route; 2], render: fn(Route) -> AnyView) -> impl IntoView {
    let hash = RwSignal::new(browser::hash());
    listen_on_window(ev::hashchange, move |_| hash.set(browser::hash()));
    let route = Memo::new(move |_| {
        Some(hash.with(|hash| Route::from_hash(hash))).filter(|route| routes.contains(route))
    });
    move || {
        route.get().map(|route| {
            view! {
                <main id="main" tabindex="-1">{render(route)}</main>
                <p class="unseen" role="status" aria-live="polite" id="said">{move || page.announcement.get()}</p>
            }
        })
    }
}
