//! My cluster: the verdict with the first step, below it a field for logs, configurations, ring pages and
//! addresses, and then the events behind the verdict. The ring is beside them, and everything else is
//! collapsed.

mod input;
mod live;
pub(super) mod logs;
mod ring;
mod session;
mod verdict;
mod widgets;

use std::time::Duration;

use input::chips::InputList;
use input::field::InputForm;
use input::link::UrlState;
pub(super) use input::link::is_cluster_route;
use leptos::ev;
use leptos::html::Details;
use leptos::prelude::*;
use live::changes::Changes;
use live::disagreements::Disagreements;
use live::source_failures::SourceFailures;
use live::time_travel::HistoryControls;
use logs::LogSection;
use logs::summary::{CompactPodLanes, KeyEvents};
use ring::canvas::RingFigure;
use ring::instance_table::InstanceTable;
use ring::partitions::Partitions;
use ring::settings_form::SettingsForm;
use ring::token_table::TokenTable;
use ring::trace_panel::TracePanel;
pub(super) use session::ClusterSession;
use verdict::configurations::ConfigReports;
use verdict::contradictions::Contradictions;
use verdict::diagnosis::DiagnosisMemo;
use verdict::{DiagnosisSummary, Reasons, ReportButtons};

use super::browser;
use super::page::listen;
use crate::cluster::access::address;
use crate::cluster::settings::RingSettings;

/// The page at `#/cluster`.
#[component]
pub(super) fn ClusterPage() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = DiagnosisMemo::new(session);
    provide_context(diagnosis);
    session.sync_displayed_ring(diagnosis);
    apply_url(session, &browser::hash());

    let poll_timer = set_interval_with_handle(move || session.poll_due_sources(), Duration::from_millis(250));
    let tick_timer =
        set_interval_with_handle(move || session.tick.update(|tick| *tick += 1), Duration::from_secs(1));
    on_cleanup(move || {
        poll_timer.iter().chain(&tick_timer).for_each(IntervalHandle::clear);
        session.abort_all();
    });
    listen(ev::visibilitychange, move |_| session.set_hidden(browser::is_hidden()));
    // The page's own changes to the URL don't fire this event.
    listen(ev::hashchange, move |_| apply_url(session, &browser::hash()));
    let dropping = RwSignal::new(false);
    input::drops::accept_drops(session, dropping);
    input::drops::accept_pastes(session);
    input::chips::auto_close_cards();
    let is_embedded = session.page.embedded;
    Effect::new(move || {
        let settings = session.settings.with(RingSettings::to_query);
        let show_connect = session.show_connect.get() && session.is_empty();
        let hash =
            input::link::format_hash(&session.addresses(), session.interval.get(), &settings, show_connect);
        if !is_embedded && browser::hash() != hash && is_cluster_route(&browser::hash()) {
            browser::replace_hash(&hash);
        }
    });

    if is_embedded {
        return view! { <EmbeddedView /> }.into_any();
    }
    view! {
        <FullView />
        <div class="drop-hint" class:shown=move || dropping.get() aria-hidden="true">
            "Drop logs, configurations, ring pages or a recording here"
        </div>
    }
    .into_any()
}

/// Applies a URL hash: the addresses to poll, the example to show, and the settings.
fn apply_url(session: ClusterSession, hash: &str) {
    let mut link = UrlState::parse(hash);
    if !is_cluster_route(hash) {
        return;
    }
    session.show_connect.set(link.show_connect);
    if link.settings != RingSettings::default() {
        let current_example = session.settings.with_untracked(|settings| settings.sample.clone());
        let linked_example = &link.settings.sample;
        let is_new = !linked_example.is_empty() && *linked_example != current_example;
        if !is_new || !session.open_example(linked_example, Some(link.settings.clone())) {
            link.settings.sample = current_example;
        }
        session.settings.set(link.settings);
    }
    if let Some(interval) = link.interval {
        session.set_interval(interval);
    }
    let current_addresses = untrack(|| session.addresses());
    for address in link.addresses.iter().filter(|address| !current_addresses.contains(*address)) {
        // The link may be untrusted, so its addresses are only requested after the user agrees. Addresses
        // that this page's server proxies were chosen when the server was started.
        let is_trusted = address::is_relayed(address);
        session.watch("", address, Default::default(), is_trusted, !is_trusted);
    }
}

