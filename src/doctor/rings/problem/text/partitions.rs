//! Words the state of a Loki that ingests through Kafka.

use std::time::Duration;

use super::{Class, finding};
use crate::base::text::{capitalize, format_short_list, is_or_are};
use crate::base::time::{WallTime, format_age};
use crate::cluster::command::Action;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::instances::InstanceEvidence;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::facts::process_outcome::RequestOutcome;
use crate::doctor::rings::pods::next_step::step_for_lost_instance;
use crate::doctor::rings::problem::partitions::{PartitionProblem, Served};
use crate::doctor::rings::requests::service::FORGET_WARNING;
use crate::doctor::rings::wording::{
    all_instances_subject, describe_pushes, describe_requests, fetch_ring_command, format_names,
};
use crate::doctor::rings::{Finding, NextStep, ProcessEvidence};
use crate::dskit::ring::{InstanceState, Partition};

const PENDING_EXPLANATION: &str = "An ingester first catches up with Kafka, then registers as the owner of its partition, and makes it Active 10 \
                       seconds later.";

const NO_OWNER_EXPLANATION: &str = "A query asks an owner of every partition. New logs wait in Kafka, and queries find them once an owner has \
                       read them.";

impl ClusterEvidence<'_> {
    pub(crate) fn word_partitions(&self, problem: PartitionProblem<'_>) -> Finding {
        use PartitionProblem as P;

        let class = problem.classify();
        match problem {
            P::NoneActive { is_new } => none_active(class, is_new),
            P::Unserved { partitions, owner, down, ring_pushes } => {
                self.unserved(class, &partitions, owner_step(owner), &down, ring_pushes)
            }
            P::AtRisk { partitions, down, suspects } => {
                let consequence = format!(
                    "queries fail, because no other ingester reads {}",
                    format_partitions(&partitions)
                );
                let headline = self.uncertain_headline(&down, &suspects, &consequence, true);
                let step = step_for_first(&suspects).unwrap_or_default();
                finding(class, headline, self.explain_losses(&suspects), step).with_instances(&suspects)
            }
            P::Served(served) => self.served(class, &served),
            P::Ownerless { partitions, owner } => {
                let verb = if partitions.len() == 1 { "has" } else { "have" };
                let headline = format!("Queries fail: {} {verb} no owner.", format_partitions(&partitions));
                finding(class, headline, NO_OWNER_EXPLANATION, owner_step(owner))
            }
            P::OwnersUnverified(process) => owners_unverified(class, process),
            P::StuckPending { partition, owner, age } => stuck_pending(class, partition, owner, age),
            P::Unknown { partitions, owners } => unknown(class, &partitions, &owners),
        }
    }

    fn unserved(
        &self,
        class: Class,
        partitions: &[&Partition],
        owner_step: NextStep,
        down: &[&InstanceEvidence],
        ring_pushes: Option<RequestOutcome>,
    ) -> Finding {
        let losses = (!down.is_empty()).then(|| self.describe_lost(down));
        let queries = format!("Queries fail: no healthy ingester reads {}.", format_partitions(partitions));
        let pushes = match ring_pushes {
            Some(outcome) => format!("{}.", capitalize(&describe_pushes(&outcome))),
            None => "Pushes don’t need an ingester: they go to Kafka.".to_owned(),
        };
        let headline = Headline::from_sentences(losses.into_iter().chain([queries, pushes]));
        let explanation = format!("{NO_OWNER_EXPLANATION}{}", self.kafka_settings_note());
        let step = step_for_first(down).unwrap_or(owner_step);
        self.with_loss_details(finding(class, headline, explanation, step), down)
    }

    fn served(&self, class: Class, served: &Served<'_>) -> Finding {
        let Served { queried_count, without_spare, down, ring_pushes, ring_failure } = served;
        let requests = match (ring_pushes, without_spare.len()) {
            (Some(outcome), _) => format!("{}.", capitalize(&describe_requests(outcome))),
            (None, 0) => "Nothing in the rings stops pushes or queries.".to_owned(),
            (None, count) if count == *queried_count => {
                "Pushes and queries work, but each partition has only 1 \
                                                         healthy owner. Losing one breaks queries."
                    .to_owned()
            }
            (None, count) => {
                let verb_phrase = if count == 1 {
                    "has only 1 healthy owner left"
                } else {
                    "have only 1 healthy owner each"
                };
                format!("Pushes and queries work, but {} {verb_phrase}.", format_partitions(without_spare))
            }
        };
        let total = self.instances.len();
        let state = if down.is_empty() {
            let are_active = self.instances.iter().all(|instance| instance.state == InstanceState::Active);
            let subject = all_instances_subject(total, "ingester", "ingesters");
            are_active.then(|| format!("{subject} {} ACTIVE.", is_or_are(total)))
        } else {
            Some(self.describe_lost(down))
        };
        let caveat = ring_failure.as_ref().map(|worst| {
            format!("For requests that still use the ring of the ingesters, {}.", worst.describe())
        });
        let headline = Headline::from_sentences(state.into_iter().chain([requests]).chain(caveat));
        let push_route = match self.background.kafka {
            Some(kafka) if kafka.do_pushes_use_ring => "Pushes use the ring of the ingesters",
            _ => "Pushes go to Kafka",
        };
        let settings_note = if ring_failure.is_some() { self.kafka_settings_note() } else { "" };
        let explanation =
            format!("{push_route}, and a query asks an owner of every partition.{settings_note}");
        self.with_loss_details(
            finding(class, headline, explanation, step_for_first(down).unwrap_or_default()),
            down,
        )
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

    /// Names the settings that a finding assumes, unless a config shows them.
    fn kafka_settings_note(&self) -> &'static str {
        if self.background.kafka.is_some() {
            return "";
        }
        " Pushes also use the ring of the ingesters unless distributor.ingester_writes_enabled is off. Queries use it unless \
         querier.query_partition_ingesters is on. Paste the configuration to be sure."
    }
}

