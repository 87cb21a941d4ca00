//! Everything that was given, as chips: processes that are asked, pages, logs, configurations. Each opens what can be done
//! with it.

use std::collections::BTreeSet;

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::consent::AskNow;
use crate::base::text;
use crate::cluster::access::address;
use crate::cluster::poller::Poller;
use crate::cluster::watch::SourceKind;
use crate::doctor::input::kind::Kind;
use crate::web::browser;
use crate::web::doctor::live::polling::old;
use crate::web::doctor::logs::progress::LogProgress;
use crate::web::doctor::session::{ClusterSession, Content, Paper, Watched};
use crate::web::doctor::verdict::diagnosis::Judgement;
use crate::web::page::listen;

/// So many are shown at once, besides those in trouble: the verdict comes next. The style sheet has the same number.
const SHOWN: usize = 6;

/// The cards that open over the page; one of each at a time.
const CARDS: [&str; 2] = [".chip-card[open]", "#given-options[open]"];

/// Closes open cards when something else is clicked, or with Escape.
pub(crate) fn close_cards() {
    let close = |unless: Option<Element>| {
        let Some(page) = browser::window().and_then(|window| window.document()) else { return };
        let cards = CARDS.into_iter().filter_map(|card| page.query_selector(card).ok()?);
        for card in cards.filter(|card| !card.contains(unless.as_ref().map(AsRef::as_ref))) {
            let _ = card.remove_attribute("open");
        }
    };
    listen(ev::click, move |event| close(event.target().and_then(|target| target.dyn_into().ok())));
    listen(ev::keydown, move |event| {
        if event.key() == "Escape" {
            close(None);
        }
    });
}

#[component]
pub(crate) fn Given() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // Other rings of a process come after its own, and are folded.
    let processes = Memo::new(move |_| {
        session.watched.with(|all| {
            let (others, own) = all.iter().partition::<Vec<_>, _>(|one| one.source.has_other_ring());
            let origin = |one: &Watched| address::split(&one.source.address).0.to_owned();
            let origins = BTreeSet::from_iter(own.iter().map(|one| origin(one)));
            let others = others.into_iter().map(|one| (one.id, origins.contains(&origin(one))));
            Vec::from_iter(own.iter().map(|one| (one.id, false)).chain(others))
        })
    });
    let papers = Memo::new(move |_| session.papers.with(|all| Vec::from_iter(all.iter().map(|one| one.id))));
    let is_judged = expect_context::<Judgement>().is_there();
    let folded = RwSignal::new(true);
    let count = Memo::new(move |_| processes.with(Vec::len) + papers.with(Vec::len));
    // One more would take the place of the button.
    let beside = move || processes.with(|all| all.iter().filter(|(_, is_beside)| *is_beside).count());
    let has_many = Memo::new(move |_| count.get() > SHOWN + 1 || beside() > 1);
    view! {
        <ul class="chips" class:folded=move || folded.get() && has_many.get() id="sources" aria-label="Inputs">
            <For each=move || processes.get() key=|one| *one children=|(id, is_beside)| view! { <Process id is_beside /> } />
            <For each=move || papers.get() key=|id| *id children=|id| view! { <PaperChip id /> } />
            <Show when=move || has_many.get()>
                <li><button type="button" class="quiet" id="all-sources" aria-expanded=move || (!folded.get()).to_string()
                    on:click=move |_| folded.update(|folded| *folded = !*folded)>
                    {move || if folded.get() { format!("Show all {}", count.get()) } else { "Show fewer".to_owned() }}
                </button></li>
            </Show>
            // Without a verdict, the top of the page has the button.
            <Show when=move || is_judged.get()><li><AskNow /></li></Show>
            <Show when=move || { count.get() > 0 }>
                <li><button type="button" class="quiet" id="start-over" on:click=move |_| session.start_over()>"Start over"</button></li>
            </Show>
        </ul>
        <LogProgress />
    }
}

