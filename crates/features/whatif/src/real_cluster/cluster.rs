//! A real cluster, reduced to what decides how it breaks, and its copy in the simulator.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ringside_change::assumptions::assume_worst;
use ringside_change::cluster::Cluster;
use ringside_change::tolerance::{RingMember, Rings};
use ringside_cluster::facts::tuning::{Tunable, Tuned};
use ringside_cluster::facts::{ClusterFacts, Fact, Reason};
use ringside_cluster::shape::ClusterShape;
use ringside_cluster::shape::omissions::describe_risks;
use ringside_draw::snapshot::ProcessState;
use ringside_engine::base::query;
use ringside_engine::base::text::{format_list, join_sentences};
use ringside_engine::base::time::{Instant, WallTime};
use ringside_engine::dskit::ring::{DisplayedState, HeartbeatHealth, Ring, RingConfig};
use ringside_engine::sim::{GoDuration, Options, RunSettings, TimedCommand};
use ringside_simulator::setup::from_ring::{
    FromRingError, RealCondition, RealIngester, ScenarioAt, by_group, guess_zone_awareness, list_ingesters,
    scenario_from_ingesters,
};
use ringside_simulator::share::RunLink;
use serde_json::{Value, json};

use super::fault::Fault;
use crate::cluster::settings::to_settings;
use crate::questions::ingester_loss::{MAX_INGESTERS, MAX_LOST_INGESTERS};

/// How long the simulated cluster runs before the fault, so that its timeline shows the difference.
const LEAD_TIME: Duration = Duration::from_secs(2);

/// It has no heartbeats, so two polls of a cluster in which nothing happened give equal values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RealCluster {
    pub ingesters: Vec<RealIngester>,
    pub facts: ClusterFacts,
    pub(super) source: SettingsSource,
}

/// Where the settings come from that a ring doesn't show.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SettingsSource {
    Defaults,
    Config,
    /// The simulator can't run the cluster's own heartbeats, so it has the defaults.
    Rejected,
}

/// A setting that no input shows, and that changes the answers for this ring.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Doubt {
    /// The ring has zones, so zone awareness is taken to be on.
    ZoneAwareness,
    /// The ring has one ingester, so the replication factor may be 1.
    ReplicationFactor,
}

/// What the cluster does if it loses more ingesters, as a question for What if.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LossQuestion {
    /// Relative to the site. It has no names.
    pub link: String,
    /// The JSON of `/ring`, for the tab's storage. `None` if the ring doesn't show its tokens.
    pub ring: Option<Value>,
}

pub(super) fn known_if<T>(is_known: bool, value: T) -> Fact<T> {
    if is_known { Fact::Stated(value, None) } else { Fact::Unknown(Reason::NotInFiles, vec![value]) }
}

impl RealCluster {
    /// An ingester counts as lost unless it is ACTIVE and nothing suggests that its process is down.
    pub fn with_ring(
        mut self,
        ring: &Ring,
        now: WallTime,
        process_states: &BTreeMap<Arc<str>, ProcessState>,
    ) -> Result<Self, FromRingError> {
        let health = HeartbeatHealth::at(now, self.options().lifecycler.heartbeat_timeout.0);
        self.ingesters = list_ingesters(ring, |name, instance| match process_states.get(name) {
            None | Some(ProcessState::Up) => DisplayedState::from_instance(instance, health).into(),
            Some(_) => RealCondition::Down,
        })?;
        self.facts.ingesters = Fact::Stated(self.ingesters.len(), None);
        self.facts.zones = Fact::Stated(self.zones().len(), None);
        if !self.is_awareness_known() {
            self.facts.zone_awareness = known_if(false, guess_zone_awareness(&self.ingesters));
        }
        Ok(self)
    }

    pub fn is_factor_known(&self) -> bool {
        self.facts.replication_factor.known().is_some()
    }

    pub fn is_awareness_known(&self) -> bool {
        self.facts.zone_awareness.known().is_some()
    }

