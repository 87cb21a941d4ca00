//! Shares the cluster: without its names as a link or a file, or with them as a figure.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::page::PageContext;
use ringside_engine::base::query;
use ringside_engine::base::text::format_count;
use ringside_simulator::share::{MAX_LINK_BYTES, RunLink};
use ringside_whatif::real_cluster::Fault;

use super::ShownCluster;
use crate::losses::Losses;

#[component]
pub(crate) fn ShareForm() -> impl IntoView {
    let cluster = expect_context::<ShownCluster>().cluster;
    let losses = expect_context::<Losses>();
    let page = expect_context::<PageContext>();
    let loses_victim = RwSignal::new(false);
    let permalink = Memo::new(move |_| {
        let victim = if loses_victim.get() { losses.victim.get() } else { None };
        cluster.get()?.shareable(&victim.map(|victim| victim.fault()).unwrap_or_default()).map(Arc::new)
    });
    let url = Memo::new(move |_| {
        Some(format!("{}#/simulate?{}", browser::site_url(), permalink.get()?.to_long_query_string()?))
    });
    let warning = move || {
        match url.with(|url| url.as_ref().map(String::len)) {
        None if permalink.with(Option::is_none) => Some("The simulator can’t run this cluster.".to_owned()),
        None => Some("This ring has too many tokens for a link. Send the file, which opens when dropped on Simulate.".to_owned()),
        Some(length) => (length > MAX_LINK_BYTES).then(|| {
            format!(
                "The link has {} characters. Browsers open it, but chat and mail may cut it off, so the file is safer.",
                format_count(length as u64)
            )
        }),
    }
    };
    let copy =
        move |_| page.copy_to_clipboard(url.get_untracked().unwrap_or_default(), "Save the file instead.");
    let save = move |_| {
        if let Some(permalink) = permalink.get_untracked() {
            browser::download("cluster.ringside.json", &permalink.to_file(), "application/json");
        }
    };
    let choice = move || {
        let name = losses.victim_name()?;
        Some(view! {
            <label><input type="checkbox" id="shared-loss" bind:checked=loses_victim />" Show the loss of "<bdi>{name}</bdi></label>
        })
    };
    view! {
        <div class="share-copy">
            {choice}
            <div class="row wrap">
                <button type="button" class="chip" id="copy-run-link" disabled=move || url.with(Option::is_none) on:click=copy>
                    "Copy link"
                </button>
                <button type="button" class="chip" id="save-run" disabled=move || permalink.with(Option::is_none) on:click=save>
                    "Save file"
                </button>
            </div>
            <p class="note warn" id="link-length" role="status">{warning}</p>
            <p class="note">
                "Ingesters and zones get generic names, and tokens stay. Addresses, the namespace, the cluster label and tenants are left out. "
                {move || url.get().map(|url| view! { <a id="run-link" href=url target="_blank" rel="noopener">"See what others get"</a> })}
            </p>
        </div>
    }
}

#[component]
pub(crate) fn DocsForm() -> impl IntoView {
    const FILE: &str = "our-cluster.json";

    let page = expect_context::<PageContext>();
    let cluster = expect_context::<ShownCluster>().cluster;
    let block = move || {
        let Some(cluster) = cluster.get() else { return String::new() };
        let shape = cluster.shape();
        format!(
            "```ringside\nscenario: {FILE}\nreplication-factor: {}\nzone-awareness: {}\n```",
            shape.replication_factor, shape.is_zone_aware
        )
    };
    let editor = move || {
        let link = cluster.get()?.whatif_link("survives");
        Some(format!("embed/index.html#{}", query::encode([("cluster", link.split_once('?')?.1)])))
    };
    let save = move |_| {
        if let Some(cluster) = cluster.get_untracked() {
            let copy = cluster.scenario(&Fault::default());
            let file = RunLink { at: copy.at, ..RunLink::new(copy.scenario) }.to_file();
            browser::download(FILE, &file, "application/json");
        }
    };
    view! {
        <div class="share-copy">
            <pre id="figure-block">{block}</pre>
            <div class="row wrap">
                <button type="button" class="chip" on:click=save>"Save "{FILE}</button>
                <button type="button" class="chip" on:click=move |_| page.copy_to_clipboard(untrack(block), "Select the block instead.")>"Copy the block"</button>
            </div>
            <p class="note">
                "Publish the file beside your page. It has your real names, tokens and settings. "
                "For a story or an image of a cluster like yours, "<a href=editor>"open the Embed page"</a>"."
            </p>
        </div>
    }
}
