//! Instructions for getting at a cluster: with Ringside's CLI, or by letting the browser read Loki's
//! endpoints, with this site's origin filled into each command and configuration.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::access::cors::{ProxySnippet, snippets};
use ringside_cluster::access::failure::is_loopback;
use ringside_cluster::access::origin::Origin;
use ringside_doctor::rings::fetch_all_rings_step;

use crate::widgets::fold::Fold;
use crate::widgets::prose::CommandBlock;

pub(crate) const SERVE_COMMAND: &str = "ringside serve -n loki";
const SAVE_COMMAND: &str = "ringside check -n loki --save loki.tar.gz";

/// A process's address after `kubectl port-forward`, and its default address without Kubernetes.
const LOCAL_ADDRESS: &str = "http://127.0.0.1:3100";

/// Snippets that let this site read `address`, starting with the least invasive. Empty if the web UI wasn't
/// loaded from a server.
pub(super) fn access_snippets(address: &str, needs_consent: bool) -> Vec<ProxySnippet> {
    let own_origin = Origin::parse(&browser::origin());
    let upstream = match address::split_origin(address).0 {
        "" => own_origin.clone(),
        origin => Origin::parse(origin),
    };
    match (own_origin, upstream) {
        (Ok(own_origin), Ok(upstream)) => snippets(&own_origin, &upstream, needs_consent).to_vec(),
        _ => Vec::new(),
    }
}

/// The command that shows the Loki at `address`, if that is on this machine.
pub(crate) fn local_serve_command(address: &str) -> Option<String> {
    let base = address::sibling_endpoint(address, "");
    // An address from a link ends up in a shell.
    let is_plain = base.chars().all(|c| c.is_ascii_alphanumeric() || "-_.:/[]".contains(c));
    let quote = if base.contains('[') { "'" } else { "" };
    (is_loopback(address) && is_plain)
        .then(|| format!("ringside serve {quote}{}{quote}", base.trim_start_matches("http://")))
}

#[component]
pub(crate) fn LocalServeStep(command: String) -> impl IntoView {
    view! {
        <h2>"For a Loki on this machine, run this and open the address that it prints"</h2>
        <CommandBlock command />
        <p class="note">"It also works with a container’s published port, or a port-forward. "<a href="manual/install.html">"Install it"</a>", or use "<code>"make live"</code>" in a clone."</p>
    }
}

/// The command that shows a cluster live.
#[component]
fn ServeStep() -> impl IntoView {
    view! {
        <h2>"In Kubernetes, one command shows your cluster live"</h2>
        <CommandBlock command=SERVE_COMMAND.to_owned() />
        <p class="note">"It finds Loki’s pods in that namespace through your kubeconfig, and only reads. "<a href="manual/install.html">"Install it"</a></p>
    }
}

/// The ways to get at a cluster in Kubernetes. The one that needs only kubectl is collapsed.
#[component]
pub(crate) fn FromKubernetes() -> impl IntoView {
    view! {
        <ServeStep />
        <p class="note">"Or save its rings, pods and logs, and drop that file here:"</p>
        <CommandBlock command=SAVE_COMMAND.to_owned() />
        <Fold id="with-kubectl" title="With only kubectl">
            <p class="note">"Run this, and paste what it prints:"</p>
            {fetch_all_rings_step().command.map(|command| view! { <CommandBlock command /> })}
        </Fold>
    }
}

/// The connection instructions. The ways that need the site’s files or a change to a proxy are collapsed.
#[component]
pub(crate) fn HowToConnect() -> impl IntoView {
    let mut remaining_snippets = access_snippets(LOCAL_ADDRESS, false).into_iter();
    let kubectl = remaining_snippets.next().map(|ProxySnippet { text, note, .. }| {
        view! {
            <details id="with-relay">
                <summary>"Without the CLI: let kubectl serve this site"</summary>
                <p class="note">"Loki doesn’t let other sites read its pages, so this needs "<a href="manual/hosting.html">"a copy of the site’s files"</a>"."</p>
                <CommandBlock command=text />
                <p class="note">{note}</p>
            </details>
        }
    });
    view! {
        <section id="how-to-connect">
            <LocalServeStep command="ringside serve localhost:3100".to_owned() />
            <ServeStep />
            <div>
                {kubectl}
                <SnippetList title="For a whole team: configure the proxy in front of Loki" options=remaining_snippets.collect() />
            </div>
        </section>
    }
}

#[component]
pub(super) fn SnippetList(title: &'static str, options: Vec<ProxySnippet>) -> impl IntoView {
    if options.is_empty() {
        return view! { <p class="soft">"Open this page over http or https to get configurations for your proxy."</p> }
            .into_any();
    }
    view! {
        <details data-testid="let-it-ask">
            <summary>{title}</summary>
            {options.into_iter().map(|snippet| view! {
                <details data-testid="snippet" data-snippet=snippet.name>
                    <summary>{snippet.name}</summary>
                    <p class="soft">{snippet.note}</p>
                    <CommandBlock command=snippet.text />
                </details>
            }).collect_view()}
        </details>
    }
    .into_any()
}