    /// The reader has confirmed the zone awareness that was guessed.
    pub fn confirm_awareness(&mut self) {
        self.facts.settle("zone_awareness");
    }

    pub fn shape(&self) -> ClusterShape {
        let shape = ClusterShape::settle(&self.facts);
        ClusterShape {
            // Loki also spreads copies over a single zone, and then lacks some.
            is_zone_aware: self.facts.zone_awareness.assumed() != Some(false),
            given_unregister: Some(self.facts.unregisters.as_read().unwrap_or(!self.assumes_chart_flags())),
            ..shape
        }
    }

    /// The settings of a run, without its pods.
    pub(super) fn options(&self) -> Options {
        self.shape().options(Vec::new())
    }

    /// Whether the pods are laid out as the Helm chart does it for zones, and nothing contradicts its flags.
    fn assumes_chart_flags(&self) -> bool {
        self.facts.unregisters.as_read().is_none()
            && self.zones().len() > 1
            && by_group(&self.ingesters).len() > 1
    }

    pub(super) fn zones(&self) -> BTreeSet<&str> {
        self.ingesters.iter().map(|ingester| &*ingester.zone).filter(|zone| !zone.is_empty()).collect()
    }

    pub(super) fn lost(&self) -> BTreeSet<&str> {
        self.ingesters.iter().filter(|ingester| ingester.is_lost()).map(|lost| &*lost.name).collect()
    }

    /// Those of the lost ingesters that don't answer queries either.
    pub(super) fn down(&self) -> BTreeSet<&str> {
        self.ingesters
            .iter()
            .filter(|it| it.condition == RealCondition::Down)
            .map(|down| &*down.name)
            .collect()
    }

    pub(crate) fn rings(&self) -> Rings {
        let to_member = |RealIngester { name, zone, tokens, .. }: &RealIngester| {
            RingMember::with_tokens(name.clone(), zone.clone(), tokens.clone().into(), true)
        };
        let options = self.options();
        let config = RingConfig {
            replication_factor: options.replication_factor,
            zone_awareness_enabled: options.zone_awareness_enabled,
            ..RingConfig::default()
        };
        let members: Vec<_> = self.ingesters.iter().map(to_member).collect();
        Rings::new(&members, config, options.lifecycler.num_tokens)
    }

    pub fn doubt(&self) -> Option<Doubt> {
        if self.ingesters.len() == 1 && !self.is_factor_known() {
            Some(Doubt::ReplicationFactor)
        } else {
            (self.zones().len() > 1 && !self.is_awareness_known()).then_some(Doubt::ZoneAwareness)
        }
    }

    /// A sentence with what was assumed rather than read. It has no names, because it stays in shared links.
    pub fn describe_assumptions(&self) -> String {
        let options = self.options();
        let shape = self.shape();
        let factor = format!("replication factor {}", options.replication_factor);
        let replay = format!("{}\u{202f}s to replay the WAL", shape.replay_secs);
        let flush = format!("{}\u{202f}s for the last flush", shape.flush_secs);
        let candidates = [
            (!self.is_factor_known(), &*factor),
            (self.doubt() == Some(Doubt::ZoneAwareness), "zone awareness on"),
            (self.assumes_chart_flags(), "unregister_on_shutdown off as in the Helm chart"),
            (
                self.ingesters.iter().any(|ingester| ingester.tokens.is_empty()),
                "random tokens where the ring shows none",
            ),
            (!self.lost().is_empty(), "that unavailable ingesters stay so"),
            (self.facts.update.as_read().is_none(), "a rolling update by Kubernetes"),
            (options.ingester.wal, &*replay),
            (options.ingester.flush_on_shutdown || !options.ingester.wal, &*flush),
            (
                self.source == SettingsSource::Config
                    && self.facts.tuning.get(Tunable::PersistTokens) != Tuned::switch(true),
                "the same tokens after a restart",
            ),
            (self.source == SettingsSource::Defaults, "Loki’s defaults for the rest"),
            (
                self.source == SettingsSource::Rejected,
                "Loki’s default heartbeats, because the simulator can’t run your settings",
            ),
        ];
        let assumed: Vec<_> =
            candidates.into_iter().filter_map(|(applies, text)| applies.then_some(text)).collect();
        format!("Assumed: {}.", format_list(&assumed))
    }

