//! What to do if the browser won't let this page read an address. That is usual, and no fault of the cluster.

use leptos::html::Textarea;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::access::cors::{ProxySnippet, snippets};
use ringside_cluster::access::failure::{FailedRequest, FetchFailure, is_loopback};
use ringside_cluster::access::masked::MaskedAddress;
use ringside_cluster::access::origin::Origin;

use super::connect::SERVE_COMMAND;
use crate::input::drops::RING_OUTPUT_ID;
use crate::session::{ClusterSession, TrackedSource};
use crate::widgets::fold::Fold;
use crate::widgets::menu::{self, SOURCE_MENU_ID};
use crate::widgets::prose::CommandBlock;

const CORS_IS_USUAL: &str =
    "That is usual: Loki sends no CORS headers. It says nothing about your cluster’s health.";
/// What `make live` reads without `ARGS`.
const MAKE_LIVE_DEFAULT: &str = "localhost:3100";

#[derive(Clone, PartialEq)]
pub(crate) struct BlockedSource {
    pub(crate) id: u32,
    request: FailedRequest,
    failure: FetchFailure,
}

impl BlockedSource {
    /// `None` for an address that has worked before or is sent cookies, because Loki may be down or a login missing.
    pub(crate) fn of(tracked: &TrackedSource) -> Option<Self> {
        let (request, failure) = tracked.failure.clone()?;
        tracked.circumstances().needs_cors_help(&failure).then_some(Self { id: tracked.id, request, failure })
    }

    pub(crate) fn lacks_cors_headers(&self) -> bool {
        self.failure == FetchFailure::CorsMissing
    }

    fn reason(&self, has_headline: bool) -> String {
        let summary = self.failure.summary();
        match self.failure {
            FetchFailure::CorsMissing if has_headline => CORS_IS_USUAL.to_owned(),
            FetchFailure::CorsMissing => format!("{summary} {CORS_IS_USUAL}"),
            _ => format!("{summary} {}", self.failure.explanation(&self.request)),
        }
    }
}

impl ClusterSession {
    pub(crate) fn blocked_sources(self) -> Vec<BlockedSource> {
        self.tracked_sources.read().iter().filter_map(BlockedSource::of).collect()
    }
}

/// Why the addresses can't be read, and the ways around that.
#[component]
pub(crate) fn BlockedHelp(
    sources: Vec<BlockedSource>,
    /// Whether the page's headline is about these addresses, and not about other inputs.
    #[prop(optional)]
    has_headline: bool,
) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let request = sources.first()?.request.clone();
    let may_be_gateway_page = sources.iter().any(BlockedSource::lacks_cors_headers);
    let live_way = watch_live_view(&sources);

    let mut reasons: Vec<_> = sources.iter().map(|source| source.reason(has_headline)).collect();
    reasons.dedup();

    let ask_again = move |_| sources.iter().for_each(|source| session.ask_again(source.id));

    Some(view! {
        <div class="part" id="blocked">
            {reasons.into_iter().map(|reason| view! { <p class:lead=has_headline>{reason}</p> }).collect_view()}
            {paste_ring_view(&request.address, has_headline)}
            {live_way}
            <div class="fold-list">
                <Fold title="Let this page read the address" note="For a whole team: the lines to add to your proxy">
                    {snippets_view(&request)}
                </Fold>
                {may_be_gateway_page.then(gateway_pages_view)}
            </div>
            <button type="button" data-testid="failure-again" on:click=ask_again>"Ask again"</button>
        </div>
    })
}

/// For below a command that requests `address`.
pub(super) fn missing_query_note(address: &MaskedAddress) -> impl IntoView + use<> {
    address.lacks_query().then(|| {
        view! { <p class="soft">"Add your address’s query yourself. It is left out here, because it may be a token."</p> }
    })
}

