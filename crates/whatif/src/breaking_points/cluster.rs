//! A real cluster, reduced to what decides how it breaks, and its copy in the simulator.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_change::cluster::{Cluster, DISK_WORK};
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::text::{format_list, format_short_list, is_or_are};
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::{DisplayedState, HeartbeatHealth, Ring, RingConfig};
use ringside_engine::internal::sort;
use ringside_engine::sim::{Command, GoDuration, TimedCommand};
use ringside_plan::tolerance::{RingMember, Rings};
use ringside_simulator::setup::from_ring::{
    Condition, FromRingError, RealIngester, ScenarioAt, by_group, guess_zone_awareness, list_ingesters,
    scenario_from_ingesters,
};
use ringside_simulator::setup::shape::Strategy;
use ringside_simulator::share::RunLink;
use serde::{Deserialize, Serialize};

use super::line::Fault;
use super::settings::{RealSettings, SettingsSource};

/// How long the simulated cluster runs before the fault, so that its timeline shows the difference.
const LEAD_TIME: Duration = Duration::from_secs(2);
/// A longer run is cut off. The restarts in its first hour show all there is to see.
const MAX_FAULT_TIME: Duration = Duration::from_secs(3_600);

/// It has no heartbeats, so two polls of a cluster in which nothing happened give equal values.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RealCluster {
    pub ingesters: Vec<RealIngester>,
    pub settings: RealSettings,
}

/// A setting that no input shows, and that changes the answers for this ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Doubt {
    /// The ring has zones, so zone awareness is taken to be on.
    ZoneAwareness,
    /// The ring has one ingester, so the replication factor may be 1.
    ReplicationFactor,
}

impl RealCluster {
    /// An ingester counts as lost unless it is ACTIVE and nothing suggests that its process is down.
    pub fn new(
        ring: &Ring,
        now: WallTime,
        process_states: &BTreeMap<Arc<str>, ProcessState>,
        mut settings: RealSettings,
    ) -> Result<Self, FromRingError> {
        let health = HeartbeatHealth::at(now, settings.options.lifecycler.heartbeat_timeout.0);
        let ingesters = list_ingesters(ring, |name, instance| match process_states.get(name) {
            None | Some(ProcessState::Up) => DisplayedState::from_instance(instance, health).into(),
            Some(_) => Condition::Down,
        })?;
        if !settings.is_awareness_known {
            settings.options.zone_awareness_enabled = guess_zone_awareness(&ingesters);
        }
        let mut cluster = Self { ingesters, settings };
        if cluster.assumes_chart_flags() {
            cluster.settings.options.lifecycler.unregister_on_shutdown = false;
        }
        Ok(cluster)
    }

    /// Whether the pods are laid out as the Helm chart does it for zones, and nothing contradicts its flags.
    fn assumes_chart_flags(&self) -> bool {
        !self.settings.is_unregister_known && self.zones().len() > 1 && by_group(&self.ingesters).len() > 1
    }

    pub(super) fn zones(&self) -> BTreeSet<&str> {
        self.ingesters.iter().map(|ingester| &*ingester.zone).filter(|zone| !zone.is_empty()).collect()
    }

    pub(super) fn lost(&self) -> BTreeSet<&str> {
        self.ingesters.iter().filter(|ingester| ingester.is_lost()).map(|lost| &*lost.name).collect()
    }

    /// Those of the lost ingesters that don't answer queries either.
    pub(super) fn down(&self) -> BTreeSet<&str> {
        self.ingesters.iter().filter(|it| it.condition == Condition::Down).map(|down| &*down.name).collect()
    }

    /// For example, `loki-3 is unavailable`.
    pub(super) fn describe_lost(&self) -> String {
        let lost = Vec::from_iter(self.lost());
        format!("{} {} unavailable", format_short_list(&lost, 2), is_or_are(lost.len()))
    }

    pub(crate) fn rings(&self) -> Rings {
        let to_member = |RealIngester { name, zone, tokens, .. }: &RealIngester| {
            RingMember::with_tokens(name.clone(), zone.clone(), tokens.clone().into(), true)
        };
        let options = &self.settings.options;
        let config = RingConfig {
            replication_factor: options.replication_factor,
            zone_awareness_enabled: options.zone_awareness_enabled,
            ..RingConfig::default()
        };
        let members: Vec<_> = self.ingesters.iter().map(to_member).collect();
        Rings::new(&members, config, options.lifecycler.num_tokens)
    }

    pub fn doubt(&self) -> Option<Doubt> {
        if self.ingesters.len() == 1 && !self.settings.is_factor_known {
            Some(Doubt::ReplicationFactor)
        } else {
            (self.zones().len() > 1 && !self.settings.is_awareness_known).then_some(Doubt::ZoneAwareness)
        }
    }

