use std::collections::BTreeSet;
use std::time::Duration;

use super::{Veteran, passed};
use crate::base::prng::Prng;
use crate::base::sort;
use crate::base::time::Instant;
use crate::dskit::kv::Key;
use crate::dskit::lifecycle::Past;
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState, RandomTokenGenerator, Tokens};
use crate::sim::kubernetes::pod::Pod;
use crate::sim::{StoreKind, World};

/// A ring in which every instance has been for a while, as those know it who have heard everything.
pub(super) struct KnownRing {
    pub(super) key: Key,
    pub(super) desc: Desc,
    /// Who writes the entries, in their order.
    pub(super) writers: Vec<Writer>,
}

#[derive(Clone, Copy)]
pub(super) struct Writer {
    /// Its place among the processes.
    pub(super) process: usize,
    /// For how long it has been in the ring.
    pub(super) since: Duration,
    pub(super) period: Duration,
}

impl KnownRing {
    /// The ring with this key, as these processes have made it; `None` if no instance is in it.
    pub(super) fn of(key: u8, veterans: &[Veteran], pods: &[Pod], world: &mut World) -> Option<Self> {
        let first = veterans.first()?.process.pod;
        let seed = Prng::stream(world.seed, "tokens", u64::from(first) << 8 | u64::from(key)).next_u64();
        let mut generator = RandomTokenGenerator::new(seed as i64);
        let mut taken = BTreeSet::new();
        let mut instances = Vec::new();
        for (process, veteran) in veterans.iter().enumerate() {
            let slot = veteran.process.rings.iter().find(|slot| slot.key.0 == key);
            let Some((slot, lifecycler)) = slot.and_then(|slot| Some((slot, slot.lifecycler.as_ref()?)))
            else {
                continue;
            };
            let persists = world.options.lifecycler.persist_tokens;
            let saved = pods[veteran.process.pod as usize].tokens.get(&slot.kind).filter(|_| persists);
            let saved = saved.cloned().unwrap_or_default();
            taken.extend(saved.iter().copied());
            let new = generator.generate_tokens(lifecycler.num_tokens().saturating_sub(saved.len()), &taken);
            taken.extend(new.iter().copied());
            let tokens: Tokens = saved.iter().chain(new.iter()).copied().collect();
            let identity = lifecycler.identity();
            if world.options.store == StoreKind::Memberlist {
                world.claim(slot.key, &identity.id, &tokens);
            }
            let writer = Writer { process, since: veteran.in_rings, period: lifecycler.heartbeat_period() };
            let entry = InstanceDesc {
                addr: identity.addr.clone(),
                zone: identity.zone.clone(),
                state: InstanceState::Active,
                timestamp: seconds(writer.silent(), world),
                registered_timestamp: seconds(writer.since, world),
                tokens,
                ..InstanceDesc::default()
            };
            instances.push((identity.id.clone(), entry, writer));
        }
        sort::by(&mut instances, |(one, ..), (other, ..)| one.cmp(other));
        let writers = instances.iter().map(|(.., writer)| *writer).collect();
        let mut desc: Desc = instances.into_iter().map(|(id, entry, _)| (id, entry)).collect();
        if world.contested.contains_key(&Key(key)) {
            // Tokens files that claim the same tokens: a merge says whose they are.
            let mut merged = Desc::default();
            merged.merge(desc, false, world.clock(0).at(world.now));
            desc = merged;
        }
        (!desc.ingesters.is_empty()).then_some(Self { key: Key(key), desc, writers })
    }

    /// What an instance has behind it.
    pub(super) fn past(&self, id: &str, now: Instant) -> Option<Past> {
        let place = self.desc.ingesters.place(id)?;
        let writer = self.writers[place];
        Some(Past {
            entry: self.desc.ingesters.as_slice()[place].1.clone(),
            heartbeats: writer.heartbeats(),
            next_heartbeat: now + (writer.period - writer.silent()),
        })
    }

    /// How often it was written to.
    pub(super) fn writes(&self) -> u64 {
        self.writers.iter().map(Writer::writes).sum()
    }
}

impl Writer {
    /// How long ago it wrote its last heartbeat.
    pub(super) fn silent(&self) -> Duration {
        passed(self.since, self.period)
    }

    fn heartbeats(&self) -> u64 {
        (self.since.as_nanos() / self.period.as_nanos()) as u64
    }

    /// All that it wrote: itself without tokens or ACTIVE, itself as it is, and heartbeats.
    pub(super) fn writes(&self) -> u64 {
        self.heartbeats() + 2
    }
}

/// What all clocks showed so long before the run, in Unix seconds.
pub(super) fn seconds(ago: Duration, world: &World) -> i64 {
    world.clock(0).at(world.now).offset(-(ago.as_nanos() as i64)).unix_secs()
}
