//! Says what rings and pod lists add to a runbook.

use std::collections::BTreeSet;

use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::heartbeats::clock::Isolation;
use crate::rings::pods::next_step::{step_for_lost_instance, step_for_pod};
use crate::rings::pods::reasons;
use crate::rings::wording::pod_and_address;
use crate::role;
use crate::runbook::{AffectedPod, Case, Evidence, Output};

impl ClusterEvidence<'_> {
    /// The ingesters with these names, if all of them are lost, and no more specific step is known for any.
    pub(crate) fn dead_ingesters(&self, names: &[String]) -> Option<Vec<&InstanceEvidence>> {
        let is_dead = |it: &&InstanceEvidence| {
            let is_hung = self.census.is_running(&it.id) && it.connection_failure().is_some();
            let is_changing = it.is_stopping() || it.is_starting() && it.down_pod.is_none();
            let is_lost = it.is_down() || it.connection_failure().is_some();
            is_lost && !is_hung && !is_changing && !it.may_only_lack_grpc_port()
        };
        let dead = names.iter().map(|name| find_instance(&self.instances, name).filter(is_dead));

        dead.collect::<Option<Vec<_>>>().filter(|dead| !dead.is_empty() && !self.shows_partitions())
    }

    /// The other ingesters, if the one with this name may be the last that runs.
    pub(crate) fn silent_ingesters(&self, survivor: &[String]) -> Option<Vec<&InstanceEvidence>> {
        let skew = self.skews.iter().find(|skew| survivor == [&*skew.id])?;
        let others = self.instances_where(|it| it.id != skew.id);
        let are_silent = others.iter().all(|it| !it.is_responding && self.is_expired_everywhere(it));

        (are_silent && matches!(skew.isolation, Isolation::Possible | Isolation::Confirmed)).then_some(others)
    }

    /// The listed pods with these names that may run an ingester.
    pub(crate) fn listed_ingesters(&self, names: &[String]) -> Vec<AffectedPod> {
        let names: BTreeSet<_> = names.iter().collect();
        let pods = self.census.listed().filter(|pod| names.contains(&pod.name));
        let pods = pods.filter(|pod| role::runs_loki(&pod.name) && role::may_be_ingester(&pod.name));

        pods.map(|pod| {
            let step = step_for_pod(pod, &pod.name).map(|step| step.render(&self.environment));
            AffectedPod {
                name: pod.name.clone(),
                is_gone: false,
                ran_out_of_memory: reasons::ran_out_of_memory(pod),
                step,
            }
        })
        .collect()
    }

    /// Ticks the steps whose output was given, and drops the cases that the rings rule out.
    pub(crate) fn add_to_runbook(&self, known: &mut Evidence) {
        let lists_ingesters = self.census.listed().map(|pod| &pod.name).any(|name| {
            self.is_named_like_ingester(name) || role::is_loki_pod_name(name) && role::may_be_ingester(name)
        });
        known.given.extend((!self.views.is_empty()).then_some(Output::Ring));
        known.given.extend((lists_ingesters || self.census.were_all_queried()).then_some(Output::Pods));

        if known.affected.iter().any(|pod| pod.ran_out_of_memory) {
            known.proven.insert(Case::Memory);
        }
        // A single process leaves an entry behind for each name that it has had.
        if self.instances.iter().filter(|it| self.seems_alive(it)).count() > 1 {
            known.ruled_out.insert(Case::Single);
        }
        if !self.instances.is_empty() && self.instances.iter().all(|it| it.is_responding) {
            known.ruled_out.extend([Case::Down, Case::Memory, Case::Gone, Case::Stopped, Case::Replaying]);
        }
    }

    /// What is known about these ingesters, and about a pod that still answers.
    pub(crate) fn evidence_about(&self, dead: &[&InstanceEvidence]) -> Evidence {
        let (pod, address) = pod_and_address(self.views.first().map(|view| view.process));
        let (pod, pod_address) = (pod.map(str::to_owned), address.map(str::to_owned));

        let affected = dead.iter().map(|instance| self.affected_pod(instance)).collect();
        let mut known = Evidence { pod, pod_address, affected, ..self.environment.clone().into() };
        self.add_to_runbook(&mut known);

        let is_running = |it: &&InstanceEvidence| self.census.is_running(&it.id);
        if dead.iter().all(|it| it.is_scaled_away() || is_running(it)) {
            known.ruled_out.extend([Case::Down, Case::Memory]);
        }
        // A pod that is missing from a list may only be in another namespace, so that proves nothing.
        if dead.iter().all(|it| it.down_pod.is_some() || is_running(it)) {
            known.ruled_out.insert(Case::Gone);
        }
        if dead.iter().any(|it| it.is_scaled_away() || self.census.contains(&it.id)) {
            known.ruled_out.insert(Case::Single);
        }
        if dead.iter().any(is_running) {
            known.proven.insert(Case::Split);
        } else if dead.iter().all(|it| it.down_pod.is_some() || it.is_scaled_away()) {
            known.ruled_out.extend([Case::Split, Case::Foreign]);
        }
        known
    }

    fn affected_pod(&self, instance: &InstanceEvidence) -> AffectedPod {
        let is_gone = instance.is_scaled_away();
        let step = match &instance.down_pod {
            _ if is_gone => Some(step_for_lost_instance(instance)),
            Some(pod) => step_for_pod(pod, &instance.id),
            None => None,
        };
        AffectedPod {
            name: instance.id.to_string(),
            is_gone,
            ran_out_of_memory: instance.down_pod.as_ref().is_some_and(reasons::ran_out_of_memory),
            step: step.map(|it| it.render(&self.environment)),
        }
    }

    /// An ingester that would answer for the ring.
    pub(crate) fn likely_pod(&self) -> Option<String> {
        self.instances.iter().find(|it| self.seems_alive(it)).map(|it| it.id.to_string())
    }

    fn seems_alive(&self, instance: &InstanceEvidence) -> bool {
        !instance.may_be_down() && !self.is_expired_everywhere(instance)
    }
}
