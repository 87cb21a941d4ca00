//! Checks a Loki that ingests through Kafka, where a push goes to one partition and a query goes to one owner
//! of every partition.

use std::collections::BTreeSet;

use ringside_cluster::command::Action;
use ringside_engine::base::text::{capitalize, format_short_list};
use ringside_engine::base::time::WallTime;
use ringside_engine::dskit::ring::{InstanceState, Operation, Partition, PartitionState};
use ringside_engine::loki::partitions::{extract_partition_id, is_queried, owner_instance_id};
use ringside_engine::loki::service::Availability;
use ringside_finding::{Diagnostic, DiagnosticStep, FindingKind as Kind, Verdict};

use super::undecided::unverified_ingesters;
use crate::rings::ProcessEvidence;
use crate::rings::facts::instances::{InstanceEvidence, find_instance};
use crate::rings::facts::overview::ClusterEvidence;
use crate::rings::facts::process_outcome::RequestOutcome;
use crate::rings::pods::next_step::step_for_lost_instance;
use crate::rings::wording::{
    FORGET_WARNING, agree, describe_pushes, describe_requests, fetch_command, format_names, format_secs,
};

/// An owner that has just registered activates its partition within this time.
const ACTIVATION_SECS: i64 = 60;

const PENDING_EXPLANATION: &str = "An ingester first catches up with Kafka, then registers as the owner of its partition, and makes it \
     Active 10 seconds later.";

