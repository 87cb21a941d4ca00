//! Reads when Kubernetes first asks an ingester whether it is Ready, and when it gives up on one.

use ringside_cluster::facts::{Mode, Reason, probe_limit_secs};
use ringside_cluster::version::Version;

use super::lookup::{Deployer, Entry, Located, Read, Reader};
use crate::pod_spec::asks_ready;

/// Before this chart version, the first readiness probe comes after 30 s, and from it on after 15 s.
const EARLIER_PROBE_SINCE: Version = Version::new(6, 45, 0);
/// From this chart version on, the default liveness probe has a path that answers while Loki starts.
const LIVENESS_PROBE_SINCE: Version = Version::new(18, 0, 0);

impl Reader<'_> {
    pub(super) fn readiness_delay_secs(self) -> Read<usize> {
        let default = match self.deployer {
            Deployer::Other => return Err(Reason::NotInFiles),
            Deployer::Retired(chart, _) => chart.readiness_delay_secs,
            Deployer::Chart(version) if version < EARLIER_PROBE_SINCE => 30,
            Deployer::Chart(_) => 15,
        };
        let (key, has_defaults) = self.probe_key("readinessProbe");
        self.probe_number(&key, "initialDelaySeconds", if has_defaults { default } else { 0 })
    }

    /// Only a probe of `/ready` fails while a pod starts.
    pub(super) fn liveness_limit_secs(self) -> Read<usize> {
        let default_delay = match self.deployer {
            Deployer::Other => return Err(Reason::NotInFiles),
            Deployer::Retired(chart, _) => chart.liveness_delay_secs,
            Deployer::Chart(_) => None,
        };
        // A liveness probe only begins once the startup probe has passed.
        for name in ["startupProbe", "livenessProbe"] {
            let (key, has_defaults) = self.probe_key(name);
            let has_defaults = has_defaults && name == "livenessProbe";
            let delay = if has_defaults { default_delay } else { None };
            let path =
                self.text(&format!("{key}.httpGet.path"), if delay.is_some() { "/ready" } else { "" })?;
            let command = self
                .file
                .chart_values
                .into_iter()
                .flat_map(|root| self.file.tree.texts_at(root, &format!("{key}.exec.command")));
            if !asks_ready(path.value, command) {
                continue;
            }

            let is_patient = has_defaults && self.is_chart_since(LIVENESS_PROBE_SINCE);
            let (period, failures) = if is_patient { (30, 10) } else { (10, 3) };
            let delay = self.probe_number(&key, "initialDelaySeconds", delay.unwrap_or(0))?;
            let period = self.probe_number(&key, "periodSeconds", period)?;
            let failures = self.probe_number(&key, "failureThreshold", failures)?;
            return Ok(delay.with(probe_limit_secs(delay.value, period.value, failures.value)));
        }
        Ok(Located::default(0))
    }

    /// The key of the probe that the ingesters get, and whether it is merged with the chart's default.
    fn probe_key(self, probe: &str) -> (String, bool) {
        let mut own_keys = Vec::new();
        if self.has_shared_template() || self.mode == Mode::Distributed {
            own_keys.push(self.pod_key(probe));
        }
        if self.has_shared_template() {
            own_keys.push(format!("defaults.{probe}"));
        }

        match (own_keys.into_iter().find(|key| self.is_set(key)), self.deployer) {
            (Some(key), _) => (key, false),
            (None, Deployer::Retired(chart, _)) if chart.mode == Mode::SingleBinary => {
                (self.pod_key(probe), true)
            }
            (None, _) => (format!("loki.{probe}"), true),
        }
    }

    fn probe_number(self, probe_key: &str, name: &str, default: usize) -> Read<usize> {
        let key = format!("{probe_key}.{name}");
        match self.entry(&key)? {
            Entry::Removed(line) => Ok(Located { value: 0, line: Some(line) }),
            _ => self.count(&key, default),
        }
    }
}
