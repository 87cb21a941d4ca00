//! Remembers what is open, and the speed, in this browser.

use leptos::prelude::*;

use super::LabSession;
use super::open_panels::Drawer;
use crate::base::query;
use crate::simulator::Speed;
use crate::web::browser;

const STORED_AS: &str = "ringside-lab";
/// Stands for a speed that the reader has not chosen.
const AUTOMATIC: &str = "auto";
/// Longer texts are not stored.
const LONGEST: usize = 2_000;

/// Restores what was remembered.
pub(crate) fn recall(session: LabSession) {
    let stored = browser::read_stored(STORED_AS).filter(|stored| stored.len() <= LONGEST);
    for (name, value) in query::read(&stored.unwrap_or_default()) {
        if let Some(value) = value {
            put(session, name, &value);
        }
    }
}

/// Stores the reader's changes from now on.
pub(crate) fn keep(session: LabSession) {
    let text = Memo::new(move |_| {
        session.edits.track();
        let (place, skips) = session
            .with(|state| (state.lab.clock.speed.place(), state.lab.clock.skips_idle))
            .unwrap_or((Speed::REAL.place(), true));
        let speed = if skips { AUTOMATIC.to_owned() } else { place.to_string() };
        let (beliefs, height) = (session.beliefs.get().to_string(), session.drawer_height.get().to_string());
        session.tenant.with(|tenant| {
            session.labels.with(|labels| {
                query::write([
                    ("beliefs", &*beliefs),
                    ("drawer", session.drawer.get().map_or("", Drawer::key)),
                    ("drawer-height", &*height),
                    ("speed", &*speed),
                    ("tenant", tenant),
                    ("labels", labels),
                ])
            })
        })
    });
    Effect::new(move |before: Option<String>| {
        let now = text.get();
        // What a link set is not the reader's choice.
        if before.is_some_and(|before| before != now) && now.len() <= LONGEST {
            browser::store(STORED_AS, &now);
        }
        now
    });
}

fn put(session: LabSession, name: &str, value: &str) {
    match name {
        "beliefs" => session.beliefs.set(value == "true"),
        "drawer" => session.drawer.set(Drawer::of(value)),
        "drawer-height" => {
            if let Ok(height) = value.parse() {
                session.drawer_height.set(height);
            }
        }
        "speed" => {
            if let Ok(place) = value.parse() {
                session.pace.set_value((Speed::at(place), false));
            }
        }
        // Once it was stored beside every speed. There, 1× was the beginning and not the reader's choice.
        "skip" => {
            session.pace.update_value(|(speed, skips)| *skips = value == "true" || *speed == Speed::REAL)
        }
        "tenant" => session.tenant.set(value.to_owned()),
        "labels" => session.labels.set(value.to_owned()),
        _ => {}
    }
}
