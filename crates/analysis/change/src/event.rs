//! What can happen to a cluster, each as a script for the driver.

use std::time::Duration;

use ringside_cluster::facts::{DisruptionBudget, Machines, Minio, Storage};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::{
    Command, EVICTION_TIME, GATEWAY_REPLACEMENT_TIME, ObjectStoreFault, RESTART_DELAY, Supervisor,
};

use super::cluster::Cluster;
use super::driver::ChangeScript;
use super::stage::{Stage, StageEnd};
use super::upgrade::Upgrade;

/// Long enough for timeouts and probes to show what a fault, or its repair, does.
const SETTLING_TIME: Duration = Duration::from_secs(20);
/// For how long a pod stays on a node that Kubernetes knows to be lost. Nothing changes in that time.
const POD_TOLERATION: Duration = Duration::from_secs(300);
/// No run waits for a longer heartbeat timeout.
const MAX_TIMEOUT: Duration = Duration::from_secs(3_600);

pub const ROW_COUNT: usize = 9;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Event {
    Upgrade,
    /// Every pod is evicted, as fast as its disruption budget allows.
    Drain,
    /// The processes die, and are left to their restart policy.
    Crash {
        pods: usize,
    },
    /// A new pod starts elsewhere, with an empty disk.
    NodeLoss,
    NodeOutage,
    ZoneOutage,
    FullDisk,
    Hang {
        secs: u64,
    },
    ObjectStoreOutage,
    /// The node of a gateway pod is lost. It runs nothing else of Loki's.
    GatewayLoss,
    /// Consul or etcd is down.
    RingStoreOutage {
        secs: u64,
    },
    /// These zones stay down, and so do further pods of the others.
    Death {
        zones: usize,
        pods: usize,
    },
    /// A pod is stopped with notice, as on a spot node, and starts again after this time.
    Reclaim {
        secs: u64,
    },
    /// The number of ingesters changes in one step.
    Scale {
        to: usize,
    },
    /// One ingester can't reach any other pod.
    Cut {
        secs: u64,
    },
    /// No pod gets through to the memberlist port of another.
    BlockedGossip {
        secs: u64,
    },
}

impl Event {
    /// The rows of the table of what a cluster survives.
    pub fn of_table(shape: ClusterShape) -> [Self; ROW_COUNT] {
        let worse_loss = if shape.ingesters == 1 {
            Self::NodeOutage
        } else if shape.is_zone_aware {
            Self::ZoneOutage
        } else {
            Self::Crash { pods: 2 }
        };
        [
            Self::Upgrade,
            Self::Crash { pods: 1 },
            Self::NodeLoss,
            worse_loss,
            Self::FullDisk,
            Self::Hang { secs: 120 },
            Self::ObjectStoreOutage,
            Self::Drain,
            Self::GatewayLoss,
        ]
    }

    /// Whether the table has a row of this kind.
    pub(crate) const fn is_of_table(self) -> bool {
        !matches!(
            self,
            Self::RingStoreOutage { .. }
                | Self::Death { .. }
                | Self::Reclaim { .. }
                | Self::Scale { .. }
                | Self::Cut { .. }
                | Self::BlockedGossip { .. }
        )
    }

    pub fn is_possible(self, shape: ClusterShape) -> bool {
        match self {
            Self::ObjectStoreOutage => shape.storage() == Storage::ObjectStore,
            Self::ZoneOutage => shape.is_zone_aware,
            Self::Drain => shape.platform.is_kubernetes() && shape.budget() != DisruptionBudget::Blocks,
            Self::GatewayLoss => shape.simulated_gateways() > 0 && shape.machines() != Machines::One,
            _ => true,
        }
    }

    /// The time from the fault to its repair.
    pub fn duration(self) -> Option<Duration> {
        let secs = match self {
            Self::Upgrade | Self::Drain | Self::Death { .. } | Self::Scale { .. } => return None,
            Self::Crash { .. } => RESTART_DELAY.as_secs(),
            Self::NodeLoss => 180,
            Self::GatewayLoss => GATEWAY_REPLACEMENT_TIME.as_secs(),
            Self::NodeOutage => 3_600,
            Self::ZoneOutage | Self::FullDisk | Self::ObjectStoreOutage => 600,
            Self::Hang { secs }
            | Self::RingStoreOutage { secs }
            | Self::Reclaim { secs }
            | Self::Cut { secs }
            | Self::BlockedGossip { secs } => secs.max(1),
        };
        Some(Duration::from_secs(secs))
    }

