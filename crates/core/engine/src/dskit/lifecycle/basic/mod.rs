//! A port of dskit's `BasicLifecycler`, as a state machine that is driven by timers and compare-and-swap
//! results.

mod config;
mod ring;
mod start_up;

use std::borrow::Cow;

pub use config::BasicLifecyclerConfig;
use start_up::StartUpState;

use super::alarm::Alarm;
use super::select::select;
use super::{
    CasKind, Effect, InstanceIdentity, LifecyclerContext, LifecyclerTimer, ResumeState, RingKind, StartMode,
};
use crate::base::logfmt::{Level, LogLine};
use crate::dskit::kv::{CasDecision, DescView};
use crate::dskit::ring::{InstanceDesc, InstanceState, Tokens};

/// The changes to ACTIVE and to LEAVING are the only state changes that a basic lifecycler makes.
const CHANGE_TO_ACTIVE: CasKind = CasKind::ChangeState(InstanceState::Active);
const CHANGE_TO_LEAVING: CasKind = CasKind::ChangeState(InstanceState::Leaving);

/// The lifecycler of all rings except the ingester ring (`ring.BasicLifecycler`), with Loki's additions: the
/// delegates, and the ring manager or compactor that moves the instance from JOINING to ACTIVE.
#[derive(Debug, Clone)]
pub struct BasicLifecycler {
    config: BasicLifecyclerConfig,
    identity: InstanceIdentity,
    /// Content of the token file when the process started.
    tokens_from_file: Option<Tokens>,
    /// The instance's entry as last written or read, or `None` while it is not registered.
    own_instance: Option<InstanceDesc>,
    /// The number of ACTIVE and healthy instances at the last heartbeat. A distributor divides global limits
    /// by this number.
    healthy_instance_count: usize,

    phase: BasicLifecyclerPhase,
    start_up: StartUpState,
    /// The compare-and-swap that the lifecycler's loop is waiting for.
    pending_cas: Option<CasInProgress>,
    /// The delegate's change to LEAVING, which runs in parallel with heartbeats.
    leaving_cas: Option<CasInProgress>,
    /// Whether the delegate has finished its change to LEAVING.
    is_leaving_cas_done: bool,
    stop_requested: bool,
    heartbeat_ticker: Alarm,
    heartbeat_count: u64,
}

/// A compare-and-swap in progress, with the instance's entry from its last attempt.
#[derive(Debug, Clone)]
struct CasInProgress {
    kind: CasKind,
    entry: Option<InstanceDesc>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum BasicLifecyclerPhase {
    New,
    Registering,
    /// The main loop, in dskit's `running` function.
    Looping,
    /// In dskit's `stopping` function, until the delegate has changed the state to LEAVING.
    Leaving,
    Unregistering,
    Done,
}

/// The cases of the `select` statement in the lifecycler's loop.
#[derive(Debug, Clone, Copy)]
enum SelectCase {
    Heartbeat,
    Activate,
    Stop,
    LeavingCasDone,
}

impl BasicLifecycler {
    /// A lifecycler that has not started yet. `tokens_from_file` is the content of the token file, if there
    /// is one.
    pub const fn new(
        config: BasicLifecyclerConfig,
        identity: InstanceIdentity,
        tokens_from_file: Option<Tokens>,
    ) -> Self {
        Self {
            config,
            identity,
            tokens_from_file,
            own_instance: None,
            healthy_instance_count: 0,
            phase: BasicLifecyclerPhase::New,
            start_up: StartUpState::NotStarted,
            pending_cas: None,
            leaving_cas: None,
            is_leaving_cas_done: false,
            stop_requested: false,
            heartbeat_ticker: Alarm::disabled(LifecyclerTimer::Heartbeat),
            heartbeat_count: 0,
        }
    }

    /// The instance's last known state, or PENDING while it is not registered.
    pub fn state(&self) -> InstanceState {
        self.own_instance.as_ref().map_or(InstanceState::Pending, |entry| entry.state)
    }

