//! A port of dskit's `Lifecycler`, which ingesters use, as a state machine that is driven by timers and
//! compare-and-swap results.

mod auto_forget;
mod config;
mod readiness;
mod ring;
mod steps;

use std::time::Duration;

use auto_forget::AutoForget;
pub use config::IngesterLifecyclerConfig;
use readiness::Readiness;

use super::alarm::Alarm;
use super::{CasKind, Effect, InstanceIdentity, LifecyclerContext, LifecyclerTimer, ResumeState, RingKind};
use crate::base::logfmt::{Level, LogLine};
use crate::base::time::Instant;
use crate::dskit::kv::{CasDecision, DescView};
use crate::dskit::ring::{InstanceState, Tokens};

/// The lifecycler of ingesters and similar components (`ring.Lifecycler`). An instance registers as PENDING
/// without tokens, then becomes ACTIVE (or first JOINING, while it checks its tokens). It sends heartbeats
/// while it runs, and becomes LEAVING when it stops.
#[derive(Debug, Clone)]
pub struct IngesterLifecycler {
    config: IngesterLifecyclerConfig,
    identity: InstanceIdentity,
    /// Content of the token file when the process started.
    tokens_from_file: Option<Tokens>,
    clear_tokens_on_shutdown: bool,

    state: InstanceState,
    tokens: Tokens,
    /// When the instance registered, in Unix seconds, or 0 if unknown.
    registered_at: i64,
    read_only: bool,
    /// When `read_only` last changed, in Unix seconds, or 0 if it never did.
    read_only_updated_at: i64,
    tokens_verified: bool,
    /// The ring's instance counts at the last compare-and-swap attempt. They are only valid if that attempt
    /// succeeds.
    pending_ring_counts: RingCounts,
    readiness: Readiness,

    phase: IngesterLifecyclerPhase,
    /// The compare-and-swap that the lifecycler's loop is waiting for.
    pending_cas: Option<CasKind>,
    stop_requested: bool,
    heartbeat_ticker: Alarm,
    join_timer: Alarm,
    observe_timer: Alarm,
    final_sleep_timer: Alarm,
    ring_counts: RingCounts,
    heartbeat_count: u64,
    flush_started_at: Option<Instant>,
    flush_duration: Option<Duration>,
    auto_forget: Option<AutoForget>,
}

/// The ring's instance counts when the lifecycler last wrote to it. Ingesters divide limits by these numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RingCounts {
    pub instances: usize,
    /// The number of instances that are healthy for writes.
    pub healthy_instances: usize,
    /// The number of instances in this instance's zone that are healthy for writes.
    pub healthy_instances_in_zone: usize,
    /// The number of zones that have instances.
    pub zones: usize,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum IngesterLifecyclerPhase {
    New,
    /// The instance's initial entry is being written.
    Registering,
    /// The main loop, in dskit's `loop` function.
    Looping,
    /// In dskit's `stopping` function, while LEAVING is being written.
    Leaving,
    /// `processShutdown` runs in parallel with heartbeats.
    ShuttingDown,
    Unregistering,
    Done,
}

impl IngesterLifecycler {
    /// A lifecycler that has not started yet. `tokens_from_file` is the content of the token file, if there
    /// is one.
    pub fn new(
        config: IngesterLifecyclerConfig,
        identity: InstanceIdentity,
        tokens_from_file: Option<Tokens>,
    ) -> Self {
        Self {
            auto_forget: config.autoforget_unhealthy.then(AutoForget::new),
            config,
            identity,
            tokens_from_file,
            clear_tokens_on_shutdown: false,
            state: InstanceState::Pending,
            tokens: Tokens::EMPTY,
            registered_at: 0,
            read_only: false,
            read_only_updated_at: 0,
            tokens_verified: false,
            pending_ring_counts: RingCounts::default(),
            readiness: Readiness::default(),
            phase: IngesterLifecyclerPhase::New,
            pending_cas: None,
            stop_requested: false,
            heartbeat_ticker: Alarm::disabled(LifecyclerTimer::Heartbeat),
            join_timer: Alarm::disabled(LifecyclerTimer::JoinAfter),
            observe_timer: Alarm::disabled(LifecyclerTimer::Observe),
            final_sleep_timer: Alarm::disabled(LifecyclerTimer::FinalSleep),
            ring_counts: RingCounts::default(),
            heartbeat_count: 0,
            flush_started_at: None,
            flush_duration: None,
        }
    }

    /// The instance's state, as the lifecycler last set it.
    pub const fn state(&self) -> InstanceState {
        self.state
    }

    /// The tokens that the lifecycler remembers. In the ring, other instances may have taken some of them.
    pub const fn tokens(&self) -> &Tokens {
        &self.tokens
    }

    /// Whether the service is Running, which it is as soon as it starts.
    pub const fn is_running(&self) -> bool {
        matches!(self.phase, IngesterLifecyclerPhase::Registering | IngesterLifecyclerPhase::Looping)
    }

