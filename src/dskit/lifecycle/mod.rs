//! How an instance enters a ring, stays in it and leaves it.
//!
//! Models dskit ring/{lifecycler,basic_lifecycler,basic_lifecycler_delegates}.go, Loki's
//! pkg/util/ring/ringmanager.go, the ring part of pkg/compactor/compactor.go and the auto-forget of
//! pkg/ingester/ingester.go. These are state machines without a clock or a store: the owner calls them when something
//! happens and carries out the [`Effect`]s they return. If several cases of a Go `select` are ready, one is picked at
//! random, as in Go.
//!
//! Differs: tokens are always random (Loki's default); basic lifecyclers have no observe period and always leave the
//! ring when they stop (as in Loki); a token file is complete or missing.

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
pub use ring_kind::{LifecyclerKind, RingKind, RingPreset, Starter};

use crate::base::logfmt::LogLine;
use crate::base::prng::Prng;
use crate::base::time::{Instant, WallTime};
use crate::dskit::kv::{Answer, View};
use crate::dskit::ring::{InstanceDesc, InstanceState, Tokens};

/// The context in which a lifecycler handles an event.
#[derive(Debug)]
pub struct Context<'a> {
    /// Virtual time.
    pub now: Instant,
    /// The process's own clock.
    pub wall: WallTime,
    /// Random numbers for tokens, jitter and `select`.
    pub prng: &'a mut Prng,
    /// The ring as the process's own ring client sees it.
    pub watched: View<'a>,
    /// Whether the ring's key exists in that view.
    pub known: bool,
}

/// The outputs of a lifecycler, for its process to carry out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect {
    /// Run this compare-and-swap on the ring's key: call `attempt` for every attempt, then `cas_done` once.
    Cas(Cas),
    /// Its context was cancelled. Instead of waiting between two attempts, now or later, this compare-and-swap fails
    /// with `failed to CAS-update key K: context canceled`.
    CancelCas(Cas),
    /// Call `timer` at this time. Timers are never cancelled; obsolete ones are ignored.
    Timer { at: Instant, timer: Timer },
    /// Write a line to the process's log.
    Log(LogLine),
    /// The service is Running.
    Running,
    /// The service is Terminated. This is the last effect.
    Stopped,
    /// The service is Failed with this error. This is the last effect.
    Failed(String),
    /// The token file was written or deleted.
    SaveTokens(Option<Tokens>),
    /// Flush all chunks, then call `flushed`.
    Flush,
}

/// The compare-and-swaps of lifecyclers. A lifecycler runs at most one of each kind at a time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cas {
    Register,
    /// An ingester writes its tokens.
    AutoJoin,
    Heartbeat,
    /// After the observe period: checks that the tokens are still its own.
    VerifyTokens,
    ChangeState(InstanceState),
    Unregister,
    /// Auto-forget of Loki's ingesters.
    AutoForget,
}

/// The timers of lifecyclers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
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
    /// Check again whether the ring client sees the new state.
    Poll,
}

/// What an instance has behind it that was in its ring before the run began.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Past {
    /// Its entry; it is ACTIVE.
    pub entry: InstanceDesc,
    pub heartbeats: u64,
    pub next_heartbeat: Instant,
}

/// The identity of an instance in its ring.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// Its key in the ring.
    pub id: Arc<str>,
    /// `host:port` of gRPC.
    pub addr: Arc<str>,
    /// Availability zone; may be empty.
    pub zone: Arc<str>,
}

/// Either kind of lifecycler.
#[derive(Debug, Clone)]
pub enum Lifecycler {
    /// `ring.Lifecycler`.
    Ingester(IngesterLifecycler),
    /// `ring.BasicLifecycler`, with what Loki puts around it.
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
    pub fn start(&mut self, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        either!(self, lifecycler => lifecycler.start(ctx, fx));
    }

    /// Goes on from what was before the run began, instead of starting.
    pub fn resume(&mut self, past: Past, ctx: &Context<'_>, fx: &mut Vec<Effect>) {
        either!(self, lifecycler => lifecycler.resume(past, ctx, fx));
    }

    /// Called when one of its timers fires.
    pub fn timer(&mut self, timer: Timer, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        either!(self, lifecycler => lifecycler.timer(timer, ctx, fx));
    }

    /// One attempt of a compare-and-swap: returns what to do with the current ring, which is `None` if the key does
    /// not exist.
    pub fn attempt(
        &mut self,
        cas: Cas,
        view: Option<View<'_>>,
        ctx: &mut Context<'_>,
        fx: &mut Vec<Effect>,
    ) -> Answer {
        either!(self, lifecycler => lifecycler.attempt(cas, view, ctx, fx))
    }

    /// Called when a compare-and-swap ends, with the store's error if it failed.
    pub fn cas_done(
        &mut self,
        cas: Cas,
        result: Result<(), String>,
        ctx: &mut Context<'_>,
        fx: &mut Vec<Effect>,
    ) {
        either!(self, lifecycler => lifecycler.cas_done(cas, result, ctx, fx));
    }

    /// Asks the service to stop; [`Effect::Stopped`] or [`Effect::Failed`] follows, perhaps much later.
    pub fn stop(&mut self, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        either!(self, lifecycler => lifecycler.stop(ctx, fx));
    }

    /// Called when the flush is done.
    pub fn flushed(&mut self, ctx: &mut Context<'_>, fx: &mut Vec<Effect>) {
        if let Self::Ingester(lifecycler) = self {
            lifecycler.flushed(ctx, fx);
        }
    }

    /// Its state as far as it knows.
    pub fn state(&self) -> InstanceState {
        either!(self, lifecycler => lifecycler.state())
    }

    /// The tokens it thinks it owns.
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

    /// Its identity in the ring.
    pub fn identity(&self) -> &Identity {
        either!(self, lifecycler => lifecycler.identity())
    }

    pub fn kind(&self) -> RingKind {
        either!(self, lifecycler => lifecycler.kind())
    }

    /// Time between its heartbeats.
    pub fn heartbeat_period(&self) -> Duration {
        either!(self, lifecycler => lifecycler.config().heartbeat_period)
    }

    /// How many tokens it is meant to have.
    pub fn num_tokens(&self) -> usize {
        either!(self, lifecycler => lifecycler.config().num_tokens)
    }

    /// Heartbeats so far: attempted ones for an ingester (`member_consul_heartbeats_total`), written ones for the
    /// others (`ring_member_heartbeats_total`).
    pub fn heartbeats(&self) -> u64 {
        either!(self, lifecycler => lifecycler.heartbeats())
    }
}

impl From<LogLine> for Effect {
    fn from(line: LogLine) -> Self {
        Self::Log(line)
    }
}
