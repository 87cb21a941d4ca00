//! Describes a running cluster from its files and its configurations.

use ringside_cluster::facts::tuning::{Tunable, Tuned};
use ringside_cluster::facts::{ClusterFacts, Durability, Fact};
use ringside_cluster::shape::ClusterShape;

use ringside_config::target::RingUser;
use ringside_config::{ConfigFlavour, ConfigReport, ConfigValue, KafkaUse, ValueOrigin};
use ringside_engine::dskit::ring::RingConfig;
use ringside_engine::sim::PodGroup;

use super::cluster::{RealCluster, SettingsSource, known_if};

/// Which settings of a ring were read somewhere. The others are defaults.
#[derive(Debug, Clone, Copy, Default)]
pub struct KnownSettings {
    pub replication_factor: bool,
    pub zone_awareness: bool,
}

impl RealCluster {
    /// A cluster that still lacks its ring. `None` if requests go through Kafka, because the ingesters' ring doesn't
    /// decide what fails then.
    pub fn configured(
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

        let mut cluster = facts
            .cloned()
            .unwrap_or(ClusterFacts { durability: Durability::unknown(), ..ClusterFacts::BLANK });
        if let Some(config) = config {
            take_settings(&mut cluster, config, facts.is_some());
        }

        // With zones, the Helm chart passes zone awareness as a flag, so a file without it proves nothing.
        let sets_awareness =
            |config: &&ConfigReport| is_set(config, "ingester.lifecycler.ring.zone_awareness_enabled");
        let is_awareness_known = known.zone_awareness
            && (ring.zone_awareness_enabled || configs.is_empty() || configs.iter().any(sets_awareness));
        cluster.zone_awareness = known_if(is_awareness_known, ring.zone_awareness_enabled);
        cluster.replication_factor = known_if(known.replication_factor, ring.replication_factor);
        cluster.heartbeat_timeout_secs = Fact::Stated(ring.heartbeat_timeout.as_secs() as usize, None);
        cluster.tuning.set(Tunable::ExactHeartbeatTimeout, Tuned::time(ring.heartbeat_timeout));

        let mut source = if config.is_some() { SettingsSource::Config } else { SettingsSource::Defaults };
        let options = ClusterShape::settle(&cluster).options(vec![PodGroup::default()]);
        if options.check().is_err() || ring.heartbeat_timeout.as_secs() > u32::MAX.into() {
            source = SettingsSource::Rejected;
            cluster.heartbeat_timeout_secs = Fact::ABSENT;
            cluster.heartbeat_period_secs = ClusterFacts::BLANK.heartbeat_period_secs;
        }

        Some(Self { ingesters: Vec::new(), facts: cluster, source })
    }
}

fn is_set(config: &ConfigReport, key: &str) -> bool {
    config.get(key).is_some_and(|setting| {
        setting.origin != ValueOrigin::Default && setting.value != ConfigValue::Unknown
    })
}

fn take_if_known<T: Clone + PartialEq>(fact: &mut Fact<T>, running: &Fact<T>) {
    if let Some(value) = running.known() {
        fact.update(value);
    }
}

fn take_settings(cluster: &mut ClusterFacts, config: &ConfigReport, has_files: bool) {
    const UNREGISTER_KEY: &str = "ingester.lifecycler.unregister_on_shutdown";

    let running = config.to_facts();
    cluster.tuning = cluster.tuning.or(&running.tuning);
    if !config.may_run(RingUser::Ingester) {
        return;
    }
    // What an ingester runs with counts more than its values. Its report lacks what other pods decide.
    if config.is_of_dump() || !has_files {
        let of_files = std::mem::replace(&mut cluster.tuning, running.tuning);
        for setting in [
            Tunable::PublishNotReadyAddresses,
            Tunable::QueryTries,
            Tunable::RemoteTimeout,
            Tunable::ResyncInterval,
        ] {
            cluster.tuning.set(setting, of_files.get(setting));
        }
        cluster.durability.flush_on_shutdown = running.durability.flush_on_shutdown;
        take_if_known(&mut cluster.durability.has_wal, &running.durability.has_wal);
        take_if_known(&mut cluster.ring_store, &running.ring_store);
        take_if_known(&mut cluster.heartbeat_period_secs, &running.heartbeat_period_secs);
    }
    if is_set(config, UNREGISTER_KEY) {
        cluster.unregisters =
            Fact::Stated(config.value(UNREGISTER_KEY) != Some(&ConfigValue::Bool(false)), None);
    }
}
