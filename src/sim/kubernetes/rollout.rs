//! Rolling restarts, either as Kubernetes updates one StatefulSet (kubernetes pkg/controller/statefulset
//! stateful_set_control.go), or as Grafana's rollout operator updates a group of them (rollout-operator
//! pkg/controller/controller.go).

use std::time::Duration;

use crate::sim::Simulation;
use crate::sim::events::event::{EventKind, WORLD};
use crate::sim::simulation::{OperatorSet, RestartStage, Rollout};

/// How often a rollout checks whether it can continue.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

impl Simulation {
    pub(crate) fn begin_rollout(&mut self, group: usize) {
        let remaining = self.pods_to_restart(group);
        let is_empty = remaining.is_empty();
        self.start_rollout(if is_empty {
            Rollout::Finished
        } else {
            Rollout::RollingUpdate { remaining, stage: RestartStage::Stop }
        });
    }

    /// Starts a rollout of `groups` by the rollout operator.
    pub(crate) fn begin_operator_rollout(&mut self, groups: &[usize], max_unavailable: Option<usize>) {
        let new_set = |group: &usize| {
            let pods = self.pods_to_restart(*group);
            // The Helm chart's default is 33 %, rounded up.
            let max_unavailable = max_unavailable.unwrap_or((pods.len() * 33).div_ceil(100)).max(1);
            OperatorSet { remaining: pods.clone(), pods, stopping: Vec::new(), max_unavailable }
        };
        let sets = groups.iter().map(new_set).collect();
        self.start_rollout(Rollout::Operator(sets));
    }

    fn start_rollout(&mut self, rollout: Rollout) {
        self.rollouts.push(rollout);
        let index = self.rollouts.len() as u32 - 1;
        self.world.schedule(self.world.now, WORLD, 0, EventKind::Rollout(index));
    }

    fn pods_to_restart(&self, group: usize) -> Vec<u32> {
        let group = &self.groups[group];
        group.pods.iter().take(group.desired).copied().collect()
    }

    /// Whether a rollout is in progress.
    pub fn is_rolling(&self) -> bool {
        self.rollouts.iter().any(|rollout| !matches!(rollout, Rollout::Finished))
    }

    /// Takes a rollout's next step, if it can continue.
    pub(crate) fn advance_rollout(&mut self, index: usize) {
        let Some(rollout) = self.rollouts.get_mut(index) else { return };
        self.rollouts[index] = match std::mem::take(rollout) {
            Rollout::RollingUpdate { remaining, stage } => self.advance_update(remaining, stage),
            Rollout::Operator(sets) => self.advance_operator(sets),
            Rollout::Finished => return,
        };
        self.world.schedule(self.world.now + POLL_INTERVAL, WORLD, 0, EventKind::Rollout(index as u32));
    }

    fn advance_update(&mut self, mut remaining: Vec<u32>, stage: RestartStage) -> Rollout {
        let current_pod = remaining.last().copied();
        remaining.retain(|pod| self.is_desired(*pod));
        let Some(pod) = remaining.last().copied() else { return Rollout::Finished };
        let stage = match stage {
            _ if current_pod != Some(pod) => RestartStage::Stop,
            RestartStage::Stop => {
                self.terminate(pod);
                RestartStage::WaitForExit
            }
            RestartStage::WaitForExit if !self.pods[pod as usize].is_up() => {
                self.schedule_replacement(pod);
                RestartStage::WaitForReady
            }
            RestartStage::WaitForReady if self.is_ready(pod) => {
                remaining.pop();
                RestartStage::Stop
            }
            unchanged => unchanged,
        };
        if remaining.is_empty() { Rollout::Finished } else { Rollout::RollingUpdate { remaining, stage } }
    }

    fn advance_operator(&mut self, mut sets: Vec<OperatorSet>) -> Rollout {
        for set in &mut sets {
            set.pods.retain(|pod| self.is_desired(*pod));
            set.remaining.retain(|pod| self.is_desired(*pod));
            set.stopping.retain(|pod| self.is_desired(*pod));
            let stopping = std::mem::take(&mut set.stopping).into_iter();
            let (running, ended): (Vec<u32>, Vec<u32>) =
                stopping.partition(|pod| self.pods[*pod as usize].is_up());
            set.stopping = running;
            ended.into_iter().for_each(|pod| self.schedule_replacement(pod));
        }
        let is_unavailable = |set: &OperatorSet, pod: u32| set.stopping.contains(&pod) || !self.is_ready(pod);
        let count_unavailable =
            |set: &OperatorSet| set.pods.iter().filter(|pod| is_unavailable(set, **pod)).count();
        let unavailable: Vec<_> = sets.iter().map(count_unavailable).collect();
        let mut unready = (0..sets.len()).filter(|set| unavailable[*set] > 0);
        let next = match (unready.next(), unready.next()) {
            // The operator first finishes the StatefulSet that has unready pods, and waits if several have some.
            (Some(only_unready), None) => only_unready,
            (Some(_), Some(_)) => return Rollout::Operator(sets),
            (None, _) => match sets.iter().position(|set| !set.remaining.is_empty()) {
                Some(next) => next,
                None => return Rollout::Finished,
            },
        };
        let set = &mut sets[next];
        let budget = set.max_unavailable.saturating_sub(unavailable[next]).min(set.remaining.len());
        let deleted: Vec<_> = set.remaining.drain(..budget).collect();
        set.stopping.extend(&deleted);
        deleted.into_iter().for_each(|pod| self.terminate(pod));
        Rollout::Operator(sets)
    }

    /// Whether a pod still belongs to its group, which may be scaled down during the rollout.
    fn is_desired(&self, pod: u32) -> bool {
        !self.is_scaled_down(&self.pods[pod as usize])
    }

    /// Schedules the next process of a pod whose previous one has ended.
    fn schedule_replacement(&mut self, pod: u32) {
        let at = self.world.now + self.world.options.deployment.replacement.0;
        self.world.schedule(at, pod, 0, EventKind::Start);
    }

    /// Whether Kubernetes considers a pod ready. Without probes, a pod is ready as soon as it runs.
    pub fn is_ready(&self, pod: u32) -> bool {
        let has_probes = self.world.options.deployment.readiness_period.0 > Duration::ZERO;
        self.pods.get(pod as usize).is_some_and(|pod| pod.is_up() && (pod.ready || !has_probes))
    }
}
