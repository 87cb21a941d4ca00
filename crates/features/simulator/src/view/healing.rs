//! Follows a cluster after a partition is healed. The network is whole at once, but each side's copies of the
//! ring stay out of date until gossip has crossed the old cut.

use std::time::Duration;

use ringside_engine::base::time::Instant;
use ringside_engine::sim::{Command, Pod, Simulation};

use super::snapshot::{RingCopy, sample_copies};
use crate::health::status::Unheard;

/// Sides that are still apart after this long are plain separate rings.
const MAX_HEALING_TIME: Duration = Duration::from_secs(600);

/// The sides of a healed partition, and the heartbeats that haven't crossed between them yet.
#[derive(Debug)]
pub(super) struct Healing {
    healed_at: Instant,
    /// The side of each pod, by pod index.
    pub(super) sides: Vec<usize>,
    /// Pods, each with the running ingesters that it hasn't heard from since the heal. Never empty.
    gaps: Vec<(u32, Vec<u32>)>,
    may_expire: bool,
}

impl Healing {
    /// `None` unless a partition was healed and some pod has yet to hear from another side.
    pub(super) fn find(simulation: &Simulation) -> Option<Self> {
        let (parts, healed_at) = last_healed_partition(simulation)?;
        // Pods that no part names belong to the first.
        let mut sides = vec![0; simulation.pods.len()];
        for (selectors, side) in parts.iter().zip(0..) {
            let pods = selectors.iter().filter_map(|selector| simulation.select_pods(selector).ok());
            pods.flatten().for_each(|pod| sides[pod as usize] = side);
        }
        let world = &simulation.world;
        // A process that started after the heal has no gap to fill.
        let veterans = simulation.pods.iter().filter(|pod| !pod.foreign && !pod.paused).filter_map(|pod| {
            let process = pod.process.as_deref().filter(|process| process.began <= healed_at)?;
            Some((pod, process, RingCopy::from_process(process)?))
        });
        let veterans: Vec<_> = veterans.collect();
        let secs_since_heal = world.now.since(healed_at).as_secs() as i64;
        let speakers = veterans.iter().filter_map(|(pod, process, copy)| {
            let healed_secs = process.wall_time(world).unix_secs() - secs_since_heal;
            Some((*pod, copy.heartbeat(&pod.name).filter(|_| !process.stop_received)?, healed_secs))
        });
        let speakers: Vec<(&Pod, i64, i64)> = speakers.collect();
        let period_secs = world.options.lifecycler.heartbeat_period.0.as_secs() as i64;
        let (mut gaps, mut may_expire) = (Vec::new(), false);
        for (listener, process, copy) in sample_copies(&veterans, speakers.len()) {
            let health = process.heartbeat_health(world);
            let mut unheard = Vec::new();
            for (speaker, sent, healed_secs) in &speakers {
                if sides[speaker.index as usize] == sides[listener.index as usize] {
                    continue;
                }
                let heard = copy.heartbeat(&speaker.name);
                // One heartbeat is often on its way, so only a longer lag counts.
                if heard.is_none_or(|heard| heard < *healed_secs && sent - heard > period_secs) {
                    may_expire |= heard.is_some_and(|heard| health.is_recent(heard));
                    unheard.push(speaker.index);
                }
            }
            if !unheard.is_empty() {
                gaps.push((listener.index, unheard));
            }
        }
        (!gaps.is_empty()).then_some(Self { healed_at, sides, gaps, may_expire })
    }

    /// Whether two sides have heard all of each other's ingesters.
    pub(super) fn have_met(&self, a: usize, b: usize) -> bool {
        let side = |pod: &u32| self.sides[*pod as usize];
        !self.gaps.iter().any(|(listener, speakers)| {
            speakers.iter().any(|speaker| [(a, b), (b, a)].contains(&(side(listener), side(speaker))))
        })
    }

    /// The widest gap, with all pods that have it.
    pub(super) fn into_unheard(self) -> Option<Unheard> {
        let (_, speakers) = self.gaps.iter().rev().max_by_key(|(_, speakers)| speakers.len())?;
        let listeners = self.gaps.iter().filter(|(_, others)| others == speakers).map(|(pod, _)| *pod);
        Some(Unheard {
            healed_at: self.healed_at,
            listeners: listeners.collect(),
            speakers: speakers.clone(),
            may_expire: self.may_expire,
        })
    }
}

/// The parts of the latest partition and the time of its heal, if that was recent.
fn last_healed_partition(simulation: &Simulation) -> Option<(&[Vec<String>], Instant)> {
    if simulation.world.network.is_partitioned() {
        return None;
    }
    let commands = simulation.steps().iter().map(|step| (step.instant(), &step.command));
    let past = commands.filter(|(at, _)| *at <= simulation.now());
    let partitions = past.clone().filter_map(|(at, command)| match command {
        Command::Partition { parts } => Some((at, parts)),
        _ => None,
    });
    let (cut_at, parts) = partitions.max_by_key(|(at, _)| *at)?;
    let heals = past.filter(|(at, command)| *at >= cut_at && matches!(command, Command::Heal {}));
    let healed_at = heals.map(|(at, _)| at).min()?;
    (simulation.now().since(healed_at) < MAX_HEALING_TIME).then_some((parts, healed_at))
}
