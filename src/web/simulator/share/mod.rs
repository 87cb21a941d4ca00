//! Opens links and files that restore a run. The `panel` module creates them.

mod copy_field;
mod editor;
mod panel;
mod standalone_html;

use leptos::ev;
use leptos::prelude::*;
pub(super) use panel::SharePanel;
use wasm_bindgen_futures::JsFuture;

use super::session::SimulatorSession;
use crate::sim::experiment::catalog;
use crate::simulator::actions::menu::MenuTarget;
use crate::simulator::setup::from_ring::ScenarioAt;
use crate::simulator::share::{FingerprintCheck, MAX_FILE_BYTES, Permalink};
use crate::simulator::story::{opening_time, stream_to_trace};
use crate::web::browser;
use crate::web::handover::PendingScenario;
use crate::web::page::{carries_files, listen};

/// The scenario that is opened if the URL names none. It is the same cluster as on the home page.
const DEFAULT_SCENARIO: &str = "six-ingesters";
/// The name of the beliefs diagram in links.
const BELIEFS_VIEW_NAME: &str = "beliefs";

/// The progress of opening a shared link or file.
#[derive(Debug, Clone, PartialEq)]
enum RestoreStatus {
    /// The run is still seeking to the shared instant, or playing on from there.
    Seeking { permalink: Box<Permalink>, autoplay: bool },
    /// The run has reached the instant, but its fingerprint differs from the shared one.
    Mismatch { expected: u64, actual: u64 },
}

/// Says where else to open a text that isn't a saved run, if anything opens it.
pub(super) type WrongFileHint = fn(&str) -> Option<String>;

/// What opening a link or a file needs besides the session.
#[derive(Clone, Copy)]
pub(super) struct RestoreContext {
    /// The status of the last opened link or file.
    status: RwSignal<Option<RestoreStatus>>,
    wrong_file_hint: WrongFileHint,
}

/// Opens the scenario in the URL, at once and whenever the hash changes. Without one, opens a healthy cluster
/// that is already running.
pub(super) fn open_from_url(session: SimulatorSession, wrong_file_hint: WrongFileHint) {
    let restore = RestoreContext { status: RwSignal::new(None), wrong_file_hint };
    provide_context(restore);
    let pending = expect_context::<PendingScenario>().take();
    let opened_pending = pending.is_some_and(|ScenarioAt { scenario, at }| {
        let permalink = Permalink { at, ..Permalink::new(scenario) };
        open_permalink(session, restore, permalink, false)
    });
    if !opened_pending
        && !open_link(session, restore)
        && let Some(scenario) = catalog::find(DEFAULT_SCENARIO)
    {
        session.open_and_play(scenario);
    }
    listen(ev::hashchange, move |_| {
        if browser::hash().trim_start_matches('/').starts_with("simulate?") {
            open_link(session, restore);
        }
    });
    Effect::new(move || {
        let Some(RestoreStatus::Seeking { permalink, autoplay }) = restore.status.get() else { return };
        let progress = session.read(|state| {
            let has_arrived = state.now() == permalink.at || autoplay && state.now() > permalink.at;
            let check = |fingerprint| FingerprintCheck::compare(state.simulator.current(), fingerprint);
            (!state.simulator.is_busy()).then(|| has_arrived.then(|| permalink.fingerprint.map(check)))
        });
        match progress.flatten() {
            None => {}
            // The user has moved to another time in the meantime.
            Some(None) => restore.status.set(None),
            Some(Some(fingerprint_check)) => {
                restore_view(session, &permalink);
                // Only a mismatch is reported.
                restore.status.set(match fingerprint_check {
                    Some(FingerprintCheck::Other { shared: expected, here: actual }) => {
                        Some(RestoreStatus::Mismatch { expected, actual })
                    }
                    Some(FingerprintCheck::Same(_)) | None => None,
                });
            }
        }
    });
}

/// Opens the link in the URL. Returns whether there was a valid one.
fn open_link(session: SimulatorSession, restore: RestoreContext) -> bool {
    let hash = browser::hash();
    let link = hash.split_once('?').map_or("", |(_, query)| query);
    match Permalink::from_link(link) {
        Ok(Some(permalink)) if Permalink::has_instant(link) => {
            open_permalink(session, restore, permalink, false)
        }
        Ok(Some(permalink)) => {
            // A fingerprint is only valid for the instant at which it was taken.
            let permalink =
                Permalink { at: opening_time(&permalink.scenario), fingerprint: None, ..permalink };
            open_permalink(session, restore, permalink, true)
        }
        Ok(None) => false,
        Err(error) => {
            session.error_message.set(Some(format!("Could not open this link: {error}")));
            false
        }
    }
}

