//! Reads a cluster's `Tuning` from values, Compose files and Loki's own configuration.

use ringside_cluster::facts::Reason;
use ringside_cluster::facts::tuning::{Tunable, Tuned, Tuning};
use ringside_cluster::version::Version;
use ringside_engine::sim::Target;

use super::lookup::{Deployer, Reader};
use crate::Topology;
use crate::effective::former_default;
use crate::reported::{RETRIES_FLAG, RETRIES_WAIT_SINCE, TIMEOUT_FLAG, TOKENS_FILE_KEY, parse_tuned};

/// From this chart version on, the default image is Loki 3.
const LOKI_3_SINCE: Version = Version::new(6, 0, 0);

/// Values without any querier are an excerpt.
fn lacks_frontend(topology: &Topology) -> bool {
    let has = |target| topology.pods.iter().any(|pods| pods.target == target);
    has(Target::Querier) && ![Target::All, Target::Read, Target::QueryFrontend].into_iter().any(has)
}

impl Reader<'_> {
    pub(super) fn tuning(self, topology: Option<&Topology>) -> Tuning {
        // No configuration has this key, so what hides it hides them all.
        let hidden_by = self.setting_entry("none.none").err();
        let mut tuning = Tuning::from_fn(&|setting| match self.tuned(setting) {
            Ok(value) => value,
            Err(reason) if Some(&reason) == hidden_by.as_ref() => Tuned::Usual,
            Err(_) => Tuned::Unread,
        });
        tuning.are_others_unread = matches!(hidden_by, Some(Reason::Key(_)));
        if topology.is_some_and(lacks_frontend) {
            tuning.set(Tunable::QueryTries, Tuned::To(1));
        }
        tuning
    }

    fn tuned(self, setting: Tunable) -> Result<Tuned, Reason> {
        let key = setting.row().key;
        let text = match setting {
            Tunable::PublishNotReadyAddresses if self.deployer == Deployer::Other => None,
            Tunable::PublishNotReadyAddresses => return Ok(Tuned::switch(self.switch(key, false)?.value)),
            Tunable::PersistTokens if self.has_tokens_file()? => return Ok(Tuned::switch(true)),
            Tunable::QueryTries if self.retries_at_once() => return Ok(Tuned::To(1)),
            Tunable::QueryTries if self.has_flag(RETRIES_FLAG) => return Ok(Tuned::Unread),
            Tunable::RemoteTimeout if self.has_flag(TIMEOUT_FLAG) => return Ok(Tuned::Unread),
            Tunable::ExactHeartbeatPeriod => {
                self.setting(key)?.or(self.setting("common.ring.heartbeat_period")?)
            }
            Tunable::ExactHeartbeatTimeout => {
                self.setting(key)?.or(self.setting("common.ring.heartbeat_timeout")?)
            }
            _ => self.setting(key)?,
        };

        let text = text.as_ref().map(|text| &*text.value).or(former_default(self.file, key));
        Ok(match (text, setting) {
            (Some(text), _) => parse_tuned(setting, text),
            (None, Tunable::PublishNotReadyAddresses | Tunable::PersistTokens) => Tuned::Usual,
            // The values may have removed the chart's default.
            (None, _) => Tuned::To(setting.default_number()),
        })
    }

    fn has_tokens_file(self) -> Result<bool, Reason> {
        Ok(self.setting(TOKENS_FILE_KEY)?.is_some_and(|path| !path.value.is_empty()))
    }

    fn retries_at_once(self) -> bool {
        match self.file.loki_version {
            Some(version) => version < RETRIES_WAIT_SINCE,
            None => self.file.retired_chart.is_some() || self.file.chart_version < LOKI_3_SINCE,
        }
    }

    /// It may apply to only some of the pods.
    fn has_flag(self, name: &str) -> bool {
        let file = self.file;
        file.flags.contains(name) || file.startup.flags.contains_key(name)
    }
}
