//! The endpoints tab: shows what a node's HTTP endpoints return at the current time, in Loki's own formats.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::sim::Response;
use ringside_simulator::view::inspect::endpoints;

use crate::simulator::session::SimulatorSession;

/// The wall-clock time between updates during playback.
const REFRESH_MILLIS: f64 = 500.0;
const MAX_SHOWN_BYTES: usize = 100_000;

/// The selected pod and endpoint path. They are kept when the panel is closed.
#[derive(Clone, Copy)]
pub(crate) struct EndpointsPanelState {
    /// The chosen pod. `None` falls back to the observer, the selected node, or the first pod.
    pod: RwSignal<Option<u32>>,
    path: RwSignal<String>,
}

impl EndpointsPanelState {
    pub(crate) fn new() -> Self {
        Self { pod: RwSignal::new(None), path: RwSignal::new("/ring".into()) }
    }
}

/// A response, prepared for display.
#[derive(Debug, Clone, Default, PartialEq)]
struct ResponseView {
    status: String,
    is_ok: bool,
    text: String,
    /// The full length in bytes, if `text` is truncated.
    full_len: Option<usize>,
}

#[component]
pub(crate) fn EndpointsPanel(state: EndpointsPanelState) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let EndpointsPanelState { pod, path } = state;
    let target_pod = Memo::new(move |_| {
        let fallback = session.observer.get().or(session.selection.get().pod_index());
        pod.get().or(fallback).unwrap_or(0)
    });
    let served_paths = session
        .tick_memo(move |state| endpoints::endpoint_paths(state.simulator.simulation(), target_pod.get()));
    // Keep the selected path in the list even if this pod doesn't serve it. The request then returns 404.
    let path_options = Memo::new(move |_| {
        let mut options = served_paths.get();
        let path = path.get();
        if !options.contains(&path) {
            options.push(path);
        }
        options
    });
    let response = throttled_response(session, target_pod, path);
    let is_ok = move || response.with(|response| response.is_ok);
    let copy = move |_| {
        if let Some(response) = fetch_endpoint(session, target_pod.get_untracked(), &path.get_untracked()) {
            session.copy_to_clipboard(response.body, "Select the text and copy it.");
        }
    };
    view! {
        <div class="lab-pages" data-testid="pages">
            <div class="lab-bar">
                <PodSelect pod />
                <label>"GET "
                    <select data-testid="pages-path" class="mono" on:change=move |event| path.set(event_target_value(&event))
                        prop:value=move || path.get()>
                        {move || path_options.get().into_iter().map(|option_path| {
                            let is_selected = path.get_untracked() == option_path;
                            view! { <option value=option_path.clone() selected=is_selected>{option_path.clone()}</option> }
                        }).collect_view()}
                    </select>
                </label>
                <button type="button" data-testid="pages-copy" on:click=copy>"Copy"</button>
                <p class="lab-page-status" class:good=is_ok class:bad=move || !is_ok() data-testid="pages-status">
                    {move || response.with(|response| response.status.clone())}
                </p>
            </div>
            <pre class="lab-page" tabindex="0" role="region" aria-label="Response" data-testid="pages-body">
                {move || response.with(|response| response.text.clone())}
            </pre>
            {move || response.with(|response| response.full_len).map(|byte_count| view! {
                <p class="note">
                    {format!("Showing the first {} kB of {} kB. Copy takes all of it.", MAX_SHOWN_BYTES / 1000, byte_count / 1000)}
                </p>
            })}
            <p class="note">"Reading pages here does not affect the run. A real request to /ready would: it starts \
                             min_ready_duration."</p>
        </div>
    }
}

#[component]
fn PodSelect(pod: RwSignal<Option<u32>>) -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    let names = session.node_names();
    view! {
        <label>"from "
            <select data-testid="pages-pod" on:change=move |event| pod.set(event_target_value(&event).parse().ok())
                prop:value=move || pod.get().map_or(String::new(), |pod| pod.to_string())>
                <option value="">{move || names.with(|names| {
                    let fallback = session.observer.get().or(session.selection.get().pod_index()).unwrap_or(0);
                    let name = names.get(fallback as usize).cloned().unwrap_or_default();
                    format!("the selection or observer ({name})")
                })}</option>
                {move || names.get().into_iter().zip(0_u32..).map(|(name, index)| view! {
                    <option value=index.to_string() selected=move || pod.get() == Some(index)>{name}</option>
                }).collect_view()}
            </select>
        </label>
    }
}

/// During playback, an unchanged request is repeated only every `REFRESH_MILLIS`.
fn throttled_response(
    session: SimulatorSession,
    target_pod: Memo<u32>,
    path: RwSignal<String>,
) -> Memo<ResponseView> {
    let last_refresh = StoredValue::new_local((f64::MIN, (0_u32, String::new(), 0_u64)));
    Memo::new(move |previous: Option<&ResponseView>| {
        let request = (target_pod.get(), path.get(), session.edit_count.get());
        session.tick.track();
        let now = browser::performance_now();
        if let Some(previous) = previous
            && session.is_playing.get_untracked()
            && last_refresh.with_value(|(at, last)| *last == request && now - *at < REFRESH_MILLIS)
        {
            return previous.clone();
        }
        let fetched = fetch_endpoint(session, request.0, &request.1);
        last_refresh.set_value((now, request));
        fetched.map(to_response_view).unwrap_or_default()
    })
}

/// Requests `path` from a pod, and formats the body of its response.
fn fetch_endpoint(session: SimulatorSession, pod: u32, path: &str) -> Option<Response> {
    let mut response = session
        .with(|state| endpoints::peek_endpoint(state.simulator.current_mut().simulation_mut(), pod, path))?;
    // Some endpoints send JSON with a plain-text content type.
    if response.body.starts_with(['{', '[']) {
        response.body = endpoints::pretty_json(&response.body);
    }
    Some(response)
}

fn to_response_view(response: Response) -> ResponseView {
    let status = match response.status {
        0 => "no answer".to_owned(),
        status => format!("{status} {} · {}", response.reason(), response.content_type),
    };
    let mut text = response.body;
    let full_len = Some(text.len()).filter(|len| *len > MAX_SHOWN_BYTES);
    text.truncate(text.floor_char_boundary(MAX_SHOWN_BYTES));
    ResponseView { status, is_ok: response.status == 200, text, full_len }
}