    /// The time after which the fault shows, and isn't repaired yet. Pictures of the event stop there.
    pub fn onset(self, shape: ClusterShape) -> Duration {
        const MAX_ONSET: Duration = Duration::from_secs(90);
        match self {
            Self::Upgrade | Self::Drain if shape.flushes_on_shutdown => Duration::from_secs(26),
            Self::Upgrade | Self::Drain => Duration::from_secs(5),
            Self::Crash { .. } => Duration::from_secs(8),
            _ => self.duration().map_or(MAX_ONSET, |duration| MAX_ONSET.min(duration / 2)),
        }
    }

    pub(crate) const fn takes_node(self) -> bool {
        matches!(self, Self::NodeLoss | Self::NodeOutage | Self::ZoneOutage)
    }

    /// A lost node may or may not hold MinIO.
    pub fn may_lose_minio(self, shape: ClusterShape) -> bool {
        match shape.minio {
            Minio::Off => false,
            Minio::OnClaims => self == Self::NodeLoss,
            Minio::Ephemeral => self == Self::NodeLoss || shape.platform.is_kubernetes() && self.takes_node(),
        }
    }

    /// What it does to one pod. An experiment's plot adds what concerns the whole cluster.
    pub(crate) fn faults(self, pod: String) -> Vec<Command> {
        let fault = match self {
            Self::Upgrade | Self::Scale { .. } | Self::Cut { .. } | Self::BlockedGossip { .. } => {
                return Vec::new();
            }
            Self::Reclaim { .. } => Command::Terminate { pod },
            Self::Drain => Command::Cordon { pod },
            Self::Crash { .. } | Self::Death { .. } => Command::Kill { pod, dark: false },
            Self::NodeOutage | Self::ZoneOutage => Command::Kill { pod, dark: true },
            Self::NodeLoss => {
                return vec![Command::Kill { pod: pod.clone(), dark: true }, Command::LoseDisk { pod }];
            }
            Self::FullDisk => Command::Disk { pod, full: true },
            Self::GatewayLoss => Command::Gateway { index: 0, lost: true },
            Self::Hang { .. } => Command::Pause { pod },
            Self::ObjectStoreOutage => Command::ObjectStore { fails: ObjectStoreFault::Everything },
            Self::RingStoreOutage { .. } => Command::Store { down: true },
        };
        vec![fault]
    }

    pub(crate) fn repair(self, pod: String) -> Option<Command> {
        Some(match self {
            Self::Upgrade
            | Self::Drain
            | Self::GatewayLoss
            | Self::Scale { .. }
            | Self::Cut { .. }
            | Self::BlockedGossip { .. } => return None,
            Self::Crash { .. } | Self::Death { .. } | Self::NodeOutage | Self::ZoneOutage => {
                Command::Recover { pod }
            }
            Self::NodeLoss | Self::Reclaim { .. } => Command::Start { pod, rename: None, address: None },
            Self::FullDisk => Command::Disk { pod, full: false },
            Self::Hang { .. } => Command::Resume { pod },
            Self::ObjectStoreOutage => Command::ObjectStore { fails: ObjectStoreFault::Nothing },
            Self::RingStoreOutage { .. } => Command::Store { down: false },
        })
    }

