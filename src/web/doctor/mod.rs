//! The My cluster page. From top to bottom, it shows the verdict with the recommended next step; the input
//! field for logs, configurations, `/ring` responses and addresses; and the events that led to the verdict.
//! The ring diagram is beside them, and all other sections are collapsed.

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
use ring::stream::TRACE_FOLD_ID;
use ring::token_table::TokenTable;
use ring::trace_panel::TracePanel;
pub(super) use session::ClusterSession;
use verdict::configurations::ConfigReports;
use verdict::contradictions::Contradictions;
use verdict::diagnosis::DiagnosisMemo;
use verdict::{DiagnosisSummary, Reasons, ReportButtons};

use super::browser;
use super::page::listen_on_window;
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
        session.abort_all_requests();
    });
    listen_on_window(ev::visibilitychange, move |_| session.set_tab_hidden(browser::is_tab_hidden()));
    // The web UI's own changes to the URL use `replaceState`, which doesn't fire this event.
    listen_on_window(ev::hashchange, move |_| apply_url(session, &browser::hash()));
    let is_dragging = RwSignal::new(false);
    input::drops::accept_drops(session, is_dragging);
    input::drops::accept_pastes(session);
    input::chips::auto_close_cards();
    let is_embedded = session.page.is_embedded;
    Effect::new(move || {
        let settings = session.settings.with(RingSettings::to_query);
        let show_connect = session.show_connect.get() && session.is_empty();
        let hash = input::link::format_hash(
            &session.polled_addresses(),
            session.poll_interval.get(),
            &settings,
            show_connect,
        );
        if !is_embedded && browser::hash() != hash && is_cluster_route(&browser::hash()) {
            browser::replace_hash(&hash);
        }
    });

    if is_embedded {
        return view! { <EmbeddedView /> }.into_any();
    }
    view! {
        <FullView />
        <div class="drop-hint" class:shown=move || is_dragging.get() aria-hidden="true">
            "Drop logs, configurations, ring pages or a recording here"
        </div>
    }
    .into_any()
}

/// Applies a URL hash: the addresses to poll, the example to show, and the settings.
fn apply_url(session: ClusterSession, hash: &str) {
    let mut url_state = UrlState::parse(hash);
    if !is_cluster_route(hash) {
        return;
    }
    session.show_connect.set(url_state.show_connect);
    if url_state.settings != RingSettings::default() {
        let current_example = session.settings.with_untracked(|settings| settings.sample.clone());
        let linked_example = &url_state.settings.sample;
        let is_new_example = !linked_example.is_empty() && *linked_example != current_example;
        if !is_new_example || !session.open_example(linked_example, Some(url_state.settings.clone())) {
            url_state.settings.sample = current_example;
        }
        session.settings.set(url_state.settings);
    }
    if let Some(interval) = url_state.interval {
        session.set_interval(interval);
    }
    let current_addresses = untrack(|| session.polled_addresses());
    for address in url_state.addresses.iter().filter(|address| !current_addresses.contains(*address)) {
        // The link may be untrusted, so its addresses are only requested after the user agrees. Addresses
        // that the web UI's own server proxies are trusted, because they were chosen when the server was
        // started.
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
    let has_sources = Memo::new(move |_| session.tracked_sources.with(|sources| !sources.is_empty()));
    let has_inputs = Memo::new(move |_| !session.is_empty() || session.opening_count.get() > 0);
    let has_lanes = Memo::new(move |_| {
        session
            .log_report
            .with(|report| report.as_ref().is_some_and(|report| logs::summary::has_compact_lanes(report)))
    });
    let has_diagram = move || has_ring.get() || has_lanes.get();
    view! {
        <div class="cluster" class:filled=move || has_inputs.get() class:pictured=has_diagram>
            <div class="cluster-told">
                <Show when=move || has_inputs.get()><DiagnosisSummary /></Show>
                // The field is right below the recommended next step, because the user pastes that step's
                // output here.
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

/// The collapsed section with detailed tables, stream tracing and settings. Whether it is open is stored for
/// the next visit.
#[component]
fn AdvancedSection(has_ring: Memo<bool>) -> impl IntoView {
    const STORAGE_KEY: &str = "closer";
    let session = expect_context::<ClusterSession>();
    // Open the section if the URL has a stream or other ring settings, because they are shown here.
    let has_url_settings = session.settings.with_untracked(|settings| {
        let defaults = RingSettings { sample: settings.sample.clone(), ..RingSettings::default() };
        *settings != RingSettings { zone_awareness: settings.zone_awareness, ..defaults }
    });
    let node = NodeRef::<Details>::new();
    let is_open = move || node.get_untracked().is_some_and(|node| node.open());
    let starts_open =
        has_url_settings || browser::local_storage_get(STORAGE_KEY).is_some_and(|stored| stored == "open");
    session.is_trace_open.set(starts_open);
    let store_open_state = move |_| {
        // The element toggles only after the click handler has run.
        browser::local_storage_set(STORAGE_KEY, if is_open() { "" } else { "open" });
    };
    view! {
            <details class="fold" id=TRACE_FOLD_ID node_ref=node open=starts_open
                on:toggle=move |_| session.is_trace_open.set(is_open())>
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
