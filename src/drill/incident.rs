//! Draws an incident: what happens to which cluster, and when the alert comes.

use std::time::Duration;

use super::incident_builder::Sketch;
use super::incident_kinds;
use super::link::Level;
use crate::base::prng::Prng;
use crate::sim::{Scenario, Span};

/// An incident.
#[derive(Debug, Clone)]
pub(super) struct Incident {
    pub(super) scenario: Scenario,
    /// From the start of the run to the alert.
    pub(super) alert: Duration,
    /// How old the pods were when the run began.
    pub(super) age: Duration,
}

/// Draws the incident of a seed. Incidents of a level follow each other like cards: none comes again before all others have
/// been there.
pub(super) fn draw(level: Level, seed: u64) -> Incident {
    let mut cards = Vec::from(incident_kinds::of(level));
    let place = seed.wrapping_sub(1);
    let count = cards.len() as u64;
    Prng::stream(place / count, "drill cards", level.number().into()).shuffle(&mut cards);
    let mut prng = Prng::stream(seed, "drill", level.number().into());
    let age = Duration::from_secs(86_400 * (3 + prng.below(40)));
    let mut sketch = Sketch::new(level, prng);
    cards[(place % count) as usize](&mut sketch);
    let Sketch { options, steps, title, about, alert, .. } = sketch;
    let scenario = Scenario {
        name: format!("drill-{level}-{seed}"),
        title,
        about,
        seed,
        until: Span::secs(alert + 300),
        options,
        steps,
        watch: Vec::new(),
        expect: Vec::new(),
    };
    Incident { scenario, alert: Duration::from_secs(alert), age }
}
