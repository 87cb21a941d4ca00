//! Diagnoses a Loki that ingests through Kafka, where a push goes to one partition and a query goes to one
//! owner of every partition.

use std::collections::BTreeSet;
use std::time::Duration;

use super::service::FORGET_WARNING;
use crate::base::text::{capitalize, format_short_list, is_or_are};
use crate::base::time::{WallTime, format_age};
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome::RequestOutcome;
use crate::doctor::rings::pods::next_step::step_for_lost_instance;
use crate::doctor::rings::wording::{
    all_instances_subject, describe_pushes, describe_requests, fetch_ring_command, format_names,
};
use crate::doctor::rings::{Finding, FindingKind, NextStep, ProcessEvidence, Verdict};
use crate::dskit::ring::{InstanceState, Operation, Partition, PartitionState};
use crate::loki::partitions::{extract_partition_id, is_queried, owner_instance_id};
use crate::loki::service::Availability;

/// An owner that has just registered activates its partition within this time.
const ACTIVATION_SECS: i64 = 60;

const PENDING_EXPLANATION: &str = "An ingester first catches up with Kafka, then registers as the owner of its partition, and makes it Active 10 \
                       seconds later.";

const NO_OWNER_EXPLANATION: &str = "A query asks an owner of every partition. New logs wait in Kafka, and queries find them once an owner has \
                       read them.";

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
                .filter(|_| kafka.is_none_or(|kafka| kafka.do_pushes_use_kafka));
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
        let loss_text = (!down.is_empty()).then(|| self.describe_lost(&down));

        let unserved = partitions_with_best_owner(OwnerHealth::Down);
        if let Some(first_unserved) = unserved.first() {
            let query_text =
                format!("Queries fail: no healthy ingester reads {}.", format_partitions(&unserved));
            let push_text = match self.pushes_through_ring() {
                Some(outcome) => format!("{}.", capitalize(&describe_pushes(&outcome))),
                None => "Pushes don’t need an ingester: they go to Kafka.".to_owned(),
            };
            let headline = Headline::from_sentences(loss_text.into_iter().chain([query_text, push_text]));
            let explanation = format!("{NO_OWNER_EXPLANATION}{}", self.kafka_settings_note());
            let step = down
                .first()
                .map(|instance| step_for_lost_instance(instance))
                .or_else(|| owner_step(partitions, first_unserved));
            let finding = Finding::new(
                FindingKind::Requests,
                Verdict::Act,
                headline,
                explanation,
                step.unwrap_or_default(),
            );
            return self.with_loss_details(finding, &down);
        }
        let at_risk = partitions_with_best_owner(OwnerHealth::MaybeDown);
        if !at_risk.is_empty() {
            let maybe_down: Vec<_> = owners()
                .filter(|instance| !instance.is_unreachable() && instance.may_be_unreachable())
                .collect();
            let consequence =
                format!("queries fail, because no other ingester reads {}", format_partitions(&at_risk));
            let headline = self.uncertain_headline(&down, &maybe_down, &consequence, true);
            let step = maybe_down
                .first()
                .map_or_else(NextStep::default, |instance| step_for_lost_instance(instance));
            let finding = Finding::new(
                FindingKind::Requests,
                Verdict::Act,
                headline,
                self.explain_losses(&maybe_down),
                step,
            );
            return finding.with_instances(&maybe_down);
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
        self.all_served_finding(&queried, &down, loss_text)
    }

    /// Adds to a finding the evidence that these ingesters are down, since when, and a warning.
    fn with_loss_details(&self, finding: Finding, down: &[&InstanceEvidence]) -> Finding {
        if down.is_empty() {
            return finding;
        }
        let since = down.iter().map(|instance| instance.heartbeat_at).max().filter(|_| self.skews.is_empty());
        let since = since.map(WallTime::from_unix_secs);
        let explanation = format!("{} {}", self.explain_losses(down), finding.why);
        Finding { since, why: explanation, ..finding }.with_instances(down).with_warning(FORGET_WARNING)
    }

    /// The finding for a cluster in which every partition has a healthy owner.
    fn all_served_finding(
        &self,
        queried: &[&Partition],
        down: &[&InstanceEvidence],
        loss_text: Option<String>,
    ) -> Finding {
        let has_no_spare_owner = |partition: &&&Partition| {
            partition.owners().iter().filter(|id| self.owner_health(id) > OwnerHealth::Down).count() < 2
        };
        let without_spare: Vec<_> = queried.iter().filter(has_no_spare_owner).copied().collect();
        let availability = if without_spare.is_empty() { Availability::Works } else { Availability::NoSpare };
        let availability_text = match availability {
            Availability::Works => "Nothing in the rings stops pushes or queries.".to_owned(),
            _ if without_spare.len() == queried.len() => {
                "Pushes and queries work, but each partition has only 1 healthy owner. Losing one breaks queries.".to_owned()
            }
            _ => {
                let verb_phrase = if without_spare.len() == 1 { "has only 1 healthy owner left" } else { "have only 1 healthy owner each" };
                format!("Pushes and queries work, but {} {verb_phrase}.", format_partitions(&without_spare))
            }
        };
        let total = self.instances.len();
        let are_active =
            down.is_empty() && self.instances.iter().all(|instance| instance.state == InstanceState::Active);
        let active_text = are_active.then(|| {
            format!("{} {} ACTIVE.", all_instances_subject(total, "ingester", "ingesters"), is_or_are(total))
        });
        // The ingester ring may block requests that would work if they were routed by partition.
        let ring_failure = self
            .worst_if_down(InstanceEvidence::is_unreachable)
            .filter(|worst| self.background.kafka.is_none() && worst.outcome.worst() == Availability::Fails);
        let ring_failure_text = ring_failure.as_ref().map(|worst| {
            format!("For requests that still use the ring of the ingesters, {}.", worst.describe())
        });
        let (availability, availability_text) =
            match self.pushes_through_ring().filter(|outcome| outcome.push != Availability::Works) {
                Some(outcome) => {
                    let outcome = RequestOutcome { query: availability, ..outcome };
                    (outcome.worst(), format!("{}.", capitalize(&describe_requests(&outcome))))
                }
                None => (availability, availability_text),
            };
        let headline = Headline::from_sentences(
            active_text.or(loss_text).into_iter().chain([availability_text]).chain(ring_failure_text),
        );
        let push_route = match self.background.kafka {
            Some(kafka) if kafka.do_pushes_use_ring => "Pushes use the ring of the ingesters",
            _ => "Pushes go to Kafka",
        };
        let settings_note = if ring_failure.is_some() { self.kafka_settings_note() } else { "" };
        let explanation =
            format!("{push_route}, and a query asks an owner of every partition.{settings_note}");
        let step = down.first().map_or_else(NextStep::default, |instance| step_for_lost_instance(instance));
        self.with_loss_details(
            Finding::new(FindingKind::Requests, availability.into(), headline, explanation, step),
            down,
        )
    }

    /// What the ring of the ingesters does to pushes, if a config says that they use it.
    fn pushes_through_ring(&self) -> Option<RequestOutcome> {
        self.background.kafka.filter(|kafka| kafka.do_pushes_use_ring)?;
        Some(self.worst_if_down(InstanceEvidence::is_unreachable)?.outcome)
    }

    /// Names the settings that a finding assumes, unless a config shows them.
    fn kafka_settings_note(&self) -> &'static str {
        if self.background.kafka.is_some() {
            return "";
        }
        " Pushes also use the ring of the ingesters unless distributor.ingester_writes_enabled is off. Queries use it unless \
         querier.query_partition_ingesters is on. Paste the configuration to be sure."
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
        let standalone_finding = process_partitions
            .filter(|_| self.views.is_empty())
            .map(|partitions| diagnose_without_ring(partitions, now, process));
        let anomalies = process_partitions.into_iter().flat_map(move |partitions| {
            [check_stuck_pending(partitions, now), check_unknown_partitions(partitions)]
        });
        standalone_finding.into_iter().chain(anomalies.flatten()).map(|finding| (finding.kind(), finding))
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