    /// A page of What if with this cluster, relative to the site.
    pub fn whatif_link(&self, page: &str) -> String {
        format!("whatif/{page}.html?{}&not_active={}", self.to_query_string(), self.lost().len())
    }

    /// `None` if the ring is larger than the question allows.
    pub fn loss_question(&self) -> Option<LossQuestion> {
        // Asking the question itself would link all of its code into My cluster's module.
        if !(1..=MAX_INGESTERS).contains(&self.ingesters.len()) {
            return None;
        }

        let to_entry = |ingester: &RealIngester| {
            let state = match ingester.condition {
                RealCondition::Active => "ACTIVE",
                RealCondition::Leaving => "LEAVING",
                RealCondition::Down => "UNHEALTHY",
            };
            json!({ "id": ingester.name, "state": state, "zone": ingester.zone, "tokens": ingester.tokens })
        };
        let has_tokens = self.ingesters.iter().all(|ingester| !ingester.tokens.is_empty());
        let ring =
            has_tokens.then(|| json!({ "shards": self.ingesters.iter().map(to_entry).collect::<Vec<_>>() }));
        // Without the ring, the ingesters that are already unavailable count among the lost ones.
        let (lost, fragment) =
            if has_tokens { (1, "#ring") } else { ((self.lost().len() + 1).min(MAX_LOST_INGESTERS), "") };
        let link = format!("whatif/lose-ingesters.html?{}&lost={lost}{fragment}", self.to_query_string());
        Some(LossQuestion { link, ring })
    }

    fn to_query_string(&self) -> String {
        let mut facts = self.facts.clone();
        facts.zones = Fact::Stated(if self.shape().zones > 1 { self.shape().aware_zones() } else { 0 }, None);
        facts.zone_awareness = ClusterFacts::BLANK.zone_awareness;
        let cluster =
            ClusterFacts { replication_factor: facts.replication_factor.clone(), ..assume_worst(&facts) };

        query::encode(to_settings(&cluster).iter().map(|(name, value)| (&**name, &**value)))
    }

    /// Whether a configuration would replace some assumptions.
    pub fn lacks_config(&self) -> bool {
        self.source == SettingsSource::Defaults
    }

    /// The cluster in the simulator, shortly after `fault`.
    pub fn scenario(&self, fault: &Fault) -> ScenarioAt {
        let options = Cluster::of(self.shape(), Options::default()).options;
        let ScenarioAt { mut scenario, at } = scenario_from_ingesters(&self.ingesters, options);
        let fault_at = at + LEAD_TIME;
        let to_step = |command| TimedCommand::new(GoDuration(fault_at.since(Instant::START)), command);
        scenario.steps.extend(fault.command.clone().map(to_step));
        scenario.title = format!("{} {}", scenario.title, fault.title).trim_end().to_owned();
        let omissions = describe_risks(self.shape());
        scenario.about = join_sentences([&*scenario.about, &self.describe_assumptions(), &omissions]);
        ScenarioAt { scenario, at: fault_at + fault.opens_after.0 }
    }

    /// What belongs to [`Self::scenario`], and a `Scenario` can't hold.
    pub fn run_settings(&self) -> RunSettings {
        let copy = scenario_from_ingesters(&self.ingesters, Options::default());
        Cluster::of(self.shape(), copy.scenario.options).settings
    }

    /// [`Self::scenario`] with all names replaced. `None` if the simulator can't run it.
    pub fn shareable(&self, fault: &Fault) -> Option<RunLink> {
        let ScenarioAt { scenario, at } = self.scenario(fault);
        let mut spec = scenario;
        spec.settings = self.run_settings();
        RunLink { at, ..RunLink::new(spec) }.anonymized()
    }
}
