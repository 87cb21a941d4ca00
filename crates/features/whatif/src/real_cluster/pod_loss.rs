//! What happens to a real cluster if one pod or one zone goes, and which pods can restart.

use std::sync::Arc;

use ringside_change::tolerance::{LossImpact, Rings};
use ringside_engine::dskit::ring::{Ring, push_quorum};
use ringside_simulator::setup::from_ring::{RealCondition, RealIngester};

use super::cluster::RealCluster;
use super::fault::Fault;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Victim {
    Pod(String),
    Zone(String),
}

impl Victim {
    pub fn includes(&self, ingester: &RealIngester) -> bool {
        match self {
            Self::Pod(name) => ingester.name == *name,
            Self::Zone(zone) => ingester.zone == *zone,
        }
    }

    pub fn fault(&self) -> Fault {
        match self {
            Self::Pod(name) => Fault::killing_pod(name),
            Self::Zone(zone) => Fault::killing_zone(zone),
        }
    }
}

/// The state of requests and copies. Shares are those of all streams.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct StateAfterLoss {
    pub impact: LossImpact,
    pub(crate) do_pushes_have_spare: bool,
    pub(crate) do_queries_have_spare: bool,
    /// Streams that use the victim, or else a lost ingester, and that can still be written.
    pub weakened_share: f64,
    /// The fewest running ingesters that any stream has, and the streams that have none.
    pub(super) min_copies: usize,
    pub(super) copyless_share: f64,
}

/// A cluster with its ring, which takes a while to build.
#[derive(Debug)]
pub struct LossModel {
    pub cluster: Arc<RealCluster>,
    pub ring: Arc<Ring>,
    rings: Rings,
}

impl PartialEq for LossModel {
    fn eq(&self, other: &Self) -> bool {
        self.cluster == other.cluster
    }
}

impl LossModel {
    pub fn new(cluster: Arc<RealCluster>) -> Self {
        let rings = cluster.rings();
        Self { cluster, ring: rings.ring().clone().into(), rings }
    }

    /// In the order of the ring's instances.
    fn ingesters(&self) -> Vec<&RealIngester> {
        let mut ingesters: Vec<_> = self.cluster.ingesters.iter().collect();
        ingesters.sort_by_cached_key(|ingester| self.ring.index_of(&ingester.name));
        ingesters
    }

    fn quorum(&self) -> usize {
        push_quorum(self.ring.config().replication_factor)
    }

    /// Without a victim, that of the cluster as it is.
    pub fn outcome(&self, victim: Option<&Victim>) -> StateAfterLoss {
        let mut victims = Vec::new();
        let mut conditions = Vec::new();
        let mut is_in_question = Vec::new();
        for ingester in self.ingesters() {
            let is_victim = victim.is_some_and(|victim| victim.includes(ingester));
            victims.extend(is_victim.then_some(&*ingester.name));
            conditions.push(if is_victim { RealCondition::Down } else { ingester.condition });
            is_in_question.push(is_victim || victim.is_none() && ingester.is_lost());
        }
        let mut outcome = StateAfterLoss {
            impact: impact_with(&self.cluster, &self.rings, &victims),
            do_pushes_have_spare: true,
            do_queries_have_spare: self
                .rings
                .query_spare(|index| conditions[index as usize] == RealCondition::Down)
                > Some(0),
            weakened_share: 0.0,
            min_copies: usize::MAX,
            copyless_share: 0.0,
        };
        self.rings.for_each_range(|replicas, share| {
            let count =
                |condition| replicas.iter().filter(|index| conditions[**index as usize] == condition).count();
            let active = count(RealCondition::Active);
            let running = active + count(RealCondition::Leaving);
            outcome.do_pushes_have_spare &= active > self.quorum();
            outcome.min_copies = outcome.min_copies.min(running);
            if running == 0 {
                outcome.copyless_share += share;
            } else if active >= self.quorum() && replicas.iter().any(|index| is_in_question[*index as usize])
            {
                outcome.weakened_share += share;
            }
        });
        outcome
    }

    /// The ingesters that can restart one at a time without failing a request. `None` if that would rest on a guess.
    pub fn restartable(&self) -> Option<Vec<&str>> {
        let ingesters = self.ingesters();
        if !self.cluster.is_factor_known() || !self.cluster.is_awareness_known() {
            return None;
        }
        let mut is_needed = vec![false; ingesters.len()];
        let mut do_pushes_fail = false;
        self.rings.for_each_range(|replicas, _| {
            let active = replicas.iter().filter(|index| !ingesters[**index as usize].is_lost()).count();
            do_pushes_fail |= active < self.quorum();
            if active == self.quorum() {
                replicas.iter().for_each(|index| is_needed[*index as usize] = true);
            }
        });
        let can_restart = |&index: &usize| {
            let is_down = |other: u32| {
                other as usize == index || ingesters[other as usize].condition == RealCondition::Down
            };
            !do_pushes_fail
                && !is_needed[index]
                && !ingesters[index].is_lost()
                && self.rings.query_spare(is_down).is_some()
        };
        Some((0..ingesters.len()).filter(can_restart).map(|index| &*ingesters[index].name).collect())
    }
}

/// The impact of losing `victims` as well as the ingesters that are already lost.
fn impact_with(cluster: &RealCluster, rings: &Rings, victims: &[&str]) -> LossImpact {
    let [lost, down] = [cluster.lost(), cluster.down()].map(|mut names| {
        names.extend(victims);
        names
    });
    let impact = rings.exact_impact_of_losing(|name, _| lost.contains(name));
    LossImpact {
        queries_fail: rings.query_spare(|index| down.contains(&**rings.ring().id(index))).is_none(),
        ..impact
    }
}
