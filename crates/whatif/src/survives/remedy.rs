//! Finds the change that helps most, by judging the same events again for each candidate.

use ringside_change::event::Event;
use ringside_change::judge::JudgedEvent;
use ringside_change::outcome::{LineOutcome, RequestLevel};
use ringside_cluster::facts::{DisruptionBudget, Minio, Named, Storage, Update};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_config::outline::read_outline;
use ringside_engine::base::query;
use ringside_engine::internal::sort;
use ringside_engine::sim::SimulationError;

use super::notes::may_lose_minio;
use super::table::{Outcomes, Table, Variant, judge_all};
use crate::WhatIfQuery;
use crate::cluster::page::comparison_query;
use crate::compare::describe_obstacle;
use crate::run_view::Column;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Remedy {
    Volumes,
    ObjectStore,
    LeaveMinio,
    FlushOnShutdown,
    ReadyPodsOnly,
    ZoneAfterZone,
    ThreeCopies,
    DisruptionBudget,
}

/// What a change of a cell is about, the most important first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    LostLines,
    UpgradeFailures,
    OtherFailures,
    HiddenLines,
    Retries,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Difference {
    pub(super) rank: Rank,
    pub(super) row: usize,
    pub(super) column: Column,
}

pub(super) struct Recommendation {
    pub(super) remedy: Remedy,
    pub(super) now: ClusterShape,
    pub(super) after: ClusterShape,
    /// Each row's run after the change.
    pub(super) runs: Vec<Option<JudgedEvent>>,
    pub(super) before: Outcomes,
    pub(super) main_gain: Difference,
    pub(super) setbacks: Vec<Difference>,
    /// The query string with which Compare shows the steps.
    pub(super) comparison: String,
    /// The same for the command line, after the flags that describe the cluster.
    pub(super) flags: String,
    /// Why there are no steps. Text between backticks is code.
    pub(super) obstacle: Option<String>,
    /// Whether the pods have a volume already, beside Loki's folders.
    pub(super) has_unused_volume: bool,
}

impl Remedy {
    pub(super) const ALL: [Self; 8] = [
        Self::Volumes,
        Self::ObjectStore,
        Self::LeaveMinio,
        Self::FlushOnShutdown,
        Self::ReadyPodsOnly,
        Self::ZoneAfterZone,
        Self::ThreeCopies,
        Self::DisruptionBudget,
    ];

    /// Empty if the cluster has it already, or can't have it.
    pub(super) fn settings(self, shape: ClusterShape) -> Vec<(&'static str, &'static str)> {
        let has_object_store = shape.storage == Storage::ObjectStore;
        match self {
            Self::Volumes if shape.has_wal && !shape.has_volumes => vec![("volumes", "on")],
            Self::ObjectStore if !has_object_store => vec![("storage", Storage::ObjectStore.name())],
            Self::LeaveMinio if shape.minio != Minio::Off => vec![("minio", Minio::Off.name())],
            _ if !shape.platform.is_kubernetes() => Vec::new(),
            Self::DisruptionBudget
                if shape.spare() > Some(0) && shape.budget() == DisruptionBudget::Loose =>
            {
                vec![("disruption_budget", DisruptionBudget::OneAtATime.name())]
            }
            Self::FlushOnShutdown if !shape.has_volumes && !shape.flushes_on_shutdown => {
                vec![("flush_on_shutdown", "on")]
            }
            Self::ReadyPodsOnly if shape.lists_unready_pods && shape.has_ingesters_behind_service() => {
                vec![("unready_pods", "off")]
            }
            Self::ZoneAfterZone if shape.is_zone_aware && shape.strategy == Strategy::Rolling => {
                vec![("how", Update::Operator.name())]
            }
            Self::ThreeCopies if has_object_store && shape.spare() == Some(0) => {
                let mut settings = vec![("replication_factor", "3")];
                settings.extend((shape.ingesters < 3).then_some(("ingesters", "3")));
                settings.extend((shape.zones == 2).then_some(("zones", "3")));
                settings
            }
            _ => Vec::new(),
        }
    }
}

impl Table {
    pub(super) fn recommend(&self) -> Result<Option<Recommendation>, SimulationError> {
        let Some(mut best) = self.rank_remedies()?.into_iter().next() else { return Ok(None) };
        let query = &self.given().query;
        if let Ok(mut comparison) = WhatIfQuery::from_link(&format!("compare.html?{}", best.comparison)) {
            comparison.outline.clone_from(&query.outline);
            comparison.now = query.now;
            best.obstacle = describe_obstacle(&comparison);
        }
        Ok(Some(best))
    }

