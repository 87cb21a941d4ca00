//! Says what rings and pod lists add to a runbook.

use std::collections::{BTreeMap, BTreeSet};

use ringside_cluster::pod_list::ListedPod;
use ringside_finding::{Finding, FindingKind as Kind, Verdict};

use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::heartbeats::clock::Isolation;
use crate::rings::pods::next_step::{scale_down_step, step_for_pod};
use crate::rings::pods::reasons;
use crate::rings::wording::pod_and_address;
use crate::role;
use crate::runbook::{AffectedPod, Case, Evidence, Output};

/// What has become of the pod of a lost ingester.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Loss {
    Down,
    Restarted,
    ScaledAway,
    /// It is running, but the ring doesn't get its heartbeats.
    Unheard,
    Unknown,
}

impl ClusterEvidence<'_> {
    /// What rings and pod lists show about the lost ingesters that a headline is about. `None` if it is about none, or
    /// a more specific step is known. `has_logged_loss` means that a log has an error that their loss explains.
    pub(crate) fn lost_ingesters(&self, top: &Finding, has_logged_loss: bool) -> Option<Evidence> {
        let names: BTreeSet<_> = match (top.kind(), top.verdict) {
            _ if self.shows_partitions() => return None,
            (kind, Verdict::Act | Verdict::NoSpare) if kind.is_about_losses() => {
                let dead = top.about.iter().map(|name| self.is_dead(name).then_some(&**name));
                dead.collect::<Option<_>>()?
            }
            (Kind::ClockSkew | Kind::Isolated, Verdict::Act) => self.silent_ingesters(&top.about)?,
            (Kind::PodsDown | Kind::PodsRunning, verdict) if verdict != Verdict::Wait => {
                let crashed = self.crashed_ingesters(&top.about);
                // A single binary has no other ingesters to spare, and no entry to forget.
                let has_others = self.instances.len() > 1 || self.ingester_pods().count() > 1;
                (!crashed.is_empty() && (has_others || has_logged_loss))
                    .then(|| crashed.into_iter().chain(self.down_ingesters()).collect())?
            }
            (Kind::Log, _) if has_logged_loss || !top.about.is_empty() => {
                self.down_ingesters().chain(top.about.iter().map(String::as_str)).collect()
            }
            _ => return None,
        };
        (!names.is_empty()).then(|| self.evidence_about(&names))
    }

    fn down_ingesters(&self) -> impl Iterator<Item = &str> {
        let of_rings = self.instances.iter().map(|instance| &*instance.id).filter(|name| self.is_dead(name));
        of_rings.chain(self.ingester_pods().filter(|pod| pod.is_down.is_some()).map(|pod| &*pod.name))
    }

    fn is_dead(&self, name: &str) -> bool {
        find_instance(&self.instances, name).is_some_and(|it| {
            let is_hung =
                it.down_pod.is_none() && self.census.is_running(name) && it.connection_failure().is_some();
            let is_changing = it.is_stopping() || it.is_starting() && it.down_pod.is_none();
            let is_lost = it.is_down() || it.connection_failure().is_some();
            is_lost && !is_hung && !is_changing && !it.may_only_lack_grpc_port()
        })
    }

    /// The other ingesters, if the one with this name may be the last that runs.
    fn silent_ingesters(&self, survivor: &[String]) -> Option<BTreeSet<&str>> {
        let skew = self.skews.iter().find(|skew| survivor == [&*skew.id])?;
        let others = self.instances_where(|it| it.id != skew.id);
        let are_silent = others.iter().all(|it| !it.is_responding && self.is_expired_everywhere(it));

        (are_silent && matches!(skew.isolation, Isolation::Possible | Isolation::Confirmed))
            .then(|| others.iter().map(|instance| &*instance.id).collect())
    }

    pub(crate) fn ingester_pods(&self) -> impl Iterator<Item = &ListedPod> {
        self.pods().filter(|pod| role::runs_loki(&pod.name) && role::may_be_ingester(&pod.name))
    }

    fn crashed_ingesters(&self, names: &[String]) -> Vec<&str> {
        let names: BTreeSet<_> = names.iter().collect();
        let named = self.ingester_pods().filter(|pod| names.contains(&pod.name));
        // A running pod of a list without anything else may have restarted for any reason, and long ago.
        let is_proven =
            |pod: &&ListedPod| pod.is_down.is_some() || !self.views.is_empty() && pod.has_restarted();

        named.filter(|pod| is_proven(pod) || reasons::ran_out_of_memory(pod)).map(|pod| &*pod.name).collect()
    }

    /// Ticks the steps whose output was given, and drops the cases that the rings rule out.
    pub(crate) fn add_to_runbook(&self, known: &mut Evidence) {
        let lists_ingesters = self.census.listed().map(|pod| &pod.name).any(|name| {
            self.is_named_like_ingester(name) || role::is_loki_pod_name(name) && role::may_be_ingester(name)
        });
        known.given.extend((!self.views.is_empty()).then_some(Output::Ring));
        known.given.extend((lists_ingesters || self.census.were_all_queried()).then_some(Output::Pods));

        // A single process leaves an entry behind for each name that it has had.
        if self.instances.iter().filter(|it| self.seems_alive(it)).count() > 1 {
            known.ruled_out.insert(Case::Single);
        }
        if !self.instances.is_empty() && self.instances.iter().all(|it| it.is_responding) {
            known.ruled_out.extend([Case::Down, Case::Gone, Case::Stopped, Case::Replaying]);
            known
                .ruled_out
                .extend((!known.affected.iter().any(|pod| pod.ran_out_of_memory)).then_some(Case::Memory));
        }
    }

    /// What is known while no ingester is lost.
    pub(crate) fn evidence_of_rings(&self) -> Evidence {
        let (pod, address) = pod_and_address(self.views.first().map(|view| view.process));
        let (pod, pod_address) = (pod.map(str::to_owned), address.map(str::to_owned));
        let mut known = Evidence { pod, pod_address, ..self.environment.clone().into() };
        self.add_to_runbook(&mut known);
        known
    }

    /// What is known about these ingesters, and about a pod that still answers.
    fn evidence_about(&self, names: &BTreeSet<&str>) -> Evidence {
        let survivor = self.views.iter().find(|view| !names.contains(&*view.name)).or(self.views.first());
        let (pod, address) = pod_and_address(survivor.map(|view| view.process));
        let is_ready =
            |pod: &&ListedPod| pod.is_down.is_none() && !pod.is_unready && !names.contains(&*pod.name);
        let listed = self.ingester_pods().find(is_ready).filter(|_| survivor.is_none()).map(|pod| &*pod.name);
        let (pod, pod_address) = (pod.or(listed).map(str::to_owned), address.map(str::to_owned));

        let pods: BTreeMap<_, _> = self.pods().map(|pod| (&*pod.name, pod)).collect();
        let lost: Vec<_> =
            names.iter().map(|name| self.lost_ingester(name, pods.get(name).copied())).collect();
        let affected = lost.iter().map(|(_, pod)| pod.clone()).collect();
        let mut known = Evidence { pod, pod_address, affected, ..self.environment.clone().into() };
        self.add_to_runbook(&mut known);

        let are_all = |allowed: &[Loss]| lost.iter().all(|(loss, _)| allowed.contains(loss));
        if are_all(&[Loss::ScaledAway, Loss::Unheard]) {
            known.ruled_out.extend([Case::Down, Case::Memory]);
        }
        // A pod that is missing from a list may only be in another namespace, so that proves nothing.
        if are_all(&[Loss::Down, Loss::Restarted, Loss::Unheard]) {
            known.ruled_out.insert(Case::Gone);
        }
        if !are_all(&[Loss::Unknown]) || names.iter().any(|name| self.census.contains(name)) {
            known.ruled_out.insert(Case::Single);
        }
        if lost.iter().any(|(loss, _)| *loss == Loss::Unheard) {
            known.proven.insert(Case::Split);
        } else if are_all(&[Loss::Down, Loss::Restarted, Loss::ScaledAway]) {
            known.ruled_out.extend([Case::Split, Case::Foreign]);
        }

        let is_explained = |pod: &AffectedPod| pod.is_outdated || pod.ran_out_of_memory;
        if known.affected.iter().any(|pod| pod.is_outdated) {
            known.proven.insert(Case::Outdated);
        } else if known.affected.iter().any(|pod| pod.ran_out_of_memory) {
            known.proven.insert(Case::Memory);
        } else if are_all(&[Loss::Restarted]) {
            known.prove_restart();
        }
        if known.affected.iter().filter(|pod| pod.ran_out_of_memory).count() > 1 {
            known.proven.insert(Case::SeveralOutOfMemory);
        }
        if known.affected.iter().all(is_explained) {
            known.given.insert(Output::Pods);
            known.ruled_out.insert(Case::Down);
        }
        known
    }

    fn lost_ingester(&self, name: &str, pod: Option<&ListedPod>) -> (Loss, AffectedPod) {
        let instance = find_instance(&self.instances, name);
        let pod = instance.and_then(|instance| instance.down_pod.as_ref()).or(pod);
        let loss = match pod {
            _ if instance.map_or(self.census.is_beyond_last_pod(name), InstanceEvidence::is_scaled_away) => {
                Loss::ScaledAway
            }
            Some(pod) if pod.is_down.is_some() => Loss::Down,
            Some(pod) if pod.has_restarted() && (pod.is_unready || !self.is_dead(name)) => Loss::Restarted,
            _ if self.census.is_running(name) => Loss::Unheard,
            _ => Loss::Unknown,
        };
        let crashed = pod.filter(|_| matches!(loss, Loss::Down | Loss::Restarted));
        let step = match loss {
            Loss::ScaledAway => Some(scale_down_step(name)),
            _ => crashed.and_then(|pod| step_for_pod(pod, name)),
        };

        let affected = AffectedPod {
            name: name.to_owned(),
            is_gone: loss == Loss::ScaledAway,
            ran_out_of_memory: crashed.is_some_and(reasons::ran_out_of_memory),
            is_outdated: crashed.is_some_and(|pod| self.holds_up_rollout(pod)),
            step: step.map(|it| it.render(&self.environment)),
        };
        (loss, affected)
    }

    /// An ingester that would answer for the ring.
    pub(crate) fn likely_pod(&self) -> Option<String> {
        self.instances.iter().find(|it| self.seems_alive(it)).map(|it| it.id.to_string())
    }

    fn seems_alive(&self, instance: &InstanceEvidence) -> bool {
        !instance.may_be_down() && !self.is_expired_everywhere(instance)
    }
}
