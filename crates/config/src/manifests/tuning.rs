//! Reads a cluster's `Tuning` from its manifests.

use ringside_cluster::facts::tuning::{Tunable, Tuned, Tuning};
use ringside_engine::sim::Target;

use super::installation::Installation;
use super::workload::{Workload, has_frontend};
use crate::ConfigReport;
use crate::reported::{RETRIES_FLAG, RETRIES_WAIT_SINCE, TIMEOUT_FLAG, parse_tuned, read_tuning};

impl Installation {
    /// `report` is that of the ingesters.
    pub(super) fn tuning(&self, report: &ConfigReport) -> Tuning {
        let mut tuning = read_tuning(report);
        if let Some(service) = self.gossip_service() {
            tuning.set(Tunable::PublishNotReadyAddresses, Tuned::switch(service.publishes_unready));
        }
        tuning.set(Tunable::QueryTries, self.query_tries());
        if let Some(distributors) = self.running(Target::has_distributor).next() {
            tuning
                .set(Tunable::RemoteTimeout, self.tuned(distributors, Tunable::RemoteTimeout, TIMEOUT_FLAG));
        }
        tuning
    }

    fn query_tries(&self) -> Tuned {
        let Some(frontend) = self.running(has_frontend).next() else { return Tuned::To(1) };
        let version = frontend.loki.as_ref().and_then(|loki| loki.version);
        if version.is_some_and(|version| version < RETRIES_WAIT_SINCE) {
            return Tuned::To(1);
        }
        self.tuned(frontend, Tunable::QueryTries, RETRIES_FLAG)
    }

    fn tuned(&self, workload: &Workload, setting: Tunable, flag: &str) -> Tuned {
        let text = workload.flag(flag).or(self.config_at(setting.row().key).text());
        text.map_or(Tuned::Usual, |text| parse_tuned(setting, text))
    }
}
