//! `Cluster`: the pods and settings from which, or to which, a change goes.

use std::time::Duration;

use ringside_cluster::shape::{ClusterShape, Strategy};
use ringside_engine::loki::query_retry::DEFAULT_TRIES;
use ringside_engine::sim::{
    Command, GoDuration, Options, PodGroup, PodSettings, RunSettings, Scenario, Simulation, Target,
    UpdateOrder,
};

/// The time from a pod's exit until its successor runs. It is deleted, recreated and scheduled, and may have to pull
/// an image.
pub const POD_REPLACEMENT: GoDuration = GoDuration::secs(5);
/// How long a cluster runs before its change, so that a timeline shows the difference.
pub const LEAD_TIME: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cluster {
    pub sets: Vec<PodSet>,
    /// What all pods have in common. Its groups are empty.
    pub options: Options,
    pub settings: RunSettings,
    /// How ingesters get a new template. `None` if they have to be deleted by hand.
    pub strategy: Option<Strategy>,
    /// Whether all ingesters stop together, whatever the strategy.
    pub is_replaced_at_once: bool,
}

/// A StatefulSet or a Deployment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PodSet {
    pub group: PodGroup,
    /// What its new pods start with.
    pub template: PodSettings,
    /// Stands for the rest of the template, such as the image. Pods restart when it changes.
    pub revision: usize,
}

impl PodSet {
    pub fn pod_names(&self) -> Vec<String> {
        (0..self.group.count).map(|ordinal| self.group.pod_name(ordinal)).collect()
    }

    pub(crate) fn zone_of(&self, ordinal: usize) -> &str {
        self.group.zones.get(ordinal % self.group.zones.len().max(1)).map_or("", String::as_str)
    }
}

impl Cluster {
    /// The one way from a description to a run. `options` has the pods.
    pub fn of(shape: ClusterShape, mut options: Options) -> Self {
        let mut settings = shape.configure(&mut options);
        // The query frontend of a single process stops with it.
        if options.groups.iter().map(|group| group.count).sum::<usize>() > 1 {
            settings.query_tries = shape.tuning.query_tries();
        }
        settings.waits_for_ready = shape.waits_for_ready();
        // Nothing says where a real cluster's timers stand.
        settings.index.worst_case = true;
        options.deployment.replacement = POD_REPLACEMENT;
        options.workload.pushes_per_second = 5;
        options.workload.queries_per_second = 2;
        Self {
            settings,
            is_replaced_at_once: shape.is_replaced_at_once(),
            ..Self::new(options, shape.strategy)
        }
    }

    pub fn new(mut options: Options, strategy: Strategy) -> Self {
        let to_set = |group| PodSet { group, template: PodSettings::default(), revision: 0 };
        Self {
            sets: options.groups.drain(..).map(to_set).collect(),
            options: Options { settled: true, ..options },
            settings: RunSettings { query_tries: DEFAULT_TRIES, ..RunSettings::default() },
            strategy: Some(strategy),
            is_replaced_at_once: false,
        }
    }

    pub fn ingester_sets(&self) -> impl Iterator<Item = &PodSet> {
        self.sets.iter().filter(|set| set.group.target.has_ingester())
    }

    pub fn ingester_names(&self) -> Vec<String> {
        self.ingester_sets().flat_map(PodSet::pod_names).collect()
    }

    /// The first of each zone, then the second of each, and so on.
    pub fn ingesters_in_turn(&self) -> Vec<String> {
        let sets: Vec<_> = self.ingester_sets().map(PodSet::pod_names).collect();
        let largest = sets.iter().map(Vec::len).max().unwrap_or(0);
        (0..largest)
            .flat_map(|ordinal| sets.iter().filter_map(move |pods| pods.get(ordinal)))
            .cloned()
            .collect()
    }

    pub(crate) fn set(&self, name: &str) -> Option<&PodSet> {
        self.sets.iter().find(|set| set.group.name == name)
    }

    /// A running cluster, with as many pods as it should have.
    pub fn of_run(simulation: &Simulation) -> Self {
        let settings = simulation.settings();
        let strategy = match settings.update {
            Some(UpdateOrder::Operator { percent }) => Strategy::ZoneAfterZone { percent: percent.into() },
            Some(UpdateOrder::AtOnce {}) | None => Strategy::Rolling,
        };
        let mut options = Options::clone(&simulation.world.options);
        for (index, group) in options.groups.iter_mut().enumerate() {
            group.count = simulation.desired_count(index);
        }
        options.groups.retain(|group| !group.foreign);

        let is_replaced_at_once = settings.update == Some(UpdateOrder::AtOnce {});
        Self { settings, is_replaced_at_once, ..Self::new(options, strategy) }
    }

