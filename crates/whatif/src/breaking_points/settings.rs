//! The settings of a real cluster, as far as its configurations show them.

use ringside_change::cluster::with_assumed_times;
use ringside_cluster::facts::{ClusterFacts, Durability, Fact, Judgement, Reason, Update, Wal};
use ringside_config::target::RingUser;
use ringside_config::{ConfigFlavour, ConfigReport, ConfigValue, KafkaUse, ValueOrigin, build_scenario};
use ringside_engine::base::query;
use ringside_engine::dskit::ring::RingConfig;
use ringside_engine::sim::{GoDuration, MemberlistOptions, Options, StoreKind};
use ringside_simulator::setup::shape::Strategy;
use serde::{Deserialize, Serialize};

use crate::cluster::settings::ClusterSettings;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RealSettings {
    /// Holds numbers and switches, but no text from a configuration, because it ends up in links.
    pub options: Options,
    /// `None` if no Helm values say how pods are updated.
    pub(super) strategy: Option<Strategy>,
    /// What a restart does to log lines.
    pub(super) restart_lines: Judgement,
    /// The settings for What if that no ring shows, as a query string.
    pub(super) deployment: String,
    /// Why the update strategy isn't simulated, if the values have one of their own.
    pub(super) own_strategy: Option<Reason>,
    pub(super) is_manual: bool,
    pub(super) source: SettingsSource,
    pub is_factor_known: bool,
    pub is_awareness_known: bool,
    pub(super) is_unregister_known: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum SettingsSource {
    Defaults,
    Config,
    /// The simulator can't run the cluster's own settings, so it has the defaults.
    Rejected,
}

/// Which settings of a ring were read somewhere. The others are defaults.
#[derive(Debug, Clone, Copy, Default)]
pub struct KnownSettings {
    pub replication_factor: bool,
    pub zone_awareness: bool,
}

impl RealSettings {
    /// `None` if requests go through Kafka, because the ingesters' ring doesn't decide what fails then.
    pub fn new(
        ring: &RingConfig,
        known: KnownSettings,
        configs: &[&ConfigReport],
        facts: Option<&ClusterFacts>,
    ) -> Option<Self> {
        let bypasses_ring = |kafka: KafkaUse| !kafka.do_pushes_use_ring || kafka.do_queries_use_partitions;
        if KafkaUse::from_configs(configs).is_some_and(bypasses_ring) {
            return None;
        }
        let candidates = configs.iter().filter(|config| {
            !matches!(config.flavour, ConfigFlavour::Sibling(_))
                && config.get("ingester.lifecycler.heartbeat_period").is_some()
        });
        // Every process shows the ingester's settings, but only ingesters have the flags that override them.
        let config = candidates.min_by_key(|config| !config.may_run(RingUser::Ingester));
        let configured = config.map_or_else(|| Some(Options::default()), |config| read_options(config));
        let configured = configured.map(|mut options| {
            options.lifecycler.heartbeat_timeout = GoDuration(ring.heartbeat_timeout);
            options
        });
        let (mut options, source) = match configured.filter(|options| options.check().is_ok()) {
            None => (Options::default(), SettingsSource::Rejected),
            Some(options) if config.is_some() => (options, SettingsSource::Config),
            Some(options) => (options, SettingsSource::Defaults),
        };
        options.replication_factor = ring.replication_factor;
        options.zone_awareness_enabled = ring.zone_awareness_enabled;
        // With zones, the Helm chart passes both settings as flags, so a file without them proves nothing.
        let is_set = |config: &&ConfigReport, key: &str| {
            config.get(key).is_some_and(|setting| {
                setting.origin != ValueOrigin::Default && setting.value != ConfigValue::Unknown
            })
        };
        let mut durability = facts.map_or_else(Durability::unknown, |facts| facts.durability.clone());
        if let Some(running) =
            configs.iter().find(|config| config.is_of_dump() && config.may_run(RingUser::Ingester))
        {
            apply_running_config(&mut durability, running);
        }
        let mut deployment = ClusterSettings::default();
        match facts {
            Some(facts) => {
                deployment.add_deployment(&ClusterFacts { durability: durability.clone(), ..facts.clone() })
            }
            None => deployment.add_durability(&durability),
        }
        let update = facts.and_then(|facts| facts.update.as_read());
        Some(Self {
            strategy: update.map(Strategy::of_update),
            is_manual: update == Some(Update::Manual),
            own_strategy: facts
                .and_then(|facts| facts.update.reason())
                .filter(|it| matches!(it, Reason::Key(_)))
                .cloned(),
            restart_lines: durability.judge_restart(),
            deployment: query::encode(
                deployment.into_settings().iter().map(|(name, value)| (&**name, &**value)),
            ),
            source,
            is_factor_known: known.replication_factor,
            is_awareness_known: known.zone_awareness
                && (ring.zone_awareness_enabled
                    || configs.is_empty()
                    || configs
                        .iter()
                        .any(|config| is_set(config, "ingester.lifecycler.ring.zone_awareness_enabled"))),
            is_unregister_known: source == SettingsSource::Config
                && config.is_some_and(|config| {
                    config.may_run(RingUser::Ingester)
                        && is_set(config, "ingester.lifecycler.unregister_on_shutdown")
                }),
            options: with_assumed_times(options),
        })
    }
}

/// What an ingester runs with counts more than its values.
fn apply_running_config(durability: &mut Durability, running: &ConfigReport) {
    let switch = |key| running.value(key).and_then(ConfigValue::as_bool);
    if let Some(flushes) = switch("ingester.wal.flush_on_shutdown") {
        durability.flush_on_shutdown = Fact::Stated(flushes, None);
    }
    if switch("ingester.wal.enabled") == Some(false) {
        durability.wal = Fact::Stated(Wal::Off, None);
    }
}

/// Copies the settings that matter to a cluster whose pods have already found each other.
fn read_options(config: &ConfigReport) -> Option<Options> {
    let configured = build_scenario(config).ok()?.scenario.options;
    let defaults = Options::default();
    Some(Options {
        // A ring in memory has one ingester, for which the store makes no difference.
        store: if configured.store == StoreKind::Inmemory { defaults.store } else { configured.store },
        memberlist: MemberlistOptions {
            join_members: defaults.memberlist.join_members.clone(),
            cluster_label: String::new(),
            // This needs the zone of every pod, and the ring only has those of the ingesters.
            zone_aware_routing: false,
            ..configured.memberlist
        },
        lifecycler: configured.lifecycler,
        ingester: configured.ingester,
        deployment: configured.deployment,
        ..defaults
    })
}
