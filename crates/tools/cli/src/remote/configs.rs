//! The configurations that processes run. Flags make them differ, even if all have the same file.

use std::collections::BTreeSet;

use axum::http::StatusCode;
use ringside_cluster::access::served_configs::{IngesterId, UnreadConfig};
use ringside_config::target::uses_ingester_ring;
use ringside_config::{ConfigFlavour, ConfigReport, ConfigValue, examine, find_scalar, mask_config};

use super::{Failure, Response, Secrets, group_by_reason};
use crate::terminal::check_list::{CheckLine, CheckStatus};

pub(crate) const CONFIG_LABEL: &str = "Configuration";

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

/// Why a process's `/config` or `/metrics` gave nothing to use.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NoText {
    /// Asking again wouldn't help: a proxy only exposes some endpoints, or the process is Mimir's or Tempo's.
    #[error("not offered ({0})")]
    NotOffered(String),
    /// What is missing may show a problem.
    #[error("{0}")]
    Failed(String),
}

impl NoText {
    pub(crate) fn unparsable() -> Self {
        Self::Failed("the response isn’t Loki’s configuration".to_owned())
    }

    /// `None` unless the lack keeps the cluster from counting as healthy.
    pub(crate) fn to_file(&self, process: &str, secrets: &Secrets) -> Option<(String, String)> {
        match self {
            Self::NotOffered(_) => None,
            Self::Failed(reason) => {
                Some(UnreadConfig { process: process.to_owned(), reason: secrets.mask(reason) }.to_file())
            }
        }
    }
}

/// The body of a successful response.
pub(crate) fn response_text(result: Result<Response, Failure>) -> Result<String, NoText> {
    use StatusCode as S;

    let status = match result {
        Ok(response) if response.status.is_success() => return Ok(response.text().into_owned()),
        Ok(Response { status, .. }) | Err(Failure::Redirect { status, .. }) => status,
        Err(Failure::Forbidden { .. }) => S::FORBIDDEN,
        Err(failure) => return Err(NoText::Failed(failure.to_string())),
    };
    let refusals = [S::UNAUTHORIZED, S::FORBIDDEN, S::NOT_FOUND, S::METHOD_NOT_ALLOWED];
    if refusals.contains(&status) || status.is_redirection() {
        Err(NoText::NotOffered(status.to_string()))
    } else {
        Err(NoText::Failed(format!("it answered {status}")))
    }
}

pub(super) struct RunningConfig {
    pub(super) process: String,
    text: String,
    report: ConfigReport,
}

impl RunningConfig {
    fn parse(process: &str, text: String) -> Result<Self, NoText> {
        let report = examine(&text).map_err(|_| NoText::unparsable())?;
        match (find_scalar(&text, FACTOR_KEY), report.flavour) {
            (Some(_), _) => Ok(Self { process: process.to_owned(), text, report }),
            (None, ConfigFlavour::Sibling(_)) => Err(NoText::NotOffered("it isn’t Loki".to_owned())),
            (None, _) => Err(NoText::unparsable()),
        }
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

/// The responses of all processes to `/config`.
#[derive(Default)]
pub(super) struct RunningConfigs {
    pub(super) read: Vec<RunningConfig>,
    /// By the name of the process.
    missing: Vec<(String, NoText)>,
}

impl RunningConfigs {
    pub(super) fn parse(results: impl Iterator<Item = (String, Result<Response, Failure>)>) -> Self {
        let mut configs = Self::default();
        for (process, result) in results {
            match response_text(result).and_then(|text| RunningConfig::parse(&process, text)) {
                Ok(config) => configs.read.push(config),
                Err(reason) => configs.missing.push((process, reason)),
            }
        }
        configs
    }

    /// `None` if no process was asked.
    pub(super) fn check_line(&self) -> Option<CheckLine> {
        let has_failure = self.missing.iter().any(|(_, reason)| matches!(reason, NoText::Failed(_)));
        let status = match (self.read.len(), self.missing.len()) {
            (0, 0) => return None,
            (_, 0) => CheckStatus::Passed,
            (0, _) if has_failure => CheckStatus::Failed,
            (0, _) => CheckStatus::Skipped,
            _ => CheckStatus::Warning,
        };
        let asked_count = self.read.len() + self.missing.len();
        let reasons =
            group_by_reason(self.missing.iter().map(|(name, reason)| (&**name, reason.to_string())));
        let text = format!("read from {} of {asked_count} asked{reasons}", self.read.len());
        Some(CheckLine::new(status, CONFIG_LABEL, text))
    }

    /// The name and the masked text of each kind of configuration, whatever the order of the processes is, and a
    /// file for each ID and each failure.
    pub(super) fn into_files(mut self, secrets: &mut Secrets) -> Vec<(String, String)> {
        self.read.sort_by(|a, b| a.process.cmp(&b.process));
        let mut kinds = BTreeSet::new();
        let mut files = Vec::new();
        for config in &self.read {
            if let Some(id) = find_scalar(&config.text, "ingester.lifecycler.id") {
                files.push(IngesterId { process: config.process.clone(), id }.to_file());
            }
            let values =
                COMPARED_KEYS.map(|key| config.report.get(key).map(|setting| setting.value.to_string()));
            let rules: Vec<_> = config.report.findings.iter().map(|finding| finding.rule).collect();
            if !kinds.insert((values, rules)) {
                continue;
            }
            let own_ip = config.text_of("ingester.lifecycler.address").unwrap_or_default();
            match mask_config(&config.text, own_ip, &mut |key, value| secrets.add(key, value)) {
                Some(text) => files.push((format!("{}/config", config.process), text)),
                None => self.missing.push((config.process.clone(), NoText::unparsable())),
            }
        }
        let failures = self.missing.iter().filter_map(|(process, reason)| reason.to_file(process, secrets));
        files.into_iter().map(|(name, text)| (name, secrets.mask(&text))).chain(failures).collect()
    }
}
