//! The inspector's section for one ring instance.

use std::time::Duration;

use super::{InspectorSection, RowTone, format_relative_time};
use crate::base::go::duration;
use crate::base::text::format_percent;
use crate::base::time::WallTime;
use crate::dskit::ring::{DisplayedState, HeartbeatHealth, InstanceDesc, Ring, ownership_percent};

/// The sections for an instance, as a ring client sees it at `now`; empty if there is no such index.
pub fn inspect_instance(ring: &Ring, index: u32, now: WallTime) -> Vec<InspectorSection> {
    let Some((id, desc)) = ring.instances().get(index as usize) else { return Vec::new() };
    let mut section = InspectorSection::new(format!("Instance {id}"));
    add_entry_rows(&mut section, desc, now, ring.config().heartbeat_timeout);
    add_ownership_row(&mut section, ring, index);
    vec![section]
}

/// Adds rows for the fields of a ring entry.
pub(super) fn add_entry_rows(
    section: &mut InspectorSection,
    desc: &InstanceDesc,
    now: WallTime,
    heartbeat_timeout: Duration,
) {
    let health = HeartbeatHealth::at(now, heartbeat_timeout);
    let state = DisplayedState::from_instance(desc, health);
    let state_text = match state {
        DisplayedState::Unhealthy => format!("{state}; its own state is {}", desc.state),
        DisplayedState::Stated(_) => state.to_string(),
    };
    let tone = match state {
        DisplayedState::Unhealthy => RowTone::Bad,
        DisplayedState::ACTIVE => RowTone::Good,
        DisplayedState::Stated(_) => RowTone::Warn,
    };
    section.add_row("State", state_text).set_tone(tone).set_help(
        "The state the instance wrote. UNHEALTHY is never written: readers derive it from the age of the heartbeat.",
    );
    let heartbeat_is_in_future = now.since(WallTime::from_unix_secs(desc.timestamp)).is_none();
    let tone = match (health.is_recent(desc.timestamp), heartbeat_is_in_future) {
        (false, _) => RowTone::Bad,
        (true, true) => RowTone::Warn,
        (true, false) => RowTone::Good,
    };
    let heartbeat_text = format!(
        "{} ({}), limit {}",
        format_relative_time(desc.timestamp, now),
        WallTime::from_unix_secs(desc.timestamp).format_time_of_day(),
        duration::format(heartbeat_timeout)
    );
    section.add_row("Heartbeat", heartbeat_text).set_tone(tone).set_help(
        "In whole seconds of the instance's own clock. When two copies differ, the one with the newer heartbeat wins.",
    );
    section.add_row("Address", &*desc.addr);
    let zone = if desc.zone.is_empty() { "none" } else { &desc.zone };
    section.add_row("Zone", zone);
    if desc.registered_timestamp != 0 {
        let registered = desc.registered_timestamp;
        section.add_row(
            "Registered",
            format!(
                "{} ({})",
                format_relative_time(registered, now),
                WallTime::from_unix_secs(registered).format_time_of_day()
            ),
        );
    }
    if desc.read_only {
        section.add_row("Read-only", "yes").set_tone(RowTone::Warn);
    }
    let token_count = desc.tokens.len();
    section.add_row("Tokens", token_count.to_string()).set_tone(if token_count == 0 {
        RowTone::Warn
    } else {
        RowTone::Plain
    });
}

/// Adds a row for an instance's share of the token space.
pub(super) fn add_ownership_row(section: &mut InspectorSection, ring: &Ring, index: u32) {
    let topology = ring.topology();
    let owned = topology.owned_key_counts().get(index as usize).copied().unwrap_or(0);
    let is_in_same_zone = |other: &usize| topology.zone_of(*other as u32) == topology.zone_of(index);
    let token_count_of = |other: usize| ring.instances()[other].1.tokens.len();
    let zone_token_count: usize =
        (0..ring.instances().len()).filter(is_in_same_zone).map(token_count_of).sum();
    let fair_share_percent = if zone_token_count == 0 {
        0.0
    } else {
        token_count_of(index as usize) as f64 / zone_token_count as f64 * 100.0
    };
    section
        .add_row(
            "Owns",
            format!(
                "{}; {} if tokens were spread evenly",
                format_percent(ownership_percent(owned)),
                format_percent(fair_share_percent)
            ),
        )
        .set_help(
            "Its share of the tokens within its zone, as the ring page shows it. Replicas are not counted.",
        );
}