/// Returns text such as `partition 2` or `partitions 2, 5 and 7`.
fn format_partitions(partitions: &[&Partition]) -> String {
    let ids: Vec<_> = partitions.iter().map(|partition| partition.id.to_string()).collect();
    let noun = if ids.len() == 1 { "partition" } else { "partitions" };
    format!("{noun} {}", format_short_list(&ids, 5))
}

/// Reports failing pushes if no partition is active.
fn check_no_active_partition(partitions: &[Partition], now: Option<WallTime>) -> Option<Finding> {
    if partitions.iter().any(Partition::is_active) {
        return None;
    }
    let is_new = |partition: &Partition| {
        let age = now.map(|now| now.unix_secs() - partition.state_timestamp);
        partition.state == PartitionState::Pending && age.is_some_and(|age| age < ACTIVATION_SECS)
    };
    let (verdict, headline) = if partitions.iter().any(is_new) {
        (Verdict::Wait, "No partition is Active yet, and pushes to Kafka fail until one is.")
    } else {
        (Verdict::Act, "No partition is Active, so pushes to Kafka fail.")
    };
    let step = NextStep::with_command("See which ingesters are running", Action::ListIngesters);
    Some(Finding::new(FindingKind::Requests, verdict, headline, PENDING_EXPLANATION, step))
}

