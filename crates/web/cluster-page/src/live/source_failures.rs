//! Explains why a source returns no ring, with commands to copy.

use leptos::prelude::*;
use ringside_cluster::access::address;
use ringside_cluster::access::failure::{Circumstances, FailedRequest, FetchFailure};
use ringside_cluster::endpoints::paths::RING_PATHS;
use ringside_cluster::poller::Poller;
use ringside_engine::base::text::format_short_list;

use super::blocked::{BlockedHelp, missing_query_note};
use crate::session::ClusterSession;
use crate::verdict::diagnosis::DiagnosisMemo;
use crate::verdict::pending::is_only_blocked;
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
                // An upgrade has replaced this pod, and the next list of pods won't have it.
                if tracked.is_followed && tracked.responded_at.is_some() && failure == FetchFailure::NotFound
                {
                    return None;
                }
                Some((tracked.id, tracked.source.name.to_string(), request, failure, tracked.circumstances()))
            });
            failing.collect::<Vec<FailingSource>>()
        })
    });
    // If no source has returned a ring, this is the most important section, so it starts open.
    let has_ring = Memo::new(move |_| session.has_ring());
    let blocked = Memo::new(move |_| session.blocked_sources());
    let has_diagnosis = expect_context::<DiagnosisMemo>().is_available();
    let is_explained = Memo::new(move |_| !has_diagnosis.get() && is_only_blocked(session));
    let faults = move || {
        let mut faults = failing.get();
        faults.retain(|(.., failure, circumstances)| !circumstances.needs_cors_help(failure));
        faults
    };
    let title = move || {
        let names = failing.with(|failing| failing.iter().map(|source| source.1.clone()).collect::<Vec<_>>());
        format!("Why {} can’t be read from here, and what to do", format_short_list(&names, 3))
    };
    view! {
        <Show when=move || !failing.read().is_empty() && !is_explained.get()>
            <div class="fold-list"><Fold id="unread" title=Signal::derive(title) open=Signal::derive(move || !has_ring.get())>
                <div class="failures" role="alert" id="failures">
                    // Keyed by content, so that an unchanged panel stays open.
                    <For each=faults key=|source| (source.0, source.3.summary(), source.4.sends_cookies)
                        children=|failing| view! { <FailurePanel failing /> } />
                </div>
                {move || view! { <BlockedHelp sources=blocked.get() /> }}
            </Fold></div>
        </Show>
    }
}

#[component]
fn FailurePanel(failing: FailingSource) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let (id, name, request, failure, circumstances) = failing;
    let is_asking = Memo::new(move |_| {
        session.tick.track();
        session.with_source(id, |tracked| tracked.poller_is(Poller::is_in_flight)) == Some(true)
    });
    let curl = address::curl_command(&request.address);
    view! {
        <section class="problem failure" data-testid="failure" data-failure=failure.key()>
            <p><strong><bdi>{name}</bdi></strong>": "{failure.summary()}</p>
            <span class="soft">{circumstances.explain(&request, &failure)}</span>
            <details>
                <summary>"Check from a terminal"</summary>
                <CommandBlock command=format!("{curl} | head -c 400") />
                {missing_query_note(&request.address)}
            </details>
            {failure.needs_path_help().then(|| view! { <RingPathList /> })}
            <div class="row">
                <button type="button" class="chip" data-testid="failure-again" on:click=move |_| session.ask_again(id)>
                    "Ask again"
                </button>
                <span class="soft">{move || is_asking.get().then_some("Asking…")}</span>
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