    /// Whether the service is Terminated or Failed.
    pub fn is_done(&self) -> bool {
        self.phase == IngesterLifecyclerPhase::Done
    }

    pub const fn identity(&self) -> &InstanceIdentity {
        &self.identity
    }

    pub const fn kind(&self) -> RingKind {
        self.config.kind
    }

    pub const fn config(&self) -> &IngesterLifecyclerConfig {
        &self.config
    }

    /// The number of heartbeats attempted (`member_consul_heartbeats_total`).
    pub const fn heartbeat_count(&self) -> u64 {
        self.heartbeat_count
    }

    /// The ring's instance counts at the last successful write.
    pub const fn ring_counts(&self) -> RingCounts {
        self.ring_counts
    }

    /// The number of ingesters that auto-forget has removed
    /// (`ingester_autoforget_unhealthy_ingesters_total`).
    pub fn forgotten_count(&self) -> u64 {
        self.auto_forget.as_ref().map_or(0, AutoForget::forgotten_count)
    }

    /// How long the flush took (`shutdown_duration_seconds{op="flush"}`).
    pub const fn flush_duration(&self) -> Option<Duration> {
        self.flush_duration
    }

    /// Sets whether the token file is deleted on shutdown.
    pub const fn set_clear_tokens_on_shutdown(&mut self, clear: bool) {
        self.clear_tokens_on_shutdown = clear;
    }

    /// Overrides the configuration, as Loki's shutdown endpoints do.
    pub(crate) const fn unregister_on_shutdown(&mut self, flushes: bool) {
        self.config.unregister_on_shutdown = true;
        self.config.flush_on_shutdown = flushes;
    }

    /// Starts the service. Further calls do nothing.
    pub fn start(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if self.phase != IngesterLifecyclerPhase::New {
            return;
        }
        effects.push(Effect::Running);
        if self.config.tokens_file_path.is_none() {
            let text = "not loading tokens from file, tokens file path is empty";
            effects.push(self.info_line("lifecycler.go:694", text).into());
        }
        self.phase = IngesterLifecyclerPhase::Registering;
        self.start_cas(CasKind::Register, effects);
        if let Some(auto_forget) = &mut self.auto_forget {
            auto_forget.start(&self.config, ctx, effects);
        }
    }

    /// Starts in the running state, for a process that was already up and ready when the simulation begins.
    pub fn resume(&mut self, state: ResumeState, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        let ResumeState { entry, heartbeats: heartbeat_count, next_heartbeat } = state;
        let period = self.config.heartbeat_period;
        self.ring_counts = self.count_instances(Some(ctx.watched), Some(&entry), ctx.wall);
        self.pending_ring_counts = self.ring_counts;
        self.state = entry.state;
        self.registered_at = entry.registered_timestamp;
        self.set_tokens(entry.tokens, effects);
        self.readiness = Readiness::PASSED;
        self.phase = IngesterLifecyclerPhase::Looping;
        self.heartbeat_count = heartbeat_count;
        self.heartbeat_ticker =
            Alarm::every_from(LifecyclerTimer::Heartbeat, period, next_heartbeat, effects);
        if let Some(auto_forget) = &mut self.auto_forget {
            auto_forget.resume(period, next_heartbeat, effects);
        }
    }

    pub fn on_timer(
        &mut self,
        timer: LifecyclerTimer,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        if self.phase == IngesterLifecyclerPhase::Done {
            return;
        }
        match timer {
            LifecyclerTimer::JoinAfter => self.join_timer.on_timer(ctx.now, effects),
            LifecyclerTimer::Observe => self.observe_timer.on_timer(ctx.now, effects),
            LifecyclerTimer::Heartbeat => self.heartbeat_ticker.on_timer(ctx.now, effects),
            LifecyclerTimer::FinalSleep => self.final_sleep_timer.on_timer(ctx.now, effects),
            LifecyclerTimer::AutoForget => {
                if let Some(auto_forget) = &mut self.auto_forget {
                    auto_forget.on_timer(ctx, effects);
                }
            }
            LifecyclerTimer::Poll => {}
        }
        self.run_until_blocked(ctx, effects);
    }

    /// Runs one attempt of a compare-and-swap, and returns the change to make. `view` is the current ring, or
    /// `None` if the key does not exist.
    pub fn attempt_cas(
        &mut self,
        cas: CasKind,
        view: Option<DescView<'_>>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) -> CasDecision {
        match cas {
            CasKind::Register => self.init_ring(view, ctx, effects),
            CasKind::AutoJoin => self.auto_join(view, ctx, effects),
            CasKind::Heartbeat | CasKind::ChangeState(_) => self.update_entry(view, ctx, effects),
            CasKind::VerifyTokens => self.verify_tokens(view, ctx, effects),
            CasKind::Unregister => self.unregister(view),
            CasKind::AutoForget => match &mut self.auto_forget {
                Some(auto_forget) => {
                    auto_forget.attempt_cas(&self.config, &self.identity, view, ctx, effects)
                }
                None => CasDecision::Unchanged,
            },
        }
    }

