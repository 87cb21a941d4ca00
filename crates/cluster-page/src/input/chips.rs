//! The list of inputs, shown as chips: polled processes, pasted `/ring` responses, logs and configurations.
//! Each chip opens a card with its actions.

use std::collections::BTreeSet;

use leptos::ev;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_cluster::access::address;
use ringside_cluster::poller::Poller;
use ringside_cluster::watch::SourceKind;
use ringside_components::page::listen_on_window;
use ringside_doctor::input::kind::InputKind;
use ringside_engine::base::text;
use wasm_bindgen::JsCast;
use web_sys::Element;

use super::consent::ConsentButton;
use crate::live::pods::ClusterChip;
use crate::live::polling::format_coarse_age;
use crate::session::{ClusterSession, InputFile, TrackedSource};
use crate::verdict::diagnosis::DiagnosisMemo;

/// How many chips the collapsed list shows besides those with problems, so that the verdict stays in view.
/// Must match the stylesheet.
const MAX_COLLAPSED_CHIPS: usize = 6;

/// The collapsed list holds at most this many processes. A pod list may have thousands, and the time to update
/// chips grows with the square of their number, because all of them track one signal.
const MAX_RENDERED_PROCESSES: usize = 100;

/// Closes the open card when something else is clicked, or with Escape. Cards share a `name`, so at most one
/// is open.
pub(crate) fn auto_close_cards() {
    let close_other_cards = |clicked: Option<Element>| {
        let card = browser::window()
            .and_then(|window| window.document()?.query_selector(".chip-card[open]").ok()?);
        if let Some(card) = card.filter(|card| !card.contains(clicked.as_ref().map(AsRef::as_ref))) {
            let _ = card.remove_attribute("open");
        }
    };
    listen_on_window(ev::click, move |event| {
        close_other_cards(event.target().and_then(|target| target.dyn_into().ok()))
    });
    listen_on_window(ev::keydown, move |event| {
        if event.key() == "Escape" {
            close_other_cards(None);
        }
    });
}

#[component]
pub(crate) fn InputList() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // The chips as `(source ID, is_secondary)`. Ingester rings come first. Another ring is secondary
    // (collapsed) if its process also has an ingester ring in the list.
    let processes = Memo::new(move |_| {
        session.tracked_sources.with(|sources| {
            let (other_rings, ingester_rings) = sources
                .iter()
                .filter(|tracked| !tracked.is_followed)
                .partition::<Vec<_>, _>(|tracked| tracked.source.has_other_ring());
            let origin_of =
                |tracked: &TrackedSource| address::split_origin(&tracked.source.address).0.to_owned();
            let origins: BTreeSet<_> = ingester_rings.iter().map(|tracked| origin_of(tracked)).collect();
            let other_rings =
                other_rings.into_iter().map(|tracked| (tracked.id, origins.contains(&origin_of(tracked))));
            ingester_rings.iter().map(|tracked| (tracked.id, false)).chain(other_rings).collect::<Vec<_>>()
        })
    });
    let files = Memo::new(move |_| {
        session.files.with(|inputs| inputs.iter().map(|file| file.id).collect::<Vec<_>>())
    });
    let has_diagnosis = expect_context::<DiagnosisMemo>().is_available();
    let is_collapsed = RwSignal::new(true);
    let chip_count = Memo::new(move |_| processes.with(Vec::len) + files.with(Vec::len));
    // A single extra chip takes no more space than the "Show all" button, so it doesn't collapse the list.
    let secondary_count =
        move || processes.with(|entries| entries.iter().filter(|(_, is_secondary)| *is_secondary).count());
    let is_collapsible =
        Memo::new(move |_| chip_count.get() > MAX_COLLAPSED_CHIPS + 1 || secondary_count() > 1);
    let rendered_processes = Memo::new(move |_| {
        let mut entries = processes.get();
        if is_collapsed.get() && entries.len() > MAX_RENDERED_PROCESSES {
            let has_problem =
                |id| session.with_source(id, |tracked| SourceStatus::of(tracked).class == PROBLEM_CLASS);
            let others = entries.split_off(MAX_COLLAPSED_CHIPS);
            entries.extend(others.into_iter().filter(|(id, _)| has_problem(*id) == Some(true)));
            entries.truncate(MAX_RENDERED_PROCESSES);
        }
        entries
    });
    view! {
        <ul class="chips" class:folded=move || is_collapsed.get() && is_collapsible.get() id="sources" aria-label="Inputs">
            <Show when=move || session.is_following()><ClusterChip /></Show>
            <For each=move || rendered_processes.get() key=|entry| *entry
                children=|(id, is_secondary)| view! { <ProcessChip id is_secondary /> } />
            <For each=move || files.get() key=|id| *id children=|id| view! { <FileChip id /> } />
            <Show when=move || is_collapsible.get()>
                <li><button type="button" class="quiet" id="all-sources" aria-expanded=move || (!is_collapsed.get()).to_string()
                    on:click=move |_| is_collapsed.update(|is_collapsed| *is_collapsed = !*is_collapsed)>
                    {move || if is_collapsed.get() { format!("Show all {}", chip_count.get()) } else { "Show fewer".to_owned() }}
                </button></li>
            </Show>
            // If there is no diagnosis yet, this button is shown at the top of the page instead.
            <Show when=move || has_diagnosis.get()><li><ConsentButton /></li></Show>
        </ul>
    }
}

