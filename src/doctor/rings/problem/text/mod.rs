//! Words a `Problem`. These files may look up details in the evidence, but decide no verdict.

mod heartbeats;
mod history;
mod membership;
pub(crate) mod other_rings;
mod partitions;
mod pods;
mod requests;
mod structure;
mod without_rings;

use super::Problem;
use crate::doctor::finding::Headline;
use crate::doctor::rings::facts::overview::ClusterEvidence;
use crate::doctor::rings::{Finding, FindingKind, NextStep, Verdict};

const KEEP_ENTRY_WARNING: &str = "Never remove the entry of a running process from the ring.";

/// The kind and the verdict of the problem that is being worded.
type Class = (FindingKind, Verdict);

fn finding(
    (kind, verdict): Class,
    headline: impl Into<Headline>,
    why: impl Into<String>,
    step: NextStep,
) -> Finding {
    Finding::new(kind, verdict, headline, why, step)
}

impl ClusterEvidence<'_> {
    pub(crate) fn word(&self, problem: Problem<'_>) -> Finding {
        let class = problem.classify();
        match problem {
            Problem::Unverified(facts) => self.unverified(class, &facts),
            Problem::SingleIngester(id) => self.single_ingester(class, id),
            Problem::ZonesUnknown { down, suspects, aware, unaware } if suspects.is_empty() => {
                self.losses_by_zones(class, &down, &aware, &unaware)
            }
            Problem::ZonesUnknown { down, suspects, aware, unaware } => {
                self.suspects_by_zones(class, &down, &suspects, &aware, &unaware)
            }
            Problem::Forgettable { dead, after } => requests::forgettable(class, &dead, &after),
            Problem::GrpcPortClosed(cut_off) => requests::grpc_port_closed(class, &cut_off),
            Problem::ClockOff { skew, is_down, .. } => self.clock_off(class, skew, is_down),
            Problem::ClocksDiffer { skew, other, .. } => heartbeats::clocks_differ(class, skew, other),
            Problem::Isolated { skew, .. } => self.isolated(class, skew),
            Problem::ShortTimeout { view, age } => heartbeats::short_timeout(class, view, age),
            Problem::MissingHeartbeats(affected, fault) => self.missing_heartbeats(class, &affected, &fault),
            Problem::Hung { hung, do_pushes_fail } => self.hung(class, &hung, do_pushes_fail),
            Problem::Split { sides, cause, is_new } => self.split(class, &sides, &cause, is_new),
            Problem::DuplicateId(id, addrs) => membership::duplicate_id(id, addrs),
            Problem::DuplicateMember(name, addrs) => membership::duplicate_member(class, name, &addrs),
            Problem::FactorMismatch(extremes) => membership::factor_mismatch(class, extremes),
            Problem::WrongAddress { ids, advertised, actual, worst } => {
                membership::wrong_address(class, &ids, advertised, actual, &worst)
            }
            Problem::RunningWithoutEntry(names) => membership::running_without_entry(class, &names),
            Problem::DownWithoutEntry(names, pod) => membership::down_without_entry(class, &names, pod),
            Problem::NoneReady { .. } => self.none_ready(class),
            Problem::WaitingWithoutRings => membership::waiting_without_rings(class),
            Problem::ReadinessBlocked { waiting, blockers } => {
                membership::readiness_blocked(class, &waiting, &blockers)
            }
            Problem::Transient(instances) => membership::transient(class, &instances),
        }
    }
}
