//! Diagnoses a Loki that ingests through Kafka, where a push goes to one partition and a query goes to one
//! owner of every partition.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::base::time::WallTime;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome::RequestOutcome;
use crate::doctor::rings::problem::partitions::{PartitionProblem as Problem, Served, query_availability};
use crate::doctor::rings::{Finding, FindingKind, ProcessEvidence, Verdict};
use crate::dskit::ring::{Operation, Partition, PartitionState};
use crate::loki::partitions::{extract_partition_id, is_queried, owner_instance_id};
use crate::loki::service::Availability;

/// An owner that has just registered activates its partition within this time.
const ACTIVATION_SECS: i64 = 60;

/// Whether a partition's owner can answer queries, ordered from worst to best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum OwnerHealth {
    Down,
    MaybeDown,
    /// The owner wasn't queried, so only its heartbeat shows that it is alive.
    Unverified,
    Responding,
}

impl ClusterEvidence<'_> {
    /// Whether any response shows the ingesters' partitions.
    pub(crate) fn shows_partitions(&self) -> bool {
        self.processes.iter().any(|process| ingester_partitions(process).is_some())
    }

    /// The finding on whether requests work when they are routed by partition. `None` if no response shows
    /// partitions, if queries don't use them, or if requests should work but a log shows that they fail.
    pub(crate) fn check_partition_availability(&self) -> Option<Finding> {
        let now = self.now()?;
        let mut partition_sets: Vec<_> = self.processes.iter().filter_map(ingester_partitions).collect();
        // Most processes show the same partitions.
        partition_sets.dedup();
        let findings = partition_sets.into_iter().filter_map(|partitions| {
            let kafka = self.background.kafka;
            let stopped_pushes = check_no_active_partition(partitions, Some(now))
                .filter(|_| kafka.is_none_or(|kafka| kafka.do_pushes_use_kafka))
                .map(|problem| self.word_partitions(problem));
            let do_queries_use_partitions = kafka.is_none_or(|kafka| kafka.do_queries_use_partitions);
            stopped_pushes
                .or_else(|| do_queries_use_partitions.then(|| self.diagnose_partitions(partitions, now)))
        });
        let worst = findings.min_by_key(|finding| finding.verdict)?;
        (worst.verdict == Verdict::Act || !self.log_failures.do_requests_fail()).then_some(worst)
    }

    fn diagnose_partitions(&self, partitions: &[Partition], now: WallTime) -> Finding {
        let queried: Vec<_> = partitions.iter().filter(|partition| is_queried(partition, now)).collect();
        let best_owner_health = |partition: &Partition| {
            partition.owners().iter().map(|id| self.owner_health(id)).max().unwrap_or(OwnerHealth::Down)
        };
        let partitions_with_best_owner = |health: OwnerHealth| {
            queried
                .iter()
                .copied()
                .filter(move |partition| best_owner_health(partition) == health)
                .collect::<Vec<_>>()
        };
        let owner_ids: BTreeSet<_> =
            partitions.iter().flat_map(Partition::owners).map(|id| owner_instance_id(id)).collect();
        let owners = || self.instances.iter().filter(|instance| owner_ids.contains(&*instance.id));
        let down: Vec<_> = owners().filter(|instance| instance.is_unreachable()).collect();

        let unserved = partitions_with_best_owner(OwnerHealth::Down);
        if let Some(first_unserved) = unserved.first() {
            let (owner, ring_pushes) = (owner_name(partitions, first_unserved), self.pushes_through_ring());
            return self.word_partitions(Problem::Unserved {
                partitions: unserved,
                owner,
                down,
                ring_pushes,
            });
        }
        let at_risk = partitions_with_best_owner(OwnerHealth::MaybeDown);
        if !at_risk.is_empty() {
            let suspects = owners()
                .filter(|instance| !instance.is_unreachable() && instance.may_be_unreachable())
                .collect();
            return self.word_partitions(Problem::AtRisk { partitions: at_risk, down, suspects });
        }
        // Owners that weren't queried may have died a moment ago.
        if !partitions_with_best_owner(OwnerHealth::Unverified).is_empty()
            && let Some(problem) = self.check_unverified_ingesters(Availability::Works)
        {
            let finding = self.word(problem);
            return if down.is_empty() {
                finding
            } else {
                finding.with_consequence("Every partition still has an owner.")
            };
        }
        self.word_partitions(Problem::Served(self.assess_served(&queried, down)))
    }

    fn assess_served<'a>(&'a self, queried: &[&'a Partition], down: Vec<&'a InstanceEvidence>) -> Served<'a> {
        let has_no_spare_owner = |partition: &&&Partition| {
            partition.owners().iter().filter(|id| self.owner_health(id) > OwnerHealth::Down).count() < 2
        };
        let without_spare: Vec<_> = queried.iter().filter(has_no_spare_owner).copied().collect();
        // The ingester ring may block requests that would work if they were routed by partition.
        let ring_failure = self
            .worst_if_down(InstanceEvidence::is_unreachable)
            .filter(|worst| self.background.kafka.is_none() && worst.outcome.worst() == Availability::Fails);
        let ring_pushes = self.pushes_through_ring().filter(|outcome| outcome.push != Availability::Works);
        let query = query_availability(&without_spare);
        let ring_pushes = ring_pushes.map(|outcome| RequestOutcome { query, ..outcome });
        Served { queried_count: queried.len(), without_spare, down, ring_pushes, ring_failure }
    }

    /// What the ring of the ingesters does to pushes, if a config says that they use it.
    fn pushes_through_ring(&self) -> Option<RequestOutcome> {
        self.background.kafka.filter(|kafka| kafka.do_pushes_use_ring)?;
        Some(self.worst_if_down(InstanceEvidence::is_unreachable)?.outcome)
    }

    fn owner_health(&self, id: &str) -> OwnerHealth {
        let position = self.instances.binary_search_by(|instance| (*instance.id).cmp(owner_instance_id(id)));
        match position.map(|index| &self.instances[index]) {
            Err(_) => OwnerHealth::Down,
            Ok(instance) if instance.is_unreachable() || !Operation::READ.is_healthy(instance.state) => {
                OwnerHealth::Down
            }
            Ok(instance) if instance.may_be_unreachable() => OwnerHealth::MaybeDown,
            Ok(instance) if instance.is_unverified() => OwnerHealth::Unverified,
            Ok(_) => OwnerHealth::Responding,
        }
    }

    /// The findings that follow from a process's partition ring response alone, each with its kind.
    pub(crate) fn partition_findings(
        &self,
        process: &ProcessEvidence,
    ) -> impl Iterator<Item = (FindingKind, Finding)> {
        let now = process.answer.as_ref().ok().and_then(|pages| pages.at);
        let now = self.now().or(now);
        let process_partitions = ingester_partitions(process);
        // If there is an ingester ring, `check_partition_availability` gives a better result.
        let standalone = process_partitions
            .filter(|_| self.views.is_empty())
            .map(|partitions| diagnose_without_ring(partitions, now, process));
        let anomalies = process_partitions.into_iter().flat_map(move |partitions| {
            [check_stuck_pending(partitions, now), check_unknown_partitions(partitions)]
        });
        let findings =
            standalone.into_iter().chain(anomalies.flatten()).map(|problem| self.word_partitions(problem));
        findings.map(|finding| (finding.kind(), finding))
    }
}

