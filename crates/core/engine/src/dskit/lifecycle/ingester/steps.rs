//! The main loop and the shutdown loop of an ingester's lifecycler.

use super::{IngesterLifecycler, IngesterLifecyclerPhase};
use crate::base::go::duration;
use crate::base::logfmt::Level;
use crate::dskit::lifecycle::alarm::Alarm;
use crate::dskit::lifecycle::select::select;
use crate::dskit::lifecycle::{CasKind, Effect, LifecyclerContext, LifecyclerTimer};
use crate::dskit::ring::InstanceState;

/// The cases of the Go `select` statements in the main loop and the shutdown loop.
#[derive(Debug, Clone, Copy)]
enum SelectCase {
    JoinAfter,
    Observe,
    Heartbeat,
    Stop,
    ShutDown,
}

impl IngesterLifecycler {
    /// Handles ready `select` cases until none is left or a compare-and-swap is pending.
    pub(super) fn run_until_blocked(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        while self.pending_cas.is_none()
            && matches!(self.phase, IngesterLifecyclerPhase::Looping | IngesterLifecyclerPhase::ShuttingDown)
        {
            let is_looping = self.phase == IngesterLifecyclerPhase::Looping;
            let cases = [
                (is_looping && self.join_timer.has_fired(), SelectCase::JoinAfter),
                (is_looping && self.observe_timer.has_fired(), SelectCase::Observe),
                (self.heartbeat_ticker.has_fired(), SelectCase::Heartbeat),
                (is_looping && self.stop_requested, SelectCase::Stop),
                (self.final_sleep_timer.has_fired(), SelectCase::ShutDown),
            ];
            match select(cases, ctx.prng) {
                Some(SelectCase::JoinAfter) => self.on_join_after(effects),
                Some(SelectCase::Observe) => self.on_observe_elapsed(effects),
                Some(SelectCase::Heartbeat) => {
                    self.heartbeat_ticker.take_tick();
                    self.heartbeat_count += 1;
                    self.start_cas(CasKind::Heartbeat, effects);
                }
                Some(SelectCase::Stop) => self.start_leaving(ctx, effects),
                Some(SelectCase::ShutDown) => self.on_final_sleep_elapsed(effects),
                None => return,
            }
        }
    }

    fn on_join_after(&mut self, effects: &mut Vec<Effect>) {
        self.join_timer.take_tick();
        let line = self.log_line(Level::Debug, "lifecycler.go:558", "JoinAfter expired");
        effects.push(line.with_field("ring", self.ring_name()).into());
        if self.state == InstanceState::Pending {
            let line = self.info_line("lifecycler.go:562", "auto-joining cluster after timeout");
            effects.push(line.with_field("ring", self.ring_name()).into());
            self.start_cas(CasKind::AutoJoin, effects);
        }
    }

    fn on_observe_elapsed(&mut self, effects: &mut Vec<Effect>) {
        self.observe_timer.take_tick();
        if self.state != InstanceState::Joining {
            let line =
                self.log_line(Level::Error, "lifecycler.go:586", "unexpected state while observing tokens");
            effects.push(
                line.with_field("state", self.state.name()).with_field("ring", self.ring_name()).into(),
            );
        }
        self.tokens_verified = false;
        self.start_cas(CasKind::VerifyTokens, effects);
    }

    pub(super) fn on_verification_done(
        &mut self,
        result: Result<(), String>,
        ctx: &LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        if let Err(error) = result {
            effects.push(self.error_line("lifecycler.go:840", "failed to verify tokens", error).into());
        }
        if !self.tokens_verified {
            let line = self.info_line("lifecycler.go:597", "token verification failed, observing");
            effects.push(line.with_field("ring", self.ring_name()).into());
            self.observe_timer =
                Alarm::after(LifecyclerTimer::Observe, self.config.observe_period, ctx.now, effects);
            return;
        }
        let line = self.info_line("lifecycler.go:590", "token verification successful");
        effects.push(line.with_field("ring", self.ring_name()).into());
        if let Err(error) = self.change_state(InstanceState::Active, effects) {
            effects.push(self.error_line("lifecycler.go:594", "failed to set state to ACTIVE", error).into());
        }
    }

