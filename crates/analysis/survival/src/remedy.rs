//! Finds the change that helps most, by judging the same events again for each candidate.

use ringside_change::event::Event;
use ringside_change::judge::JudgedEvent;
use ringside_change::outcome::LineOutcome;
use ringside_cluster::facts::tuning::Tunable;
use ringside_cluster::facts::{
    ClusterFacts, DisruptionBudget, InstallMethod, Machines, Minio, Named, Storage, Update,
};
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::base::sort;
use ringside_engine::sim::SimulationError;

use super::difference::{Difference, find_worse_cells};
use super::table::{Outcomes, Table, Variant, judge_all};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remedy {
    Volumes,
    ObjectStore,
    LeaveMinio,
    FlushOnShutdown,
    ReadyPodsOnly,
    ZoneAfterZone,
    ThreeCopies,
    DisruptionBudget,
    SecondGateway,
    GatewayBudget,
    RollingGateways,
    /// Of each other kind that requests pass, and that has only one.
    SecondPods,
}

/// How much of a ranking is needed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wanted {
    Best,
    All,
}

pub struct Improvement {
    pub remedy: Remedy,
    pub now: ClusterShape,
    pub after: ClusterShape,
    /// Each row's run after the change.
    pub runs: Vec<Option<JudgedEvent>>,
    pub before: Outcomes,
    pub main_gain: Difference,
    pub setbacks: Vec<Difference>,
    /// Whether the pods have a volume already, beside Loki's folders.
    pub has_unused_volume: bool,
}

impl Remedy {
    pub const ALL: [Self; 12] = [
        Self::Volumes,
        Self::ObjectStore,
        Self::LeaveMinio,
        Self::ReadyPodsOnly,
        Self::ZoneAfterZone,
        Self::ThreeCopies,
        Self::DisruptionBudget,
        Self::SecondGateway,
        Self::RollingGateways,
        Self::GatewayBudget,
        Self::SecondPods,
        Self::FlushOnShutdown,
    ];

