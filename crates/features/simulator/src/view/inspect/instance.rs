//! The inspector's section for one ring instance.

use std::time::Duration;

use ringside_engine::base::go::duration;
use ringside_engine::base::text::format_percent;
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{DisplayedState, HeartbeatHealth, InstanceDesc, Ring, ownership_percent};

use super::{InspectorSection, RowTone, format_relative_time};

/// Adds rows for the fields of a ring entry.
pub(super) fn add_entry_rows(
    section: &mut InspectorSection,
    desc: &InstanceDesc,
    now: WallTime,
    heartbeat_timeout: Duration,
) {
    let health = HeartbeatHealth::at(now, heartbeat_timeout);
    let state = DisplayedState::from_instance(desc, health);
    let (state_text, tone) = match state {
        DisplayedState::Unhealthy => (format!("{state}; its own state is {}", desc.state), RowTone::Bad),
        DisplayedState::ACTIVE => (state.to_string(), RowTone::Good),
        DisplayedState::Stated(_) => (state.to_string(), RowTone::Warn),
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
    let format_time = |unix_secs: i64| {
        let time_of_day = WallTime::from_unix_secs(unix_secs).format_time_of_day();
        format!("{} ({time_of_day})", format_relative_time(unix_secs, now))
    };
    let heartbeat_text =
        format!("{}, limit {}", format_time(desc.timestamp), duration::format(heartbeat_timeout));
    section.add_row("Heartbeat", heartbeat_text).set_tone(tone).set_help(
        "In whole seconds of the instance's own clock. When two copies differ, the one with the newer heartbeat wins.",
    );
    section.add_row("Address", &*desc.addr);
    let zone = if desc.zone.is_empty() { "none" } else { &desc.zone };
    section.add_row("Zone", zone);
    if desc.registered_timestamp != 0 {
        section.add_row("Registered", format_time(desc.registered_timestamp));
    }
    if desc.read_only {
        section.add_row("Read-only", "yes").set_tone(RowTone::Warn);
    }
    let tone = if desc.tokens.is_empty() { RowTone::Warn } else { RowTone::Plain };
    section.add_row("Tokens", desc.tokens.len().to_string()).set_tone(tone);
}

/// Adds a row for an instance's share of the token space.
pub(super) fn add_ownership_row(section: &mut InspectorSection, ring: &Ring, index: u32) {
    let topology = ring.topology();
    let owned = topology.owned_key_counts().get(index as usize).copied().unwrap_or(0);
    let is_in_same_zone = |other: &usize| topology.zone_of(*other as u32) == topology.zone_of(index);
    let token_count_of = |other: usize| ring.instances()[other].1.tokens.len();
    let zone_token_count: usize =
        (0..ring.instances().len()).filter(is_in_same_zone).map(token_count_of).sum();
    let fair_share =
        format_percent(token_count_of(index as usize) as f64 / zone_token_count.max(1) as f64 * 100.0);
    let text =
        format!("{}; {fair_share} if tokens were spread evenly", format_percent(ownership_percent(owned)));
    section.add_row("Owns", text).set_help(
        "Its share of the tokens within its zone, as the ring page shows it. Replicas are not counted.",
    );
}