    pub fn script(self, cluster: Cluster) -> ChangeScript {
        let victims = self.victims(&cluster, &[]);
        let faults: Vec<_> = victims.iter().flat_map(|pod| self.faults(pod.clone())).collect();
        let repairs = victims.into_iter().filter_map(|pod| self.repair(pod));
        if matches!(self, Self::Upgrade | Self::Drain) {
            let mut script = Upgrade::restart(cluster).script();
            script.stages[0].actions.splice(..0, faults);
            return script;
        }

        let mut spec = cluster.to_spec();
        // Its question counts first tries.
        if let Self::RingStoreOutage { .. } = self {
            spec.settings.query_tries = 1;
        }
        let until_unhealthy = spec.options.lifecycler.heartbeat_timeout.0.min(MAX_TIMEOUT) + SETTLING_TIME;
        let Some(mut duration) = self.duration() else {
            return ChangeScript::new(spec, vec![Stage::new(faults, StageEnd::Elapsed(until_unhealthy))]);
        };
        let (mut onset, recovery) = match self {
            Self::FullDisk | Self::ObjectStoreOutage => (SETTLING_TIME, StageEnd::Elapsed(SETTLING_TIME)),
            Self::Hang { .. } | Self::RingStoreOutage { .. } => {
                (duration, StageEnd::Elapsed(2 * SETTLING_TIME))
            }
            Self::GatewayLoss => {
                (GATEWAY_REPLACEMENT_TIME - POD_TOLERATION, StageEnd::Elapsed(SETTLING_TIME))
            }
            Self::NodeOutage | Self::ZoneOutage => (until_unhealthy, StageEnd::Ready),
            _ => (duration, StageEnd::Ready),
        };
        // A Deployment may replace the pod by itself, and no wait that is skipped would show that.
        if self.takes_node() && spec.settings.supervisor.is_some_and(Supervisor::is_deployment) {
            onset = EVICTION_TIME + until_unhealthy;
            duration = duration.max(onset);
        }
        let mut stages = match duration.checked_sub(onset + SETTLING_TIME) {
            Some(steady) if steady > SETTLING_TIME => vec![
                Stage::new(faults, StageEnd::Elapsed(onset)),
                Stage::pause(StageEnd::Waited(steady)),
                Stage::pause(StageEnd::Elapsed(SETTLING_TIME)),
            ],
            _ => vec![Stage::new(faults, StageEnd::Elapsed(duration))],
        };
        stages.push(Stage::new(repairs, recovery));
        ChangeScript::new(spec, stages)
    }

    /// How many ingesters it picks, besides whole zones and machines.
    pub(crate) const fn victim_count(self) -> usize {
        match self {
            Self::Crash { pods } | Self::Death { pods, .. } => pods,
            Self::NodeLoss
            | Self::NodeOutage
            | Self::FullDisk
            | Self::Hang { .. }
            | Self::Reclaim { .. }
            | Self::Cut { .. } => 1,
            _ => 0,
        }
    }

    /// It passes over the pods that earlier events have `taken`. Several are in different zones, which is the worst case.
    pub(crate) fn victims(self, cluster: &Cluster, taken: &[String]) -> Vec<String> {
        let sets: Vec<_> = cluster.ingester_sets().map(|set| set.pod_names()).collect();
        let is_free = |pod: &String| !taken.contains(pod);
        let whole_zones: Vec<_> = match (self, &sets[..]) {
            (Self::Drain, _) => {
                return cluster.ingester_sets().map(|set| format!("group:{}", set.group.name)).collect();
            }
            (Self::NodeLoss | Self::NodeOutage, _) if cluster.settings.one_machine => {
                return cluster.ingester_names();
            }
            // Containers on one machine have their volumes on its disk.
            (Self::FullDisk, _) if cluster.is_replaced_at_once => return cluster.ingester_names(),
            // Their commands name no pod, but are made once for each.
            (Self::GatewayLoss | Self::ObjectStoreOutage | Self::RingStoreOutage { .. }, _) => {
                return vec![String::new()];
            }
            // Without zones in Loki, the scheduler is taken to have spread the pods over three.
            (Self::ZoneOutage, [pods]) => {
                let first = pods.iter().position(is_free).unwrap_or_default();
                pods[first..].iter().step_by(3).cloned().collect()
            }
            (Self::ZoneOutage, _) => {
                sets.iter().find(|pods| pods.iter().any(is_free)).cloned().unwrap_or_default()
            }
            (Self::Death { zones, .. }, _) => sets.iter().take(zones).flatten().cloned().collect(),
            _ => Vec::new(),
        };
        let others =
            cluster.ingesters_in_turn().into_iter().filter(|pod| is_free(pod) && !whole_zones.contains(pod));
        let others: Vec<_> = others.take(self.victim_count()).collect();
        [whole_zones, others].concat()
    }
}
