//! A process's rings: the copies of its clients, its lifecyclers, and their compare-and-swaps.
//!
//! Models dskit ring/ring.go (starting and watching) and the compare-and-swap of
//! kv/memberlist/memberlist_client.go:1305-1398, kv/consul and kv/etcd. Differs: a client's copy is only made when it
//! is read. That makes no difference, as it is always up to date.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::Process;
use super::modules::ServiceState;
use super::ring_slot::{CasRun, Purpose};
use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::dskit::kv::{Answer, Attempt, Edit, Key, Store, Transition, View};
use crate::dskit::lifecycle::{Context, Effect, Lifecycler, RingKind};
use crate::dskit::ring::{Desc, Ring, RingConfig};
use crate::sim::events::event::EventKind;
use crate::sim::events::journal::JournalEvent;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::{StoreKind, World};

const MOST_ATTEMPTS: u32 = 10;
const NO_CHANGE_SLEEP: Duration = Duration::from_secs(1);
const NO_CHANGE: &str = "no change detected";

impl Process {
    /// The ring as the process's client shows it, ready for look-ups; `None` while its key is absent.
    pub fn ring(&mut self, kind: RingKind, world: &World) -> Option<&Ring> {
        let (timeout, is_aware) = (self.heartbeat_timeout, self.zone_awareness_enabled);
        let slot = self.rings.iter_mut().find(|slot| slot.kind == kind)?;
        self.kv.store.catch_up(slot.key);
        let (version, desc) = newest(&slot.watched, &self.kv.store, slot.key)?;
        if slot.copy.as_ref().is_none_or(|(made_of, _)| *made_of != version || slot.watched.is_some()) {
            let visible = View::new(desc).to_desc();
            match &mut slot.copy {
                Some((made_of, ring)) => {
                    ring.update(&visible);
                    *made_of = version;
                }
                None => {
                    let config = ring_config(kind, &world.options, timeout, is_aware);
                    slot.copy = Some((version, Ring::new(&visible, config)));
                }
            }
        }
        slot.copy.as_ref().map(|(_, ring)| ring)
    }

    /// A ring with its tombstones, as the process's store has it.
    pub fn desc(&self, kind: RingKind) -> Option<&Desc> {
        let slot = self.slot(kind)?;
        newest(&slot.watched, &self.kv.store, slot.key).map(|(_, desc)| desc)
    }

