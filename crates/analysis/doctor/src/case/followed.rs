//! Turns the results of following a cluster into evidence, as if its answers and its pod list had been pasted.

use ringside_cluster::follow::answer::Reply;
use ringside_cluster::follow::{FollowedCluster, contemporaries};
use ringside_cluster::pasted::ProcessPages;
use ringside_cluster::watch::Source;

use crate::rings::ProcessEvidence;
use crate::rings::facts::background::PodCensus;
use crate::rings::facts::gather;
pub use crate::rings::membership::upgrade::find_start_error;

/// Adds the cluster's pods to the evidence from other inputs. `sources` are the pods' histories. Results that
/// aren't live add nothing, so that they can't pass for a healthy cluster.
pub fn add_followed(
    processes: &mut Vec<ProcessEvidence>,
    census: &mut PodCensus,
    cluster: &FollowedCluster,
    sources: &[&Source],
) {
    let Some(now) = cluster.live_at() else { return };
    let comparable = contemporaries(sources, now);
    for pod in cluster.pods() {
        let evidence_in = |sources: &[&Source]| {
            ProcessEvidence::from_source(sources.iter().find(|source| *source.name == *pod.name)?, now)
        };
        let with_result = |answer| ProcessEvidence::new(&pod.name, answer);
        let pasted_index = processes.iter().position(|process| process.name == pod.name);
        let process = match pod.reply(now) {
            Some(Reply::Answered(readiness)) => {
                let with_ring = evidence_in(&comparable).filter(|process| process.pages().is_some());
                let process = with_ring.unwrap_or_else(|| with_result(Ok(ProcessPages::default())));
                ProcessEvidence { readiness: Some(*readiness), ..process }
            }
            // A description that the user pasted says more than the list does.
            _ if pasted_index.is_some_and(|index| processes[index].is_reported_down()) => continue,
            _ if let Some(described) = evidence_in(sources).filter(ProcessEvidence::is_reported_down) => {
                described
            }
            Some(Reply::Silent(reason)) => with_result(Err(reason.clone())),
            Some(Reply::Unknown(_)) | None => continue,
        };
        match pasted_index {
            Some(index) => processes[index] = process,
            None => processes.push(process),
        }
    }
    gather::add_pages(processes, "pods", &cluster.pod_list);
    census.live = cluster.access.clone().map(Into::into);
    census.reported_down.clear();
    census.add("pods", &cluster.pod_list);
    for (name, text) in &cluster.observed {
        // It is a few seconds old, and mustn't make a pod look alive that has failed since.
        if !census.is_down(name) && !processes.iter().any(|it| it.name == *name && it.answer.is_err()) {
            gather::add_pages(processes, name, text);
            census.add(name, text);
        }
    }
    census.add_ring_histories(sources, now);
    census.queried.extend(cluster.pods().iter().map(|pod| pod.name.clone()));
}

#[cfg(test)]
#[allow(dead_code, reason = "these tests need only a part of it")]
#[path = "../../../../core/cluster/src/follow/tests/rig.rs"]
mod rig;

#[cfg(test)]
mod tests {
    use super::rig::{Fault, Rig};
    use super::*;
    use crate::case::ClusterInputs;
    use crate::rings::{ClusterDiagnosis, Verdict};

    fn diagnose(rig: &Rig) -> ClusterDiagnosis {
        let (mut processes, mut census) = (Vec::new(), PodCensus::default());
        add_followed(&mut processes, &mut census, &rig.cluster, &rig.sources.values().collect::<Vec<_>>());
        ClusterInputs { census, ..ClusterInputs::new(processes, &[], None) }.diagnose(rig.now()).situation
    }

    #[test]
    fn a_cluster_is_healthy_once_all_its_ingesters_have_answered() {
        let mut rig = Rig::new(100);
        rig.round();
        assert_eq!(diagnose(&rig).verdict, Verdict::CantTell);
        for _ in 0..20 {
            rig.round();
            assert_eq!(diagnose(&rig).verdict, Verdict::Healthy);
        }
        rig.lose_contact();
        assert_eq!(diagnose(&rig).verdict, Verdict::CantTell);
    }

    #[test]
    fn faults_are_named_in_small_and_large_clusters() {
        for pod_count in [3, 100] {
            let last_pod = format!("loki-{}", pod_count - 1);
            for (fault, round_count, expected) in [
                (Fault::CrashLoop, 1, "CrashLoopBackOff"),
                (Fault::Refuses, 9, "down"),
                (Fault::Alone, 3, "2 rings"),
            ] {
                let mut rig = Rig::new(pod_count);
                rig.rounds(2);
                rig.break_pod(pod_count - 1, fault);
                rig.rounds(round_count);
                let diagnosis = diagnose(&rig);
                let text = format!("{} {}", diagnosis.headline, diagnosis.findings[0].why);
                assert!(diagnosis.verdict.needs_attention(), "{text}");
                assert!(text.contains(&last_pod) && text.contains(expected), "{text}");
            }
        }
    }

    #[test]
    fn a_pod_that_may_not_be_asked_is_neither_healthy_nor_down() {
        let mut rig = Rig::new(3);
        rig.round();
        rig.break_pod(2, Fault::Forbidden);
        rig.round();
        assert_eq!(diagnose(&rig).verdict, Verdict::CantTell);
    }
}