const NO_OWNER_EXPLANATION: &str = "A query asks an owner of every partition. New logs wait in Kafka, and queries find them once an owner \
     has read them.";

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

    /// Whether requests work when they are routed by partition. `None` if no response shows partitions, if
    /// queries don't use them, or if requests should work but a log shows that they fail.
    pub(super) fn check_partition_availability(&self) -> Option<Diagnostic<'_>> {
        let (now, kafka) = (self.now()?, self.background.kafka);
        let mut partition_sets: Vec<_> = self.processes.iter().filter_map(ingester_partitions).collect();
        // Most processes show the same partitions.
        partition_sets.dedup();
        let found = partition_sets.into_iter().filter_map(|partitions| {
            if kafka.is_none_or(|kafka| kafka.do_pushes_use_kafka)
                && let Some(diagnostic) = none_active(partitions, Some(now))
            {
                return Some(diagnostic);
            }
            let are_queried = kafka.is_none_or(|kafka| kafka.do_queries_use_partitions);
            are_queried.then(|| self.diagnose_partitions(partitions, now))
        });
        let worst = found.min_by_key(|diagnostic| diagnostic.verdict)?;
        (worst.verdict == Verdict::Act || !self.log_failures.do_requests_fail()).then_some(worst)
    }

    fn diagnose_partitions<'a>(&'a self, partitions: &'a [Partition], now: WallTime) -> Diagnostic<'a> {
        let queried: Vec<_> = partitions.iter().filter(|partition| is_queried(partition, now)).collect();
        let best_owner = |partition: &Partition| {
            partition.owners().iter().map(|id| self.owner_health(id)).max().unwrap_or(OwnerHealth::Down)
        };
        let with_best_owner = |health| -> Vec<_> {
            queried.iter().copied().filter(|partition| best_owner(partition) == health).collect()
        };
        let owner_ids: BTreeSet<_> =
            partitions.iter().flat_map(Partition::owners).map(|id| owner_instance_id(id)).collect();
        let lost = self.instances_where(|it| owner_ids.contains(&*it.id) && it.may_be_unreachable());
        let (down, suspects): (Vec<_>, Vec<_>) = lost.into_iter().partition(|it| it.is_unreachable());

        let unserved = with_best_owner(OwnerHealth::Down);
        if let Some(first) = unserved.first() {
            return self.with_losses(Verdict::Act, down, owner_step(partitions, first)).describe(
                move |text| {
                    let unserved = format_partitions(&unserved);
                    text.state(format!("Queries fail: no healthy ingester reads {unserved}."));
                    match self.pushes_through_ring() {
                        Some(outcome) => text.state(format!("{}.", capitalize(&describe_pushes(&outcome)))),
                        None => text.state("Pushes don’t need an ingester: they go to Kafka."),
                    }
                    text.explain(NO_OWNER_EXPLANATION);
                    text.explain(self.kafka_settings_note());
                },
            );
        }
        let at_risk = with_best_owner(OwnerHealth::MaybeDown);
        if let ([_, ..], [suspect, ..]) = (&at_risk[..], &suspects[..]) {
            let diagnostic = Diagnostic::new(Kind::Requests, Verdict::Act, step_for_lost_instance(suspect));
            return diagnostic.about(&suspects).describe(move |text| {
                let effect =
                    format!("queries fail, because no other ingester reads {}", format_partitions(&at_risk));
                self.state_suspects(text, &down, &suspects, &effect, true);
                self.explain_losses(text, &suspects);
            });
        }
        // Owners that weren't queried may have died a moment ago.
        if !with_best_owner(OwnerHealth::Unverified).is_empty()
            && let Some(mut diagnostic) = unverified_ingesters(self, Availability::Works)
        {
            if !down.is_empty() {
                diagnostic.add_detail(|text| text.state("Every partition still has an owner."));
            }
            return diagnostic;
        }
        self.served(queried, down)
    }

    /// Every partition has a healthy owner.
    fn served<'a>(&'a self, queried: Vec<&'a Partition>, down: Vec<&'a InstanceEvidence>) -> Diagnostic<'a> {
        let has_no_spare = |partition: &&Partition| {
            partition.owners().iter().filter(|id| self.owner_health(id) > OwnerHealth::Down).count() < 2
        };
        let without_spare: Vec<_> = queried.iter().copied().filter(has_no_spare).collect();
        let query = if without_spare.is_empty() { Availability::Works } else { Availability::NoSpare };
        let ring_pushes = self.pushes_through_ring().filter(|outcome| outcome.push != Availability::Works);
        let outcome = ring_pushes.map(|outcome| RequestOutcome { query, ..outcome });
        let are_active = down.is_empty() && self.instances.iter().all(|it| it.state == InstanceState::Active);
        let verdict = outcome.map_or(query, |outcome| outcome.worst()).into();
        self.with_losses(verdict, down, DiagnosticStep::default()).describe(move |text| {
            if are_active {
                text.state(self.describe_all_active());
            }
            match (outcome, without_spare.len()) {
                (Some(outcome), _) => text.state(format!("{}.", capitalize(&describe_requests(&outcome)))),
                (None, 0) => text.state("Nothing in the rings stops pushes or queries."),
                (None, count) if count == queried.len() => text.state(
                    "Pushes and queries work, but each partition has only 1 healthy owner. Losing one \
                         breaks queries.",
                ),
                (None, count) => text.state(format!(
                    "Pushes and queries work, but {} {}.",
                    format_partitions(&without_spare),
                    agree(count, "has only 1 healthy owner left", "have only 1 healthy owner each")
                )),
            }
            let route = match self.background.kafka {
                Some(kafka) if kafka.do_pushes_use_ring => "use the ring of the ingesters",
                _ => "go to Kafka",
            };
            text.explain(format!("Pushes {route}, and a query asks an owner of every partition."));
            // The ingester ring may block requests that would work if they were routed by partition.
            if self.background.kafka.is_none()
                && let Some(worst) = self.worst_if_down(InstanceEvidence::is_unreachable)
                && worst.outcome.worst() == Availability::Fails
            {
                let effect = worst.describe();
                text.state(format!("For requests that still use the ring of the ingesters, {effect}."));
                text.explain(self.kafka_settings_note());
            }
        })
    }

    /// Begins with the owners that are down. `step` is for when there are none.
    fn with_losses<'a>(
        &'a self,
        verdict: Verdict,
        down: Vec<&'a InstanceEvidence>,
        step: DiagnosticStep,
    ) -> Diagnostic<'a> {
        let Some(first) = down.first() else { return Diagnostic::new(Kind::Requests, verdict, step) };
        let diagnostic = Diagnostic::new(Kind::Requests, verdict, step_for_lost_instance(first));
        diagnostic.about(&down).since(self.lost_since(&down)).describe(move |text| {
            text.state(self.describe_lost(&down));
            self.explain_losses(text, &down);
            text.warn(FORGET_WARNING);
        })
    }

    /// Names the settings that a finding assumes, unless a config shows them.
    fn kafka_settings_note(&self) -> &'static str {
        if self.background.kafka.is_some() {
            return "";
        }
        "Pushes also use the ring of the ingesters unless distributor.ingester_writes_enabled is off. \
         Queries use it unless querier.query_partition_ingesters is on. Add the configuration to be sure."
    }

    /// What the ring of the ingesters does to pushes, if a config says that they use it.
    fn pushes_through_ring(&self) -> Option<RequestOutcome> {
        self.background.kafka.filter(|kafka| kafka.do_pushes_use_ring)?;
        Some(self.worst_if_down(InstanceEvidence::is_unreachable)?.outcome)
    }

    fn owner_health(&self, id: &str) -> OwnerHealth {
        let owner = find_instance(&self.instances, owner_instance_id(id));
        match owner.filter(|owner| !owner.is_unreachable() && Operation::READ.is_healthy(owner.state)) {
            None => OwnerHealth::Down,
            Some(owner) if owner.may_be_unreachable() => OwnerHealth::MaybeDown,
            Some(owner) if owner.is_unverified() => OwnerHealth::Unverified,
            Some(_) => OwnerHealth::Responding,
        }
    }
}