fn open_permalink(
    session: SimulatorSession,
    restore: RestoreContext,
    permalink: Permalink,
    autoplay: bool,
) -> bool {
    if !session.open(permalink.scenario.clone()) {
        return false;
    }
    session
        .show_beliefs
        .set([Some(&*permalink.picture), permalink.second.as_deref()].contains(&Some(BELIEFS_VIEW_NAME)));
    session.error_message.set(None);
    session.is_share_open.set(false);
    // A link to an instant shows the stream that its author saw. A link without an instant keeps the user's
    // stream.
    let default_stream = stream_to_trace(&permalink.scenario.name);
    if let Some(stream) = permalink.stream.clone().or_else(|| (!autoplay).then(|| default_stream.into())) {
        session.labels.set(stream);
    }
    let at = permalink.at;
    restore.status.set(Some(RestoreStatus::Seeking { permalink: Box::new(permalink), autoplay }));
    session.begin_at(at, autoplay);
    true
}

/// Restores the observer, the selection and the followed heartbeat, whose pods may only exist at the shared
/// instant.
fn restore_view(session: SimulatorSession, permalink: &Permalink) {
    let find = |name: &Option<String>| {
        let name = name.as_deref()?;
        session.with(|state| state.pod_index(name)).flatten()
    };
    session.selection.set(find(&permalink.selected).map_or_else(MenuTarget::default, MenuTarget::Node));
    session.observer.set(find(&permalink.observer));
    session.mark_changed();
    if let Some(name) = &permalink.follow {
        session.follow(Some(name));
    }
}

/// A permalink to the current instant and view.
fn current_permalink(session: SimulatorSession) -> Option<Permalink> {
    let (observer, node) = (session.observer.get_untracked(), session.selection.get_untracked().pod_index());
    let has_beliefs = session.show_beliefs.get_untracked();
    let labels = session.labels.get_untracked();
    session.with(|state| Permalink {
        second: has_beliefs.then(|| BELIEFS_VIEW_NAME.to_owned()),
        observer: observer.and_then(|pod| state.pod_name(pod)),
        selected: node.and_then(|pod| state.pod_name(pod)),
        stream: Some(labels)
            .filter(|labels| labels != stream_to_trace(&state.simulator.current().scenario().name)),
        ..Permalink::from_branch(state.simulator.current())
    })
}

/// Reads a chosen or dropped file.
fn open_file(session: SimulatorSession, restore: RestoreContext, file: web_sys::File) {
    wasm_bindgen_futures::spawn_local(async move {
        let name = file.name();
        if file.size() > MAX_FILE_BYTES as f64 {
            session
                .error_message
                .set(Some(format!("{name} is larger than 20 MB, so it is not a Ringside file.")));
            return;
        }
        let text = JsFuture::from(file.text()).await.ok().and_then(|text| text.as_string());
        // The user may have left the page while the file was being read.
        if restore.status.is_disposed() {
            return;
        }
        let Some(text) = text else {
            session.error_message.set(Some(format!("Could not read {name}. Has it been moved or deleted?")));
            return;
        };
        match Permalink::from_file(&text) {
            Ok(permalink) => {
                open_permalink(session, restore, permalink, false);
            }
            Err(error) => {
                let reason = (restore.wrong_file_hint)(&text).unwrap_or_else(|| error.to_string());
                session.error_message.set(Some(format!("Could not open {name}: {reason}")));
            }
        }
    });
}

#[component]
pub(super) fn ShareButton() -> impl IntoView {
    let session = expect_context::<SimulatorSession>();
    view! {
        <button type="button" data-testid="share-button" on:click=move |_| session.is_share_open.set(true)>"Share…"</button>
    }
}

/// Warns that the restored run differs from the shared one.
#[component]
pub(super) fn MismatchWarning() -> impl IntoView {
    let restore = expect_context::<RestoreContext>();
    let text = move || match restore.status.get()? {
        RestoreStatus::Seeking { .. } => None,
        RestoreStatus::Mismatch { expected, actual } => Some(format!(
            "You may not see what was shared: the link was changed, or this version of Ringside runs it differently from the \
             one that made it (fingerprint {actual:016x}, expected {expected:016x})."
        )),
    };
    view! {
        {move || text().map(|text| view! {
            <div class="lab-arrival" role="status" data-testid="arrival">
                <p class="bad">{text}</p>
                <button type="button" class="quiet" on:click=move |_| restore.status.set(None)>"Dismiss"</button>
            </div>
        })}
    }
}

fn accept_drops(session: SimulatorSession, restore: RestoreContext) {
    listen(ev::dragover, |event| {
        if carries_files(&event) {
            event.prevent_default();
        }
    });
    listen(ev::drop, move |event| {
        if carries_files(&event) {
            event.prevent_default();
            let files = event.data_transfer().and_then(|data| data.files());
            if let Some(file) = files.and_then(|files| files.get(0)) {
                open_file(session, restore, file);
            }
        }
    });
}
