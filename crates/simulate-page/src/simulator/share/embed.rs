//! The tab that leads to the Embed page, and saves a figure as one HTML file.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_browser::handover::CarriedCluster;
use ringside_engine::base::query;
use ringside_simulator::share::embed::figure_attributes;
use ringside_simulator::share::{EmbedFormat, EmbedOptions, RunLink};

use super::standalone_html;
use crate::simulator::playback::commands::safe_file_name;

#[component]
pub(super) fn EmbedTab(permalink: RunLink) -> impl IntoView {
    let cluster = CarriedCluster::load().map(|carried| String::from(carried.0.facts())).unwrap_or_default();
    let shown = RunLink { selected: None, fingerprint: None, ..permalink.clone() };
    let editor = shown.to_query_string().ok().map(|state| {
        format!(
            "{}embed/index.html#{}",
            browser::site_url(),
            query::encode([("state", &*state), ("cluster", &*cluster)])
        )
    });
    view! {
        {match editor {
            Some(address) => view! {
                <p>"The Embed page turns what you did into a story that you can edit, for a docs site, GitHub, Confluence or Notion."</p>
                <div class="row"><a class="button primary" data-testid="share-editor" href=address>"Put it in your docs"</a></div>
            }.into_any(),
            None => view! { <p class="warn">"This run is too long for a block, but it fits into a file."</p> }.into_any(),
        }}
        <p class="note">"Or save one HTML file with everything inside. It works without a network."</p>
        {save_button(&permalink)}
    }
}

fn save_button(permalink: &RunLink) -> impl IntoView + use<> {
    let file_name = format!("{}.html", safe_file_name(&permalink.scenario.name));
    let attributes =
        figure_attributes(permalink, &EmbedOptions::default(), EmbedFormat::File).unwrap_or_default();
    let is_busy = RwSignal::new(false);
    let status = RwSignal::new(String::new());
    let label = format!("Save {file_name}");
    let save = move |_| {
        let (file_name, attributes) = (file_name.clone(), attributes.clone());
        is_busy.set(true);
        status.set("Putting it together…".into());
        wasm_bindgen_futures::spawn_local(async move {
            let html =
                standalone_html::build_html("A Loki cluster, simulated by Ringside", &attributes).await;
            let saved = html.map(|html| browser::download(&file_name, &html, "text/html"));
            status.try_set(saved.map_or_else(|error| format!("{error}. Try again."), |()| "Saved.".into()));
            is_busy.try_set(false);
        });
    };
    view! {
        <div class="row">
            <button type="button" data-testid="share-html" disabled=move || is_busy.get() on:click=save>{label}</button>
            <p class="note" role="status">{status}</p>
        </div>
    }
}