/// What follows from a process's partition ring alone.
pub(crate) fn check<'a>(evidence: &ClusterEvidence<'_>, process: &'a ProcessEvidence) -> Vec<Diagnostic<'a>> {
    let Some(partitions) = ingester_partitions(process) else { return Vec::new() };
    let now = evidence.now().or_else(|| process.pages()?.at);
    let requests = evidence.views.is_empty().then(|| without_ring(partitions, now, process));
    [requests, stuck_pending(partitions, now), unknown_partitions(partitions)].into_iter().flatten().collect()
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
fn none_active(partitions: &[Partition], now: Option<WallTime>) -> Option<Diagnostic<'_>> {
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
    let step = DiagnosticStep::new("See which ingesters are running", Action::ListIngesters);
    Some(Diagnostic::new(Kind::Requests, verdict, step).describe(move |text| {
        text.state(headline);
        text.explain(PENDING_EXPLANATION);
    }))
}

/// Diagnoses partitions without an ingester ring. Their owners are known, but not whether the owners are
/// running.
fn without_ring<'a>(
    partitions: &'a [Partition],
    now: Option<WallTime>,
    process: &'a ProcessEvidence,
) -> Diagnostic<'a> {
    if let Some(problem) = none_active(partitions, now) {
        return problem;
    }
    let gets_queries =
        |partition: &&Partition| now.map_or_else(|| partition.is_active(), |now| is_queried(partition, now));
    let unserved: Vec<_> =
        partitions.iter().filter(gets_queries).filter(|partition| partition.owners().is_empty()).collect();
    if let Some(first) = unserved.first() {
        let step = owner_step(partitions, first);
        return Diagnostic::new(Kind::Requests, Verdict::Act, step).describe(move |text| {
            let verb = agree(unserved.len(), "has", "have");
            text.state(format!("Queries fail: {} {verb} no owner.", format_partitions(&unserved)));
            text.explain(NO_OWNER_EXPLANATION);
        });
    }
    let command = fetch_command(Some(process), Action::Ring);
    let step = DiagnosticStep::new("Also ask the same process for the ring of the ingesters", command);
    Diagnostic::new(Kind::Unverified, Verdict::CantTell, step).describe(|text| {
        text.state("Every partition has an owner.");
        text.state("Only the ring of the ingesters shows whether these owners are healthy.");
        text.explain(
            "With Kafka, pushes don’t need an ingester, but a query needs a healthy owner of every \
             partition.",
        );
    })
}

