//! A test harness that runs lifecyclers against one shared store, as if gossip took no time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use crate::base::logfmt::{Level, LogLine};
use crate::base::prng::Prng;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{CasDecision, DescView};
use crate::dskit::lifecycle::{
    BasicLifecycler, BasicLifecyclerConfig, CasKind, Effect, IngesterLifecycler, IngesterLifecyclerConfig,
    InstanceIdentity, Lifecycler, LifecyclerContext, LifecyclerTimer, RingKind,
};
use crate::dskit::ring::{Desc, InstanceDesc, InstanceState, Tokens};

const MAX_CAS_ATTEMPTS: u32 = 10;
const CAS_RETRY_DELAY: Duration = Duration::from_secs(1);

/// The start time of every test, in Unix seconds.
pub(super) const START_SECS: i64 = 1_795_342_500;

pub(super) struct TestWorld {
    pub(super) desc: Desc,
    /// How far the wall clock is ahead of virtual time.
    pub(super) clock_offset_secs: i64,
    pub(super) flush_duration: Duration,
    /// If set, every store operation fails with this error.
    pub(super) store_error: Option<&'static str>,
    /// If set, ring clients see this instead of the current ring.
    pub(super) stale_view: Option<Desc>,
    pub(super) nodes: Vec<TestNode>,
    /// Every entry written: milliseconds since the start, ID, state, and number of tokens.
    pub(super) writes: Vec<(u64, String, InstanceState, usize)>,
    now: Instant,
    pub(super) prng: Prng,
    /// Whether the ring's key exists in the store.
    key_exists: bool,
    /// Pending events with their node index, keyed by due time and event ID.
    queue: BTreeMap<(Instant, u64), (usize, TestEvent)>,
    next_event_id: u64,
}

pub(super) struct TestNode {
    pub(super) lifecycler: Lifecycler,
    /// The node's log, with each line's time in milliseconds since the start.
    pub(super) log: Vec<(u64, LogLine)>,
    /// When the service became Running, in milliseconds.
    pub(super) running_at: Option<u64>,
    /// When the service ended, and its final effect.
    pub(super) termination: Option<(u64, Effect)>,
    pub(super) tokens_file: Option<Tokens>,
    cancelled_cas: BTreeSet<CasKind>,
}

enum TestEvent {
    Timer(LifecyclerTimer),
    /// An attempt of a compare-and-swap, with the number of earlier attempts.
    Attempt(CasKind, u32),
    Cancelled(CasKind),
    Flushed,
}

impl TestWorld {
    pub(super) fn new() -> Self {
        Self {
            desc: Desc::default(),
            clock_offset_secs: 0,
            flush_duration: Duration::ZERO,
            store_error: None,
            stale_view: None,
            nodes: Vec::new(),
            writes: Vec::new(),
            now: Instant::START,
            prng: Prng::stream(1, "lifecycle", 0),
            key_exists: false,
            queue: BTreeMap::new(),
            next_event_id: 0,
        }
    }

    /// Creates a world whose ring already has this entry.
    pub(super) fn with_entry(id: &str, entry: InstanceDesc) -> Self {
        let mut world = Self::new();
        world.merge_entry(id, entry);
        world
    }

    /// Merges an entry as gossip would.
    pub(super) fn merge_entry(&mut self, id: &str, entry: InstanceDesc) {
        self.key_exists = true;
        let now = self.wall_time();
        self.desc.merge(Desc::from_iter([(id, entry)]), false, now);
    }

    /// Forgets an instance, as the Forget button on `/ring` does.
    pub(super) fn forget(&mut self, id: &str) {
        let mut without_instance = DescView::new(&self.desc).to_desc();
        without_instance.ingesters.remove(id);
        let now = self.wall_time();
        self.desc.merge(without_instance, true, now);
    }

    pub(super) fn reset_store(&mut self) {
        self.desc = Desc::default();
        self.key_exists = false;
    }