/// The partitions that a process shows. `None` if they belong to the dataobj consumers, whose partition ring
/// looks the same as the ingesters'.
fn ingester_partitions(process: &ProcessEvidence) -> Option<&[Partition]> {
    let partitions = process.answer.as_ref().ok()?.partitions.as_deref()?;
    let mut owners = partitions.iter().flat_map(Partition::owners).peekable();
    let are_dataobj_consumers = owners.peek().is_some() && owners.all(|owner| owner.contains("dataobj"));
    (!are_dataobj_consumers).then_some(partitions)
}

/// Reports failing pushes if no partition is active.
fn check_no_active_partition(partitions: &[Partition], now: Option<WallTime>) -> Option<Problem<'_>> {
    if partitions.iter().any(Partition::is_active) {
        return None;
    }
    let is_new = |partition: &Partition| {
        let age = now.map(|now| now.unix_secs() - partition.state_timestamp);
        partition.state == PartitionState::Pending && age.is_some_and(|age| age < ACTIVATION_SECS)
    };
    Some(Problem::NoneActive { is_new: partitions.iter().any(is_new) })
}

/// Diagnoses partitions without an ingester ring. Their owners are known, but not whether the owners are
/// running.
fn diagnose_without_ring<'a>(
    partitions: &'a [Partition],
    now: Option<WallTime>,
    process: &'a ProcessEvidence,
) -> Problem<'a> {
    if let Some(problem) = check_no_active_partition(partitions, now) {
        return problem;
    }
    let gets_queries =
        |partition: &&Partition| now.map_or_else(|| partition.is_active(), |now| is_queried(partition, now));
    let unserved: Vec<_> =
        partitions.iter().filter(gets_queries).filter(|partition| partition.owners().is_empty()).collect();
    match unserved.first() {
        Some(first) => Problem::Ownerless { owner: owner_name(partitions, first), partitions: unserved },
        None => Problem::OwnersUnverified(process),
    }
}

/// The ingester that should own a partition. Its name ends in the partition's number.
fn owner_name(partitions: &[Partition], partition: &Partition) -> Option<String> {
    let registered_name = partition.owners().first().map(|owner| owner_instance_id(owner).to_owned());
    let guess_name = || {
        let other_owner = partitions
            .iter()
            .flat_map(Partition::owners)
            .find(|owner| extract_partition_id(owner).is_some())?;
        Some(format!("{}-{}", other_owner.rsplit_once('-')?.0, partition.id))
    };
    registered_name.or_else(guess_name)
}

/// Reports a partition that has been Pending for too long.
fn check_stuck_pending(partitions: &[Partition], now: Option<WallTime>) -> Option<Problem<'_>> {
    let pending_age = |partition: &Partition| {
        let age = now?.since(WallTime::from_unix_secs(partition.state_timestamp))?;
        (partition.state == PartitionState::Pending && partition.state_timestamp > 0).then_some(age)
    };
    // Without an active partition, pushes fail, and that finding is more useful.
    let has_active = partitions.iter().any(Partition::is_active);
    let (stuck, age) = partitions
        .iter()
        .filter(|_| has_active)
        .find_map(|partition| Some((partition, pending_age(partition)?)))?;
    (age >= Duration::from_secs(ACTIVATION_SECS as u64)).then(|| Problem::StuckPending {
        partition: stuck,
        owner: owner_name(partitions, stuck),
        age,
    })
}

/// Reports owners of partitions that don't exist.
fn check_unknown_partitions(partitions: &[Partition]) -> Option<Problem<'_>> {
    let missing: Vec<_> =
        partitions.iter().filter(|partition| partition.state == PartitionState::Unknown).collect();
    let owners: Vec<_> = missing
        .iter()
        .flat_map(|partition| partition.owners())
        .map(|owner| owner_instance_id(owner))
        .collect();
    (!owners.is_empty()).then_some(Problem::Unknown { partitions: missing, owners })
}
