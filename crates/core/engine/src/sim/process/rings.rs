//! A process's rings: its ring clients, its lifecyclers, and their compare-and-swap operations.
//!
//! Models dskit ring/ring.go (starting and watching) and the compare-and-swap of
//! kv/memberlist/memberlist_client.go:1305-1398, kv/consul and kv/etcd. Difference from dskit: a client's
//! copy of a ring is built lazily, when it is read. This is not observable, because the copy is always up to
//! date.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::Process;
use super::modules::ServiceState;
use super::ring_slot::{CasPurpose, PendingCas};
use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::dskit::kv::{CasAttempt, CasDecision, DescView, Key, KvStore, RingEdit, StateTransition};
use crate::dskit::lifecycle::{Effect, Lifecycler, LifecyclerContext, RingKind};
use crate::dskit::ring::{Desc, Ring, RingConfig};
use crate::sim::events::event::EventKind;
use crate::sim::events::journal::JournalEvent;
use crate::sim::kubernetes::pod::Pod;
use crate::sim::world::recorder::Step;
use crate::sim::{StoreKind, World};

const MAX_CAS_ATTEMPTS: u32 = 10;
/// How long a compare-and-swap waits before it retries a write that changed nothing.
const NO_CHANGE_RETRY_DELAY: Duration = Duration::from_secs(1);
const NO_CHANGE_ERROR: &str = "no change detected";

impl Process {
    /// The ring as the process's client sees it, ready for lookups. Returns `None` while the ring's key is
    /// absent.
    pub fn ring(&mut self, kind: RingKind, world: &World) -> Option<&Ring> {
        let config = self.ring_config(kind, world);
        let slot = self.rings.iter_mut().find(|slot| slot.kind == kind)?;
        self.kv.store.materialize(slot.key);
        let (version, desc) = current_value(&slot.watched, &self.kv.store, slot.key)?;
        if slot
            .cached_ring
            .as_ref()
            .is_none_or(|(cached_version, _)| *cached_version != version || slot.watched.is_some())
        {
            let live_desc = DescView::new(desc).to_desc();
            match &mut slot.cached_ring {
                Some((cached_version, ring)) => {
                    ring.update(&live_desc);
                    *cached_version = version;
                }
                None => slot.cached_ring = Some((version, Ring::new(&live_desc, config))),
            }
        }
        slot.cached_ring.as_ref().map(|(_, ring)| ring)
    }

    pub(crate) fn ring_config(&self, kind: RingKind, world: &World) -> RingConfig {
        let preset = kind.preset(world.options.lifecycler.uses_common_ring());
        let is_ingester_ring = kind == RingKind::Ingester;
        RingConfig {
            replication_factor: if is_ingester_ring {
                self.replication_factor
            } else {
                preset.replication_factor
            },
            zone_awareness_enabled: is_ingester_ring && self.zone_awareness_enabled,
            heartbeat_timeout: self.heartbeat_timeout,
            strategy: preset.strategy,
            ..RingConfig::default()
        }
    }

    /// A ring from the process's store, including tombstones.
    pub fn ring_desc(&self, kind: RingKind) -> Option<&Desc> {
        let slot = self.ring_slot(kind)?;
        current_value(&slot.watched, &self.kv.store, slot.key).map(|(_, desc)| desc)
    }

