//! The outcome of each event, for the cluster and for each other value that an unknown setting may have.

use ringside_change::assumptions::{assume_services, list_unknown};
use ringside_change::event::Event;
pub use ringside_change::event::ROW_COUNT;
use ringside_change::judge::JudgedEvent;
use ringside_change::outcome::EventOutcome;
use ringside_cluster::facts::{ClusterFacts, Fact, Reason, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::SimulationError;

use super::runs;

/// Each costs a whole table. An answer to one question makes room for the next.
const MAX_VARIANTS: usize = 8;

/// `None` for an event that can't happen to the cluster.
pub type Outcomes = [Option<EventOutcome>; ROW_COUNT];

pub struct Table {
    /// The first is the cluster as it was given.
    pub variants: Vec<Variant>,
    /// Unknown settings that may have a value for which there is no variant.
    pub untried: Vec<&'static str>,
    /// The rows that are done, each with an outcome for each variant.
    pub rows: Vec<Vec<Option<EventOutcome>>>,
}

pub struct Variant {
    pub cluster: ClusterFacts,
    pub shape: ClusterShape,
    /// The unknown setting in which it differs from the first.
    pub setting: Option<&'static str>,
}

pub fn judge_if_possible(shape: ClusterShape, event: Event) -> Result<Option<JudgedEvent>, SimulationError> {
    event.is_possible(shape).then(|| runs::judge_alike(event, shape)).transpose()
}

pub fn judge_all(
    shape: ClusterShape,
    events: [Event; ROW_COUNT],
) -> Result<Vec<Option<JudgedEvent>>, SimulationError> {
    events.into_iter().map(|event| judge_if_possible(shape, event)).collect()
}

impl Variant {
    fn new(cluster: ClusterFacts, setting: Option<&'static str>) -> Self {
        Self { shape: ClusterShape::settle(&cluster).deployed(), cluster, setting }
    }

    pub fn value(&self, name: &str) -> String {
        self.cluster.get(name).assumed().unwrap_or_default()
    }
}

impl Table {
    /// `can_try` says whether a setting's candidate is small enough to simulate.
    pub fn new(cluster: &ClusterFacts, can_try: &dyn Fn(&str, &str) -> bool) -> Self {
        let mut cluster = cluster.clone();
        // A lone ingester often keeps its chunks on its disk. The chart refuses that for several.
        if cluster.durability.storage() == Fact::ABSENT && cluster.ingesters.assumed() == Some(1) {
            let stores = vec![Storage::Filesystem, Storage::ObjectStore];
            cluster.set_storage(&Fact::Unknown(Reason::NotInFiles, stores));
        }
        assume_services(&mut cluster);
        let shape = ClusterShape::settle(&cluster);
        let has_service = shape.has_ingesters_behind_service() && shape.platform.is_kubernetes();
        let mut unknown = list_unknown(&cluster);
        unknown.retain(|(name, _)| *name != "unready_pods" || has_service);

        let mut variants = vec![Variant::new(cluster.clone(), None)];
        let mut untried = Vec::new();
        for (name, mut candidates) in unknown {
            if candidates.is_empty() && matches!(name, "replication_factor" | "zones") {
                candidates = vec!["1".into(), "3".into()];
            }
            // No event reaches the stream limit.
            if candidates.is_empty() && name != "stream_limit" {
                untried.push(name);
            }
            for value in candidates.iter().filter(|value| can_try(name, value)) {
                let variant = Variant::new(cluster.with(name, value), Some(name));
                // The cluster runs, so a value with which every push fails isn't the right one.
                if variant.shape != variants[0].shape && variant.shape.spare().is_some() {
                    variants.push(variant);
                }
            }
        }
        untried.extend(variants.iter().skip(MAX_VARIANTS).filter_map(|variant| variant.setting));
        untried.dedup();
        variants.truncate(MAX_VARIANTS);
        Self { variants, untried, rows: Vec::new() }
    }

    pub fn given(&self) -> &Variant {
        &self.variants[0]
    }

    /// Whether requests fail without any fault.
    pub fn is_broken(&self) -> bool {
        self.is_stopped() || self.given().shape.spare().is_none()
    }

    /// Whether a finding stops Loki or its requests.
    pub fn is_stopped(&self) -> bool {
        self.given().cluster.stopped_by.is_some()
    }

    pub fn is_complete(&self) -> bool {
        self.rows.len() >= ROW_COUNT
    }

    pub fn add_row(&mut self) -> Result<(), SimulationError> {
        let event = Event::of_table(self.given().shape)[self.rows.len()];
        let runs: Vec<_> =
            self.variants.iter().map(|it| judge_if_possible(it.shape, event)).collect::<Result<_, _>>()?;
        self.rows.push(runs.iter().map(|run| Some(run.as_ref()?.outcome)).collect());
        Ok(())
    }

    pub fn outcomes(&self, variant: usize) -> Outcomes {
        std::array::from_fn(|row| *self.rows.get(row)?.get(variant)?)
    }

    /// The index of the variant on which the verdict rests. Lost lines decide first, and then the earlier rows.
    pub fn worst_variant(&self) -> usize {
        let harm = |index: &usize| {
            let outcomes = self.outcomes(*index);
            let losses = outcomes.map(|outcome| outcome.filter(|it| it.loses_lines()).map(|it| it.lines));
            (losses, outcomes.map(|outcome| outcome.is_some_and(EventOutcome::has_failures)), outcomes)
        };
        (0..self.variants.len()).rev().max_by_key(harm).unwrap_or(0)
    }

    /// The unknown setting to ask for: one that changes a cell, and best one that decides whether lines are lost.
    pub fn open_setting(&self) -> Option<&'static str> {
        let losses =
            |index| self.outcomes(index).map(|outcome| outcome.is_some_and(EventOutcome::loses_lines));
        let differing = (1..self.variants.len()).filter(|index| {
            self.outcomes(*index).into_iter().zip(self.outcomes(0)).any(|pair| match pair {
                (Some(a), Some(b)) => a.is_far_worse_anywhere_than(b) || b.is_far_worse_anywhere_than(a),
                (a, b) => a != b,
            })
        });
        self.variants[differing.min_by_key(|index| losses(*index) == losses(0))?].setting
    }
}
