//! A pod in a few rows: what the ring and memberlist say about it, whatever its process really does.

use std::borrow::Cow;

use super::{Section, Tone, ago};
use crate::base::text::percent;
use crate::base::time::{WallTime, age_text};
use crate::dskit::memberlist::{Name, State};
use crate::dskit::ring::{HeartbeatHealth, Ring, ShownState, ownership_percent};
use crate::sim::{Pod, Simulation};

/// The rows for a pod, with the ring that is shown and its reader's clock; empty if there is no such pod.
pub fn brief(simulation: &Simulation, pod: u32, seen: Option<(&Ring, WallTime)>) -> Section {
    let mut section = Section::new("In short");
    let Some(pod) = simulation.pods.get(pod as usize) else { return section };
    let entry = seen.and_then(|(ring, now)| Some((ring, now, ring.index_of(&pod.name)?)));
    match entry {
        None => section.fact("the ring says", "nothing: it has no entry").tone(Tone::Plain),
        Some((ring, now, index)) => {
            let desc = ring.instance(index);
            let timeout = ring.config().heartbeat_timeout;
            let shown = ShownState::of(desc, HeartbeatHealth::at(now, timeout));
            let silent = now.since(WallTime::from_unix_secs(desc.timestamp)).unwrap_or_default();
            let (says, tone) = match shown {
                ShownState::Unhealthy => (shown.to_string(), Tone::Bad),
                // The ring has not noticed yet what happened to the process.
                ShownState::Stated(_) if !pod.responds() => (
                    format!("{shown}, UNHEALTHY in {}", age_text(timeout.saturating_sub(silent))),
                    Tone::Warn,
                ),
                ShownState::ACTIVE => (shown.to_string(), Tone::Plain),
                ShownState::Stated(_) => (shown.to_string(), Tone::Warn),
            };
            section.fact("the ring says", says).tone(tone)
        }
    };
    if let Some((says, tone)) = memberlist_says(pod, simulation) {
        section.fact("memberlist says", says).tone(tone);
    }
    if let Some((ring, now, index)) = entry {
        let owned = ring.topology().owned_keys().get(index as usize).copied().unwrap_or(0);
        section.fact("owns", format!("{} of the ring", percent(ownership_percent(owned))));
        section.fact("last heartbeat", ago(ring.instance(index).timestamp, now));
    }
    section
}

/// Its state for the other processes, the worst first; `None` if no process knows it.
fn memberlist_says(pod: &Pod, simulation: &Simulation) -> Option<(Cow<'static, str>, Tone)> {
    // Each process of a pod has a name of its own. The last one counts.
    let is_its = |name: &str| name.rsplit_once('-').is_some_and(|(start, _)| start == &*pod.name);
    let name = simulation.world.names.iter().rposition(|name| is_its(name))?;
    let name = Name(u32::try_from(name).ok()?);
    let others = simulation.pods.iter().filter(|other| other.index != pod.index);
    let opinions = others.filter_map(|other| other.process.as_ref()?.swim.as_ref()?.member(name));
    let opinions = Vec::from_iter(opinions.map(|member| member.state));
    let count = |state: State| opinions.iter().filter(|other| **other == state).count();
    let all = opinions.len();
    for (state, word, tone) in [
        (State::Dead, "dead", Tone::Bad),
        (State::Suspect, "suspect", Tone::Warn),
        (State::Left, "left", Tone::Plain),
    ] {
        match count(state) {
            0 => {}
            these if these == all => return Some((word.into(), tone)),
            these => return Some((format!("{word}, say {these} of {all}").into(), tone)),
        }
    }
    (all > 0).then(|| ("alive".into(), Tone::Plain))
}
