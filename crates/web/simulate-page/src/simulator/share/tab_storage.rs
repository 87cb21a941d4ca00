//! Keeps the run in the tab's session storage while the user is elsewhere.
//!
//! The run is written only when the page is left or hidden, and removed when it is read. So playback costs
//! nothing, and a run that crashes or hangs the page while it replays isn't opened a second time.

use leptos::ev::Custom;
use leptos::prelude::*;
use ringside_browser::browser;
use ringside_components::page::listen_on_window;
use ringside_simulator::share::stored::StoredRun;

const STORAGE_KEY: &str = "ringside-run";
/// The state of a history entry whose link has been opened.
const OPENED_MARK: &str = "link-opened";
/// The ID of the dialog that `start.js` shows after a crash.
const CRASH_DIALOG_ID: &str = "stopped";

pub(super) fn take() -> Option<StoredRun> {
    let text = browser::session_storage_get(STORAGE_KEY)?;
    browser::session_storage_set(STORAGE_KEY, None);
    StoredRun::from_text(&text)
}

/// Stores what `capture` returns whenever the user may be leaving the simulator.
pub(super) fn store_on_leaving(capture: impl Fn() -> Option<StoredRun> + Copy + Send + Sync + 'static) {
    let store = move || {
        // After a crash, the simulator's state may be half updated.
        let has_crashed = browser::element(CRASH_DIALOG_ID).is_some();
        let text = if has_crashed { None } else { capture().and_then(|run| run.to_text()) };
        browser::session_storage_set(STORAGE_KEY, text.as_deref());
    };
    listen_on_window(Custom::<web_sys::Event>::new("pagehide"), move |_| store());
    // Phones discard hidden tabs without a `pagehide` event.
    listen_on_window(Custom::<web_sys::Event>::new("visibilitychange"), move |_| {
        if browser::is_tab_hidden() {
            store();
        }
    });
    on_cleanup(store);
}

pub(super) fn mark_link_as_opened() {
    browser::set_history_state(OPENED_MARK);
}

/// Whether the user has reloaded this address or gone back to it, rather than followed a link to it.
pub(super) fn is_link_revisited() -> bool {
    browser::history_state().as_deref() == Some(OPENED_MARK)
}
