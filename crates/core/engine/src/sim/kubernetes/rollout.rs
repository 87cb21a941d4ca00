//! Rolling restarts, either as Kubernetes updates one StatefulSet (kubernetes pkg/controller/statefulset
//! stateful_set_control.go), or as Grafana's rollout operator updates a group of them (rollout-operator
//! pkg/controller/controller.go).

use std::time::Duration;

use crate::sim::Simulation;
use crate::sim::events::event::{EventKind, WORLD_POD_INDEX};
use crate::sim::simulation::{OperatorStatefulSet, RestartStage, Rollout};

/// How often a rollout checks whether it can continue.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

impl Simulation {
    /// Starts a rolling update of one group, as Kubernetes does for a StatefulSet.
    pub(crate) fn start_rolling_update(&mut self, group: usize) {
        let recreated = self.take_over(group);
        for pod in &recreated {
            self.pods[*pod as usize].start_once_down(&mut self.world);
        }
        let remaining = self.pods_to_restart(group);
        let is_empty = remaining.is_empty();
        self.start_rollout(if is_empty {
            Rollout::Finished
        } else {
            Rollout::RollingUpdate { remaining, recreated, stage: RestartStage::Stop }
        });
    }

    /// Starts a rollout of `groups` by the rollout operator.
    pub(crate) fn start_operator_rollout(&mut self, groups: &[usize], max_unavailable: Option<usize>) {
        let new_set = |group: &usize| {
            let stopping = self.take_over(*group);
            let pods = self.pods_to_restart(*group);
            let remaining = pods.iter().copied().filter(|pod| !stopping.contains(pod)).collect();
            // The Helm chart's default is 33 %, rounded up.
            let max_unavailable = max_unavailable.unwrap_or((pods.len() * 33).div_ceil(100)).max(1);
            OperatorStatefulSet { pods, remaining, stopping, max_unavailable }
        };
        let sets = groups.iter().map(new_set).collect();
        self.start_rollout(Rollout::Operator(sets));
    }

    /// A StatefulSet only has one revision to move towards, so this ends the group's earlier rollout. Returns the
    /// pods that it has deleted, and not yet replaced.
    fn take_over(&mut self, group: usize) -> Vec<u32> {
        let own_pods = &self.groups[group].pods;
        let is_own = |pods: &[u32]| pods.iter().any(|pod| own_pods.contains(pod));
        let mut deleted = Vec::new();
        for rollout in &mut self.rollouts {
            match rollout {
                Rollout::RollingUpdate { remaining, recreated, stage } if is_own(remaining) => {
                    deleted.extend(remaining.last().filter(|_| matches!(stage, RestartStage::WaitForExit)));
                    deleted.extend(recreated.iter().filter(|pod| self.pods[**pod as usize].is_deleted));
                    *rollout = Rollout::Finished;
                }
                Rollout::Operator(sets) => {
                    deleted.extend(sets.extract_if(.., |set| is_own(&set.pods)).flat_map(|set| set.stopping));
                }
                Rollout::RollingUpdate { .. } | Rollout::Finished => {}
            }
        }
        deleted.retain(|pod| self.is_desired(*pod));
        deleted
    }

    fn start_rollout(&mut self, rollout: Rollout) {
        self.rollouts.push(rollout);
        let index = self.rollouts.len() as u32 - 1;
        self.world.schedule(self.world.now, WORLD_POD_INDEX, 0, EventKind::Rollout(index));
    }

    fn pods_to_restart(&self, group: usize) -> Vec<u32> {
        let group = &self.groups[group];
        group.pods.iter().take(group.desired_count).copied().collect()
    }

    /// Whether a rollout is in progress.
    pub fn is_rollout_in_progress(&self) -> bool {
        self.rollouts.iter().any(|rollout| !matches!(rollout, Rollout::Finished))
    }

    /// Takes a rollout's next step, if it can continue.
    pub(crate) fn advance_rollout(&mut self, index: usize) {
        let Some(rollout) = self.rollouts.get_mut(index) else { return };
        self.rollouts[index] = match std::mem::take(rollout) {
            Rollout::RollingUpdate { remaining, recreated, stage } => {
                self.advance_rolling_update(remaining, recreated, stage)
            }
            Rollout::Operator(sets) => self.advance_operator_rollout(sets),
            Rollout::Finished => return,
        };
        self.world.schedule(
            self.world.now + POLL_INTERVAL,
            WORLD_POD_INDEX,
            0,
            EventKind::Rollout(index as u32),
        );
    }

    fn advance_rolling_update(
        &mut self,
        mut remaining: Vec<u32>,
        recreated: Vec<u32>,
        stage: RestartStage,
    ) -> Rollout {
        let current_pod = remaining.last().copied();
        remaining.retain(|pod| self.is_desired(*pod));
        let Some(pod) = remaining.last().copied() else { return Rollout::Finished };
        let stage = match stage {
            _ if current_pod != Some(pod) => RestartStage::Stop,
            RestartStage::Stop if recreated.contains(&pod) => RestartStage::WaitForReady,
            RestartStage::Stop => {
                self.terminate(pod);
                RestartStage::WaitForExit
            }
            RestartStage::WaitForExit if !self.pods[pod as usize].is_up() => {
                self.schedule_replacement(pod);
                RestartStage::WaitForReady
            }
            RestartStage::WaitForReady if self.is_ready(pod) && !self.pods[pod as usize].is_restarting => {
                remaining.pop();
                RestartStage::Stop
            }
            unchanged => unchanged,
        };
        if remaining.is_empty() {
            Rollout::Finished
        } else {
            Rollout::RollingUpdate { remaining, recreated, stage }
        }
    }

    fn advance_operator_rollout(&mut self, mut sets: Vec<OperatorStatefulSet>) -> Rollout {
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
        let is_unavailable =
            |set: &OperatorStatefulSet, pod: u32| set.stopping.contains(&pod) || !self.is_ready(pod);
        let count_unavailable =
            |set: &OperatorStatefulSet| set.pods.iter().filter(|pod| is_unavailable(set, **pod)).count();
        let unavailable_counts: Vec<_> = sets.iter().map(count_unavailable).collect();
        let mut unready_sets = (0..sets.len()).filter(|index| unavailable_counts[*index] > 0);
        let next_set_index = match (unready_sets.next(), unready_sets.next()) {
            // The operator first finishes the StatefulSet that has unready pods, and waits if several have some.
            (Some(only_unready), None) => only_unready,
            (Some(_), Some(_)) => return Rollout::Operator(sets),
            (None, _) => match sets.iter().position(|set| !set.remaining.is_empty()) {
                Some(index) => index,
                None => return Rollout::Finished,
            },
        };
        let set = &mut sets[next_set_index];
        let delete_count =
            set.max_unavailable.saturating_sub(unavailable_counts[next_set_index]).min(set.remaining.len());
        let deleted_pods: Vec<_> = set.remaining.drain(..delete_count).collect();
        set.stopping.extend(&deleted_pods);
        deleted_pods.into_iter().for_each(|pod| self.terminate(pod));
        Rollout::Operator(sets)
    }

    /// Whether a pod still belongs to its group. A group may be scaled down during a rollout.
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
