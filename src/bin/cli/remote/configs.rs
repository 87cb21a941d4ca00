//! The configurations that processes run. Flags make them differ, even if all have the same file.

use std::collections::BTreeSet;

use ringside::doctor::config::{ConfigReport, ConfigValue, examine, find_scalar, mask_config};
use ringside::internal::uses_ingester_ring;

use super::Secrets;

const FACTOR_KEY: &str = "ingester.lifecycler.ring.replication_factor";

/// Of the processes that agree in these settings and in their findings, one stands for all.
const COMPARED_KEYS: [&str; 9] = [
    "target",
    FACTOR_KEY,
    "ingester.lifecycler.heartbeat_period",
    "ingester.lifecycler.ring.heartbeat_timeout",
    "ingester.lifecycler.ring.kvstore.prefix",
    "ingester.lifecycler.ring.kvstore.store",
    "ingester.lifecycler.ring.zone_awareness_enabled",
    "memberlist.cluster_label",
    "memberlist.tls_enabled",
];

pub(super) struct RunningConfig {
    pub(super) process: String,
    text: String,
    report: ConfigReport,
}

impl RunningConfig {
    /// `None` for a login page, or the configuration of another product.
    pub(super) fn parse(process: String, text: String) -> Option<Self> {
        find_scalar(&text, FACTOR_KEY)?;
        Some(Self { process, report: examine(&text).ok()?, text })
    }

    fn text_of(&self, key: &str) -> Option<&str> {
        match &self.report.get(key)?.value {
            ConfigValue::Text(text) => Some(text),
            _ => None,
        }
    }

    pub(super) fn uses_ring(&self) -> bool {
        self.text_of("target").is_none_or(uses_ingester_ring)
    }
}

/// The name and the masked text of each kind of configuration, whatever the order of the processes is.
pub(super) fn to_files(mut configs: Vec<RunningConfig>, secrets: &mut Secrets) -> Vec<(String, String)> {
    configs.sort_by(|a, b| a.process.cmp(&b.process));
    let mut kinds = BTreeSet::new();
    let mut files = Vec::new();
    for config in &configs {
        let values = COMPARED_KEYS.map(|key| config.report.get(key).map(|setting| setting.value.to_string()));
        let rules: Vec<_> = config.report.findings.iter().map(|finding| finding.rule).collect();
        if kinds.insert((values, rules)) {
            let own_ip = config.text_of("ingester.lifecycler.address").unwrap_or_default();
            let text = mask_config(&config.text, own_ip, &mut |key, value| secrets.add(key, value));
            files.extend(text.map(|text| (format!("{}/config", config.process), text)));
        }
    }
    files.into_iter().map(|(name, text)| (name, secrets.mask(&text))).collect()
}