    /// Empty if the cluster has it already, or can't have it.
    pub fn settings(self, shape: ClusterShape) -> Vec<(&'static str, &'static str)> {
        let has_object_store = shape.storage() == Storage::ObjectStore;
        match self {
            Self::Volumes if shape.has_wal && !shape.has_volumes() => vec![("volumes", "on")],
            Self::ObjectStore if !has_object_store => vec![("storage", Storage::ObjectStore.name())],
            Self::LeaveMinio if shape.minio != Minio::Off => vec![("minio", Minio::Off.name())],
            _ if !shape.platform.is_kubernetes() => Vec::new(),
            // Pods that are pinned to one node can't leave it one by one.
            Self::DisruptionBudget if shape.machines() == Machines::One => Vec::new(),
            Self::DisruptionBudget
                if shape.spare() > Some(0) && shape.budget() == DisruptionBudget::Loose =>
            {
                vec![("disruption_budget", DisruptionBudget::OneAtATime.name())]
            }
            Self::SecondGateway if shape.gateway_pods == Some(1) && Event::GatewayLoss.is_possible(shape) => {
                vec![("gateway", "2")]
            }
            Self::GatewayBudget if shape.simulated_gateways() == 2 && !shape.has_gateway_budget() => {
                vec![(Tunable::GatewayBudget.name(), "on")]
            }
            Self::RollingGateways if shape.gateway_pods > Some(1) && shape.recreates_gateways() => {
                vec![(Tunable::GatewayRecreate.name(), "off")]
            }
            Self::SecondPods => shape.lone_pods().map(|kind| (kind.setting, "2")).collect(),
            // Without a spare, the flush would add its time to the outage of every upgrade.
            Self::FlushOnShutdown if shape.has_volumes() && shape.spare() <= Some(0) => Vec::new(),
            Self::FlushOnShutdown if !shape.flushes_on_shutdown => {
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

/// The settings that `ClusterShape::completed_from` has changed along with a remedy.
pub fn list_completions(now: ClusterShape, after: ClusterShape) -> Vec<(&'static str, String)> {
    let mut settings = Vec::new();
    if now.gateway_pods != after.gateway_pods {
        settings.push(("gateway", after.gateway_pods.unwrap_or_default().to_string()));
    }
    if now.has_gateway_budget() != after.has_gateway_budget() {
        settings.push((Tunable::GatewayBudget.name(), after.has_gateway_budget().name().to_owned()));
    }
    if now.recreates_gateways() && !after.recreates_gateways() {
        settings.push((Tunable::GatewayRecreate.name(), "off".to_owned()));
    }
    if now.budget() != after.budget() {
        settings.push(("disruption_budget", after.budget().name().to_owned()));
    }
    if now.liveness_limit_secs != after.liveness_limit_secs {
        settings.push(("liveness_limit", after.liveness_limit_secs.to_string()));
    }
    settings
}

impl Table {
    /// Whether the cluster may have this remedy already, because the files leave its setting open.
    fn rests_on_guess(&self, remedy: Remedy) -> bool {
        let applies = |variant: &Variant| !remedy.settings(variant.shape).is_empty();
        // A configuration alone never shows whether its folder is kept, and the headline then says so.
        self.given().shape.platform != InstallMethod::Process
            && self.variants.iter().any(applies)
            && !self.variants.iter().all(applies)
    }

    /// Whether some remedy is held back until the reader has settled an open setting.
    pub fn holds_back_remedy(&self) -> bool {
        Remedy::ALL.into_iter().any(|remedy| self.rests_on_guess(remedy))
    }

    /// Those that gain more than they cost, the best first. `files` are the facts as the reader's files have them.
    pub fn rank_remedies(
        &self,
        files: Option<&ClusterFacts>,
        wanted: Wanted,
    ) -> Result<Vec<Improvement>, SimulationError> {
        let worst = self.worst_variant();
        let Variant { cluster, shape: now, .. } = &self.variants[worst];
        let events = Event::of_table(self.given().shape);
        let before = with_minio_lost(*now, &events, self.outcomes(worst));
        // The reader may have switched the volumes off by hand, and the files then have none that is unused.
        let has_unused_volume = files.is_some_and(|facts| {
            facts.files.has_chart_volume && facts.durability.has_volumes().as_read() != Some(true)
        });
        // The table counts the old logs that are still on the disk.
        let has_later_bucket = files.is_some_and(|facts| {
            facts.files.has_old_chunks_on_disk
                && facts.durability.storage().as_read() == Some(Storage::ObjectStore)
        });
        let mut candidates = Vec::new();
        for remedy in Remedy::ALL {
            let settings = remedy.settings(*now);
            // With volumes, a flush only prevents a rare loss, so any other remedy comes first.
            let is_outranked =
                remedy == Remedy::FlushOnShutdown && now.has_volumes() && !candidates.is_empty();
            if settings.is_empty()
                || is_outranked && wanted == Wanted::Best
                || remedy == Remedy::ObjectStore && has_later_bucket
                || self.rests_on_guess(remedy)
            {
                continue;
            }
            let changed =
                settings.iter().fold(cluster.clone(), |changed, (name, value)| changed.with(name, value));
            let after = ClusterShape::settle(&changed).deployed().completed_from(*now);
            let runs = judge_all(after, events)?;
            let outcomes: Outcomes = std::array::from_fn(|row| Some(runs[row].as_ref()?.outcome));
            let outcomes = with_minio_lost(after, &events, outcomes);
            let gains = find_worse_cells(&events, &before, &outcomes);
            let setbacks = find_worse_cells(&events, &outcomes, &before);
            let Some(&main_gain) = gains.iter().min_by_key(|gain| gain.rank) else { continue };
            if setbacks.iter().any(|setback| setback.rank < main_gain.rank) {
                continue;
            }

            let adds_pods = after.ingesters > now.ingesters;
            let order = (main_gain.rank, adds_pods, outcomes.map(|outcome| Some(outcome?.lines)), outcomes);
            candidates.push((
                order,
                Improvement {
                    remedy,
                    now: *now,
                    after,
                    runs,
                    before,
                    main_gain,
                    setbacks,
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
            && event.may_lose_minio(shape)
        {
            outcome.lines = LineOutcome::AllLost;
        }
    }
    outcomes
}
