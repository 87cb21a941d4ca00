//! Describes a running cluster from its files and its configurations.

use ringside_cluster::facts::{ClusterFacts, Durability, Fact};
use ringside_config::target::RingUser;
use ringside_config::{ConfigFlavour, ConfigReport, ConfigValue, KafkaUse, ValueOrigin, build_scenario};
use ringside_engine::dskit::ring::RingConfig;
use ringside_engine::sim::{GoDuration, MemberlistOptions, Options};

use super::cluster::{RealCluster, Tuning, known_if};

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
        let mut tuning = config.map_or(Tuning::Defaults, |config| read_tuning(config, ring));

        let mut cluster = facts
            .cloned()
            .unwrap_or(ClusterFacts { durability: Durability::unknown(), ..ClusterFacts::BLANK });
        if let (Some(config), Tuning::Config(options)) = (config, &tuning)
            && config.may_run(RingUser::Ingester)
        {
            // What an ingester runs with counts more than its values.
            if config.is_of_dump() || facts.is_none() {
                cluster.durability.flush_on_shutdown = Fact::ABSENT;
                cluster.update_from(options);
            }
            if is_set(config, "ingester.lifecycler.unregister_on_shutdown") {
                cluster.unregisters = Fact::Stated(options.lifecycler.unregister_on_shutdown, None);
            }
        }

        // With zones, the Helm chart passes zone awareness as a flag, so a file without it proves nothing.
        let sets_awareness =
            |config: &&ConfigReport| is_set(config, "ingester.lifecycler.ring.zone_awareness_enabled");
        let is_awareness_known = known.zone_awareness
            && (ring.zone_awareness_enabled || configs.is_empty() || configs.iter().any(sets_awareness));
        cluster.zone_awareness = known_if(is_awareness_known, ring.zone_awareness_enabled);
        cluster.replication_factor = known_if(known.replication_factor, ring.replication_factor);
        cluster.heartbeat_timeout_secs = Fact::Stated(ring.heartbeat_timeout.as_secs() as usize, None);
        if tuning == Tuning::Rejected || ring.heartbeat_timeout.as_secs() > u32::MAX.into() {
            tuning = Tuning::Rejected;
            cluster.heartbeat_timeout_secs = Fact::ABSENT;
            cluster.heartbeat_period_secs = ClusterFacts::BLANK.heartbeat_period_secs;
        }

        let restart_lines = cluster.durability.judge_restart();
        Some(Self { ingesters: Vec::new(), facts: cluster, tuning, restart_lines })
    }
}

fn is_set(config: &ConfigReport, key: &str) -> bool {
    config.get(key).is_some_and(|setting| {
        setting.origin != ValueOrigin::Default && setting.value != ConfigValue::Unknown
    })
}

/// Copies the settings that matter to a cluster whose pods have already found each other.
fn read_tuning(config: &ConfigReport, ring: &RingConfig) -> Tuning {
    let Ok(configured) = build_scenario(config).map(|built| built.scenario.options) else {
        return Tuning::Rejected;
    };
    let defaults = Options::default();
    let mut options = Options {
        store: configured.store,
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
    };
    options.lifecycler.heartbeat_timeout = GoDuration(ring.heartbeat_timeout);
    if options.check().is_ok() { Tuning::Config(Box::new(options)) } else { Tuning::Rejected }
}
