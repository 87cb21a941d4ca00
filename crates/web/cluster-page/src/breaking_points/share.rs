//! Shares the cluster: without its names as a link or a file, or with them as a figure.

use std::sync::Arc;

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::page::PageContext;
use ringside_engine::base::query;
use ringside_engine::base::text::format_count;
use ringside_simulator::share::{MAX_LINK_BYTES, RunLink};
use ringside_whatif::breaking_points::{Fault, LABELS};

use super::{BreakingCard, answer_in_background};
use crate::runner::LOAD_ERROR;

#[component]
pub(crate) fn ShareForm() -> impl IntoView {
    let has_failed = RwSignal::new(false);
    let (answered, _) = answer_in_background(expect_context::<BreakingCard>().cluster, has_failed);
    let page = expect_context::<PageContext>();
    // The index of the shared line; `None` for the cluster as it is.
    let chosen = RwSignal::new(None::<usize>);
    let permalink = Memo::new(move |_| {
        let answered = answered.get()?;
        let fault = chosen.get().and_then(|index| answered.1.get(index)).map(|line| line.fault.clone());
        answered.0.shareable(&fault.unwrap_or_default()).map(Arc::new)
    });
    let url = Memo::new(move |_| {
        Some(format!("{}#/simulate?{}", browser::site_url(), permalink.get()?.to_long_query_string()?))
    });
    let warning = move || {
        match url.with(|url| url.as_ref().map(String::len)) {
        None if has_failed.get() => Some(LOAD_ERROR.to_owned()),
        None if answered.with(Option::is_none) => None,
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
    let options = LABELS
        .iter()
        .enumerate()
        .map(|(index, label)| view! { <option value=index.to_string()>{*label}</option> });
    view! {
        <div class="breaking-share">
            <div class="row wrap">
                <select id="breaking-shared" aria-label="What to share"
                    on:change=move |event| chosen.set(event_target_value(&event).parse().ok())>
                    <option value="">"As it is"</option>
                    {options.collect_view()}
                </select>
                <button type="button" class="chip" id="breaking-copy" disabled=move || url.with(Option::is_none) on:click=copy>
                    "Copy link"
                </button>
                <button type="button" class="chip" id="breaking-save" disabled=move || permalink.with(Option::is_none) on:click=save>
                    "Save file"
                </button>
            </div>
            <p class="note warn" id="breaking-length" role="status">{warning}</p>
            <p class="note">
                "Ingesters and zones get generic names, and tokens stay. Addresses, the namespace, the cluster label and tenants are left out. "
                {move || url.get().map(|url| view! { <a id="breaking-link" href=url target="_blank" rel="noopener">"See what others get"</a> })}
            </p>
        </div>
    }
}

#[component]
pub(crate) fn DocsForm() -> impl IntoView {
    const FILE: &str = "our-cluster.json";

    let page = expect_context::<PageContext>();
    let cluster = expect_context::<BreakingCard>().cluster;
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
        <div class="breaking-share">
            <pre id="breaking-block">{block}</pre>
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