/// The ring with its verdict, for embedding.
#[component]
fn EmbeddedView() -> impl IntoView {
    view! {
        <div class="guest">
            <RingFigure />
            <DiagnosisSummary />
            <div class="folds"><Reasons /></div>
            <p class="note"><a href=browser::standalone_url target="_blank" rel="noopener">"Open in Ringside"</a></p>
        </div>
    }
}

#[component]
fn FullView() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_ring = Memo::new(move |_| session.with_ring(|_| ()).is_some());
    let has_sources = Memo::new(move |_| session.tracked.with(|sources| !sources.is_empty()));
    let has_inputs = Memo::new(move |_| !session.is_empty() || session.opening_count.get() > 0);
    let has_lanes = Memo::new(move |_| {
        session.log.with(|log| log.as_ref().is_some_and(|log| logs::summary::has_lanes(log)))
    });
    let has_diagram = move || has_ring.get() || has_lanes.get();
    view! {
        <div class="cluster" class:filled=move || has_inputs.get() class:pictured=has_diagram>
            <div class="cluster-told">
                <Show when=move || has_inputs.get()><DiagnosisSummary /></Show>
                // Right below the first step, whose output is pasted here.
                <InputForm has_inputs />
                <InputList />
                <SourceFailures />
                <KeyEvents />
            </div>
            <Show when=has_diagram>
                <div class="cluster-seen">
                    <Show when=move || has_ring.get()><RingFigure /></Show>
                    <Show when=move || has_lanes.get()><CompactPodLanes /></Show>
                </div>
            </Show>
            <Show when=move || has_inputs.get()>
                <div class="cluster-more folds">
                    <Reasons />
                    <Partitions />
                    <Contradictions />
                    <LogSection />
                    <ConfigReports />
                    <Show when=move || has_ring.get()>
                        <Disagreements />
                        <HistoryControls />
                    </Show>
                    <Show when=move || has_sources.get()><AdvancedSection has_ring /></Show>
                    <ReportButtons />
                </div>
            </Show>
        </div>
    }
}

/// Tables and tools for a closer look. Whether the section is open is stored for the next visit.
#[component]
fn AdvancedSection(has_ring: Memo<bool>) -> impl IntoView {
    const STORAGE_KEY: &str = "closer";
    // A link with a stream or other settings is about this section, so it opens.
    let is_linked = expect_context::<ClusterSession>().settings.with_untracked(|settings| {
        let defaults = RingSettings { sample: settings.sample.clone(), ..RingSettings::default() };
        *settings != RingSettings { zone_awareness: settings.zone_awareness, ..defaults }
    });
    let node = NodeRef::<Details>::new();
    let store_open_state = move |_| {
        // The element toggles only after the click handler has run.
        let was_open = node.get_untracked().is_some_and(|node| node.open());
        browser::store(STORAGE_KEY, if was_open { "" } else { "open" });
    };
    view! {
            <details class="fold" id="closer" node_ref=node
                open=is_linked || browser::read_stored(STORAGE_KEY).is_some_and(|stored| stored == "open")>
                <summary on:click=store_open_state>{move || if has_ring.get() {
    "Trace a stream, and see every instance, token, change and setting"
    } else {
    "Settings"
    }}</summary>
                <div class="folded">
                    <Show when=move || has_ring.get()>
                        <TracePanel />
                        <Changes />
                        <InstanceTable />
                        <TokenTable />
                    </Show>
                    <SettingsForm />
                </div>
            </details>
        }
}