    pub fn tokens(&self) -> &Tokens {
        self.own_instance.as_ref().map_or(&Tokens::EMPTY, |entry| &entry.tokens)
    }

    /// The number of tokens that the instance should own (`ring_member_tokens_to_own`).
    pub fn tokens_to_own(&self) -> usize {
        match self.phase {
            BasicLifecyclerPhase::Done => 0,
            _ => self.config.num_tokens,
        }
    }

    /// Whether the service is Running. If a ring manager or the compactor wraps the lifecycler, this is the
    /// state of that outer service.
    pub fn is_running(&self) -> bool {
        self.phase == BasicLifecyclerPhase::Looping
            && matches!(self.start_up, StartUpState::Succeeded)
            && !self.stop_requested
    }

    /// Whether the service is Terminated or Failed.
    pub fn is_done(&self) -> bool {
        self.phase == BasicLifecyclerPhase::Done
    }

    pub const fn identity(&self) -> &InstanceIdentity {
        &self.identity
    }

    pub const fn kind(&self) -> RingKind {
        self.config.kind
    }

    pub const fn config(&self) -> &BasicLifecyclerConfig {
        &self.config
    }

    /// The number of heartbeats written (`ring_member_heartbeats_total`).
    pub const fn heartbeat_count(&self) -> u64 {
        self.heartbeat_count
    }

    /// The number of ACTIVE and healthy instances at the last heartbeat. Only distributors count them, and
    /// the count is 0 before the first heartbeat.
    pub const fn healthy_instance_count(&self) -> usize {
        self.healthy_instance_count
    }

    /// Starts the service. Further calls do nothing.
    pub fn start(&mut self, _: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if self.phase == BasicLifecyclerPhase::New {
            self.phase = BasicLifecyclerPhase::Registering;
            self.start_cas(CasKind::Register, effects);
        }
    }

    /// Starts in the running state, for a process that was already up when the simulation begins.
    pub fn resume(&mut self, state: ResumeState, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        let ResumeState { entry, heartbeats: heartbeat_count, next_heartbeat } = state;
        self.healthy_instance_count = self.count_healthy(ctx.watched, ctx.wall);
        self.own_instance = Some(entry);
        self.save_tokens(effects);
        self.phase = BasicLifecyclerPhase::Looping;
        self.start_up = StartUpState::Succeeded;
        self.heartbeat_count = heartbeat_count;
        self.heartbeat_ticker = Alarm::every_from(
            LifecyclerTimer::Heartbeat,
            self.config.heartbeat_period,
            next_heartbeat,
            effects,
        );
    }

