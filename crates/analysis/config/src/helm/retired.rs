//! The charts that deployed Loki before the current one, as rows of defaults.

use ringside_cluster::facts::Mode;
use ringside_cluster::version::Version;

use super::versions::parse_loki_version;
use crate::syntax::yaml::Subtree;

#[derive(Debug, PartialEq, Eq)]
pub struct RetiredChart {
    pub name: &'static str,
    /// Earlier versions have other defaults, and may have no WAL.
    pub(crate) described_since: Version,
    pub(crate) last_version: Version,
    /// What the last version runs unless the values set an image.
    pub(crate) loki_version: (u32, u32),
    pub mode: Mode,
    /// What the keys for the ingesters' pods begin with.
    pub pods: &'static str,
    pub(crate) replicas: usize,
    pub(crate) grace_secs: usize,
    pub(crate) readiness_delay_secs: usize,
    /// `None` if it has no liveness probe for `/ready`.
    pub(crate) liveness_delay_secs: Option<usize>,
    /// Where the chart mounts its volume.
    pub(crate) data_path: &'static str,
    /// The value that takes any of Loki's settings.
    pub settings: &'static str,
    /// Sections of Loki's configuration, each with the value that fills it.
    pub(crate) sections: &'static [(&'static str, &'static str)],
    /// What the chart writes into Loki's configuration.
    pub(crate) defaults: &'static [(&'static str, &'static str)],
}

const JOINS_ITS_SERVICE: (&str, &str) = ("memberlist.join_members", "<release>-memberlist");

/// Up to version 2, the chart `loki` was the subchart of `loki-stack`.
pub(crate) const LOKI_2: RetiredChart = RetiredChart {
    name: "loki 2",
    described_since: Version::new(2, 8, 0),
    last_version: Version::new(2, 16, 0),
    loki_version: (2, 6),
    mode: Mode::SingleBinary,
    pods: "",
    replicas: 1,
    grace_secs: 4_800,
    readiness_delay_secs: 45,
    liveness_delay_secs: Some(45),
    data_path: "/data",
    settings: "config",
    sections: &[],
    defaults: &[
        ("ingester.lifecycler.ring.replication_factor", "1"),
        JOINS_ITS_SERVICE,
        ("ingester.chunk_idle_period", "3m"),
        ("ingester.wal.dir", "/data/loki/wal"),
        ("storage_config.filesystem.directory", "/data/loki/chunks"),
    ],
};

pub(crate) const STACK: RetiredChart = RetiredChart {
    name: "loki-stack",
    described_since: Version::new(2, 6, 0),
    last_version: Version::new(2, 10, 3),
    pods: "loki.",
    settings: "loki.config",
    ..LOKI_2
};

pub(crate) const DISTRIBUTED: RetiredChart = RetiredChart {
    name: "loki-distributed",
    described_since: Version::new(0, 43, 0),
    last_version: Version::new(0, 80, 6),
    loki_version: (2, 9),
    mode: Mode::Distributed,
    pods: "ingester.",
    replicas: 1,
    grace_secs: 300,
    readiness_delay_secs: 30,
    liveness_delay_secs: Some(300),
    data_path: "/var/loki",
    settings: "loki.structuredConfig",
    sections: &[("schema_config", "loki.schemaConfig"), ("storage_config", "loki.storageConfig")],
    defaults: &[
        ("ingester.lifecycler.ring.replication_factor", "1"),
        JOINS_ITS_SERVICE,
        ("ingester.lifecycler.ring.kvstore.store", "memberlist"),
        ("distributor.ring.kvstore.store", "memberlist"),
        ("ingester.wal.dir", "/var/loki/wal"),
        ("storage_config.filesystem.directory", "/var/loki/chunks"),
    ],
};

const SIMPLE_SCALABLE: RetiredChart = RetiredChart {
    name: "loki-simple-scalable",
    described_since: Version::new(1, 0, 0),
    last_version: Version::new(1, 8, 11),
    loki_version: (2, 6),
    mode: Mode::SimpleScalable,
    pods: "write.",
    replicas: 3,
    liveness_delay_secs: None,
    sections: &[
        ("common", "loki.commonConfig"),
        ("schema_config", "loki.schemaConfig"),
        ("storage_config", "loki.storage_config"),
    ],
    defaults: &[JOINS_ITS_SERVICE, ("common.path_prefix", "/var/loki")],
    ..DISTRIBUTED
};

/// Those with names of their own.
pub const RETIRED_CHARTS: [&RetiredChart; 3] = [&DISTRIBUTED, &STACK, &SIMPLE_SCALABLE];

impl RetiredChart {
    /// `None` if the values set an image without a plain version.
    pub(crate) fn find_loki_version(&self, values: Subtree<'_>) -> Option<(u32, u32)> {
        let mut tags =
            [self.pods, "loki."].into_iter().filter_map(|it| values.node_at(&format!("{it}image.tag")));
        match tags.find(|tag| tag.is_filled()) {
            Some(tag) => parse_loki_version(tag.literal()?),
            None => Some(self.loki_version),
        }
    }
}

pub(crate) fn find(name: &str, version: Option<Version>) -> Option<&'static RetiredChart> {
    if name == "loki" && version.is_some_and(|version| version < Version::new(3, 0, 0)) {
        return Some(&LOKI_2);
    }
    RETIRED_CHARTS.into_iter().find(|chart| chart.name == name)
}
