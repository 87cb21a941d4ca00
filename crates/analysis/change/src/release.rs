//! `Release`: what Loki's Helm chart has installed, also halfway through a route.

use ringside_cluster::facts::OTHER_TARGETS;
pub use ringside_cluster::facts::{Chart, Mode};
use ringside_cluster::shape::omissions::{describe_risks, describe_updates};
use ringside_cluster::shape::presets::DESCRIBED_NAME;
use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::base::text::join_sentences;
use ringside_engine::sim::{GoDuration, Options, PodGroup, PodSettings, Scenario, Target};

use super::cluster::{Cluster, PodSet};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Release {
    pub shape: ClusterShape,
    /// The replication factors of distributors and of queriers. A flag can override the common one.
    pub write_factor: usize,
    pub read_factor: usize,
    /// Whether ingesters only restart when they are deleted by hand.
    pub is_manual: bool,
    pub migration: Option<Migration>,
    /// Whether the last schema period is in a bucket, while earlier ones are still on the disk.
    pub has_bucket_period: bool,
}

/// Ingesters without zones run beside those in zones, and form one more zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Migration {
    pub unzoned: usize,
    pub awareness: Awareness,
}

/// Who has zone awareness.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Awareness {
    Off,
    Writers,
    All,
}

/// As the chart lays it out, with one pod of each kind that requests pass.
pub fn to_cluster(shape: ClusterShape) -> Cluster {
    let mut cluster = Release::new(shape).cluster(1);
    if shape.recreates_gateways() {
        cluster.settings.gateways = shape.simulated_gateways();
    }
    // Of several query frontends, one always serves, so a run does without them.
    if cluster.settings.lone_frontend {
        let group = pod_group(Target::QueryFrontend, 1);
        cluster.sets.push(PodSet { group, template: PodSettings::default(), revision: 0 });
    }
    cluster
}

/// The cluster with all its pods, ready and with clients, and with nothing scripted.
pub fn to_run(shape: ClusterShape) -> Scenario {
    let mut spec = to_cluster(shape).to_spec();
    add_other_pods(shape, &mut spec.options.groups);
    spec.settings.gateways = shape.simulated_gateways();
    spec.name = DESCRIBED_NAME.into();
    spec.title = "A Loki cluster".into();
    spec.about = join_sentences([&*describe_risks(shape), &describe_updates(shape)]);
    spec.until = GoDuration::secs(600);
    spec
}

/// Gives a run all pods without an ingester, of which an outcome only needs a few.
pub fn add_other_pods(shape: ClusterShape, groups: &mut Vec<PodGroup>) {
    /// More pods of one kind would only slow the run down.
    const MAX_OTHER_PODS: u16 = 10;

    for (target, count) in OTHER_TARGETS.into_iter().zip(shape.other_pods) {
        let Some(count @ 1..) = count else { continue };
        let count = count.min(MAX_OTHER_PODS).into();
        match groups.iter_mut().find(|group| group.target == target) {
            Some(group) => group.count = count,
            None if target.has_querier() || target.has_distributor() => {}
            None => groups.push(pod_group(target, count)),
        }
    }
}

fn pod_group(target: Target, count: usize) -> PodGroup {
    PodGroup { name: format!("loki-{}", target.name()), count, target, ..PodGroup::default() }
}

impl Release {
    pub const fn new(shape: ClusterShape) -> Self {
        let factor = shape.replication_factor;
        Self {
            shape,
            write_factor: factor,
            read_factor: factor,
            is_manual: false,
            migration: None,
            has_bucket_period: false,
        }
    }

    pub fn has_operator(self) -> bool {
        !self.is_manual && self.shape.strategy != Strategy::Rolling
    }

    pub fn awareness(self) -> Awareness {
        match self.migration {
            Some(migration) => migration.awareness,
            None if self.shape.is_zone_aware => Awareness::All,
            None => Awareness::Off,
        }
    }

    /// The ring as distributors see it.
    pub fn write_ring(self) -> ClusterShape {
        let shape = ClusterShape { replication_factor: self.write_factor, ..self.shape };
        let Some(Migration { unzoned, awareness }) = self.migration else { return shape };
        shape
            .resized(shape.ingesters + unzoned, if awareness == Awareness::Off { 1 } else { shape.zones + 1 })
    }

    /// `client_count` is the number of distributors, and that of queriers.
    pub fn cluster(self, client_count: usize) -> Cluster {
        let sets = [self.ingester_sets(), self.client_sets(client_count)].concat();
        let mut options =
            Options { groups: sets.iter().map(|set| set.group.clone()).collect(), ..Options::default() };
        options.deployment.restart_backoff = GoDuration::ZERO;

        let mut cluster = Cluster { sets, ..Cluster::of(self.shape, options) };
        if self.is_manual {
            cluster.strategy = None;
        }
        cluster
    }

    /// What all pods get from their common configuration.
    fn template(self) -> PodSettings {
        PodSettings {
            replication_factor: Some(self.shape.replication_factor),
            heartbeat_timeout: Some(GoDuration::secs(self.shape.heartbeat_timeout_secs)),
            flush_on_shutdown: Some(self.shape.flushes_on_shutdown),
            ..PodSettings::default()
        }
    }

    pub fn ingester_sets(self) -> Vec<PodSet> {
        let ClusterShape { ingesters, zones, .. } = self.shape;
        let (name, target) = match self.shape.mode() {
            Mode::Distributed => ("loki-ingester", Target::Ingester),
            Mode::SimpleScalable => ("loki-write", Target::Write),
            Mode::SingleBinary => ("loki", Target::All),
        };
        let new_set = |zone: Option<String>, count| PodSet {
            template: PodSettings {
                volume: Some(self.shape.keeps_disks()),
                unregister_on_shutdown: Some(self.shape.given_unregister.unwrap_or(zone.is_none())),
                ..self.template()
            },
            group: PodGroup {
                name: zone.as_ref().map_or(name.to_owned(), |zone| format!("{name}-{zone}")),
                zones: Vec::from_iter(zone),
                count,
                target,
                ..PodGroup::default()
            },
            revision: usize::from(self.has_bucket_period),
        };
        if zones == 1 {
            return vec![new_set(None, ingesters)];
        }
        let zoned = (0..zones).zip('a'..).map(|(index, letter)| {
            new_set(Some(format!("zone-{letter}")), ingesters.saturating_sub(index).div_ceil(zones))
        });
        zoned.chain(self.migration.map(|migration| new_set(None, migration.unzoned))).collect()
    }

    fn client_sets(self, count: usize) -> Vec<PodSet> {
        let new_set = |target: Target, factor, awareness| PodSet {
            group: pod_group(target, count),
            template: PodSettings {
                replication_factor: Some(factor),
                zone_awareness_enabled: Some(self.awareness() >= awareness),
                ..self.template()
            },
            // They also restart for a factor that a flag overrides, and when the chart adds its flag for zones.
            revision: 4 * self.shape.replication_factor
                + 2 * usize::from(self.shape.is_zone_aware)
                + usize::from(self.has_bucket_period),
        };
        match self.shape.mode() {
            Mode::Distributed => vec![
                new_set(Target::Distributor, self.write_factor, Awareness::Writers),
                new_set(Target::Querier, self.read_factor, Awareness::All),
            ],
            Mode::SimpleScalable => vec![new_set(Target::Read, self.read_factor, Awareness::All)],
            Mode::SingleBinary => Vec::new(),
        }
    }
}
