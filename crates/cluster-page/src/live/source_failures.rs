//! Explains why a source returns no ring, with commands to copy.

use leptos::prelude::*;
use ringside_cluster::access::address;
use ringside_cluster::access::failure::{Circumstances, FailedRequest, FetchFailure};
use ringside_cluster::endpoints::paths::RING_PATHS;
use ringside_engine::base::text::format_short_list;

use super::connect::{SERVE_COMMAND, SnippetList, access_snippets, local_serve_command};
use crate::session::ClusterSession;
use crate::widgets::fold::Fold;
use crate::widgets::prose::CommandBlock;

/// A failing source: its ID, its name, the request that failed, and the reason.
type FailingSource = (u32, String, FailedRequest, FetchFailure, Circumstances);

/// A panel for each failing source.
#[component]
pub(crate) fn SourceFailures() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let failing = Memo::new(move |_| {
        session.tracked_sources.with(|sources| {
            let failing = sources.iter().filter_map(|tracked| {
                let (request, failure) = tracked.failure.clone()?;
                Some((tracked.id, tracked.source.name.to_string(), request, failure, tracked.circumstances()))
            });
            failing.collect::<Vec<FailingSource>>()
        })
    });
    // If no source has returned a ring, this is the most important section, so it starts open.
    let has_ring = Memo::new(move |_| session.has_ring());
    // For a Loki on this machine, the headline already has the reason and the command.
    let is_explained = move || {
        failing.read().iter().all(|(_, _, request, failure, _)| {
            failure.needs_cors_help() && local_serve_command(&request.address).is_some()
        })
    };
    let title = move || {
        let names = failing.with(|failing| failing.iter().map(|source| source.1.clone()).collect::<Vec<_>>());
        format!("Why {} can’t be read from here, and what to do", format_short_list(&names, 3))
    };
    view! {
        <Show when=move || failing.with(|failing| !failing.is_empty())>
            <div class="fold-list"><Fold id="unread" title=Signal::derive(title) open=Signal::derive(move || !has_ring.get() && !is_explained())>
                <div class="failures" role="alert" id="failures">
                    // Keyed by content, so that an unchanged panel stays open.
                    <For each=move || failing.get() key=|source| (source.0, source.3.summary(), source.4.sends_cookies)
                        children=|failing| view! { <FailurePanel failing /> } />
                </div>
            </Fold></div>
        </Show>
    }
}

#[component]
fn FailurePanel(failing: FailingSource) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let (id, name, request, failure, circumstances) = failing;
    let curl = address::curl_command(&request.address);
    view! {
        <section class="problem failure" data-testid="failure" data-failure=failure.key()>
            <p><strong><bdi>{name}</bdi></strong>": "{failure.summary()}</p>
            <span class="soft">{circumstances.explain(&request, &failure)}</span>
            <details>
                <summary>"Check from a terminal"</summary>
                <CommandBlock command=format!("{curl} | head -c 400") />
            </details>
            {failure.needs_path_help().then(|| view! { <RingPathList /> })}
            {circumstances.needs_cors_help(&failure).then(|| view! { <CorsWorkarounds request=request.clone() /> })}
            <div class="row">
                <button type="button" class="chip" data-testid="failure-again" on:click=move |_| session.refresh(id)>
                    "Ask again"
                </button>
            </div>
        </section>
    }
}

/// A list of Loki's ring endpoints and the components that serve them.
#[component]
fn RingPathList() -> impl IntoView {
    view! {
        <details data-testid="ring-paths">
            <summary>"Ring pages and which components serve them"</summary>
            <dl class="facts">
                {RING_PATHS.iter().map(|path| view! {
                    <dt class="mono">{path.path}</dt><dd>{path.served_by}</dd>
                }).collect_view()}
            </dl>
        </details>
    }
}

/// The workarounds that are offered if CORS blocks this site from reading the response.
#[component]
fn CorsWorkarounds(request: FailedRequest) -> impl IntoView {
    let options = access_snippets(&request.address, request.needs_consent);
    let (lead, command) = match local_serve_command(&request.address) {
        Some(command) => ("This shows it live", command),
        None => ("In Kubernetes, this shows all pods live", SERVE_COMMAND.to_owned()),
    };
    view! {
        <div class="ways">
            <p>{lead}", and needs no CORS headers:"</p>
            <CommandBlock command />
            <p>"Or run this and paste what it prints, or use the bookmarklet under "<strong>"Options"</strong>":"</p>
            <CommandBlock command=address::curl_command(&request.address) />
            <SnippetList title="Let this page read the address" options />
        </div>
    }
}
