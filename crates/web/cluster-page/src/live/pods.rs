//! The followed cluster on the page: the list of its pods in the source menu, and what keeps it from being
//! read.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::follow::answer::ListingFailure;
use ringside_cluster::follow::pod::PodState;
use ringside_cluster::follow::{Contact, Coverage, FollowedCluster};
use ringside_draw::table::natural_cmp;
use ringside_engine::base::sort;
use ringside_engine::base::text::{format_short_list, join_sentences, plural_without_separators as count};

use super::connect::SERVE_COMMAND;
use crate::session::ClusterSession;
use crate::widgets::prose::{CommandBlock, render_text};

/// The list shows this many pods; the filter finds the others.
const MAX_ROWS: usize = 40;
/// A list of up to this many pods needs no filter.
const MAX_UNFILTERED_ROWS: usize = 8;

#[derive(Clone, PartialEq)]
struct PodRow {
    name: String,
    state: PodState,
    has_ring_page: bool,
}

/// The pods, the worst first. There are none while their states aren't known.
fn pod_rows(cluster: &FollowedCluster) -> Vec<PodRow> {
    let Some(now) = cluster.live_at() else { return Vec::new() };
    let rows = cluster.pods().iter().map(|pod| PodRow {
        name: pod.name.clone(),
        state: pod.state(now),
        has_ring_page: pod.ring_path.is_some(),
    });
    let mut rows: Vec<_> = rows.collect();
    sort::by(&mut rows, |a, b| a.state.cmp(&b.state).then_with(|| natural_cmp(&a.name, &b.name)));
    rows
}

/// The class of a state's dot, and its label.
fn state_look(state: &PodState) -> (&'static str, &str) {
    match state {
        PodState::Down(reason) => ("bad", reason),
        PodState::Silent => ("bad", "not responding"),
        PodState::Unknown(_) => ("warn", "can’t be asked"),
        PodState::NotReady => ("warn", "not ready"),
        PodState::Unasked => ("open", "not asked yet"),
        PodState::Ready => ("", "ready"),
        PodState::Running => ("open", "running"),
    }
}

/// Says how many pods were asked, unless all were.
pub(crate) fn describe_coverage(Coverage { askable, asked, rings, unasked, omitted }: Coverage) -> String {
    let round = format!("The last round asked {asked} of {askable} pods, and read {}.", count(rings, "ring"));
    let round = match unasked {
        _ if asked >= askable => String::new(),
        0 => format!("{round} The others take turns."),
        _ => format!("{round} The others take turns, with {unasked} still to come."),
    };
    let omitted =
        if omitted > 0 { format!("It leaves out {}.", count(omitted, "more pod")) } else { String::new() };
    join_sentences([&*round, &omitted])
}

#[component]
pub(crate) fn FollowedRow() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let rows = Memo::new(move |_| session.with_followed(pod_rows).unwrap_or_default());
    let contact =
        Memo::new(move |_| session.with_followed(|cluster| cluster.contact().clone()).unwrap_or_default());
    let name = Memo::new(move |_| {
        let namespaces =
            session.with_followed(|cluster| format_short_list(&Vec::from_iter(cluster.namespaces()), 2));
        namespaces.filter(|names| !names.is_empty()).unwrap_or_else(|| "Your cluster".to_owned())
    });
    let status = move || match contact.get() {
        Contact::Waiting => "asking",
        Contact::Lost(_) => "lost",
        Contact::Live => "live",
    };
    view! {
        <li id="followed" data-status=status>
            <bdi>{name}</bdi>
            <PodList rows />
            <div class="row">
                <button type="button" class="quiet" id="stop-following" on:click=move |_| session.stop_following()>
                    "Stop following"
                </button>
            </div>
        </li>
    }
}

#[component]
fn PodList(rows: Memo<Vec<PodRow>>) -> impl IntoView {
    let filter = RwSignal::new(String::new());
    let matches = Memo::new(move |_| {
        let query = filter.get().trim().to_lowercase();
        let is_match = |row: &&PodRow| {
            row.name.contains(&query) || state_look(&row.state).1.to_lowercase().contains(&query)
        };
        rows.with(|rows| rows.iter().filter(is_match).map(|row| row.name.clone()).collect::<Vec<_>>())
    });
    let has_filter = move || rows.with(Vec::len) > MAX_UNFILTERED_ROWS || !filter.with(String::is_empty);
    let rest = move || match matches.with(Vec::len) {
        0 if has_filter() => Some("No pod matches.".to_owned()),
        total => (total > MAX_ROWS).then(|| format!("and {} more", total - MAX_ROWS)),
    };
    view! {
        <Show when=has_filter>
            <input id="pods-filter" type="search" autocomplete="off" spellcheck="false" aria-label="Filter pods"
                placeholder="Filter: name, not ready…" on:input=move |event| filter.set(event_target_value(&event)) />
        </Show>
        <ul class="pod-list" id="pods" aria-label="Pods">
            <For each=move || matches.get().into_iter().take(MAX_ROWS) key=String::clone
                children=move |name| view! { <PodItem name rows /> } />
            {move || rest().map(|text| view! { <li class="note">{text}</li> })}
        </ul>
    }
}