fn paste_ring_view(address: &MaskedAddress, takes_focus: bool) -> impl IntoView + use<> {
    let session = expect_context::<ClusterSession>();
    let command = address::curl_command(address);

    let node = NodeRef::<Textarea>::new();
    node.on_load(move |field| {
        // On a phone, the keyboard would cover the page. In the open menu, the user may be typing another address.
        if takes_focus && !browser::matches_media("(pointer: coarse)") && !menu::is_open(SOURCE_MENU_ID) {
            let _ = field.focus();
        }
    });

    view! {
        <section class="way">
            <div>
                <h2>"Paste the ring"</h2>
                <p class="soft">"There is nothing to install. It shows one pod’s view, at one moment."</p>
            </div>
            <div class="way-work">
                <CommandBlock command />
                {missing_query_note(address)}
                // A paste is taken at once. The event is for text that arrives in another way.
                <textarea id=RING_OUTPUT_ID node_ref=node spellcheck="false" aria-label="The command’s output"
                    placeholder="Paste the output here"
                    on:change=move |event| session.add_text(&event_target_value(&event))></textarea>
                <p class="soft">
                    "Without curl: "<a href=address.to_string() target="_blank" rel="noopener noreferrer">"open the ring page"</a>
                    ", select everything, and paste that."
                </p>
            </div>
        </section>
    }
}

fn watch_live_view(sources: &[BlockedSource]) -> impl IntoView + use<> {
    let arguments: Option<Vec<_>> =
        sources.iter().map(|source| serve_argument(&source.request.address)).collect();
    let arguments = arguments.map(|arguments| arguments.join(" "));
    let has_make = is_served_by_make();

    let command = match arguments.as_deref() {
        None => SERVE_COMMAND.to_owned(),
        Some(MAKE_LIVE_DEFAULT) if has_make => "make live".to_owned(),
        Some(arguments) if has_make => format!("make live ARGS=\"{arguments}\""),
        Some(arguments) => format!("ringside serve {arguments}"),
    };
    let preparation = if has_make && arguments.is_some() {
        view! { "Run it in your clone, while "<code>"make serve"</code>" keeps running." }.into_any()
    } else {
        view! { <a href="manual/install.html" target="_blank">"Install Ringside"</a>" first." }.into_any()
    };

    view! {
        <section class="way" id="watch-live">
            <div><h2>"Or watch it live"</h2><p class="soft">{preparation}</p></div>
            <div class="way-work"><CommandBlock command /><p>"Open the address that it prints."</p></div>
        </section>
    }
}

/// `scripts/lessons.sh` marks the page.
fn is_served_by_make() -> bool {
    browser::element("application").is_some_and(|element| element.has_attribute("data-make-serve"))
}

/// `None` unless the address is plain, because it may come from a link, and ends up in a shell.
fn serve_argument(address: &MaskedAddress) -> Option<String> {
    // Masking has cut the path short, at a `;` or an `&`.
    if address.lacks_query() && !address::split_origin(address).1.ends_with("ring") {
        return None;
    }
    let base = address::sibling_endpoint(address, "");
    let base = if is_loopback(address) { base.trim_start_matches("http://") } else { &base };
    let is_plain = base.chars().all(|c| c.is_ascii_alphanumeric() || "-_.:/[]".contains(c));
    let quote = if base.contains('[') { "'" } else { "" };
    is_plain.then(|| format!("{quote}{base}{quote}"))
}

/// Proxy configurations with this site's origin filled in, starting with the least invasive.
fn snippets_view(request: &FailedRequest) -> AnyView {
    let upstream = Origin::parse(address::split_origin(&request.address).0);
    let (Ok(own_origin), Ok(upstream)) = (Origin::parse(&request.page_origin), upstream) else {
        return view! { <p>"Open this page over http or https to get configurations for your proxy."</p> }
            .into_any();
    };
    let snippet_view = |ProxySnippet { name, note, text, .. }| {
        view! {
            <details class="fold" data-testid="snippet" data-snippet=name>
                <summary>{name}</summary>
                <div class="folded"><p class="soft">{note}</p><CommandBlock command=text /></div>
            </details>
        }
    };
    view! { <div>{snippets(&own_origin, &upstream, request.needs_consent).map(snippet_view)}</div> }
        .into_any()
}

fn gateway_pages_view() -> impl IntoView {
    view! {
        <Fold title="If curl shows a login or an error" note="A gateway’s own pages look the same from here">
            <p>
                "For a login, press “Add more…”, and open “Options”. Enter your user or token, or turn on “Send my \
                 cookies”. Then add the address again."
            </p>
            <p>"Status 502, 503 or 504 means that the gateway gets no answer from Loki. Check Loki’s pods."</p>
        </Fold>
    }
}
