//! Stores the user's preferences in the browser: the speed and the traced stream.

use leptos::prelude::*;
use ringside_browser::browser;
use ringside_engine::base::query;
use ringside_simulator::Speed;

use super::SimulatorSession;

const STORAGE_KEY: &str = "ringside-lab";
/// Stored in place of the speed if the user hasn't chosen one.
const AUTO_SPEED: &str = "auto";
/// The maximum length of the encoded preferences. Longer ones are neither stored nor restored.
const MAX_STORED_BYTES: usize = 2_000;

/// Applies the stored preferences to the session.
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
    let encoded = Memo::new(move |_| {
        session.edit_count.track();
        let (speed_index, skips_idle) = session
            .with(|state| (state.simulator.clock.speed.index(), state.simulator.clock.skips_idle))
            .unwrap_or((Speed::REAL_TIME.index(), true));
        let speed = if skips_idle { AUTO_SPEED.to_owned() } else { speed_index.to_string() };
        let (tenant, labels) = (session.traced_tenant.get(), session.traced_labels.get());
        query::encode([("speed", &*speed), ("tenant", &*tenant), ("labels", &*labels)])
    });
    Effect::new(move |previous: Option<String>| {
        let current = encoded.get();
        // Skip the effect's first run, because the initial values may come from a link rather than from the
        // user.
        if previous.is_some_and(|previous| previous != current) && current.len() <= MAX_STORED_BYTES {
            browser::local_storage_set(STORAGE_KEY, &current);
        }
        current
    });
}

fn apply_preference(session: SimulatorSession, name: &str, value: &str) {
    match name {
        "speed" => {
            if let Ok(speed_index) = value.parse() {
                session.initial_playback.set_value((Some(Speed::from_index(speed_index)), false));
            }
        }
        // `skip` comes from an older format, which always stored a speed. In that format, 1× was the default
        // rather than the user's choice, so it also turns on skipping idle time.
        "skip" => session.initial_playback.update_value(|(speed, skips_idle)| {
            *skips_idle = value == "true" || speed.is_none_or(|speed| speed == Speed::REAL_TIME)
        }),
        "tenant" => session.traced_tenant.set(value.to_owned()),
        "labels" => session.traced_labels.set(value.to_owned()),
        _ => {}
    }
}
