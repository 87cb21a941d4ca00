//! The source menu: the inputs with their actions, and the field that adds more. Without any input, it is the page.

use leptos::prelude::*;
use ringside_cluster::poller::Poller;
use ringside_cluster::watch::SourceKind;
use ringside_doctor::input::kind::InputKind;
use ringside_engine::base::text;

use super::consent::ConsentButton;
use super::field::InputForm;
use crate::live::blocked::BlockedSource;
use crate::live::pods::FollowedRow;
use crate::live::polling::format_coarse_age;
use crate::session::{ClusterSession, InputFile, TrackedSource};
use crate::verdict::diagnosis::DiagnosisMemo;
use crate::widgets::menu::{self, SOURCE_MENU_ID};

/// A pod list may have thousands of processes, and the time to update their rows grows with the square of their
/// number, because all of them track one signal.
const MAX_PROCESS_ROWS: usize = 100;
const PROBLEM_CLASS: &str = "bad";

#[component]
pub(crate) fn SourceMenu(has_inputs: Memo<bool>) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let label = Memo::new(move |_| describe_inputs(session));
    let only_line = Memo::new(move |_| {
        let report = session.log_report.get().filter(|report| report.totals.lines == 1)?;
        Some(text::ellipsize(&report.incidents.first()?.evidence.first()?.text, 200))
    });
    let has_problem = Memo::new(move |_| {
        session.tracked_sources.read().iter().any(|tracked| SourceStatus::of(tracked).class == PROBLEM_CLASS)
    });
    let last_read = move || {
        let id = session.selected_source_id.get()?;
        if !session.is_live() {
            return None;
        }
        Some(format!("Read {} ago", format_coarse_age(session.response_age(id)?)))
    };
    Effect::new(move || menu::set_open(SOURCE_MENU_ID, !has_inputs.get()));
    // The error is shown at the field.
    Effect::new(move || {
        if session.input_error.with(Option::is_some) {
            menu::set_open(SOURCE_MENU_ID, true);
        }
    });
    view! {
        <div class="cluster-inputs">
            <details class="popup" id=SOURCE_MENU_ID open=!has_inputs.get_untracked()>
                <summary class="button">
                    <Show when=move || has_problem.get()><i class="dot bad" aria-hidden="true"></i></Show>
                    <bdi>{label}</bdi>
                    {move || only_line.get().map(|line| view! { <code>{line}</code> })}
                    <span class="add-more">"Add more…"</span>
                </summary>
                <div class="popup-card">
                    <InputList />
                    <InputForm has_inputs />
                </div>
            </details>
            <span class="soft" id="last-read">{last_read}</span>
        </div>
    }
}

/// For example, `3 addresses`, or `loki.log and 1 ring page`.
fn describe_inputs(session: ClusterSession) -> String {
    let count = |count: usize, noun| text::plural(count as u64, noun);
    let mut parts: Vec<_> =
        session.with_followed(|cluster| count(cluster.pods().len(), "pod")).into_iter().collect();
    match &session.files.read()[..] {
        [] => {}
        [only] => parts.push(only.name.clone()),
        files => parts.push(count(files.len(), "file")),
    }
    let sources = session.tracked_sources.read();
    let own: Vec<_> = sources.iter().filter(|it| !it.is_followed).map(|it| &it.source).collect();
    match own[..] {
        [] => {}
        _ if own.iter().all(|it| it.kind == SourceKind::Recorded) => parts.push("Recording".to_owned()),
        [only] if parts.is_empty() => parts.push(only.display_name(only.history.latest_frame()).to_string()),
        [_] => parts.push("1 process".to_owned()),
        _ => parts.push(format!("{} processes", text::format_count(own.len() as u64))),
    }
    if parts.is_empty() { "Your inputs".to_owned() } else { text::format_list(&parts) }
}

