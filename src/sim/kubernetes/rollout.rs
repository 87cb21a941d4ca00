//! How StatefulSets restart: as Kubernetes updates one of them (kubernetes pkg/controller/statefulset
//! stateful_set_control.go), and as Grafana's rollout operator updates a group of them (rollout-operator
//! pkg/controller/controller.go).

use std::time::Duration;

use crate::sim::Simulation;
use crate::sim::events::event::{EventKind, WORLD};
use crate::sim::simulation::{Rollout, Set, Stage};

/// How often a rollout looks whether it can go on.
const LOOK: Duration = Duration::from_millis(500);

impl Simulation {
    /// Begins a rollout of a group.
    pub(crate) fn begin_rollout(&mut self, group: usize) {
        let left = self.restarted(group);
        let is_empty = left.is_empty();
        self.begin(if is_empty { Rollout::Over } else { Rollout::Update { left, stage: Stage::Stop } });
    }

    /// Lets the rollout operator restart groups.
    pub(crate) fn begin_operator_rollout(&mut self, groups: &[usize], at_once: Option<usize>) {
        let set = |group: &usize| {
            let pods = self.restarted(*group);
            // The Helm chart asks for 33 %, rounded up.
            let at_once = at_once.unwrap_or((pods.len() * 33).div_ceil(100)).max(1);
            Set { left: pods.clone(), pods, stopping: Vec::new(), at_once }
        };
        let sets = groups.iter().map(set).collect();
        self.begin(Rollout::Operator(sets));
    }

    fn begin(&mut self, rollout: Rollout) {
        self.rollouts.push(rollout);
        let index = self.rollouts.len() as u32 - 1;
        self.world.plan(self.world.now, WORLD, 0, EventKind::Rollout(index));
    }

    /// The pods of a group that a rollout restarts.
    fn restarted(&self, group: usize) -> Vec<u32> {
        let group = &self.groups[group];
        group.pods.iter().take(group.wanted).copied().collect()
    }

    /// Whether pods are still to be restarted.
    pub fn is_rolling(&self) -> bool {
        self.rollouts.iter().any(|rollout| !matches!(rollout, Rollout::Over))
    }

    /// Does a rollout's next step, if its time has come.
    pub(crate) fn roll(&mut self, index: usize) {
        let Some(rollout) = self.rollouts.get_mut(index) else { return };
        self.rollouts[index] = match std::mem::take(rollout) {
            Rollout::Update { left, stage } => self.update(left, stage),
            Rollout::Operator(sets) => self.operate(sets),
            Rollout::Over => return,
        };
        self.world.plan(self.world.now + LOOK, WORLD, 0, EventKind::Rollout(index as u32));
    }

    fn update(&mut self, mut left: Vec<u32>, stage: Stage) -> Rollout {
        let awaited = left.last().copied();
        left.retain(|pod| self.is_wanted(*pod));
        let Some(pod) = left.last().copied() else { return Rollout::Over };
        let stage = match stage {
            _ if awaited != Some(pod) => Stage::Stop,
            Stage::Stop => {
                self.terminate(pod);
                Stage::WaitForExit
            }
            Stage::WaitForExit if !self.pods[pod as usize].is_up() => {
                self.replace(pod);
                Stage::WaitForReady
            }
            Stage::WaitForReady if self.is_ready(pod) => {
                left.pop();
                Stage::Stop
            }
            waits => waits,
        };
        if left.is_empty() { Rollout::Over } else { Rollout::Update { left, stage } }
    }

    fn operate(&mut self, mut sets: Vec<Set>) -> Rollout {
        for set in &mut sets {
            set.pods.retain(|pod| self.is_wanted(*pod));
            set.left.retain(|pod| self.is_wanted(*pod));
            set.stopping.retain(|pod| self.is_wanted(*pod));
            let stopping = std::mem::take(&mut set.stopping).into_iter();
            let (running, ended): (Vec<u32>, Vec<u32>) =
                stopping.partition(|pod| self.pods[*pod as usize].is_up());
            set.stopping = running;
            ended.into_iter().for_each(|pod| self.replace(pod));
        }
        let is_away = |set: &Set, pod: u32| set.stopping.contains(&pod) || !self.is_ready(pod);
        let away = |set: &Set| set.pods.iter().filter(|pod| is_away(set, **pod)).count();
        let away = Vec::from_iter(sets.iter().map(away));
        let mut unready = (0..sets.len()).filter(|set| away[*set] > 0);
        let next = match (unready.next(), unready.next()) {
            // The operator first finishes the StatefulSet that has unready pods, and waits if several have some.
            (Some(only), None) => only,
            (Some(_), Some(_)) => return Rollout::Operator(sets),
            (None, _) => match sets.iter().position(|set| !set.left.is_empty()) {
                Some(next) => next,
                None => return Rollout::Over,
            },
        };
        let set = &mut sets[next];
        let free = set.at_once.saturating_sub(away[next]).min(set.left.len());
        let deleted = Vec::from_iter(set.left.drain(..free));
        set.stopping.extend(&deleted);
        deleted.into_iter().for_each(|pod| self.terminate(pod));
        Rollout::Operator(sets)
    }

    /// Whether a pod still belongs to its group: the group may shrink meanwhile.
    fn is_wanted(&self, pod: u32) -> bool {
        !self.is_scaled_away(&self.pods[pod as usize])
    }

    /// Starts the next process of a pod whose last one has ended.
    fn replace(&mut self, pod: u32) {
        let at = self.world.now + self.world.options.deployment.replacement.0;
        self.world.plan(at, pod, 0, EventKind::Start);
    }

    /// Whether Kubernetes considers a pod ready. Without probes, it is as soon as it runs.
    pub fn is_ready(&self, pod: u32) -> bool {
        let has_probes = self.world.options.deployment.readiness_period.0 > Duration::ZERO;
        self.pods.get(pod as usize).is_some_and(|pod| pod.is_up() && (pod.ready || !has_probes))
    }
}
