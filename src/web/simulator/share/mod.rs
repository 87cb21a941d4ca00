//! Opens links and files that restore a run. The panel beside it writes them.

mod copy_field;
mod editor;
mod panel;
mod standalone_html;

use leptos::ev;
use leptos::prelude::*;
pub(super) use panel::SharePanel;
use wasm_bindgen_futures::JsFuture;

use super::session::LabSession;
use crate::doctor::input::kind;
use crate::doctor::input::unsupported::Foreign;
use crate::sim::experiment::catalog;
use crate::simulator::actions::menu::Target;
use crate::simulator::setup::from_ring::ScenarioAt;
use crate::simulator::share::{FingerprintCheck, LONGEST_FILE, Shared};
use crate::simulator::story::{opens_at, stream_of};
use crate::web::browser;
use crate::web::handover::PendingScenario;
use crate::web::page::{carries_files, listen};

/// The scenario shown if the address has none: the cluster of the home page.
const FIRST: &str = "six-ingesters";
/// What links call the picture of beliefs.
const BELIEFS: &str = "beliefs";

/// How far the opening of a shared link has got.
#[derive(Debug, Clone, PartialEq)]
enum Arrival {
    /// The run is still on its way to the shared instant, or plays on from there.
    Coming { shared: Box<Shared>, plays: bool },
    /// It is there, and not what was shared: the fingerprints differ.
    Other { shared: u64, here: u64 },
}

/// The state of the last opened link or file.
#[derive(Clone, Copy)]
pub(super) struct Arrivals(RwSignal<Option<Arrival>>);

/// Opens the scenario in the address, now and after every change. Without one, opens a healthy cluster, already running.
pub(super) fn open_address(session: LabSession) {
    let arrivals = Arrivals(RwSignal::new(None));
    provide_context(arrivals);
    let left = expect_context::<PendingScenario>().take();
    let inherits = left.is_some_and(|ScenarioAt { scenario, at }| {
        let shared = Shared { at, ..Shared::new(scenario) };
        open_shared(session, arrivals, shared, false)
    });
    if !inherits
        && !open_link(session, arrivals)
        && let Some(scenario) = catalog::find(FIRST)
    {
        session.tell(scenario);
    }
    listen(ev::hashchange, move |_| {
        if browser::hash().trim_start_matches('/').starts_with("simulate?") {
            open_link(session, arrivals);
        }
    });
    Effect::new(move || {
        let Some(Arrival::Coming { shared, plays }) = arrivals.0.get() else { return };
        let seen = session.read(|state| {
            let is_there = state.now() == shared.at || plays && state.now() > shared.at;
            let check = |fingerprint| FingerprintCheck::of(state.lab.current(), fingerprint);
            (!state.lab.is_busy()).then(|| is_there.then(|| shared.fingerprint.map(check)))
        });
        match seen.flatten() {
            None => {}
            // The reader went elsewhere in the meantime.
            Some(None) => arrivals.0.set(None),
            Some(Some(proof)) => {
                look_as(session, &shared);
                // A link that is fine needs no words.
                arrivals.0.set(match proof {
                    Some(FingerprintCheck::Other { shared, here }) => Some(Arrival::Other { shared, here }),
                    Some(FingerprintCheck::Same(_)) | None => None,
                });
            }
        }
    });
}

/// Opens the link in the address. Returns whether there was a valid one.
fn open_link(session: LabSession, arrivals: Arrivals) -> bool {
    let hash = browser::hash();
    let link = hash.split_once('?').map_or("", |(_, query)| query);
    match Shared::from_link(link) {
        Ok(Some(shared)) if Shared::names_instant(link) => open_shared(session, arrivals, shared, false),
        Ok(Some(shared)) => {
            // A fingerprint belongs to an instant.
            let shared = Shared { at: opens_at(&shared.scenario), fingerprint: None, ..shared };
            open_shared(session, arrivals, shared, true)
        }
        Ok(None) => false,
        Err(error) => {
            session.problem.set(Some(format!("Could not open this link: {error}")));
            false
        }
    }
}