    /// What an upgrade to a new image does.
    pub fn restart_commands(&self) -> Vec<Command> {
        self.rollouts_to(&self.restarted())
    }

    /// The same cluster with a new image. Of the other pods, it only replaces those that leave a gap.
    pub(crate) fn restarted(&self) -> Self {
        let is_replaced =
            |target: Target| target.has_ingester() || self.settings.is_stopped_by_upgrade(target);
        let mut cluster = self.clone();
        for set in cluster.sets.iter_mut().filter(|set| is_replaced(set.group.target)) {
            set.revision += 1;
        }
        cluster
    }

    /// Adds the sets that only `later` has, without pods, because a run can't gain sets.
    pub(crate) fn make_room_for(&mut self, later: &Self) {
        for set in &later.sets {
            if self.set(&set.group.name).is_none() {
                self.sets.push(PodSet { group: PodGroup { count: 0, ..set.group.clone() }, ..set.clone() });
            }
        }
    }

    pub fn batch_size(&self) -> usize {
        let largest = self.ingester_sets().map(|set| set.group.count).max().unwrap_or(0);
        self.strategy.map_or(1, |strategy| strategy.batch_size(largest))
    }

    /// The ingesters that restart together, in their order.
    pub fn batches(&self) -> Vec<Vec<String>> {
        let sets: Vec<_> = self.ingester_sets().map(PodSet::pod_names).collect();
        if self.is_replaced_at_once {
            return vec![sets.concat()];
        }
        if self.strategy != Some(Strategy::Rolling) {
            return sets.iter().flat_map(|pods| pods.chunks(self.batch_size()).map(<[_]>::to_vec)).collect();
        }
        let nth_last = |index| sets.iter().filter_map(|pods| pods.iter().nth_back(index).cloned()).collect();
        (0..sets.iter().map(Vec::len).max().unwrap_or(0)).map(nth_last).collect()
    }

    /// What Kubernetes does when it is given `next` in place of this cluster.
    pub(crate) fn actions_to(&self, next: &Self) -> Vec<Command> {
        let scale = |set: &PodSet, count| Command::Scale { group: set.group.name.clone(), count };
        let mut actions: Vec<Command> = Vec::new();
        for set in &next.sets {
            let old = self.set(&set.group.name);
            let changed = old.iter().fold(set.template.clone(), |new, old| new.changed_since(&old.template));
            if changed != PodSettings::default() {
                actions.push(Command::Configure { pod: format!("group:{}", set.group.name), set: changed });
            }
            if old.map_or(0, |old| old.group.count) != set.group.count {
                actions.push(scale(set, set.group.count));
            }
        }
        let removed = self.sets.iter().filter(|set| next.set(&set.group.name).is_none());
        actions.extend(removed.map(|set| scale(set, 0)));
        actions.extend(self.rollouts_to(next));
        actions
    }

    pub fn rollouts_to(&self, next: &Self) -> Vec<Command> {
        let is_outdated = |set: &&PodSet| {
            self.set(&set.group.name)
                .is_some_and(|old| old.template != set.template || old.revision != set.revision)
        };
        let mut commands = Vec::new();
        let mut groups = Vec::new();
        for PodSet { group, .. } in next.sets.iter().filter(is_outdated) {
            if next.is_replaced_at_once {
                let groups = vec![group.name.clone()];
                commands.push(Command::OperatorRollout { groups, max_unavailable: Some(group.count.max(1)) });
            } else if !group.target.has_ingester() || next.strategy == Some(Strategy::Rolling) {
                commands.push(Command::Rollout { group: group.name.clone() });
            } else if next.strategy.is_some() {
                groups.push(group.name.clone());
            }
        }
        if !groups.is_empty() {
            commands.push(Command::OperatorRollout { groups, max_unavailable: Some(next.batch_size()) });
        }
        commands
    }

    /// The running cluster. Its run ends when a change can begin.
    pub fn to_spec(&self) -> Scenario {
        let groups = self.sets.iter().map(|set| set.group.clone()).collect();
        let mut spec = Scenario {
            name: "what-if".into(),
            until: GoDuration(LEAD_TIME),
            options: Options { groups, ..self.options.clone() },
            ..Scenario::default()
        };
        spec.settings = self.settings;
        spec
    }
}