/// The chip of a polled process, or of `/ring` responses pasted from one.
#[component]
fn ProcessChip(id: u32, is_secondary: bool) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let name = Memo::new(move |_| {
        session
            .with_source(id, |tracked| {
                tracked.source.display_name(tracked.source.history.latest_frame()).to_string()
            })
            .unwrap_or_default()
    });
    let status = Memo::new(move |_| session.with_source(id, SourceStatus::of).unwrap_or_default());
    let is_paused = Memo::new(move |_| {
        session.with_source(id, |tracked| tracked.poller.as_ref().map(Poller::is_paused)).flatten()
    });
    let toggle_label = move || if is_paused.get() == Some(true) { "Start" } else { "Pause" };
    let status_suffix = move || {
        let age = || Some(format!(" · {} ago", format_coarse_age(session.response_age(id)?)));
        status.get().suffix.map(str::to_owned).or_else(age)
    };
    let differing_replication_factor = Memo::new(move |_| {
        let reported = session
            .with_source(id, |tracked| tracked.source.metrics.as_ref()?.replication_factor)??
            .to_string();
        session.settings.with(|settings| settings.replication_factor.trim() != reported).then_some(reported)
    });
    view! {
        <li data-testid="source" data-status=move || status.get().key class:beside=is_secondary>
            <details class="chip-card" name="given-card">
                <summary>
                    <i class=move || format!("dot {}", status.get().class) aria-hidden="true"></i>
                    <bdi>{move || name.get()}</bdi><span>{status_suffix}</span>
                </summary>
                <div class="card">
                    <p class=move || format!("note {}", status.get().class) data-testid="source-status">{move || status.get().description}</p>
                    <p class="note">{move || session.with_source(id, source_summary)}</p>
                    {move || differing_replication_factor.get().map(|factor| view! {
                        <p class="note">
                            {format!("Its metrics report replication factor {factor}. ")}
                            <button type="button" class="chip" data-testid="use-rf" on:click=move |_| {
                                session.settings.update(|settings| settings.replication_factor.clone_from(&factor));
                            }>"Use it"</button>
                        </p>
                    })}
                    <div class="row wrap">
                        <button type="button" class="chip" data-testid="source-name"
                            aria-pressed=move || (session.selected_source_id.get() == Some(id)).to_string()
                            on:click=move |_| session.selected_source_id.set(Some(id))>"Show its ring"</button>
                        <Show when=move || is_paused.with(Option::is_some)>
                            <button type="button" class="chip" data-testid="source-pause"
                                aria-label=move || format!("{} {}", toggle_label(), name.get())
                                on:click=move |_| session.set_paused(id, is_paused.get_untracked() != Some(true))>
                                {toggle_label}
                            </button>
                            <button type="button" class="chip" data-testid="source-refresh"
                                aria-label=move || format!("Refresh {} now", name.get())
                                on:click=move |_| session.refresh(id)>"Refresh now"</button>
                        </Show>
                        <button type="button" class="chip" data-testid="source-remove"
                            aria-label=move || format!("Remove {}", name.get())
                            on:click=move |_| session.remove(id)>"Remove"</button>
                    </div>
                </div>
            </details>
        </li>
    }
}

const PROBLEM_CLASS: &str = "bad";