    pub fn on_timer(
        &mut self,
        timer: LifecyclerTimer,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        if self.phase == BasicLifecyclerPhase::Done {
            return;
        }
        match timer {
            LifecyclerTimer::Heartbeat => self.heartbeat_ticker.on_timer(ctx.now, effects),
            LifecyclerTimer::Poll => {
                if let StartUpState::Waiting { state, poll_timer: poll, .. } = &mut self.start_up {
                    let state = *state;
                    poll.on_timer(ctx.now, effects);
                    if poll.take_tick() {
                        self.poll_state(state, ctx, effects);
                    }
                }
            }
            LifecyclerTimer::JoinAfter
            | LifecyclerTimer::Observe
            | LifecyclerTimer::FinalSleep
            | LifecyclerTimer::AutoForget => {}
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
        let (entry, decision) = match cas {
            CasKind::Register => self.register(view, ctx, effects),
            CasKind::Heartbeat => self.write_heartbeat(view, ctx, effects),
            CasKind::ChangeState(state) => self.write_state(state, view, ctx, effects),
            CasKind::Unregister => return self.unregister(view),
            CasKind::AutoJoin | CasKind::VerifyTokens | CasKind::AutoForget => return CasDecision::Unchanged,
        };
        let pending = [&mut self.pending_cas, &mut self.leaving_cas];
        if let Some(pending) = pending.into_iter().flatten().find(|pending| pending.kind == cas) {
            pending.entry = Some(entry);
        }
        decision
    }

    /// Called when a compare-and-swap ends, with the store's error if it failed.
    pub fn on_cas_done(
        &mut self,
        cas: CasKind,
        result: Result<(), String>,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        let is_match = |pending: &mut CasInProgress| pending.kind == cas;
        let Some(pending) = self.pending_cas.take_if(is_match).or_else(|| self.leaving_cas.take_if(is_match))
        else {
            return;
        };
        if result.is_ok() && cas != CasKind::Unregister {
            self.own_instance = pending.entry.or(self.own_instance.take());
        }
        match (cas, result) {
            (CasKind::Register, Ok(())) => self.on_registered(ctx, effects),
            (CasKind::Register, Err(error)) => self.on_register_failed(&error, effects),
            (CasKind::Heartbeat, Ok(())) => self.heartbeat_count += 1,
            (CasKind::Heartbeat, Err(error)) => {
                let line =
                    self.warn_line("basic_lifecycler.go:527", "failed to heartbeat instance in the ring");
                effects.push(line.with_field("ring", self.ring_name()).with_field("err", error).into());
            }
            (CHANGE_TO_LEAVING, result) => {
                if let Err(error) = result {
                    self.log_state_change_failed(InstanceState::Leaving, &error, effects);
                    let text = "failed to change instance state to LEAVING in the ring";
                    let line = self.log_line(Level::Error, "basic_lifecycler_delegates.go:34", text);
                    effects.push(line.with_field("err", error).into());
                }
                self.is_leaving_cas_done = true;
            }
            (CHANGE_TO_ACTIVE, Ok(())) => self.wait_for_state(InstanceState::Active, ctx, effects),
            (CHANGE_TO_ACTIVE, Err(error)) => {
                self.log_state_change_failed(InstanceState::Active, &error, effects);
                self.fail_start_up(format!("switch instance to ACTIVE in the ring: {error}"));
            }
            (CasKind::Unregister, Ok(())) => {
                self.own_instance = None;
                let line = self.info_line("basic_lifecycler.go:305", "instance removed from the ring");
                effects.push(line.with_field("ring", self.ring_name()).into());
                self.finish(effects);
            }
            (CasKind::Unregister, Err(error)) => self.on_unregister_failed(&error, effects),
            (
                CasKind::ChangeState(_) | CasKind::AutoJoin | CasKind::VerifyTokens | CasKind::AutoForget,
                _,
            ) => {}
        }
        self.run_until_blocked(ctx, effects);
    }

    /// Asks the service to stop. A compare-and-swap that is waiting to retry is cancelled.
    pub fn stop(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if self.phase == BasicLifecyclerPhase::New {
            self.terminate(Effect::Stopped, effects);
        }
        if self.phase == BasicLifecyclerPhase::Done || self.stop_requested {
            return;
        }
        self.stop_requested = true;
        effects.extend(self.pending_cas.iter().map(|pending| Effect::CancelCas(pending.kind)));
        if matches!(self.start_up, StartUpState::Waiting { .. }) {
            self.start_up = StartUpState::Failed("context canceled".to_owned());
        }
        self.run_until_blocked(ctx, effects);
    }

    /// Runs the loop until there is something to wait for.
    fn run_until_blocked(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        while self.pending_cas.is_none()
            && matches!(self.phase, BasicLifecyclerPhase::Looping | BasicLifecyclerPhase::Leaving)
        {
            let is_looping = self.phase == BasicLifecyclerPhase::Looping;
            let is_activating = matches!(self.start_up, StartUpState::Activating);
            let cases = [
                (self.heartbeat_ticker.has_fired(), SelectCase::Heartbeat),
                (is_looping && is_activating, SelectCase::Activate),
                (is_looping && self.stop_requested, SelectCase::Stop),
                (!is_looping && self.is_leaving_cas_done, SelectCase::LeavingCasDone),
            ];
            match select(cases, ctx.prng) {
                Some(SelectCase::Heartbeat) => {
                    self.heartbeat_ticker.take_tick();
                    self.start_cas(CasKind::Heartbeat, effects);
                }
                Some(SelectCase::Activate) => self.start_cas(CHANGE_TO_ACTIVE, effects),
                Some(SelectCase::Stop) => self.start_leaving(ctx, effects),
                Some(SelectCase::LeavingCasDone) => {
                    self.phase = BasicLifecyclerPhase::Unregistering;
                    let line = self.info_line("basic_lifecycler.go:442", "unregistering instance from ring");
                    effects.push(line.with_field("ring", self.ring_name()).into());
                    self.start_cas(CasKind::Unregister, effects);
                }
                None => return,
            }
        }
    }

    /// Moves from dskit's `running` to `stopping`, and starts the change to LEAVING.
    fn start_leaving(&mut self, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if matches!(self.start_up, StartUpState::Activating) {
            let error = "switch instance to ACTIVE in the ring: lifecycler not running";
            self.start_up = StartUpState::Failed(error.to_owned());
        }
        if self.config.starter == StartMode::RingManager {
            let text = format!("stopping {} ring manager", self.ring_name());
            effects.push(self.log_line(Level::Debug, "ringmanager.go:226", text).into());
        }
        let line = self.info_line("basic_lifecycler.go:265", "ring lifecycler is shutting down");
        effects.push(line.with_field("ring", self.ring_name()).into());
        self.phase = BasicLifecyclerPhase::Leaving;
        self.heartbeat_ticker =
            Alarm::every(LifecyclerTimer::Heartbeat, self.config.heartbeat_period, ctx.now, effects);
        self.leaving_cas = Some(CasInProgress { kind: CHANGE_TO_LEAVING, entry: None });
        effects.push(Effect::Cas(CHANGE_TO_LEAVING));
    }

    /// Ends the service after unregistering: as Failed if its start-up failed, and otherwise as Terminated.
    fn finish(&mut self, effects: &mut Vec<Effect>) {
        let final_effect = match &self.start_up {
            StartUpState::Failed(error) => Effect::Failed(error.clone()),
            _ => Effect::Stopped,
        };
        self.terminate(final_effect, effects);
    }

    fn terminate(&mut self, final_effect: Effect, effects: &mut Vec<Effect>) {
        self.phase = BasicLifecyclerPhase::Done;
        effects.push(final_effect);
    }

    fn start_cas(&mut self, cas: CasKind, effects: &mut Vec<Effect>) {
        self.pending_cas = Some(CasInProgress { kind: cas, entry: None });
        effects.push(Effect::Cas(cas));
        if self.stop_requested && self.phase == BasicLifecyclerPhase::Looping {
            effects.push(Effect::CancelCas(cas));
        }
    }

    fn log_state_change_failed(&self, to: InstanceState, error: &str, effects: &mut Vec<Effect>) {
        let line = self.warn_line("basic_lifecycler.go:548", "failed to change instance state in the ring");
        let line = line.with_field("from", self.state().name()).with_field("to", to.name());
        effects.push(line.with_field("err", error.to_owned()).into());
    }

    fn ring_name(&self) -> &'static str {
        self.config.kind.name()
    }

    fn log_line(&self, level: Level, caller: &'static str, text: impl Into<Cow<'static, str>>) -> LogLine {
        self.config.kind.log_line(level, caller, text)
    }

    fn info_line(&self, caller: &'static str, text: impl Into<Cow<'static, str>>) -> LogLine {
        self.log_line(Level::Info, caller, text)
    }

    fn warn_line(&self, caller: &'static str, text: impl Into<Cow<'static, str>>) -> LogLine {
        self.log_line(Level::Warn, caller, text)
    }
}