    /// A ring from the process's store, without tombstones.
    pub fn ring_view(&self, kind: RingKind) -> Option<DescView<'_>> {
        let slot = self.ring_slot(kind)?;
        current_view(&slot.watched, &self.kv.store, slot.key)
    }

    /// Starts a ring client, which reads the key and then watches it.
    pub(crate) fn start_ring_client(&mut self, kind: RingKind, world: &mut World) {
        let is_central = world.options.store != StoreKind::Memberlist;
        let owner = self.store_owner(world);
        if let Some(slot) = self.rings.iter_mut().find(|slot| slot.kind == kind)
            && is_central
            && !world.central.is_down()
        {
            slot.watched = world.central.get(owner, slot.key).1;
            slot.watched_at = world.now;
        }
        if self.ring_desc(kind).is_none() {
            let line = LogLine::new(Level::Info, "ring.go:390", "ring doesn't exist in KV store yet");
            let line = if kind == RingKind::PatternIngester {
                line.with_context("component", "pattern-ring-client")
            } else {
                line
            };
            self.write_log(world, line);
        }
    }

    /// Runs `action` on a ring's lifecycler, and applies the effects.
    pub(crate) fn with_lifecycler(
        &mut self,
        kind: RingKind,
        pod: &mut Pod,
        world: &mut World,
        action: impl FnOnce(&mut Lifecycler, &mut LifecyclerContext<'_>, &mut Vec<Effect>),
    ) {
        let Some(ring_index) = self.rings.iter().position(|slot| slot.kind == kind) else { return };
        if self.rings[ring_index].lifecycler.is_none() {
            return;
        }
        let mut effects = Vec::new();
        self.with_lifecycler_context(ring_index, world, |lifecycler, _, ctx| {
            action(lifecycler, ctx, &mut effects)
        });
        self.apply_effects(ring_index, effects, pod, world);
    }

    fn with_lifecycler_context<R>(
        &mut self,
        ring_index: usize,
        world: &World,
        action: impl FnOnce(&mut Lifecycler, Option<DescView<'_>>, &mut LifecyclerContext<'_>) -> R,
    ) -> Option<R> {
        let wall_time = self.wall_time(world);
        let empty_desc = Desc::default();
        let slot = &mut self.rings[ring_index];
        let view = current_view(&slot.watched, &self.kv.store, slot.key);
        let mut ctx = LifecyclerContext {
            now: world.now,
            wall: wall_time,
            prng: &mut self.prng,
            watched: view.unwrap_or(DescView::new(&empty_desc)),
            known: view.is_some(),
        };
        slot.lifecycler.as_mut().map(|lifecycler| action(lifecycler, view, &mut ctx))
    }

    /// Applies a lifecycler's effects in order, along with any effects that they cause.
    pub(crate) fn apply_effects(
        &mut self,
        ring_index: usize,
        effects: Vec<Effect>,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let kind = self.rings[ring_index].kind;
        let mut queue = VecDeque::from(effects);
        while let Some(effect) = queue.pop_front() {
            match effect {
                Effect::Log(line) => self.write_log(world, line),
                Effect::Timer { at, timer } => {
                    world.schedule(
                        at,
                        self.pod,
                        self.epoch,
                        EventKind::Lifecycler { ring: ring_index as u8, timer },
                    );
                }
                Effect::Cas(cas) => {
                    let follow_ups = self.start_cas(ring_index, CasPurpose::Lifecycler(cas), world);
                    // The effects of the compare-and-swap come before the rest of the queue.
                    follow_ups.into_iter().rev().for_each(|effect| queue.push_front(effect));
                }
                Effect::CancelCas(cas) => {
                    let Some(index) = self.pending_cas.iter().position(|pending| {
                        pending.ring_index == ring_index && pending.purpose == CasPurpose::Lifecycler(cas)
                    }) else {
                        continue;
                    };
                    let pending = self.pending_cas.remove(index);
                    let error = format!(
                        "failed to CAS-update key {}: context canceled",
                        world.key_name(self.rings[ring_index].key)
                    );
                    let follow_ups = self.finish_cas(pending, Err(error), world);
                    follow_ups.into_iter().rev().for_each(|effect| queue.push_front(effect));
                }
                Effect::Running => self.on_lifecycler_running(kind, pod, world),
                Effect::Stopped => self.on_lifecycler_ended(kind, None, pod, world),
                Effect::Failed(error) => self.on_lifecycler_ended(kind, Some(error), pod, world),
                Effect::SaveTokens(tokens) => pod.save_tokens(kind, tokens),
                Effect::Flush => self.begin_final_flush(ring_index as u8, world),
            }
        }
    }

    /// Removes an instance from a ring, like the Forget button on `/ring`. Returns `false` if the process
    /// doesn't use that ring.
    pub(crate) fn forget_instance(
        &mut self,
        kind: RingKind,
        id: &str,
        pod: &mut Pod,
        world: &mut World,
    ) -> bool {
        let Some(ring_index) = self.rings.iter().position(|slot| slot.kind == kind) else { return false };
        let effects = self.start_cas(ring_index, CasPurpose::Forget(id.into()), world);
        self.apply_effects(ring_index, effects, pod, world);
        true
    }

    fn start_cas(&mut self, ring_index: usize, purpose: CasPurpose, world: &mut World) -> Vec<Effect> {
        let id = self.next_cas_id;
        self.next_cas_id += 1;
        let pending = PendingCas {
            id,
            ring_index,
            purpose,
            attempt: 0,
            edit: RingEdit::default(),
            read_version: 0,
            last_error: None,
        };
        if world.options.store == StoreKind::Memberlist {
            self.try_memberlist_cas(pending, world)
        } else {
            self.read_central_store(pending, world);
            Vec::new()
        }
    }

    /// Makes the next attempt of the compare-and-swap `cas_id`, once its retry delay has passed.
    pub(crate) fn retry_cas(&mut self, cas_id: u32, pod: &mut Pod, world: &mut World) {
        let Some(index) = self.pending_cas.iter().position(|pending| pending.id == cas_id) else { return };
        let pending = self.pending_cas.remove(index);
        let ring_index = pending.ring_index;
        if world.options.store == StoreKind::Memberlist {
            let effects = self.try_memberlist_cas(pending, world);
            self.apply_effects(ring_index, effects, pod, world);
        } else {
            self.read_central_store(pending, world);
        }
    }

    /// Computes what a compare-and-swap writes, given the current ring in `desc`. If `desc` is `None`, a
    /// lifecycler uses the process's own view of the ring.
    fn decide_cas(
        &mut self,
        pending: &PendingCas,
        desc: Option<&Desc>,
        world: &World,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        match &pending.purpose {
            CasPurpose::Forget(id) => match desc {
                Some(_) => CasDecision::Edit(RingEdit::remove(id)),
                None => CasDecision::Fail("found empty ring when trying to unregister".into()),
            },
            CasPurpose::Lifecycler(cas) => {
                let use_own_view = desc.is_none();
                let cas = *cas;
                let decision = if use_own_view {
                    self.with_lifecycler_context(pending.ring_index, world, |lifecycler, view, ctx| {
                        lifecycler.attempt_cas(cas, view, ctx, effects)
                    })
                } else {
                    self.with_lifecycler_context(pending.ring_index, world, |lifecycler, _, ctx| {
                        lifecycler.attempt_cas(cas, desc.map(DescView::new), ctx, effects)
                    })
                };
                decision.unwrap_or(CasDecision::Unchanged)
            }
        }
    }

    /// Makes one attempt against memberlist's store, which is local and so responds at once.
    fn try_memberlist_cas(&mut self, mut pending: PendingCas, world: &mut World) -> Vec<Effect> {
        let mut effects = Vec::new();
        if !matches!(self.kv_state, ServiceState::Running | ServiceState::Stopping) {
            let error = format!("unexpected state: {}", self.kv_state.name());
            effects.extend(self.finish_cas(pending, Err(error), world));
            return effects;
        }
        self.kv.counters.cas_attempts += 1;
        let key = self.rings[pending.ring_index].key;
        let decision = match &pending.purpose {
            CasPurpose::Forget(_) => {
                let existing = self.kv.store.get(key).is_some().then(Desc::default);
                self.decide_cas(&pending, existing.as_ref(), world, &mut effects)
            }
            CasPurpose::Lifecycler(_) => self.decide_cas(&pending, None, world, &mut effects),
        };
        let result = match decision {
            CasDecision::Unchanged => Ok(()),
            CasDecision::Fail(error) => {
                self.kv.counters.cas_failures += 1;
                Err(format!(
                    "failed to CAS-update key {}: fn returned error: {error}",
                    world.key_name(self.rings[pending.ring_index].key)
                ))
            }
            CasDecision::Edit(edit) => match self.write_to_memberlist_store(key, edit, world) {
                CasAttempt::Written => {
                    self.kv.counters.cas_successes += 1;
                    world.add_to_fingerprint(u64::from(self.pod) << 8 | u64::from(key.0));
                    self.record_transitions(world);
                    Ok(())
                }
                CasAttempt::NoChange => {
                    pending.attempt += 1;
                    if pending.attempt < MAX_CAS_ATTEMPTS {
                        world.schedule(
                            world.now + NO_CHANGE_RETRY_DELAY,
                            self.pod,
                            self.epoch,
                            EventKind::Cas { run: pending.id },
                        );
                        self.pending_cas.push(pending);
                        return effects;
                    }
                    self.kv.counters.cas_failures += 1;
                    Err(format!(
                        "failed to CAS-update key {}: {NO_CHANGE_ERROR}",
                        world.key_name(self.rings[pending.ring_index].key)
                    ))
                }
            },
        };
        effects.extend(self.finish_cas(pending, result, world));
        effects
    }

    fn write_to_memberlist_store(&mut self, key: Key, edit: RingEdit, world: &mut World) -> CasAttempt {
        if let Some((id, entry)) = &edit.put {
            let existing = self.kv.store.get(key).and_then(|value| value.entry_ignoring_heartbeat(id));
            if existing.is_none_or(|existing| existing.tokens != entry.tokens) {
                world.claim_tokens(key, id, &entry.tokens);
            }
        }
        self.kv.store.set_contested_tokens(&world.contested);
        std::mem::swap(&mut self.kv.registry, &mut world.updates);
        let attempt = self.kv.cas(key, edit, world.now);
        std::mem::swap(&mut self.kv.registry, &mut world.updates);
        attempt
    }

    fn finish_cas(
        &mut self,
        pending: PendingCas,
        result: Result<(), String>,
        world: &mut World,
    ) -> Vec<Effect> {
        let mut effects = Vec::new();
        match pending.purpose {
            CasPurpose::Lifecycler(cas) => {
                self.with_lifecycler_context(pending.ring_index, world, |lifecycler, _, ctx| {
                    lifecycler.on_cas_done(cas, result, ctx, &mut effects)
                });
            }
            CasPurpose::Forget(id) => {
                let text = match result {
                    Ok(()) => format!("forget {id}: 302 Found"),
                    Err(error) => format!("forget {id}: 500 error forgetting instance '{id}': {error}"),
                };
                world.record(Some(self.pod), JournalEvent::Fault { text, hurts: false });
            }
        }
        effects
    }

    /// The owner ID of the store that the process writes to: its own for an in-memory store, or 0 for the
    /// shared store.
    pub(crate) fn store_owner(&self, world: &World) -> u32 {
        if world.options.store == StoreKind::Inmemory { self.pod + 1 } else { 0 }
    }

    /// A random one-way latency to the central store.
    fn central_store_latency(&mut self, world: &World) -> Duration {
        if world.options.store == StoreKind::Inmemory {
            return Duration::ZERO;
        }
        let central = &world.options.central;
        self.prng.between(central.latency_min.0, central.latency_max.0)
    }

    fn report_store_request(&self, cas_id: u32, is_write: bool, world: &mut World) {
        // An in-memory store is part of the process.
        if world.options.store != StoreKind::Inmemory {
            world.report(self.pod, Step::AskStore { cas_id, is_write });
        }
    }

    fn read_central_store(&mut self, pending: PendingCas, world: &mut World) {
        let round_trip = self.central_store_latency(world) + self.central_store_latency(world);
        let owner = self.store_owner(world);
        let key = self.rings[pending.ring_index].key;
        self.report_store_request(pending.id, false, world);
        let response = (!world.central.is_down()).then(|| Box::new(world.central.get(owner, key)));
        world.schedule(
            world.now + round_trip,
            self.pod,
            self.epoch,
            EventKind::CentralRead { run: pending.id, answer: response },
        );
        self.pending_cas.push(pending);
    }

    pub(crate) fn on_central_read(
        &mut self,
        cas_id: u32,
        response: Option<Box<(u64, Option<Arc<Desc>>)>>,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let Some(index) = self.pending_cas.iter().position(|pending| pending.id == cas_id) else { return };
        let mut pending = self.pending_cas.remove(index);
        let ring_index = pending.ring_index;
        let Some((version, desc)) = response.map(|response| *response) else {
            return self.on_central_error(pending, "error getting key", pod, world);
        };
        let mut effects = Vec::new();
        let empty_desc = Desc::default();
        let decision = match (&pending.purpose, &desc) {
            (CasPurpose::Lifecycler(cas), None) => {
                let cas = *cas;
                self.with_lifecycler_context(ring_index, world, |lifecycler, _, ctx| {
                    lifecycler.attempt_cas(cas, None, ctx, &mut effects)
                })
                .unwrap_or(CasDecision::Unchanged)
            }
            _ => self.decide_cas(&pending, Some(desc.as_deref().unwrap_or(&empty_desc)), world, &mut effects),
        };
        match decision {
            CasDecision::Unchanged => effects.extend(self.finish_cas(pending, Ok(()), world)),
            CasDecision::Fail(error) => effects.extend(self.finish_cas(pending, Err(error), world)),
            CasDecision::Edit(edit) => {
                let request_delay = self.central_store_latency(world);
                let response_delay = self.central_store_latency(world);
                let owner = self.store_owner(world);
                pending.read_version = version;
                pending.edit = edit;
                self.report_store_request(pending.id, true, world);
                let write_result = (!world.central.is_down())
                    .then(|| world.central.cas(owner, self.rings[ring_index].key, version, &pending.edit));
                if write_result == Some(true) {
                    world.add_to_fingerprint(
                        u64::from(self.pod) << 8 | u64::from(self.rings[ring_index].key.0),
                    );
                    self.notify_watchers(ring_index, owner, request_delay, world);
                }
                world.schedule(
                    world.now + request_delay + response_delay,
                    self.pod,
                    self.epoch,
                    EventKind::CentralWritten { run: pending.id, written: write_result },
                );
                self.pending_cas.push(pending);
            }
        }
        self.apply_effects(ring_index, effects, pod, world);
    }

    /// Sends the key's new value to all watchers, after a delay. A process with an in-memory store gets the
    /// value at once.
    fn notify_watchers(&mut self, ring_index: usize, owner: u32, request_delay: Duration, world: &mut World) {
        let key = self.rings[ring_index].key;
        let Some(desc) = world.central.get(owner, key).1 else { return };
        if world.options.store == StoreKind::Inmemory {
            self.rings[ring_index].watched = Some(desc);
            self.rings[ring_index].watched_at = world.now;
            return;
        }
        let central = &world.options.central;
        let (min_latency, max_latency, watch_delay) =
            (central.latency_min.0, central.latency_max.0, central.watch_delay.0);
        for pod in 0..world.hosts.len() as u32 {
            let mut prng =
                Prng::stream(world.seed ^ world.now.nanos(), "watch", u64::from(pod) << 8 | u64::from(key.0));
            let at = world.now + request_delay + watch_delay + prng.between(min_latency, max_latency);
            let epoch = world.hosts[pod as usize].epoch;
            if epoch > 0 {
                world.schedule(
                    at,
                    pod,
                    epoch,
                    EventKind::CentralNotice { ring: key.0, desc: Arc::clone(&desc) },
                );
            }
        }
    }

    /// Handles the central store's notification that the ring at `key` has changed.
    pub(crate) fn on_central_change(&mut self, key: u8, desc: Arc<Desc>, world: &mut World) {
        let Some(ring_index) = self.rings.iter().position(|slot| slot.key.0 == key) else { return };
        if world.central.is_down() {
            return;
        }
        self.rings[ring_index].watched = Some(desc);
        self.rings[ring_index].watched_at = world.now;
    }

    pub(crate) fn on_central_written(
        &mut self,
        cas_id: u32,
        write_result: Option<bool>,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let Some(index) = self.pending_cas.iter().position(|pending| pending.id == cas_id) else { return };
        let mut pending = self.pending_cas.remove(index);
        let ring_index = pending.ring_index;
        match write_result {
            Some(true) => {
                let effects = self.finish_cas(pending, Ok(()), world);
                self.apply_effects(ring_index, effects, pod, world);
            }
            Some(false) => {
                pending.last_error = None;
                self.next_central_attempt(pending, Duration::ZERO, pod, world);
            }
            None => self.on_central_error(pending, "error CASing", pod, world),
        }
    }

    fn on_central_error(
        &mut self,
        mut pending: PendingCas,
        message: &'static str,
        pod: &mut Pod,
        world: &mut World,
    ) {
        let error = world.options.store.unreachable_error();
        let key = world.key_name(self.rings[pending.ring_index].key);
        let caller = if world.options.store == StoreKind::Etcd { "etcd.go:142" } else { "client.go:151" };
        self.write_log(
            world,
            LogLine::new(Level::Error, caller, message).with_field("key", key).with_field("err", error),
        );
        pending.last_error = Some(error.into());
        self.next_central_attempt(pending, Duration::from_millis(500), pod, world);
    }

    fn next_central_attempt(
        &mut self,
        mut pending: PendingCas,
        delay: Duration,
        pod: &mut Pod,
        world: &mut World,
    ) {
        pending.attempt += 1;
        let ring_index = pending.ring_index;
        if pending.attempt < MAX_CAS_ATTEMPTS {
            world.schedule(world.now + delay, self.pod, self.epoch, EventKind::Cas { run: pending.id });
            self.pending_cas.push(pending);
            return;
        }
        let exhausted_error =
            world.options.store.cas_exhausted_error(world.key_name(self.rings[ring_index].key));
        let error = match (&pending.last_error, world.options.store) {
            (Some(error), StoreKind::Etcd) => error.clone(),
            _ => exhausted_error,
        };
        let effects = self.finish_cas(pending, Err(error), world);
        self.apply_effects(ring_index, effects, pod, world);
    }

    /// Records the instances' state changes in the journal.
    pub(crate) fn record_transitions(&mut self, world: &mut World) {
        for StateTransition { key, id, state } in self.kv.store.take_transitions() {
            world.add_to_fingerprint(u64::from(self.pod) << 40 | u64::from(key.0) << 8 | state as u64);
            let ring = world.rings[key.0 as usize].name();
            world.record(Some(self.pod), JournalEvent::Instance { ring, id, state });
        }
    }
}

/// The version and the value of a key as the process has it. That is the value last received from a central
/// store (with version 0) if there is one, and otherwise the value in memberlist's store.
fn current_value<'a>(
    watched: &'a Option<Arc<Desc>>,
    store: &'a KvStore,
    key: Key,
) -> Option<(u64, &'a Desc)> {
    match watched {
        Some(desc) => Some((0, desc)),
        None => store.get(key).map(|value| (value.version, value.desc())),
    }
}

/// Like `current_value`, for callers that only need a `DescView` rather than the whole ring.
fn current_view<'a>(watched: &'a Option<Arc<Desc>>, store: &'a KvStore, key: Key) -> Option<DescView<'a>> {
    match watched {
        Some(desc) => Some(DescView::new(desc)),
        None => store.get(key).map(DescView::from_stored_ring),
    }
}
