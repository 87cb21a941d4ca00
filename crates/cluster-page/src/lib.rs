//! The My cluster page. The inputs are chips at the top. Below them is the answer: the verdict, the first
//! step and the reason. Beside it is the ring, and everything else is folded. Without a ring, what the logs
//! say takes its place. A cluster's files alone open the table of What if.
//!
//! Rings and logs are large, so the session keeps them outside Leptos' signals. Start at `session.rs`.

// `#[component]` generates public items for every component.
#![allow(unreachable_pub)]

mod breaking_points;
mod fetch;
mod input;
mod live;
pub mod logs;
mod losses;
mod ring;
pub mod runner;
mod session;
mod verdict;
mod widgets;

use std::time::Duration;

use breaking_points::BreakingPoints;
use breaking_points::pod_card::PodCard;
use breaking_points::ranges::SortedRanges;
use input::chips::InputList;
use input::field::InputForm;
use input::link::UrlState;
pub use input::link::is_cluster_route;
use input::table::TableButton;
use leptos::ev;
use leptos::prelude::*;
use live::changes::Changes;
use live::disagreements::Disagreements;
use live::source_failures::SourceFailures;
use live::time_travel::{HistoryControls, SaveRecordingButton};
use logs::LogSection;
use logs::progress::LogProgress;
use losses::Losses;
use ring::canvas::RingFigure;
use ring::instance_table::InstanceTable;
use ring::partitions::Partitions;
use ring::settings_form::SettingsForm;
use ring::token_table::TokenTable;
use ring::trace_panel::TracePanel;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::settings::RingSettings;
use ringside_components::page::listen_on_window;
pub use session::ClusterSession;
use session::TrackedSource;
use verdict::diagnosis::{DiagnosisMemo, describe_settings};
use verdict::reasons::{Basis, OtherFindings, Reason};
use verdict::status::RestartAdvice;
use verdict::{DiagnosisSummary, ReportButtons};
use widgets::fold::Fold;

/// The page at `#/cluster`.
#[component]
pub fn ClusterPage() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = DiagnosisMemo::new(session);
    provide_context(diagnosis);
    provide_context(Losses::new(session, diagnosis));
    session.sync_displayed_ring(diagnosis);
    apply_url(session, &browser::hash());

    // Results may have grown old while another page was open.
    session.poll_cluster();
    let poll = move || {
        session.poll_due_sources();
        session.poll_cluster();
    };
    let poll_timer = set_interval_with_handle(poll, Duration::from_millis(250));
    let tick_timer =
        set_interval_with_handle(move || session.tick.update(|tick| *tick += 1), Duration::from_secs(1));
    on_cleanup(move || {
        poll_timer.iter().chain(&tick_timer).for_each(IntervalHandle::clear);
        session
            .tracked_sources
            .with_untracked(|sources| sources.iter().for_each(TrackedSource::abort_request));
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
        let hash = input::link::format_hash(session);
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
        if url_state.settings.has_custom_stream() {
            session.is_tracing.set(true);
        }
        session.settings.set(url_state.settings);
    }
    if let Some(interval) = url_state.interval {
        session.set_interval(interval);
    }
    // This needs no consent, because the link can't say where the requests go.
    if url_state.is_following {
        session.follow_cluster();
    }
    let current_addresses = untrack(|| session.polled_addresses());
    for address in url_state.addresses.iter().filter(|address| !current_addresses.contains(*address)) {
        // The link may be untrusted, so its addresses are only requested after the user agrees. Addresses
        // that the web UI's own server proxies are trusted, because they were chosen when the server was
        // started.
        let is_trusted = address::is_relayed(address);
        session.watch("", address, Default::default(), true, !is_trusted);
    }
}

/// The ring with its verdict, for embedding.
#[component]
fn EmbeddedView() -> impl IntoView {
    let settings_note = expect_context::<DiagnosisMemo>().select(describe_settings);
    view! {
        <div class="guest">
            <RingFigure />
            <DiagnosisSummary />
            <Fold id="reasons" title="Why, and what else was found">
                <Reason />
                <OtherFindings />
                <Basis />
                <p class="basis">{settings_note}</p>
            </Fold>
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
    let losses = expect_context::<Losses>();
    // What a further loss would do is worked out for pods that are down, but one with a full disk answers queries.
    let can_predict = Memo::new(move |_| losses.full_disks.with(Vec::is_empty));
    let has_card = Memo::new(move |_| can_predict.get() && losses.model.with(Option::is_some));
    // Reports on files need the width that a column for the card would take.
    let has_three_columns = move || has_card.get() && session.files.with(Vec::is_empty);
    view! {
        <div class="cluster" class:filled=move || has_inputs.get() class:pictured=move || has_ring.get()
            class:three-columns=has_three_columns>
            <div class="cluster-inputs">
                <InputList />
                <InputForm has_inputs />
                <LogProgress />
            </div>
            <Show when=move || has_inputs.get()>
                <div class="cluster-answer">
                    <DiagnosisSummary />
                    <Reason />
                    <Show when=move || can_predict.get()><RestartAdvice /></Show>
                    <Basis />
                    <OtherFindings />
                    <SourceFailures />
                    <div class="row wrap">
                        <TableButton />
                        <ReportButtons />
                        <Show when=move || has_ring.get()><SaveRecordingButton /></Show>
                    </div>
                </div>
                <Show when=move || has_ring.get()>
                    <div class="cluster-picture">
                        <RingFigure />
                        <SortedRanges />
                        <Show when=move || has_card.get()><PodCard /></Show>
                        <TracePanel />
                        <HistoryControls />
                    </div>
                </Show>
                <div class="cluster-reports">
                    <Show when=move || can_predict.get()><BreakingPoints /></Show>
                    <Partitions />
                    <LogSection />
                    <Disagreements />
                    <Show when=move || has_sources.get()><SettingsForm /></Show>
                </div>
                <Show when=move || has_ring.get()>
                    <Fold id="closer" title="Instances, tokens and changes">
                        <InstanceTable />
                        <TokenTable />
                        <Changes />
                    </Fold>
                </Show>
            </Show>
        </div>
    }
}