/// What a chip says about its source.
#[derive(Clone, Default, PartialEq)]
struct SourceStatus {
    /// The value of the `data-status` attribute.
    key: &'static str,
    class: &'static str,
    /// What follows the name; `None` for the age of the last response.
    suffix: Option<&'static str>,
    description: String,
}

impl SourceStatus {
    fn of(tracked: &TrackedSource) -> Self {
        let status =
            |key, class, suffix, text: &str| Self { key, class, suffix, description: text.to_owned() };
        let unreadable = |key, reason: &str| status(key, PROBLEM_CLASS, Some(" can’t be read"), reason);
        if let Some((_, failure)) = &tracked.failure {
            return unreadable(failure.key(), &failure.summary());
        }
        let is_paused = tracked.poller_is(Poller::is_paused);
        let is_first_request =
            tracked.source.history.latest_frame().is_none() && tracked.poller_is(Poller::is_in_flight);
        match (tracked.source.missing_page_reason(), tracked.source.kind) {
            (Some((true, reason)), _) => status("silent", PROBLEM_CLASS, Some(" isn’t responding"), &reason),
            (Some((false, reason)), _) => unreadable("refused", &reason),
            // The diagram already shows the age of these two.
            (None, SourceKind::Given) => status("given", "", Some(""), "Pasted or dropped"),
            (None, SourceKind::Recorded) => status("recorded", "", Some(""), "From a recording"),
            (None, SourceKind::Polled) if is_paused => status("paused", "warn", Some(" · paused"), "Paused"),
            (None, SourceKind::Polled) if is_first_request => status("asking", "", Some("…"), "Asking…"),
            (None, SourceKind::Polled) => status("fine", "", None, "Responding"),
        }
    }
}

/// A one-line summary of a source, such as `3 instances · 3 members · 4 ms · 12 pages`.
fn source_summary(tracked: &TrackedSource) -> String {
    let (source, count) = (&tracked.source, |count: usize, noun| text::plural(count as u64, noun));
    let parts = [
        source.history.latest_frame().map(|frame| count(frame.roster.entries().len(), "instance")),
        source.memberlist.as_ref().map(|page| count(page.members.len(), "member")),
        tracked.last_latency.map(|duration| format!("{} ms", duration.as_millis())),
        Some(text::plural(source.history.recorded_count(), "page")),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

/// The chip of a log, a configuration, or an unreadable file.
#[component]
fn FileChip(id: u32) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // Of a file's properties, only its kind can change, so the others are read once.
    let file_info = |file: &InputFile| {
        (file.name.clone(), text::format_bytes(file.blob.size() as usize), file.is_example)
    };
    let (name, size, is_example) = untrack(|| session.with_file(id, file_info)).unwrap_or_default();
    let kind = Memo::new(move |_| session.with_file(id, |file| file.kind).unwrap_or(InputKind::Log));
    let problem = Memo::new(move |_| session.with_file(id, InputFile::problem)?);
    let has_problem = move || problem.with(Option::is_some);
    // If there is no diagnosis yet, the top of the page shows the error instead.
    let has_diagnosis = expect_context::<DiagnosisMemo>().is_available();
    view! {
        <li data-testid="input" data-kind=move || kind.get().key()>
            <details class="chip-card" name="given-card">
                <summary>
                    <i class="dot" class:bad=has_problem aria-hidden="true"></i>
                    <bdi>{name.clone()}</bdi>
                    {is_example.then(|| view! { <span class="tag">"Example"</span> })}
                </summary>
                <div class="card">
                    <div class="row">
                        <select aria-label=format!("Type of {name}") data-testid="input-kind" on:change=move |event| {
                            if let Some(kind) = InputKind::from_key(&event_target_value(&event)) {
                                session.set_kind(id, kind);
                            }
                        }>
                            {InputKind::ALL.map(|choice| view! {
                                <option value=choice.key() selected=move || kind.get() == choice>{choice.title()}</option>
                            })}
                        </select>
                        <span class="note">{size}</span>
                        <button type="button" class="chip" data-testid="input-remove" aria-label=format!("Remove {name}")
                            on:click=move |_| session.remove(id)>"Remove"</button>
                    </div>
                </div>
            </details>
            {move || problem.get().map(|problem| view! {
                <p class="note bad" data-testid="input-problem" hidden=move || !has_diagnosis.get()>{problem}</p>
            })}
        </li>
    }
}
