//! Forget turns a row into a tombstone, which then meets the next row that gossip brings.

use std::time::Duration;

use maud::{Markup, html};
use ringside_draw::geometry::Point;
use ringside_engine::dskit::ring::{Desc, DisplayedState, HeartbeatHealth};
use ringside_engine::dskit::settings::default_duration;

use super::table::{self, Flight, HEARTBEAT_PERIOD, Merge, SUBJECT, SUBJECT_Y, Table, WAITING_Y, after_noon};
use crate::explainer::drawing::{Drawing, progress};
use crate::explainer::query::Query;
use crate::explainer::{SettingsError, ingester_name};

const ANIMATION: Duration = Duration::from_secs(4);
/// The shares of the animation after which the row is forgotten, and the next row sets off.
const FORGOTTEN_AT: f64 = 0.2;
const SENT_AT: f64 = 0.5;
const HEARTBEAT_TIMEOUT: Duration = default_duration("ingester.lifecycler.ring.heartbeat_timeout");

pub(in crate::explainer) fn draw(query: &Query, width: f64) -> Result<Drawing, SettingsError> {
    let is_running = query.choice("state", &[("running", true), ("dead", false)])?;
    let is_pressed = query.choice("action", &[("forget", true), ("none", false)])?;
    let progress = if is_pressed { progress(query.elapsed()?, ANIMATION) } else { 0.0 };
    let ring_with = |heartbeat| table::ring([12, 11, heartbeat].map(after_noon));
    let next_heartbeat = 10 + HEARTBEAT_PERIOD.as_secs() as i64;
    let before = ring_with(if is_running { 10 } else { -70 });
    let mut forgotten = before.clone();
    forgotten.apply(Desc::default(), &[SUBJECT.into()], None, after_noon(12));
    // Without heartbeats, all that can arrive is the old row, from a pod that hasn't heard of the tombstone.
    let (sending_pod, note, sender) = if is_running {
        (2, "still running", ring_with(next_heartbeat))
    } else {
        (1, "has the old row", before.clone())
    };
    let merge = Merge::new(&forgotten, &sender, after_noon(next_heartbeat));

    let (width, flight) = (table::picture_width(width), Flight::at((progress - SENT_AT) / (1.0 - SENT_AT)));
    let [left, right] = Table::pair(width);
    let copy = if progress < FORGOTTEN_AT { &before } else { &forgotten };
    let pod = Point::new(right.x + (right.width - 80.0) / 2.0, WAITING_Y + 16.0);
    let shapes = html! {
        (left.copy(0, copy, if merge.is_accepted { flight.outcome } else { 0.0 }))
        (ring_page(right, if flight.outcome > 0.0 { &merge.result } else { copy }))
        (table::disc(sending_pod, pod, 14.0))
        text x=(pod.x + 20.0) y=(pod.y - 3.0) font-weight="600" { (ingester_name(sending_pod)) }
        text x=(pod.x + 20.0) y=(pod.y + 13.0) font-size="12" fill="var(--ink-soft)" { (note) }
        (left.incoming_row(&merge, &flight, Point::new(right.x, WAITING_Y), pod.offset(-19.0, 0.0)))
    };
    let outcome = if merge.is_accepted {
        "is still running, and its next heartbeat is newer, so it comes back"
    } else {
        "is dead, so only older rows arrive. They lose, and it stays forgotten"
    };
    let forgotten_at = table::format_heartbeat(&merge.ours);
    let caption = if is_pressed {
        format!("Forget leaves a tombstone: LEFT, stamped {forgotten_at}. The ingester {outcome}.")
    } else {
        format!("ingester-2 is {}, and has a row in the ring.", if is_running { "running" } else { "dead" })
    };
    let mut drawing =
        Drawing { is_animating: is_pressed && progress < 1.0, ..table::drawing(width, &shapes, caption) };
    drawing.explanation.answer = if merge.is_accepted { "back" } else { "gone" }.to_owned();
    Ok(drawing)
}

/// Paints what `/ring` shows for a copy of the ring.
fn ring_page(table: Table, copy: &Desc) -> Markup {
    let mut shown = copy.clone();
    let is_hidden = shown.remove_tombstones(None).removed > 0;
    let health = HeartbeatHealth::at(after_noon(12), HEARTBEAT_TIMEOUT);
    html! {
        text x=(table.x + 2.0) y="23" font-size="13" font-weight="600" { "What its /ring shows" }
        (table.frame("var(--sunken)", 3.0))
        (table.rows(&shown, |entry| DisplayedState::from_instance(entry, health)))
        @if is_hidden {
            rect x=(table.x + 4.0) y=(SUBJECT_Y + 2.0) width=(table.width - 8.0) height="28" rx="7" fill="none"
                stroke="var(--line-strong)" stroke-dasharray="3 3" {}
            text x=(table.x + table.width / 2.0) y=(SUBJECT_Y + 20.0) text-anchor="middle" font-size="12" fill="var(--ink-soft)" {
                "the tombstone is hidden"
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explainer::Explanation;

    fn draw_at(query: &str) -> Explanation {
        draw(&Query::parse(query), 720.0).unwrap().explanation
    }

    #[test]
    fn only_a_running_ingester_comes_back() {
        assert_eq!(["state=running", "state=dead"].map(|query| draw_at(query).answer), ["back", "gone"]);
    }

    #[test]
    fn nothing_gives_the_answer_away_before_forget_is_pressed() {
        assert!(!draw_at("action=none").svg.contains("tombstone"));
    }

    #[test]
    fn the_ring_page_hides_the_tombstone_until_a_heartbeat_beats_it() {
        let is_hidden = |query| draw_at(query).svg.contains("the tombstone is hidden");
        assert!(!is_hidden("elapsed=0") && is_hidden("elapsed=1500") && !is_hidden(""));
        assert!(draw_at("state=dead&elapsed=0").svg.contains("UNHEALTHY") && is_hidden("state=dead"));
    }
}
