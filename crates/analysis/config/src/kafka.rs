//! Whether a cluster's configurations send requests through Kafka.

use super::{ConfigReport, ConfigValue};

/// Which requests use Kafka, and which use the ring of the ingesters. During a migration, pushes use both.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KafkaUse {
    pub do_pushes_use_kafka: bool,
    pub do_pushes_use_ring: bool,
    pub do_queries_use_partitions: bool,
}

impl KafkaUse {
    /// `None` if no config sets any of the keys, because it may be a fragment, or that of another component.
    pub fn from_configs(configs: &[&ConfigReport]) -> Option<Self> {
        let explicit_value = |key: &str| {
            configs.iter().find_map(|config| config.get(key).filter(|it| it.is_explicit())?.value.as_bool())
        };
        let keys = [
            "distributor.kafka_writes_enabled",
            "distributor.ingester_writes_enabled",
            "querier.query_partition_ingesters",
        ];
        // A flag or a template may set a key to a value that no config shows.
        let is_known = |key: &&str| {
            configs.iter().filter_map(|config| config.value(key)).any(|value| *value != ConfigValue::Unknown)
        };
        let [kafka, ring, partitions] = keys.map(explicit_value);
        (kafka.or(ring).or(partitions).is_some() && keys.iter().all(is_known)).then(|| Self {
            do_pushes_use_kafka: kafka.unwrap_or(false),
            do_pushes_use_ring: ring.unwrap_or(true),
            do_queries_use_partitions: partitions.unwrap_or(false),
        })
    }
}