/// One pod, as a button that shows its ring.
#[component]
fn PodItem(name: String, rows: Memo<Vec<PodRow>>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let name = StoredValue::new(name);
    let row = Memo::new(move |_| rows.read().iter().find(|row| row.name == *name.read_value()).cloned());
    let look = move || {
        row.get().map(|row| {
            let (class, label) = state_look(&row.state);
            (class, label.to_owned())
        })
    };
    let is_shown = move || {
        let is_own = |source_name: &str| name.with_value(|name| name == source_name);
        (session.with_selected_source(|source| is_own(&source.name)) == Some(true)).to_string()
    };
    view! {
        <li>
            <button type="button" data-testid="pod" data-pod=name.get_value() title="Show its ring" aria-pressed=is_shown
                disabled=move || !row.get().is_some_and(|row| row.has_ring_page)
                on:click=move |_| session.show_pod(&name.get_value())>
                <i class=move || format!("dot {}", look().unwrap_or_default().0) aria-hidden="true"></i>
                <bdi>{name.get_value()}</bdi>
                <span>{move || look().unwrap_or_default().1}</span>
            </button>
        </li>
    }
}

/// The headline for a cluster that gives nothing to diagnose.
pub(crate) const fn contact_headline(contact: &Contact) -> &'static str {
    match contact {
        Contact::Waiting => "Asking your cluster…",
        Contact::Live => "There are no Loki pods here.",
        Contact::Lost(ListingFailure::NotServed) => "This link needs Ringside’s own server.",
        Contact::Lost(ListingFailure::ServerSilent) => "Ringside’s server isn’t responding.",
        Contact::Lost(ListingFailure::Refused(_)) => "Can’t read your cluster.",
    }
}

/// Why a cluster gives nothing to diagnose, and what to do.
#[component]
pub(crate) fn ContactHelp(contact: Contact) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let step = |what: &'static str| {
        view! { <div class="do-first"><h2>{render_text(what)}</h2><CommandBlock command=SERVE_COMMAND.to_owned() /></div> }
            .into_any()
    };
    let cause = match &contact {
        Contact::Waiting => ().into_any(),
        Contact::Live => step("If Loki runs in another namespace, start the server with that one"),
        Contact::Lost(ListingFailure::NotServed) => {
            step("Run this with the namespace of your Loki, and open the address that it prints")
        }
        Contact::Lost(ListingFailure::ServerSilent) => step("If it has stopped, start it again"),
        Contact::Lost(ListingFailure::Refused(reason)) => {
            view! { <p class="do-first" id="contact-reason">{render_text(reason)}</p> }.into_any()
        }
    };
    let is_retrying =
        matches!(contact, Contact::Lost(ListingFailure::ServerSilent | ListingFailure::Refused(_)));
    let note = move || {
        let at =
            session.with_followed(FollowedCluster::published_at).flatten().filter(|_| session.has_ring());
        let picture = at.map(|at| {
            format!("The ring is from {}, and may have changed since.", browser::format_time_of_day(at))
        });
        join_sentences([&*picture.unwrap_or_default(), "This page keeps trying."])
    };
    view! { {cause}{is_retrying.then(|| view! { <p class="soft">{note}</p> })} }
}

/// What a verdict lacks: the whole cluster, or the pods that can't be asked.
#[component]
pub(crate) fn ClusterGaps() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let gap = Memo::new(move |_| session.with_followed(describe_gap).flatten());
    move || gap.get().map(|gap| view! { <p class="gap" id="cluster-gap">{render_text(&gap)}</p> })
}

fn describe_gap(cluster: &FollowedCluster) -> Option<String> {
    if let contact @ Contact::Lost(failure) = cluster.contact() {
        let reason = if let ListingFailure::Refused(reason) = failure { reason.as_str() } else { "" };
        return Some(join_sentences([
            contact_headline(contact),
            "The verdict is only about your other inputs.",
            reason,
        ]));
    }
    let (names, reasons): (Vec<_>, Vec<_>) = (pod_rows(cluster).into_iter())
        .filter_map(
            |row| if let PodState::Unknown(reason) = row.state { Some((row.name, reason)) } else { None },
        )
        .unzip();
    let reason = reasons.first()?;
    Some(format!("{} can’t be asked, and may be in any state: {reason}", format_short_list(&names, 3)))
}
