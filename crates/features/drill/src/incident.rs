//! Generates a drill's incident from a seed: the cluster, what happens to it, and when the alert fires.

use std::time::Duration;

use ringside_engine::base::prng::Prng;
use ringside_engine::sim::{GoDuration, Scenario};

use super::incident_builder::IncidentBuilder;
use super::incident_kinds;
use super::lesson::LessonLink;
use super::link::Difficulty;
use super::moral::Claim;

#[derive(Debug, Clone)]
pub(super) struct DrillIncident {
    pub(super) scenario: Scenario,
    /// The time from the start of the run until the alert.
    pub(super) alert_after: Duration,
    /// The age of the pods at the start of the run.
    pub(super) pod_age: Duration,
    pub(super) lesson: LessonLink,
    pub(super) claims: &'static [(Claim, &'static str)],
}

/// Generates the incident for a seed. Consecutive seeds go through a shuffled list of the level's incident
/// kinds, so no kind repeats until all others have appeared.
pub(super) fn generate(level: Difficulty, seed: u64) -> DrillIncident {
    let mut generators = Vec::from(incident_kinds::generators_for_level(level));
    let sequence_index = seed.wrapping_sub(1);
    let kind_count = generators.len() as u64;
    Prng::stream(sequence_index / kind_count, "drill cards", level.number().into()).shuffle(&mut generators);
    let mut prng = Prng::stream(seed, "drill", level.number().into());
    let pod_age = Duration::from_secs(86_400 * (3 + prng.below(40)));
    let mut builder = IncidentBuilder::new(level, prng);
    generators[(sequence_index % kind_count) as usize](&mut builder);
    let IncidentBuilder { options, steps, title, description, lesson, claims, alert_secs, .. } = builder;
    let scenario = Scenario {
        name: format!("drill-{level}-{seed}"),
        title,
        about: description,
        seed,
        until: GoDuration::secs(alert_secs + 300),
        options,
        steps,
        watch: Vec::new(),
        expect: Vec::new(),
        ..Scenario::default()
    };
    DrillIncident { scenario, alert_after: Duration::from_secs(alert_secs), pod_age, lesson, claims }
}