    /// Starts an ingester, and returns its node index.
    pub(super) fn start_ingester(
        &mut self,
        id: &str,
        configure: impl FnOnce(&mut IngesterLifecyclerConfig),
    ) -> usize {
        self.start_ingester_with_file(id, None, configure)
    }

    pub(super) fn start_ingester_with_file(
        &mut self,
        id: &str,
        tokens_file: Option<Tokens>,
        configure: impl FnOnce(&mut IngesterLifecyclerConfig),
    ) -> usize {
        let mut config = IngesterLifecyclerConfig::new(RingKind::Ingester, false);
        configure(&mut config);
        let lifecycler = IngesterLifecycler::new(config, identity(id), tokens_file.clone());
        self.start(Lifecycler::Ingester(lifecycler), tokens_file)
    }

    /// Starts a basic lifecycler, and returns its node index.
    pub(super) fn start_basic(
        &mut self,
        kind: RingKind,
        id: &str,
        configure: impl FnOnce(&mut BasicLifecyclerConfig),
    ) -> usize {
        self.start_basic_with_file(kind, id, None, configure)
    }

    pub(super) fn start_basic_with_file(
        &mut self,
        kind: RingKind,
        id: &str,
        tokens_file: Option<Tokens>,
        configure: impl FnOnce(&mut BasicLifecyclerConfig),
    ) -> usize {
        let mut config = BasicLifecyclerConfig::new(kind, false);
        configure(&mut config);
        let lifecycler = BasicLifecycler::new(config, identity(id), tokens_file.clone());
        self.start(Lifecycler::Basic(lifecycler), tokens_file)
    }

    fn start(&mut self, lifecycler: Lifecycler, tokens_file: Option<Tokens>) -> usize {
        self.nodes.push(TestNode {
            lifecycler,
            log: Vec::new(),
            running_at: None,
            termination: None,
            tokens_file,
            cancelled_cas: BTreeSet::new(),
        });
        let node = self.nodes.len() - 1;
        self.with_lifecycler(node, |lifecycler, ctx, effects| lifecycler.start(ctx, effects));
        node
    }

    pub(super) fn stop(&mut self, node: usize) {
        self.with_lifecycler(node, |lifecycler, ctx, effects| lifecycler.stop(ctx, effects));
        self.run_to(self.elapsed_millis());
    }

    /// Kills a node's process by dropping all its pending events.
    pub(super) fn kill(&mut self, node: usize) {
        self.queue.retain(|_, (owner, _)| *owner != node);
    }

    /// The lifecycler's part of `/ready`.
    pub(super) fn check_ready(&mut self, node: usize) -> Result<(), String> {
        let mut readiness = Ok(());
        self.with_lifecycler(node, |lifecycler, ctx, effects| {
            if let Lifecycler::Ingester(lifecycler) = lifecycler {
                readiness = lifecycler.check_ready(ctx, effects);
            }
        });
        readiness
    }

    /// Runs all events up to `millis` after the start.
    pub(super) fn run_to(&mut self, millis: u64) {
        let end = Instant::START + Duration::from_millis(millis);
        while let Some(event) = self.queue.first_entry().filter(|event| event.key().0 <= end) {
            self.now = event.key().0;
            let (node, event) = event.remove();
            match event {
                TestEvent::Timer(timer) => self.with_lifecycler(node, |lifecycler, ctx, effects| {
                    lifecycler.on_timer(timer, ctx, effects)
                }),
                TestEvent::Flushed => {
                    self.with_lifecycler(node, |lifecycler, ctx, effects| lifecycler.on_flushed(ctx, effects))
                }
                TestEvent::Cancelled(cas) => {
                    let error = "failed to CAS-update key collectors/ring: context canceled".to_owned();
                    self.with_lifecycler(node, |lifecycler, ctx, effects| {
                        lifecycler.on_cas_done(cas, Err(error), ctx, effects)
                    });
                }
                TestEvent::Attempt(cas, attempts_made) => self.attempt_cas(node, cas, attempts_made),
            }
        }
        self.now = end;
    }

    /// An instance's entry, unless it is missing or a tombstone.
    pub(super) fn entry(&self, id: &str) -> Option<&InstanceDesc> {
        DescView::new(&self.desc).get(id)
    }