/// A process, or pages of it.
#[component]
fn Process(id: u32, is_beside: bool) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let name = Memo::new(move |_| {
        session
            .source(id, |one| one.source.called(one.source.history.latest()).to_string())
            .unwrap_or_default()
    });
    let status = Memo::new(move |_| session.source(id, status_of).unwrap_or_default());
    let is_paused =
        Memo::new(move |_| session.source(id, |one| one.poller.as_ref().map(Poller::is_paused)).flatten());
    let turn = move || if is_paused.get() == Some(true) { "Start" } else { "Pause" };
    let short = move || match status.get() {
        // The picture already shows its age.
        ("given" | "recorded", ..) => String::new(),
        ("fine", ..) => {
            let age = session.age(id).map(|age| format!("{} ago", old(age)));
            format!(" \u{b7} {}", age.unwrap_or_default())
        }
        ("paused", ..) => " \u{b7} paused".to_owned(),
        ("asking", ..) => "\u{2026}".to_owned(),
        ("silent", ..) => " isn\u{2019}t responding".to_owned(),
        _ => " can\u{2019}t be read".to_owned(),
    };
    let factor = Memo::new(move |_| {
        let told = session.source(id, |one| one.source.metrics.as_ref()?.replication_factor)??.to_string();
        session.settings.with(|settings| settings.replication_factor.trim() != told).then_some(told)
    });
    view! {
        <li data-testid="source" data-status=move || status.get().0 class:beside=is_beside>
            <details class="chip-card" name="given-card">
                <summary><i class=move || format!("dot {}", status.get().1) aria-hidden="true"></i><bdi>{move || name.get()}</bdi>{short}</summary>
                <div class="card">
                    <p class=move || format!("note {}", status.get().1) data-testid="source-status">{move || status.get().2}</p>
                    <p class="note">{move || session.source(id, facts)}</p>
                    {move || factor.get().map(|factor| view! {
                        <p class="note">
                            {format!("Its metrics report replication factor {factor}. ")}
                            <button type="button" class="chip" data-testid="use-rf" on:click=move |_| {
                                session.settings.update(|settings| settings.replication_factor.clone_from(&factor));
                            }>"Use it"</button>
                        </p>
                    })}
                    <div class="row wrap">
                        <button type="button" class="chip" data-testid="source-name"
                            aria-pressed=move || (session.selected.get() == Some(id)).to_string()
                            on:click=move |_| session.selected.set(Some(id))>"Show its ring"</button>
                        <Show when=move || is_paused.with(Option::is_some)>
                            <button type="button" class="chip" data-testid="source-pause" aria-label=move || format!("{} {}", turn(), name.get())
                                on:click=move |_| session.set_paused(id, is_paused.get_untracked() != Some(true))>{turn}</button>
                            <button type="button" class="chip" data-testid="source-refresh" aria-label=move || format!("Refresh {} now", name.get())
                                on:click=move |_| session.refresh(id)>"Refresh now"</button>
                        </Show>
                        <button type="button" class="chip" data-testid="source-remove" aria-label=move || format!("Remove {}", name.get())
                            on:click=move |_| session.remove(id)>"Remove"</button>
                    </div>
                </div>
            </details>
        </li>
    }
}

/// A short name, a colour class and a sentence.
fn status_of(one: &Watched) -> (&'static str, &'static str, String) {
    if let Some((_, failure)) = &one.failure {
        return (failure.key(), "bad", failure.what());
    }
    if let Some((may_be_down, why)) = one.source.obstacle() {
        return (if may_be_down { "silent" } else { "refused" }, "bad", why);
    }
    let (key, tone, what) = match one.source.kind {
        SourceKind::Given => ("given", "", "Pasted or dropped"),
        SourceKind::Recorded => ("recorded", "", "From a recording"),
        SourceKind::Polled if one.is(Poller::is_paused) => ("paused", "warn", "Paused"),
        SourceKind::Polled if one.source.history.latest().is_none() && one.is(Poller::is_under_way) => {
            ("asking", "", "Asking\u{2026}")
        }
        SourceKind::Polled => ("fine", "", "Responding"),
    };
    (key, tone, what.to_owned())
}

/// `3 instances · 3 members · 4 ms · 12 pages`
fn facts(one: &Watched) -> String {
    let (source, count) = (&one.source, |count: usize, what| text::plural(count as u64, what));
    let facts = [
        source.history.latest().map(|frame| count(frame.roster.entries().len(), "instance")),
        source.memberlist.as_ref().map(|page| count(page.members.len(), "member")),
        one.took.map(|took| format!("{} ms", took.as_millis())),
        Some(text::plural(source.history.taken(), "page")),
    ];
    Vec::from_iter(facts.into_iter().flatten()).join(" \u{b7} ")
}

/// A log, a configuration, or something that can't be read.
#[component]
fn PaperChip(id: u32) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // Only its type can change.
    let paper =
        |paper: &Paper| (paper.name.clone(), text::bytes(paper.blob.size() as usize), paper.is_example);
    let (name, size, is_example) = untrack(|| session.paper(id, paper)).unwrap_or_default();
    let kind = Memo::new(move |_| session.paper(id, |paper| paper.kind).unwrap_or(Kind::Log));
    let problem = Memo::new(move |_| {
        session.paper(id, |paper| match &paper.content {
            Content::Unreadable(why) => Some(why.clone()),
            _ => None,
        })?
    });
    let is_bad = move || problem.with(Option::is_some);
    // Without a verdict, the top of the page says what is wrong.
    let is_judged = expect_context::<Judgement>().is_there();
    view! {
        <li data-testid="input" data-kind=move || kind.get().key()>
            <details class="chip-card" name="given-card" open=move || is_bad() && is_judged.get()>
                <summary>
                    <i class="dot" class:bad=is_bad aria-hidden="true"></i>
                    <bdi>{name.clone()}</bdi>
                    {is_example.then(|| view! { <span class="tag">"Example"</span> })}
                </summary>
                <div class="card">
                    {move || problem.get().map(|problem| view! { <p class="note bad" data-testid="input-problem">{format!("\u{2715} {problem}")}</p> })}
                    <div class="row">
                        <select aria-label=format!("Type of {name}") data-testid="input-kind" on:change=move |event| {
                            if let Some(kind) = Kind::of_key(&event_target_value(&event)) {
                                session.set_kind(id, kind);
                            }
                        }>
                            {Kind::ALL.map(|own| view! {
                                <option value=own.key() selected=move || kind.get() == own>{own.title()}</option>
                            })}
                        </select>
                        <span class="note">{size}</span>
                        <button type="button" class="chip" data-testid="input-remove" aria-label=format!("Remove {name}")
                            on:click=move |_| session.remove(id)>"Remove"</button>
                    </div>
                </div>
            </details>
        </li>
    }
}