/// What keeps an input from being read. Without a verdict, the headline says that.
#[component]
pub(crate) fn InputProblems() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let has_diagnosis = expect_context::<DiagnosisMemo>().is_available();
    let problems = Memo::new(move |_| {
        let files = session.files.read();
        files
            .iter()
            .filter_map(|file| Some((file.name.clone(), file.kind, file.problem()?)))
            .collect::<Vec<_>>()
    });
    let item = |(name, kind, problem): (String, InputKind, String)| {
        view! { <li data-kind=kind.key()><bdi>{name}</bdi>": "<span data-testid="input-problem">{problem}</span></li> }
    };
    view! {
        <ul class="input-problems note bad" hidden=move || !has_diagnosis.get()>
            {move || problems.get().into_iter().map(item).collect_view()}
        </ul>
        <Show when=move || has_diagnosis.get()><ConsentButton /></Show>
    }
}

#[component]
fn InputList() -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let processes = Memo::new(move |_| {
        let sources = session.tracked_sources.read();
        let (other_rings, mut rows): (Vec<_>, Vec<_>) = sources
            .iter()
            .filter(|tracked| !tracked.is_followed)
            .partition(|tracked| tracked.source.has_other_ring());
        rows.extend(other_rings);
        let count = rows.len();
        if count > MAX_PROCESS_ROWS {
            let (problems, others): (Vec<_>, Vec<_>) =
                rows.into_iter().partition(|tracked| SourceStatus::of(tracked).class == PROBLEM_CLASS);
            rows = [problems, others].concat();
        }
        (rows.iter().take(MAX_PROCESS_ROWS).map(|tracked| tracked.id).collect::<Vec<_>>(), count)
    });
    let files = Memo::new(move |_| session.files.read().iter().map(|file| file.id).collect::<Vec<_>>());
    let left_out = move || match processes.read().1.saturating_sub(MAX_PROCESS_ROWS) {
        0 => None,
        count => {
            Some(view! { <li class="note">{format!("and {} more", text::format_count(count as u64))}</li> })
        }
    };
    view! {
        <ul id="sources" aria-label="Inputs">
            <Show when=move || session.is_following()><FollowedRow /></Show>
            <For each=move || processes.get().0 key=|id| *id children=|id| view! { <ProcessRow id /> } />
            {left_out}
            <For each=move || files.get() key=|id| *id children=|id| view! { <FileRow id /> } />
        </ul>
    }
}

/// A polled process, or the responses that were pasted from one.
#[component]
fn ProcessRow(id: u32) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    let name = Memo::new(move |_| {
        let name = session.with_source(id, |it| it.source.display_name(it.source.history.latest_frame()));
        name.map(|name| name.to_string()).unwrap_or_default()
    });
    let status = Memo::new(move |_| session.with_source(id, SourceStatus::of).unwrap_or_default());
    let is_paused = Memo::new(move |_| {
        session.with_source(id, |tracked| tracked.poller.as_ref().map(Poller::is_paused)).flatten()
    });
    let toggle_label = move || if is_paused.get() == Some(true) { "Start" } else { "Pause" };
    let differing_factor = Memo::new(move |_| {
        let reported =
            session.with_source(id, |it| it.source.metrics.as_ref()?.replication_factor)??.to_string();
        session.settings.with(|settings| settings.replication_factor.trim() != reported).then_some(reported)
    });
    view! {
        <li data-testid="source" data-status=move || status.get().key>
            <bdi>{name}</bdi>
            <p class=move || format!("note {}", status.get().class) data-testid="source-status">
                {move || status.get().description}" · "{move || session.with_source(id, source_summary)}
            </p>
            {move || differing_factor.get().map(|factor| view! {
                <p class="note">
                    {format!("Its metrics report replication factor {factor}. ")}
                    <button type="button" class="link" data-testid="use-rf" on:click=move |_| {
                        session.settings.update(|settings| settings.replication_factor.clone_from(&factor));
                    }>"Use it"</button>
                </p>
            })}
            <div class="row wrap">
                <button type="button" class="quiet" data-testid="source-name"
                    aria-pressed=move || (session.selected_source_id.get() == Some(id)).to_string()
                    on:click=move |_| session.show_ring_of(id)>"Show its ring"</button>
                <Show when=move || is_paused.with(Option::is_some)>
                    <button type="button" class="quiet" data-testid="source-pause"
                        aria-label=move || format!("{} {}", toggle_label(), name.get())
                        on:click=move |_| session.set_paused(id, is_paused.get_untracked() != Some(true))>
                        {toggle_label}
                    </button>
                    <button type="button" class="quiet" data-testid="source-refresh"
                        aria-label=move || format!("Refresh {} now", name.get())
                        on:click=move |_| session.refresh(id)>"Refresh"</button>
                </Show>
                <button type="button" class="quiet" data-testid="source-remove"
                    aria-label=move || format!("Remove {}", name.get())
                    on:click=move |_| session.remove(id)>"Remove"</button>
            </div>
        </li>
    }
}

