//! The My cluster page. A ring is drawn beside its verdict and the first step, and logs get all steps as cards
//! (`layout.rs`). A cluster's files alone open the table of What if.
//!
//! Rings and logs are large, so the session keeps them outside Leptos' signals. Start at `session.rs`.

// `#[component]` generates public items for every component.
#![allow(unreachable_pub)]

mod app;
mod fetch;
mod input;
mod layout;
mod live;
pub mod logs;
mod loss_panel;
mod losses;
mod own_names;
mod ring;
pub mod runner;
mod session;
mod share;
mod stage;
mod verdict;
mod widgets;

use std::time::Duration;

use input::link::UrlState;
use layout::FullView;
use leptos::ev;
use leptos::prelude::*;
use live::view::LiveView;
use losses::Losses;
use ring::canvas::RingFigure;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::access::masked::MaskedAddress;
use ringside_cluster::settings::RingSettings;
use ringside_components::app::Route;
use ringside_components::page::listen_on_window;
pub use session::ClusterSession;
use session::TrackedSource;
use stage::StaleNotice;
use verdict::DiagnosisSummary;
use verdict::background::{Basis, OtherFindings};
use verdict::diagnosis::{DiagnosisMemo, describe_settings};
use verdict::steps::{StepList, StepsMemo};

pub fn start() {
    ringside_components::app::mount(app::ClusterApp);
}

/// The page at `#/cluster`.
#[component]
pub fn ClusterPage() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let diagnosis = DiagnosisMemo::new(session);
    provide_context(diagnosis);
    provide_context(Losses::new(session, diagnosis));
    let live = LiveView::new(session, diagnosis);
    provide_context(live);
    provide_context(StepsMemo::new(diagnosis));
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
    input::unsaved::warn_before_reload(session);
    let is_dragging = RwSignal::new(false);
    input::drops::accept_drops(session, is_dragging);
    input::drops::accept_pastes(session);
    widgets::menu::auto_close_menus();
    let is_embedded = session.page.is_embedded;
    Effect::new(move || {
        let hash = input::link::format_hash(session);
        if !is_embedded && browser::hash() != hash && Route::from_hash(&browser::hash()) == Route::Cluster {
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
    if Route::from_hash(hash) != Route::Cluster {
        return;
    }
    if url_state.focuses_field {
        request_animation_frame(input::field::focus);
    }
    if url_state.settings != RingSettings::default() {
        let current_example = session.settings.with_untracked(|settings| settings.sample.clone());
        let linked_example = &url_state.settings.sample;
        let is_new_example = !linked_example.is_empty() && *linked_example != current_example;
        if !is_new_example || !session.open_example(url_state.settings.clone()) {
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
    let is_new = |address: &&String| !current_addresses.contains(&*MaskedAddress::new(address));
    for address in url_state.addresses.iter().filter(is_new) {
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
    let settings_note =
        expect_context::<DiagnosisMemo>().select(|result| describe_settings(&result.assumptions));
    let session = expect_context::<ClusterSession>();
    // The iframe's own URL may have a token in it.
    let link = move || {
        let url = browser::standalone_url();
        format!("{}#{}", url.split('#').next().unwrap_or_default(), input::link::format_hash(session))
    };
    view! {
        <div class="guest">
            <StaleNotice />
            <RingFigure />
            <DiagnosisSummary />
            <StepList />
            <div class="fold-list"><OtherFindings /></div>
            <Basis />
            <p class="basis">{settings_note}</p>
            <p class="note"><a href=link target="_blank" rel="noopener">"Open in Ringside"</a></p>
        </div>
    }
}