    pub(super) fn state(&self, id: &str) -> Option<InstanceState> {
        self.entry(id).map(|entry| entry.state)
    }

    /// The writes for `id`, as `(milliseconds, state, number of tokens)`.
    pub(super) fn writes_for(&self, id: &str) -> Vec<(u64, InstanceState, usize)> {
        let writes = self.writes.iter().filter(|write| write.1 == id);
        writes.map(|(millis, _, state, token_count)| (*millis, *state, *token_count)).collect()
    }

    pub(super) fn elapsed_millis(&self) -> u64 {
        self.now.nanos() / 1_000_000
    }

    pub(super) fn wall_time(&self) -> WallTime {
        WallTime::from_unix_secs(START_SECS + self.clock_offset_secs).add_nanos(self.now.nanos() as i64)
    }

    fn attempt_cas(&mut self, node: usize, cas: CasKind, attempts_made: u32) {
        if let Some(error) = self.store_error {
            let result = Err(error.to_owned());
            return self.with_lifecycler(node, |lifecycler, ctx, effects| {
                lifecycler.on_cas_done(cas, result, ctx, effects)
            });
        }
        let desc = self.desc.clone();
        let view = self.key_exists.then(|| DescView::new(&desc));
        let mut decision = CasDecision::Unchanged;
        self.with_lifecycler(node, |lifecycler, ctx, effects| {
            decision = lifecycler.attempt_cas(cas, view, ctx, effects)
        });
        let cas_error = |reason: &str| Err(format!("failed to CAS-update key collectors/ring: {reason}"));
        let result = match decision {
            CasDecision::Unchanged => Ok(()),
            CasDecision::Fail(error) => cas_error(&format!("fn returned error: {error}")),
            CasDecision::Edit(edit) => {
                let mut edited_ring = DescView::new(&desc).to_desc();
                if let Some((id, entry)) = edit.put {
                    edited_ring.ingesters.insert(id, entry);
                }
                edit.remove.iter().for_each(|id| drop(edited_ring.ingesters.remove(id)));
                let now = self.wall_time();
                match self.desc.merge(edited_ring, self.key_exists, now) {
                    Some(change) => {
                        self.key_exists = true;
                        let millis = self.elapsed_millis();
                        self.writes.extend(
                            change
                                .ingesters
                                .iter()
                                .map(|(id, entry)| (millis, id.to_string(), entry.state, entry.tokens.len())),
                        );
                        Ok(())
                    }
                    None if attempts_made + 1 == MAX_CAS_ATTEMPTS => cas_error("no change detected"),
                    None if self.nodes[node].cancelled_cas.contains(&cas) => cas_error("context canceled"),
                    None => {
                        return self.schedule(
                            self.now + CAS_RETRY_DELAY,
                            node,
                            TestEvent::Attempt(cas, attempts_made + 1),
                        );
                    }
                }
            }
        };
        self.nodes[node].cancelled_cas.remove(&cas);
        self.with_lifecycler(node, |lifecycler, ctx, effects| {
            lifecycler.on_cas_done(cas, result, ctx, effects)
        });
    }