/// Looks at the ingester that should own a partition. Its name ends in the partition's number.
fn owner_step(partitions: &[Partition], partition: &Partition) -> DiagnosticStep {
    let registered_name = partition.owners().first().map(|owner| owner_instance_id(owner).to_owned());
    let guess_name = || {
        let mut owners = partitions.iter().flat_map(Partition::owners);
        let other_owner = owners.find(|owner| extract_partition_id(owner).is_some())?;
        Some(format!("{}-{}", other_owner.rsplit_once('-')?.0, partition.id))
    };
    let Some(name) = registered_name.or_else(guess_name) else { return DiagnosticStep::default() };
    DiagnosticStep::new(format!("See whether {name} is running"), Action::Describe.on(&name))
}

fn partition_logs_step(owner: &str) -> DiagnosticStep {
    DiagnosticStep::new(
        format!("See what {owner} logs about its partition"),
        Action::PartitionLines.on(owner),
    )
}

fn stuck_pending(partitions: &[Partition], now: Option<WallTime>) -> Option<Diagnostic<'_>> {
    let stuck = partitions.iter().find(|it| it.state == PartitionState::Pending && it.state_timestamp > 0)?;
    let age_secs = now?.unix_secs() - stuck.state_timestamp;
    // Without an active partition, pushes fail, and that is more useful to know.
    if age_secs < ACTIVATION_SECS || !partitions.iter().any(Partition::is_active) {
        return None;
    }
    let step = match stuck.owners().first() {
        Some(owner) => partition_logs_step(owner_instance_id(owner)),
        None => owner_step(partitions, stuck),
    };
    let diagnostic = Diagnostic::new(Kind::PartitionPending, Verdict::CantTell, step);
    Some(diagnostic.about([stuck.id.to_string()]).describe(move |text| {
        let age = format_secs(age_secs);
        text.state(format!("Partition {} has been Pending for {age} and gets no logs.", stuck.id));
        text.explain(PENDING_EXPLANATION);
        if stuck.state_change_locked {
            text.explain("Its state is locked, and has to be unlocked first.");
        }
        text.explain("Meanwhile the other partitions take its share.");
    }))
}

/// Ingesters own partitions that don't exist.
fn unknown_partitions(partitions: &[Partition]) -> Option<Diagnostic<'_>> {
    let missing: Vec<_> = partitions.iter().filter(|it| it.state == PartitionState::Unknown).collect();
    let owners: Vec<_> = missing.iter().flat_map(|it| it.owners()).map(|id| owner_instance_id(id)).collect();
    let step = partition_logs_step(owners.first()?);
    let diagnostic = Diagnostic::new(Kind::PartitionUnknown, Verdict::CantTell, step).about(&owners);
    Some(diagnostic.describe(move |text| {
        let own = agree(owners.len(), "owns", "own");
        let exist = agree(missing.len(), "doesn’t exist", "don’t exist");
        text.state(format!("{} {own} {}, which {exist}.", format_names(owners), format_partitions(&missing)));
        text.explain("Pushes and queries skip such a partition, so its owner gets no logs from Kafka.");
    }))
}

/// Returns text such as `partition 2` or `partitions 2, 5 and 7`.
fn format_partitions(partitions: &[&Partition]) -> String {
    let ids: Vec<_> = partitions.iter().map(|partition| partition.id.to_string()).collect();
    format!("{} {}", agree(ids.len(), "partition", "partitions"), format_short_list(&ids, 5))
}