/// Diagnoses partitions without an ingester ring. Their owners are known, but not whether the owners are
/// running.
fn diagnose_without_ring(
    partitions: &[Partition],
    now: Option<WallTime>,
    process: &ProcessEvidence,
) -> Finding {
    if let Some(finding) = check_no_active_partition(partitions, now) {
        return finding;
    }
    let gets_queries =
        |partition: &&Partition| now.map_or_else(|| partition.is_active(), |now| is_queried(partition, now));
    let unserved: Vec<_> =
        partitions.iter().filter(gets_queries).filter(|partition| partition.owners().is_empty()).collect();
    let Some(first_unserved) = unserved.first() else {
        return Finding::new(
            FindingKind::Unverified,
            Verdict::CantTell,
            Headline::new(
                "Every partition has an owner.",
                "Only the ring of the ingesters shows whether these owners are healthy.",
            ),
            "With Kafka, pushes don’t need an ingester, but a query needs a healthy owner of every partition.",
            NextStep::with_command(
                "Also ask the same process for the ring of the ingesters",
                fetch_ring_command(Some(process)),
            ),
        );
    };
    let verb = if unserved.len() == 1 { "has" } else { "have" };
    Finding::new(
        FindingKind::Requests,
        Verdict::Act,
        format!("Queries fail: {} {verb} no owner.", format_partitions(&unserved)),
        NO_OWNER_EXPLANATION,
        owner_step(partitions, first_unserved).unwrap_or_default(),
    )
}

/// A step that checks the ingester that should own a partition. The ingester's name ends in the partition's
/// number.
fn owner_step(partitions: &[Partition], partition: &Partition) -> Option<NextStep> {
    let registered_name = partition.owners().first().map(|owner| owner_instance_id(owner).to_owned());
    let guess_name = || {
        let other_owner = partitions
            .iter()
            .flat_map(Partition::owners)
            .find(|owner| extract_partition_id(owner).is_some())?;
        Some(format!("{}-{}", other_owner.rsplit_once('-')?.0, partition.id))
    };
    let name = registered_name.or_else(guess_name)?;
    Some(NextStep::with_command(format!("See whether {name} is running"), Action::Describe.on(&name)))
}

/// Reports a partition that has been Pending for too long.
fn check_stuck_pending(partitions: &[Partition], now: Option<WallTime>) -> Option<Finding> {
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
    if age < Duration::from_secs(ACTIVATION_SECS as u64) {
        return None;
    }
    let lock_note =
        if stuck.state_change_locked { " Its state is locked, and has to be unlocked first." } else { "" };
    let owner = stuck.owners().first().map_or("", |owner| owner_instance_id(owner));
    let step = match owner {
        "" => owner_step(partitions, stuck).unwrap_or_default(),
        _ => partition_logs_step(owner),
    };
    let age = format_age(Duration::from_secs(age.as_secs()));
    let finding = Finding::new(
        FindingKind::PartitionPending,
        Verdict::CantTell,
        format!("Partition {} has been Pending for {age} and gets no logs.", stuck.id),
        format!("{PENDING_EXPLANATION}{lock_note} Meanwhile the other partitions take its share."),
        step,
    );
    Some(finding.with_instances([stuck.id.to_string()]))
}

/// Reports owners of partitions that don't exist.
fn check_unknown_partitions(partitions: &[Partition]) -> Option<Finding> {
    let missing: Vec<_> =
        partitions.iter().filter(|partition| partition.state == PartitionState::Unknown).collect();
    let owners: Vec<_> = missing
        .iter()
        .flat_map(|partition| partition.owners())
        .map(|owner| owner_instance_id(owner))
        .collect();
    let first_owner = owners.first()?;
    let owns_verb = if owners.len() == 1 { "owns" } else { "own" };
    let exist_phrase = if missing.len() == 1 { "doesn’t exist" } else { "don’t exist" };
    let finding = Finding::new(
        FindingKind::PartitionUnknown,
        Verdict::CantTell,
        format!(
            "{} {owns_verb} {}, which {exist_phrase}.",
            format_names(&owners),
            format_partitions(&missing)
        ),
        "Pushes and queries skip such a partition, so its owner gets no logs from Kafka.",
        partition_logs_step(first_owner),
    );
    Some(finding.with_instances(owners))
}

fn partition_logs_step(owner: &str) -> NextStep {
    NextStep::with_command(
        format!("See what {owner} logs about its partition"),
        Action::PartitionLines.on(owner),
    )
}