    /// Calls `action` on a node's lifecycler and applies the resulting effects.
    fn with_lifecycler(
        &mut self,
        node: usize,
        action: impl FnOnce(&mut Lifecycler, &mut LifecyclerContext<'_>, &mut Vec<Effect>),
    ) {
        let wall_time = self.wall_time();
        let client_view = DescView::new(self.stale_view.as_ref().unwrap_or(&self.desc));
        let mut ctx = LifecyclerContext {
            now: self.now,
            wall: wall_time,
            prng: &mut self.prng,
            watched: client_view,
            known: self.key_exists,
        };
        let mut effects = Vec::new();
        action(&mut self.nodes[node].lifecycler, &mut ctx, &mut effects);
        let millis = self.elapsed_millis();
        for effect in effects {
            let test_node = &mut self.nodes[node];
            assert!(test_node.termination.is_none(), "{effect:?} after the end");
            match effect {
                Effect::Cas(cas) => self.schedule(self.now, node, TestEvent::Attempt(cas, 0)),
                Effect::CancelCas(cas) => {
                    test_node.cancelled_cas.insert(cas);
                    let pending_retry = self.queue.iter().find(|(_, (owner, event))| {
                        *owner == node
                            && matches!(event, TestEvent::Attempt(queued_cas, 1..) if *queued_cas == cas)
                    });
                    if let Some(key) = pending_retry.map(|(key, _)| *key) {
                        self.queue.remove(&key);
                        test_node.cancelled_cas.remove(&cas);
                        self.schedule(self.now, node, TestEvent::Cancelled(cas));
                    }
                }
                Effect::Timer { at, timer } => self.schedule(at, node, TestEvent::Timer(timer)),
                Effect::Flush => self.schedule(self.now + self.flush_duration, node, TestEvent::Flushed),
                Effect::Log(line) => test_node.log.push((millis, line)),
                Effect::Running => test_node.running_at = Some(millis),
                Effect::SaveTokens(tokens) => test_node.tokens_file = tokens,
                Effect::Stopped | Effect::Failed(_) => test_node.termination = Some((millis, effect)),
            }
        }
    }

    fn schedule(&mut self, at: Instant, node: usize, event: TestEvent) {
        self.next_event_id += 1;
        self.queue.insert((at.max(self.now), self.next_event_id), (node, event));
    }
}

impl TestNode {
    /// The log lines at info level and above, without timestamps.
    pub(super) fn log_lines(&self) -> Vec<String> {
        let info_and_above = self.log.iter().filter(|(_, line)| line.level > Level::Debug);
        let format_line = |line: &LogLine| line.to_logfmt(WallTime::from_unix_secs(0));
        info_and_above.map(|(_, line)| format_line(line).replace("ts=1970-01-01T00:00:00Z ", "")).collect()
    }

    /// The log messages at info level and above.
    pub(super) fn log_messages(&self) -> Vec<&str> {
        let info_and_above = self.log.iter().filter(|(_, line)| line.level > Level::Debug);
        info_and_above.map(|(_, line)| &*line.message).collect()
    }

    /// The times at which `message` was logged, in milliseconds.
    pub(super) fn logged_at(&self, message: &str) -> Vec<u64> {
        self.log.iter().filter(|(_, line)| line.message == message).map(|(millis, _)| *millis).collect()
    }

    pub(super) fn failure(&self) -> Option<&str> {
        match &self.termination {
            Some((_, Effect::Failed(error))) => Some(error),
            _ => None,
        }
    }

    pub(super) fn stopped_at(&self) -> Option<u64> {
        self.termination.as_ref().filter(|(_, effect)| *effect == Effect::Stopped).map(|(millis, _)| *millis)
    }

    pub(super) fn ingester(&self) -> &IngesterLifecycler {
        match &self.lifecycler {
            Lifecycler::Ingester(lifecycler) => lifecycler,
            Lifecycler::Basic(_) => panic!("it is a basic lifecycler"),
        }
    }

    pub(super) fn basic(&self) -> &BasicLifecycler {
        match &self.lifecycler {
            Lifecycler::Basic(lifecycler) => lifecycler,
            Lifecycler::Ingester(_) => panic!("it is an ingester"),
        }
    }
}

pub(super) fn identity(id: &str) -> InstanceIdentity {
    InstanceIdentity { id: id.into(), addr: format!("{id}:9095").into(), zone: Arc::default() }
}

/// Builds an entry with the address from [`identity`] and a last heartbeat `age_secs` before the start.
pub(super) fn entry(
    id: &str,
    state: InstanceState,
    age_secs: i64,
    tokens: impl IntoIterator<Item = u32>,
) -> InstanceDesc {
    InstanceDesc {
        addr: identity(id).addr,
        state,
        timestamp: START_SECS - age_secs,
        registered_timestamp: START_SECS - 1000,
        tokens: tokens.into_iter().collect(),
        ..InstanceDesc::default()
    }
}
