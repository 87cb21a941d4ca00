//! The settings of a real cluster, as far as its configurations show them.

use serde::{Deserialize, Serialize};

use crate::change::cluster::with_assumed_times;
use crate::doctor::config::target::RingUser;
use crate::doctor::config::{ConfigFlavour, ConfigReport, ConfigValue, ValueOrigin, build_scenario};
use crate::doctor::rings::RingAssumptions;
use crate::doctor::rings::facts::background::KafkaUse;
use crate::sim::{GoDuration, MemberlistOptions, Options, StoreKind};
use crate::simulator::setup::shape::Strategy;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RealSettings {
    /// Holds numbers and switches, but no text from a configuration, because it ends up in links.
    pub(crate) options: Options,
    /// `None` if no Helm values say how pods are updated.
    pub(super) strategy: Option<Strategy>,
    /// Whether the WAL outlives its pod. `None` if no Helm values say it.
    pub(super) has_volumes: Option<bool>,
    pub(super) source: SettingsSource,
    pub(crate) is_factor_known: bool,
    pub(crate) is_awareness_known: bool,
    pub(super) is_unregister_known: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum SettingsSource {
    Defaults,
    Config,
    /// The simulator can't run the cluster's own settings, so it has the defaults.
    Rejected,
}

impl Strategy {
    pub(crate) fn from_values(config: &ConfigReport) -> Option<Self> {
        let updates = &config.topology.as_ref()?.updates;
        if updates.strategy.value.as_text() != Some("OnDelete") {
            return Some(Self::Rolling);
        }
        let percent = updates.percent_at_once.value.as_int().and_then(|percent| percent.try_into().ok());
        let strategy = percent.map_or(Self::OPERATOR_DEFAULT, |percent| Self::ZoneAfterZone { percent });
        // Without the operator, pods are deleted by hand, in an order that no file shows.
        (updates.operator.value.as_bool() == Some(true)).then_some(strategy)
    }
}

impl RealSettings {
    /// `None` if requests go through Kafka, because the ingesters' ring doesn't decide what fails then.
    pub(crate) fn new(assumptions: &RingAssumptions, configs: &[&ConfigReport]) -> Option<Self> {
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
        let ring = &assumptions.ring;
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
        Some(Self {
            strategy: configs.iter().find_map(|config| Strategy::from_values(config)),
            has_volumes: configs
                .iter()
                .find_map(|config| config.topology.as_ref()?.updates.persistence.value.as_bool()),
            source,
            is_factor_known: assumptions.is_factor_known,
            is_awareness_known: assumptions.is_awareness_known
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