    /// Moves from Go's `loop` to `stopping`, and starts the change of state to LEAVING.
    fn start_leaving(&mut self, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        let line = self.info_line("lifecycler.go:612", "lifecycler loop() exited gracefully");
        effects.push(line.with_field("ring", self.ring_name()).into());
        self.phase = IngesterLifecyclerPhase::Leaving;
        self.heartbeat_ticker =
            Alarm::every(LifecyclerTimer::Heartbeat, self.config.heartbeat_period, ctx.now, effects);
        if let Err(error) = self.change_state(InstanceState::Leaving, effects) {
            effects
                .push(self.error_line("lifecycler.go:636", "failed to set state to LEAVING", error).into());
            self.process_shutdown(ctx, effects);
        }
    }

    /// Flushes if the configuration asks for it, and otherwise goes straight to the final sleep (Go's
    /// `processShutdown`).
    pub(super) fn process_shutdown(&mut self, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        self.phase = IngesterLifecyclerPhase::ShuttingDown;
        let mut should_flush = false;
        if self.config.kind.disables_transfers() {
            effects.push(self.info_line("lifecycler.go:1083", "transfers are disabled").into());
            should_flush = self.config.flush_on_shutdown;
        }
        if should_flush {
            self.flush_started_at = Some(ctx.now);
            effects.push(Effect::Flush);
        } else {
            self.start_final_sleep(ctx, effects);
        }
    }

    pub(super) fn start_final_sleep(&mut self, ctx: &LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        let line = self.info_line("lifecycler.go:1100", "lifecycler entering final sleep before shutdown");
        effects.push(line.with_field("final_sleep", duration::format(self.config.final_sleep)).into());
        self.final_sleep_timer =
            Alarm::sleep(LifecyclerTimer::FinalSleep, self.config.final_sleep, ctx.now, effects);
    }

    /// Runs after the final sleep: unregisters the instance if the configuration asks for it, and otherwise
    /// finishes the shutdown.
    fn on_final_sleep_elapsed(&mut self, effects: &mut Vec<Effect>) {
        self.final_sleep_timer.take_tick();
        if !self.config.unregister_on_shutdown {
            return self.finish_shutdown(effects);
        }
        self.phase = IngesterLifecyclerPhase::Unregistering;
        let line = self.log_line(Level::Debug, "lifecycler.go:1123", "unregistering instance from ring");
        effects.push(line.with_field("ring", self.ring_name()).into());
        self.start_cas(CasKind::Unregister, effects);
    }

    pub(super) fn finish_shutdown(&mut self, effects: &mut Vec<Effect>) {
        if let Some(path) = self.config.tokens_file_path.clone().filter(|_| self.clear_tokens_on_shutdown) {
            effects.push(Effect::SaveTokens(None));
            let line = self.info_line("lifecycler.go:672", "removed tokens file from disk");
            effects.push(line.with_field("path", path.to_string()).into());
        }
        self.terminate(Effect::Stopped, effects);
    }

    /// Go's `changeState`. Returns an error for a transition that dskit disallows.
    fn change_state(&mut self, state: InstanceState, effects: &mut Vec<Effect>) -> Result<(), String> {
        use InstanceState::{Active, Joining, Leaving, Pending};

        let is_allowed = matches!(
            (self.state, state),
            (Pending, Joining) | (Joining, Pending) | (Joining | Pending, Active) | (Active, Leaving)
        );
        if !is_allowed {
            return Err(format!("changing instance state from {} -> {state} is disallowed", self.state));
        }
        let line = self.info_line("lifecycler.go:997", "changing instance state from");
        let line = line.with_field("old_state", self.state.name()).with_field("new_state", state.name());
        effects.push(line.with_field("ring", self.ring_name()).into());
        self.state = state;
        self.start_cas(CasKind::ChangeState(state), effects);
        Ok(())
    }

    pub(super) fn start_cas(&mut self, cas: CasKind, effects: &mut Vec<Effect>) {
        self.pending_cas = Some(cas);
        effects.push(Effect::Cas(cas));
        if self.stop_requested && self.phase == IngesterLifecyclerPhase::Looping {
            effects.push(Effect::CancelCas(cas));
        }
    }

    /// Ends the main loop with an error. There is no clean-up, so the entry stays in the ring.
    pub(super) fn fail(&mut self, error: String, effects: &mut Vec<Effect>) {
        let line = self.log_line(Level::Error, "lifecycler.go:626", "lifecycler loop() exited with error");
        effects.push(line.with_field("err", error.clone()).into());
        self.terminate(Effect::Failed(error), effects);
    }

    pub(super) fn terminate(&mut self, final_effect: Effect, effects: &mut Vec<Effect>) {
        self.phase = IngesterLifecyclerPhase::Done;
        effects.push(final_effect);
    }
}