    /// A ring without its tombstones, as the process's store has it.
    pub fn view(&self, kind: RingKind) -> Option<View<'_>> {
        let slot = self.slot(kind)?;
        view(&slot.watched, &self.kv.store, slot.key)
    }

    /// A client of a ring starts: it reads the key, and watches it from then on.
    pub(crate) fn start_client(&mut self, kind: RingKind, world: &mut World) {
        let central = world.options.store != StoreKind::Memberlist;
        let owner = self.store_owner(world);
        if let Some(slot) = self.rings.iter_mut().find(|slot| slot.kind == kind)
            && central
            && !world.central.is_down()
        {
            slot.watched = world.central.get(owner, slot.key).1;
            slot.watched_at = world.now;
        }
        if self.desc(kind).is_none() {
            let line = LogLine::new(Level::Info, "ring.go:390", "ring doesn't exist in KV store yet");
            let line = if kind == RingKind::PatternIngester {
                line.within("component", "pattern-ring-client")
            } else {
                line
            };
            self.say(world, line);
        }
    }

    /// Runs a ring's lifecycler, and carries out its outputs.
    pub(crate) fn with_lifecycler(
        &mut self,
        kind: RingKind,
        pod: &mut Pod,
        world: &mut World,
        act: impl FnOnce(&mut Lifecycler, &mut Context<'_>, &mut Vec<Effect>),
    ) {
        let Some(place) = self.rings.iter().position(|slot| slot.kind == kind) else { return };
        if self.rings[place].lifecycler.is_none() {
            return;
        }
        let mut fx = Vec::new();
        self.in_context(place, world, |lifecycler, _, ctx| act(lifecycler, ctx, &mut fx));
        self.effects(place, fx, pod, world);
    }

    fn in_context<R>(
        &mut self,
        place: usize,
        world: &World,
        act: impl FnOnce(&mut Lifecycler, Option<View<'_>>, &mut Context<'_>) -> R,
    ) -> Option<R> {
        let wall = self.wall(world);
        let empty = Desc::default();
        let slot = &mut self.rings[place];
        let view = view(&slot.watched, &self.kv.store, slot.key);
        let mut ctx = Context {
            now: world.now,
            wall,
            prng: &mut self.prng,
            watched: view.unwrap_or(View::new(&empty)),
            known: view.is_some(),
        };
        slot.lifecycler.as_mut().map(|lifecycler| act(lifecycler, view, &mut ctx))
    }

    /// Carries out the outputs of a lifecycler and their consequences, one after the other.
    pub(crate) fn effects(&mut self, place: usize, fx: Vec<Effect>, pod: &mut Pod, world: &mut World) {
        let kind = self.rings[place].kind;
        let mut work = VecDeque::from(fx);
        while let Some(effect) = work.pop_front() {
            match effect {
                Effect::Log(line) => self.say(world, line),
                Effect::Timer { at, timer } => {
                    world.plan(at, self.pod, self.epoch, EventKind::Lifecycler { ring: place as u8, timer });
                }
                Effect::Cas(cas) => {
                    let more = self.start_cas(place, Purpose::Lifecycler(cas), world);
                    // Its effects are handled before those that follow it in the list.
                    more.into_iter().rev().for_each(|effect| work.push_front(effect));
                }
                Effect::CancelCas(cas) => {
                    let Some(index) = self
                        .runs
                        .iter()
                        .position(|run| run.ring == place && run.purpose == Purpose::Lifecycler(cas))
                    else {
                        continue;
                    };
                    let run = self.runs.remove(index);
                    let error = format!(
                        "failed to CAS-update key {}: context canceled",
                        world.key_name(self.rings[place].key)
                    );
                    let more = self.finish_cas(run, Err(error), world);
                    more.into_iter().rev().for_each(|effect| work.push_front(effect));
                }
                Effect::Running => self.lifecycler_runs(kind, pod, world),
                Effect::Stopped => self.lifecycler_ends(kind, None, pod, world),
                Effect::Failed(error) => self.lifecycler_ends(kind, Some(error), pod, world),
                Effect::SaveTokens(tokens) => pod.save_tokens(kind, tokens),
                Effect::Flush => {
                    let takes = world.options.ingester.flush_duration.0;
                    self.requests.flush(world);
                    world.plan(
                        world.now + takes,
                        self.pod,
                        self.epoch,
                        EventKind::Flushed { ring: place as u8 },
                    );
                }
            }
        }
    }

    /// The forget button of a ring page.
    pub(crate) fn forget(&mut self, kind: RingKind, id: &str, pod: &mut Pod, world: &mut World) -> bool {
        let Some(place) = self.rings.iter().position(|slot| slot.kind == kind) else { return false };
        let fx = self.start_cas(place, Purpose::Forget(id.into()), world);
        self.effects(place, fx, pod, world);
        true
    }

    fn start_cas(&mut self, ring: usize, purpose: Purpose, world: &mut World) -> Vec<Effect> {
        let id = self.next_run;
        self.next_run += 1;
        let run = CasRun { id, ring, purpose, attempt: 0, edit: Edit::default(), seen: 0, error: None };
        if world.options.store == StoreKind::Memberlist {
            self.try_cas(run, world)
        } else {
            self.read_central(run, world);
            Vec::new()
        }
    }

    /// The pause between two tries is over.
    pub(crate) fn retry_cas(&mut self, id: u32, pod: &mut Pod, world: &mut World) {
        let Some(index) = self.runs.iter().position(|run| run.id == id) else { return };
        let run = self.runs.remove(index);
        let ring = run.ring;
        if world.options.store == StoreKind::Memberlist {
            let fx = self.try_cas(run, world);
            self.effects(ring, fx, pod, world);
        } else {
            self.read_central(run, world);
        }
    }

    /// Computes what a compare-and-swap writes, given the current ring.
    fn ask(&mut self, run: &CasRun, desc: Option<&Desc>, world: &World, fx: &mut Vec<Effect>) -> Answer {
        match &run.purpose {
            Purpose::Forget(id) => match desc {
                Some(_) => Answer::Edit(Edit::remove(id)),
                None => Answer::Fail("found empty ring when trying to unregister".into()),
            },
            Purpose::Lifecycler(cas) => {
                let own = desc.is_none();
                let cas = *cas;
                let answer = if own {
                    self.in_context(run.ring, world, |lifecycler, view, ctx| {
                        lifecycler.attempt(cas, view, ctx, fx)
                    })
                } else {
                    self.in_context(run.ring, world, |lifecycler, _, ctx| {
                        lifecycler.attempt(cas, desc.map(View::new), ctx, fx)
                    })
                };
                answer.unwrap_or(Answer::Unchanged)
            }
        }
    }

    /// One try in gossip's store, which is at hand.
    fn try_cas(&mut self, mut run: CasRun, world: &mut World) -> Vec<Effect> {
        let mut fx = Vec::new();
        if !matches!(self.kv_state, ServiceState::Running | ServiceState::Stopping) {
            let error = format!("unexpected state: {}", self.kv_state.name());
            fx.extend(self.finish_cas(run, Err(error), world));
            return fx;
        }
        self.kv.counters.cas_attempts += 1;
        let key = self.rings[run.ring].key;
        let answer = match &run.purpose {
            Purpose::Forget(_) => {
                let known = self.kv.store.get(key).is_some().then(Desc::default);
                self.ask(&run, known.as_ref(), world, &mut fx)
            }
            Purpose::Lifecycler(_) => self.ask(&run, None, world, &mut fx),
        };
        let result = match answer {
            Answer::Unchanged => Ok(()),
            Answer::Fail(error) => {
                self.kv.counters.cas_failures += 1;
                Err(format!(
                    "failed to CAS-update key {}: fn returned error: {error}",
                    world.key_name(self.rings[run.ring].key)
                ))
            }
            Answer::Edit(edit) => match self.write(key, edit, world) {
                Attempt::Written => {
                    self.kv.counters.cas_successes += 1;
                    world.mix(u64::from(self.pod) << 8 | u64::from(key.0));
                    self.note_transitions(world);
                    Ok(())
                }
                Attempt::NoChange => {
                    run.attempt += 1;
                    if run.attempt < MOST_ATTEMPTS {
                        world.plan(
                            world.now + NO_CHANGE_SLEEP,
                            self.pod,
                            self.epoch,
                            EventKind::Cas { run: run.id },
                        );
                        self.runs.push(run);
                        return fx;
                    }
                    self.kv.counters.cas_failures += 1;
                    Err(format!(
                        "failed to CAS-update key {}: {NO_CHANGE}",
                        world.key_name(self.rings[run.ring].key)
                    ))
                }
            },
        };
        fx.extend(self.finish_cas(run, result, world));
        fx
    }

    fn write(&mut self, key: Key, edit: Edit, world: &mut World) -> Attempt {
        if let Some((id, entry)) = &edit.put {
            let held = self.kv.store.get(key).and_then(|value| value.entry_but_heartbeat(id));
            if held.is_none_or(|held| held.tokens != entry.tokens) {
                world.claim(key, id, &entry.tokens);
            }
        }
        self.kv.store.set_contested(&world.contested);
        std::mem::swap(&mut self.kv.updates, &mut world.updates);
        let attempt = self.kv.cas(key, edit, world.now);
        std::mem::swap(&mut self.kv.updates, &mut world.updates);
        attempt
    }

    fn finish_cas(&mut self, run: CasRun, result: Result<(), String>, world: &mut World) -> Vec<Effect> {
        let mut fx = Vec::new();
        match run.purpose {
            Purpose::Lifecycler(cas) => {
                self.in_context(run.ring, world, |lifecycler, _, ctx| {
                    lifecycler.cas_done(cas, result, ctx, &mut fx)
                });
            }
            Purpose::Forget(id) => {
                let text = match result {
                    Ok(()) => format!("forget {id}: 302 Found"),
                    Err(error) => format!("forget {id}: 500 error forgetting instance '{id}': {error}"),
                };
                world.note(Some(self.pod), JournalEvent::Fault { text, hurts: false });
            }
        }
        fx
    }

    /// The owner of the store that the process writes to: itself, or 0 for the shared one.
    pub(crate) fn store_owner(&self, world: &World) -> u32 {
        if world.options.store == StoreKind::Inmemory { self.pod + 1 } else { 0 }
    }

    fn central_delay(&mut self, world: &World) -> Duration {
        if world.options.store == StoreKind::Inmemory {
            return Duration::ZERO;
        }
        let central = &world.options.central;
        self.prng.between(central.latency_min.0, central.latency_max.0)
    }

    fn read_central(&mut self, run: CasRun, world: &mut World) {
        let round_trip = self.central_delay(world) + self.central_delay(world);
        let owner = self.store_owner(world);
        let key = self.rings[run.ring].key;
        let answer = (!world.central.is_down()).then(|| Box::new(world.central.get(owner, key)));
        world.plan(
            world.now + round_trip,
            self.pod,
            self.epoch,
            EventKind::CentralRead { run: run.id, answer },
        );
        self.runs.push(run);
    }

    /// A central store has answered a read.
    pub(crate) fn central_read(
        &mut self,
        id: u32,
        answer: Option<Box<(u64, Option<Arc<Desc>>)>>,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let Some(index) = self.runs.iter().position(|run| run.id == id) else { return };
        let mut run = self.runs.remove(index);
        let ring = run.ring;
        let Some((version, desc)) = answer.map(|answer| *answer) else {
            return self.central_failed(run, "error getting key", pod, world);
        };
        let mut fx = Vec::new();
        let empty = Desc::default();
        let asked = match (&run.purpose, &desc) {
            (Purpose::Lifecycler(cas), None) => {
                let cas = *cas;
                self.in_context(ring, world, |lifecycler, _, ctx| lifecycler.attempt(cas, None, ctx, &mut fx))
                    .unwrap_or(Answer::Unchanged)
            }
            _ => self.ask(&run, Some(desc.as_deref().unwrap_or(&empty)), world, &mut fx),
        };
        match asked {
            Answer::Unchanged => fx.extend(self.finish_cas(run, Ok(()), world)),
            Answer::Fail(error) => fx.extend(self.finish_cas(run, Err(error), world)),
            Answer::Edit(edit) => {
                let there = self.central_delay(world);
                let back = self.central_delay(world);
                let owner = self.store_owner(world);
                run.seen = version;
                run.edit = edit;
                let written = (!world.central.is_down())
                    .then(|| world.central.cas(owner, self.rings[ring].key, version, &run.edit));
                if written == Some(true) {
                    world.mix(u64::from(self.pod) << 8 | u64::from(self.rings[ring].key.0));
                    self.tell_watchers(ring, owner, there, world);
                }
                world.plan(
                    world.now + there + back,
                    self.pod,
                    self.epoch,
                    EventKind::CentralWritten { run: run.id, written },
                );
                self.runs.push(run);
            }
        }
        self.effects(ring, fx, pod, world);
    }

    /// All processes that watch the key get its new value after a while. A process that writes to its own memory gets
    /// it at once.
    fn tell_watchers(&mut self, ring: usize, owner: u32, there: Duration, world: &mut World) {
        let key = self.rings[ring].key;
        let Some(desc) = world.central.get(owner, key).1 else { return };
        if world.options.store == StoreKind::Inmemory {
            self.rings[ring].watched = Some(desc);
            self.rings[ring].watched_at = world.now;
            return;
        }
        let central = &world.options.central;
        let (low, high, delay) = (central.latency_min.0, central.latency_max.0, central.watch_delay.0);
        for pod in 0..world.hosts.len() as u32 {
            let mut prng =
                Prng::stream(world.seed ^ world.now.nanos(), "watch", u64::from(pod) << 8 | u64::from(key.0));
            let at = world.now + there + delay + prng.between(low, high);
            let epoch = world.hosts[pod as usize].epoch;
            if epoch > 0 {
                world.plan(at, pod, epoch, EventKind::CentralNotice { ring: key.0, desc: Arc::clone(&desc) });
            }
        }
    }

    /// A central store reports a change of the ring at `key`.
    pub(crate) fn central_notice(&mut self, key: u8, desc: Arc<Desc>, world: &mut World) {
        let Some(place) = self.rings.iter().position(|slot| slot.key.0 == key) else { return };
        if world.central.is_down() {
            return;
        }
        self.rings[place].watched = Some(desc);
        self.rings[place].watched_at = world.now;
    }

    /// A central store has answered a write.
    pub(crate) fn central_written(
        &mut self,
        id: u32,
        written: Option<bool>,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let Some(index) = self.runs.iter().position(|run| run.id == id) else { return };
        let mut run = self.runs.remove(index);
        let ring = run.ring;
        match written {
            Some(true) => {
                let fx = self.finish_cas(run, Ok(()), world);
                self.effects(ring, fx, pod, world);
            }
            Some(false) => {
                run.error = None;
                self.next_central_attempt(run, Duration::ZERO, pod, world);
            }
            None => self.central_failed(run, "error CASing", pod, world),
        }
    }

    fn central_failed(&mut self, mut run: CasRun, message: &'static str, pod: &mut Pod, world: &mut World) {
        let error = world.options.store.unreachable();
        let key = world.key_name(self.rings[run.ring].key);
        let caller = if world.options.store == StoreKind::Etcd { "etcd.go:142" } else { "client.go:151" };
        self.say(world, LogLine::new(Level::Error, caller, message).with("key", key).with("err", error));
        run.error = Some(error.into());
        self.next_central_attempt(run, Duration::from_millis(500), pod, world);
    }

    fn next_central_attempt(&mut self, mut run: CasRun, pause: Duration, pod: &mut Pod, world: &mut World) {
        run.attempt += 1;
        let ring = run.ring;
        if run.attempt < MOST_ATTEMPTS {
            world.plan(world.now + pause, self.pod, self.epoch, EventKind::Cas { run: run.id });
            self.runs.push(run);
            return;
        }
        let exhausted = world.options.store.exhausted(world.key_name(self.rings[ring].key));
        let error = match (&run.error, world.options.store) {
            (Some(error), StoreKind::Etcd) => error.clone(),
            _ => exhausted,
        };
        let fx = self.finish_cas(run, Err(error), world);
        self.effects(ring, fx, pod, world);
    }

    /// Records which entries of the process's own rings have changed their state.
    pub(crate) fn note_transitions(&mut self, world: &mut World) {
        for Transition { key, id, state } in self.kv.store.take_transitions() {
            world.mix(u64::from(self.pod) << 40 | u64::from(key.0) << 8 | state as u64);
            let ring = world.rings[key.0 as usize].name();
            world.note(Some(self.pod), JournalEvent::Instance { ring, id, state });
        }
    }
}

/// A process's value of a key, with its version: from a central store, or from memberlist's store.
fn newest<'a>(watched: &'a Option<Arc<Desc>>, store: &'a Store, key: Key) -> Option<(u64, &'a Desc)> {
    match watched {
        Some(desc) => Some((0, desc)),
        None => store.get(key).map(|value| (value.version, value.desc())),
    }
}

/// The same for those who need no whole ring.
fn view<'a>(watched: &'a Option<Arc<Desc>>, store: &'a Store, key: Key) -> Option<View<'a>> {
    match watched {
        Some(desc) => Some(View::new(desc)),
        None => store.get(key).map(View::of),
    }
}

fn ring_config(
    kind: RingKind,
    options: &crate::sim::Options,
    heartbeat_timeout: Duration,
    is_aware: bool,
) -> RingConfig {
    let preset = kind.preset(options.lifecycler.is_common());
    let ingester = kind == RingKind::Ingester;
    RingConfig {
        replication_factor: if ingester { options.replication_factor } else { preset.replication_factor },
        zone_awareness_enabled: ingester && is_aware,
        heartbeat_timeout,
        strategy: preset.strategy,
        ..RingConfig::default()
    }
}
