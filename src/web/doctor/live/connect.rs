//! How a browser gets to read Loki's pages, with this page's own address in each command and configuration.

use leptos::prelude::*;

use crate::cluster::access::address;
use crate::cluster::access::cors::{Snippet, snippets};
use crate::cluster::access::origin::Origin;
use crate::web::browser;
use crate::web::doctor::widgets::prose::Command;

/// Where a process is reached after `kubectl port-forward`, and by default without Kubernetes.
const LOCAL: &str = "http://127.0.0.1:3100";

/// What lets this page read an address, smallest change first. None for a page that no server has sent.
fn ways(address: &str, needs_consent: bool) -> Vec<Snippet> {
    let page = Origin::parse(&browser::origin());
    let upstream = match address::split(address).0 {
        "" => page.clone(),
        origin => Origin::parse(origin),
    };
    match (page, upstream) {
        (Ok(page), Ok(upstream)) => snippets(&page, &upstream, needs_consent).to_vec(),
        _ => Vec::new(),
    }
}

/// The way that changes nothing in the cluster, and the others folded.
#[component]
pub(crate) fn HowToConnect() -> impl IntoView {
    let mut ways = ways(LOCAL, false).into_iter();
    let first = ways.next().map(|Snippet { text, note, .. }| {
        view! {
            <h2>"Let this page read your ring"</h2>
            <p class="note">"Loki doesn\u{2019}t let other sites read its pages. These commands open the ring pages of one pod, and only to \
                this page. Then enter the address that the last one prints."</p>
            <Command command=text />
            <p class="note">{note}</p>
        }
    });
    view! {
        <section id="how-to-connect">
            {first}
            <Configurations title="For a whole team: configure the proxy in front of Loki" ways=ways.collect() />
        </section>
    }
}

/// What lets this page read an address, folded.
#[component]
pub(crate) fn DirectWays(address: String, needs_consent: bool) -> impl IntoView {
    view! { <Configurations title="Let this page read the address" ways=ways(&address, needs_consent) /> }
}

#[component]
fn Configurations(title: &'static str, ways: Vec<Snippet>) -> impl IntoView {
    if ways.is_empty() {
        return view! { <p class="soft">"Open this page over http or https to get configurations for your proxy."</p> }
            .into_any();
    }
    view! {
        <details data-testid="let-it-ask">
            <summary>{title}</summary>
            {ways.into_iter().map(|way| view! {
                <details data-testid="snippet" data-snippet=way.name>
                    <summary>{way.name}</summary>
                    <p class="soft">{way.note}</p>
                    <Command command=way.text />
                </details>
            }).collect_view()}
        </details>
    }
    .into_any()
}
