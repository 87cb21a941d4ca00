//! Lifecyclers, which add an instance to a ring, send its heartbeats, and remove it.
//!
//! Models dskit ring/{lifecycler,basic_lifecycler,basic_lifecycler_delegates}.go, Loki's
//! pkg/util/ring/ringmanager.go, the ring part of pkg/compactor/compactor.go and the auto-forget of
//! pkg/ingester/ingester.go. These are state machines without a clock or a store: the owner calls them on
//! each event and applies the [`Effect`]s that they return. If several cases of a Go `select` are ready, one
//! is picked at random, as in Go.
//!
//! Differences from dskit: tokens are always random (Loki's default); basic lifecyclers have no observe
//! period and always leave the ring when they stop (as in Loki); a token file is either complete or missing.

mod alarm;
mod basic;
mod ingester;
mod ring_kind;
mod select;
#[cfg(test)]
mod tests;
mod token_draw;

use std::sync::Arc;
use std::time::Duration;

pub use basic::{BasicLifecycler, BasicLifecyclerConfig};
pub use ingester::{IngesterLifecycler, IngesterLifecyclerConfig, RingCounts};
pub use ring_kind::{LifecyclerKind, RingKind, RingPreset, StartMode};

use crate::base::logfmt::LogLine;
use crate::base::prng::Prng;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{CasDecision, DescView};
use crate::dskit::ring::{InstanceDesc, InstanceState, Tokens};

/// The context in which a lifecycler handles an event.
#[derive(Debug)]
pub struct LifecyclerContext<'a> {
    /// Virtual time.
    pub now: Instant,
    /// The process's wall clock time.
    pub wall: WallTime,
    /// Random numbers for tokens, jitter and `select`.
    pub prng: &'a mut Prng,
    /// The ring as the process's own ring client sees it, which may lag behind the store.
    pub watched: DescView<'a>,
    /// Whether the ring's key exists in the ring client's view (`watched`).
    pub known: bool,
}

/// An action that a lifecycler asks its process to take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Run this compare-and-swap on the ring's key: call `attempt_cas` for every attempt, then `on_cas_done`
    /// once.
    Cas(CasKind),
    /// The Go context of this compare-and-swap was cancelled. At its current or next wait between two
    /// attempts, the operation fails with `failed to CAS-update key K: context canceled`.
    CancelCas(CasKind),
    /// Call `on_timer` at this time. Timers are never cancelled; obsolete ones are ignored.
    Timer { at: Instant, timer: LifecyclerTimer },
    /// Write a line to the process's log.
    Log(LogLine),
    /// The lifecycler's dskit service has reached the state Running.
    Running,
    /// The dskit service has reached the state Terminated. This is the last effect.
    Stopped,
    /// The dskit service has reached the state Failed with this error. This is the last effect.
    Failed(String),
    /// Write the token file, or delete it if `None`.
    SaveTokens(Option<Tokens>),
    /// Flush all chunks, then call `on_flushed`.
    Flush,
}

/// The compare-and-swaps of lifecyclers. A lifecycler runs at most one of each kind at a time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CasKind {
    Register,
    /// An ingester writes its tokens.
    AutoJoin,
    Heartbeat,
    /// After the observe period, checks that the instance still owns its tokens.
    VerifyTokens,
    ChangeState(InstanceState),
    Unregister,
    /// Auto-forget of Loki's ingesters.
    AutoForget,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LifecyclerTimer {
    /// `join_after` is over.
    JoinAfter,
    /// The observe period is over.
    Observe,
    /// A heartbeat is due.
    Heartbeat,
    /// `final_sleep` is over.
    FinalSleep,
    /// A round of auto-forget is due.
    AutoForget,
    /// Check again whether the process's ring client sees the instance's new state.
    Poll,
}

/// The state of an instance that joined its ring before the run began.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResumeState {
    /// The instance's entry, which is ACTIVE.
    pub entry: InstanceDesc,
    /// The number of heartbeats sent so far.
    pub heartbeats: u64,
    pub next_heartbeat: Instant,
}

