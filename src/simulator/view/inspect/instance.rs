use std::time::Duration;

use super::{Section, Tone, ago};
use crate::base::go::duration;
use crate::base::text::percent;
use crate::base::time::WallTime;
use crate::dskit::ring::{HeartbeatHealth, InstanceDesc, Ring, ShownState, ownership_percent};

/// An instance as a reader of the ring sees it at `now`; empty if there is no such index.
pub fn instance(ring: &Ring, index: u32, now: WallTime) -> Vec<Section> {
    let Some((id, desc)) = ring.instances().get(index as usize) else { return Vec::new() };
    let mut section = Section::new(format!("Instance {id}"));
    entry(&mut section, desc, now, ring.config().heartbeat_timeout);
    owns(&mut section, ring, index);
    vec![section]
}

/// The content of its entry.
pub(super) fn entry(section: &mut Section, desc: &InstanceDesc, now: WallTime, timeout: Duration) {
    let health = HeartbeatHealth::at(now, timeout);
    let shown = ShownState::of(desc, health);
    let says = match shown {
        ShownState::Unhealthy => format!("{shown}; its own state is {}", desc.state),
        ShownState::Stated(_) => shown.to_string(),
    };
    let tone = match shown {
        ShownState::Unhealthy => Tone::Bad,
        ShownState::ACTIVE => Tone::Good,
        ShownState::Stated(_) => Tone::Warn,
    };
    section.fact("State", says).tone(tone).help(
        "The state the instance wrote. UNHEALTHY is never written: readers derive it from the age of the heartbeat.",
    );
    let is_ahead = now.since(WallTime::from_unix_secs(desc.timestamp)).is_none();
    let tone = match (health.covers(desc.timestamp), is_ahead) {
        (false, _) => Tone::Bad,
        (true, true) => Tone::Warn,
        (true, false) => Tone::Good,
    };
    let heartbeat = format!(
        "{} ({}), limit {}",
        ago(desc.timestamp, now),
        WallTime::from_unix_secs(desc.timestamp).time_of_day(),
        duration::format(timeout)
    );
    section.fact("Heartbeat", heartbeat).tone(tone).help(
        "In whole seconds of the instance's own clock. When two copies differ, the one with the newer heartbeat wins.",
    );
    section.fact("Address", &*desc.addr);
    let zone = if desc.zone.is_empty() { "none" } else { &desc.zone };
    section.fact("Zone", zone);
    if desc.registered_timestamp != 0 {
        let registered = desc.registered_timestamp;
        section.fact(
            "Registered",
            format!("{} ({})", ago(registered, now), WallTime::from_unix_secs(registered).time_of_day()),
        );
    }
    if desc.read_only {
        section.fact("Read-only", "yes").tone(Tone::Warn);
    }
    let tokens = desc.tokens.len();
    section.fact("Tokens", tokens.to_string()).tone(if tokens == 0 { Tone::Warn } else { Tone::Plain });
}

/// Its share of the token space.
pub(super) fn owns(section: &mut Section, ring: &Ring, index: u32) {
    let topology = ring.topology();
    let owned = topology.owned_keys().get(index as usize).copied().unwrap_or(0);
    let in_zone = |other: &usize| topology.zone_of(*other as u32) == topology.zone_of(index);
    let tokens = |other: usize| ring.instances()[other].1.tokens.len();
    let all: usize = (0..ring.instances().len()).filter(in_zone).map(tokens).sum();
    let even = if all == 0 { 0.0 } else { tokens(index as usize) as f64 / all as f64 * 100.0 };
    section
        .fact(
            "Owns",
            format!("{}; {} if tokens were spread evenly", percent(ownership_percent(owned)), percent(even)),
        )
        .help(
            "Its share of the tokens within its zone, as the ring page shows it. Replicas are not counted.",
        );
}
