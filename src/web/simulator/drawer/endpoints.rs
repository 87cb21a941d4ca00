//! The endpoints tab: shows what a node's HTTP endpoints return at the current time, in Loki's own formats.

use leptos::prelude::*;

use crate::sim::Response;
use crate::simulator::view::inspect::endpoints;
use crate::web::browser;
use crate::web::simulator::session::SimulatorSession;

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
#[derive(Debug, Clone, PartialEq)]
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
    let served_paths = Memo::new(move |_| {
        let pod_index = target_pod.get();
        session
            .with_tracked(|state| endpoints::endpoint_paths(state.simulator.simulation(), pod_index))
            .unwrap_or_default()
    });
    // Keep the selected path in the list even if this pod doesn't serve it. The request then returns 404.
    let path_options = Memo::new(move |_| {
        let mut options = served_paths.get();
        let path = path.get();
        if !options.contains(&path) {
            options.push(path);
        }
        options
    });
    let request_and_response = throttled_response(session, target_pod, path);
    let text_memo = move |selector: fn(&ResponseView) -> String| {
        Memo::new(move |_| {
            request_and_response
                .with(|(_, response_view)| response_view.as_ref().map_or_else(String::new, selector))
        })
    };
    let status = text_memo(|response_view| response_view.status.clone());
    let text = text_memo(|response_view| response_view.text.clone());
    let is_ok = Memo::new(move |_| {
        request_and_response.with(|(_, response_view)| {
            response_view.as_ref().is_some_and(|response_view| response_view.is_ok)
        })
    });
    let full_len = Memo::new(move |_| {
        request_and_response.with(|(_, response_view)| {
            response_view.as_ref().and_then(|response_view| response_view.full_len)
        })
    });
    let full_text = move || {
        fetch_endpoint(session, target_pod.get_untracked(), &path.get_untracked()).map(|(_, text)| text)
    };
    let copy = move |_| {
        if let Some(text) = full_text() {
            session.copy_to_clipboard(text, "Select the text and copy it.");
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
                <p class="lab-page-status" class:good=move || is_ok.get() class:bad=move || !is_ok.get() data-testid="pages-status">
                    {move || status.get()}
                </p>
            </div>
            <pre class="lab-page" tabindex="0" role="region" aria-label="Response" data-testid="pages-body">
                {move || text.get()}
            </pre>
            {move || full_len.get().map(|byte_count| view! {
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
        <label>"node "
            <select data-testid="pages-pod" on:change=move |event| pod.set(event_target_value(&event).parse().ok())
                prop:value=move || pod.get().map_or(String::new(), |pod| pod.to_string())>
                <option value="">{move || names.with(|names| {
                    let fallback = session.observer.get().or(session.selection.get().pod_index()).unwrap_or(0);
                    let name = names.get(fallback as usize).cloned().unwrap_or_default();
                    format!("the selected node or observer ({name})")
                })}</option>
                {move || names.get().into_iter().zip(0_u32..).map(|(name, index)| view! {
                    <option value=index.to_string() selected=move || pod.get() == Some(index)>{name}</option>
                }).collect_view()}
            </select>
        </label>
    }
}

/// A memo of the request (pod index and path) and its response. During playback, an unchanged request is
/// repeated only every `REFRESH_MILLIS`.
fn throttled_response(
    session: SimulatorSession,
    target_pod: Memo<u32>,
    path: RwSignal<String>,
) -> Memo<((u32, String), Option<ResponseView>)> {
    let last_refresh = StoredValue::new_local((f64::MIN, 0_u64));
    Memo::new(move |previous: Option<&((u32, String), Option<ResponseView>)>| {
        let request = (target_pod.get(), path.get());
        let edit_count = session.edit_count.get();
        session.tick.track();
        let now = browser::performance_now();
        let (last_at, last_edit_count) = last_refresh.get_value();
        if let Some(previous) = previous
            && session.is_playing.get_untracked()
            && previous.0 == request
            && last_edit_count == edit_count
            && now - last_at < REFRESH_MILLIS
        {
            return previous.clone();
        }
        last_refresh.set_value((now, edit_count));
        let response_view = fetch_endpoint(session, request.0, &request.1)
            .map(|(response, text)| to_response_view(&response, text));
        (request, response_view)
    })
}

/// Requests `path` from a pod. Returns the response and its formatted body.
fn fetch_endpoint(session: SimulatorSession, pod: u32, path: &str) -> Option<(Response, String)> {
    session.with(|state| {
        let response = endpoints::peek_endpoint(state.simulator.current_mut().simulation_mut(), pod, path);
        // Some endpoints send JSON with a plain-text content type.
        let text = if response.body.starts_with(['{', '[']) {
            endpoints::pretty_json(&response.body)
        } else {
            response.body.clone()
        };
        (response, text)
    })
}

fn to_response_view(response: &Response, mut text: String) -> ResponseView {
    let status = match response.status {
        0 => "no answer".to_owned(),
        status => format!("{status} {} · {}", response.reason(), response.content_type),
    };
    let full_len = text.len();
    let end = text.floor_char_boundary(MAX_SHOWN_BYTES);
    text.truncate(end);
    ResponseView {
        status,
        is_ok: response.status == 200,
        text,
        full_len: (full_len > MAX_SHOWN_BYTES).then_some(full_len),
    }
}
