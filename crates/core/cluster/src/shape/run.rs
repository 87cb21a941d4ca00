//! A cluster's settings in a run.

use std::time::Duration;

use ringside_engine::sim::{
    ChunkStorage, GoDuration, IndexIntervals, Omission, Options, PodGroup, RunSettings, Supervisor, Surges,
    UpdateOrder,
};

use super::{ClusterShape, Strategy};
use crate::facts::tuning::{Tunable, Tuned, Tuning};
use crate::facts::{Chart, MAX_GRACE_SECS, Machines, Mode, Recovery, Storage};

impl ClusterShape {
    /// Gives a run the settings of this cluster. `options` has the run's pods.
    pub fn configure(self, options: &mut Options) -> RunSettings {
        self.tuning.or(&self.usual_tuning()).apply(options);

        // The tuning has given them their fractions of a second.
        let set = |time: &mut GoDuration, secs| {
            if time.0.as_secs() != secs {
                *time = GoDuration::secs(secs);
            }
        };
        options.replication_factor = self.replication_factor;
        options.zone_awareness_enabled = self.is_zone_aware;
        options.store = self.ring_store;
        set(&mut options.lifecycler.heartbeat_timeout, self.heartbeat_timeout_secs);
        set(&mut options.lifecycler.heartbeat_period, self.heartbeat_period_secs);
        options.lifecycler.unregister_on_shutdown = self.unregisters();
        options.ingester.wal = self.has_wal;
        options.ingester.wal_replay = GoDuration::secs(self.replay_secs);
        options.ingester.flush_on_shutdown = self.flushes_on_shutdown;
        options.ingester.flush_duration = GoDuration::secs(self.flush_secs);
        options.ingester.flush_after.0 = options.ingester.flush_after.0.max(self.shortest_chunk_time());
        options.deployment.termination_grace_period = GoDuration::secs(self.grace_secs());
        options.deployment.readiness_initial_delay = GoDuration::secs(self.readiness_delay_secs);

        let is_lone = |surge| self.lone_pods().any(|kind| kind.surge == surge);
        RunSettings {
            volumes: self.keeps_disks(),
            chunks: if self.storage() == Storage::ObjectStore {
                ChunkStorage::ObjectStore
            } else {
                ChunkStorage::Filesystem
            },
            unready_pods_get_requests: self.lists_unready_pods,
            folders: Some(self.folders),
            deletes_claims: self.claim_deletion.is_some_and(|deletion| deletion.when_scaled),
            pinned: self.is_pinned,
            one_machine: self.machines() == Machines::One,
            skips_empty_wal: true,
            stored_logs: self.storage() != Storage::ObjectStore && !self.needs_shared_disk(),
            liveness_limit: (self.liveness_limit_secs > 0)
                .then(|| GoDuration::secs(self.liveness_limit_secs.min(MAX_GRACE_SECS))),
            supervisor: Some(self.supervisor()),
            update: self.update_order(),
            index: self.index_intervals(),
            lone_distributor: is_lone(Tunable::DistributorSurge),
            lone_querier: is_lone(Tunable::QuerierSurge),
            lone_frontend: is_lone(Tunable::FrontendSurge),
            lone_query_pod: self.unsimulated_lone_pods().next().is_some(),
            surges: Surges {
                distributor: self.tuning.is_on(Tunable::DistributorSurge),
                querier: self.tuning.is_on(Tunable::QuerierSurge),
                frontend: self.tuning.is_on(Tunable::FrontendSurge),
            },
            gateways_lack_budget: self.simulated_gateways() > 1 && !self.has_gateway_budget(),
            recreates_gateways: self.recreates_gateways(),
            omission: self.has_unread_values.then_some(Omission::UnreadValues),
            ..RunSettings::default()
        }
    }

    /// The options of a run with these pods.
    pub fn options(self, groups: Vec<PodGroup>) -> Options {
        let mut options = Options { groups, ..Options::default() };
        self.configure(&mut options);
        options
    }

    /// The defaults that depend on how Loki is installed.
    pub(super) fn usual_tuning(self) -> Tuning {
        let is_on_kubernetes = self.platform.is_kubernetes();
        let is_community = is_on_kubernetes && self.chart == Some(Chart::Community);
        // A chart's memberlist Service lists no pod before it is Ready. That matters most to single binaries, because
        // in the other modes some pod nearly always is.
        let hides_unready_peers =
            is_on_kubernetes && (self.chart.is_some() || self.mode() == Mode::SingleBinary);

        let mut usual = Tuning::USUAL;
        usual.set(
            Tunable::RejoinInterval,
            Tuned::time(Duration::from_secs(if is_community { 90 } else { 0 })),
        );
        usual.set(Tunable::AbortIfClusterJoinFails, Tuned::switch(is_community));
        usual.set(Tunable::PublishNotReadyAddresses, Tuned::switch(!hides_unready_peers));
        usual.set(Tunable::GatewayBudget, self.usual_gateway_budget());
        // Unlike in Loki, so that a stream has the same ingesters before and after an event.
        usual.set(Tunable::PersistTokens, Tuned::switch(true));
        usual
    }

    /// What a run has for this setting.
    pub fn tuned(self, setting: Tunable) -> u32 {
        self.tuning.or(&self.usual_tuning()).number(setting)
    }

    pub fn index_intervals(self) -> IndexIntervals {
        let resync_interval = GoDuration::millis(self.tuning.number(Tunable::ResyncInterval).into());
        IndexIntervals { resync_interval, ..IndexIntervals::default() }
    }

    fn update_order(self) -> Option<UpdateOrder> {
        match self.strategy {
            _ if self.is_replaced_at_once() => Some(UpdateOrder::AtOnce {}),
            Strategy::Rolling => None,
            Strategy::ZoneAfterZone { percent } => {
                Some(UpdateOrder::Operator { percent: percent.min(100) as u8 })
            }
        }
    }

    const fn supervisor(self) -> Supervisor {
        match self.recovery {
            Recovery::InPlace if self.platform.is_kubernetes() => Supervisor::StatefulSet,
            Recovery::InPlace => Supervisor::Always,
            Recovery::Deployment => Supervisor::Deployment,
            Recovery::RollingDeployment => Supervisor::RollingDeployment,
            Recovery::AfterCrash => Supervisor::OnFailure,
            Recovery::ByHand => Supervisor::Never,
        }
    }

    /// For how long the chunk of a busy stream, or else that of a quiet one, stays in memory.
    fn shortest_chunk_time(self) -> Duration {
        Duration::from_secs(self.max_chunk_age_secs.min(self.chunk_idle_secs))
    }
}
