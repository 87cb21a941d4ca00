//! Chooses the picture of one moment, and says how the requests and the ring fare in it.

use std::collections::BTreeMap;
use std::sync::Arc;

use ringside_draw::real::live::levels::{Levels, RequestLevel, RingLevel};
use ringside_draw::real::live::picture::{AnsweredRing, Copies, LivePicture, MeasuredCluster, PodCondition};
use ringside_engine::dskit::ring::DisplayedState;
use ringside_engine::loki::service::Availability;

use super::copies::{PodNames, RingCopies};
use super::observation::Observation;
use super::pods::PodDetails;
use super::{answers, pods};
use crate::case::assessment::{Assessment, Measured};

#[derive(Debug, Clone, PartialEq)]
pub struct ClusterView {
    pub picture: LivePicture,
    /// Each entry as most copies have it.
    pub ring: AnsweredRing,
    pub levels: Levels,
    /// By the pod's name.
    pub details: BTreeMap<Arc<str>, PodDetails>,
}

impl Observation<'_> {
    /// `None` until a source has returned a ring of ingesters.
    pub fn view(&self) -> Option<ClusterView> {
        let names = PodNames::new(self);
        let copies = RingCopies::new(self, &names)?;
        let members = copies.members(self);
        let ring = answers::majority_ring(&copies, &members);
        let requests = self.request_levels(copies.is_stale);
        let is_about_pods = names.has_any() || self.followed.is_some() || self.counts_requests();

        let (picture, details) = match answers::of_address(self, &members, copies.is_stale) {
            Some(answers) if answers.rings.len() > 1 || !is_about_pods => {
                (LivePicture::Answers(answers), BTreeMap::new())
            }
            _ => {
                let (cluster, details) = pods::measure(self, &names, &copies, &members, requests);
                (LivePicture::Pods(cluster), details)
            }
        };
        let level = match &picture {
            _ if copies.is_stale => RingLevel::NoData,
            LivePicture::Pods(cluster) => level_of_pods(cluster),
            LivePicture::Answers(answers) => match answers.rings.iter().filter(|it| it.is_separate).count() {
                0 => level_of_entries(&ring, copies.recently_left(self)),
                others => RingLevel::Separate(others + 1),
            },
        };
        Some(ClusterView { picture, ring, levels: Levels { requests, ring: level }, details })
    }

    fn counts_requests(&self) -> bool {
        self.assessment
            .and_then(|it| it.traffic.as_ref())
            .is_some_and(|traffic| !traffic.processes.is_empty())
    }

    fn request_levels(&self, is_stale: bool) -> [RequestLevel; 2] {
        let levels = self.assessment.map_or([RequestLevel::NoData; 2], request_levels);
        levels.map(
            |level| if is_stale && level == RequestLevel::Unmeasured { RequestLevel::NoData } else { level },
        )
    }
}

/// How pushes and queries fare, for the status rows as for the picture and the lanes.
pub fn request_levels(assessment: &Assessment) -> [RequestLevel; 2] {
    // With a single copy there never is a spare, and a warning that can't end would only be noise.
    let can_have_spare = assessment.assumptions.ring.replication_factor > 1;
    assessment.requests.each_ref().map(|status| {
        let are_rejected = status.counts.rejected > status.counts.failed;
        let lacks_spare = can_have_spare && status.predicted == Some(Availability::NoSpare);
        match status.measured {
            Measured::NotMeasured => RequestLevel::Unmeasured,
            Measured::NoneSeen => RequestLevel::NoneSeen,
            Measured::Unclear => RequestLevel::Unclear,
            Measured::Work if lacks_spare => RequestLevel::NoSpare,
            Measured::Work => RequestLevel::Work,
            Measured::Discarded => RequestLevel::Discarded,
            Measured::SomeFail if are_rejected => RequestLevel::SomeRejected,
            Measured::SomeFail => RequestLevel::SomeFail,
            Measured::Fail if are_rejected => RequestLevel::Rejected,
            Measured::Fail => RequestLevel::Fail,
        }
    })
}

fn level_of_pods(cluster: &MeasuredCluster) -> RingLevel {
    if let Copies::Separate(count) = cluster.copies {
        return RingLevel::Separate(count);
    }
    let names = |is_wanted: fn(&PodCondition) -> bool| {
        cluster
            .pods
            .iter()
            .filter(|pod| is_wanted(&pod.condition))
            .map(|pod| pod.member.name.clone())
            .collect()
    };
    let down = names(|it| {
        matches!(
            it,
            PodCondition::Silent
                | PodCondition::Down(_)
                | PodCondition::Unhealthy { .. }
                | PodCondition::Disputed { .. }
        )
    });
    let away = names(|it| {
        matches!(
            it,
            PodCondition::Away { .. }
                | PodCondition::Unlisted
                | PodCondition::Changing(_)
                | PodCondition::Replaying { .. }
        )
    });
    ring_level(cluster.pods.len(), down, away)
}

fn level_of_entries(ring: &AnsweredRing, mut away: Vec<Arc<str>>) -> RingLevel {
    let mut down = Vec::new();
    for entry in &ring.entries {
        match entry.state {
            DisplayedState::ACTIVE => {}
            DisplayedState::Unhealthy => down.push(entry.member.name.clone()),
            _ => away.push(entry.member.name.clone()),
        }
    }
    ring_level(ring.entries.len(), down, away)
}

fn ring_level(count: usize, down: Vec<Arc<str>>, away: Vec<Arc<str>>) -> RingLevel {
    if !down.is_empty() {
        RingLevel::Down(down)
    } else if !away.is_empty() {
        RingLevel::Away(away)
    } else {
        RingLevel::Whole(count)
    }
}