    pub(super) fn with_opposite(&self, doubt: Doubt) -> Self {
        let mut opposite = self.clone();
        match doubt {
            Doubt::ZoneAwareness => opposite.settings.options.zone_awareness_enabled = false,
            Doubt::ReplicationFactor => opposite.settings.options.replication_factor = 1,
        }
        opposite
    }

    /// A sentence with what was assumed rather than read. It has no names, because it stays in shared links.
    pub fn describe_assumptions(&self) -> String {
        let RealSettings { options, strategy, source, is_factor_known, .. } = &self.settings;
        let factor = format!("replication factor {}", options.replication_factor);
        let replay = format!("{}\u{202f}s to replay the WAL", DISK_WORK.0.as_secs());
        let flush = format!("{}\u{202f}s for the last flush", DISK_WORK.0.as_secs());
        let candidates = [
            (!is_factor_known, &*factor),
            (self.doubt() == Some(Doubt::ZoneAwareness), "zone awareness on"),
            (self.assumes_chart_flags(), "unregister_on_shutdown off as in the Helm chart"),
            (
                self.ingesters.iter().any(|ingester| ingester.tokens.is_empty()),
                "random tokens where the ring shows none",
            ),
            (!self.lost().is_empty(), "that unavailable ingesters stay so"),
            (strategy.is_none(), "a rolling update by Kubernetes"),
            (options.ingester.wal, &*replay),
            (options.ingester.flush_on_shutdown || !options.ingester.wal, &*flush),
            (
                *source == SettingsSource::Config && !options.lifecycler.persist_tokens,
                "the same tokens after a restart",
            ),
            (*source == SettingsSource::Defaults, "Loki’s defaults for the rest"),
            (
                *source == SettingsSource::Rejected,
                "Loki’s defaults for the rest, because the simulator can’t run your settings",
            ),
        ];
        let assumed: Vec<_> =
            candidates.into_iter().filter_map(|(applies, text)| applies.then_some(text)).collect();
        format!("Assumed: {}.", format_list(&assumed))
    }

    /// A page of What if with this cluster, relative to the site.
    pub fn whatif_link(&self, page: &str) -> String {
        let options = &self.settings.options;
        format!(
            "whatif/{page}.html?ingesters={}&zones={}&replication_factor={}&heartbeat_timeout={}&{}&not_active={}",
            self.ingesters.len(),
            Some(self.zones().len())
                .filter(|count| *count > 1 && options.zone_awareness_enabled)
                .unwrap_or(0),
            options.replication_factor,
            options.lifecycler.heartbeat_timeout.0.as_secs(),
            self.settings.deployment,
            self.lost().len(),
        )
    }

    /// Whether a configuration would replace some assumptions.
    pub fn lacks_config(&self) -> bool {
        self.settings.source == SettingsSource::Defaults
    }

    pub(super) fn to_cluster(&self, strategy: Strategy) -> Cluster {
        let mut ingesters = self.ingesters.clone();
        // As in `Self::scenario`.
        if strategy == Strategy::Rolling {
            sort::by_key(&mut ingesters, |ingester| !ingester.is_lost());
        }
        let copy = scenario_from_ingesters(&ingesters, self.settings.options.clone());
        let mut cluster = Cluster::new(copy.scenario.options, strategy);
        cluster.lost = self.lost().into_iter().map(str::to_owned).collect();
        // The query frontend of a single process stops with it.
        if ingesters.len() == 1 {
            cluster.settings.query_tries = 1;
        }
        cluster
    }

    /// The cluster in the simulator, shortly after `fault`.
    pub fn scenario(&self, fault: &Fault) -> ScenarioAt {
        let mut ingesters = self.ingesters.clone();
        // A rolling update begins at the end of the list, and would bring a lost pod back on its way.
        if fault.commands.iter().any(|command| matches!(command, Command::Rollout { .. })) {
            sort::by_key(&mut ingesters, |ingester| !ingester.is_lost());
        }
        let ScenarioAt { mut scenario, at } =
            scenario_from_ingesters(&ingesters, self.settings.options.clone());
        let fault_at = at + LEAD_TIME;
        let to_step = |command: &Command| TimedCommand {
            at: GoDuration(fault_at.since(Instant::START)),
            command: command.clone(),
            note: String::new(),
        };
        scenario.steps.extend(fault.commands.iter().map(to_step));
        scenario.title = format!("{} {}", scenario.title, fault.title).trim_end().to_owned();
        scenario.about = format!("{} {}", scenario.about, self.describe_assumptions());
        scenario.until.0 += fault.lasts.0.min(MAX_FAULT_TIME);
        ScenarioAt { scenario, at: fault_at + fault.opens_after.0 }
    }

    /// [`Self::scenario`] with all names replaced. `None` if the simulator can't run it.
    pub fn shareable(&self, fault: &Fault) -> Option<RunLink> {
        let ScenarioAt { scenario, at } = self.scenario(fault);
        RunLink { at, ..RunLink::new(scenario.into()) }.anonymized()
    }
}
