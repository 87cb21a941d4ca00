//! Stores the user's preferences in the browser: the open views, the speed and the traced stream.

use leptos::prelude::*;

use super::SimulatorSession;
use super::open_panels::DrawerTab;
use crate::base::query;
use crate::simulator::Speed;
use crate::web::browser;

const STORAGE_KEY: &str = "ringside-lab";
/// Stored in place of the speed if the user hasn't chosen one.
const AUTO_SPEED: &str = "auto";
/// The maximum length of the encoded preferences. Longer ones are neither stored nor restored.
const MAX_STORED_BYTES: usize = 2_000;

pub(crate) fn restore(session: SimulatorSession) {
    let stored = browser::local_storage_get(STORAGE_KEY).filter(|stored| stored.len() <= MAX_STORED_BYTES);
    for (name, value) in query::decode(&stored.unwrap_or_default()) {
        if let Some(value) = value {
            apply_preference(session, name, &value);
        }
    }
}

/// Installs an effect that stores the preferences whenever they change.
pub(crate) fn persist_changes(session: SimulatorSession) {
    let text = Memo::new(move |_| {
        session.edit_count.track();
        let (speed_index, skips_idle) = session
            .with(|state| (state.simulator.clock.speed.index(), state.simulator.clock.skips_idle))
            .unwrap_or((Speed::REAL_TIME.index(), true));
        let speed = if skips_idle { AUTO_SPEED.to_owned() } else { speed_index.to_string() };
        let (beliefs, height) =
            (session.show_beliefs.get().to_string(), session.drawer_height.get().to_string());
        session.tenant.with(|tenant| {
            session.labels.with(|labels| {
                query::encode([
                    ("beliefs", &*beliefs),
                    ("drawer", session.drawer_tab.get().map_or("", DrawerTab::key)),
                    ("drawer-height", &*height),
                    ("speed", &*speed),
                    ("tenant", tenant),
                    ("labels", labels),
                ])
            })
        })
    });
    Effect::new(move |previous: Option<String>| {
        let current = text.get();
        // Skip the first run: values that a link has set aren't the user's preferences.
        if previous.is_some_and(|previous| previous != current) && current.len() <= MAX_STORED_BYTES {
            browser::local_storage_set(STORAGE_KEY, &current);
        }
        current
    });
}

fn apply_preference(session: SimulatorSession, name: &str, value: &str) {
    match name {
        "beliefs" => session.show_beliefs.set(value == "true"),
        "drawer" => session.drawer_tab.set(DrawerTab::from_key(value)),
        "drawer-height" => {
            if let Ok(height) = value.parse() {
                session.drawer_height.set(height);
            }
        }
        "speed" => {
            if let Ok(speed_index) = value.parse() {
                session.initial_playback.set_value((Speed::from_index(speed_index), false));
            }
        }
        // A legacy key that was stored with every speed. In that format, 1× was the default, not the user's
        // choice.
        "skip" => session
            .initial_playback
            .update_value(|(speed, skips_idle)| *skips_idle = value == "true" || *speed == Speed::REAL_TIME),
        "tenant" => session.tenant.set(value.to_owned()),
        "labels" => session.labels.set(value.to_owned()),
        _ => {}
    }
}
