//! Finds what the run of an action takes for granted. The table names the same for its events.

use ringside_change::condition::Proviso;
use ringside_change::event::Event;
use ringside_change::outcome::EventOutcome;
use ringside_cluster::facts::{Minio, Mode};
use ringside_cluster::shape::ClusterShape;
use ringside_engine::sim::{Command, Simulation, TimedCommand};

use super::actions::Restarts;
use super::roster::{Fault, Member, Roster};
use crate::annotations::{Annotations, Remark};
use crate::block::warning::Doubt;

pub(super) struct Premises<'a> {
    pub(super) simulation: &'a Simulation,
    pub(super) roster: &'a Roster,
    pub(super) restarts: &'a Restarts,
    /// A plain block keeps the run that stored blocks have.
    pub(super) is_story: bool,
}

impl Premises<'_> {
    /// Returns a warning if the author can settle a premise with another line.
    pub(super) fn annotate(&self, step: &TimedCommand, annotations: &mut Annotations) -> Option<Doubt> {
        let at = step.instant();
        let any = |selector: &str, test: fn(&Member) -> bool| self.roster.select(selector).any(test);
        let event = match &step.command {
            _ if !self.is_story => return None,
            Command::Kill { pod, dark: false } => {
                let takes_pushes = any(pod, |member| member.target.has_distributor() && member.may_respond());
                annotations.conditions.extend(takes_pushes.then_some((at, Proviso::Retry)));
                return None;
            }
            Command::Scale { group, count } => {
                let removes_ingesters = Some(*count) < self.roster.size_of(group)
                    && any(&format!("group:{group}"), Member::is_ingester);
                if !removes_ingesters || !self.assumes_kept_claims() {
                    return None;
                }
                annotations.remarks.push((at, Remark::KeptClaims));
                return (self.restarts.shape?.mode() == Mode::SingleBinary).then_some(Doubt::AssumedClaims);
            }
            Command::Kill { pod, dark: true } if any(pod, Member::is_ingester) => Event::NodeOutage,
            Command::LoseDisk { pod } if any(pod, Member::is_ingester) => Event::NodeLoss,
            Command::Rollout { .. } | Command::OperatorRollout { .. } => Event::Upgrade,
            Command::Cordon { .. } if self.restarts.shape?.minio == Minio::Ephemeral => {
                annotations.minio_lost_at.get_or_insert(at);
                return None;
            }
            _ => return None,
        };

        let shape = self.restarts.shape?;
        let of_minio = event.may_lose_minio(shape).then_some(Proviso::MinioElsewhere);
        let of_flush =
            (event == Event::Upgrade && self.restarts.may_flush_harm).then_some(Proviso::NoLastFlush);
        let conditions = [Proviso::of_cluster(event, EventOutcome::default(), shape), of_minio, of_flush];
        annotations.conditions.extend(conditions.into_iter().flatten().map(|condition| (at, condition)));
        None
    }

    fn assumes_kept_claims(&self) -> bool {
        let is_open = |shape: ClusterShape| shape.platform.is_kubernetes() && shape.claim_deletion.is_none();
        self.simulation.settings().volumes && self.restarts.shape.is_none_or(is_open)
    }

    /// Whether a disk is only full for some of the containers that share their machine.
    pub(super) fn fills_part_of_shared_disk(&self) -> bool {
        let ingesters = || self.roster.members.iter().filter(|member| member.is_ingester());
        let is_full = |member: &Member| member.faults.level(Fault::FullDisk) != 0;
        self.restarts.shape.is_some_and(ClusterShape::is_replaced_at_once)
            && ingesters().any(is_full)
            && !ingesters().all(is_full)
    }
}
