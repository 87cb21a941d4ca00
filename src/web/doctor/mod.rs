//! My cluster: the verdict with the first step, below it a field for logs, configurations, ring pages and addresses, and the story
//! behind the verdict. The ring is beside them, and everything else is folded.

mod input;
mod live;
pub(super) mod logs;
mod ring;
mod session;
mod verdict;
mod widgets;

use std::time::Duration;

use input::chips::Given;
use input::field::Field;
use input::link::Link;
pub(super) use input::link::is_here;
use leptos::ev;
use leptos::html::Details;
use leptos::prelude::*;
use live::changes::Changes;
use live::disagreements::Disagreements;
use live::source_failures::Unreadable;
use live::time_travel::Past;
use logs::Logs;
use logs::summary::{Story, StoryLanes};
use ring::canvas::RingFigure;
use ring::instance_table::InstanceTable;
use ring::partitions::Partitions;
use ring::settings_form::SettingsForm;
use ring::token_table::TokenTable;
use ring::trace_panel::TracePanel;
pub(super) use session::ClusterSession;
use verdict::configurations::Configurations;
use verdict::contradictions::Contradictions;
use verdict::diagnosis::Judgement;
use verdict::{Answer, Note, Reasons};

use super::browser;
use super::page::listen;
use crate::cluster::access::address;
use crate::cluster::settings::Settings;

/// The page at `#/cluster`.
#[component]
pub(super) fn ClusterPage() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let judgement = Judgement::new(session);
    provide_context(judgement);
    session.keep_ring_shown(judgement);
    follow(session, &browser::hash());

    let pumping = set_interval_with_handle(move || session.pump(), Duration::from_millis(250));
    let ticking =
        set_interval_with_handle(move || session.tick.update(|tick| *tick += 1), Duration::from_secs(1));
    on_cleanup(move || {
        pumping.iter().chain(&ticking).for_each(IntervalHandle::clear);
        session.abort_all();
    });
    listen(ev::visibilitychange, move |_| session.set_hidden(browser::is_hidden()));
    // The page itself changes its address without such an event.
    listen(ev::hashchange, move |_| follow(session, &browser::hash()));
    let dropping = RwSignal::new(false);
    input::drops::accept_drops(session, dropping);
    input::drops::accept_pastes(session);
    input::chips::close_cards();
    let is_embedded = session.page.embedded;
    Effect::new(move || {
        let settings = session.settings.with(Settings::to_query);
        let connects = session.connects.get() && session.is_empty();
        let wanted = input::link::write(&session.addresses(), session.interval.get(), &settings, connects);
        if !is_embedded && browser::hash() != wanted && is_here(&browser::hash()) {
            browser::replace_hash(&wanted);
        }
    });

    if is_embedded {
        return view! { <Guest /> }.into_any();
    }
    view! {
        <Content />
        <div class="drop-hint" class:shown=move || dropping.get() aria-hidden="true">
            "Drop logs, configurations, ring pages or a recording here"
        </div>
    }
    .into_any()
}

/// Follows a link: what the page watches, which example it shows, and with which settings.
fn follow(session: ClusterSession, hash: &str) {
    let mut link = Link::read(hash);
    if !is_here(hash) {
        return;
    }
    session.connects.set(link.connects);
    if link.settings != Settings::default() {
        let shown = session.settings.with_untracked(|settings| settings.sample.clone());
        let wanted = &link.settings.sample;
        let is_new = !wanted.is_empty() && *wanted != shown;
        if !is_new || !session.open_example(wanted, Some(link.settings.clone())) {
            link.settings.sample = shown;
        }
        session.settings.set(link.settings);
    }
    if let Some(interval) = link.interval {
        session.set_interval(interval);
    }
    let known = untrack(|| session.addresses());
    for address in link.addresses.iter().filter(|address| !known.contains(*address)) {
        // Anyone may have sent the link, so its addresses are only requested after the reader agrees. Those that the server of
        // this page passes on were chosen when it was started.
        let is_known = address::is_relayed(address);
        session.watch("", address, Default::default(), is_known, !is_known);
    }
}

/// The ring with its verdict, for embedding.
#[component]
fn Guest() -> impl IntoView {
    view! {
        <div class="guest">
            <RingFigure />
            <Answer />
            <div class="folds"><Reasons /></div>
            <p class="note"><a href=browser::address_of_its_own target="_blank" rel="noopener">"Open in Ringside"</a></p>
        </div>
    }
}

#[component]
fn Content() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_ring = Memo::new(move |_| session.each_ring(|_| ()).is_some());
    let has_sources = Memo::new(move |_| session.watched.with(|all| !all.is_empty()));
    let has_anything = Memo::new(move |_| !session.is_empty() || session.opening.get() > 0);
    let has_lanes = Memo::new(move |_| {
        session.log.with(|log| log.as_ref().is_some_and(|log| logs::summary::has_lanes(log)))
    });
    let is_pictured = move || has_ring.get() || has_lanes.get();
    view! {
        <div class="cluster" class:filled=move || has_anything.get() class:pictured=is_pictured>
            <div class="cluster-told">
                <Show when=move || has_anything.get()><Answer /></Show>
                // Right below the first step, whose output is pasted here.
                <Field has_anything />
                <Given />
                <Unreadable />
                <Story />
            </div>
            <Show when=is_pictured>
                <div class="cluster-seen">
                    <Show when=move || has_ring.get()><RingFigure /></Show>
                    <Show when=move || has_lanes.get()><StoryLanes /></Show>
                </div>
            </Show>
            <Show when=move || has_anything.get()>
                <div class="cluster-more folds">
                    <Reasons />
                    <Partitions />
                    <Contradictions />
                    <Logs />
                    <Configurations />
                    <Show when=move || has_ring.get()>
                        <Disagreements />
                        <Past />
                    </Show>
                    <Show when=move || has_sources.get()><Closer has_ring /></Show>
                    <Note />
                </div>
            </Show>
        </div>
    }
}

/// Tables and tools for a closer look. Once opened, they are open on the next visit.
#[component]
fn Closer(has_ring: Memo<bool>) -> impl IntoView {
    const KEY: &str = "closer";
    // A link to a stream or to other settings is about what is in here.
    let is_asked = expect_context::<ClusterSession>().settings.with_untracked(|settings| {
        let plain = Settings { sample: settings.sample.clone(), ..Settings::default() };
        *settings != Settings { zone_awareness: settings.zone_awareness, ..plain }
    });
    let node = NodeRef::<Details>::new();
    let keep = move |_| {
        // It turns after the click.
        let was_open = node.get_untracked().is_some_and(|node| node.open());
        browser::store(KEY, if was_open { "" } else { "open" });
    };
    view! {
        <details class="fold" id="closer" node_ref=node
            open=is_asked || browser::read_stored(KEY).is_some_and(|kept| kept == "open")>
            <summary on:click=keep>{move || match has_ring.get() {
                true => "Trace a stream, and see every instance, token, change and setting",
                false => "Settings",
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