    /// Called when a compare-and-swap ends, with the store's error if it failed.
    pub fn on_cas_done(
        &mut self,
        cas: CasKind,
        result: Result<(), String>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        if self.phase == IngesterLifecyclerPhase::Done {
            return;
        }
        if cas == CasKind::AutoForget {
            if let Some(auto_forget) = &mut self.auto_forget {
                auto_forget.on_cas_done(&self.config, result, effects);
            }
            return;
        }
        if self.pending_cas != Some(cas) {
            return;
        }
        self.pending_cas = None;
        if result.is_ok() && !matches!(cas, CasKind::VerifyTokens | CasKind::Unregister) {
            self.ring_counts = self.pending_ring_counts;
        }
        match (cas, result) {
            (CasKind::Register, Ok(())) => {
                self.phase = IngesterLifecyclerPhase::Looping;
                self.join_timer =
                    Alarm::after(LifecyclerTimer::JoinAfter, self.config.join_after, ctx.now, effects);
                self.heartbeat_ticker =
                    Alarm::every(LifecyclerTimer::Heartbeat, self.config.heartbeat_period, ctx.now, effects);
            }
            (CasKind::Register, Err(error)) => {
                self.fail(format!("failed to join the ring {}: {error}", self.ring_name()), effects)
            }
            (CasKind::AutoJoin, Ok(())) => {
                if !self.config.observe_period.is_zero() {
                    let line = self.info_line("lifecycler.go:571", "observing tokens before going ACTIVE");
                    effects.push(line.with_field("ring", self.ring_name()).into());
                    self.observe_timer =
                        Alarm::after(LifecyclerTimer::Observe, self.config.observe_period, ctx.now, effects);
                }
            }
            (CasKind::AutoJoin, Err(error)) => {
                self.fail(
                    format!("failed to pick tokens in the KV store, ring: {}: {error}", self.ring_name()),
                    effects,
                );
            }
            (CasKind::Heartbeat, Err(error)) => {
                let caller = if self.phase == IngesterLifecyclerPhase::Looping {
                    "lifecycler.go:605"
                } else {
                    "lifecycler.go:653"
                };
                effects
                    .push(self.error_line(caller, "failed to write to the KV store, sleeping", error).into());
            }
            (CasKind::VerifyTokens, result) => self.on_verification_done(result, ctx, effects),
            (CasKind::ChangeState(InstanceState::Leaving), result) => {
                if let Err(error) = result {
                    effects.push(
                        self.error_line("lifecycler.go:636", "failed to set state to LEAVING", error).into(),
                    );
                }
                self.process_shutdown(ctx, effects);
            }
            (CasKind::ChangeState(_), Err(error)) => {
                effects.push(
                    self.error_line("lifecycler.go:594", "failed to set state to ACTIVE", error).into(),
                );
            }
            (CasKind::Unregister, Ok(())) => {
                let line = self.info_line("lifecycler.go:665", "instance removed from the KV store");
                effects.push(line.with_field("ring", self.ring_name()).into());
                self.finish_shutdown(effects);
            }
            (CasKind::Unregister, Err(error)) => {
                let error =
                    format!("failed to unregister from the KV store, ring: {}: {error}", self.ring_name());
                self.terminate(Effect::Failed(error), effects);
            }
            (CasKind::Heartbeat | CasKind::ChangeState(_) | CasKind::AutoForget, _) => {}
        }
        self.run_until_blocked(ctx, effects);
    }

    /// Asks the service to stop. A compare-and-swap that is waiting to retry is cancelled.
    pub fn stop(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if self.phase == IngesterLifecyclerPhase::New {
            self.terminate(Effect::Stopped, effects);
        }
        if self.stop_requested || self.phase == IngesterLifecyclerPhase::Done {
            return;
        }
        self.stop_requested = true;
        effects.extend(self.pending_cas.map(Effect::CancelCas));
        self.run_until_blocked(ctx, effects);
    }

    pub fn on_flushed(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if let Some(started_at) = self.flush_started_at.take() {
            self.flush_duration = Some(ctx.now.since(started_at));
            self.start_final_sleep(ctx, effects);
            self.run_until_blocked(ctx, effects);
        }
    }

    fn ring_name(&self) -> &'static str {
        self.config.kind.name()
    }

    fn log_line(&self, level: Level, caller: &'static str, message: &'static str) -> LogLine {
        self.config.kind.log_line(level, caller, message)
    }

    fn info_line(&self, caller: &'static str, message: &'static str) -> LogLine {
        self.log_line(Level::Info, caller, message)
    }

    fn error_line(&self, caller: &'static str, message: &'static str, error: String) -> LogLine {
        self.log_line(Level::Error, caller, message)
            .with_field("ring", self.ring_name())
            .with_field("err", error)
    }
}