#[derive(Clone, Default, PartialEq)]
struct SourceStatus {
    /// The value of the `data-status` attribute.
    key: &'static str,
    class: &'static str,
    description: String,
}

impl SourceStatus {
    fn of(tracked: &TrackedSource) -> Self {
        let status =
            |key, class, text: &str| Self { key, class, description: text.trim_end_matches('.').to_owned() };
        if let Some((_, failure)) = &tracked.failure {
            let class = if BlockedSource::of(tracked).is_some() { "" } else { PROBLEM_CLASS };
            return status(failure.key(), class, &failure.summary());
        }
        let is_first_request =
            tracked.source.history.latest_frame().is_none() && tracked.poller_is(Poller::is_in_flight);
        match (tracked.source.missing_page_reason(), tracked.source.kind) {
            (Some((true, reason)), _) => status("silent", PROBLEM_CLASS, &reason),
            (Some((false, reason)), _) => status("refused", PROBLEM_CLASS, &reason),
            (None, SourceKind::Given) => status("given", "", "Pasted or dropped"),
            (None, SourceKind::Recorded) => status("recorded", "", "From a recording"),
            (None, SourceKind::Polled) if tracked.poller_is(Poller::is_paused) => {
                status("paused", "warn", "Paused")
            }
            (None, SourceKind::Polled) if is_first_request => status("asking", "", "Asking…"),
            (None, SourceKind::Polled) => status("fine", "", "Responding"),
        }
    }
}

/// A one-line summary of a source, such as `3 instances · 3 members · 4 ms · 12 pages`.
fn source_summary(tracked: &TrackedSource) -> String {
    let source = &tracked.source;
    let count = |count: usize, noun| text::plural(count as u64, noun);
    let parts = [
        source.history.latest_frame().map(|frame| count(frame.roster.entries().len(), "instance")),
        source.memberlist.as_ref().map(|page| count(page.members.len(), "member")),
        tracked.last_latency.map(|duration| format!("{} ms", duration.as_millis())),
        Some(text::plural(source.history.recorded_count(), "page")),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

/// A log, a configuration, or an unreadable file.
#[component]
fn FileRow(id: u32) -> impl IntoView {
    let session = expect_context::<ClusterSession>();
    // Of a file's properties, only its kind can change, so the others are read once.
    let file_info = |file: &InputFile| (file.name.clone(), text::format_bytes(file.blob.size() as usize));
    let (name, size) = untrack(|| session.with_file(id, file_info)).unwrap_or_default();
    let kind = Memo::new(move |_| session.with_file(id, |file| file.kind).unwrap_or(InputKind::Log));
    view! {
        <li data-testid="input" data-kind=move || kind.get().key()>
            <bdi>{name.clone()}</bdi>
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
                <button type="button" class="quiet" data-testid="input-remove" aria-label=format!("Remove {name}")
                    on:click=move |_| session.remove(id)>"Remove"</button>
            </div>
        </li>
    }
}
