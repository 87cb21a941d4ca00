//! How Loki's ring manager and compactor bring a basic lifecycler from registration to ACTIVE.

use std::time::Duration;

use super::{BasicLifecycler, BasicLifecyclerPhase};
use crate::base::logfmt::Level;
use crate::base::prng::Ratio;
use crate::dskit::backoff::Backoff;
use crate::dskit::lifecycle::alarm::Alarm;
use crate::dskit::lifecycle::{Effect, LifecyclerContext, LifecyclerTimer, StartMode};
use crate::dskit::ring::InstanceState;

/// The probability that the ring client has already seen its own process's write at the first check.
/// Estimated from real logs.
const IMMEDIATE_SYNC_CHANCE: Ratio = Ratio::from_millionths(250_000);

/// The progress of the `starting` function of the ring manager or compactor.
#[derive(Debug, Clone)]
pub(super) enum StartUpState {
    /// Not started, or waiting for the registration.
    NotStarted,
    /// Polling the ring client until it shows this instance in `state`.
    Waiting {
        state: InstanceState,
        poll_timer: Alarm,
        backoff: Backoff,
    },
    /// The lifecycler's loop is about to change the state to ACTIVE.
    Activating,
    Succeeded,
    Failed(String),
}

impl BasicLifecycler {
    /// Continues after the registration, which ends dskit's `starting`.
    pub(super) fn on_registered(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        self.save_tokens(effects);
        self.phase = BasicLifecyclerPhase::Looping;
        self.heartbeat_ticker =
            Alarm::every(LifecyclerTimer::Heartbeat, self.config.heartbeat_period, ctx.now, effects);
        match self.parent_service_name() {
            None => self.complete_start_up(effects),
            Some(service_name) if self.stop_requested => {
                self.fail_start_up(format!("unable to start {service_name} subservices: context canceled"));
            }
            Some(_) => self.wait_for_state(InstanceState::Joining, ctx, effects),
        }
    }

    pub(super) fn save_tokens(&self, effects: &mut Vec<Effect>) {
        let has_file = self.config.starter != StartMode::Direct && self.config.tokens_file_path.is_some();
        if has_file && !self.tokens().is_empty() {
            effects.push(Effect::SaveTokens(Some(self.tokens().clone())));
        }
    }

    pub(super) fn on_register_failed(&mut self, error: &str, effects: &mut Vec<Effect>) {
        let error = format!("register instance in the ring: {error}");
        let error = match self.parent_service_name() {
            None => error,
            Some(service_name) if self.stop_requested => {
                format!("unable to start {service_name} subservices: context canceled")
            }
            Some(service_name) => {
                format!(
                    "unable to start {service_name} subservices: not healthy, 0 terminated, 1 failed: [{error}]"
                )
            }
        };
        self.terminate(Effect::Failed(error), effects);
    }

    pub(super) fn on_unregister_failed(&mut self, error: &str, effects: &mut Vec<Effect>) {
        let ring = self.ring_name();
        let error = format!("failed to unregister instance from the ring (ring: {ring}): {error}");
        let StartUpState::Failed(start_error) = &self.start_up else {
            return self.terminate(Effect::Failed(error), effects);
        };
        let start_error = start_error.clone();
        let caller_and_text = match self.config.starter {
            StartMode::Compactor => ("compactor.go:401", "failed to gracefully stop compactor dependencies"),
            _ => ("ringmanager.go:172", "failed to gracefully stop ring manager dependencies"),
        };
        let mut line = self.log_line(Level::Error, caller_and_text.0, caller_and_text.1);
        if self.config.starter == StartMode::RingManager {
            line = line.with_field("name", ring);
        }
        effects.push(line.with_field("err", error).into());
        self.terminate(Effect::Failed(start_error), effects);
    }

    /// Polls the ring client until it shows this instance in `state` (`ring.WaitInstanceState`).
    pub(super) fn wait_for_state(
        &mut self,
        state: InstanceState,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        let caller = match (self.config.starter, state) {
            (StartMode::Compactor, InstanceState::Joining) => "compactor.go:416",
            (StartMode::Compactor, _) => "compactor.go:430",
            (_, InstanceState::Joining) => "ringmanager.go:186",
            _ => "ringmanager.go:199",
        };
        let text = format!("waiting until {} is {state} in the ring", self.ring_name());
        effects.push(self.info_line(caller, text).into());
        if self.stop_requested {
            return self.fail_start_up("context canceled".to_owned());
        }
        let backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(1));
        self.start_up =
            StartUpState::Waiting { state, poll_timer: Alarm::disabled(LifecyclerTimer::Poll), backoff };
        // The ring client sees a state change a moment after it is written, usually too late for the first
        // check. The registration (JOINING) is the exception: the client has always seen it by the time both
        // the lifecycler and the client are running.
        if state == InstanceState::Joining || ctx.prng.chance(IMMEDIATE_SYNC_CHANCE) {
            self.poll_state(state, ctx, effects);
        } else {
            self.schedule_poll(ctx, effects);
        }
    }

    pub(super) fn poll_state(
        &mut self,
        target_state: InstanceState,
        ctx: &mut LifecyclerContext<'_>,
        effects: &mut Vec<Effect>,
    ) {
        if ctx.watched.get_cloned(&self.identity.id).is_none_or(|entry| entry.state != target_state) {
            return self.schedule_poll(ctx, effects);
        }
        let is_joining = target_state == InstanceState::Joining;
        let caller = match (self.config.starter, is_joining) {
            (StartMode::Compactor, true) => "compactor.go:420",
            (StartMode::Compactor, false) => "compactor.go:434",
            (_, true) => "ringmanager.go:190",
            (_, false) => "ringmanager.go:203",
        };
        let text = format!("{} is {target_state} in the ring", self.ring_name());
        effects.push(self.info_line(caller, text).into());
        if is_joining { self.start_up = StartUpState::Activating } else { self.complete_start_up(effects) }
    }

    fn schedule_poll(&mut self, ctx: &mut LifecyclerContext<'_>, effects: &mut Vec<Effect>) {
        if let StartUpState::Waiting { poll_timer: poll, backoff, .. } = &mut self.start_up {
            *poll = Alarm::after(LifecyclerTimer::Poll, backoff.next_delay(ctx.prng), ctx.now, effects);
        }
    }

    fn complete_start_up(&mut self, effects: &mut Vec<Effect>) {
        self.start_up = StartUpState::Succeeded;
        if !self.stop_requested {
            effects.push(Effect::Running);
        }
    }

    /// Fails the start-up, which makes the ring manager or compactor stop its lifecycler.
    pub(super) fn fail_start_up(&mut self, error: String) {
        self.start_up = StartUpState::Failed(error);
        self.stop_requested = true;
    }

    /// The name of the service that starts this lifecycler, for error messages.
    fn parent_service_name(&self) -> Option<String> {
        match self.config.starter {
            StartMode::Direct => None,
            StartMode::RingManager => Some(format!("{} ring manager", self.ring_name())),
            StartMode::Compactor => Some("compactor".to_owned()),
        }
    }
}
