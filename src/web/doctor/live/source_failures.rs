//! Explains why a source returns no ring, with commands to copy.

use leptos::prelude::*;

use super::connect::DirectWays;
use crate::base::text::short_list;
use crate::cluster::access::address;
use crate::cluster::access::failure::{Asked, Failure};
use crate::cluster::endpoints::paths::RING_PATHS;
use crate::web::doctor::session::ClusterSession;
use crate::web::doctor::widgets::folds::Fold;
use crate::web::doctor::widgets::prose::Command;

/// A failing source: its number, name, address and the reason.
type Failing = (u32, String, Asked, Failure);

/// A panel for each failing source.
#[component]
pub(crate) fn Unreadable() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let failing = Memo::new(move |_| {
        session.watched.with(|all| {
            let failing = all.iter().filter_map(|one| {
                let (asked, failure) = one.failure.clone()?;
                Some((one.id, one.source.name.to_string(), asked, failure))
            });
            failing.collect::<Vec<Failing>>()
        })
    });
    // Without any ring, the reader needs this first.
    let has_ring = Memo::new(move |_| session.has_ring());
    let title = move || {
        let names = failing.with(|failing| Vec::from_iter(failing.iter().map(|one| one.1.clone())));
        format!("Why {} can\u{2019}t be read from here, and what to do", short_list(&names, 3))
    };
    view! {
        <Show when=move || failing.with(|failing| !failing.is_empty())>
            <Fold id="unread" title=Signal::derive(title) open=Signal::derive(move || !has_ring.get())>
                <div class="failures" role="alert" id="failures">
                    // Identified by content, so that an unchanged panel stays open.
                    <For each=move || failing.get() key=|one| (one.0, one.3.what()) children=|failing| view! { <FailurePanel failing /> } />
                </div>
            </Fold>
        </Show>
    }
}

#[component]
fn FailurePanel(failing: Failing) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let (id, name, asked, failure) = failing;
    let curl = address::curl(&asked.address);
    view! {
        <section class="problem failure" data-testid="failure" data-failure=failure.key()>
            <p><strong><bdi>{name}</bdi></strong>": "{failure.what()}</p>
            <span class="soft">{failure.why(&asked)}</span>
            <details>
                <summary>"Check from a terminal"</summary>
                <Command command=format!("{curl} | head -c 400") />
            </details>
            {failure.wants_paths().then(|| view! { <Paths /> })}
            {failure.wants_cors().then(|| view! { <WaysRound asked=asked.clone() /> })}
            <div class="row">
                <button type="button" class="chip" data-testid="failure-again" on:click=move |_| session.refresh(id)>"Ask again"</button>
            </div>
        </section>
    }
}

/// The ring pages, and which components serve them.
#[component]
fn Paths() -> impl IntoView {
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

/// What to do if the browser keeps the response from this page.
#[component]
fn WaysRound(asked: Asked) -> impl IntoView {
    view! {
        <div class="ways">
            <p>"Run this and paste what it prints, or use the bookmarklet under "<strong>"Options"</strong>":"</p>
            <Command command=address::curl(&asked.address) />
            <DirectWays address=asked.address needs_consent=asked.needs_consent />
        </div>
    }
}