/// The identity of an instance in its ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InstanceIdentity {
    /// The instance's key in the ring.
    pub id: Arc<str>,
    /// The gRPC address, as `host:port`.
    pub addr: Arc<str>,
    /// Availability zone; may be empty.
    pub zone: Arc<str>,
}

/// Either kind of lifecycler.
#[derive(Debug, Clone)]
pub enum Lifecycler {
    /// `ring.Lifecycler`.
    Ingester(IngesterLifecycler),
    /// `ring.BasicLifecycler`, with Loki's delegates and ring manager.
    Basic(BasicLifecycler),
}

/// Calls the same method on either kind of lifecycler.
macro_rules! either {
    ($self:expr, $lifecycler:ident => $call:expr) => {
        match $self {
            Lifecycler::Ingester($lifecycler) => $call,
            Lifecycler::Basic($lifecycler) => $call,
        }
    };
}

impl Lifecycler {
    /// Starts the service. Further calls do nothing.
    pub fn start(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        either!(self, lifecycler => lifecycler.start(ctx, effects));
    }

    /// Replaces `start` for an instance that joined its ring before the simulation began.
    pub fn resume(&mut self, state: ResumeState, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        either!(self, lifecycler => lifecycler.resume(state, ctx, effects));
    }

    pub fn on_timer(
        &mut self,
        timer: LifecyclerTimer,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        either!(self, lifecycler => lifecycler.on_timer(timer, ctx, effects));
    }

    /// Runs one attempt of a compare-and-swap and returns what to write. `view` is the current ring, or
    /// `None` if its key does not exist.
    pub fn attempt_cas(
        &mut self,
        cas: CasKind,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        either!(self, lifecycler => lifecycler.attempt_cas(cas, view, ctx, effects))
    }

    /// Called when a compare-and-swap ends, with the store's error if it failed.
    pub fn on_cas_done(
        &mut self,
        cas: CasKind,
        result: Result<(), String>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        either!(self, lifecycler => lifecycler.on_cas_done(cas, result, ctx, effects));
    }

    /// Asks the service to stop; [`Effect::Stopped`] or [`Effect::Failed`] follows, perhaps much later.
    pub fn stop(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        either!(self, lifecycler => lifecycler.stop(ctx, effects));
    }

    pub fn on_flushed(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if let Self::Ingester(lifecycler) = self {
            lifecycler.on_flushed(ctx, effects);
        }
    }

    /// The instance's state as the lifecycler knows it, which may differ from the ring's.
    pub fn state(&self) -> InstanceState {
        either!(self, lifecycler => lifecycler.state())
    }

    /// The tokens that the lifecycler remembers, which may differ from the ring's.
    pub fn tokens(&self) -> &Tokens {
        either!(self, lifecycler => lifecycler.tokens())
    }

    /// Whether the service is Running.
    pub fn is_running(&self) -> bool {
        either!(self, lifecycler => lifecycler.is_running())
    }

    /// Whether the service is Terminated or Failed.
    pub fn is_done(&self) -> bool {
        either!(self, lifecycler => lifecycler.is_done())
    }

    pub fn identity(&self) -> &InstanceIdentity {
        either!(self, lifecycler => lifecycler.identity())
    }

    pub fn kind(&self) -> RingKind {
        either!(self, lifecycler => lifecycler.kind())
    }

    pub fn heartbeat_period(&self) -> Duration {
        either!(self, lifecycler => lifecycler.config().heartbeat_period)
    }

    /// The configured number of tokens.
    pub fn num_tokens(&self) -> usize {
        either!(self, lifecycler => lifecycler.config().num_tokens)
    }

    /// The number of heartbeats so far. Ingesters count attempts (`member_consul_heartbeats_total`); basic
    /// lifecyclers count successful writes (`ring_member_heartbeats_total`).
    pub fn heartbeat_count(&self) -> u64 {
        either!(self, lifecycler => lifecycler.heartbeat_count())
    }
}

impl From<LogLine> for Effect {
    fn from(line: LogLine) -> Self {
        Self::Log(line)
    }
}