fn open_shared(session: LabSession, arrivals: Arrivals, shared: Shared, plays: bool) -> bool {
    if !session.open(shared.scenario.clone()) {
        return false;
    }
    session.beliefs.set([Some(&*shared.picture), shared.second.as_deref()].contains(&Some(BELIEFS)));
    session.problem.set(None);
    session.sharing.set(false);
    // A shared moment shows the stream that its author saw. A scenario's story is told with the reader's own.
    let usual = stream_of(&shared.scenario.name);
    if let Some(stream) = shared.stream.clone().or_else(|| (!plays).then(|| usual.into())) {
        session.labels.set(stream);
    }
    let at = shared.at;
    arrivals.0.set(Some(Arrival::Coming { shared: Box::new(shared), plays }));
    session.begin_at(at, plays);
    true
}

/// Restores observer and selection, whose names may only exist at that instant.
fn look_as(session: LabSession, shared: &Shared) {
    let find = |name: &Option<String>| {
        let name = name.as_deref()?;
        session.with(|state| state.pod(name)).flatten()
    };
    session.selection.set(find(&shared.selected).map_or_else(Target::default, Target::Node));
    session.observer.set(find(&shared.observer));
    session.changed();
    if let Some(name) = &shared.follow {
        session.follow(Some(name));
    }
}

/// The current instant with everything shown.
fn shown(session: LabSession) -> Option<Shared> {
    let (observer, node) = (session.observer.get_untracked(), session.selection.get_untracked().node());
    let has_beliefs = session.beliefs.get_untracked();
    let labels = session.labels.get_untracked();
    session.with(|state| Shared {
        second: has_beliefs.then(|| BELIEFS.to_owned()),
        observer: observer.and_then(|pod| state.name(pod)),
        selected: node.and_then(|pod| state.name(pod)),
        stream: Some(labels).filter(|labels| labels != stream_of(&state.lab.current().scenario().name)),
        ..Shared::of(state.lab.current())
    })
}

/// Reads a chosen or dropped file.
fn open_file(session: LabSession, arrivals: Arrivals, file: web_sys::File) {
    wasm_bindgen_futures::spawn_local(async move {
        let name = file.name();
        if file.size() > LONGEST_FILE as f64 {
            session.problem.set(Some(format!("{name} is larger than 20 MB, so it is not a Ringside file.")));
            return;
        }
        let text = JsFuture::from(file.text()).await.ok().and_then(|text| text.as_string());
        // The reader may have left while the file was read.
        if arrivals.0.is_disposed() {
            return;
        }
        let Some(text) = text else {
            session.problem.set(Some(format!("Could not read {name}. Has it been moved or deleted?")));
            return;
        };
        match Shared::from_file(&text) {
            Ok(shared) => {
                open_shared(session, arrivals, shared, false);
            }
            Err(error) => {
                let why =
                    kind::elsewhere(&text, Err(Foreign::Simulation)).unwrap_or_else(|| error.to_string());
                session.problem.set(Some(format!("Could not open {name}: {why}")));
            }
        }
    });
}

#[component]
pub(super) fn ShareButton() -> impl IntoView {
    let session = expect_context::<LabSession>();
    view! {
        <button type="button" data-testid="share-button" on:click=move |_| session.sharing.set(true)>"Share\u{2026}"</button>
    }
}

/// Says that the run is not the shared one.
#[component]
pub(super) fn ArrivalLine() -> impl IntoView {
    let arrivals = expect_context::<Arrivals>();
    let text = move || match arrivals.0.get()? {
        Arrival::Coming { .. } => None,
        Arrival::Other { shared, here } => Some(format!(
            "You may not see what was shared: the link was changed, or this version of Ringside runs it differently from the \
             one that made it (fingerprint {here:016x}, expected {shared:016x})."
        )),
    };
    view! {
        {move || text().map(|text| view! {
            <div class="lab-arrival" role="status" data-testid="arrival">
                <p class="bad">{text}</p>
                <button type="button" class="quiet" on:click=move |_| arrivals.0.set(None)>"Dismiss"</button>
            </div>
        })}
    }
}

fn accept_drops(session: LabSession, arrivals: Arrivals) {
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
                open_file(session, arrivals, file);
            }
        }
    });
}