/// Returns text such as `partition 2` or `partitions 2, 5 and 7`.
fn format_partitions(partitions: &[&Partition]) -> String {
    let ids: Vec<_> = partitions.iter().map(|partition| partition.id.to_string()).collect();
    let noun = if ids.len() == 1 { "partition" } else { "partitions" };
    format!("{noun} {}", format_short_list(&ids, 5))
}

fn step_for_first(lost: &[&InstanceEvidence]) -> Option<NextStep> {
    lost.first().map(|instance| step_for_lost_instance(instance))
}

fn owner_step(owner: Option<String>) -> NextStep {
    owner.map_or_else(NextStep::default, |name| {
        NextStep::with_command(format!("See whether {name} is running"), Action::Describe.on(&name))
    })
}

fn partition_logs_step(owner: &str) -> NextStep {
    NextStep::with_command(
        format!("See what {owner} logs about its partition"),
        Action::PartitionLines.on(owner),
    )
}

fn none_active(class: Class, is_new: bool) -> Finding {
    let headline = if is_new {
        "No partition is Active yet, and pushes to Kafka fail until one is."
    } else {
        "No partition is Active, so pushes to Kafka fail."
    };
    let step = NextStep::with_command("See which ingesters are running", Action::ListIngesters);
    finding(class, headline, PENDING_EXPLANATION, step)
}

fn owners_unverified(class: Class, process: &ProcessEvidence) -> Finding {
    finding(
        class,
        Headline::new(
            "Every partition has an owner.",
            "Only the ring of the ingesters shows whether these owners are healthy.",
        ),
        "With Kafka, pushes don’t need an ingester, but a query needs a healthy owner of every partition.",
        NextStep::with_command(
            "Also ask the same process for the ring of the ingesters",
            fetch_ring_command(Some(process)),
        ),
    )
}

fn stuck_pending(class: Class, partition: &Partition, owner: Option<String>, age: Duration) -> Finding {
    let lock_note = if partition.state_change_locked {
        " Its state is locked, and has to be unlocked first."
    } else {
        ""
    };
    let step = match owner {
        Some(owner) if !partition.owners().is_empty() => partition_logs_step(&owner),
        guess => owner_step(guess),
    };
    let age = format_age(Duration::from_secs(age.as_secs()));
    finding(
        class,
        format!("Partition {} has been Pending for {age} and gets no logs.", partition.id),
        format!("{PENDING_EXPLANATION}{lock_note} Meanwhile the other partitions take its share."),
        step,
    )
    .with_instances([partition.id.to_string()])
}

fn unknown(class: Class, partitions: &[&Partition], owners: &[&str]) -> Finding {
    let own = if owners.len() == 1 { "owns" } else { "own" };
    let exist = if partitions.len() == 1 { "doesn’t exist" } else { "don’t exist" };
    finding(
        class,
        format!("{} {own} {}, which {exist}.", format_names(owners), format_partitions(partitions)),
        "Pushes and queries skip such a partition, so its owner gets no logs from Kafka.",
        partition_logs_step(owners[0]),
    )
    .with_instances(owners)
}