    /// Those that gain more than they cost, the best first.
    pub(super) fn rank_remedies(&self) -> Result<Vec<Recommendation>, SimulationError> {
        let worst = self.worst_variant();
        let Variant { query, shape: now, .. } = &self.variants[worst];
        let events = Event::of_table(self.given().shape);
        let before = with_minio_lost(*now, &events, self.outcomes(worst));
        let facts = query.outline.as_deref().and_then(read_outline);
        let has_unused_volume = facts.as_ref().is_some_and(|facts| facts.files.has_chart_volume);
        // The table counts the old logs that are still on the disk.
        let has_later_bucket = facts.is_some_and(|facts| {
            facts.files.has_old_chunks_on_disk
                && facts.durability.storage.as_read() == Some(Storage::ObjectStore)
        });
        let mut candidates = Vec::new();
        for remedy in Remedy::ALL {
            let settings = remedy.settings(*now);
            if settings.is_empty() || remedy == Remedy::ObjectStore && has_later_bucket {
                continue;
            }
            let after = Variant::new(query.with(&settings), None).shape.completed_from(*now);
            let runs = judge_all(after, events)?;
            let outcomes: Outcomes = std::array::from_fn(|row| Some(runs[row].as_ref()?.outcome));
            let outcomes = with_minio_lost(after, &events, outcomes);
            let gains = find_worse_cells(&events, &before, &outcomes);
            let setbacks = find_worse_cells(&events, &outcomes, &before);
            let Some(&main_gain) = gains.iter().min_by_key(|gain| gain.rank) else { continue };
            if setbacks.iter().any(|setback| setback.rank < main_gain.rank) {
                continue;
            }

            let flags = settings.iter().map(|(name, value)| format!(" --set after_{name}={value}"));
            let mut comparison = comparison_query(query);
            // It has a guide in place of steps.
            if remedy != Remedy::LeaveMinio {
                comparison.extend(settings.iter().map(|pair| format!("&after_{}", query::encode([*pair]))));
            }
            let adds_pods = after.ingesters > now.ingesters;
            let order = (main_gain.rank, adds_pods, outcomes.map(|outcome| Some(outcome?.lines)), outcomes);
            candidates.push((
                order,
                Recommendation {
                    remedy,
                    now: *now,
                    after,
                    runs,
                    before,
                    main_gain,
                    setbacks,
                    comparison,
                    flags: flags.collect(),
                    obstacle: None,
                    has_unused_volume,
                },
            ));
        }
        sort::by_key(&mut candidates, |(order, _)| *order);
        Ok(candidates.into_iter().map(|(_, candidate)| candidate).collect())
    }
}

/// No run has MinIO's node, so its loss is added as the table shows it.
fn with_minio_lost(shape: ClusterShape, events: &[Event], mut outcomes: Outcomes) -> Outcomes {
    for (event, outcome) in events.iter().zip(&mut outcomes) {
        if let Some(outcome) = outcome
            && may_lose_minio(shape, *event)
        {
            outcome.lines = LineOutcome::AllLost;
        }
    }
    outcomes
}

/// The cells in which `first` is clearly worse than `second`. An event that can't happen does no harm.
pub(super) fn find_worse_cells(events: &[Event], first: &Outcomes, second: &Outcomes) -> Vec<Difference> {
    let mut cells = Vec::new();
    for (row, event) in events.iter().enumerate() {
        let [first, second] = [first[row], second[row]].map(Option::unwrap_or_default);
        for (column, requests, other) in
            [(Column::Pushes, first.pushes, second.pushes), (Column::Queries, first.queries, second.queries)]
        {
            let rank = match requests.level {
                RequestLevel::Retried => Rank::Retries,
                RequestLevel::Incomplete => Rank::HiddenLines,
                _ if *event == Event::Upgrade => Rank::UpgradeFailures,
                _ => Rank::OtherFailures,
            };
            if requests.is_worse_than(other) {
                cells.push(Difference { rank, row, column });
            }
        }
        if first.lines > second.lines {
            let rank = if first.lines >= LineOutcome::Unknown { Rank::LostLines } else { Rank::HiddenLines };
            cells.push(Difference { rank, row, column: Column::Lines });
        }
    }
    cells
}
