//! Builds the contents of a ring whose instances joined before the run began.

use std::collections::BTreeSet;
use std::time::Duration;

use super::{WarmProcess, since_last_tick};
use crate::base::prng::Prng;
use crate::base::sort;
use crate::base::time::Instant;
use crate::dskit::kv::Key;
use crate::dskit::lifecycle::ResumeState;
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState, RandomTokenGenerator, Tokens};
use crate::sim::kubernetes::pod::Pod;
use crate::sim::{StoreKind, World};

/// A ring whose instances all joined a while ago, as seen by a node that has received every update.
pub(super) struct SettledRing {
    pub(super) key: Key,
    pub(super) desc: Desc,
    /// The writer of each entry, in the order of the entries.
    pub(super) writers: Vec<EntryWriter>,
}

/// The process that writes a ring entry, and its heartbeat schedule.
#[derive(Clone, Copy)]
pub(super) struct EntryWriter {
    /// The index of the writing process among the processes that share the ring.
    pub(super) process_index: usize,
    /// How long the instance has been in the ring.
    pub(super) time_in_ring: Duration,
    pub(super) heartbeat_period: Duration,
}

impl SettledRing {
    /// Builds the ring with this key as `processes` would have written it. Returns `None` if no instance is
    /// in the ring.
    pub(super) fn build(key: u8, processes: &[WarmProcess], pods: &[Pod], world: &mut World) -> Option<Self> {
        let first_pod = processes.first()?.process.pod;
        let seed = Prng::stream(world.seed, "tokens", u64::from(first_pod) << 8 | u64::from(key)).next_u64();
        let mut generator = RandomTokenGenerator::new(seed as i64);
        let mut taken_tokens = BTreeSet::new();
        let mut instances = Vec::new();
        for (process_index, warm_process) in processes.iter().enumerate() {
            let slot = warm_process.process.rings.iter().find(|slot| slot.key.0 == key);
            let Some((slot, lifecycler)) = slot.and_then(|slot| Some((slot, slot.lifecycler.as_ref()?)))
            else {
                continue;
            };
            let persists_tokens = world.options.lifecycler.persist_tokens;
            let saved_tokens =
                pods[warm_process.process.pod as usize].tokens.get(&slot.kind).filter(|_| persists_tokens);
            let saved_tokens = saved_tokens.cloned().unwrap_or_default();
            taken_tokens.extend(saved_tokens.iter().copied());
            let generated_tokens = generator
                .generate_tokens(lifecycler.num_tokens().saturating_sub(saved_tokens.len()), &taken_tokens);
            taken_tokens.extend(generated_tokens.iter().copied());
            let tokens: Tokens = saved_tokens.iter().chain(generated_tokens.iter()).copied().collect();
            let identity = lifecycler.identity();
            if world.options.store == StoreKind::Memberlist {
                world.claim_tokens(slot.key, &identity.id, &tokens);
            }
            let writer = EntryWriter {
                process_index,
                time_in_ring: warm_process.time_in_rings,
                heartbeat_period: lifecycler.heartbeat_period(),
            };
            let entry = InstanceDesc {
                addr: identity.addr.clone(),
                zone: identity.zone.clone(),
                state: InstanceState::Active,
                timestamp: unix_secs_ago(writer.heartbeat_age(), world),
                registered_timestamp: unix_secs_ago(writer.time_in_ring, world),
                tokens,
                ..InstanceDesc::default()
            };
            instances.push((identity.id.clone(), entry, writer));
        }
        sort::by(&mut instances, |(a, ..), (b, ..)| a.cmp(b));
        let writers = instances.iter().map(|(.., writer)| *writer).collect();
        let mut desc: Desc = instances.into_iter().map(|(id, entry, _)| (id, entry)).collect();
        if world.contested.contains_key(&Key(key)) {
            // Some tokens files claim the same tokens, and a merge decides who owns them.
            let mut merged = Desc::default();
            merged.merge(desc, false, world.clock(0).wall_time_at(world.now));
            desc = merged;
        }
        (!desc.ingesters.is_empty()).then_some(Self { key: Key(key), desc, writers })
    }

    /// The state that an instance's lifecycler needs to resume.
    pub(super) fn resume_state(&self, id: &str, now: Instant) -> Option<ResumeState> {
        let index = self.desc.ingesters.index_of(id)?;
        let writer = self.writers[index];
        Some(ResumeState {
            entry: self.desc.ingesters.as_slice()[index].1.clone(),
            heartbeats: writer.heartbeat_count(),
            next_heartbeat: now + (writer.heartbeat_period - writer.heartbeat_age()),
        })
    }

    /// How many writes the ring has had.
    pub(super) fn write_count(&self) -> u64 {
        self.writers.iter().map(EntryWriter::write_count).sum()
    }
}

impl EntryWriter {
    pub(super) fn heartbeat_age(&self) -> Duration {
        since_last_tick(self.time_in_ring, self.heartbeat_period)
    }

    fn heartbeat_count(&self) -> u64 {
        (self.time_in_ring.as_nanos() / self.heartbeat_period.as_nanos()) as u64
    }

    /// The heartbeats plus two writes for joining: the initial registration, and the final ACTIVE entry with
    /// its tokens.
    pub(super) fn write_count(&self) -> u64 {
        self.heartbeat_count() + 2
    }
}

/// The wall-clock time at `age` before the start of the run, in Unix seconds.
pub(super) fn unix_secs_ago(age: Duration, world: &World) -> i64 {
    world.clock(0).wall_time_at(world.now).add_nanos(-(age.as_nanos() as i64)).unix_secs()
}
