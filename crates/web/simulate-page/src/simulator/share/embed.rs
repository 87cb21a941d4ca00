//! The tab that leads to the Embed page.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_browser::handover::CarriedCluster;
use ringside_engine::base::query;
use ringside_simulator::share::RunLink;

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
            None => view! { <p class="warn">"This run is too long for a block, but you can save it as a file, under Link."</p> }.into_any(),
        }}
    }
}
